//! One outgoing call: INVITE, CANCEL, ACK and what may cross on the way (RFC 3261
//! §9, §13, §17.1; RFC 6026; RFC 4028 §7.4). Answered, it is a dialog like any
//! other. A machine: it reads no clock and opens no socket; its caller sends what
//! it puts out, in order. Refuses to forget a device that answered: every answer
//! is acknowledged, and each that is not wanted is ended.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use weir_media_rules::sip::reason::Reason;

use super::leg_command::LegCommand;
use super::request_writer::{RequestParts, RequestWriter, reason_header};
use super::session_timer::{SESSION_INTERVAL_MIN_S, SessionTimer, min_se, offer_headers};
use super::{Dialog, DialogPeer, DialogTerms};
use crate::sip::event::{CallEvent, Ending};
use crate::sip::hub::incoming_call::dialled_number;
use crate::sip::message::SDP;
use crate::sip::message::contact_uri;
use crate::sip::message::head::Name;
use crate::sip::message::response::SipResponse;
use crate::sip::message::{Method, Response, SipRequest};
use crate::sip::outgoing::ReinvitePolicy;
use crate::sip::registrar::saved::Transport;
use crate::sip::transaction::client::{ClientTransactions, Purpose, TRANSACTION_TIMEOUT_MS};
use crate::sip::transaction::output::RequestOrigin;
use crate::sip::transaction::output::SipOutput;
use crate::sip::transaction::response_cache::TransactionKey;

/// A device that has not even said 100 by then is not there. Its INVITE was sent three times.
const FIRST_RESPONSE_TIMEOUT_MS: u64 = 3_000;
/// Most answers to one call that are told apart.
const FORKS_MAX: usize = 8;
/// Most changes of a provisional answer that are told.
const PROVISIONALS_MAX: usize = 8;

/// What one call is made of.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct InvitePlan {
    /// Added to its INVITE.
    #[serde(rename = "fields")]
    pub(crate) headers: Vec<String>,
    pub(crate) offer: String,
    /// What is offered to who refuses `offer`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "instead")]
    pub(crate) fallback_offer: Option<String>,
    pub(crate) answer_within_ms: u64,
    #[serde(rename = "changes")]
    pub(crate) reinvites: ReinvitePolicy,
    pub(crate) session_s: u32,
    pub(crate) seed: u64,
}

#[derive(Debug)]
enum OutgoingState {
    /// No final answer yet; the last provisional one, code 0 before any.
    Calling {
        code: u16,
        sdp: Vec<u8>,
    },
    /// Not wanted any more; perhaps not yet cancelled, for a CANCEL may only
    /// follow a provisional answer (§9.1).
    Cancelling {
        cancelled: bool,
        until_ms: u64,
        reason: Option<Reason>,
    },
    Established(Box<Dialog>),
    /// Nothing more happens, but late answers are still acknowledged.
    Terminated {
        until_ms: u64,
    },
}

/// A call without an answer, as another node needs it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SavedOutgoingLeg {
    #[serde(rename = "script")]
    pub(crate) writer: RequestWriter,
    plan: InvitePlan,
    /// Of the last provisional answer.
    code: u16,
    /// Of the INVITE, by which its answers are known.
    pub(crate) branch: String,
    cseq: u32,
    min_se_s: u32,
}

/// See the module.
#[derive(Debug)]
pub(crate) struct OutgoingLeg {
    writer: RequestWriter,
    plan: InvitePlan,
    state: OutgoingState,
    answer_by_ms: u64,
    first_response_by_ms: u64,
    /// The INVITE that is out; another one follows a 422.
    invite_branch: String,
    cseq: u32,
    min_se_s: u32,
    /// The INVITE before it, and its ACK.
    previous_invite: Option<(String, Vec<u8>)>,
    transactions: ClientTransactions,
    /// ACKs of 2xx by the tag they were for.
    acks: BTreeMap<String, Vec<u8>>,
    provisionals: usize,
    outputs: Vec<SipOutput>,
}

impl OutgoingLeg {
    /// Begins a call.
    pub(crate) fn new(
        now_ms: u64,
        script: RequestWriter,
        plan: InvitePlan,
    ) -> (Self, Vec<SipOutput>) {
        let mut leg = Self::calling(now_ms, script, plan);
        leg.invite(now_ms);
        let out = std::mem::take(&mut leg.outputs);
        (leg, out)
    }

    fn calling(now_ms: u64, writer: RequestWriter, plan: InvitePlan) -> Self {
        Self {
            writer,
            state: OutgoingState::Calling { code: 0, sdp: Vec::new() },
            answer_by_ms: now_ms.saturating_add(plan.answer_within_ms),
            first_response_by_ms: 0,
            invite_branch: String::new(),
            cseq: 0,
            min_se_s: 0,
            previous_invite: None,
            transactions: ClientTransactions::default(),
            acks: BTreeMap::new(),
            provisionals: 0,
            outputs: Vec::new(),
            plan,
        }
    }

    /// How it stands; `None` when it was answered or is not wanted any more.
    pub(crate) fn saved(&self, now_ms: u64) -> Option<SavedOutgoingLeg> {
        let OutgoingState::Calling { code, .. } = &self.state else { return None };
        let answer_within_ms = self.answer_by_ms.saturating_sub(now_ms);
        Some(SavedOutgoingLeg {
            writer: self.writer.clone(),
            plan: InvitePlan { answer_within_ms, ..self.plan.clone() },
            code: *code,
            branch: self.invite_branch.clone(),
            cseq: self.cseq,
            min_se_s: self.min_se_s,
        })
    }

    /// Goes on with a call of the node before; branches of its own begin with `stem`.
    pub(crate) fn resume(
        now_ms: u64,
        saved: SavedOutgoingLeg,
        branch_prefix: String,
    ) -> (Self, Vec<SipOutput>) {
        let SavedOutgoingLeg { writer, plan, code, branch, cseq, min_se_s } = saved;
        let mut leg = Self::calling(now_ms, writer.with_branch_prefix(branch_prefix), plan);
        (leg.invite_branch, leg.cseq, leg.min_se_s) = (branch, cseq, min_se_s);
        leg.state = OutgoingState::Calling { code, sdp: Vec::new() };
        if code == 0 {
            // Perhaps it never came.
            leg.send_invite(now_ms);
        }
        let out = std::mem::take(&mut leg.outputs);
        (leg, out)
    }

    fn invite(&mut self, now_ms: u64) {
        self.cseq += 1;
        self.invite_branch = self.writer.next_branch();
        self.send_invite(now_ms);
    }

    fn send_invite(&mut self, now_ms: u64) {
        self.first_response_by_ms = now_ms.saturating_add(FIRST_RESPONSE_TIMEOUT_MS);
        let mut fields = self.plan.headers.clone();
        fields.extend(offer_headers(self.plan.session_s, self.min_se_s));
        let parts = RequestParts {
            headers: &fields,
            content_type: SDP,
            body: self.plan.offer.as_bytes(),
            ..self.request_parts("INVITE", &self.writer.to)
        };
        let bytes = self.writer.bytes(&parts);
        self.begin_transaction(now_ms, Purpose::Invite, self.invite_branch.clone(), bytes);
    }

    /// A request of the INVITE's own transaction.
    fn request_parts<'a>(&'a self, method: &'a str, to: &'a str) -> RequestParts<'a> {
        RequestParts {
            method,
            uri: &self.writer.uri,
            route: &self.writer.route,
            to,
            cseq: self.cseq,
            branch: &self.invite_branch,
            headers: &[],
            content_type: "",
            body: &[],
        }
    }

    pub(crate) fn dialog(&self) -> Option<&Dialog> {
        match &self.state {
            OutgoingState::Established(dialog) => Some(dialog),
            OutgoingState::Calling { .. }
            | OutgoingState::Cancelling { .. }
            | OutgoingState::Terminated { .. } => None,
        }
    }

    pub(crate) fn dialog_mut(&mut self) -> Option<&mut Dialog> {
        match &mut self.state {
            OutgoingState::Established(dialog) => Some(dialog),
            OutgoingState::Calling { .. }
            | OutgoingState::Cancelling { .. }
            | OutgoingState::Terminated { .. } => None,
        }
    }

    pub(crate) fn called_number(&self) -> &str {
        &self.writer.number
    }

    pub(crate) fn tag(&self) -> &str {
        &self.writer.from_tag
    }

    /// Whether the far side has nothing more to do with us.
    pub(crate) fn is_over(&self) -> bool {
        match &self.state {
            OutgoingState::Established(dialog) => dialog.is_over(),
            OutgoingState::Terminated { .. } => true,
            OutgoingState::Calling { .. } | OutgoingState::Cancelling { .. } => false,
        }
    }

    /// Whether nobody rings or talks any more.
    pub(crate) fn has_ended(&self) -> bool {
        match &self.state {
            OutgoingState::Calling { .. } => false,
            OutgoingState::Established(dialog) => dialog.has_ended(),
            OutgoingState::Cancelling { .. } | OutgoingState::Terminated { .. } => true,
        }
    }

    /// Whether it can be forgotten.
    pub(crate) fn is_done(&self, now_ms: u64) -> bool {
        let done = match &self.state {
            OutgoingState::Established(dialog) => dialog.is_done(now_ms),
            OutgoingState::Terminated { until_ms } => *until_ms <= now_ms,
            OutgoingState::Calling { .. } | OutgoingState::Cancelling { .. } => false,
        };
        done && self.transactions.is_empty()
    }

    /// When [`tick`](Self::tick) next has something to do.
    pub(crate) fn next_ms(&self) -> u64 {
        let own = match &self.state {
            OutgoingState::Calling { code: 0, .. } => {
                self.answer_by_ms.min(self.first_response_by_ms)
            }
            OutgoingState::Calling { .. } => self.answer_by_ms,
            OutgoingState::Terminated { .. } if !self.transactions.is_empty() => u64::MAX,
            OutgoingState::Cancelling { until_ms, .. } | OutgoingState::Terminated { until_ms } => {
                *until_ms
            }
            OutgoingState::Established(dialog) => dialog.next_ms(),
        };
        own.min(self.transactions.next_ms())
    }

    fn begin_transaction(&mut self, now_ms: u64, purpose: Purpose, branch: String, bytes: Vec<u8>) {
        let over = self.writer.transport;
        let sent = self.transactions.begin(now_ms, over, purpose, branch, bytes);
        self.outputs.push(sent);
    }

    fn notify(&mut self, event: CallEvent) {
        self.outputs.push(SipOutput::Notify(event));
    }

    fn terminate(&mut self, now_ms: u64) {
        // Over TCP only an answer to the INVITE is ever repeated (§13.3.1.4).
        let quiet = self.writer.transport == Transport::Tcp && self.acks.is_empty();
        let wait_ms = if quiet { 0 } else { TRANSACTION_TIMEOUT_MS };
        self.transactions.retain(Purpose::ForkBye);
        self.state = OutgoingState::Terminated { until_ms: now_ms.saturating_add(wait_ms) };
    }

    /// Time went by.
    pub(crate) fn tick(&mut self, now_ms: u64) -> Vec<SipOutput> {
        self.transactions.tick(now_ms, &mut self.outputs);
        match &mut self.state {
            OutgoingState::Calling { code, .. } => {
                let lost = *code == 0 && self.first_response_by_ms <= now_ms;
                if lost || self.answer_by_ms <= now_ms {
                    self.notify(CallEvent::NoAnswer);
                    self.give_up(now_ms, None);
                }
            }
            OutgoingState::Cancelling { until_ms, .. } if *until_ms <= now_ms => {
                self.terminate(now_ms)
            }
            OutgoingState::Established(dialog) => self.outputs.extend(dialog.tick(now_ms)),
            OutgoingState::Cancelling { .. } | OutgoingState::Terminated { .. } => {}
        }
        std::mem::take(&mut self.outputs)
    }

    /// Its owner wants it to end.
    pub(crate) fn hang_up(&mut self, now_ms: u64, reason: Option<Reason>) -> Vec<SipOutput> {
        match &mut self.state {
            OutgoingState::Calling { .. } => self.give_up(now_ms, reason),
            OutgoingState::Established(dialog) => {
                self.outputs.extend(dialog.hang_up(now_ms, reason))
            }
            // Under way already.
            OutgoingState::Cancelling { .. } | OutgoingState::Terminated { .. } => {}
        }
        std::mem::take(&mut self.outputs)
    }

    /// Its connection is gone.
    pub(crate) fn handle_connection_loss(&mut self, now_ms: u64) -> Vec<SipOutput> {
        self.transactions.clear();
        match &mut self.state {
            OutgoingState::Established(dialog) => return dialog.handle_connection_loss(now_ms),
            OutgoingState::Calling { .. } => {
                let reason = "连接已断开 / the connection was lost".to_owned();
                self.notify(CallEvent::Ended { ending: Ending::Lost, reason });
                self.terminate(now_ms);
            }
            OutgoingState::Cancelling { .. } => self.terminate(now_ms),
            OutgoingState::Terminated { .. } => {}
        }
        std::mem::take(&mut self.outputs)
    }

    fn give_up(&mut self, now_ms: u64, reason: Option<Reason>) {
        let provisional_received =
            matches!(self.state, OutgoingState::Calling { code, .. } if code > 0);
        self.transactions.stop(Purpose::Invite);
        // Without a provisional answer, one may come as long as the INVITE's
        // transaction lives.
        let until_ms = now_ms.saturating_add(TRANSACTION_TIMEOUT_MS);
        self.state =
            OutgoingState::Cancelling { cancelled: provisional_received, until_ms, reason };
        if provisional_received {
            self.cancel(now_ms, reason);
        }
    }

    /// §9.1: the INVITE's own branch and CSeq.
    fn cancel(&mut self, now_ms: u64, reason: Option<Reason>) {
        let fields = reason_header(reason);
        let parts =
            RequestParts { headers: &fields, ..self.request_parts("CANCEL", &self.writer.to) };
        let bytes = self.writer.bytes(&parts);
        self.begin_transaction(now_ms, Purpose::Cancel, self.invite_branch.clone(), bytes);
    }

    /// A response to one of its requests.
    pub(crate) fn handle_response(&mut self, now_ms: u64, response: &Response) -> Vec<SipOutput> {
        let branch = &response.branch;
        let of_invite = *branch == self.invite_branch && response.cseq == self.cseq;
        match response.method {
            Method::Invite if of_invite => self.handle_invite_response(now_ms, response),
            Method::Cancel if response.code >= 200 && *branch == self.invite_branch => {
                self.transactions.stop(Purpose::Cancel);
            }
            Method::Invite if self.previous_invite.as_ref().is_some_and(|(b, _)| b == branch) => {
                if let Some((_, ack)) =
                    self.previous_invite.as_ref().filter(|_| response.code >= 300)
                {
                    self.outputs.push(SipOutput::Send(ack.clone()));
                }
            }
            Method::Bye
                if response.code >= 200 && self.transactions.finish(branch, Purpose::ForkBye) => {}
            // Provisional answers to these change nothing; the rest is not ours.
            _ => {
                if let OutgoingState::Established(dialog) = &mut self.state {
                    self.outputs.extend(dialog.handle_response(now_ms, response));
                }
            }
        }
        std::mem::take(&mut self.outputs)
    }

    fn handle_invite_response(&mut self, now_ms: u64, response: &Response) {
        self.transactions.stop(Purpose::Invite);
        match response.code {
            100..=199 => self.handle_provisional(now_ms, response),
            200..=299 => self.handle_success(now_ms, response),
            _ => self.handle_failure(now_ms, response),
        }
    }

    fn handle_provisional(&mut self, now_ms: u64, response: &Response) {
        let new = response.code;
        match &mut self.state {
            OutgoingState::Calling { code, sdp } => {
                // A device that goes back from 180 to 100 has not stopped ringing.
                let other = *code != new && (new > 100 || *code == 0);
                let has_new_sdp = new > 100 && !response.body.is_empty() && *sdp != response.body;
                if !other && !has_new_sdp {
                    return;
                }
                *code = new;
                if has_new_sdp {
                    sdp.clone_from(&response.body);
                }
                self.provisionals += 1;
                if self.provisionals <= PROVISIONALS_MAX {
                    let sdp = String::from_utf8_lossy(&response.body).into_owned();
                    self.notify(match new {
                        100 => CallEvent::Trying,
                        code => CallEvent::Ringing { code, sdp },
                    });
                }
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
                let sdp = String::from_utf8_lossy(&response.body).into_owned();
                let note = peer.dialog_note(&self.writer, self.cseq);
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
                let bytes = self.writer.bytes(&peer.request_parts("BYE", self.cseq + 1, &branch));
                self.begin_transaction(now_ms, Purpose::ForkBye, branch, bytes);
            }
        }
    }

    fn new_dialog(&self, now_ms: u64, peer: DialogPeer, response: &Response) -> Dialog {
        let InvitePlan { session_s, reinvites, seed, ref offer, .. } = self.plan;
        let terms = DialogTerms {
            reinvites,
            session: SessionTimer::from_response(now_ms, &response.head, session_s, self.min_se_s),
            local_sdp: offer.clone(),
            remote_sdp: response.body.clone(),
            is_caller: true,
            cseq: self.cseq,
            remote_cseq: None,
            seed,
        };
        Dialog::new(&self.writer, peer, terms)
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

    /// Whether a request with our Call-ID belongs to one of its dialogs.
    pub(crate) fn has_dialog(&self, request: &SipRequest) -> bool {
        request.to_tag.as_deref() == Some(&self.writer.from_tag)
            && self.acks.contains_key(&request.from_tag)
    }

    /// A request within a dialog, but no ACK and no CANCEL.
    pub(crate) fn handle_request(
        &mut self,
        now_ms: u64,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> (Option<SipResponse>, Vec<SipOutput>) {
        match &mut self.state {
            OutgoingState::Established(dialog) if dialog.peer.tag == request.from_tag => {
                dialog.handle_request(now_ms, request, origin)
            }
            // A second answer, which we end anyway.
            OutgoingState::Established(_) if request.method == Method::Bye => {
                (Some(SipResponse::new(200, "OK")), Vec::new())
            }
            _ => (Some(SipResponse::new(481, "Call/Transaction Does Not Exist")), Vec::new()),
        }
    }

    /// An ACK within a dialog.
    pub(crate) fn handle_ack(&mut self, now_ms: u64, request: &SipRequest) -> Vec<SipOutput> {
        match &mut self.state {
            OutgoingState::Established(dialog) if dialog.peer.tag == request.from_tag => {
                dialog.handle_ack(now_ms, request)
            }
            _ => Vec::new(),
        }
    }

    /// A CANCEL of an INVITE within the dialog.
    pub(crate) fn handle_cancel(&mut self, now_ms: u64, invite: &TransactionKey) -> Vec<SipOutput> {
        match &mut self.state {
            OutgoingState::Established(dialog) => dialog.handle_cancel(now_ms, invite),
            _ => Vec::new(),
        }
    }

    pub(crate) fn handle_command(&mut self, now_ms: u64, command: LegCommand) -> Vec<SipOutput> {
        match &mut self.state {
            OutgoingState::Established(dialog) => dialog.handle_command(now_ms, command),
            // Nothing can be said to who has not answered.
            OutgoingState::Calling { .. }
            | OutgoingState::Cancelling { .. }
            | OutgoingState::Terminated { .. } => Vec::new(),
        }
    }
}
