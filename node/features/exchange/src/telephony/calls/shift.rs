//! Calls for help and calls to the duty room ring the shift first, at the desk and on mobiles.

use weir_media::call::{Dial, Group, Route};
use weir_model::directory::Dialled;
use weir_model::id::{Extension, PersonId};

use super::{DUTY_ROOM_RING_TIMEOUT_MS, EMERGENCY_GROUP_TIMEOUT_MS, Plan, RING_TIMEOUT_MS, plain};

/// So long only the officers' desks ring for help.
const MOBILE_DELAY_MS: u64 = 10_000;
/// So long the duty room rings before the officers' mobiles do in its place.
const DUTY_ROOM_MOBILE_DELAY_MS: u64 = 25_000;

impl Plan<'_> {
    fn desks<'p>(&self, people: impl IntoIterator<Item = &'p PersonId>) -> Vec<Extension> {
        let mut numbers = Vec::new();
        for person in people.into_iter().filter_map(|id| self.directory.people.get(id)) {
            self.directory.telephones(self.site, person, &mut numbers);
        }
        numbers
    }

    /// Through the cheapest line that takes the number, or the one after it.
    fn mobiles<'p>(
        &self,
        people: impl IntoIterator<Item = &'p PersonId>,
        from: &str,
        line: usize,
    ) -> Vec<Dial> {
        let dial = |id: &PersonId| {
            let mobile = self.directory.people.get(id)?.contacts.mobile.as_ref()?;
            let Dialled::Outside { number, trunks } = self.route(mobile) else { return None };
            let is_calling = self.desks([id]).iter().any(|own| own.as_str() == from);
            let trunk = trunks.get(line).filter(|_| !is_calling)?;
            Some(Dial { number: trunk.to_string(), dial: Some(number), at: None })
        };
        people.into_iter().filter_map(dial).collect()
    }

    /// Each group is rung in addition to those before it, so nobody is rung twice.
    pub(crate) fn shift_first(&self, usual: Route, from: &str) -> Route {
        let team = self.activity.on_duty(self.directory, self.now);
        if team.officers.is_empty() {
            return usual;
        }
        let others = || team.substitutes.iter().chain(&team.leader);
        let mut desks = self.desks(&team.officers);
        desks.extend(self.directory.duty_desk(self.site));
        let mut second = self.mobiles(&team.officers, from, 0);
        second.extend(plain(&self.desks(others()), from, 0).numbers);
        let mut third = self.mobiles(others(), from, 0);
        third.extend(self.mobiles(&team.officers, from, 1));
        let mut groups = vec![
            plain(&desks, from, MOBILE_DELAY_MS),
            Group::new(second, EMERGENCY_GROUP_TIMEOUT_MS),
            Group::new(third, EMERGENCY_GROUP_TIMEOUT_MS),
        ];
        // The site's other duty people do not wait behind the leader's mobile.
        let mut usual = usual.groups.into_iter();
        groups.splice(2..2, usual.next());
        groups.extend(usual);
        let mut rung: Vec<Dial> = Vec::new();
        for group in &mut groups {
            group.numbers.retain(|dial| {
                let is_new = !rung.contains(dial);
                rung.push(dial.clone());
                is_new
            });
            group.ring_ms = group.ring_ms.min(EMERGENCY_GROUP_TIMEOUT_MS);
        }
        groups.retain(|group| !group.numbers.is_empty());
        if let Some(last) = groups.last_mut() {
            last.ring_ms = RING_TIMEOUT_MS;
        }
        Route { groups, emergency: true }
    }

    /// `usual`: its telephones, whoever has the shift.
    pub(crate) fn duty_room(&self, usual: Vec<Extension>, from: &str) -> Vec<Group> {
        let team = self.activity.on_duty(self.directory, self.now);
        let mut desks = self.desks(&team.officers);
        let others: Vec<_> = usual.into_iter().filter(|one| !desks.contains(one)).collect();
        desks.extend(others);
        let mobiles = [0, 1].map(|line| self.mobiles(&team.officers, from, line));
        if mobiles.iter().all(Vec::is_empty) {
            return vec![plain(&desks, from, DUTY_ROOM_RING_TIMEOUT_MS)];
        }
        // Groups follow each other here; if no mobile is answered, the room rings again.
        let room = plain(&desks, from, DUTY_ROOM_MOBILE_DELAY_MS);
        let mobiles = mobiles.map(|dials| Group::new(dials, DUTY_ROOM_MOBILE_DELAY_MS));
        [room.clone()].into_iter().chain(mobiles).chain([room]).collect()
    }
}
