//! Pieces of a stream, as cameras and viewers know them.

use serde::{Deserialize, Serialize};

/// Longest unit: twice the key frame of a 4K camera at a high bit rate.
pub const UNIT_MAX: usize = 2 << 20;
/// Longest unit that crosses a link in one block. Nodes before format level 3 take no longer one.
pub(super) const WHOLE_UNIT_MAX: usize = 400_000;

/// What one piece of a stream is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnitKind {
    /// Decodes by itself, and what follows builds on it.
    Key,
    /// Builds on what came before.
    Delta,
    /// A whole picture (JPEG).
    Still,
    /// One packet of sound. No picture depends on it.
    Sound,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum UnitCodec {
    /// Annex B, with the parameter sets before each key frame.
    H264,
    /// Annex B, with the parameter sets before each key frame.
    H265,
    Jpeg,
    Opus,
    /// G.711 at 8 kHz.
    Alaw,
    /// G.711 at 8 kHz.
    Mulaw,
    /// One ADTS frame.
    Aac,
    /// One frame (RFC 6386). Browsers in meetings send it, and mobiles without H.264.
    Vp8,
}

/// Kinds and codecs in the order of their codes, from 1. Nodes before level 3 know the first three.
const CODES: [(UnitKind, UnitCodec); 11] = [
    (UnitKind::Key, UnitCodec::H264),
    (UnitKind::Delta, UnitCodec::H264),
    (UnitKind::Still, UnitCodec::Jpeg),
    (UnitKind::Key, UnitCodec::H265),
    (UnitKind::Delta, UnitCodec::H265),
    (UnitKind::Sound, UnitCodec::Opus),
    (UnitKind::Sound, UnitCodec::Alaw),
    (UnitKind::Sound, UnitCodec::Mulaw),
    (UnitKind::Sound, UnitCodec::Aac),
    (UnitKind::Key, UnitCodec::Vp8),
    (UnitKind::Delta, UnitCodec::Vp8),
];

/// The byte that stands for both on links, in pipes and in footage; 0 for a pair that cannot be.
pub fn unit_code(kind: UnitKind, codec: UnitCodec) -> u8 {
    (1..).zip(CODES).find(|(_, pair)| *pair == (kind, codec)).map_or(0, |(code, _)| code)
}

pub fn unit_of_code(code: u8) -> Option<(UnitKind, UnitCodec)> {
    CODES.get(usize::from(code).checked_sub(1)?).copied()
}

/// One access unit, one still, or one packet of sound.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VideoUnit {
    pub kind: UnitKind,
    pub codec: UnitCodec,
    /// When it was taken, in milliseconds of the camera site's own clock; wraps.
    pub at_ms: u32,
    /// Its stream has B-frames: units come in decoding order, and their times go back and forth.
    pub is_reordered: bool,
    pub bytes: Vec<u8>,
}

impl VideoUnit {
    /// H.264, or JPEG for a still.
    pub fn picture(kind: UnitKind, at_ms: u32, bytes: Vec<u8>) -> Self {
        let codec = if kind == UnitKind::Still { UnitCodec::Jpeg } else { UnitCodec::H264 };
        Self { kind, codec, at_ms, is_reordered: false, bytes }
    }

    /// Whether nodes before format level 3 can show it, if it is not cut into pieces.
    pub fn is_for_every_node(&self) -> bool {
        matches!(self.codec, UnitCodec::H264 | UnitCodec::Jpeg) && !self.is_reordered
    }
}
