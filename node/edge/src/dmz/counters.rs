//! What the edge counts. Nothing that a guest sends is logged, so these are all there is to see.

use std::sync::atomic::{AtomicU64, Ordering};

#[derive(Debug, Clone, Copy)]
pub(super) enum Event {
    Accepted,
    ConnectionLimited,
    Displaced,
    PortUnserved,
    Passed,
    NotFound,
    AddressLimited,
    TotalLimited,
    BadBody,
    Unavailable,
    PacketToNode,
    PacketToGuest,
    PacketDropped,
    TunnelOpened,
    /// It must stay the last.
    TunnelRefused,
}

#[derive(Debug, Default)]
pub(super) struct Counters([AtomicU64; Event::TunnelRefused as usize + 1]);

impl Counters {
    pub(super) fn add(&self, event: Event) {
        self.0[event as usize].fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn get(&self, event: Event) -> u64 {
        self.0[event as usize].load(Ordering::Relaxed)
    }
}
