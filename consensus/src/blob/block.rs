//! A blob's file is a row of blocks: length and time, four bytes each and big-endian; the payload;
//! and a seal, the first bytes of the SHA-256 of all that stands before it in the file. So a torn
//! end is found, a changed byte is placed, and `sha256sum` of the file gives the blob's hash.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;

use sha2::{Digest, Sha256};
use weir_model::id::Hash;

const HEAD_BYTES: usize = 8;
const SEAL_BYTES: usize = 8;
/// Longest payload of a block.
pub const BLOCK_MAX_BYTES: usize = 2 << 20;

/// What was written so far.
#[derive(Debug, Clone, Default)]
pub(super) struct BlockChain {
    hasher: Sha256,
    pub(super) bytes: u64,
}

impl BlockChain {
    /// The next block as it stands in the file.
    pub(super) fn seal(&mut self, at_ms: u32, payload: &[u8]) -> Vec<u8> {
        self.seal_pieces(at_ms, &[payload])
    }

    pub(super) fn seal_pieces(&mut self, at_ms: u32, pieces: &[&[u8]]) -> Vec<u8> {
        let len: usize = pieces.iter().map(|piece| piece.len()).sum();
        let mut block = Vec::with_capacity(HEAD_BYTES + len + SEAL_BYTES);
        block.extend(u32::try_from(len).unwrap_or(u32::MAX).to_be_bytes());
        block.extend(at_ms.to_be_bytes());
        pieces.iter().for_each(|piece| block.extend_from_slice(piece));
        self.hasher.update(&block);
        let seal = &self.hash().0[..SEAL_BYTES];
        self.hasher.update(seal);
        block.extend(seal);
        self.bytes += block.len() as u64;
        block
    }

    pub(super) fn hash(&self) -> Hash {
        Hash(self.hasher.clone().finalize().into())
    }
}

#[derive(Debug, Clone, Copy)]
struct BlockPlace {
    at_ms: u32,
    offset: u64,
    payload_bytes: usize,
}

/// A blob is not what its hash says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BlobDamage {
    /// All before is as it was sealed.
    pub after_ms: u32,
    pub offset: u64,
}

/// A blob in a file, or in a part of one.
#[derive(Debug)]
pub struct BlobReader {
    file: File,
    start: u64,
    bytes: u64,
    blocks: Vec<BlockPlace>,
}

impl BlobReader {
    /// Finds the blocks in `bytes` from `start` on, as far as they are whole.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn new(file: File, start: u64, bytes: u64) -> io::Result<Self> {
        let (mut blocks, mut offset) = (Vec::new(), 0);
        while offset + (HEAD_BYTES + SEAL_BYTES) as u64 <= bytes {
            let mut head = [0; HEAD_BYTES];
            file.read_exact_at(&mut head, start + offset)?;
            let [a, b, c, d, e, f, g, h] = head;
            let payload_bytes = u32::from_be_bytes([a, b, c, d]) as usize;
            let next = offset + (HEAD_BYTES + payload_bytes + SEAL_BYTES) as u64;
            // No block is empty: zeros are what a power cut leaves.
            if !(1..=BLOCK_MAX_BYTES).contains(&payload_bytes) || next > bytes {
                break;
            }
            let at_ms = u32::from_be_bytes([e, f, g, h]);
            blocks.push(BlockPlace { at_ms, offset, payload_bytes });
            offset = next;
        }
        Ok(Self { file, start, bytes, blocks })
    }

    /// # Errors
    /// When the disk fails.
    pub fn whole(file: File) -> io::Result<Self> {
        let bytes = file.metadata()?.len();
        Self::new(file, 0, bytes)
    }

    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Some of the file as it is, from `offset` on; nothing behind its end.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn raw(&self, offset: u64) -> io::Result<Vec<u8>> {
        let left = usize::try_from(self.bytes.saturating_sub(offset)).unwrap_or(usize::MAX);
        let mut bytes = vec![0; left.min(BLOCK_MAX_BYTES)];
        self.file.read_exact_at(&mut bytes, self.start + offset)?;
        Ok(bytes)
    }

    fn block(&self, place: BlockPlace) -> io::Result<Vec<u8>> {
        let mut block = vec![0; HEAD_BYTES + place.payload_bytes + SEAL_BYTES];
        self.file.read_exact_at(&mut block, self.start + place.offset)?;
        Ok(block)
    }

    /// The time of each block, and where it lies in the blob.
    pub fn blocks(&self) -> impl Iterator<Item = (u32, Range<u64>)> {
        let length = |place: &BlockPlace| (HEAD_BYTES + place.payload_bytes + SEAL_BYTES) as u64;
        self.blocks.iter().map(move |one| (one.at_ms, one.offset..one.offset + length(one)))
    }

    /// # Errors
    /// When there is no such block, or the disk fails.
    pub fn payload(&self, nth: usize) -> io::Result<Vec<u8>> {
        let place = self.blocks.get(nth).ok_or(io::ErrorKind::UnexpectedEof)?;
        let mut payload = vec![0; place.payload_bytes];
        self.file.read_exact_at(&mut payload, self.start + place.offset + HEAD_BYTES as u64)?;
        Ok(payload)
    }

    /// The SHA-256 of some whole blocks, as if they were a file of their own.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn hash_of(&self, blocks: Range<usize>) -> io::Result<Hash> {
        let mut hasher = Sha256::new();
        for place in self.blocks.get(blocks).unwrap_or_default() {
            hasher.update(self.block(*place)?);
        }
        Ok(Hash(hasher.finalize().into()))
    }

    /// The payloads of all that was written between two times: a block's time is its end.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn between(&self, from_ms: u32, to_ms: u32) -> io::Result<Vec<u8>> {
        let first = self.blocks.partition_point(|block| block.at_ms < from_ms);
        let last = self.blocks.partition_point(|block| block.at_ms < to_ms);
        let mut payloads = Vec::new();
        for place in self.blocks.iter().take(last + 1).skip(first) {
            payloads.extend(&self.block(*place)?[HEAD_BYTES..][..place.payload_bytes]);
        }
        Ok(payloads)
    }

    /// Shows each block that is as it was sealed, up to the first that is not.
    pub(super) fn walk(&self, mut each: impl FnMut(u32, &[u8])) -> io::Result<BlockChain> {
        let mut chain = BlockChain::default();
        for place in &self.blocks {
            let (block, mut next) = (self.block(*place)?, chain.clone());
            let payload = &block[HEAD_BYTES..][..place.payload_bytes];
            if next.seal(place.at_ms, payload) != block {
                break;
            }
            each(place.at_ms, payload);
            chain = next;
        }
        Ok(chain)
    }

    /// Reads it all. `None`: it has this hash.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn damage(&self, hash: Hash) -> io::Result<Option<BlobDamage>> {
        let mut after_ms = 0;
        let chain = self.walk(|at_ms, _| after_ms = at_ms)?;
        Ok(match (chain.bytes == self.bytes, chain.hash() == hash) {
            (true, true) => None,
            // Sealed anew from somewhere on, or cut short: no seal says where.
            (true, false) => Some(BlobDamage { after_ms: 0, offset: 0 }),
            (false, _) => Some(BlobDamage { after_ms, offset: chain.bytes }),
        })
    }
}
