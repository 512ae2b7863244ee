//! Tells speech from noise and from echo, frame by frame.

use std::collections::VecDeque;

use super::{SILENCE, ticks};
use crate::paging::VoiceFrame;

const SILENCE_DBFS: f32 = -96.0;
/// Quieter frames are pauses.
const PAUSE_DBFS: f32 = -50.0;
/// Speech has dips in every second, so the lowest levels of one are the noise. Fewer low frames
/// than that may be lost packets.
const NOISE_WINDOW_TICKS: usize = 50;
const NOISE_FRAMES_MIN: usize = 5;
const ABOVE_NOISE_DB: f32 = 6.0;
/// Where the pitch is asked for too, weak speech may pass.
const ABOVE_NOISE_WITH_PITCH_DB: f32 = 2.0;
/// An echo is at least so much weaker than its cause (ITU-T G.168 assumes the same).
const ECHO_LOSS_DB: f32 = 6.0;
/// Periods of 400 Hz down to 70 Hz, in samples.
const LAG_MIN: usize = 20;
const LAGS: usize = 95;
const CORRELATED_SAMPLES: usize = 200;
/// Over four standard deviations of noise in a radio's audio band.
const VOICED_CORRELATION_MIN: f32 = 0.4;
/// Over all lags a single tone has a mean square of half its peak's; two equal harmonics a quarter.
const SINGLE_TONE_SHARE_MIN: f32 = 0.3;
/// How fast a period that stays becomes the usual one: in about half a second.
const HABITUATION: f32 = 1.0 / 32.0;

pub(super) fn level_dbfs(frame: &VoiceFrame) -> f32 {
    let energy: i64 = frame.iter().map(|sample| i64::from(*sample).pow(2)).sum();
    let full = f32::from(i16::MAX).powi(2) * frame.len() as f32;
    (10.0 * (energy as f32 / full).log10()).max(SILENCE_DBFS)
}

pub(super) fn is_pause(frame: &VoiceFrame) -> bool {
    level_dbfs(frame) < PAUSE_DBFS
}

/// The levels of the last ticks.
#[derive(Debug)]
struct Levels {
    recent: VecDeque<f32>,
}

impl Levels {
    fn new(ticks: usize) -> Self {
        Self { recent: vec![SILENCE_DBFS; ticks.max(1)].into() }
    }

    fn push(&mut self, level: f32) {
        self.recent.pop_front();
        self.recent.push_back(level);
    }

    fn count_below(&self, level: f32) -> usize {
        self.recent.iter().filter(|one| **one < level).count()
    }
}

/// Finds a voice's pitch in short-wave noise. A whistle or Morse has a period too, but no
/// harmonics, and it never moves, so what has been periodic lately is subtracted.
#[derive(Debug)]
struct PitchDetector {
    before: VoiceFrame,
    usual: [f32; LAGS],
    was_voiced: bool,
}

impl PitchDetector {
    fn is_voiced(&mut self, frame: &VoiceFrame) -> bool {
        let samples: Vec<i32> = self.before.iter().chain(frame).map(|one| (*one).into()).collect();
        self.before = *frame;
        let product = |one: &[i32], other: &[i32]| {
            one.iter().zip(other).map(|(a, b)| i64::from(a * b)).sum::<i64>() as f32
        };
        let mut windows = samples.windows(CORRELATED_SAMPLES).rev();
        let Some(newest) = windows.next() else { return false };
        let energy = product(newest, newest);
        let correlations: Vec<f32> = (windows.skip(LAG_MIN - 1).take(LAGS))
            .map(|older| product(newest, older) / (energy * product(older, older)).sqrt().max(1.0))
            .collect();
        let mut new = correlations.iter().zip(&self.usual).map(|(now, usual)| now - usual.max(0.0));
        let peak = correlations.iter().copied().fold(0.0, f32::max);
        let mean_square = correlations.iter().map(|one| one * one).sum::<f32>() / LAGS as f32;
        let is_voiced = new.any(|correlation| correlation > VOICED_CORRELATION_MIN)
            && mean_square < SINGLE_TONE_SHARE_MIN * peak * peak;
        if peak > VOICED_CORRELATION_MIN {
            for (usual, now) in self.usual.iter_mut().zip(correlations) {
                *usual += (now - *usual) * HABITUATION;
            }
        }
        // A static crash can look periodic once.
        std::mem::replace(&mut self.was_voiced, is_voiced) && is_voiced
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SoundKind {
    Speech,
    /// A consonant or a crash: it asks for no floor, and is not cut out of a turn.
    Unvoiced,
    /// Silence, steady noise or an echo.
    Background,
}

/// Tells speech from noise and echo.
#[derive(Debug)]
pub(super) struct SpeechDetector {
    threshold_dbfs: f32,
    received: Levels,
    sent: Levels,
    pitch: Option<Box<PitchDetector>>,
}

impl SpeechDetector {
    /// `echo_ms`: for how long what is sent may come back.
    pub(super) fn new(silence_below_db: u32, echo_ms: u32, needs_pitch: bool) -> Self {
        let pitch = || PitchDetector { before: SILENCE, usual: [0.0; LAGS], was_voiced: false };
        Self {
            threshold_dbfs: -(silence_below_db as f32),
            received: Levels::new(NOISE_WINDOW_TICKS),
            sent: Levels::new(ticks(echo_ms)),
            pitch: needs_pitch.then(|| Box::new(pitch())),
        }
    }

    pub(super) fn note_sent(&mut self, frame: &VoiceFrame) {
        self.sent.push(level_dbfs(frame));
    }

    pub(super) fn classify(&mut self, frame: &VoiceFrame) -> SoundKind {
        let level = level_dbfs(frame);
        self.received.push(level);
        let margin = if self.pitch.is_some() { ABOVE_NOISE_WITH_PITCH_DB } else { ABOVE_NOISE_DB };
        let is_audible = level > self.threshold_dbfs;
        let is_voiced = self.pitch.as_mut().is_none_or(|one| is_audible && one.is_voiced(frame));
        let stands_out = is_audible
            && self.received.count_below(level - margin) >= NOISE_FRAMES_MIN
            && self.sent.count_below(level + ECHO_LOSS_DB) == self.sent.recent.len();
        match (stands_out, is_voiced) {
            (true, true) => SoundKind::Speech,
            (true, false) => SoundKind::Unvoiced,
            (false, _) => SoundKind::Background,
        }
    }
}
