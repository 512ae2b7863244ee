//! Reports, their alarm, their files and the first report.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use weir_model::directory::Level;

use super::{Bench, minutes_ago};
use crate::api::reports::PATH;
use crate::attachments::kept;
use crate::records::report::ReportRecord;

const PHOTO: &[u8] = b"\xFF\xD8\xFF\xE0 the dyke";
const VOICE: &[u8] = b"OggS it is muddy";

fn piping() -> Value {
    json!({
        "danger": "piping", "section": "东堤", "chainage": "１２＋３００", "remark": "冒浑水",
        "position": { "lat": 30.5, "lon": 114.3, "accuracy_m": 7.2 }, "photos": 2,
        "has_voice": true,
    })
}

#[test]
fn a_danger_raises_one_alarm_however_late_and_often_it_comes() {
    let bench = Bench::start();
    let (mobile, mut words) = (bench.mobile("R3"), piping());
    bench.pass(60);
    words["at_ms"] = minutes_ago(40).into();
    let receipt = mobile.report(1, &words).1;
    assert_eq!(receipt["chainage"], "K12+300");
    assert_eq!(mobile.report(1, &json!({ "danger": "crack" })), (200, receipt));
    assert_eq!(mobile.report(2, &json!({ "danger": "none" })).1["is_alarm_raised"], false);

    let [(id, alarm)] = &bench.alarms("dyke_danger")[..] else { panic!("not one alarm") };
    let raised = alarm.active().unwrap();
    assert_eq!((raised.cause.level, &raised.cause.home), (Some(Level::Red), &"R3".parse().ok()));
    let said = "巡堤一组 巡查报告：管涌，位于 东堤 K12+300（填报后 40 分钟才送达）；冒浑水";
    assert!(format!("{raised:?}").contains(said), "{raised:?}");
    let dangers = bench.read(&format!("{PATH}?dangers=true"))["reports"].take();
    assert_eq!((&dangers[0]["is_late"], &dangers[1]), (&json!(true), &Value::Null));

    assert_eq!((&dangers[0]["level"], &dangers[0]["acknowledged"]), (&json!("red"), &Value::Null));

    bench.acknowledge(*id);
    bench.rig.until("it is over", || bench.alarms("dyke_danger").is_empty());
    let seen = bench.read(&format!("{PATH}?dangers=true"));
    assert_eq!(seen["reports"][0]["acknowledged"]["who"], "dispatcher");
    assert_eq!(mobile.report(1, &words).0, 200);
    assert!(bench.alarms("dyke_danger").is_empty());
}

#[test]
fn a_danger_is_taken_however_it_was_typed_but_not_without_end() {
    let bench = Bench::start();
    let mobile = bench.mobile("HQ");
    let words = json!({
        "danger": "seepage", "chainage": "老闸往东", "remark": "水".repeat(900), "at_ms": 9e15,
        "position": { "lat": 114.3, "lon": 30.5 },
    });
    assert_eq!(mobile.report(0, &words).0, 200);
    let shown = bench.read(PATH)["reports"][0].take();
    assert_eq!((&shown["chainage"], &shown["position"]), (&json!("老闸往东"), &Value::Null));
    assert_eq!(shown["remark"].as_str().unwrap().chars().count(), 500);
    assert!(shown["made_ms"].as_u64() <= shown["received_ms"].as_u64());

    let all_clear = |nth| mobile.report(nth, &json!({ "danger": "none" })).0;
    assert!((1..30).all(|nth| all_clear(nth) == 200));
    assert_eq!([all_clear(30), all_clear(29)], [503, 200]);
    bench.pass(10);
    assert_eq!(all_clear(30), 200);
}

#[test]
fn a_link_that_ran_out_delivers_only_what_was_made_before() {
    let bench = Bench::start();
    let mut mobile = bench.mobile("HQ");
    bench.pass(13 * 60);
    let made = |ago| json!({ "danger": "leak", "at_ms": minutes_ago(ago) });
    assert_eq!([mobile.report(1, &made(30)).0, mobile.report(2, &made(90)).0], [401, 200]);
    assert_eq!(mobile.attach(2, "voice", VOICE), 204);
    mobile.token = mobile.token.chars().rev().collect();
    assert_eq!([mobile.report(3, &made(90)).0, mobile.attach(2, "photos/0", PHOTO)], [401, 401]);
    assert_eq!(bench.alarms("dyke_danger").len(), 1);
}

#[test]
fn files_follow_their_words_and_are_read_only_with_a_role_at_the_site() {
    let bench = Bench::start();
    let mobile = bench.mobile("HQ");
    assert_eq!(mobile.attach(1, "photos/0", PHOTO), 409);
    let path = format!("{PATH}/{}", mobile.report(1, &piping()).1["id"].as_str().unwrap());
    assert_eq!(bench.mobile("HQ").attach(1, "photos/0", PHOTO), 409, "another link's report");
    assert_eq!(mobile.attach(1, "photos/0", b"<svg/>"), 400);
    assert_eq!(mobile.attach(1, "photos/6", PHOTO), 400);
    assert_eq!(mobile.attach(1, "photos/0", &PHOTO.repeat(200_000)), 413);
    for (slot, file) in [("photos/1", PHOTO), ("voice", VOICE), ("voice", b"OggS another")] {
        assert_eq!(mobile.attach(1, slot, file), 204);
    }

    let shown = bench.read(&path);
    assert_eq!(shown["photos"], json!([format!("{path}/photos/1")]));
    assert_eq!((&shown["photos_awaited"], &shown["is_voice_awaited"]), (&json!(1), &json!(false)));
    let voice = shown["voice"].as_str().unwrap();
    assert_eq!(bench.read(voice), "OggS it is muddy");
    let other = bench.rig.person("r3.officer");
    assert_eq!(other.get(voice).unwrap_err().status, 404);
    assert_eq!(other.get(PATH).unwrap()["reports"], json!([]));

    let core = &bench.rig.core;
    let copied = bench.rig.block_on(kept(&core.records, &core.sites.own, 9)).unwrap();
    let copied: Vec<_> = copied.into_iter().map(|(_, file)| file).collect();
    assert_eq!(bench.rig.block_on(core.files.has(&core.sites.own, &copied)), Some(vec![true; 2]));
}

#[test]
fn the_first_report_has_what_is_known_and_nothing_else() {
    let bench = Bench::start();
    let mobile = bench.mobile("HQ");
    let level = |station, value| json!({ "station": station, "element": "level", "value": value });
    let readings = [level("near", 26.5), level("farther", 21.25)];
    let readings = json!({ "source": "typed", "readings": readings });
    bench.rig.person("hq.officer").post("/api/v1/readings", readings).unwrap();
    let draft = |nth| {
        let id = mobile.report(nth, &piping()).1["id"].as_str().unwrap().parse().unwrap();
        let record: ReportRecord = bench.rig.block_on(bench.patrols.records.get(id)).unwrap();
        let draft = bench.rig.block_on(bench.patrols.draft(id, &record, &record.words().unwrap()));
        assert_eq!(draft.rows[0].cells[1], "2 张尚未送达");
        (id, draft.head.into_iter().collect::<BTreeMap<_, _>>())
    };

    let (id, head) = draft(1);
    assert_eq!([&head["桩号"], &head["险情类别"], &head["出险原因"]], ["K12+300", "管涌", ""]);
    let water = &head["附近水情"];
    assert!(water.starts_with("龙口（直线距离 1.0 公里）"), "{water}");
    assert!(water.ends_with("水位 26.50 米，警戒水位 27.30 米"), "{water}");
    assert_eq!(mobile.attach(1, "photos/0", PHOTO), 204);
    for (format, start) in [("docx", "PK"), ("pdf", "%PDF")] {
        let file = bench.read(&format!("{PATH}/{id}/first-report?format={format}"));
        assert!(file.as_str().unwrap().starts_with(start));
    }
    bench.pass(4 * 60);
    assert_eq!(draft(2).1["附近水情"], "", "the readings are too old");
}
