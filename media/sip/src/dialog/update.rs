//! UPDATE (RFC 3311): before a call is answered, and within it. Refuses an offer while another one
//! has no answer.

use weir_media_rules::sip::sdp::{answer_early, raise_version, read};

use super::Dialog;
use super::session_timer::{SESSION_INTERVAL_MIN_S, is_interval_too_small};
use crate::message::SipRequest;
use crate::message::multipart::{ACCEPT, description};
use crate::message::response::SipResponse;
use crate::transaction::output::RequestOrigin;

/// Offers and answers of one early dialog that follow the first pair.
#[derive(Debug, Clone, Default)]
pub(crate) struct EarlyOffers {
    /// The far side's last offer, and our answer.
    last: Option<(String, String)>,
    count: u64,
}

impl EarlyOffers {
    /// Answers an UPDATE or a PRACK within what `ours` described. The error `ours` is the answer
    /// to an offer while the first exchange is not complete.
    pub(crate) fn answer(
        &mut self,
        request: &SipRequest,
        ours: Result<&str, SipResponse>,
    ) -> SipResponse {
        let offer = match description(request) {
            Some([]) => return SipResponse::new(200, "OK"),
            Some(offer) => String::from_utf8_lossy(offer).into_owned(),
            None => return SipResponse::new(415, "Unsupported Media Type").with("Accept", ACCEPT),
        };
        match ours.map(|ours| answer_early(ours, &offer)) {
            Ok(Ok(answer)) => {
                self.count += 1;
                let answer = raise_version(&answer, self.count);
                self.last = Some((offer, answer.clone()));
                SipResponse::new(200, "OK").with_sdp(answer)
            }
            Ok(Err(error)) => SipResponse::new(488, "Not Acceptable Here").with_sdp_warning(error),
            Err(refusal) => refusal,
        }
    }

    pub(crate) fn last_offer(&self) -> Option<&str> {
        self.last.as_ref().map(|(offer, _)| offer.as_str())
    }

    /// By how much the owner's versions are raised, to come after those of these answers.
    pub(crate) fn versions_used(&self) -> u64 {
        if self.count == 0 { 0 } else { self.count + 1 }
    }

    /// The call is answered, and goes on from what was agreed last.
    pub(crate) fn continue_in(&self, dialog: &mut Dialog) {
        let Some((offer, answer)) = &self.last else { return };
        dialog.versions_used = self.versions_used();
        if dialog.terms.is_caller {
            dialog.terms.local_sdp.clone_from(answer);
            return;
        }
        let audio = |sdp: &str| read(sdp).ok().map(|session| session.audio);
        let first = String::from_utf8_lossy(&dialog.terms.remote_sdp).into_owned();
        dialog.early_offer = Some(offer.clone()).filter(|offer| audio(offer) != audio(&first));
        dialog.terms.remote_sdp = offer.clone().into_bytes();
    }
}

impl Dialog {
    /// With an offer it is a change like a re-INVITE; without one, a refresh (RFC 4028 §9).
    pub(crate) fn handle_update(
        &mut self,
        now_ms: u64,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> Option<SipResponse> {
        if description(request).is_none_or(|offer| !offer.is_empty()) {
            return self.handle_reinvite(now_ms, request, origin);
        }
        if is_interval_too_small(&request.head) {
            let answer = SipResponse::new(422, "Session Interval Too Small");
            return Some(answer.with("Min-SE", SESSION_INTERVAL_MIN_S));
        }
        self.terms.session.refresh_by_request(now_ms, &request.head);
        self.peer.refresh_target(&request.head);
        let answer = SipResponse::new(200, "OK").with("Contact", self.writer.contact());
        Some(answer.with_lines(self.terms.session.response_headers()).with_sdp(String::new()))
    }
}
