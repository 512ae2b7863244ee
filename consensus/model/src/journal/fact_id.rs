//! How a fact is named, and how far a journal has come.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::id::{Hash, Incarnation, NodeId};
use crate::text;

/// Names a fact.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct FactId {
    pub node: NodeId,
    pub incarnation: Incarnation,
    /// 1 for the first fact of an incarnation; no number is left out.
    pub seq: u64,
}

impl fmt::Display for FactId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.node, self.incarnation.0, self.seq)
    }
}

/// Why a text names no fact.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!(
    "{what:?} 不是日志编号，例如 n4.1.17",
    "{what:?} is no fact's number, such as n4.1.17",
    what = .0
))]
pub struct FactIdError(String);

impl FromStr for FactId {
    type Err = FactIdError;

    /// As it is shown.
    fn from_str(text: &str) -> Result<Self, FactIdError> {
        let mut parts = text.trim().trim_start_matches(['n', 'N']).split('.');
        let mut next = || parts.next().filter(|part| part.bytes().all(|one| one.is_ascii_digit()));
        let read = || {
            let node = NodeId(next()?.parse().ok()?);
            let incarnation = Incarnation(next()?.parse().ok()?);
            Some(Self { node, incarnation, seq: next()?.parse().ok()? })
        };
        let id = { read }();
        id.filter(|_| parts.next().is_none()).ok_or_else(|| FactIdError(text.to_owned()))
    }
}

/// How far a journal has come, and what it says up to there.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Head {
    pub id: FactId,
    pub hash: Hash,
}
