//! One direction of a site's link: what it does to packets, and what it counted.
//! Time is an argument and dice come from a seed, so the same packets meet the same
//! fate. It refuses to reorder unasked: a packet that was delayed holds up the next one.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// What a direction is like. Zero kbit/s: no limit.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Way {
    pub(crate) delay_ms: u32,
    /// At most so much on top, evenly spread.
    #[serde(default)]
    pub(crate) jitter_ms: u32,
    /// Parts per million that are lost.
    #[serde(default)]
    pub(crate) loss_ppm: u32,
    /// How many in a row, on average; 1 is each for itself.
    #[serde(default = "one")]
    pub(crate) burst: u32,
    #[serde(default)]
    pub(crate) kbps: u32,
    /// What waits longer than this for its turn is dropped.
    #[serde(default = "half_a_second")]
    pub(crate) queue_ms: u32,
    #[serde(default)]
    pub(crate) cut: bool,
    /// Longer packets vanish; zero: all pass.
    #[serde(default)]
    pub(crate) mtu: u32,
    /// Parts per million that come twice, that later ones overtake, and that come with a
    /// wrong bit.
    #[serde(default)]
    pub(crate) twice_ppm: u32,
    #[serde(default)]
    pub(crate) astray_ppm: u32,
    #[serde(default)]
    pub(crate) spoilt_ppm: u32,
}

/// By how much those that are overtaken are late.
const ASTRAY: Duration = Duration::from_millis(40);

fn one() -> u32 {
    1
}

fn half_a_second() -> u32 {
    500
}

impl Way {
    /// Nothing but a delay.
    pub(crate) fn of_ms(delay_ms: u32) -> Self {
        Self {
            delay_ms,
            jitter_ms: 0,
            loss_ppm: 0,
            burst: one(),
            kbps: 0,
            queue_ms: half_a_second(),
            cut: false,
            mtu: 0,
            twice_ppm: 0,
            astray_ppm: 0,
            spoilt_ppm: 0,
        }
    }

    pub(crate) fn at(self, kbps: u32) -> Self {
        Self { kbps, ..self }
    }

    pub(crate) fn losing(self, loss_ppm: u32) -> Self {
        Self { loss_ppm, ..self }
    }
}

/// Packets and bytes, with IP headers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Counts {
    pub(crate) packets: u64,
    pub(crate) bytes: u64,
    pub(crate) lost: u64,
    /// Dropped because the queue was full.
    pub(crate) full: u64,
    /// Sent into a cut.
    pub(crate) cut: u64,
}

/// Where a packet goes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fate {
    Arrives(Duration),
    Gone,
}

/// One direction of a site's link: what it does to packets, and what it has counted.
#[derive(Debug)]
pub(super) struct Direction {
    pub(super) way: Way,
    pub(super) counts: Counts,
    /// When the last packet taken will have been sent.
    free_at: Duration,
    /// When the last packet arrives.
    last: Duration,
    losing: bool,
    dice: u64,
}

impl Direction {
    pub(super) fn new(way: Way, seed: u64) -> Self {
        let (counts, zero) = (Counts::default(), Duration::ZERO);
        // A seed of zero would stay zero.
        Self { way, counts, free_at: zero, last: zero, losing: false, dice: seed | 1 }
    }

    /// Between 0 and 1 (xorshift64*).
    fn roll(&mut self) -> f64 {
        self.dice ^= self.dice >> 12;
        self.dice ^= self.dice << 25;
        self.dice ^= self.dice >> 27;
        let upper = self.dice.wrapping_mul(0x2545_f491_4f6c_dd1d) >> 32;
        upper as f64 / f64::from(u32::MAX)
    }

    /// No die is rolled for what never happens.
    fn is_one_of(&mut self, ppm: u32) -> bool {
        ppm > 0 && self.roll() < f64::from(ppm) / 1e6
    }

    /// Whether the packet that just passed comes once more.
    pub(super) fn doubles(&mut self) -> bool {
        self.is_one_of(self.way.twice_ppm)
    }

    /// What the line does to the bits of the packet that just passed.
    pub(super) fn spoil(&mut self, packet: &mut [u8]) {
        if self.is_one_of(self.way.spoilt_ppm)
            && let Some(last) = packet.last_mut()
        {
            *last ^= 1;
        }
    }

    /// Two states after Gilbert: in one everything is lost, in the other nothing.
    fn loses(&mut self) -> bool {
        let share = f64::from(self.way.loss_ppm) / 1e6;
        let ends = 1.0 / f64::from(self.way.burst.max(1));
        let die = self.roll();
        let begins = if share < 1.0 { (ends * share / (1.0 - share)).min(1.0) } else { 1.0 };
        self.losing = match (self.way.burst > 1, self.losing) {
            (false, _) => die < share,
            (true, true) => die >= ends,
            (true, false) => die < begins,
        };
        self.losing
    }

    pub(super) fn pass(&mut self, now: Duration, bytes: usize) -> Fate {
        self.counts.packets += 1;
        self.counts.bytes += bytes as u64;
        if self.way.cut {
            self.counts.cut += 1;
            return Fate::Gone;
        }
        if self.way.mtu > 0 && bytes > self.way.mtu as usize {
            self.counts.lost += 1;
            return Fate::Gone;
        }
        let begins = now.max(self.free_at);
        if begins - now > Duration::from_millis(self.way.queue_ms.into()) {
            self.counts.full += 1;
            return Fate::Gone;
        }
        let takes = match self.way.kbps {
            0 => Duration::ZERO,
            kbps => Duration::from_secs_f64(bytes as f64 * 8.0 / (f64::from(kbps) * 1e3)),
        };
        self.free_at = begins + takes;
        if self.loses() {
            self.counts.lost += 1;
            return Fate::Gone;
        }
        let jitter = self.roll() * f64::from(self.way.jitter_ms) / 1e3;
        let delay = Duration::from_millis(self.way.delay_ms.into());
        self.last = self.last.max(self.free_at + delay + Duration::from_secs_f64(jitter));
        let late = if self.is_one_of(self.way.astray_ppm) { ASTRAY } else { Duration::ZERO };
        Fate::Arrives(self.last + late)
    }
}
