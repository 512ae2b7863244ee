//! Recordings, voicemail, fax pages and pictures on this disk, and their way from node to node: in
//! bulk, behind everything else on a link, in pieces that go on where they stopped. None crosses a
//! satellite whose budget for the day is spent.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use weir_consensus::blob::{BlobError, BlobId, BlobName, BlobStore, FetchClaim, HashedBlobs};
use weir_model::id::{Hash, NodeId, SiteId};

use super::allowance::AllowanceMeter;
use super::footage::FootageFiles;
use super::message::{CopyRequest, PieceEndpoint};
use super::older::{
    BlobEndpoint, BlobPiece, BlobRequest, FaxPdfEndpoint, FaxPdfRequest, PIECE_OPTIONS,
    StillEndpoint, StillRequest,
};
use super::places::CopyPlaces;
use crate::clock_and_random::wall;
use crate::endpoint::{CallOptions, call_with};
use crate::host::storage::disk_room;
use crate::sites::{Sites, budget};
use crate::sounds::staging;

/// A second of a slow satellite.
const SATELLITE_PIECE_BYTES: usize = 16 << 10;
pub const PIECE_BYTES: usize = 96 << 10;
/// While a person waits for a page or a picture.
const WAITED_PIECE_TIMEOUT: Duration = Duration::from_secs(20);
pub const FAXES_MAX_BYTES: u64 = 4 << 30;
pub const ATTACHMENTS_MAX_BYTES: u64 = 4 << 30;
const FOLDER_MAX_BYTES: u64 = 2 << 30;
/// Removed at once from a full folder.
const REMOVED_COUNT: usize = 100;
/// Copies leave a tenth of the disk, or so much, to what this node writes itself.
const RESERVE_MAX_BYTES: u64 = 2 << 30;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum FileKind {
    /// One part of a recording.
    Recording(BlobId),
    /// A message or a greeting.
    Voicemail,
    Fax,
    Picture,
    /// One part of a camera's footage.
    Footage(BlobId),
    /// A photograph or a voice note of a patrol report.
    Attachment,
}

impl FileKind {
    /// What metrics and the API call it.
    pub fn word(self) -> &'static str {
        match self {
            Self::Recording(_) => "recording",
            Self::Voicemail => "voicemail",
            Self::Fax => "fax",
            Self::Picture => "picture",
            Self::Footage(_) => "footage",
            Self::Attachment => "attachment",
        }
    }
}

/// A blob that a record or a list of a site names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SiteFile {
    pub kind: FileKind,
    pub sha256: Hash,
    pub bytes: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum FetchReason {
    /// Between sites it counts against the owner's allowance.
    Copy,
    /// Somebody wants to hear or see it.
    Person,
}

/// One file on its way here.
#[derive(Clone, Copy)]
pub struct FileFetch<'a> {
    pub file: SiteFile,
    pub owner: &'a SiteId,
    pub reason: FetchReason,
}

/// The stores of all kinds. Parts of recordings lie together whichever site made them; the
/// other kinds that are kept for another site lie in a folder of that site.
pub struct SiteFiles {
    data: PathBuf,
    pub sites: Sites,
    pub parts: BlobStore,
    pub footage: FootageFiles,
    /// Opened at their first use: a failed disk must not keep the node from starting.
    stores: tokio::sync::Mutex<BTreeMap<PathBuf, HashedBlobs>>,
    places: Mutex<Arc<CopyPlaces>>,
    pub meter: AllowanceMeter,
}

/// Removes the oldest files of a full store, except those that are needed.
pub async fn make_room(store: &HashedBlobs, needed: BTreeSet<Hash>) -> std::io::Result<()> {
    let removed = store.on_disk(move |store| {
        let mut spare: Vec<Hash> = store.hashes();
        spare.retain(|hash| !needed.contains(hash));
        spare.sort_by_cached_key(|hash| {
            store.path(*hash).metadata().and_then(|one| one.modified()).ok()
        });
        spare.into_iter().take(REMOVED_COUNT).try_for_each(|hash| store.remove(hash))
    });
    removed.await
}

impl SiteFiles {
    pub fn new(data: &Path, sites: &Sites) -> Arc<Self> {
        Arc::new(Self {
            data: data.to_owned(),
            sites: sites.clone(),
            parts: BlobStore::new(data.join("recordings")),
            footage: FootageFiles::new(data),
            stores: tokio::sync::Mutex::default(),
            places: Mutex::default(),
            meter: AllowanceMeter::new(data.join("copy-allowance.json")),
        })
    }

    pub fn places(&self) -> Arc<CopyPlaces> {
        let (view, mut known) = (self.sites.agreed.borrow().clone(), lock(&self.places));
        if !known.is_current(&view.state) {
            *known = Arc::new(CopyPlaces::of(&view.state, self.sites.me, &self.sites.own));
        }
        known.clone()
    }

    /// Holds what is kept for another site. An id alone could be `..`.
    pub fn folder_of(&self, site: &SiteId) -> PathBuf {
        self.data.join(FOLDER).join(format!("site-{site}"))
    }

    fn folder(&self, owner: &SiteId, kind: FileKind) -> PathBuf {
        match kind {
            _ if *owner != self.sites.own => self.folder_of(owner).join(kind.word()),
            FileKind::Fax => self.data.join("faxes/pdf"),
            FileKind::Picture => self.data.join("pictures"),
            FileKind::Attachment => self.data.join("attachments"),
            FileKind::Voicemail | FileKind::Recording(_) | FileKind::Footage(_) => {
                self.data.join(kind.word())
            }
        }
    }

    /// This node's own voicemail, fax pages or pictures, and those that were fetched to be seen.
    pub async fn store(&self, kind: FileKind) -> Result<HashedBlobs, BlobError> {
        self.store_of(&self.sites.own, kind).await
    }

    pub async fn store_of(&self, owner: &SiteId, kind: FileKind) -> Result<HashedBlobs, BlobError> {
        let (folder, mut stores) = (self.folder(owner, kind), self.stores.lock().await);
        if let Some(store) = stores.get(&folder) {
            return Ok(store.clone());
        }
        let most = match kind {
            FileKind::Fax => FAXES_MAX_BYTES,
            FileKind::Attachment => ATTACHMENTS_MAX_BYTES,
            _ => FOLDER_MAX_BYTES,
        };
        let store = HashedBlobs::open(folder.clone(), most).await?;
        stores.insert(folder, store.clone());
        Ok(store)
    }

    /// Removes the settings, voicemail, fax pages and pictures that are kept for a site.
    pub async fn drop_site(&self, site: &SiteId) -> std::io::Result<()> {
        let folder = self.folder_of(site);
        self.stores.lock().await.retain(|path, _| !path.starts_with(&folder));
        tokio::fs::remove_dir_all(folder).await
    }

    /// The store and the name of a file that was written block by block.
    fn grown(&self, owner: &SiteId, kind: FileKind) -> Option<(&BlobStore, BlobId)> {
        match kind {
            FileKind::Recording(blob) => Some((&self.parts, blob)),
            FileKind::Footage(blob) if *owner == self.sites.own => {
                Some((&self.footage.parts, blob))
            }
            FileKind::Footage(blob) => Some((&self.footage.copies, blob)),
            FileKind::Voicemail | FileKind::Fax | FileKind::Picture | FileKind::Attachment => None,
        }
    }

    fn path(&self, owner: &SiteId, file: SiteFile) -> PathBuf {
        match self.grown(owner, file.kind) {
            Some((store, blob)) => store.path(blob),
            None => self.folder(owner, file.kind).join(file.sha256.path()),
        }
    }

    /// Whether each of a site's files lies here.
    pub async fn has(&self, owner: &SiteId, files: &[SiteFile]) -> Option<Vec<bool>> {
        let paths: Vec<PathBuf> = files.iter().map(|file| self.path(owner, *file)).collect();
        let look = move |_: &BlobStore| {
            std::io::Result::Ok(paths.iter().map(|one| one.is_file()).collect())
        };
        self.parts.on_disk(look).await.ok()
    }

    async fn has_one(&self, owner: &SiteId, file: SiteFile) -> bool {
        self.has(owner, &[file]).await.is_some_and(|found| found == [true])
    }

    /// Whether so many bytes more leave the disk its reserve.
    pub async fn has_room_for(&self, bytes: u64) -> bool {
        let data = self.data.clone();
        let room = self.parts.on_disk(move |_| std::io::Result::Ok(disk_room(&data))).await;
        room.ok()
            .flatten()
            .is_none_or(|(free, all)| free > bytes + (all / 10).min(RESERVE_MAX_BYTES))
    }

    /// The other nodes of these sites that are in reach, those behind a satellite last.
    pub fn nodes_of(&self, sites: &[SiteId]) -> Vec<NodeId> {
        let members = self.sites.agreed.borrow().state.members.clone();
        let there =
            sites.iter().flat_map(|site| members.values().filter(move |one| one.site == *site));
        let mut nodes: Vec<NodeId> = there.map(|one| one.id).collect();
        nodes.retain(|node| *node != self.sites.me && self.sites.is_reachable(*node));
        nodes.sort_by_key(|node| self.sites.dish(*node).is_some());
        nodes
    }

    /// A voice message, a fax or a picture: from this disk, from its site, or from that site's
    /// keeper. `None`: it cannot be had now.
    pub async fn get(&self, file: SiteFile, owner: &SiteId) -> Result<Option<Bytes>, BlobError> {
        let store = self.store(file.kind).await?;
        match store.get(file.sha256).await {
            Err(BlobError::Missing(_) | BlobError::Corrupt(_)) => {}
            here => return here.map(Some),
        }
        if self.has_one(owner, file).await
            && let Ok(bytes) = self.store_of(owner, file.kind).await?.get(file.sha256).await
        {
            return Ok(Some(bytes));
        }
        let view = self.sites.agreed.borrow().clone();
        let keeper = view.state.file_keeper(owner).map(|keeper| keeper.site);
        let sites: Vec<SiteId> = [owner.clone()].into_iter().chain(keeper).collect();
        let Some(claim) = store.claim(file.sha256) else { return Ok(None) };
        let fetch = FileFetch { file, owner, reason: FetchReason::Person };
        match self.fetch_claimed(&claim, fetch, &self.nodes_of(&sites)).await? {
            true => store.get(file.sha256).await.map(Some),
            false => Ok(None),
        }
    }

    /// Fetches a copy from the first of these nodes that gives it. Whether it is here now.
    pub async fn copy(
        &self,
        file: SiteFile,
        owner: &SiteId,
        nodes: &[NodeId],
    ) -> Result<bool, BlobError> {
        if self.has_one(owner, file).await {
            return Ok(true);
        }
        if !self.has_room_for(0).await {
            return Ok(false);
        }
        let fetch = FileFetch { file, owner, reason: FetchReason::Copy };
        if let Some((store, blob)) = self.grown(owner, file.kind) {
            let Some(claim) = store.claim(blob) else { return Ok(false) };
            return self.fetch_claimed(&claim, fetch, nodes).await;
        }
        let store = self.store_of(owner, file.kind).await?;
        if file.kind == FileKind::Voicemail && !self.places().is_upgraded {
            return Ok(staging::fetch(
                &store,
                &self.sites.link,
                nodes.to_vec(),
                file.sha256,
                u32::try_from(file.bytes).unwrap_or(u32::MAX),
            )
            .await);
        }
        let Some(claim) = store.claim(file.sha256) else { return Ok(false) };
        self.fetch_claimed(&claim, fetch, nodes).await
    }

    /// From the first of these nodes that gives it. Whether it is here now.
    pub async fn fetch_claimed<N: BlobName>(
        &self,
        claim: &FetchClaim<N>,
        fetch: FileFetch<'_>,
        nodes: &[NodeId],
    ) -> Result<bool, BlobError> {
        for &node in nodes {
            let Some(most) = self.piece_bytes(node) else { continue };
            let piece = |offset| self.piece(node, fetch, offset, most);
            match claim.fetch(fetch.file.sha256, fetch.file.bytes, most, piece).await {
                Ok(()) => return Ok(true),
                Err(BlobError::Incomplete(_)) => {}
                Err(error @ BlobError::WrongHash(_)) => {
                    tracing::warn!(%node, %error, "文件未能取回 / a file was not fetched");
                }
                Err(error) => return Err(error),
            }
        }
        Ok(false)
    }

    /// `None`: nothing is to go that way today.
    pub fn piece_bytes(&self, peer: NodeId) -> Option<usize> {
        match self.sites.dish(peer) {
            Some(_) => (!budget::is_spent()).then_some(SATELLITE_PIECE_BYTES),
            None => Some(PIECE_BYTES),
        }
    }

    /// Counts a piece of this site's own copies against its allowance. Whether it may go.
    async fn pays(&self, fetch: FileFetch<'_>, peer: NodeId, bytes: u64) -> bool {
        let is_counted = fetch.reason == FetchReason::Copy
            && *fetch.owner == self.sites.own
            && self.sites.site_of(peer).as_ref() != Some(&self.sites.own);
        !is_counted || self.meter.spend(self.places().allowance(), bytes, wall()).await
    }

    async fn piece(
        &self,
        node: NodeId,
        fetch: FileFetch<'_>,
        offset: u64,
        most: usize,
    ) -> Option<Vec<u8>> {
        let FileFetch { file, owner, reason } = fetch;
        self.piece_bytes(node)?;
        if !self.pays(fetch, node, file.bytes.saturating_sub(offset).min(most as u64)).await {
            return None;
        }
        let is_waited =
            reason == FetchReason::Person && !matches!(file.kind, FileKind::Recording(_));
        let timeout = if is_waited { WAITED_PIECE_TIMEOUT } else { PIECE_OPTIONS.timeout };
        let options = CallOptions { timeout, ..PIECE_OPTIONS };
        let (link, sha256) = (&self.sites.link, file.sha256);
        let piece = match file.kind {
            _ if self.places().is_upgraded => {
                let request = CopyRequest::Piece { owner: owner.clone(), file, offset, reason };
                call_with::<PieceEndpoint>(link, node, &request, options).await
            }
            FileKind::Recording(blob) => {
                call_with::<BlobEndpoint>(link, node, &BlobRequest { blob, offset }, options).await
            }
            FileKind::Fax => {
                call_with::<FaxPdfEndpoint>(link, node, &FaxPdfRequest { sha256, offset }, options)
                    .await
            }
            FileKind::Picture => {
                call_with::<StillEndpoint>(link, node, &StillRequest { sha256, offset }, options)
                    .await
            }
            FileKind::Voicemail | FileKind::Footage(_) | FileKind::Attachment => return None,
        };
        Some(piece.ok()?.reply.bytes)
    }

    /// Voicemail is given only to the nodes of its own site and of that site's keeper.
    async fn read_piece(&self, from: NodeId, fetch: FileFetch<'_>, offset: u64) -> Option<Vec<u8>> {
        let (FileFetch { file, owner, .. }, most) = (fetch, self.piece_bytes(from)?);
        let asking = self.sites.site_of(from)?;
        let is_keeper =
            *owner == self.sites.own && self.places().receiving_site().as_ref() == Some(&asking);
        if file.kind == FileKind::Voicemail && asking != *owner && !is_keeper {
            return None;
        }
        self.has_one(owner, file).await.then_some(())?;
        let piece = match self.grown(owner, file.kind) {
            Some((store, blob)) => {
                store.on_disk(move |store| store.piece(blob, offset, most)).await
            }
            None => {
                let store = self.store_of(owner, file.kind).await.ok()?;
                // A damaged one is set aside here, and is then fetched again like a missing one.
                if offset == 0 {
                    store.get(file.sha256).await.ok()?;
                }
                store.on_disk(move |store| store.piece(file.sha256, offset, most)).await
            }
        };
        let piece = piece.ok()?;
        self.pays(fetch, from, piece.len() as u64).await.then_some(piece)
    }

    pub async fn answer_piece(&self, from: NodeId, fetch: FileFetch<'_>, offset: u64) -> BlobPiece {
        BlobPiece { bytes: self.read_piece(from, fetch, offset).await.unwrap_or_default() }
    }

    /// Answers the requests that nodes send before format level 3, one for each kind of file.
    pub(crate) async fn answer_older(
        &self,
        from: NodeId,
        kind: FileKind,
        sha256: Hash,
        offset: u64,
    ) -> BlobPiece {
        let file = SiteFile { kind, sha256, bytes: 0 };
        let fetch = FileFetch { file, owner: &self.sites.own, reason: FetchReason::Person };
        self.answer_piece(from, fetch, offset).await
    }
}

/// In the data folder: what is kept for other sites, and what this node notes about its own copies.
pub const FOLDER: &str = "copies";
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
