//! The routes of devices and their catalogues, and to whom each is open.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use axum::response::NoContent;
use schemars::JsonSchema;
use serde::Deserialize;
use weir_gb28181::id::GbId;
use weir_http::decision::{aside, author};
use weir_http::directory_edit::{Edit, propose};
use weir_http::input::{known_site, limited};
use weir_http::problem::Problem;
use weir_http::rights::{Asker, RightResult, configure, needs};
use weir_http::route::{GET, POST, Route, both};
use weir_http::site_job::at_site;
use weir_model::directory::{Action, ChangeSet, Directory};
use weir_model::text;

use super::adoption::{self, AdoptionPlan, ListedDevice};
use super::answers::{
    GbAdoption, GbAdoptionRequest, GbChannels, GbDevices, GbRefreshRequest, PAGE_MAX,
};
use super::jobs::{DevicesJob, not_listed};
use super::state::Platforms;
use super::table::SavedChannel;
use super::views::{PageWanted, plain_id};

pub(super) const PATH: &str = "/api/v1/gb-devices";
const CHANNELS_PER_PAGE: usize = 100;
const SEARCH_CHARS_MAX: usize = 64;
const ADOPTION_BYTES_MAX: usize = 256 << 10;
const ID_MEANING: &str = "the device's 20 digits";

type SharedPlatforms = State<Arc<Platforms>>;

#[derive(Debug, Deserialize, JsonSchema)]
struct GbPageQuery {
    /// The site at which the devices register.
    site: String,
    /// A part of an id or a name, or of a channel's address.
    q: Option<String>,
    /// The `next` of the page before.
    after: Option<String>,
    /// 1 to 500; by default 500 devices or 100 channels.
    limit: Option<usize>,
    /// Lists only channels that can still be adopted.
    unadopted: Option<bool>,
}

pub(super) fn routes() -> Vec<Route<Platforms>> {
    vec![
        both(GET, PATH, needs(may_read), devices).summary(
            "站点的国标设备",
            "a site's GB/T 28181 devices with their state, and those that were turned away",
        ),
        both(GET, "/api/v1/gb-devices/{id}/channels", needs(may_read), channels)
            .summary("国标设备的通道目录", "a page of a device's catalogue")
            .parameter("id", ID_MEANING),
        both(POST, "/api/v1/gb-devices/{id}/refresh", needs(configure), refresh)
            .summary("重新查询设备目录", "asks a device for its catalogue again")
            .parameter("id", ID_MEANING),
        both(POST, "/api/v1/gb-devices/{id}/adoption", needs(configure), adopt)
            .summary(
                "把通道添加为摄像机",
                "makes cameras of channels in one change of the directory; it may be repeated",
            )
            .parameter("id", ID_MEANING)
            .up_to(ADOPTION_BYTES_MAX),
    ]
}

/// Administrators, and whoever may page at the site.
fn may_read(asker: &Asker<'_, Platforms>, Query(query): Query<GbPageQuery>) -> RightResult {
    let site = known_site(&asker.directory, &query.site)?;
    asker.may_everywhere(Action::ReadHistory).or_else(|_| asker.may(Action::Page, &site))
}

impl GbPageQuery {
    fn wanted(&self, usual_limit: usize) -> Result<PageWanted, Problem> {
        let text = limited("q", self.q.as_deref().unwrap_or_default(), 0, SEARCH_CHARS_MAX)?;
        let after = self.after.clone().unwrap_or_default();
        let limit = self.limit.unwrap_or(usual_limit);
        if !(1..=PAGE_MAX).contains(&limit) || !(after.is_empty() || GbId::parse(&after).is_some())
        {
            return Err(Problem::bad_request(text!(
                "limit 须为 1 至 {PAGE_MAX}，after 须为上一页的 next",
                "limit is 1 to {PAGE_MAX}, and after is the next of the page before"
            )));
        }
        Ok(PageWanted { text: text.to_lowercase(), after, limit: limit as u16 })
    }
}

fn listed(directory: &Directory, site: &str, id: &str) -> Result<ListedDevice, Problem> {
    let site = known_site(directory, site)?;
    let id = &plain_id(id);
    let entry = directory.gb_device(id).filter(|entry| entry.site.as_ref() == Some(&site));
    let (id, entry) = GbId::parse(id).zip(entry).ok_or_else(not_listed)?;
    Ok(ListedDevice { id, site, entry })
}

async fn devices(
    State(platforms): SharedPlatforms,
    Query(query): Query<GbPageQuery>,
    headers: HeaderMap,
) -> Result<Json<GbDevices>, Problem> {
    let (directory, who) = (platforms.directory(), author(&platforms, &headers)?.person);
    let job = DevicesJob::Devices(query.wanted(PAGE_MAX)?);
    let Json(page): Json<GbDevices> =
        at_site(&*platforms, Some(&query.site), &headers, job).await?;
    let may_manage =
        who.is_none_or(|who| directory.may_everywhere(&who, Action::Configure).is_ok());
    Ok(Json(GbDevices { may_manage, ..page }))
}

async fn channels(
    State(platforms): SharedPlatforms,
    Path(id): Path<String>,
    Query(query): Query<GbPageQuery>,
    headers: HeaderMap,
) -> Result<Json<GbChannels>, Problem> {
    let id = listed(&platforms.directory(), &query.site, &id)?.id.to_string();
    let (wanted, is_unadopted) = (query.wanted(CHANNELS_PER_PAGE)?, query.unadopted == Some(true));
    let job = DevicesJob::Channels { device: id, wanted, is_unadopted };
    at_site(&*platforms, Some(&query.site), &headers, job).await
}

async fn refresh(
    State(platforms): SharedPlatforms,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(request): Json<GbRefreshRequest>,
) -> Result<NoContent, Problem> {
    let id = listed(&platforms.directory(), &request.site, &id)?.id.to_string();
    let job = DevicesJob::Refresh { device: id };
    let Json(()) = at_site::<_, ()>(&*platforms, Some(&request.site), &headers, job).await?;
    Ok(NoContent)
}

async fn adopt(
    State(platforms): SharedPlatforms,
    Path(id): Path<String>,
    mut headers: HeaderMap,
    Json(GbAdoptionRequest { site, channels: mut chosen }): Json<GbAdoptionRequest>,
) -> Result<Json<GbAdoption>, Problem> {
    let device = listed(&platforms.directory(), &site, &id)?;
    let id = device.id.to_string();
    for one in &mut chosen {
        one.id = plain_id(&one.id);
    }
    let are_ids = chosen.iter().all(|one| GbId::parse(&one.id).is_some());
    if !(1..=PAGE_MAX).contains(&chosen.len()) || !are_ids {
        return Err(Problem::bad_request(text!(
            "请给出 1 至 {PAGE_MAX} 个通道，每个编号为 20 位数字",
            "give 1 to {PAGE_MAX} channels, each by its 20 digits"
        )));
    }
    let channels = chosen.iter().map(|one| one.id.clone()).collect();
    let job = DevicesJob::Chosen { device: id.clone(), channels };
    let Json(catalog): Json<Vec<SavedChannel>> =
        at_site(&*platforms, Some(&site), &headers, job).await?;
    let directory = platforms.directory();
    let based_on = directory.version;
    let planned = aside(&platforms, move || adoption::plan(&directory, &device, &chosen, &catalog));
    let AdoptionPlan { cameras, changes } = planned.await?.map_err(Problem::bad_request)?;
    if !changes.is_empty() {
        // A repeated request finds its cameras. Under one key, the next batch would be lost.
        headers.remove("idempotency-key");
        let note = format!("GB/T 28181 {id}");
        let edit = Edit { based_on, changes: ChangeSet { changes }, note };
        let _edited = propose(&platforms, &headers, edit).await?;
    }
    Ok(Json(GbAdoption { cameras }))
}
