//! What somebody did to a call of others, or was kept from, as the journal holds it. Each is a
//! record of one fact.

use serde::{Deserialize, Serialize};
use weir_model::directory::SupervisionVerb;
use weir_model::id::{ConversationId, RecordId};
use weir_model::journal::About;
use weir_model::record::{RecordEntry, RecordState};

use super::RecordChange;
use crate::clock_and_random;

/// Its texts are two numbers: whose doing it is, and whose call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum SupervisionEvent {
    Used {
        verb: SupervisionVerb,
        announced: bool,
    },
    Refused {
        verb: SupervisionVerb,
    },
    /// An urgent call has taken the outside line of an office call.
    Preempted,
    /// The same, with its share of a satellite link.
    LinkPreempted,
}

#[derive(Debug, Default)]
pub struct SupervisionRecord;

impl RecordState for SupervisionRecord {
    const KIND: &'static str = "supervision";
    type Event = SupervisionEvent;

    fn fold(&mut self, _entry: RecordEntry<SupervisionEvent>) {}

    fn is_open(&self) -> bool {
        false
    }
}

impl SupervisionEvent {
    pub fn change(
        self,
        (by, of): (&str, &str),
        conversation: Option<ConversationId>,
    ) -> RecordChange<SupervisionRecord> {
        let id = RecordId(clock_and_random::mint().unwrap_or_default());
        let (texts, about) = (vec![by.into(), of.into()], conversation.map(About::Conversation));
        RecordChange { texts, about, ..RecordChange::new(id, self) }
    }
}
