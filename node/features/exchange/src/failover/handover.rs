//! What the serving node tells its partner, so that it can go on: who is registered, how
//! every talk and conference stands, which calls of pages are open. All of it is whole each
//! time; a partner that missed something hears it again from the beginning. It never crosses
//! to another site.

use std::collections::BTreeMap;

use weir_media::conference::SavedConference;
use weir_media::failover::HandoverMessage;
use weir_model::id::{CallId, ConferenceId};
use weir_sip::{DialogNote, SavedBinding};

use crate::telephony::saved::SavedCalls;

/// Most talks that are kept for the partner; it has no more.
const TALKS_MAX: usize = 1_024;
const CONFERENCES_MAX: usize = 64;

/// What the partner told last. Read only when it is needed.
#[derive(Debug, Default)]
pub(crate) struct HandoverState {
    /// Whether it told anything in this life of ours.
    told: bool,
    bindings: Vec<u8>,
    notes: Vec<u8>,
    talks: BTreeMap<CallId, Vec<u8>>,
    conferences: BTreeMap<ConferenceId, Vec<u8>>,
}

/// The same, read.
#[derive(Debug, Default)]
pub(crate) struct HandoverContents {
    pub(crate) bindings: Vec<SavedBinding>,
    pub(crate) notes: Vec<DialogNote>,
    pub(crate) talks: SavedCalls,
    pub(crate) conferences: Vec<SavedConference>,
}

impl HandoverState {
    pub(crate) fn keep(&mut self, frame: HandoverMessage) {
        match frame {
            HandoverMessage::Anew => *self = Self { told: true, ..Self::default() },
            HandoverMessage::Bindings(body) => self.bindings = body,
            HandoverMessage::Notes(body) => self.notes = body,
            HandoverMessage::Talk { call, body } => {
                if self.talks.len() < TALKS_MAX || self.talks.contains_key(&call) {
                    self.talks.insert(call, body);
                }
            }
            HandoverMessage::Over { call } => drop(self.talks.remove(&call)),
            HandoverMessage::Conference { conference, body } => {
                let known = self.conferences.contains_key(&conference);
                if self.conferences.len() < CONFERENCES_MAX || known {
                    self.conferences.insert(conference, body);
                }
            }
            HandoverMessage::ConferenceOver { conference } => {
                drop(self.conferences.remove(&conference))
            }
        }
    }

    /// `None`: the partner never said anything; this node's own files know more.
    pub(crate) fn open(self) -> Option<HandoverContents> {
        let talks = self.talks.values().filter_map(|body| SavedCalls::parse(body));
        let held = self.conferences.values();
        let conferences = held.filter_map(|body| serde_json::from_slice(body).ok());
        let left = HandoverContents {
            bindings: serde_json::from_slice(&self.bindings).unwrap_or_default(),
            notes: serde_json::from_slice(&self.notes).unwrap_or_default(),
            talks: SavedCalls::join(talks),
            conferences: conferences.collect(),
        };
        self.told.then_some(left)
    }
}
