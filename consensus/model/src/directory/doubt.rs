//! Telephone numbers that look mistyped. A doubt refuses nothing: there are countries and
//! networks that this does not know.

use std::fmt;

use super::change::Change;
use super::numbering::EMERGENCY;
use super::person::Person;
use super::record::{Directory, Record};
use crate::id::PersonId;
use crate::text;

/// An international number without its plus (ITU-T E.164 §6.2.1), and the shortest in use.
const INTERNATIONAL_DIGITS: std::ops::RangeInclusive<usize> = 7..=15;

/// A number that somebody should look at again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Doubt {
    pub person: PersonId,
    /// As in a directory file: `mobile`, `sms`.
    pub key: &'static str,
    pub number: String,
    pub zh: &'static str,
    pub en: &'static str,
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { person, key, number, zh, en } = self;
        write!(f, "{}", text!(["{person} {key} {number}：", ("{zh}", "{en}")]))
    }
}

impl Directory {
    /// The doubtful numbers among those that `changes` bring.
    pub fn doubts(&self, changes: &[Change]) -> Vec<Doubt> {
        let people = changes.iter().filter_map(|change| match change {
            Change::Put(Record::Person(person)) => Some(person),
            Change::Put(_) | Change::Remove(_) => None,
        });
        people.flat_map(|person| self.doubts_of(person)).collect()
    }

    fn doubts_of(&self, person: &Person) -> Vec<Doubt> {
        let before =
            self.people.get(&person.id).map(|one| one.contacts.clone()).unwrap_or_default();
        let now = &person.contacts;
        let both = [("mobile", &now.mobile, before.mobile), ("sms", &now.sms, before.sms)];
        let changed = both.into_iter().filter(|(_, now, before)| *now != before);
        let doubt = |(key, number, _): (&'static str, &Option<String>, Option<String>)| {
            let number = number.clone()?;
            let (zh, en) = doubt(&number)?;
            Some(Doubt { person: person.id.clone(), key, number, zh, en })
        };
        changed.filter_map(doubt).collect()
    }
}

/// What is odd about a number that is called or written to from China; in both languages.
fn doubt(number: &str) -> Option<(&'static str, &'static str)> {
    const SHORT: (&str, &str) =
        ("手机号应为 11 位，此号少了", "a digit is missing: mobiles have 11");
    const LONG: (&str, &str) = ("号码位数过多", "it has too many digits");
    const ZERO: (&str, &str) = ("开头似乎少了 0", "the 0 at its beginning seems to be lost");
    let home = number.strip_prefix("+86").or_else(|| number.strip_prefix("0086"));
    let abroad = number.strip_prefix('+').or_else(|| number.strip_prefix("00"));
    let (home, digits) = match (home, abroad) {
        (Some(rest), _) => (rest, rest.len()),
        (None, Some(rest)) if INTERNATIONAL_DIGITS.contains(&rest.len()) => return None,
        (None, Some(_)) => return Some(("国际号码位数不对", "no international number is so long")),
        (None, None) => (number, number.len()),
    };
    if EMERGENCY.contains(&home) {
        return Some(("这是紧急号码", "this is an emergency number"));
    }
    let mut start = home.bytes();
    match (start.next(), start.next(), digits) {
        // Short numbers of a network or an office.
        (_, _, ..=6) => None,
        (Some(b'1'), Some(b'3'..=b'9'), 11) => None,
        (Some(b'1'), Some(b'0'), 10) => Some(ZERO),
        (Some(b'1'), _, ..=10) => Some(SHORT),
        (Some(b'1'), _, 11) => Some(("没有这样开头的手机号", "no mobile begins like this")),
        (Some(b'8'), Some(b'6'), 13) => {
            Some(("国家代码前应加 +", "a + belongs before the country code"))
        }
        // An area code and a number of seven or eight digits; or a mobile behind a 0.
        (Some(b'0'), _, 10..=12) => None,
        (Some(b'0'), _, 7..=9) => Some(("号码少了数字", "digits are missing")),
        (_, _, 7 | 8) => Some(("没有区号", "it has no area code")),
        // Service numbers of the whole country.
        (Some(b'4' | b'8'), Some(b'0'), 10) => None,
        (_, _, ..=11) => Some(ZERO),
        _ => Some(LONG),
    }
}
