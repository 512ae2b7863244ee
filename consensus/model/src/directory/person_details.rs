//! What a telephone book says of a person beside the [`Person`] record: unit, duties and further
//! numbers.

use serde::{Deserialize, Serialize};

use super::fault::Findings;
use super::number::{narrow, plain};
use super::people::Contact;
use super::person::{Person, check_phone_number};
use super::record::Directory;
use super::resource_body::ResourceBody;
use crate::id::PersonId;

const DUTIES_MAX: usize = 8;
/// Most further mobiles that a person can have, and most office numbers.
const NUMBERS_MAX: usize = 4;
/// Most numbers at which somebody is called, one after the other.
const CALLED_MAX: usize = 4;
const EXTENSION_DIGITS: std::ops::RangeInclusive<usize> = 1..=8;

/// Kind `person`, under the person's id.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PersonDetails {
    pub unit: String,
    pub duties: Vec<String>,
    /// Called when the first mobile is not answered.
    pub other_mobiles: Vec<String>,
    /// A number behind a switchboard is written `08715550106x8012`.
    pub offices: Vec<String>,
    pub note: String,
    /// It is a duty room or the like, and nobody in particular.
    pub room: bool,
}

/// An office number however it is written: `0871-5550106 转 8012`.
pub(super) fn office_number(text: &str) -> String {
    match narrow(text).split_once(['x', 'X', '转']) {
        Some((number, extension)) => format!("{}x{}", plain(number), plain(extension)),
        None => plain(text),
    }
}

impl ResourceBody for PersonDetails {
    const KIND: &'static str = "person";

    fn check(&self, _id: &str, _known: &Directory, found: &mut Findings<'_>) {
        if !self.unit.is_empty() {
            found.label("unit", &self.unit);
        }
        if !self.note.is_empty() {
            found.text("note", &self.note);
        }
        found.at_most("duties", self.duties.len(), DUTIES_MAX);
        found.at_most("contacts.other_mobiles", self.other_mobiles.len(), NUMBERS_MAX);
        found.at_most("contacts.offices", self.offices.len(), NUMBERS_MAX);
        for (at, duty) in self.duties.iter().enumerate().take(DUTIES_MAX) {
            found.label(format!("duties.{at}"), duty);
        }
        for (at, number) in self.other_mobiles.iter().enumerate().take(NUMBERS_MAX) {
            check_phone_number(&format!("contacts.other_mobiles.{at}"), number, found);
        }
        let is_extension = |digits: &str| {
            EXTENSION_DIGITS.contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
        };
        for (at, office) in self.offices.iter().enumerate().take(NUMBERS_MAX) {
            let parts = office.split_once('x').filter(|(_, digits)| is_extension(digits));
            let number = parts.map_or(office.as_str(), |(number, _)| number);
            check_phone_number(&format!("contacts.offices.{at}"), number, found);
        }
    }
}

impl Directory {
    pub fn details(&self, person: &PersonId) -> PersonDetails {
        self.resource(person.as_str()).unwrap_or_default()
    }

    /// Where to call a person, the best first. A switchboard is not called: whoever answers there
    /// is somebody else.
    pub fn callable(&self, person: &Person) -> Vec<Contact> {
        let PersonDetails { other_mobiles, offices, .. } = self.details(&person.id);
        let direct = offices.into_iter().filter(|office| !office.contains('x'));
        let others = other_mobiles.into_iter().chain(direct).map(Contact::Phone);
        person.callable().into_iter().chain(others).take(CALLED_MAX).collect()
    }
}
