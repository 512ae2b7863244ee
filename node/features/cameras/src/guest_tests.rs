//! WHIP and the self-test through the guests' routes, on one node.

use std::sync::Arc;

use axum::body::to_bytes;
use axum::http::{Request, StatusCode};
use futures_util::future::BoxFuture;
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use weir_http::guest::{self, Guest, WebrtcRelay};
use weir_http::problem::Problem;
use weir_rig::Rig;

use crate::feature::CamerasFeature;
use crate::service::NodeVideo;
use crate::state::VideoApi;

const DRONE: &str = "[[camera]]\nid = 'drone'\nsite = 'HQ'\nname = '无人机'\nurl = 'push'";
const KEY: &str = "abcdefghijkmnpqrstuv";
const VIEWER_OFFER: &str = include_str!("../../../../media/video/src/webrtc/tests/chromium.sdp");

struct MarkingRelay;

impl WebrtcRelay for MarkingRelay {
    fn is_open(&self) -> bool {
        true
    }

    fn relay(&self, answer: String) -> BoxFuture<'_, Result<String, Problem>> {
        Box::pin(async move { Ok(format!("relayed {answer}")) })
    }
}

fn start(allowed: &str) -> Rig {
    let webrtc = "[webrtc]\nlisten = '127.0.0.1:0'";
    let mut rig = Rig::start_with(&format!("{webrtc}\n[edge]\nallow = [{allowed}]"), &[], DRONE);
    let (core, mut config) = (rig.core.clone(), rig.core.config.clone());
    let secrets = config.data.join("cameras.toml");
    let table = format!("[drone]\nkey = '{KEY}'");
    weir_core::host::private_file::replace(&secrets, table.as_bytes()).unwrap();
    config.cameras = Some(toml::from_str(&format!("secrets = {secrets:?}")).unwrap());
    let video = NodeVideo::start(&config, &core.sites, &rig.tasks.tracker, &rig.tasks.stop);
    let video = rig.block_on(video).unwrap();
    rig.serve::<CamerasFeature>(Arc::new(VideoApi { core, video }));
    rig
}

/// Returns the status, the `Location` and the body.
fn offer(rig: &Rig, method: &str, path: &str, key: &str) -> (StatusCode, String, String) {
    let guest = Guest { address: [192, 0, 2, 1].into(), edge: Some(Arc::new(MarkingRelay)) };
    let request = Request::builder().method(method).uri(path).extension(guest);
    let request = request.header("content-type", "application/sdp");
    let request = request.header("authorization", format!("Bearer {key}"));
    let request = request.body(VIEWER_OFFER.replace("a=recvonly", "a=sendrecv")).unwrap();
    let app =
        TowerToHyperService::new(guest::router(rig.guest_routes.clone(), &rig.core.sites.own));
    let (head, body) = rig.block_on(app.call(request)).unwrap().into_parts();
    let body = rig.block_on(to_bytes(body, usize::MAX)).unwrap();
    let location = head.headers.get("location").map_or("", |one| one.to_str().unwrap());
    (head.status, location.to_owned(), String::from_utf8(body.into()).unwrap())
}

#[test]
fn a_guest_pushes_with_the_cameras_key_and_is_led_through_the_edge() {
    let rig = start("'whip'");
    assert_eq!(offer(&rig, "POST", "/g/HQ/whip/drone", "guessed").0, 401);
    let (status, session, answer) = offer(&rig, "POST", "/g/HQ/whip/drone", KEY);
    assert!(status == 201 && answer.starts_with("relayed v=0"), "{status} {answer}");
    assert!(session.starts_with("/g/HQ/whip/drone/"), "{session}");
    assert_eq!(offer(&rig, "DELETE", &session, "guessed").0, 401);
    assert_eq!(offer(&rig, "DELETE", &session, KEY).0, 200);
}

#[test]
fn by_default_a_guest_pushes_nothing_and_self_tests_are_bounded() {
    let rig = start("");
    assert_eq!(offer(&rig, "POST", "/g/HQ/whip/drone", KEY).0, 404);
    let probe = || offer(&rig, "POST", "/g/HQ/check/webrtc", "");
    let (status, _, answer) = probe();
    assert!(status == 201 && answer.starts_with("relayed v=0"), "{status} {answer}");
    let refused = (0..100).map(|_| probe().0).find(|status| *status != 201);
    assert_eq!(refused, Some(StatusCode::SERVICE_UNAVAILABLE));
}
