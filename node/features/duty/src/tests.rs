//! Alarms, the duty log and emergency mode through their routes, on one node without devices.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_cameras::service::NodeVideo;
use weir_core::config::sms::SmsConfig;
use weir_exchange::state::ExchangeApi;
use weir_http::feature::Feature;
use weir_messages::state::{MessageServices, MessagesApi};
use weir_orders::feature::OrdersFeature;
use weir_rig::Rig;
use weir_water::service::Water;

use crate::feature::DutyFeature;
use crate::records::RECORDS;
use crate::state::DutyApi;

const INPUT: &str = r#"
[[alarm_input]]
id = "sump"
name = "集水井水位高"
site = "HQ"
alarm = "yellow"
"#;

fn rig() -> Rig {
    rig_with(INPUT).0
}

pub(crate) fn rig_with(entries: &str) -> (Rig, Arc<DutyApi>) {
    let (mut rig, api) = unserved(entries, None);
    rig.serve::<DutyFeature>(api.clone());
    (rig, api)
}

/// Orders are served, but this feature's routes and loops are not.
pub(crate) fn unserved(entries: &str, sms: Option<SmsConfig>) -> (Rig, Arc<DutyApi>) {
    let kinds = [RECORDS, weir_orders::records::RECORDS, weir_messages::records::RECORDS];
    let mut rig = Rig::start(&kinds, entries);
    let (core, tasks) = (&rig.core, &rig.tasks);
    let api = rig.block_on(async {
        let video = NodeVideo::start(&core.config, &core.sites, &tasks.tracker, &tasks.stop);
        let mut config = core.config.clone();
        config.sms = sms;
        let messages = MessageServices::start(&config, &core.records, &core.files);
        Arc::new(DutyApi {
            core: core.clone(),
            roll_calls: Arc::default(),
            deadlines: Default::default(),
            user_tasks: Arc::default(),
            replays: Default::default(),
            video: video.await.unwrap(),
            water: Water::open(rig.disk.clone(), &core.sites, &core.records).await.unwrap(),
            messages: Arc::new(MessagesApi::new(core, messages)),
            exchange: ExchangeApi::without_telephones(core),
        })
    });
    api.user_tasks.sources.add(&api, DutyFeature::user_tasks());
    api.user_tasks.sources.add(core, OrdersFeature::user_tasks());
    rig.serve::<OrdersFeature>(rig.core.clone());
    (rig, api)
}

fn input_alarms(rig: &Rig) -> Vec<Value> {
    let all = rig.person("dispatcher").get("/api/v1/alarms").unwrap();
    all["alarms"].as_array().unwrap().iter().filter(|one| one["kind"] == "input").cloned().collect()
}

#[test]
fn an_alarm_is_raised_shelved_for_a_time_and_acknowledged_by_its_own_site() {
    let rig = rig();
    let (officer, other) = (rig.person("hq.officer"), rig.person("r3.officer"));
    let input = "/api/v1/alarm-inputs/sump";
    assert_eq!(other.put(input, json!({ "active": true })).unwrap_err().status, 403);
    officer.put(input, json!({ "active": true })).unwrap();
    rig.until("the alarm is listed", || input_alarms(&rig).len() == 1);
    let alarm = format!("/api/v1/alarms/{}", input_alarms(&rig)[0]["id"].as_str().unwrap());

    let (shelve, why) = (format!("{alarm}/shelve"), json!({ "minutes": 30, "reason": "检修" }));
    assert_eq!(other.post(&shelve, why.clone()).unwrap_err().status, 403);
    officer.post(&shelve, why).unwrap();
    rig.advance(Duration::from_mins(20));
    rig.until("it is shelved", || input_alarms(&rig)[0]["shelved"]["reason"] == "检修");
    rig.advance(Duration::from_mins(11));
    assert_eq!(input_alarms(&rig)[0]["shelved"], Value::Null);

    let acknowledge = format!("{alarm}/acknowledge");
    assert_eq!(other.post(&acknowledge, json!({})).unwrap_err().status, 403);
    assert_eq!(officer.post(&acknowledge, json!({})).unwrap()["acknowledged"]["who"], "hq.officer");
    officer.put(input, json!({ "active": false })).unwrap();
    rig.until("the alarm is gone", || input_alarms(&rig).is_empty());
}

#[test]
fn a_shifts_log_is_written_once_it_has_begun_and_withheld_from_other_sites() {
    let rig = rig();
    let shifts = "/api/v1/sites/HQ/shifts";
    let write = |who, shift: &str| {
        let entry = json!({ "how": "telephone", "content": "巡堤", "follow": true });
        rig.person(who).post(&format!("{shifts}/{shift}/entries"), entry)
    };
    assert_eq!(write("r3.officer", "now").unwrap_err().status, 403);
    let shift = write("hq.officer", "now").unwrap();
    assert_eq!(shift["entries"][0]["content"], "巡堤");
    let seen = rig.person("r3.officer").get(&format!("{shifts}/{}", shift["starts_ms"])).unwrap();
    assert_eq!((&seen["is_withheld"], &seen["entries"]), (&json!(true), &json!([])));

    // The next shift may begin at any moment, so this is the one after it.
    let later = shift["next"]["ends_ms"].to_string();
    assert_eq!(write("hq.officer", &later).unwrap_err().status, 409);
    rig.advance(Duration::from_hours(48));
    assert_eq!(write("hq.officer", &later).unwrap()["entry_count"], 1);
}

#[test]
fn an_officer_switches_emergency_mode_only_at_their_own_site() {
    let rig = rig();
    let path = "/api/v1/sites/HQ/emergency-mode";
    let switch = |who, on: bool| rig.person(who).put(path, json!({ "on": on }));
    assert_eq!(switch("r3.officer", true).unwrap_err().status, 403);
    assert_eq!(switch("hq.officer", true).unwrap()["sites"][0]["site"], "HQ");
    assert_eq!(switch("hq.officer", false).unwrap()["sites"], json!([]));
}

#[test]
fn an_order_for_which_nobody_signs_in_time_is_an_alarm() {
    let rig = rig();
    let draft = json!({ "to": "R3", "figures": { "outflow": 210 } });
    let order = rig.person("dispatcher").post("/api/v1/gate-orders", draft).unwrap();
    let steps = format!("/api/v1/gate-orders/{}/steps", order["id"].as_str().unwrap());
    for (who, step) in [("chief", "review"), ("commander", "sign")] {
        rig.person(who).post(&steps, json!({ "step": step, "revision": 0 })).unwrap();
    }
    assert!(!rig.has_alarm("order_not_signed_for"));
    rig.advance(Duration::from_hours(1));
    rig.until("it is overdue", || rig.has_alarm("order_not_signed_for"));
}
