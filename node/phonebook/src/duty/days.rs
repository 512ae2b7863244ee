//! The days that a cell of a duty table names. Year and month may come from the title or from the
//! row above, and a weekday checks the result.

use weir_gauges::civil_time::CivilTime;
use weir_gauges::table::stamp::{self, Stamp, TimePart};
use weir_model::directory::narrow;
use weir_model::{Text, text};

use super::hours::Hours;
use super::spelling::in_digits;
use super::title::Title;

const DAY_S: i64 = 86_400;
/// Most days from the first to the last of a range.
const RANGE_DAYS_MAX: i64 = 31;
/// A longer cell is no date with words behind it.
const ANNOTATED_BYTES_MAX: usize = 96;
const HOLIDAYS: [&str; 9] = ["元旦", "除夕", "春", "元宵", "清明", "劳动", "端午", "中秋", "国庆"];
const WEEKDAYS: [(&str, &str); 7] = [
    ("四", "Thursday"),
    ("五", "Friday"),
    ("六", "Saturday"),
    ("日", "Sunday"),
    ("一", "Monday"),
    ("二", "Tuesday"),
    ("三", "Wednesday"),
];

/// Days since 1970-01-01.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Day(pub(super) i64);

impl std::fmt::Display for Day {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (year, [month, day, ..]) = CivilTime(self.0 * DAY_S).fields();
        write!(f, "{year}-{month:02}-{day:02}")
    }
}

/// The day of the week with which a cell ends, as its Chinese numeral.
pub(super) fn weekday(cell: &str) -> Option<&'static str> {
    let cell = cell.to_lowercase().replace('天', "日");
    let word = cell.rsplit(['期', '周', '拜']).next().unwrap_or_default();
    let word = word.trim_matches(|letter: char| !letter.is_alphanumeric());
    let written = WEEKDAYS
        .iter()
        .find(|(zh, en)| word == *zh || (word.len() >= 3 && en.to_lowercase().starts_with(word)));
    written.map(|(zh, _)| *zh)
}

/// A weekday, or a day of the lunar month.
pub(super) fn is_about_the_day(word: &str) -> bool {
    let is_lunar = word.chars().all(|letter| "初廿正冬腊闰月一二三四五六七八九十".contains(letter));
    word.chars().count() > 1 && !word.is_ascii() && (is_lunar || weekday(word).is_some())
}

/// The shift that the words behind a date name. `None`: they say something else than a shift, a
/// weekday, a lunar day or a holiday.
fn hours_behind_date(words: &str) -> Option<Option<Hours>> {
    let is_holiday = |word: &str| HOLIDAYS.contains(&word.trim_end_matches('节'));
    let words = words.replace("农历", "");
    let others = words.split(|letter: char| !letter.is_alphanumeric());
    let others = others.filter(|word| !is_holiday(word) && !is_about_the_day(word));
    let (hours, rest) = Hours::within(&others.collect::<String>());
    (rest.is_empty() && !words.contains(char::is_numeric)).then_some(hours)
}

/// Whether it is written like `1-7日`, which is seven days and not the 7th of January.
fn is_range_of_days(text: &str) -> bool {
    let sides = text.trim().strip_suffix(['日', '号']).and_then(|days| days.split_once('-'));
    sides.is_some_and(|(from, until)| [from, until].iter().all(|one| one.parse::<u8>().is_ok()))
}

impl Day {
    /// Refuses a cell that names another day of the week.
    pub(super) fn check_weekday(self, cell: &str) -> Result<(), Text> {
        let (zh, en) = WEEKDAYS[usize::try_from(self.0.rem_euclid(7)).unwrap_or(0)];
        match weekday(cell) {
            Some(other) if other != zh => Err(text!(
                "{day} 是星期{zh}，与表中的星期不符；请核对年份、月份和日期",
                "{day} is a {en}, but the table says otherwise; check year, month and day",
                day = self
            )),
            _ => Ok(()),
        }
    }
}

/// What a date cell says: the first and last day of each range, and perhaps hours.
pub(super) struct DateCell {
    ranges: Vec<(Stamp, Stamp)>,
    pub(super) hours: Option<Hours>,
    /// It is written like `1-7`, which may be a date or seven days.
    is_terse: bool,
}

impl DateCell {
    pub(super) fn first(&self) -> Stamp {
        self.ranges.first().map(|(first, _)| *first).unwrap_or_default()
    }

    /// Whether it is nothing but the number that this day has in its month.
    pub(super) fn is_number_of(&self, day: Day) -> bool {
        let first = self.first();
        (self.ranges == [(first, first)] && first.month.is_none())
            && first.day.is_some_and(|own| day.to_string().ends_with(&format!("-{own:02}")))
    }

    pub(super) fn read(cell: &str, is_of_1904: bool) -> Option<Self> {
        // Only as a number does 7.10 lose its zero.
        let is_text = narrow(cell).trim().parse::<f64>().is_err();
        let read = |days| Self::read_days(days, is_text, is_of_1904);
        let short = Some(cell).filter(|cell| cell.len() <= ANNOTATED_BYTES_MAX).unwrap_or("");
        let marks = short.match_indices(['日', '号', ' ', '\u{3000}', '\n', '(', '（']);
        let mut ways = marks.map(|(at, mark)| {
            short.split_at(if "日号".contains(mark) { at + mark.len() } else { at })
        });
        read(cell).or_else(|| {
            ways.find_map(|(days, words)| {
                let (days, hours) = (read(days)?, hours_behind_date(words)?);
                Some(Self { hours: days.hours.or(hours), ..days })
            })
        })
    }

    fn read_days(cell: &str, is_text: bool, is_of_1904: bool) -> Option<Self> {
        let cell = narrow(&in_digits(cell));
        let read = |text: &str| {
            let as_date = |text: &str| stamp::read(text, TimePart::Date, is_of_1904);
            let dotted = || as_date(&text.replacen('.', "月", 1)).filter(|_| is_text);
            as_date(text).or_else(dotted).filter(|_| !is_range_of_days(text))
        };
        let is_terse = !cell.contains(['月', '.']);
        if let Some(period) = read(&cell) {
            let first = period.start.unwrap_or(period.end);
            let day = first.day?;
            let is_short = period
                .end
                .day
                .is_none_or(|last| [day, day + 1].contains(&last) || (day >= 28 && last == 1));
            let hours =
                Hours::of(&[period]).filter(|_| !period.is_midnight_of_date(TimePart::Date));
            return is_short.then(|| Self { ranges: vec![(first, first)], hours, is_terse });
        }
        let day =
            |text: &str| Some(read(text)?.end).filter(|at| at.day.is_some() && at.hour.is_none());
        let range = |text: &str| {
            let mut marks = text.match_indices(['-', '~', '—', '–', '至', '到']);
            day(text).map(|only| (only, only)).or_else(|| {
                marks.find_map(|(at, mark)| {
                    let last = text[at + mark.len()..].trim_start_matches(['-', '—']);
                    Some((day(&text[..at])?, day(last)?))
                })
            })
        };
        let ranges = cell.split(['、', ',', ';']).map(range).collect::<Option<_>>()?;
        Some(Self { ranges, hours: None, is_terse })
    }
}

/// Completes the dates of one column, from the top down.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct DateColumn {
    pub(super) title: Title,
    /// Year or month were asked for.
    pub(super) is_asked: bool,
    previous: Stamp,
}

impl DateColumn {
    pub(super) fn under(title: Title) -> Self {
        Self { title, ..Self::default() }
    }

    /// As much of the cell's first day as is known. `row`: what other cells of its row say.
    pub(super) fn known(&self, cell: &DateCell, row: Stamp) -> Stamp {
        cell.first().or(row).or(self.previous).or(self.title.at)
    }

    pub(super) fn days(&mut self, cell: &DateCell, row: Stamp) -> Result<Vec<Day>, Text> {
        let (mut days, mut after_first) = (Vec::new(), None);
        for (first, last) in &cell.ranges {
            if cell.is_terse && first.year.is_none() && !first.agrees(row.or(self.title.at)) {
                return Err(unclear());
            }
            let from = self.day(first.or(row))?;
            after_first.get_or_insert(self.previous);
            let until = self.day(last.or(row))?;
            if !(0..=RANGE_DAYS_MAX).contains(&(until.0 - from.0)) {
                return Err(unclear());
            }
            days.extend((from.0..=until.0).map(Day));
        }
        // The row below `1、8、15` goes on from the 1st.
        self.previous = after_first.unwrap_or_default();
        Ok(days)
    }

    fn day(&mut self, written: Stamp) -> Result<Day, Text> {
        let mut at = Stamp { zone: None, ..written.date() }.or(self.previous).or(self.title.at);
        if written.month.is_none() && written.day < self.previous.day {
            return Err(text!(
                "这一天早于前一个日期，无法确定是哪个月；请写上月份",
                "this day is earlier than the one before, so its month is unclear; write the month"
            ));
        }
        let turns = (self.previous.month, at.month) == (Some(12), Some(1));
        let carried = self.previous.year.map(|year| year + i64::from(turns));
        at.year = written.year.or(carried).or(self.title.year_of(at.month));
        // A spreadsheet gives the current year to a date that was typed without one.
        let is_soon_after = turns && self.previous.day > Some(21) && at.day < Some(11);
        if let Some(year) = at.year.filter(|_| is_soon_after && at.year == self.previous.year) {
            return Err(text!(
                "12 月之后的这个 1 月，单元格中的年份仍是 {year}；请连同年份一起输入",
                "this January follows December, but its cell still holds the year {year}; type the \
                 date with its year"
            ));
        }
        if let (Some(year), Some(titled)) = (written.year, self.title.at.year)
            && written.year != self.title.year_of(at.month)
            && !matches!((year - titled, at.month), (0, _) | (1, Some(1..=4)) | (-1, Some(12)))
        {
            return Err(text!(
                "单元格中的年份是 {year}，标题却是 {titled} 年；请改正其中之一",
                "the cell holds the year {year}, but the title says {titled}; correct one of them"
            ));
        }
        let midnight = at.wall(0).ok_or_else(|| text!("没有这一天", "there is no such day"))?;
        self.previous = at;
        Ok(Day(CivilTime::of(midnight, 0).0 / DAY_S))
    }
}

pub(super) fn unclear() -> Text {
    text!(
        "无法确定是哪一天；请写成 2027-07-01、7月1日 或 7月1日至7日",
        "it is not clear which day this is; write it like 2027-07-01 or 2027-07-01~2027-07-07"
    )
}
