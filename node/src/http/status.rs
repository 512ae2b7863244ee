//! A node's status as the API answers it. Commands of many features ask for it first.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};
use weir_consensus::store::AppliedView;
use weir_consensus::{Part, Status};
use weir_model::cluster::decision::{MemberRole, Profile};
use weir_model::id::NodeId;
use weir_transport::PathStatus;

use crate::api::committed::ms;
use crate::state::Core;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct StatusAnswer {
    pub(crate) node: String,
    /// With which it signs what it exports.
    #[serde(default)]
    pub(crate) key: String,
    pub(crate) id: u64,
    pub(crate) site: String,
    pub(crate) cluster: String,
    pub(crate) profile: Profile,
    pub(crate) version: String,
    pub(crate) part: String,
    /// Who led when this node last heard of it.
    pub(crate) leader: Option<String>,
    /// Without one nothing is decided, and `leader` says nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) majority_in_reach: Option<bool>,
    pub(crate) term: u64,
    pub(crate) last_log: u64,
    pub(crate) committed: u64,
    pub(crate) applied: u64,
    /// Since this node surely held all that was agreed; absent: never since it started.
    #[serde(default)]
    pub(crate) age_ms: Option<u64>,
    pub(crate) directory_version: u64,
    /// Why consensus stopped, if it did; calls and pages go on.
    pub(crate) stopped: Option<String>,
    /// Where the site has two nodes.
    #[serde(default)]
    pub(crate) pair: Option<PairAnswer>,
    pub(crate) peers: Vec<PeerAnswer>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct PairAnswer {
    /// `serving`, `standby`, `waiting` or `leaving`.
    pub(crate) part: String,
    pub(crate) epoch: u64,
    pub(crate) partner: Option<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct PeerAnswer {
    pub(crate) node: String,
    pub(crate) id: u64,
    pub(crate) connected: bool,
    /// Nothing stands, because it would cost; a hub hears the node.
    #[serde(default)]
    pub(crate) on_demand: bool,
    pub(crate) rtt_ms: Option<u64>,
    pub(crate) heard_ms_ago: Option<u64>,
    pub(crate) sent_bytes: u64,
    pub(crate) received_bytes: u64,
    pub(crate) last_failure: Option<String>,
    #[serde(flatten)]
    pub(crate) path: PathQualityAnswer,
    /// Where it has several addresses.
    #[serde(default)]
    pub(crate) ways: Vec<PathAnswer>,
}

/// What the way to another node is worth, as far as it was measured.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct PathQualityAnswer {
    /// Packets of a million that never arrived, of this connection.
    pub(crate) loss_ppm: Option<u32>,
    /// Bits a second; over satellites only.
    pub(crate) rate_bps: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct PathAnswer {
    pub(crate) host: IpAddr,
    /// Absent: nothing stands there.
    pub(crate) rtt_ms: Option<u64>,
    pub(crate) used: bool,
}

pub(crate) fn measured(core: &Core, peer: NodeId) -> PathQualityAnswer {
    let path = core.link.path(peer);
    let rate = path.filter(|_| core.sites.dish(peer).is_some());
    PathQualityAnswer {
        loss_ppm: path.map(|path| path.loss_ppm),
        rate_bps: rate.map(|path| path.rate_bps),
    }
}

pub(crate) fn way(way: &PathStatus) -> PathAnswer {
    PathAnswer { host: way.host, rtt_ms: way.rtt.map(ms), used: way.used }
}

/// Whether this node hears most of those who vote; itself counts if it does. When a leader was
/// lost a moment ago, they choose another.
pub(crate) fn reaches_majority(core: &Core, view: &AppliedView) -> bool {
    let mut voters = view.voters.clone();
    if voters.is_empty() {
        let known = core.membership.members().filter(|member| member.role == MemberRole::Voter);
        voters.extend(known.map(|member| member.id));
    }
    let is_heard = |id: &&NodeId| **id == core.membership.node() || core.sites.is_reachable(**id);
    voters.iter().filter(is_heard).count() * 2 > voters.len()
}

/// Whether decisions can be taken, as far as this node can tell. A leader knows when a
/// majority last answered it. Everybody else goes by the leader, if it `is_reachable`: one
/// that was cut off still believes in the leader it last heard.
pub(crate) fn quorum(
    core: &Core,
    status: &Status,
    view: &AppliedView,
    is_heard: impl FnOnce(NodeId) -> bool,
) -> bool {
    let timing = weir_consensus::timing(core.membership.profile);
    match (status.part, status.leader) {
        (Part::Leader, _) => {
            let alone = view.voters.len() <= 1;
            alone || status.quorum_age_ms.is_some_and(|age| age < 2 * timing.election_max_ms)
        }
        (Part::Stopped, _) | (_, None) => false,
        (_, Some(leader)) => is_heard(leader),
    }
}
