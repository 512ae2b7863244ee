//! What a path really carries: the rate follows what arrives when a queue stands
//! somewhere on the way, and grows back while there is none. Pure: acknowledgements
//! come in with their times. It refuses to take random loss for a queue, to lower
//! the rate because little was sent, and to go beyond what was configured.

mod modem;
mod queues;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

pub(crate) use modem::Modelled;
use modem::{CandidateModems, PacketWaits};
use queues::{KEPT_MAX, QUEUE_WINDOW, Queues, SPAN_MAX, STALL_DURATION_MIN, STANDING_SAMPLES};

/// Below it, and the time that a packet takes itself, there is no queue.
const QUEUE_DELAY_MIN: Duration = Duration::from_millis(50);
/// A queue that stays so much above that is drained at once.
const QUEUE_DELAY_MAX: Duration = Duration::from_millis(100);
/// What arrives after a silence is measured over no less.
const MEASURE_WINDOW_MIN: Duration = Duration::from_millis(100);
/// A queue while so little of the rate arrives is no matter of a small step.
const FELL_PERCENT: u64 = 60;
/// Sending this share of what arrives means overload; random loss explains less.
const OVERLOAD_PERCENT: u64 = 140;
const OVERLOAD_BYTES: u64 = 5 * PACKET_BYTES;
/// Enough where a queue stands besides.
const FULL_PERCENT: u64 = 125;
/// A path counts as used when its traffic exceeds this share of its rate.
const USED_PERCENT: u64 = 60;
/// After a round trip at another rate, until something has come that was sent at it.
const RATE_CHANGE_DELAY: Duration = Duration::from_millis(100);
/// While a queue is drained, of what arrives.
const DRAIN_PERCENT: u64 = 50;
/// A queue that has not become shorter by then is none.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(3);
/// The share of the delivered rate at which the estimate settles once a queue is gone.
const SETTLE_PERCENT: u64 = 95;
const STEP_MIN_PERCENT: u64 = 10;
const STEP_MAX_PERCENT: u64 = 50;
/// What once made a queue is tried again after this long, and an unused path a step
/// higher each time.
const RATE_RETRY_INTERVAL: Duration = Duration::from_secs(10);
const USED_PATH_RETRY_INTERVAL: Duration = Duration::from_secs(5);
const UNUSED_PATH_RETRY_INTERVAL: Duration = Duration::from_secs(8);
/// What made a queue is approached in small steps for so long.
const SMALL_STEPS_DURATION: Duration = Duration::from_secs(60);
/// What packets told holds until then, if they tell nothing more: longer than from
/// one still to the next.
const CEILING_MAX_AGE: Duration = Duration::from_secs(40);
/// The last few packets move the estimate, up or down, only if they differ from it by this ratio.
const PLAIN_PERCENT: u64 = 115;
/// The most of the least: the rate is known closely.
const CLOSE_PERCENT: u64 = 135;
/// The share of the likeliest rate that the estimate aims at.
const AIM_PERCENT: u64 = 96;
/// How far the estimate may be from that aim before it is corrected.
const OFF_PERCENT: u64 = 4;
const BELIEVED_PERCENT: u64 = 160;
const JUDGE_INTERVAL: Duration = Duration::from_millis(250);
/// A queue so soon after a leap belies it; the next one waits, longer each time.
const MISLED_LEAP_WINDOW: Duration = Duration::from_secs(15);
const DISTRUST_MAX: Duration = Duration::from_secs(160);
/// Random loss of satellites; more may be a link that drops what it cannot carry.
const LOSS_LIMIT_PPM: u64 = 200_000;
const PACKET_BYTES: u64 = 1_200;
const JUDGED_BYTES: u64 = 20 * PACKET_BYTES;
/// Below it no call fits, whatever was measured.
const RATE_MIN_BPS: u64 = 16_000;

/// A packet of ours that arrived.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Acked {
    pub(crate) flow: ConnectionKey,
    /// With the headers of IP and UDP.
    pub(crate) bytes: u64,
    /// Its sender had nothing more to send.
    pub(crate) app_limited: bool,
    /// What it waited on the way beyond the shortest round trip, not counting what
    /// our own meter held it back.
    pub(crate) queue: Option<Duration>,
    /// The shortest round trip.
    pub(crate) rtt: Duration,
    /// What it would have waited at this rate and that, beyond the shortest.
    pub(crate) modelled: Option<Modelled>,
}

#[derive(Debug, Clone, Copy)]
struct Sample {
    at: Instant,
    bytes: u64,
    pressed: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mode {
    Steady,
    /// Sends less than arrives until the queue is gone.
    Draining(Drain),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Drain {
    since: Instant,
    /// The longest that the queue was.
    peak: Duration,
    before_bps: u64,
    then_bps: u64,
    /// What then_bps is comes from packets that stood in the queue.
    is_measured: bool,
}

/// An experiment: less is sent, and if as much is lost, loss is no congestion here.
#[derive(Debug, Clone, Copy)]
struct LossTrial {
    lost_ppm: u64,
    before_bps: u64,
}

/// Estimates the rate that a path really carries from the times of acknowledgements.
#[derive(Debug)]
pub(crate) struct Estimate {
    configured_bps: u64,
    rate_bps: u64,
    mode: Mode,
    changed_at: Instant,
    grew: bool,
    step_percent: u64,
    /// What made a queue, and when.
    ceiling: Option<(u64, Instant)>,
    rtt: Duration,
    sent: VecDeque<(Instant, u64)>,
    acked: VecDeque<Sample>,
    queues: Queues,
    judged_at: Instant,
    judged_acked: u64,
    judged_lost: u64,
    lost_ppm: u64,
    tolerated_ppm: u64,
    trial: Option<LossTrial>,
    /// Counts the times that the shortest round trip turned out to be another.
    rtt_era: u64,
    bench: CandidateModems,
    waits: PacketWaits<ConnectionKey>,
    looked_at: Instant,
    /// When the bench and the way were known to be empty, or to be another.
    emptied_at: Instant,
    /// Packets tell that the path carries little more than what is sent, and when they
    /// last did.
    is_believed: bool,
    believed_at: Option<Instant>,
    leapt_at: Option<Instant>,
    distrust: Duration,
    trusted_at: Instant,
}

impl Estimate {
    pub(crate) fn new(now: Instant, configured_bps: u64, rtt: Duration) -> Self {
        Self {
            configured_bps,
            rate_bps: configured_bps,
            mode: Mode::Steady,
            changed_at: now,
            grew: true,
            step_percent: STEP_MIN_PERCENT,
            ceiling: None,
            rtt,
            sent: VecDeque::new(),
            acked: VecDeque::new(),
            queues: Queues::default(),
            judged_at: now,
            judged_acked: 0,
            judged_lost: 0,
            lost_ppm: 0,
            tolerated_ppm: 0,
            trial: None,
            rtt_era: 0,
            bench: CandidateModems::new(now),
            waits: PacketWaits::new(),
            looked_at: now,
            emptied_at: now,
            is_believed: false,
            believed_at: None,
            leapt_at: None,
            distrust: Duration::ZERO,
            trusted_at: now,
        }
    }

    /// What may be sent now.
    pub(crate) fn rate_bps(&self) -> u64 {
        self.rate_bps
    }

    /// What the path is worth: a queue being drained is over in a moment.
    pub(crate) fn worth_bps(&self) -> u64 {
        match self.mode {
            Mode::Steady => self.rate_bps,
            Mode::Draining(drain) => drain.then_bps,
        }
    }

    pub(crate) fn lost_ppm(&self) -> u32 {
        u32::try_from(self.lost_ppm).unwrap_or(u32::MAX)
    }

    pub(crate) fn rtt_era(&self) -> u64 {
        self.rtt_era
    }

    /// What stands on the way; zero while nothing says otherwise.
    pub(crate) fn queue(&self, now: Instant) -> Duration {
        self.queues.standing(now, None).map_or(Duration::ZERO, |(queue, _)| queue)
    }

    pub(crate) fn configure(&mut self, configured_bps: u64) {
        if self.configured_bps != configured_bps {
            self.configured_bps = configured_bps;
            self.rate_bps = configured_bps;
            self.mode = Mode::Steady;
            self.ceiling = None;
        }
    }

    /// A packet leaves, whether it will be acknowledged or not.
    pub(crate) fn enters_modem(&mut self, now: Instant, bytes: u64) -> Modelled {
        self.bench.enter(now, bytes)
    }

    /// A packet leaves that will be acknowledged, if it comes.
    pub(crate) fn sent(&mut self, now: Instant, bytes: u64) {
        match self.sent.back_mut().filter(|(at, _)| *at == now) {
            Some((_, sum)) => *sum += bytes,
            None => self.sent.push_back((now, bytes)),
        }
        let kept = SPAN_MAX + self.rtt;
        let old = |at: Instant| now.saturating_duration_since(at) > kept;
        while self.sent.len() > KEPT_MAX || self.sent.front().is_some_and(|(at, _)| old(*at)) {
            self.sent.pop_front();
        }
    }

    pub(crate) fn acked(&mut self, now: Instant, acked: Acked) {
        self.rtt = acked.rtt;
        let pressed = !acked.app_limited;
        match self.acked.back_mut().filter(|last| last.at == now) {
            Some(last) => {
                last.bytes += acked.bytes;
                last.pressed |= pressed;
            }
            None => self.acked.push_back(Sample { at: now, bytes: acked.bytes, pressed }),
        }
        if let Some(queue) = acked.queue {
            self.queues.note(now, queue);
            if let Some(modelled) = acked.modelled
                && self.mode == Mode::Steady
                && now.checked_sub(queue + acked.rtt).is_some_and(|left| left > self.emptied_at)
            {
                self.waits.note(now, acked.flow, modelled, queue);
            }
        }
        self.judged_acked += acked.bytes;
        self.forget(now);
        self.judge(now);
    }

    pub(crate) fn lost(&mut self, now: Instant, bytes: u64) {
        self.judged_lost += bytes;
        self.judge(now);
    }

    fn forget(&mut self, now: Instant) {
        let old = |at: Instant| now.saturating_duration_since(at) > SPAN_MAX;
        while self.acked.len() > KEPT_MAX || self.acked.front().is_some_and(|one| old(one.at)) {
            self.acked.pop_front();
        }
        self.queues.forget(now);
    }

    fn min_bps(&self) -> u64 {
        RATE_MIN_BPS.min(self.configured_bps)
    }

    /// Long enough for several packets, and for what was changed to be felt.
    fn span(&self) -> Duration {
        let packets = Duration::from_millis(8 * 1_200 * 8 * 1_000 / self.rate_bps.max(1));
        self.rtt.max(packets).clamp(QUEUE_WINDOW, SPAN_MAX)
    }

    fn recent(&self, now: Instant) -> impl Iterator<Item = &Sample> {
        let span = self.span();
        self.acked.iter().filter(move |one| now.saturating_duration_since(one.at) < span)
    }

    fn delivered_bps(&self, now: Instant) -> u64 {
        let bytes: u64 = self.recent(now).map(|one| one.bytes).sum();
        let millis = u64::try_from(self.span().as_millis()).unwrap_or(u64::MAX).max(1);
        bytes * 8_000 / millis
    }

    /// What has arrived since nothing did for a while.
    fn delivered_again_bps(&self, now: Instant) -> u64 {
        let all = self.delivered_bps(now);
        let mut bytes = 0;
        let mut later = now;
        for one in self.acked.iter().rev() {
            if later.saturating_duration_since(one.at) >= STALL_DURATION_MIN {
                let time = now.saturating_duration_since(later).max(MEASURE_WINDOW_MIN);
                let millis = u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
                return all.max(bytes * 8_000 / millis);
            }
            bytes += one.bytes;
            later = one.at;
        }
        all
    }

    /// Most of what arrived lately was sent by someone who had more to send.
    fn is_pressed(&self, now: Instant) -> bool {
        let (all, pressed) = self.recent(now).fold((0, 0), |(all, pressed), one| {
            (all + one.bytes, pressed + if one.pressed { one.bytes } else { 0 })
        });
        pressed * 2 > all
    }

    /// Much more left than has arrived, though nobody had to wait: pictures send no
    /// faster than they are made, and speech neither.
    fn is_overloaded(&self, now: Instant, percent: u64) -> bool {
        let in_time = |at: Instant| now.saturating_duration_since(at) >= self.rtt;
        let sent = self.sent.iter().filter(|(at, _)| in_time(*at)).map(|(_, bytes)| *bytes);
        let (sent, arrived): (u64, u64) =
            (sent.sum(), self.acked.iter().map(|one| one.bytes).sum());
        sent * 100 > arrived * percent && sent > arrived + OVERLOAD_BYTES
    }

    /// Most of what may be sent was: a queue that stands is ours.
    fn is_used(&self, now: Instant) -> bool {
        let recent = self.sent.iter().filter(|(at, _)| {
            let ago = now.saturating_duration_since(*at);
            (self.rtt..self.rtt + SPAN_MAX).contains(&ago)
        });
        let bytes: u64 = recent.map(|(_, bytes)| *bytes).sum();
        bytes * 8_000 / 2_000 * 100 > self.rate_bps * USED_PERCENT
    }

    fn is_too_much(&self, now: Instant) -> bool {
        self.is_pressed(now) || self.is_overloaded(now, OVERLOAD_PERCENT)
    }

    /// Up to here nothing waits but for the packet before it.
    fn low(&self) -> Duration {
        let millis = PACKET_BYTES * 8_000 * 5 / 4 / self.worth_bps().max(1);
        QUEUE_DELAY_MIN + Duration::from_millis(millis)
    }

    fn change(&mut self, now: Instant, rate_bps: u64) {
        let before = self.rate_bps;
        self.rate_bps = rate_bps.clamp(self.min_bps(), self.configured_bps);
        self.changed_at = now;
        self.grew = self.rate_bps > before;
    }

    fn judge(&mut self, now: Instant) {
        match self.mode {
            Mode::Draining(drain) => self.drain(now, drain),
            Mode::Steady => {
                let settled =
                    now.saturating_duration_since(self.changed_at) >= self.rtt + QUEUE_WINDOW;
                // Too much is seen at once; whether less was enough takes a while.
                if settled || self.grew {
                    self.look_at_queue(now, settled);
                }
                self.look_at_modem(now);
                self.look_at_loss(now);
            }
        }
    }

    /// Packets that wait longer or shorter than they should tell the rate.
    fn look_at_modem(&mut self, now: Instant) {
        let looked = now.saturating_duration_since(self.looked_at) < JUDGE_INTERVAL;
        if looked || self.mode != Mode::Steady {
            return;
        }
        self.looked_at = now;
        self.is_believed = false;
        let Some((all, news)) = self.waits.belief().zip(self.waits.updated_belief()) else {
            return;
        };
        let little_more = |most_bps: u64| most_bps * 100 < self.rate_bps * BELIEVED_PERCENT;
        if all.most_bps.is_some_and(little_more) {
            (self.is_believed, self.believed_at) = (true, Some(now));
        }
        let may_rise = self.rate_bps < self.configured_bps && now >= self.trusted_at;
        let rate_bps = self.rate_bps;
        let least_bps = news.least_bps.max(all.least_bps);
        if may_rise && least_bps * 100 > rate_bps * PLAIN_PERCENT {
            (self.leapt_at, self.believed_at, self.ceiling) = (Some(now), None, None);
            self.is_believed = false;
            self.change(now, least_bps.min(rate_bps * 2));
            self.waits.clear();
        } else if let Some(most_bps) = news.most_bps
            && rate_bps * 100 > most_bps * PLAIN_PERCENT
        {
            self.change(now, most_bps.max(rate_bps * 3 / 4));
            self.waits.clear();
        } else if let Some(most_bps) = all.most_bps
            && most_bps * 100 <= all.least_bps * CLOSE_PERCENT
        {
            let target_bps = (all.best_bps * AIM_PERCENT / 100).min(self.configured_bps);
            let off = target_bps.abs_diff(rate_bps) * 100 > rate_bps * OFF_PERCENT;
            if off && (target_bps < rate_bps || may_rise) {
                let (low, high) = (rate_bps * 9 / 10, rate_bps * 11 / 10);
                self.rate_bps = target_bps.clamp(low, high).max(self.min_bps());
            }
        }
    }

    /// A queue after all: what packets seemed to say was wrong, or holds no longer.
    fn misled(&mut self, now: Instant) {
        let recently = |at: Instant| now.saturating_duration_since(at) < MISLED_LEAP_WINDOW;
        if self.leapt_at.take().is_some_and(recently) {
            self.distrust = (self.distrust * 2).clamp(RATE_RETRY_INTERVAL, DISTRUST_MAX);
            self.trusted_at = now + self.distrust;
        } else {
            self.distrust = Duration::ZERO;
        }
    }

    fn look_at_queue(&mut self, now: Instant, settled: bool) {
        let Some((queue, count)) = self.queues.standing(now, None) else { return };
        let pressed = self.is_pressed(now);
        let ours = pressed || self.is_used(now) || self.is_overloaded(now, FULL_PERCENT);
        let sure = ours && count >= STANDING_SAMPLES;
        let delivered = self.delivered_bps(now);
        let fell = delivered * 100 < self.rate_bps * FELL_PERCENT && settled;
        if sure && (queue > self.low() + QUEUE_DELAY_MAX || queue > self.low() && fell) {
            let before_bps = self.rate_bps;
            let then_bps = self.delivered_again_bps(now) * SETTLE_PERCENT / 100;
            let then_bps = then_bps.clamp(self.min_bps(), before_bps);
            let drain = Drain { since: now, peak: queue, before_bps, then_bps, is_measured: false };
            // What was lost meanwhile, the queue explains.
            self.trial = None;
            self.misled(now);
            self.mode = Mode::Draining(drain);
            self.ceiling = Some((then_bps, now));
            self.change(now, delivered * DRAIN_PERCENT / 100);
        } else if queue > self.low() && sure {
            let gentle = delivered * SETTLE_PERCENT / 100;
            if gentle < self.rate_bps {
                self.ceiling = Some((gentle, now));
                self.step_percent = STEP_MIN_PERCENT;
                self.change(now, gentle);
            }
        } else if settled && queue <= self.low() && self.rate_bps < self.configured_bps {
            self.grow(now, pressed);
        }
    }

    /// What nobody can tell is tried: in small steps, and where more would not fit a
    /// while ago, not soon.
    fn grow(&mut self, now: Instant, pressed: bool) {
        if self.is_believed {
            return;
        }
        let since = |at: Instant| now.saturating_duration_since(at);
        let higher = self.rate_bps * (100 + self.step_percent) / 100;
        let beyond = self.ceiling.filter(|(at_bps, _)| higher > *at_bps);
        if let Some((measured, _)) = beyond.filter(|(_, at)| since(*at) < RATE_RETRY_INTERVAL) {
            // Up to what was measured, but not beyond.
            if pressed && measured > self.rate_bps {
                self.change(now, measured);
            }
            return;
        }
        // A step shows only after a round trip, and in several packets.
        let changed = since(self.changed_at);
        if self.grew && changed < self.rtt + QUEUE_WINDOW + self.span() {
            return;
        }
        let filled = pressed && self.delivered_bps(now) * 100 >= self.rate_bps * 70;
        let near = beyond.is_some_and(|(_, at)| since(at) < SMALL_STEPS_DURATION);
        let doubted = self.believed_at.is_none_or(|at| since(at) >= CEILING_MAX_AGE);
        let used = self.is_used(now) && changed >= USED_PATH_RETRY_INTERVAL && doubted && !near;
        let idle = !pressed && changed >= UNUSED_PATH_RETRY_INTERVAL && doubted;
        if filled || used || idle {
            self.change(now, higher);
            self.step_percent = match filled && !near {
                true => (self.step_percent * 2).min(STEP_MAX_PERCENT),
                false => STEP_MIN_PERCENT,
            };
        }
    }

    fn drain(&mut self, now: Instant, drain: Drain) {
        // What is acknowledged sooner was sent before.
        let left = self.queues.standing(now, Some(drain.since + self.rtt)).map(|(left, _)| left);
        let peak = drain.peak.max(left.unwrap_or_default());
        let patience = self.rtt + DRAIN_TIMEOUT;
        let tired = now.saturating_duration_since(drain.since) >= patience;
        match left {
            Some(left) if left <= self.low() => self.drained(now, drain.then_bps),
            Some(left) if tired && left * 10 > peak * 8 => {
                // Less was sent and as much waits: the way is longer, not fuller.
                self.rtt_era += 1;
                self.ceiling = None;
                self.queues.clear();
                self.drained(now, drain.before_bps);
            }
            None if tired => self.drained(now, drain.then_bps),
            Some(left) if tired => {
                self.mode = Mode::Draining(Drain { since: now, peak: left, ..drain });
            }
            Some(left)
                if left > self.low() + QUEUE_DELAY_MAX
                    && now.saturating_duration_since(self.changed_at)
                        > self.rtt + RATE_CHANGE_DELAY =>
            {
                // What arrives while a queue stands is what the link carries.
                let delivered = self.delivered_bps(now);
                let then_bps = delivered * SETTLE_PERCENT / 100;
                let before_bps = if drain.is_measured { drain.then_bps } else { self.min_bps() };
                let then_bps = then_bps.max(before_bps).min(drain.before_bps);
                self.ceiling = Some((then_bps, now));
                self.mode = Mode::Draining(Drain { peak, then_bps, is_measured: true, ..drain });
                self.change(now, self.rate_bps.min(delivered * DRAIN_PERCENT / 100));
            }
            _ => self.mode = Mode::Draining(Drain { peak, ..drain }),
        }
    }

    fn drained(&mut self, now: Instant, rate_bps: u64) {
        self.mode = Mode::Steady;
        self.bench.empty();
        self.emptied_at = now;
        self.waits.clear();
        self.step_percent = STEP_MIN_PERCENT;
        (self.judged_acked, self.judged_lost, self.judged_at) = (0, 0, now);
        self.change(now, rate_bps);
    }

    /// A link may drop at once what it cannot carry, without any queue.
    fn look_at_loss(&mut self, now: Instant) {
        let seen = self.judged_acked + self.judged_lost;
        let time = now.saturating_duration_since(self.judged_at.max(self.changed_at));
        if seen < JUDGED_BYTES || time < self.rtt + QUEUE_WINDOW {
            return;
        }
        let lost_ppm = self.judged_lost.saturating_mul(1_000_000) / seen;
        (self.judged_acked, self.judged_lost, self.judged_at) = (0, 0, now);
        self.lost_ppm = (self.lost_ppm + lost_ppm) / 2;
        // Three standard deviations of a tenth lost by chance.
        let chance_ppm = 900_000 / (seen / PACKET_BYTES).isqrt();
        let limit_ppm = LOSS_LIMIT_PPM + self.tolerated_ppm + chance_ppm;
        self.tolerated_ppm = self.tolerated_ppm.min(lost_ppm);
        match self.trial.take() {
            Some(trial) if lost_ppm * 10 >= trial.lost_ppm * 7 => {
                self.tolerated_ppm = lost_ppm;
                self.change(now, trial.before_bps);
            }
            _ if lost_ppm > limit_ppm && self.is_too_much(now) && self.queue(now) <= self.low() => {
                self.trial = Some(LossTrial { lost_ppm, before_bps: self.rate_bps });
                let less = (self.rate_bps * 7 / 10).max(self.delivered_bps(now));
                self.ceiling = Some((less, now));
                self.change(now, less.min(self.rate_bps));
            }
            _ => {}
        }
    }
}

/// Which connection: each is driven by a task of its own.
pub(crate) type ConnectionKey = Option<tokio::task::Id>;

#[cfg(test)]
mod tests;
