//! Hydrology: readings and how they are stored, what they say about a station's limits, and what
//! can be estimated from them.

mod block;
pub mod estimate;
mod judge;
mod plausibility;
mod rain;
mod reading;
mod seal;
mod series;
mod standing;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod withdrawal_tests;

pub use block::{DaySummary, ReadingBlock};
pub use judge::{AlarmVerdict, StationAlarm, judge, silence};
pub use rain::Rainfall;
pub use reading::{Day, Mark, Reading, ReadingSource};
pub use seal::{DaySeal, DaySealEvent};
pub use series::Series;
pub use standing::ThresholdStanding;
