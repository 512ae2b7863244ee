//! What needs agreement. A decision goes through Raft, is stamped by the leader
//! and may be refused; the refusal is as deterministic as the change.

use core::net::SocketAddr;

use serde::{Deserialize, Serialize};

use super::api_tokens::ApiGrant;
use super::refusal::Refusal;
use super::{PackedChanges, Phc, Rendering, SipSecret};
use crate::codec::{self, Stored};
use crate::directory::ChangeSet;
use crate::format::{FIRST_LEVEL, NEWEST_LEVEL, THIRD_LEVEL};
use crate::id::{ApiTokenName, ClusterId, Extension, Hash, NodeId, PersonId, RequestKey, WallMs};
use crate::journal::Head;

pub use super::member::{Candidate, Member, MemberRole, Profile};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decision {
    /// The first decision of all: who we are, and the first member.
    Found {
        cluster: ClusterId,
        profile: Profile,
        first: Candidate,
    },
    /// Lets one node join once, in that role.
    MintToken {
        secret_hash: Hash,
        role: MemberRole,
        expires: WallMs,
    },
    /// A node joins with a token's secret; asking again with the same key gives
    /// the same id.
    Join {
        secret_hash: Hash,
        candidate: Candidate,
    },
    RemoveMember {
        node: NodeId,
    },
    /// A member moved to other addresses.
    MoveMember {
        node: NodeId,
        addresses: Vec<SocketAddr>,
    },
    EditDirectory {
        based_on: u64,
        changes: ChangeSet,
    },
    /// A line of the duty board; an empty text wipes it.
    Post {
        key: String,
        text: String,
    },
    /// How far nodes' journals have come.
    Heads {
        heads: Vec<Head>,
    },
    /// What devices sign in with.
    Secrets {
        secrets: Vec<(Extension, SipSecret)>,
    },
    /// Sounds that were rendered and wait to be fetched.
    Stage {
        renderings: Vec<(Hash, Rendering)>,
    },
    /// A person's password, hashed where it was typed.
    SetPassword {
        person: PersonId,
        phc: Phc,
    },
    /// Who votes from now on, and who listens: all of it or nothing.
    SetRoles {
        roles: Vec<(NodeId, MemberRole)>,
    },
    /// From here on nodes may write what this format level brought. It is never lowered.
    RaiseLevel {
        level: u8,
    },
    /// An edit that the history keeps.
    ReviseDirectory {
        based_on: u64,
        changes: ChangeSet,
        note: String,
    },
    /// A long edit that the history keeps.
    RevisePacked {
        based_on: u64,
        changes: PackedChanges,
        note: String,
    },
    /// Lets a program use the API for a person.
    IssueApiToken {
        name: ApiTokenName,
        grant: ApiGrant,
    },
    RevokeApiToken {
        name: ApiTokenName,
    },
}

impl Decision {
    /// Whether it says who belongs to the cluster.
    pub fn is_membership(&self) -> bool {
        match self {
            Self::MintToken { .. }
            | Self::Join { .. }
            | Self::RemoveMember { .. }
            | Self::MoveMember { .. }
            | Self::SetRoles { .. }
            | Self::RaiseLevel { .. } => true,
            Self::Found { .. }
            | Self::EditDirectory { .. }
            | Self::ReviseDirectory { .. }
            | Self::RevisePacked { .. }
            | Self::Post { .. }
            | Self::Heads { .. }
            | Self::Secrets { .. }
            | Self::Stage { .. }
            | Self::SetPassword { .. }
            | Self::IssueApiToken { .. }
            | Self::RevokeApiToken { .. } => false,
        }
    }
}

impl Decision {
    /// The format level that a node must know to apply it.
    pub fn level(&self) -> u8 {
        match self {
            Self::RaiseLevel { level } => (*level).max(FIRST_LEVEL + 1),
            Self::EditDirectory { changes, .. } => changes.level(),
            Self::ReviseDirectory { changes, .. } => changes.level().max(FIRST_LEVEL + 1),
            Self::RevisePacked { .. }
            | Self::IssueApiToken { .. }
            | Self::RevokeApiToken { .. } => THIRD_LEVEL,
            _ => FIRST_LEVEL,
        }
    }
}

/// Who asked.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Author {
    pub node: NodeId,
    pub person: Option<PersonId>,
}

/// A decision on its way into the log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    pub key: RequestKey,
    /// The index that the proposer had seen when it first sent this key. Older
    /// than what the cluster remembers, and the proposal is refused.
    pub since: u64,
    /// Stamped by the leader.
    pub at: WallMs,
    pub author: Author,
    pub decision: Decision,
}

impl Stored for Proposal {
    const KIND: u8 = 1;
    const VERSION: u8 = NEWEST_LEVEL;
    const MAX_BYTES: usize = 2 << 20;
    const NAME: &'static str = "proposal";

    fn version(&self) -> u8 {
        self.decision.level()
    }

    fn from_older(version: u8, body: &[u8]) -> Option<Self> {
        codec::same_shape(version, body)
    }
}

/// What a decision brought.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    Founded { node: NodeId },
    Minted,
    Joined { node: NodeId },
    Removed,
    Moved,
    Directory { version: u64 },
    Posted { revision: u64 },
    Heads,
    Secrets,
    Staged,
    PasswordSet,
    RolesSet,
    Level { level: u8 },
    ApiTokenIssued,
    ApiTokenRevoked,
}

/// What the proposer is told.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// Where in the log it was decided.
    pub index: u64,
    pub result: Result<Outcome, Refusal>,
}

impl Answer {
    pub(super) fn level(&self) -> u8 {
        match self.result {
            Ok(Outcome::Level { .. }) => FIRST_LEVEL + 1,
            Ok(Outcome::ApiTokenIssued | Outcome::ApiTokenRevoked) | Err(Refusal::ApiToken(_)) => {
                THIRD_LEVEL
            }
            _ => FIRST_LEVEL,
        }
    }
}

impl Stored for Answer {
    const KIND: u8 = 2;
    const VERSION: u8 = NEWEST_LEVEL;
    const MAX_BYTES: usize = 64 << 10;
    const NAME: &'static str = "answer";

    fn version(&self) -> u8 {
        self.level()
    }

    fn from_older(version: u8, body: &[u8]) -> Option<Self> {
        codec::same_shape(version, body)
    }
}
