//! What the leader takes from another node, judged when the proposal arrives and never when it is
//! applied: older nodes replay the same log. A node of a site speaks for its own site only, because
//! what it decided about people and telephones would outlive its removal.

use std::collections::BTreeMap;

use super::decision::Decision;
use super::member::MemberRole;
use super::refusal::Refusal;
use super::state::State;
use crate::both;
use crate::directory::{Change, Endpoint, Person, Record, RecordRef, Scope};
use crate::id::{NodeId, PersonId, SiteId};

const NOT_UPGRADED: &str = both!(
    "集群尚未完成升级，旧程序读不懂这种记录；请先执行 weir upgrade finish",
    "older programs cannot read such a record; run weir upgrade finish first"
);

/// For whom a node that does not vote may decide who signs in, and with what.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum SiteNodes {
    #[default]
    OwnSite,
    EverySite,
}

impl State {
    /// Whether the proposal of `from` may go into the log. `from` is whom the connection's
    /// certificate names.
    ///
    /// # Errors
    /// When somebody else has to decide this.
    pub fn may_propose(
        &self,
        from: NodeId,
        decision: &Decision,
        site_nodes: SiteNodes,
    ) -> Result<(), Refusal> {
        // Older members could not read it. Who raises the level has asked them all.
        if decision.level() > self.level() && !matches!(decision, Decision::RaiseLevel { .. }) {
            let problems = vec![NOT_UPGRADED.to_owned()];
            return Err(Refusal::DirectoryBroken { problems });
        }
        let member = self.members.get(&from);
        let votes = member.is_some_and(|member| member.role == MemberRole::Voter);
        let trusted = votes || site_nodes == SiteNodes::EverySite;
        let site = member.map(|member| &member.site);
        let may = match decision {
            // Nobody knows better how far a journal has come than the node that writes it.
            Decision::Heads { heads } => heads.iter().all(|head| head.id.node == from),
            _ if trusted => true,
            Decision::SetPassword { person, .. } => {
                // One that nobody knows is refused when it is applied, and by name.
                !self.directory.people.contains_key(person) || self.serves_only(person, site)
            }
            Decision::IssueApiToken { grant, .. } => self.serves_only(&grant.person, site),
            Decision::RevokeApiToken { name } => {
                let known = self.api_tokens.get(name);
                known.is_none_or(|token| self.serves_only(&token.grant.person, site))
            }
            Decision::Secrets { secrets } => {
                let known = self.directory.endpoints();
                let at = |number: &str| known.get(number).map(|one| one.site());
                secrets
                    .iter()
                    .all(|(number, _)| at(number.as_str()).is_none_or(|at| Some(at) == site))
            }
            Decision::EditDirectory { changes, .. } | Decision::ReviseDirectory { changes, .. } => {
                self.keeps_others(&changes.changes, site)
            }
            Decision::RevisePacked { changes, .. } => {
                self.keeps_others(&changes.unpack()?.changes, site)
            }
            _ => true,
        };
        if may { Ok(()) } else { Err(Refusal::VotersOnly) }
    }

    /// Whether a person has a role at this site, and belongs to no other.
    fn serves_only(&self, person: &PersonId, site: Option<&SiteId>) -> bool {
        let known = self.directory.people.get(person);
        known.is_some_and(|known| !known.roles.is_empty() && self.is_of(known, site))
    }

    /// Whether a person belongs to no other site than this.
    fn is_of(&self, person: &Person, site: Option<&SiteId>) -> bool {
        let reaches_no_other = |scope: &Scope| match scope {
            Scope::All => false,
            Scope::Sites(sites) => sites.iter().all(|one| Some(one) == site),
        };
        let home = self.directory.home_of(person);
        person.roles.iter().all(|held| reaches_no_other(&held.sites))
            && home.is_none_or(|home| Some(home) == site)
    }

    /// Whether an edit leaves the people and numbers of other sites as they are. Otherwise a node
    /// would make somebody its own for as long as it takes to set a password.
    fn keeps_others(&self, changes: &[Change], site: Option<&SiteId>) -> bool {
        let before = &*self.directory;
        let own = |at: &SiteId| Some(at) == site;
        let person = |one: Option<&Person>| one.is_none_or(|one| self.is_of(one, site));
        let numbers = before.endpoints();
        changes.iter().all(|change| match change {
            Change::Put(Record::Person(after)) => {
                person(Some(after)) && person(before.people.get(&after.id))
            }
            Change::Remove(RecordRef::Person(id)) => person(before.people.get(id)),
            Change::Put(Record::Extension(after)) => {
                own(&after.site) && is_free(&numbers, after.number.as_str(), site)
            }
            Change::Remove(RecordRef::Extension(number)) => {
                is_free(&numbers, number.as_str(), site)
            }
            Change::Put(Record::Zone(after)) => {
                let speakers = after.speakers.iter().map(|speaker| speaker.extension.as_str());
                own(&after.site)
                    && speakers
                        .chain([after.id.as_str()])
                        .all(|number| is_free(&numbers, number, site))
            }
            Change::Remove(RecordRef::Zone(id)) => is_free(&numbers, id.as_str(), site),
            _ => match change.reference() {
                RecordRef::Resource(name) if name.kind() == "person" => {
                    person(before.people.get(name.id()))
                }
                _ => true,
            },
        })
    }
}

/// Whether a number is the site's own, or nobody's.
fn is_free(numbers: &BTreeMap<&str, Endpoint<'_>>, number: &str, site: Option<&SiteId>) -> bool {
    numbers.get(number).is_none_or(|known| Some(known.site()) == site)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::cluster::decision::Member;
    use crate::cluster::{Phc, SipSecret};
    use crate::directory::{ChangeSet, read};
    use crate::id::{Hash, Incarnation, NodeName};
    use crate::journal::{FactId, Head};

    const DEMO: &str = include_str!("../../../../ops/deploy/demo/directory.toml");
    /// A voter at HQ, and a node of R3 that does not vote.
    const HQ: NodeId = NodeId(1);
    const R3: NodeId = NodeId(2);

    fn state() -> State {
        let member = |id, site: &str, role| Member {
            id,
            name: NodeName::new(site.to_lowercase()).unwrap(),
            site: site.parse().unwrap(),
            role,
            addresses: Vec::new(),
            public_key: Vec::new(),
            satellite: false,
        };
        let members = [member(HQ, "HQ", MemberRole::Voter), member(R3, "R3", MemberRole::Learner)];
        State {
            members: Arc::new(members.map(|one| (one.id, one)).into()),
            directory: Arc::new(read(DEMO).unwrap()),
            ..State::default()
        }
    }

    fn password(person: &str) -> Decision {
        let person = PersonId::new(person).unwrap();
        Decision::SetPassword { person, phc: Phc::new("$argon2id$") }
    }

    fn secret(number: &str) -> Decision {
        let secret = SipSecret { md5: [0; 16], sha256: [0; 32] };
        Decision::Secrets { secrets: vec![(number.parse().unwrap(), secret)] }
    }

    fn edit(change: Change) -> Decision {
        Decision::EditDirectory { based_on: 0, changes: ChangeSet { changes: vec![change] } }
    }

    #[test]
    fn a_sites_node_sets_passwords_of_its_own_site_and_no_other() {
        let state = state();
        let from = |node, decision: &Decision| {
            state.may_propose(node, decision, SiteNodes::OwnSite).is_ok()
        };
        let own = [password("li.qingsong"), secret("5101"), secret("5411")];
        let others = [password("lin.guodong"), password("shi.yong"), secret("6101")];
        for decision in own.iter().chain(&others) {
            assert!(from(HQ, decision), "a voter is refused {decision:?}");
        }
        assert!(own.iter().all(|decision| from(R3, decision)));
        for decision in &others {
            assert!(!from(R3, decision), "{decision:?}");
            let opened = state.may_propose(R3, decision, SiteNodes::EverySite);
            assert_eq!(opened, Ok(()), "the setting does not open it");
        }
    }

    /// Each would let it set the password next.
    #[test]
    fn a_sites_node_makes_nobody_its_own_by_an_edit_of_the_directory() {
        let state = state();
        let from =
            |node, change| state.may_propose(node, &edit(change), SiteNodes::OwnSite).is_ok();
        let person = |id: &str| state.directory.people[id].clone();
        let duty = person("li.qingsong");
        let (mut chief, mut risen) = (person("lin.guodong"), duty.clone());
        chief.roles.clone_from(&duty.roles);
        risen.roles.clone_from(&person("lin.guodong").roles);
        let mut taken = state.directory.extensions["6101"].clone();
        taken.site = "R3".parse().unwrap();
        let gone = RecordRef::Person(chief.id.clone());
        for change in [
            Change::Put(Record::Person(chief)),
            Change::Put(Record::Person(risen)),
            Change::Put(Record::Extension(taken)),
            Change::Remove(gone),
        ] {
            assert!(from(HQ, change.clone()), "a voter is refused {change:?}");
            assert!(!from(R3, change.clone()), "{change:?}");
        }
        let mut renamed = duty;
        renamed.name = "李青".into();
        assert!(from(R3, Change::Put(Record::Person(renamed))), "its own people are kept from it");
    }

    #[test]
    fn no_node_says_how_far_anothers_journal_has_come() {
        let state = state();
        let heads = |of: &[NodeId]| {
            let id = |node| FactId { node, incarnation: Incarnation(1), seq: 9 };
            let head = |node: &NodeId| Head { id: id(*node), hash: Hash::default() };
            Decision::Heads { heads: of.iter().map(head).collect() }
        };
        for trust in [SiteNodes::OwnSite, SiteNodes::EverySite] {
            for (node, other) in [(HQ, R3), (R3, HQ)] {
                assert_eq!(state.may_propose(node, &heads(&[node]), trust), Ok(()));
                let false_one = state.may_propose(node, &heads(&[node, other]), trust);
                assert_eq!(false_one, Err(Refusal::VotersOnly));
            }
        }
    }
}
