//! Ring groups: one number for several telephones of a site. It says which of them ring and in
//! which order; who is free, or has waited longest, only the site knows.

use serde::{Deserialize, Serialize};

use super::fault::{Findings, fault};
use super::keyword::words;

use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use super::shared_number::check_follower;
use super::{ExtensionKind, ExtensionRecord};
use crate::id::{Extension, SiteId};

const MEMBERS_MAX: usize = 32;
/// How long one telephone rings, or all together, where nothing is said.
const RING_TIMEOUT_S: u32 = 20;
/// How long all of them ring, one after the other.
const RING_ALL_MAX_S: u64 = 150;

words! {
    RingOrder {
        Together = "together", "同振";
        /// One after the other, as they are listed.
        InTurn = "in_turn", "依次";
        /// One after the other, first who has not talked for longest.
        LongestIdle = "longest_idle", "最久空闲";
    }
}

/// Kind `group`, under the number that is dialled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RingGroup {
    pub site: Option<SiteId>,
    pub name: String,
    pub members: Vec<Extension>,
    pub order: RingOrder,
    pub ring_s: u32,
    /// Who is called when nobody answers.
    pub then: Option<String>,
    /// When it rings at all; `None`: always.
    pub calendar: Option<String>,
    /// Who is called at other times; `None`: `then`.
    pub closed: Option<String>,
}

impl Default for RingGroup {
    fn default() -> Self {
        Self {
            site: None,
            name: String::new(),
            members: Vec::new(),
            order: RingOrder::Together,
            ring_s: RING_TIMEOUT_S,
            then: None,
            calendar: None,
            closed: None,
        }
    }
}

impl ResourceBody for RingGroup {
    const KIND: &'static str = "group";

    fn check(&self, number: &str, known: &Directory, found: &mut Findings<'_>) {
        let Some(site) = &self.site else { return found.some("site", 0) };
        known.check_shared_number::<Self>(number, &self.name, site, found);
        self.check_members(site, known, found);
        found.range("ring_s", self.ring_s, 5, 120);
        self.check_time(found);
        self.check_followers(number, known, found);
    }
}

impl RingGroup {
    /// Callers are given three minutes in all.
    fn check_time(&self, found: &mut Findings<'_>) {
        let ring_s = self.ring_s;
        let turns = if self.order == RingOrder::Together { 1 } else { self.members.len() };
        let all_s = u64::from(ring_s).saturating_mul(u64::try_from(turns).unwrap_or(u64::MAX));
        if all_s > RING_ALL_MAX_S {
            let fault = fault!(
                BadValue,
                "{turns} 部话机各振铃 {ring_s} 秒，共 {all_s} 秒；来话最多振铃 {RING_ALL_MAX_S} 秒",
                "{turns} telephones ring for {ring_s} s each, {all_s} s in all; a call rings for \
                 {RING_ALL_MAX_S} s at most",
                "缩短 ring_s，或减少成员",
                "lower `ring_s`, or name fewer members",
            );
            found.add("ring_s", fault);
        }
    }

    fn check_members(&self, site: &SiteId, known: &Directory, found: &mut Findings<'_>) {
        found.some("members", self.members.len());
        found.at_most("members", self.members.len(), MEMBERS_MAX);
        for (at, member) in self.members.iter().enumerate() {
            let path = format!("members.{at}");
            let rings = |one: &&ExtensionRecord| {
                one.site == *site
                    && !matches!(one.kind, ExtensionKind::Gateway | ExtensionKind::Trunk)
            };
            if self.members.iter().take(at).any(|one| one == member) {
                found.twice(path, member);
            } else if !known.extensions.contains_key(member) {
                found.unknown(path, RecordRef::Extension(member.clone()));
            } else if known.extensions.get(member).filter(rings).is_none() {
                let fault = fault!(
                    BadValue,
                    "{member} 不是 {site} 的话机",
                    "{member} is no telephone of {site}",
                    "只写本站话机；其他站点的话机可写在 then 中",
                    "name telephones of the site; one of another site may be the group's `then`",
                );
                found.add(path, fault);
            }
        }
    }

    /// Who is called in its place, and when.
    fn check_followers(&self, number: &str, known: &Directory, found: &mut Findings<'_>) {
        for (key, next) in [("then", &self.then), ("closed", &self.closed)] {
            check_follower(key, next.as_deref(), number, found);
        }
        known.check_hours("", self.calendar.as_deref(), self.closed.is_some(), found);
    }
}

impl Directory {
    pub fn ring_group(&self, number: &str) -> Option<RingGroup> {
        self.resource(number)
    }

    /// The groups of a site, by number.
    pub fn ring_groups(&self, site: &SiteId) -> Vec<(String, RingGroup)> {
        let groups = self.resources_of::<RingGroup>();
        let groups = groups.filter(|(_, group)| group.site.as_ref() == Some(site));
        let groups = groups.map(|(number, group)| (number.to_owned(), group));
        groups.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::directory::{Dialled, Numbering, read};

    const SITES: &str = r#"
        [[site]]
        id = "R3"
        name_zh = "青峰"
        prefix = "5"
        class = "reservoir"
        nodes = ["r3"]
        [[site]]
        id = "HQ"
        name_zh = "总部"
        prefix = "6"
        class = "headquarters"
        nodes = ["hq1"]
        [[extension]]
        number = "5101"
        site = "R3"
        kind = "desk_phone"
        [[extension]]
        number = "5102"
        site = "R3"
        kind = "desk_phone"
        [[extension]]
        number = "5190"
        site = "R3"
        kind = "gateway"
    "#;

    fn with(group: &str) -> Result<Directory, Vec<String>> {
        let faults = read(&format!("{SITES}\n[[group]]\n{group}"));
        faults.map_err(|all| all.into_iter().map(|one| one.to_string()).collect())
    }

    #[test]
    fn a_group_is_dialled_at_its_site_and_found_from_others() {
        let directory = with(
            "number = '5600'\nsite = 'R3'\nname = '防汛办'\nmembers = ['５１０１', '51-02']\n\
             order = 'longest_idle'\nthen = '6001'",
        )
        .unwrap();
        let group = directory.ring_group("5600").unwrap();
        assert_eq!(
            group.members.iter().map(Extension::as_str).collect::<Vec<_>>(),
            ["5101", "5102"]
        );
        assert_eq!((group.order, group.ring_s), (RingOrder::LongestIdle, RING_TIMEOUT_S));
        let numbering = Numbering::default();
        let dials = |site: &str| directory.route(&numbering, &site.parse().unwrap(), "5600");
        assert_eq!(dials("R3"), Dialled::RingGroup("5600".parse().unwrap()));
        assert!(matches!(dials("HQ"), Dialled::Elsewhere { site, .. } if site.as_str() == "R3"));
    }

    #[test]
    fn what_cannot_ring_together_is_named() {
        for (group, fault) in [
            ("number = '5600'\nsite = 'R3'\nmembers = []", "nothing is listed"),
            ("number = '5600'\nsite = 'R3'\nmembers = ['5199']", "no extension 5199"),
            ("number = '5600'\nsite = 'R3'\nmembers = ['5190']", "no telephone of R3"),
            ("number = '5600'\nsite = 'R3'\nmembers = ['5101', '5101']", "named twice"),
            ("number = '6600'\nsite = 'R3'\nmembers = ['5101']", "does not begin with 5"),
            ("number = '5102'\nsite = 'R3'\nmembers = ['5101']", "already belongs to"),
            ("number = '5500'\nsite = 'R3'\nmembers = ['5101']", "already belongs to"),
            ("number = '5600'\nsite = 'R3'\nmembers = ['5101']\nthen = '5600'", "cannot follow"),
            ("number = '5600'\nsite = 'R3'\nmembers = ['5101']\nring_s = 1", "out of range"),
            ("number = '5600'\nsite = 'R9'\nmembers = ['5101']", "no site R9"),
            (
                "number = '5600'\nsite = 'R3'\nmembers = ['5101', '5102']\norder = 'in_turn'\n\
                 ring_s = 80",
                "160 s in all",
            ),
        ] {
            let faults = with(group).unwrap_err();
            assert!(faults.iter().any(|one| one.contains(fault)), "{group}: {faults:?}");
        }
    }
}
