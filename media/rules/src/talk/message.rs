//! What one site tells another about all groups that they share. A message is the whole state, and
//! so is its reply, so one that is lost, late or doubled does no harm.

use serde::{Deserialize, Serialize};
use weir_model::id::{ConversationId, SiteId};

use super::floor::FloorRequest;

/// The sender has listeners in a group whose floor the receiver may grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct GroupRequest {
    pub(super) group: String,
    /// `None`: it has no channel left for voice.
    pub(super) channel: Option<u16>,
    pub(super) request: Option<FloorRequest>,
}

/// The answer to a [`GroupRequest`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct GroupGrant {
    pub(super) group: String,
    pub(super) channel: Option<u16>,
    pub(super) granted_by: SiteId,
    pub(super) holder: Option<(FloorRequest, ConversationId)>,
    /// The request came from the receiver, which may have withdrawn it since.
    pub(super) is_yours: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SharedGroups {
    pub(super) requests: Vec<GroupRequest>,
    pub(super) grants: Vec<GroupGrant>,
}

impl SharedGroups {
    pub(super) fn is_empty(&self) -> bool {
        self.requests.is_empty() && self.grants.is_empty()
    }
}

/// The whole state of the talk groups that two sites share.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TalkMessage {
    /// Random, and new with each start of the sender's node.
    pub(super) life: u64,
    pub(super) sequence: u64,
    pub(super) groups: SharedGroups,
}

weir_model::stored! {
    TalkMessage, 100, 64 << 10, "floors of talk groups";
}
