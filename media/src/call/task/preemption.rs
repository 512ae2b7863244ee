//! A call that gives its channel to an urgent one. Lines and other sites are released at once, so
//! that the urgent call does not wait; people of this site stay until they have heard why.

use std::time::Duration;

use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_media_rules::call::{CallInput, CallSide, Side};
use weir_media_rules::sip::reason::Reason;
use weir_model::directory::Codec;

use super::CallTask;
use super::waiting::relay_side;
use crate::call::record::PREEMPTED_CODE;
use crate::leg::Leg;
use crate::softphone::ConsoleTexts;

/// For a caller whose call still rings.
pub(super) const REFUSAL: (u16, &str) = (PREEMPTED_CODE, ConsoleTexts::PREEMPTED);
/// After the last word, for the telephone's own delay.
const END_DELAY: Duration = Duration::from_millis(400);

/// Those who are to hear why, with their numbers.
#[derive(Debug, Default)]
pub(super) struct Preemption {
    hearers: Vec<(Side, Leg, String)>,
}

impl Preemption {
    pub(super) fn is_heard_by(&self, side: Side) -> bool {
        self.hearers.iter().any(|(hearer, ..)| *hearer == side)
    }
}

impl CallTask {
    pub(super) async fn preempt(&mut self) -> CallInput {
        let mut preemption = self.preemption.take().unwrap_or_default();
        let callee = self.bridge.talks_to().filter(|_| self.rejoin.is_none());
        let legs = callee.map(|id| [(Side::A, CallSide::Caller), (Side::B, CallSide::Callee(id))]);
        for (side, leg) in legs.into_iter().flatten() {
            let (number, line) = self.person(side);
            if line.is_none() && (self.legs.is_telephone(side) || self.legs.is_console(side)) {
                preemption.hearers.extend(self.legs.remove(leg).map(|leg| (side, leg, number)));
            } else if let Some(leg) = self.legs.get(leg) {
                leg.tell_preempted().await;
            }
        }
        self.preemption = Some(preemption);
        self.end_rejoin();
        CallInput::HangUp
    }

    /// The call is over, and has left the registry.
    pub(super) async fn announce_preemption(&mut self, stop: &CancellationToken) {
        let Some(Preemption { hearers }) = self.preemption.take() else { return };
        let Some((_, _, number)) = hearers.first() else { return };
        // The silence of whoever is gone would raise an alarm.
        self.end_recording();
        let prompt = (self.parts.refusal_prompts)(number, ConsoleTexts::preempted().spoken());
        let clips = stop.run_until_cancelled(prompt).await.flatten();
        if let Some(clip) = clips.as_ref().and_then(|clips| clips.get(&Codec::Pcma)) {
            for (side, ..) in &hearers {
                self.relay.notify(relay_side(*side), clip.clone());
            }
            let length = Duration::from_millis(clip.ms.into()) + END_DELAY;
            stop.run_until_cancelled(sleep(length)).await;
        }
        for (_, leg, _) in hearers {
            self.parts.tasks.spawn(leg.release(Some(Reason::Preempted)));
        }
    }
}
