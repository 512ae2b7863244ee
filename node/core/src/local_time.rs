//! Times as people write and read them. On the command line they are local to the person, and the
//! year comes first; a date that begins with the day or the month is refused, not guessed.

use chrono::{DateTime, FixedOffset, Local, NaiveDate, NaiveDateTime, TimeDelta};
use weir_model::directory::{Directory, narrow};
use weir_model::id::{SiteId, WallMs};
use weir_model::text;

/// Its first millisecond, and how many it covers: a day, a minute or a second.
fn read(text: &str) -> Option<(NaiveDateTime, TimeDelta)> {
    let text = narrow(text);
    let is_known = |c: char| c.is_ascii_digit() || " -/.:T年月日号时点分秒".contains(c);
    let text = Some(text.trim()).filter(|text| text.chars().all(is_known))?;
    let mut fields: Vec<&str> =
        text.split(|c: char| !c.is_ascii_digit()).filter(|one| !one.is_empty()).collect();
    if let Some(packed) = fields.first().copied().filter(|first| first.len() == 8) {
        fields.splice(..1, [&packed[..4], &packed[4..6], &packed[6..]]);
    }
    let year = fields.first().filter(|year| year.len() == 4)?.parse().ok()?;
    let rest: Vec<u32> = fields[1..].iter().map(|one| one.parse().ok()).collect::<Option<_>>()?;
    let (month, day, [hour, minute, second], covers) = match rest[..] {
        [month, day] => (month, day, [0; 3], TimeDelta::days(1)),
        [month, day, hour] => (month, day, [hour, 0, 0], TimeDelta::minutes(1)),
        [month, day, hour, minute] => (month, day, [hour, minute, 0], TimeDelta::minutes(1)),
        [month, day, hour, minute, second] => {
            (month, day, [hour, minute, second], TimeDelta::seconds(1))
        }
        _ => return None,
    };
    Some((NaiveDate::from_ymd_opt(year, month, day)?.and_hms_opt(hour, minute, second)?, covers))
}

fn unix_ms(text: &str, pick: fn(NaiveDateTime, TimeDelta) -> NaiveDateTime) -> Result<u64, String> {
    let at =
        read(text).and_then(|(at, covers)| pick(at, covers).and_local_timezone(Local).earliest());
    at.and_then(|at| u64::try_from(at.timestamp_millis()).ok()).ok_or_else(|| {
        text!("请先写年份", "write the year first: 2026-07-31, \"2026-07-31 08:00\"").to_string()
    })
}

pub fn from_ms(text: &str) -> Result<u64, String> {
    unix_ms(text, |at, _| at)
}

pub fn until_ms(text: &str) -> Result<u64, String> {
    unix_ms(text, |at, covers| at + covers - TimeDelta::milliseconds(1))
}

/// As lists show it.
pub fn shown(unix_ms: u64) -> String {
    let at = i64::try_from(unix_ms).ok().and_then(DateTime::from_timestamp_millis);
    at.map(|at| at.with_timezone(&Local).format("%Y-%m-%d %H:%M:%S").to_string())
        .unwrap_or_default()
}

/// Formats a time by the clock of a site's duty schedule.
pub fn site_time(directory: &Directory, site: &SiteId, at: WallMs, format: &str) -> String {
    let schedule = directory.duty_schedule(site).unwrap_or_default();
    let offset = FixedOffset::east_opt(i32::from(schedule.utc_offset_minutes()) * 60);
    let at = i64::try_from(at.0).ok().and_then(DateTime::from_timestamp_millis);
    let local = at.zip(offset).map(|(at, offset)| at.with_timezone(&offset));
    local.map(|at| at.format(format).to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_the_same_however_it_is_written() {
        let clean = from_ms("2026-07-31 08:05").unwrap();
        for typed in [
            "2026/7/31 8:05",
            "２０２６年７月３１日８时０５分",
            "20260731T08:05",
            "2026.7.31 08：05:00",
        ] {
            assert_eq!(from_ms(typed), Ok(clean), "{typed}");
        }
        assert_eq!(shown(clean), "2026-07-31 08:05:00");
        assert_eq!(shown(until_ms("2026-07-31").unwrap()), "2026-07-31 23:59:59");
    }

    proptest::proptest! {
        #[test]
        fn what_is_read_is_shown_as_the_same_time(
            typed in "[0-9]{4}([-/. :年月][0-9０-９]{1,2}){0,6}|\\PC*",
        ) {
            if let Ok(at_ms) = from_ms(&typed) {
                proptest::prop_assert_eq!(from_ms(&shown(at_ms)), Ok(at_ms));
            }
        }
    }

    #[test]
    fn what_would_have_to_be_guessed_is_refused() {
        for typed in ["31.07.2026", "7/31/26", "2026-02-30", "2026-07-31 8:05 PM", "2026", ""] {
            assert!(from_ms(typed).is_err(), "{typed}");
        }
    }
}
