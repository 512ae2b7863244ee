//! When the twelve five-minute values of an hourly report (34H) were measured. The standard gives
//! the time of the first (table 36). Many makers give the time of the report instead, and some send
//! the hour that has begun, filled up with `FF` or zeros. The sending time tells them apart.

use crate::civil_time::CivilTime;

pub(super) const SLOTS: usize = 12;
pub(super) const SLOT_STEP_S: i64 = 300;
const HOUR_SECONDS: i64 = 3_600;
/// How long before its time a station may measure a value.
const EARLY_MAX_S: i64 = 120;
/// A report that is sent later after its first value was saved up over an outage.
const PROMPT_MAX_S: i64 = 70 * 60;
/// No water falls from higher to zero in five minutes and stays there.
const FILLED_ABOVE_CM: i64 = 50;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum TimedBy {
    #[default]
    Unknown,
    First,
    Last,
    /// As `Last`, but the report with this time came an hour late. A second one changes the habit.
    LastOnceLate(i64),
}

/// What a station's earlier reports showed of how it times its hours.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct HourHabit {
    timed_by: TimedBy,
    /// Between full hours it sends the last 60 minutes, and not the hour that has begun.
    is_rolling: bool,
}

/// The values of an hour as they were sent.
pub(super) struct HourBlock<'a> {
    /// `None`: filled with `FF`.
    pub(super) slots: &'a [Option<i64>],
    pub(super) is_level: bool,
    pub(super) at: CivilTime,
    pub(super) sent: Option<CivilTime>,
}

/// The time of the first slot, and how many slots are not filling.
pub(super) type HourTiming = (CivilTime, usize);

fn steps_s(count: usize) -> i64 {
    SLOT_STEP_S * i64::try_from(count).unwrap_or(0)
}

impl HourBlock<'_> {
    /// How many slots there are up to the last that cannot be filling.
    fn used(&self) -> usize {
        self.slots.iter().rposition(|slot| slot.is_some_and(|one| one != 0)).map_or(0, |at| at + 1)
    }

    fn ends_in_ff(&self) -> bool {
        self.slots.last().is_some_and(Option::is_none)
    }

    /// Without the zeros that a level gauge has put after its last value.
    fn measured(&self) -> usize {
        let used = self.used();
        let last = self.slots[..used].last().copied().flatten();
        let is_filled = self.is_level && last > Some(FILLED_ABOVE_CM) && !self.ends_in_ff();
        if is_filled { used } else { self.slots.len() }
    }

    /// Slots after the sending time are filling.
    pub(super) fn timed_by_first(&self) -> HourTiming {
        let is_past = |nth: &usize| {
            self.sent.is_none_or(|sent| self.at.0 + steps_s(*nth) <= sent.0 + EARLY_MAX_S)
        };
        (self.at, (0..self.measured()).take_while(is_past).count().max(self.used()))
    }
}

impl HourHabit {
    pub(super) fn timing(&mut self, block: &HourBlock<'_>) -> HourTiming {
        if self.is_timed_by_first(block) { block.timed_by_first() } else { self.by_last(block) }
    }

    fn is_timed_by_first(&mut self, block: &HourBlock<'_>) -> bool {
        let (at, into_hour_s) = (block.at.0, block.at.0.rem_euclid(HOUR_SECONDS));
        let age_s = block.sent.map_or(i64::MAX, |sent| sent.0 - at);
        let has_passed = |count| steps_s(count) - SLOT_STEP_S - EARLY_MAX_S <= age_s;
        if !has_passed(block.used()) {
            self.timed_by = TimedBy::Last;
            return false;
        }
        if into_hour_s == SLOT_STEP_S {
            return !self.is_rolling || has_passed(SLOTS);
        }
        if !has_passed(SLOTS) {
            return match self.timed_by {
                _ if age_s < SLOT_STEP_S => {
                    self.timed_by = TimedBy::Last;
                    false
                }
                TimedBy::Unknown => into_hour_s == 0 && block.ends_in_ff(),
                TimedBy::First => true,
                TimedBy::Last | TimedBy::LastOnceLate(_) => false,
            };
        }
        self.timed_by = match self.timed_by {
            known if age_s > PROMPT_MAX_S => known,
            TimedBy::Last => TimedBy::LastOnceLate(at),
            TimedBy::LastOnceLate(late) if late == at => TimedBy::LastOnceLate(at),
            TimedBy::Unknown | TimedBy::First | TimedBy::LastOnceLate(_) => TimedBy::First,
        };
        self.timed_by == TimedBy::First || (self.timed_by == TimedBy::Unknown && into_hour_s != 0)
    }

    fn by_last(&mut self, block: &HourBlock<'_>) -> HourTiming {
        let (at, used) = (block.at.0, block.used());
        let into_hour_s = at.rem_euclid(HOUR_SECONDS);
        let last_slot = at - at.rem_euclid(SLOT_STEP_S);
        let ending = |count: usize| (CivilTime(last_slot + SLOT_STEP_S - steps_s(count)), count);
        // The slots of the hour that has begun, with the one that is under way.
        let begun = usize::try_from((into_hour_s + SLOT_STEP_S - 1) / SLOT_STEP_S).unwrap_or(SLOTS);
        if into_hour_s == 0 {
            return (ending(block.slots.len()).0, block.measured());
        }
        if block.measured() < block.slots.len() {
            return ending(block.measured());
        }
        self.is_rolling |= used > begun + 1;
        match used {
            _ if self.is_rolling => ending(block.slots.len()),
            // Some count the value of the full hour as the first.
            _ if used > begun => ending(used),
            _ => (CivilTime(at - into_hour_s + SLOT_STEP_S), begun),
        }
    }
}
