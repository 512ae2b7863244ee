//! Links for people inside, and who may do what with them.

use std::cmp::Reverse;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_http::decision::{author, key};
use weir_http::input::known_site;
use weir_http::problem::Problem;
use weir_http::rights::{Asker, RightResult, may_command, may_read_site};
use weir_model::directory::Action;
use weir_model::id::{PersonId, RecordId};

use crate::answers::{FieldLink, FieldLinkList};
use crate::issuing::IssueRequest;
use crate::link::{Link, LinkState};
use crate::problems;
use crate::state::{FieldUnits, Shared};

pub(crate) const PATH: &str = "/api/v1/field-links";
/// How long after its expiry a link is still listed.
const LISTED_MS_MAX: u64 = 7 * 24 * 3_600_000;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FieldLinkSmsRequest {
    /// By default the mobile of the link's person.
    pub(crate) to: Option<String>,
}

pub(crate) fn may_issue(
    asker: &Asker<'_, FieldUnits>,
    Json(request): Json<IssueRequest>,
) -> RightResult {
    asker.may(Action::Page, &known_site(&asker.directory, &request.site)?)
}

/// A link is seen at the site that it works for, and at the one that issued it.
fn may_see(units: &FieldUnits, who: Option<&PersonId>, link: &Link) -> bool {
    let directory = units.directory();
    who.is_none_or(|who| {
        let sites = [&link.terms.site, &link.issued.site];
        sites.into_iter().any(|site| may_read_site(units, &directory, who, site))
    })
}

fn may_manage(units: &FieldUnits, who: Option<&PersonId>, link: &Link) -> RightResult {
    who.map_or(Ok(()), |who| may_command(&units.directory(), who, &link.terms.site))
}

async fn find(units: &FieldUnits, id: &str) -> Result<Link, Problem> {
    let unknown = || problems::unknown(id);
    units.read(id.parse().map_err(|_| unknown())?).await?.ok_or_else(unknown)
}

async fn shown(
    units: &FieldUnits,
    id: &str,
    who: Option<&PersonId>,
) -> Result<Json<FieldLink>, Problem> {
    let link = find(units, id).await?;
    if !may_see(units, who, &link) {
        return Err(problems::unknown(id));
    }
    let url = may_manage(units, who, &link).ok().and_then(|()| units.address(&link));
    Ok(Json(FieldLink { url, ..units.answer(&link, who).await? }))
}

pub(crate) async fn issue(
    State(units): Shared,
    headers: HeaderMap,
    Json(request): Json<IssueRequest>,
) -> Result<Json<FieldLink>, Problem> {
    let (who, id) = (author(&units, &headers)?.person, RecordId(key(&headers)?.0));
    // On the socket too, or a link would be issued that its issuer is not shown.
    if let Some(who) = &who {
        let directory = units.directory();
        may_command(&directory, who, &known_site(&directory, &request.site)?)?;
    }
    units.issue(id, &request, who.clone(), Some(&units.guests)).await?;
    shown(&units, &id.to_string(), who.as_ref()).await
}

pub(crate) async fn list(
    State(units): Shared,
    headers: HeaderMap,
) -> Result<Json<FieldLinkList>, Problem> {
    let (who, known) = (author(&units, &headers)?.person, units.known().await?);
    let recent = known.all.values().filter(|one| wall().since(one.terms.expires) < LISTED_MS_MAX);
    let seen: Vec<_> = recent.filter(|one| may_see(&units, who.as_ref(), one)).collect();
    units.watch_units(&seen).await;
    let mut links = Vec::new();
    for link in seen {
        links.push(units.answer(link, who.as_ref()).await?);
    }
    links.sort_by_key(|one| (one.state != LinkState::Open, Reverse(one.issued.at_ms)));
    Ok(Json(FieldLinkList { now_ms: wall().0, links }))
}

pub(crate) async fn show(
    State(units): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<FieldLink>, Problem> {
    let who = author(&units, &headers)?.person;
    units.watch_units(&[&find(&units, &id).await?]).await;
    shown(&units, &id, who.as_ref()).await
}

pub(crate) async fn revoke(
    State(units): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<FieldLink>, Problem> {
    let (who, link) = (author(&units, &headers)?.person, find(&units, &id).await?);
    may_manage(&units, who.as_ref(), &link)?;
    units.revoke(link.unit.id, who.clone()).await?;
    shown(&units, &id, who.as_ref()).await
}

pub(crate) async fn send_sms(
    State(units): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(request): Json<FieldLinkSmsRequest>,
) -> Result<Json<FieldLink>, Problem> {
    let (who, link) = (author(&units, &headers)?.person, find(&units, &id).await?);
    may_manage(&units, who.as_ref(), &link)?;
    units.text(link.unit.id, request.to.as_deref(), key(&headers)?, who.clone()).await?;
    shown(&units, &id, who.as_ref()).await
}
