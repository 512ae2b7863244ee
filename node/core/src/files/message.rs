//! What nodes say to each other about copies, from format level 3 on. A request is about the
//! sender's own site unless it names another.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use weir_model::codec;
use weir_model::id::{Hash, NodeId, SiteId};
use weir_transport::{Class, Urgency};

use super::older::{BlobPiece, PIECE_OPTIONS};
use super::sealed::{SealedSetting, SettingId, SettingVersion};
use super::site_files::{FetchReason, SiteFile};
use crate::endpoint::{CallOptions, Endpoint, Served, call_with};
use crate::sites::Sites;

/// A keeper works on one file for so long, and goes on with it when it is asked again.
pub const TAKE_DURATION: Duration = Duration::from_secs(200);
const BULK_ANSWER_TIMEOUT: Duration = Duration::from_secs(240);
const SHORT_ANSWER_TIMEOUT: Duration = Duration::from_secs(20);
/// Longer requests go in bulk, behind everything else on a link.
const SHORT_REQUEST_MAX_BYTES: usize = 2 << 10;

#[derive(Debug, Serialize, Deserialize)]
pub enum CopyRequest {
    /// Answered with a `BlobPiece`.
    Piece {
        owner: SiteId,
        file: SiteFile,
        offset: u64,
        reason: FetchReason,
    },
    /// Which of these lie at the node that is asked.
    Has(Vec<SiteFile>),
    /// The keeper is to fetch this from the sender.
    Take(SiteFile),
    /// Asks a voter for the key that seals the site's settings.
    Key,
    Digest,
    Versions,
    Get(Vec<SettingId>),
    /// Newer ones replace what the keeper has. `dropped` were sealed with an earlier key.
    Put {
        settings: Vec<(SettingId, SealedSetting)>,
        dropped: Vec<SettingId>,
    },
    /// Asks a voter for the keys that sealed the site's settings before the cluster was restored.
    EarlierKeys,
}

#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub enum CopyReply {
    Has(Vec<bool>),
    /// It is durable at the keeper.
    Done,
    Key([u8; 32]),
    Digest(Hash),
    Versions(Vec<(SettingId, SettingVersion)>),
    /// The first of those that were asked for, as many as fit.
    Settings(Vec<(SettingId, SealedSetting)>),
    EarlierKeys(Vec<[u8; 32]>),
}

weir_model::stored! {
    CopyRequest, 107, 4 << 20, "request about copies";
    CopyReply, 108, 4 << 20, "reply about copies";
}

crate::endpoint! {
    CopyEndpoint: CopyRequest => CopyReply,
        CallOptions::new(Class::Control, Urgency::Ordinary, SHORT_ANSWER_TIMEOUT);
    /// Takes [`CopyRequest::Piece`] only.
    pub(crate) PieceEndpoint: CopyRequest => BlobPiece, PIECE_OPTIONS;
}

// The two share a kind, so the backup feature answers both with one raw handler.
impl Served for CopyEndpoint {}
impl Served for PieceEndpoint {}

/// `None`: the node did not answer, or refused.
pub async fn ask(sites: &Sites, node: NodeId, request: &CopyRequest) -> Option<CopyReply> {
    let is_long =
        matches!(request, CopyRequest::Take(_) | CopyRequest::Versions | CopyRequest::Get(_));
    let options = match is_long || codec::encode(request).ok()?.len() > SHORT_REQUEST_MAX_BYTES {
        true => CallOptions::new(Class::Bulk, Urgency::Bulk, BULK_ANSWER_TIMEOUT),
        false => CopyEndpoint::OPTIONS,
    };
    Some(call_with::<CopyEndpoint>(&sites.link, node, request, options).await.ok()?.reply)
}
