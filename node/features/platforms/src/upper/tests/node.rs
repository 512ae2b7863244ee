//! An upper platform at the node's port, and people at the route.

use std::time::Duration;

use serde_json::{Value, json};
use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::AlarmCause;
use weir_gb28181::ptz::PtzCommand;
use weir_model::directory::Level;
use weir_model::text;

use super::peer::{SipPeer, between, proof};
use super::{Bench, DEVICE, OWN, PASSWORD, register, tower};
use crate::upper::alarms::LOST;
use crate::upper::api::PATH;

const CITY: &str = "34020000002000000099";
const TOWER: &str = "34020000001310000001";
const FAR: &str = "34020000001310000002";

fn offer(bench: &Bench, city: &SipPeer<'_>, channels: &[(&str, &str)]) {
    offer_with(bench, city, channels, "");
}

/// The site of `far` has no node, so nothing opens its address.
fn offer_with(bench: &Bench, city: &SipPeer<'_>, channels: &[(&str, &str)], entries: &str) {
    let channel = |(camera, id): &(&str, &str)| format!("{{ camera = '{camera}', id = '{id}' }}");
    let channels: Vec<String> = channels.iter().map(channel).collect();
    bench.rig.apply(&format!(
        "{entries}{}[[camera]]\nid = 'far'\nsite = 'R3'\nname = '远处'\n\
         url = 'rtsp://127.0.0.1/far'\n\
         [[gb_upper]]\nid = 'city'\nname = '市平台'\nsite = 'HQ'\naddress = '{}'\n\
         server_id = '{CITY}'\ncharset = 'utf-8'\nsteering = true\nalarms = true\nchannel = [{}]",
        tower(),
        city.address,
        channels.join(", ")
    ));
}

fn status(bench: &Bench) -> Value {
    bench.rig.person("admin").get(PATH).unwrap()["platforms"][0].take()
}

fn has_problem(bench: &Bench, words: &str) -> bool {
    status(bench)["problem"]["en"].as_str().is_some_and(|problem| problem.contains(words))
}

fn registered<'a>(bench: &'a Bench, channels: &[(&str, &str)]) -> SipPeer<'a> {
    let city = SipPeer::new(bench, CITY);
    offer(bench, &city, channels);
    city.accept(&["REGISTER sip:"]);
    bench.rig.until("it is registered", || status(bench)["state"] == "registered");
    city
}

#[test]
fn a_site_registers_with_its_password_says_why_it_is_refused_and_signs_off() {
    let bench = Bench::start();
    let city = SipPeer::new(&bench, CITY);
    offer(&bench, &city, &[("tower", TOWER)]);
    let first = city.expect(&[&format!("REGISTER sip:{CITY}@3402000000 "), "Expires: 3600"]);
    let challenge = "WWW-Authenticate: Digest realm=\"3402000000\", nonce=\"n1\"\r\n";
    city.answer(&first, "401 Unauthorized", challenge);
    let second = city.expect(&["Authorization:"]);
    let expected = proof(OWN, PASSWORD, "n1", &format!("sip:{CITY}@3402000000"));
    assert_eq!(between(&second, "response=\"", "\""), expected);
    city.answer(&second, "403 Forbidden", "");
    bench.rig.until("it says why", || has_problem(&bench, "refuses us with 403"));
    assert_eq!(status(&bench)["state"], "failed");

    bench.rig.advance(Duration::from_secs(5));
    let third = city.accept(&["REGISTER sip:"]);
    bench.rig.until("it is registered", || status(&bench)["state"] == "registered");
    assert_eq!(bench.rig.person("r3.officer").get(PATH).unwrap()["platforms"], json!([]));
    bench.rig.advance(Duration::from_secs(60));
    city.accept(&["<CmdType>Keepalive<"]);

    bench.rig.apply(&tower());
    let last = city.accept(&["REGISTER sip:", "Expires: 0"]);
    assert_eq!(between(&last, "Call-ID:", "\r"), between(&third, "Call-ID:", "\r"));
}

#[test]
fn a_platform_that_stays_lost_is_an_alarm_until_it_is_back_or_no_longer_listed() {
    for is_back in [true, false] {
        let bench = Bench::start();
        let (city, rig) = (SipPeer::new(&bench, CITY), &bench.rig);
        let policy = "[[escalation]]\nsite = 'HQ'\nfault_after_s = 3\n";
        offer_with(&bench, &city, &[], policy);
        city.answer(&city.expect(&["REGISTER sip:"]), "403 Forbidden", "");
        rig.until("it has failed", || status(&bench)["state"] == "failed");
        assert!(!rig.has_alarm(LOST), "it may still come back");
        rig.advance(Duration::from_secs(5));
        rig.until("it is told", || rig.has_alarm(LOST));
        if is_back {
            city.accept(&["REGISTER sip:"]);
            rig.until("it is registered", || status(&bench)["state"] == "registered");
        } else {
            rig.apply(&tower());
        }
        rig.advance(Duration::from_secs(1));
        rig.until("it is over", || !rig.has_alarm(LOST));
    }
}

#[test]
fn the_platform_learns_of_the_offered_cameras_and_their_alarms_and_of_no_others() {
    let bench = Bench::start();
    let (_device, city) = (register(&bench), registered(&bench, &[("far", FAR)]));
    assert_eq!(city.manscdp("MESSAGE", "Query", ["Catalog", OWN], ""), 200);
    city.accept(&["<SN>77<", "<SumNum>1<", FAR, "<Name>远处<", "<Address>三号库<", "<Status>OFF<"]);
    assert_eq!(city.manscdp("MESSAGE", "Query", ["DeviceStatus", DEVICE], ""), 404);
    assert_eq!(city.manscdp("SUBSCRIBE", "Query", ["Catalog", OWN], ""), 200);

    offer(&bench, &city, &[("tower", TOWER)]);
    city.accept(&["NOTIFY sip:", FAR, "<Event>DEL<"]);
    city.accept(&["NOTIFY sip:", TOWER, "<Event>ADD<", "<Status>ON<", "<PTZType>1<"]);

    let core = &bench.rig.core;
    for (camera, text) in [("far", text!("远处越界", "far")), ("tower", text!("塔下越界", "near"))]
    {
        let (key, cameras) = (camera.to_owned(), vec![camera.parse().unwrap()]);
        let cause =
            AlarmCause { key, cameras, level: Some(Level::Orange), ..AlarmCause::default() };
        let (id, alarm) =
            (Records::new_alarm_id(), NewAlarm { kind: "gb_alarm", text: text.into(), cause });
        assert!(bench.rig.block_on(core.records.raise_with(id, alarm, &core.directory())));
    }
    let first = city.accept(&["<CmdType>Alarm<"]);
    let fields = ["<DeviceID>", "<AlarmPriority>", "<AlarmDescription>"];
    assert_eq!(fields.map(|field| between(&first, field, "<")), [TOWER, "2", "塔下越界"]);
}

#[test]
fn a_camera_is_offered_as_online_only_while_it_answers_or_is_registered() {
    let bench = Bench::start();
    let camera = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("rtsp://{}/live", camera.local_addr().unwrap());
    let near = format!("[[camera]]\nid = 'near'\nsite = 'HQ'\nname = '近处'\nurl = '{url}'\n");
    let city = SipPeer::new(&bench, CITY);
    offer_with(&bench, &city, &[("tower", TOWER), ("near", FAR)], &near);
    city.accept(&["REGISTER sip:"]);
    bench.rig.until("it is registered", || status(&bench)["state"] == "registered");
    let comes_to_be = |channel, wanted| {
        bench.rig.until(wanted, || {
            bench.platforms.live.get(&bench.platforms.sites.own, channel).is_some()
                == (wanted == "off")
        });
        bench.rig.advance(Duration::from_secs(2));
    };
    comes_to_be("camera-offline/tower", "off");
    assert_eq!(city.manscdp("MESSAGE", "Query", ["DeviceStatus", TOWER], ""), 200);
    city.accept(&[TOWER, "<Online>OFFLINE<"]);
    assert_eq!(city.manscdp("MESSAGE", "Query", ["DeviceStatus", FAR], ""), 200);
    city.accept(&[FAR, "<Online>ONLINE<"]);
    assert_eq!(city.manscdp("SUBSCRIBE", "Query", ["Catalog", OWN], ""), 200);

    let _device = register(&bench);
    comes_to_be("camera-offline/tower", "on");
    city.accept(&["NOTIFY sip:", TOWER, "<Event>ON<"]);
    drop(camera);
    bench.rig.advance(Duration::from_secs(15));
    comes_to_be("camera-offline/near", "off");
    city.accept(&["NOTIFY sip:", FAR, "<Event>OFF<"]);
}

#[test]
fn a_refused_picture_is_explained_to_the_administrator() {
    let bench = Bench::start();
    let _device = register(&bench);
    let city = registered(&bench, &[("tower", TOWER), ("far", FAR)]);
    for (channel, host, code, words) in [
        (DEVICE, "127.0.0.1", "404", "not offered"),
        (FAR, "127.0.0.1", "480", "site cannot be reached"),
        (TOWER, "127.0.0.2", "403", "media_hosts"),
    ] {
        assert_eq!(&city.invite(channel, host, "video 30000 RTP/AVP 96")[8..11], code);
        assert!(has_problem(&bench, words), "{}", status(&bench));
    }
}

#[test]
fn a_movement_lasts_until_its_stop_and_gives_way_to_an_officer() {
    let bench = Bench::start();
    let city = registered(&bench, &[("tower", TOWER)]);
    let steer = |code: &str| {
        let command = format!("<PTZCmd>{code}</PTZCmd>");
        city.manscdp("MESSAGE", "Control", ["DeviceControl", TOWER], &command)
    };
    let told = || bench.heads.0.lock().unwrap().clone();
    let until_told = |command| bench.rig.until("it is told", || told().last() == Some(&command));
    let left = PtzCommand::Move { pan: -255, tilt: 0, zoom: 0 };

    assert_eq!(steer("A50F0102FF0000B6"), 200);
    // Steering repeats a movement to the camera once it has been renewed for a second.
    bench.rig.until("it goes on", || told().len() > 1);
    assert_eq!(told()[..2], [left, left]);
    assert_eq!(steer("A50F0100000000B5"), 200);
    until_told(PtzCommand::STOP);
    assert_eq!(city.manscdp("MESSAGE", "Query", ["PresetQuery", TOWER], ""), 200);
    city.accept(&["<PresetID>7<", "<PresetName>坝顶<"]);
    assert_eq!(steer("A50F01820007003E"), 200);
    until_told(PtzCommand::GoToPreset(7));

    let (officer, order) = (bench.rig.person("hq.officer"), json!({ "action": "stop" }));
    officer.post("/api/v1/cameras/tower/steering", json!({ "action": "move", "tilt": 9 })).unwrap();
    officer.post("/api/v1/cameras/tower/steering", order).unwrap();
    let before = told().len();
    assert_eq!(steer("A50F0102FF0000B6"), 200);
    bench.rig.until("it is refused", || has_problem(&bench, "梁坤"));
    assert!(!told()[before..].contains(&left));
}
