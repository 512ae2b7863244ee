//! Frames of VP8 from the payloads of RTP (RFC 7741). Packets come in order, and a missing one is
//! reported from outside.

use super::assembler::Assembler;
use super::clock::SourceTime;
use crate::video::{UNIT_MAX, UnitCodec, UnitKind};

/// Bits of the descriptor's first byte (§4.2).
const EXTENDED: u8 = 0x80;
const START: u8 = 0x10;
const PARTITION: u8 = 0x07;
/// Bits of its extension, each of which announces a field. The last two share one.
const PICTURE_ID: u8 = 0x80;
const BASE_LAYER_INDEX: u8 = 0x40;
const LAYER_OR_KEY_INDEX: u8 = 0x30;
/// In the first byte of a picture id: a second follows.
const LONG_PICTURE_ID: u8 = 0x80;

/// Whether a payload begins a frame, and what follows its descriptor.
fn piece(mut payload: &[u8]) -> Option<(bool, &[u8])> {
    let first = *payload.split_off_first()?;
    let fields = if first & EXTENDED == 0 { 0 } else { *payload.split_off_first()? };
    if fields & PICTURE_ID != 0 && *payload.split_off_first()? & LONG_PICTURE_ID != 0 {
        payload.split_off_first()?;
    }
    for field in [BASE_LAYER_INDEX, LAYER_OR_KEY_INDEX] {
        if fields & field != 0 {
            payload.split_off_first()?;
        }
    }
    Some((first & (START | PARTITION) == START, payload))
}

/// By its tag, and a key frame's start code and size (RFC 6386 §9.1). `None`: it is no frame.
fn frame_kind(frame: &[u8]) -> Option<UnitKind> {
    match frame {
        [tag, _, _, ..] if tag & 1 == 1 => Some(UnitKind::Delta),
        [_, _, _, 0x9d, 0x01, 0x2a, _, _, _, _, ..] => Some(UnitKind::Key),
        _ => None,
    }
}

#[derive(Debug, Default)]
pub(super) struct Vp8Reader {
    /// The frame that is being collected, after its time.
    open: Option<(u32, Vec<u8>)>,
}

impl Vp8Reader {
    pub(super) fn lose(&mut self) {
        self.open = None;
    }

    /// `is_last`: the packet has the marker, which ends every frame (§4.1).
    pub(super) fn take(
        &mut self,
        time: SourceTime,
        is_last: bool,
        payload: &[u8],
        into: &mut Assembler,
    ) {
        let before = self.open.take();
        let Some((begins, piece)) = piece(payload) else { return into.lose() };
        if begins && before.is_some() {
            into.lose();
        }
        let mut frame = match before {
            _ if begins => Vec::new(),
            Some((ticks, frame)) if ticks == time.ticks => frame,
            _ => return into.lose(),
        };
        // What is too long stays too long, and is reported when it ends.
        if frame.len() <= UNIT_MAX {
            frame.extend_from_slice(piece);
        }
        if !is_last {
            self.open = Some((time.ticks, frame));
        } else if let Some(kind) = frame_kind(&frame) {
            into.frame(kind, UnitCodec::Vp8, time, frame);
        } else {
            into.lose();
        }
    }
}
