//! Who may do what to an order, and when.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::{Action, Directory};
use weir_model::id::{PersonId, SiteId};

use super::{GateOrder, OrderRefusal, OrderState};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OrderStep {
    Edit,
    Review,
    Sign,
    /// For the order, or for its withdrawal.
    SignFor,
    Warn,
    Begin,
    Report,
    Close,
    Withdraw,
}

impl OrderStep {
    pub const ALL: [Self; 9] = [
        Self::Edit,
        Self::Review,
        Self::Sign,
        Self::SignFor,
        Self::Warn,
        Self::Begin,
        Self::Report,
        Self::Close,
        Self::Withdraw,
    ];
}

impl GateOrder {
    /// Whether a step has been taken, and whether it is its turn.
    fn taken_and_allowed(&self, step: OrderStep) -> (bool, bool) {
        let (state, stands) = (self.state(), self.withdrawn().is_none());
        let is_draft = matches!(state, OrderState::Draft | OrderState::Reviewed);
        let is_signed_for = self.signed_for().is_some();
        match step {
            OrderStep::Edit => (false, is_draft),
            OrderStep::Review => (state == OrderState::Reviewed, is_draft),
            OrderStep::Sign => (self.signed().is_some(), stands),
            OrderStep::SignFor if self.awaits_withdrawal() => (false, true),
            OrderStep::SignFor => (is_signed_for, state == OrderState::Issued),
            OrderStep::Warn => {
                (self.warned().is_some(), stands && !is_draft && self.reported().is_none())
            }
            OrderStep::Begin => (self.begun().is_some(), state == OrderState::SignedFor),
            // What was done before a withdrawal came is reported all the same.
            OrderStep::Report => (self.reported().is_some(), is_signed_for),
            OrderStep::Close => (state == OrderState::Done, state == OrderState::Deviates),
            OrderStep::Withdraw => (!stands, self.reported().is_none()),
        }
    }

    /// Whether `who` may take a step at a node of the site `here`.
    ///
    /// # Errors
    /// When not.
    pub fn check(
        &self,
        step: OrderStep,
        (who, here): (&PersonId, &SiteId),
        directory: &Directory,
    ) -> Result<(), OrderRefusal> {
        let (wording, (drafted, reviewed)) =
            self.wording().zip(self.authors()).ok_or(OrderRefusal::OutOfTurn)?;
        let (terms, is_issued) = (&wording.terms, self.issued().is_some());
        let needs_signer = matches!(step, OrderStep::Sign | OrderStep::Close)
            || (step == OrderStep::Withdraw && is_issued);
        let needs_issuer = matches!(
            step,
            OrderStep::Edit | OrderStep::Review | OrderStep::Sign | OrderStep::Withdraw
        );
        let needs_review = || !is_issued && directory.order_policy(&terms.from).review;
        let is_signer = || directory.order_signers(&terms.from, terms.scope(false)).contains(who);
        let (is_taken, is_its_turn) = self.taken_and_allowed(step);
        Err(match step {
            _ if needs_signer && !is_signer() => OrderRefusal::NoSigner,
            _ if !needs_signer && directory.best_role(who, Action::Page, &terms.to).is_err() => {
                OrderRefusal::NoRole
            }
            _ if is_taken => OrderRefusal::Taken,
            _ if !is_its_turn => OrderRefusal::OutOfTurn,
            _ if needs_issuer && *here != terms.from => OrderRefusal::Elsewhere,
            OrderStep::Review if drafted.who.as_ref() == Some(who) => OrderRefusal::OwnDraft,
            OrderStep::Sign if reviewed.is_none() && needs_review() => OrderRefusal::Unreviewed,
            _ => return Ok(()),
        })
    }
}
