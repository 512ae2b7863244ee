//! Voices that a speech detector accepts and a judge can tell apart, at 8 kHz. A voice is a pitch.
//! The pitch of its syllables rises, falls, peaks and dips in rotation, which numbers them modulo
//! four. Speech codecs preserve pitch even at their lowest rates.

use std::collections::VecDeque;
use std::f64::consts::{PI, TAU};

/// How many voices and pitch contours there are.
pub const VOICES: u8 = 8;
pub const CONTOURS: u8 = 4;

const RATE: f64 = 8_000.0;
/// A syllable sounds for 200 ms, and the next begins after 280 ms.
const VOICED_SAMPLES: usize = 1_600;
const SYLLABLE_SAMPLES: usize = 2_240;
/// The pitch moves by this share to either side of the voice's own.
const GLIDE: f64 = 0.07;
/// About -18 dBFS.
const LEVEL_RMS: f64 = 4_000.0;

/// The recognizer correlates 20 ms with themselves, every 10 ms.
const WINDOW: usize = 160;
const HOP: usize = 80;
const LAGS: usize = 76;
/// The hops of a syllable, without its quiet ends.
const HOPS: usize = 18;
/// A match is final when no better one came for so many hops; the next is so many hops later.
const DECISION_HOPS: usize = 15;
const DISTANCE_HOPS: usize = 21;
/// -50 dBFS.
const AUDIBLE_RMS: f32 = 100.0;
/// The mean correlation along a contour. Half of a syllable does not reach it.
const SCORE_MIN: f32 = 0.52;
/// The correlation that a voice reaches at lags below its period.
const VOICE_SHORT_LAG_MAX: f32 = 0.35;

/// A synthetic syllable. Its pitch names the voice, and its contour numbers it modulo four.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Syllable {
    pub voice: u8,
    pub contour: u8,
}

impl Syllable {
    /// The syllable of an utterance at this index, counted from zero.
    pub fn nth(voice: u8, index: usize) -> Self {
        Self { voice, contour: (index % usize::from(CONTOURS)) as u8 }
    }

    /// `part` goes from 0 to 1 through the syllable.
    fn pitch_hz(self, part: f64) -> f64 {
        let (rise, peak) = (2.0 * part - 1.0, 1.0 - 2.0 * (2.0 * part - 1.0).abs());
        let offset = [rise, -rise, peak, -peak][usize::from(self.contour % CONTOURS)];
        120.0 * 1.11_f64.powi(self.voice.into()) * (1.0 + GLIDE * offset)
    }

    /// With the pause that follows it.
    pub fn samples(self) -> Vec<i16> {
        let formant_hz = if self.contour.is_multiple_of(2) { 500.0 } else { 650.0 };
        let weight = |harmonic: u32| {
            let hz = self.pitch_hz(0.25) * f64::from(harmonic);
            let is_in_band = (220.0..3_000.0).contains(&hz);
            is_in_band
                .then(|| (f64::from(harmonic), 1.0 / (1.0 + ((hz - formant_hz) / 550.0).powi(2))))
        };
        let harmonics: Vec<(f64, f64)> = (1..26).filter_map(weight).collect();
        let power: f64 = harmonics.iter().map(|(_, weight)| weight * weight / 2.0).sum();
        let (gain, mut phase) = (LEVEL_RMS / power.sqrt(), 0.0);
        let mut samples = vec![0; SYLLABLE_SAMPLES];
        for (at, sample) in samples.iter_mut().take(VOICED_SAMPLES).enumerate() {
            let part = at as f64 / VOICED_SAMPLES as f64;
            phase += TAU * self.pitch_hz(part) / RATE;
            let edge = (part.min(1.0 - part) * 20.0).min(1.0);
            let envelope = edge * (0.7 + 0.3 * (PI * part).sin());
            // The harmonics are spread in phase, so that their sum does not clip.
            let waves = harmonics.iter().map(|(nth, weight)| weight * (nth * (phase + nth)).sin());
            *sample = (gain * envelope * waves.sum::<f64>()) as i16;
        }
        samples
    }
}

/// So many syllables of a voice.
pub fn utterance(voice: u8, count: usize) -> Vec<i16> {
    (0..count).flat_map(|index| Syllable::nth(voice, index).samples()).collect()
}

/// The syllables of a whole recording.
pub fn recognize(samples: &[i16]) -> Vec<Syllable> {
    let mut recognizer = Recognizer::default();
    let mut found = recognizer.hear(samples);
    found.extend(recognizer.flush());
    found
}

/// Finds syllables in a stream, by following every contour through its autocorrelation.
#[derive(Debug)]
pub struct Recognizer {
    /// Each syllable with its period at every hop, rounded down.
    templates: Vec<(Syllable, [usize; HOPS])>,
    samples: Vec<f32>,
    rows: VecDeque<[f32; LAGS]>,
    hop: usize,
    /// The best match that is not final yet, with its score and hop.
    candidate: Option<(Syllable, f32, usize)>,
    earliest_hop: usize,
}

impl Default for Recognizer {
    fn default() -> Self {
        let template = |index: u8| {
            let syllable = Syllable { voice: index / CONTOURS, contour: index % CONTOURS };
            let part = |hop: usize| (hop as f64 + 1.5) * HOP as f64 / VOICED_SAMPLES as f64;
            (syllable, std::array::from_fn(|hop| (RATE / syllable.pitch_hz(part(hop))) as usize))
        };
        Self {
            templates: (0..VOICES * CONTOURS).map(template).collect(),
            samples: Vec::new(),
            rows: VecDeque::from(vec![[0.0; LAGS]; HOPS]),
            hop: 0,
            candidate: None,
            earliest_hop: 0,
        }
    }
}

impl Recognizer {
    /// The syllables that have become certain with these samples.
    pub fn hear(&mut self, samples: &[i16]) -> Vec<Syllable> {
        self.samples.extend(samples.iter().copied().map(f32::from));
        let (mut found, mut used) = (Vec::new(), 0);
        while let Some(block) = self.samples.get(used..used + WINDOW + LAGS) {
            self.rows.pop_front();
            self.rows.push_back(periodicity(block));
            found.extend(self.decide());
            used += HOP;
        }
        self.samples.drain(..used);
        found
    }

    /// The stream has paused.
    pub fn flush(&mut self) -> Vec<Syllable> {
        self.hear(&[0; (HOPS + DECISION_HOPS + 4) * HOP])
    }

    fn decide(&mut self) -> Option<Syllable> {
        self.hop += 1;
        for (syllable, periods) in self.templates.iter().filter(|_| self.hop >= self.earliest_hop) {
            let along = self.rows.iter().zip(periods).map(|(row, &lag)| {
                // A voice an octave higher repeats at this period too, and at half of it.
                row[lag].max(row[lag + 1]) - row[lag / 2].max(row[lag / 2 + 1]).max(0.0) / 2.0
            });
            let score = along.sum::<f32>() / HOPS as f32;
            if score > self.candidate.map_or(SCORE_MIN, |(_, best, _)| best) {
                self.candidate = Some((*syllable, score, self.hop));
            }
        }
        let (syllable, _, hop) =
            self.candidate.take_if(|(_, _, hop)| self.hop >= *hop + DECISION_HOPS)?;
        self.earliest_hop = hop + DISTANCE_HOPS;
        Some(syllable)
    }
}

/// The normalized autocorrelation at every lag; zero for silence and for signalling tones.
fn periodicity(block: &[f32]) -> [f32; LAGS] {
    let dot = |one: &[f32], other: &[f32]| one.iter().zip(other).map(|(a, b)| a * b).sum::<f32>();
    if dot(block, block) < AUDIBLE_RMS * AUDIBLE_RMS * block.len() as f32 {
        return [0.0; LAGS];
    }
    let row: [f32; LAGS] = std::array::from_fn(|lag| {
        let from = (LAGS - lag) / 2;
        let (early, late) = (&block[from..from + WINDOW], &block[from + lag..from + lag + WINDOW]);
        dot(early, late) / (dot(early, early) * dot(late, late)).sqrt().max(1.0)
    });
    // A tone or a whistle also repeats at lags that are shorter than any voice's period.
    let tone = row[4..24].iter().fold(0.0_f32, |most, one| most.max(one - VOICE_SHORT_LAG_MAX));
    row.map(|correlation| (correlation - 2.0 * tone).max(correlation.min(0.0)))
}
