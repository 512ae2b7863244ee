//! A fact, and where it stands among all facts.

use serde::{Deserialize, Serialize};

use super::body::FactBody;
use super::event::About;
use super::fact_id::FactId;
use super::sealed::SealedTexts;
use crate::codec;
use crate::id::{ConversationId, Hash, SiteId, WallMs};

/// Longest fact that a node writes of its own, encoded.
pub const FACT_MAX_BYTES: usize = 4 << 10;
/// Most parents that a fact names.
pub const PARENTS_MAX: usize = 8;

/// Something that happened, as its node wrote it down.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    pub id: FactId,
    /// The hash of the fact before; zero for the first of an incarnation.
    pub previous: Hash,
    /// The newest committed index that the writer had seen, itself or through
    /// the facts that it builds on.
    pub seen: u64,
    /// 1 + the deepest of the parents; the fact before is always one of them.
    pub depth: u64,
    /// Other nodes' facts that this one builds on, at most [`PARENTS_MAX`].
    pub parents: Vec<FactId>,
    pub site: SiteId,
    /// For display only.
    pub at: WallMs,
    pub body: FactBody,
    /// What it belongs to, together with facts of other sites.
    #[serde(skip)]
    pub about: Option<About>,
    /// How its personal and long texts are sealed; `None`: there are none, or it was written
    /// before they were.
    #[serde(skip)]
    pub texts: Option<SealedTexts>,
}

impl Fact {
    /// The conversation that a call or a conference belongs to: the one that began with it,
    /// unless it says otherwise.
    pub fn conversation(&self) -> Option<ConversationId> {
        match self.about {
            Some(About::Conversation(of)) => Some(of),
            _ => {
                let body = self.body.inherited().map(|fact| fact.body);
                let conference = body.as_ref().unwrap_or(&self.body).conference();
                let call = self.call().map(ConversationId::from);
                call.or_else(|| conference.map(ConversationId::from))
            }
        }
    }

    pub fn place(&self) -> MergePosition {
        MergePosition { seen: self.seen, depth: self.depth, id: self.id }
    }
}

/// Where a fact stands among all facts: by the committed index seen, then by
/// causal depth, then by node, incarnation and sequence. Every node that holds
/// the same facts shows them in the same order, and none before its parents.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MergePosition {
    pub seen: u64,
    pub depth: u64,
    pub id: FactId,
}

impl FactBody {
    /// What this node goes on with, as the other wrote it. That is never inherited
    /// itself: nobody can nest facts.
    pub fn inherited(&self) -> Option<Fact> {
        let Self::Inherited { fact } = self else { return None };
        let fact = codec::decode::<Fact>(fact).ok()?;
        (!matches!(fact.body, Self::Inherited { .. })).then_some(fact)
    }
}
