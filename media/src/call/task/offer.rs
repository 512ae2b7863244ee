//! A caller whom the node has answered is offered to an agent, and hears his music until that one
//! answers. It refuses a second offer while one rings.

use tokio::sync::oneshot;
use weir_media_rules::queue::RingOutcome;

use super::CallTask;
use super::origination::{Origination, OriginationEvent};
use crate::call::order::{OfferOrder, PartingRequest};

pub(super) struct RunningOffer {
    pub(super) origination: Origination,
    queue: String,
    reply: oneshot::Sender<RingOutcome>,
}

/// Never comes back when there is none.
pub(super) async fn next_event(offer: &mut Option<Box<RunningOffer>>) -> OriginationEvent {
    match offer {
        Some(offer) => offer.origination.next().await,
        None => std::future::pending().await,
    }
}

impl CallTask {
    pub(super) async fn offer(&mut self, order: OfferOrder) {
        let OfferOrder { agent, queue, reply } = order;
        if self.offer.is_some() || !self.legs.is_ivr() || !self.requests.is_empty() {
            return;
        }
        match Origination::start(&self.parts, agent).await {
            Ok(origination) => {
                self.offer = Some(Box::new(RunningOffer { origination, queue, reply }))
            }
            // Whoever asked and is gone needs no answer.
            Err(outcome) => _ = reply.send(outcome),
        }
        self.needs_save = true;
    }

    pub(super) fn follow_offer(&mut self, event: OriginationEvent) {
        self.needs_save = true;
        let audio = match event {
            OriginationEvent::Rings => return,
            OriginationEvent::Answered(audio) => Ok(audio),
            OriginationEvent::Failed(outcome) => Err(outcome),
        };
        let Some(offer) = self.offer.take() else { return };
        let RunningOffer { origination, queue, reply } = *offer;
        let party = match audio {
            Ok(audio) => origination.into_party(&self.parts, audio),
            Err(outcome) => {
                origination.withdraw(&self.parts);
                Err(outcome)
            }
        };
        let outcome = party.map_or_else(
            |outcome| outcome,
            |agent| {
                self.requests.push_back(PartingRequest::Serve { agent: Box::new(agent), queue });
                RingOutcome::Answered
            },
        );
        // As above.
        let _ = reply.send(outcome);
    }

    pub(super) fn withdraw_offer(&mut self) {
        if let Some(offer) = self.offer.take() {
            offer.origination.withdraw(&self.parts);
        }
    }
}
