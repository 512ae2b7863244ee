//! The description that a backup carries of itself.

use serde::{Deserialize, Serialize};
use weir_core::files::sealed::MasterKey;

/// Whose backup it is, and what belongs to it beside the state.
#[derive(Debug, Serialize, Deserialize)]
pub struct BackupScope {
    pub node: String,
    pub site: String,
    pub version: String,
    pub(crate) taken_ms: u64,
    /// Nodes whose journals are kept here.
    pub(crate) journals: Vec<u64>,
    /// SHA-256 of each sound file.
    pub sounds: Vec<String>,
    /// What opens the sealed settings that other nodes keep; only voters have any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) master_keys: Vec<MasterKey>,
}
