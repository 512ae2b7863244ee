//! What the way to a browser carries, judged by its receiver reports (RFC 3550 §6.4). No limit is
//! assumed before heavy loss or a growing queue shows one. Time is an argument.
//!
//! The library's estimator needs a pacer, padding and twenty reports a second from each browser.
//! That pays for an encoder, but slots only choose among a few sizes.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// Between two samples.
pub(super) const SAMPLE_INTERVAL: Duration = Duration::from_secs(1);
/// Trouble that lasts for fewer samples is no limit.
const TROUBLED_SAMPLES_MAX: usize = 3;
/// Less loss is that of a radio link, which retransmission repairs.
const LOSS_MAX_PERCENT: u64 = 15;
/// Fewer packets say nothing about loss.
const PACKETS_MIN: u64 = 20;
/// A round trip so much longer than the shortest is spent in a queue.
const QUEUE_DELAY_MAX: Duration = Duration::from_millis(400);
/// A round trip that is shorter by this than the one before shows a queue that drains.
const DRAINED_MIN: Duration = Duration::from_millis(50);
/// The shortest round trip is forgotten by so much with each report, for the way may change.
const ROUND_TRIP_DRIFT_MAX: Duration = Duration::from_millis(2);
/// After a cut, reports still speak of the time before it.
const SETTLE_DELAY: Duration = Duration::from_secs(3);
/// From a cut to the first raise. A raise that fails disturbs the sound, and doubles this.
const RAISE_DELAY: Duration = Duration::from_secs(10);
const RAISE_DELAY_MAX: Duration = Duration::from_secs(160);
const RAISE_INTERVAL: Duration = Duration::from_secs(5);
/// Loss or a queue that grows by so much after a raise is the raise's doing.
const RAISE_LOSS_MAX_PERCENT: u64 = 10;
const RAISE_QUEUE_DELAY_MAX: Duration = Duration::from_millis(200);
/// A cut so soon after a raise is its failure.
const RAISE_TRIAL_DURATION: Duration = Duration::from_secs(30);
const KBIT_S_MIN: u32 = 32;
/// A limit above this is none.
const KBIT_S_MAX: u32 = 4_000;

/// What all slots of a browser did since the sample before.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct DeliverySample {
    pub(super) sent_bytes: u64,
    pub(super) sent_packets: u64,
    /// Packets that the browser's new reports cover, and how many of them it missed.
    pub(super) reported_packets: u64,
    pub(super) lost_packets: u64,
    pub(super) round_trip: Option<Duration>,
}

impl DeliverySample {
    fn sent_kbit_s(&self) -> u32 {
        u32::try_from(self.sent_bytes * 8 / SAMPLE_INTERVAL.as_millis() as u64).unwrap_or(u32::MAX)
    }

    fn loss_percent(&self) -> u64 {
        self.lost_packets * 100 / self.reported_packets.max(1)
    }

    fn is_lossy(&self) -> bool {
        self.lost_packets * 100 > self.reported_packets * LOSS_MAX_PERCENT
    }
}

#[derive(Debug, Clone, Copy)]
struct Limit {
    kbit_s: u32,
    raise_at: Instant,
}

/// The time just after a raise, in which one troubled sample takes it back.
#[derive(Debug, Clone, Copy)]
struct RaiseTrial {
    until: Instant,
    round_trip_before: Duration,
    loss_percent_before: u64,
}

impl RaiseTrial {
    fn fails(&self, now: Instant, sample: &DeliverySample) -> bool {
        let longest = self.round_trip_before + RAISE_QUEUE_DELAY_MAX;
        let is_queued = sample.round_trip.is_some_and(|round_trip| round_trip > longest);
        let is_lossy = sample.reported_packets >= PACKETS_MIN
            && sample.loss_percent() > self.loss_percent_before + RAISE_LOSS_MAX_PERCENT;
        now <= self.until && (is_queued || is_lossy)
    }
}

#[derive(Debug, Default)]
pub(super) struct ViewerBandwidth {
    /// The newest samples since the last good one.
    troubled: VecDeque<DeliverySample>,
    shortest_round_trip: Option<Duration>,
    last_round_trip: Duration,
    limit: Option<Limit>,
    /// What the way has carried since the last cut. Slots change in large steps, so a limit that
    /// was raised may never have been used.
    proven_kbit_s: u32,
    trial: Option<RaiseTrial>,
    cut_at: Option<Instant>,
    raised_at: Option<Instant>,
    raise_delay: Duration,
}

impl ViewerBandwidth {
    /// Payload that all slots together may have. `None`: no limit has shown.
    pub(super) fn kbit_s(&self) -> Option<u32> {
        self.limit.map(|limit| limit.kbit_s)
    }

    pub(super) fn sample(&mut self, now: Instant, sample: DeliverySample) {
        let is_queued = sample.round_trip.is_some_and(|round_trip| self.is_queued(round_trip));
        if self.cut_at.is_some_and(|at| now < at + SETTLE_DELAY) {
            return;
        }
        // A raise that nothing makes use of is not to blame.
        let sends_more = sample.sent_kbit_s() > self.proven_kbit_s * 5 / 4;
        if sends_more && self.trial.is_some_and(|trial| trial.fails(now, &sample)) {
            return self.cut(now, self.proven_kbit_s);
        }
        if self.troubled.len() >= TROUBLED_SAMPLES_MAX {
            self.troubled.pop_front();
        }
        // Reports come at uneven times, so a sample without one is neither good nor bad.
        let goes_on = sample.reported_packets == 0 && self.reported_packets() > 0;
        if !is_queued && !sample.is_lossy() && !goes_on {
            self.troubled.clear();
            return self.raise(now, &sample);
        }
        self.troubled.push_back(sample);
        let is_lossy = sample.is_lossy() && self.reported_packets() >= PACKETS_MIN;
        if (is_lossy || is_queued) && self.troubled.len() == TROUBLED_SAMPLES_MAX {
            let carried = self.arrived_kbit_s().min(self.kbit_s().unwrap_or(KBIT_S_MAX));
            self.cut(now, carried * 4 / 5);
        }
    }

    fn reported_packets(&self) -> u64 {
        self.troubled.iter().map(|sample| sample.reported_packets).sum()
    }

    /// Whether it was spent in a queue that does not drain.
    fn is_queued(&mut self, round_trip: Duration) -> bool {
        let drifted = self.shortest_round_trip.map(|shortest| shortest + ROUND_TRIP_DRIFT_MAX);
        let shortest = drifted.map_or(round_trip, |shortest| shortest.min(round_trip));
        self.shortest_round_trip = Some(shortest);
        let before = std::mem::replace(&mut self.last_round_trip, round_trip);
        round_trip > shortest + QUEUE_DELAY_MAX && round_trip + DRAINED_MIN > before
    }

    /// `sample` is a good one.
    fn raise(&mut self, now: Instant, sample: &DeliverySample) {
        let Some(limit) = self.limit.filter(|limit| now >= limit.raise_at) else { return };
        let sent_kbit_s = sample.sent_kbit_s().min(limit.kbit_s);
        // With a tenth to spare, in which the queue of a failed raise drains.
        self.proven_kbit_s = self.proven_kbit_s.max(sent_kbit_s * 9 / 10);
        let (until, round_trip_before) = (now + RAISE_INTERVAL, self.last_round_trip);
        let loss_percent_before = sample.loss_percent();
        self.trial = Some(RaiseTrial { until, round_trip_before, loss_percent_before });
        let raised = Limit { kbit_s: limit.kbit_s * 3 / 2 + 50, raise_at: until };
        self.limit = (raised.kbit_s <= KBIT_S_MAX).then_some(raised);
        self.raised_at = Some(now);
    }

    /// The first troubled sample is left out: a part of it was still good.
    fn arrived_kbit_s(&self) -> u32 {
        let sum =
            |part: fn(&DeliverySample) -> u64| self.troubled.iter().skip(1).map(part).sum::<u64>();
        let packets = sum(|one| one.reported_packets.saturating_sub(one.lost_packets));
        let packet_bytes = sum(|one| one.sent_bytes) / sum(|one| one.sent_packets).max(1);
        let span_ms = sum(|_| SAMPLE_INTERVAL.as_millis() as u64).max(1);
        u32::try_from(packets * packet_bytes * 8 / span_ms).unwrap_or(u32::MAX)
    }

    fn cut(&mut self, now: Instant, kbit_s: u32) {
        let kbit_s = kbit_s.max(KBIT_S_MIN);
        (self.proven_kbit_s, self.trial) = (kbit_s, None);
        self.raise_delay = match self.raised_at.take() {
            Some(at) if now < at + RAISE_TRIAL_DURATION => self.raise_delay * 2,
            Some(_) => RAISE_DELAY,
            None => self.raise_delay,
        }
        .clamp(RAISE_DELAY, RAISE_DELAY_MAX);
        self.limit = Some(Limit { kbit_s, raise_at: now + self.raise_delay });
        self.cut_at = Some(now);
        self.troubled.clear();
    }
}
