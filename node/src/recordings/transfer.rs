//! Parts go from node to node in bulk, behind everything else on a link, and go on where they
//! stopped: as a second copy, or because somebody wants to hear them. None crosses a satellite
//! whose budget for the day is spent.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use futures_util::{StreamExt, stream};
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};
use weir_consensus::blob::{BlobError, BlobId, FetchClaim};
use weir_media::recording::{Recording, RecordingEvent, RecordingPart};
use weir_model::codec;
use weir_model::id::{NodeId, RecordId};
use weir_transport::{Class, Urgency};

use super::{Recordings, blob_id, change};
use crate::membership::budget;
use crate::telephony::sites::Sites;

/// A second of a slow satellite.
const SATELLITE_PIECE_BYTES: usize = 16 << 10;
const PIECE_BYTES: usize = 96 << 10;
/// For three pieces that share what others leave of 64 kbit/s.
const PIECE_TIMEOUT: Duration = Duration::from_secs(180);
const NODES_AT_ONCE_MAX: usize = 8;
/// Recordings that one round of copying looks at.
const ROUND_RECORDINGS_MAX: usize = 128;
const ROUND_INTERVAL_MIN: Duration = Duration::from_secs(1);
const ROUND_INTERVAL_MAX: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct BlobRequest {
    blob: BlobId,
    offset: u64,
}

/// Empty: it is not here, or not to be had today.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct BlobPiece {
    pub(crate) bytes: Vec<u8>,
}

weir_model::stored! {
    BlobRequest, 82, 128, "request for a blob";
    BlobPiece, 83, 128 << 10, "piece of a blob";
}

/// `None`: nothing is to go that way today.
pub(crate) fn piece_bytes(sites: &Sites, peer: NodeId) -> Option<usize> {
    match sites.dish(peer) {
        Some(_) => (!budget::is_spent()).then_some(SATELLITE_PIECE_BYTES),
        None => Some(PIECE_BYTES),
    }
}

impl Recordings {
    pub(crate) fn is_fetching(&self, id: RecordId) -> bool {
        self.store.fetching().iter().any(|blob| blob.record == id)
    }

    /// Answers another node.
    pub(crate) async fn answer(&self, from: NodeId, body: &[u8]) -> Bytes {
        let asked = codec::decode::<BlobRequest>(body).ok().zip(piece_bytes(&self.sites, from));
        let bytes = match asked {
            Some((BlobRequest { blob, offset }, most)) => {
                self.on_disk(move |store| store.piece(blob, offset, most)).await.unwrap_or_default()
            }
            None => Vec::new(),
        };
        codec::encode(&BlobPiece { bytes }).map(Bytes::from).unwrap_or_default()
    }

    async fn piece(&self, from: NodeId, request: BlobRequest) -> Option<Vec<u8>> {
        piece_bytes(&self.sites, from)?;
        let body = codec::encode(&request).ok()?.into();
        let answer = self.sites.link.call(from, Class::Bulk, Urgency::Bulk, body, PIECE_TIMEOUT);
        Some(codec::decode::<BlobPiece>(&answer.await.ok()?).ok()?.bytes)
    }

    /// From whoever has it, not over a satellite if that can be helped. Whether it is here now.
    async fn fetch(
        &self,
        claim: FetchClaim<BlobId>,
        recording: &Recording,
        part: &RecordingPart,
    ) -> bool {
        let (blob, Some(saved)) = (claim.name(), &part.saved) else { return false };
        if self.on_disk(move |store| Ok(store.has(blob))).await.unwrap_or_default() {
            return true;
        }
        let mut nodes: Vec<NodeId> = recording.holders(part).iter().map(|one| one.1).collect();
        nodes.retain(|node| *node != self.sites.me && self.sites.is_reachable(*node));
        nodes.sort_by_key(|node| self.sites.dish(*node).is_some());
        for node in nodes {
            let Some(most) = piece_bytes(&self.sites, node) else { continue };
            let piece = |offset| self.piece(node, BlobRequest { blob, offset });
            match claim.fetch((saved.sha256, saved.bytes), most, piece).await {
                Ok(()) => return true,
                Err(BlobError::Incomplete(_)) => {}
                Err(error) => tracing::warn!(%node, %error, "录音未能取回 / not fetched"),
            }
        }
        false
    }

    /// Begins to fetch what is not here of a recording; [`Self::is_fetching`] says for how long.
    pub(crate) fn fetch_all(self: &Arc<Self>, id: RecordId, recording: Recording) {
        let wanted =
            recording.parts().filter(|part| part.saved.as_ref().is_some_and(|one| one.bytes > 0));
        let claims: Vec<_> = wanted
            .filter_map(|part| Some((self.store.claim(blob_id(id, part))?, part.clone())))
            .collect();
        let recordings = self.clone();
        self.sites.pumps.spawn(self.sites.stop.clone().run_until_cancelled_owned(async move {
            for (claim, part) in claims {
                recordings.fetch(claim, &recording, &part).await;
            }
        }));
    }

    /// Fetches the second copies that this site keeps, for ever.
    pub(super) async fn keep_copies(self: &Arc<Self>) {
        let Ok(table) = self.records.table() else { return };
        let (mut changes, mut after) = (table.changes(), None);
        loop {
            changes.mark_unchanged();
            let open =
                table.open::<Recording>(after, ROUND_RECORDINGS_MAX).await.unwrap_or_default();
            after = open.last().filter(|_| open.len() == ROUND_RECORDINGS_MAX).map(|(id, _)| *id);
            let mut by_node: BTreeMap<NodeId, Vec<_>> = BTreeMap::new();
            for (id, recording) in open.iter().filter(|_| self.sites.has_devices()) {
                let is_ours = |part: &&_| recording.awaits_copy(part) == Some(&self.sites.own);
                for part in recording.parts().filter(is_ours) {
                    by_node.entry(part.node).or_default().push((*id, recording, part));
                }
            }
            let each: Vec<_> = by_node.into_values().map(|parts| self.copy(parts)).collect();
            stream::iter(each).buffer_unordered(NODES_AT_ONCE_MAX).count().await;
            sleep(ROUND_INTERVAL_MIN).await;
            if after.is_none() {
                let _nothing_new = timeout(ROUND_INTERVAL_MAX, changes.changed()).await;
            }
        }
    }

    async fn copy(self: &Arc<Self>, parts: Vec<(RecordId, &Recording, &RecordingPart)>) {
        for (id, recording, part) in parts {
            let has_room = self.has_room.load(Ordering::Relaxed);
            let Some(claim) = self.store.claim(blob_id(id, part)).filter(|_| has_room) else {
                continue;
            };
            if self.fetch(claim, recording, part).await {
                let copied = change(id, RecordingEvent::Copied { part: part.number });
                self.records.write_or_log(copied.to(recording.sites())).await;
                self.counters.copied.fetch_add(1, Ordering::Relaxed);
            }
        }
    }
}
