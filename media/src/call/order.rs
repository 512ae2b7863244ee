//! What the exchange and other calls ask of a call's task.

use std::time::Duration;

use tokio::sync::oneshot;
use weir_media_rules::call::CallSide;
use weir_media_rules::queue::RingOutcome;
use weir_model::id::{CallId, ConversationId, PersonId, SiteId};

use super::parted::PartedLeg;
use crate::audio::Clip;
use crate::conference::ConferenceInlet;
use crate::leg::{Referral, RoomCall};
use crate::recording::JoinedConversation;
use crate::refusal::Declined;
use crate::rtp::relay::{Side, SupervisorLine};

/// What somebody else wants of a call.
#[derive(Debug)]
pub(super) enum CallOrder {
    End(Option<PersonId>),
    /// The same, and its people are told that an urgent call takes their channel.
    Preempt(Option<PersonId>),
    Part(Box<PartingRequest>),
    /// Somebody takes it who was not rung.
    PickUp(Box<RoomCall>),
    Record(RecordingOrder),
    /// These sides hear it once; in A-law.
    Notify(Vec<Side>, Clip),
    Supervise(oneshot::Sender<Result<SupervisorLine, Declined>>),
    Offer(Box<OfferOrder>),
    /// A leg stands otherwise than it was saved.
    Save,
}

/// What is wanted of a call whose people talk.
#[derive(Debug)]
pub(super) enum PartingRequest {
    /// A telephone sends the other side on.
    Refer { leg: CallSide, referral: Referral },
    /// Another call wants whom this one talks to.
    GiveUp { talker: Talker, reply: oneshot::Sender<PartedLeg> },
    /// Whoever has this number sends the other side on, from a console.
    Transfer { by: String, to: TransferTarget, reply: oneshot::Sender<Result<(), Declined>> },
    /// Whoever has this number moves the other side into a conference, from a console.
    Merge { by: String, merge: Merge },
    /// An agent has answered, and takes the node's place.
    Serve { agent: Box<PartedLeg>, queue: String },
}

/// Somebody who has two calls.
#[derive(Debug, Clone)]
pub(super) enum Talker {
    /// By the leg of the call that is asked.
    Telephone(u64),
    /// By the number of a console.
    Number(String),
    /// By his number; a dispatcher takes his place.
    Replaced(String),
}

/// Where somebody is sent on to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TransferTarget {
    Number(String),
    /// To whom the same person talks to in this one.
    Call(CallId),
    /// Nobody is sent on: the person leaves whom he talks to, and takes the place of this number
    /// in that call.
    InPlaceOf(CallId, String),
}

/// A request to move a call's other party into a conference.
#[derive(Debug)]
pub(super) struct Merge {
    pub(super) conference: ConferenceInlet,
    pub(super) reply: oneshot::Sender<Result<(), Declined>>,
}

#[derive(Debug)]
pub(super) struct OfferOrder {
    pub(super) agent: OriginationOrder,
    /// What their call counts as dialled.
    pub(super) queue: String,
    /// Dropped, it is withdrawn.
    pub(super) reply: oneshot::Sender<RingOutcome>,
}

/// Who is rung, and what he is shown.
#[derive(Debug, Clone)]
pub struct OriginationOrder {
    pub number: String,
    /// His site, when that is another one.
    pub at: Option<SiteId>,
    pub from: String,
    pub from_name: String,
    /// The line of this site that `from` is reached by.
    pub line: Option<String>,
    pub conversation: ConversationId,
    pub ring_timeout: Duration,
}

#[derive(Debug)]
pub(super) enum RecordingOrder {
    Ask {
        on: bool,
        reply: oneshot::Sender<Result<(), Declined>>,
    },
    /// The caller speaks into another conversation, and is recorded as part of it; or no longer.
    Join(Option<JoinedConversation>),
}
