//! One shift of a site as a record: who stood in for whom, its duty log, and its hand-over. Nothing
//! in it is overwritten; corrections are appended. It is open while a matter is followed up.

mod duty_log;
mod hand_over;
mod refusal;
mod signing;
mod stand_in;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use weir_model::directory::DutyTeam;
use weir_model::id::{Hash, PersonId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

pub use hand_over::{AlarmLine, alarm_lines};
pub use refusal::ShiftRefusal;
pub use signing::Signature;
pub use stand_in::SiteShift;

/// The head of a duty log: 天气, 雨情, 水情, 工情, 险情, 灾情.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum ReportTopic {
    Weather,
    Rain,
    Water,
    Works,
    Dangers,
    Damage,
}

/// How the matter of a log entry came in or went out.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum LogChannel {
    Telephone,
    Fax,
    Document,
    InPerson,
    System,
}

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum AdditionKind {
    Correction,
    /// The leader's.
    Instruction,
    /// It closes an entry that is followed up.
    Result,
}

/// 交班人, 接班人, 带班领导.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum SignerRole {
    Outgoing,
    Incoming,
    Leader,
}

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum OpenItemKind {
    Alarm,
    Run,
    Matter,
    Line,
    Site,
    MissedCall,
    EmergencyMode,
    Order,
    Response,
    Fax,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum ShiftChange {
    /// What the schedule said while the shift ran; it may say something else later.
    Staffed {
        ends: WallMs,
        team: DutyTeam,
    },
    /// `by` takes the seat that the schedule gives to `planned`.
    Replaced {
        planned: PersonId,
        by: PersonId,
        revision: u64,
    },
    Reported {
        topic: ReportTopic,
        revision: u64,
    },
    /// Its texts are the other party, the content, what is proposed, and who handles it.
    Logged {
        entry: String,
        at: WallMs,
        how: LogChannel,
        follow: bool,
        source: Option<String>,
    },
    Added {
        entry: String,
        addition: String,
        kind: AdditionKind,
    },
    /// One of the items that are handed over, written before the first signature. Its texts are
    /// Chinese and English.
    Listed {
        list: String,
        position: usize,
        kind: OpenItemKind,
        key: String,
    },
    /// Its text is the signer's note.
    Signed {
        role: SignerRole,
        list: String,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShiftEvent {
    pub site: SiteId,
    pub starts: WallMs,
    #[serde(flatten)]
    pub change: ShiftChange,
}

/// A text, with when and by whom it was written.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct AuthoredText {
    pub at: WallMs,
    pub who: Option<PersonId>,
    pub text: String,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct LogEntry {
    pub content: AuthoredText,
    /// When it happened.
    pub at: WallMs,
    pub how: LogChannel,
    pub party: String,
    pub proposal: String,
    pub handler: String,
    pub follow: bool,
    /// The proposed line that it was made of.
    pub source: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct HandedItem {
    pub kind: OpenItemKind,
    /// The same for as long as the item is open.
    pub key: String,
    pub zh: String,
    pub en: String,
}

/// One shift of a site: its stand-ins, its duty log and its hand-over.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Shift {
    /// Its site and its start. `None`: nothing was written about it.
    pub of: Option<(SiteId, WallMs)>,
    /// When that was written, the shift's end, and its team.
    pub staffed: Option<(WallMs, WallMs, DutyTeam)>,
    /// Keyed by the scheduled person. The highest revision wins.
    pub replaced: BTreeMap<PersonId, (u64, WallMs, PersonId)>,
    pub reports: BTreeMap<ReportTopic, (u64, AuthoredText)>,
    pub entries: BTreeMap<String, LogEntry>,
    /// By their entry and their own id.
    pub additions: BTreeMap<(String, String), (AuthoredText, AdditionKind)>,
    /// With the list that each has signed.
    pub signatures: BTreeMap<SignerRole, (AuthoredText, String)>,
    listed: BTreeMap<(String, usize), HandedItem>,
}

/// Keeps the lesser or the greater of two values, so that the order of facts does not matter.
fn merge<K: Ord, V>(map: &mut BTreeMap<K, V>, key: K, value: V, pick: fn(V, V) -> V) {
    let value = match map.remove(&key) {
        Some(known) => pick(known, value),
        None => value,
    };
    map.insert(key, value);
}

impl Shift {
    pub fn id(site: &SiteId, starts: WallMs) -> RecordId {
        let parts = [Self::KIND.as_bytes(), site.as_str().as_bytes(), &starts.0.to_be_bytes()];
        RecordId(Hash::of(&parts).0.first_chunk().copied().unwrap_or_default())
    }

    /// Who sits in the seat that the schedule gives to `planned`.
    pub fn seated<'a>(&'a self, planned: &'a PersonId) -> &'a PersonId {
        self.replaced.get(planned).map_or(planned, |(_, _, by)| by)
    }

    /// The planned team after all swaps. A substitute who stands in is no longer a substitute.
    pub fn team(&self, planned: &DutyTeam) -> DutyTeam {
        let leader = planned.leader.as_ref().map(|one| self.seated(one).clone());
        let mut taken = Vec::from_iter(leader.clone());
        let mut seat = |people: &[PersonId]| {
            let mut seated: Vec<_> = people.iter().map(|one| self.seated(one).clone()).collect();
            seated.retain(|one| {
                let is_new = !taken.contains(one);
                taken.push(one.clone());
                is_new
            });
            seated
        };
        let officers = seat(&planned.officers);
        DutyTeam { leader, officers, substitutes: seat(&planned.substitutes) }
    }

    /// The oldest first.
    pub fn additions_to(&self, entry: &str) -> Vec<&(AuthoredText, AdditionKind)> {
        let from = self.additions.range((entry.to_owned(), String::new())..);
        let own = from.take_while(|((of, _), _)| of == entry);
        let mut all: Vec<_> = own.map(|(_, addition)| addition).collect();
        all.sort();
        all
    }

    /// Entries that are followed up and have no result yet.
    pub fn open_matters(&self) -> impl Iterator<Item = (&String, &LogEntry)> {
        self.entries.iter().filter(|(id, entry)| {
            let is_result = |(_, kind): &&(_, AdditionKind)| *kind == AdditionKind::Result;
            entry.follow && !self.additions_to(id).iter().any(is_result)
        })
    }

    /// What was open at the first signature. `None`: nobody has signed.
    pub fn handed_items(&self) -> Option<Vec<&HandedItem>> {
        let (_, signed) = self.signatures.values().min()?;
        Some(
            self.listed
                .iter()
                .filter(|((list, _), _)| list == signed)
                .map(|(_, item)| item)
                .collect(),
        )
    }

    pub fn is_handed_over(&self) -> bool {
        [SignerRole::Outgoing, SignerRole::Incoming]
            .iter()
            .all(|one| self.signatures.contains_key(one))
    }

    /// The roles in which a person with write access to the log can sign now. A seat that the
    /// schedule leaves empty is anybody's, but then nobody signs in two roles.
    pub fn may_sign(&self, person: &PersonId, own: &DutyTeam, next: &DutyTeam) -> Vec<SignerRole> {
        let has_signed = self.signatures.values().any(|(by, _)| by.who.as_ref() == Some(person));
        let holds = |seats: Vec<&PersonId>| match seats.is_empty() {
            true => !has_signed,
            false => seats.contains(&person),
        };
        let leaders = own.leader.iter().chain(&next.leader).collect();
        let roles = [
            (SignerRole::Outgoing, holds(own.officers.iter().collect())),
            (SignerRole::Incoming, holds(next.officers.iter().collect())),
            (SignerRole::Leader, holds(leaders) && !self.signatures.is_empty()),
        ];
        let open =
            roles.into_iter().filter(|(role, may)| *may && !self.signatures.contains_key(role));
        open.map(|(role, _)| role).collect()
    }
}

impl RecordState for Shift {
    const KIND: &'static str = "shift";
    type Event = ShiftEvent;

    fn fold(&mut self, entry: RecordEntry<ShiftEvent>) {
        let RecordEntry { at, who, event, texts, .. } = entry;
        let text = |nth: usize| texts.get(nth).cloned().unwrap_or_default();
        let signed = |nth| AuthoredText { at, who: who.clone(), text: text(nth) };
        self.of = Some((event.site, event.starts));
        match event.change {
            ShiftChange::Staffed { ends, team } => {
                self.staffed = self.staffed.take().max(Some((at, ends, team)));
            }
            ShiftChange::Replaced { planned, by, revision } => {
                merge(&mut self.replaced, planned, (revision, at, by), Ord::max);
            }
            ShiftChange::Reported { topic, revision } => {
                merge(&mut self.reports, topic, (revision, signed(0)), Ord::max);
            }
            ShiftChange::Logged { entry, at, how, follow, source } => {
                let (party, content, proposal, handler) = (text(0), signed(1), text(2), text(3));
                let logged =
                    LogEntry { content, at, how, party, proposal, handler, follow, source };
                merge(&mut self.entries, entry, logged, Ord::min);
            }
            ShiftChange::Added { entry, addition, kind } => {
                merge(&mut self.additions, (entry, addition), (signed(0), kind), Ord::min);
            }
            ShiftChange::Listed { list, position, kind, key } => {
                merge(
                    &mut self.listed,
                    (list, position),
                    HandedItem { kind, key, zh: text(0), en: text(1) },
                    Ord::min,
                );
            }
            ShiftChange::Signed { role, list } => {
                merge(&mut self.signatures, role, (signed(0), list), Ord::min);
            }
        }
    }

    fn is_open(&self) -> bool {
        self.open_matters().next().is_some()
    }
}

#[cfg(test)]
mod tests {
    use weir_model::id::NodeId;

    use super::*;

    fn person(id: &str) -> PersonId {
        id.parse().unwrap()
    }

    fn team(leader: &str, officer: &str) -> DutyTeam {
        let substitutes = vec![person("spare")];
        DutyTeam { leader: Some(person(leader)), officers: vec![person(officer)], substitutes }
    }

    /// The same in both orders.
    fn folded(changes: &[(u64, &str, ShiftChange)]) -> Shift {
        let site: SiteId = "R3".parse().unwrap();
        let entry = |(at, who, change): &(u64, &str, ShiftChange)| RecordEntry {
            node: NodeId(1),
            site: site.clone(),
            at: WallMs(*at),
            who: Some(person(who)),
            event: ShiftEvent { site: site.clone(), starts: WallMs(0), change: change.clone() },
            texts: vec![format!("text {at}")],
        };
        let (mut forwards, mut backwards) = (Shift::default(), Shift::default());
        changes.iter().for_each(|one| forwards.fold(entry(one)));
        changes.iter().rev().for_each(|one| backwards.fold(entry(one)));
        assert_eq!(forwards, backwards);
        forwards
    }

    #[test]
    fn who_knew_of_a_swap_overrules_it_whatever_his_clock_says() {
        let replaced = |by, revision| ShiftChange::Replaced {
            planned: person("li"),
            by: person(by),
            revision,
        };
        let shift = folded(&[(900, "li", replaced("wu", 1)), (100, "li", replaced("spare", 2))]);
        let seated = DutyTeam { substitutes: Vec::new(), ..team("lin", "spare") };
        assert_eq!(shift.team(&team("lin", "li")), seated);
    }

    #[test]
    fn only_a_result_closes_a_matter() {
        let (entry, at, how) = ("a".to_owned(), WallMs(1), LogChannel::Fax);
        let logged = ShiftChange::Logged { entry, at, how, follow: true, source: None };
        let added = |entry: &str, kind| ShiftChange::Added {
            entry: entry.into(),
            addition: format!("{kind:?}"),
            kind,
        };
        let mut changes = vec![
            (1, "li", logged),
            (2, "lin", added("a", AdditionKind::Instruction)),
            (3, "li", added("ab", AdditionKind::Result)),
        ];
        assert!(folded(&changes).is_open());
        changes.push((4, "wu", added("a", AdditionKind::Result)));
        assert!(!folded(&changes).is_open());
    }

    #[test]
    fn each_signs_in_his_own_role_and_the_leader_countersigns() {
        let (own, next, nobody) = (team("lin", "li"), team("ma", "wu"), DutyTeam::default());
        let roles = |shift: &Shift| {
            ["li", "wu", "lin", "spare"].map(|who| shift.may_sign(&person(who), &own, &next))
        };
        let (outgoing, incoming) = (vec![SignerRole::Outgoing], vec![SignerRole::Incoming]);
        assert_eq!(roles(&Shift::default()), [outgoing, incoming.clone(), vec![], vec![]]);
        let item = |list: &str| ShiftChange::Listed {
            list: list.into(),
            position: 0,
            kind: OpenItemKind::Alarm,
            key: String::new(),
        };
        let signed = ShiftChange::Signed { role: SignerRole::Outgoing, list: "b".into() };
        let shift = folded(&[(1, "li", item("a")), (2, "li", item("b")), (3, "li", signed)]);
        assert_eq!(roles(&shift), [vec![], incoming, vec![SignerRole::Leader], vec![]]);
        assert_eq!(shift.may_sign(&person("li"), &nobody, &nobody), []);
        let handed: Vec<_> = shift.handed_items().unwrap().into_iter().map(|one| &one.zh).collect();
        assert_eq!(handed, ["text 2"]);
    }
}
