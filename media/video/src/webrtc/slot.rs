//! One of a browser's fixed lines of video, which shows now this picture and now that. It changes
//! at key frames only and has a clock of its own, so the browser sees one stream. Knows neither
//! sockets nor sessions; time is an argument.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use weir_media_rules::video::UnitCodec;

use super::pack::PackedFrame;
use super::stage::{PictureBuffer, TICKS_PER_MS};

/// A picture that was just opened gets its past in one burst, which is judged when it is whole.
pub(super) const LOOK_DELAY: Duration = Duration::from_millis(20);
/// A past of about a second is sent at once: its source would not be asked again that soon.
const SHORT_PAST_FRAMES_MAX: usize = 32;
const SHORT_PAST_BYTES_MAX: usize = 150_000;
/// So few frames after a key frame are sent whatever their size.
const FRESH_FRAMES_MAX: usize = 3;
/// Many cameras ignore a request for a key frame. After this, a longer past will do.
pub(super) const KEY_FRAME_TIMEOUT: Duration = Duration::from_millis(500);
const LONG_PAST_BYTES_MAX: usize = 1_000_000;
/// More than any past has.
const QUEUED_FRAMES_MAX: usize = 400;
/// A browser would wait for a frame whose time is further ahead.
const AHEAD_MAX_MS: u64 = 50;
/// The slot's clock begins with this, so that a past has times before the present.
const PAST_DURATION_MS: u64 = 1_000;

#[derive(Debug, Clone, Copy)]
enum SlotProgress {
    Empty,
    Waiting {
        since: Instant,
        look_at: Option<Instant>,
    },
    /// With the picture's own time of the frame before.
    Live(Option<u32>),
}

#[derive(Debug)]
pub(super) struct SlotPacket {
    pub(super) codec: UnitCodec,
    pub(super) payload: Arc<[u8]>,
    pub(super) ticks: u32,
    pub(super) marker: bool,
}

#[derive(Debug)]
pub(super) struct Slot {
    /// What the browser plays.
    codecs: Vec<UnitCodec>,
    opened: Instant,
    first_ticks: u32,
    /// The time of the newest frame, on the slot's clock.
    newest_ms: u64,
    progress: SlotProgress,
    queue: VecDeque<(Arc<PackedFrame>, u64)>,
    /// How many payloads of the first frame in the queue are gone.
    sent: usize,
}

impl Slot {
    /// `first_ticks` should be random (RFC 3550 §5.1).
    pub(super) fn new(codecs: Vec<UnitCodec>, first_ticks: u32, now: Instant) -> Self {
        Self {
            codecs,
            opened: now,
            first_ticks,
            newest_ms: 0,
            progress: SlotProgress::Empty,
            queue: VecDeque::new(),
            sent: 0,
        }
    }

    fn clock_ms(&self, now: Instant) -> u64 {
        let passed = now.saturating_duration_since(self.opened).as_millis();
        u64::try_from(passed).unwrap_or(0) + PAST_DURATION_MS
    }

    /// Shows nothing more but the rest of a frame that is half sent.
    pub(super) fn clear(&mut self) {
        self.queue.truncate(usize::from(self.sent > 0));
        self.progress = SlotProgress::Empty;
    }

    /// Shows nothing more before a key frame: the picture is another, or a part of it is missing.
    pub(super) fn wait(&mut self, now: Instant) {
        self.progress = SlotProgress::Waiting { since: now, look_at: Some(now + LOOK_DELAY) };
    }

    /// The picture's next frame, with the picture's own time.
    pub(super) fn show(&mut self, now: Instant, frame: &Arc<PackedFrame>, ticks: u32) {
        match &mut self.progress {
            SlotProgress::Empty => {}
            SlotProgress::Waiting { look_at, .. } => {
                let soon = now + LOOK_DELAY;
                *look_at = Some(look_at.map_or(soon, |at| at.min(soon)));
            }
            SlotProgress::Live(_)
                if self.queue.len() >= QUEUED_FRAMES_MAX || !self.codecs.contains(&frame.codec) =>
            {
                self.clear();
                self.wait(now);
            }
            SlotProgress::Live(before) => {
                let step = before.replace(ticks).map(|before| ticks.wrapping_sub(before));
                let present_ms = self.clock_ms(now);
                let at_ms = step.map_or(present_ms, |step| {
                    (self.newest_ms + u64::from(step / TICKS_PER_MS)).min(present_ms + AHEAD_MAX_MS)
                });
                self.enqueue(frame, at_ms);
            }
        }
    }

    fn enqueue(&mut self, frame: &Arc<PackedFrame>, at_ms: u64) {
        self.newest_ms = at_ms.max(self.newest_ms + 1);
        self.queue.push_back((frame.clone(), self.newest_ms));
    }

    /// When [`Self::look`] has something to do.
    pub(super) fn looks_at(&self) -> Option<Instant> {
        match self.progress {
            SlotProgress::Waiting { look_at, .. } => look_at,
            SlotProgress::Empty | SlotProgress::Live(_) => None,
        }
    }

    /// Begins with what is kept of the picture, or wants a key frame. `kbit_s` is what the way to
    /// the browser carries, where that is known to be little.
    pub(super) fn look(&mut self, now: Instant, picture: &mut PictureBuffer, kbit_s: Option<u32>) {
        let SlotProgress::Waiting { since, look_at: Some(at) } = self.progress else { return };
        if now < at {
            return;
        }
        let (past, timeout) = (picture.kept(), since + KEY_FRAME_TIMEOUT);
        if past.first().is_some_and(|key| !self.codecs.contains(&key.codec)) {
            self.progress = SlotProgress::Waiting { since, look_at: None };
        } else if is_worth_sending(past, now >= timeout, kbit_s) {
            // With their true times, the browser would stay as far behind as the key frame is old.
            let present_ms = self.clock_ms(now);
            for (frame, behind) in past.iter().zip((0..past.len() as u64).rev()) {
                self.enqueue(frame, present_ms.saturating_sub(behind));
            }
            self.progress = SlotProgress::Live(None);
        } else {
            picture.want_key();
            let look_at = (now < timeout).then_some(timeout);
            self.progress = SlotProgress::Waiting { since, look_at };
        }
    }

    pub(super) fn has_packets(&self) -> bool {
        !self.queue.is_empty()
    }

    pub(super) fn next_packet(&mut self) -> Option<SlotPacket> {
        let (frame, at_ms) = self.queue.front()?;
        let packet = SlotPacket {
            codec: frame.codec,
            payload: frame.payloads.get(self.sent)?.clone(),
            ticks: self.first_ticks.wrapping_add((*at_ms as u32).wrapping_mul(TICKS_PER_MS)),
            marker: self.sent + 1 == frame.payloads.len(),
        };
        self.sent += 1;
        if packet.marker {
            self.queue.pop_front();
            self.sent = 0;
        }
        Some(packet)
    }
}

/// Whether the frames since the last key frame are better sent than a new key frame waited for.
fn is_worth_sending(past: &[Arc<PackedFrame>], has_waited: bool, kbit_s: Option<u32>) -> bool {
    let Some((_, deltas)) = past.split_first() else { return false };
    let bytes: usize = deltas.iter().map(|frame| frame.bytes).sum();
    let half_second_bytes = kbit_s.map_or(usize::MAX, |kbit_s| kbit_s as usize * 1_000 / 8 / 2);
    let is_short = deltas.len() <= SHORT_PAST_FRAMES_MAX && bytes <= SHORT_PAST_BYTES_MAX;
    let will_do = is_short || has_waited && bytes <= LONG_PAST_BYTES_MAX;
    deltas.len() <= FRESH_FRAMES_MAX || will_do && bytes <= half_second_bytes
}
