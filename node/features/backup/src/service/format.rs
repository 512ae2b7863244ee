//! What a daily backup consists of. Later releases must read it: a field that is added has a
//! default, and any other change raises [`FORMAT`].

use serde::{Deserialize, Serialize};
use weir_model::id::Hash;

pub(crate) const FORMAT: u8 = 1;
/// A pack that holds what was deleted or erased is written anew at this age.
const STALE_PACK_AGE_MS: u64 = 30 * 24 * 3_600_000;

/// The files that one backup needs. It is not encrypted, and tells nothing but sizes and times.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct BackupIndex {
    pub(crate) format: u8,
    /// The encrypted file with the [`Manifest`].
    pub(crate) manifest: Hash,
    pub(crate) packs: Vec<Pack>,
}

impl BackupIndex {
    pub(crate) fn files(&self) -> impl Iterator<Item = Hash> {
        self.packs.iter().map(|pack| pack.file).chain([self.manifest])
    }
}

/// An encrypted file of chunks, one after the other.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Pack {
    /// The SHA-256 of the file, which is also its name.
    pub(crate) file: Hash,
    pub(crate) made_ms: u64,
    /// The id and the length of each.
    pub(crate) chunks: Vec<(Hash, u32)>,
    /// How much of it this backup needs.
    pub(crate) used_bytes: u64,
}

impl Pack {
    /// Whether the next backup may refer to it. Otherwise what is still needed of it is copied
    /// again, so that a few chunks do not keep a whole pack for ever.
    pub(crate) fn is_worth_keeping(&self, now_ms: u64) -> bool {
        let bytes: u64 = self.chunks.iter().map(|(_, bytes)| u64::from(*bytes)).sum();
        let is_young = now_ms.abs_diff(self.made_ms) < STALE_PACK_AGE_MS;
        self.used_bytes >= bytes || (is_young && self.used_bytes >= bytes / 2)
    }
}

/// What the chunks of one backup make up.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Manifest {
    pub(crate) node: String,
    pub(crate) site: String,
    pub(crate) version: String,
    pub(crate) taken_ms: u64,
    /// See [`chunk_id`].
    pub(crate) salt: Hash,
    /// The agreed state.
    pub(crate) state: Vec<Hash>,
    /// Journals, records and readings.
    pub(crate) rows: Vec<Hash>,
    /// Each with its path in the data folder.
    pub(crate) files: Vec<(String, Vec<Hash>)>,
}

/// The salt is secret, so that nobody finds a short PIN by trying its file against the index.
pub(crate) fn chunk_id(salt: Hash, bytes: &[u8]) -> Hash {
    Hash::of(&[&salt.0, bytes])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pack_is_given_up_when_most_of_it_is_unused_or_some_of_it_for_a_month() {
        let is_kept = |used_bytes, days: u64| {
            let chunks = vec![(Hash([1; 32]), 60), (Hash([2; 32]), 40)];
            let pack = Pack { file: Hash::default(), made_ms: 0, chunks, used_bytes };
            pack.is_worth_keeping(days * 24 * 3_600_000)
        };
        assert!(is_kept(100, 1_000) && is_kept(60, 29));
        assert!(!is_kept(60, 30) && !is_kept(40, 1));
    }
}
