//! Talk groups (通话组): a number at which one member speaks at a time and all others listen.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::fault::{Findings, fault};
use super::keyword::words;
use super::person::RoleKind;
use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use crate::id::{Extension, SiteId};

pub const TALK_PRIORITY_MAX: u8 = 9;
/// The talk priority of radios, and of people without a role.
pub const USUAL_TALK_PRIORITY: u8 = 3;
/// The talk priority of a site's duty officer, the lowest role that commands.
pub const COMMAND_TALK_PRIORITY: u8 = 5;
/// Sites that may grant the floor of one group.
pub const GRANTING_SITES_MAX: usize = 8;
const MEMBERS_MAX: usize = 1_000;

words! {
    /// How a telephone asks for the floor.
    TalkBy {
        Key = "key", "按键";
        Voice = "voice", "声控";
    }
}

/// Kind `talk_group`, under the number that is dialled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TalkGroup {
    pub name: String,
    /// The first in reach grants the floor.
    pub sites: Vec<SiteId>,
    pub members: Vec<Extension>,
    /// By number, where it is not the usual one.
    pub priorities: BTreeMap<String, u32>,
    pub floor_request: TalkBy,
    /// The time limit of a turn.
    pub talk_time_max_s: u32,
    /// Every telephone of the directory may dial it.
    pub open: bool,
}

impl Default for TalkGroup {
    fn default() -> Self {
        Self {
            name: String::new(),
            sites: Vec::new(),
            members: Vec::new(),
            priorities: BTreeMap::new(),
            floor_request: TalkBy::Key,
            talk_time_max_s: 60,
            open: false,
        }
    }
}

impl ResourceBody for TalkGroup {
    const KIND: &'static str = "talk_group";

    fn check(&self, number: &str, known: &Directory, found: &mut Findings<'_>) {
        let Some(first) = self.sites.first() else { return found.some("sites", 0) };
        if known.sites.contains_key(first) {
            known.check_shared_number::<Self>(number, &self.name, first, found);
        }
        found.at_most("sites", self.sites.len(), GRANTING_SITES_MAX);
        for (at, site) in self.sites.iter().enumerate() {
            if !known.sites.contains_key(site) {
                found.unknown(format!("sites.{at}"), RecordRef::Site(site.clone()));
            } else if self.sites.iter().take(at).any(|one| one == site) {
                found.twice(format!("sites.{at}"), site);
            }
        }
        self.check_members(known, found);
        for (member, priority) in &self.priorities {
            let path = format!("priorities.{member}");
            found.range(path.as_str(), *priority, 1, TALK_PRIORITY_MAX.into());
            if !known.can_talk(member) {
                let fault = fault!(
                    UnknownReference,
                    "{member} 不是话机或电台",
                    "{member} is no telephone or radio",
                    "改正号码，或删去这一项",
                    "correct the number, or remove it",
                );
                found.add(path, fault);
            }
        }
        found.range("talk_time_max_s", self.talk_time_max_s, 5, 300);
    }
}

impl TalkGroup {
    fn check_members(&self, known: &Directory, found: &mut Findings<'_>) {
        found.at_most("members", self.members.len(), MEMBERS_MAX);
        for (at, member) in self.members.iter().enumerate().take(MEMBERS_MAX) {
            match self.members.iter().take(at).any(|one| one == member) {
                true => found.twice(format!("members.{at}"), member),
                false => known.require_talker(format!("members.{at}"), member, found),
            }
        }
        if let Some([one, other]) = known.same_channel(self.members.iter().map(Extension::as_str)) {
            let fault = fault!(
                BadValue,
                "电台 {one} 和 {other} 在同一信道，会互相转发不止",
                "the radios {one} and {other} are on one channel, and would echo",
                "只保留其中一部",
                "keep one of them",
            );
            found.add("members", fault);
        }
    }
}

impl Directory {
    pub fn talk_group(&self, number: &str) -> Option<TalkGroup> {
        self.resource(number)
    }

    pub fn talk_groups(&self) -> impl Iterator<Item = (&str, TalkGroup)> {
        self.resources_of()
    }

    /// The talk priority of a number for which its group names none.
    pub fn talk_priority(&self, number: &str) -> u8 {
        if let Some(radio) = self.radio(number) {
            return u8::try_from(radio.priority).unwrap_or(TALK_PRIORITY_MAX);
        }
        let roles = self.person_at(number).into_iter().flat_map(|person| &person.roles);
        let priorities = roles.map(|held| match held.role {
            RoleKind::Commander => 8,
            RoleKind::ChiefDispatcher => 7,
            RoleKind::Dispatcher => 6,
            RoleKind::SiteDuty => COMMAND_TALK_PRIORITY,
            _ => USUAL_TALK_PRIORITY,
        });
        priorities.max().unwrap_or(USUAL_TALK_PRIORITY)
    }
}

#[cfg(test)]
mod tests {
    use crate::directory::{Dialled, Directory, Numbering, Reception, read};

    const SITE: &str = r#"
        site = [{ id = "R3", name_zh = "青峰", prefix = "5", class = "reservoir", nodes = ["r3"] }]
        extension = [
            { number = "5101", site = "R3", kind = "desk_phone" },
            { number = "5190", site = "R3", kind = "gateway" },
            { number = "5191", site = "R3", kind = "gateway" },
        ]
    "#;

    fn with(sections: &str) -> Result<Directory, String> {
        read(&format!("{SITE}\n{sections}"))
            .map_err(|all| all.iter().map(ToString::to_string).collect())
    }

    #[test]
    fn groups_and_radios_are_dialled_however_they_were_typed() {
        let directory = with(
            "[[radio]]\nnumber = '５１９０'\nkind = 'short_wave'\nkey_on = '＊'\nselcall = '12-345'\n\
             [[radio]]\nnumber = '5195'\nkind = 'satellite'\nthrough = '5191'\n\
             dial = '174 0000 0001'\n\
             [[talk_group]]\nnumber = '5700'\nsites = ['R3']\nmembers = ['51-01', '5190', '5195']\n\
             priorities = { '５１０１' = 7 }",
        )
        .unwrap();
        let short_wave = directory.radio("5190").unwrap();
        assert_eq!((short_wave.reception(), short_wave.attack_ms()), (Reception::Level, 200));
        assert_eq!((&*short_wave.key_on, short_wave.selcall.as_deref()), ("*", Some("12345")));
        assert_eq!(directory.talk_group("5700").unwrap().priorities["5101"], 7);
        let (numbering, site) = (Numbering::default(), "R3".parse().unwrap());
        let dials = |number| directory.route(&numbering, &site, number);
        assert_eq!(dials("5700"), Dialled::TalkGroup("5700".parse().unwrap()));
        assert_eq!(dials("5195"), Dialled::Local("5195".parse().unwrap()));
        let behind = |device, shown| directory.radio_behind(&numbering, device, shown);
        assert_eq!(behind("5191", Some("+8617400000001")).as_deref(), Some("5195"));
        assert_eq!(behind("5191", Some("17400000002")), None);
    }

    #[test]
    fn what_could_not_work_is_named() {
        let group = "[[talk_group]]\nnumber = '5700'\nsites = ['R3']\n";
        let two = "[[radio]]\nnumber = '5190'\nchannel = 'V3'\n\
                   [[radio]]\nnumber = '5191'\nchannel = 'v3'\n";
        for (sections, fault) in [
            ("[[radio]]\nnumber = '5101'".to_owned(), "5101 is no gateway"),
            ("[[radio]]\nnumber = '5195'\nthrough = '5190'".into(), "go together"),
            ("[[radio]]\nnumber = '5101'\nthrough = '5190'\ndial = '2'".into(), "already belongs"),
            ("[[radio]]\nnumber = '5190'\nkey_on = 'x'".into(), "cannot be sent"),
            ("[[talk_group]]\nnumber = '5101'\nsites = ['R3']".into(), "already belongs"),
            ("[[talk_group]]\nnumber = '5700'\nsites = ['R9']".into(), "no site R9"),
            (format!("{group}members = ['5199']"), "no extension 5199"),
            (format!("{group}priorities = {{ 5101 = 10 }}"), "out of range"),
            (format!("{two}{group}members = ['5190', '5191']"), "would echo"),
        ] {
            let faults = with(&sections).unwrap_err();
            assert!(faults.contains(fault), "{sections}: {faults}");
        }
    }
}
