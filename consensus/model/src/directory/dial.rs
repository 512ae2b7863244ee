//! What a dialled number means at a site, from the directory alone. It knows
//! neither who is registered nor which link is up: the caller of this tries what
//! it is given, in the order in which it is given.

use std::collections::BTreeSet;

use super::conference::is_room;
use super::lookup::Endpoint;
use super::numbering::{Dialable, EMERGENCY, Numbering};
use super::record::Directory;
use super::{ExtensionKind, Person};
use crate::id::{Extension, SiteId, ZoneId};

/// The duty room's ring group, behind the site's prefix.
const DUTY_ROOM: &str = "000";
/// The duty officer's desk, behind the site's prefix.
const DUTY_DESK: &str = "001";
/// Before a number of the public network.
const OUTSIDE: char = '9';
/// Digits behind it.
const OUTSIDE_DIGITS: core::ops::RangeInclusive<usize> = 3..=20;

/// Where a number that is dialled at a site leads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Dialled {
    /// Rung group after group, each together; no group is empty. There is none
    /// when the site has no telephone at all.
    Emergency {
        groups: Vec<Vec<Extension>>,
    },
    /// The telephones of the site's duty people, rung together.
    DutyRoom {
        numbers: Vec<Extension>,
    },
    /// A telephone or gateway of this site.
    Local(Extension),
    /// Another site's: only that site rings it.
    Elsewhere {
        site: SiteId,
        number: Extension,
    },
    /// A conference room of this site or another. It may be empty: whether anybody
    /// is in it only its site knows.
    Room {
        site: SiteId,
        number: Extension,
    },
    /// The public network, through one of these, best first. None: the site has
    /// no line of its own that takes this number.
    Outside {
        number: String,
        trunks: Vec<Extension>,
    },
    /// A ring group of this site.
    RingGroup(Extension),
    /// A queue or a menu, which the site answers at which it is dialled.
    Hotline(Extension),
    /// The node of that site answers as a fax machine.
    Fax {
        site: SiteId,
        number: Extension,
    },
    /// Joined at whichever site it is dialled.
    TalkGroup(Extension),
    /// The number pages this zone.
    Zone(ZoneId),
    Unknown,
}

impl Directory {
    /// What somebody at `site` means by `dialled`, which may be written in any way that
    /// [`Numbering`] reads.
    pub fn route(&self, numbering: &Numbering, site: &SiteId, dialled: &str) -> Dialled {
        let Some(number) = numbering.read(dialled) else { return Dialled::Unknown };
        if EMERGENCY.contains(&number.national.as_str()) {
            return Dialled::Emergency { groups: self.emergency(site) };
        }
        if let Some(known) = self.of_our_own(site, &number.digits) {
            return known;
        }
        // With a 9 before it, help outside is called as well.
        let outside = number.national.strip_prefix(OUTSIDE);
        if numbering.emergency(&number.national).is_some()
            && !outside.is_some_and(|rest| EMERGENCY.contains(&rest))
        {
            return Dialled::Emergency { groups: self.emergency(site) };
        }
        self.outside(numbering, site, &number)
    }

    /// Whether whoever dials this at `site` is in need.
    pub fn calls_for_help(&self, numbering: &Numbering, site: &SiteId, dialled: &str) -> bool {
        numbering.emergency(dialled).is_some()
            && match self.route(numbering, site, dialled) {
                Dialled::Emergency { .. } => true,
                Dialled::Outside { number, .. } => EMERGENCY.contains(&number.as_str()),
                _ => false,
            }
    }

    /// A number that the directory gives to somebody, at this site or another.
    fn of_our_own(&self, site: &SiteId, digits: &str) -> Option<Dialled> {
        let number = Extension::new(digits).ok()?;
        match self.endpoint(&number) {
            Some(Endpoint::Phone(phone)) => Some(match phone.kind {
                // A line is dialled through, with the number behind it.
                ExtensionKind::Trunk => Dialled::Unknown,
                _ if phone.site == *site => Dialled::Local(number),
                _ => Dialled::Elsewhere { site: phone.site.clone(), number },
            }),
            Some(Endpoint::Zone(zone)) => Some(Dialled::Zone(zone.id.clone())),
            // A loudspeaker is paged by those who may, never called.
            Some(Endpoint::Speaker(..)) => Some(Dialled::Unknown),
            None if self.is_queue_or_menu(digits) => Some(Dialled::Hotline(number)),
            None if self.talk_group(digits).is_some() => Some(Dialled::TalkGroup(number)),
            None => self
                .group_or_radio(site, &number)
                .or_else(|| {
                    let site = self.fax_number(digits)?.site?;
                    Some(Dialled::Fax { site, number: number.clone() })
                })
                .or_else(|| self.duty_room(site, &number))
                .or_else(|| {
                    let site = self.room_of(&number)?;
                    Some(Dialled::Room { site, number: number.clone() })
                })
                .or_else(|| self.of_another_exchange(site, number)),
        }
    }

    fn group_or_radio(&self, site: &SiteId, number: &Extension) -> Option<Dialled> {
        let radio = self.site_of_radio(number.as_str());
        let at = radio.clone().or_else(|| self.ring_group(number.as_str())?.site)?;
        Some(match at == *site {
            true if radio.is_some() => Dialled::Local(number.clone()),
            true => Dialled::RingGroup(number.clone()),
            false => Dialled::Elsewhere { site: at, number: number.clone() },
        })
    }

    /// A telephone that is still at the exchange which Weir takes over from.
    fn of_another_exchange(&self, site: &SiteId, number: Extension) -> Option<Dialled> {
        let line = self.exchange_of(number.as_str())?;
        Some(match line.site == *site {
            true => Dialled::Local(number),
            false => Dialled::Elsewhere { site: line.site.clone(), number },
        })
    }

    fn outside(&self, numbering: &Numbering, site: &SiteId, number: &Dialable) -> Dialled {
        let behind = number.digits.strip_prefix(OUTSIDE).filter(|rest| {
            OUTSIDE_DIGITS.contains(&rest.len()) && rest.bytes().all(|byte| byte.is_ascii_digit())
        });
        let mobiles = self.people.values().filter_map(|one| one.contacts.mobile.as_deref());
        // As it stands in the directory, even one that begins with a 9: that is known to be
        // answered.
        let listed = mobiles.into_iter().find(|one| numbering.is_same(one, &number.digits));
        let number = match (listed, behind) {
            (Some(listed), _) => listed.to_owned(),
            (None, _) if numbering.is_outside(&number.national) => number.national.clone(),
            (None, Some(rest)) => numbering.read(rest).map_or(rest.to_owned(), |n| n.national),
            (None, None) => return Dialled::Unknown,
        };
        let lines = self.trunks_of(site).into_iter();
        let lines = lines.filter(|(_, trunk)| trunk.takes(numbering, &number));
        let trunks = lines.map(|(line, _)| line.number.clone()).collect();
        Dialled::Outside { number, trunks }
    }

    /// The lines of a site to the public network, the cheapest first.
    pub fn trunks(&self, site: &SiteId) -> Vec<Extension> {
        self.trunks_of(site).into_iter().map(|(line, _)| line.number.clone()).collect()
    }

    fn duty_room(&self, site: &SiteId, number: &Extension) -> Option<Dialled> {
        let of_room = |prefix: &str| number.as_str().strip_prefix(prefix) == Some(DUTY_ROOM);
        let known = self.sites.values().find(|known| of_room(&known.prefix))?;
        if known.id != *site {
            return Some(Dialled::Elsewhere { site: known.id.clone(), number: number.clone() });
        }
        let mut numbers = Vec::new();
        let duty = self.duty(site);
        duty.iter().for_each(|person| self.telephones(site, person, &mut numbers));
        if numbers.is_empty() {
            numbers.extend(self.duty_desk(site));
        }
        Some(if numbers.is_empty() { Dialled::Unknown } else { Dialled::DutyRoom { numbers } })
    }

    /// Whose telephone it is: its owner, or who is reached by it.
    pub fn person_at(&self, number: &str) -> Option<&Person> {
        let telephone = self.extensions.get(number)?;
        let owner = telephone.owner.as_ref().and_then(|owner| self.people.get(owner));
        let is_reached = |one: &&Person| one.contacts.extension.as_ref() == Some(&telephone.number);
        owner.or_else(|| self.people.values().find(is_reached))
    }

    /// The site of a telephone, a line, a radio, a group, a queue, a duty room or a conference
    /// room.
    pub fn site_of_number(&self, number: &str) -> Option<SiteId> {
        let of_duty_room = || {
            let prefix = number.strip_suffix(DUTY_ROOM)?;
            self.sites.values().find(|site| site.prefix == prefix).map(|site| site.id.clone())
        };
        let telephone = self.extensions.get(number).map(|one| one.site.clone());
        telephone
            .or_else(|| self.ring_group(number)?.site)
            .or_else(|| self.queue(number)?.site)
            .or_else(|| self.fax_number(number)?.site)
            .or_else(|| self.site_of_radio(number))
            .or_else(|| self.talk_group(number)?.sites.into_iter().next())
            .or_else(|| self.room_at(number))
            .or_else(of_duty_room)
    }

    /// The site whose conference room has this number.
    pub fn room_at(&self, number: &str) -> Option<SiteId> {
        let number = Extension::new(number).ok()?;
        match self.endpoint(&number) {
            Some(_) => None,
            None => self.room_of(&number),
        }
    }

    /// At which site a number is that of a conference room. Whatever else has the
    /// number was looked for before.
    fn room_of(&self, number: &Extension) -> Option<SiteId> {
        let rooms = |prefix: &str| number.as_str().strip_prefix(prefix).is_some_and(is_room);
        let known = self.sites.values().find(|known| rooms(&known.prefix))?;
        Some(known.id.clone())
    }

    /// Whoever has the duty first, then everybody: nobody in need hears that
    /// there is no answer while a telephone of the site could ring.
    fn emergency(&self, site: &SiteId) -> Vec<Vec<Extension>> {
        let duty = self.duty(site);
        let best = duty.first().map(|person| person.rank);
        let mut groups = [Vec::new(), Vec::new(), Vec::new()];
        let [first, rest, others] = &mut groups;
        for person in duty {
            let group = if Some(person.rank) == best { &mut *first } else { &mut *rest };
            self.telephones(site, person, group);
        }
        first.extend(self.duty_desk(site));
        let rings = |kind| {
            matches!(
                kind,
                ExtensionKind::DeskPhone | ExtensionKind::Softphone | ExtensionKind::Console
            )
        };
        let all = self.extensions.values().filter(|one| one.site == *site && rings(one.kind));
        others.extend(all.map(|one| one.number.clone()));
        let mut rung = BTreeSet::new();
        for group in &mut groups {
            group.retain(|number| rung.insert(number.clone()));
        }
        groups.into_iter().filter(|group| !group.is_empty()).collect()
    }

    pub fn duty_desk(&self, site: &SiteId) -> Option<Extension> {
        let number = format!("{}{DUTY_DESK}", self.sites.get(site)?.prefix);
        let desk = self.extensions.get(number.as_str())?;
        (desk.site == *site).then(|| desk.number.clone())
    }

    /// A person's telephones at `site`: the one of the contacts, then those that
    /// they own; each once.
    pub fn telephones(&self, site: &SiteId, person: &Person, into: &mut Vec<Extension>) {
        let contact = person.contacts.extension.as_ref();
        let contact = contact.and_then(|number| self.extensions.get(number));
        let owned = self.extensions.values().filter(|one| one.owner.as_ref() == Some(&person.id));
        for phone in contact.into_iter().chain(owned) {
            let rings = !matches!(phone.kind, ExtensionKind::Gateway | ExtensionKind::Trunk);
            if phone.site == *site && rings && !into.contains(&phone.number) {
                into.push(phone.number.clone());
            }
        }
    }
}
