//! What a decision changed, for whoever follows the cluster from outside. Every node that
//! has applied the same log tells the same events. It refuses to tell secrets, and what
//! only nodes need of each other.

use serde::{Deserialize, Serialize};

use super::decision::Proposal;
use super::member::MemberRole;
use super::state::{BoardLine, State};
use super::{Applied, RecordKey};
use crate::codec::Stored;
use crate::id::{NodeId, NodeName, PersonId, SiteId, WallMs};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// Where in the log it was decided: the same at every node.
    pub revision: u64,
    pub at: WallMs,
    pub by: Option<PersonId>,
    pub changes: Vec<EventKind>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventKind {
    /// `None`: the line was wiped before, and its place is needed.
    Line {
        key: String,
        line: Option<BoardLine>,
    },
    Directory {
        version: u64,
    },
    Member {
        node: NodeId,
        name: NodeName,
        site: SiteId,
        role: MemberRole,
    },
    MemberGone {
        node: NodeId,
    },
}

impl Stored for Event {
    const KIND: u8 = 5;
    const VERSION: u8 = 1;
    /// The roles of all members at once.
    const MAX_BYTES: usize = 1 << 20;
    const NAME: &'static str = "event";
}

impl State {
    /// What applying `proposal` changed just now; `None`: nothing that is told.
    pub fn event(&self, proposal: &Proposal, applied: &Applied) -> Option<Event> {
        let changes: Vec<EventKind> =
            applied.touched.iter().filter_map(|key| self.became(key)).collect();
        let (revision, by) = (applied.answer.index, proposal.author.person.clone());
        (!changes.is_empty()).then_some(Event { revision, at: self.now, by, changes })
    }

    fn became(&self, touched: &RecordKey) -> Option<EventKind> {
        match touched {
            RecordKey::Board(key) => {
                let line = self.board.get(key.as_str()).map(|line| BoardLine::clone(line));
                Some(EventKind::Line { key: key.clone(), line })
            }
            RecordKey::DirectoryVersion => {
                Some(EventKind::Directory { version: self.directory.version })
            }
            RecordKey::Member(node) => Some(match self.members.get(node) {
                Some(member) => EventKind::Member {
                    node: *node,
                    name: member.name.clone(),
                    site: member.site.clone(),
                    role: member.role,
                },
                None => EventKind::MemberGone { node: *node },
            }),
            RecordKey::Cluster
            | RecordKey::Clock
            | RecordKey::Forgotten
            | RecordKey::RemovedAt
            | RecordKey::Level
            | RecordKey::RecordsByDefault
            | RecordKey::Token(_)
            | RecordKey::Head(_)
            | RecordKey::Directory(_)
            | RecordKey::Revision(_)
            | RecordKey::Replaced(..)
            | RecordKey::Answer(_)
            | RecordKey::Secret(_)
            | RecordKey::Rendering(_)
            | RecordKey::ApiToken(_)
            | RecordKey::Password(_) => None,
        }
    }
}
