//! Units as a plain MP4 file with its length and its tables, which ordinary players can seek in.
//! It is written front to back, with the tables last. Pauses keep their length: the picture stands.

use super::mp4::{
    PICTURE_TRACK, SOUND_TRACK, boxed, movie, opus_entry, picture_entry, picture_sample, track,
    words,
};
use super::nal::{NalRole, nals};
use super::sound::{SOUND_RATE, SoundClock, sound_samples};
use super::sps::SequenceFormat;
use crate::video::{UnitCodec, UnitKind, VideoUnit};

const BOX_HEAD_BYTES: usize = 8;
const FRAME_DURATION_MS: u32 = 40;
const FRAME_DURATION_MAX_MS: u32 = 1_000;
const TICKS_PER_MS: u32 = SOUND_RATE / 1_000;

#[derive(Debug)]
struct FileSample {
    /// When it is shown, in ticks of its track.
    at: u32,
    offset: u64,
    bytes: u32,
    /// Its sample entry, from 1.
    entry: u32,
    is_key: bool,
}

#[derive(Debug, Default)]
pub struct Mp4File {
    written: u64,
    /// The time of the first key frame.
    origin_ms: Option<u32>,
    size: (u16, u16),
    /// One for each change of the parameter sets.
    entries: Vec<Vec<u8>>,
    pictures: Vec<FileSample>,
    sounds: Vec<FileSample>,
    clock: SoundClock,
    sound_end: u32,
}

impl Mp4File {
    /// The next bytes of the file. Pictures come in decoding order; sound must be Opus.
    pub fn append(&mut self, units: &[VideoUnit]) -> Vec<u8> {
        let mut bytes = Vec::new();
        if self.written == 0 {
            bytes = boxed(b"ftyp", &[b"isom\0\0\x02\0isomiso2mp41"]);
        }
        let (first, mut data) = (self.written + (bytes.len() + BOX_HEAD_BYTES) as u64, Vec::new());
        for unit in units {
            let offset = first + data.len() as u64;
            let sample = match unit.kind {
                UnitKind::Key | UnitKind::Delta => self.picture(unit, offset),
                UnitKind::Sound => self.sound(unit, offset),
                UnitKind::Still => None,
            };
            data.extend_from_slice(&sample.unwrap_or_default());
        }
        bytes.append(&mut boxed(b"mdat", &[&data]));
        self.written += bytes.len() as u64;
        bytes
    }

    fn picture(&mut self, unit: &VideoUnit, offset: u64) -> Option<Vec<u8>> {
        let is_key = unit.kind == UnitKind::Key;
        if is_key && let Some((entry, format)) = entry_of(unit) {
            if self.entries.last() != Some(&entry) {
                self.entries.push(entry);
            }
            self.size = self.size.max((format.width, format.height));
            self.origin_ms.get_or_insert(unit.at_ms);
        }
        // A frame that is shown before the first key frame builds on what is not in the file.
        let (at, sample) = (unit.at_ms.checked_sub(self.origin_ms?)?, picture_sample(unit));
        let (bytes, entry) = (sample.len() as u32, self.entries.len() as u32);
        self.pictures.push(FileSample { at, offset, bytes, entry, is_key });
        Some(sample)
    }

    fn sound(&mut self, unit: &VideoUnit, offset: u64) -> Option<Vec<u8>> {
        let samples = sound_samples(unit.codec, &unit.bytes);
        let samples = samples.filter(|_| unit.codec == UnitCodec::Opus)?;
        let at_ms = unit.at_ms.checked_sub(self.origin_ms?)?;
        self.sound_end = u32::try_from(self.clock.place(at_ms.into(), samples)?.end).ok()?;
        let (at, bytes) = (self.sound_end - samples, unit.bytes.len() as u32);
        self.sounds.push(FileSample { at, offset, bytes, entry: 1, is_key: true });
        Some(unit.bytes.clone())
    }

    /// The last bytes of the file. `None`: it has no picture.
    pub fn finish(&self) -> Option<Vec<u8>> {
        let (mut tracks, mut duration_ms) = self.picture_track()?;
        if let Some(first) = self.sounds.first() {
            let starts: Vec<u32> = self.sounds.iter().map(|one| one.at).collect();
            let [late_ms, end_ms] = [first.at, self.sound_end].map(|ticks| ticks / TICKS_PER_MS);
            let silence = (late_ms > 0).then_some([late_ms, u32::MAX, 0x1_0000]);
            let edits = edits(silence.into_iter().chain([[end_ms - late_ms, 0, 0x1_0000]]));
            let tables = tables(&[opus_entry()], &self.sounds, &starts, self.sound_end);
            tracks.extend(track(SOUND_TRACK, (0, 0), end_ms, &edits, &tables));
            duration_ms = duration_ms.max(end_ms);
        }
        Some(movie(duration_ms, &tracks))
    }

    /// Frames are decoded at the times of showing in their order, early enough for B-frames.
    fn picture_track(&self) -> Option<(Vec<u8>, u32)> {
        let mut decoded: Vec<u32> = self.pictures.iter().map(|one| one.at).collect();
        decoded.sort_unstable();
        let mut next = 0;
        for at in &mut decoded {
            *at = next.max(*at);
            next = at.saturating_add(1);
        }
        let last_ms = match *decoded.as_slice() {
            [.., before, last] => (last - before).min(FRAME_DURATION_MAX_MS),
            _ => FRAME_DURATION_MS,
        };
        let end_ms = decoded.last()?.saturating_add(last_ms);
        let pairs = || self.pictures.iter().map(|one| one.at).zip(decoded.iter().copied());
        let lead_ms = pairs().map(|(shown, decoded)| decoded.saturating_sub(shown)).max()?;
        let mut tables = tables(&self.entries, &self.pictures, &decoded, end_ms);
        if lead_ms > 0 {
            let later = pairs().map(|(shown, decoded)| shown.saturating_add(lead_ms) - decoded);
            tables.extend(table(b"ctts", runs(later)));
        }
        let keys = (1_u32..).zip(&self.pictures).filter(|(_, one)| one.is_key);
        tables.extend(table(b"stss", keys.map(|(number, _)| [number])));
        let edits = edits([[end_ms, lead_ms, 0x1_0000]]);
        Some((track(PICTURE_TRACK, self.size, end_ms, &edits, &tables), end_ms))
    }
}

fn entry_of(key: &VideoUnit) -> Option<(Vec<u8>, SequenceFormat)> {
    let mut sets = nals(&key.bytes);
    sets.retain(|nal| NalRole::of(key.codec, nal).is_parameter_set());
    let sps = sets.iter().find(|nal| NalRole::of(key.codec, nal) == NalRole::Sps)?;
    let format = SequenceFormat::read(key.codec, sps)?;
    Some((picture_entry(key.codec, &format, &sets)?.0, format))
}

fn table<const N: usize>(name: &[u8; 4], rows: impl IntoIterator<Item = [u32; N]>) -> Vec<u8> {
    let rows: Vec<[u32; N]> = rows.into_iter().collect();
    boxed(name, &[&words(&[0, rows.len() as u32]), &words(rows.as_flattened())])
}

/// Each edit is its length, where it begins in its track, and its speed (§8.6.6).
fn edits(rows: impl IntoIterator<Item = [u32; 3]>) -> Vec<u8> {
    boxed(b"edts", &[&table(b"elst", rows)])
}

/// How often each value comes in a row, and the value.
fn runs(values: impl Iterator<Item = u32>) -> Vec<[u32; 2]> {
    let mut runs: Vec<[u32; 2]> = Vec::new();
    for value in values {
        match runs.last_mut() {
            Some([count, last]) if *last == value => *count += 1,
            _ => runs.push([1, value]),
        }
    }
    runs
}

/// Each sample is a chunk of its own.
fn tables(entries: &[Vec<u8>], samples: &[FileSample], decoded: &[u32], end: u32) -> Vec<u8> {
    let ends = decoded.iter().copied().skip(1).chain([end]);
    let durations = ends.zip(decoded).map(|(end, start)| end.saturating_sub(*start));
    let mut first = 1;
    let chunks = runs(samples.iter().map(|one| one.entry)).into_iter().map(|[count, entry]| {
        first += count;
        [first - count, 1, entry]
    });
    let sizes: Vec<u32> = samples.iter().map(|one| one.bytes).collect();
    [
        boxed(b"stsd", &[&words(&[0, entries.len() as u32]), &entries.concat()]),
        table(b"stts", runs(durations)),
        table(b"stsc", chunks),
        boxed(b"stsz", &[&words(&[0, 0, sizes.len() as u32]), &words(&sizes)]),
        table(b"co64", samples.iter().map(|one| [(one.offset >> 32) as u32, one.offset as u32])),
    ]
    .concat()
}
