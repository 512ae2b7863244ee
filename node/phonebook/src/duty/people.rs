//! Finds the people that a cell names in the directory. A namesake is told apart by a mobile
//! number or a unit beside the name; otherwise it asks, as it does about an unknown name.

use std::collections::BTreeMap;

use weir_model::directory::{Action, Directory, Person, narrow};
use weir_model::id::{PersonId, SiteId};
use weir_model::sheet::DITTO_MARKS;
use weir_model::{Text, text};

use super::hours::Hours;
use crate::name::{clean, is_vacant};
use crate::number::{Kind, read_numbers};
use crate::report::{Offer, Report};

/// Most words, or letters with spaces between them, in one name.
const NAME_PARTS_MAX: usize = 5;
const CELL_NAMES_MAX: usize = 12;
const CHOICES_MAX: usize = 20;
pub(super) const LEAVE_OUT: Offer<'static> = ("-", "不排入", "Leave out");

pub(super) struct People<'a> {
    directory: &'a Directory,
    site: &'a SiteId,
    by_name: BTreeMap<String, Vec<&'a Person>>,
    /// What was answered about each unknown name, which is asked about once.
    unknown: BTreeMap<String, Option<&'a Person>>,
}

/// What stands beside the names of a cell.
struct Hints {
    mobiles: Vec<String>,
    bracketed: Vec<String>,
}

fn key(name: &str) -> String {
    clean(name).0.to_lowercase().replace(' ', "")
}

/// The text outside brackets without telephone numbers, and the words within brackets.
fn split_brackets(cell: &str) -> (String, Vec<String>) {
    let mut text = narrow(cell);
    if text.as_bytes().windows(4).any(|run| run.iter().all(u8::is_ascii_digit)) {
        text = text.replace(|letter: char| letter.is_ascii_digit() || letter == ':', ",");
    }
    let (mut outside, mut bracketed, mut rest) = (String::new(), Vec::new(), text.as_str());
    while let Some((before, after)) = rest.split_once('(')
        && let Some((inside, after)) = after.split_once(')')
    {
        outside.extend([before, ","]);
        bracketed.push(inside.replace(|letter: char| !letter.is_alphanumeric(), ""));
        rest = after;
    }
    bracketed.retain(|word| !word.is_empty());
    (outside + rest, bracketed)
}

impl<'a> People<'a> {
    pub(super) fn new(directory: &'a Directory, site: &'a SiteId) -> Self {
        let mut by_name: BTreeMap<_, Vec<&Person>> = BTreeMap::new();
        for person in directory.people.values() {
            by_name.entry(key(&person.name)).or_default().push(person);
        }
        Self { directory, site, by_name, unknown: BTreeMap::new() }
    }

    /// Spaces stand both within names and between them, so the longest known name is taken first.
    fn names(&self, text: &str) -> Vec<String> {
        let mut names: Vec<String> = Vec::new();
        for piece in text.split(['、', ',', ';', '/', '&', '+', '。']) {
            let words: Vec<&str> = piece.split_whitespace().collect();
            let (mut rest, mut is_open) = (words.as_slice(), false);
            while let Some(word) = rest.first() {
                let is_known = |n: &usize| self.by_name.contains_key(&key(&rest[..*n].concat()));
                let known = (1..=rest.len().min(NAME_PARTS_MAX)).rev().find(is_known);
                let is_part = known.is_none() && (word.is_ascii() || word.chars().count() == 1);
                let (own, after) = rest.split_at(known.unwrap_or(1));
                match names.last_mut().filter(|_| is_open && is_part) {
                    Some(name) => name.extend([" ", *word]),
                    None => names.push(own.join(" ")),
                }
                (rest, is_open) = (after, is_part);
            }
        }
        names.iter().map(|name| clean(name).0).filter(|name| !is_vacant(name)).collect()
    }

    pub(super) fn names_somebody(&self, cell: &str) -> bool {
        self.names(&split_brackets(cell).0).iter().any(|name| self.by_name.contains_key(&key(name)))
    }

    /// The people of a cell, without those about whom a question is open.
    pub(super) fn find(
        &mut self,
        cell: &str,
        telephones: &str,
        place: &str,
        report: &mut Report<'_>,
    ) -> Result<Vec<PersonId>, Text> {
        if DITTO_MARKS.contains(&cell) {
            return Err(text!(
                "上一格是空的；请写出姓名",
                "the cell above is empty; write the name"
            ));
        }
        let (outside, mut bracketed) = split_brackets(cell);
        let names = self.names(&outside);
        if names.len() > CELL_NAMES_MAX {
            return Err(text!("一格中的姓名太多", "there are too many names in one cell"));
        }
        for word in &bracketed {
            let seats = ["白", "夜", "晚", "备", "备班", "带班"];
            if seats.contains(&word.as_str()) || Hours::within(word).0.is_some() {
                return Err(text!(
                    "请把“{word}”的人员单独列为一列",
                    "give the people marked “{word}” a column of their own"
                ));
            }
            let note = text!("括号中的“{word}”未导入", "“{word}” in brackets is not imported");
            report.remark(place, note.into());
        }
        bracketed.retain(|_| names.len() == 1);
        let own = cell.replace(|c: char| c.is_alphabetic() || "()（）：:".contains(c), "、");
        let mobiles = [&own, telephones].map(|text| read_numbers(text, Kind::Any).mobiles).concat();
        let hints = Hints { mobiles, bracketed };
        let mut found = Vec::new();
        for name in &names {
            let Some(person) = self.person(name, &hints, place, report) else { continue };
            if hints.mobiles.len() >= names.len() && !self.has_mobile(person, &hints) {
                let note = text!(
                    "通讯录中{name}没有表中的手机号；呼叫以通讯录为准",
                    "{name} does not have this mobile number in the phone book, which calls go by"
                );
                report.remark(place, note.into());
            }
            if self.directory.best_role(&person.id, Action::Page, self.site).is_err() {
                let note = text!(
                    "{name}在本站点没有值班角色：会被呼叫，但不能记值班日志和交接班",
                    "{name} has no duty role at this site, and is rung but cannot write or \
                     sign the log"
                );
                report.remark(place, note.into());
            }
            found.push(person.id.clone());
        }
        Ok(found)
    }

    fn has_mobile(&self, person: &Person, hints: &Hints) -> bool {
        let others = self.directory.details(&person.id).other_mobiles;
        let national = |number: &String| number.trim_start_matches("+86").to_owned();
        let mut own = person.contacts.mobile.iter().chain(&others).map(national);
        own.any(|own| hints.mobiles.iter().any(|one| national(one) == own))
    }

    fn person(
        &mut self,
        name: &str,
        hints: &Hints,
        place: &str,
        report: &mut Report<'_>,
    ) -> Option<&'a Person> {
        let (own, question) = (key(name), format!("{place}/{name}"));
        let Some(namesakes) = self.by_name.get(&own) else {
            if let Some(answered) = self.unknown.get(&own) {
                return *answered;
            }
            let text = text!(
                "通讯录中没有“{name}”。是写错了吗？若是新同事，请先加入通讯录",
                "the phone book has no “{name}”. Is it misspelt? Add a new colleague there first"
            );
            let chosen = self.choose(question, text, &self.similar(&own), report);
            self.unknown.insert(own, chosen);
            return chosen;
        };
        let is_meant = |person: &&Person| {
            let about = [self.directory.details(&person.id).unit, person.name.clone()].concat();
            self.has_mobile(person, hints) || hints.bracketed.iter().any(|one| about.contains(one))
        };
        let meant: Vec<&Person> = namesakes.iter().copied().filter(is_meant).collect();
        if let ([only], _) | (_, [only]) = (namesakes.as_slice(), meant.as_slice()) {
            return Some(*only);
        }
        let text = text!(
            "有几位“{name}”，这是哪一位？",
            "several people are called “{name}”; which is it?"
        );
        self.choose(question, text, namesakes, report)
    }

    /// Those whose names have one letter more, less or different.
    fn similar(&self, name: &str) -> Vec<&'a Person> {
        let is_similar = |other: &str| {
            let same = |(one, two): &(char, char)| one == two;
            let head = name.chars().zip(other.chars()).take_while(same).count();
            let tail = name.chars().rev().zip(other.chars().rev()).take_while(same).count();
            head + tail + 1 >= name.chars().count().max(other.chars().count())
        };
        let similar = self.by_name.iter().filter(|(other, _)| is_similar(other));
        similar.flat_map(|(_, people)| people).copied().take(CHOICES_MAX).collect()
    }

    fn choose(
        &self,
        key: String,
        text: Text,
        among: &[&'a Person],
        report: &mut Report<'_>,
    ) -> Option<&'a Person> {
        let labels: Vec<String> = among.iter().map(|one| self.described(one)).collect();
        let offers = among.iter().zip(&labels);
        let offers = offers.map(|(one, label)| (one.id.as_str(), label.as_str(), label.as_str()));
        let offers: Vec<Offer<'_>> = offers.chain([LEAVE_OUT]).collect();
        let chosen = report.choose(key, text.into(), &offers, None)?;
        among.iter().copied().find(|one| one.id.as_str() == chosen)
    }

    /// The name with unit and mobile number, or with the account if the person has neither.
    fn described(&self, person: &Person) -> String {
        let unit = self.directory.details(&person.id).unit;
        let mobile = person.contacts.mobile.as_deref().unwrap_or_default();
        let about = format!("{unit} {}", mobile.trim_start_matches("+86"));
        let about = Some(about.trim()).filter(|about| !about.is_empty());
        format!("{} ({})", person.name, about.unwrap_or(person.id.as_str()))
    }

    /// The name, and what tells it from a namesake's.
    pub(super) fn label(&self, id: &PersonId) -> Option<String> {
        let person = self.directory.people.get(id)?;
        let is_shared = self.by_name.get(&key(&person.name)).is_some_and(|all| all.len() > 1);
        Some(if is_shared { self.described(person) } else { person.name.clone() })
    }
}
