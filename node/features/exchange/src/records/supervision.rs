//! What somebody did to a call of others, or was kept from, as the journal holds it. Each is a
//! record of one fact.

use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::fact_text::records::texts;
use weir_core::records::RecordChange;
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Keyword, SupervisionVerb};
use weir_model::id::{ConversationId, RecordId};
use weir_model::journal::About;
use weir_model::record::{RecordEntry, RecordState};

pub(super) const SUPERVISION: Declaration<SupervisionRecord> = Declaration {
    lists_open: false,
    sentence: supervision,
    searched: Searched::under(FactKind::Call),
    after_lost_disk: AfterLostDisk::Stands,
};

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
        by: &str,
        of: &str,
        conversation: Option<ConversationId>,
    ) -> RecordChange<SupervisionRecord> {
        let id = RecordId(clock_and_random::mint().unwrap_or_default());
        let (texts, about) = (vec![by.into(), of.into()], conversation.map(About::Conversation));
        RecordChange { texts, about, ..RecordChange::new(id, self) }
    }
}

fn supervision(
    entry: &RecordEntry<SupervisionEvent>,
    about: &Context<'_>,
    _: &EventNames,
) -> BilingualText {
    let [by, of] = texts(entry);
    let by =
        entry.who.as_ref().map_or(by.to_owned(), |who| format!("{} ({by})", about.person(who)));
    match entry.event {
        SupervisionEvent::Used { verb, announced } => {
            let (zh, en) =
                if announced { ("已告知", "announced") } else { ("未告知", "unannounced") };
            message(
                format!("{by} {} {of} 的通话，{zh}通话人", verb.zh()),
                format!("{by} is allowed to {} the call of {of}, {en}", verb.en()),
            )
        }
        SupervisionEvent::Refused { verb } => message(
            format!("{by} 无权{} {of} 的通话，已拒绝", verb.zh()),
            format!("{by} may not {} the call of {of}, and is refused", verb.en()),
        ),
        SupervisionEvent::LinkPreempted => message(
            format!("战时模式：{by} 的呼叫占用了 {of} 的卫星话路"),
            format!("emergency mode: the call of {by} takes the satellite channel of {of}"),
        ),
        SupervisionEvent::Preempted => message(
            format!("战时模式：{by} 的呼叫占用了 {of} 的外线"),
            format!("emergency mode: the call of {by} takes the outside line of {of}"),
        ),
    }
}
