//! When one source's parts begin and end. Frames are timed by a monotonic clock, and the wall clock
//! only says when a part began: so setting it costs no frame.

use std::collections::VecDeque;

use weir_media_rules::video::UnitKind;
use weir_model::id::WallMs;

use super::format::{BlockPacker, Frame, FrameBlock};
use super::part::{FootageGap, PART_DURATION_MAX_MS, PART_PERIOD_MS, PartSummary, PartSurvey};

/// 30 s before an event, and the time that it takes to hear of one.
const LEAD_DURATION_MS: i64 = 32_000;
const LEAD_MAX_BYTES: usize = 24 << 20;
const PART_DURATION_MIN_MS: i64 = 10_000;
/// A source that comes back sooner goes on in the same part.
const SILENCE_TIMEOUT_MS: i64 = 30_000;
pub(crate) const MARK_INTERVAL_MS: u64 = 3_600_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Demand {
    Record,
    /// The last seconds are held in memory, in case of an event.
    Standby,
    Stop(FootageGap),
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct RecorderClock {
    /// By the clock of the frames.
    pub(crate) now_ms: i64,
    /// What the wall clock is ahead of that. It changes only when the wall clock is set.
    pub(crate) offset_ms: i64,
}

impl RecorderClock {
    fn wall(self, at_ms: i64) -> WallMs {
        WallMs(u64::try_from(at_ms + self.offset_ms).unwrap_or(0))
    }
}

#[derive(Debug)]
pub(crate) enum RecorderStep {
    Begin(WallMs),
    /// With what the part holds after them.
    Write(Vec<FrameBlock>, PartSummary),
    Close,
    Mark(WallMs, FootageGap),
}

#[derive(Debug, Default)]
struct OpenPart {
    origin_ms: i64,
    began: WallMs,
    survey: PartSurvey,
    packer: BlockPacker,
}

impl OpenPart {
    fn is_clock_set(&self, clock: RecorderClock) -> bool {
        clock.wall(self.origin_ms) != self.began
    }

    /// The key frame's time counts from the start of the part.
    fn ends_before(&self, key: &Frame, clock: RecorderClock) -> bool {
        let period = |at: WallMs| at.0 / PART_PERIOD_MS;
        let is_due = key.at_ms >= PART_DURATION_MIN_MS
            && period(clock.wall(self.origin_ms + key.at_ms)) != period(self.began);
        is_due || self.is_clock_set(clock) || self.survey.is_full() || self.survey.is_before(key)
    }

    fn write(&mut self) -> RecorderStep {
        RecorderStep::Write(self.packer.take(), self.survey.summary.clone())
    }
}

#[derive(Debug)]
pub(crate) struct Recorder {
    /// What it means when this source is silent.
    silence: FootageGap,
    open: Option<OpenPart>,
    /// Groups of frames, each from a key frame on.
    lead: VecDeque<Vec<Frame>>,
    lead_bytes: usize,
    last_picture_ms: Option<i64>,
    /// The end of the last part and what ended it, until a mark or a part follows.
    ended: Option<(WallMs, FootageGap)>,
    marked: Option<(WallMs, FootageGap)>,
    steps: Vec<RecorderStep>,
}

impl Recorder {
    pub(crate) fn new(silence: FootageGap) -> Self {
        let (open, lead, lead_bytes, last_picture_ms, ended, marked, steps) = Default::default();
        Self { silence, open, lead, lead_bytes, last_picture_ms, ended, marked, steps }
    }

    /// Why nothing is recorded now, once that has been said.
    pub(crate) fn gap(&self) -> Option<FootageGap> {
        self.marked.map(|(_, cause)| cause)
    }

    /// When a cause was last said that would seem to go on after a crash.
    pub(crate) fn repeated_at(&self) -> Option<WallMs> {
        self.marked.filter(|(_, cause)| cause.is_repeated()).map(|(at, _)| at)
    }

    /// The disk took nothing more after this time.
    pub(crate) fn abandon(&mut self, end: WallMs) {
        (self.open, self.ended) = (None, Some((end, FootageGap::NoRoom)));
    }

    pub(crate) fn tick(
        &mut self,
        clock: RecorderClock,
        demand: Demand,
        frames: Vec<Frame>,
    ) -> Vec<RecorderStep> {
        if self.last_picture_ms.is_none() || frames.iter().any(|one| one.kind != UnitKind::Sound) {
            self.last_picture_ms = Some(clock.now_ms);
        }
        self.trim_lead(clock);
        let mut lead = VecDeque::new();
        if demand != Demand::Standby {
            (lead, self.lead_bytes) = (std::mem::take(&mut self.lead), 0);
        }
        for frame in lead.into_iter().flatten().chain(frames) {
            self.take(frame, clock, demand);
        }
        let silent_since =
            self.last_picture_ms.filter(|at| clock.now_ms - at >= SILENCE_TIMEOUT_MS);
        if matches!(demand, Demand::Stop(_)) || silent_since.is_some() {
            self.close(self.silence);
        }
        match &mut self.open {
            Some(open) => self.steps.push(open.write()),
            None => self.mark(clock, demand, silent_since),
        }
        std::mem::take(&mut self.steps)
    }

    fn take(&mut self, mut frame: Frame, clock: RecorderClock, demand: Demand) {
        let (at_ms, is_key) = (frame.at_ms, frame.kind == UnitKind::Key);
        if let Some(open) = &mut self.open {
            frame.at_ms = at_ms - open.origin_ms;
            let is_too_long = frame.at_ms.unsigned_abs() > PART_DURATION_MAX_MS;
            if is_key
                && (is_too_long || demand != Demand::Record || open.ends_before(&frame, clock))
            {
                open.survey.end_before(&frame);
                let cause = match (open.is_clock_set(clock), frame.follows_loss) {
                    (true, _) => FootageGap::ClockSet,
                    (false, true) => FootageGap::TooSlow,
                    (false, false) => self.silence,
                };
                self.close(cause);
            } else if is_too_long {
                self.close(self.silence);
            }
        }
        if self.open.is_none() && is_key && demand == Demand::Record {
            self.begin(at_ms, clock);
        }
        frame.at_ms = at_ms - self.open.as_ref().map_or(0, |open| open.origin_ms);
        match &mut self.open {
            Some(open) => {
                open.survey.note(&frame);
                open.packer.push(&frame);
            }
            None if demand == Demand::Standby => self.hold(frame),
            None => {}
        }
    }

    fn begin(&mut self, origin_ms: i64, clock: RecorderClock) {
        let began = clock.wall(origin_ms);
        if let Some((end, cause)) = self.ended.take().filter(|(end, _)| *end < began) {
            self.steps.push(RecorderStep::Mark(end, cause));
        }
        self.steps.push(RecorderStep::Begin(began));
        (self.open, self.marked) =
            (Some(OpenPart { origin_ms, began, ..OpenPart::default() }), None);
    }

    fn close(&mut self, cause: FootageGap) {
        let Some(mut open) = self.open.take() else { return };
        self.ended = Some((open.began.plus_ms(open.survey.summary.ms.into()), cause));
        self.steps.extend([open.write(), RecorderStep::Close]);
    }

    fn hold(&mut self, frame: Frame) {
        if frame.kind == UnitKind::Key {
            self.lead.push_back(Vec::new());
        }
        if let Some(group) = self.lead.back_mut() {
            self.lead_bytes += frame.bytes.len();
            group.push(frame);
        }
    }

    fn trim_lead(&mut self, clock: RecorderClock) {
        let is_old = |frame: &Frame| clock.now_ms - frame.at_ms > LEAD_DURATION_MS;
        while let Some(group) = self.lead.front()
            && (self.lead_bytes > LEAD_MAX_BYTES || group.last().is_none_or(is_old))
        {
            self.lead_bytes -= group.iter().map(|frame| frame.bytes.len()).sum::<usize>();
            self.lead.pop_front();
        }
    }

    fn mark(&mut self, clock: RecorderClock, demand: Demand, silent_since: Option<i64>) {
        let now = clock.wall(clock.now_ms);
        let (since, cause) = match (demand, silent_since, self.ended) {
            (Demand::Stop(cause), ..) => (now, cause),
            (_, Some(since_ms), _) => (clock.wall(since_ms), self.silence),
            (Demand::Standby, ..) => (now, FootageGap::NoEvent),
            (Demand::Record, None, Some(ended)) => ended,
            (Demand::Record, None, None) => return,
        };
        let at = match (self.ended.take(), self.marked) {
            (Some((end, _)), _) => end,
            (None, Some((at, marked))) if marked == cause => {
                if !cause.is_repeated() || now.0.abs_diff(at.0) < MARK_INTERVAL_MS {
                    return;
                }
                now
            }
            (None, Some((at, _))) if at > since => now,
            (None, _) => since,
        };
        self.marked = Some((at, cause));
        self.steps.push(RecorderStep::Mark(at, cause));
    }
}
