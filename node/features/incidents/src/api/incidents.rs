//! Incidents: opening and closing them, their notes and pictures, and their one timeline.

use std::time::Duration;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_cameras::api::cameras;
use weir_core::clock_and_random;
use weir_core::records::RecordChange;
use weir_core::state::Core;
use weir_http::decision::{author, key};
use weir_http::input::{TEXT_CHARS_MAX, TextRequest, known_site, limited};
use weir_http::problem::{Problem, conflict};
use weir_http::rights::{may_command, readable_sites};
use weir_http::signed_by::SignedBy;
use weir_model::directory::IncidentKind;
use weir_model::id::{IncidentId, PersonId, RecordId, SiteId, WallMs};
use weir_model::journal::About;
use weir_model::text;
use weir_rules::incident::{Incident, IncidentDefinition, IncidentEvent, IncidentExtent};
use weir_video::WatchState;

use crate::service::pictures;
use crate::service::timeline::{IncidentAnswer, TimelineAnswer};
use crate::state::{IncidentsApi, Shared};

/// Their ids fit into one fact.
const SITES_MAX: usize = 32;
const TITLE_CHARS_MAX: usize = 100;
const LISTED_MAX: usize = 200;
/// For a camera that nobody looks at to give its first picture.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(8);

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct IncidentRequest {
    pub(crate) title: String,
    pub(crate) sites: Vec<String>,
    /// `None`: as it was.
    pub(crate) kind: Option<IncidentKind>,
    /// `None`: now, or as it was.
    pub(crate) from_ms: Option<u64>,
    /// `None`: it goes on.
    pub(crate) until_ms: Option<u64>,
    /// The one that was changed. If the incident has another by now, nothing is changed.
    #[serde(default)]
    pub(crate) revision: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct IncidentsAnswer {
    pub(crate) incidents: Vec<IncidentAnswer>,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct OpenedUntil {
    until_ms: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PictureRequest {
    pub(crate) camera: String,
}

/// An incident of which the asker may read at least one site.
pub(crate) struct AskedIncident<'a> {
    pub(crate) api: &'a IncidentsApi,
    pub(crate) who: Option<PersonId>,
    pub(crate) id: IncidentId,
    pub(crate) record: Incident,
    pub(crate) defined: IncidentDefinition,
    /// Those of its sites that the asker may read.
    pub(crate) sites: Vec<SiteId>,
}

fn unknown() -> Problem {
    let detail =
        text!("本节点没有这个事件，请刷新列表", "this node has no such incident; reload the list");
    Problem::new(
        StatusCode::NOT_FOUND,
        "incident-unknown",
        text!("事件不存在", "no such incident"),
        detail,
    )
}

async fn write(
    core: &Core,
    id: IncidentId,
    who: Option<PersonId>,
    event: IncidentEvent,
    texts: Vec<String>,
    to: Vec<SiteId>,
) -> Result<(), Problem> {
    let opens = matches!(event, IncidentEvent::Defined { revision: 0, .. });
    let mut change = RecordChange::<Incident>::new(RecordId(id.0), event).by(who).to(to);
    change.header.listed = opens.then(clock_and_random::wall);
    (change.texts, change.about) = (texts, Some(About::Incident(id)));
    Ok(core.records.write(change).await?)
}

impl<'a> AskedIncident<'a> {
    fn new(
        api: &'a IncidentsApi,
        who: Option<PersonId>,
        id: IncidentId,
        record: Incident,
    ) -> Result<Self, Problem> {
        let (defined, readable) =
            (record.definition.clone().ok_or_else(unknown)?, readable_sites(api, who.as_ref())?);
        let mut sites = defined.extent.sites.clone();
        sites.retain(|site| readable.is_empty() || readable.contains(site));
        (!sites.is_empty())
            .then_some(Self { api, who, id, record, defined, sites })
            .ok_or_else(unknown)
    }

    pub(crate) async fn of(
        api: &'a IncidentsApi,
        id: &str,
        headers: &HeaderMap,
    ) -> Result<Self, Problem> {
        let id: IncidentId = id.parse().map_err(|_| unknown())?;
        Self::new(api, author(api, headers)?.person, id, api.records.get(RecordId(id.0)).await?)
    }

    /// Whoever commands at one of its sites adds to it.
    fn check_writer(&self) -> Result<(), Problem> {
        let (who, directory) = (self.who.as_ref().ok_or_else(Problem::who)?, self.api.directory());
        let rights = self.sites.iter().map(|site| may_command(&directory, who, site));
        rights.reduce(Result::or).unwrap_or_else(|| Err(unknown()))
    }

    /// Its sites are told, and the one that opened it.
    fn told(&self) -> Vec<SiteId> {
        let opener = self.record.opened.iter().map(|(_, site, _)| site);
        self.defined.extent.sites.iter().chain(opener).cloned().collect()
    }

    pub(crate) async fn write(
        &self,
        event: IncidentEvent,
        texts: Vec<String>,
    ) -> Result<(), Problem> {
        write(self.api, self.id, self.who.clone(), event, texts, self.told()).await
    }

    pub(super) fn answer(&self) -> IncidentAnswer {
        let (IncidentDefinition { title, extent, .. }, directory) =
            (&self.defined, self.api.directory());
        IncidentAnswer {
            id: self.id.to_string(),
            title: title.clone(),
            sites: extent.sites.clone(),
            from_ms: extent.from.0,
            until_ms: extent.until.map(|until| until.0),
            revision: self.defined.revision,
            kind: extent.kind,
            plans: (extent
                .sites
                .iter()
                .flat_map(|site| Some(directory.incident_plans(site, extent.kind?))))
            .flatten()
            .collect(),
            opened: self
                .record
                .opened
                .as_ref()
                .map(|(at, _, who)| SignedBy::new(&directory, *at, who.as_ref())),
            may_write: self.check_writer().is_ok(),
        }
    }
}

/// `known`: the extent that it has so far.
fn extent(
    core: &Core,
    who: &PersonId,
    request: &IncidentRequest,
    known: Option<&IncidentExtent>,
) -> Result<IncidentExtent, Problem> {
    let (directory, now) = (core.directory(), clock_and_random::wall());
    let sites = request.sites.iter().map(|site| known_site(&directory, site));
    let mut sites = sites.collect::<Result<Vec<_>, _>>()?;
    sites.sort();
    sites.dedup();
    if !(1..=SITES_MAX).contains(&sites.len()) {
        return Err(Problem::bad_request(text!(
            "请选择 1 至 {SITES_MAX} 个站点",
            "choose 1 to {SITES_MAX} sites"
        )));
    }
    let extent = IncidentExtent {
        sites,
        from: request.from_ms.map(WallMs).or(known.map(|known| known.from)).unwrap_or(now),
        until: request.until_ms.map(WallMs),
        kind: request.kind.or(known.and_then(|known| known.kind)),
    };
    extent.checked(known, &directory, who, now).map_err(Problem::against_rule)
}

pub(crate) async fn list(
    State(api): Shared,
    Query(OpenedUntil { until_ms }): Query<OpenedUntil>,
    headers: HeaderMap,
) -> Result<Json<IncidentsAnswer>, Problem> {
    let (table, who) = (api.records.table()?, author(&api, &headers)?.person);
    let mut all = table.open::<Incident>(None, LISTED_MAX).await?;
    for (_, id) in
        table.listed::<Incident>(WallMs(until_ms.unwrap_or(u64::MAX)), LISTED_MAX).await?
    {
        if all.iter().all(|(known, _)| *known != id) {
            all.push((id, table.get(id).await?));
        }
    }
    let readable = all
        .into_iter()
        .flat_map(|(id, record)| AskedIncident::new(&api, who.clone(), IncidentId(id.0), record));
    let mut incidents: Vec<IncidentAnswer> = readable.map(|one| one.answer()).collect();
    incidents.sort_by_key(|one| (one.until_ms.is_some(), std::cmp::Reverse(one.from_ms)));
    Ok(Json(IncidentsAnswer { incidents }))
}

pub(crate) async fn open(
    State(api): Shared,
    headers: HeaderMap,
    Json(request): Json<IncidentRequest>,
) -> Result<Json<IncidentAnswer>, Problem> {
    let (who, id) =
        (author(&api, &headers)?.person.ok_or_else(Problem::who)?, IncidentId(key(&headers)?.0));
    let (title, extent) = (
        limited("title", &request.title, 1, TITLE_CHARS_MAX)?,
        extent(&api, &who, &request, None)?,
    );
    if api.records.get::<Incident>(RecordId(id.0)).await?.definition.is_none() {
        let to = extent.sites.clone();
        write(
            &api,
            id,
            Some(who),
            IncidentEvent::Defined { extent, revision: 0, was_closed: false },
            vec![title],
            to,
        )
        .await?;
    }
    Ok(Json(AskedIncident::of(&api, &id.to_string(), &headers).await?.answer()))
}

pub(crate) async fn change(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(request): Json<IncidentRequest>,
) -> Result<Json<IncidentAnswer>, Problem> {
    let asked = AskedIncident::of(&api, &id, &headers).await?;
    let (who, known) = (asked.who.as_ref().ok_or_else(Problem::who)?, &asked.defined);
    let title = limited("title", &request.title, 1, TITLE_CHARS_MAX)?;
    let extent = extent(&api, who, &request, Some(&known.extent))?;
    let to = [asked.told(), extent.sites.clone()].concat();
    let revised = known.revise(&title, extent, request.revision).map_err(Problem::against_rule)?;
    if let Some(event) = revised {
        write(&api, asked.id, asked.who.clone(), event, vec![title], to).await?;
    }
    Ok(Json(AskedIncident::of(&api, &id, &headers).await?.answer()))
}

pub(crate) async fn show(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<TimelineAnswer>, Problem> {
    AskedIncident::of(&api, &id, &headers).await?.timeline().await.map(Json)
}

pub(crate) async fn note(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(TextRequest { text }): Json<TextRequest>,
) -> Result<Json<IncidentAnswer>, Problem> {
    let (asked, key) = (AskedIncident::of(&api, &id, &headers).await?, key(&headers)?.to_string());
    asked.check_writer()?;
    let text = limited("text", &text, 1, TEXT_CHARS_MAX)?;
    if let Some(noted) = asked.record.note(key).map_err(Problem::against_rule)? {
        asked.write(noted, vec![text]).await?;
    }
    Ok(Json(asked.answer()))
}

pub(crate) async fn add_picture(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(PictureRequest { camera: named }): Json<PictureRequest>,
) -> Result<Json<IncidentAnswer>, Problem> {
    let (asked, camera) = (AskedIncident::of(&api, &id, &headers).await?, cameras::named(&named)?);
    asked.check_writer()?;
    asked.record.check_picture_room().map_err(Problem::against_rule)?;
    let taken = api.video.snapshot(&camera, SNAPSHOT_TIMEOUT).await;
    let (jpeg, age_ms) = taken.map_err(|why| cameras::unseen(&named, why))?.ok_or_else(|| {
        let shown = api.video.shown().into_iter().find(|one| one.camera.id == camera);
        let why = shown.and_then(|one| one.state).unwrap_or(WatchState::Connecting).message();
        conflict(text!(
            "未能截取画面（摄像机：{zh}），请稍后再试",
            "no picture was taken (the camera: {en}); try again shortly",
            zh = why.zh,
            en = why.en
        ))
    })?;
    let (bytes, sha256) = (jpeg.len() as u64, pictures::put(&api.files, jpeg.into()).await?);
    if !asked.record.pictures.contains_key(&sha256) {
        asked.write(IncidentEvent::Picture { camera, sha256, bytes, age_ms }, Vec::new()).await?;
    }
    Ok(Json(asked.answer()))
}

pub(crate) async fn picture(
    State(api): Shared,
    Path((id, sha256)): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let asked = AskedIncident::of(&api, &id, &headers).await?;
    let known = sha256.parse().ok().and_then(|hash| asked.record.pictures.get_key_value(&hash));
    let (hash, kept) = known.ok_or_else(Problem::nothing_here)?;
    let jpeg = pictures::get(&api.files, *hash, kept).await?;
    // Its name is its hash, so it never changes.
    let about =
        [(header::CONTENT_TYPE, "image/jpeg"), (header::CACHE_CONTROL, "private, max-age=3600")];
    Ok((about, jpeg).into_response())
}

impl From<pictures::PictureError> for Problem {
    fn from(error: pictures::PictureError) -> Self {
        Self::busy(error)
    }
}
