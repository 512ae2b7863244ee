//! An MPEG program stream (ISO/IEC 13818-1 §2.5), as recorders and GB/T 28181 devices put it into
//! RTP. Parameter sets or the stream map name the codecs. Private packets, such as Hikvision's
//! 0xBD, are skipped.

use super::assembler::{Assembler, UnpackReport};
use super::clock::SourceTime;
use super::nal::{nals, take_prefixed};
use super::sound::{AAC_FRAME_SAMPLES, take_adts};
use crate::video::{UNIT_MAX, UnitCodec};

const PACK: u8 = 0xba;
const STREAM_MAP: u8 = 0xbc;
const CLOCK_RATE: u32 = 90_000;
const G711_RATE: u32 = 8_000;
/// Parameter sets begin so early in a packet, behind a delimiter at most.
const SEARCHED_BYTES_MAX: usize = 32;

#[derive(Debug, Default)]
pub(super) struct ProgramStream {
    /// Less than one packet, whose length has 16 bits.
    unread: Vec<u8>,
    video: Option<UnitCodec>,
    /// The codec by the last parameter set, which counts before that of the map.
    seen_video: Option<UnitCodec>,
    /// The error is a stream type that is not understood.
    sound: Option<Result<UnitCodec, u8>>,
    /// The time of the last packet of G.711, and its samples.
    last_g711: Option<(u32, usize)>,
    /// The times of its G.711 count samples, as in RTP.
    counts_samples: bool,
    /// The frame that is being collected, and its time.
    frame: Vec<u8>,
    ticks: Option<u32>,
}

/// The length of the packet that begins here. `None`: more must come first.
fn packet_length(bytes: &[u8]) -> Option<usize> {
    match *bytes {
        [0, 0, 1, PACK, ..] => Some(14 + usize::from(bytes.get(13)? & 7)),
        [0, 0, 1, 0xbb..=0xff, ref rest @ ..] => {
            Some(6 + usize::from(u16::from_be_bytes(*rest.first_chunk()?)))
        }
        // After a loss the next packet is searched for.
        [_, _, _, _, ..] => Some(1),
        _ => None,
    }
}

/// The time and the payload of a PES packet, from the bytes behind its length.
fn timed_payload(body: &[u8]) -> Option<(Option<u32>, &[u8])> {
    let (flags, header, rest) = match body.split_first_chunk()? {
        // Devices built on gb28181-rs leave out the first byte, and add one behind both times.
        (&[flags @ 0xc0, 10], rest) => (flags, rest.get(..10)?, rest.get(11..)?),
        (&[_, flags], mut rest) => (flags, take_prefixed(&mut rest, 1)?, rest),
    };
    let ticks = header.first_chunk::<5>().filter(|_| flags & 0x80 != 0).map(|time| {
        let [a, b, c, d, e] = time.map(u32::from);
        ((a >> 1) << 30) | (b << 22) | ((c >> 1) << 15) | (d << 7) | (e >> 1)
    });
    Some((ticks, rest))
}

/// By ISO/IEC 13818-1 table 2-34 and GB/T 28181 annex C.
fn sound_name(stream_type: u8) -> String {
    let name = match stream_type {
        0x03 | 0x04 => "MP2/MP3",
        0x11 => "AAC LATM",
        0x92 => "G.722.1",
        0x93 => "G.723.1",
        0x96 => "G.726",
        0x99 => "G.729",
        0x9b => "SVAC",
        other => return format!("PS {other:#04x}"),
    };
    name.to_owned()
}

/// Some devices send no stream map, or one that says H.264 of H.265.
fn codec_of_parameter_set(payload: &[u8]) -> Option<UnitCodec> {
    payload.windows(5).find_map(|bytes| match *bytes {
        [0, 0, 1, 0x40, 0x01] => Some(UnitCodec::H265),
        [0, 0, 1, 0x27 | 0x67, 66 | 77 | 100] => Some(UnitCodec::H264),
        _ => None,
    })
}

impl ProgramStream {
    pub(super) fn lose(&mut self) {
        (self.unread, self.frame, self.ticks) = (Vec::new(), Vec::new(), None);
    }

    pub(super) fn take(&mut self, bytes: &[u8], into: &mut Assembler) {
        let mut unread = std::mem::take(&mut self.unread);
        unread.extend_from_slice(bytes);
        let mut rest = unread.as_slice();
        while let Some(packet) = packet_length(rest).and_then(|length| rest.split_off(..length)) {
            // A malformed packet is skipped.
            let _ = match packet {
                [0, 0, 1, STREAM_MAP, _, _, body @ ..] => self.map(body, into),
                [0, 0, 1, 0xe0..=0xef, _, _, body @ ..] => self.picture(body, into),
                [0, 0, 1, 0xc0..=0xdf, _, _, body @ ..] => self.sound(body, into),
                _ => None,
            };
        }
        let read = unread.len() - rest.len();
        unread.drain(..read);
        self.unread = unread;
    }

    fn map(&mut self, body: &[u8], into: &mut Assembler) -> Option<()> {
        let mut rest = body.get(2..)?;
        take_prefixed(&mut rest, 2)?;
        // Recorders misstate the length of this list, so it is read up to the checksum.
        let mut streams = rest.get(2..rest.len().checked_sub(4)?)?;
        while let Some(&[kind, id]) = streams.split_off(..2) {
            match (kind, id) {
                (0x1b, _) => self.note_mapped(UnitCodec::H264),
                (0x24, _) => self.note_mapped(UnitCodec::H265),
                (0x0f, _) => self.sound = Some(Ok(UnitCodec::Aac)),
                (0x90, _) => self.sound = Some(Ok(UnitCodec::Alaw)),
                (0x91, _) => self.sound = Some(Ok(UnitCodec::Mulaw)),
                (_, 0xc0..=0xdf) => self.sound = Some(Err(kind)),
                (_, 0xe0..=0xef) => {
                    into.report(UnpackReport::Unsupported(format!("PS {kind:#04x}")));
                }
                _ => {}
            }
            take_prefixed(&mut streams, 2)?;
        }
        Some(())
    }

    /// A map that changes tells of a new setting.
    fn note_mapped(&mut self, codec: UnitCodec) {
        if self.video.replace(codec).is_some_and(|before| before != codec) {
            self.seen_video = None;
        }
    }

    /// A frame ends where one with another time begins.
    fn picture(&mut self, body: &[u8], into: &mut Assembler) -> Option<()> {
        let (ticks, payload) = timed_payload(body)?;
        let start = payload.get(..SEARCHED_BYTES_MAX).filter(|_| self.seen_video.is_some());
        self.seen_video = codec_of_parameter_set(start.unwrap_or(payload)).or(self.seen_video);
        let codec = self.seen_video.or(self.video)?;
        if ticks.is_some() && ticks != self.ticks {
            let frame = std::mem::take(&mut self.frame);
            if let Some(ticks) = std::mem::replace(&mut self.ticks, ticks) {
                nals(&frame).into_iter().for_each(|nal| into.nal(codec, nal));
                into.end_picture(SourceTime { ticks, rate: CLOCK_RATE });
            }
        }
        if self.frame.len() + payload.len() > UNIT_MAX {
            self.lose();
            into.lose();
            into.report(UnpackReport::TooLong);
        } else if self.ticks.is_some() {
            self.frame.extend_from_slice(payload);
        }
        Some(())
    }

    fn sound(&mut self, body: &[u8], into: &mut Assembler) -> Option<()> {
        let (codec, (ticks, mut payload)) = (self.sound?, timed_payload(body)?);
        let codec = codec.map_err(|kind| into.unknown_sound(&sound_name(kind))).ok()?;
        let mut time = SourceTime { ticks: ticks?, rate: CLOCK_RATE };
        if codec != UnitCodec::Aac {
            if let Some((ticks, samples)) = self.last_g711.replace((time.ticks, payload.len())) {
                // A longer step is a loss, or else the right clock.
                let step = time.ticks.wrapping_sub(ticks) as usize;
                self.counts_samples = (samples > 0 && step == samples)
                    || (self.counts_samples && step < samples * (CLOCK_RATE / G711_RATE) as usize);
            }
            time.rate = if self.counts_samples { G711_RATE } else { CLOCK_RATE };
            into.sound(codec, time, payload);
            return Some(());
        }
        while let Some((frame, rate)) = take_adts(&mut payload) {
            into.sound(codec, time, frame);
            time = time.after(AAC_FRAME_SAMPLES, rate);
        }
        Some(())
    }
}
