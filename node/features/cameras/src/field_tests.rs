//! Field units among the cameras, on one node.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_model::id::CameraId;
use weir_rig::Rig;

use crate::feature::CamerasFeature;
use crate::service::{FieldSource, NodeVideo};
use crate::state::VideoApi;

const DRONE: &str = "[[camera]]\nid = 'drone'\nsite = 'HQ'\nname = '无人机'\nurl = 'push'";
pub(crate) const VIEWER_OFFER: &str =
    include_str!("../../../../media/video/src/webrtc/tests/chromium.sdp");

pub(crate) fn start() -> (Rig, NodeVideo) {
    let mut rig = Rig::start_with("[webrtc]\nlisten = '127.0.0.1:0'", &[], DRONE);
    let core = rig.core.clone();
    let video = NodeVideo::start(&core.config, &core.sites, &rig.tasks.tracker, &rig.tasks.stop);
    let video = rig.block_on(video).unwrap();
    rig.serve::<CamerasFeature>(Arc::new(VideoApi { core, video: video.clone() }));
    (rig, video)
}

fn unit(id: &str, site: &str, is_open: bool) -> FieldSource {
    FieldSource {
        id: id.parse().unwrap(),
        site: site.parse().unwrap(),
        name: "王强".into(),
        is_open,
    }
}

#[test]
fn an_open_unit_is_listed_and_watched_like_a_camera_and_a_closed_one_is_not() {
    let (rig, video) = start();
    video.set_field_sources(vec![
        unit("field-a", "HQ", true),
        unit("field-b", "HQ", false),
        unit("drone", "R3", true),
    ]);
    let officer = rig.person("hq.officer");
    let cameras = || officer.get("/api/v1/cameras").unwrap()["cameras"].clone();
    let brief = |one: &Value| json!([one["id"], one["name"], one["is_field_unit"]]);
    let listed: Vec<_> = cameras().as_array().unwrap().iter().map(brief).collect();
    assert_eq!(listed, [json!(["drone", "无人机", null]), json!(["field-a", "王强", true])]);

    let [open, closed]: [CameraId; 2] = ["field-a", "field-b"].map(|id| id.parse().unwrap());
    let look = |id| rig.block_on(async { video.look(id, Duration::from_hours(1)).is_ok() });
    assert!(!video.field_demand(&open).is_watched);
    assert!(look(&open) && !look(&closed));
    rig.until("it knows that it is watched", || video.field_demand(&open).is_watched);
    let said = || cameras()[1]["said"]["en"].to_string();
    rig.until("it is said to be silent", || said().contains("field unit is not sending"));
}

#[test]
fn only_an_open_unit_of_this_site_sends_and_closing_it_ends_its_session() {
    let (rig, video) = start();
    let mut units =
        vec![unit("field-a", "HQ", true), unit("field-far", "R3", true), unit("drone", "HQ", true)];
    video.set_field_sources(units.clone());
    let publish = |id: &str| {
        let offer = VIEWER_OFFER.replace("a=recvonly", "a=sendonly");
        rig.block_on(video.publish_field(&id.parse().unwrap(), offer)).ok().map(|answer| answer.id)
    };
    for refused in ["field-far", "field-unknown", "drone"] {
        assert_eq!(publish(refused), None, "{refused}");
    }
    assert!(rig.block_on(async { video.videos.sources.admit("field-a", "").is_none() }));

    let (id, first) = ("field-a".parse().unwrap(), publish("field-a").unwrap());
    publish("field-a").unwrap();
    assert!(!video.end_publisher(first), "the second has displaced it");
    video.set_field_sources(units.clone());
    assert!(video.end_field(&id) && !video.end_field(&id));

    let last = publish("field-a").unwrap();
    units[0].is_open = false;
    video.set_field_sources(units);
    assert!(!video.end_publisher(last));
    assert_eq!(publish("field-a"), None);
}
