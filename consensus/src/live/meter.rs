//! What live values may take of one satellite dish. Both directions are counted together: the node
//! behind the dish takes part in every exchange, so its waiting holds the others back too. Pure:
//! time is an argument.

const RATE_BPS: u64 = 2_000;
/// IP, UDP and QUIC around a message, and the packet that acknowledges it.
pub(super) const MESSAGE_OVERHEAD_BYTES: usize = 140;

/// Limits the traffic of live values over one satellite dish, both directions together.
#[derive(Debug, Default)]
pub(super) struct LiveMeter {
    free_ms: u64,
}

impl LiveMeter {
    /// Until the next message may be sent.
    pub(super) fn wait_ms(&self, now_ms: u64) -> u64 {
        self.free_ms.saturating_sub(now_ms)
    }

    /// A message was sent or has arrived. Idle time is not saved up.
    pub(super) fn count(&mut self, now_ms: u64, bytes: usize) {
        let bits = 8 * (bytes + MESSAGE_OVERHEAD_BYTES) as u64;
        self.free_ms = self.free_ms.max(now_ms).saturating_add((bits * 1_000).div_ceil(RATE_BPS));
    }
}
