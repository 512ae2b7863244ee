//! Which format the cluster writes, and raising it once every node has been upgraded. It asks
//! the members first, and leaves behind only whom a person names.

use std::time::Duration;

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use weir_core::state::Core;
use weir_http::decision::decide;
use weir_http::problem::Problem;
use weir_model::cluster::decision::{Decision, Member, Outcome};
use weir_model::format::NEWEST_LEVEL;
use weir_model::text;

use crate::problems;
use crate::state::Shared;

/// How long a member may take to say what it reads, on the ground and behind a dish.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
const SATELLITE_ANSWER_TIMEOUT: Duration = Duration::from_secs(6);

/// How far the upgrade of the cluster is.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct UpgradeAnswer {
    /// What nodes write for each other now.
    pub(crate) level: u8,
    /// What this node's program could write.
    pub(crate) newest: u8,
    pub(crate) members: Vec<MemberLevel>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct MemberLevel {
    pub(crate) name: String,
    pub(crate) site: String,
    /// The newest level that its program reads; `None`: it does not answer.
    pub(crate) reads: Option<u8>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct FinishUpgrade {
    /// Names of members that may be left behind: they take no part until they are upgraded.
    #[serde(default)]
    pub(crate) without: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct UpgradeFinished {
    pub(crate) level: u8,
}

async fn levels(core: &Core) -> Vec<(Member, Option<u8>)> {
    let members = core.consensus.view().borrow().state.members.clone();
    let ask = |member: Member| async move {
        let far = core.sites.dish(member.id).is_some();
        let wait = if far { SATELLITE_ANSWER_TIMEOUT } else { ANSWER_TIMEOUT };
        let reads = core.consensus.newest_level_of(member.id, wait).await;
        (member, reads)
    };
    join_all(members.values().cloned().map(ask)).await
}

pub(crate) async fn status(State(api): Shared) -> Json<UpgradeAnswer> {
    let members = levels(&api).await.into_iter().map(|(member, reads)| MemberLevel {
        name: member.name.to_string(),
        site: member.site.to_string(),
        reads,
    });
    let members = members.collect();
    let level = api.consensus.view().borrow().state.level();
    Json(UpgradeAnswer { level, newest: NEWEST_LEVEL, members })
}

pub(crate) async fn finish(
    State(api): Shared,
    headers: HeaderMap,
    Json(wanted): Json<FinishUpgrade>,
) -> Result<Json<UpgradeFinished>, Problem> {
    for name in &wanted.without {
        crate::api::members::named(&api, name)?;
    }
    let level = api.consensus.view().borrow().state.level();
    if level >= NEWEST_LEVEL {
        return Ok(Json(UpgradeFinished { level }));
    }
    let known = levels(&api).await;
    let leader = api.consensus.status().leader;
    if let Some((member, _)) = known.iter().find(|(member, reads)| {
        Some(member.id) == leader && reads.is_some_and(|reads| reads < NEWEST_LEVEL)
    }) {
        return Err(leader_is_older(member));
    }
    let behind = |reads: Option<u8>| reads.is_none_or(|reads| reads < NEWEST_LEVEL);
    let named = |member: &Member| wanted.without.iter().any(|name| *name == member.name.as_str());
    let left: Vec<_> =
        known.iter().filter(|(member, reads)| behind(*reads) && !named(member)).collect();
    if !left.is_empty() {
        return Err(not_ready(&left));
    }
    match decide(&api, &headers, Decision::RaiseLevel { level: NEWEST_LEVEL }).await? {
        (_, Outcome::Level { level }) => Ok(Json(UpgradeFinished { level })),
        (_, other) => Err(Problem::internal(format!("{other:?}"))),
    }
}

fn leader_is_older(leader: &Member) -> Problem {
    let detail = text!(
        "{name} 正在领导集群，而它的程序较旧；请先升级并重启它",
        "{name} leads the cluster and runs an older program; upgrade and restart it first",
        name = leader.name
    );
    problems::member("leader-older", detail)
}

fn not_ready(left: &[&(Member, Option<u8>)]) -> Problem {
    let names = |silent: bool| {
        let chosen = left.iter().filter(|(_, reads)| reads.is_none() == silent);
        let names: Vec<&str> = chosen.map(|(member, _)| member.name.as_str()).collect();
        if names.is_empty() { "-".to_owned() } else { names.join(", ") }
    };
    let without: Vec<String> =
        left.iter().map(|(member, _)| format!("--without {}", member.name)).collect();
    let (older, silent, without) = (names(false), names(true), without.join(" "));
    problems::member(
        "members-not-upgraded",
        text!(
            "程序较旧：{older}；无应答：{silent}。请先升级它们；或执行 weir upgrade finish \
             {without}：它们仍可通话和广播，但在升级之前不参与决策",
            "older: {older}; no answer: {silent}. Upgrade them first; or run weir upgrade finish \
             {without}: they go on telephoning and paging, and take no part in decisions until \
             they are upgraded"
        ),
    )
}
