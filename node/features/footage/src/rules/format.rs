//! What the blocks of a part hold: a row of entries. Each has a code, flags, a time in ms from the
//! part's start and a length, of 1, 1, 4 and 4 bytes and big-endian, and then a frame as it came.
//! The first block holds the heading. Every key frame begins a block, whose time is odd.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use weir_consensus::blob::BLOCK_MAX_BYTES;
use weir_media_rules::video::{UNIT_MAX, UnitCodec, UnitKind, unit_code, unit_of_code};
use weir_model::codec;
use weir_model::id::CameraId;

const HEAD_BYTES: usize = 10;
const HEADING_CODE: u8 = 0;
const REORDERED: u8 = 1;
const FOLLOWS_LOSS: u8 = 2;
/// The next entry has more of this frame.
const CONTINUED: u8 = 4;

/// One picture, or one packet of sound. Pictures come in decoding order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame {
    pub kind: UnitKind,
    pub codec: UnitCodec,
    /// When it is shown. Each use says by which clock.
    pub at_ms: i64,
    /// Its stream has B-frames.
    pub is_reordered: bool,
    /// The source gave pictures before it that the recorder was too slow for.
    pub follows_loss: bool,
    pub bytes: Bytes,
}

/// What a part says of itself, so that it can be taken up after a crash.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartHeading {
    pub source: CameraId,
    /// It was delivered after its time.
    pub is_late: bool,
}

weir_model::stored! {
    PartHeading, 150, 256, "heading of footage";
}

/// A block to be written. It shares the bytes of its frames.
#[derive(Debug, Default)]
pub struct FrameBlock {
    pub time: u32,
    pub bytes: usize,
    entries: Vec<([u8; HEAD_BYTES], Bytes)>,
}

impl FrameBlock {
    pub fn heading(heading: &PartHeading) -> Self {
        let mut block = Self::default();
        block.push(HEADING_CODE, 0, 0, codec::encode(heading).unwrap_or_default().into());
        block
    }

    fn push(&mut self, code: u8, flags: u8, at_ms: i32, body: Bytes) {
        let ([a, b, c, d], [e, f, g, h]) = (at_ms.to_be_bytes(), (body.len() as u32).to_be_bytes());
        self.bytes += HEAD_BYTES + body.len();
        self.entries.push(([code, flags, a, b, c, d, e, f, g, h], body));
    }

    /// Its payload.
    pub fn pieces(&self) -> Vec<&[u8]> {
        self.entries.iter().flat_map(|(head, body)| [&head[..], &body[..]]).collect()
    }
}

/// The time of the key frame that begins a block with this time.
pub(crate) fn key_time(time: u32) -> Option<u32> {
    (time & 1 == 1).then_some(time & !1)
}

#[derive(Debug, Default)]
pub struct BlockPacker {
    key_ms: u32,
    blocks: Vec<FrameBlock>,
}

impl BlockPacker {
    /// The frame's time counts from the start of the part.
    pub fn push(&mut self, frame: &Frame) {
        let code = unit_code(frame.kind, frame.codec);
        let is_fit = code != HEADING_CODE && frame.bytes.len() <= UNIT_MAX;
        let Some(at_ms) = i32::try_from(frame.at_ms).ok().filter(|_| is_fit) else { return };
        let time = self.key_ms.max(u32::try_from(at_ms).unwrap_or(0) & !1);
        let flag = |is_set: bool, flag: u8| if is_set { flag } else { 0 };
        let flags = flag(frame.is_reordered, REORDERED) | flag(frame.follows_loss, FOLLOWS_LOSS);
        let (mut rest, mut is_key) = (frame.bytes.clone(), frame.kind == UnitKind::Key);
        if is_key {
            self.key_ms = time;
        }
        while !rest.is_empty() {
            let body = rest.split_to(rest.len().min(BLOCK_MAX_BYTES - HEAD_BYTES));
            let is_full =
                |block: &FrameBlock| block.bytes + HEAD_BYTES + body.len() > BLOCK_MAX_BYTES;
            if is_key || self.blocks.last().is_none_or(is_full) {
                let time = time | u32::from(std::mem::take(&mut is_key));
                self.blocks.push(FrameBlock { time, ..FrameBlock::default() });
            }
            if let Some(block) = self.blocks.last_mut() {
                block.push(code, flags | flag(!rest.is_empty(), CONTINUED), at_ms, body);
            }
        }
    }

    pub fn take(&mut self) -> Vec<FrameBlock> {
        std::mem::take(&mut self.blocks)
    }
}

/// Reads blocks in their order. It passes over codes that a later version writes.
#[derive(Debug, Default)]
pub struct FrameReader {
    pub heading: Option<PartHeading>,
    /// The beginning of a frame that goes on in the next block.
    begun: Vec<u8>,
}

impl FrameReader {
    /// The frames that end in this block. Their times count from the start of the part.
    pub fn read(&mut self, mut payload: Bytes) -> Vec<Frame> {
        let mut frames = Vec::new();
        while let Some(&[code, flags, a, b, c, d, e, f, g, h]) = payload.first_chunk() {
            let length = u32::from_be_bytes([e, f, g, h]) as usize;
            if length > payload.len() - HEAD_BYTES || self.begun.len() + length > UNIT_MAX {
                self.begun.clear();
                break;
            }
            let mut bytes = payload.split_to(HEAD_BYTES + length).slice(HEAD_BYTES..);
            if flags & CONTINUED != 0 || !self.begun.is_empty() {
                self.begun.extend_from_slice(&bytes);
                if flags & CONTINUED != 0 {
                    continue;
                }
                bytes = std::mem::take(&mut self.begun).into();
            }
            if code == HEADING_CODE {
                self.heading = codec::decode(&bytes).ok();
            } else if let Some((kind, codec)) = unit_of_code(code) {
                let (is_reordered, follows_loss) =
                    (flags & REORDERED != 0, flags & FOLLOWS_LOSS != 0);
                let at_ms = i32::from_be_bytes([a, b, c, d]).into();
                frames.push(Frame { kind, codec, at_ms, is_reordered, follows_loss, bytes });
            }
        }
        frames
    }
}
