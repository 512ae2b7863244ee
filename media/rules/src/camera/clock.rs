//! Tells by the node's clock when a frame was taken. Packets come late, never early, so the
//! quickest one knows best. Frames that come out of their order keep their own time.

const SECOND_NS: i64 = 1_000_000_000;
/// A camera's clock that is so far off was set anew.
const CLOCK_JUMP_MIN_NS: u64 = 5_000_000_000;
/// The base is taken anew so often, because RTP's clock wraps within hours.
const CLOCK_REBASE_INTERVAL_NS: i64 = 60 * SECOND_NS;
/// A packet's lateness, divided by this, is attributed to a slow camera clock.
const SLOW_PART: u64 = 1_024;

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

#[derive(Debug, Default)]
pub(super) struct ArrivalClock {
    /// A time of the source, and ours for it.
    base: Option<(u32, u64)>,
}

impl ArrivalClock {
    pub(super) fn taken_ns(&mut self, time: SourceTime, now_ns: u64) -> u64 {
        let (first, first_ns) = self.base.unwrap_or((time.ticks, now_ns));
        let passed_ns = time.ns_since(first);
        let at_ns = first_ns.saturating_add_signed(passed_ns);
        if at_ns.abs_diff(now_ns) > CLOCK_JUMP_MIN_NS {
            self.base = Some((time.ticks, now_ns));
            return now_ns;
        }
        let early_ns = at_ns.saturating_sub(now_ns);
        let slow_ns = now_ns.saturating_sub(at_ns) / SLOW_PART;
        let at_ns = at_ns - early_ns;
        self.base = Some(if passed_ns > CLOCK_REBASE_INTERVAL_NS {
            (time.ticks, at_ns)
        } else {
            (first, first_ns.saturating_sub(early_ns).saturating_add(slow_ns))
        });
        at_ns
    }
}
