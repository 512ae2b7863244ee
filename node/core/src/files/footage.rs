//! Where footage lies, and what its feature tells copies and backups: they hold only pinned parts,
//! and a keeper takes them within its own quota.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use tokio::sync::watch;
use weir_consensus::blob::{BlobId, BlobStore};
use weir_model::id::Hash;

/// In the data folder. It may be a link to another disk.
pub const FOOTAGE_FOLDER: &str = "footage";

/// A part with its hash and its length.
pub type PinnedPart = (BlobId, Hash, u64);

pub struct FootageFiles {
    pub folder: PathBuf,
    /// The parts of this site.
    pub parts: BlobStore,
    /// The parts that are kept for other sites.
    pub copies: BlobStore,
    /// The parts of this site that are to have a second copy.
    pub pinned: watch::Sender<Arc<Vec<PinnedPart>>>,
    /// The parts of this site that a backup is to hold, the newest first. `None`: not known yet.
    pub backed_up: watch::Sender<Option<Arc<Vec<BlobId>>>>,
    /// How many more bytes may be kept for other sites.
    pub copy_room: AtomicU64,
}

impl FootageFiles {
    pub(super) fn new(data: &Path) -> Self {
        let folder = data.join(FOOTAGE_FOLDER);
        let [parts, copies] = ["parts", "copies"].map(|name| BlobStore::new(folder.join(name)));
        let (pinned, backed_up, copy_room) = Default::default();
        Self { folder, parts, copies, pinned, backed_up, copy_room }
    }
}
