//! Gathers the chunks of one backup into packs, and passes over those that the destination has.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use tokio::runtime::Runtime;
use tokio_util::sync::CancellationToken;
use weir_core::host::storage::disk_room;
use weir_model::id::Hash;
use weir_model::text;

use super::age;
use super::destination::Destination;
use super::format::{BackupIndex, FORMAT, Manifest, Pack, chunk_id};

/// A pack ends with the chunk that takes it beyond this.
const PACK_BYTES: usize = 16 << 20;
/// Footage leaves a tenth of the destination, or so much, to all else.
const RESERVE_MAX_BYTES: u64 = 4 << 30;

/// Where packs go, and how they are made.
pub(crate) struct PackTarget<'a> {
    pub(crate) destination: &'a Destination,
    pub(crate) public_keys: &'a [String],
    pub(crate) salt: Hash,
    pub(crate) now_ms: u64,
    pub(crate) stop: &'a CancellationToken,
}

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct PackedBytes {
    pub(crate) held: u64,
    pub(crate) copied: u64,
}

pub(crate) struct Packer<'a> {
    target: PackTarget<'a>,
    /// For `age`, and its time-outs.
    runtime: Runtime,
    packs: Vec<Pack>,
    /// The chunks in `packs` and in the open pack.
    stored: BTreeSet<Hash>,
    used: BTreeSet<Hash>,
    open: Vec<u8>,
    open_chunks: Vec<(Hash, u32)>,
    bytes: PackedBytes,
}

pub(crate) fn must_go_on(stop: &CancellationToken) -> Result<()> {
    ensure!(!stop.is_cancelled(), text!("备份已中止", "the backup was stopped"));
    Ok(())
}

impl<'a> Packer<'a> {
    /// `packs` lie at the destination, and were found whole.
    pub(crate) fn new(target: PackTarget<'a>, packs: Vec<Pack>) -> Result<Self> {
        Ok(Self {
            target,
            runtime: tokio::runtime::Builder::new_current_thread().enable_all().build()?,
            stored: packs.iter().flat_map(|pack| &pack.chunks).map(|(id, _)| *id).collect(),
            packs,
            used: BTreeSet::new(),
            open: Vec::new(),
            open_chunks: Vec::new(),
            bytes: PackedBytes::default(),
        })
    }

    /// Returns the chunk's id.
    pub(crate) fn put(&mut self, chunk: &[u8]) -> Result<Hash> {
        must_go_on(self.target.stop)?;
        let id = chunk_id(self.target.salt, chunk);
        self.bytes.held += chunk.len() as u64;
        self.used.insert(id);
        if self.stored.insert(id) {
            self.open.extend(chunk);
            self.open_chunks.push((id, chunk.len().try_into()?));
            self.bytes.copied += chunk.len() as u64;
        }
        if self.open.len() >= PACK_BYTES {
            self.close_pack()?;
        }
        Ok(id)
    }

    /// Whether the destination has this chunk, or can take it and keep its reserve.
    pub(crate) fn has_room_for(&self, chunk: &[u8]) -> bool {
        let has_room = |(free, all): (u64, u64)| {
            free > (self.open.len() + chunk.len()) as u64 + (all / 10).min(RESERVE_MAX_BYTES)
        };
        disk_room(&self.target.destination.0).is_none_or(has_room)
            || self.stored.contains(&chunk_id(self.target.salt, chunk))
    }

    /// The chunks that follow go into another pack.
    pub(crate) fn close_pack(&mut self) -> Result<()> {
        if !self.open_chunks.is_empty() {
            let (file, chunks) = (self.write(&self.open)?, std::mem::take(&mut self.open_chunks));
            self.packs.push(Pack { file, made_ms: self.target.now_ms, chunks, used_bytes: 0 });
            self.open.clear();
        }
        Ok(())
    }

    fn write(&self, plain: &[u8]) -> Result<Hash> {
        let sealed = self.runtime.block_on(age::encrypt(self.target.public_keys, plain))?;
        self.target.destination.put_pack(&sealed)
    }

    pub(crate) fn finish(mut self, number: u64, manifest: &Manifest) -> Result<PackedBytes> {
        self.close_pack()?;
        let manifest = self.write(&serde_json::to_vec(manifest)?)?;
        for pack in &mut self.packs {
            let used = pack.chunks.iter().filter(|(id, _)| self.used.contains(id));
            pack.used_bytes = used.map(|(_, bytes)| u64::from(*bytes)).sum();
        }
        self.packs.retain(|pack| pack.used_bytes > 0);
        let index = BackupIndex { format: FORMAT, manifest, packs: self.packs };
        self.target.destination.put_index(number, &index)?;
        Ok(self.bytes)
    }
}
