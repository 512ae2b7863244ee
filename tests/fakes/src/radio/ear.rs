//! Writes down what is on the air or in the earpiece: where sound begins, syllables, steady
//! tones, and the digits of a selective call.

use std::f64::consts::TAU;

use serde_json::json;
use weir_fakes::syllables::{Recognizer, Syllable};

use crate::{Log, Options};

/// Tones are looked for in blocks of 10 ms, and last for at least three.
const BLOCK_SAMPLES: usize = 80;
const TONE_BLOCKS_MIN: usize = 3;
/// Sound begins anew after 300 ms of silence.
const QUIET_BLOCKS: usize = 30;
/// Silence that is shorter than the pause between two syllables is a dropout.
const DROPOUT_BLOCKS_MAX: usize = 5;
/// -40 dBFS.
const LOUD_RMS: f64 = 328.0;
/// The tones of 0 to 9, and the one that repeats a digit.
const CCIR_HZ: [u32; 11] = [1981, 1124, 1197, 1275, 1358, 1446, 1540, 1640, 1747, 1860, 2110];
const ZVEI_HZ: [u32; 11] = [2400, 1060, 1160, 1270, 1400, 1530, 1670, 1830, 2000, 2200, 2600];

pub(crate) fn is_loud(samples: &[i16]) -> bool {
    let energy: f64 = samples.iter().map(|sample| f64::from(*sample).powi(2)).sum();
    energy > LOUD_RMS * LOUD_RMS * samples.len() as f64
}

/// The frequency of a pure tone, in which each sample is a fixed share of its neighbours' sum.
fn tone_hz(block: &[i16]) -> Option<f64> {
    let (mut middles, mut products, mut sums) = (0.0, 0.0, 0.0);
    for three in block.windows(3) {
        let (middle, sum) = (f64::from(three[1]), f64::from(three[0]) + f64::from(three[2]));
        middles += middle * middle;
        products += middle * sum;
        sums += sum * sum;
    }
    let share = products / middles;
    let is_pure = is_loud(block) && (sums - share * products) / middles < 0.006;
    is_pure.then(|| (share / 2.0).acos() * 8_000.0 / TAU)
}

/// Logs what a device hears: onsets, syllables, steady tones and selective calls.
pub(crate) struct Ear {
    log: Log,
    recognizer: Recognizer,
    selcall_hz: [u32; 11],
    samples: Vec<i16>,
    quiet_blocks: usize,
    /// The frequency in each block of the tone that lasts.
    tone: Vec<f64>,
    last_digit: usize,
}

impl Ear {
    pub(crate) fn new(options: &Options, log: &Log) -> Self {
        Self {
            log: log.clone(),
            recognizer: Recognizer::default(),
            selcall_hz: if options.zvei { ZVEI_HZ } else { CCIR_HZ },
            samples: Vec::new(),
            quiet_blocks: QUIET_BLOCKS,
            tone: Vec::new(),
            last_digit: 0,
        }
    }

    pub(crate) fn hear(&mut self, samples: &[i16]) {
        self.samples.extend(samples);
        while self.samples.len() >= BLOCK_SAMPLES {
            let block: Vec<i16> = self.samples.drain(..BLOCK_SAMPLES).collect();
            self.hear_block(&block);
        }
        for Syllable { voice, contour } in self.recognizer.hear(samples) {
            self.log.note_with("syllable", json!({ "voice": voice, "contour": contour }));
        }
    }

    /// Nothing more comes for now.
    pub(crate) fn flush(&mut self) {
        self.hear(&[0; 4_000]);
    }

    fn hear_block(&mut self, block: &[i16]) {
        if !is_loud(block) {
            self.quiet_blocks += 1;
        } else {
            match std::mem::take(&mut self.quiet_blocks) {
                1..=DROPOUT_BLOCKS_MAX => self.log.note("dropout"),
                QUIET_BLOCKS.. => self.log.note("sound"),
                _ => {}
            }
        }
        let hz = tone_hz(block);
        if !hz.zip(self.tone.last()).is_some_and(|(hz, last)| (hz / last - 1.0).abs() < 0.02) {
            self.end_tone();
        }
        self.tone.extend(hz);
    }

    fn end_tone(&mut self) {
        let blocks = std::mem::take(&mut self.tone);
        if blocks.len() < TONE_BLOCKS_MIN {
            return;
        }
        let hz = blocks.iter().sum::<f64>() / blocks.len() as f64;
        self.log.note_with("tone", json!({ "hz": hz.round() as u32, "ms": blocks.len() * 10 }));
        let is_near = |wanted: &u32| (hz / f64::from(*wanted) - 1.0).abs() < 0.01;
        // A lead-in may have the pitch of a digit, but is longer.
        if let Some(index) = self.selcall_hz.iter().position(is_near).filter(|_| blocks.len() < 13)
        {
            self.last_digit = if index < 10 { index } else { self.last_digit };
            self.log.note_with("selcall", json!({ "digit": self.last_digit }));
        }
    }
}
