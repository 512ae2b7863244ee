//! The frames that wait for a converter's decoder. One that falls behind shows nothing late: it
//! skips to a newer key frame, or, while none waits, only decodes until it has caught up.

/// A frame that is so much older than the newest is late.
pub const CONVERSION_DELAY_MAX_NS: u64 = 1_500_000_000;
/// Frames that may wait, beyond those that a conversion begins with.
const FRAMES_WAITING_MAX: u64 = 120;
/// A full queue still takes key frames, because they are the way out of it.
const EXTRA_KEY_FRAMES_MAX: u64 = 8;

/// What is done with a frame whose turn has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FrameFate {
    Shown,
    /// It is late, but later frames build on it.
    OnlyDecoded,
    Skipped,
}

#[derive(Debug, Default)]
pub struct ConversionBacklog {
    frames_max: u64,
    frames: u64,
    keys: u64,
    newest_ns: u64,
    /// No frame was refused since the last key frame.
    follows: bool,
    is_skipping: bool,
}

impl ConversionBacklog {
    /// So many past frames come at once at the beginning.
    pub fn new(past_frames: u32) -> Self {
        Self { frames_max: FRAMES_WAITING_MAX + u64::from(past_frames), ..Self::default() }
    }

    /// Whether a new frame is queued.
    pub fn admit(&mut self, is_key: bool, at_ns: u64) -> bool {
        self.newest_ns = at_ns;
        let most = self.frames_max + if is_key { EXTRA_KEY_FRAMES_MAX } else { 0 };
        self.follows = (self.follows || is_key) && self.frames < most;
        self.frames += u64::from(self.follows);
        self.keys += u64::from(self.follows && is_key);
        self.follows
    }

    /// The oldest frame leaves the queue.
    pub fn take(&mut self, is_key: bool, at_ns: u64) -> FrameFate {
        self.frames = self.frames.saturating_sub(1);
        self.keys = self.keys.saturating_sub(is_key.into());
        let is_late = self.newest_ns.saturating_sub(at_ns) > CONVERSION_DELAY_MAX_NS;
        self.is_skipping = (self.is_skipping && !is_key) || (is_late && self.keys > 0);
        match (self.is_skipping, is_late) {
            (true, _) => FrameFate::Skipped,
            (false, true) => FrameFate::OnlyDecoded,
            (false, false) => FrameFate::Shown,
        }
    }
}
