//! What queues need of the exchange: what agents' telephones do, and to ring one for a caller.

use std::collections::BTreeMap;

use tokio::sync::oneshot;
use weir_media_rules::queue::{AgentActivity, AgentCall, RingOutcome};
use weir_model::id::{CallId, ConversationId};

use super::Exchange;
use super::order::{CallOrder, OfferOrder, OriginationOrder};
use super::registry::CallView;
use super::task::call_back::{CallBackOrder, DialPermit};
use crate::refusal::Declined;

impl Exchange {
    pub fn calls_in(&self, conversation: ConversationId) -> Vec<CallView> {
        self.registry.views_in(conversation)
    }

    /// Adds the calls and conferences of these numbers.
    pub fn fill_in(&self, agents: &mut BTreeMap<String, AgentActivity>) {
        for view in self.registry.views() {
            let call = AgentCall { conversation: view.conversation, talks: view.by.is_some() };
            // A call back is the agent's work from the moment that he dials.
            let own = [(&view.from, AgentCall { talks: true, ..call })].into_iter();
            for (number, call) in
                own.chain(view.by.iter().chain(&view.rings).map(|one| (one, call)))
            {
                if let Some(agent) = agents.get_mut(number) {
                    agent.calls.push(call);
                }
            }
        }
        let in_conferences = self.registry.in_conferences();
        for (number, agent) in agents {
            agent.is_busy |= in_conferences.contains(number);
            agent.last_ending =
                self.registry.last_talked(number).map(|(_, how)| how).unwrap_or_default();
        }
    }

    /// Its session has left another resume state.
    pub fn save(&self, call: CallId) {
        if let Some(orders) = self.registry.orders(call) {
            // Whatever fills the queue has it saved.
            let _ = orders.try_send(CallOrder::Save);
        }
    }

    /// Rings an agent for the caller of a call that the node has answered. If he answers, he takes
    /// the node's place. It returns when the order's time is up at the latest.
    pub async fn offer(&self, call: CallId, agent: OriginationOrder, queue: String) -> RingOutcome {
        let (reply, outcome) = oneshot::channel();
        let order = CallOrder::Offer(Box::new(OfferOrder { agent, queue, reply }));
        match self.registry.orders(call).map(|orders| orders.try_send(order)) {
            Some(Ok(())) => outcome.await.unwrap_or(RingOutcome::Withdrawn),
            _ => RingOutcome::Withdrawn,
        }
    }

    /// Rings an agent for a caller who has hung up, and is dialled when the permit says so.
    ///
    /// # Errors
    /// When the agent may not dial that number; he was not rung.
    pub async fn offer_call_back(
        &self,
        agent: OriginationOrder,
        queue: String,
    ) -> Result<Result<DialPermit, RingOutcome>, Declined> {
        let (reply, outcome) = oneshot::channel();
        // Without room, or a taker, the reply is dropped with it.
        let _ = self.call_backs.try_send(CallBackOrder::Serve(Box::new(agent), queue, reply));
        outcome.await.unwrap_or(Ok(Err(RingOutcome::Withdrawn)))
    }
}
