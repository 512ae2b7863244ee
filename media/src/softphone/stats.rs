//! What is counted of consoles that are telephones. Read by anybody, without a
//! lock.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use weir_video::webrtc::session::PathQuality;
use weir_video::webrtc::stats::Traffic;

/// For metrics; `lines` and `calls` are those of now, the rest are sums.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct PhoneStats {
    /// Consoles that are telephones, or were a moment ago.
    pub lines: u64,
    /// Their calls that have a port.
    pub calls: u64,
    /// Offers that were answered.
    pub answered: u64,
    /// Offers that were not.
    pub refused: u64,
    /// Lines whose connection came about.
    pub connected: u64,
    /// Lines that did not connect in time, or fell silent.
    pub expired: u64,
    /// Lines whose connection broke the rules.
    pub failed: u64,
    /// Packets of sound that browsers sent while they were to be heard.
    pub spoken: u64,
    /// Packets of sound that browsers were sent.
    pub heard: u64,
    /// Datagrams that browsers were sent, of any kind.
    pub packets: u64,
    pub bytes: u64,
    /// Datagrams that the host did not take.
    pub unsent: u64,
    /// Datagrams of nobody who is known here.
    pub strangers: u64,
    /// Datagrams that are nothing of WebRTC, or not in order.
    pub broken: u64,
    /// How often the thread failed and began anew.
    pub deaths: u64,
    /// The worst round-trip time that RTCP currently reports for any line. Loss and jitter are
    /// likewise the worst of all lines.
    pub rtt_us: u64,
    pub jitter_from_us: u64,
    pub jitter_to_us: u64,
    pub lost_from_ppm: u64,
    pub lost_to_ppm: u64,
}

/// A step of Opus' RTP clock, in nanoseconds (RFC 7587 §4.1).
const STEP_NS: u64 = 20_833;

#[derive(Debug, Default)]
pub(super) struct SoftphoneCounters {
    pub(super) answered: AtomicU64,
    pub(super) refused: AtomicU64,
    pub(super) connected: AtomicU64,
    pub(super) expired: AtomicU64,
    pub(super) failed: AtomicU64,
    pub(super) spoken: AtomicU64,
    pub(super) heard: AtomicU64,
    pub(super) traffic: Arc<Traffic>,
    rtt_us: AtomicU64,
    jitter_from_us: AtomicU64,
    jitter_to_us: AtomicU64,
    lost_from_ppm: AtomicU64,
    lost_to_ppm: AtomicU64,
}

fn ppm(part: f32) -> u64 {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "between nothing and a million"
    )]
    let ppm = (part.clamp(0.0, 1.0) * 1_000_000.0) as u64;
    ppm
}

impl SoftphoneCounters {
    /// The worst of all lines.
    pub(super) fn measured<'a>(&self, lines: impl Iterator<Item = &'a PathQuality>) {
        let mut worst = [0; 5];
        for line in lines {
            let rtt = line.rtt.and_then(|rtt| u64::try_from(rtt.as_micros()).ok());
            let us = |steps: Option<u32>| steps.map(|steps| u64::from(steps) * STEP_NS / 1_000);
            let (from, to) = (us(line.jitter_from), us(line.jitter_to));
            let seen = [rtt, from, to, line.lost_from.map(ppm), line.lost_to.map(ppm)];
            for (worst, seen) in worst.iter_mut().zip(seen) {
                *worst = seen.unwrap_or(0).max(*worst);
            }
        }
        let into = [
            &self.rtt_us,
            &self.jitter_from_us,
            &self.jitter_to_us,
            &self.lost_from_ppm,
            &self.lost_to_ppm,
        ];
        for (counter, worst) in into.into_iter().zip(worst) {
            counter.store(worst, Ordering::Relaxed);
        }
    }

    pub(super) fn read(&self) -> PhoneStats {
        let of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        PhoneStats {
            lines: 0,
            calls: 0,
            answered: of(&self.answered),
            refused: of(&self.refused),
            connected: of(&self.connected),
            expired: of(&self.expired),
            failed: of(&self.failed),
            spoken: of(&self.spoken),
            heard: of(&self.heard),
            packets: of(&self.traffic.packets),
            bytes: of(&self.traffic.bytes),
            unsent: of(&self.traffic.unsent),
            strangers: of(&self.traffic.strangers),
            broken: of(&self.traffic.broken),
            deaths: 0,
            rtt_us: of(&self.rtt_us),
            jitter_from_us: of(&self.jitter_from_us),
            jitter_to_us: of(&self.jitter_to_us),
            lost_from_ppm: of(&self.lost_from_ppm),
            lost_to_ppm: of(&self.lost_to_ppm),
        }
    }
}
