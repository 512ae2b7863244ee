//! What a call leaves in the journal: at most three facts, and one more whenever another site
//! puts somebody else in the place of its caller.

use weir_media_rules::call::{CallEndReason, CallRecord};
use weir_media_rules::sip::sdp::SdpError;
use weir_model::id::{CallId, ConversationId, PersonId};
use weir_model::journal::{CallEnd, FactBody};

/// A call that gives its channel to an urgent one ends as refused with this status, which no other
/// answered call does. The journal's format has no reason of its own for it.
pub const PREEMPTED_CODE: u16 = 503;
/// Longest number in a fact, in bytes.
const NUMBER_MAX_BYTES: usize = 32;

/// One thing that happened to a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CallEventRecord {
    pub call: CallId,
    /// The conversation that it belongs to, unless that began with this call.
    pub conversation: Option<ConversationId>,
    pub from: String,
    pub dialled: String,
    pub emergency: bool,
    pub record: CallRecord,
    /// Who ended it from outside, if anybody did and is known.
    pub ended_by: Option<PersonId>,
    /// What its caller's telephone lacks, if it was refused for that.
    pub unacceptable: Option<SdpError>,
}

impl CallEventRecord {
    /// What the fact has no room for: why the telephones had nothing to say to each other.
    pub fn note(&self) -> Option<String> {
        let error =
            self.unacceptable.filter(|_| matches!(self.record, CallRecord::Ended { .. }))?;
        let (from, dialled) = (&self.from, &self.dialled);
        Some(format!("{from} → {dialled}: {error}"))
    }

    pub fn fact(self) -> FactBody {
        let Self { call, from, dialled, emergency, record, ended_by, .. } = self;
        let (from, dialled) = (short(from), short(dialled));
        match record {
            CallRecord::Answered { by, .. } => {
                FactBody::CallAnswered { call, from, dialled, by: short(by), emergency }
            }
            CallRecord::Changed { held, .. } => FactBody::CallChanged { call, held },
            CallRecord::Ended { why, by, talked_ms, missed } => FactBody::CallEnded {
                call,
                from,
                dialled,
                by: by.map(short),
                why: end(why, ended_by),
                talked_ms,
                emergency,
                missed,
            },
        }
    }
}

fn end(why: CallEndReason, who: Option<PersonId>) -> CallEnd {
    match why {
        CallEndReason::CallerHungUp => CallEnd::CallerHungUp,
        CallEndReason::CalleeHungUp => CallEnd::CalleeHungUp,
        CallEndReason::Cancelled => CallEnd::Cancelled,
        CallEndReason::Busy => CallEnd::Busy,
        CallEndReason::NoAnswer => CallEnd::NoAnswer,
        CallEndReason::Refused { code } => CallEnd::Refused { code },
        CallEndReason::NotRegistered => CallEnd::NotRegistered,
        CallEndReason::UnknownNumber => CallEnd::UnknownNumber,
        CallEndReason::MediaLost => CallEnd::MediaLost,
        CallEndReason::Operator => CallEnd::Operator { who },
        CallEndReason::NodeStopped => CallEnd::NodeStopped,
        // A day on the line: nobody hung up.
        CallEndReason::TimedOut => CallEnd::Unknown,
    }
}

fn short(mut text: String) -> String {
    let mut end = text.len().min(NUMBER_MAX_BYTES);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    text.truncate(end);
    text
}
