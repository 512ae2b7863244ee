//! That somebody has signed out. Every site is told, because any node could take the session over.

use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::{RecordEntry, RecordState};

pub const RECORDS: &[RecordKind] = &[&SESSION];

const SESSION: Declaration<SessionRecord> = Declaration {
    lists_open: false,
    sentence: signed_out,
    searched: Searched::under(FactKind::System),
    after_lost_disk: AfterLostDisk::Stands,
};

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

fn signed_out(
    _: &RecordEntry<SessionEvent>,
    _: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    message(format!("{}退出登录", who.zh), format!("{} signs out", who.en))
}
