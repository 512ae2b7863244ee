//! What people ask for: a clip over a satellite, and that a camera be recorded now.

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_http::decision::author;
use weir_http::problem::{Problem, conflict};
use weir_http::rights::{Asker, RightResult};
use weir_model::bilingual::BilingualText;
use weir_model::directory::Action;
use weir_model::text;

use super::{FootageWhen, Shared, WindowQuery, source};
use crate::rules::record::FootageUseEvent;
use crate::service::Footage;
use crate::service::clips::ClipEstimate;
use crate::service::export::EXPORT_DURATION_MAX_MS;

const MINUTES_MAX: u32 = 12 * 60;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FootageClip {
    /// About so long is its file.
    pub(crate) bytes: u64,
    /// What has yet to cross a satellite. At 0 it can be played and exported.
    pub(crate) missing_bytes: u64,
    /// About so long that takes while the link carries little else.
    pub(crate) seconds: u64,
    pub(crate) is_fetching: bool,
    /// Why it stopped coming. Asked for again, it goes on where it stopped.
    pub(crate) failure: Option<BilingualText>,
}

impl From<ClipEstimate> for FootageClip {
    fn from(estimate: ClipEstimate) -> Self {
        let ClipEstimate { bytes, missing_bytes, seconds, is_fetching, failure, .. } = estimate;
        let failure = failure.map(|why| BilingualText::read(&why.to_string()));
        Self { bytes, missing_bytes, seconds, is_fetching, failure }
    }
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FootageRequestChange {
    /// From now on, at most 720. With 0 it stops, unless an event goes on.
    pub(crate) minutes: u32,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FootageByHand {
    pub(crate) when: FootageWhen,
    /// `null`: nobody has it recorded now.
    pub(crate) until_ms: Option<u64>,
}

pub(crate) async fn estimate(
    State(footage): Shared,
    Path(camera): Path<String>,
    Query(query): Query<WindowQuery>,
    headers: HeaderMap,
) -> Result<Json<FootageClip>, Problem> {
    let window = query.window(&footage, &headers, &camera, EXPORT_DURATION_MAX_MS)?;
    let (index, _) = footage.index(&window, false).await?;
    Ok(Json(footage.estimate(&window, &index.stretches).await?.into()))
}

pub(crate) async fn fetch(
    State(footage): Shared,
    Path(camera): Path<String>,
    Query(query): Query<WindowQuery>,
    headers: HeaderMap,
) -> Result<Json<FootageClip>, Problem> {
    let window = query.window(&footage, &headers, &camera, EXPORT_DURATION_MAX_MS)?;
    let (index, _) = footage.index(&window, false).await?;
    let mut estimate = footage.estimate(&window, &index.stretches).await?;
    footage.fetch_clip(&window, &mut estimate, author(&footage, &headers)?.person)?;
    Ok(Json(estimate.into()))
}

/// Whoever may page at the camera's site.
pub(crate) fn may_ask(asker: &Asker<'_, Footage>, Path(camera): Path<String>) -> RightResult {
    let site = asker.directory.cameras.get(camera.as_str()).map(|known| &known.site);
    asker.may(Action::Page, site.unwrap_or(&asker.core.sites.own))
}

pub(crate) async fn show(
    State(footage): Shared,
    Path(camera): Path<String>,
) -> Result<Json<FootageByHand>, Problem> {
    let (site, camera) = source(&footage, &camera, None)?;
    let until = footage.uses(&site).await?.asked_until(&camera);
    let until_ms = (until > clock_and_random::wall()).then_some(until.0);
    Ok(Json(FootageByHand { when: FootageWhen::of(&footage, &camera), until_ms }))
}

pub(crate) async fn change(
    State(footage): Shared,
    Path(camera): Path<String>,
    headers: HeaderMap,
    Json(FootageRequestChange { minutes }): Json<FootageRequestChange>,
) -> Result<Json<FootageByHand>, Problem> {
    let (site, camera) = source(&footage, &camera, None)?;
    let when = FootageWhen::of(&footage, &camera);
    if when != FootageWhen::Events {
        return Err(conflict(text!(
            "只有设为“事件录像”的摄像机才能手动录像；请在设置中修改",
            "only a camera that is recorded on events is recorded by hand; change its settings"
        )));
    }
    if minutes > MINUTES_MAX {
        return Err(Problem::bad_request(text!(
            "一次最多录 {MINUTES_MAX} 分钟",
            "ask for at most {MINUTES_MAX} minutes at a time"
        )));
    }
    let until = clock_and_random::wall().plus_ms(u64::from(minutes) * 60_000);
    let who = author(&footage, &headers)?.person;
    footage.note_use(&site, who, FootageUseEvent::Asked { camera, until }).await?;
    Ok(Json(FootageByHand { when, until_ms: (minutes > 0).then_some(until.0) }))
}
