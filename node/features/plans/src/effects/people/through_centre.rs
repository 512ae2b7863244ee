//! A plan's SMS from a site without a gateway: it becomes a message, which a centre above sends.

use std::time::Duration;

use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use weir_dispatch::plan::EffectOrder;
use weir_model::journal::{EffectResult, Proof};
use weir_rules::message::{DeliveryState, MessageEvent, NO_OUTLET};

use super::People;

const LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// Less than the ten minutes after which the site takes an attempt for lost.
const OUTCOME_TIMEOUT: Duration = Duration::from_secs(540);

impl People {
    /// `None`: no centre has a gateway. While none is in reach, the run itself tries again.
    pub(crate) async fn through_centre(
        &self,
        order: &EffectOrder,
        cease: &CancellationToken,
    ) -> Option<(EffectResult, Proof)> {
        let (messages, directory) = (&self.messages, self.messages.directory());
        let mut centres = directory.chain_of_command(&self.site);
        centres.retain(|site| *site != self.site && messages.sites.peer_of(site).is_some());
        centres.first()?;
        let ended = |result| Some((result, Proof::default()));
        if !centres.iter().any(|site| messages.sites.reaches(site)) {
            return ended(EffectResult::Unreachable { why: "no_centre".into() });
        }
        let (id, new) = self.as_message(order)?;
        messages.compose(id, new).await.ok()?;
        let (began, unknown) =
            (Instant::now(), || EffectResult::Unknown { why: "centre_silent".into() });
        let mut wakeup = messages.records.wakeup(&messages.sites, LOOK_INTERVAL);
        while began.elapsed() < OUTCOME_TIMEOUT && !messages.sites.stop.is_cancelled() {
            // A cancellation that could not be written is tried again at each tick.
            let has_ceased = cease.is_cancelled();
            wakeup.again_if(has_ceased);
            wakeup.at(began + OUTCOME_TIMEOUT);
            tokio::select! {
                () = wakeup.wait() => {}
                () = cease.cancelled(), if !has_ceased => {}
                () = messages.sites.stop.cancelled() => {}
            }
            let Ok(message) = messages.get(id).await else { break };
            let Some((_, _, progress)) = message.deliveries().next() else { break };
            match (progress.status.state, progress.reason) {
                (DeliveryState::Sent, _) => return Some((EffectResult::Done, Proof::accepted())),
                (DeliveryState::Failed, why) if why == NO_OUTLET => return None,
                (DeliveryState::Failed, why) => return ended(EffectResult::Failed { why }),
                (DeliveryState::Unknown, why) => return ended(EffectResult::Unknown { why }),
                (DeliveryState::Expired, _) => return ended(EffectResult::NotBegun),
                (DeliveryState::Cancelled, _) => return ended(EffectResult::Ceased),
                _ if cease.is_cancelled() && !message.is_cancelled => {
                    let _tried_again =
                        messages.mark(id, &message, MessageEvent::Cancelled, None).await;
                }
                (DeliveryState::Waiting | DeliveryState::Sending, _) => {}
            }
        }
        ended(unknown())
    }
}
