//! Where calls lead that concern somebody who has brought his number to a console of this site.

use weir_media::call::{Declined, Route, RoutingDecision};
use weir_model::both;
use weir_model::cluster::State;
use weir_model::directory::{Dialled, StarCode};
use weir_model::id::NodeId;

use super::{DUTY_ROOM_RING_TIMEOUT_MS, Plan, declined, plain};

pub(crate) const NOT_FROM_HERE: &str = both!(
    "此功能只能在号码所属站点使用，请在该站点登录",
    "this works only at the site that your number belongs to; sign in there"
);

impl Plan<'_> {
    /// A visitor's number counts as one of this site where its home site is not needed.
    pub(crate) fn route_with_visitors(&self, dialled: &str) -> Dialled {
        let roaming = self.activity.roaming();
        match self.route(dialled) {
            Dialled::Elsewhere { site, number }
                if roaming.is_some_and(|one| one.rings_directly(number.as_str(), &site)) =>
            {
                Dialled::Local(number)
            }
            route => route,
        }
    }

    /// The home site rings a visitor's console. It is believed about who calls its own number, and
    /// it decides how long that rings. `None`: it is another call.
    pub(crate) fn lead_to_visitor(
        &self,
        state: &State,
        node: NodeId,
        from: &str,
        dialled: &str,
    ) -> Option<RoutingDecision> {
        let home = &state.members.get(&node)?.site;
        let own = self.directory.extensions.get(dialled).filter(|one| one.site == *home)?;
        if home == self.site || !self.activity.roaming()?.is_here(dialled) {
            return None;
        }
        let group = plain(std::slice::from_ref(&own.number), "", DUTY_ROOM_RING_TIMEOUT_MS);
        Some(RoutingDecision::Call {
            route: Route { groups: vec![group], emergency: false },
            from_name: self.name_of(from),
            at: Some(home.clone()),
            caller_id: None,
            outside_max: None,
        })
    }

    /// What is set for a number, and its mailbox, are at its home site.
    pub(crate) fn check_visitor_code(&self, from: &str, code: &StarCode) -> Result<(), Declined> {
        let is_visitor =
            self.directory.extensions.get(from).is_some_and(|one| one.site != *self.site);
        match code {
            StarCode::PickUp(_)
            | StarCode::Park(_)
            | StarCode::Intercom(_)
            | StarCode::Supervise(..)
            | StarCode::PageZones(_)
            | StarCode::PageSelection(_)
            | StarCode::HearReading(_)
            | StarCode::TypeReading(_)
            | StarCode::Voicemail(Some(_)) => Ok(()),
            _ if is_visitor => Err(declined(403, NOT_FROM_HERE)),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use weir_model::cluster::decision::{Member, MemberRole};
    use weir_model::directory::read;
    use weir_model::format::SEALED_LEVEL;

    use super::*;
    use crate::telephony::calls::vouched;

    const DIRECTORY: &str = r#"
        [[site]]
        id = "HQ"
        name_zh = "总部"
        prefix = "6"
        class = "headquarters"
        nodes = ["hq1"]
        [[site]]
        id = "R3"
        name_zh = "青峰"
        prefix = "5"
        class = "reservoir"
        nodes = ["r3"]
        [[person]]
        id = "everywhere"
        name = "甲"
        roles = [{ role = "dispatcher", sites = "all" }]
        contacts = { extension = "6101" }
        [[person]]
        id = "at.home"
        name = "乙"
        roles = [{ role = "site_duty", sites = ["HQ"] }]
        contacts = { extension = "6102" }
        [[extension]]
        number = "6101"
        site = "HQ"
        kind = "desk_phone"
        [[extension]]
        number = "6102"
        site = "HQ"
        kind = "desk_phone"
    "#;

    #[test]
    fn a_number_is_brought_only_by_who_may_call_there_and_supervises_nobody_from_afar() {
        let r3 = Member {
            id: NodeId(2),
            name: "r3".parse().unwrap(),
            site: "R3".parse().unwrap(),
            role: MemberRole::Learner,
            addresses: Vec::new(),
            public_key: Vec::new(),
            satellite: false,
        };
        let (directory, members) = (read(DIRECTORY).unwrap(), [(r3.id, r3)].into());
        let (directory, members) = (Arc::new(directory), Arc::new(members));
        let before = State { directory, members, ..State::default() };
        let upgraded = State { raised_to: SEALED_LEVEL, ..before.clone() };
        let is_believed =
            |state, call| vouched(state, &"HQ".parse().unwrap(), NodeId(2), call).is_ok();
        assert!(is_believed(&upgraded, ("6101", "6102")));
        assert!(!is_believed(&upgraded, ("6102", "6101")));
        assert!(!is_believed(&upgraded, ("6101", "*316102")));
        assert!(!is_believed(&before, ("6101", "6102")));
    }
}
