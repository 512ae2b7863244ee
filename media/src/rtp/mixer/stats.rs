//! What is known of a participant and of the mixer. Written by one thread, read
//! by anybody, without a lock.

use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::time::Duration;

use crate::recording::TapSlot;

/// Statistics about what one participant sends.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct InputStats {
    /// Packets with sound or keys that were taken.
    pub packets: u64,
    /// Packets that came too late to be played in full.
    pub late: u64,
    /// Since the last packet or report; `None`: there was none.
    pub last_packet_ago: Option<Duration>,
    pub sent: u64,
    /// Packets that the host did not take.
    pub send_errors: u64,
    /// Datagrams from addresses that are not believed.
    pub unknown_sources: u64,
    /// Neither RTP nor RTCP.
    pub malformed: u64,
    /// Packets with a payload type that is not mixed.
    pub unknown_payloads: u64,
    /// As the far end last reported of what we send: 256ths, and RTP steps.
    pub remote_lost: u8,
    pub remote_jitter: u32,
}

/// For metrics; over all rooms there ever were.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct MixerStats {
    pub rooms: u64,
    pub inputs: u64,
    pub ticks: u64,
    /// Ticks that were left out because the thread came too late.
    pub skipped: u64,
    /// One for every participant and tick.
    pub mixes: u64,
    /// Spent on them.
    pub busy_us: u64,
    pub unknown_sources: u64,
    pub malformed: u64,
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

/// Between a seat's handle and the thread.
#[derive(Debug, Default)]
pub(super) struct InputShared {
    /// Orders.
    pub(super) mute: AtomicBool,
    pub(super) deaf: AtomicBool,
    pub(super) tap: TapSlot,
    /// What was seen.
    pub(super) mean_square: AtomicU32,
    pub(super) is_speaking: AtomicBool,
    pub(super) packets: AtomicU64,
    pub(super) late: AtomicU64,
    /// Milliseconds of the mixer's clock, plus one; 0: never.
    pub(super) last_packet_ms: AtomicU64,
    pub(super) sent: AtomicU64,
    pub(super) send_errors: AtomicU64,
    pub(super) unknown_sources: AtomicU64,
    pub(super) malformed: AtomicU64,
    pub(super) unknown_payloads: AtomicU64,
    pub(super) remote_lost: AtomicU32,
    pub(super) remote_jitter: AtomicU32,
}

impl InputShared {
    pub(super) fn set_last_packet(&self, now_ms: u64) {
        self.last_packet_ms.store(now_ms.saturating_add(1), Ordering::Relaxed);
    }

    pub(super) fn last_packet_ms(&self) -> Option<u64> {
        self.last_packet_ms.load(Ordering::Relaxed).checked_sub(1)
    }

    pub(super) fn read(&self, now_ms: u64) -> InputStats {
        let of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let ago = |at: u64| Duration::from_millis(now_ms.saturating_sub(at));
        InputStats {
            packets: of(&self.packets),
            late: of(&self.late),
            last_packet_ago: self.last_packet_ms().map(ago),
            sent: of(&self.sent),
            send_errors: of(&self.send_errors),
            unknown_sources: of(&self.unknown_sources),
            malformed: of(&self.malformed),
            unknown_payloads: of(&self.unknown_payloads),
            remote_lost: u8::try_from(self.remote_lost.load(Ordering::Relaxed)).unwrap_or(u8::MAX),
            remote_jitter: self.remote_jitter.load(Ordering::Relaxed),
        }
    }
}

/// The counters of one mixer thread.
#[derive(Debug, Default)]
pub(super) struct MixerCounters {
    pub(super) ticks: AtomicU64,
    pub(super) skipped: AtomicU64,
    pub(super) mixes: AtomicU64,
    pub(super) busy_us: AtomicU64,
    pub(super) unknown_sources: AtomicU64,
    pub(super) malformed: AtomicU64,
    pub(super) send_errors: AtomicU64,
    pub(super) events_dropped: AtomicU64,
}

impl MixerCounters {
    pub(super) fn add_to(&self, sum: &mut MixerStats) {
        let of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        sum.ticks += of(&self.ticks);
        sum.skipped += of(&self.skipped);
        sum.mixes += of(&self.mixes);
        sum.busy_us += of(&self.busy_us);
        sum.unknown_sources += of(&self.unknown_sources);
        sum.malformed += of(&self.malformed);
        sum.send_errors += of(&self.send_errors);
        sum.events_dropped += of(&self.events_dropped);
    }
}
