//! The list of tasks through its route, and reminders, on one node.

use std::time::Duration;

use serde_json::{Value, json};
use weir_core::clock_and_random::wall;
use weir_core::fact_text::context::message;
use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::{Alarm, AlarmCause, AlarmEvent, AlarmStage};
use weir_http::problem::Problem;
use weir_http::user_task::{FoundTasks, RealRun, TaskScope, TaskSource};
use weir_model::codec::{decode, encode};
use weir_model::directory::Level;
use weir_model::id::{ActivationId, WallMs};
use weir_model::intent::Mode;
use weir_rig::Rig;

use super::PATH;
use super::presence::PresenceMessage;
use super::reminders::{REMINDER_DELAY, Reminders};
use crate::state::DutyApi;
use crate::tests::{rig_with, unserved};

const REVIEWERS: &str = r#"
[[person]]
id = "away"
name = "孙建平"
roles = [{ role = "chief_dispatcher", sites = "all" }]
contacts = { mobile = "13900000001" }

[[person]]
id = "present"
name = "何志远"
roles = [{ role = "dispatcher", sites = "all" }, { role = "site_duty", sites = ["HQ"] }]
contacts = { mobile = "13900000002" }

[[person]]
id = "elsewhere"
name = "唐悦"
roles = [{ role = "dispatcher", sites = "all" }, { role = "site_duty", sites = ["R3"] }]
contacts = { mobile = "13900000003" }
"#;
const SCHEDULE: &str = r#"
[[duty]]
site = "HQ"
first_day = "1970-01-01"
starts = ["08:00"]
teams = [{ leader = "chief", officers = ["hq.officer"] }]
"#;

/// The person's tasks whose kind begins so.
fn tasks(rig: &Rig, who: &str, kind: &str) -> Vec<Value> {
    let mut list = Value::Null;
    rig.until("every source answers", || {
        list = rig.person(who).get(PATH).unwrap();
        list["failed"] == json!([])
    });
    let all = list["tasks"].as_array().unwrap().iter();
    all.filter(|one| one["kind"].as_str().unwrap().starts_with(kind)).cloned().collect()
}

fn act(rig: &Rig, who: &str, task: &Value, body: Value) {
    rig.person(who).post(task["action"]["path"].as_str().unwrap(), body).unwrap();
}

fn raise(rig: &Rig, kind: &'static str, cause: AlarmCause) {
    let (new, core) = (NewAlarm { kind, text: message(kind, kind), cause }, &rig.core);
    assert!(rig.block_on(core.records.raise_with(Records::new_alarm_id(), new, &core.directory())));
}

fn draft(rig: &Rig, to: &str) {
    let draft = json!({ "to": to, "figures": { "outflow": 210 } });
    rig.person("dispatcher").post("/api/v1/gate-orders", draft).unwrap();
}

#[test]
fn an_order_is_the_task_of_those_who_may_take_its_next_step() {
    let (rig, _) = rig_with("");
    draft(&rig, "HQ");
    let people = ["commander", "chief", "dispatcher", "hq.officer", "r3.officer", "admin"];
    for (step, holders) in [
        ("review", &["commander", "chief", "hq.officer"][..]),
        ("sign", &people[..2]),
        ("sign_for", &people[..4]),
    ] {
        let found = people.into_iter().filter(|who| !tasks(&rig, who, "order").is_empty());
        assert_eq!(found.collect::<Vec<_>>(), holders, "{step}");
        let task = || tasks(&rig, "chief", "order").remove(0);
        assert_eq!(task()["kind"], format!("order_{step}"));
        if step == "sign_for" {
            rig.until("its alarm is on its row", || task()["alarms"][0].is_string());
            assert!(tasks(&rig, "chief", "alarm").is_empty());
        }
        act(&rig, "chief", &task(), json!({ "step": step, "revision": 0 }));
    }
    assert_eq!(tasks(&rig, "hq.officer", "order")[0]["kind"], "order_report");
}

#[test]
fn what_another_site_has_to_do_is_no_task_here_until_this_site_is_rung_for_it() {
    let (mut rig, api) = unserved("", None);
    let listed = |rig: &Rig| {
        let all = rig.block_on(api.user_tasks.sources.gather(&api, TaskScope::AllSites));
        Vec::from_iter(all.tasks.into_iter().filter_map(|task| task.row.about.cause))
    };
    for kind in ["order_arrived", "order_withdrawn", "response_report_due", "input"] {
        raise(&rig, kind, AlarmCause { home: "R3".parse().ok(), ..AlarmCause::default() });
    }
    assert_eq!(listed(&rig), ["input"]);

    let open = rig.core.records.alarms();
    let is_it = |alarm: &Alarm| alarm.active().is_some_and(|one| one.kind == "order_arrived");
    let (id, _) = open.iter().find(|(_, alarm)| is_it(alarm)).unwrap();
    let rung = |_: &Alarm| Some(AlarmEvent::Escalated { stage: AlarmStage::Call(0), run: None });
    rig.block_on(rig.core.records.change_alarm(*id, Default::default(), rung)).unwrap();
    assert!(listed(&rig).contains(&"order_arrived".to_owned()));
    rig.serve::<crate::feature::DutyFeature>(api.clone());
    rig.person("chief").post(&format!("/api/v1/alarms/{id}/acknowledge"), json!({})).unwrap();
}

#[test]
fn a_station_is_one_row_that_knows_of_its_plan_and_faults_come_last_by_cause() {
    let (rig, api) = rig_with("");
    (0..2).for_each(|_| raise(&rig, "message_not_sent", AlarmCause::default()));
    for (nth, level) in [(1, Level::Yellow), (2, Level::Red), (2, Level::Blue)] {
        let (station, plan) =
            (format!("006231010{nth}").parse().ok(), format!("P-{nth}").parse().ok());
        let (level, home) = (Some(level), "R3".parse().ok());
        raise(&rig, "reading", AlarmCause { station, level, plan, home, ..AlarmCause::default() });
    }
    let runs = TaskSource {
        name: ("预案", "Plans"),
        kinds: &[],
        read: |_, _| {
            let runs = [("P-1", Some(WallMs(8))), ("P-2", None)].map(|(plan, ended)| {
                let (site, plan) = ("R3".parse().unwrap(), plan.parse().unwrap());
                RealRun { id: ActivationId::default(), site, plan, started: WallMs(7), ended }
            });
            Box::pin(async { Ok(FoundTasks { tasks: Vec::new(), runs: runs.into() }) })
        },
    };
    api.user_tasks.sources.add(&rig.core, vec![runs]);
    let rows = |who| -> Vec<Value> {
        let count = |one: &Value| one["alarms"].as_array().unwrap().len();
        let row = |one: &Value| json!([one["level"], count(one), one["plan_ran_ms"]]);
        tasks(&rig, who, "").iter().map(row).collect()
    };
    let all = [json!(["red", 2, 7]), json!(["yellow", 1, null]), json!([null, 2, null])];
    assert_eq!(rows("dispatcher"), all);
    assert_eq!(rows("r3.officer"), all[..2]);

    let changes = api.user_tasks.sources.changes();
    act(&rig, "r3.officer", &tasks(&rig, "r3.officer", "")[1], json!({}));
    assert_eq!(rows("r3.officer"), all[..1]);
    assert!(changes.has_changed().unwrap());
}

#[test]
fn neither_a_broken_source_nor_a_flood_of_alarms_hides_an_order() {
    let (rig, api) = rig_with("");
    draft(&rig, "R3");
    (0..52).for_each(|_| raise(&rig, "call_back_failed", AlarmCause::default()));
    let broken = TaskSource {
        name: ("水泵", "Pumps"),
        kinds: &[],
        read: |_, _| Box::pin(async { Err(Problem::who()) }),
    };
    api.user_tasks.sources.add(&rig.core, vec![broken]);
    rig.until("the order is listed beside the failure", || {
        let list = rig.person("chief").get(PATH).unwrap();
        list["failed"][0]["en"] == "Pumps cannot be read; more may be waiting"
            && list["tasks"][50]["kind"] == "order_review"
            && list["more"] == 2
    });
}

#[test]
fn a_hand_over_waits_for_each_seat_until_it_has_signed() {
    let (rig, _) = rig_with(SCHEDULE);
    assert!(tasks(&rig, "hq.officer", "hand_over").is_empty());
    let signatures = "/api/v1/sites/HQ/shifts/now/signatures";
    rig.person("hq.officer").post(signatures, json!({ "role": "outgoing" })).unwrap();
    assert!(tasks(&rig, "dispatcher", "hand_over").is_empty());
    for (who, role) in [("hq.officer", "incoming"), ("chief", "leader")] {
        act(&rig, who, &tasks(&rig, who, "hand_over")[0], json!({ "role": role }));
        assert!(tasks(&rig, who, "hand_over").is_empty());
    }
}

/// Looks as a node that has just started, and again after the delay. Returns the addressees of all
/// messages so far.
fn reminded(rig: &Rig, api: &DutyApi, mode: Mode) -> Vec<String> {
    let gather = || rig.block_on(api.user_tasks.sources.gather(api, TaskScope::OwnSite));
    let mut all =
        std::iter::repeat_with(gather).take(10).find(|all| all.failed.is_empty()).unwrap();
    all.tasks.iter_mut().for_each(|task| task.row.mode = mode);
    let written = || rig.block_on(api.messages.messages.open()).unwrap();
    let (mut reminders, before) = (Reminders::default(), written().len());
    rig.block_on(reminders.look(api, &all)).unwrap();
    assert_eq!(written().len(), before, "nobody is reminded at once");
    rig.advance(REMINDER_DELAY);
    rig.block_on(reminders.look(api, &all)).unwrap();
    written().into_iter().map(|(_, one)| one.addressees[&0].name.clone()).collect()
}

#[test]
fn a_person_who_is_away_is_reminded_once_and_never_of_a_drill() {
    // No courier runs, so nothing is sent to this address.
    let config = serde_json::from_value(json!({ "url": "http://127.0.0.1/unused" })).unwrap();
    let (rig, api) = unserved(REVIEWERS, Some(config));
    draft(&rig, "R3");
    let console = api.user_tasks.consoles.open("present".parse().unwrap());
    assert!(reminded(&rig, &api, Mode::Drill).is_empty());
    for _restart in 0..2 {
        assert_eq!(reminded(&rig, &api, Mode::Real), ["孙建平"]);
    }
    drop(console);
    assert_eq!(reminded(&rig, &api, Mode::Real).len(), 2);

    let cancelled = || {
        let open = rig.block_on(api.messages.messages.open()).unwrap();
        open.iter().filter(|(_, one)| one.is_cancelled).count()
    };
    assert_eq!(cancelled(), 0);
    let mut all = rig.block_on(api.user_tasks.sources.gather(&api, TaskScope::OwnSite));
    (all.tasks, all.failed) = Default::default();
    rig.block_on(Reminders::default().look(&api, &all)).unwrap();
    assert_eq!(cancelled(), 2, "a reminder waits although its task is done");
}

#[test]
fn without_a_gateway_no_reminder_is_written_that_could_fail() {
    let (rig, api) = unserved(REVIEWERS, None);
    draft(&rig, "R3");
    assert!(reminded(&rig, &api, Mode::Real).is_empty());
}

#[test]
fn a_note_in_the_journal_is_an_entry_of_the_duty_log_and_can_be_corrected() {
    let (rig, _) = rig_with("");
    let (officer, shift) = (rig.person("hq.officer"), "/api/v1/sites/HQ/shifts/now");
    to_next_shift(&rig);
    rig.block_on(rig.core.site.note("chief".parse().ok(), "巡坝正常".into())).unwrap();
    let entries = || officer.get(shift).unwrap()["entries"].clone();
    rig.until("it is logged", || entries()[0]["content"] == "巡坝正常");
    let path = format!("{shift}/entries/{}/additions", entries()[0]["id"].as_str().unwrap());
    let log = officer.post(&path, json!({ "kind": "correction", "text": "左岸渗水" })).unwrap();
    assert_eq!([&log["entry_count"], &log["note_count"]], [0, 1]);
    assert_eq!(log["entries"][0]["written"]["who"], "chief");
    assert_eq!(log["entries"][0]["additions"][0]["text"], "左岸渗水");
}

/// Keeps the end of a shift out of a test, whatever the time of day.
fn to_next_shift(rig: &Rig) {
    let shift = rig.person("chief").get("/api/v1/sites/HQ/shifts/now").unwrap();
    let ends = WallMs(shift["ends_ms"].as_u64().unwrap());
    rig.advance(Duration::from_millis(ends.since(wall()) + 1_000));
}

#[test]
fn messages_read_as_they_were_written() {
    record_samples::check("presence", encode::<PresenceMessage>, decode);
}
