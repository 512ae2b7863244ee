//! Who is on duty when, and who is called first.

use super::{DEMO, id, shown};
use crate::directory::{Directory, DutySchedule, EntryEdit, EntryKey, RosterName, read};
use crate::id::{PersonId, WallMs};

/// 2026-05-01 08:00 in China.
const FIRST_MS: u64 = 1_777_593_600_000;
const HOUR_MS: u64 = 3_600_000;
const SCHEDULE: &str = r#"
[[person]]
id = "a"
name = "甲"
[[person]]
id = "b"
name = "乙"
[[person]]
id = "c"
name = "丙"

[[duty]]
site = "R3"
first_day = "2026年5月1日"
starts = ["２０：００", "8:00"]
teams = [
    { leader = "c", officers = ["a"], substitutes = ["b"] },
    { officers = ["b"] },
    { officers = ["c"] },
]
roll_calls = ["22:00"]
roll_call_sites = ["R3"]
"#;

fn scheduled() -> Directory {
    read(&format!("{DEMO}{SCHEDULE}")).unwrap_or_else(|mistakes| panic!("{}", shown(&mistakes)))
}

fn ids<'a>(people: impl IntoIterator<Item = &'a PersonId>) -> String {
    people.into_iter().map(PersonId::as_str).collect::<Vec<_>>().join(" ")
}

#[test]
fn teams_take_turns_and_a_shift_ends_on_the_minute() {
    let schedule = scheduled().duty_schedule(&id("R3")).unwrap();
    let at = |ms: u64| schedule.shift_at(WallMs(ms));
    let officers = |ms| ids(&at(ms).team.officers);
    assert_eq!(officers(FIRST_MS - 1), "");
    assert_eq!([FIRST_MS, FIRST_MS + 12 * HOUR_MS - 1].map(officers), ["a", "a"]);
    assert_eq!([12, 20, 24, 36].map(|h| officers(FIRST_MS + h * HOUR_MS)), ["b", "b", "c", "a"]);
    let night = at(FIRST_MS + 19 * HOUR_MS);
    assert_eq!([night.starts.0, night.ends.0], [12, 24].map(|h| FIRST_MS + h * HOUR_MS));
    let due = schedule.last_roll_call(WallMs(FIRST_MS + 30 * HOUR_MS));
    assert_eq!(due, Some(WallMs(FIRST_MS + 14 * HOUR_MS)));
    assert!(at(u64::MAX).starts <= at(u64::MAX).ends && at(0).starts == WallMs(0));
}

#[test]
fn the_shift_is_called_before_the_other_duty_people() {
    let (directory, site) = (scheduled(), id("R3"));
    let team = directory.duty_schedule(&site).unwrap().shift_at(WallMs(FIRST_MS)).team;
    let usual = directory.members(&RosterName::SiteDuty, &site);
    let others = ids(usual.iter().map(|member| &member.person));
    let members = directory.members_in_shift(&RosterName::SiteDuty, &site, &team);
    assert_eq!(ids(members.iter().map(|member| &member.person)), format!("a c {others}"));
    assert_eq!(ids(&members[0].substitutes), format!("b c {others}"));
    let nobody = Default::default();
    assert_eq!(directory.members_in_shift(&RosterName::SiteDuty, &site, &nobody), usual);
}

#[test]
fn a_schedule_with_mistakes_names_them() {
    let wrong = [
        ("\"8:00\"", "\"8 o'clock\"", "not a time of day"),
        ("\"8:00\"", "\"20:00\"", "20:00 is named twice"),
        ("2026年5月1日", "1.5.2026", "not a date"),
        ("substitutes = [\"b\"]", "substitutes = [\"a\"]", "a is named twice"),
        ("{ officers = [\"c\"] }", "{ officers = [\"nobody.here\"] }", "nobody.here"),
    ];
    for (right, wrong, said) in wrong {
        let mistakes = read(&format!("{DEMO}{}", SCHEDULE.replace(right, wrong))).unwrap_err();
        assert!(shown(&mistakes).contains(said), "{}", shown(&mistakes));
    }
}

const DATED: &str = r#"shifts = [
    { day = "2026年4月30日", officers = ["d"] },
    { day = "2026-05-01", leader = "c", officers = ["d", "a"] },
    { day = "2026-05-01", shift = 2, officers = ["a"], substitutes = ["b"] },
    { day = "2026/5/3", officers = ["d"] },
]
[[person]]
id = "d"
name = "丁"
"#;

#[test]
fn dated_shifts_read_as_they_were_stored() {
    let stored = serde_json::json!({ "shifts": {
        "people": ["a", "b", "c", "d"],
        "runs": [["2026年4月30日", "1::3:;1:2:3 0:,2::0:1"], ["2026/5/3", "1::3:"]],
    } });
    let directory = read(&format!("{DEMO}{SCHEDULE}{DATED}")).unwrap();
    let schedule = directory.duty_schedule(&id("R3")).unwrap();
    assert_eq!(serde_json::json!(schedule)["shifts"], stored["shifts"]);
    assert_eq!(ids(&schedule.shift_at(WallMs(FIRST_MS + 48 * HOUR_MS)).team.officers), "d");
    for wrong in ["1::4:", "1::3", "", "256::3:"] {
        let damaged = stored.to_string().replace("1::3:", wrong);
        assert!(serde_json::from_str::<DutySchedule>(&damaged).is_err(), "{wrong}");
    }
}

#[test]
fn a_person_with_dated_shifts_is_removed_and_the_coming_ones_are_named() {
    let before = read(&format!("{DEMO}{SCHEDULE}{DATED}")).unwrap();
    let key = EntryKey::new("person", "d");
    let draft = before.draft(&[EntryEdit { before: before.entry(&key), key, after: None }]);
    assert_eq!(draft.problems, []);
    let cautions = |ms| before.cautions(&draft.changes, Some(WallMs(ms)));
    let said = cautions(FIRST_MS)[0].to_string();
    assert!(said.contains("vacant on 2026-05-01, 2026/5/3;"), "{said}");
    assert_eq!(cautions(FIRST_MS + 60 * HOUR_MS), []);
    let after = before.apply(&draft.changes).unwrap();
    let back = after.cautions(&after.diff(&before), Some(WallMs(FIRST_MS)));
    assert!(back[0].to_string().contains("account of a removed person"));
    let schedule = after.duty_schedule(&id("R3")).unwrap();
    assert_eq!(ids(schedule.shift_at(WallMs(FIRST_MS)).team.everybody()), "a c");
}
