//! Members of the cluster, and what a node says of itself to become one.

use core::net::SocketAddr;
use schemars::JsonSchema;

use serde::{Deserialize, Serialize};

use crate::id::{NodeId, NodeName, SiteId};

/// How quickly the cluster notices a dead leader; fixed when it is founded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Profile {
    /// Voters within 20 ms of each other (round trip, p99).
    Lan,
    /// Voters within 100 ms of each other.
    Wan,
}

/// What a member does in elections.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum MemberRole {
    Voter,
    Learner,
}

/// A node of the cluster. Ids are never used twice, so that a removed node's
/// certificate is worth nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub id: NodeId,
    pub name: NodeName,
    pub site: SiteId,
    pub role: MemberRole,
    /// Where its control connection listens; the other classes follow.
    pub addresses: Vec<SocketAddr>,
    /// Subject public key (DER), which signs its intents.
    pub public_key: Vec<u8>,
    /// Reached over a satellite: other timing, other congestion control.
    pub satellite: bool,
}

/// What a node says of itself when it joins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    pub name: NodeName,
    pub site: SiteId,
    pub role: MemberRole,
    pub addresses: Vec<SocketAddr>,
    pub public_key: Vec<u8>,
    pub satellite: bool,
}

impl Candidate {
    pub fn into_member(self, id: NodeId) -> Member {
        let Self { name, site, role, addresses, public_key, satellite } = self;
        Member { id, name, site, role, addresses, public_key, satellite }
    }
}
