//! A conference's announcement as samples for the mixer.

use std::collections::BTreeMap;

use weir_model::directory::Codec;

use crate::audio::Clip;
use crate::codec::g711;
use crate::rtp::mixer::Prompt;

/// A beep of 200 ms in two seconds.
const BEEP_SAMPLES: usize = 1_600;
const BEEP_PAUSE_SAMPLES: usize = 8_000;
const BEEP: i16 = 3_000;

/// The announcement; beeps when there is none in G.711.
pub(super) fn prompt(clips: &BTreeMap<Codec, Clip>) -> Prompt {
    let of = |codec, decode: fn(u8) -> i16| {
        let clip = clips.get(&codec)?;
        Some(clip.payload.iter().map(|byte| decode(*byte)).collect::<Vec<i16>>())
    };
    let samples = of(Codec::Pcma, g711::a_decode).or_else(|| of(Codec::Pcmu, g711::mu_decode));
    Prompt::new(samples.unwrap_or_else(beep))
}

/// 1 kHz, so that whoever answers knows that something is wanted.
fn beep() -> Vec<i16> {
    let wave = [BEEP, BEEP, BEEP, BEEP, -BEEP, -BEEP, -BEEP, -BEEP];
    let beep = wave.into_iter().cycle().take(BEEP_SAMPLES);
    beep.chain(std::iter::repeat_n(0, BEEP_PAUSE_SAMPLES)).collect()
}
