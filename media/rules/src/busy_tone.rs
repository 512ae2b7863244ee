//! Finds the busy or congestion tone that an analogue gateway passes on when its caller has hung up
//! (ITU-T E.180): bursts of one length and a pure pitch, with nothing said between them. A steady
//! tone does not count. Wants 8,000 samples a second.

use std::f32::consts::TAU;
use std::ops::{Range, RangeInclusive};

const RATE: f32 = 8_000.0;
pub(crate) const FRAME_SAMPLES: usize = 160;
/// China has 450 Hz, most other countries 400 or 425, North America two tones at once.
const SINGLE_HZ: RangeInclusive<u16> = 380..=500;
const SINGLE_STEP_HZ: usize = 10;
const PAIR_HZ: [u16; 2] = [480, 620];
/// The share of a frame's power that must lie in the tone.
const POWER_SHARE_MIN: f32 = 0.8;
/// As a mean square: -50 dBFS.
pub(crate) const POWER_MIN: f32 = 10_000.0;
/// A pause is quieter than the tone by 10 dB.
const PAUSE_POWER_SHARE_MAX: f32 = 0.1;
/// How long a burst or a pause may last: 160 to 800 ms.
const LENGTH_FRAMES: RangeInclusive<usize> = 8..=40;
const LENGTH_ERROR_FRAMES_MAX: usize = 3;
/// Lost packets do not end a burst.
const DROPOUT_FRAMES_MAX: usize = 3;
/// Loud frames without the tone, for each burst: its edges, and those of a lost packet.
const EDGE_FRAMES_MAX: usize = 4;
/// Bursts after which the caller is certainly gone, and that are enough at the end of a call.
const CERTAIN_BURSTS_MIN: usize = 4;
const TRAILING_BURSTS_MIN: usize = 2;

/// Bursts that follow each other regularly. Times are in frames.
#[derive(Debug, Clone)]
struct Cadence {
    from: usize,
    last: Range<usize>,
    bursts: usize,
}

impl Cadence {
    fn goes_on_with(&self, burst: &Range<usize>) -> bool {
        // The sound may have begun in the middle of the first one.
        let is_first_cut = self.bursts == 1 && self.last.len() < burst.len();
        LENGTH_FRAMES.contains(&burst.len())
            && LENGTH_FRAMES.contains(&burst.start.saturating_sub(self.last.end))
            && (is_first_cut || self.last.len().abs_diff(burst.len()) <= LENGTH_ERROR_FRAMES_MAX)
    }
}

/// Listens to one caller.
#[derive(Debug, Default)]
pub struct BusyToneDetector {
    /// Less than a frame.
    rest: Vec<i16>,
    frames: usize,
    burst: Option<Range<usize>>,
    tone_power: f32,
    /// Since the last burst that is over.
    loud_frames: usize,
    cadence: Option<Cadence>,
}

/// The mean square of what a frame has at this frequency, by Goertzel's filter.
pub(crate) fn power_at(frame: &[i16], hz: u16) -> f32 {
    let twice_cos = 2.0 * (TAU * f32::from(hz) / RATE).cos();
    let step = |(s1, s2): (f32, f32), sample: &i16| (f32::from(*sample) + twice_cos * s1 - s2, s1);
    let (s1, s2) = frame.iter().fold((0.0, 0.0), step);
    2.0 * (s1 * s1 + s2 * s2 - twice_cos * s1 * s2) / (frame.len() as f32).powi(2)
}

fn is_tone(frame: &[i16], power: f32) -> bool {
    let is_pure = |part: f32| part >= POWER_SHARE_MIN * power;
    let [low, high] = PAIR_HZ.map(|hz| power_at(frame, hz));
    power >= POWER_MIN
        && ((is_pure(low + high) && low.min(high) * 4.0 > low.max(high))
            || SINGLE_HZ.step_by(SINGLE_STEP_HZ).any(|hz| is_pure(power_at(frame, hz))))
}

impl BusyToneDetector {
    pub fn push(&mut self, samples: impl IntoIterator<Item = i16>) {
        for sample in samples {
            self.rest.push(sample);
            if self.rest.len() == FRAME_SAMPLES {
                if !self.is_certain() {
                    self.judge_frame();
                }
                self.rest.clear();
            }
        }
    }

    fn judge_frame(&mut self) {
        let squares = self.rest.iter().map(|sample| f32::from(*sample).powi(2));
        let (at, power) = (self.frames, squares.sum::<f32>() / FRAME_SAMPLES as f32);
        self.frames += 1;
        if is_tone(&self.rest, power) {
            self.tone_power = if self.burst.is_some() { self.tone_power.max(power) } else { power };
            self.burst.get_or_insert(at..at).end = at + 1;
            return;
        }
        self.loud_frames += usize::from(power > self.tone_power * PAUSE_POWER_SHARE_MAX);
        if let Some(burst) = self.burst.take_if(|burst| at >= burst.end + DROPOUT_FRAMES_MAX) {
            self.end_burst(burst);
        }
    }

    fn end_burst(&mut self, last: Range<usize>) {
        let was_quiet = std::mem::take(&mut self.loud_frames) <= EDGE_FRAMES_MAX;
        self.cadence = match self.cadence.take() {
            Some(before) if was_quiet && before.goes_on_with(&last) => {
                Some(Cadence { last, bursts: before.bursts + 1, ..before })
            }
            _ if last.len() > *LENGTH_FRAMES.end() => None,
            _ => Some(Cadence { from: last.start, last, bursts: 1 }),
        };
    }

    /// Whether the caller has hung up. It stays so.
    pub fn is_certain(&self) -> bool {
        self.cadence.as_ref().is_some_and(|cadence| cadence.bursts >= CERTAIN_BURSTS_MIN)
    }

    /// How many samples came before the tone that the sound ends with; `None`: there is none.
    pub fn samples_before_tone(&self) -> Option<usize> {
        let is_steady = self.burst.as_ref().is_some_and(|one| one.len() > *LENGTH_FRAMES.end());
        let is_last = !is_steady && self.loud_frames <= EDGE_FRAMES_MAX;
        let cadence = self.cadence.as_ref().filter(|one| one.bursts >= TRAILING_BURSTS_MIN)?;
        // The frame before may hold the first burst's edge.
        is_last.then_some(cadence.from.saturating_sub(1) * FRAME_SAMPLES)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// These frequencies together, on and off for so many milliseconds.
    fn bursts(hz: &[f32], [on_ms, off_ms]: [usize; 2], ms: usize) -> Vec<i16> {
        let sample = |n: usize| {
            let sum: f32 = hz.iter().map(|hz| (TAU * hz * n as f32 / RATE).sin()).sum();
            if n / 8 % (on_ms + off_ms) < on_ms { (sum * 3_000.0) as i16 } else { 0 }
        };
        (0..ms * 8).map(sample).collect()
    }

    /// Counting aloud: as regular as a tone, and with a harmonic at its pitch.
    fn words(ms: usize) -> Vec<i16> {
        bursts(&[225.0, 450.0, 675.0], [350, 350], ms)
    }

    fn heard(sound: &[i16]) -> BusyToneDetector {
        let mut detector = BusyToneDetector::default();
        detector.push(sound.iter().copied());
        detector
    }

    #[test]
    fn busy_tones_are_found_wherever_they_begin_and_the_words_before_them_stay() {
        let tones: [(&[f32], _); 6] = [
            (&[450.0], [350, 350]),
            (&[450.0], [700, 700]),
            (&[425.0], [500, 500]),
            (&[425.0], [200, 200]),
            (&[400.0], [375, 375]),
            (&[480.0, 620.0], [500, 500]),
        ];
        for (hz, cadence) in tones {
            for (words_ms, skipped_ms) in [(0, 0), (0, 130), (0, 333), (2_107, 0), (1_750, 55)] {
                let mut tone = bursts(hz, cadence, 7_500).split_off(skipped_ms * 8);
                // A lost packet.
                tone[11_500..11_660].fill(0);
                let detector = heard(&[words(words_ms), tone].concat());
                let what = format!("{hz:?} {cadence:?} after {words_ms} ms, from {skipped_ms} ms");
                assert!(detector.is_certain(), "{what}");
                let kept_ms = detector.samples_before_tone().unwrap() / 8;
                let pause_ms = if skipped_ms >= cadence[0] { cadence[1] } else { 0 };
                assert!(kept_ms + 40 >= words_ms && kept_ms <= words_ms + pause_ms, "{what}");
            }
        }
    }

    #[test]
    fn words_a_steady_tone_and_words_over_a_tone_are_no_busy_tone() {
        let (tone, between) = (bursts(&[450.0], [350, 350], 9_000), words(9_350).split_off(2_800));
        let both = tone.iter().zip(between).map(|(tone, word)| tone + word).collect();
        for sound in [words(9_000), bursts(&[450.0], [9_000, 0], 9_000), both, vec![0; 72_000]] {
            let detector = heard(&sound);
            assert_eq!((detector.is_certain(), detector.samples_before_tone()), (false, None));
        }
    }

    #[test]
    fn two_bursts_count_only_at_the_end() {
        let tone = bursts(&[450.0], [350, 350], 1_500);
        let detector = heard(&tone);
        assert_eq!((detector.is_certain(), detector.samples_before_tone()), (false, Some(0)));
        assert_eq!(heard(&[tone, words(1_000)].concat()).samples_before_tone(), None);
    }
}
