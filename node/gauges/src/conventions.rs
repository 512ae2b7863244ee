//! What SL 651 and SL 323 have in common: codes in place of a gate's opening, and the day of rain.

use weir_model::directory::Amount;

use crate::civil_time::CivilTime;

const CLOSED: i64 = 444_000;
const UNGATED: i64 = 555_000;
const DAY_SECONDS: i64 = 86_400;
const DAY_START_SECONDS: i64 = 8 * 3_600;

/// `None`: there is no gate. A code for an open gate stays, and is larger than any opening.
pub(crate) fn gate_opening(written: Amount) -> Option<Amount> {
    match written.thousandths() {
        CLOSED => Some(Amount::ZERO),
        UNGATED => None,
        _ => Some(written),
    }
}

/// Whether it says only that a gate is clear of the water (888) or fully open (999).
pub(crate) fn is_gate_code(opening: Amount) -> bool {
    opening.thousandths() > CLOSED
}

/// A day's rain is known at 08:00. At other times, some senders repeat yesterday's under its name
/// and others give today's so far.
pub(crate) fn is_end_of_day(at: CivilTime) -> bool {
    at.0.rem_euclid(DAY_SECONDS) == DAY_START_SECONDS
}
