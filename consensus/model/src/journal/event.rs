//! What facts of later functions look like: alarms, orders, recordings, cases. One shape for
//! all, so that a new function needs no new format, and a node that does not know it can still
//! keep, verify and pass on what it wrote.

use serde::{Deserialize, Serialize};

use crate::id::{ConversationId, IncidentId, RecordId};

/// What a fact belongs to, whichever site wrote it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum About {
    Conversation(ConversationId),
    Incident(IncidentId),
}

/// Something that happened to a record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordEvent {
    /// Such as `alarm.raised`.
    pub kind: String,
    /// The format version of `body`. Each kind of record counts its own.
    pub version: u16,
    pub record: RecordId,
    /// What tells of people, and what may be long; it can be erased.
    pub texts: Vec<String>,
    pub body: Vec<u8>,
}
