//! That somebody has signed out. Every site is told, because any node could take the session over.

use serde::{Deserialize, Serialize};
use weir_model::record::{RecordEntry, RecordState};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum SessionEvent {
    Ended,
}

/// Under the session's id, which is no secret.
#[derive(Debug, Default)]
pub struct SessionRecord {
    pub is_ended: bool,
}

impl RecordState for SessionRecord {
    const KIND: &'static str = "session";
    type Event = SessionEvent;

    fn fold(&mut self, _entry: RecordEntry<SessionEvent>) {
        self.is_ended = true;
    }

    fn is_open(&self) -> bool {
        false
    }
}
