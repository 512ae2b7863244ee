//! Hydrology: readings and how they are stored, what they say about a station's limits, and what
//! can be estimated from them.

mod agreement;
mod block;
mod doubt;
mod equipment;
pub mod estimate;
mod fall;
mod judge;
#[cfg(any(test, feature = "planted"))]
pub mod planted;
mod plausibility;
mod rain;
mod reading;
mod seal;
mod series;
mod silence;
mod standing;
mod station_alarm;
#[cfg(test)]
mod tests;
mod watch;
#[cfg(test)]
mod withdrawal_tests;
mod wording;

pub use block::{DaySummary, ReadingBlock};
pub use judge::judge;
pub use rain::Rainfall;
pub use reading::{Day, Mark, Reading, ReadingSource};
pub use seal::{DaySeal, DaySealEvent};
pub use series::Series;
pub use standing::ThresholdStanding;
pub use station_alarm::{AlarmVerdict, FALL, STATION_ALARM_KINDS, StationAlarm, UNVERIFIED_KINDS};
pub use watch::{AHEAD_MAX_MS, ActiveAlarms, StationWatch};
