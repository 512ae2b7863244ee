//! How a person, a number, a radio or a talk group is rung into a conference.

use weir_core::config::Config;
use weir_media::call::Dial;
use weir_media::conference::Invited;
use weir_model::directory::{Attendee, Contact, Directory, Numbering};
use weir_model::id::{PersonId, SiteId};

/// Telephones of one person, and lines to those outside.
const DIALS_MAX: usize = 4;
/// Digits of a number that leads out (E.164 has 15 at most).
const OUTSIDE: std::ops::RangeInclusive<usize> = 5..=15;

/// How somebody is rung at the own site: every telephone there, and the number
/// outside through one of the site's lines after the other.
pub(crate) fn invited(directory: &Directory, attendee: &Attendee) -> Invited {
    let Attendee { person, site, numbers } = attendee;
    let dials = dials(directory, site, numbers);
    Invited { who: person.to_string(), dials, site: site.clone() }
}

/// Each number has one way before any has a second.
fn dials(directory: &Directory, site: &SiteId, numbers: &[Contact]) -> Vec<Dial> {
    let mut dials: Vec<Dial> = Vec::new();
    for line in 0..DIALS_MAX {
        for dial in numbers.iter().filter_map(|contact| dial(directory, site, contact, line)) {
            if !dials.contains(&dial) && dials.len() < DIALS_MAX {
                dials.push(dial);
            }
        }
    }
    dials
}

/// `line`: which of the site's, for a number outside.
fn dial(directory: &Directory, site: &SiteId, contact: &Contact, line: usize) -> Option<Dial> {
    match contact {
        Contact::Extension(number) => {
            let here = directory.extensions.get(number).is_some_and(|one| one.site == *site);
            here.then(|| Dial { number: number.to_string(), dial: None, at: None })
        }
        Contact::Phone(number) => {
            let trunk = directory.trunks(site).get(line)?.to_string();
            Some(Dial { number: trunk, dial: Some(number.clone()), at: None })
        }
    }
}

/// The ways to ring a person or a number into the conference of `root`, the best first.
pub fn own_telephones(
    directory: &Directory,
    config: &Config,
    root: &SiteId,
    named: &str,
) -> Vec<Invited> {
    let person = named.parse::<PersonId>().ok().filter(|id| directory.people.contains_key(id));
    let Some(person) = person else {
        return number(directory, &config.site, &config.numbering(), named).into_iter().collect();
    };
    let at_home = directory.attendee(person, root);
    let here = Attendee { site: config.site.clone(), ..at_home.clone() };
    let ways = [at_home, here].map(|attendee| invited(directory, &attendee));
    ways.into_iter().filter(|way| !way.dials.is_empty()).collect()
}

/// A radio at its gateway's site, or a talk group of this site.
fn on_the_air(directory: &Directory, site: &SiteId, number: &str) -> Option<Invited> {
    let group = || directory.talk_group(number).filter(|group| group.sites.contains(site));
    let site = directory.site_of_radio(number).or_else(|| group().map(|_| site.clone()))?;
    let dials = vec![Dial { number: number.to_owned(), dial: None, at: None }];
    Some(Invited { who: number.to_owned(), dials, site })
}

/// Whoever has a number: of any site, or outside where this site has a trunk.
pub(crate) fn number(
    directory: &Directory,
    site: &SiteId,
    numbering: &Numbering,
    named: &str,
) -> Option<Invited> {
    let meant = numbering.read(named)?;
    if let Some(invited) = on_the_air(directory, site, &meant.digits) {
        return Some(invited);
    }
    let (at, contact) = match directory.extensions.get(meant.digits.as_str()) {
        Some(known) => (known.site.clone(), Contact::Extension(known.number.clone())),
        None => {
            // Who is used to telephones writes the 9, too, that leads outside.
            let behind = meant.digits.strip_prefix('9').and_then(|rest| numbering.read(rest));
            let behind = behind.filter(|rest| numbering.is_outside(&rest.national));
            let number = match behind {
                Some(rest) => rest.national,
                // As it was written, where that is a number already.
                None if meant.digits == named => meant.digits,
                None => meant.national,
            };
            let digits = number.strip_prefix('+').unwrap_or(&number);
            let outside = OUTSIDE.contains(&digits.len())
                && digits.bytes().all(|digit| digit.is_ascii_digit());
            (site.clone(), Contact::Phone(outside.then(|| number.clone())?))
        }
    };
    let dials = dials(directory, &at, &[contact]);
    (!dials.is_empty()).then(|| Invited { who: named.to_owned(), dials, site: at })
}

/// Whom another site names: a person, or one of this site's own numbers. It has no say in who
/// is rung outside.
pub(crate) fn named_elsewhere(
    directory: &Directory,
    site: &SiteId,
    named: &str,
) -> Option<Invited> {
    if let Ok(person) = named.parse::<PersonId>()
        && directory.people.contains_key(&person)
    {
        return Some(invited(directory, &directory.attendee(person, site)));
    }
    let at = directory.extensions.get(named).map(|known| known.site.clone());
    at.or_else(|| directory.site_of_radio(named)).filter(|at| at == site)?;
    number(directory, site, &Numbering::default(), named)
}

#[cfg(test)]
mod tests {
    use weir_model::directory::{ExtensionKind, ExtensionRecord};
    use weir_model::id::Extension;

    use super::*;

    #[test]
    fn a_number_outside_has_a_way_through_each_line_of_the_site() {
        let line = |(number, site): (&str, &str)| {
            let (number, site) = (Extension::new(number).unwrap(), SiteId::new(site).unwrap());
            let kind = ExtensionKind::Trunk;
            (number.clone(), ExtensionRecord { number, site, kind, owner: None })
        };
        let lines = [("6091", "HQ"), ("6092", "HQ"), ("7091", "R1")].map(line);
        let directory = Directory { extensions: lines.into(), ..Directory::default() };
        let hq = SiteId::new("HQ").unwrap();
        let ways = number(&directory, &hq, &Numbering::default(), "13900000000").unwrap().dials;
        let through: Vec<&str> = ways.iter().map(|one| one.number.as_str()).collect();
        assert_eq!(through, ["6091", "6092"]);
        assert!(ways.iter().all(|one| one.dial.as_deref() == Some("13900000000")));
    }
}
