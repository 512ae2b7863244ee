//! A talk burst, which the manual calls a turn: one speaker's request for the floor, and what he
//! has said that nobody has heard yet.

use std::collections::VecDeque;

use weir_model::id::ConversationId;

use super::floor::FloorRequest;
use super::speech::is_pause;
use crate::paging::VoiceFrame;

/// Five seconds: enough to find out that the granting site is cut off.
const WAITING_FRAMES_MAX: usize = 250;
/// What is left of a pause that is shortened to catch up, after speech and before it.
const PAUSE_TICKS: usize = 8;
const LOOK_AHEAD_TICKS: usize = 4;

#[derive(Debug, Clone, Copy)]
pub(super) struct QueuedFrame {
    pub(super) samples: VoiceFrame,
    pub(super) is_pause: bool,
}

impl From<VoiceFrame> for QueuedFrame {
    fn from(samples: VoiceFrame) -> Self {
        Self { samples, is_pause: is_pause(&samples) }
    }
}

/// Speech that is played later than it was said, and catches up in its pauses.
#[derive(Debug)]
pub(super) struct SpeechQueue {
    frames: VecDeque<QueuedFrame>,
    /// How long the pause being played has lasted.
    pause_ticks: usize,
}

impl SpeechQueue {
    pub(super) fn new(frames: VecDeque<QueuedFrame>) -> Self {
        Self { frames, pause_ticks: PAUSE_TICKS }
    }

    pub(super) fn push(&mut self, frame: QueuedFrame) {
        if self.frames.len() >= WAITING_FRAMES_MAX {
            self.frames.pop_front();
        }
        self.frames.push_back(frame);
    }

    pub(super) fn pop(&mut self) -> Option<QueuedFrame> {
        while self.pause_ticks >= PAUSE_TICKS
            && self.frames.len() > LOOK_AHEAD_TICKS
            && self.frames.iter().take(LOOK_AHEAD_TICKS + 1).all(|frame| frame.is_pause)
        {
            self.frames.pop_front();
        }
        let frame = self.frames.pop_front()?;
        self.pause_ticks = if frame.is_pause { self.pause_ticks.saturating_add(1) } else { 0 };
        Some(frame)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.frames.is_empty()
    }
}

/// One speaker's request for the floor, with the speech that is not played yet.
#[derive(Debug)]
pub(super) struct TalkBurst {
    pub(super) request: FloorRequest,
    pub(super) speech: SpeechQueue,
    pub(super) asked_ms: u64,
    /// When it was granted, and as part of what.
    pub(super) granted: Option<(u64, ConversationId)>,
}
