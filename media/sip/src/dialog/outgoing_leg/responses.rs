//! What the far side says to an INVITE of ours, up to its final answer. Part of the outgoing leg's
//! machine; refuses to leave an answer unacknowledged.

use super::{InvitePlan, OutgoingLeg, OutgoingState};
use crate::dialog::early_dialogs::{Provisional, prack};
use crate::dialog::session_timer::{SESSION_INTERVAL_MIN_S, SessionTimer, min_se};
use crate::dialog::{Dialog, DialogPeer, DialogTerms};
use crate::event::CallEvent;
use crate::message::head::Name;
use crate::message::response::SipResponse;
use crate::message::uri::dialled_number;
use crate::message::{Response, SipRequest, contact_uri};
use crate::transaction::client::{Purpose, TRANSACTION_TIMEOUT_MS};
use crate::transaction::output::SipOutput;

/// Most answers to one call that are told apart.
const FORKS_MAX: usize = 8;
/// Most changes of a provisional answer that are told.
const PROVISIONALS_MAX: usize = 8;

impl OutgoingLeg {
    pub(super) fn handle_invite_response(&mut self, now_ms: u64, response: &Response) {
        self.transactions.stop(Purpose::Invite);
        match response.code {
            100..=199 => self.handle_provisional(now_ms, response),
            200..=299 => self.handle_success(now_ms, response),
            _ => self.handle_failure(now_ms, response),
        }
    }

    fn handle_provisional(&mut self, now_ms: u64, response: &Response) {
        match &self.state {
            OutgoingState::Calling { .. } => {
                match self.early.note(response) {
                    Provisional::OutOfOrder => return,
                    Provisional::Reliable { rseq } => {
                        self.last_cseq += 1;
                        let (branch, bytes) =
                            prack(&mut self.writer, response, rseq, self.last_cseq);
                        self.begin_transaction(now_ms, Purpose::Prack, branch, bytes);
                    }
                    Provisional::Unreliable => {}
                }
                let body =
                    if response.body.is_empty() { Vec::new() } else { self.session(response) };
                self.notify_provisional(response.code, &body);
            }
            OutgoingState::Cancelling { cancelled: false, reason, .. } => {
                let (until_ms, reason) = (now_ms.saturating_add(TRANSACTION_TIMEOUT_MS), *reason);
                self.state = OutgoingState::Cancelling { cancelled: true, until_ms, reason };
                self.cancel(now_ms, reason);
            }
            OutgoingState::Cancelling { .. }
            | OutgoingState::Established(_)
            | OutgoingState::Terminated { .. } => {}
        }
    }

    fn notify_provisional(&mut self, new: u16, body: &[u8]) {
        let OutgoingState::Calling { code, sdp } = &mut self.state else { return };
        // A device that goes back from 180 to 100 has not stopped ringing.
        let other = *code != new && (new > 100 || *code == 0);
        let has_new_sdp = new > 100 && !body.is_empty() && *sdp != body;
        if !other && !has_new_sdp {
            return;
        }
        *code = new;
        if has_new_sdp {
            *sdp = body.to_vec();
        }
        self.provisionals += 1;
        if self.provisionals <= PROVISIONALS_MAX {
            let sdp = String::from_utf8_lossy(body).into_owned();
            self.notify(match new {
                100 => CallEvent::Trying,
                code => CallEvent::Ringing { code, sdp },
            });
        }
    }

    /// To the owner, an offer before the answer is early media from another place.
    pub(super) fn handle_early_update(&mut self, request: &SipRequest) -> SipResponse {
        let answer = self.early.answer_update(request, &self.plan.offer);
        let offer = self.early.get(&request.from_tag).and_then(|one| one.offers.last_offer());
        let offer = offer.filter(|_| !answer.body.is_empty()).map(str::to_owned);
        if let (Some(offer), OutgoingState::Calling { code, .. }) = (offer, &self.state) {
            self.notify_provisional(*code, offer.as_bytes());
        }
        answer.with("Contact", self.writer.contact())
    }

    /// The far side's description as it stands with this response.
    fn session(&self, response: &Response) -> Vec<u8> {
        let early = response.to_tag.as_deref().and_then(|tag| self.early.get(tag));
        early.map_or_else(|| response.body.clone(), |early| early.session(&response.body))
    }

    fn handle_success(&mut self, now_ms: u64, response: &Response) {
        self.writer.accepted();
        let tag = response.to_tag.clone().unwrap_or_default();
        if let Some(ack) = self.acks.get(&tag) {
            return self.outputs.push(SipOutput::Send(ack.clone()));
        }
        if self.acks.len() >= FORKS_MAX {
            return;
        }
        let peer = DialogPeer::from_response(&self.writer, response, tag.clone());
        let branch = self.writer.next_branch();
        let ack = self.writer.bytes(&peer.request_parts("ACK", self.cseq, &branch));
        self.acks.insert(tag, ack.clone());
        self.outputs.push(SipOutput::Send(ack));
        match &self.state {
            OutgoingState::Calling { .. } => {
                let sdp = String::from_utf8_lossy(&self.session(response)).into_owned();
                let note = peer.dialog_note(&self.writer, self.last_cseq);
                self.state =
                    OutgoingState::Established(Box::new(self.new_dialog(now_ms, peer, response)));
                self.notify(CallEvent::Answered { sdp, dialog: Box::new(note) });
            }
            // Our CANCEL crossed its answer: it thinks it is in a call.
            OutgoingState::Cancelling { reason, .. } => {
                let reason = *reason;
                self.outputs.push(SipOutput::CancelCrossed);
                self.transactions.stop(Purpose::Cancel);
                let mut dialog = self.new_dialog(now_ms, peer, response);
                self.outputs.extend(dialog.hang_up(now_ms, reason));
                self.state = OutgoingState::Established(Box::new(dialog));
            }
            OutgoingState::Established(_) | OutgoingState::Terminated { .. } => {
                self.outputs.push(SipOutput::Forked);
                let branch = self.writer.next_branch();
                let bytes =
                    self.writer.bytes(&peer.request_parts("BYE", self.last_cseq + 1, &branch));
                self.begin_transaction(now_ms, Purpose::ForkBye, branch, bytes);
            }
        }
    }

    fn new_dialog(&self, now_ms: u64, peer: DialogPeer, response: &Response) -> Dialog {
        let InvitePlan { session_s, reinvites, seed, ref offer, .. } = self.plan;
        let early = self.early.get(&peer.tag);
        let terms = DialogTerms {
            reinvites,
            session: SessionTimer::from_response(now_ms, &response.head, session_s, self.min_se_s),
            local_sdp: offer.clone(),
            remote_sdp: self.session(response),
            is_caller: true,
            cseq: self.last_cseq,
            remote_cseq: early.and_then(|early| early.remote_cseq),
            seed,
        };
        let mut dialog = Dialog::new(&self.writer, peer, terms);
        if let Some(early) = early {
            early.offers.continue_in(&mut dialog);
        }
        dialog
    }

    fn handle_failure(&mut self, now_ms: u64, response: &Response) {
        // §17.1.1.3: on the INVITE's own branch, to the To of the answer.
        let to = response.head.first(Name::To).map(String::from_utf8_lossy).unwrap_or_default();
        let ack = self.writer.bytes(&self.request_parts("ACK", &to));
        self.outputs.push(SipOutput::Send(ack.clone()));
        if !matches!(response.code, 401 | 407) {
            self.writer.accepted();
        }
        match &self.state {
            OutgoingState::Calling { .. } if self.writer.is_challenged(response) => {
                self.previous_invite = Some((self.invite_branch.clone(), ack));
                self.state = OutgoingState::Calling { code: 0, sdp: Vec::new() };
                self.invite(now_ms);
            }
            OutgoingState::Calling { .. } if response.code == 422 && self.min_se_s == 0 => {
                self.previous_invite = Some((self.invite_branch.clone(), ack));
                self.min_se_s =
                    min_se(&response.head).unwrap_or_default().max(SESSION_INTERVAL_MIN_S);
                self.state = OutgoingState::Calling { code: 0, sdp: Vec::new() };
                self.invite(now_ms);
            }
            OutgoingState::Calling { .. } if matches!(response.code, 415 | 488 | 606) => {
                self.offer_fallback(now_ms, response, ack);
            }
            OutgoingState::Calling { .. } => {
                let reason = response.reason.clone();
                let to = contact_uri(&response.head).filter(|_| response.code < 400);
                self.notify(match to.as_deref().and_then(dialled_number) {
                    Some(to) => CallEvent::Redirected { to },
                    None => CallEvent::Refused { code: response.code, reason },
                });
                self.terminate(now_ms);
            }
            OutgoingState::Cancelling { .. } => self.terminate(now_ms),
            OutgoingState::Established(_) | OutgoingState::Terminated { .. } => {}
        }
    }

    /// It has none of the codecs offered; perhaps one that this node can convert.
    fn offer_fallback(&mut self, now_ms: u64, response: &Response, ack: Vec<u8>) {
        if let Some(instead) = self.plan.fallback_offer.take() {
            self.previous_invite = Some((self.invite_branch.clone(), ack));
            self.plan.offer = instead;
            self.state = OutgoingState::Calling { code: 0, sdp: Vec::new() };
            return self.invite(now_ms);
        }
        let reason = response.reason.clone();
        self.notify(CallEvent::Refused { code: response.code, reason });
        self.terminate(now_ms);
    }
}
