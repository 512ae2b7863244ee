//! Live speech on its way to loudspeakers, frame by frame. Nothing that was said is dropped: what
//! came before they answered waits, and pauses are shortened until they have caught up.

use std::collections::VecDeque;

/// 20 ms at 8 kHz.
pub type VoiceFrame = [i16; 160];

/// Longest live page. A plan's page of the same priority that waits behind it is still in time.
pub const LIVE_MAX_MS: u32 = 90_000;

const SILENCE: VoiceFrame = [0; 160];
/// All of the longest page, and a chime.
const WAITING_MAX: usize = LIVE_MAX_MS as usize / 20 + 200;
/// Held back against jitter, in frames.
const RESERVE: usize = 4;
/// What is left of a pause that is shortened, in frames.
const PAUSE_KEPT: usize = 12;
/// The mean amplitude below which nobody speaks: about -42 dBFS.
const QUIET_LEVEL: u32 = 240;

pub fn is_quiet(frame: &VoiceFrame) -> bool {
    frame.iter().map(|sample| u32::from(sample.unsigned_abs())).sum::<u32>() < QUIET_LEVEL * 160
}

/// Buffers live speech for loudspeakers, and catches up by shortening pauses.
#[derive(Debug, Default)]
pub struct Playout {
    waiting: VecDeque<VoiceFrame>,
    /// Quiet frames in a row that were played last.
    pause: usize,
    /// It ran empty, and builds its reserve up again.
    is_filling: bool,
    has_ended: bool,
}

impl Playout {
    pub fn push(&mut self, frame: VoiceFrame) {
        if !self.has_ended && self.waiting.len() < WAITING_MAX {
            self.waiting.push_back(frame);
        }
    }

    /// Nothing more is said.
    pub fn end(&mut self) {
        self.has_ended = true;
    }

    /// What sounds next. `None`: it has ended, and all was played.
    pub fn pop(&mut self) -> Option<VoiceFrame> {
        while self.pause >= PAUSE_KEPT
            && self.waiting.len() > RESERVE
            && self.waiting.front().is_some_and(is_quiet)
        {
            self.waiting.pop_front();
        }
        let needed = if self.is_filling { RESERVE } else { 1 };
        self.is_filling = !self.has_ended && self.waiting.len() < needed;
        let frame = if self.is_filling { SILENCE } else { self.waiting.pop_front()? };
        self.pause = if is_quiet(&frame) { self.pause.saturating_add(1) } else { 0 };
        Some(frame)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Words of 400 ms with pauses of 600 ms; each frame of a word has a level of its own.
    fn speech(frames: i16) -> impl Iterator<Item = VoiceFrame> {
        (0..frames).map(|n| [if n % 50 < 20 { 1_000 + n } else { 3 }; 160])
    }

    #[test]
    fn loudspeakers_that_answer_late_miss_no_word_and_catch_up_in_the_pauses() {
        let (mut playout, mut heard) = (Playout::default(), Vec::new());
        for (n, frame) in speech(600).enumerate() {
            playout.push(frame);
            // Two seconds late.
            heard.extend((n >= 100).then(|| playout.pop()).flatten());
        }
        playout.end();
        let rest: Vec<_> = std::iter::from_fn(|| playout.pop()).collect();
        assert!(rest.len() <= 5, "{} frames behind at the end", rest.len());
        let words = |frames: Vec<VoiceFrame>| -> Vec<i16> {
            frames.iter().map(|frame| frame[0]).filter(|level| *level >= 1_000).collect()
        };
        let pauses = heard.chunk_by(|a, b| (a[0] < 1_000) == (b[0] < 1_000));
        assert!(pauses.filter(|run| run[0][0] < 1_000).all(|run| run.len() >= 12));
        assert_eq!(words([heard, rest].concat()), words(speech(600).collect()));
    }

    #[test]
    fn after_a_gap_it_waits_for_a_reserve_instead_of_stuttering() {
        let mut playout = Playout::default();
        assert_eq!(playout.pop(), Some(SILENCE));
        let mut step = |level| {
            playout.push([level; 160]);
            playout.pop().unwrap()[0]
        };
        let heard: Vec<i16> = (1_001..1_007).map(&mut step).collect();
        assert_eq!(heard, [0, 0, 0, 1_001, 1_002, 1_003]);
    }
}
