//! A recording as a tar file that is checked without a cluster. `recording.facts` holds its facts
//! as journals have them, and each part is named by the SHA-256 that a fact gives. The other two
//! files are made from these: `recording.json` says what it is, `recording.wav` is its sound.

use std::collections::BTreeSet;
use std::io::{self, Read, Write};

use serde_json::{Value, json};
use weir_core::journal_file;
use weir_media::recording::Recording;
use weir_model::directory::Directory;
use weir_model::id::{Hash, RecordId};

use super::description::describe;
use super::playback::Playback;

pub(crate) const MANIFEST: &str = "recording.json";
pub(crate) const SOUND: &str = "recording.wav";
pub(crate) const FACTS: &str = "recording.facts";

pub(crate) fn part_name(hash: Hash) -> String {
    format!("{hash}.part")
}

/// Says nothing that the facts and the parts do not: people who wrote notes go by their ids.
pub(crate) fn manifest(id: RecordId, recording: &Recording, playback: &Playback) -> Value {
    let parts: Vec<_> = playback.parts.iter().map(|(part, _)| part).collect();
    let here = recording.parts().filter(|part| {
        part.saved.as_ref().is_some_and(|saved| parts.iter().any(|one| one.sha256 == saved.sha256))
    });
    let here: BTreeSet<u32> = here.map(|part| part.number).collect();
    let recording = describe(id, recording, &here, &Directory::default());
    json!({ "recording": recording, "ms": playback.ms, "parts": parts })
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

/// `facts`: those that the recording is the sum of.
pub(crate) fn write(
    playback: &Playback,
    id: RecordId,
    recording: &Recording,
    facts: &[Vec<u8>],
    to: impl Write,
) -> io::Result<()> {
    let mut archive = tar::Builder::new(to);
    let mut append = |name: &str, bytes: u64, content: &mut dyn Read| {
        let mut header = tar::Header::new_ustar();
        header.set_size(bytes);
        header.set_mode(0o600);
        header.set_mtime(recording.began().0 / 1_000);
        archive.append_data(&mut header, name, content)
    };
    let manifest = serde_json::to_vec_pretty(&manifest(id, recording, playback))?;
    for (name, content) in [(MANIFEST, manifest), (FACTS, journal_file::write(facts))] {
        append(name, content.len() as u64, &mut &content[..])?;
    }
    append(SOUND, playback.bytes(), &mut chunks(|offset| playback.read(offset)))?;
    for (part, reader) in &playback.parts {
        append(&part_name(part.sha256), reader.bytes(), &mut chunks(|at| reader.raw(at)))?;
    }
    archive.into_inner()?.flush()
}
