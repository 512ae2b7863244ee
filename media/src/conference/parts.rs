//! What conferences ask of the node, and why one is refused.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use weir_media_rules::conference::{ConferenceRecord, Invited, MEMBERS_MAX, SITES_MAX};
use weir_model::directory::Codec;
use weir_model::id::{NodeId, SiteId};
use weir_model::text;

use crate::audio::Clip;
use crate::rtp::mixer;

/// Conferences at once.
pub const CONFERENCES_MAX: usize = 64;

/// Request and answer to the node that drives a site, with a time-out inside.
pub type Ask =
    Arc<dyn Fn(SiteId, Bytes) -> BoxFuture<'static, Result<Bytes, String>> + Send + Sync>;

/// The announcement of this title that asks for this key, in the codecs there are.
pub type Clips =
    Arc<dyn Fn(String, char) -> BoxFuture<'static, BTreeMap<Codec, Clip>> + Send + Sync>;

/// The node that drives a site.
pub type PeerOf = Arc<dyn Fn(&SiteId) -> Option<NodeId> + Send + Sync>;

/// The site that a room's number belongs to.
pub type RoomAt = Arc<dyn Fn(&str) -> Option<SiteId> + Send + Sync>;

/// How somebody of this site is rung, by its own directory: what another site says
/// of numbers is not believed. `None`: nobody here has that name.
pub type Reach = Arc<dyn Fn(Invited) -> Option<Invited> + Send + Sync>;

/// What is known of who dials a room.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Guest {
    /// Whose telephone it is.
    pub person: Option<String>,
    /// It comes into any open conference of that room, invited or not.
    pub enters: bool,
}

/// Asked with the number that digest accepted and the room's.
pub type GuestOf = Arc<dyn Fn(&str, &str) -> Guest + Send + Sync>;

/// For the journal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConferenceEventRecord {
    pub conference: u64,
    pub number: String,
    pub record: ConferenceRecord,
}

/// Why a conference was not opened.
#[derive(Debug, thiserror::Error)]
pub enum ConferenceError {
    #[error("{}", text!(
        "会商已达上限（{CONFERENCES_MAX} 个），请先结束一个",
        "{CONFERENCES_MAX} conferences are under way, the most; end one first"
    ))]
    TooMany,
    #[error("{}", text!(
        "会商 {number} 已经开始",
        "conference {number} has been opened already",
        number = .0
    ))]
    Exists(u64),
    #[error("{}", text!(
        "会商室 {what} 正在使用，请换一个",
        "room {what} is in use; take another",
        what = .0
    ))]
    RoomInUse(String),
    #[error("{}", text!(
        "与会者过多（每站最多 {MEMBERS_MAX} 人，最多 {SITES_MAX} 个站点），请减少名单",
        "too many members: {MEMBERS_MAX} of a site and {SITES_MAX} sites are the most; shorten \
         the rosters"
    ))]
    TooLarge,
    #[error(transparent)]
    Mixer(#[from] mixer::MixerError),
    #[error("{}", text!("节点正在停止", "the node is stopping"))]
    Stopped,
}
