//! Tells by the node's clock when a frame was taken. Packets come late, never early, so the
//! quickest one knows best. The order in which frames are shown is kept, also for B-frames and for
//! a backlog that comes at once.

const SECOND_NS: i64 = 1_000_000_000;
/// A camera's clock that is so far off was set anew.
const CLOCK_JUMP_MIN_NS: u64 = 5_000_000_000;
/// The base is taken anew so often, because RTP's clock wraps within hours.
const CLOCK_REBASE_INTERVAL_NS: i64 = 60 * SECOND_NS;
/// A packet's lateness, divided by this, is attributed to a slow camera clock.
const SLOW_PART: u64 = 1_024;
/// A track may come so much later than the other before its clock is taken to be slow.
const LAG_APART_MAX_NS: u64 = 250_000_000;
/// Packets that are closer together came at once, and the last of them is the most punctual.
const BURST_STEP_MAX_NS: u64 = 2_000_000;
/// What is beyond that lag is made up within about this time.
const CATCH_UP_DURATION_NS: u64 = 1_000_000_000;
/// Early frames keep this part of their distance, so they may lie ahead of now, up to a limit.
const EARLY_PART: i64 = 10;
pub(super) const LEAD_MAX_NS: u64 = 500_000_000;
/// A step back in time up to this is a B-frame; a longer one is a clock that was set.
pub(super) const REORDER_MAX_NS: i64 = SECOND_NS;

/// A time by the clock of a source.
#[derive(Debug, Clone, Copy)]
pub(super) struct SourceTime {
    pub(super) ticks: u32,
    /// Ticks in a second.
    pub(super) rate: u32,
}

impl SourceTime {
    pub(super) fn ns_since(self, ticks: u32) -> i64 {
        let passed = i64::from(self.ticks.wrapping_sub(ticks).cast_signed());
        passed * SECOND_NS / i64::from(self.rate.max(1))
    }

    /// Later by so many samples of sound.
    pub(super) fn after(self, samples: usize, sample_rate: u32) -> Self {
        let ticks = samples as u64 * u64::from(self.rate) / u64::from(sample_rate.max(1));
        Self { ticks: self.ticks.wrapping_add(ticks as u32), ..self }
    }
}

/// A time of the source, and ours for it.
type TimePair = (u32, u64);

#[derive(Debug, Default)]
pub(super) struct ArrivalClock {
    base: Option<TimePair>,
    /// The last two frames that went forward. B-frames lie between them.
    before: Option<TimePair>,
    newest: Option<TimePair>,
    /// When the newest one arrived.
    arrived_ns: u64,
}

impl ArrivalClock {
    /// `other` is the clock of the source's other track.
    pub(super) fn taken_ns(&mut self, time: SourceTime, now_ns: u64, other: &Self) -> u64 {
        if let Some(at_ns) = self.between(time) {
            return at_ns;
        }
        self.keep_up_with(other, now_ns);
        self.arrived_ns = now_ns;
        self.forward(time, now_ns)
    }

    fn lag_ns(&self) -> Option<u64> {
        Some(self.arrived_ns.saturating_sub(self.newest?.1))
    }

    /// A slow network delays picture and sound alike, so a track that lags alone has a slow clock.
    /// Players drop sound that is a second away from its picture.
    fn keep_up_with(&mut self, other: &Self, now_ns: u64) {
        let [step_ns, silent_ns] = [&*self, other].map(|one| now_ns.saturating_sub(one.arrived_ns));
        let is_steady = (BURST_STEP_MAX_NS..CATCH_UP_DURATION_NS).contains(&step_ns)
            && silent_ns < CATCH_UP_DURATION_NS;
        let lags = self.lag_ns().zip(other.lag_ns()).filter(|_| is_steady);
        if let (Some((own_ns, other_ns)), Some((_, base_ns))) = (lags, &mut self.base) {
            let behind_ns = own_ns.saturating_sub(other_ns.saturating_add(LAG_APART_MAX_NS));
            let made_up_ns = behind_ns.saturating_mul(step_ns) / CATCH_UP_DURATION_NS;
            *base_ns = base_ns.saturating_add(made_up_ns);
        }
    }

    fn forward(&mut self, time: SourceTime, now_ns: u64) -> u64 {
        // The source's clock stands still, so only the arrival tells.
        if let Some((_, newest_ns)) = self.newest.filter(|(ticks, _)| *ticks == time.ticks) {
            let pair = (time.ticks, now_ns.max(newest_ns));
            (self.base, self.newest) = (Some(pair), Some(pair));
            return pair.1;
        }
        let (first, first_ns) = self.base.unwrap_or((time.ticks, now_ns));
        let passed_ns = time.ns_since(first);
        let at_ns = first_ns.saturating_add_signed(passed_ns);
        if at_ns.abs_diff(now_ns) > CLOCK_JUMP_MIN_NS {
            let pair = Some((time.ticks, now_ns));
            *self = Self { base: pair, before: None, newest: pair, arrived_ns: now_ns };
            return now_ns;
        }
        let apart_ns = self.newest.map_or(0, |(ticks, newest_ns)| {
            newest_ns.saturating_add_signed(time.ns_since(ticks) / EARLY_PART)
        });
        let latest_ns = apart_ns.clamp(now_ns, now_ns.saturating_add(LEAD_MAX_NS));
        let early_ns = at_ns.saturating_sub(latest_ns);
        let slow_ns = now_ns.saturating_sub(at_ns) / SLOW_PART;
        let at_ns = at_ns - early_ns;
        self.base = Some(if passed_ns > CLOCK_REBASE_INTERVAL_NS {
            (time.ticks, at_ns)
        } else {
            (first, first_ns.saturating_sub(early_ns).saturating_add(slow_ns))
        });
        self.before = self.newest.replace((time.ticks, at_ns));
        at_ns
    }

    fn between(&self, time: SourceTime) -> Option<u64> {
        let ((from, from_ns), (to, to_ns)) = self.before.zip(self.newest)?;
        let (part, whole) = (time.ticks.wrapping_sub(from), to.wrapping_sub(from));
        if part >= whole.min(1 << 31) || !(-REORDER_MAX_NS..0).contains(&time.ns_since(to)) {
            return None;
        }
        let span_ns = u128::from(to_ns.checked_sub(from_ns)?);
        Some(from_ns + u64::try_from(span_ns * u128::from(part) / u128::from(whole)).ok()?)
    }
}
