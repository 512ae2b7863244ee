//! Who holds a camera, shown with one of GB/T 28181, which never stops by itself.

use std::future::ready;
use std::sync::{Arc, Mutex};

use futures_util::future::BoxFuture;
use serde_json::json;
use weir_gb28181::ptz::PtzCommand;
use weir_media_rules::camera::steering::{Motion, SteerCommand, SteerRank};
use weir_model::bilingual::BilingualText;
use weir_model::id::{CameraId, WallMs};
use weir_model::intent::Priority;

use super::{Bench, RENEWAL, right};
use crate::message::{SiteOrder, SteeringRequest};
use crate::records::{SteeringEvent, SteeringUse};
use crate::{GbHeads, SteerFailure, Steerer};

const TOWER: &str = "/api/v1/cameras/tower/steering";
const RIGHT: PtzCommand = PtzCommand::Move { pan: 128, tilt: 0, zoom: 0 };

#[derive(Default)]
struct Device(Mutex<Vec<PtzCommand>>);

impl GbHeads for Device {
    fn control(
        &self,
        _: CameraId,
        command: PtzCommand,
    ) -> BoxFuture<'static, Result<(), BilingualText>> {
        self.0.lock().unwrap().push(command);
        Box::pin(ready(Ok(())))
    }

    fn presets(&self, _: CameraId) -> BoxFuture<'static, Result<Vec<(u8, String)>, BilingualText>> {
        Box::pin(ready(Ok(vec![(2, "Two".into())])))
    }
}

impl Device {
    fn told(&self) -> Vec<PtzCommand> {
        self.0.lock().unwrap().clone()
    }
}

fn start() -> (Bench, Arc<Device>) {
    let (bench, device) = (Bench::start("127.0.0.1"), Arc::new(Device::default()));
    bench.api.set_gb_heads(device.clone());
    (bench, device)
}

fn steerer(name: &str, rank: SteerRank) -> Steerer {
    Steerer { holder: name.into(), name: name.into(), rank, person: None }
}

fn tower() -> CameraId {
    "tower".parse().unwrap()
}

#[test]
fn only_a_higher_rank_takes_a_camera_away_and_the_journal_says_so() {
    let (Bench { rig, .. }, _) = &start();
    rig.person("admin").post(TOWER, right()).unwrap();
    rig.person("hq.officer").post(TOWER, right()).unwrap();
    rig.person("hq.officer").post(TOWER, right()).unwrap();
    let refused = rig.person("dispatcher").post(TOWER, right()).unwrap_err();
    assert!(refused.status == 409 && refused.detail.starts_with("梁坤 is steering"), "{refused:?}");
    rig.person("commander").post(TOWER, right()).unwrap();
    let holder = &rig.person("hq.officer").get(TOWER).unwrap()["holder"];
    assert_eq!((&holder["name"], &holder["is_you"]), (&json!("林国栋"), &json!(false)));
    rig.advance(RENEWAL * 20);
    rig.person("dispatcher").post(TOWER, right()).unwrap();

    let table = rig.core.records.table().unwrap();
    let listed = || rig.block_on(table.listed::<SteeringUse>(WallMs(u64::MAX), 9)).unwrap();
    rig.until("four holders are journaled", || listed().len() == 4);
    let entry = |(_, id)| rig.block_on(table.get::<SteeringUse>(id)).unwrap().0.unwrap();
    let taken_over = SteeringEvent::Taken { camera: tower(), was_held: true };
    let entries = listed().into_iter().map(entry).filter(|one| one.event == taken_over);
    let mut takers: Vec<_> = entries.map(|one| one.who.unwrap().to_string()).collect();
    takers.sort();
    assert_eq!(takers, ["commander", "hq.officer"]);
}

#[test]
fn an_alarm_turns_the_camera_when_the_commander_lets_go() {
    let (Bench { rig, api, .. }, device) = &start();
    rig.person("commander").post(TOWER, right()).unwrap();
    let alarm = steerer("水位", SteerRank::Alarm(Priority::Alert));
    let taken = rig.block_on(api.steer(&tower(), &alarm, SteerCommand::Preset("7".into())));
    assert!(taken.unwrap().is_waiting);
    let after = rig.person("commander").post(TOWER, json!({ "action": "release" })).unwrap();
    assert_eq!(after["holder"]["name"], "水位");
    rig.until("it turns", || device.told() == [RIGHT, PtzCommand::STOP, PtzCommand::GoToPreset(7)]);
}

#[test]
fn a_step_is_a_short_movement_even_if_the_camera_leaves_the_directory() {
    let (Bench { rig, .. }, device) = &start();
    rig.person("dispatcher").post(TOWER, json!({ "action": "step", "zoom": -1 })).unwrap();
    rig.apply("");
    let wider = PtzCommand::Move { pan: 0, tilt: 0, zoom: -1 };
    rig.until("it stands", || device.told() == [wider, PtzCommand::STOP]);
}

#[test]
fn a_node_that_stops_stops_its_cameras() {
    let (Bench { rig, .. }, device) = &start();
    rig.person("dispatcher").post(TOWER, right()).unwrap();
    rig.core.sites.stop.cancel();
    rig.until("it stands", || device.told() == [RIGHT, PtzCommand::STOP]);
}

#[test]
fn orders_that_were_held_back_or_overtaken_move_nothing() {
    let (Bench { rig, api, .. }, device) = &start();
    let order = |sequence, expires_ms| SiteOrder {
        by: steerer("far", SteerRank::Operator),
        sequence,
        expires_ms,
        command: SteerCommand::Move(Motion::new(50, 0, 0)),
    };
    let late = SteeringRequest::Order { camera: tower(), order: order(1, api.now_ms() - 1) };
    assert_eq!(rig.block_on(api.serve(api.sites.me, late)).unwrap_err(), SteerFailure::Late);
    let by_satellite = rig.block_on(api.carry_out(&tower(), order(2, u64::MAX), true));
    assert_eq!(by_satellite.unwrap_err(), SteerFailure::Satellite);

    let ask = |action: &str, sequence: u64| {
        let request = json!({ "action": action, "pan": 50, "console": "a", "sequence": sequence });
        rig.person("dispatcher").post(TOWER, request)
    };
    ask("stop", 8).unwrap();
    assert_eq!(ask("move", 7).unwrap_err().status, 409);
    assert_eq!(device.told(), [PtzCommand::STOP]);
}

#[test]
fn a_new_preset_overwrites_none_of_the_device_or_of_the_directory() {
    let (Bench { rig, .. }, device) = &start();
    let saved = rig.person("admin").post("/api/v1/cameras/tower/presets", json!({ "name": "新" }));
    assert_eq!(saved.unwrap()["token"], "3");
    assert_eq!(device.told(), [PtzCommand::STOP, PtzCommand::SetPreset(3)]);
}

#[test]
fn a_token_is_not_taken_for_the_name_of_another_preset() {
    let (Bench { rig, .. }, device) = &start();
    let go = |request| rig.person("dispatcher").post(TOWER, request);
    go(json!({ "action": "preset", "token": "2" })).unwrap();
    go(json!({ "action": "preset", "preset": "2" })).unwrap();
    let both = go(json!({ "action": "preset", "preset": "2", "token": "2" }));
    assert_eq!(both.unwrap_err().status, 400);
    assert_eq!(device.told(), [2, 9].map(PtzCommand::GoToPreset));
}

#[test]
fn what_cannot_be_steered_says_why() {
    let (Bench { rig, .. }, device) = &start();
    for (who, camera, request, status) in [
        ("r3.officer", "tower", right(), 403),
        ("dispatcher", "none", right(), 404),
        ("dispatcher", "fixed", right(), 409),
        ("dispatcher", "far", right(), 503),
        ("dispatcher", "tower", json!({ "action": "move", "pan": 101 }), 400),
        ("dispatcher", "tower", json!({ "action": "step" }), 400),
        ("dispatcher", "tower", json!({ "action": "preset" }), 400),
        ("dispatcher", "tower", json!({ "action": "stop", "console": "a/b" }), 400),
        ("dispatcher", "tower", json!({ "action": "preset", "preset": "256" }), 502),
    ] {
        let refused = rig.person(who).post(&format!("/api/v1/cameras/{camera}/steering"), request);
        assert_eq!(refused.as_ref().unwrap_err().status, status, "{refused:?}");
    }
    assert_eq!(device.told(), []);
    let listed = rig.person("r3.officer").get("/api/v1/steering").unwrap();
    let all = listed["cameras"].as_array().unwrap().iter();
    let rights: Vec<_> = all.map(|one| json!([one["id"], one["may_steer"]])).collect();
    assert_eq!(json!(rights), json!([["dome", false], ["far", true], ["tower", false]]));
}
