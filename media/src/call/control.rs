//! What people who are no party do to a call under way: they record it, or supervise it. Whether
//! they may is decided before.

use std::time::Duration;

use tokio::sync::{oneshot, watch};
use tokio::time::timeout;
use weir_model::both;
use weir_model::id::{CallId, PersonId};

use super::Exchange;
use super::order::{CallOrder, RecordingOrder};
use super::registry::CallView;
use crate::audio::Clip;
use crate::recording::JoinedConversation;
use crate::refusal::Declined;
use crate::rtp::relay::{Side, SupervisorLine};

/// How long a call may take to answer: it may be changing.
const ORDER_TIMEOUT: Duration = Duration::from_secs(5);
const OVER: &str = both!("通话已结束，请刷新", "the call is over; reload");

impl Exchange {
    /// By its own id, or as a person at a console knows it.
    pub fn call(&self, call: CallId) -> Option<CallView> {
        self.registry.known_view(call)
    }

    /// Wakes when a call begins or ceases to be recorded.
    pub fn recording_changes(&self) -> watch::Receiver<()> {
        self.registry.recording_changes()
    }

    pub(super) async fn ask<T>(
        &self,
        call: CallId,
        order: impl FnOnce(oneshot::Sender<Result<T, Declined>>) -> CallOrder,
    ) -> Result<T, Declined> {
        let (reply, answer) = oneshot::channel();
        let asked = async {
            self.registry.orders(call)?.send(order(reply)).await.ok()?;
            answer.await.ok()
        };
        let answer = timeout(ORDER_TIMEOUT, asked).await.ok().flatten();
        answer.unwrap_or_else(|| Err(Declined { code: 481, reason: OVER.into() }))
    }

    /// Somebody wants it recorded, or not any more.
    ///
    /// # Errors
    /// When nobody talks in it, nothing can be recorded, or a rule wants what is to be stopped.
    pub async fn record(&self, call: CallId, on: bool) -> Result<(), Declined> {
        self.ask(call, |reply| CallOrder::Record(RecordingOrder::Ask { on, reply })).await
    }

    /// What its caller says is recorded as part of another conversation, until `None`.
    pub fn record_caller_in(&self, call: CallId, joined: Option<JoinedConversation>) {
        if let Some(orders) = self.registry.orders(call) {
            // A call with so many orders waiting is ending.
            let _ = orders.try_send(CallOrder::Record(RecordingOrder::Join(joined)));
        }
    }

    /// Ends a call whose channel an urgent one needs, and tells its people so; whether it will end.
    pub fn preempt(&self, call: CallId, who: Option<PersonId>) -> bool {
        let orders = self.registry.orders(call);
        orders.is_some_and(|orders| orders.try_send(CallOrder::Preempt(who)).is_ok())
    }

    /// These sides hear it once, beside each other. The clip is in A-law.
    pub fn notify(&self, call: CallId, sides: Vec<Side>, clip: Clip) {
        if let Some(orders) = self.registry.orders(call) {
            // As above.
            let _ = orders.try_send(CallOrder::Notify(sides, clip));
        }
    }

    /// # Errors
    /// When the call is over, or has a supervisor.
    pub async fn supervise(&self, call: CallId) -> Result<SupervisorLine, Declined> {
        self.ask(call, CallOrder::Supervise).await
    }
}
