//! Edits that a file may make with a warning, and that a form refuses or names first.

use crate::directory::{Caution, Directory, read};
use crate::id::WallMs;

/// 2026-07-19 20:00 in Beijing.
const NOW: WallMs = WallMs(1_784_462_400_000);

fn directory(more: &str) -> Directory {
    let site = |(id, prefix): (&str, u8)| {
        format!(
            "[[site]]\nid = '{id}'\nname_zh = '站'\nprefix = '{prefix}'\n\
             class = 'reservoir'\nnodes = []\n\
             [[zone]]\nid = '{prefix}401'\nsite = '{id}'\nname_zh = '坝'\nname_en = 'Dam'\n\
             speakers = [{{ id = 's{prefix}', extension = '{prefix}411' }}]\n"
        )
    };
    let person = |id| format!("[[person]]\nid = '{id}'\nname = '甲'\n");
    let (sites, people) = ([("A", 5), ("B", 6)].map(site), ["an", "bo", "cao"].map(person));
    let text = format!("{}{}{more}", sites.concat(), people.concat());
    read(&text).unwrap_or_else(|all| panic!("{}", super::shown(&all)))
}

/// What a file is warned of, and whether a form takes the same edit.
fn edit(before: &str, after: &str) -> (String, bool) {
    let (before, after) = (directory(before), directory(after));
    let changes = before.diff(&after);
    assert!(before.apply(&changes).is_ok() && before.objections(&changes).is_empty());
    let merged = before.draft_of(&after);
    assert_eq!(merged.problems, []);
    let said = before.cautions(&changes, Some(NOW)).iter().map(Caution::to_string).collect();
    (said, before.draft(&merged.edits).problems.is_empty())
}

#[test]
fn an_id_that_differs_only_in_capitals_is_named() {
    let twin = "[[person]]\nid = 'An'\nname = '乙'\n";
    let (said, is_taken) = edit("", twin);
    assert!(said.contains("An: it differs from an only in capitals") && !is_taken, "{said}");
    assert!(edit(twin, &twin.replace('乙', "丙")).1, "two that exist can be edited");
    assert_eq!(
        edit(twin, &format!("{twin}[[person]]\nid = 'du'\nname = '丁'")),
        (String::new(), true)
    );
}

#[test]
fn signing_in_finds_a_person_whatever_the_capitals_unless_two_would_fit() {
    let found =
        |more, typed: &str| directory(more).person_typed(typed.parse().unwrap()).to_string();
    assert_eq!(found("", "CAO"), "cao");
    let twin = "[[person]]\nid = 'Cao'\nname = '乙'\n";
    assert_eq!(["cao", "Cao", "CAO"].map(|typed| found(twin, typed)), ["cao", "Cao", "CAO"]);
}

#[test]
fn a_zone_that_a_plan_reaches_only_from_one_site_is_named() {
    let plan = |zones: &str| {
        format!(
            "[[plan]]\nid = 'P'\nname_zh = '泄洪'\nname_en = 'Release'\n\
             level = 'blue'\nauthority = ['commander']\n\
             [[plan.step]]\nid = 'page'\nkind = 'pa.play'\nzones = [{zones}]\ntext = '请撤离'\n"
        )
    };
    assert_eq!(edit("", &plan("'$SITE401'")), (String::new(), true));
    let (said, is_taken) = edit("", &plan("'6401'"));
    assert!(said.contains("zone 6401 is at site B") && is_taken, "{said}");
    let (said, is_taken) = edit("", &plan("'5401', '6401'"));
    assert!(said.contains("zone 6401 is at site B") && !is_taken, "{said}");
}

#[test]
fn a_new_team_that_moves_shifts_is_named_first() {
    let schedule = |day: u8, teams: &[&str]| {
        let teams: Vec<_> = teams.iter().map(|one| format!("{{ officers = ['{one}'] }}")).collect();
        format!(
            "[[duty]]\nsite = 'A'\nfirst_day = '2026-07-{day}'\nteams = [{}]\n",
            teams.join(", ")
        )
    };
    let before = schedule(16, &["an", "bo"]);
    let (said, is_taken) = edit(&before, &schedule(16, &["an", "bo", "cao"]));
    assert!(said.contains("in the running shift an will be on duty in place of bo"), "{said}");
    assert!(said.contains("stand-in") && is_taken);
    let (said, _) = edit(&before, &schedule(18, &["an", "bo", "cao"]));
    assert!(said.contains("in the shift in 12 h cao will be on duty in place of an"), "{said}");
    let next_season = |teams| schedule(16, teams).replace("2026-07", "2027-05");
    let (said, _) = edit(&next_season(&["an", "bo"]), &next_season(&["an", "bo", "cao"]));
    assert!(said.contains("cao will be on duty in place of an"), "{said}");
    assert_eq!(edit(&before, &format!("{before}alarm_after_s = 90")), (String::new(), true));
}

#[test]
fn a_second_shift_a_day_that_the_table_leaves_empty_is_named() {
    let schedule = |starts: &str| {
        let shifts =
            [20, 21, 22].map(|day| format!("{{ day = '2026-07-{day}', officers = ['an'] }}"));
        format!("[[duty]]\nsite = 'A'\nstarts = [{starts}]\nshifts = [{}]\n", shifts.join(", "))
    };
    let (said, _) = edit(&schedule("'08:00'"), &schedule("'08:00', '20:00'"));
    assert!(said.contains("3 shifts have nobody on duty; import the duty table again"), "{said}");
    let (said, _) = edit(&schedule("'08:00'"), &schedule("'07:30'"));
    assert!(said.contains("the hours of the shift in 12 h change"), "{said}");
    assert!(!said.contains("first_day"), "{said}");
}

#[test]
fn a_line_without_a_server_is_named_once() {
    let bare = "[[trunk]]\nnumber = '5290'\nsite = 'A'\n";
    let served = format!("{bare}servers = ['ims.example.cn']");
    for before in ["", served.as_str()] {
        assert!(edit(before, bare).0.contains("5290: the line has no server"));
    }
    assert_eq!(edit("", &served).0, "");
    assert_eq!(edit(bare, &format!("{bare}cost = 2")).0, "");
}
