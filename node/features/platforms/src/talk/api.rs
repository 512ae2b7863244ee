//! The dispatcher's request, and its way to the camera's site.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::endpoint::{Registry, call_with};
use weir_core::sites::SITE_CALL_OPTIONS;
use weir_core::{endpoint, served};
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::rights::Access;
use weir_http::route::{GET, POST, Route, both};
use weir_model::directory::{Action, Camera, Directory};
use weir_model::id::{CameraId, PersonId, SiteId};

use super::line::{self, CameraTalk, Loudspeakers, READY_TIMEOUT};
use super::refusal::CameraTalkRefusal;

type SharedSpeakers = State<Arc<Loudspeakers>>;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct CameraTalkRequest {
    camera: CameraId,
    /// `None`: it came over the node's own socket.
    who: Option<PersonId>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct CameraTalkReply(Result<CameraTalk, CameraTalkRefusal>);

weir_model::stored! {
    CameraTalkRequest, 184, 256, "request to talk through a camera";
    CameraTalkReply, 185, 2_048, "number of a camera's loudspeaker";
}

endpoint! {
    pub(super) CameraTalkEndpoint: CameraTalkRequest => CameraTalkReply, SITE_CALL_OPTIONS;
}

#[derive(Debug, Serialize, JsonSchema)]
struct CameraLoudspeaker {
    id: CameraId,
    may_talk: bool,
}

#[derive(Debug, Serialize, JsonSchema)]
struct CameraLoudspeakers {
    cameras: Vec<CameraLoudspeaker>,
}

pub(super) fn routes() -> Vec<Route<Loudspeakers>> {
    vec![
        both(GET, "/api/v1/camera-loudspeakers", Access::SignedIn, list)
            .summary("可喊话的摄像机", "the cameras that have a loudspeaker"),
        both(POST, "/api/v1/cameras/{camera}/talk", Access::SignedIn, talk)
            .summary(
                "通过摄像机喊话",
                "opens a GB/T 28181 camera's loudspeaker, which takes up to 12 s, and returns the \
                 number to dial. It needs the right to page at the camera's site",
            )
            .parameter("camera", "the camera's id"),
    ]
}

pub(super) fn endpoints(speakers: &Arc<Loudspeakers>, registry: &mut Registry) {
    registry.request(served!(CameraTalkEndpoint), speakers, |speakers, from, request| async move {
        speakers.sites.site_of(from)?;
        Some(CameraTalkReply(prepare(&speakers, &request).await))
    });
}

fn talks(directory: &Directory, camera: &Camera) -> bool {
    camera.gb_channel().is_some() && directory.camera_settings(camera.id.as_str()).talks
}

fn may_talk(directory: &Directory, who: Option<&PersonId>, site: &SiteId) -> bool {
    who.is_none_or(|who| directory.best_role(who, Action::Page, site).is_ok())
}

async fn list(
    State(speakers): SharedSpeakers,
    headers: HeaderMap,
) -> Result<Json<CameraLoudspeakers>, Problem> {
    let (directory, who) = (speakers.directory(), author(&speakers, &headers)?.person);
    let cameras = directory.cameras.values().filter(|camera| talks(&directory, camera));
    let cameras = cameras.map(|camera| CameraLoudspeaker {
        id: camera.id.clone(),
        may_talk: may_talk(&directory, who.as_ref(), &camera.site),
    });
    Ok(Json(CameraLoudspeakers { cameras: cameras.collect() }))
}

async fn talk(
    State(speakers): SharedSpeakers,
    Path(camera): Path<String>,
    headers: HeaderMap,
) -> Result<Json<CameraTalk>, Problem> {
    let camera = camera.parse().map_err(|_| CameraTalkRefusal::NoLoudspeaker)?;
    let request = CameraTalkRequest { camera, who: author(&speakers, &headers)?.person };
    let (camera, sites) = (judge(&speakers, &request)?, &speakers.sites);
    let peer = sites.peer_of(&camera.site).ok_or(CameraTalkRefusal::SiteUnreachable)?;
    if peer == sites.me {
        return Ok(Json(prepare(&speakers, &request).await?));
    }
    let options = SITE_CALL_OPTIONS.held_for(READY_TIMEOUT);
    let sent = call_with::<CameraTalkEndpoint>(&sites.link, peer, &request, options);
    Ok(Json(sent.await.map_err(|_| CameraTalkRefusal::SiteUnreachable)?.reply.0?))
}

/// The asking node and the camera's node each judge by what they know.
fn judge(
    speakers: &Loudspeakers,
    request: &CameraTalkRequest,
) -> Result<Camera, CameraTalkRefusal> {
    let directory = speakers.directory();
    let camera = directory.cameras.get(&request.camera);
    let site = camera.map_or(&speakers.sites.own, |camera| &camera.site);
    if !may_talk(&directory, request.who.as_ref(), site) {
        return Err(CameraTalkRefusal::Denied);
    }
    camera.filter(|one| talks(&directory, one)).cloned().ok_or(CameraTalkRefusal::NoLoudspeaker)
}

async fn prepare(
    speakers: &Arc<Loudspeakers>,
    request: &CameraTalkRequest,
) -> Result<CameraTalk, CameraTalkRefusal> {
    let camera = judge(speakers, request)?;
    if camera.site != speakers.sites.own || !speakers.sites.has_devices() {
        return Err(CameraTalkRefusal::SiteUnreachable);
    }
    line::open(speakers, camera).await
}
