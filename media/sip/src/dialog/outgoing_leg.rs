//! One outgoing call: INVITE, CANCEL, ACK and what may cross on the way (RFC 3261
//! §9, §13, §17.1; RFC 6026; RFC 4028 §7.4). Answered, it is a dialog like any
//! other. A machine: it reads no clock and opens no socket; its caller sends what
//! it puts out, in order. Refuses to forget a device that answered: every answer
//! is acknowledged, and each that is not wanted is ended.

mod responses;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use weir_media_rules::sip::reason::Reason;
use weir_model::text;

use super::Dialog;
use super::early_dialogs::EarlyDialogs;
use super::leg_command::LegCommand;
use super::request_writer::{RequestParts, RequestWriter, reason_header};
use super::session_timer::offer_headers;
use crate::event::{CallEvent, Ending};
use crate::message::SDP;
use crate::message::response::SipResponse;
use crate::message::{Method, Response, SipRequest};
use crate::outgoing::ReinvitePolicy;
use crate::transaction::client::{ClientTransactions, Purpose, TRANSACTION_TIMEOUT_MS};
use crate::transaction::output::RequestOrigin;
use crate::transaction::output::SipOutput;
use crate::transaction::response_cache::TransactionKey;
use crate::transport::hop::Transport;

/// A device that has not even said 100 by then is not there. Its INVITE was sent three times.
const FIRST_RESPONSE_TIMEOUT_MS: u64 = 3_000;
/// CSeqs that the node before may have used for PRACKs.
const PRACK_CSEQS_MAX: u32 = 1_000;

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
    /// The status code of the last provisional response.
    code: u16,
    /// The INVITE's Via branch, by which its responses are matched.
    pub(crate) branch: String,
    cseq: u32,
    min_se_s: u32,
}

/// The state machine of an outgoing SIP call.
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
    /// The highest CSeq used: PRACKs follow the INVITE's.
    last_cseq: u32,
    early: EarlyDialogs,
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
            last_cseq: 0,
            early: EarlyDialogs::default(),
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
        leg.last_cseq = cseq + if leg.writer.is_to_line { PRACK_CSEQS_MAX } else { 0 };
        leg.state = OutgoingState::Calling { code, sdp: Vec::new() };
        if code == 0 {
            // Perhaps it never came.
            leg.send_invite(now_ms);
        }
        let out = std::mem::take(&mut leg.outputs);
        (leg, out)
    }

    fn invite(&mut self, now_ms: u64) {
        self.last_cseq += 1;
        (self.cseq, self.early) = (self.last_cseq, EarlyDialogs::default());
        self.invite_branch = self.writer.next_branch();
        self.send_invite(now_ms);
    }

    fn send_invite(&mut self, now_ms: u64) {
        self.first_response_by_ms = now_ms.saturating_add(FIRST_RESPONSE_TIMEOUT_MS);
        let mut fields = self.plan.headers.clone();
        fields.extend(offer_headers(self.plan.session_s, self.min_se_s, self.writer.is_to_line));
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

    /// It goes on under another id, with which its later branches begin. Returns the INVITE's.
    pub(crate) fn rename(&mut self, branch_prefix: String) -> String {
        self.writer = self.writer.clone().with_branch_prefix(branch_prefix);
        self.invite_branch.clone()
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
                let reason = text!("连接已断开", "the connection was lost").to_string();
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
            Method::Prack if response.code >= 200 => {
                self.transactions.finish(branch, Purpose::Prack);
            }
            // Provisional answers to these change nothing; the rest is not ours.
            _ => {
                if let OutgoingState::Established(dialog) = &mut self.state {
                    self.outputs.extend(dialog.handle_response(now_ms, response));
                }
            }
        }
        std::mem::take(&mut self.outputs)
    }

    /// Whether a request with our Call-ID belongs to one of its dialogs.
    pub(crate) fn has_dialog(&self, request: &SipRequest) -> bool {
        let is_early =
            || request.method == Method::Update && self.early.get(&request.from_tag).is_some();
        request.to_tag.as_deref() == Some(&self.writer.from_tag)
            && (self.acks.contains_key(&request.from_tag) || is_early())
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
            OutgoingState::Calling { .. } if request.method == Method::Update => {
                (Some(self.handle_early_update(request)), std::mem::take(&mut self.outputs))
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
