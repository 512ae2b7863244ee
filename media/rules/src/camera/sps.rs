//! What an MP4 file must say of a sequence parameter set (H.264 §7.3.2.1, H.265 §7.3.2.2).
//! Not `mp4-atom`: it reads no parameter sets.

use super::nal::{header_bytes, unescaped};
use crate::video::UnitCodec;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SequenceFormat {
    pub(super) width: u16,
    pub(super) height: u16,
    /// Profile, constraints and level: 3 bytes for H.264, 12 for H.265.
    pub(super) profile: Vec<u8>,
    pub(super) chroma: u8,
    /// Bits of a sample beyond eight.
    pub(super) extra_depth: u8,
}

struct BitReader {
    bytes: Vec<u8>,
    at: usize,
}

impl BitReader {
    fn new(escaped: &[u8]) -> Self {
        Self { bytes: unescaped(escaped), at: 0 }
    }

    fn bits(&mut self, count: u32) -> Option<u32> {
        (0..count).try_fold(0, |number, _| {
            let bit = (self.bytes.get(self.at / 8)? >> (7 - self.at % 8)) & 1;
            self.at += 1;
            Some((number << 1) | u32::from(bit))
        })
    }

    fn flag(&mut self) -> Option<bool> {
        Some(self.bits(1)? == 1)
    }

    fn whole_bytes(&mut self, count: usize) -> Option<Vec<u8>> {
        (0..count).map(|_| u8::try_from(self.bits(8)?).ok()).collect()
    }

    /// An Exp-Golomb code.
    fn number(&mut self) -> Option<u64> {
        let mut zeros = 0;
        while !self.flag()? {
            zeros = Some(zeros + 1).filter(|zeros| *zeros < 32)?;
        }
        Some((1_u64 << zeros) - 1 + u64::from(self.bits(zeros)?))
    }

    fn skip_numbers(&mut self, count: u64) -> Option<()> {
        (0..count).try_for_each(|_| self.number().map(drop))
    }

    fn skip_scaling_list(&mut self, size: usize) -> Option<()> {
        let mut scale = 8_u64;
        for _ in 0..size {
            let code = self.number()?;
            let step = code.div_ceil(2) % 256;
            scale = (scale + if code % 2 == 1 { step } else { 256 - step }) % 256;
            if scale == 0 {
                break;
            }
        }
        Some(())
    }

    fn chroma(&mut self) -> Option<u8> {
        let chroma = u8::try_from(self.number()?).ok().filter(|chroma| *chroma <= 3)?;
        self.bits(u32::from(chroma == 3))?;
        Some(chroma)
    }

    /// The size that is left within the cropping window. `lines`: 2 for fields, else 1.
    fn cropped(&mut self, size: (u64, u64), chroma: u8, lines: u64) -> Option<(u16, u16)> {
        let (mut across, mut down) = (0, 0);
        if self.flag()? {
            across =
                (self.number()? + self.number()?) * if matches!(chroma, 1 | 2) { 2 } else { 1 };
            down = (self.number()? + self.number()?) * if chroma == 1 { 2 } else { 1 } * lines;
        }
        let left = |all: u64, cut| u16::try_from(all.checked_sub(cut)?).ok();
        Some((left(size.0, across)?, left(size.1, down)?))
    }
}

/// A picture parameter set begins with its id, in both codecs.
pub(super) fn pps_id(codec: UnitCodec, pps: &[u8]) -> Option<u64> {
    BitReader::new(pps.get(header_bytes(codec)..)?).number()
}

impl SequenceFormat {
    pub(super) fn read(codec: UnitCodec, sps: &[u8]) -> Option<Self> {
        let bits = &mut BitReader::new(sps.get(header_bytes(codec)..)?);
        if codec == UnitCodec::H265 { Self::h265(bits) } else { Self::h264(bits) }
    }

    fn h264(bits: &mut BitReader) -> Option<Self> {
        let profile = bits.whole_bytes(3)?;
        bits.skip_numbers(1)?;
        let (mut chroma, mut extra_depth) = (1, 0);
        if !matches!(profile.first(), Some(66 | 77 | 88)) {
            chroma = bits.chroma()?;
            extra_depth = u8::try_from(bits.number()?).ok()?;
            bits.skip_numbers(1)?;
            bits.flag()?;
            let lists = if chroma == 3 { 12 } else { 8 };
            for list in 0..if bits.flag()? { lists } else { 0 } {
                if bits.flag()? {
                    bits.skip_scaling_list(if list < 6 { 16 } else { 64 })?;
                }
            }
        }
        bits.skip_numbers(1)?;
        match bits.number()? {
            0 => bits.skip_numbers(1)?,
            1 => {
                bits.flag()?;
                bits.skip_numbers(2)?;
                let cycle = bits.number()?;
                bits.skip_numbers(cycle)?;
            }
            _ => {}
        }
        bits.skip_numbers(1)?;
        bits.flag()?;
        let (across, down) = (bits.number()? + 1, bits.number()? + 1);
        let lines = if bits.flag()? { 1 } else { 2 };
        bits.bits(if lines == 2 { 2 } else { 1 })?;
        let (width, height) = bits.cropped((across * 16, down * 16 * lines), chroma, lines)?;
        Some(Self { width, height, profile, chroma, extra_depth })
    }

    fn h265(bits: &mut BitReader) -> Option<Self> {
        let sub_layers = (bits.bits(8)? >> 1) & 7;
        let profile = bits.whole_bytes(12)?;
        let present = bits.bits(if sub_layers > 0 { 16 } else { 0 })?;
        for layer in 0..sub_layers {
            let flags = present >> (14 - 2 * layer);
            bits.whole_bytes(11 * usize::from(flags & 2 != 0) + usize::from(flags & 1 != 0))?;
        }
        bits.skip_numbers(1)?;
        let chroma = bits.chroma()?;
        let size = (bits.number()?, bits.number()?);
        let (width, height) = bits.cropped(size, chroma, 1)?;
        let extra_depth = u8::try_from(bits.number()?).ok()?;
        Some(Self { width, height, profile, chroma, extra_depth })
    }
}
