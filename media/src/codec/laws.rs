//! The two laws of G.711, for a telephone that speaks one of them.

use weir_media_rules::intersite::audio;
use weir_model::directory::Codec;

use super::conceal::FRAME_SAMPLES;
use super::g711::{a_decode, a_encode, mu_decode, mu_encode};

/// 20 ms in the telephone's law as samples; `None` when it speaks neither.
pub(super) fn decoded(codec: Codec, plain: &[u8]) -> Option<[i16; FRAME_SAMPLES]> {
    let bytes = plain.as_array::<FRAME_SAMPLES>()?;
    match codec {
        Codec::Pcmu => Some(bytes.map(mu_decode)),
        Codec::Pcma => Some(bytes.map(a_decode)),
        Codec::G722 | Codec::Opus => None,
    }
}

pub(super) fn encoded(codec: Codec, piece: &[i16]) -> Vec<u8> {
    let encode = if codec == Codec::Pcmu { mu_encode } else { a_encode };
    piece.iter().map(|sample| encode(*sample)).collect()
}

/// As it came, where the telephone speaks what came.
pub(super) fn recoded(from: audio::Codec, to: Codec, piece: &[u8]) -> Vec<u8> {
    match (from, to) {
        (audio::Codec::Pcma, Codec::Pcmu) => {
            piece.iter().map(|byte| mu_encode(a_decode(*byte))).collect()
        }
        (audio::Codec::Pcmu, Codec::Pcma) => {
            piece.iter().map(|byte| a_encode(mu_decode(*byte))).collect()
        }
        _ => piece.to_vec(),
    }
}
