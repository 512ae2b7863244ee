//! One node with this feature.

mod device;
mod node;
mod rules;

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use tempfile::TempDir;
use weir_cameras::feature::CamerasFeature;
use weir_cameras::service::NodeVideo;
use weir_cameras::state::VideoApi;
use weir_http::feature::Feature;
use weir_map::tracks::{Tracks, TracksFeature};
use weir_rig::Rig;
use weir_steering::SteeringApi;

use super::api::PATH;
use super::{DevicesFeature, Platforms};

const PLATFORM: &str = "34020000002000000001";
const RECORDER: &str = "34020000001180000001";
const PASSWORD: &str = "gate-7";

fn channel(nth: u32) -> String {
    format!("3402000000131{nth:07}")
}

/// The recorder's entry, with these keys besides.
fn recorder(keys: &str) -> String {
    format!("[[gb_device]]\nid = '{RECORDER}'\nname = '闸房录像机'\nsite = 'HQ'\n{keys}\n")
}

struct Bench {
    platforms: Arc<Platforms>,
    rig: Rig,
    secrets: TempDir,
}

impl Bench {
    fn start(entries: &str) -> Self {
        Self::start_with(entries, |_| {})
    }

    /// `prepare` has the node before the feature starts.
    fn start_with(entries: &str, prepare: impl FnOnce(&Rig)) -> Self {
        let secrets = tempfile::tempdir().unwrap();
        let file = secrets.path().join("cameras.toml");
        std::fs::write(&file, format!("[{RECORDER}]\npassword = '{PASSWORD}'")).unwrap();
        let tables = format!(
            "[cameras]\nsecrets = {file:?}\n[gb28181]\nlisten = '127.0.0.1:0'\nid = '{PLATFORM}'"
        );
        let mut rig = Rig::start_with(&tables, &[TracksFeature::RECORDS], entries);
        prepare(&rig);
        let (core, tasks, tracks) = (rig.core.clone(), rig.tasks.clone(), Tracks::new(&rig.core));
        let platforms = rig.block_on(async {
            let video = NodeVideo::start(&core.config, &core.sites, &tasks.tracker, &tasks.stop);
            let video = video.await.unwrap();
            let steering = SteeringApi::new(core.clone(), video.clone());
            Platforms::new(&core, video, tracks.clone(), &steering)
        });
        rig.serve::<TracksFeature>(tracks);
        rig.serve::<CamerasFeature>(Arc::new(VideoApi { core, video: platforms.video.clone() }));
        rig.serve::<DevicesFeature>(platforms.clone());
        rig.until("the port is open", || platforms.driver().is_some());
        let bench = Self { platforms, rig, secrets };
        bench.settle();
        bench
    }

    /// Lets the loops look once more.
    fn settle(&self) {
        self.rig.advance(Duration::from_millis(300));
        let mut turns = 0..5;
        self.rig.until("the tasks have had their turns", || turns.next().is_none());
    }

    fn list(&self) -> Value {
        self.rig.person("admin").get(&format!("{PATH}?site=HQ")).unwrap()
    }

    fn recorder(&self) -> Value {
        self.list()["devices"][0].clone()
    }

    fn channels(&self, query: &str) -> Value {
        let path = format!("{PATH}/{RECORDER}/channels?site=HQ&{query}");
        self.rig.person("admin").get(&path).unwrap()
    }

    fn adopt(&self, channels: Value) -> Result<Value, u16> {
        let (path, admin) = (format!("{PATH}/{RECORDER}/adoption"), self.rig.person("admin"));
        let adopted = admin.post(&path, json!({ "site": "HQ", "channels": channels }));
        adopted.map_err(|refused| {
            eprintln!("{refused:?}");
            refused.status
        })
    }
}
