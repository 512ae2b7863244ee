//! Who votes: promoting, demoting, and what would be wise. It asks the others first and
//! refuses what would leave the cluster unable to decide.

use std::collections::BTreeSet;
use std::time::Duration;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use bytes::Bytes;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use weir_consensus::{Part, takes_part};
use weir_core::state::Core;
use weir_http::decision::decide;
use weir_http::problem::Problem;
use weir_model::cluster::decision::{Decision, Member, MemberRole};
use weir_model::cluster::refusal::{BilingualText, Refusal};
use weir_model::cluster::voters::{self, RoleReason};
use weir_model::id::NodeId;
use weir_model::text;
use weir_transport::{Class, Urgency};

use super::cluster::{MintToken, mint_for};
use crate::problems;
use crate::quorum::{is_majority, remaining_voters};
use crate::state::Shared;

/// How long a node may take to say that it is there, on the ground and behind a dish.
const MEMBER_ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
const SATELLITE_MEMBER_ANSWER_TIMEOUT: Duration = Duration::from_secs(6);
/// A new disk must be brought and built in.
const REPLACEMENT_TIMEOUT_S: u64 = 24 * 3600;

/// What a node says now, if it answers at all.
async fn ask(core: &Core, id: NodeId) -> Option<Bytes> {
    // Nobody's message: that it is turned down is an answer.
    let body = Bytes::from_static(&[0]);
    let patience = if core.sites.dish(id).is_some() {
        SATELLITE_MEMBER_ANSWER_TIMEOUT
    } else {
        MEMBER_ANSWER_TIMEOUT
    };
    core.link.call(id, Class::Control, Urgency::Ordinary, body, patience).await.ok()
}

/// The given nodes that could vote now. A node may live, answer, and never vote again.
pub(crate) async fn taking_part(
    core: &Core,
    asked: impl Iterator<Item = NodeId>,
) -> BTreeSet<NodeId> {
    let me = core.membership.node();
    let look = |id: NodeId| async move {
        let well = match id == me {
            true => core.consensus.status().part != Part::Stopped,
            false => ask(core, id).await.is_some_and(|answer| takes_part(&answer)),
        };
        well.then_some(id)
    };
    join_all(asked.map(look)).await.into_iter().flatten().collect()
}

pub(crate) fn named(core: &Core, name: &str) -> Result<Member, Problem> {
    let view = core.consensus.view().borrow().clone();
    view.state.member_named(name).cloned().ok_or_else(|| {
        let detail = text!(
            "没有节点 {name}，见 weir member list",
            "there is no node {name}; see weir member list"
        );
        Problem::bad_request(detail)
    })
}

/// Refuses to take a node's vote away when those that are left could decide nothing.
pub(crate) async fn spare(core: &Core, id: NodeId) -> Result<(), Problem> {
    let voters = core.consensus.view().borrow().voters.clone();
    let Some(left) = remaining_voters(voters, id) else { return Ok(()) };
    let well = taking_part(core, left.iter().copied()).await.len();
    if is_majority(well, left.len()) {
        return Ok(());
    }
    let all = left.len();
    Err(problems::member(
        "voters-needed",
        text!(
            "没有它，{all} 个投票节点中只有 {well} 个应答，集群将无法决策；\
             请先恢复或换下无应答的节点（weir member suggest）",
            "without it only {well} of {all} voters answer, and nothing could be decided; first \
             mend or demote those that do not (weir member suggest)"
        ),
    ))
}

/// Refuses a node that could not vote, or does not answer.
async fn worthy(core: &Core, member: &Member) -> Result<(), Problem> {
    let heard = taking_part(core, [member.id].into_iter()).await;
    let state = core.consensus.view().borrow().state.clone();
    let advice = voters::suggest(&state, &heard).into_iter().find(|one| one.node == member.id);
    match advice.map(|one| one.why) {
        Some(RoleReason::Satellite) => Err(Problem::refused(&Refusal::SatelliteVoter)),
        Some(RoleReason::Silent | RoleReason::Irreplaceable) => Err(problems::member(
            "node-silent",
            text!(
                "{name} 没有应答，或不参与决策；请先启动它或恢复链路，再提升；它的 weir status \
                 会说明原因",
                "{name} does not answer, or takes no part in decisions; start it or mend its \
                 link, then promote it; weir status there says more",
                name = member.name
            ),
        )),
        _ => Ok(()),
    }
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct NewRole {
    pub(crate) role: MemberRole,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Changed {
    pub(crate) index: u64,
}

pub(crate) async fn set_role(
    State(api): Shared,
    Path(name): Path<String>,
    headers: HeaderMap,
    Json(new): Json<NewRole>,
) -> Result<Json<Changed>, Problem> {
    let member = named(&api, &name)?;
    match new.role {
        MemberRole::Voter => worthy(&api, &member).await?,
        MemberRole::Learner => spare(&api, member.id).await?,
    }
    let roles = vec![(member.id, new.role)];
    let (index, _) = decide(&api, &headers, Decision::SetRoles { roles }).await?;
    Ok(Json(Changed { index }))
}

/// What lets a node of the same name join.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Replacement {
    pub(crate) role: MemberRole,
    pub(crate) token: String,
}

/// Its disk is lost, and with it what it promised to remember: whoever takes its place has
/// a new id and a new key, and learns everything from the others.
pub(crate) async fn replace(
    State(api): Shared,
    Path(name): Path<String>,
    mut headers: HeaderMap,
) -> Result<Json<Replacement>, Problem> {
    let member = named(&api, &name)?;
    if member.id == api.membership.node() || ask(&api, member.id).await.is_some() {
        let detail = text!(
            "{name} 仍在应答；若确要替换，请先停止它",
            "{name} still answers; if it is to be replaced, stop it first"
        );
        return Err(problems::member("node-answers", detail));
    }
    spare(&api, member.id).await?;
    // Two decisions cannot share the key of the request.
    headers.remove("idempotency-key");
    // The token first: without the second step it expires unused.
    let wanted = MintToken { role: member.role, ttl_s: Some(REPLACEMENT_TIMEOUT_S) };
    let minted = mint_for(&api, &headers, wanted).await?;
    decide(&api, &headers, Decision::RemoveMember { node: member.id }).await?;
    Ok(Json(Replacement { role: member.role, token: minted.token }))
}

/// What a node is, and what it should be.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Suggestion {
    pub(crate) name: String,
    pub(crate) site: String,
    pub(crate) role: MemberRole,
    pub(crate) suggested: MemberRole,
    pub(crate) why: BilingualText,
}

pub(crate) async fn suggest(State(api): Shared) -> Json<Vec<Suggestion>> {
    let state = api.consensus.view().borrow().state.clone();
    let wired = state.members.values().filter(|one| !one.satellite).map(|one| one.id);
    let heard = taking_part(&api, wired).await;
    let advice = voters::suggest(&state, &heard).into_iter();
    let shown = advice.filter_map(|advice| {
        let member = state.members.get(&advice.node)?;
        Some(Suggestion {
            name: member.name.to_string(),
            site: member.site.to_string(),
            role: member.role,
            suggested: advice.role,
            why: advice.why.message(),
        })
    });
    Json(shown.collect())
}
