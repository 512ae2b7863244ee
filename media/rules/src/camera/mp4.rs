//! Units as fragmented MP4 (ISO/IEC 14496-12 and -15), one fragment each, for Media Source
//! Extensions and players. The timeline has no holes, since a browser would stop at one. Sound is
//! Opus only: browsers refuse G.711 in MP4.
//! Not `mp4-atom`: filling in its structs takes as many lines as writing these boxes.

use super::nal::{NalRole, is_supplemental, nals};
use super::sound::{SOUND_RATE, SoundClock, sound_samples};
use super::sps::SequenceFormat;
use super::timeline::{PictureTimeline, SampleTime};
use crate::video::{UnitCodec, UnitKind, VideoUnit};

pub(super) const PICTURE_TRACK: u32 = 1;
pub(super) const SOUND_TRACK: u32 = 2;
/// Sample flags (§8.8.3.1).
const INDEPENDENT: u32 = 0x0200_0000;
const DEPENDENT: u32 = 0x0101_0000;
const IDENTITY: [u32; 9] = [0x1_0000, 0, 0, 0, 0x1_0000, 0, 0, 0, 0x4000_0000];

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mp4Piece {
    /// With its codecs (RFC 6381), where a new stream begins with this piece.
    pub media_type: Option<String>,
    pub bytes: Vec<u8>,
}

#[derive(Debug, Default)]
pub struct Mp4Muxer {
    /// The parameter sets that the stream began with; empty before it has.
    sets: Vec<Vec<u8>>,
    has_sound: bool,
    fragments: u32,
    timeline: PictureTimeline,
    sound: SoundClock,
}

impl Mp4Muxer {
    /// A new stream begins at a key frame whose parameter sets or `has_sound` differ, and where
    /// B-frames cease. Players like FFmpeg read only the first header: for them the timeline goes
    /// on, and that key frame keeps its parameter sets.
    pub fn unit(&mut self, unit: &VideoUnit, has_sound: bool) -> Option<Mp4Piece> {
        let plain = |bytes| Mp4Piece { media_type: None, bytes };
        match unit.kind {
            UnitKind::Key => self.key(unit, has_sound),
            UnitKind::Delta if !self.sets.is_empty() => self.picture(unit, false).map(plain),
            UnitKind::Sound if self.has_sound => self.sound(unit).map(plain),
            UnitKind::Delta | UnitKind::Sound | UnitKind::Still => None,
        }
    }

    fn key(&mut self, unit: &VideoUnit, has_sound: bool) -> Option<Mp4Piece> {
        let mut sets = nals(&unit.bytes);
        sets.retain(|nal| NalRole::of(unit.codec, nal).is_parameter_set());
        let is_same = !sets.is_empty() && sets == self.sets && has_sound == self.has_sound;
        if is_same && (unit.is_reordered || !self.timeline.is_reordered()) {
            return Some(Mp4Piece { media_type: None, bytes: self.picture(unit, false)? });
        }
        let (fragments, timeline) = (self.fragments, self.timeline.following());
        *self = Self { fragments, timeline, ..Self::default() };
        let sps = sets.iter().find(|nal| NalRole::of(unit.codec, nal) == NalRole::Sps)?;
        let format = SequenceFormat::read(unit.codec, sps)?;
        let (entry, codecs) = picture_entry(unit.codec, &format, &sets)?;
        (self.sets, self.has_sound) = (sets.iter().map(|set| set.to_vec()).collect(), has_sound);
        let sound = if has_sound { ",opus" } else { "" };
        Some(Mp4Piece {
            media_type: Some(format!("video/mp4; codecs=\"{codecs}{sound}\"")),
            bytes: [header(&format, &entry, has_sound), self.picture(unit, fragments > 0)?]
                .concat(),
        })
    }

    fn picture(&mut self, unit: &VideoUnit, keeps_sets: bool) -> Option<Vec<u8>> {
        let time = self.timeline.frame(unit.at_ms, unit.is_reordered)?;
        let is_key = unit.kind == UnitKind::Key;
        let flags = if is_key { INDEPENDENT } else { DEPENDENT };
        let sample = sample_of(unit, |nal| {
            !is_supplemental(unit.codec, nal) && (keeps_sets || !is_in_entry(unit, nal))
        });
        Some(self.fragment(PICTURE_TRACK, time, flags, &sample))
    }

    fn sound(&mut self, unit: &VideoUnit) -> Option<Vec<u8>> {
        let samples = sound_samples(unit.codec, &unit.bytes);
        let samples = samples.filter(|_| unit.codec == UnitCodec::Opus)?;
        let decoded = self.sound.place(self.timeline.place_of(unit.at_ms)?, samples)?;
        let time = SampleTime { decoded, offset: 0 };
        Some(self.fragment(SOUND_TRACK, time, INDEPENDENT, &unit.bytes))
    }

    fn fragment(&mut self, track: u32, time: SampleTime, flags: u32, sample: &[u8]) -> Vec<u8> {
        self.fragments = self.fragments.wrapping_add(1);
        let (later, time) = (time.offset.cast_unsigned(), time.decoded);
        let (duration, size) = ((time.end - time.start) as u32, sample.len() as u32);
        let moof = |offset: u32| {
            // Offsets count from the moof; version 1 of a run has a signed time of composition.
            let tfhd = boxed(b"tfhd", &[&words(&[0x02_0000, track])]);
            let tfdt = boxed(b"tfdt", &[&words(&[1 << 24]), &time.start.to_be_bytes()]);
            let run = words(&[0x0100_0f01, 1, offset, duration, size, flags, later]);
            let trun = boxed(b"trun", &[&run]);
            let mfhd = boxed(b"mfhd", &[&words(&[0, self.fragments])]);
            boxed(b"moof", &[&mfhd, &boxed(b"traf", &[&tfhd, &tfdt, &trun])])
        };
        [moof(moof(0).len() as u32 + 8), boxed(b"mdat", &[sample])].concat()
    }
}

/// A frame as a file keeps it.
pub(super) fn picture_sample(unit: &VideoUnit) -> Vec<u8> {
    sample_of(unit, |nal| !is_in_entry(unit, nal))
}

/// A key frame's parameter sets are in its sample entry.
fn is_in_entry(unit: &VideoUnit, nal: &[u8]) -> bool {
    unit.kind == UnitKind::Key && NalRole::of(unit.codec, nal).is_parameter_set()
}

/// A frame's NAL units behind their lengths.
fn sample_of(unit: &VideoUnit, is_wanted: impl Fn(&[u8]) -> bool) -> Vec<u8> {
    let mut sample = Vec::with_capacity(unit.bytes.len());
    for nal in nals(&unit.bytes) {
        if is_wanted(nal) {
            sample.extend((nal.len() as u32).to_be_bytes());
            sample.extend_from_slice(nal);
        }
    }
    sample
}

pub(super) fn boxed(name: &[u8; 4], parts: &[&[u8]]) -> Vec<u8> {
    let length = 8 + parts.iter().map(|part| part.len()).sum::<usize>();
    let mut bytes = Vec::with_capacity(length);
    bytes.extend((length as u32).to_be_bytes());
    bytes.extend(name);
    parts.iter().for_each(|part| bytes.extend_from_slice(part));
    bytes
}

pub(super) fn words(words: &[u32]) -> Vec<u8> {
    words.iter().flat_map(|word| word.to_be_bytes()).collect()
}

/// The initialisation segment.
fn header(format: &SequenceFormat, entry: &[u8], has_sound: bool) -> Vec<u8> {
    let empty_track = |id, size, entry: &[u8]| {
        let tables = [
            boxed(b"stsd", &[&words(&[0, 1]), entry]),
            boxed(b"stts", &[&[0; 8]]),
            boxed(b"stsc", &[&[0; 8]]),
            boxed(b"stsz", &[&[0; 12]]),
            boxed(b"stco", &[&[0; 8]]),
        ];
        track(id, size, 0, &[], &tables.concat())
    };
    let trex = |track| boxed(b"trex", &[&words(&[0, track, 1, 0, 0, 0])]);
    let mut tracks = empty_track(PICTURE_TRACK, (format.width, format.height), entry);
    let mut defaults = trex(PICTURE_TRACK);
    if has_sound {
        tracks.extend(empty_track(SOUND_TRACK, (0, 0), &opus_entry()));
        defaults.extend(trex(SOUND_TRACK));
    }
    tracks.extend(boxed(b"mvex", &[&defaults]));
    [boxed(b"ftyp", &[b"iso5\0\0\0\0iso5iso6mp41"]), movie(0, &tracks)].concat()
}

pub(super) fn movie(duration_ms: u32, boxes: &[u8]) -> Vec<u8> {
    let times = words(&[0, 0, 0, 1_000, duration_ms, 0x1_0000, 0x0100_0000, 0, 0]);
    let mvhd = boxed(b"mvhd", &[&times, &words(&IDENTITY), &[0; 24], &words(&[SOUND_TRACK + 1])]);
    boxed(b"moov", &[&mvhd, boxes])
}

/// A decoder for two channels also plays packets of one.
pub(super) fn opus_entry() -> Vec<u8> {
    let config = boxed(b"dOps", &[&[0, 2, 0, 0], &words(&[SOUND_RATE]), &[0; 3]]);
    boxed(b"Opus", &[&words(&[0, 1, 0, 0, 0x0002_0010, 0, SOUND_RATE << 16]), &config])
}

pub(super) fn track(
    id: u32,
    (width, height): (u16, u16),
    duration_ms: u32,
    edits: &[u8],
    tables: &[u8],
) -> Vec<u8> {
    let (handler, rate, volume, media_header) = match id {
        PICTURE_TRACK => (b"vide", 1_000, 0, boxed(b"vmhd", &[&words(&[1, 0, 0])])),
        _ => (b"soun", SOUND_RATE, 0x0100_0000, boxed(b"smhd", &[&[0; 8]])),
    };
    let size = words(&[u32::from(width) << 16, u32::from(height) << 16]);
    let fields = words(&[3, 0, 0, id, 0, duration_ms, 0, 0, 0, volume]);
    let tkhd = boxed(b"tkhd", &[&fields, &words(&IDENTITY), &size]);
    let ticks = duration_ms.saturating_mul(rate / 1_000);
    // The language is "und".
    let mdhd = boxed(b"mdhd", &[&words(&[0, 0, 0, rate, ticks, 0x55c4_0000])]);
    let hdlr = boxed(b"hdlr", &[&[0; 8], handler, &[0; 13]]);
    let dref = boxed(b"dref", &[&words(&[0, 1]), &boxed(b"url ", &[&words(&[1])])]);
    let stbl = boxed(b"stbl", &[tables]);
    let minf = boxed(b"minf", &[&media_header, &boxed(b"dinf", &[&dref]), &stbl]);
    boxed(b"trak", &[&tkhd, edits, &boxed(b"mdia", &[&mdhd, &hdlr, &minf])])
}

/// The sample entry, and the codec's name for a media type.
pub(super) fn picture_entry(
    codec: UnitCodec,
    format: &SequenceFormat,
    sets: &[&[u8]],
) -> Option<(Vec<u8>, String)> {
    let listed = |role: NalRole| {
        let sets = sets.iter().filter(|set| NalRole::of(codec, set) == role).take(31);
        let count = sets.clone().count() as u8;
        let each = sets.flat_map(|set| [&(set.len() as u16).to_be_bytes(), *set].concat());
        (count, each.collect::<Vec<u8>>())
    };
    let [vps, sps, pps] = [NalRole::Vps, NalRole::Sps, NalRole::Pps].map(listed);
    let (chroma, depth) = (0xfc | format.chroma, 0xf8 | format.extra_depth);
    let (name, config, codecs) = match *format.profile.as_slice() {
        [profile, constraints, level] => {
            let head = [1, profile, constraints, level, 0xff, 0xe0 | sps.0];
            let high: &[u8] = if profile < 100 { &[] } else { &[chroma, depth, depth, 0] };
            let config = boxed(b"avcC", &[&head, &sps.1, &[pps.0], &pps.1, high]);
            (b"avc1", config, format!("avc1.{profile:02x}{constraints:02x}{level:02x}"))
        }
        [first, a, b, c, d, constraints, .., level] => {
            let fields = [0xf0, 0, 0xfc, chroma, depth, depth, 0, 0, 0x0f, 3];
            let array = |kind: u8, (count, sets): (u8, Vec<u8>)| {
                [vec![0x80 | kind, 0, count], sets].concat()
            };
            let arrays = [array(32, vps), array(33, sps), array(34, pps)].concat();
            let config = boxed(b"hvcC", &[&[1], &format.profile, &fields, &arrays]);
            let (profile, tier) = (first & 0x1f, if first & 0x20 == 0 { 'L' } else { 'H' });
            let compatible = u32::from_be_bytes([a, b, c, d]).reverse_bits();
            (
                b"hvc1",
                config,
                format!("hvc1.{profile}.{compatible:X}.{tier}{level}.{constraints:X}"),
            )
        }
        _ => return None,
    };
    let size = (u32::from(format.width) << 16) | u32::from(format.height);
    let fields = words(&[0, 1, 0, 0, 0, 0, size, 0x48_0000, 0x48_0000, 0]);
    let entry = boxed(name, &[&fields, &[0, 1], &[0; 32], &[0, 0x18, 0xff, 0xff], &config]);
    Some((entry, codecs))
}
