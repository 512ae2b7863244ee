//! What this node keeps for other sites, and its answers about copies. A node speaks only for its
//! own site: it is given no other site's key, settings or voicemail.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::OnceLock;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};
use weir_consensus::blob::BlobError;
use weir_core::endpoint::Reply;
use weir_core::files::message::{CopyReply, CopyRequest, TAKE_DURATION};
use weir_core::files::sealed::{SealedSetting, SealedSettings, SettingId, SiteKey, digest};
use weir_core::files::site_files::{FileFetch, FileKind, SiteFile, make_room};
use weir_core::host::private_file;
use weir_media::recording::{Recording, RecordingEvent};
use weir_model::codec;
use weir_model::id::{Hash, NodeId, RecordId, SiteId};
use weir_recordings::service::change;
use weir_recordings::service::transfer::part_file;
use weir_transport::Ca;

use super::Copies;
use super::spreading::ASKED_FILES_MAX;

const SETTINGS_FILE: &str = "settings";
/// Recordings that one look for parts named by `copy_to` reads.
const OPEN_RECORDINGS_MAX: usize = 128;
const OPEN_RECORDINGS_INTERVAL: Duration = Duration::from_secs(1);
const FORMER_COPIES_INTERVAL: Duration = Duration::from_secs(3_600);
/// A site that has turned to other keepers may come back within so long.
const FORMER_COPIES_RETENTION: Duration = Duration::from_secs(7 * 24 * 3_600);

impl Copies {
    /// Answers another node; empty if it refuses. `ca` is set on voters.
    pub(crate) async fn answer(&self, from: NodeId, body: &[u8], ca: &OnceLock<Ca>) -> Bytes {
        let asked = codec::decode::<CopyRequest>(body).ok().zip(self.sites.site_of(from));
        let Some((request, site)) = asked.filter(|_| self.files.places().is_upgraded) else {
            return Bytes::new();
        };
        let reply = match request {
            CopyRequest::Piece { owner, file, offset, reason } => {
                let fetch = FileFetch { file, owner: &owner, reason };
                return self.files.answer_piece(from, fetch, offset).await.to_body();
            }
            CopyRequest::Has(files) if files.len() > ASKED_FILES_MAX => None,
            CopyRequest::Has(files) => self.files.has(&site, &files).await.map(CopyReply::Has),
            CopyRequest::Take(file) => {
                let taken = timeout(TAKE_DURATION, self.take(&site, from, file)).await;
                taken.unwrap_or_default().then_some(CopyReply::Done)
            }
            CopyRequest::Key => ca.get().map(|ca| CopyReply::Key(SiteKey::current(ca, &site).0)),
            CopyRequest::EarlierKeys => self.master_keys().await.ok().map(|all| {
                let keys = all.into_iter().map(|master| SiteKey::derive(master, &site).0);
                CopyReply::EarlierKeys(keys.collect())
            }),
            CopyRequest::Digest => {
                self.sealed(&site).await.ok().map(|all| CopyReply::Digest(digest(&all.versions())))
            }
            CopyRequest::Versions => {
                let all = self.sealed(&site).await.ok();
                all.map(|all| CopyReply::Versions(all.versions().into_iter().collect()))
            }
            CopyRequest::Get(ids) => {
                self.sealed(&site).await.ok().map(|all| CopyReply::Settings(all.get(&ids)))
            }
            CopyRequest::Put { settings, dropped } => {
                let kept = self.keep_settings(&site, settings, &dropped).await;
                kept.inspect_err(|error| not_kept(&site, error)).ok().map(|()| CopyReply::Done)
            }
        };
        reply.map(|reply| reply.to_body()).unwrap_or_default()
    }

    /// A damaged file counts as empty, so that its site sends everything again.
    async fn sealed(&self, site: &SiteId) -> io::Result<SealedSettings> {
        match tokio::fs::read(self.files.folder_of(site).join(SETTINGS_FILE)).await {
            Ok(bytes) => Ok(codec::decode(&bytes).unwrap_or_default()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(SealedSettings::default()),
            Err(error) => Err(error),
        }
    }

    async fn keep_settings(
        &self,
        site: &SiteId,
        settings: Vec<(SettingId, SealedSetting)>,
        dropped: &[SettingId],
    ) -> Result<(), BlobError> {
        let _alone = self.keeping.lock().await;
        let mut all = self.sealed(site).await?;
        let had_voices = !all.voices().is_empty();
        all.merge(settings, dropped);
        let bytes = codec::encode(&all).map_err(io::Error::other)?;
        let file = self.files.folder_of(site).join(SETTINGS_FILE);
        spawn_blocking(move || private_file::replace(&file, &bytes))
            .await
            .map_err(io::Error::other)??;
        if had_voices { self.drop_voices(site, all.voices()).await } else { Ok(()) }
    }

    /// Removes the voicemail of another site that its settings no longer name.
    async fn drop_voices(&self, site: &SiteId, wanted: BTreeSet<Hash>) -> Result<(), BlobError> {
        if *site == self.sites.own {
            return Ok(());
        }
        let store = self.files.store_of(site, FileKind::Voicemail).await?;
        let unused = &store.hashes::<BTreeSet<Hash>>() - &wanted;
        Ok(store
            .on_disk(move |store| unused.into_iter().try_for_each(|one| store.remove(one)))
            .await?)
    }

    /// Fetches a file of a site whose keeper this is. Whether it is here now.
    async fn take(&self, site: &SiteId, from: NodeId, file: SiteFile) -> bool {
        let view = self.sites.agreed.borrow().clone();
        if view.state.file_keeper(site).is_none_or(|keeper| keeper.site != self.sites.own) {
            return false;
        }
        let taken = match file.kind {
            FileKind::Recording(blob) => self.take_part(site, &[from], blob.record, file).await,
            FileKind::Footage(_) => self.take_footage(site, from, file).await,
            FileKind::Voicemail => self.take_voice(site, from, file).await,
            FileKind::Fax | FileKind::Picture | FileKind::Attachment => {
                self.take_document(site, from, file).await
            }
        };
        taken.inspect_err(|error| not_kept(site, error)).unwrap_or_default()
    }

    async fn take_voice(
        &self,
        site: &SiteId,
        from: NodeId,
        file: SiteFile,
    ) -> Result<bool, BlobError> {
        let is_named = self.sealed(site).await?.voices().contains(&file.sha256);
        if !is_named || !self.files.copy(file, site, &[from]).await? {
            return Ok(false);
        }
        // It may have been removed meanwhile.
        let _alone = self.keeping.lock().await;
        self.drop_voices(site, self.sealed(site).await?.voices()).await.map(|()| true)
    }

    /// Only within what this node's own quota for footage leaves to copies.
    async fn take_footage(
        &self,
        site: &SiteId,
        from: NodeId,
        file: SiteFile,
    ) -> Result<bool, BlobError> {
        let room = &self.files.footage.copy_room;
        if room.load(Ordering::Relaxed) < file.bytes {
            return Ok(false);
        }
        let is_here = self.files.copy(file, site, &[from]).await?;
        let taken = if is_here { file.bytes } else { 0 };
        room.store(room.load(Ordering::Relaxed).saturating_sub(taken), Ordering::Relaxed);
        Ok(is_here)
    }

    async fn take_document(
        &self,
        site: &SiteId,
        from: NodeId,
        file: SiteFile,
    ) -> Result<bool, BlobError> {
        let taken = self.files.copy(file, site, &[from]).await;
        if matches!(taken, Err(BlobError::Full { .. })) {
            make_room(&self.files.store_of(site, file.kind).await?, BTreeSet::new()).await?;
            return Ok(false);
        }
        taken
    }

    /// Only a part whose record is known here: that says when it may be removed.
    async fn take_part(
        &self,
        site: &SiteId,
        nodes: &[NodeId],
        id: RecordId,
        file: SiteFile,
    ) -> Result<bool, BlobError> {
        let (records, own) = (&self.recordings.records, &self.sites.own);
        let recording: Recording = records.get(id).await.map_err(io::Error::other)?;
        let part = recording.parts().find(|part| part.site == *site && part_file(id, part) == file);
        let Some(part) = part.filter(|part| !recording.is_removed_at(part, own)) else {
            return Ok(false);
        };
        if !self.files.copy(file, site, nodes).await? {
            return Ok(false);
        }
        let copied = change(id, RecordingEvent::Copied { part: part.number });
        records.write_or_log(copied.to(recording.sites())).await;
        self.recordings.counters.copied.fetch_add(1, Ordering::Relaxed);
        Ok(true)
    }

    /// Before format level 3 nobody offers files: the site that `copy_to` names looks for the parts
    /// that await it. It returns once the level is raised.
    pub(crate) async fn take_named_copies(&self) {
        let (Ok(table), mut after) = (self.recordings.records.table(), None) else { return };
        while !self.files.places().is_upgraded {
            let open =
                table.open::<Recording>(after, OPEN_RECORDINGS_MAX).await.unwrap_or_default();
            after = open.last().filter(|_| open.len() == OPEN_RECORDINGS_MAX).map(|(id, _)| *id);
            for (id, recording) in &open {
                for part in recording.parts() {
                    if recording.awaits_copy(part) != Some(&self.sites.own)
                        || !self.sites.has_devices()
                    {
                        continue;
                    }
                    let nodes = self.files.nodes_of(std::slice::from_ref(&part.site));
                    let taken = self.take_part(&part.site, &nodes, *id, part_file(*id, part)).await;
                    taken.err().iter().for_each(|error| not_kept(&part.site, error));
                }
            }
            // Each turn reads the next page of open recordings, and tries failed copies again.
            sleep(OPEN_RECORDINGS_INTERVAL).await;
        }
    }

    /// Removes the copies of sites that have a node and have long had other keepers, for ever.
    pub(crate) async fn drop_former_copies(&self) {
        let mut former: BTreeMap<SiteId, Instant> = BTreeMap::new();
        loop {
            sleep(FORMER_COPIES_INTERVAL).await;
            let view = self.sites.agreed.borrow().clone();
            let sites: BTreeSet<SiteId> =
                view.state.members.values().map(|one| one.site.clone()).collect();
            let before = std::mem::take(&mut former);
            for site in sites {
                let is_here =
                    tokio::fs::try_exists(self.files.folder_of(&site)).await.unwrap_or_default();
                if !is_here || view.state.settings_keepers(&site).contains(&self.sites.me) {
                    continue;
                }
                let since = before.get(&site).copied().unwrap_or_else(Instant::now);
                if since.elapsed() < FORMER_COPIES_RETENTION
                    || self.files.drop_site(&site).await.is_err()
                {
                    former.insert(site, since);
                }
            }
        }
    }
}

fn not_kept(site: &SiteId, error: &BlobError) {
    tracing::warn!(%site, %error, "其他站点的副本未能保存 / a copy for another site was not kept");
}
