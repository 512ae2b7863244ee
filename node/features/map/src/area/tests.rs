//! Area warnings through their routes, on one node without devices. R3 has no node.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_consensus::site::Delivery;
use weir_core::records::kind::RecordKind;
use weir_http::feature::Feature;
use weir_model::codec::encode;
use weir_model::directory::{Directory, Level};
use weir_model::id::{IntentId, NodeId, WallMs};
use weir_model::intent::{Intent, IntentBody, Mode, Priority};
use weir_model::record::{RecordEntry, RecordState};
use weir_rig::Rig;

use super::order::{AreaOrder, AreaTerms, SiteTargets, plan_parts};
use super::record::{AreaEvent, AreaPartState, AreaRecord};
use super::state::PATH;
use super::{AreaFeature, Areas};
use crate::layers::Layers;
use crate::places::Places;
use crate::tracks::{Tracks, TracksFeature};

const PREVIEW: &str = "/api/v1/area-warnings/preview";

fn rig() -> Rig {
    rig_that_writes(&[AreaFeature::RECORDS, TracksFeature::RECORDS])
}

fn rig_that_writes(kinds: &[&'static [RecordKind]]) -> Rig {
    let mut rig = Rig::start(kinds, include_str!("tests.toml"));
    let (core, tracks) = (rig.core.clone(), Tracks::new(&rig.core));
    let places = Places::new(core.clone(), Layers::new(core.clone()));
    rig.serve::<AreaFeature>(Arc::new(Areas::new(&core, &places, &tracks)));
    rig.serve::<TracksFeature>(tracks);
    rig
}

fn drawn() -> Value {
    json!({ "outline": [[114.0, 30.0], [114.1, 30.0], [114.1, 30.1], [114.0, 30.1]] })
}

fn each(list: &Value, key: &str) -> Value {
    list.as_array().unwrap().iter().map(|one| one[key].clone()).collect()
}

fn order(selection: &Value) -> Value {
    let terms = json!({
        "mode": "real", "level": "red", "pages": true, "calls": true, "texts": true, "repeat": 1,
    });
    json!({ "selection": selection, "text": "请立即转移", "terms": terms })
}

fn report_position(rig: &Rig, who: &str, at: [f64; 2]) {
    let person = rig.person(who);
    let tracker = person.post("/api/v1/trackers/consent", json!({})).unwrap();
    let path = format!("/api/v1/trackers/{}", tracker["id"].as_str().unwrap());
    person.put(&format!("{path}/duty"), json!({ "hours": 1 })).unwrap();
    person.post(&format!("{path}/position"), json!({ "at": at, "age_ms": 0 })).unwrap();
}

#[test]
fn a_touched_village_is_whole_and_the_preview_names_whom_it_cannot_place() {
    let rig = rig();
    report_position(&rig, "chief", [114.05, 30.05]);
    report_position(&rig, "dispatcher", [115.0, 31.0]);
    report_position(&rig, "hq.officer", [115.0, 31.0]);
    let preview = rig.person("commander").post(PREVIEW, drawn()).unwrap();
    assert_eq!(preview["inside"]["units"], json!(["far", "near", "town"]));
    assert_eq!(preview["selection"]["units"], json!(["far", "near"]));
    // R3 has no line, so headquarters calls the head of R3's village.
    let people = json!(["far.head", "hq.officer", "chief", "villager"]);
    assert_eq!(each(&preview["selection"]["sites"], "people"), json!([people, []]));
    assert_eq!(each(&preview["selection"]["sites"], "zones"), json!([["1401"], ["5401"]]));
    assert_eq!(each(&preview["people"], "can_be_called"), json!([true, false, false, true]));
    assert_eq!(each(&preview["sites"], "minutes"), json!([2, 0]));
    let unplaced = json!(["lost", "1402", "admin", "commander", "r3.officer"]);
    assert_eq!(each(&preview["unplaced"], "id"), unplaced);

    let own = rig.person("hq.officer").post(PREVIEW, drawn()).unwrap();
    assert_eq!(each(&own["denied"], "id"), json!(["far", "far.head", "5401"]));
    let ticked = rig.person("chief").post(PREVIEW, json!({ "units": ["town"] })).unwrap();
    assert_eq!(ticked["selection"]["units"], json!(["far", "lost", "near", "town"]));

    let stale = json!({ "units": ["gone"], "zones": ["1409"], "people": ["left", "villager"] });
    let stale = rig.person("chief").post(PREVIEW, stale).unwrap();
    assert_eq!(stale["unknown"], json!(["gone", "1409", "left"]));
    assert_eq!(each(&stale["selection"]["sites"], "people"), json!([["villager"]]));

    rig.advance(Duration::from_mins(6));
    let later = rig.person("commander").post(PREVIEW, drawn()).unwrap();
    assert_eq!(each(&later["people"], "is_position_old"), json!([false, true, true, false]));
    assert_eq!(later["unplaced"][2]["id"], "dispatcher");

    // None of the mayor's own sites has a line now.
    rig.apply(&include_str!("tests.toml").replace("1290\"\nsite = \"HQ", "5290\"\nsite = \"R3"));
    let added = rig.person("chief").post(PREVIEW, json!({ "people": ["mayor"] })).unwrap();
    assert_eq!(each(&added["people"], "site"), json!(["R3"]));
}

#[test]
fn nothing_is_sent_without_the_right_at_every_site_or_with_a_faulty_request() {
    let rig = rig();
    let commander = rig.person("commander");
    let bow_tie = json!({ "outline": [[114, 30], [115, 31], [115, 30], [114, 31]] });
    for query in [bow_tie, json!({ "outline": [[114, 30]] })] {
        assert_eq!(commander.post(PREVIEW, query).unwrap_err().status, 400);
    }
    let good = order(&commander.post(PREVIEW, drawn()).unwrap()["selection"]);
    for who in ["admin", "dispatcher", "hq.officer"] {
        assert_eq!(rig.person(who).post(PATH, good.clone()).unwrap_err().status, 403, "{who}");
    }
    for (key, value) in [
        ("/text", json!(" 。")),
        ("/text", json!("水".repeat(201))),
        ("/terms/level", json!("clear")),
        ("/selection/sites", json!([])),
        ("/selection/sites/1/people", json!(["villager"])),
        ("/selection/sites/1/zones", json!(["1402"])),
    ] {
        let mut faulty = good.clone();
        *faulty.pointer_mut(key).unwrap() = value;
        assert_eq!(commander.post(PATH, faulty).unwrap_err().status, 400, "{key}");
    }
    assert_eq!(commander.get(PATH).unwrap()["warnings"], json!([]));
}

#[test]
fn a_part_that_never_arrives_waits_for_a_person_and_the_other_can_be_stopped() {
    is_followed_and_stopped(&rig(), true);
}

#[test]
fn a_warning_that_the_disk_does_not_take_is_still_followed_and_stopped() {
    // A kind of record that the node lacks is refused, as a full disk refuses all.
    is_followed_and_stopped(&rig_that_writes(&[TracksFeature::RECORDS]), false);
}

fn is_followed_and_stopped(rig: &Rig, is_recorded: bool) {
    let chief = rig.person("chief");
    let selection = chief.post(PREVIEW, drawn()).unwrap()["selection"].take();
    let sent = chief.post(PATH, order(&selection)).unwrap();
    let path = format!("{PATH}/{}", sent["id"].as_str().unwrap());
    let shown = || chief.get(&path).unwrap();
    let states = || each(&shown()["parts"], "state");
    rig.until("headquarters has begun", || states() == json!(["started", "sending"]));
    assert_eq!(shown()["outline"], drawn()["outline"]);
    assert_eq!(shown()["is_recorded"], is_recorded);
    assert_eq!(each(&chief.get(PATH).unwrap()["warnings"], "id"), json!([sent["id"]]));
    rig.advance(Duration::from_secs(121));
    rig.until("R3's part is void", || states() == json!(["started", "not_delivered"]));
    assert_eq!(shown()["needs_attention"], true);
    assert_eq!(chief.post(&format!("{path}/take"), json!({})).unwrap()["needs_attention"], false);

    let stop = format!("{path}/stop");
    assert_eq!(rig.person("dispatcher").post(&stop, json!({})).unwrap_err().status, 403);
    rig.person("commander").post(&stop, json!({})).unwrap();
    rig.until("the run is stopped", || states() == json!(["stopped", "not_delivered"]));
}

#[test]
fn a_part_that_fails_after_another_was_seen_to_waits_for_a_person_too() {
    let sites = ["HQ", "R3"].map(|site| json!({ "site": site, "zones": ["1401"], "people": [] }));
    let selection = json!({ "outline": [], "units": [], "sites": sites });
    let order: AreaOrder = serde_json::from_value(order(&selection)).unwrap();
    let parts = plan_parts(&order.selection.sites, &Directory::default(), 5).unwrap();
    let (mut record, at, site) = (AreaRecord::default(), WallMs(0), &order.selection.sites[0].site);
    let state = AreaPartState::Refused;
    let refused = |index| AreaEvent::Answered { index, site: site.clone(), state };
    let later = [refused(0), AreaEvent::Taken { parts: vec![0] }, refused(1)];
    for event in AreaEvent::of(&order, parts, at).into_iter().chain(later) {
        let (site, who) = (site.clone(), "chief".parse().ok());
        record.fold(RecordEntry { node: NodeId(1), site, at, who, event, texts: Vec::new() });
    }
    assert!(record.is_open() && record.missed(at).map(|(index, _)| *index).eq([1]));
}

#[test]
fn a_long_list_is_split_into_intents_that_fit_or_is_refused_whole() {
    let longest = "x".repeat(48);
    let list = |count: usize, width: usize| SiteTargets {
        site: longest.parse().unwrap(),
        zones: (0..150).map(|at| format!("{at:04}").parse().unwrap()).collect(),
        people: (0..count).map(|at| format!("{at:0width$}").parse().unwrap()).collect(),
    };
    let (mode, level) = (Mode::Real, Level::Red);
    let terms = AreaTerms { mode, level, pages: true, calls: true, texts: true, repeat: 20 };
    for width in 1..=48 {
        let (whole, mut joined) = (list(600, width), SiteTargets::empty(&longest.parse().unwrap()));
        for part in plan_parts(std::slice::from_ref(&whole), &Directory::default(), 200).unwrap() {
            let intent = Intent {
                id: IntentId::default(),
                home: whole.site.clone(),
                body: IntentBody::Area(part.body(terms, &"水".repeat(200))),
                who: longest.parse().unwrap(),
                via: NodeId(u64::MAX),
                priority: Priority::Evacuation,
                mode,
                issued: WallMs(u64::MAX),
                not_after: WallMs(u64::MAX),
                attempt: 1,
            };
            encode(&intent).unwrap();
            assert!(part.targets.zones.len() <= 64 && part.targets.people.len() <= 128);
            joined.zones.extend(part.targets.zones);
            joined.people.extend(part.targets.people);
        }
        assert_eq!(joined, whole);
    }
    assert!(plan_parts(&[list(4_097, 4)], &Directory::default(), 200).is_err());
}

#[test]
fn a_later_part_is_held_back_until_its_site_has_the_part_with_the_heads() {
    let rig = rig();
    let people = Vec::from_iter((0..260).map(|nth| format!("p{nth}")));
    let entries = people.iter().map(|id| format!("[[person]]\nid = '{id}'\nname = '{id}'\n"));
    rig.apply(&(include_str!("tests.toml").to_owned() + &Vec::from_iter(entries).concat()));
    let sites = [("R3", &people[..130]), ("HQ", &people[130..])]
        .map(|(site, people)| json!({ "site": site, "zones": [], "people": people }));
    let (chief, selection) =
        (rig.person("chief"), json!({ "outline": [], "units": [], "sites": sites }));
    let sent = chief.post(PATH, order(&selection)).unwrap();
    let path = format!("{PATH}/{}", sent["id"].as_str().unwrap());
    let is_at = |r3: &str| {
        each(&chief.get(&path).unwrap()["parts"], "state") == json!([r3, r3, "started", "started"])
    };
    rig.until("headquarters has both parts", || is_at("sending"));
    let was_tried = |index: usize| {
        let id: IntentId = sent["parts"][index]["run"].as_str().unwrap().parse().unwrap();
        !matches!(rig.core.outbox.order(&id).unwrap().delivery, Delivery::Trying { why: None, .. })
    };
    assert_eq!([0, 1].map(was_tried), [true, false]);
    rig.advance(Duration::from_secs(121));
    rig.until("both parts of R3 are void", || is_at("not_delivered"));
}
