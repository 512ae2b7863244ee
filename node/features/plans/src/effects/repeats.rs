//! How often a page is played.

use weir_dispatch::plan::EFFECT_TIMEOUT_MS;

/// Longest page. When the site takes it for lost nobody can stop it any more, so it ends before
/// that, the wait for its zone included.
const PAGE_DURATION_MAX_MS: u64 = EFFECT_TIMEOUT_MS - 5 * 60_000;

/// How often a sound of this length is played: at least once, and no more often than there is
/// time for. A loudspeaker that answers at the very end still hears all of it, once.
pub(crate) fn times(ms: u32, repeat: u32) -> u32 {
    let fits = u32::try_from(PAGE_DURATION_MAX_MS / u64::from(ms.max(1))).unwrap_or(u32::MAX);
    let fits = fits.saturating_sub(1).max(1);
    if repeat > fits {
        tracing::warn!(ms, repeat, fits, "a long page is cut short / 广播过长，减少遍数");
    }
    repeat.clamp(1, fits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_ends_before_nobody_can_stop_it_any_more() {
        let minutes = |n: u32| n * 60_000;
        assert_eq!(times(minutes(1), 20), 20);
        assert_eq!(times(minutes(5), 20), 4);
        assert_eq!(times(minutes(10), 20), 1, "at least once");
        assert_eq!((times(0, 3), times(minutes(1), 0)), (3, 1));
    }
}
