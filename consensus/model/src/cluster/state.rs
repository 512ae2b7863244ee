//! Everything that the cluster has agreed on, as data.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::api_tokens::ApiToken;
use super::credentials::{Phc, SipSecret};
use super::history::History;
use super::member::{Member, MemberRole, Profile};
use super::rendering::Rendering;
use crate::directory::Directory;
use crate::format::FIRST_LEVEL;
use crate::id::{ApiTokenName, ClusterId, Extension, Hash, NodeId, PersonId, WallMs};
use crate::journal::Head;

/// The cluster as it was founded, and the next free id.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    pub id: ClusterId,
    pub profile: Profile,
    pub founded: WallMs,
    pub next_node: u64,
}

/// A token, known only by the hash of its secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenState {
    pub role: MemberRole,
    pub expires: WallMs,
    pub used_by: Option<NodeId>,
}

/// A line of the duty board.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoardLine {
    pub text: String,
    /// 1 for the first text; every change adds 1, wiping included.
    pub revision: u64,
    /// Hash over every text this line ever held, in order: two copies agree on
    /// it only when none was lost, doubled or swapped.
    pub chain: Hash,
    pub by: Option<PersonId>,
    pub at: WallMs,
}

/// Everything agreed on. Cloning is cheap: a table is copied only when it
/// changes while somebody still reads the old one.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct State {
    pub cluster: Option<Cluster>,
    pub members: Arc<BTreeMap<NodeId, Member>>,
    pub tokens: Arc<BTreeMap<Hash, TokenState>>,
    pub directory: Arc<Directory>,
    pub history: Arc<History>,
    /// Shared texts: each batch of decisions copies the table.
    pub board: Arc<BTreeMap<Arc<str>, Arc<BoardLine>>>,
    pub heads: Arc<BTreeMap<NodeId, Head>>,
    /// What devices sign in with.
    pub secrets: Arc<BTreeMap<Extension, SipSecret>>,
    /// By the hash of what is to be heard (`directory::Source::hash`).
    pub renderings: Arc<BTreeMap<Hash, Rendering>>,
    pub passwords: Arc<BTreeMap<PersonId, Phc>>,
    pub api_tokens: Arc<BTreeMap<ApiTokenName, ApiToken>>,
    /// Where in the log the newest removal of a member stands; 0: nobody was removed.
    pub removed_at: u64,
    /// The format level that a person raised the cluster to; 0: nobody did.
    pub raised_to: u8,
    /// Sites record dispatch and emergency calls unless their policy says otherwise. It holds in
    /// clusters that were founded at level 3 or later, and never changes.
    pub records_by_default: bool,
    /// The newest leader's stamp applied; stamps never run backwards.
    pub now: WallMs,
}

impl State {
    /// The format level up to which nodes may write.
    pub fn level(&self) -> u8 {
        self.raised_to.max(FIRST_LEVEL)
    }

    pub fn member_named(&self, name: &str) -> Option<&Member> {
        self.members.values().find(|member| member.name.as_str() == name)
    }
}
