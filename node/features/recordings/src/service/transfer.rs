//! Fetches the parts of a recording that somebody wants to hear. Copies are made in
//! `crate::copies`.

use std::sync::Arc;

use weir_consensus::blob::{BlobId, FetchClaim};
use weir_core::files::site_files::{FetchReason, FileFetch, FileKind, SiteFile};
use weir_media::recording::{Recording, RecordingPart};
use weir_model::id::{RecordId, SiteId};

use super::{Recordings, blob_id};

/// One that was never saved has no bytes.
pub fn part_file(id: RecordId, part: &RecordingPart) -> SiteFile {
    let (sha256, bytes) =
        part.saved.as_ref().map(|one| (one.sha256, one.bytes)).unwrap_or_default();
    SiteFile { kind: FileKind::Recording(blob_id(id, part)), sha256, bytes }
}

impl Recordings {
    pub(crate) fn is_fetching(&self, id: RecordId) -> bool {
        self.store.fetching().iter().any(|blob| blob.record == id)
    }

    /// From any node of a site that has it: the one that recorded it may have been replaced.
    async fn fetch(&self, claim: FetchClaim<BlobId>, recording: &Recording, part: &RecordingPart) {
        let blob = claim.name();
        if self.on_disk(move |store| Ok(store.has(blob))).await.unwrap_or_default() {
            return;
        }
        let sites: Vec<SiteId> = recording.holders(part).into_iter().map(|one| one.0).collect();
        let file = part_file(blob.record, part);
        let fetch = FileFetch { file, owner: &part.site, reason: FetchReason::Person };
        if let Err(error) =
            self.files.fetch_claimed(&claim, fetch, &self.files.nodes_of(&sites)).await
        {
            tracing::warn!(%error, "录音未能取回 / a recording was not fetched");
        }
    }

    /// Begins to fetch what is not here of a recording; [`Self::is_fetching`] says for how long.
    pub fn fetch_all(self: &Arc<Self>, id: RecordId, recording: Recording) {
        let wanted =
            recording.parts().filter(|part| part.saved.as_ref().is_some_and(|one| one.bytes > 0));
        let claims: Vec<_> = wanted
            .filter_map(|part| Some((self.store.claim(blob_id(id, part))?, part.clone())))
            .collect();
        let recordings = self.clone();
        self.sites.tasks.spawn(self.sites.stop.clone().run_until_cancelled_owned(async move {
            for (claim, part) in claims {
                recordings.fetch(claim, &recording, &part).await;
            }
        }));
    }
}
