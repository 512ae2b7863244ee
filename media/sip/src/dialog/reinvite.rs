//! INVITEs within a dialog, both ways: changes, refreshes, and which of two that
//! cross goes first (RFC 3261 §14; RFC 4028). Part of the dialog's machine;
//! refuses to have two under way at once, and to agree to a change that nobody
//! was asked about.

use weir_model::both;

use super::request_writer::RequestParts;
use super::session_timer::{SESSION_INTERVAL_MIN_S, is_interval_too_small};
use super::{Dialog, DialogState, server_error_retry};
use crate::event::{CallEvent, Ending};
use crate::message::SDP;
use crate::message::head::BODY_BYTES_MAX;
use crate::message::multipart::{ACCEPT, description};
use crate::message::response::{ALLOW, SipResponse};
use crate::message::{Method, Response, SipRequest};
use crate::outgoing::ReinvitePolicy;
use crate::transaction::client::Purpose;
use crate::transaction::output::RequestOrigin;
use crate::transaction::output::SipOutput;
use crate::transaction::response_cache::TransactionKey;
use crate::transaction::server::ServerTransaction;

/// How long an owner may think about a change.
const CHANGE_ANSWER_TIMEOUT_MS: u64 = 20_000;
/// How often a change is sent again that crossed one of theirs.
const TRIES_MAX: u32 = 8;
/// ACKs that are kept, for answers that come again.
const ACKS_MAX: usize = 4;
/// How long a new party waits for a change to carry it, before a refresh does.
const SHOW_PARTY_DELAY_MS: u64 = 1_000;

/// An INVITE that we want to send.
#[derive(Debug, Clone)]
pub(crate) struct QueuedInvite {
    sdp: String,
    /// Nothing changes by it, and nobody waits for its answer.
    refresh: bool,
    send_ms: u64,
    tries: u32,
    /// A 422 was heeded once.
    interval_raised: bool,
}

/// One that is out.
#[derive(Debug)]
pub(crate) struct ClientInvite {
    invite: QueuedInvite,
    branch: String,
    cseq: u32,
}

impl Dialog {
    /// Whether no INVITE is under way in either direction.
    fn has_no_invite(&self) -> bool {
        self.state == DialogState::Confirmed
            && self.client_invite.is_none()
            && self.server_invite.as_ref().is_none_or(|s| !s.is_proceeding() && !s.waits_for_ack())
    }

    /// When [`send_due_invite`](Self::send_due_invite) next has something to do.
    pub(crate) fn reinvite_due_ms(&self) -> u64 {
        if !self.has_no_invite() {
            return u64::MAX;
        }
        let wanted_ms = self.queued_invite.as_ref().map_or(u64::MAX, |invite| invite.send_ms);
        wanted_ms.min(self.terms.session.refresh_ms()).min(self.show_party_ms)
    }

    /// Sends what waited, or a refresh that is due.
    pub(crate) fn send_due_invite(&mut self, now_ms: u64) {
        if !self.has_no_invite() {
            return;
        }
        if let Some(invite) = self.queued_invite.take_if(|invite| invite.send_ms <= now_ms) {
            return self.invite(now_ms, invite);
        }
        if self.terms.session.refresh_ms() <= now_ms {
            self.terms.session.postpone(now_ms);
            let refresh = self.new_refresh(now_ms);
            self.invite(now_ms, refresh);
        } else if self.show_party_ms <= now_ms {
            let refresh = self.new_refresh(now_ms);
            self.invite(now_ms, refresh);
        }
    }

    /// The far side is connected with somebody else from now on.
    pub(crate) fn show_party(&mut self, now_ms: u64, number: &str, name: &str) {
        self.writer.show_party(number, name);
        self.show_party_ms = now_ms.saturating_add(SHOW_PARTY_DELAY_MS);
    }

    fn new_refresh(&self, now_ms: u64) -> QueuedInvite {
        let (sdp, send_ms) = (self.terms.local_sdp.clone(), now_ms);
        QueuedInvite { sdp, refresh: true, send_ms, tries: 0, interval_raised: false }
    }

    /// The owner has not heard the far side for long. One that does not answer has left.
    pub(crate) fn refresh(&mut self, now_ms: u64) -> Vec<SipOutput> {
        if self.has_no_invite() && self.queued_invite.is_none() && !self.terms.local_sdp.is_empty()
        {
            let refresh = self.new_refresh(now_ms);
            self.invite(now_ms, refresh);
        }
        std::mem::take(&mut self.outputs)
    }

    /// The owner wants another session.
    pub(crate) fn reinvite(&mut self, now_ms: u64, sdp: String) -> Vec<SipOutput> {
        if self.state == DialogState::Confirmed {
            if sdp.is_empty() || sdp.len() > BODY_BYTES_MAX {
                self.notify(CallEvent::ReinviteRejected { code: 488 });
            } else {
                let (refresh, tries, interval_raised) = (false, 0, false);
                // Every change is answered once, also one that another replaces.
                if self.queued_invite.take().is_some_and(|before| !before.refresh) {
                    self.notify(CallEvent::ReinviteRejected { code: 491 });
                }
                self.queued_invite =
                    Some(QueuedInvite { sdp, refresh, send_ms: now_ms, tries, interval_raised });
                self.send_due_invite(now_ms);
            }
        }
        std::mem::take(&mut self.outputs)
    }

    fn invite(&mut self, now_ms: u64, invite: QueuedInvite) {
        self.terms.cseq += 1;
        let (cseq, branch) = (self.terms.cseq, self.writer.next_branch());
        let mut fields = self.terms.session.request_headers();
        fields.extend(self.writer.party.clone());
        self.show_party_ms = u64::MAX;
        let parts = RequestParts {
            headers: &fields,
            content_type: SDP,
            body: invite.sdp.as_bytes(),
            ..self.peer.request_parts("INVITE", cseq, &branch)
        };
        let bytes = self.writer.bytes(&parts);
        let (over, purpose) = (self.writer.transport, Purpose::Invite);
        let sent = self.transactions.begin(now_ms, over, purpose, branch.clone(), bytes);
        self.outputs.push(sent);
        self.client_invite = Some(ClientInvite { invite, branch, cseq });
    }

    /// A response to an INVITE of ours within the dialog.
    pub(crate) fn handle_invite_response(&mut self, now_ms: u64, response: &Response) {
        if let Some((_, ack)) = self.acks.iter().find(|(branch, _)| *branch == response.branch) {
            return self.outputs.push(SipOutput::Send(ack.clone()));
        }
        if response.code < 200 {
            return self.transactions.proceed(now_ms, &response.branch);
        }
        let is_it = |c: &mut ClientInvite| c.branch == response.branch && c.cseq == response.cseq;
        let Some(change) = self.client_invite.take_if(is_it) else { return };
        self.transactions.finish(&change.branch, Purpose::Invite);
        if response.code < 300 {
            self.peer.refresh_target(&response.head);
        }
        self.acknowledge(&change, response);
        if self.state == DialogState::Confirmed {
            self.finish_reinvite(now_ms, change.invite, response);
            self.send_due_invite(now_ms);
        }
    }

    /// ACK: of a 2xx a request of its own, else on the INVITE's branch.
    fn acknowledge(&mut self, change: &ClientInvite, response: &Response) {
        let accepted = response.code < 300;
        let branch = if accepted { self.writer.next_branch() } else { change.branch.clone() };
        let bytes = self.writer.bytes(&self.peer.request_parts("ACK", change.cseq, &branch));
        self.outputs.push(SipOutput::Send(bytes.clone()));
        self.acks.truncate(ACKS_MAX - 1);
        self.acks.push_front((change.branch.clone(), bytes));
    }

    fn finish_reinvite(&mut self, now_ms: u64, invite: QueuedInvite, response: &Response) {
        match response.code {
            200..=299 => {
                self.writer.accepted();
                self.terms.session.refresh_by_response(now_ms, &response.head);
                self.terms.local_sdp = invite.sdp;
                let other = !response.body.is_empty() && response.body != self.terms.remote_sdp;
                if other {
                    self.terms.remote_sdp.clone_from(&response.body);
                }
                // A refresh that was answered otherwise than before is told too.
                if !invite.refresh || (other && self.terms.reinvites == ReinvitePolicy::Ask) {
                    let sdp = String::from_utf8_lossy(&response.body).into_owned();
                    self.notify(CallEvent::ReinviteAccepted { sdp });
                }
            }
            401 | 407 if self.writer.is_challenged(response) => {
                self.retry_reinvite(invite, now_ms, false);
            }
            422 if !invite.interval_raised => {
                self.terms.session.raise_min(&response.head);
                self.retry_reinvite(invite, now_ms, true);
            }
            491 if invite.tries < TRIES_MAX => {
                // §14.1: whoever made the Call-ID waits longer, in steps of 10 ms.
                let wait_ms = match self.terms.is_caller {
                    true => 2_100 + self.next_random() % 191 * 10,
                    false => self.next_random() % 201 * 10,
                };
                self.retry_reinvite(invite, now_ms.saturating_add(wait_ms.max(1)), false);
            }
            408 | 481 => {
                let why = both!("对方已不在通话中", "the far side is no longer in the call");
                self.end_lost(now_ms, Ending::Forgotten, why);
            }
            _ if invite.refresh => self.terms.session.postpone(now_ms),
            code => self.notify(CallEvent::ReinviteRejected { code }),
        }
    }

    /// Once more, unless the owner wants something else by now.
    fn retry_reinvite(&mut self, invite: QueuedInvite, send_ms: u64, interval_raised: bool) {
        if self.queued_invite.is_none() {
            let (tries, interval_raised) =
                (invite.tries + 1, invite.interval_raised || interval_raised);
            self.queued_invite = Some(QueuedInvite { send_ms, tries, interval_raised, ..invite });
        } else if !invite.refresh {
            self.notify(CallEvent::ReinviteRejected { code: 491 });
        }
    }

    /// An INVITE of ours got no answer at all.
    pub(crate) fn handle_invite_timeout(&mut self, now_ms: u64) {
        self.client_invite = None;
        if self.state == DialogState::Confirmed {
            let why = both!("对方没有应答", "the far side did not answer");
            self.end_lost(now_ms, Ending::Lost, why);
        }
    }

    fn next_random(&mut self) -> u64 {
        // Xorshift: enough to differ from the far side's.
        let mut x = self.terms.seed | 1;
        x ^= x << 13;
        x ^= x >> 7;
        x ^= x << 17;
        self.terms.seed = x;
        x >> 8
    }

    /// An INVITE of theirs, or an UPDATE with an offer. `None`: it is answered by what is put out.
    pub(crate) fn handle_reinvite(
        &mut self,
        now_ms: u64,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> Option<SipResponse> {
        if self.client_invite.is_some() {
            return Some(SipResponse::new(491, "Request Pending"));
        }
        if self.server_invite.as_ref().is_some_and(ServerTransaction::is_proceeding) {
            return Some(server_error_retry(self.next_random()));
        }
        let waits = self.server_invite.as_ref().is_some_and(ServerTransaction::waits_for_ack);
        if waits && self.answer_in_ack {
            // Our offer is not answered yet.
            return Some(SipResponse::new(491, "Request Pending"));
        }
        if is_interval_too_small(&request.head) {
            let answer = SipResponse::new(422, "Session Interval Too Small");
            return Some(answer.with("Min-SE", SESSION_INTERVAL_MIN_S));
        }
        let Some(offer) = description(request) else {
            let answer = SipResponse::new(415, "Unsupported Media Type");
            return Some(answer.with("Accept", ACCEPT));
        };
        let same = !offer.is_empty() && offer == self.terms.remote_sdp;
        let refuse = self.terms.reinvites == ReinvitePolicy::Refuse;
        if refuse && !same && !offer.is_empty() {
            return Some(SipResponse::new(488, "Not Acceptable Here"));
        }
        if waits {
            // This offer is newer than any before the answer.
            if !same && !offer.is_empty() {
                self.early_offer = None;
            }
            // It would not go on without our 200, so only its ACK was lost.
            self.handle_answer_in_ack(now_ms, &[]);
        }
        self.server_invite =
            Some(ServerTransaction::new(request, origin.clone(), &self.writer.from_tag));
        self.answer_in_ack = offer.is_empty();
        if same || refuse {
            self.notify_ack = false;
            self.accept(now_ms, self.terms.local_sdp.clone());
        } else {
            self.answer_by_ms = now_ms.saturating_add(CHANGE_ANSWER_TIMEOUT_MS);
            self.answer_reinvite(now_ms, SipResponse::new(100, "Trying"));
            let sdp = String::from_utf8_lossy(offer).into_owned();
            self.notify(CallEvent::Reinvite { sdp });
        }
        None
    }

    /// The owner agrees to what [`CallEvent::Reinvite`] told.
    pub(crate) fn accept_reinvite(&mut self, now_ms: u64, sdp: String) -> Vec<SipOutput> {
        let open = self.server_invite.as_ref().is_some_and(ServerTransaction::is_proceeding);
        if open && !sdp.is_empty() && sdp.len() <= BODY_BYTES_MAX {
            // A fax's offer that lost a crossing is older than this answer (RFC 3264 §8).
            if self.terms.session.is_deferred()
                && self.queued_invite.take().is_some_and(|one| !one.refresh)
            {
                self.notify(CallEvent::ReinviteRejected { code: 491 });
            }
            self.notify_ack = true;
            self.accept(now_ms, sdp);
        }
        std::mem::take(&mut self.outputs)
    }

    fn accept(&mut self, now_ms: u64, sdp: String) {
        let Some(served) = &self.server_invite else { return };
        let request = served.request();
        let is_update = request.method == Method::Update;
        self.terms.session.refresh_by_request(now_ms, &request.head);
        self.peer.refresh_target(&request.head);
        let offer = description(request).unwrap_or_default();
        if !offer.is_empty() {
            self.terms.remote_sdp = offer.to_vec();
        }
        let answer = SipResponse::new(200, "OK")
            .with("Contact", self.writer.contact())
            .with("Allow", ALLOW)
            .with_lines(self.terms.session.response_headers())
            .with_sdp(sdp.clone());
        self.terms.local_sdp = sdp;
        self.answer_reinvite(now_ms, answer);
        if is_update {
            // No ACK follows, and the owner may wait for one.
            self.handle_answer_in_ack(now_ms, &[]);
        }
    }

    /// The owner does not.
    pub(crate) fn refuse(&mut self, now_ms: u64, answer: SipResponse) -> Vec<SipOutput> {
        self.answer_reinvite(now_ms, answer);
        std::mem::take(&mut self.outputs)
    }

    /// Answers the INVITE that is open, if one is.
    pub(crate) fn answer_reinvite(&mut self, now_ms: u64, answer: SipResponse) {
        let reply = self.server_invite.as_mut().and_then(|served| served.respond(now_ms, answer));
        self.outputs.extend(reply);
    }

    /// A CANCEL; of another INVITE than the one that is open it means nothing.
    pub(crate) fn handle_cancel(&mut self, now_ms: u64, invite: &TransactionKey) -> Vec<SipOutput> {
        if !self.server_invite.as_ref().is_some_and(|served| served.matches(invite)) {
            return Vec::new();
        }
        self.answer_reinvite(now_ms, SipResponse::new(487, "Request Terminated"));
        self.send_due_invite(now_ms);
        std::mem::take(&mut self.outputs)
    }

    /// An ACK with both tags.
    pub(crate) fn handle_ack(&mut self, now_ms: u64, request: &SipRequest) -> Vec<SipOutput> {
        if self.server_invite.as_mut().is_some_and(|served| served.handle_ack(request.cseq)) {
            self.handle_answer_in_ack(now_ms, &request.body);
        }
        self.send_due_invite(now_ms);
        std::mem::take(&mut self.outputs)
    }

    fn handle_answer_in_ack(&mut self, now_ms: u64, body: &[u8]) {
        if let Some(served) = &mut self.server_invite {
            served.confirm();
        }
        if self.state == DialogState::ByeAfterAck {
            self.send_bye(now_ms);
        } else if self.state == DialogState::Confirmed && self.notify_ack {
            let body = if self.answer_in_ack { body } else { &[] };
            if !body.is_empty() {
                self.terms.remote_sdp = body.to_vec();
            }
            let sdp = String::from_utf8_lossy(body).into_owned();
            self.notify(CallEvent::Acked { sdp });
            // It has its answer already; the owner's own finds no request and is dropped.
            if let Some(sdp) = self.early_offer.take() {
                self.notify(CallEvent::Reinvite { sdp });
            }
        }
        (self.notify_ack, self.answer_in_ack) = (false, false);
    }
}
