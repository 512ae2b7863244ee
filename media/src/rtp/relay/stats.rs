//! What is counted of a lane and of the relay. Written by one thread, read by
//! anybody, without a lock.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use crate::recording::TapSlot;

/// Statistics about what one side has sent to the relay.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SideStats {
    /// RTP that was taken, also while nobody was to hear it.
    pub packets: u64,
    pub bytes: u64,
    /// Missing by their numbers; late ones are taken off again.
    pub lost: u64,
    /// Since the last RTP or RTCP; `None`: there was none.
    pub last_packet_ago: Option<Duration>,
    /// Datagrams from addresses that are not believed.
    pub unknown_sources: u64,
    /// Neither RTP nor RTCP, or with lengths that do not hold.
    pub malformed: u64,
    /// Packets with a payload type that was not negotiated.
    pub unknown_payloads: u64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SessionStats {
    pub a: SideStats,
    pub b: SideStats,
}

/// For metrics; over all lanes there ever were.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RelayStats {
    pub sessions: u64,
    /// RTP and RTCP that went on to the other side.
    pub forwarded: u64,
    /// Taken, but nobody was to hear it.
    pub discarded: u64,
    pub unknown_sources: u64,
    pub malformed: u64,
    pub unknown_payloads: u64,
    /// Datagrams that the host did not take.
    pub send_errors: u64,
    /// What was heard and found its queue full.
    pub events_dropped: u64,
    /// How often a thread failed and began anew.
    pub thread_restarts: u64,
}

/// One writer only: a plain sum is enough.
pub(super) fn add(counter: &AtomicU64, more: u64) {
    counter.store(counter.load(Ordering::Relaxed).wrapping_add(more), Ordering::Relaxed);
}

#[derive(Debug, Default)]
pub(super) struct SideCounters {
    pub(super) tap: TapSlot,
    pub(super) packets: AtomicU64,
    pub(super) bytes: AtomicU64,
    pub(super) lost: AtomicU64,
    /// The number of the last packet that this side was sent, plus one; 0: there was none.
    pub(super) heard_seq: AtomicU64,
    /// Milliseconds of the relay's clock, plus one; 0: never.
    pub(super) last_packet_ms: AtomicU64,
    pub(super) unknown_sources: AtomicU64,
    pub(super) malformed: AtomicU64,
    pub(super) unknown_payloads: AtomicU64,
}

impl SideCounters {
    pub(super) fn add_lost(&self, lost: i64) {
        let before = self.lost.load(Ordering::Relaxed);
        self.lost.store(before.saturating_add_signed(lost), Ordering::Relaxed);
    }

    pub(super) fn set_last_packet(&self, now_ms: u64) {
        self.last_packet_ms.store(now_ms.saturating_add(1), Ordering::Relaxed);
    }

    pub(super) fn read(&self, now_ms: u64) -> SideStats {
        let of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let last_packet_ms = of(&self.last_packet_ms).checked_sub(1);
        SideStats {
            packets: of(&self.packets),
            bytes: of(&self.bytes),
            lost: of(&self.lost),
            last_packet_ago: last_packet_ms
                .map(|at| Duration::from_millis(now_ms.saturating_sub(at))),
            unknown_sources: of(&self.unknown_sources),
            malformed: of(&self.malformed),
            unknown_payloads: of(&self.unknown_payloads),
        }
    }
}

/// The counters of one relay thread.
#[derive(Debug, Default)]
pub(super) struct RelayCounters {
    pub(super) forwarded: AtomicU64,
    pub(super) discarded: AtomicU64,
    pub(super) unknown_sources: AtomicU64,
    pub(super) malformed: AtomicU64,
    pub(super) unknown_payloads: AtomicU64,
    pub(super) send_errors: AtomicU64,
    pub(super) events_dropped: AtomicU64,
}

impl RelayCounters {
    pub(super) fn add_to(&self, sum: &mut RelayStats) {
        let of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        sum.forwarded += of(&self.forwarded);
        sum.discarded += of(&self.discarded);
        sum.unknown_sources += of(&self.unknown_sources);
        sum.malformed += of(&self.malformed);
        sum.unknown_payloads += of(&self.unknown_payloads);
        sum.send_errors += of(&self.send_errors);
        sum.events_dropped += of(&self.events_dropped);
    }
}
