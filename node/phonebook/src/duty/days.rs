//! The days that a cell of a duty table names. Year and month may come from the title or from the
//! row above, and a weekday checks the result.

use weir_gauges::civil_time::CivilTime;
use weir_gauges::table::stamp::{self, Stamp, TimePart};
use weir_model::directory::narrow;
use weir_model::{Text, text};

use super::hours::Hours;

const DAY_S: i64 = 86_400;
/// Most days from the first to the last of a range.
const RANGE_DAYS_MAX: i64 = 31;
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
        let cell = narrow(&in_digits(cell));
        let read = |text: &str| stamp::read(text, TimePart::Date, is_of_1904);
        let is_terse = !cell.contains('月');
        if let Some(period) = read(&cell) {
            let first = period.start.unwrap_or(period.end);
            let day = first.day?;
            let is_short = period.end.day.is_none_or(|last| [day, day + 1, 1].contains(&last));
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

/// Writes 二〇二七年十二月 as 2027年12月. Numerals that are no part of a date stay.
pub(super) fn in_digits(text: &str) -> String {
    let digit = |letter: char| {
        let mut pairs = "〇○零元一二三四五六七八九".chars().zip("0001123456789".chars());
        pairs.find(|(numeral, _)| *numeral == letter).map(|(_, digit)| digit)
    };
    let (mut written, mut numerals) = (String::new(), String::new());
    for letter in text.chars() {
        if letter == '十' || digit(letter).is_some() {
            numerals.push(letter);
            continue;
        }
        if "年月日号".contains(letter) {
            written.extend(numerals.starts_with('十').then_some('1'));
            written.extend(numerals.chars().filter_map(digit));
            written.extend(numerals.ends_with('十').then_some('0'));
        } else {
            written.push_str(&numerals);
        }
        numerals.clear();
        written.push(letter);
    }
    written + &numerals
}

/// The year and month that a title gives to the dates below it.
pub(super) fn of_title(text: &str) -> Stamp {
    let is_aside =
        ["制表", "填表", "印发", "打印", "注", "说明"].iter().any(|word| text.contains(word));
    let periods = if is_aside { Vec::new() } else { stamp::within(&in_digits(text)).0 };
    let stamps: Vec<Stamp> = periods.iter().map(|one| one.start.unwrap_or(one.end)).collect();
    let month = stamps.iter().find_map(|one| one.month);
    let is_one_month = stamps.iter().all(|one| one.month.is_none() || one.month == month);
    // A single date in a title is when the table was issued, or when something else begins.
    let is_one_day = stamps.iter().filter(|one| one.day.is_some()).count() == 1;
    let year = stamps.iter().find_map(|one| one.year).filter(|_| !is_one_day);
    Stamp { year, month: month.filter(|_| is_one_month && !is_one_day), ..Stamp::default() }
}

/// Completes the dates of one column, from the top down.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct DateColumn {
    pub(super) title: Stamp,
    /// Year or month were asked for.
    pub(super) is_asked: bool,
    previous: Stamp,
}

impl DateColumn {
    pub(super) fn under(title: Stamp) -> Self {
        Self { title, ..Self::default() }
    }

    /// As much of the cell's first day as is known. `row`: what other cells of its row say.
    pub(super) fn known(&self, cell: &DateCell, row: Stamp) -> Stamp {
        cell.first().or(row).or(self.previous).or(self.title)
    }

    pub(super) fn days(&mut self, cell: &DateCell, row: Stamp) -> Result<Vec<Day>, Text> {
        let (mut days, mut after_first) = (Vec::new(), None);
        for (first, last) in &cell.ranges {
            if cell.is_terse && first.year.is_none() && !first.agrees(self.title) {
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
        let mut at = Stamp { zone: None, ..written.date() }.or(self.previous).or(self.title);
        if written.month.is_none() && written.day < self.previous.day {
            return Err(text!(
                "这一天早于前一个日期，无法确定是哪个月；请写上月份",
                "this day is earlier than the one before, so its month is unclear; write the month"
            ));
        }
        if written.year.is_none() && (self.previous.month, at.month) == (Some(12), Some(1)) {
            at.year = at.year.map(|year| year + 1);
        }
        // A spreadsheet gives the current year to a date that was typed without one.
        if let (Some(year), Some(titled)) = (written.year, self.title.year)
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
