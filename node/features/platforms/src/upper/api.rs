//! The state of all upper platforms, gathered from their sites.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use futures_util::future::join_all;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::endpoint::{Registry, call_with};
use weir_core::sites::SITE_CALL_OPTIONS;
use weir_core::{endpoint, served};
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::rights::{Access, readable_sites};
use weir_http::route::{GET, Route, both};
use weir_model::bilingual::BilingualText;
use weir_model::id::{SiteId, UpperId};
use weir_model::text;

use super::service::Uppers;
use super::status::{UpperReport, UpperState, UpperStream};

pub(super) const PATH: &str = "/api/v1/upper-platforms";

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct UppersRequest {
    site: SiteId,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct UppersReply(Vec<(UpperId, UpperReport)>);

weir_model::stored! {
    UppersRequest, 186, 64, "request for the state of upper platforms";
    UppersReply, 187, 262_144, "state of upper platforms";
}

endpoint! {
    pub(super) UppersEndpoint: UppersRequest => UppersReply, SITE_CALL_OPTIONS;
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct UpperPlatformStatus {
    pub(super) id: UpperId,
    pub(super) name: String,
    /// The site that registers there.
    pub(super) site: SiteId,
    pub(super) address: String,
    pub(super) state: UpperState,
    /// Why it is not registered; while it is, the last of the platform's requests that failed.
    pub(super) problem: Option<BilingualText>,
    /// When it came into this state.
    pub(super) since_ms: Option<u64>,
    /// The cameras that are offered to it.
    pub(super) channels: usize,
    pub(super) streams: Vec<UpperStream>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct UpperPlatforms {
    pub(super) platforms: Vec<UpperPlatformStatus>,
}

pub(super) fn routes() -> Vec<Route<Uppers>> {
    vec![both(GET, PATH, Access::SignedIn, list).summary(
        "上级平台的级联状态",
        "the upper GB/T 28181 platforms of the sites whose journal the person may read, with the \
         pictures that they are sent",
    )]
}

pub(super) fn endpoints(uppers: &Arc<Uppers>, registry: &mut Registry) {
    registry.request(served!(UppersEndpoint), uppers, |uppers, from, request| async move {
        uppers.sites.site_of(from)?;
        (request.site == uppers.sites.own).then(|| UppersReply(uppers.reports()))
    });
}

async fn reports_of(uppers: &Uppers, site: SiteId) -> Option<Vec<(UpperId, UpperReport)>> {
    let (sites, request) = (&uppers.sites, UppersRequest { site });
    let peer = sites.peer_of(&request.site)?;
    if peer == sites.me {
        return Some(uppers.reports());
    }
    let sent = call_with::<UppersEndpoint>(&sites.link, peer, &request, SITE_CALL_OPTIONS);
    Some(sent.await.ok()?.reply.0)
}

fn unknown() -> UpperReport {
    let problem = text!(
        "联系不上该站点，级联可能仍在工作；请检查链路",
        "its site cannot be reached, and may still be registered; check the link"
    );
    let problem = Some(problem.into());
    UpperReport { state: UpperState::Unknown, problem, ..UpperReport::default() }
}

async fn list(
    State(uppers): State<Arc<Uppers>>,
    headers: HeaderMap,
) -> Result<Json<UpperPlatforms>, Problem> {
    // An empty list stands for all sites.
    let readable = readable_sites(&uppers, author(&uppers, &headers)?.person.as_ref())?;
    let directory = uppers.directory();
    let listed: Vec<_> = directory
        .gb_uppers()
        .filter_map(|(id, upper)| Some((id, upper.site.clone()?, upper)))
        .filter(|(_, site, _)| readable.is_empty() || readable.contains(site))
        .collect();
    let sites: BTreeSet<SiteId> = listed.iter().map(|(_, site, _)| site.clone()).collect();
    let reports = join_all(sites.into_iter().map(|site| reports_of(&uppers, site))).await;
    let mut reports: BTreeMap<_, _> = reports.into_iter().flatten().flatten().collect();
    let platforms = listed.into_iter().map(|(id, site, upper)| {
        let UpperReport { state, problem, since_ms, streams } =
            reports.remove(&id).unwrap_or_else(unknown);
        let address = upper.address.map(|address| address.to_string()).unwrap_or_default();
        let (name, channels) = (upper.name, upper.channels.len());
        UpperPlatformStatus { id, name, site, address, state, problem, since_ms, channels, streams }
    });
    Ok(Json(UpperPlatforms { platforms: platforms.collect() }))
}
