//! What a radio gateway is sent. Between turns that is nothing at all, because any packet may key
//! its transmitter. A turn begins with a lead-in, during which the transmitter comes up, and the
//! speech follows that much later.

use std::collections::VecDeque;

use weir_model::directory::{Keying, Radio};

use super::speech::is_pause;
use super::tones::{self, KEY_TICKS, Notice};
use super::{SILENCE, TICK_MS, TalkOutput, ticks};
use crate::paging::VoiceFrame;

/// Silence after the last word, which the gateway's jitter buffer would cut otherwise.
const TAIL_TICKS: usize = 8;
/// Longer pauses are shortened while the speech is behind.
const PAUSE_TICKS: usize = 10;
/// Radios that were called selectively stay open for about this long.
const SELCALL_IDLE_TIMEOUT_MS: u64 = 30_000;
/// A gateway reads keys that are closer as one sequence.
const KEY_GAP_MIN_MS: u64 = 300;
/// Ten seconds: the longest lead-in and selective call, and what is said meanwhile.
const QUEUE_MAX: usize = 500;

#[derive(Debug, Clone, Copy)]
#[expect(clippy::large_enum_variant, reason = "nearly all of them are sound")]
enum Signal {
    Sound(VoiceFrame),
    Key(char, u8),
}

/// Decides what a radio gateway is sent during a burst; between bursts it gets nothing.
#[derive(Debug, Default)]
pub(super) struct Transmitter {
    queue: VecDeque<Signal>,
    sending: Option<Signal>,
    is_keyed: bool,
    /// What unkeys it, by the settings that it was keyed with.
    key_off: String,
    /// Since the last frame that was no pause, and since the turn ended.
    pause_ticks: usize,
    tail_ticks: usize,
    last_sent_ms: Option<u64>,
    /// For the radio's own speaker, once he listens again.
    pub(super) notice: Option<Notice>,
    pub(super) sent_ticks: u64,
}

impl Transmitter {
    pub(super) fn is_on_air(&self) -> bool {
        self.sending.is_some()
    }

    pub(super) fn is_guarded(&self, now_ms: u64, radio: &Radio) -> bool {
        self.last_sent_ms.is_some_and(|at| now_ms < at + u64::from(radio.guard_ms()))
    }

    fn push_sound(&mut self, frames: Vec<VoiceFrame>) {
        self.queue.extend(frames.into_iter().map(Signal::Sound));
    }

    fn push_key(&mut self, key: &str) {
        for digit in key.chars() {
            self.queue.extend((0..KEY_TICKS).map(|nth| Signal::Key(digit, nth)));
        }
    }

    fn key_up(&mut self, now_ms: u64, radio: &Radio) {
        (self.is_keyed, self.pause_ticks) = (true, PAUSE_TICKS);
        if radio.keying == Keying::Dtmf {
            let since_ms = self.last_sent_ms.map_or(u64::MAX, |at| now_ms.saturating_sub(at));
            self.push_sound(vec![
                SILENCE;
                (KEY_GAP_MIN_MS.saturating_sub(since_ms) / TICK_MS) as usize
            ]);
            self.push_key(&radio.key_on);
            self.key_off.clone_from(&radio.key_off);
        }
        self.push_sound(tones::lead_in(radio.lead_in_ms, radio.keying == Keying::Voice));
        let is_idle = self.last_sent_ms.is_none_or(|at| now_ms >= at + SELCALL_IDLE_TIMEOUT_MS);
        if let Some(digits) = radio.selcall.as_ref().filter(|_| is_idle) {
            self.push_sound(tones::selective_call(digits, radio.selcall_tones));
        }
    }

    /// `has_turn`: somebody speaks whom this radio is to carry, though `frame` may be late.
    pub(super) fn tick(
        &mut self,
        now_ms: u64,
        radio: &Radio,
        has_turn: bool,
        frame: Option<&VoiceFrame>,
    ) -> TalkOutput<'_> {
        let is_word = frame.is_some_and(|frame| !is_pause(frame));
        // A gateway that listens for sound lets go in a long pause, and needs a new lead-in.
        let is_wanted = match radio.keying {
            Keying::Voice => {
                let holds = self.pause_ticks < ticks(radio.hang_ms()) || !self.queue.is_empty();
                is_word || (has_turn && self.is_keyed && holds)
            }
            Keying::Rtp | Keying::Dtmf => has_turn,
        };
        if is_wanted && !self.is_keyed {
            self.key_up(now_ms, radio);
        }
        if let Some(notice) = self.notice.take_if(|_| is_wanted) {
            self.push_sound(notice.frames());
        }
        self.pause_ticks = if is_word { 0 } else { self.pause_ticks.saturating_add(1) };
        let is_skipped = self.pause_ticks > PAUSE_TICKS && !self.queue.is_empty();
        if is_wanted && !is_skipped && self.queue.len() < QUEUE_MAX {
            self.queue.extend(frame.copied().map(Signal::Sound));
        }
        self.tail_ticks = if is_wanted || !self.queue.is_empty() { 0 } else { self.tail_ticks + 1 };
        let has_dropped = radio.keying == Keying::Voice && has_turn && self.tail_ticks > 0;
        if self.is_keyed && (self.tail_ticks > TAIL_TICKS || has_dropped) {
            self.is_keyed = false;
            let key_off = std::mem::take(&mut self.key_off);
            self.push_key(&key_off);
        }
        self.sending = self.queue.pop_front().or(self.is_keyed.then_some(Signal::Sound(SILENCE)));
        let Some(signal) = &self.sending else { return TalkOutput::Nothing };
        (self.last_sent_ms, self.sent_ticks) = (Some(now_ms), self.sent_ticks + 1);
        match signal {
            Signal::Sound(frame) => TalkOutput::Sound(frame),
            &Signal::Key(digit, nth) => TalkOutput::Key { digit, nth },
        }
    }
}
