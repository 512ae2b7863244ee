//! Times as stations, databases and people write them, mostly without a zone. The year comes first;
//! a date that begins with the day or the month is refused, not guessed.

use time::{Date, Month, OffsetDateTime};
use weir_model::directory::narrow;
use weir_model::id::WallMs;

const DAY_S: i64 = 86_400;
/// The number that spreadsheets give to 1970-01-01.
const SPREADSHEET_EPOCH: f64 = 25_569.0;

/// What a clock shows, as seconds since it showed 1970-01-01 00:00.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct CivilTime(pub i64);

impl CivilTime {
    /// `24:00` is the end of the day.
    pub fn new(year: i32, [month, day, hour, minute, second]: [u8; 5]) -> Option<Self> {
        let date = Date::from_calendar_date(year, Month::try_from(month).ok()?, day).ok()?;
        let seconds = (i64::from(hour) * 60 + i64::from(minute)) * 60 + i64::from(second);
        (minute < 60 && second < 60 && seconds <= DAY_S)
            .then(|| Self(date.midnight().assume_utc().unix_timestamp() + seconds))
    }

    /// `offset_s`: how far the clock is ahead of UTC.
    pub fn of(at: WallMs, offset_s: i64) -> Self {
        Self(i64::try_from(at.0 / 1_000).unwrap_or(0) + offset_s)
    }

    pub fn wall(self, offset_s: i64) -> WallMs {
        WallMs(u64::try_from(self.0 - offset_s).unwrap_or(0).saturating_mul(1_000))
    }

    pub fn fields(self) -> (i32, [u8; 5]) {
        let at = OffsetDateTime::from_unix_timestamp(self.0).unwrap_or(OffsetDateTime::UNIX_EPOCH);
        (at.year(), [at.month().into(), at.day(), at.hour(), at.minute(), at.second()])
    }
}

impl std::fmt::Display for CivilTime {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (year, [month, day, hour, minute, second]) = self.fields();
        write!(f, "{year}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}")
    }
}

/// Takes `Z`, `+08` or `+08:00` off the end of a time of day.
pub(crate) fn split_zone(text: &str) -> Option<(&str, Option<i64>)> {
    if let Some(rest) = text.strip_suffix('Z') {
        return Some((rest, Some(0)));
    }
    let sign_at =
        text.rfind(['+', '-']).filter(|at| text.find(':').is_some_and(|colon| colon < *at));
    let Some((rest, zone)) = sign_at.map(|at| text.split_at(at)) else { return Some((text, None)) };
    let digits = zone[1..].replace(':', "");
    let (hours, minutes) = match digits.len() {
        2 | 4 => digits.split_at_checked(2)?,
        _ => return None,
    };
    let seconds = i64::from(hours.parse::<u8>().ok()?) * 3_600
        + i64::from(minutes.parse::<u8>().unwrap_or(0)) * 60;
    Some((rest, Some(if zone.starts_with('-') { -seconds } else { seconds })))
}

/// `offset_s`: of a text that names no zone.
pub fn read(text: &str, offset_s: i64) -> Option<WallMs> {
    let text = narrow(text);
    let (text, zone) = split_zone(text.trim())?;
    if let Some(days) =
        text.parse::<f64>().ok().filter(|days| (SPREADSHEET_EPOCH..80_000.0).contains(days))
    {
        return Some(
            CivilTime(((days - SPREADSHEET_EPOCH) * DAY_S as f64).round() as i64).wall(offset_s),
        );
    }
    if !text
        .chars()
        .all(|c| c.is_ascii_digit() || c.is_whitespace() || "-/.:T年月日号时点分秒".contains(c))
    {
        return None;
    }
    let mut fields: Vec<&str> =
        text.split(|c: char| !c.is_ascii_digit()).filter(|one| !one.is_empty()).collect();
    if let Some(packed) =
        fields.first().copied().filter(|first| [8, 10, 12, 14].contains(&first.len()))
    {
        let pairs = (4..packed.len()).step_by(2).map(|at| &packed[at..at + 2]);
        fields.splice(..1, [&packed[..4]].into_iter().chain(pairs));
    }
    // A seventh field is a fraction of a second.
    let (year, rest) = fields
        .split_first()
        .filter(|(year, rest)| year.len() == 4 && (2..=6).contains(&rest.len()))?;
    let mut numbers = [0; 5];
    for (number, field) in numbers.iter_mut().zip(rest) {
        *number = field.parse().ok()?;
    }
    let year = year.parse().ok().filter(|year| *year > 1970)?;
    Some(CivilTime::new(year, numbers)?.wall(zone.unwrap_or(offset_s)))
}
