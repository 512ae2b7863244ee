//! The cascade by its rules and on one node. A story with real processes looks at the picture.

mod node;
pub(crate) mod peer;
mod rules;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::BoxFuture;
use tempfile::TempDir;
use weir_cameras::service::NodeVideo;
use weir_gb28181::ptz::PtzCommand;
use weir_http::feature::Feature;
use weir_map::tracks::{Tracks, TracksFeature};
use weir_model::bilingual::BilingualText;
use weir_model::id::CameraId;
use weir_rig::Rig;
use weir_steering::feature::SteeringFeature;
use weir_steering::{GbHeads, SteeringApi};

use self::peer::{SipPeer, between, proof};
use super::{UpperFeature, Uppers};
use crate::devices::{DevicesFeature, Platforms};

pub(crate) const OWN: &str = "34020000002000000001";
pub(crate) const DEVICE: &str = "34020000001320000001";
pub(crate) const PASSWORD: &str = "gate-7";

/// What the cameras' heads were told.
#[derive(Default)]
struct TestHeads(Mutex<Vec<PtzCommand>>);

impl GbHeads for TestHeads {
    fn control(
        &self,
        _: CameraId,
        command: PtzCommand,
    ) -> BoxFuture<'static, Result<(), BilingualText>> {
        self.0.lock().unwrap().push(command);
        Box::pin(async { Ok(()) })
    }

    fn presets(&self, _: CameraId) -> BoxFuture<'static, Result<Vec<(u8, String)>, BilingualText>> {
        Box::pin(async { Ok(Vec::new()) })
    }
}

/// A device with the camera `tower`, which steers and talks.
pub(crate) fn tower() -> String {
    format!(
        "[[gb_device]]\nid = '{DEVICE}'\nname = '球机'\nsite = 'HQ'\ntalk_packet_ms = 40\n\
         [[camera]]\nid = 'tower'\nsite = 'HQ'\nname = '塔顶'\nsteers = true\ntalks = true\n\
         url = 'gb28181://{DEVICE}/{DEVICE}'\npreset = [{{ name = '坝顶', token = '7' }}]\n"
    )
}

pub(crate) struct Bench {
    pub(crate) platforms: Arc<Platforms>,
    heads: Arc<TestHeads>,
    pub(crate) rig: Rig,
    _secrets: TempDir,
}

impl Bench {
    pub(crate) fn start() -> Self {
        let secrets = tempfile::tempdir().unwrap();
        let file = secrets.path().join("cameras.toml");
        let login = format!("password = '{PASSWORD}'");
        std::fs::write(&file, format!("[{DEVICE}]\n{login}\n[upper-city]\n{login}")).unwrap();
        let tables = format!(
            "[cameras]\nsecrets = {file:?}\n[gb28181]\nlisten = '127.0.0.1:0'\nid = '{OWN}'"
        );
        let kinds = [TracksFeature::RECORDS, SteeringFeature::RECORDS];
        let mut rig = Rig::start_with(&tables, &kinds, &tower());
        let (core, tasks, heads) =
            (rig.core.clone(), rig.tasks.clone(), Arc::<TestHeads>::default());
        let (platforms, steering) = rig.block_on(async {
            let video = NodeVideo::start(&core.config, &core.sites, &tasks.tracker, &tasks.stop);
            let video = video.await.unwrap();
            let steering = SteeringApi::new(core.clone(), video.clone());
            // The first heads that are set stay.
            steering.set_gb_heads(heads.clone());
            (Platforms::new(&core, video, Tracks::new(&core), &steering), steering)
        });
        rig.serve::<DevicesFeature>(platforms.clone());
        rig.serve::<UpperFeature>(Arc::new(Uppers::new(&platforms, &steering)));
        rig.serve::<SteeringFeature>(steering);
        rig.until("the port is open", || platforms.driver().is_some());
        Self { platforms, heads, rig, _secrets: secrets }
    }
}

/// The device of `tower` registers.
pub(crate) fn register(bench: &Bench) -> SipPeer<'_> {
    let (device, uri) = (SipPeer::new(bench, DEVICE), format!("sip:{OWN}@3402000000"));
    let officer = bench.rig.person("admin");
    let listed = || officer.get("/api/v1/gb-devices?site=HQ").unwrap()["devices"][0].take();
    bench.rig.until("the device is admitted", || listed()["has_password"] == true);
    bench.rig.advance(Duration::from_secs(1));
    let challenge = device.request("REGISTER", OWN, "Expires: 3600\r\n", "");
    let nonce = between(&challenge, "nonce=\"", "\"");
    let login = format!(
        "Expires: 3600\r\nAuthorization: Digest username=\"{DEVICE}\", realm=\"3402000000\", \
         nonce=\"{nonce}\", uri=\"{uri}\", response=\"{}\"\r\n",
        proof(DEVICE, PASSWORD, nonce, &uri)
    );
    assert_eq!(&device.request("REGISTER", OWN, &login, "")[8..11], "200");
    device
}
