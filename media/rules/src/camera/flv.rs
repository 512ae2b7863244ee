//! FLV tags, as RTMP carries them: H.264, H.265 as codec 12 (a Chinese convention) or by enhanced
//! RTMP, AAC, G.711 and Opus. Only the tags are believed, because DJI's metadata misstates its
//! tracks; and their time, which there may run backwards, is made to go forward.

use super::assembler::{Assembler, UnpackReport};
use super::clock::SourceTime;
use super::nal::{nals, take_prefixed};
use super::sound::{AacConfig, OTHER_AAC};
use crate::video::UnitCodec;

pub const FLV_SOUND: u8 = 8;
pub const FLV_VIDEO: u8 = 9;
/// A longer step of a source's time is a jump of its clock.
const STEP_MAX_MS: u32 = 5_000;

/// A tag as the unpacker takes it.
pub fn flv_packet(at_ms: u32, body: &[u8]) -> Vec<u8> {
    [&at_ms.to_be_bytes(), body].concat()
}

/// Whether a tag holds the configuration that its track's other tags need.
pub fn is_flv_config(track: u8, body: &[u8]) -> bool {
    let tag = if track == FLV_VIDEO { video_tag(body).ok().flatten() } else { sound_tag(body) };
    // DJI also sends empty ones.
    tag.is_some_and(|tag| tag.is_config && !tag.bytes.is_empty())
}

struct FlvTag<'a> {
    codec: UnitCodec,
    is_config: bool,
    /// How much later than its time a frame is shown.
    offset_ms: i32,
    bytes: &'a [u8],
}

/// `None`: it holds no picture. The error names a codec that is not supported.
fn video_tag(body: &[u8]) -> Result<Option<FlvTag<'_>>, String> {
    let (codec, packet_type, has_offset, rest) = match body {
        // A command, in either form.
        [first, ..] if (first >> 4) & 7 == 5 => return Ok(None),
        [first @ 0x80..=0xff, a, b, c, d, rest @ ..] if matches!(first & 15, 0 | 1 | 3) => {
            let codec = match &[*a, *b, *c, *d] {
                b"avc1" => UnitCodec::H264,
                b"hvc1" => UnitCodec::H265,
                other => return Err(other.escape_ascii().to_string()),
            };
            (codec, u8::from(first & 15 != 0), first & 15 == 1, rest)
        }
        [first @ 0..=0x7f, packet_type, rest @ ..] => match first & 15 {
            7 => (UnitCodec::H264, *packet_type, true, rest),
            12 => (UnitCodec::H265, *packet_type, true, rest),
            other => return Err(format!("FLV {other}")),
        },
        _ => return Ok(None),
    };
    let (offset_ms, bytes) = match rest {
        _ if !has_offset => (0, rest),
        [a, b, c, bytes @ ..] => (i32::from_be_bytes([*a, *b, *c, 0]) >> 8, bytes),
        _ => return Ok(None),
    };
    Ok((packet_type <= 1).then_some(FlvTag {
        codec,
        is_config: packet_type == 0,
        offset_ms,
        bytes,
    }))
}

/// `None`: it holds no sound that is supported. The picture goes on without.
fn sound_tag(body: &[u8]) -> Option<FlvTag<'_>> {
    let (codec, is_config, bytes) = match body {
        [0x70..=0x7f, bytes @ ..] => (UnitCodec::Alaw, false, bytes),
        [0x80..=0x8f, bytes @ ..] => (UnitCodec::Mulaw, false, bytes),
        [0xa0..=0xaf, kind @ (0 | 1), bytes @ ..] => (UnitCodec::Aac, *kind == 0, bytes),
        [kind @ (0x90 | 0x91), b'm', b'p', b'4', b'a', bytes @ ..] => {
            (UnitCodec::Aac, *kind == 0x90, bytes)
        }
        [0x91, b'O', b'p', b'u', b's', bytes @ ..] => (UnitCodec::Opus, false, bytes),
        _ => return None,
    };
    Some(FlvTag { codec, is_config, offset_ms: 0, bytes })
}

/// The codec of a tag that [`sound_tag`] does not read, unless the tag holds no sound.
fn other_sound(body: &[u8]) -> Option<String> {
    let name = match *body {
        [0x00..=0x0f | 0x30..=0x3f, _, ..] => "PCM",
        [0x10..=0x1f, _, ..] => "ADPCM",
        [0x20..=0x2f | 0xe0..=0xef, _, ..] | [0x91, b'.', b'm', b'p', b'3', ..] => "MP3",
        [0x40..=0x6f, _, ..] => "Nellymoser",
        [0xb0..=0xbf, _, ..] => "Speex",
        [0x91, a, b, c, d, ..] => return Some([a, b, c, d].escape_ascii().to_string()),
        [first @ (0xc0..=0xdf | 0xf0..=0xff), _, ..] => return Some(format!("FLV {}", first >> 4)),
        _ => return None,
    };
    Some(name.to_owned())
}

/// The time of one track, going forward only.
#[derive(Debug, Default)]
struct SteadyTime {
    last_ms: Option<u32>,
    step_ms: u32,
    ticks: u32,
}

impl SteadyTime {
    fn at(&mut self, at_ms: u32) -> u32 {
        let step_ms = self.last_ms.replace(at_ms).map_or(0, |last| at_ms.wrapping_sub(last));
        if step_ms <= STEP_MAX_MS {
            self.step_ms = step_ms;
        }
        self.ticks = self.ticks.wrapping_add(self.step_ms);
        self.ticks
    }
}

#[derive(Debug, Default)]
pub(super) struct FlvReader {
    /// The width of the length before each NAL unit, once a configuration has told it.
    length_bytes: Option<usize>,
    aac: Option<AacConfig>,
    picture_time: SteadyTime,
    sound_time: SteadyTime,
}

impl FlvReader {
    pub(super) fn take(&mut self, track: u8, packet: &[u8], into: &mut Assembler) {
        let Some((at_ms, body)) = packet.split_first_chunk() else { return };
        let at_ms = u32::from_be_bytes(*at_ms);
        if track != FLV_VIDEO {
            return match sound_tag(body) {
                Some(tag) => self.sound(at_ms, &tag, into),
                None => other_sound(body).iter().for_each(|name| into.unknown_sound(name)),
            };
        }
        match video_tag(body) {
            Ok(Some(tag)) if tag.is_config => drop(self.configure(&tag, into)),
            Ok(Some(tag)) => self.picture(at_ms, &tag, into),
            Ok(None) => {}
            Err(codec) => into.report(UnpackReport::Unsupported(codec)),
        }
    }

    /// Reads a decoder configuration record (ISO/IEC 14496-15 §5.3.3.1, §8.3.3.1).
    fn configure(&mut self, tag: &FlvTag<'_>, into: &mut Assembler) -> Option<()> {
        let is_h264 = tag.codec == UnitCodec::H264;
        let (width, mut rest) = tag.bytes.get(if is_h264 { 4 } else { 21 }..)?.split_first()?;
        self.length_bytes = Some(usize::from(width & 3) + 1);
        let lists = if is_h264 { 2 } else { *rest.split_off_first()? };
        for _ in 0..lists {
            let count = match *rest.split_off(..if is_h264 { 1 } else { 3 })? {
                [count] => u16::from(count & 0x1f),
                [_, high, low] => u16::from_be_bytes([high, low]),
                _ => 0,
            };
            for _ in 0..count {
                into.nal(tag.codec, take_prefixed(&mut rest, 2)?);
            }
        }
        Some(())
    }

    fn picture(&mut self, at_ms: u32, tag: &FlvTag<'_>, into: &mut Assembler) {
        let (mut rest, mut found) = (tag.bytes, Vec::new());
        while let Some(nal) = take_prefixed(&mut rest, self.length_bytes.unwrap_or(4)) {
            found.push(nal);
        }
        if !rest.is_empty() {
            // Some encoders leave start codes in place of lengths.
            if !tag.bytes.starts_with(&[0, 0, 0, 1]) {
                return into.lose();
            }
            found = nals(tag.bytes);
        }
        found.into_iter().for_each(|nal| into.nal(tag.codec, nal));
        let ticks = self.picture_time.at(at_ms).wrapping_add_signed(tag.offset_ms);
        into.end_picture(SourceTime { ticks, rate: 1_000 });
    }

    fn sound(&mut self, at_ms: u32, tag: &FlvTag<'_>, into: &mut Assembler) {
        if tag.is_config {
            self.aac = AacConfig::read(tag.bytes).or(self.aac);
            return;
        }
        let time = SourceTime { ticks: self.sound_time.at(at_ms), rate: 1_000 };
        if tag.codec != UnitCodec::Aac {
            into.sound(tag.codec, time, tag.bytes);
        } else if let Some(frame) = self.aac.and_then(|config| config.adts(tag.bytes)) {
            into.sound(tag.codec, time, &frame);
        } else if self.aac.is_none() {
            into.unknown_sound(OTHER_AAC);
        }
    }
}
