//! Whether a station's clock can be believed. A sending time in the past means a slow clock, or a
//! frame that was saved up over an outage. In doubt it is the clock, so that today's water is never
//! filed under a day that nobody judges any more.

use weir_dispatch::water::Mark;

use crate::civil_time::CivilTime;

/// A clock that differs by less is right.
const DIFFERENCE_MAX_S: i64 = 600;
/// Readings that are dated back by less are still fresh.
const HARMLESS_MAX_S: i64 = 3_600;
/// Readings that are dated back by less still raise alarms.
const JUDGED_MAX_S: i64 = 23 * 3_600;
/// Stations send what they have saved up, but not from longer ago.
const BEHIND_MAX_S: i64 = 31 * 86_400;
/// Frames that were saved up follow each other within this time.
const BACKLOG_GAP_MAX_S: i64 = 120;
/// Each of them is less late than the one before, by at least this.
const BACKLOG_GAIN_MIN_S: i64 = 30;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClockVerdict {
    Right,
    /// The frame is late, or the clock a little slow. Its times are kept.
    Late,
    Wrong,
}

#[derive(Debug, Clone, Copy)]
struct HeardFrame {
    sent: CivilTime,
    arrived: CivilTime,
    verdict: ClockVerdict,
}

/// What one station's frames have shown of its clock.
#[derive(Debug, Clone, Copy, Default)]
pub struct StationClock {
    last: Option<HeardFrame>,
    /// The latest sending time that was believed.
    believed: Option<CivilTime>,
}

impl StationClock {
    /// `newest`: the time of the station's newest stored reading.
    pub fn judge(
        &mut self,
        sent: Option<CivilTime>,
        now: CivilTime,
        newest: Option<CivilTime>,
    ) -> ClockVerdict {
        let Some(sent) = sent else { return ClockVerdict::Wrong };
        self.believed = self.believed.or(newest);
        let behind_s = now.0 - sent.0;
        let verdict = match self.last {
            _ if behind_s.abs() <= DIFFERENCE_MAX_S => ClockVerdict::Right,
            _ if !(0..=BEHIND_MAX_S).contains(&behind_s) => ClockVerdict::Wrong,
            _ if behind_s <= HARMLESS_MAX_S => ClockVerdict::Late,
            Some(last) if last.sent == sent && behind_s <= JUDGED_MAX_S => match last.verdict {
                ClockVerdict::Right | ClockVerdict::Late => ClockVerdict::Late,
                ClockVerdict::Wrong => ClockVerdict::Wrong,
            },
            _ if self.is_backlog(sent, now) => ClockVerdict::Late,
            _ => ClockVerdict::Wrong,
        };
        self.last = Some(HeardFrame { sent, arrived: now, verdict });
        if verdict != ClockVerdict::Wrong {
            self.believed = Some(sent);
        }
        verdict
    }

    fn is_backlog(&self, sent: CivilTime, now: CivilTime) -> bool {
        let behind_s = now.0 - sent.0;
        let gain_s = |last: &HeardFrame| last.arrived.0 - last.sent.0 - behind_s;
        let catches_up = self.last.is_some_and(|last| {
            now.0 - last.arrived.0 <= BACKLOG_GAP_MAX_S && gain_s(&last) >= BACKLOG_GAIN_MIN_S
        });
        let is_steady = self.last.is_some_and(|last| gain_s(&last).abs() <= DIFFERENCE_MAX_S);
        let fills_gap = self.believed.is_some_and(|at| at.0 <= sent.0 + DIFFERENCE_MAX_S);
        fills_gap && (catches_up || (behind_s <= JUDGED_MAX_S && !is_steady))
    }
}

impl ClockVerdict {
    /// When a value that the station dates `at` was measured. With a wrong clock, that is as long
    /// before its arrival as the station says it was before the sending.
    pub fn time_of(
        self,
        at: CivilTime,
        sent: Option<CivilTime>,
        now: CivilTime,
    ) -> (CivilTime, Mark) {
        let is_possible = |age_s: &i64| (-DIFFERENCE_MAX_S..=BEHIND_MAX_S).contains(age_s);
        if self != Self::Wrong && is_possible(&(now.0 - at.0)) {
            return (at, Mark::Good);
        }
        let age_min = sent.map(|sent| sent.0 - at.0).filter(is_possible).unwrap_or(0).max(0) / 60;
        (CivilTime((now.0 / 60 - age_min) * 60), Mark::Clock)
    }
}
