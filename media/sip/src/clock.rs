//! A clock that never goes back, in milliseconds since 1970.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use tokio::time::Instant;

/// Milliseconds since 1970 as they were at start, and from then on monotonic.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SteadyClock {
    base_ms: u64,
    start: Instant,
}

impl SteadyClock {
    pub(crate) fn new() -> Self {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let base_ms = u64::try_from(since.as_millis()).unwrap_or(u64::MAX / 2);
        Self { base_ms, start: Instant::now() }
    }

    pub(crate) fn now_ms(&self) -> u64 {
        let passed = self.start.elapsed().as_millis();
        self.base_ms.saturating_add(u64::try_from(passed).unwrap_or(u64::MAX))
    }

    /// The moment of `ms`, or an hour from now if that is sooner.
    pub(crate) fn at(&self, ms: u64) -> Instant {
        let ahead_ms = ms.saturating_sub(self.now_ms()).min(3_600_000);
        Instant::now() + Duration::from_millis(ahead_ms)
    }
}
