//! Days and hours as people write them. It refuses what could mean another day: that a number was
//! dead on a holiday shows only when somebody calls it.

use std::ops::RangeInclusive;

use time::{Date, Month, UtcOffset, Weekday};

use super::number::narrow;

/// Longest run of days.
const DAYS_MAX: i64 = 366;
const MINUTES_OF_DAY: u16 = 24 * 60;
const ENGLISH: [&str; 7] =
    ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
const CHINESE: [char; 7] = ['一', '二', '三', '四', '五', '六', '日'];

/// Some days of the week, Monday first, and hours of each.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Hours {
    pub(super) days: [bool; 7],
    /// In minutes of the day, without the last one. What ends before it begins ends the next day.
    pub(super) times: Vec<(u16, u16)>,
}

/// The numbers of a text and the marks between them. `None`: it says more than that.
fn numbers(text: &str) -> Option<Vec<&str>> {
    let words = ["年", "月", "日", "号", "至", "到", "to"];
    let mut rest = text;
    let mut all = Vec::new();
    while !rest.is_empty() {
        let digits = rest.len() - rest.trim_start_matches(|c: char| c.is_ascii_digit()).len();
        if digits > 0 {
            let (number, after) = rest.split_at(digits);
            all.push(number);
            rest = after;
        } else if let Some(after) = words.iter().find_map(|word| rest.strip_prefix(word)) {
            rest = after;
        } else {
            let mark = rest.chars().next()?;
            let is_mark = mark.is_whitespace()
                || matches!(mark, '-' | '/' | '.' | '~' | '\u{2010}'..='\u{2015}' | '\u{2212}');
            rest = is_mark.then(|| &rest[mark.len_utf8()..])?;
        }
    }
    Some(all)
}

fn date(year: i32, month: u8, day: u8) -> Option<Date> {
    Date::from_calendar_date(year, Month::try_from(month).ok()?, day).ok()
}

/// `+08:00`.
pub(super) fn utc_offset(text: &str) -> Option<UtcOffset> {
    let (sign, rest) = match text.strip_prefix('-') {
        Some(rest) => (-1, rest),
        None => (1, text.strip_prefix('+')?),
    };
    let minutes = i32::from(minute(rest)?);
    UtcOffset::from_whole_seconds(sign * minutes * 60).ok()
}

/// `2026-10-01`, `2026/10/1 - 10/7`, `2026年10月1日至7日`. The year comes first.
pub(super) fn days(text: &str) -> Option<RangeInclusive<Date>> {
    let text = narrow(text);
    let numbers = numbers(&text)?;
    let year = |text: &str| text.parse().ok().filter(|_| text.len() == 4);
    let small = |text: &str| text.parse().ok();
    let (from_year, month, day) =
        (year(numbers.first()?)?, small(numbers.get(1)?)?, small(numbers.get(2)?)?);
    let from = date(from_year, month, day)?;
    let to = match numbers.get(3..)? {
        [] => from,
        [last] => date(from_year, month, small(last)?)?,
        [month, last] => date(from_year, small(month)?, small(last)?)?,
        [to_year, month, last] => date(year(to_year)?, small(month)?, small(last)?)?,
        _ => return None,
    };
    (0..DAYS_MAX).contains(&(to - from).whole_days()).then_some(from..=to)
}

/// `05-01`, `5月1日`: the month comes first.
pub(super) fn day_of_year(text: &str) -> Option<(u8, u8)> {
    let text = narrow(text);
    let [month, day] = *numbers(&text)?.as_slice() else { return None };
    let (month, day) = (month.parse().ok()?, day.parse().ok()?);
    // A leap year has them all.
    date(2024, month, day).map(|_| (month, day))
}

fn weekday(word: &str) -> Option<usize> {
    let chinese = ["周", "星期", "礼拜"].iter().find_map(|start| word.strip_prefix(start));
    if let Some(day) = chinese {
        let mut letters = day.chars();
        let letter = letters.next().filter(|_| letters.next().is_none())?;
        let letter = if letter == '天' { '日' } else { letter };
        return CHINESE.iter().position(|one| *one == letter);
    }
    ENGLISH.iter().position(|one| word.len() >= 3 && one.starts_with(word))
}

/// `Mon-Fri`, `周一至周五`, `Sat`, `daily`.
fn weekdays(text: &str) -> Option<[bool; 7]> {
    let mut days = [false; 7];
    match text {
        "daily" | "every day" | "每天" | "每日" => return Some([true; 7]),
        "weekdays" | "工作日" => return weekdays("mon-fri"),
        "weekends" | "周末" => return weekdays("sat-sun"),
        _ => {}
    }
    for part in text.split([',', '、']) {
        let ends: Vec<&str> = part.split(['-', '~', '至', '到', '–']).map(str::trim).collect();
        let (first, last) = match ends.as_slice() {
            [day] => (weekday(day)?, weekday(day)?),
            [first, last] => (weekday(first)?, weekday(last)?),
            _ => return None,
        };
        // From Saturday to Monday is three days.
        let count = (last + 7 - first) % 7;
        (first..=first + count).for_each(|day| days[day % 7] = true);
    }
    Some(days)
}

pub(super) fn minute(text: &str) -> Option<u16> {
    let (hour, minute) = text.trim().split_once(':')?;
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(|one| one.is_ascii_digit());
    let (hour, minute): (u16, u16) = match is_number(hour) && minute.len() == 2 {
        true => (hour.parse().ok()?, minute.parse().ok()?),
        false => return None,
    };
    (minute < 60 && hour <= 24).then_some(hour * 60 + minute).filter(|all| *all <= MINUTES_OF_DAY)
}

/// `Mon-Fri 08:00-12:00, 14:00-17:30`; `每天 0:00-24:00`.
pub(super) fn hours(text: &str) -> Option<Hours> {
    let text = narrow(text).to_lowercase();
    let (days, times) = text.split_at(text.find(|c: char| c.is_ascii_digit())?);
    let days = weekdays(days.trim().trim_end_matches([':', ',']))?;
    let mut all = Vec::new();
    for time in times.split([',', '、', ' ']).map(str::trim).filter(|time| !time.is_empty()) {
        let (from, to) = time.split_once(['-', '~', '至', '到', '–'])?;
        let (from, to) = (minute(from)?, minute(to)?);
        if from == to || from == MINUTES_OF_DAY {
            return None;
        }
        all.push((from, to));
    }
    (!all.is_empty()).then_some(Hours { days, times: all })
}

impl Hours {
    /// Whether it is open at a minute of such a day, by what began that day, or the day before.
    pub(super) fn is_open(&self, day: Weekday, minute: u16, since_yesterday: bool) -> bool {
        let index = usize::from(day.number_days_from_monday());
        let open = |(from, to): &(u16, u16)| match (from < to, since_yesterday) {
            (true, true) => false,
            (true, false) => (*from..*to).contains(&minute),
            (false, true) => minute < *to,
            (false, false) => minute >= *from,
        };
        self.days.get(index).is_some_and(|on| *on) && self.times.iter().any(open)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn days_are_read_as_people_write_them() {
        let date = |month, day| date(2026, month, day).unwrap();
        for text in [
            "2026-10-01..2026-10-07",
            "2026-10-01 - 2026-10-07",
            "2026/10/1-10/7",
            "２０２６年１０月１日至７日",
            "2026年10月1日—10月7日",
            "2026.10.1~2026.10.7",
            "2026-10-01 to 2026-10-07",
        ] {
            assert_eq!(days(text), Some(date(10, 1)..=date(10, 7)), "{text}");
        }
        assert_eq!(days("2026-10-10"), Some(date(10, 10)..=date(10, 10)));
        // Which of them is the month nobody can know; others are no days.
        for text in
            ["01/10/2026", "10-01", "2026-13-01", "2026-02-30", "2026-10-07 - 10-01", "", "x"]
        {
            assert_eq!(days(text), None, "{text}");
        }
        assert_eq!(day_of_year("5月1日"), Some((5, 1)));
        assert_eq!(day_of_year("02-29"), Some((2, 29)));
        assert_eq!(day_of_year("31-05"), None);
    }

    #[test]
    fn hours_are_read_as_people_write_them() {
        let office = hours("Mon-Fri 08:00-12:00, 14:00-17:30").unwrap();
        assert_eq!(office.days, [true, true, true, true, true, false, false]);
        assert_eq!(office.times, [(480, 720), (840, 1_050)]);
        for text in [
            "周一至周五 8:00-12:00 14:00-17:30",
            "星期一到星期五：８：００－１２：００，１４：００－１７：３０",
            "工作日 8:00~12:00、14:00~17:30",
            "monday-friday 8:00-12:00,14:00-17:30",
        ] {
            assert_eq!(hours(text).as_ref(), Some(&office), "{text}");
        }
        assert_eq!(hours("Sat-Mon 9:00-10:00").unwrap().days.map(u8::from), [1, 0, 0, 0, 0, 1, 1]);
        for text in [
            "08:00-17:30",
            "Mon-Fri",
            "Mon-Fri 8-17",
            "Mon 25:00-26:00",
            "Mon 8:00-8:00",
            "M 8:00-9:00",
        ] {
            assert_eq!(hours(text), None, "{text}");
        }
    }

    proptest! {
        #[test]
        fn whatever_is_written_is_read(
            text in "\\PC{0,40}",
            odd in "[0-9:年月日至 ,\\-/一五周Monfri]{0,30}",
        ) {
            for text in [text, odd] {
                let _ = (days(&text), day_of_year(&text), utc_offset(&text));
                for (from, to) in hours(&text).into_iter().flat_map(|hours| hours.times) {
                    prop_assert!(from < MINUTES_OF_DAY && to <= MINUTES_OF_DAY);
                }
            }
        }
    }
}
