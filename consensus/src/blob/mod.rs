//! Blobs: what is too large for a journal, which holds its hash. One grows block by block, outlives
//! a crash up to its last whole block, and never changes once it is finished. Every call waits for
//! the disk. It removes nothing by itself.

mod block;
#[cfg(test)]
mod tests;

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{DirBuilderExt, FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use weir_model::id::{Hash, RecordId, WallMs};

pub use block::{BLOCK_MAX_BYTES, BlobDamage, BlobReader};

use block::BlockChain;

const DAY_MS: u64 = 24 * 3_600_000;
const OPEN_FOLDER: &str = "open";
const INCOMING_FOLDER: &str = "incoming";

/// Names a blob from its first byte on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BlobId {
    pub began: WallMs,
    /// What it belongs to.
    pub record: RecordId,
    /// Tells apart the blobs of that record.
    pub number: u32,
}

impl BlobId {
    fn file_name(self) -> String {
        format!("{}-{}-{:08x}", self.began.0, self.record, self.number)
    }

    fn read(name: &str) -> Option<Self> {
        let (began, rest) = name.split_once('-')?;
        let (record, number) = rest.split_once('-')?;
        let (began, number) = (WallMs(began.parse().ok()?), u32::from_str_radix(number, 16).ok()?);
        Some(Self { began, record: record.parse().ok()?, number })
    }
}

/// A blob that grows.
#[derive(Debug)]
pub struct BlobWriter {
    file: Arc<File>,
    chain: BlockChain,
}

impl BlobWriter {
    /// Outlives the process on return, and the host once its file is synced.
    ///
    /// # Errors
    /// When the disk takes no more; the blob is then as before, and may be written on.
    pub fn append(&mut self, at_ms: u32, payload: &[u8]) -> io::Result<()> {
        if !(1..=BLOCK_MAX_BYTES).contains(&payload.len()) {
            return Err(ErrorKind::InvalidInput.into());
        }
        let mut next = self.chain.clone();
        self.file.write_all_at(&next.seal(at_ms, payload), self.chain.bytes)?;
        self.chain = next;
        Ok(())
    }

    /// To sync it while it is written on.
    pub fn file(&self) -> Arc<File> {
        self.file.clone()
    }

    /// Returns its hash and its length. It stays unfinished until [`BlobStore::shelve`].
    ///
    /// # Errors
    /// When the disk fails.
    pub fn close(self) -> io::Result<(Hash, u64)> {
        self.file.set_len(self.chain.bytes)?;
        self.file.sync_all()?;
        Ok((self.chain.hash(), self.chain.bytes))
    }
}

/// Blobs of one kind in a folder, those of a day together.
#[derive(Debug, Clone)]
pub struct BlobStore {
    folder: PathBuf,
}

fn parent(path: &Path) -> &Path {
    path.parent().unwrap_or(path)
}

/// For nobody else to read.
fn make_parent(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(parent(path))
}

fn open_to_write(path: &Path) -> io::Result<File> {
    make_parent(path)?;
    OpenOptions::new().read(true).write(true).create(true).truncate(false).mode(0o600).open(path)
}

/// A folder that is not there is empty.
fn entries(folder: &Path) -> io::Result<Vec<fs::DirEntry>> {
    match fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
        entries => entries?.collect(),
    }
}

/// With their lengths, the oldest first.
fn blobs_in(folder: &Path) -> io::Result<Vec<(BlobId, u64)>> {
    let blob = |entry: fs::DirEntry| {
        Some((BlobId::read(entry.file_name().to_str()?)?, entry.metadata().ok()?.len()))
    };
    let mut blobs: Vec<_> = entries(folder)?.into_iter().filter_map(blob).collect();
    blobs.sort_unstable();
    Ok(blobs)
}

impl BlobStore {
    pub fn new(folder: PathBuf) -> Self {
        Self { folder }
    }

    fn in_folder(&self, folder: &str, id: BlobId) -> PathBuf {
        self.folder.join(folder).join(id.file_name())
    }

    fn path(&self, id: BlobId) -> PathBuf {
        self.in_folder(&(id.began.0 / DAY_MS).to_string(), id)
    }

    /// # Errors
    /// When the disk takes no file.
    pub fn create(&self, id: BlobId) -> io::Result<BlobWriter> {
        let file = open_to_write(&self.in_folder(OPEN_FOLDER, id))?;
        Ok(BlobWriter { file: file.into(), chain: BlockChain::default() })
    }

    /// Those that are being written, or were when the process ended.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn unfinished(&self) -> io::Result<Vec<BlobId>> {
        Ok(blobs_in(&self.folder.join(OPEN_FOLDER))?.into_iter().map(|(id, _)| id).collect())
    }

    /// Takes up an unfinished one behind its last whole block, and shows each of those.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn recover(&self, id: BlobId, each: impl FnMut(u32, &[u8])) -> io::Result<BlobWriter> {
        let file = open_to_write(&self.in_folder(OPEN_FOLDER, id))?;
        let chain = BlobReader::whole(file.try_clone()?)?.walk(each)?;
        Ok(BlobWriter { file: file.into(), chain })
    }

    /// A closed one is finished: its hash is written down.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn shelve(&self, id: BlobId) -> io::Result<()> {
        self.move_in(&self.in_folder(OPEN_FOLDER, id), id)
    }

    fn move_in(&self, from: &Path, id: BlobId) -> io::Result<()> {
        let path = self.path(id);
        make_parent(&path)?;
        fs::rename(from, &path)?;
        File::open(parent(&path))?.sync_all()
    }

    pub fn has(&self, id: BlobId) -> bool {
        self.path(id).is_file()
    }

    /// # Errors
    /// When it is not here.
    pub fn file(&self, id: BlobId) -> io::Result<File> {
        File::open(self.path(id))
    }

    /// # Errors
    /// When it is not here, or the disk fails.
    pub fn reader(&self, id: BlobId) -> io::Result<BlobReader> {
        BlobReader::whole(self.file(id)?)
    }

    /// Up to `most` bytes from `offset` on, for another node.
    ///
    /// # Errors
    /// When it is not here, or the disk fails.
    pub fn piece(&self, id: BlobId, offset: u64, most: usize) -> io::Result<Vec<u8>> {
        let mut piece = vec![0; most];
        let read = self.file(id)?.read_at(&mut piece, offset)?;
        piece.truncate(read);
        Ok(piece)
    }

    /// How much of it has come from another node, in this life or an earlier one.
    pub fn received(&self, id: BlobId) -> u64 {
        fs::metadata(self.in_folder(INCOMING_FOLDER, id)).map_or(0, |file| file.len())
    }

    /// # Errors
    /// When the disk takes no more.
    pub fn receive(&self, id: BlobId, offset: u64, piece: &[u8]) -> io::Result<()> {
        open_to_write(&self.in_folder(INCOMING_FOLDER, id))?.write_all_at(piece, offset)
    }

    /// All of it has come.
    ///
    /// # Errors
    /// When the disk fails, or it has another hash; then it has to come again.
    pub fn finish_receiving(&self, id: BlobId, hash: Hash) -> io::Result<()> {
        let path = self.in_folder(INCOMING_FOLDER, id);
        let file = open_to_write(&path)?;
        file.sync_all()?;
        if BlobReader::whole(file)?.damage(hash)?.is_some() {
            fs::remove_file(&path)?;
            return Err(io::Error::new(ErrorKind::InvalidData, "what came has another hash"));
        }
        self.move_in(&path, id)
    }

    /// A damaged one stays for whoever wants to look, and counts as not here.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn set_aside(&self, id: BlobId) -> io::Result<()> {
        fs::rename(self.path(id), self.path(id).with_extension("bad"))
    }

    /// # Errors
    /// When the disk fails.
    pub fn remove(&self, id: BlobId) -> io::Result<()> {
        let path = self.path(id);
        fs::remove_file(&path)?;
        // It goes with the last of its day.
        let _not_empty = fs::remove_dir(parent(&path));
        Ok(())
    }

    /// All that are finished, with their lengths, the oldest first.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn list(&self) -> io::Result<Vec<(BlobId, u64)>> {
        let mut all = Vec::new();
        for entry in entries(&self.folder)? {
            if entry.file_name().to_str().is_some_and(|day| day.parse::<u64>().is_ok()) {
                all.extend(blobs_in(&entry.path())?);
            }
        }
        all.sort_unstable();
        Ok(all)
    }
}
