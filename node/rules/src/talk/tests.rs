//! Which groups there are while talk calls are open, and which calls are refused.

use weir_model::directory::{Directory, read};
use weir_model::id::{NodeId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState, Switch};

use super::*;

const DIRECTORY: &str = r#"
    site = [
        { id = "HQ", name_zh = "总部", prefix = "1", class = "headquarters", nodes = ["hq1"] },
        { id = "R3", name_zh = "青峰", prefix = "5", class = "reservoir", nodes = ["r3"] },
    ]
    extension = [
        { number = "1101", site = "HQ", kind = "desk_phone" },
        { number = "1190", site = "HQ", kind = "gateway" },
        { number = "5101", site = "R3", kind = "desk_phone" },
        { number = "5190", site = "R3", kind = "gateway" },
        { number = "5191", site = "R3", kind = "gateway" },
    ]
    radio = [
        { number = "1190" },
        { number = "5190", channel = "V3" },
        { number = "5191", channel = "V3" },
    ]
    talk_group = [
        { number = "1700", sites = ["HQ"], members = ["1101", "1190", "5190"] },
        { number = "5700", sites = ["R3"], members = ["5101"] },
    ]
"#;

fn site(id: &str) -> SiteId {
    id.parse().unwrap()
}

fn entry(event: TalkCallEvent, texts: &[&str]) -> RecordEntry<TalkCallEvent> {
    let texts = texts.iter().map(ToString::to_string).collect();
    RecordEntry { node: NodeId(1), site: site("HQ"), at: WallMs(1), who: None, event, texts }
}

fn opened(kind: TalkCallKind, group: &str, members: &[&str]) -> TalkCall {
    let (group, sites, mut call) = (group.into(), vec![site("HQ")], TalkCall::default());
    let event = TalkCallEvent::Opened { kind, group, sites, until: WallMs(100) };
    call.fold(entry(event, &[&[""], members].concat()));
    call
}

fn during(calls: Vec<TalkCall>) -> (Directory, TalkGroups) {
    let directory = read(DIRECTORY).unwrap();
    let calls = (1..).map(|nth| RecordId([nth; 16])).zip(calls).collect();
    let groups = TalkGroups::new(&directory, calls, WallMs(2));
    (directory, groups)
}

fn called(groups: &TalkGroups, at: &str) -> Vec<String> {
    groups.called_at(&site(at)).cloned().collect()
}

#[test]
fn each_site_rings_its_own_members_and_the_opener_rings_outside() {
    let mut call = opened(TalkCallKind::GroupCall, "1700", &[]);
    let (on, off) = (Switch::default().set(true), Switch::default().set(false));
    call.fold(entry(TalkCallEvent::Member { is_in: on }, &["13900000000"]));
    call.fold(entry(TalkCallEvent::Member { is_in: off }, &["1190"]));
    let (_, groups) = during(vec![call]);
    assert_eq!(called(&groups, "HQ"), ["1101", "13900000000"]);
    assert_eq!(called(&groups, "R3"), ["5190"]);
    assert!(groups.is_removed("1190", "1700"));
}

#[test]
fn an_all_call_reaches_only_the_sites_that_its_caller_commands() {
    let (_, groups) = during(vec![opened(TalkCallKind::AllCall, "*44000001", &[])]);
    assert_eq!(called(&groups, "HQ"), ["1101", "1190"]);
    assert!(called(&groups, "R3").is_empty());
}

#[test]
fn a_bridged_group_is_replaced_by_its_bridge_and_nobody_of_it_is_rung() {
    let (_, groups) = during(vec![opened(TalkCallKind::Bridge, "*44000001", &["5700", "1190"])]);
    assert_eq!([groups.effective("5700"), groups.effective("1700")], ["*44000001", "1700"]);
    assert_eq!((called(&groups, "HQ"), called(&groups, "R3")), (vec!["1190".into()], vec![]));
}

#[test]
fn nobody_is_joined_twice() {
    let (directory, groups) =
        during(vec![opened(TalkCallKind::Bridge, "*44000001", &["5101", "5191"])]);
    let judge = |named: [&str; 2]| {
        let named = named.map(String::from).into();
        groups.judge_joining(&directory, "*44000002", TalkCallKind::Bridge, &named)
    };
    assert!(matches!(judge(["5191", "1190"]), Err(BridgeRefusal::Bridged { .. })));
    assert!(matches!(judge(["1700", "5191"]), Err(BridgeRefusal::SameChannel(..))));
    assert_eq!(judge(["1190", "5190"]), Err(BridgeRefusal::Joined("1700".into())));
    assert_eq!(judge(["1101", "5190"]), Ok(()), "a telephone is in a group only when called");
}

#[test]
fn who_has_answered_a_roll_call_stays_present_and_a_silent_site_is_not_reached() {
    let mut call = opened(TalkCallKind::RollCall, "1700", &[]);
    for attendance in [TalkAttendance::Present, TalkAttendance::Silent] {
        call.fold(entry(TalkCallEvent::Answered { attendance }, &["1101"]));
    }
    let of = |member, now| call.attendance(member, WallMs(now)).0;
    assert_eq!(of("1101", 200), TalkAttendance::Present);
    assert_eq!(
        [of("5190", 2), of("5190", 9_000)],
        [TalkAttendance::Waiting, TalkAttendance::NotReached]
    );
}

#[test]
fn a_closed_roll_call_waits_for_the_last_reports() {
    let mut call = opened(TalkCallKind::RollCall, "1700", &[]);
    call.fold(entry(TalkCallEvent::Closed, &[]));
    assert_eq!(
        [2, 9_000].map(|now| call.attendance("5190", WallMs(now)).0),
        [TalkAttendance::Waiting, TalkAttendance::NotReached]
    );
}
