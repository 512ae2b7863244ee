//! One track of RTP (RFC 3550): its packets in order, and their payloads taken apart. H.264 is read
//! by RFC 6184 without interleaving, H.265 by RFC 7798 without decoding order numbers, AAC by
//! RFC 3640 in the mode AAC-hbr. VP8 and program streams have readers of their own.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;

use super::assembler::Assembler;
use super::clock::SourceTime;
use super::format::{RtpCodec, RtpTrack};
use super::nal::{header_bytes, take_prefixed};
use super::ps::ProgramStream;
use super::sound::{AAC_FRAME_SAMPLES, AacConfig, OTHER_AAC};
use super::vp8::Vp8Reader;
use crate::video::{UNIT_MAX, UnitCodec};

/// How long a missing packet is waited for: enough to have it sent again over a mobile network.
const REORDER_TIMEOUT_NS: u64 = 400_000_000;
const WAITING_MAX: usize = 1_024;
/// A packet further behind than this begins a new numbering.
const LATE_PACKETS_MAX: i16 = 3_000;
/// After so many packets of another payload type in a row, that type is the track's own.
const FOREIGN_PACKETS_MAX: u64 = 32;
/// Pictures have payload types from here on (RFC 3551 §6).
const DYNAMIC_TYPE_MIN: u8 = 96;

struct RtpPayload<'a> {
    payload_type: u8,
    number: u16,
    ticks: u32,
    marker: bool,
    bytes: &'a [u8],
}

fn payload(packet: &[u8]) -> Option<RtpPayload<'_>> {
    let (&[first, second, high, low, a, b, c, d, ..], rest) = packet.split_first_chunk::<12>()?;
    let mut bytes = rest.get(usize::from(first & 15) * 4..).filter(|_| first >> 6 == 2)?;
    if first & 0x10 != 0 {
        let (&[_, _, high, low], rest) = bytes.split_first_chunk()?;
        bytes = rest.get(usize::from(u16::from_be_bytes([high, low])) * 4..)?;
    }
    if first & 0x20 != 0 {
        bytes = bytes.get(..bytes.len().checked_sub(usize::from(*bytes.last()?))?)?;
    }
    let (number, ticks) = (u16::from_be_bytes([high, low]), u32::from_be_bytes([a, b, c, d]));
    Some(RtpPayload {
        payload_type: second & 0x7f,
        number,
        ticks,
        marker: second & 0x80 != 0,
        bytes,
    })
}

#[derive(Debug)]
pub(super) struct RtpReader {
    pub(super) codec: RtpCodec,
    rate: u32,
    is_ordered: bool,
    /// Learnt from the packets, since descriptions misstate it.
    payload_type: Option<u8>,
    /// Packets of other types since the last of ours. They may or may not have taken numbers.
    foreign: u64,
    /// The number of the next packet, counted on where RTP's wraps.
    next: Option<u64>,
    /// Packets behind a gap, each with the time of its arrival.
    waiting: BTreeMap<u64, (u64, Vec<u8>)>,
    /// The time of the access unit that is being collected.
    ticks: Option<u32>,
    /// The NAL unit that is being joined from fragments.
    joined: Vec<u8>,
    aac: Option<AacConfig>,
    program: ProgramStream,
    vp8: Vp8Reader,
}

impl RtpReader {
    pub(super) fn new(track: &RtpTrack, is_ordered: bool, into: &mut Assembler) -> Self {
        let config = track.config.as_deref().unwrap_or_default();
        if let Some(codec) = picture_codec(track.codec) {
            let decode = |set: &str| STANDARD_NO_PAD.decode(set.trim().trim_end_matches('=')).ok();
            config.split(',').filter_map(decode).for_each(|set| into.nal(codec, &set));
            into.lose();
        }
        let aac = config.get(..4).and_then(|digits| u16::from_str_radix(digits, 16).ok());
        Self {
            codec: track.codec,
            rate: track.clock,
            is_ordered,
            payload_type: None,
            foreign: 0,
            next: None,
            waiting: BTreeMap::new(),
            ticks: None,
            joined: Vec::new(),
            aac: aac.and_then(|config| AacConfig::read(&config.to_be_bytes())),
            program: ProgramStream::default(),
            vp8: Vp8Reader::default(),
        }
    }

    pub(super) fn take(&mut self, now_ns: u64, packet: &[u8], into: &mut Assembler) {
        let Some(read) = payload(packet) else { return };
        if self.is_ordered {
            if !self.admit(read.payload_type) {
                return;
            }
            self.codec = true_codec(self.codec, read.bytes);
        }
        let next = *self.next.get_or_insert(u64::from(read.number));
        let ahead = read.number.wrapping_sub(next as u16);
        if ahead == 0 || self.is_ordered || ahead.cast_signed() < -LATE_PACKETS_MAX {
            self.deliver(next + u64::from(ahead), &read, into);
        } else if ahead.cast_signed() > 0 {
            self.waiting.insert(next + u64::from(ahead), (now_ns, packet.to_vec()));
        }
        while let Some((&number, (since_ns, _))) = self.waiting.first_key_value() {
            let is_late = now_ns.saturating_sub(*since_ns) >= REORDER_TIMEOUT_NS;
            if Some(number) > self.next && !is_late && self.waiting.len() <= WAITING_MAX {
                break;
            }
            let packet = self.waiting.remove(&number).filter(|_| Some(number) >= self.next);
            if let Some(read) = packet.as_ref().and_then(|(_, packet)| payload(packet)) {
                self.deliver(number, &read, into);
            }
        }
    }

    /// Whether a packet is the track's own. Uniview sends private ones on the picture's channel.
    fn admit(&mut self, payload_type: u8) -> bool {
        let own = *self.payload_type.get_or_insert(payload_type);
        if payload_type == own {
            return true;
        }
        let is_likelier =
            self.codec.has_pictures() && own < DYNAMIC_TYPE_MIN && payload_type >= DYNAMIC_TYPE_MIN;
        if is_likelier || self.foreign >= FOREIGN_PACKETS_MAX {
            (self.payload_type, self.foreign) = (Some(payload_type), 0);
            return true;
        }
        self.foreign += 1;
        false
    }

    fn deliver(&mut self, number: u64, packet: &RtpPayload<'_>, into: &mut Assembler) {
        let missing = number.wrapping_sub(self.next.replace(number + 1).unwrap_or(number));
        if missing > std::mem::take(&mut self.foreign) && self.codec.has_pictures() {
            self.joined.clear();
            self.program.lose();
            self.vp8.lose();
            into.lose();
        }
        let time = SourceTime { ticks: packet.ticks, rate: self.rate };
        match self.codec {
            _ if packet.bytes.is_empty() => {}
            RtpCodec::H264 => self.picture(UnitCodec::H264, packet, into),
            RtpCodec::H265 => self.picture(UnitCodec::H265, packet, into),
            RtpCodec::Vp8 => self.vp8.take(time, packet.marker, packet.bytes, into),
            RtpCodec::Ps => self.program.take(packet.bytes, into),
            RtpCodec::Opus => into.sound(UnitCodec::Opus, time, packet.bytes),
            RtpCodec::Alaw => into.sound(UnitCodec::Alaw, time, packet.bytes),
            RtpCodec::Mulaw => into.sound(UnitCodec::Mulaw, time, packet.bytes),
            RtpCodec::Aac if self.aac.is_none() => into.unknown_sound(OTHER_AAC),
            RtpCodec::Aac => drop(self.aac(time, packet.bytes, into)),
        }
    }

    fn picture(&mut self, codec: UnitCodec, packet: &RtpPayload<'_>, into: &mut Assembler) {
        // Not every camera sets the marker.
        if let Some(ticks) = self.ticks.replace(packet.ticks).filter(|last| *last != packet.ticks) {
            into.end_picture(SourceTime { ticks, rate: self.rate });
        }
        if self.nals(codec, packet.bytes, into).is_none() {
            self.joined.clear();
            into.lose();
        }
        // Others set it after each slice.
        if packet.marker && self.joined.is_empty() && !into.ends_early {
            into.end_picture(SourceTime { ticks: packet.ticks, rate: self.rate });
        }
    }

    /// `None`: the payload is malformed, or a fragment lacks its beginning.
    fn nals(&mut self, codec: UnitCodec, payload: &[u8], into: &mut Assembler) -> Option<()> {
        let (header, mut rest) = payload.split_at_checked(header_bytes(codec))?;
        let (first, is_h264) = (*header.first()?, codec == UnitCodec::H264);
        match (is_h264, if is_h264 { first & 0x1f } else { (first >> 1) & 0x3f }) {
            (true, 24) | (false, 48) => {
                // Some cameras pad an aggregate with zeros.
                while rest.iter().any(|byte| *byte != 0) {
                    into.nal(codec, take_prefixed(&mut rest, 2)?);
                }
            }
            (true, 28) | (false, 49) => {
                let (flags, piece) = rest.split_first()?;
                if flags & 0x80 != 0 {
                    self.joined = header.to_vec();
                    *self.joined.first_mut()? = match is_h264 {
                        true => (first & 0xe0) | (flags & 0x1f),
                        false => (first & 0x81) | ((flags & 0x3f) << 1),
                    };
                } else if self.joined.is_empty() {
                    return None;
                }
                // What is too long stays too long, and is reported when it ends.
                if self.joined.len() <= UNIT_MAX {
                    self.joined.extend_from_slice(piece);
                }
                if flags & 0x40 != 0 {
                    into.nal(codec, &std::mem::take(&mut self.joined));
                }
            }
            _ => into.nal(codec, payload),
        }
        Some(())
    }

    /// Each frame has a header of 13 bits for its length and 3 for its index.
    fn aac(&self, time: SourceTime, payload: &[u8], into: &mut Assembler) -> Option<()> {
        let (config, (bits, rest)) = (self.aac?, payload.split_first_chunk::<2>()?);
        let length = usize::from(u16::from_be_bytes(*bits)).div_ceil(8);
        let (headers, mut frames) = rest.split_at_checked(length)?;
        for (nth, header) in headers.as_chunks::<2>().0.iter().enumerate() {
            let raw = frames.split_off(..usize::from(u16::from_be_bytes(*header) >> 3))?;
            let time = time.after(nth * AAC_FRAME_SAMPLES, config.rate);
            into.sound(UnitCodec::Aac, time, &config.adts(raw)?);
        }
        Some(())
    }
}

/// Some cameras (Ezviz) describe one codec and send the other. The first parameter set tells:
/// alone, in an aggregate or in fragments, it is nothing that a camera sends in the other codec.
fn true_codec(described: RtpCodec, payload: &[u8]) -> RtpCodec {
    let is_sps = |head: u8, profile| head & 0x1f == 7 && matches!(profile, 66 | 77 | 100);
    let is_h264 = match *payload {
        [first, _, _, head, profile, ..] if first & 0x1f == 24 => is_sps(head, profile),
        [first, head @ 0x87, profile, ..] if first & 0x1f == 28 => is_sps(head, profile),
        [head, profile, ..] => is_sps(head, profile),
        _ => false,
    };
    let is_h265 = matches!(payload, [0x40, 1, ..] | [0x60, 1, _, _, 0x40, 1, ..]);
    match described {
        RtpCodec::H265 if is_h264 => RtpCodec::H264,
        RtpCodec::H264 if is_h265 => RtpCodec::H265,
        other => other,
    }
}

fn picture_codec(codec: RtpCodec) -> Option<UnitCodec> {
    match codec {
        RtpCodec::H264 => Some(UnitCodec::H264),
        RtpCodec::H265 => Some(UnitCodec::H265),
        _ => None,
    }
}
