//! Finds the dial tone or howler that an analogue gateway passes on when its caller has hung up.
//! Only an exchange's exact pitch with nothing else beside it counts, at a level that does not
//! fall; no voice holds that for seconds. Wants 8,000 samples a second.

use crate::busy_tone::{FRAME_SAMPLES, POWER_MIN, power_at};

/// The dial tones of China (450 Hz) and most other countries, and China's howler (950 Hz).
const SINGLE_HZ: [u16; 4] = [400, 425, 450, 950];
/// North America's dial tone.
const PAIR_HZ: [u16; 2] = [350, 440];
/// Leaves room for an error of 5 Hz, or for noise 13 dB below the tone.
const SINGLE_POWER_SHARE_MIN: f32 = 0.95;
/// One frame is too short to tell the pair's two pitches well apart.
const PAIR_POWER_SHARE_MIN: f32 = 0.85;
/// A howler swells, but no tone fades by 3 dB as syllables do.
const PEAK_SHARE_MIN: f32 = 0.5;
/// What is left of the peak after a frame, so that a gateway may turn its gain down slowly.
const PEAK_DECAY: f32 = 0.97;
const VOICE_AMPLITUDE_MIN: u16 = 500;
/// Lost packets do not interrupt a tone.
const DROPOUT_FRAMES_MAX: usize = 3;
/// Loud frames without the tone that are its edges, and how much tone must follow them.
const EDGE_FRAMES_MAX: usize = 2;
const AFTER_EDGE_FRAMES_MIN: usize = 5;
/// The end of a word may be pure for a moment, but not for 300 ms.
const ONSET_FRAMES_MIN: usize = 15;
/// Two seconds of tone are cut from the end of a message.
const TRAILING_FRAMES_MIN: usize = 100;
/// Eight seconds end the call: a caller on a humming line may pause as long as any other.
const CERTAIN_FRAMES_MIN: usize = 400;

/// Listens to one caller. Times are in frames.
#[derive(Debug, Default)]
pub struct SteadyToneDetector {
    /// Less than a frame.
    rest: Vec<i16>,
    frames: usize,
    /// The first and the last frame of the latest stretch of tone.
    stretch: Option<(usize, usize)>,
    /// The pitch of the latest tone, and its greatest recent power.
    peak: (u16, f32),
    /// Where the tone began after which nobody has spoken.
    onset: Option<usize>,
    /// Since somebody has spoken.
    tone_frames: usize,
    edge_frames: usize,
    tone_frames_after_edge: usize,
    has_voice: bool,
}

/// The pitch and the power of the tone that fills a frame.
fn tone_in(frame: &[i16]) -> Option<(u16, f32)> {
    let squares = frame.iter().map(|sample| f32::from(*sample).powi(2));
    let power = squares.sum::<f32>() / FRAME_SAMPLES as f32;
    let [low, high] = PAIR_HZ.map(|hz| power_at(frame, hz));
    let is_pair = low + high >= PAIR_POWER_SHARE_MIN * power && low.min(high) * 4.0 > low.max(high);
    let is_single = |hz: &u16| power_at(frame, *hz) >= SINGLE_POWER_SHARE_MIN * power;
    let pitch = if is_pair { Some(PAIR_HZ[0]) } else { SINGLE_HZ.into_iter().find(is_single) };
    pitch.filter(|_| power >= POWER_MIN).map(|hz| (hz, power))
}

impl SteadyToneDetector {
    pub fn push(&mut self, samples: impl IntoIterator<Item = i16>) {
        for sample in samples {
            self.rest.push(sample);
            if self.rest.len() == FRAME_SAMPLES {
                if self.holds_tone() {
                    self.take_tone();
                } else if self.rest.iter().any(|one| one.unsigned_abs() > VOICE_AMPLITUDE_MIN) {
                    self.take_other_sound();
                }
                self.frames += 1;
                self.rest.clear();
            }
        }
    }

    fn holds_tone(&mut self) -> bool {
        self.peak.1 *= PEAK_DECAY;
        let Some((hz, power)) = tone_in(&self.rest) else { return false };
        let peak = if hz == self.peak.0 { self.peak.1.max(power) } else { power };
        self.peak = (hz, peak);
        power >= PEAK_SHARE_MIN * peak
    }

    fn take_tone(&mut self) {
        let at = self.frames;
        let going_on = self.stretch.filter(|(_, last)| at - last <= DROPOUT_FRAMES_MAX + 1);
        let first = going_on.map_or(at, |(first, _)| first);
        self.stretch = Some((first, at));
        if at - first >= ONSET_FRAMES_MIN {
            self.onset = self.onset.or(Some(first));
        }
        self.tone_frames += usize::from(self.onset.is_some() || going_on.is_some());
        self.tone_frames_after_edge += 1;
        if self.tone_frames_after_edge >= AFTER_EDGE_FRAMES_MIN {
            self.edge_frames = 0;
        }
    }

    fn take_other_sound(&mut self) {
        self.edge_frames += 1;
        self.tone_frames_after_edge = 0;
        if self.edge_frames > EDGE_FRAMES_MAX {
            (self.stretch, self.onset, self.tone_frames, self.has_voice) = (None, None, 0, true);
        }
    }

    /// Whether the caller has hung up.
    pub fn is_certain(&self) -> bool {
        self.onset.is_some() && self.tone_frames >= CERTAIN_FRAMES_MIN
    }

    /// How many samples came before the tone after which nobody has spoken; `None`: there is none.
    pub fn samples_before_tone(&self) -> Option<usize> {
        let onset = self.onset?;
        match self.has_voice {
            true => (self.tone_frames >= TRAILING_FRAMES_MIN).then_some(onset * FRAME_SAMPLES),
            false => Some(0),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::f64::consts::TAU;

    use super::*;

    fn sound(ms: u32, at: impl Fn(f64) -> f64) -> Vec<i16> {
        (0..ms * 8).map(|n| at(f64::from(n) / 8_000.0) as i16).collect()
    }

    fn sine(hz: f64, s: f64) -> f64 {
        (TAU * hz * s).sin()
    }

    fn tone(hz: &[f64], ms: u32) -> Vec<i16> {
        sound(ms, |s| hz.iter().map(|hz| 3_000.0 * sine(*hz, s)).sum())
    }

    /// Its strongest harmonic has the dial tone's pitch.
    fn vowel(s: f64) -> f64 {
        1_000.0 * sine(225.0, s) + 3_000.0 * sine(450.0, s) + 1_000.0 * sine(675.0, s)
    }

    fn heard(parts: &[&[i16]]) -> (bool, Option<usize>) {
        let mut detector = SteadyToneDetector::default();
        detector.push(parts.concat());
        (detector.is_certain(), detector.samples_before_tone().map(|samples| samples / 8))
    }

    #[test]
    fn a_message_ends_where_a_dial_tone_or_howler_begins() {
        let howler = sound(9_000, |s| 600.0 * (1.0 + s.floor()) * sine(950.0, s));
        let dial_tones: [&[f64]; 5] = [&[450.0], &[453.0], &[425.0], &[400.0], &[350.0, 440.0]];
        let tones = dial_tones.map(|hz| tone(hz, 9_000));
        let turned_down = sound(9_000, |s| 9_000.0 / (1.0 + s) * sine(450.0, s));
        for (nth, mut tone) in tones.into_iter().chain([howler, turned_down]).enumerate() {
            // A lost packet.
            tone[11_500..11_660].fill(0);
            assert_eq!(heard(&[&tone]), (true, Some(0)), "tone {nth}");
            assert_eq!(heard(&[&tone[..8_000]]), (false, Some(0)), "tone {nth}");
            let (is_certain, kept_ms) = heard(&[&sound(2_107, vowel), &tone]);
            assert!(is_certain && matches!(kept_ms, Some(2_100..=2_140)), "{nth}: {kept_ms:?}");
        }
    }

    #[test]
    fn tones_that_follow_each_other_are_cut_together() {
        let (dial, pause, howler) = (tone(&[450.0], 1_500), [0; 8_000], tone(&[950.0], 1_500));
        let all = heard(&[&sound(1_000, vowel), &dial, &pause, &howler, &pause]);
        assert_eq!(all, (false, Some(1_000)));
    }

    #[test]
    fn a_long_vowel_humming_and_words_over_a_hum_are_kept() {
        let humming = sound(12_000, |s| 3_000.0 * (TAU * 450.0 * s + 3.0 * sine(5.0, s)).sin());
        let word = |s: f64| if s % 4.0 > 3.7 { 1_500.0 * sine(700.0, s) } else { 0.0 };
        let over_hum = sound(12_000, |s| 3_000.0 * sine(450.0, s) + word(s));
        let short_note = [sound(1_000, vowel), tone(&[450.0], 1_500)].concat();
        let after_tone = [tone(&[450.0], 5_000), sound(300, vowel)].concat();
        let syllables = sound(12_000, |s| (6_000.0 + 3_000.0 * sine(4.0, s)) * sine(400.0, s));
        let all = [sound(12_000, vowel), humming, over_hum, short_note, after_tone, syllables];
        for (nth, said) in all.iter().enumerate() {
            let mut detector = SteadyToneDetector::default();
            for second in said.chunks(8_000) {
                detector.push(second.iter().copied());
                assert!(!detector.is_certain(), "sound {nth}");
            }
            assert_eq!(detector.samples_before_tone(), None, "sound {nth}");
        }
    }
}
