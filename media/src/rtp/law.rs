//! G.711 by table, a frame at a time. What a byte means is `g711`'s to say.

use std::sync::LazyLock;

use weir_media_rules::sip::sdp::PayloadKind;

use crate::codec::g711;

/// A-law uses the top 13 bits of a sample, µ-law the top 14.
const A_SHIFT: u32 = 3;
const MU_SHIFT: u32 = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Law {
    A,
    Mu,
}

struct Tables {
    a_decode: [i16; 256],
    mu_decode: [i16; 256],
    a_encode: Box<[u8]>,
    mu_encode: Box<[u8]>,
}

static TABLES: LazyLock<Tables> = LazyLock::new(|| Tables {
    a_decode: decoding(g711::a_decode),
    mu_decode: decoding(g711::mu_decode),
    a_encode: encoding(g711::a_encode, A_SHIFT),
    mu_encode: encoding(g711::mu_encode, MU_SHIFT),
});

fn decoding(decode: fn(u8) -> i16) -> [i16; 256] {
    let mut table = [0; 256];
    table.iter_mut().zip(0..=u8::MAX).for_each(|(sample, byte)| *sample = decode(byte));
    table
}

fn encoding(encode: fn(i16) -> u8, shift: u32) -> Box<[u8]> {
    let samples = (0..=u16::MAX).step_by(1 << shift);
    samples.map(|sample| encode(sample.cast_signed())).collect()
}

impl Law {
    pub(super) fn of(kind: PayloadKind) -> Option<Self> {
        match kind {
            PayloadKind::Pcma => Some(Self::A),
            PayloadKind::Pcmu => Some(Self::Mu),
            PayloadKind::G722 | PayloadKind::Opus | PayloadKind::Event => None,
        }
    }

    pub(super) fn kind(self) -> PayloadKind {
        match self {
            Self::A => PayloadKind::Pcma,
            Self::Mu => PayloadKind::Pcmu,
        }
    }

    pub(super) fn decode(self, bytes: &[u8]) -> impl ExactSizeIterator<Item = i16> {
        let table = match self {
            Self::A => &TABLES.a_decode,
            Self::Mu => &TABLES.mu_decode,
        };
        bytes.iter().map(|byte| table.get(usize::from(*byte)).copied().unwrap_or(0))
    }

    pub(super) fn encode<const N: usize>(self, samples: &[i16; N], into: &mut [u8; N]) {
        let (table, shift) = match self {
            Self::A => (&TABLES.a_encode, A_SHIFT),
            Self::Mu => (&TABLES.mu_encode, MU_SHIFT),
        };
        for (byte, sample) in into.iter_mut().zip(samples) {
            let index = usize::from(sample.cast_unsigned() >> shift);
            *byte = table.get(index).copied().unwrap_or(0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FRAME_SAMPLES: usize = 160;

    /// The table cuts the lowest bits off, which the law does not look at.
    #[test]
    fn tables_say_what_the_laws_say() {
        for samples in (i16::MIN..=i16::MAX).collect::<Vec<_>>().chunks(FRAME_SAMPLES) {
            let mut frame = [0; FRAME_SAMPLES];
            frame[..samples.len()].copy_from_slice(samples);
            let mut bytes = [0; FRAME_SAMPLES];
            Law::A.encode(&frame, &mut bytes);
            assert_eq!(bytes, frame.map(g711::a_encode));
            Law::Mu.encode(&frame, &mut bytes);
            assert_eq!(bytes, frame.map(g711::mu_encode));
        }
    }
}
