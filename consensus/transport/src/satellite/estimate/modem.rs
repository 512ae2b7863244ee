//! A bench of modems that carry what the real one carries, each at a rate of its own:
//! the one where packets wait as they really do tells the rate, while nobody fills the
//! path and whatever is lost in the air behind it. Pure. It refuses to count what was
//! lost, and to choose between rates that show no difference.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

const RATES: usize = 50;
const SLOWEST_BPS: f32 = 16_000.0;
const STEP: f32 = 1.08;
/// Seconds a packet; what a busy host and late acknowledgements add.
const NOISE: f32 = 0.010;
const PAIRS_MIN: usize = 12;
const PAIRS_MAX: usize = 256;
const NEWS: usize = 32;
/// Older says little of now.
const SAMPLE_MAX_AGE: Duration = Duration::from_secs(12);
/// Seconds; terminals hold no more.
const QUEUE_MAX: f32 = 0.7;
/// So much worse than the best, in variances, a rate is refuted.
const REFUTED: f32 = 14.0;

/// What a packet waits in each modem of the bench, seconds.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Modelled([f32; RATES]);

impl Modelled {
    /// At about that rate.
    pub(crate) fn at(&self, rate_bps: u64) -> Duration {
        let most = f32::from(u16::try_from(rate_bps / 16).unwrap_or(u16::MAX)) * 16.0;
        let place = rates().zip(self.0).take_while(|(rate, _)| *rate <= most);
        let waits = place.last().map_or(self.0[0], |(_, waits)| waits);
        Duration::from_secs_f32(waits.max(0.0))
    }

    /// Beyond that.
    pub(crate) fn beyond(mut self, least: Duration) -> Self {
        self.0.iter_mut().for_each(|waits| *waits -= least.as_secs_f32());
        self
    }
}

fn rates() -> impl Iterator<Item = f32> {
    std::iter::successors(Some(SLOWEST_BPS), |rate| Some(rate * STEP)).take(RATES)
}

/// Simulated modems at different rates. The one whose delays match the real ones gives the rate.
#[derive(Debug)]
pub(super) struct CandidateModems {
    at: Instant,
    queues: [f32; RATES],
}

impl CandidateModems {
    pub(super) fn new(now: Instant) -> Self {
        Self { at: now, queues: [0.0; RATES] }
    }

    pub(super) fn enter(&mut self, now: Instant, bytes: u64) -> Modelled {
        let time = now.saturating_duration_since(self.at).as_secs_f32();
        self.at = self.at.max(now);
        let bits = f32::from(u16::try_from(bytes).unwrap_or(u16::MAX)) * 8.0;
        for (queue, rate) in self.queues.iter_mut().zip(rates()) {
            *queue = ((*queue - time).max(0.0) + bits / rate).min(QUEUE_MAX);
        }
        Modelled(self.queues)
    }

    pub(super) fn empty(&mut self) {
        self.queues = [0.0; RATES];
    }
}

/// The rates that are not refuted, and the likeliest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RateBelief {
    pub(super) least_bps: u64,
    pub(super) best_bps: u64,
    /// `None`: it may be any.
    pub(super) most_bps: Option<u64>,
}

/// One packet.
#[derive(Debug)]
struct Pair<K> {
    at: Instant,
    flow: K,
    /// Acknowledged at once, because another had come too; who comes alone waits for
    /// company at the far end.
    in_company: bool,
    modelled: Modelled,
    waited: f32,
}

/// What packets should have waited and did wait. `K` tells one flow from another.
#[derive(Debug)]
pub(super) struct PacketWaits<K> {
    pairs: VecDeque<Pair<K>>,
}

/// Packets that the way treats alike, but for the queue.
#[derive(Debug)]
struct Group<K> {
    of: (K, bool),
    count: f32,
    sums: [f32; RATES],
    squares: [f32; RATES],
}

impl<K: Copy + PartialEq> PacketWaits<K> {
    pub(super) fn new() -> Self {
        Self { pairs: VecDeque::new() }
    }

    /// Records a packet's wait. Among packets acknowledged together only the last sent counts,
    /// because its acknowledgement was delayed least.
    pub(super) fn note(&mut self, at: Instant, flow: K, modelled: Modelled, waited: Duration) {
        let with = self.pairs.pop_back_if(|last| last.at == at && last.flow == flow);
        let waited = waited.as_secs_f32();
        self.pairs.push_back(Pair { at, flow, in_company: with.is_some(), modelled, waited });
        let old = |past: Instant| at.saturating_duration_since(past) > SAMPLE_MAX_AGE;
        while self.pairs.len() > PAIRS_MAX || self.pairs.front().is_some_and(|one| old(one.at)) {
            self.pairs.pop_front();
        }
    }

    pub(super) fn clear(&mut self) {
        self.pairs.clear();
    }

    /// From all that is kept.
    pub(super) fn belief(&self) -> Option<RateBelief> {
        self.of_last(PAIRS_MAX)
    }

    /// From the last few, which show a change first.
    pub(super) fn updated_belief(&self) -> Option<RateBelief> {
        self.of_last(NEWS)
    }

    fn groups(&self, most: usize) -> Vec<Group<K>> {
        let mut groups: Vec<Group<K>> = Vec::new();
        for pair in self.pairs.iter().rev().take(most) {
            let of = (pair.flow, pair.in_company);
            if groups.iter().all(|group| group.of != of) {
                groups.push(Group { of, count: 0.0, sums: [0.0; RATES], squares: [0.0; RATES] });
            }
            let Some(group) = groups.iter_mut().find(|group| group.of == of) else { continue };
            group.count += 1.0;
            let sums = group.sums.iter_mut().zip(&mut group.squares);
            for ((sum, square), modelled) in sums.zip(pair.modelled.0) {
                let off = pair.waited - modelled;
                *sum += off;
                *square += off * off;
            }
        }
        groups
    }

    /// How far off each modem is. What all of a group wait longer alike is the way;
    /// shorter than a modem needs, no way makes it.
    fn of_last(&self, most: usize) -> Option<RateBelief> {
        if self.pairs.len() < PAIRS_MIN {
            return None;
        }
        let groups = self.groups(most);
        let mut off = [0.0; RATES];
        let (mut free, mut count) = (1.0, 0.0);
        for group in &groups {
            count += group.count;
            free += group.count - 1.0;
            for ((off, sum), square) in off.iter_mut().zip(group.sums).zip(group.squares) {
                let mean = sum / group.count;
                let short = (mean + NOISE / 2.0).min(0.0);
                *off += (square - mean * sum).max(0.0) + group.count * short * short;
            }
        }
        let best = off.iter().copied().fold(f32::INFINITY, f32::min);
        let variance = (best / free).max(NOISE * NOISE);
        let stands = |off: f32| off - best <= REFUTED * variance;
        let standing = || rates().zip(off).filter(|(_, off)| stands(*off)).map(|(rate, _)| rate);
        let at_best = rates().zip(off).find(|(_, off)| *off <= best)?.0;
        let (least, last) = (standing().next()?, standing().last()?);
        let open = off.last().is_some_and(|off| stands(*off));
        let whole = |rate: f32| Duration::from_secs_f32(rate).as_secs();
        let most_bps = (!open).then(|| whole(last));
        debug_assert!(count >= free, "each group costs its mean");
        Some(RateBelief { least_bps: whole(least), best_bps: whole(at_best), most_bps })
    }
}
