//! Nodes: who there is, how each is doing, letting new ones in, and taking
//! lost ones out.

use std::time::Duration;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use weir_core::clock_and_random;
use weir_core::state::Core;
use weir_http::committed::{Committed, CommittedState, ms};
use weir_http::decision::decide;
use weir_http::problem::Problem;
use weir_http::status::{
    PairAnswer, PeerAnswer, StatusAnswer, measured, quorum, reaches_majority, way,
};
use weir_model::cluster::decision::{Decision, Member, MemberRole};
use weir_model::text;
use weir_transport::{ShaperParams, Token};

use super::members;
use crate::problems;
use crate::state::Shared;

/// How long a token may wait to be used, unless said otherwise.
const TOKEN_TTL_S: u64 = 3600;
/// How long a removal waits until the vote counts no more.
const DEMOTION_TIMEOUT: Duration = Duration::from_secs(5);
/// Longest life of a token.
const TOKEN_TTL_MAX_S: u64 = 7 * 24 * 3600;

fn peers(core: &Core) -> Vec<PeerAnswer> {
    let members = core.consensus.view().borrow().state.members.clone();
    let name = |id| members.get(&id).map_or_else(|| id.to_string(), |m| m.name.to_string());
    let statuses = core.link.peers().into_iter();
    let known = |id| members.is_empty() || members.contains_key(&id);
    statuses
        .filter(|peer| peer.connected || known(peer.node))
        .map(|peer| PeerAnswer {
            node: name(peer.node),
            id: peer.node.0,
            connected: peer.connected,
            on_demand: !peer.connected && core.sites.is_reachable(peer.node),
            rtt_ms: peer.rtt.map(ms),
            heard_ms_ago: peer.last_heard.map(|at| ms(at.elapsed())),
            sent_bytes: peer.traffic.sent_bytes,
            received_bytes: peer.traffic.received_bytes,
            last_failure: peer.last_failure.map(|error| error.to_string()),
            path: measured(core, peer.node),
            ways: peer.ways.iter().map(way).collect(),
        })
        .collect()
}

pub(crate) async fn status(State(api): Shared) -> Json<StatusAnswer> {
    let status = api.consensus.status();
    let view = api.consensus.view().borrow().clone();
    let members = &view.state.members;
    let name = |id| members.get(&id).map_or_else(|| format!("n{}", id.0), |m| m.name.to_string());
    Json(StatusAnswer {
        node: api.config.name.to_string(),
        key: api.identity.public_key().to_string(),
        id: status.node.0,
        site: api.config.site.to_string(),
        cluster: api.membership.cluster.clone(),
        profile: api.membership.profile,
        version: env!("CARGO_PKG_VERSION").into(),
        part: format!("{:?}", status.part).to_lowercase(),
        leader: status.leader.map(name),
        majority_in_reach: Some(
            quorum(&api, &status, &view, |leader| api.sites.is_reachable(leader))
                || reaches_majority(&api, &view),
        ),
        term: status.term,
        last_log: status.last_log,
        committed: status.committed,
        applied: view.applied,
        age_ms: api.consensus.age().map(ms),
        directory_version: view.state.directory.version,
        stopped: status.stopped,
        pair: api.exchange.pair.get().map(|pair| {
            let (part, claim) = pair.part();
            PairAnswer {
                part: format!("{part:?}").to_lowercase(),
                epoch: claim.epoch,
                partner: api.exchange.partner().map(|partner| partner.name.to_string()),
            }
        }),
        peers: peers(&api),
    })
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct MemberAnswer {
    pub(crate) name: String,
    pub(crate) id: u64,
    pub(crate) site: String,
    pub(crate) role: MemberRole,
    /// What it does in Raft now; a new voter first listens.
    pub(crate) votes: bool,
    pub(crate) satellite: bool,
    pub(crate) addresses: Vec<String>,
}

pub(crate) async fn members(agreed: CommittedState) -> Committed<Vec<MemberAnswer>> {
    let view = &agreed.view;
    let answer = |member: &Member| MemberAnswer {
        name: member.name.to_string(),
        id: member.id.0,
        site: member.site.to_string(),
        role: member.role,
        votes: view.voters.contains(&member.id),
        satellite: member.satellite,
        addresses: member.addresses.iter().map(ToString::to_string).collect(),
    };
    let members: Vec<MemberAnswer> = view.state.members.values().map(answer).collect();
    agreed.answer(&members)
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Removed {
    pub(crate) index: u64,
    /// Its vote still counts: do not switch it off yet.
    #[serde(default)]
    pub(crate) votes: bool,
}

pub(crate) async fn remove(
    State(api): Shared,
    Path(name): Path<String>,
    headers: HeaderMap,
) -> Result<Json<Removed>, Problem> {
    let id = members::named(&api, &name)?.id;
    members::spare(&api, id).await?;
    let (index, _) = decide(&api, &headers, Decision::RemoveMember { node: id }).await?;
    // Until Raft has counted it out, switching it off may cost the majority.
    let mut view = api.consensus.view();
    let gone = timeout(DEMOTION_TIMEOUT, view.wait_for(|view| !view.voters.contains(&id))).await;
    Ok(Json(Removed { index, votes: !matches!(gone, Ok(Ok(_))) }))
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct MintToken {
    pub(crate) role: MemberRole,
    pub(crate) ttl_s: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Minted {
    pub(crate) token: String,
    pub(crate) expires_ms: u64,
}

pub(crate) async fn mint_token(
    State(api): Shared,
    headers: HeaderMap,
    Json(mint): Json<MintToken>,
) -> Result<Json<Minted>, Problem> {
    mint_for(&api, &headers, mint).await.map(Json)
}

pub(crate) async fn mint_for(
    core: &Core,
    headers: &HeaderMap,
    mint: MintToken,
) -> Result<Minted, Problem> {
    let ca = core.ca.get().ok_or_else(problems::no_ca)?;
    let ttl_s = mint.ttl_s.unwrap_or(TOKEN_TTL_S);
    if ttl_s == 0 || ttl_s > TOKEN_TTL_MAX_S {
        let most = TOKEN_TTL_MAX_S;
        let detail = text!("令牌有效期须为 1 至 {most} 秒", "a token lives 1 to {most} seconds");
        return Err(Problem::bad_request(detail));
    }
    // Judged by the time that was agreed on, which may be ahead of this host's.
    let agreed = core.consensus.view().borrow().state.now;
    let expires = clock_and_random::wall().max(agreed).plus_ms(ttl_s * 1000);
    let mut addresses = core.config.advertised();
    let members = core.consensus.view().borrow().state.members.clone();
    let me = core.membership.node();
    let voters = members.values().filter(|m| m.role == MemberRole::Voter && m.id != me);
    addresses.extend(voters.flat_map(|voter| voter.addresses.iter().copied()));
    addresses.truncate(weir_transport::TOKEN_ADDRESSES_MAX);
    let token = Token::create(ca.cluster(), ca.fingerprint(), addresses, expires)
        .map_err(Problem::internal)?;
    let decision =
        Decision::MintToken { secret_hash: token.secret_hash(), role: mint.role, expires };
    // The secret is new each time, so no answer to an earlier request is its.
    let mut headers = headers.clone();
    headers.remove("idempotency-key");
    decide(core, &headers, decision).await?;
    Ok(Minted { token: token.to_string(), expires_ms: expires.0 })
}

/// Changes the emulated link of this node. What is left out stays as it is.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LinkEmulation {
    pub(crate) cut: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) up_kbps: Option<u32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) down_kbps: Option<u32>,
    /// Both ways.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) loss_ppm: Option<u32>,
}

impl LinkEmulation {
    fn of(&self, mut params: ShaperParams) -> ShaperParams {
        let ways = [(self.up_kbps, &mut params.outbound), (self.down_kbps, &mut params.inbound)];
        for (kbps, way) in ways {
            if let Some(kbps) = kbps {
                let bps = u64::from(kbps.max(1)) * 1000;
                (way.rate_bps, way.queue_bytes) = (Some(bps), (bps / 16).max(8 * 1500));
            }
            way.loss_ppm = self.loss_ppm.unwrap_or(way.loss_ppm).min(1_000_000);
        }
        ShaperParams { cut: self.cut, ..params }
    }
}

pub(crate) async fn shape(
    State(api): Shared,
    Json(shape): Json<LinkEmulation>,
) -> Result<Json<LinkEmulation>, Problem> {
    let control = api.shaper.as_ref().ok_or_else(problems::no_emulation)?;
    control.set(shape.of(control.params()));
    tracing::warn!(?shape, "the emulated link was changed / 模拟链路已更改");
    Ok(Json(shape))
}
