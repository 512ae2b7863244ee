//! Stills that people have added to incidents. Each is stored on the node that took it;
//! other nodes fetch it by bulk transfer on demand.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tokio::sync::OnceCell;
use weir_consensus::blob::{BlobError, HashedBlobs};
use weir_model::codec;
use weir_model::id::{Hash, NodeId};
use weir_transport::{Class, Urgency};

use crate::recordings::transfer::{BlobPiece, piece_bytes};
use crate::telephony::sites::Sites;

const FOLDER_MAX_BYTES: u64 = 2 << 30;
const PICTURE_MAX_BYTES: u64 = 4 << 20;
const PIECE_TIMEOUT: Duration = Duration::from_secs(20);

/// It is answered with a [`BlobPiece`].
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct StillRequest {
    sha256: Hash,
    offset: u64,
}

weir_model::stored! {
    StillRequest, 92, 128, "request for an incident's picture";
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum PictureError {
    #[error(
        "图片在另一节点上，暂时取不到，请稍后再试 / the picture is at another node and cannot be fetched now; \
         try again later"
    )]
    Elsewhere,
    #[error(
        "图片读写失败（{0}），请检查磁盘 / a picture cannot be read or written ({0}); check the disk"
    )]
    Disk(#[from] BlobError),
}

/// See the module.
pub(crate) struct IncidentPictures {
    folder: PathBuf,
    /// Opened at its first use: a failed disk must not keep the node from starting.
    store: OnceCell<HashedBlobs>,
    sites: Sites,
}

impl IncidentPictures {
    pub(crate) fn new(data: &Path, sites: &Sites) -> Arc<Self> {
        Arc::new(Self {
            folder: data.join("pictures"),
            store: OnceCell::new(),
            sites: sites.clone(),
        })
    }

    async fn store(&self) -> Result<&HashedBlobs, BlobError> {
        self.store
            .get_or_try_init(|| HashedBlobs::open(self.folder.clone(), FOLDER_MAX_BYTES))
            .await
    }

    pub(crate) async fn put(&self, jpeg: Bytes) -> Result<Hash, PictureError> {
        Ok(self.store().await?.put(jpeg).await?)
    }

    /// `holder` is asked for it if it is not here.
    pub(crate) async fn get(
        &self,
        sha256: Hash,
        (bytes, holder): (u64, NodeId),
    ) -> Result<Bytes, PictureError> {
        let (store, sites) = (self.store().await?, &self.sites);
        let here = store.get(sha256).await;
        if here.is_ok() || holder == sites.me {
            return Ok(here?);
        }
        let may_come = bytes <= PICTURE_MAX_BYTES && sites.is_reachable(holder);
        let most = piece_bytes(sites, holder).filter(|_| may_come);
        let (most, claim) = most.zip(store.claim(sha256)).ok_or(PictureError::Elsewhere)?;
        let piece = |offset| async move {
            let body = codec::encode(&StillRequest { sha256, offset }).ok()?.into();
            let answer = sites.link.call(holder, Class::Bulk, Urgency::Bulk, body, PIECE_TIMEOUT);
            Some(codec::decode::<BlobPiece>(&answer.await.ok()?).ok()?.bytes)
        };
        match claim.fetch((sha256, bytes), most, piece).await {
            Err(BlobError::Incomplete(_)) => Err(PictureError::Elsewhere),
            fetched => Ok(fetched.and(store.get(sha256).await)?),
        }
    }

    /// Answers another node.
    pub(crate) async fn answer(&self, from: NodeId, body: &[u8]) -> Bytes {
        let asked = codec::decode(body).ok().zip(piece_bytes(&self.sites, from));
        let bytes = match (asked, self.store().await) {
            (Some((StillRequest { sha256, offset }, most)), Ok(store)) => store
                .on_disk(move |store| store.piece(sha256, offset, most))
                .await
                .unwrap_or_default(),
            _ => Vec::new(),
        };
        codec::encode(&BlobPiece { bytes }).map(Bytes::from).unwrap_or_default()
    }
}
