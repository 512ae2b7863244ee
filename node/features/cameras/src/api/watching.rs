//! The ways to watch a camera: WHEP (draft-ietf-wish-whep), fragmented MP4, and stills. A still is
//! never given without its age.

use std::convert::Infallible;
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, NoContent, Response};
use futures_util::StreamExt;
use schemars::JsonSchema;
use serde::Deserialize;
use weir_http::problem::Problem;
use weir_model::text;
use weir_video::webrtc::ViewerAnswer;
use weir_video::{SoundAbility, ViewerAbilities};

use super::cameras::{named, unseen};
use crate::problems;
use crate::service::Still;
use crate::state::{Shared, VideoApi};

pub(super) const SDP: &str = "application/sdp";
const AGE: HeaderName = HeaderName::from_static("x-weir-age-ms");
/// For a camera that nobody looks at to give its first picture.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(8);
/// A wall, and a few pictures beside it.
const CAMERAS_PER_STREAM_MAX: usize = 24;

#[derive(Debug, Deserialize, JsonSchema)]
pub struct PictureSize {
    /// One picture among many: the camera's second stream is taken, if it has one.
    #[serde(default)]
    small: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub struct LiveQuery {
    /// Ids between commas, at most 24.
    cameras: String,
    /// Those of them that are shown small.
    #[serde(default)]
    small: String,
    /// Those of them that are listened to.
    #[serde(default)]
    sound: String,
    /// The player can decode H.265.
    #[serde(default)]
    h265: bool,
}

pub(super) fn check_sdp(headers: &HeaderMap) -> Result<(), Problem> {
    let kind = headers.get(header::CONTENT_TYPE).and_then(|kind| kind.to_str().ok());
    if kind.is_some_and(|kind| kind.starts_with(SDP)) {
        return Ok(());
    }
    Err(Problem::bad_request(text!(
        "请求体应为 application/sdp",
        "the body must be application/sdp"
    )))
}

/// A viewer comes: an offer in, an answer out.
pub async fn answered(
    api: &VideoApi,
    camera: &str,
    size: &PictureSize,
    headers: &HeaderMap,
    offer: String,
) -> Result<ViewerAnswer, Problem> {
    check_sdp(headers)?;
    api.video.offer(&named(camera)?, size.small, offer).await.map_err(|why| unseen(camera, why))
}

/// The same for whoever has the node's own socket.
pub(crate) async fn whep(
    State(api): Shared,
    Path(camera): Path<String>,
    Query(size): Query<PictureSize>,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    answered(&api, &camera, &size, &headers, offer).await.map(created)
}

pub fn created(answer: ViewerAnswer) -> Response {
    created_under("/api/v1/viewers", answer)
}

pub(super) fn created_under(path: &str, ViewerAnswer { id, sdp }: ViewerAnswer) -> Response {
    let headers = [
        (header::CONTENT_TYPE, SDP.to_owned()),
        (header::LOCATION, format!("{path}/{id}")),
        (header::ETAG, format!("\"{id}\"")),
    ];
    (StatusCode::CREATED, headers, sdp).into_response()
}

pub(super) type Accepted = ([(&'static str, &'static str); 1], NoContent);
/// The answer to OPTIONS, by which clients ask for ICE servers. There are none.
pub(super) const ACCEPTED: Accepted = ([("accept-post", SDP)], NoContent);

pub(crate) async fn options(Path(_): Path<String>) -> Accepted {
    ACCEPTED
}

/// A client's further candidates are not needed: the node learns its address from its first packet.
pub(crate) async fn trickle(
    State(api): Shared,
    Path(viewer): Path<String>,
    headers: HeaderMap,
) -> Result<NoContent, Problem> {
    if !viewer.parse().is_ok_and(|viewer| api.video.watches(viewer)) {
        return Err(problems::viewer_unknown(&viewer));
    }
    check_no_restart(&headers)
}

/// `If-Match: *` asks for an ICE restart (RFC 9725 §4.3.3).
pub(super) fn check_no_restart(headers: &HeaderMap) -> Result<NoContent, Problem> {
    match headers.get(header::IF_MATCH).map(HeaderValue::as_bytes) {
        Some(b"*" | b"\"*\"") => Err(problems::no_ice_restart()),
        _ => Ok(NoContent),
    }
}

/// A viewer goes.
pub(crate) async fn leave(State(api): Shared, Path(viewer): Path<String>) -> Result<(), Problem> {
    let ended = viewer.parse().is_ok_and(|viewer| api.video.end(viewer));
    if ended { Ok(()) } else { Err(problems::viewer_unknown(&viewer)) }
}

/// Cameras as one stream of fragmented MP4.
pub fn live(api: &VideoApi, query: &LiveQuery) -> Result<Response, Problem> {
    let ids: Vec<&str> = query.cameras.split(',').collect();
    if ids.len() > CAMERAS_PER_STREAM_MAX {
        return Err(Problem::bad_request(text!(
            "一次最多观看 {CAMERAS_PER_STREAM_MAX} 路；请分开请求",
            "at most {CAMERAS_PER_STREAM_MAX} cameras fit one stream; ask for the others apart"
        )));
    }
    let wanted = ids.iter().map(|id| {
        let is_in = |list: &str| list.split(',').any(|one| one == *id);
        let sound = if is_in(&query.sound) { SoundAbility::Opus } else { SoundAbility::Muted };
        let abilities = ViewerAbilities {
            is_small: is_in(&query.small),
            plays_h265: query.h265,
            plays_vp8: false,
            sound,
        };
        Ok((named(id)?, abilities))
    });
    let stream = api.video.play(wanted.collect::<Result<_, Problem>>()?);
    let stream = stream.map_err(|why| unseen(&query.cameras, why))?;
    // nginx would keep pictures back until it has a buffer full of them.
    let headers = [("content-type", "video/mp4"), ("x-accel-buffering", "no")];
    Ok((headers, Body::from_stream(stream.map(Ok::<_, Infallible>))).into_response())
}

pub fn jpeg(bytes: Vec<u8>, age_ms: u64) -> Response {
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("image/jpeg")),
        (header::CACHE_CONTROL, HeaderValue::from_static("no-store")),
        (AGE, HeaderValue::from(age_ms)),
    ];
    (headers, bytes).into_response()
}

/// The last still that has come over a thin link.
pub(crate) async fn still(
    State(api): Shared,
    Path(camera): Path<String>,
) -> Result<Response, Problem> {
    let still = api.video.still(&named(&camera)?).map_err(|why| unseen(&camera, why))?;
    let Still { jpeg: bytes, age_ms } = still.ok_or_else(|| problems::no_still(&camera))?;
    Ok(jpeg(bytes.to_vec(), age_ms))
}

/// A still of whatever comes, decoded here.
pub(crate) async fn snapshot(
    State(api): Shared,
    Path(camera): Path<String>,
    Query(size): Query<PictureSize>,
) -> Result<Response, Problem> {
    let taken = api.video.snapshot_of(&named(&camera)?, size.small, SNAPSHOT_TIMEOUT).await;
    let taken = taken.map_err(|why| unseen(&camera, why))?;
    taken.map(|(bytes, age_ms)| jpeg(bytes, age_ms)).ok_or_else(|| problems::no_snapshot(&camera))
}
