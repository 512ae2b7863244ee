//! Taking an order back. An order that surely has not arrived is simply not sent any
//! more. One that may have arrived is followed by an abort under the order's own id: a
//! site acts once on an id, so whichever of the two comes first keeps the other out, and
//! the site's answer tells which it was. It promises nothing that no site has said.

use serde::{Deserialize, Serialize};

use super::refusal::IntentRefusal;
use super::status::IntentStatus;
use crate::id::ActivationId;

/// How the taking back of an order stands.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Withdrawal {
    /// The site has not said yet whether the order came first.
    Asked,
    /// Nothing was done, and nothing will be.
    TakenBack,
    /// It had arrived; its run was stopped, and may have been heard.
    Stopped { activation: ActivationId },
    /// It had arrived and stands: what the site says of the order, or of the abort.
    Stands(IntentStatus),
    /// No answer in time: it may have been heard.
    Unknown,
}

impl Withdrawal {
    pub fn is_over(&self) -> bool {
        *self != Self::Asked
    }
}

/// What is known of the order when its taking back begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SendState {
    SurelyNot,
    Perhaps,
    Judged(IntentStatus),
}

/// What to hand to the site next; the answer goes to [`Recall::answered`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecallRequest {
    /// An abort under the order's own id.
    Block,
    /// An abort of the order's run, under an id of its own.
    Abort,
    /// The order itself: the site has it, and says again what became of it.
    Order,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecallStep {
    Ask(RecallRequest),
    /// The site has no room; the same once more, a little later.
    Again(RecallRequest),
    Over(Withdrawal),
}

/// The progress of taking back an intent that may already have reached its site.
#[derive(Debug)]
pub struct Recall {
    asked: RecallRequest,
    /// The order was asked about after an abort had found no run.
    looked: bool,
}

impl Recall {
    pub fn begin(sent: SendState) -> (Self, RecallStep) {
        let mut recall = Self { asked: RecallRequest::Block, looked: false };
        let next = match sent {
            SendState::SurelyNot => RecallStep::Over(Withdrawal::TakenBack),
            SendState::Perhaps => RecallStep::Ask(RecallRequest::Block),
            SendState::Judged(status) => recall.arrived(status),
        };
        (recall, next)
    }

    /// Takes the site's answer to what was asked last.
    pub fn answered(&mut self, status: IntentStatus) -> RecallStep {
        if matches!(status, IntentStatus::Refused(IntentRefusal::IntentsFull { .. })) {
            return RecallStep::Again(self.asked);
        }
        match self.asked {
            RecallRequest::Block => self.blocked(status),
            RecallRequest::Abort => self.aborted(status),
            RecallRequest::Order => self.arrived(status),
        }
    }

    fn ask(&mut self, ask: RecallRequest) -> RecallStep {
        self.asked = ask;
        RecallStep::Ask(ask)
    }

    fn blocked(&mut self, status: IntentStatus) -> RecallStep {
        match status {
            IntentStatus::Refused(IntentRefusal::IdReused) => self.ask(RecallRequest::Abort),
            // What is refused before it is written down keeps nothing out.
            IntentStatus::Refused(
                IntentRefusal::Unsigned { .. }
                | IntentRefusal::Unreadable { .. }
                | IntentRefusal::Signer { .. }
                | IntentRefusal::NotHome { .. },
            ) => RecallStep::Over(Withdrawal::Unknown),
            IntentStatus::Aborted { activation } => {
                RecallStep::Over(Withdrawal::Stopped { activation })
            }
            // The abort came first; when the order comes, its id is taken.
            _ => RecallStep::Over(Withdrawal::TakenBack),
        }
    }

    fn aborted(&mut self, status: IntentStatus) -> RecallStep {
        match status {
            IntentStatus::Aborted { activation } => {
                RecallStep::Over(Withdrawal::Stopped { activation })
            }
            IntentStatus::Refused(IntentRefusal::ActivationUnknown { .. }) if !self.looked => {
                self.looked = true;
                self.ask(RecallRequest::Order)
            }
            status => RecallStep::Over(Withdrawal::Stands(status)),
        }
    }

    /// What the site made of the order itself.
    fn arrived(&mut self, status: IntentStatus) -> RecallStep {
        match status {
            IntentStatus::Started { .. } if !self.looked => self.ask(RecallRequest::Abort),
            IntentStatus::Expired { .. } | IntentStatus::Refused(_) => {
                RecallStep::Over(Withdrawal::TakenBack)
            }
            status => RecallStep::Over(Withdrawal::Stands(status)),
        }
    }
}
