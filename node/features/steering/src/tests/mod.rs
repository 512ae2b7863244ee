//! Steering through its routes, on one node.

mod camera;
mod gb;
mod onvif;

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_cameras::service::NodeVideo;
use weir_http::feature::Feature;
use weir_model::codec::{decode, encode};
use weir_rig::Rig;

use self::camera::TestCamera;
use crate::SteeringApi;
use crate::feature::SteeringFeature;
use crate::message::{SteeringReply, SteeringRequest};

const DOME: &str = "/api/v1/cameras/dome/steering";
const RENEWAL: Duration = Duration::from_millis(500);

struct Bench {
    rig: Rig,
    api: Arc<SteeringApi>,
    camera: TestCamera,
    _secrets: tempfile::NamedTempFile,
}

impl Bench {
    /// The camera's password was saved for `host`.
    fn start(host: &str) -> Self {
        let secrets = tempfile::NamedTempFile::new().unwrap();
        let login = format!("[dome]\nuser = 'viewer'\npassword = 'secret'\nhost = '{host}'");
        std::fs::write(secrets.path(), login).unwrap();
        let tables = format!("[cameras]\nsecrets = {}", json!(secrets.path()));
        let mut rig = Rig::start_with(&tables, &[SteeringFeature::RECORDS], "");
        let camera = TestCamera::start(&rig);
        rig.apply(&entries(&camera));
        let core = rig.core.clone();
        let video =
            NodeVideo::start(&core.config, &core.sites, &rig.tasks.tracker, &rig.tasks.stop);
        let video = rig.block_on(video).unwrap();
        let api = rig.block_on(async { SteeringApi::new(core, video) });
        rig.serve::<SteeringFeature>(api.clone());
        Self { rig, api, camera, _secrets: secrets }
    }
}

/// The site `R3` has no node, so nothing opens the address of `far`.
fn entries(camera: &TestCamera) -> String {
    let address = camera.address;
    format!(
        r#"
[[camera]]
id = "dome"
site = "HQ"
name = "球机"
url = "rtsp://{address}/main"
onvif = "http://{address}/onvif/device_service"
steers = true
preset = [{{ name = "闸门", token = "p1" }}]

[[camera]]
id = "far"
site = "R3"
name = "远处"
url = "rtsp://{address}/main"
onvif = "http://{address}/onvif/device_service"
steers = true

[[camera]]
id = "fixed"
site = "HQ"
name = "枪机"
url = "rtsp://{address}/main"

[[gb_device]]
id = "34020000001320000001"
site = "HQ"
name = "录像机"

[[camera]]
id = "tower"
site = "HQ"
name = "塔顶"
url = "gb28181://34020000001320000001/34020000001310000001"
steers = true
preset = [{{ name = "坝顶", token = "1" }}, {{ name = "2", token = "9" }}]
"#
    )
}

fn right() -> Value {
    json!({ "action": "move", "pan": 50 })
}

#[test]
fn messages_read_as_they_were_written() {
    record_samples::check("steering-request", encode::<SteeringRequest>, decode);
    record_samples::check("steering-reply", encode::<SteeringReply>, decode);
}
