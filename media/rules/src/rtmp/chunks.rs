//! RTMP's chunk stream (RTMP specification §5.3): messages cut into interleaved pieces.

use std::collections::BTreeMap;

/// Until the other side sets another. Ours stays so.
const CHUNK_BYTES: usize = 128;
const CHUNK_STREAMS_MAX: usize = 32;
/// In place of a time: four more bytes hold it.
const EXTENDED: u32 = 0xff_ffff;

/// Why a connection is ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RtmpFailure {
    #[error("it does not speak plain RTMP")]
    Garbled,
    #[error("a message is too long")]
    TooLong,
    #[error("it wants to play")]
    Plays,
    #[error("it has stopped publishing")]
    Ended,
}

#[derive(Debug, Clone, Default)]
pub(super) struct RtmpMessage {
    pub(super) kind: u8,
    pub(super) at_ms: u32,
    pub(super) body: Vec<u8>,
}

/// What later chunks of a stream leave out.
#[derive(Debug, Clone, Copy, Default)]
struct ChunkHeader {
    kind: u8,
    length: usize,
    at_ms: u32,
    /// The time field as it was last written.
    field: u32,
    is_extended: bool,
}

#[derive(Debug)]
pub(super) struct ChunkReader {
    pub(super) chunk_bytes: usize,
    /// The longest message. Unfinished ones may hold twice as much together.
    pub(super) message_max: usize,
    streams: BTreeMap<u32, (ChunkHeader, Vec<u8>)>,
}

fn number(rest: &mut &[u8], width: usize) -> Option<u32> {
    Some(rest.split_off(..width)?.iter().fold(0, |number, byte| (number << 8) | u32::from(*byte)))
}

impl ChunkReader {
    pub(super) fn new(message_max: usize) -> Self {
        Self { chunk_bytes: CHUNK_BYTES, message_max, streams: BTreeMap::new() }
    }

    pub(super) fn abort(&mut self, stream: u32) {
        self.streams.entry(stream).and_modify(|(_, body)| body.clear());
    }

    /// Takes chunks off the front until a message is whole. `None`: more must come first.
    pub(super) fn next(&mut self, bytes: &mut &[u8]) -> Result<Option<RtmpMessage>, RtmpFailure> {
        loop {
            let mut rest = *bytes;
            let Some((id, header, had)) = self.header(&mut rest) else { return Ok(None) };
            let held: usize = self.streams.values().map(|(_, body)| body.len()).sum();
            if header.length > self.message_max || held > 2 * self.message_max {
                return Err(RtmpFailure::TooLong);
            }
            if self.streams.len() > CHUNK_STREAMS_MAX {
                return Err(RtmpFailure::Garbled);
            }
            let length = header.length.saturating_sub(had).min(self.chunk_bytes);
            let Some(piece) = rest.split_off(..length) else { return Ok(None) };
            *bytes = rest;
            let (last, body) = self.streams.entry(id).or_default();
            *last = header;
            body.truncate(had);
            body.extend_from_slice(piece);
            if body.len() >= header.length {
                let (ChunkHeader { kind, at_ms, .. }, body) = (header, std::mem::take(body));
                return Ok(Some(RtmpMessage { kind, at_ms, body }));
            }
        }
    }

    /// The chunk stream's id, its header now, and how much of its message has come before.
    fn header(&self, rest: &mut &[u8]) -> Option<(u32, ChunkHeader, usize)> {
        let first = number(rest, 1)?;
        let id = match first & 0x3f {
            0 => 64 + number(rest, 1)?,
            1 => 64 + number(rest, 1)? + 256 * number(rest, 1)?,
            id => id,
        };
        let known = self.streams.get(&id).map(|(header, body)| (*header, body.len()));
        let ((mut header, had), form) = (known.unwrap_or_default(), first >> 6);
        if form <= 2 {
            header.field = number(rest, 3)?;
            header.is_extended = header.field == EXTENDED;
        }
        if form <= 1 {
            header.length = number(rest, 3)? as usize;
            header.kind = number(rest, 1)? as u8;
        }
        if form == 0 {
            number(rest, 4)?;
        }
        // Older encoders do not repeat the extended time in the chunks that continue a message.
        if header.is_extended
            && (form <= 2 || had == 0 || number(&mut { *rest }, 4)? == header.field)
        {
            header.field = number(rest, 4)?;
        }
        let had = if form <= 1 { 0 } else { had };
        if had == 0 {
            let base_ms = if form == 0 { 0 } else { header.at_ms };
            header.at_ms = base_ms.wrapping_add(header.field);
        }
        Some((id, header, had))
    }
}

/// One message, at time 0.
pub(super) fn write(chunk_stream: u8, kind: u8, stream: u32, body: &[u8], out: &mut Vec<u8>) {
    let [_, length @ ..] = (body.len() as u32).to_be_bytes();
    out.extend([chunk_stream, 0, 0, 0]);
    out.extend(length);
    out.push(kind);
    out.extend(stream.to_le_bytes());
    for (nth, piece) in body.chunks(CHUNK_BYTES).enumerate() {
        out.extend((nth > 0).then_some(0xc0 | chunk_stream));
        out.extend_from_slice(piece);
    }
}
