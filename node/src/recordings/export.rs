//! A recording as a tar file that is checked without a cluster: `recording.json` says what it is,
//! each part is named by the SHA-256 that the journal holds, and `recording.wav` is what they sound
//! like. The check makes that sound again, so a changed WAV file is found too.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::unix::fs::FileExt;
use std::path::Path;

use serde::{Deserialize, Serialize};
use weir_consensus::blob::BlobReader;
use weir_model::id::{Hash, WallMs};

use super::playback::{PartLayout, Playback};

const MANIFEST: &str = "recording.json";
const SOUND: &str = "recording.wav";
const MANIFEST_MAX_BYTES: u64 = 16 << 20;
const FILES_MAX: usize = 1_024;
/// Another build of libopus rounds differently.
const OPUS_TOLERANCE: u16 = 64;

#[derive(Serialize, Deserialize)]
struct ExportManifest {
    /// As the API shows it.
    recording: serde_json::Value,
    ms: u64,
    parts: Vec<PartLayout>,
}

fn part_name(hash: Hash) -> String {
    format!("{hash}.part")
}

/// Reads what a function gives from an offset on.
struct Chunks<F> {
    read: F,
    offset: u64,
    chunk: io::Cursor<Vec<u8>>,
}

impl<F: Fn(u64) -> io::Result<Vec<u8>>> Read for Chunks<F> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.chunk.position() >= self.chunk.get_ref().len() as u64 {
            self.chunk = io::Cursor::new((self.read)(self.offset)?);
            self.offset += self.chunk.get_ref().len() as u64;
        }
        self.chunk.read(into)
    }
}

fn chunks(read: impl Fn(u64) -> io::Result<Vec<u8>>) -> impl Read {
    Chunks { read, offset: 0, chunk: io::Cursor::default() }
}

/// `recording`: as the API shows it.
pub(crate) fn write(
    playback: &Playback,
    (recording, began): (serde_json::Value, WallMs),
    to: impl Write,
) -> io::Result<()> {
    let mut archive = tar::Builder::new(to);
    let mut append = |name: &str, bytes: u64, content: &mut dyn Read| {
        let mut header = tar::Header::new_ustar();
        header.set_size(bytes);
        header.set_mode(0o600);
        header.set_mtime(began.0 / 1_000);
        archive.append_data(&mut header, name, content)
    };
    let parts = playback.parts.iter().map(|(part, _)| part.clone()).collect();
    let manifest =
        serde_json::to_vec_pretty(&ExportManifest { recording, ms: playback.ms, parts })?;
    append(MANIFEST, manifest.len() as u64, &mut &manifest[..])?;
    append(SOUND, playback.bytes(), &mut chunks(|offset| playback.read(offset)))?;
    for (part, reader) in &playback.parts {
        append(&part_name(part.sha256), reader.bytes(), &mut chunks(|at| reader.raw(at)))?;
    }
    archive.into_inner()?.flush()
}

/// What is wrong with an exported file.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ExportFault {
    #[error(
        "不是 weir 导出的录音，或文件不完整（{0}）；请重新导出 / this is no recording that weir has \
         exported, or it is cut short ({0}); export it again"
    )]
    Unreadable(#[from] io::Error),
    #[error("文件中缺少 {0} / {0} is missing from the file")]
    Missing(String),
    #[error(
        "{0} 被改动：从第 {1} 字节、第 {2} 秒起不符 / {0} was changed: it differs from byte {1} on, \
         after {2} s"
    )]
    Changed(String, u64, u64),
}

/// Where each file lies in the archive.
fn places(file: &File) -> io::Result<BTreeMap<String, (u64, u64)>> {
    let (mut archive, mut places) = (tar::Archive::new(file), BTreeMap::new());
    for entry in archive.entries_with_seek()?.take(FILES_MAX) {
        let entry = entry?;
        let path = entry.path()?;
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        places.insert(name, (entry.raw_file_position(), entry.size()));
    }
    Ok(places)
}

/// Returns the hashes of its parts, to be looked for in journals.
pub(crate) fn verify(path: &Path) -> Result<Vec<Hash>, ExportFault> {
    let file = File::open(path)?;
    let places = places(&file)?;
    let place = |name: &str| places.get(name).copied().ok_or(ExportFault::Missing(name.into()));
    let (start, bytes) = place(MANIFEST)?;
    let mut manifest = vec![0; usize::try_from(bytes.min(MANIFEST_MAX_BYTES)).unwrap_or_default()];
    file.read_exact_at(&mut manifest, start)?;
    let manifest: ExportManifest = serde_json::from_slice(&manifest).map_err(io::Error::from)?;
    let mut parts = Vec::new();
    for part in manifest.parts.into_iter().take(FILES_MAX) {
        let name = part_name(part.sha256);
        let (start, bytes) = place(&name)?;
        let reader = BlobReader::new(file.try_clone()?, start, bytes)?;
        if let Some(damage) = reader.damage(part.sha256)? {
            return Err(ExportFault::Changed(
                name,
                damage.offset,
                (damage.after_ms / 1_000).into(),
            ));
        }
        parts.push((part, reader));
    }
    if parts.is_empty() {
        return Err(ExportFault::Missing("*.part".into()));
    }
    let playback = Playback::new(parts, manifest.ms);
    compare_sound(&playback, &file, place(SOUND)?)?;
    Ok(playback.parts.iter().map(|(part, _)| part.sha256).collect())
}

fn compare_sound(
    playback: &Playback,
    file: &File,
    (start, bytes): (u64, u64),
) -> Result<(), ExportFault> {
    let changed = |offset: u64| {
        let seconds = playback.ms * (offset / 1_000) / playback.bytes().max(1);
        ExportFault::Changed(SOUND.into(), offset, seconds)
    };
    if bytes != playback.bytes() {
        return Err(changed(bytes.min(playback.bytes())));
    }
    let is_wide = playback.parts.iter().any(|(part, _)| part.is_wide);
    let mut offset = 0;
    while offset < bytes {
        let made = playback.read(offset)?;
        let mut found = vec![0; made.len()];
        file.read_exact_at(&mut found, start + offset)?;
        let tolerance = if is_wide && offset > 0 { OPUS_TOLERANCE } else { 0 };
        let mut pairs = made.as_chunks::<2>().0.iter().zip(found.as_chunks::<2>().0);
        let differs = |(a, b): (&[u8; 2], &[u8; 2])| {
            i16::from_le_bytes(*a).abs_diff(i16::from_le_bytes(*b)) > tolerance
        };
        if let Some(sample) = pairs.position(differs) {
            return Err(changed(offset + 2 * sample as u64));
        }
        offset += made.len() as u64;
    }
    Ok(())
}
