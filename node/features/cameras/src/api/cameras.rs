//! Cameras: how it stands with each, and watching one by WHEP
//! (draft-ietf-wish-whep) or as a still. It refuses to show a still without its age.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::problem::Problem;
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::CameraId;
use weir_model::text;
use weir_model::vocabulary;
use weir_video::WatchState;
use weir_video::webrtc::{OfferError, ViewerAnswer};

use crate::problems;
use crate::service::{CameraStatus, CameraUnavailable, Still};
use crate::state::{Shared, VideoApi};

const SDP: &str = "application/sdp";
const AGE: HeaderName = HeaderName::from_static("x-weir-age-ms");

/// One camera, as `weir camera list` prints it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Camera")]
pub struct CameraAnswer {
    pub id: String,
    pub site: String,
    pub name: String,
    /// `idle` (nobody watches it at this node), `connecting`, `moving`, `still`,
    /// `no_room`, `lost`, `camera`, `refused`, `no_way` or `no_such_camera`.
    #[schemars(with = "CameraStateWord")]
    pub state: String,
    pub said: Option<BilingualText>,
    /// Between two stills.
    pub(crate) every_ms: Option<u64>,
    /// Age of the last picture that arrived.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "u64")]
    pub age_ms: Option<u64>,
    /// Whether there is one.
    pub still: bool,
    /// In browsers, of this node.
    pub viewers: u32,
}

vocabulary! {
    CameraStateWord: "idle" "connecting" "moving" "still" "no_room" "lost" "camera" "refused"
    "no_way" "no_such_camera"
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct CamerasAnswer {
    pub(crate) cameras: Vec<CameraAnswer>,
}

fn word(state: &WatchState) -> &'static str {
    match state {
        WatchState::Connecting => "connecting",
        WatchState::Moving => "moving",
        WatchState::Still { .. } => "still",
        WatchState::NoRoom => "no_room",
        WatchState::Lost { .. } => "lost",
        WatchState::Camera { .. } => "camera",
        WatchState::NoSuchCamera => "no_such_camera",
        WatchState::NoRoute => "no_way",
        WatchState::Refused { .. } => "refused",
    }
}

fn answer(shown: CameraStatus) -> CameraAnswer {
    let every_ms = match &shown.state {
        Some(WatchState::Still { every_ms }) => Some(*every_ms),
        _ => None,
    };
    let said = shown.remark.or_else(|| shown.state.as_ref().map(WatchState::message));
    CameraAnswer {
        id: shown.camera.id.to_string(),
        site: shown.camera.site.to_string(),
        name: shown.camera.name,
        state: shown.state.as_ref().map_or("idle", word).into(),
        said,
        every_ms,
        age_ms: shown.age_ms,
        still: shown.still,
        viewers: shown.viewers,
    }
}

pub(crate) fn shown(api: &VideoApi) -> Vec<CameraAnswer> {
    api.video.shown().into_iter().map(answer).collect()
}

/// What changes with time alone is no news: a screen counts for itself.
pub fn essence(api: &VideoApi) -> Vec<CameraAnswer> {
    let lost = |state: &Option<WatchState>| matches!(state, Some(WatchState::Lost { .. }));
    let shown = api.video.shown().into_iter();
    shown
        .map(|mut one| {
            one.age_ms = None;
            let timed = lost(&one.state);
            let line = answer(one);
            CameraAnswer { said: line.said.filter(|_| !timed), ..line }
        })
        .collect()
}

pub fn unseen(camera: &str, why: CameraUnavailable) -> Problem {
    match why {
        CameraUnavailable::NoCamera => problems::camera_unknown(camera),
        CameraUnavailable::NoBrowsers => problems::no_pictures(),
        CameraUnavailable::Picture(full) => Problem::busy(full),
        CameraUnavailable::Offer(error) => match error {
            OfferError::Full(_) | OfferError::Busy | OfferError::Stopped => Problem::busy(error),
            OfferError::NoPicture(_) => Problem::busy(error),
            OfferError::TooLong
            | OfferError::Broken(_)
            | OfferError::NoVideo
            | OfferError::NoAudio
            | OfferError::NoOpus
            | OfferError::NoH264 => Problem::bad_request(error),
        },
    }
}

pub fn named(camera: &str) -> Result<CameraId, Problem> {
    camera.parse().map_err(|_| problems::camera_unknown(camera))
}

pub(crate) async fn list(State(api): Shared) -> Json<CamerasAnswer> {
    Json(CamerasAnswer { cameras: shown(&api) })
}

/// A viewer comes: an offer in, an answer out.
pub async fn answered(
    api: &VideoApi,
    camera: &str,
    headers: &HeaderMap,
    offer: String,
) -> Result<ViewerAnswer, Problem> {
    let kind = headers.get(header::CONTENT_TYPE).and_then(|kind| kind.to_str().ok());
    if kind.is_none_or(|kind| !kind.starts_with(SDP)) {
        return Err(Problem::bad_request(text!(
            "请求体应为 application/sdp",
            "the body must be application/sdp"
        )));
    }
    let id = named(camera)?;
    api.video.offer(&id, offer).await.map_err(|why| unseen(camera, why))
}

/// The same for whoever has the node's own socket.
pub(crate) async fn whep(
    State(api): Shared,
    Path(camera): Path<String>,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    answered(&api, &camera, &headers, offer).await.map(created)
}

pub fn created(answer: ViewerAnswer) -> Response {
    let location = format!("/api/v1/viewers/{}", answer.id);
    let headers = [(header::CONTENT_TYPE, SDP.to_owned()), (header::LOCATION, location)];
    (StatusCode::CREATED, headers, answer.sdp).into_response()
}

/// A viewer goes.
pub(crate) async fn leave(State(api): Shared, Path(viewer): Path<String>) -> Result<(), Problem> {
    let ended = viewer.parse().is_ok_and(|viewer| api.video.end(viewer));
    if ended { Ok(()) } else { Err(problems::viewer_unknown(&viewer)) }
}

/// The last still, and how old it is.
pub(crate) async fn still(
    State(api): Shared,
    Path(camera): Path<String>,
) -> Result<Response, Problem> {
    let id = named(&camera)?;
    let still = api.video.still(&id).map_err(|why| unseen(&camera, why))?;
    let Still { jpeg, age_ms } = still.ok_or_else(|| problems::no_still(&camera))?;
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("image/jpeg")),
        (header::CACHE_CONTROL, HeaderValue::from_static("no-store")),
        (AGE, HeaderValue::from(age_ms)),
    ];
    Ok((headers, jpeg.to_vec()).into_response())
}
