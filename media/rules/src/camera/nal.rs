//! NAL units of H.264 and H.265: where they are in a byte stream, and what each is for.

use crate::video::UnitCodec;

/// H.264's NAL unit of supplemental information, and one kind of message in it.
const SEI: u8 = 6;
const RECOVERY_POINT: usize = 6;

/// By ITU-T H.264 table 7-1 and H.265 table 7-1.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NalRole {
    Vps,
    Sps,
    Pps,
    KeySlice,
    Slice,
    /// Supplemental information and the like, which is passed on.
    Other,
    /// Delimiters, filler, and types that RTP would take for its own.
    Unwanted,
}

impl NalRole {
    pub fn of(codec: UnitCodec, nal: &[u8]) -> Self {
        match (codec, nal) {
            (UnitCodec::H264, [head, ..]) => match head & 0x1f {
                1..=4 => Self::Slice,
                5 => Self::KeySlice,
                7 => Self::Sps,
                8 => Self::Pps,
                0 | 9 | 12 | 24.. => Self::Unwanted,
                _ => Self::Other,
            },
            (UnitCodec::H265, [head, _, ..]) => match (head >> 1) & 0x3f {
                0..=9 => Self::Slice,
                16..=21 => Self::KeySlice,
                32 => Self::Vps,
                33 => Self::Sps,
                34 => Self::Pps,
                35 | 38 | 48.. => Self::Unwanted,
                _ => Self::Other,
            },
            _ => Self::Unwanted,
        }
    }

    pub fn is_parameter_set(self) -> bool {
        matches!(self, Self::Vps | Self::Sps | Self::Pps)
    }

    pub fn is_slice(self) -> bool {
        matches!(self, Self::KeySlice | Self::Slice)
    }
}

/// Whether it is supplemental information, which no picture needs. Browsers get none, because
/// Chromium and Firefox freeze at that of DJI's drones.
pub fn is_supplemental(codec: UnitCodec, nal: &[u8]) -> bool {
    match (codec, nal) {
        (UnitCodec::H264, [head, ..]) => head & 0x1f == SEI,
        (UnitCodec::H265, [head, ..]) => matches!((head >> 1) & 0x3f, 39 | 40),
        _ => false,
    }
}

/// How a decoder can begin with a key frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeyStart {
    /// An IDR picture, or any key frame of H.265. Chromium begins with nothing else.
    Clean,
    /// A whole picture that is no IDR picture.
    Intra,
    /// The frames that follow make the picture whole, strip by strip.
    Gradual,
}

impl KeyStart {
    pub fn of(codec: UnitCodec, key_frame: &[u8]) -> Self {
        if codec != UnitCodec::H264 {
            return Self::Clean;
        }
        match nals(key_frame).into_iter().find(|nal| NalRole::of(codec, nal).is_slice()) {
            Some(slice) if NalRole::of(codec, slice) == NalRole::KeySlice => Self::Clean,
            Some(slice) if begins_intra_picture(slice) => Self::Intra,
            Some(_) => Self::Gradual,
            None => Self::Clean,
        }
    }
}

/// Macroblock 0 is the bit 1, and an I slice is 011 or 0001000 (H.264 §7.3.3, table 7-6).
pub(super) fn begins_intra_picture(slice: &[u8]) -> bool {
    matches!(slice.get(1), Some(0xb0..=0xbf | 0x88))
}

/// Whether a NAL unit of H.264 holds a recovery point (§D.1.8). DJI puts other messages before it.
pub(super) fn has_recovery_point(nal: &[u8]) -> bool {
    let Some((_, body)) = nal.split_first().filter(|(head, _)| *head & 0x1f == SEI) else {
        return false;
    };
    let body = unescaped(body);
    let mut rest = body.as_slice();
    while let Some((kind, length)) = take_sei_number(&mut rest).zip(take_sei_number(&mut rest)) {
        if rest.split_off(..length).is_none() {
            break;
        }
        if kind == RECOVERY_POINT {
            return true;
        }
    }
    false
}

/// It is the sum of its bytes, of which all but the last are 255 (§7.3.2.3.1).
fn take_sei_number(rest: &mut &[u8]) -> Option<usize> {
    let last = rest.iter().position(|byte| *byte != 0xff)?;
    Some(rest.split_off(..=last)?.iter().copied().map(usize::from).sum())
}

/// Without the bytes that prevent start codes.
pub(super) fn unescaped(escaped: &[u8]) -> Vec<u8> {
    let (mut bytes, mut zeros) = (Vec::new(), 0);
    for &byte in escaped {
        if zeros < 2 || byte != 3 {
            bytes.push(byte);
        }
        zeros = if byte == 0 { zeros + 1 } else { 0 };
    }
    bytes
}

/// The length of a NAL unit's header.
pub fn header_bytes(codec: UnitCodec) -> usize {
    if codec == UnitCodec::H265 { 2 } else { 1 }
}

/// The NAL units of an Annex B byte stream, without start codes.
pub fn nals(stream: &[u8]) -> Vec<&[u8]> {
    split(stream, None)
}

/// The same for bytes that begin within a NAL unit.
pub(super) fn glued_nals(bytes: &[u8]) -> Vec<&[u8]> {
    split(bytes, Some(0))
}

fn split(stream: &[u8], mut begin: Option<usize>) -> Vec<&[u8]> {
    let mut found = Vec::new();
    let mut at = 0;
    while let Some(window) = stream.get(at..at + 3) {
        match window {
            [0, 0, 1] => {
                found.extend(begin.and_then(|begin| stream.get(begin..at)));
                at += 3;
                begin = Some(at);
            }
            // No start code can overlap a byte above 1.
            [_, _, third] if *third > 1 => at += 3,
            _ => at += 1,
        }
    }
    found.extend(begin.and_then(|begin| stream.get(begin..)));
    found.into_iter().map(trimmed).filter(|nal| !nal.is_empty()).collect()
}

/// Zeros behind a unit belong to the next start code, or are padding.
fn trimmed(nal: &[u8]) -> &[u8] {
    let end = nal.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
    nal.get(..end).unwrap_or_default()
}

/// Takes one item off the front that has its length before it, in `width` bytes.
pub(super) fn take_prefixed<'a>(rest: &mut &'a [u8], width: usize) -> Option<&'a [u8]> {
    let (length, after) = rest.split_at_checked(width)?;
    let length = length.iter().fold(0, |length, byte| (length << 8) | usize::from(*byte));
    let (item, after) = after.split_at_checked(length)?;
    *rest = after;
    Some(item)
}
