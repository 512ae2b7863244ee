//! Emergency kits. Issuing one makes a token and all that its printed page needs; revoking it
//! spends its tokens and removes its node, whose certificate is worth nothing from then on.

use std::collections::BTreeSet;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::NoContent;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::numbers::devices;
use weir_core::records::RecordChange;
use weir_core::state::Core;
use weir_http::decision::{applied_here, author, decide};
use weir_http::problem::Problem;
use weir_model::cluster::decision::{Decision, MemberRole};
use weir_model::directory::{Action, Directory, Kit, Site};
use weir_model::id::{NodeName, SiteId, WallMs};
use weir_model::text;
use weir_transport::Token;

use super::cluster::{MintToken, mint_for};
use super::members;
use super::secrets::{self, SecretsRequest};
use crate::problems;
use crate::records::{KitEvent, KitRecord};
use crate::state::Shared;

/// A kit is on the road for a while before it is set up.
const TOKEN_TTL_S: u64 = 24 * 3600;

#[derive(Debug, Clone, Copy, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum KitState {
    Packed,
    Issued,
    Online,
    Offline,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Kit")]
pub(crate) struct KitAnswer {
    pub(crate) site: SiteId,
    pub(crate) name: String,
    node: NodeName,
    pub(crate) state: KitState,
    token_expires_ms: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct KitsAnswer {
    may_manage: bool,
    pub(crate) kits: Vec<KitAnswer>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct KitRequest {
    pub(crate) ttl_s: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct KitAccount {
    pub(crate) number: String,
    /// `None`: the device has it already.
    pub(crate) password: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct NamedNumber {
    pub(crate) number: String,
    pub(crate) name: String,
}

/// What stands on its page. Shown once.
#[derive(Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "KitToken")]
pub(crate) struct KitSheet {
    pub(crate) site: SiteId,
    pub(crate) name: String,
    node: NodeName,
    /// It is shown only once.
    token: String,
    pub(crate) expires_ms: u64,
    /// What to type on the kit.
    pub(crate) command: String,
    pub(crate) address: Option<String>,
    pub(crate) accounts: Vec<KitAccount>,
    radios: Vec<NamedNumber>,
    cameras: Vec<String>,
    pub(crate) groups: Vec<NamedNumber>,
}

fn find<'d>(
    directory: &'d Directory,
    typed: &str,
) -> Result<(&'d Site, &'d NodeName, Kit), Problem> {
    let found = directory.kits().find(|(site, _)| site.eq_ignore_ascii_case(typed.trim()));
    let found = found.and_then(|(site, kit)| {
        let site = directory.sites.get(site)?;
        Some((site, site.nodes.first()?, kit))
    });
    found.ok_or_else(|| {
        let detail = text!(
            "目录中没有这个应急箱，见 weir kit list",
            "the directory has no such kit; see weir kit list"
        );
        Problem::new(
            StatusCode::NOT_FOUND,
            "kit-unknown",
            text!("应急箱不存在", "no such kit"),
            detail,
        )
    })
}

pub(crate) async fn list(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<KitsAnswer>, Problem> {
    let (agreed, who) =
        (api.consensus.view().borrow().state.clone(), author(&api, &headers)?.person);
    let (directory, mut kits) = (&agreed.directory, Vec::new());
    for (site, name, _) in directory.kits().filter_map(|(site, _)| find(directory, site).ok()) {
        let record: KitRecord = api.records.get(KitRecord::id(&site.id)).await?;
        let token_expires_ms = record.valid(&agreed).map(|(_, expires)| expires.0).max();
        let state = match (api.sites.peer_of(&site.id), token_expires_ms) {
            (Some(peer), _) if peer == api.sites.me || api.sites.is_reachable(peer) => {
                KitState::Online
            }
            (Some(_), _) => KitState::Offline,
            (None, Some(_)) => KitState::Issued,
            (None, None) => KitState::Packed,
        };
        let (site, name, node) = (site.id.clone(), site.name_zh.clone(), name.clone());
        kits.push(KitAnswer { site, name, node, state, token_expires_ms });
    }
    let may_manage =
        who.is_none_or(|who| directory.may_everywhere(&who, Action::Configure).is_ok());
    Ok(Json(KitsAnswer { may_manage, kits }))
}

/// Every site with a vote is told, for any of them may revoke it.
async fn write(
    core: &Core,
    headers: &HeaderMap,
    site: &SiteId,
    event: KitEvent,
) -> Result<(), Problem> {
    let members = core.consensus.view().borrow().state.members.clone();
    let voters = members.values().filter(|member| member.role == MemberRole::Voter);
    let change = RecordChange::<KitRecord>::new(KitRecord::id(site), event)
        .by(author(core, headers)?.person);
    Ok(core.records.write_as_addressed(change.to(voters.map(|member| member.site.clone()))).await?)
}

/// Cancels the unused tokens by minting each again with an expiry in the past.
async fn spend_tokens(core: &Core, headers: &HeaderMap, record: &KitRecord) -> Result<(), Problem> {
    let agreed = core.consensus.view().borrow().state.clone();
    for (secret_hash, _) in record.valid(&agreed) {
        let spent =
            Decision::MintToken { secret_hash, role: MemberRole::Learner, expires: WallMs(0) };
        applied_here(core, decide(core, headers, spent).await?.0).await;
    }
    Ok(())
}

fn command(site: &SiteId, name: &NodeName, kit: &Kit, token: &str) -> String {
    let sip = kit.address.as_ref().map(|address| format!(" --sip {address}")).unwrap_or_default();
    let satellite = kit
        .satellite_up_kbps
        .map(|kbps| format!(" --satellite-up-kbps {kbps}"))
        .unwrap_or_default();
    // Quoted: if it is typed in groups, one that begins with a hyphen would be read as an option.
    format!("weir kit join --site {site} --name {name}{sip}{satellite} --token '{token}'")
}

/// The page before it, if there is one, stops working.
pub(crate) async fn issue(
    State(api): Shared,
    Path(site): Path<String>,
    mut headers: HeaderMap,
    Json(request): Json<KitRequest>,
) -> Result<Json<KitSheet>, Problem> {
    headers.remove("idempotency-key");
    let directory = api.directory();
    let (site, name, kit) = find(&directory, &site)?;
    if api.sites.peer_of(&site.id).is_some() {
        let detail = text!(
            "该应急箱已在集群中；如要重新发放，请先吊销",
            "this kit is in the cluster; revoke it before you issue it again"
        );
        return Err(problems::member("kit-in-use", detail));
    }
    let record = api.records.get(KitRecord::id(&site.id)).await?;
    let mint = MintToken { role: MemberRole::Learner, ttl_s: request.ttl_s.or(Some(TOKEN_TTL_S)) };
    let minted = mint_for(&api, &headers, mint).await?;
    let token = minted.token.parse::<Token>().map_err(Problem::internal)?;
    let issued = KitEvent::Issued { site: site.id.clone(), token: token.secret_hash() };
    write(&api, &headers, &site.id, issued).await?;
    spend_tokens(&api, &headers, &record).await?;
    let wanted = SecretsRequest { site: Some(site.id.to_string()), numbers: Vec::new() };
    let Json(made) = secrets::make(State(api.clone()), headers, Json(wanted)).await?;
    let accounts = devices(&directory, &site.id).into_iter().map(|number| KitAccount {
        password: made
            .iter()
            .find(|one| one.number == number.as_str())
            .map(|one| one.password.clone()),
        number: number.into(),
    });
    let is_its = |number: &str| directory.site_of_number(number).as_ref() == Some(&site.id);
    let named = |number: &str, name| NamedNumber { number: number.to_owned(), name };
    let radios = directory.radios().filter(|(number, _)| is_its(number));
    let groups = directory
        .talk_groups()
        .filter(|(_, group)| group.members.iter().any(|one| is_its(one.as_str())));
    let cameras = directory.cameras.values().filter(|camera| camera.site == site.id);
    Ok(Json(KitSheet {
        site: site.id.clone(),
        name: site.name_zh.clone(),
        node: name.clone(),
        command: command(&site.id, name, &kit, &minted.token),
        token: minted.token,
        expires_ms: minted.expires_ms,
        address: kit.address,
        accounts: accounts.collect(),
        radios: radios.map(|(number, radio)| named(number, radio.name)).collect(),
        cameras: cameras.map(|camera| camera.id.to_string()).collect(),
        groups: groups.map(|(number, group)| named(number, group.name)).collect(),
    }))
}

pub(crate) async fn revoke(
    State(api): Shared,
    Path(site): Path<String>,
    mut headers: HeaderMap,
) -> Result<NoContent, Problem> {
    // These are several decisions, and repeating any of them does no harm.
    headers.remove("idempotency-key");
    let site = find(&api.directory(), &site)?.0.id.clone();
    let record: KitRecord = api.records.get(KitRecord::id(&site)).await?;
    let before = api.consensus.view().borrow().state.clone();
    spend_tokens(&api, &headers, &record).await?;
    // Whoever has found the page may have joined under another site's name.
    let joined: BTreeSet<_> =
        record.0.iter().filter_map(|hash| before.tokens.get(hash)?.used_by).collect();
    let all = api.consensus.view().borrow().state.members.clone();
    for member in all.values().filter(|one| one.site == site || joined.contains(&one.id)) {
        members::spare(&api, member.id).await?;
        let (index, _) = decide(&api, &headers, Decision::RemoveMember { node: member.id }).await?;
        applied_here(&api, index).await;
    }
    write(&api, &headers, &site, KitEvent::Revoked { site: site.clone() }).await?;
    Ok(NoContent)
}
