//! What an administrator edits in forms and exported files becomes the same records.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use super::{DEMO, id, shown};
use crate::directory::{
    Contact, Denied, Directory, EntryEdit, EntryKey, FaultCode, OnConflict, Origin, read,
    read_export,
};

/// Every section, with keys that the demo does not have.
const MORE: &str = include_str!("every_section.toml");

fn whole() -> Directory {
    let wanted = read(&format!("{DEMO}\n{MORE}")).unwrap_or_else(|all| panic!("{}", shown(&all)));
    let empty = Directory::default();
    empty.apply(&empty.diff(&wanted)).unwrap()
}

/// The entry with these keys set anew.
fn edited(directory: &Directory, (section, name): (&str, &str), keys: Value) -> EntryEdit {
    let key = EntryKey::new(section, name);
    let before = directory.entry(&key);
    let mut after = before.clone().unwrap_or_default();
    after.extend(keys.as_object().unwrap().clone());
    EntryEdit { key, before, after: Some(after) }
}

fn removed(directory: &Directory, section: &str, name: &str) -> EntryEdit {
    let key = EntryKey::new(section, name);
    EntryEdit { before: directory.entry(&key), key, after: None }
}

fn after(directory: &Directory, edits: &[EntryEdit]) -> Directory {
    let draft = directory.draft(edits);
    assert_eq!(draft.problems, []);
    directory.apply(&draft.changes).unwrap()
}

fn problems(directory: &Directory, edits: &[EntryEdit]) -> Vec<(String, String, FaultCode)> {
    let all = directory.draft(edits).problems.into_iter();
    all.map(|one| (one.key.id, one.path, one.fault.code)).collect()
}

#[test]
fn an_exported_file_reads_as_the_same_directory_and_names_its_version() {
    let directory = whole();
    let text = directory.export("c1");
    let (again, origin) = read_export(&text).unwrap_or_else(|all| panic!("{}", shown(&all)));
    assert_eq!(directory.diff(&again), []);
    assert_eq!(origin, Some(Origin { cluster: Some("c1".into()), version: 1 }));
    assert_eq!(read_export(DEMO).unwrap().1, None);
    assert!(
        text.contains("[[trunk]]\nnumber = \"1291\"\nname = \"电信\"\nsite = \"HQ\"\n"),
        "{text}"
    );
    assert_eq!(text.matches("[[resource]]").count(), 1);
}

#[test]
fn every_entry_that_is_saved_as_it_is_changes_nothing() {
    let directory = whole();
    for key in directory.entry_keys() {
        let edit = edited(&directory, (&key.section, &key.id), json!({}));
        let draft = directory.draft(&[edit]);
        assert_eq!((draft.changes, draft.problems), (vec![], vec![]), "{key:?}");
    }
}

#[test]
fn a_person_is_called_at_further_numbers_but_not_through_a_switchboard() {
    let directory = whole();
    let numbers = directory.callable(&directory.people["jiang.mancang2"]);
    let phones = ["19900000925", "19900000926", "08715550127"];
    assert_eq!(numbers, phones.map(|number| Contact::Phone(number.into())));
    let offices = directory.details(&id("jiang.mancang2")).offices;
    assert_eq!(offices, ["08715550106x8012", "08715550127"]);
}

#[test]
fn a_problem_names_its_entry_and_key() {
    let directory = whole();
    let person = ("person", "jiang.mancang2");
    let numbers = json!({ "contacts": { "offices": ["5550127", "ask him"] } });
    assert_eq!(
        problems(&directory, &[edited(&directory, person, numbers)]),
        [("jiang.mancang2".into(), "contacts.offices.1".into(), FaultCode::BadValue)]
    );
    assert_eq!(
        problems(&directory, &[edited(&directory, ("queue", "1650"), json!({ "ring_s": "long" }))]),
        [("1650".into(), "ring_s".into(), FaultCode::WrongType)]
    );
    // Others that name what is removed are named themselves, though nobody edited them.
    let broken = problems(&directory, &[removed(&directory, "calendar", "office")]);
    assert!(broken.iter().any(|(id, path, _)| id == "1650" && path == "calendar"), "{broken:?}");
    let twice = EntryEdit { before: None, ..edited(&directory, person, json!({ "name": "乙" })) };
    assert_eq!(problems(&directory, &[twice])[0].2, FaultCode::Duplicate);
}

#[test]
fn an_entry_that_was_changed_meanwhile_is_not_overwritten() {
    let (first, person) = (whole(), ("person", "jiang.mancang2"));
    let mine = edited(&first, person, json!({ "unit": "中湾村" }));
    let second = after(&first, &[edited(&first, person, json!({ "note": "休假" }))]);
    assert_eq!(problems(&second, std::slice::from_ref(&mine))[0].2, FaultCode::Conflict);
    // Sent twice, it is done once.
    let third = after(&first, std::slice::from_ref(&mine));
    assert_eq!(after(&third, std::slice::from_ref(&mine)).version, third.version);
    assert_eq!(after(&third, &[mine.reversed()]).diff(&first), []);
}

#[test]
fn an_older_file_brings_what_was_edited_in_it_and_no_more() {
    let (base, person) = (whole(), ("person", "jiang.mancang2"));
    let now = after(
        &base,
        &[
            edited(&base, person, json!({ "unit": "甲" })),
            edited(&base, ("queue", "1650"), json!({ "ring_s": 20 })),
            edited(&base, ("person", "new.one"), json!({ "id": "new.one", "name": "新人" })),
        ],
    );
    let file = after(
        &base,
        &[edited(&base, person, json!({ "unit": "乙" })), removed(&base, "supervision", "chiefs")],
    );
    for (choice, unit) in [(OnConflict::KeepCluster, "甲"), (OnConflict::TakeFile, "乙")] {
        let merged = now.merge(&base, &file, choice);
        let [conflict] = &merged.conflicts[..] else { panic!("{:?}", merged.conflicts) };
        assert_eq!(conflict.changed_keys(), ["unit"].into());
        assert_eq!(merged.wanted.details(&id(person.1)).unit, unit);
        assert!(merged.wanted.people.contains_key("new.one"));
        assert_eq!(merged.wanted.entry(&EntryKey::new("queue", "1650")).unwrap()["ring_s"], 20);
        assert_eq!(merged.wanted.entry(&EntryKey::new("supervision", "chiefs")), None);
    }
}

#[test]
fn a_draft_says_who_joins_a_list_and_which_plans_call_it() {
    let directory = whole();
    let members = json!({ "members": [{ "person": "jiang.mancang2" }, { "person": "an.quan" }] });
    let affected = directory.affected(&[edited(&directory, ("roster", "heads"), members)]);
    assert_eq!(affected.people, [id("an.quan")].into());
    assert_eq!(affected.plans, [id("P-all")].into());
}

#[test]
fn system_and_security_are_kept_apart_and_an_auditor_changes_nothing() {
    let directory = whole();
    let may = |who: &str, entry, keys| -> Result<(), Denied> {
        let draft = directory.draft(&[edited(&directory, entry, keys)]);
        assert_eq!((draft.problems, draft.changes.is_empty()), (vec![], false));
        directory.may_change(&id(who), &draft.changes)
    };
    let role = json!({ "roles": [{ "role": "dispatcher", "sites": "all" }] });
    let person = ("person", "jiang.mancang2");
    let new_plan = |role: &str| {
        let step = json!([{ "id": "wait", "kind": "delay", "s": 5 }]);
        json!({
            "id": "new", "name_zh": "新", "name_en": "New", "level": "blue",
            "authority": [role], "step": step,
        })
    };
    let table = [
        (person, json!({ "unit": "甲" }), [true, false]),
        (person, role.clone(), [false, true]),
        (("person", "an.quan"), role, [false, false]),
        (("plan", "P-all"), json!({ "two_person": false }), [false, true]),
        (("plan", "P-all"), json!({ "name_en": "Other" }), [true, false]),
        (("recording", "HQ"), json!({ "keep_days": 30 }), [false, true]),
        (("recording", "HQ"), json!({ "listeners": ["security_admin"] }), [false, false]),
        (("plan", "new"), new_plan("commander"), [true, false]),
        (("plan", "new"), new_plan("dispatcher"), [false, false]),
    ];
    for (entry, keys, allowed) in table {
        let got = ["xi.tong", "an.quan"].map(|who| may(who, entry, keys.clone()).is_ok());
        assert_eq!(got, allowed, "{entry:?} {keys}");
        assert!(may("shen.ji", entry, keys.clone()).is_err());
        assert_eq!(may("lin.guodong", entry, keys), Ok(()));
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64, rng_seed: RngSeed::Fixed(23), ..ProptestConfig::default()
    })]

    #[test]
    fn any_text_in_a_form_stays_text(text in "(?s).{1,20}", key in "(?s).{0,6}") {
        let directory = Directory::default();
        let keys = json!({ "id": "a", "name": "甲", "note": text });
        let draft = directory.draft(&[edited(&directory, ("person", "a"), keys)]);
        prop_assert_eq!(&draft.edits[0].after.as_ref().unwrap()["note"], &json!(text));
        let odd = json!({ "id": "a", "name": "甲", format!("{key}?"): [null, { text: 1.5 }] });
        let draft = directory.draft(&[edited(&directory, ("person", "a"), odd)]);
        prop_assert_eq!(draft.problems[0].fault.code, FaultCode::UnknownKey);
    }
}
