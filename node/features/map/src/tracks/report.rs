//! What a device reports, whatever its protocol, and how old that is if its clock is wrong. Pure:
//! time is an argument.

use serde::{Deserialize, Serialize};
use weir_model::geo::Point;
use weir_model::id::WallMs;

/// A clock that differs from the node's by no more than this is taken as right.
const SKEW_MAX_MS: i64 = 60_000;
/// How much the delay of the network may vary between reports that are sent at once.
const JITTER_MAX_MS: u64 = 5_000;
/// So many reports, over so long a time, must agree on how wrong a clock is.
const AGREEING_REPORTS_MIN: u32 = 3;
const AGREEING_DURATION_MS: u64 = 30_000;

/// A measured place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fix {
    pub at: Point,
    pub accuracy_m: Option<u16>,
    /// It was converted from GCJ-02.
    pub is_approximate: bool,
}

impl Fix {
    /// Receivers without a fix report zero for both coordinates.
    pub(super) fn new(lon: f64, lat: f64, accuracy_m: Option<f64>) -> Option<Self> {
        let at = Point::new(lon, lat).filter(|at| at.e7() != [0, 0])?;
        let accuracy_m = accuracy_m.filter(|metres| *metres > 0.0).map(|one| one.ceil() as u16);
        Some(Self { at, accuracy_m, is_approximate: false })
    }
}

/// When a fix was taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FixTime {
    /// So many milliseconds before it arrived.
    Ago(u64),
    /// By the device's clock.
    At(WallMs),
    /// By the device's clock, and the device says that it has held the report back.
    Saved(WallMs),
    Unreadable,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PositionReport {
    /// `None`: the device does not know where it is.
    pub fix: Option<Fix>,
    pub time: FixTime,
    /// Its emergency button was pressed.
    pub is_sos: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct FixAge {
    pub(super) ms: u64,
    pub(super) is_clock_wrong: bool,
}

/// Reports in a row that all lag behind the node's clock by the same time.
#[derive(Debug, Clone, Copy)]
struct SteadyLag {
    lag_ms: i64,
    since: WallMs,
    count: u32,
}

/// Tells a wrong clock from late reports. The lag of a backlog shrinks, that of a repeated old fix
/// grows, and only that of a wrong clock stays the same while time passes.
#[derive(Debug, Default)]
pub(super) struct DeviceClock {
    behind_ms: i64,
    steady: Option<SteadyLag>,
}

impl DeviceClock {
    /// Returns `None` if the time is unreadable or lies in the future.
    pub(super) fn age(&mut self, now: WallMs, time: FixTime) -> Option<FixAge> {
        let lag_ms = match time {
            FixTime::Ago(ms) => return Some(FixAge { ms, is_clock_wrong: false }),
            FixTime::Unreadable => return None,
            FixTime::At(at) | FixTime::Saved(at) => now.0.checked_signed_diff(at.0)?,
        };
        if matches!(time, FixTime::At(_)) {
            self.learn(now, lag_ms);
        }
        let ms = lag_ms.checked_sub(self.behind_ms).filter(|ms| *ms >= -SKEW_MAX_MS)?;
        Some(FixAge { ms: ms.max(0).unsigned_abs(), is_clock_wrong: self.behind_ms != 0 })
    }

    fn learn(&mut self, now: WallMs, lag_ms: i64) {
        let same = self.steady.filter(|one| one.lag_ms.abs_diff(lag_ms) <= JITTER_MAX_MS);
        let steady = self.steady.insert(same.unwrap_or(SteadyLag { lag_ms, since: now, count: 0 }));
        steady.count = steady.count.saturating_add(1);
        let is_proven =
            steady.count >= AGREEING_REPORTS_MIN && now.since(steady.since) >= AGREEING_DURATION_MS;
        if (-SKEW_MAX_MS..=SKEW_MAX_MS).contains(&lag_ms) {
            self.behind_ms = 0;
        } else if is_proven {
            self.behind_ms = steady.lag_ms;
        }
    }
}

/// Reads a time without a zone as Beijing time.
pub fn from_beijing(time: chrono::NaiveDateTime) -> Option<WallMs> {
    u64::try_from(time.and_utc().timestamp_millis() - 8 * 3_600_000).ok().map(WallMs)
}
