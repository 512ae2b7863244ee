//! A state that outlives its cluster: what two copies of it must agree on, and how one
//! node begins with it alone. It refuses to keep anybody else's membership: whoever
//! belonged to the cluster before joins anew.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::member::Candidate;
use super::state::State;
use super::{Answers, RecordKey};
use crate::codec::{self, DecodeError};
use crate::id::{Hash, NodeId};

/// Whether people decided it: who is a member, what time it is and how far journals have
/// come differ between a cluster and its copy from the first moment on.
fn was_decided(key: &RecordKey) -> bool {
    match key {
        RecordKey::DirectoryVersion
        | RecordKey::Board(_)
        | RecordKey::Directory(_)
        | RecordKey::Revision(_)
        | RecordKey::Replaced(..)
        | RecordKey::Secret(_)
        | RecordKey::Rendering(_)
        | RecordKey::ApiToken(_)
        | RecordKey::Password(_) => true,
        RecordKey::Cluster
        | RecordKey::Clock
        | RecordKey::Forgotten
        | RecordKey::Member(_)
        | RecordKey::Token(_)
        | RecordKey::Head(_)
        | RecordKey::Answer(_)
        | RecordKey::RemovedAt
        | RecordKey::RecordsByDefault
        | RecordKey::Level => false,
    }
}

impl State {
    /// The *state hash*: over the directory, the duty board, credentials and sounds. Equal at
    /// every node that has applied the same, and after a restore.
    ///
    /// # Errors
    /// When a record is longer than the format allows.
    pub fn hash(&self) -> Result<Hash, DecodeError> {
        let none = Answers::default();
        let mut parts = Vec::new();
        for key in self.keys(&none).into_iter().filter(was_decided) {
            if let Some(record) = self.record(&none, &key) {
                parts.extend([codec::encode(&key)?, codec::encode(&record)?]);
            }
        }
        let parts: Vec<&[u8]> = parts.iter().map(Vec::as_slice).collect();
        Ok(Hash::of(&parts))
    }

    /// The cluster goes on with `only` as its one member, under an id above `above` and all
    /// that were ever given out; join tokens are void. `None`: there never was a cluster.
    pub fn go_on_with(&mut self, only: Candidate, above: NodeId) -> Option<NodeId> {
        let cluster = self.cluster.as_mut()?;
        let id = NodeId(cluster.next_node.max(above.0.saturating_add(1)));
        cluster.next_node = id.0.saturating_add(1);
        self.members = Arc::new(BTreeMap::from([(id, only.into_member(id))]));
        self.tokens = Arc::default();
        Some(id)
    }
}
