//! How new a read is.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(
    Debug,
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    JsonSchema,
)]
#[serde(rename_all = "lowercase")]
pub enum Consistency {
    /// What this node has.
    #[default]
    Local,
    /// What the leader had, by its lease.
    Lease,
    /// Everything that was answered before the read began.
    Linearizable,
}
