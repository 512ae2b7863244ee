//! Messages while they are being left: each second is on the disk before the next one, so that a
//! node that dies loses at most that. What could not be saved stays here and is tried again.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use bytes::Bytes;
use tokio::sync::mpsc;
use tokio::task::{JoinHandle, spawn_blocking};
use weir_core::clock_and_random;

use super::VoiceMessage;

/// Seconds that may wait for the disk: more than a message has.
const SECONDS_MAX: usize = 256;

/// Clones share the same state.
#[derive(Clone)]
pub(crate) struct Drafts {
    folder: PathBuf,
    /// Those that somebody is working on.
    open: Arc<Mutex<BTreeSet<String>>>,
}

/// One of them.
pub(crate) struct Draft {
    id: String,
    message: VoiceMessage,
    pub(crate) seconds: mpsc::Sender<Bytes>,
    /// The whole recording, in A-law.
    written: JoinHandle<io::Result<Vec<u8>>>,
}

fn files(folder: &Path, id: &str) -> [PathBuf; 2] {
    [folder.join(format!("{id}.json")), folder.join(format!("{id}.al"))]
}

fn write(
    files: &[PathBuf; 2],
    message: &VoiceMessage,
    mut seconds: mpsc::Receiver<Bytes>,
) -> io::Result<Vec<u8>> {
    let [about, voice] = files;
    if let Some(folder) = about.parent() {
        fs::create_dir_all(folder)?;
    }
    let (mut recorded, mut voice) = (Vec::new(), File::create(voice)?);
    fs::write(about, serde_json::to_vec(message)?)?;
    while let Some(second) = seconds.blocking_recv() {
        voice.write_all(&second)?;
        voice.sync_data()?;
        recorded.extend(second);
    }
    Ok(recorded)
}

impl Draft {
    /// Nothing more is said.
    pub(crate) async fn finish(self) -> io::Result<(String, VoiceMessage, Vec<u8>)> {
        let Self { id, message, seconds, written, .. } = self;
        drop(seconds);
        let recorded = written.await.map_err(io::Error::other)??;
        Ok((id, message, recorded))
    }

    pub(crate) fn id(&self) -> &str {
        &self.id
    }
}

impl Drafts {
    pub(crate) fn new(folder: PathBuf) -> Self {
        Self { folder, open: Arc::default() }
    }

    fn open(&self) -> std::sync::MutexGuard<'_, BTreeSet<String>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn begin(&self, message: VoiceMessage) -> Draft {
        // Two that are left in the same millisecond differ by chance.
        let [a, b, c, d, ..] = clock_and_random::mint().unwrap_or_default();
        let random = u32::from_le_bytes([a, b, c, d]);
        let id = format!("{:x}-{random:08x}", message.left_ms.0);
        self.open().insert(id.clone());
        let (seconds, blocks) = mpsc::channel(SECONDS_MAX);
        let (files, about) = (files(&self.folder, &id), message.clone());
        let written = spawn_blocking(move || write(&files, &about, blocks));
        Draft { id, message, seconds, written }
    }

    /// Nobody works on it any more; it stays to be tried again.
    pub(crate) fn leave(&self, id: &str) {
        self.open().remove(id);
    }

    /// Those that nobody works on: an earlier life of the node, or a full disk, has left them.
    pub(crate) async fn left(&self) -> Vec<(String, VoiceMessage, Vec<u8>)> {
        let drafts = self.clone();
        spawn_blocking(move || drafts.read()).await.unwrap_or_default()
    }

    fn read(&self) -> Vec<(String, VoiceMessage, Vec<u8>)> {
        // Before the first message there is no folder.
        let Ok(entries) = fs::read_dir(&self.folder) else { return Vec::new() };
        let names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
        let ids = names.filter_map(|name| name.strip_suffix(".json").map(str::to_owned));
        let left = ids.filter(|id| !self.open().contains(id));
        let drafts = left.filter_map(|id| {
            let [about, voice] = files(&self.folder, &id);
            let message = serde_json::from_slice(&fs::read(about).ok()?).ok()?;
            Some((id, message, fs::read(voice).unwrap_or_default()))
        });
        drafts.collect()
    }

    /// It is saved, or nobody has spoken.
    pub(crate) async fn remove(&self, id: &str) {
        let files = files(&self.folder, id);
        let removed =
            spawn_blocking(move || files.iter().for_each(|file| _ = fs::remove_file(file)));
        // What stays is found to be saved the next time.
        let _ = removed.await;
        self.leave(id);
    }
}
