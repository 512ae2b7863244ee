//! Which listings are the same person, and who of them is in the directory already. An import adds
//! and updates; it removes nobody, and an empty cell takes nothing away.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use weir_model::directory::{Directory, EntryEdit, EntryKey, Person};
use weir_model::sheet::Sheet;

use crate::listing::{Listing, extend_new, label, listings};
use crate::name;
use crate::number::{Kind, read_numbers};
use crate::report::{Answers, Offer, Question, Remark, Report, Skipped, say};

const NAMESAKES_OFFERED_MAX: usize = 100;
const SKIP: Offer<'_> = ("skip", "不导入", "Leave it out");
const SAME_PERSON: Offer<'_> = ("same", "同一个人", "The same person");
const OTHER_PERSON: Offer<'_> = ("other", "另一个人", "Another person");

/// What a file would bring.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub struct Import {
    pub people: Vec<Listing>,
    pub questions: Vec<Question>,
    pub remarks: Vec<Remark>,
    pub skipped: Vec<Skipped>,
    /// For those who are new, or differ from the directory.
    pub edits: Vec<EntryEdit>,
}

pub fn import(sheets: &[Sheet], answers: &Answers, directory: &Directory) -> Import {
    let mut report = Report::new(answers);
    let rows = sheets.iter().flat_map(|sheet| listings(sheet, &mut report)).collect();
    let mut people = merged(rows, &mut report);
    let known = directory.people.values().map(|person| listing_of(directory, person));
    let known: BTreeMap<_, _> = known.map(|one| (one.id.clone(), one)).collect();
    check_ids(&mut people, &known, &mut report);
    identify(&mut people, &known, &mut report);
    people.retain_mut(|one| settle_room(one, known.get(&one.id), &mut report));
    give_ids(&mut people, &known, directory);
    settle_shared_mobiles(&mut people, &known, &mut report);
    let edits = people.iter().filter_map(|one| edit(one, known.get(&one.id), directory)).collect();
    let Report { questions, remarks, skipped, .. } = report;
    Import { people, questions, remarks, skipped, edits }
}

/// A person as a telephone book has them.
pub(crate) fn listing_of(directory: &Directory, person: &Person) -> Listing {
    let details = directory.details(&person.id);
    Listing {
        id: person.id.to_string(),
        name: person.name.clone(),
        unit: details.unit,
        duties: details.duties,
        mobiles: person.contacts.mobile.iter().cloned().chain(details.other_mobiles).collect(),
        offices: details.offices,
        note: details.note,
        room: details.room,
        ..Listing::default()
    }
}

/// The directory may have `+86` before a number; a listing never has.
fn dialled(numbers: &[String]) -> Vec<String> {
    let one = |number: &String| {
        let read = read_numbers(number, Kind::Office);
        read.mobiles.into_iter().chain(read.offices).next().unwrap_or_else(|| number.clone())
    };
    numbers.iter().map(one).collect()
}

/// With its numbers as a row of a book has them.
fn as_dialled(known: &Listing) -> Listing {
    Listing { mobiles: dialled(&known.mobiles), offices: dialled(&known.offices), ..known.clone() }
}

/// Mobiles tell people apart; an office number does where one of the two has no mobile. Numbers
/// are compared as they are, since each namesake is held against every other.
fn share_a_number(one: &Listing, two: &Listing) -> bool {
    let share = |one: &[String], two: &[String]| one.iter().any(|number| two.contains(number));
    match one.mobiles.is_empty() || two.mobiles.is_empty() {
        true => share(&one.offices, &two.offices),
        false => share(&one.mobiles, &two.mobiles),
    }
}

fn has_no_number(listing: &Listing) -> bool {
    listing.mobiles.is_empty() && listing.offices.is_empty()
}

/// Rows of one person become one listing.
fn merged(rows: Vec<Listing>, report: &mut Report<'_>) -> Vec<Listing> {
    let mut people: Vec<Listing> = Vec::new();
    let mut by_name: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for row in rows {
        let namesakes = by_name.entry(row.name.clone()).or_default();
        let others = || namesakes.iter().copied().filter(|at| people[*at].id == row.id);
        let is_same = |first: &Listing| {
            !row.id.is_empty()
                || share_a_number(first, &row)
                || (first.unit == row.unit && (has_no_number(first) || has_no_number(&row)))
        };
        let same = others().find(|at| is_same(&people[*at])).or_else(|| {
            let colleague = others().find(|at| people[*at].unit == row.unit)?;
            let (name, first) = (&row.name, &people[colleague].place);
            let text = say(
                format!("{name}与 {first} 同名同单位，号码不同。是同一个人吗？不回答则算两个人"),
                format!(
                    "{name} has the name and unit of {first}, and other numbers. \
                     Is it the same person? Without an answer they are two"
                ),
            );
            let offers = [SAME_PERSON, OTHER_PERSON];
            let answer = report.choose(format!("{}/row", row.place), text, &offers, None);
            (answer == Some("same")).then_some(colleague)
        });
        let Some(same) = same else {
            namesakes.push(people.len());
            people.push(row);
            continue;
        };
        let first = &mut people[same];
        let (name, place) = (&row.name, &first.place);
        let text = say(
            format!("{name}与 {place} 是同一个人，已合并"),
            format!("{name} is the same person as {place}: one entry"),
        );
        report.remark(&row.place, text);
        extend_new(&mut first.duties, row.duties);
        extend_new(&mut first.mobiles, row.mobiles);
        extend_new(&mut first.offices, row.offices);
        first.lacks_number |= row.lacks_number;
        for (first, later) in [(&mut first.unit, row.unit), (&mut first.note, row.note)] {
            if first.is_empty() {
                *first = later;
            }
        }
    }
    people
}

/// A row of an export is copied or overwritten for somebody else, and its id stays behind.
fn check_ids(people: &mut [Listing], known: &BTreeMap<String, Listing>, report: &mut Report<'_>) {
    let is_itself = |one: &Listing| {
        known
            .get(&one.id)
            .is_some_and(|known| name::clean(&known.name).0 == name::clean(&one.name).0)
    };
    let mut taken = BTreeSet::new();
    let own: Vec<_> =
        people.iter().map(|one| is_itself(one) && taken.insert(one.id.clone())).collect();
    for (one, _) in people.iter_mut().zip(own).filter(|(one, own)| !own && !one.id.is_empty()) {
        let (id, name) = (one.id.clone(), one.name.clone());
        let is_kept = match known.get(&id) {
            _ if taken.contains(&id) => {
                let text = say(
                    format!("账号 {id} 属于另一行，{name}不使用它"),
                    format!("the id {id} belongs to another row, so {name} does not get it"),
                );
                report.remark(&one.place, text);
                false
            }
            Some(known) if !share_a_number(one, &as_dialled(known)) => {
                let owner = &known.name;
                let text = say(
                    format!("账号 {id} 属于{owner}。{name}是同一个人吗？不回答则算另一个人"),
                    format!(
                        "The id {id} is that of {owner}. Is {name} the same person? Without an \
                         answer it is somebody else"
                    ),
                );
                let offers = [SAME_PERSON, OTHER_PERSON];
                report.choose(format!("{}/id", one.place), text, &offers, None) == Some("same")
            }
            Some(_) | None => true,
        };
        match is_kept {
            true => drop(taken.insert(id)),
            false => (one.id, one.name) = (String::new(), name::clean(&name).0),
        }
    }
}

/// Gives those who are in the directory their ids: the surest matches first.
fn identify(people: &mut [Listing], known: &BTreeMap<String, Listing>, report: &mut Report<'_>) {
    let taken: BTreeSet<_> = people.iter().map(|one| one.id.as_str()).collect();
    let mut free: BTreeMap<String, Vec<Listing>> = BTreeMap::new();
    for one in known.values().filter(|one| !taken.contains(one.id.as_str())) {
        free.entry(name::clean(&one.name).0).or_default().push(as_dialled(one));
    }
    let share_a_unit = |one: &Listing, two: &Listing| {
        one.unit == two.unit && (!one.unit.is_empty() || (has_no_number(one) && has_no_number(two)))
    };
    let rules: [fn(&Listing, &Listing) -> bool; 2] = [share_a_number, share_a_unit];
    for is_same in rules {
        for one in people.iter_mut().filter(|one| one.id.is_empty()) {
            let Some(namesakes) = free.get_mut(&one.name) else { continue };
            if let Some(at) = namesakes.iter().position(|known| is_same(one, known)) {
                one.id.clone_from(&namesakes.remove(at).id);
            }
        }
    }
    for one in people.iter_mut().filter(|one| one.id.is_empty()) {
        let Some(namesakes) = free.get_mut(&one.name).filter(|all| !all.is_empty()) else {
            continue;
        };
        let told = |known: &Listing| {
            label(&format!("{} {} {}", known.id, known.unit, known.mobiles.join(" ")))
        };
        let told: Vec<_> = namesakes.iter().take(NAMESAKES_OFFERED_MAX).map(told).collect();
        let offers = namesakes
            .iter()
            .zip(&told)
            .map(|(known, told)| (known.id.as_str(), told.as_str(), told.as_str()));
        let offers: Vec<_> = offers.chain([OTHER_PERSON]).collect();
        let name = &one.name;
        let text = say(
            format!("目录中已有{name}，单位和号码不同。是同一个人吗？不回答则新增一人"),
            format!(
                "The directory has a {name} with another unit and number. \
                 Is it the same person? Without an answer one more is added"
            ),
        );
        let answer = report.choose(format!("{}/person", one.place), text, &offers, None);
        if let Some(at) = namesakes.iter().position(|known| Some(known.id.as_str()) == answer) {
            one.id.clone_from(&namesakes.remove(at).id);
        }
    }
}

/// Whether the listing stays.
fn settle_room(one: &mut Listing, known: Option<&Listing>, report: &mut Report<'_>) -> bool {
    if known.is_some() || !name::is_room(&one.name) {
        one.room = known.is_some_and(|known| known.room);
        return true;
    }
    let name = &one.name;
    let text = say(
        format!("“{name}”像是值班室之类，不是个人。如何导入？不回答则作为房间导入"),
        format!(
            "“{name}” seems to be a room, not a person. What is it? \
             Without an answer it comes in as a room"
        ),
    );
    let offers = [("room", "房间", "A room"), ("person", "个人", "A person"), SKIP];
    let answer = report.choose(format!("{}/room", one.place), text, &offers, Some("room"));
    one.room = answer != Some("person");
    answer != Some(SKIP.0)
}

fn give_ids(people: &mut [Listing], known: &BTreeMap<String, Listing>, directory: &Directory) {
    let mut taken: BTreeSet<_> =
        known.keys().chain(people.iter().map(|one| &one.id)).cloned().collect();
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for one in people.iter_mut().filter(|one| one.id.is_empty()) {
        let stem = name::id_of(&one.name, one.room);
        let count = counts.entry(stem.clone()).or_insert(1);
        one.id.clone_from(&stem);
        while directory.was_id_of_another(&one.id, &one.name) || !taken.insert(one.id.clone()) {
            *count += 1;
            one.id = format!("{stem}{count}");
        }
    }
}

/// A mobile that somebody else has too is often a line that slipped.
fn settle_shared_mobiles(
    people: &mut [Listing],
    known: &BTreeMap<String, Listing>,
    report: &mut Report<'_>,
) {
    let replaced: BTreeSet<_> =
        people.iter().filter(|one| !one.mobiles.is_empty()).map(|one| one.id.clone()).collect();
    let had = |one: &Listing| known.get(&one.id).map(|known| dialled(&known.mobiles));
    let mut owners: BTreeMap<String, String> = BTreeMap::new();
    for one in known.values().filter(|one| !replaced.contains(&one.id)).chain(people.iter()) {
        let kept = dialled(&one.mobiles)
            .into_iter()
            .filter(|number| had(one).is_some_and(|had| had.contains(number)));
        owners.extend(kept.map(|number| (number, label(&format!("{} {}", one.unit, one.name)))));
    }
    for one in people {
        let (had, name, place) = (had(one), one.name.clone(), one.place.clone());
        let holder = label(&format!("{} {name}", one.unit));
        one.mobiles.retain(|number| {
            if had.as_ref().is_some_and(|had| had.contains(number)) {
                return true;
            }
            let Some(owner) = owners.get(number) else {
                return owners.insert(number.clone(), holder.clone()).is_none();
            };
            let (zh, en) =
                if had.is_none() { ("保留", "kept") } else { ("不导入", "left out") };
            let text = say(
                format!("{name}的手机 {number} 与{owner}相同。是否保留？不回答则{zh}"),
                format!(
                    "{name} has the same mobile as {owner}, {number}. \
                     Is that right? Without an answer it is {en}"
                ),
            );
            let offers = [("keep", "保留", "Keep it"), SKIP];
            let answer = report.choose(format!("{place}/{number}"), text, &offers, None);
            answer.map_or(had.is_none(), |answer| answer == "keep")
        });
    }
}

/// `None`: the directory says so already.
fn edit(listing: &Listing, known: Option<&Listing>, directory: &Directory) -> Option<EntryEdit> {
    let key = EntryKey::new("person", &listing.id);
    let (before, nobody) = (directory.entry(&key), Listing::default());
    let known = known.unwrap_or(&nobody);
    let mut after = Value::Object(before.clone().unwrap_or_default());
    after["id"] = json!(listing.id);
    let is_named_so = name::clean(&known.name).0 == listing.name;
    let texts = [
        ("name", &listing.name, &known.name),
        ("unit", &listing.unit, &known.unit),
        ("note", &listing.note, &known.note),
    ];
    for (key, text, known) in texts {
        if !text.is_empty() && *text != label(known) && !(key == "name" && is_named_so) {
            after[key] = json!(text);
        }
    }
    let duties = known.duties.iter().flat_map(|duty| duty.split([';', '；'])).map(label);
    if !listing.duties.is_empty() && !duties.eq(listing.duties.iter().cloned()) {
        after["duties"] = json!(listing.duties);
    }
    if listing.room {
        after["room"] = json!(true);
    }
    // What could not be read may be what the directory has.
    let differ = |numbers: &[String], known: &[String]| match listing.lacks_number {
        true => numbers.iter().any(|number| !dialled(known).contains(number)),
        false => !numbers.is_empty() && numbers != dialled(known),
    };
    if let Some((first, others)) = listing.mobiles.split_first()
        && differ(&listing.mobiles, &known.mobiles)
    {
        after["contacts"]["mobile"] = json!(first);
        // Messages must not go on to a mobile that the person no longer has.
        let sms = after["contacts"]["sms"].as_str().map(|sms| dialled(&[sms.to_owned()]).concat());
        if sms.is_some_and(|sms| {
            dialled(&known.mobiles).contains(&sms) && !listing.mobiles.contains(&sms)
        }) {
            after["contacts"]["sms"] = json!(first);
        }
        if !others.is_empty() || known.mobiles.len() > 1 {
            after["contacts"]["other_mobiles"] = json!(others);
        }
    }
    if differ(&listing.offices, &known.offices) {
        after["contacts"]["offices"] = json!(listing.offices);
    }
    let after = after.as_object().cloned();
    (before != after).then_some(EntryEdit { key, before, after })
}
