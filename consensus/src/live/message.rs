//! What a watcher asks a site, and what it is answered. The site holds a request back until it has
//! something new, so one request is under way for each pair of nodes.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LiveRequest {
    /// Replaces what this node has watched before; it is sent all that matches.
    Begin { prefixes: Vec<String> },
    /// The last update has arrived.
    Next { watch: u64 },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum LiveReply {
    Update(LiveUpdate),
    /// The watcher has to begin again.
    UnknownWatch,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LiveUpdate {
    pub(super) watch: u64,
    /// `None`: the key has no value any more.
    pub(super) values: Vec<(String, Option<SentValue>)>,
    /// All that matched when the watch began has been sent.
    pub(super) is_complete: bool,
}

/// It holds durations, so clocks need not agree.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SentValue {
    pub(super) bytes: Vec<u8>,
    pub(super) age_ms: u64,
    pub(super) left_ms: Option<u64>,
}

weir_model::stored! {
    LiveRequest, 89, 4 << 10, "request for live values";
    LiveReply, 90, 4 << 10, "live values";
}
