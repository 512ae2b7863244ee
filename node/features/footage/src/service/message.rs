//! What nodes ask each other about footage. The index and stills go before bulk, and the footage
//! itself behind everything else on a link.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use weir_consensus::blob::BlobId;
use weir_core::endpoint::{CallOptions, Endpoint, Registry, call_with};
use weir_core::files::older::{BlobPiece, PIECE_OPTIONS};
use weir_core::{endpoint, served};
use weir_model::id::NodeId;
use weir_transport::{Class, Urgency};

use super::Footage;
use super::error::FootageError;
use super::files::{Excerpt, ExcerptRequest};
use super::lookup::FootageWindow;
use crate::rules::index::{FootageIndex, HeldPart};

const INDEX_TIMEOUT: Duration = Duration::from_secs(8);
/// A part is read whole before any of it is given.
const FILE_TIMEOUT: Duration = Duration::from_secs(40);

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum FootageRequest {
    Index { window: FootageWindow, is_brief: bool },
    Excerpt(ExcerptRequest),
    Still(ExcerptRequest),
    Check { part: HeldPart, is_fresh: bool },
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum FootageReply {
    Index(FootageIndex),
    Excerpt(Excerpt),
    Still { at_ms: u64, jpeg: Vec<u8> },
    Intact,
    Refused(FootageError),
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct FootageBytesRequest {
    pub(crate) blob: BlobId,
    pub(crate) offset: u64,
    pub(crate) most: u64,
}

weir_model::stored! {
    FootageRequest, 151, 512, "request about footage";
    FootageReply, 152, 256 << 10, "reply about footage";
    FootageBytesRequest, 153, 128, "request for bytes of footage";
}

endpoint! {
    pub(crate) FootageEndpoint: FootageRequest => FootageReply,
        CallOptions::new(Class::Control, Urgency::Ordinary, INDEX_TIMEOUT);
    pub(crate) FootageBytesEndpoint: FootageBytesRequest => BlobPiece, PIECE_OPTIONS;
}

impl Footage {
    pub(crate) fn endpoints(self: &Arc<Self>, registry: &mut Registry) {
        registry.request(served!(FootageEndpoint), self, |footage, from, request| async move {
            footage.sites.site_of(from)?;
            Some(footage.answer(request).await.unwrap_or_else(FootageReply::Refused))
        });
        registry.request(
            served!(FootageBytesEndpoint),
            self,
            |footage, from, request| async move {
                footage.sites.site_of(from)?;
                let FootageBytesRequest { blob, offset, most } = request;
                let most = most.min(footage.files.piece_bytes(from)? as u64);
                Some(BlobPiece { bytes: footage.bytes(blob, offset, most).await.ok()? })
            },
        );
    }

    async fn answer(
        self: &Arc<Self>,
        request: FootageRequest,
    ) -> Result<FootageReply, FootageError> {
        Ok(match request {
            FootageRequest::Index { window, is_brief } => {
                FootageReply::Index(self.index_here(&window, is_brief).await?)
            }
            FootageRequest::Excerpt(request) => FootageReply::Excerpt(self.excerpt(request).await?),
            FootageRequest::Still(request) => {
                let (at_ms, jpeg) = self.still_of(self.read_part(request).await?).await?;
                FootageReply::Still { at_ms, jpeg }
            }
            FootageRequest::Check { part, is_fresh } => match self.check(part, is_fresh).await? {
                Some(damage) => return Err(FootageError::Damaged(part.blob, damage)),
                None => FootageReply::Intact,
            },
        })
    }

    /// Asks a node, which may be this one.
    pub(super) async fn ask(
        self: &Arc<Self>,
        node: NodeId,
        request: FootageRequest,
    ) -> Result<FootageReply, FootageError> {
        if node == self.sites.me {
            return self.answer(request).await;
        }
        let options = match request {
            FootageRequest::Index { .. } => FootageEndpoint::OPTIONS,
            FootageRequest::Still(_) if self.files.piece_bytes(node).is_none() => {
                return Err(FootageError::Unreachable);
            }
            _ => CallOptions::new(Class::Bulk, Urgency::Ordinary, FILE_TIMEOUT),
        };
        if !self.sites.is_reachable(node) {
            return Err(FootageError::Unreachable);
        }
        match call_with::<FootageEndpoint>(&self.sites.link, node, &request, options).await {
            Ok(answer) => match answer.reply {
                FootageReply::Refused(error) => Err(error),
                reply => Ok(reply),
            },
            Err(_) => Err(FootageError::Unreachable),
        }
    }
}
