//! How long an alarm may be shelved.

use weir_model::id::WallMs;
use weir_model::text;

use crate::refusal::{RefusalKind, RuleRefusal};

const SHELVED_MINUTES_MAX: u32 = 24 * 60;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!(
    "最多搁置 {SHELVED_MINUTES_MAX} 分钟，请缩短",
    "an alarm is shelved for {SHELVED_MINUTES_MAX} minutes at most; choose less"
))]
pub struct ShelvedTooLong;

impl RuleRefusal for ShelvedTooLong {
    fn kind(&self) -> RefusalKind {
        RefusalKind::Invalid
    }
}

/// Zero minutes bring a shelved alarm back at once.
pub fn shelved_until(minutes: u32, now: WallMs) -> Result<WallMs, ShelvedTooLong> {
    if minutes > SHELVED_MINUTES_MAX {
        return Err(ShelvedTooLong);
    }
    Ok(now.plus_ms(u64::from(minutes) * 60_000))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_alarm_is_shelved_for_a_day_at_most() {
        let ends = [0, 1_440, 1_441].map(|minutes| shelved_until(minutes, WallMs(1)));
        assert_eq!(ends, [Ok(WallMs(1)), Ok(WallMs(86_400_001)), Err(ShelvedTooLong)]);
    }
}
