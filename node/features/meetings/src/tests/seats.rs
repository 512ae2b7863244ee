//! Seats, the lobby and the host's orders, through their routes.

use std::time::Duration;

use serde_json::{Value, json};
use weir_core::clock_and_random::wall;
use weir_http::user_task::{TaskQuery, TaskScope};
use weir_media::conference::{MemberState, MemberView};
use weir_model::id::{ConferenceId, RecordId};

use super::{Bench, DEVICE, MEETING, member};
use crate::api::PATH;
use crate::rules::notice::{
    GuestNote, ParticipantNote, ParticipantNotes, ParticipantPhase, SeatsNotice, SeatsReceipt,
};
use crate::rules::record::{MeetingEvent, Ruling};
use crate::rules::scene::{ParticipantId, Picture};
use crate::state::lock;

fn column(rows: &Value, key: &str) -> Value {
    rows.as_array().unwrap().iter().map(|row| row[key].clone()).collect()
}

impl Bench {
    /// Returns the path of the person's new seat.
    fn sit(&self, who: &str) -> String {
        let state = self.rig.person(who).post(&format!("{MEETING}/seats"), json!({})).unwrap();
        format!("{MEETING}/seats/{}", state["seat"].as_str().unwrap())
    }

    fn tasks_of(&self, who: &str) -> Vec<String> {
        let (core, directory) = (&self.rig.core, self.rig.core.directory());
        let query = TaskQuery { directory, now: wall(), scope: TaskScope::OwnSite };
        let found = self.rig.block_on(crate::user_tasks::read(&self.meetings, &query)).unwrap();
        let own = found.tasks.into_iter();
        let own = own.filter(|task| task.is_for(core, &query.directory, &who.parse().unwrap()));
        own.map(|task| task.row.kind).collect()
    }
}

#[test]
fn a_guest_learns_nothing_and_connects_nothing_until_a_host_admits_him() {
    let bench = Bench::start();
    bench.change(|view| view.speakers = vec!["commander".into()]);
    bench.order(json!({ "order": "show", "camera": "HQ-dam" }));
    let mobile = bench.arrive(&bench.issue("name", "李工").1, DEVICE);
    let state = mobile.state();
    assert_eq!(state["phase"], "lobby");
    for key in ["people", "speaking", "slots"] {
        assert_eq!(state[key], json!([]), "{key}");
    }
    assert_eq!(state["shown"], Value::Null);
    for session in ["line", "slots", "camera", "screen"] {
        assert_eq!(mobile.ask("POST", &format!("/sessions/{session}")).0, 403, "{session}");
    }
    assert_eq!(mobile.ask("GET", "/stills/0").0, 403);
    assert_eq!(column(&bench.shown()["people"], "who"), json!(["commander", "mayor"]));
    assert_eq!(column(&bench.shown()["lobby"], "name"), json!(["李工"]));
    assert_eq!(bench.tasks_of("hq.officer"), ["meeting_lobby"]);
    assert!(bench.tasks_of("r3.officer").is_empty());

    bench.admit();
    let state = mobile.state();
    assert_eq!([&state["phase"], &state["is_host"]], [&json!("in"), &json!(false)]);
    assert_eq!(column(&state["people"], "name"), json!(["林国栋", "王镇长", "李工"]));
    assert!(state["who"].as_str().unwrap().starts_with("李工~"));
    assert_eq!(column(&state["people"], "by"), json!(["telephone", "telephone", "browser"]));
    assert_eq!(column(&state["people"], "is_speaking"), json!([true, false, false]));
    assert_eq!(column(&state["slots"], "name"), json!(["大坝", "林国栋"]));
    assert!(bench.tasks_of("hq.officer").is_empty());
}

#[test]
fn an_admission_holds_for_a_reload_and_not_for_a_forwarded_link() {
    let bench = Bench::start();
    let token = bench.issue("person", "mayor").1;
    let first = bench.arrive(&token, DEVICE);
    bench.admit();
    let stranger = bench.arrive(&token, "another-mobile-0002");
    assert_eq!([&first.state()["phase"], &stranger.state()["phase"]], ["in", "lobby"]);

    let reloaded = bench.arrive(&token, DEVICE);
    assert_eq!(reloaded.state()["phase"], "in");
    assert_eq!(first.problem(), "seat-replaced");

    bench.change(|view| view.members[1].state = MemberState::Joined);
    assert_eq!(stranger.ask("POST", "/telephone").0, 403);
    let shown =
        bench.order(json!({ "order": "refuse", "guest": bench.shown()["lobby"][0]["guest"] }));
    assert_eq!([&reloaded.state()["phase"], &stranger.state()["phase"]], ["in", "refused"]);
    assert_eq!(
        (&shown["lobby"], column(&shown["refused"], "name")),
        (&json!([]), json!(["王镇长"]))
    );

    let knock = |nth| {
        let device = json!({ "device": format!("yet-another-mobile-{nth}") });
        bench.guest("POST", "seats", &token, &device).0
    };
    assert_eq!([1, 2, 3].map(knock), [200, 200, 503]);
    assert_eq!(bench.arrive(&token, DEVICE).state()["phase"], "in");
}

#[test]
fn only_hosts_order_and_only_the_invited_and_the_sites_officers_join() {
    let bench = Bench::start();
    bench.issue("name", "李工");
    let status = |who: &str, route: &str, body: Value| {
        let answer = bench.rig.person(who).post(&format!("{MEETING}/{route}"), body);
        answer.map_or_else(|refused| refused.status, |_| 200)
    };
    let tries = |who| {
        let link = json!({ "name": "x", "way": "wifi", "origin": "https://hq.example" });
        let pin = json!({ "order": "pin" });
        [status(who, "seats", json!({})), status(who, "orders", pin), status(who, "links", link)]
    };
    assert_eq!(tries("hq.officer"), [200; 3]);
    for who in ["r3.officer", "admin", "watcher"] {
        assert_eq!(tries(who), [403; 3], "{who}");
    }
    let outsider = bench.rig.person("r3.officer");
    assert_eq!(outsider.get(MEETING).unwrap_err().status, 404);
    assert_eq!(outsider.get(PATH).unwrap()["meetings"], json!([]));
    assert_eq!(bench.rig.person("admin").get(MEETING).unwrap()["links"], json!([]));

    bench.invite(&["r3.officer"]);
    assert_eq!(bench.tasks_of("r3.officer"), ["meeting_invitation"]);
    assert_eq!(tries("r3.officer"), [200, 403, 403]);
    assert!(bench.tasks_of("r3.officer").is_empty());
    assert_eq!(outsider.get(&format!("{PATH}/500")).unwrap()["links"], json!([]));
    assert_eq!(outsider.get(&bench.sit("chief")).unwrap_err().status, 404);
}

#[test]
fn somebody_on_his_telephone_is_invited_until_he_has_come_by_a_browser() {
    let bench = Bench::start();
    let is_invited = |who| bench.tasks_of(who) == ["meeting_invitation"];
    assert!(is_invited("commander"));
    bench.change(|view| view.members[0].state = MemberState::Left);
    assert!(is_invited("commander"), "he has hung up to go to his console");
    let seat = bench.sit("commander");
    assert!(!is_invited("commander"));
    bench.rig.person("commander").delete(&seat).unwrap();
    assert!(!is_invited("commander"), "he has chosen to leave");

    assert!(!is_invited("clerk"));
    bench.change(|view| view.members.push(member("1177", "HQ", MemberState::Joined)));
    assert!(is_invited("clerk"), "he has dialled in");
    bench.change(|view| view.members[2].state = MemberState::Removed);
    assert!(!is_invited("clerk"));
}

#[test]
fn a_page_is_woken_by_a_change_and_sent_the_people_only_when_they_differ() {
    let bench = Bench::start();
    let (chief, seat) = (bench.rig.person("chief"), bench.sit("chief"));
    let next = |state: &Value| chief.get(&format!("{seat}?after={}", state["version"])).unwrap();
    let first = chief.get(&seat).unwrap();
    bench.change(|view| view.speakers = vec!["commander".into()]);
    let second = next(&first);
    assert_eq!([&second["speaking"], &second["people"]], [&json!(["commander"]), &Value::Null]);

    bench.change(|view| view.members[0].muted = true);
    assert_eq!(column(&next(&second)["people"], "is_muted"), json!([false, true, false]));
    assert_eq!(column(&next(&first)["people"], "is_speaking"), json!([false, true, false]));
}

#[test]
fn a_page_that_gets_no_moving_pictures_is_given_stills_instead() {
    let bench = Bench::start();
    bench.order(json!({ "order": "show", "camera": "HQ-dam" }));
    let (chief, seat) = (bench.rig.person("chief"), bench.sit("chief"));
    let shows = |how: &str| chief.get(&seat).unwrap()["slots"][0]["how"] == how;
    bench.rig.until("its slot is made ready", || shows("moving"));
    let switches = json!({ "camera": false, "microphone": false, "tiles": 1, "stills": true });
    chief.put(&seat, switches).unwrap();
    bench.rig.until("it is a still", || shows("still"));
}

#[test]
fn a_seat_lapses_when_its_page_stops_asking() {
    let bench = Bench::start();
    let (chief, seat) = (bench.rig.person("chief"), bench.sit("chief"));
    for _ in 0..2 {
        bench.rig.advance(Duration::from_secs(15));
        bench.rig.block_on(async { bench.meetings.stage() });
        chief.get(&seat).unwrap();
    }
    bench.rig.advance(Duration::from_secs(21));
    let people = || column(&bench.shown()["people"], "who");
    bench.rig.until("he has left", || people() == json!(["commander", "mayor"]));
    assert_eq!(chief.get(&seat).unwrap_err().status, 404);
}

#[test]
fn a_host_pins_asks_for_a_screen_and_puts_out_somebody_who_only_watches() {
    let bench = Bench::start();
    let (officer, seat) = (bench.rig.person("hq.officer"), bench.sit("hq.officer"));
    let screen = || officer.post(&format!("{seat}/sessions/screen"), json!("")).unwrap_err().status;
    let refusal = |order| officer.post(&format!("{MEETING}/orders"), order).unwrap_err().status;
    assert_eq!(refusal(json!({ "order": "pin", "who": "nobody" })), 404);
    assert_eq!(refusal(json!({ "order": "show", "who": "commander" })), 409);
    assert_eq!(refusal(json!({ "order": "show", "camera": "none" })), 400);
    assert_eq!(screen(), 409);

    bench.order(json!({ "order": "pin", "who": "commander" }));
    bench.order(json!({ "order": "show", "who": "hq.officer" }));
    let state = officer.get(&seat).unwrap();
    assert_eq!([&state["pinned"], &state["shown"]["kind"]], ["commander", "screen"]);
    assert!(state["send"]["screen"].is_object());
    // Now it is only the offer that is wrong.
    assert_eq!(screen(), 400);

    bench.order(json!({ "order": "remove", "who": "hq.officer" }));
    let again = officer.get(&bench.sit("hq.officer")).unwrap();
    assert_eq!([&again["phase"], &again["people"]], [&json!("refused"), &json!([])]);

    officer.delete(&format!("{MEETING}/seats/{}", again["seat"].as_str().unwrap())).unwrap();
    bench.order(json!({ "order": "admit", "guest": bench.shown()["refused"][0]["guest"] }));
    assert_eq!(officer.get(&bench.sit("hq.officer")).unwrap()["phase"], "in");
}

#[test]
fn another_sites_guests_wait_in_the_lobby_and_are_marked_while_it_is_cut_off() {
    let bench = Bench::start();
    let (link, pass) = (RecordId([1; 16]), RecordId([2; 16]));
    let tell = |phase| {
        let guest = Some(GuestNote { link, pass, name: "张队长".into() });
        let (who, has_camera) = ("guest-01".into(), phase == ParticipantPhase::In);
        let note =
            ParticipantNote { who, guest, phase, has_camera, has_screen: false, is_silent: false };
        let seats = [(ParticipantId(9), note)].into();
        let notice = SeatsNotice::new(ConferenceId(7), &ParticipantNotes::new(), &seats);
        let heard = async { bench.meetings.hear_of_seats("R3".parse().unwrap(), notice) };
        assert_eq!(bench.rig.block_on(heard), Some(SeatsReceipt(true)));
    };
    tell(ParticipantPhase::Lobby);
    assert_eq!(column(&bench.shown()["lobby"], "site"), json!(["R3"]));
    bench.admit();
    tell(ParticipantPhase::In);
    bench.change(|view| {
        view.members
            .push(MemberView { muted: true, ..member("guest-01", "R3", MemberState::Joined) });
        view.missing.insert("R3".parse().unwrap());
    });
    let shown = bench.shown();
    assert_eq!(shown["cut_off"], json!(["三号库"]));
    let person = &shown["people"][1];
    assert_eq!([&person["name"], &person["is_cut_off"]], [&json!("张队长"), &json!(true)]);
    assert_eq!(person["is_muted"], false, "the order cannot have reached him");

    let sites = || bench.rig.block_on(bench.meetings.current(ConferenceId(7))).unwrap();
    bench.rig.until("R3 is told", || sites().record.sites.contains("R3"));
    assert_eq!(sites().record.verdicts[&pass].ruling, Ruling::Admitted);
    bench.rig.advance(Duration::from_secs(36));
    bench.rig.until("its seats are gone", || bench.shown()["people"][1]["has_picture"] == false);
}

#[test]
fn a_field_unit_whose_link_is_not_known_here_is_fetched_from_its_site_while_it_is_shown() {
    let bench = Bench::start();
    let unit = Picture { source: "field-01".parse().unwrap(), site: "R3".parse().unwrap() };
    let meeting = bench.rig.block_on(bench.meetings.current(ConferenceId(7))).unwrap();
    let shown = MeetingEvent::Shown { stamp: wall(), camera: Some(unit.clone()), told: 1 };
    let change = meeting.to_all(shown, &["巡堤一组"], &bench.rig.core.directory());
    bench.rig.block_on(bench.meetings.write(change)).unwrap();
    let is_fetched = || {
        lock(&bench.meetings.sources)
            .iter()
            .any(|one| one.id == unit.source && one.site == unit.site)
    };
    bench.rig.until("it is a source", is_fetched);
    bench.order(json!({ "order": "show" }));
    assert!(!is_fetched());
}
