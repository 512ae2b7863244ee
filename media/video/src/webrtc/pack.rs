//! Units as RTP payloads: H.264 by RFC 6184 in packetization mode 1, H.265 by RFC 7798, VP8 by
//! RFC 7741, sound as it is. A key frame never goes without its parameter sets; without having seen
//! any it is refused, because no browser could show it.

use std::sync::Arc;

use weir_media_rules::camera::nal::{NalRole, is_supplemental, nals};
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};

/// Longest payload: SRTP, RTX, UDP and a tunnel or two still fit beside it.
pub(crate) const PAYLOAD_MAX: usize = 1_100;
/// The longest unit that a camera's worker hands on (2 MiB, several times the key frame of
/// a 4K camera) has so many; one of so many little pieces is no picture.
pub(super) const PACKETS_MAX: usize = 1_950;
/// Parameter sets of either kind that are remembered, and their longest.
const SETS_MAX: usize = 8;
const SET_BYTES_MAX: usize = 1_000;

const STAP_A: u8 = 24;
const FU_A: u8 = 28;
const H265_FU: u8 = 49;
/// The descriptor of a payload that begins a frame of VP8.
const VP8_START: u8 = 0x10;

/// One access unit or packet of sound, ready to be sent to everybody.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct PackedFrame {
    pub(crate) key: bool,
    pub(crate) codec: UnitCodec,
    pub(crate) at_ms: u32,
    /// RTP payloads; the marker is on the last.
    pub(crate) payloads: Vec<Arc<[u8]>>,
    pub(crate) bytes: usize,
}

impl PackedFrame {
    pub(crate) fn is_sound(&self) -> bool {
        !matches!(self.codec, UnitCodec::H264 | UnitCodec::H265 | UnitCodec::Vp8)
    }
}

/// Why a unit cannot be shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum UnshowableUnit {
    /// A still: browsers get those another way.
    Still,
    Empty,
    TooLong,
    /// A key frame before any parameter sets.
    NoParameters,
}

/// Remembers a source's parameter sets.
#[derive(Debug, Default)]
pub(crate) struct Packer {
    vps: Vec<Vec<u8>>,
    sps: Vec<Vec<u8>>,
    pps: Vec<Vec<u8>>,
    /// The codec of the last frame.
    pub(crate) codec: Option<UnitCodec>,
}

fn remember(sets: &mut Vec<Vec<u8>>, found: &[&[u8]], codec: UnitCodec, wanted: NalRole) {
    let of_kind = || found.iter().filter(|nal| NalRole::of(codec, nal) == wanted);
    if of_kind().next().is_some() {
        let fit = of_kind().filter(|nal| nal.len() <= SET_BYTES_MAX);
        *sets = fit.take(SETS_MAX).map(|nal| nal.to_vec()).collect();
    }
}

/// One payload that holds them all; `None`: they are too long for that.
fn together(sets: &[&[u8]]) -> Option<Vec<u8>> {
    let importance = sets.iter().map(|set| set.first().map_or(0, |head| head & 0x60)).max()?;
    let mut payload = vec![importance | STAP_A];
    for set in sets {
        payload.extend(u16::try_from(set.len()).ok()?.to_be_bytes());
        payload.extend_from_slice(set);
    }
    (payload.len() <= PAYLOAD_MAX).then_some(payload)
}

/// In pieces of one size, as far as that goes: the last is not a crumb.
fn fragments(codec: UnitCodec, nal: &[u8], into: &mut Vec<Arc<[u8]>>) {
    let (header, kind, rest) = match (codec, nal) {
        (UnitCodec::H265, [first, second, rest @ ..]) => {
            (vec![first & 0x81 | H265_FU << 1, *second], first >> 1 & 0x3f, rest)
        }
        (_, [first, rest @ ..]) => (vec![first & 0xe0 | FU_A], first & 0x1f, rest),
        (_, []) => return,
    };
    let pieces = rest.len().div_ceil(PAYLOAD_MAX - header.len() - 1).max(1);
    let size = rest.len().div_ceil(pieces).max(1);
    for (number, piece) in rest.chunks(size).enumerate() {
        let start = if number == 0 { 0x80 } else { 0 };
        let end = if (number + 1) * size >= rest.len() { 0x40 } else { 0 };
        into.push([&header[..], &[start | end | kind], piece].concat().into());
    }
}

fn put(codec: UnitCodec, nal: &[u8], into: &mut Vec<Arc<[u8]>>) {
    if nal.len() <= PAYLOAD_MAX {
        into.push(nal.into());
    } else {
        fragments(codec, nal, into);
    }
}

/// Without picture ids, browsers order frames by their sequence numbers. So the same payloads serve
/// every slot, whatever it showed before.
fn vp8(frame: &[u8]) -> Result<Vec<Arc<[u8]>>, UnshowableUnit> {
    let pieces = frame.len().div_ceil(PAYLOAD_MAX - 1).max(1);
    if pieces > PACKETS_MAX {
        return Err(UnshowableUnit::TooLong);
    }
    let descriptors = std::iter::once(VP8_START).chain(std::iter::repeat(0));
    let pieces = descriptors.zip(frame.chunks(frame.len().div_ceil(pieces).max(1)));
    Ok(pieces.map(|(descriptor, piece)| [&[descriptor][..], piece].concat().into()).collect())
}

impl Packer {
    pub(crate) fn pack(&mut self, unit: &VideoUnit) -> Result<PackedFrame, UnshowableUnit> {
        let payloads = match unit.kind {
            UnitKind::Still => return Err(UnshowableUnit::Still),
            UnitKind::Sound if unit.bytes.len() > PAYLOAD_MAX => Vec::new(),
            UnitKind::Sound => vec![unit.bytes.as_slice().into()],
            UnitKind::Key | UnitKind::Delta => {
                self.codec = Some(unit.codec);
                if unit.codec == UnitCodec::Vp8 { vp8(&unit.bytes)? } else { self.picture(unit)? }
            }
        };
        if payloads.is_empty() {
            return Err(UnshowableUnit::Empty);
        }
        let bytes = payloads.iter().map(|payload| payload.len()).sum();
        let (key, codec, at_ms) = (unit.kind == UnitKind::Key, unit.codec, unit.at_ms);
        Ok(PackedFrame { key, codec, at_ms, payloads, bytes })
    }

    fn picture(&mut self, unit: &VideoUnit) -> Result<Vec<Arc<[u8]>>, UnshowableUnit> {
        let (codec, mut found) = (unit.codec, nals(&unit.bytes));
        let role = |nal: &[u8]| NalRole::of(codec, nal);
        found.retain(|nal| role(nal) != NalRole::Unwanted && !is_supplemental(codec, nal));
        remember(&mut self.vps, &found, codec, NalRole::Vps);
        remember(&mut self.sps, &found, codec, NalRole::Sps);
        remember(&mut self.pps, &found, codec, NalRole::Pps);
        let mut payloads = Vec::new();
        if unit.kind == UnitKind::Key {
            if self.sps.is_empty() || self.pps.is_empty() {
                return Err(UnshowableUnit::NoParameters);
            }
            found.retain(|nal| !role(nal).is_parameter_set());
            if !found.iter().any(|nal| role(nal).is_slice()) {
                return Err(UnshowableUnit::Empty);
            }
            let vps = self.vps.iter().filter(|_| codec == UnitCodec::H265);
            let sets: Vec<&[u8]> =
                vps.chain(&self.sps).chain(&self.pps).map(Vec::as_slice).collect();
            match together(&sets).filter(|_| codec == UnitCodec::H264) {
                Some(payload) => payloads.push(payload.into()),
                None => sets.iter().for_each(|set| put(codec, set, &mut payloads)),
            }
        }
        for nal in found {
            put(codec, nal, &mut payloads);
            if payloads.len() > PACKETS_MAX {
                return Err(UnshowableUnit::TooLong);
            }
        }
        Ok(payloads)
    }
}
