//! What a site knows of a delivery, and to whom a person may send a message again.

use weir_model::id::{RecordId, SiteId, WallMs};

use super::{Addressee, DeliveryProgress, DeliveryState, DeliveryStatus, OutgoingMessage};

/// How long after a message's expiry another site's report may take to arrive.
const REPORT_TIMEOUT_MS: u64 = 10_000;

impl DeliveryStatus {
    /// The outcome is unknown if the holder is cut off and has reported none in time.
    pub fn known_state(
        &self,
        expires: WallMs,
        now: WallMs,
        is_reachable: impl Fn(&SiteId) -> bool,
    ) -> DeliveryState {
        let is_unheard = !self.state.is_final()
            && now.since(expires) > REPORT_TIMEOUT_MS
            && !is_reachable(&self.holder);
        if is_unheard { DeliveryState::Unknown } else { self.state }
    }
}

impl OutgoingMessage {
    /// The addressees of the new message `again`. Somebody who may have this one already must be
    /// `named`, and nobody is sent it again twice.
    pub fn resendable(
        &self,
        named: &[usize],
        again: RecordId,
        known_state: impl Fn(&DeliveryProgress) -> DeliveryState,
    ) -> Vec<(usize, &Addressee)> {
        let chosen = self.deliveries().filter(|(nth, _, progress)| match named.is_empty() {
            _ if self.resent_as.get(nth).is_some_and(|earlier| *earlier != again) => false,
            true => matches!(progress.status.state, DeliveryState::Failed | DeliveryState::Expired),
            false => named.contains(nth) && known_state(progress).is_final(),
        });
        chosen.map(|(nth, addressee, _)| (nth, addressee)).collect()
    }
}
