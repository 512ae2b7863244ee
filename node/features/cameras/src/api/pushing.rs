//! Devices that push by WHIP (RFC 9725). A camera's own key is their bearer token, and opens
//! nothing else. An unknown camera and a wrong key get the same answer. The handlers serve the
//! API's paths and the guests', which also name the site.

use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, NoContent, Response};
use weir_http::guest::{Guest, base_path};
use weir_http::problem::Problem;
use weir_model::id::CameraId;
use weir_video::camera::Pusher;
use weir_video::webrtc::ViewerAnswer;

use super::cameras::unseen;
use super::watching::{ACCEPTED, Accepted, SDP, check_no_restart, check_sdp, created_under};
use crate::problems;
use crate::service::NodeVideo;
use crate::state::{Shared, VideoApi};

fn admit(api: &VideoApi, camera: &str, headers: &HeaderMap) -> Result<Pusher, Problem> {
    let shown = headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok());
    let key = shown.and_then(|shown| shown.split_once(' '));
    let key = key.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
    let pusher = api.video.videos.sources.admit(camera, key.map_or("", |(_, key)| key.trim()));
    pusher.ok_or_else(problems::push_refused)
}

pub(crate) async fn options(
    State(api): Shared,
    Path(camera): Path<String>,
    headers: HeaderMap,
) -> Result<Accepted, Problem> {
    admit(&api, &camera, &headers).map(|_| ACCEPTED)
}

pub(crate) async fn whip(
    State(api): Shared,
    Path(camera): Path<String>,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    let pusher = admit(&api, &camera, &headers)?;
    check_sdp(&headers)?;
    let answer = api.video.publish(pusher, offer).await.map_err(|why| unseen(&camera, why))?;
    Ok(created_under(&format!("/api/v1/cameras/{camera}/whip"), answer))
}

pub(crate) async fn trickle(
    State(api): Shared,
    Path((camera, _)): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<NoContent, Problem> {
    admit(&api, &camera, &headers)?;
    check_no_restart(&headers)
}

pub(crate) async fn leave(
    State(api): Shared,
    Path((camera, publisher)): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<(), Problem> {
    admit(&api, &camera, &headers)?;
    let ended = publisher.parse().is_ok_and(|publisher| api.video.end_publisher(publisher));
    if ended { Ok(()) } else { Err(problems::viewer_unknown(&publisher)) }
}

/// Ends the session if the guest cannot be led to it.
async fn for_guest(
    video: &NodeVideo,
    guest: &Guest,
    ViewerAnswer { id, sdp }: ViewerAnswer,
) -> Result<ViewerAnswer, Problem> {
    let sdp = guest.reachable(sdp).await.inspect_err(|_| _ = video.end_publisher(id))?;
    Ok(ViewerAnswer { id, sdp })
}

pub(crate) async fn guest_options(
    api: Shared,
    Path((_, camera)): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<Accepted, Problem> {
    options(api, Path(camera), headers).await
}

pub(crate) async fn guest_whip(
    State(api): Shared,
    Path((_, camera)): Path<(String, String)>,
    guest: Guest,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    let pusher = admit(&api, &camera, &headers)?;
    check_sdp(&headers)?;
    let answer = api.video.publish(pusher, offer).await.map_err(|why| unseen(&camera, why))?;
    let path = format!("{}whip/{camera}", base_path(&api.sites.own));
    Ok(created_under(&path, for_guest(&api.video, &guest, answer).await?))
}

pub(crate) async fn guest_trickle(
    api: Shared,
    Path((_, camera, publisher)): Path<(String, String, String)>,
    headers: HeaderMap,
) -> Result<NoContent, Problem> {
    trickle(api, Path((camera, publisher)), headers).await
}

pub(crate) async fn guest_leave(
    api: Shared,
    Path((_, camera, publisher)): Path<(String, String, String)>,
    headers: HeaderMap,
) -> Result<(), Problem> {
    leave(api, Path((camera, publisher)), headers).await
}

/// Answers the offer of a field unit that the caller has admitted.
pub async fn field_whip(
    video: &NodeVideo,
    id: &CameraId,
    guest: &Guest,
    headers: &HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    check_sdp(headers)?;
    let answer = video.publish_field(id, offer).await.map_err(|why| unseen(id.as_str(), why))?;
    let sdp = for_guest(video, guest, answer).await?.sdp;
    // Relative: the session is deleted where it was offered.
    let headers = [(header::CONTENT_TYPE, SDP), (header::LOCATION, "whip")];
    Ok((StatusCode::CREATED, headers, sdp).into_response())
}

/// The self-test's session. It needs no key, since it leads to no camera.
pub(crate) async fn probe(
    State(api): Shared,
    guest: Guest,
    headers: HeaderMap,
    offer: String,
) -> Result<Response, Problem> {
    check_sdp(&headers)?;
    let answer = api.video.probe(offer).await.map_err(|why| unseen("", why))?;
    let sdp = for_guest(&api.video, &guest, answer).await?.sdp;
    Ok((StatusCode::CREATED, [(header::CONTENT_TYPE, SDP)], sdp).into_response())
}
