//! A talk call as a record: a group call, all call or roll call, a temporary group or a bridge.
//! Each site that knows of an open one rings its own members, so a cut changes nothing for them.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState, Switch};

/// Dialled alone, it connects a console's talk line; with six digits, a temporary group.
pub const TALK_CODE: &str = "*44";
/// Most members of a temporary group or a bridge.
pub const CALL_MEMBERS_MAX: usize = 48;
/// After a roll call, for the other sites' reports to arrive.
const REPORT_TIMEOUT_MS: u64 = 5_000;

#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum TalkCallKind {
    GroupCall,
    RollCall,
    AllCall,
    Temporary,
    Bridge,
}

impl TalkCallKind {
    /// Whether it makes a group of its own; the others call a fixed one.
    pub fn makes_group(self) -> bool {
        !matches!(self, Self::GroupCall | Self::RollCall)
    }

    /// After this it ends by itself, so that a forgotten one holds no telephone for ever.
    pub fn duration_max_ms(self) -> u64 {
        60_000
            * match self {
                Self::RollCall | Self::AllCall => 10,
                Self::GroupCall => 2 * 60,
                Self::Temporary | Self::Bridge => 24 * 60,
            }
    }
}

/// A member in a roll call, the best first.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum TalkAttendance {
    /// It has pressed 1, or spoken.
    Present,
    /// It was on the line, and did neither.
    Silent,
    Busy,
    NoAnswer,
    NotRegistered,
    /// Its site has not reported.
    NotReached,
    Waiting,
}

/// Numbers and names are in the texts, so that they can be erased.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum TalkCallEvent {
    /// Texts: its name, then its members. It is repeated for a site that a new member brings in.
    Opened {
        kind: TalkCallKind,
        group: String,
        /// The first of them grant the floor of a group that it makes. An all call reaches only
        /// members of these.
        sites: Vec<SiteId>,
        until: WallMs,
    },
    /// Texts: the member.
    Member {
        is_in: Switch,
    },
    /// Texts: the members.
    Answered {
        attendance: TalkAttendance,
    },
    Closed,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct TalkCallOrder {
    pub at: WallMs,
    pub site: SiteId,
    /// `None`: a plan.
    pub who: Option<PersonId>,
    pub kind: TalkCallKind,
    pub group: String,
    pub name: String,
    pub sites: Vec<SiteId>,
    pub until: WallMs,
    pub members: Vec<String>,
}

/// A group call, all call, roll call, temporary group or bridge as the sum of its facts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TalkCall {
    /// `None`: that fact has not come here.
    pub order: Option<TalkCallOrder>,
    /// Who was added or removed since.
    pub changes: BTreeMap<String, Switch>,
    pub answers: BTreeMap<String, (TalkAttendance, WallMs)>,
    pub closed_at: Option<WallMs>,
}

impl TalkCall {
    /// The number of the group that it makes.
    pub fn number(id: RecordId) -> String {
        format!("{TALK_CODE}{:06}", u128::from_be_bytes(id.0) % 1_000_000)
    }

    /// `None`: it has ended, or is not known here.
    pub fn running(&self, now: WallMs) -> Option<&TalkCallOrder> {
        self.order.as_ref().filter(|order| self.closed_at.is_none() && now < order.until)
    }

    /// These and those that it names itself, as they were changed since.
    pub fn with_changes(&self, mut members: BTreeSet<String>) -> BTreeSet<String> {
        members.extend(self.order.iter().flat_map(|order| order.members.iter().cloned()));
        members.extend(self.changes.keys().cloned());
        members.retain(|member| !self.has_removed(member));
        members
    }

    pub fn has_removed(&self, member: &str) -> bool {
        self.changes.get(member).is_some_and(|is_in| !is_in.on)
    }

    /// Sites report those who did not answer only when it has ended.
    fn awaits_reports(&self, now: WallMs) -> bool {
        let ends = self.order.iter().map(|order| order.until).chain(self.closed_at);
        ends.min().is_some_and(|end| now < end.plus_ms(REPORT_TIMEOUT_MS))
    }

    pub fn attendance(&self, member: &str, now: WallMs) -> (TalkAttendance, Option<WallMs>) {
        match self.answers.get(member) {
            Some((attendance, at)) => (*attendance, Some(*at)),
            None if self.awaits_reports(now) => (TalkAttendance::Waiting, None),
            None => (TalkAttendance::NotReached, None),
        }
    }
}

impl RecordState for TalkCall {
    const KIND: &'static str = "talk_call";
    type Event = TalkCallEvent;

    fn fold(&mut self, entry: RecordEntry<TalkCallEvent>) {
        let RecordEntry { site, at, who, event, texts, .. } = entry;
        let mut texts = texts.into_iter();
        match event {
            TalkCallEvent::Opened { kind, group, sites, until } => {
                let (name, members) = (texts.next().unwrap_or_default(), texts.collect());
                let order =
                    TalkCallOrder { at, site, who, kind, group, name, sites, until, members };
                self.order = self.order.take().into_iter().chain([order]).min();
            }
            TalkCallEvent::Member { is_in } => {
                for member in texts {
                    let known = self.changes.entry(member).or_default();
                    *known = is_in.max(*known);
                }
            }
            TalkCallEvent::Answered { attendance } => {
                for member in texts {
                    let known = self.answers.entry(member).or_insert((attendance, at));
                    *known = (attendance, at).min(*known);
                }
            }
            TalkCallEvent::Closed => self.closed_at = self.closed_at.into_iter().chain([at]).min(),
        }
    }

    fn is_open(&self) -> bool {
        self.order.is_some() && self.closed_at.is_none()
    }
}
