//! The ringing tone of Chinese networks, 450 Hz for one second of five, for somebody on the line
//! while another one is rung for him. Whoever speaks no G.711 hears silence.

use std::sync::{Arc, LazyLock};

use weir_model::directory::Codec;

use crate::audio::{Clip, Music, tone_450_hz};
use crate::codec::g711;

/// At 8 kHz.
const TONE_SAMPLES: usize = 8_000;
const PAUSE_SAMPLES: usize = 32_000;

fn samples() -> impl Iterator<Item = i16> {
    tone_450_hz().take(TONE_SAMPLES).chain(std::iter::repeat_n(0, PAUSE_SAMPLES))
}

pub(super) fn ringback() -> Music {
    static TONE: LazyLock<Music> = LazyLock::new(|| {
        let clip = |codec, encode: fn(i16) -> u8| {
            Some((codec, Clip::new(codec, samples().map(encode).collect())?))
        };
        let clips = [clip(Codec::Pcma, g711::a_encode), clip(Codec::Pcmu, g711::mu_encode)];
        Arc::new(clips.into_iter().flatten().collect())
    });
    TONE.clone()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tone_is_450_hz_as_loud_at_its_end_as_at_its_beginning() {
        let samples: Vec<i16> = samples().collect();
        let (tone, pause) = samples.split_at(TONE_SAMPLES);
        let rises = tone.windows(2).filter(|two| two[0] < 0 && two[1] >= 0).count();
        assert!((448..=451).contains(&rises), "{rises} Hz");
        let loudest = |part: &[i16]| part.iter().max().copied().unwrap();
        for part in [&tone[..800], &tone[7_200..]] {
            assert!((5_700..=6_300).contains(&loudest(part)), "{}", loudest(part));
        }
        assert!(pause.iter().all(|sample| *sample == 0));
    }
}
