//! Frames into an MPEG program stream (ISO/IEC 13818-1 §2.5), and that into RTP.

use crc::{CRC_32_MPEG_2, Crc};
use weir_media_rules::video::{UNIT_MAX, UnitCodec};

const CHECKSUM: Crc<u32> = Crc::<u32>::new(&CRC_32_MPEG_2);
const VIDEO: u8 = 0xe0;
const SOUND: u8 = 0xc0;
/// In units of 50 bytes a second: 50 Mbit/s, a bound that no camera reaches.
const MUX_RATE: u32 = 125_000;
/// What a length of 16 bits leaves beside the longest header that we write.
const PES_PAYLOAD_MAX: usize = 0xffff - 13;
/// Sound without a picture repeats the stream map once a second.
const MAP_TICKS: u64 = 90_000;
/// With its headers, a packet fits into an Ethernet frame.
pub const RTP_PAYLOAD_MAX: usize = 1_400;

/// The stream's id and its type in the map.
fn stream_of(codec: UnitCodec) -> Option<(u8, u8)> {
    match codec {
        UnitCodec::H264 => Some((VIDEO, 0x1b)),
        UnitCodec::H265 => Some((VIDEO, 0x24)),
        UnitCodec::Aac => Some((SOUND, 0x0f)),
        UnitCodec::Alaw => Some((SOUND, 0x90)),
        UnitCodec::Mulaw => Some((SOUND, 0x91)),
        _ => None,
    }
}

#[derive(Debug, Clone)]
pub struct PsMuxer {
    streams: Vec<(u8, u8)>,
    /// When the last stream map was written.
    mapped_at: Option<u64>,
    /// The map's, in five bits.
    version: u8,
}

/// A frame's times at 90 kHz. They differ only in a stream with B-frames.
#[derive(Debug, Clone, Copy)]
pub struct FrameTicks {
    pub decoded: u64,
    pub shown: u64,
}

impl From<u64> for FrameTicks {
    fn from(ticks: u64) -> Self {
        Self { decoded: ticks, shown: ticks }
    }
}

impl PsMuxer {
    /// At most one codec of picture and one of sound. `None` if PS cannot carry these.
    pub fn new(codecs: &[UnitCodec]) -> Option<Self> {
        let streams = codecs.iter().copied().map(stream_of).collect::<Option<Vec<_>>>()?;
        let is_valid = match streams.as_slice() {
            [_] => true,
            [first, second] => first.0 != second.0,
            _ => false,
        };
        is_valid.then_some(Self { streams, mapped_at: None, version: 0 })
    }

    /// Goes on with the stream of `earlier`. Receivers read a map again only if its version is new.
    #[must_use]
    pub fn following(self, earlier: &Self) -> Self {
        Self { version: (earlier.version + 1) & 0x1f, ..self }
    }

    /// One frame as a pack. `None` for what is left out: all before the first key frame, other
    /// codecs, and frames that are empty or too long.
    pub fn pack(
        &mut self,
        codec: UnitCodec,
        is_key: bool,
        times: impl Into<FrameTicks>,
        frame: &[u8],
    ) -> Option<Vec<u8>> {
        let times = times.into();
        let ticks = times.decoded;
        let (id, _) = stream_of(codec).filter(|stream| self.streams.contains(stream))?;
        if frame.is_empty() || frame.len() > UNIT_MAX {
            return None;
        }
        let needs_map = if self.count(VIDEO) > 0 {
            is_key && id == VIDEO
        } else {
            self.mapped_at.is_none_or(|at| ticks.abs_diff(at) >= MAP_TICKS)
        };
        if !needs_map && self.mapped_at.is_none() {
            return None;
        }
        let mut out = Vec::with_capacity(frame.len() + 512);
        put_pack_header(&mut out, ticks);
        if needs_map {
            self.mapped_at = Some(ticks);
            self.put_system_header(&mut out);
            self.put_map(&mut out);
        }
        for (index, piece) in frame.chunks(PES_PAYLOAD_MAX).enumerate() {
            if index == 0 {
                put_packet(&mut out, id, &timed_header(times), piece);
            } else {
                // The byte of stuffing keeps header and payload from forming a start code.
                put_packet(&mut out, id, &[0x80, 0, 1, 0xff], piece);
            }
        }
        Some(out)
    }

    fn count(&self, id: u8) -> u8 {
        u8::from(self.streams.iter().any(|stream| stream.0 == id))
    }

    fn put_system_header(&self, out: &mut Vec<u8>) {
        let [_, high, middle, low] = ((MUX_RATE << 1) | 0x80_0001).to_be_bytes();
        let head = [high, middle, low, self.count(SOUND) << 2, 0xe0 | self.count(VIDEO), 0x7f];
        // Buffers of 2 MiB for the picture and of 4 KiB for sound.
        let buffers = self.streams.iter().flat_map(|&(id, _)| match id {
            VIDEO => [id, 0xe8, 0],
            _ => [id, 0xc0, 32],
        });
        put_packet(out, 0xbb, &head, &buffers.collect::<Vec<u8>>());
    }

    fn put_map(&self, out: &mut Vec<u8>) {
        let (start, listed) = (out.len(), 4 * self.streams.len() as u8);
        out.extend([0, 0, 1, 0xbc, 0, listed + 10, 0xe0 | self.version, 0xff, 0, 0, 0, listed]);
        out.extend(self.streams.iter().flat_map(|&(id, kind)| [kind, id, 0, 0]));
        let checksum = CHECKSUM.checksum(&out[start..]);
        out.extend(checksum.to_be_bytes());
    }
}

/// The 33 bits of a time as fields of 3, 15 and 15, each followed by a marker: 36 bits.
fn marked_time(ticks: u64) -> u64 {
    let (high, middle, low) = ((ticks >> 30) & 7, (ticks >> 15) & 0x7fff, ticks & 0x7fff);
    (high << 33) | (middle << 17) | (low << 1) | 0x1_0001_0001
}

fn put_pack_header(out: &mut Vec<u8>, ticks: u64) {
    out.extend([0, 0, 1, 0xba]);
    let reference: u64 = (1 << 46) | (marked_time(ticks) << 10) | 1;
    out.extend_from_slice(&reference.to_be_bytes()[2..]);
    out.extend(((MUX_RATE << 10) | 0x3f8).to_be_bytes());
}

fn timed_header(FrameTicks { decoded, shown }: FrameTicks) -> Vec<u8> {
    if decoded == shown {
        return (marked_time(shown) | 0x8480_0520_0000_0000).to_be_bytes().to_vec();
    }
    let head = (marked_time(shown) | 0x84c0_0a30_0000_0000).to_be_bytes();
    [&head[..], &(marked_time(decoded) | 0x10_0000_0000).to_be_bytes()[3..]].concat()
}

fn put_packet(out: &mut Vec<u8>, id: u8, head: &[u8], payload: &[u8]) {
    out.extend([0, 0, 1, id]);
    out.extend(((head.len() + payload.len()) as u16).to_be_bytes());
    out.extend_from_slice(head);
    out.extend_from_slice(payload);
}

/// Numbers the packets of one stream.
#[derive(Debug, Clone)]
pub struct GbRtpPacker {
    pub payload_type: u8,
    pub ssrc: u32,
    /// That of the next packet.
    pub sequence: u16,
    /// Each packet comes behind its length (RFC 4571).
    pub is_tcp: bool,
}

impl GbRtpPacker {
    /// The packets of one pack. The last is marked.
    pub fn program(&mut self, ticks: u64, pack: &[u8]) -> Vec<Vec<u8>> {
        let count = pack.len().div_ceil(RTP_PAYLOAD_MAX);
        let pieces = pack.chunks(RTP_PAYLOAD_MAX).enumerate();
        pieces.map(|(index, piece)| self.packet(ticks, index + 1 == count, piece)).collect()
    }

    /// Bare G.711 for talk-back, `length` samples a packet: makers differ in what they play.
    /// `ticks` is the time of the first sample at 8 kHz.
    pub fn g711(&mut self, ticks: u64, samples: &[u8], length: usize) -> Vec<Vec<u8>> {
        let length = length.clamp(1, RTP_PAYLOAD_MAX);
        let at = |index: usize| ticks.wrapping_add((index * length) as u64);
        let pieces = samples.chunks(length).enumerate();
        pieces.map(|(index, piece)| self.packet(at(index), false, piece)).collect()
    }

    fn packet(&mut self, ticks: u64, is_marked: bool, payload: &[u8]) -> Vec<u8> {
        let mut out = Vec::with_capacity(14 + payload.len());
        if self.is_tcp {
            out.extend((12 + payload.len() as u16).to_be_bytes());
        }
        out.extend([0x80, (u8::from(is_marked) << 7) | (self.payload_type & 0x7f)]);
        out.extend(self.sequence.to_be_bytes());
        out.extend((ticks as u32).to_be_bytes());
        out.extend(self.ssrc.to_be_bytes());
        out.extend_from_slice(payload);
        self.sequence = self.sequence.wrapping_add(1);
        out
    }
}
