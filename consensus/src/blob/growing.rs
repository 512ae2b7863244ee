//! Blobs that grow block by block, such as recordings. One outlives a crash up to its last whole
//! block. Those of a day lie in one folder.

use std::fs::File;
use std::io::{self, ErrorKind};
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use weir_model::id::{Hash, RecordId, WallMs};

use super::block::{BLOCK_MAX_BYTES, BlobReader, BlockChain};
use super::{BlobName, BlobStore, blobs_in, entries, open_to_write};

const DAY_MS: u64 = 24 * 3_600_000;
pub(super) const OPEN_FOLDER: &str = "open";
const INCOMING_FOLDER: &str = "incoming";
const OPERATIONS_MAX: usize = 64;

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
    pub(super) fn path_in(self, folder: &str) -> PathBuf {
        format!("{folder}/{}-{}-{:08x}", self.began.0, self.record, self.number).into()
    }
}

impl BlobName for BlobId {
    fn path(self) -> PathBuf {
        self.path_in(&(self.began.0 / DAY_MS).to_string())
    }

    fn incoming_path(self) -> PathBuf {
        self.path_in(INCOMING_FOLDER)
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
        self.append_pieces(at_ms, &[payload])
    }

    /// Appends one block whose payload is these pieces.
    ///
    /// # Errors
    /// Those of [`Self::append`].
    pub fn append_pieces(&mut self, at_ms: u32, pieces: &[&[u8]]) -> io::Result<()> {
        let bytes: usize = pieces.iter().map(|piece| piece.len()).sum();
        if !(1..=BLOCK_MAX_BYTES).contains(&bytes) {
            return Err(ErrorKind::InvalidInput.into());
        }
        let mut next = self.chain.clone();
        self.file.write_all_at(&next.seal_pieces(at_ms, pieces), self.chain.bytes)?;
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

impl BlobStore<BlobId> {
    pub fn new(folder: PathBuf) -> Self {
        Self::with(folder, OPERATIONS_MAX, None)
    }

    pub(super) fn in_folder(&self, folder: &str, id: BlobId) -> PathBuf {
        self.folder.join(id.path_in(folder))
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

    /// # Errors
    /// When it is not here, or the disk fails.
    pub fn reader(&self, id: BlobId) -> io::Result<BlobReader> {
        BlobReader::whole(File::open(self.path(id))?)
    }

    /// Opens one to be read, finished or not.
    ///
    /// # Errors
    /// When it is not here, or the disk fails.
    pub fn open_growing(&self, id: BlobId) -> io::Result<File> {
        File::open(self.in_folder(OPEN_FOLDER, id)).or_else(|_| File::open(self.path(id)))
    }

    /// The days on which finished ones began, counted from 1970, the oldest first.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn days(&self) -> io::Result<Vec<u64>> {
        let names = entries(&self.folder)?.into_iter().map(|entry| entry.file_name());
        let mut days: Vec<u64> = names.filter_map(|name| name.to_str()?.parse().ok()).collect();
        days.sort_unstable();
        Ok(days)
    }

    /// The finished ones of one day, with their lengths, the oldest first.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn list_day(&self, day: u64) -> io::Result<Vec<(BlobId, u64)>> {
        blobs_in(&self.folder.join(day.to_string()))
    }

    /// All that are finished, with their lengths, the oldest first.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn list(&self) -> io::Result<Vec<(BlobId, u64)>> {
        let mut all = Vec::new();
        for day in self.days()? {
            all.extend(self.list_day(day)?);
        }
        all.sort_unstable();
        Ok(all)
    }
}
