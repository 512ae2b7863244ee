//! Roll calls (查岗点名): their tables, and calling one by hand.

use axum::Json;
use axum::extract::{Query, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_core::state::Core;
use weir_http::decision::{author, key};
use weir_http::input::known_site;
use weir_http::problem::Problem;
use weir_http::rights::may_command;
use weir_http::signed_by::SignedBy;
use weir_model::directory::{Directory, ROLL_CALL_SITES_MAX};
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_model::text;
use weir_rules::roll_call::{Attendance, RollCall};

use crate::rules::roll_call;
use crate::service::roll_calls;
use crate::state::Shared;

const SHOWN_MAX: usize = 100;
/// Most roll calls, of all sites, that are searched for those of one site.
const LISTED_MAX: usize = 1_000;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct RollCallRow {
    pub(crate) site: SiteId,
    pub(crate) state: Attendance,
    pub(crate) person: Option<PersonId>,
    pub(crate) name: Option<String>,
    pub(crate) number: Option<String>,
    pub(crate) at_ms: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "RollCall")]
pub(crate) struct RollCallAnswer {
    pub(crate) id: String,
    pub(crate) site: SiteId,
    pub(crate) called: SignedBy,
    pub(crate) until_ms: u64,
    pub(crate) is_over: bool,
    pub(crate) rows: Vec<RollCallRow>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct RollCallsAnswer {
    pub(crate) may_call: bool,
    pub(crate) roll_calls: Vec<RollCallAnswer>,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct RollCallFilter {
    site: Option<String>,
    until_ms: Option<u64>,
    limit: Option<usize>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct RollCallRequest {
    /// Empty: those of the schedule, or else all that the person may call.
    #[serde(default)]
    pub(crate) sites: Vec<String>,
}

fn answer(core: &Core, id: RecordId, roll_call: &RollCall) -> Option<RollCallAnswer> {
    let (order, directory, now) =
        (roll_call.order.as_ref()?, core.directory(), clock_and_random::wall());
    let own = &core.config.site;
    // Results go to the calling site; a third site that lacks one knows nothing of that room.
    let is_known = |site: &&SiteId| {
        order.site == *own || *site == own || roll_call.results.contains_key(*site)
    };
    let row = |site: &SiteId| {
        let result = roll_call.results.get(site);
        let person = result.and_then(|result| result.person.clone());
        RollCallRow {
            site: site.clone(),
            state: roll_call.attendance(site, now),
            name: person.as_ref().map(|id| directory.name_of(id)),
            person,
            number: result.and_then(|result| result.number.clone()),
            at_ms: result.map(|result| result.at.0),
        }
    };
    Some(RollCallAnswer {
        id: id.to_string(),
        site: order.site.clone(),
        called: SignedBy::new(&directory, order.at, order.who.as_ref()),
        until_ms: order.until().0,
        is_over: roll_call.is_over(now),
        rows: order.sites.iter().filter(is_known).map(row).collect(),
    })
}

fn usual_sites(core: &Core, directory: &Directory, who: &PersonId) -> Vec<SiteId> {
    let own = &core.config.site;
    let scheduled = directory.duty_schedule(own).unwrap_or_default().roll_call_sites;
    let with_node = directory.sites.keys().filter(|site| core.sites.peer_of(site).is_some());
    let commands = |site: &SiteId| may_command(directory, who, site).is_ok();
    roll_call::usual_sites(own, scheduled, with_node, commands)
}

pub(crate) async fn list(
    State(api): Shared,
    Query(filter): Query<RollCallFilter>,
    headers: HeaderMap,
) -> Result<Json<RollCallsAnswer>, Problem> {
    let (directory, table) = (api.directory(), api.records.table()?);
    let site = filter.site.map(|site| known_site(&directory, &site)).transpose()?;
    let limit = filter.limit.unwrap_or(10).clamp(1, SHOWN_MAX);
    let until = WallMs(filter.until_ms.unwrap_or(u64::MAX));
    let mut roll_calls: Vec<RollCallAnswer> = Vec::new();
    for (_, id) in table.listed::<RollCall>(until, LISTED_MAX).await? {
        let Some(one) = answer(&api, id, &table.get(id).await?) else { continue };
        let concerns =
            |site: &SiteId| one.site == *site || one.rows.iter().any(|row| row.site == *site);
        if site.as_ref().is_none_or(concerns) && roll_calls.iter().all(|known| known.id != one.id) {
            roll_calls.push(one);
        }
        if roll_calls.len() >= limit {
            break;
        }
    }
    let who = author(&api, &headers)?.person;
    let may_call = who.is_some_and(|who| !usual_sites(&api, &directory, &who).is_empty());
    Ok(Json(RollCallsAnswer { may_call, roll_calls }))
}

pub(crate) async fn call(
    State(api): Shared,
    headers: HeaderMap,
    Json(request): Json<RollCallRequest>,
) -> Result<Json<RollCallAnswer>, Problem> {
    let (directory, who) =
        (api.directory(), author(&api, &headers)?.person.ok_or_else(Problem::who)?);
    let (usual, mut sites) = (usual_sites(&api, &directory, &who), Vec::new());
    for site in &request.sites {
        let site = known_site(&directory, site)?;
        if !usual.contains(&site) {
            may_command(&directory, &who, &site)?;
        }
        if !sites.contains(&site) {
            sites.push(site);
        }
    }
    let sites = if sites.is_empty() { usual } else { sites };
    if !(1..=ROLL_CALL_SITES_MAX).contains(&sites.len()) {
        return Err(Problem::bad_request(text!(
            "一次点名 1 至 {ROLL_CALL_SITES_MAX} 个站点，请指定站点",
            "a roll call takes 1 to {ROLL_CALL_SITES_MAX} sites; name them"
        )));
    }
    let id = RecordId(key(&headers)?.0);
    roll_calls::call(&api.records, id, sites, Some(who)).await?;
    let called = answer(&api, id, &api.records.get(id).await?);
    called.map(Json).ok_or_else(|| weir_consensus::site::RecordError::Unrecorded.into())
}
