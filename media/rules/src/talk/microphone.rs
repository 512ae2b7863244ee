//! Whether somebody speaks at a terminal that has no key of ours: a radio, or a telephone that is
//! keyed by voice. It keeps the last moments, so that a turn begins with the first syllable though
//! it takes a while to know that there is one.

use std::collections::VecDeque;

use weir_model::directory::{Radio, RadioKind, Reception};

use super::burst::QueuedFrame;
use super::speech::{SoundKind, SpeechDetector, is_pause};
use super::{SILENCE, ticks};
use crate::paging::VoiceFrame;

/// Kept before the first frame of speech, for a consonant.
const BEFORE_SPEECH_TICKS: usize = 6;
/// The attack has to be reached within so many times its length.
const ATTACK_WINDOW_FACTOR: usize = 3;
/// The squelch signal overtakes the sound in the jitter buffer.
const SQUELCH_HANG_TICKS: usize = 6;
/// A squelch that is open without packets for two seconds has lost the signal that closes it.
const SQUELCH_LAPSE_TICKS: usize = 100;
/// A signal this soon after our own transmission may be a repeater's tail, and has to carry a word.
const TAIL_WINDOW_TICKS: usize = 75;
/// More sound than a squelch's crash or a courtesy tone, and the gap that ends it.
const WORD_TICKS: usize = 15;
const WORD_GAP_TICKS: usize = 15;
const TELEPHONE_LEVEL_DB: u32 = 40;
const TELEPHONE_ECHO_DELAY_MS: u32 = 400;
const TELEPHONE_ATTACK_DURATION_MS: u32 = 60;
const TELEPHONE_HANG_DURATION_MS: u32 = 700;

/// Detects speech at a voice-keyed terminal, and buffers its onset.
#[derive(Debug)]
pub(super) struct Microphone {
    reception: Reception,
    /// `None`: the gateway's word is enough.
    detector: Option<SpeechDetector>,
    pub(super) is_squelch_open: bool,
    attack_ticks: usize,
    hang_ticks: usize,
    /// With whether each had a signal, the newest last.
    recent: VecDeque<(QueuedFrame, bool)>,
    recent_max: usize,
    /// `None`: nobody speaks.
    hang_left: Option<usize>,
    /// For how long it has listened without a signal.
    quiet_ticks: usize,
    /// Since the last packet.
    empty_ticks: usize,
    /// Counts down while there is no signal.
    tail_window_left: usize,
    /// The current signal's duration without its pauses.
    sound_ticks: usize,
}

impl Microphone {
    pub(super) fn of_telephone() -> Self {
        let detector = SpeechDetector::new(TELEPHONE_LEVEL_DB, TELEPHONE_ECHO_DELAY_MS, false);
        Self::new(
            Reception::Level,
            Some(detector),
            [TELEPHONE_ATTACK_DURATION_MS, TELEPHONE_HANG_DURATION_MS, 0],
        )
    }

    pub(super) fn of_radio(radio: &Radio) -> Self {
        let (reception, is_short_wave) = (radio.reception(), radio.kind == RadioKind::ShortWave);
        let (echo_ms, guard_ms) = match radio.kind {
            RadioKind::Satellite => (radio.guard_ms(), 0),
            RadioKind::TwoWay | RadioKind::ShortWave => (0, radio.guard_ms()),
        };
        // On short wave, noise opens every squelch.
        let detector = (reception == Reception::Level || radio.kind != RadioKind::TwoWay)
            .then(|| SpeechDetector::new(radio.silence_below_db, echo_ms, is_short_wave));
        let mut microphone =
            Self::new(reception, detector, [radio.attack_ms(), radio.hang_ms(), guard_ms]);
        if reception == Reception::Squelch && microphone.detector.is_none() {
            microphone.hang_ticks = SQUELCH_HANG_TICKS;
        }
        microphone
    }

    fn new(reception: Reception, detector: Option<SpeechDetector>, times_ms: [u32; 3]) -> Self {
        let [attack_ticks, hang_ticks, guard_ticks] = times_ms.map(ticks);
        Self {
            reception,
            detector,
            is_squelch_open: false,
            attack_ticks: attack_ticks.max(1),
            hang_ticks,
            recent: VecDeque::new(),
            recent_max: attack_ticks * ATTACK_WINDOW_FACTOR
                + guard_ticks
                + 2 * WORD_TICKS
                + BEFORE_SPEECH_TICKS,
            hang_left: None,
            quiet_ticks: 0,
            empty_ticks: 0,
            tail_window_left: 0,
            sound_ticks: 0,
        }
    }

    pub(super) fn set_squelch(&mut self, change: impl FnOnce(bool) -> bool) {
        self.is_squelch_open = change(self.is_squelch_open);
    }

    pub(super) fn note_sent(&mut self, frame: &VoiceFrame) {
        self.detector.iter_mut().for_each(|detector| detector.note_sent(frame));
    }

    /// The radio transmits: whatever comes is its own sidetone.
    pub(super) fn deafen(&mut self) {
        self.recent.clear();
        (self.hang_left, self.quiet_ticks) = (None, 0);
        (self.tail_window_left, self.sound_ticks) = (TAIL_WINDOW_TICKS, 0);
    }

    /// `is_guarded`: it may be the tail of our own transmission, and is kept without counting.
    pub(super) fn push(&mut self, frame: Option<VoiceFrame>, is_guarded: bool) -> QueuedFrame {
        self.empty_ticks = if frame.is_some() { 0 } else { self.empty_ticks.saturating_add(1) };
        let is_open = match self.reception {
            Reception::Rtp => frame.is_some(),
            Reception::Squelch => self.is_squelch_open && self.empty_ticks < SQUELCH_LAPSE_TICKS,
            Reception::Level => true,
        };
        let samples = frame.unwrap_or(SILENCE);
        let kind = self.detector.as_mut().map(|detector| detector.classify(&samples));
        let has_signal = is_open && kind.is_none_or(|kind| kind == SoundKind::Speech);
        let is_pause =
            kind.map_or_else(|| is_pause(&samples), |kind| kind == SoundKind::Background);
        let queued = QueuedFrame { samples, is_pause };
        self.quiet_ticks =
            if has_signal || is_guarded { 0 } else { self.quiet_ticks.saturating_add(1) };
        self.sound_ticks = self.sound_ticks.saturating_add((has_signal && !is_pause).into());
        if self.quiet_ticks > WORD_GAP_TICKS && self.hang_left.is_none() {
            self.sound_ticks = 0;
        }
        self.tail_window_left = self.tail_window_left.saturating_sub((self.quiet_ticks > 0).into());
        let may_be_tail = self.tail_window_left > 0 && self.sound_ticks < WORD_TICKS;
        // The jitter buffer pads a stray packet with silence.
        let is_padding = self.reception == Reception::Rtp && samples == SILENCE;
        self.recent.push_back((queued, has_signal && !is_padding));
        self.recent.drain(..self.recent.len().saturating_sub(self.recent_max));
        let window = self.recent.iter().rev().take(self.attack_ticks * ATTACK_WINDOW_FACTOR);
        let has_attacked = || window.filter(|(_, had)| *had).count() >= self.attack_ticks;
        self.hang_left = match self.hang_left {
            _ if is_guarded => None,
            None if may_be_tail || !(has_signal && has_attacked()) => None,
            Some(left) if !has_signal => left.checked_sub(1),
            None | Some(_) => Some(self.hang_ticks),
        };
        queued
    }

    pub(super) fn is_speaking(&self) -> bool {
        self.hang_left.is_some()
    }

    /// A bare carrier or a click is nobody's answer.
    pub(super) fn has_said_a_word(&self) -> bool {
        self.is_speaking() && self.sound_ticks >= WORD_TICKS
    }

    /// Whether the channel is known to be free, which it is not while our own transmission hides
    /// it.
    pub(super) fn is_clear(&self) -> bool {
        self.quiet_ticks > self.hang_ticks
    }

    /// What has been said so far, the newest frame included.
    pub(super) fn beginning(&self) -> VecDeque<QueuedFrame> {
        let first = self.recent.iter().position(|(_, has_signal)| *has_signal).unwrap_or(0);
        let kept = self.recent.iter().skip(first.saturating_sub(BEFORE_SPEECH_TICKS));
        kept.map(|(frame, _)| *frame).collect()
    }
}
