//! Puts NAL units and sound into one form, whatever container they came in: parameter sets before
//! every key frame, no delimiters, the node's time. After a loss nothing is passed on before the
//! next key frame.

use serde::{Deserialize, Serialize};

use super::clock::{ArrivalClock, REORDER_MAX_NS, SourceTime};
use super::nal::{NalRole, begins_intra_picture, glued_nals, has_recovery_point, header_bytes};
use super::sps::pps_id;
use crate::video::{UNIT_MAX, UnitCodec, UnitKind};

/// Parameter sets of one kind; a stream has one, seldom three.
const SETS_MAX: usize = 8;
const SET_BYTES_MAX: usize = 1_000;
/// A packet of sound must fit one datagram to a browser; AAC is converted first.
const SOUND_BYTES_MAX: usize = 1_100;
/// G.711 is cut into packets of 60 ms at most.
const G711_PACKET_BYTES: usize = 480;
/// Packets that give no picture for so long are reported.
const PICTURE_TIMEOUT_NS: u64 = 5_000_000_000;
/// Only so much of a pause between two packets counts towards that time.
const PAUSE_COUNTED_MAX_NS: u64 = 1_000_000_000;
const KEY_REQUEST_INTERVAL_NS: u64 = 1_000_000_000;
/// A source that has sent no B-frame for so long has none.
const B_FRAME_MEMORY_DURATION_NS: u64 = 60_000_000_000;
/// A source that has sent no IDR picture for so long has none.
const IDR_MEMORY_DURATION_NS: u64 = 30_000_000_000;

/// One access unit or packet of sound, as the source coded it. Frames come in decoding order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SourceUnit {
    pub kind: UnitKind,
    pub codec: UnitCodec,
    /// Its presentation time, by the clock that packets arrive by.
    pub at_ns: u64,
    /// Its stream has B-frames. That is known from the first of them on.
    pub is_reordered: bool,
    pub bytes: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UnpackReport {
    /// Something was lost, and only a key frame helps.
    NeedsKey,
    /// Frames have come for a while, but none that a decoder can begin with.
    NoKeyFrame,
    /// Packets have come for a while, and held no frame.
    Damaged,
    /// A frame is longer than [`UNIT_MAX`].
    TooLong,
    /// The picture has this codec.
    Unsupported(String),
    /// The sound has this codec, and the picture goes on without it.
    UnknownSound(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unpacked {
    Unit(SourceUnit),
    Report(UnpackReport),
}

/// The access unit that is being collected.
#[derive(Debug, Default)]
struct OpenPicture {
    bytes: Vec<u8>,
    has_first_slice: bool,
    has_slice: bool,
    has_new_sps: bool,
    is_key: bool,
    /// A decoder can begin here, though it is no IDR picture.
    is_recovery_point: bool,
    is_b_frame: bool,
    is_too_long: bool,
}

#[derive(Debug, Default)]
pub(super) struct Assembler {
    pub(super) out: Vec<Unpacked>,
    now_ns: u64,
    codec: Option<UnitCodec>,
    vps: Vec<Vec<u8>>,
    sps: Vec<Vec<u8>>,
    pps: Vec<Vec<u8>>,
    /// They came before the present SPS, and serve only until another PPS comes.
    has_old_pps: bool,
    open: OpenPicture,
    /// Whether a delta frame can be decoded.
    follows: bool,
    last_ticks: Option<u32>,
    ticks_before_last: Option<u32>,
    /// When a B-frame came last.
    reordered_ns: Option<u64>,
    /// When an IDR picture came last.
    idr_ns: Option<u64>,
    /// The source has ended a picture that then went on.
    pub(super) ends_early: bool,
    picture_clock: ArrivalClock,
    sound_clock: ArrivalClock,
    /// It was reported, and no sound has been understood since.
    has_unknown_sound: bool,
    /// Since when packets have given no unit, and whether they held any slice.
    barren: Option<(u64, bool)>,
    picture_packet_ns: u64,
    key_requested_ns: Option<u64>,
}

impl Assembler {
    /// A packet has arrived. `has_pictures`: on a track of video.
    pub(super) fn arrive(&mut self, now_ns: u64, has_pictures: bool) {
        self.now_ns = now_ns;
        if !has_pictures {
            return;
        }
        // A mobile network may stall in the middle of a frame.
        let pause_ns =
            now_ns.saturating_sub(std::mem::replace(&mut self.picture_packet_ns, now_ns));
        if let Some((since_ns, _)) = &mut self.barren {
            *since_ns += pause_ns.saturating_sub(PAUSE_COUNTED_MAX_NS);
        }
        let (since_ns, had_slices) = *self.barren.get_or_insert((now_ns, false));
        if now_ns.saturating_sub(since_ns) >= PICTURE_TIMEOUT_NS {
            self.barren = None;
            self.report(if had_slices { UnpackReport::NoKeyFrame } else { UnpackReport::Damaged });
        }
    }

    pub(super) fn report(&mut self, report: UnpackReport) {
        self.out.push(Unpacked::Report(report));
    }

    /// A part of the stream is missing.
    pub(super) fn lose(&mut self) {
        (self.open, self.follows) = (OpenPicture::default(), false);
    }

    fn note_codec(&mut self, codec: UnitCodec) {
        if self.codec.replace(codec).is_some_and(|before| before != codec) {
            (self.vps, self.sps, self.pps) = Default::default();
            self.lose();
        }
    }

    /// A whole frame of a codec that has neither parameter sets nor B-frames.
    pub(super) fn frame(
        &mut self,
        kind: UnitKind,
        codec: UnitCodec,
        time: SourceTime,
        bytes: Vec<u8>,
    ) {
        self.note_codec(codec);
        if bytes.len() > UNIT_MAX {
            self.follows = false;
            return self.report(UnpackReport::TooLong);
        }
        self.follows |= kind == UnitKind::Key;
        if !self.follows {
            return self.wait_for_key();
        }
        self.barren = None;
        let at_ns = self.picture_clock.taken_ns(time, self.now_ns, &self.sound_clock);
        self.out.push(Unpacked::Unit(SourceUnit {
            kind,
            codec,
            at_ns,
            is_reordered: false,
            bytes,
        }));
    }

    pub(super) fn nal(&mut self, codec: UnitCodec, nal: &[u8]) {
        self.note_codec(codec);
        if NalRole::of(codec, nal).is_slice() {
            return self.single(codec, nal);
        }
        // Some encoders send parameter sets and the key frame as one unit, with start codes in it.
        glued_nals(nal).into_iter().for_each(|nal| self.single(codec, nal));
    }

    fn single(&mut self, codec: UnitCodec, nal: &[u8]) {
        let role = NalRole::of(codec, nal);
        if role.is_parameter_set() {
            self.remember(codec, role, nal);
        }
        // A new PPS may also come between key frames.
        let stays = role == NalRole::Pps && !self.open.has_new_sps;
        if role == NalRole::Unwanted || (role.is_parameter_set() && !stays) {
            return;
        }
        let open = &mut self.open;
        if role.is_slice() {
            let first = nal.get(header_bytes(codec)).copied().unwrap_or(0);
            open.has_slice = true;
            open.has_first_slice |= first & 0x80 != 0;
            open.is_key |= role == NalRole::KeySlice;
            // Macroblock 0 is the bit 1, and a B slice is 010 or 00111 (H.264 §7.3.3, table 7-6).
            open.is_b_frame |=
                codec == UnitCodec::H264 && (first >> 4 == 0b1010 || first >> 2 == 0b10_0111);
        }
        if codec == UnitCodec::H264 {
            // Some encoders announce one only by parameter sets before an I slice.
            let is_announced = role.is_slice() && open.has_new_sps && begins_intra_picture(nal);
            open.is_recovery_point |= is_announced || has_recovery_point(nal);
        }
        open.is_too_long |= open.bytes.len() + nal.len() > UNIT_MAX;
        if !open.is_too_long {
            append(&mut open.bytes, nal);
        }
    }

    fn remember(&mut self, codec: UnitCodec, role: NalRole, nal: &[u8]) {
        if nal.len() > SET_BYTES_MAX {
            return;
        }
        let is_first_sps = role == NalRole::Sps && !self.open.has_new_sps;
        self.open.has_new_sps |= role == NalRole::Sps;
        if is_first_sps && !self.sps.iter().any(|set| set == nal) {
            self.sps.clear();
            self.has_old_pps = true;
        }
        if role == NalRole::Pps {
            let (are_old, id) = (std::mem::take(&mut self.has_old_pps), pps_id(codec, nal));
            self.pps.retain(|set| !are_old && pps_id(codec, set) != id);
        }
        let sets = match role {
            NalRole::Vps => &mut self.vps,
            NalRole::Sps => &mut self.sps,
            _ => &mut self.pps,
        };
        sets.retain(|set| set != nal && role != NalRole::Vps);
        if sets.len() >= SETS_MAX {
            sets.remove(0);
        }
        sets.push(nal.to_vec());
    }

    /// The access unit is complete. Without a slice it stays open: some cameras end one after each
    /// parameter set.
    pub(super) fn end_picture(&mut self, time: SourceTime) {
        let is_due = self.open.has_slice || self.open.is_too_long;
        let Some(codec) = self.codec.filter(|_| is_due) else { return };
        let mut open = std::mem::take(&mut self.open);
        open.is_key = self.note_key(&open);
        if open.has_slice && !open.has_first_slice && self.last_ticks == Some(time.ticks) {
            (self.ends_early, self.follows) = (true, false);
        }
        let has_sets = !self.sps.is_empty()
            && !self.pps.is_empty()
            && (codec == UnitCodec::H264 || !self.vps.is_empty());
        let mut bytes = Vec::new();
        if open.is_key {
            let sets = self.vps.iter().chain(&self.sps).chain(&self.pps);
            sets.for_each(|set| append(&mut bytes, set));
            self.follows = has_sets && open.has_first_slice;
        }
        if open.is_too_long || bytes.len() + open.bytes.len() > UNIT_MAX {
            self.follows = false;
            return self.report(UnpackReport::TooLong);
        }
        if !self.follows {
            return self.wait_for_key();
        }
        let is_reordered = self.note_order(codec, &open, time);
        self.barren = None;
        self.out.push(Unpacked::Unit(SourceUnit {
            kind: if open.is_key { UnitKind::Key } else { UnitKind::Delta },
            codec,
            at_ns: self.picture_clock.taken_ns(time, self.now_ns, &self.sound_clock),
            is_reordered,
            bytes: if open.is_key { [bytes, open.bytes].concat() } else { open.bytes },
        }));
    }

    /// Whether it is a key frame. Browsers need a conversion to begin at a recovery point, so one
    /// counts only where no IDR picture serves.
    fn note_key(&mut self, open: &OpenPicture) -> bool {
        let now_ns = self.now_ns;
        if open.is_key {
            self.idr_ns = Some(now_ns);
        }
        self.idr_ns.take_if(|last| now_ns > *last + IDR_MEMORY_DURATION_NS);
        open.is_key || (open.is_recovery_point && (self.idr_ns.is_none() || !self.follows))
    }

    /// Whether the stream has B-frames. It ceases to only at a key frame.
    fn note_order(&mut self, codec: UnitCodec, open: &OpenPicture, time: SourceTime) -> bool {
        let last = self.last_ticks.replace(time.ticks);
        let before = std::mem::replace(&mut self.ticks_before_last, last);
        // The first of some B-frames lies between the two frames before it. Anything earlier is a
        // clock that was set.
        let steps_back = codec == UnitCodec::H265
            && last.is_some_and(|last| (-REORDER_MAX_NS..0).contains(&time.ns_since(last)))
            && before.is_none_or(|before| time.ns_since(before) > 0);
        let now_ns = self.now_ns;
        if open.is_key {
            self.reordered_ns.take_if(|last| now_ns > *last + B_FRAME_MEMORY_DURATION_NS);
        } else if open.is_b_frame || steps_back {
            self.reordered_ns = Some(now_ns);
        }
        self.reordered_ns.is_some()
    }

    fn wait_for_key(&mut self) {
        let now_ns = self.now_ns;
        self.barren = Some((self.barren.map_or(now_ns, |(since_ns, _)| since_ns), true));
        let is_old = |asked_ns| now_ns.saturating_sub(asked_ns) >= KEY_REQUEST_INTERVAL_NS;
        if self.key_requested_ns.is_none_or(is_old) {
            self.key_requested_ns = Some(now_ns);
            self.report(UnpackReport::NeedsKey);
        }
    }

    pub(super) fn unknown_sound(&mut self, name: &str) {
        if !std::mem::replace(&mut self.has_unknown_sound, true) {
            self.report(UnpackReport::UnknownSound(name.to_owned()));
        }
    }

    pub(super) fn sound(&mut self, codec: UnitCodec, time: SourceTime, packet: &[u8]) {
        self.has_unknown_sound = false;
        let size = match codec {
            UnitCodec::Alaw | UnitCodec::Mulaw => G711_PACKET_BYTES,
            UnitCodec::Opus if packet.len() > SOUND_BYTES_MAX => return,
            _ => packet.len().max(1),
        };
        for (nth, bytes) in packet.chunks(size).enumerate() {
            let time = time.after(nth * size, 8_000);
            self.out.push(Unpacked::Unit(SourceUnit {
                kind: UnitKind::Sound,
                codec,
                at_ns: self.sound_clock.taken_ns(time, self.now_ns, &self.picture_clock),
                is_reordered: false,
                bytes: bytes.to_vec(),
            }));
        }
    }
}

fn append(bytes: &mut Vec<u8>, nal: &[u8]) {
    bytes.extend_from_slice(&[0, 0, 0, 1]);
    bytes.extend_from_slice(nal);
}
