//! Alarms and steps turn a camera, judged by what its device is told.

use std::future::ready;
use std::sync::atomic::{AtomicBool, Ordering};

use futures_util::future::BoxFuture;
use weir_cameras::service::NodeVideo;
use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::{Alarm, AlarmCause};
use weir_gb28181::ptz::PtzCommand;
use weir_http::feature::Feature;
use weir_model::directory::Level;
use weir_model::id::ActivationId;
use weir_model::intent::Priority;
use weir_model::journal::{EffectKey, Target};
use weir_rig::Rig;

use super::*;
use crate::GbHeads;
use crate::feature::SteeringFeature;

const ENTRIES: &str = r#"
[[gb_device]]
id = "34020000001320000001"
site = "HQ"
name = "录像机"

[[station]]
id = "gauge"
site = "HQ"
name = "坝前"

[[alarm_input]]
id = "door"
site = "HQ"
name = "门磁"

[[camera]]
id = "dome"
site = "HQ"
name = "球机"
url = "gb28181://34020000001320000001/34020000001310000001"
steers = true
preset = [
  { name = "水尺", token = "1", alarms = ["gauge"] },
  { name = "大门", token = "2", alarms = ["door"] },
  { name = "全景", token = "3", on_alarm = true },
]
"#;
/// Longer than an alarm holds a camera, and than the first wait for another try.
const MOMENT: Duration = Duration::from_secs(5);

#[derive(Default)]
struct Device {
    told: Mutex<Vec<PtzCommand>>,
    is_off: AtomicBool,
}

impl GbHeads for Device {
    fn control(
        &self,
        _: CameraId,
        command: PtzCommand,
    ) -> BoxFuture<'static, Result<(), BilingualText>> {
        self.told.lock().unwrap().push(command);
        let is_off = self.is_off.load(Ordering::Relaxed);
        Box::pin(ready(if is_off { Err(BilingualText::read("离线 / offline")) } else { Ok(()) }))
    }

    fn presets(&self, _: CameraId) -> BoxFuture<'static, Result<Vec<(u8, String)>, BilingualText>> {
        Box::pin(ready(Ok(Vec::new())))
    }
}

struct Site {
    rig: Rig,
    api: Arc<SteeringApi>,
    device: Arc<Device>,
    life: Tasks,
}

impl Site {
    fn start() -> Self {
        let rig = Rig::start(&[SteeringFeature::RECORDS], ENTRIES);
        let (core, device) = (rig.core.clone(), Arc::new(Device::default()));
        let video =
            NodeVideo::start(&core.config, &core.sites, &rig.tasks.tracker, &rig.tasks.stop);
        let video = rig.block_on(video).unwrap();
        let api = rig.block_on(async { SteeringApi::new(core, video) });
        api.set_gb_heads(device.clone());
        let mut site = Self { rig, api, device, life: Tasks::default() };
        site.restart();
        site
    }

    fn restart(&mut self) {
        std::mem::take(&mut self.life).stop.cancel();
        self.rig.block_on(async { SteeringFeature::start(&self.api, &self.life) });
    }

    /// Returns the id of the camera's turn.
    fn raise(&self, cause: AlarmCause) -> RecordId {
        let (core, id) = (&self.rig.core, Records::new_alarm_id());
        let alarm = NewAlarm { kind: "test", text: BilingualText::read("告警 / alarm"), cause };
        assert!(self.rig.block_on(core.records.raise_with(id, alarm, &core.directory())));
        rules::turn_id(&id.0, &dome())
    }

    fn outcome(&self, turn: RecordId) -> Option<RecallOutcome> {
        self.rig.block_on(self.rig.core.records.get::<PresetRecall>(turn)).unwrap().outcome
    }

    fn ended(&self, turn: RecordId) -> RecallOutcome {
        self.rig.until("the turn is in the journal", || self.outcome(turn).is_some());
        self.outcome(turn).unwrap()
    }

    /// The presets that the device was told to go to.
    fn told(&self) -> Vec<u8> {
        let told = self.device.told.lock().unwrap();
        let preset = |command: &PtzCommand| match command {
            PtzCommand::GoToPreset(number) => Some(*number),
            _ => None,
        };
        told.iter().filter_map(preset).collect()
    }
}

fn dome() -> CameraId {
    "dome".parse().unwrap()
}

fn gauge(level: Level) -> AlarmCause {
    let (key, station) = ("gauge/limit".into(), "gauge".parse().ok());
    AlarmCause { key, station, level: Some(level), ..AlarmCause::default() }
}

fn door() -> AlarmCause {
    AlarmCause { key: "input/door".into(), ..AlarmCause::default() }
}

#[test]
fn each_alarm_turns_the_camera_to_its_preset_once_and_not_again_after_a_restart() {
    let mut site = Site::start();
    assert_eq!(site.ended(site.raise(door())), RecallOutcome::Turned);
    site.rig.advance(MOMENT);
    site.restart();
    let showing = AlarmCause { key: "other".into(), cameras: vec![dome()], ..door() };
    assert_eq!(site.ended(site.raise(showing)), RecallOutcome::Turned);
    site.rig.advance(MOMENT);
    assert_eq!(site.ended(site.raise(gauge(Level::Blue))), RecallOutcome::Turned);
    assert_eq!(site.told(), [2, 3, 1]);
}

#[test]
fn a_lesser_alarm_leaves_the_camera_to_a_graver_one_that_nobody_has_seen() {
    let site = Site::start();
    assert_eq!(site.ended(site.raise(gauge(Level::Red))), RecallOutcome::Turned);
    site.rig.advance(MOMENT);
    assert_eq!(site.ended(site.raise(door())), RecallOutcome::Yielded);
    assert_eq!(site.told(), [1]);
}

#[test]
fn a_camera_that_fails_is_asked_a_few_times_and_then_the_journal_says_so() {
    let site = Site::start();
    site.device.is_off.store(true, Ordering::Relaxed);
    let turn = site.raise(door());
    site.rig.until("the first try", || site.told().len() == 1);
    site.rig.until("it gives up", || {
        site.rig.advance(MOMENT);
        site.outcome(turn).is_some()
    });
    assert_eq!((site.ended(turn), site.told()), (RecallOutcome::Failed, vec![2; 4]));
}

#[test]
fn a_turn_that_failed_does_not_take_the_camera_back_from_a_later_one() {
    let site = Site::start();
    site.device.is_off.store(true, Ordering::Relaxed);
    let first = site.raise(gauge(Level::Blue));
    site.rig.until("the first try", || site.told().len() == 1);
    site.device.is_off.store(false, Ordering::Relaxed);
    let second = site.raise(AlarmCause { level: Some(Level::Red), ..door() });
    assert_eq!(site.ended(second), RecallOutcome::Turned);
    site.rig.advance(MOMENT);
    assert_eq!((site.ended(first), site.told()), (RecallOutcome::Yielded, vec![1, 2]));
}

#[test]
fn a_step_turns_the_camera_only_to_a_preset_that_it_has() {
    let site = Site::start();
    let pull = |preset: &str, attempt| {
        let (step, target) = ("look".parse().unwrap(), Target::Camera(dome()));
        let key = EffectKey { activation: ActivationId([7; 16]), step, target, attempt };
        let turn = rules::turn_id(key.to_string().as_bytes(), &dome());
        let (preset, priority) = (preset.to_owned(), Priority::Alert);
        site.api
            .video
            .turned
            .send(PlannedRecall { key, camera: dome(), preset, priority })
            .unwrap();
        turn
    };
    let (unknown, known) = (pull("闸门", 1), pull("全景", 2));
    assert_eq!((site.ended(known), site.outcome(unknown)), (RecallOutcome::Turned, None));
    assert_eq!(site.told(), [3]);
}

#[test]
fn an_alarm_that_is_old_seen_stale_or_another_sites_turns_nothing() {
    let site = Site::start();
    site.raise(door());
    let alarm: Alarm = site.rig.core.records.alarms()[0].1.clone();
    let (own, at) = (&site.rig.core.sites.own, alarm.raised.as_ref().unwrap().at);
    assert!(rules::fresh(&alarm, own, at.plus_ms(120_000)).is_some());
    assert!(rules::fresh(&alarm, own, at.plus_ms(120_001)).is_none());
    assert!(rules::fresh(&alarm, &"R3".parse().unwrap(), at).is_none());
    let (mut seen, mut stale) = (alarm.clone(), alarm);
    seen.acknowledged = Some((at, "commander".parse().unwrap()));
    stale.raised.as_mut().unwrap().cause.is_stale = true;
    assert!(rules::fresh(&seen, own, at).is_none() && rules::fresh(&stale, own, at).is_none());
}
