//! Cameras through their routes, on one node.

use std::sync::Arc;
use std::time::Duration;

use weir_rig::Rig;

use crate::feature::CamerasFeature;
use crate::service::NodeVideo;
use crate::state::VideoApi;

/// Its site has no node, so nothing ever opens its address.
const CAMERA: &str = r#"
[[camera]]
id = "gates"
site = "R3"
name = "闸下"
url = "rtsp://127.0.0.1/gates"
"#;

#[test]
fn a_camera_out_of_reach_has_no_still_and_is_closed_when_nobody_looks_any_more() {
    let mut rig = Rig::start(&[], CAMERA);
    let core = rig.core.clone();
    let video = NodeVideo::start(&core.config, &core.sites, &rig.tasks.tracker, &rig.tasks.stop);
    let video = rig.block_on(video).unwrap();
    rig.serve::<CamerasFeature>(Arc::new(VideoApi { core, video: video.clone() }));
    let officer = rig.person("hq.officer");
    let is_idle = || officer.get("/api/v1/cameras").unwrap()["cameras"][0]["state"] == "idle";
    assert!(is_idle());
    for (camera, why) in [("gates", "no still yet"), ("crest", "no camera crest")] {
        let refused = officer.get(&format!("/api/v1/cameras/{camera}/still")).unwrap_err();
        assert!(refused.status == 404 && refused.detail.contains(why), "{refused:?}");
    }

    let (gates, lasts) = ("gates".parse().unwrap(), Duration::from_hours(1));
    assert!(rig.block_on(async { video.look(&gates, lasts).is_ok() }));
    assert!(!is_idle());
    rig.advance(lasts);
    rig.until("the camera is closed", is_idle);
}
