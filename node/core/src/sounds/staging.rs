//! Sounds on their way to every node: what was rendered anywhere is fetched from
//! whoever has it, in small chunks that resume, long before a plan needs it. The
//! node writes down how many of the directory's sounds lie with it. It refuses
//! to keep a file whose hash is not the one agreed on.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;
use weir_consensus::blob::HashedBlobs;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::Site;
use weir_consensus::store::AppliedView;
use weir_model::cluster::Rendering;
use weir_model::id::{Hash, NodeId};
use weir_transport::{Class, Link, Urgency};

use super::Sounds;
use super::renderings::{self, staged_codecs};
use crate::endpoint::{CallOptions, Served, call};

/// Sent at a time: a second of a slow satellite.
const CHUNK_BYTES: usize = 16 << 10;
/// For three chunks that share a twentieth of 64 kbit/s, which is what others leave.
const CHUNK_TIMEOUT: Duration = Duration::from_secs(180);
/// Before those who did not have it, or could not be reached, are asked again.
const FETCH_RETRY_DELAY: Duration = Duration::from_secs(5);
/// Before what lies here is checked again, whatever else changes meanwhile.
const RECHECK_INTERVAL: Duration = Duration::from_secs(600);

/// To any node: a piece of a staged file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SoundRequest {
    file: Hash,
    offset: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SoundPiece {
    /// `None`: it is not here.
    bytes: Option<Vec<u8>>,
}

weir_model::stored! {
    SoundRequest, 62, 128, "sound request";
    SoundPiece, 63, 128 << 10, "sound piece";
}

crate::endpoint! {
    pub SoundEndpoint: SoundRequest => SoundPiece,
        CallOptions::new(Class::Bulk, Urgency::Bulk, CHUNK_TIMEOUT);
}

// The exchange registers the handler, because voicemail is fetched in the same way.
impl Served for SoundEndpoint {}

/// Answers another node, from the first of these that has the file.
pub async fn answer(stores: &[&HashedBlobs], request: Option<SoundRequest>) -> SoundPiece {
    let mut piece = SoundPiece { bytes: None };
    if let Some(SoundRequest { file, offset }) = request {
        for store in stores {
            // The whole is verified with its first piece, so that no link carries a damaged one.
            if piece.bytes.is_none() && (offset > 0 || store.get(file).await.is_ok()) {
                let read = store.on_disk(move |store| store.piece(file, offset, CHUNK_BYTES));
                piece.bytes = read.await.ok();
            }
        }
    }
    piece
}

/// Follows what is agreed on until the node stops.
pub async fn follow(
    sounds: Arc<Sounds>,
    link: Link,
    site: Site<RocksDisk>,
    mut view: watch::Receiver<Arc<AppliedView>>,
    stop: CancellationToken,
) {
    let mut told = None;
    let mut check_at = Instant::now() + RECHECK_INTERVAL;
    loop {
        let state = view.borrow_and_update().state.clone();
        let (mut have, mut missing, mut playing) = (0_u32, Vec::new(), Vec::new());
        let sources = state.directory.sources();
        let codecs = staged_codecs(&state.directory);
        let here: BTreeSet<Hash> = sounds.library.hashes();
        for (of, source) in &sources {
            // None: named, but nobody has rendered it yet.
            let all = renderings::choices(&state, source, &codecs);
            let first = all.iter().find(|one| here.contains(&one.file));
            playing.extend(first.map(|one| (*of, one.file)));
            let earlier = || sounds.earlier.get(*of).is_some_and(|file| here.contains(&file));
            let plays = first.is_some() || !all.is_empty() && earlier();
            have += u32::from(plays);
            if let Some(best) = all.first().filter(|best| !here.contains(&best.file)) {
                let others = all.iter().skip(1).filter(|_| !plays);
                missing.push([best].into_iter().chain(others).map(|one| (*one).clone()).collect());
            }
        }
        let (earlier, used) = (sounds.earlier.clone(), sources.clone());
        let kept = spawn_blocking(move || earlier.keep(&playing, |of| used.contains_key(of)));
        if let Err(error) = kept.await {
            tracing::warn!(%error, "未能记下现用的录音 / which sounds play is not written down");
        }
        let now = (state.directory.version, have, u32::try_from(sources.len()).unwrap_or(u32::MAX));
        if now.2 > 0 && told != Some(now) && site.sounds(now.0, now.1, now.2).is_ok() {
            told = Some(now);
        }
        let fetched = tokio::select! {
            () = stop.cancelled() => return,
            fetched = fetch_all(&sounds.library, &link, &missing) => fetched,
        };
        if fetched > 0 {
            continue;
        }
        if Instant::now() >= check_at {
            // What rotted since is set aside now, and not on the night.
            for file in &here {
                if stop.is_cancelled() {
                    return;
                }
                let _ = sounds.library.get(*file).await;
            }
            check_at = Instant::now() + RECHECK_INTERVAL;
            continue;
        }
        let again = Instant::now() + FETCH_RETRY_DELAY;
        let next = if missing.is_empty() { check_at } else { check_at.min(again) };
        tokio::select! {
            () = stop.cancelled() => return,
            // Where consensus has stopped nothing changes any more; what lies here still rots.
            Ok(()) = view.changed() => {}
            () = sleep_until(next) => {}
        }
    }
}

/// How many arrived whole. Of each sound the best rendering is wanted; another will do where
/// nothing could be played.
async fn fetch_all(store: &HashedBlobs, link: &Link, missing: &[Vec<Rendering>]) -> usize {
    let mut arrived = 0;
    for renderings in missing {
        for rendering in renderings {
            if fetch(store, link, holders(link, rendering.by), rendering.file, rendering.bytes)
                .await
            {
                arrived += 1;
                break;
            }
        }
    }
    arrived
}

/// Who may have it: first whoever rendered it, then those in reach.
fn holders(link: &Link, by: NodeId) -> Vec<NodeId> {
    let mut peers = link.peers();
    peers.retain(|peer| peer.connected);
    peers.sort_by_key(|peer| (peer.node != by, peer.rtt));
    peers.into_iter().map(|peer| peer.node).collect()
}

/// A file of so many bytes, from the first of these nodes that has it. Whether it has arrived.
pub(crate) async fn fetch(
    store: &HashedBlobs,
    link: &Link,
    nodes: Vec<NodeId>,
    file: Hash,
    bytes: u32,
) -> bool {
    let Some(claim) = store.claim(file) else { return false };
    for from in nodes {
        let piece = |offset| piece(link, from, SoundRequest { file, offset });
        match claim.fetch(file, bytes.into(), CHUNK_BYTES, piece).await {
            Ok(()) => return true,
            Err(why) => tracing::debug!(%from, file = %file.short(), %why, "no sound yet"),
        }
    }
    false
}

async fn piece(link: &Link, from: NodeId, request: SoundRequest) -> Option<Vec<u8>> {
    call::<SoundEndpoint>(link, from, &request).await.ok()?.bytes
}
