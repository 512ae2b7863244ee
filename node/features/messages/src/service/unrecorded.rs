//! An alarm's SMS while the disk takes no write. It leaves through the node's own gateway, and the
//! journal keeps its facts for the next start, so that it is not sent again then.

use futures_util::future::join_all;
use weir_core::clock_and_random;
use weir_core::records::RecordChange;
use weir_model::directory::MessageChannel;
use weir_model::id::RecordId;
use weir_outlets::{SendOutcome, SmsText, SmsTopic};
use weir_rules::message::{DeliveryState, DeliveryStatus, MessageEvent, OutgoingMessage};

use super::{Messages, NewMessage};
use crate::sms::{Gateway, template};

impl Messages {
    /// Addressees of other channels are left for a message after the disk is mended.
    pub(crate) async fn send_unrecorded(
        &self,
        gateway: &Gateway,
        id: RecordId,
        mut new: NewMessage,
    ) {
        new.addressees.retain(|one| one.channel == MessageChannel::Sms && !one.address.is_empty());
        if new.addressees.is_empty() {
            return;
        }
        let (directory, own, text) = (self.directory(), &self.sites.own, new.text.as_str());
        let (site, time) = template::origin(&directory, own, clock_and_random::wall());
        let sms = SmsText { to: "", text, topic: SmsTopic::Alarm, site, time: &time };
        let mut each = Vec::new();
        for (nth, addressee) in new.addressees.iter().enumerate() {
            let (sms, key) = (SmsText { to: &addressee.address, ..sms }, format!("{id}-{nth}"));
            each.push(async move { gateway.send_patiently(&sms, &key).await });
        }
        let outcomes = join_all(each).await;
        // First, so that the message is never seen as waiting.
        for (nth, (addressee, outcome)) in new.addressees.iter().zip(outcomes).enumerate() {
            let (state, reason) = match SendOutcome::from(outcome) {
                SendOutcome::Accepted => (DeliveryState::Sent, String::new()),
                SendOutcome::Unknown(why) => (DeliveryState::Unknown, why),
                SendOutcome::Refused(why) | SendOutcome::NotTaken(why) => {
                    (DeliveryState::Failed, why)
                }
            };
            self.count_failures(MessageChannel::Sms, state.needs_attention().into());
            let (holder, passed, fallback) = (own.clone(), Vec::new(), None);
            let status = DeliveryStatus { revision: 1, state, holder, tries: 1, passed, fallback };
            let event = MessageEvent::Progressed { addressees: vec![nth], status };
            let mut change = RecordChange::<OutgoingMessage>::new(id, event);
            change.texts = vec![reason, addressee.label().to_owned()];
            self.records.write_or_log(change.to(directory.chain_of_command(own))).await;
        }
        let (addressed, composed) = self.composition(id, new);
        for change in addressed.into_iter().chain([composed]) {
            self.records.write_or_log(change).await;
        }
    }
}
