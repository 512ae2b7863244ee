//! The turns that were spoken in a talk group.

use serde::{Deserialize, Serialize};
use weir_media::talk::BurstEnd;
use weir_model::record::{RecordEntry, RecordState};

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum TalkBurstEvent {
    /// Texts: the speaker's number, empty for an announcement, and the group's.
    Ended { ms: u64, end: BurstEnd, is_emergency: bool },
}

/// The turns of one conversation. Only their lines are read.
#[derive(Debug, Default)]
pub struct TalkBursts;

impl RecordState for TalkBursts {
    const KIND: &'static str = "talk_turn";
    type Event = TalkBurstEvent;

    fn fold(&mut self, _: RecordEntry<TalkBurstEvent>) {}

    fn is_open(&self) -> bool {
        false
    }
}
