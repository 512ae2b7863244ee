//! A party that has left one call and stays on the line for the next.

use serde::{Deserialize, Serialize};
use weir_media_rules::call::StayingParty;
use weir_model::id::{CallId, ConversationId, SiteId};

use crate::leg::Leg;
use crate::recording::{CallRecorder, RecordingSubject};
use crate::rtp::MediaPort;

/// Somebody on the line, taken out of a call.
#[derive(Debug)]
pub(super) struct PartedLeg {
    pub(super) leg: Leg,
    pub(super) who: Parted,
    /// Where he sends his sound.
    pub(super) port: Option<MediaPort>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Parted {
    pub(super) staying: StayingParty,
    /// The last number of the packets that it heard.
    pub(super) seq: u16,
    /// As it is shown and can be called.
    pub(super) number: String,
    pub(super) name: String,
    /// The line that it is reached by.
    pub(super) line: Option<String>,
    /// Its site, when that is another one.
    pub(super) at: Option<SiteId>,
    /// As its person knows the call.
    pub(super) known_as: Option<CallId>,
    pub(super) conversation: ConversationId,
    #[serde(default)]
    pub(super) recorded: RecordedBy,
}

/// Why somebody is recorded. It goes with him when he is transferred or parked.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct RecordedBy {
    pub(super) rule: bool,
    pub(super) request: bool,
}

impl RecordedBy {
    /// Applies a queue's recording rules to a call back, which does not name the queue itself.
    pub(super) fn of_queue(
        recorder: Option<&CallRecorder>,
        queue: String,
        agent_at: Option<SiteId>,
    ) -> Self {
        let sites = agent_at.into_iter().collect();
        let subject = RecordingSubject { named: vec![queue], sites, ..RecordingSubject::default() };
        Self { rule: recorder.is_some_and(|one| one.rules.wants(&subject)), request: false }
    }

    pub(super) fn or(self, other: Self) -> Self {
        Self { rule: self.rule || other.rule, request: self.request || other.request }
    }
}
