//! What a node and its video workers send each other over pipes. A frame is a head of 24 bytes and
//! a body. Numbers are big-endian:
//!
//! ```text
//! W · c · version 2 · kind · flags or track · 3 zeros · length u32 · id u32 · time u64 (ns)
//! ```
//!
//! A head that is not ours, or whose length no frame can have, is refused before memory is taken.

use std::io::{self, Read};

use serde::{Deserialize, Serialize};

use super::format::SourceFormat;
use crate::video::{UNIT_MAX, UnitCodec, UnitKind, unit_code, unit_of_code};

pub const PIPE_HEAD_BYTES: usize = 24;
/// The longest FLV tag: a unit with its lengths and headers.
pub const PACKET_MAX: usize = UNIT_MAX + (64 << 10);
const MESSAGE_MAX: usize = 128 << 10;
const PACKET: u8 = 32;
const MESSAGE: u8 = 33;
const PING: u8 = 34;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PipeKind {
    Unit {
        kind: UnitKind,
        codec: UnitCodec,
        is_reordered: bool,
    },
    /// As a source sent it.
    Packet {
        track: u8,
    },
    /// JSON.
    Message,
    /// A worker sends each one back, which shows that it reads and writes.
    Ping,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PipeHead {
    pub kind: PipeKind,
    /// The source or the conversion that it belongs to.
    pub id: u32,
    pub at_ns: u64,
}

/// A message to the worker that unpacks. It answers with an `UnpackReport`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UnpackOrder {
    Open(SourceFormat),
    /// Packets were left out before the next one.
    Gap,
    Close,
}

/// What a converter makes of the units that it is given.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ConversionTarget {
    /// H.264, constrained baseline, at most that high and never enlarged.
    Video {
        height: u16,
        kbit_s: u32,
        fps: u8,
    },
    /// A JPEG of at most that many bytes, now and then.
    Still {
        height: u16,
        every_ms: u32,
        most_bytes: u32,
    },
    Opus,
    /// H.264 of the same size, turned clockwise by one to three quarters.
    Turned {
        quarters: u8,
    },
}

/// A message to a converter. It answers with a string when it ends or cannot go on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ConvertOrder {
    /// Begins anew. So many past units follow at once; those before the head's time are only
    /// decoded. What is made carries the head's id.
    Begin {
        target: ConversionTarget,
        backlog: u32,
        /// They are all that comes, and none of them is too late.
        is_batch: bool,
    },
    BitRate {
        kbit_s: u32,
    },
    /// A key frame or a still as soon as can be.
    Key,
    /// No more units come. What is left is made, and the answer is an empty string.
    End,
}

/// The first line to a media worker that is to convert.
pub const CONVERT_OPENING: &[u8] = b"convert\n";
/// The first line to a media worker that is to take a recording apart.
pub const DEMUX_OPENING: &[u8] = b"demux\n";

impl PipeHead {
    pub const PING: Self = Self { kind: PipeKind::Ping, id: 0, at_ns: 0 };

    /// The whole frame.
    pub fn with(self, body: &[u8]) -> Vec<u8> {
        let mut frame = Vec::with_capacity(PIPE_HEAD_BYTES + body.len());
        self.append_with(body, &mut frame);
        frame
    }

    /// Puts the whole frame behind others.
    pub fn append_with(self, body: &[u8], frames: &mut Vec<u8>) {
        let (code, flags) = match self.kind {
            PipeKind::Unit { kind, codec, is_reordered } => {
                (unit_code(kind, codec), u8::from(is_reordered))
            }
            PipeKind::Packet { track } => (PACKET, track),
            PipeKind::Message => (MESSAGE, 0),
            PipeKind::Ping => (PING, 0),
        };
        frames.extend([b'W', b'c', 2, code, flags, 0, 0, 0]);
        frames.extend((body.len() as u32).to_be_bytes());
        frames.extend(self.id.to_be_bytes());
        frames.extend(self.at_ns.to_be_bytes());
        frames.extend_from_slice(body);
    }

    /// With the length of its body.
    ///
    /// # Errors
    /// When it is no head of ours.
    pub fn parse(bytes: &[u8; PIPE_HEAD_BYTES]) -> io::Result<(Self, usize)> {
        let foreign = || io::Error::new(io::ErrorKind::InvalidData, "no frame of ours");
        let [b'W', b'c', 2, code, flags, 0, 0, 0, a, b, c, d, e, f, g, h, time @ ..] = *bytes
        else {
            return Err(foreign());
        };
        let (kind, most) = match code {
            PACKET => (PipeKind::Packet { track: flags }, PACKET_MAX),
            MESSAGE => (PipeKind::Message, MESSAGE_MAX),
            PING => (PipeKind::Ping, 0),
            _ => {
                let (kind, codec) = unit_of_code(code).ok_or_else(foreign)?;
                (PipeKind::Unit { kind, codec, is_reordered: flags == 1 }, UNIT_MAX)
            }
        };
        let length = u32::from_be_bytes([a, b, c, d]) as usize;
        let (id, at_ns) = (u32::from_be_bytes([e, f, g, h]), u64::from_be_bytes(time));
        if length <= most { Ok((Self { kind, id, at_ns }, length)) } else { Err(foreign()) }
    }

    /// The next frame. `None`: the pipe is closed.
    ///
    /// # Errors
    /// When the pipe breaks, or carries anything else.
    pub fn read(input: &mut impl Read) -> io::Result<Option<(Self, Vec<u8>)>> {
        let mut head = [0; PIPE_HEAD_BYTES];
        match input.read_exact(&mut head) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
            read => read?,
        }
        let (head, length) = Self::parse(&head)?;
        let mut body = vec![0; length];
        input.read_exact(&mut body)?;
        Ok(Some((head, body)))
    }
}
