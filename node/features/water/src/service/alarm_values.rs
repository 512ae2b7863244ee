//! The value that an alarm tells of. Alarms travel ahead of readings, so when a link is cut it may
//! be the newest that is known of a station.

use weir_dispatch::alarm::RaisedAlarm;
use weir_model::directory::{Amount, Threshold};
use weir_model::id::{RecordId, WallMs};

use super::status::LimitStatus;

pub(crate) struct AlarmValue {
    /// The key of the limit that was passed.
    key: String,
    /// When the limit was passed. The value is no older.
    at: WallMs,
    value: Amount,
}

impl AlarmValue {
    /// The record has no field for either: its id begins with the inverted time of the reading, and
    /// its text has the value before the last comma.
    pub(crate) fn of(id: RecordId, raised: &RaisedAlarm) -> Option<Self> {
        let at = !u64::from_be_bytes(*id.0.first_chunk()?);
        let (measured, _) = raised.text.zh.rsplit_once('，')?;
        let value = measured.rsplit(' ').take(2).find_map(|word| word.parse().ok())?;
        Some(Self { key: raised.cause.key.clone(), at: WallMs(at - at % 1_000), value })
    }

    /// Compares it with each limit of the same quantity for which no reading is as new. Readings
    /// share their minute: behind a cut link, one of the alarm's time that does not pass its limit
    /// is taken for the earlier. Otherwise it is a correction.
    pub(crate) fn apply(&self, limits: &mut [(Threshold, LimitStatus)], is_cut_off: bool) {
        let quantity = |one: &Threshold| (one.element(), one.measure(), one.period_minutes());
        let mut measured = limits.iter().filter(|(one, _)| !one.element().is_forecast());
        let own = measured.find(|(one, _)| one.key() == self.key);
        let wins_tie = is_cut_off && own.is_some_and(|(_, status)| !status.is_exceeded);
        let own = own.map(|(one, _)| quantity(one));
        for (limit, status) in limits.iter_mut().filter(|(one, _)| Some(quantity(one)) == own) {
            if status.current.is_none_or(|(at, _)| at < self.at || (wins_tie && at == self.at)) {
                let Self { at, value, .. } = *self;
                let is_exceeded =
                    if limit.below { value <= limit.value } else { value >= limit.value };
                let current = Some((at, value));
                *status = LimitStatus { current, is_exceeded, reached: None, is_from_alarm: true };
            }
        }
    }
}
