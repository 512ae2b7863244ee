//! One incoming call: 100, 18x, 2xx or a refusal, CANCEL and its race with our
//! 200 (RFC 3261 §9.2, §13.3). Answered, it is a dialog like any other. A
//! machine: it reads no clock and opens no socket. Refuses to ring without end.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use weir_media_rules::sip::reason::Reason;
use weir_media_rules::sip::sdp::{SdpError, raise_version};
use weir_model::both;

use super::leg_command::LegCommand;
use super::reliable::ReliableResponses;
use super::request_writer::RequestWriter;
use super::session_timer::SessionTimer;
use super::update::EarlyOffers;
use super::{
    Dialog, DialogPeer, DialogTerms, accept_info, answer_other_method, server_error_retry,
};
use crate::event::{CallEvent, DialogNote, Ending};
use crate::message::multipart::description;
use crate::message::response::{ALLOW, SipResponse, phrase};
use crate::message::{Method, Response, SipRequest};
use crate::outgoing::ReinvitePolicy;
use crate::transaction::output::RequestOrigin;
use crate::transaction::output::SipOutput;
use crate::transaction::response_cache::TransactionKey;
use crate::transaction::server::ServerTransaction;

/// How long a call may wait for its answer.
const RING_TIMEOUT_MS: u64 = 180_000;
/// How often a provisional answer is given again, lest a hop on the way think
/// that nothing comes any more (§13.3.1.1).
const PROVISIONAL_INTERVAL_MS: u64 = 60_000;

/// What one incoming call is made of.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct IncomingSetup {
    #[serde(rename = "script")]
    pub(crate) writer: RequestWriter,
    pub(crate) session_s: u32,
    pub(crate) seed: u64,
}

/// A caller who waits for an answer, as another node needs it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SavedIncomingLeg {
    #[serde(rename = "arrival")]
    pub(crate) setup: IncomingSetup,
    pub(crate) invite: SipRequest,
    pub(crate) source: SocketAddr,
    #[serde(rename = "rung")]
    last_provisional: Option<SipResponse>,
}

#[derive(Debug)]
enum IncomingState {
    /// No final answer yet.
    Ringing {
        transaction: ServerTransaction,
        until_ms: u64,
        resend_ms: u64,
        /// The last provisional answer but 100.
        last_provisional: Option<SipResponse>,
    },
    Established(Box<Dialog>),
    /// Refused or cancelled; perhaps not yet acknowledged.
    Terminated(ServerTransaction),
}

/// The state machine of an incoming SIP call.
#[derive(Debug)]
pub(crate) struct IncomingLeg {
    writer: RequestWriter,
    peer: DialogPeer,
    session_s: u32,
    seed: u64,
    /// The highest CSeq of its requests.
    remote_cseq: u32,
    state: IncomingState,
    reliable: ReliableResponses,
    /// The owner's answer, while it waits for a PRACK.
    held_answer: Option<String>,
    /// The last description in a provisional answer; empty: there was none.
    early_sdp: String,
    early_offers: EarlyOffers,
    outputs: Vec<SipOutput>,
}

impl IncomingLeg {
    /// A call came, and is told that it did.
    pub(crate) fn new(
        now_ms: u64,
        setup: IncomingSetup,
        request: &SipRequest,
        origin: RequestOrigin,
    ) -> (Self, Vec<SipOutput>) {
        let IncomingSetup { writer, session_s, seed } = setup;
        let peer = DialogPeer::from_request(&writer, request);
        let mut transaction = ServerTransaction::new(request, origin, &writer.from_tag);
        let out =
            transaction.respond(now_ms, SipResponse::new(100, "Trying")).into_iter().collect();
        let state = IncomingState::Ringing {
            transaction,
            until_ms: now_ms.saturating_add(RING_TIMEOUT_MS),
            resend_ms: u64::MAX,
            last_provisional: None,
        };
        let leg = Self {
            writer,
            peer,
            session_s,
            seed,
            remote_cseq: request.cseq,
            state,
            reliable: ReliableResponses::new(request, seed),
            held_answer: None,
            early_sdp: String::new(),
            early_offers: EarlyOffers::default(),
            outputs: Vec::new(),
        };
        (leg, out)
    }

    /// How it stands; `None` when it was answered, or can be only over this connection.
    pub(crate) fn saved(&self) -> Option<SavedIncomingLeg> {
        let IncomingState::Ringing { transaction, last_provisional, .. } = &self.state else {
            return None;
        };
        if !transaction.is_udp() {
            return None;
        }
        let (writer, session_s, seed) = (self.writer.clone(), self.session_s, self.seed);
        Some(SavedIncomingLeg {
            setup: IncomingSetup { writer, session_s, seed },
            invite: transaction.request().clone(),
            source: transaction.source(),
            last_provisional: last_provisional.clone(),
        })
    }

    /// Goes on with a caller of the node before, who is told once more that it rings.
    pub(crate) fn resume(
        now_ms: u64,
        saved: SavedIncomingLeg,
        branch_prefix: String,
        origin: RequestOrigin,
    ) -> (Self, Vec<SipOutput>) {
        let SavedIncomingLeg { mut setup, invite, last_provisional, .. } = saved;
        setup.writer = setup.writer.with_branch_prefix(branch_prefix);
        let (mut leg, mut out) = Self::new(now_ms, setup, &invite, origin);
        leg.reliable.give_up();
        if let (
            IncomingState::Ringing { transaction, resend_ms, last_provisional: last, .. },
            Some(last_provisional),
        ) = (&mut leg.state, last_provisional)
        {
            *resend_ms = now_ms.saturating_add(PROVISIONAL_INTERVAL_MS);
            *last = Some(last_provisional.clone());
            out.extend(transaction.respond(now_ms, last_provisional));
        }
        (leg, out)
    }

    pub(crate) fn dialog_note(&self) -> DialogNote {
        self.peer.dialog_note(&self.writer, 0)
    }

    pub(crate) fn dialog(&self) -> Option<&Dialog> {
        match &self.state {
            IncomingState::Established(dialog) => Some(dialog),
            IncomingState::Ringing { .. } | IncomingState::Terminated(_) => None,
        }
    }

    pub(crate) fn dialog_mut(&mut self) -> Option<&mut Dialog> {
        match &mut self.state {
            IncomingState::Established(dialog) => Some(dialog),
            IncomingState::Ringing { .. } | IncomingState::Terminated(_) => None,
        }
    }

    pub(crate) fn called_number(&self) -> &str {
        &self.writer.number
    }

    pub(crate) fn tag(&self) -> &str {
        &self.writer.from_tag
    }

    pub(crate) fn unanswered_cseq(&self) -> Option<u32> {
        matches!(self.state, IncomingState::Ringing { .. }).then_some(self.remote_cseq)
    }

    pub(crate) fn is_over(&self) -> bool {
        match &self.state {
            IncomingState::Ringing { .. } => false,
            IncomingState::Established(dialog) => dialog.is_over(),
            IncomingState::Terminated(_) => true,
        }
    }

    /// Whether nobody waits or talks any more.
    pub(crate) fn has_ended(&self) -> bool {
        match &self.state {
            IncomingState::Ringing { .. } => false,
            IncomingState::Established(dialog) => dialog.has_ended(),
            IncomingState::Terminated(_) => true,
        }
    }

    pub(crate) fn is_done(&self, now_ms: u64) -> bool {
        match &self.state {
            IncomingState::Ringing { .. } => false,
            IncomingState::Established(dialog) => dialog.is_done(now_ms),
            IncomingState::Terminated(served) => served.is_over(),
        }
    }

    pub(crate) fn next_ms(&self) -> u64 {
        match &self.state {
            IncomingState::Ringing { until_ms, resend_ms, .. } => {
                self.reliable.next_ms().min(*until_ms).min(*resend_ms)
            }
            IncomingState::Established(dialog) => dialog.next_ms(),
            // Nothing is left to do but to forget it.
            IncomingState::Terminated(served) if served.is_over() => 0,
            IncomingState::Terminated(served) => served.next_ms(),
        }
    }

    pub(crate) fn tick(&mut self, now_ms: u64) -> Vec<SipOutput> {
        match &mut self.state {
            IncomingState::Ringing { until_ms, .. } if *until_ms <= now_ms => {
                let why = both!("180 秒内无人应答", "nobody answered for 180 seconds");
                self.refuse_invite(
                    now_ms,
                    SipResponse::new(480, "Temporarily Unavailable"),
                    Some((Ending::Lost, why)),
                );
            }
            IncomingState::Ringing { transaction, resend_ms, last_provisional, .. }
                if *resend_ms <= now_ms =>
            {
                *resend_ms = now_ms.saturating_add(PROVISIONAL_INTERVAL_MS);
                let again =
                    last_provisional.clone().and_then(|one| self.reliable.send(now_ms, one));
                self.outputs.extend(again.and_then(|one| transaction.respond(now_ms, one)));
            }
            IncomingState::Ringing { .. } => self.send_waiting(now_ms),
            IncomingState::Established(dialog) => return dialog.tick(now_ms),
            IncomingState::Terminated(transaction) => {
                transaction.tick(now_ms, &mut self.outputs);
            }
        }
        std::mem::take(&mut self.outputs)
    }

    /// What has waited for a PRACK, or is repeated for want of one.
    fn send_waiting(&mut self, now_ms: u64) {
        let IncomingState::Ringing { transaction, .. } = &mut self.state else { return };
        if self.held_answer.is_none() || self.reliable.holds_back_answer() {
            let due = self.reliable.poll(now_ms);
            self.outputs.extend(due.and_then(|one| transaction.respond(now_ms, one)));
        }
        if let Some(sdp) = self.held_answer.take() {
            self.answer(now_ms, sdp);
        }
    }

    /// Its owner is gone, or wants it to end.
    pub(crate) fn hang_up(&mut self, now_ms: u64, reason: Option<Reason>) -> Vec<SipOutput> {
        match &mut self.state {
            IncomingState::Ringing { .. } => {
                self.refuse_invite(now_ms, SipResponse::new(503, "Service Unavailable"), None);
            }
            IncomingState::Established(dialog) => return dialog.hang_up(now_ms, reason),
            IncomingState::Terminated(_) => {}
        }
        std::mem::take(&mut self.outputs)
    }

    pub(crate) fn handle_connection_loss(&mut self, now_ms: u64) -> Vec<SipOutput> {
        match &mut self.state {
            IncomingState::Ringing { transaction, .. } => {
                let unanswered = transaction.abandon();
                self.outputs.extend(unanswered);
                let why = both!("连接已断开", "the connection was lost");
                let why = Some((Ending::Lost, why));
                self.refuse_invite(now_ms, SipResponse::new(487, "Request Terminated"), why);
            }
            IncomingState::Established(dialog) => return dialog.handle_connection_loss(now_ms),
            IncomingState::Terminated(transaction) => {
                transaction.abandon();
            }
        }
        std::mem::take(&mut self.outputs)
    }

    /// Refuses the INVITE; `why` is told when the owner does not know yet.
    fn refuse_invite(&mut self, now_ms: u64, answer: SipResponse, why: Option<(Ending, &str)>) {
        let IncomingState::Ringing { transaction, .. } = &mut self.state else { return };
        self.outputs.extend(transaction.respond(now_ms, answer));
        let transaction = transaction.take();
        self.state = IncomingState::Terminated(transaction);
        if let Some((ending, why)) = why {
            self.outputs.push(SipOutput::Notify(CallEvent::Ended { ending, reason: why.into() }));
        }
    }

    pub(crate) fn handle_response(&mut self, now_ms: u64, response: &Response) -> Vec<SipOutput> {
        match &mut self.state {
            IncomingState::Established(dialog) => dialog.handle_response(now_ms, response),
            IncomingState::Ringing { .. } | IncomingState::Terminated(_) => Vec::new(),
        }
    }

    pub(crate) fn has_dialog(&self, request: &SipRequest) -> bool {
        request.to_tag.as_deref() == Some(&self.writer.from_tag)
            && request.from_tag == self.peer.tag
    }

    pub(crate) fn handle_request(
        &mut self,
        now_ms: u64,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> (Option<SipResponse>, Vec<SipOutput>) {
        if let IncomingState::Established(dialog) = &mut self.state {
            return dialog.handle_request(now_ms, request, origin);
        }
        let answer = self.handle_early_request(now_ms, request);
        if request.method != Method::Prack || answer.code == 481 {
            return (Some(answer), std::mem::take(&mut self.outputs));
        }
        // The PRACK is answered before what has waited for it.
        let bytes = answer.bytes(request, origin.source, self.tag());
        self.outputs.push(SipOutput::Reply { origin: origin.clone(), code: answer.code, bytes });
        self.send_waiting(now_ms);
        (None, std::mem::take(&mut self.outputs))
    }

    /// A request within a dialog that has no 200 yet.
    fn handle_early_request(&mut self, now_ms: u64, request: &SipRequest) -> SipResponse {
        if matches!(self.state, IncomingState::Terminated(_)) {
            return SipResponse::new(481, "Call/Transaction Does Not Exist");
        }
        if request.cseq <= self.remote_cseq {
            return SipResponse::new(500, "CSeq Out Of Order");
        }
        self.remote_cseq = request.cseq;
        match request.method {
            Method::Bye => {
                let why = both!("对方在应答前挂断", "the caller hung up before the answer");
                let why = Some((Ending::HungUp, why));
                self.refuse_invite(now_ms, SipResponse::new(487, "Request Terminated"), why);
                SipResponse::new(200, "OK")
            }
            Method::Invite => server_error_retry(self.seed),
            Method::Info => accept_info(request, &mut self.outputs),
            Method::Prack if self.reliable.acknowledge(request) => self.answer_early(request),
            Method::Prack => SipResponse::new(481, "Call/Transaction Does Not Exist"),
            Method::Update => {
                self.peer.refresh_target(&request.head);
                self.answer_early(request).with("Contact", self.writer.contact())
            }
            other => answer_other_method(other),
        }
    }

    /// A new offer has to wait until the INVITE's has its answer (RFC 3311 §5.2).
    fn answer_early(&mut self, request: &SipRequest) -> SipResponse {
        let ours = Some(self.early_sdp.as_str()).filter(|sdp| !sdp.is_empty());
        self.early_offers.answer(request, ours.ok_or_else(|| server_error_retry(self.seed)))
    }

    pub(crate) fn handle_ack(&mut self, now_ms: u64, request: &SipRequest) -> Vec<SipOutput> {
        match &mut self.state {
            IncomingState::Established(dialog) => return dialog.handle_ack(now_ms, request),
            IncomingState::Terminated(served) => {
                served.handle_ack(request.cseq);
            }
            IncomingState::Ringing { .. } => {}
        }
        Vec::new()
    }

    /// A CANCEL; one that crosses our final answer has no effect.
    pub(crate) fn handle_cancel(
        &mut self,
        now_ms: u64,
        invite: &TransactionKey,
        how: Ending,
    ) -> Vec<SipOutput> {
        match &mut self.state {
            IncomingState::Ringing { transaction, .. } if transaction.matches(invite) => {
                let why = both!("对方在应答前取消", "the caller gave up before the answer");
                self.refuse_invite(
                    now_ms,
                    SipResponse::new(487, "Request Terminated"),
                    Some((how, why)),
                );
            }
            IncomingState::Established(dialog) => return dialog.handle_cancel(now_ms, invite),
            IncomingState::Ringing { .. } | IncomingState::Terminated(_) => {}
        }
        std::mem::take(&mut self.outputs)
    }

    pub(crate) fn handle_command(&mut self, now_ms: u64, command: LegCommand) -> Vec<SipOutput> {
        if let IncomingState::Established(dialog) = &mut self.state {
            return dialog.handle_command(now_ms, command);
        }
        match command {
            LegCommand::Ring { code, sdp } => self.ring(now_ms, code, sdp),
            LegCommand::Answer { sdp } => self.answer(now_ms, sdp),
            LegCommand::Refuse { code, reason } => {
                self.refuse_invite(now_ms, refusal(code, &reason), None)
            }
            LegCommand::RefuseMedia { error } => {
                self.refuse_invite(now_ms, unacceptable(error), None)
            }
            LegCommand::ShowParty { number, name } => self.writer.show_party(&number, &name),
            // None of these means anything before the answer.
            LegCommand::Reinvite { .. }
            | LegCommand::AcceptReinvite { .. }
            | LegCommand::Info { .. }
            | LegCommand::TellReferrer { .. }
            | LegCommand::Refresh
            | LegCommand::DeferRefreshes => {}
        }
        std::mem::take(&mut self.outputs)
    }

    fn ring(&mut self, now_ms: u64, code: u16, sdp: String) {
        let IncomingState::Ringing { transaction, resend_ms, last_provisional, .. } =
            &mut self.state
        else {
            return;
        };
        let code = code.clamp(180, 183);
        let reason = match code {
            180 => "Ringing",
            181 => "Call Is Being Forwarded",
            182 => "Queued",
            _ => "Session Progress",
        };
        if !sdp.is_empty() {
            self.early_sdp.clone_from(&sdp);
        }
        let answer = SipResponse::new(code, reason)
            .with("Contact", self.writer.contact())
            .with("Allow", ALLOW)
            .with_sdp(raise_version(&sdp, self.early_offers.versions_used()));
        *resend_ms = now_ms.saturating_add(PROVISIONAL_INTERVAL_MS);
        *last_provisional = Some(answer.clone());
        let due = self.reliable.send(now_ms, answer);
        self.outputs.extend(due.and_then(|one| transaction.respond(now_ms, one)));
    }

    fn answer(&mut self, now_ms: u64, sdp: String) {
        let IncomingState::Ringing { transaction, .. } = &mut self.state else { return };
        if self.reliable.holds_back_answer() {
            self.held_answer = Some(sdp);
            return;
        }
        let sdp = raise_version(&sdp, self.early_offers.versions_used());
        let invite = transaction.request();
        let session = SessionTimer::from_request(now_ms, &invite.head, self.session_s);
        let mut answer = SipResponse::new(200, "OK")
            .with("Contact", self.writer.contact())
            .with("Allow", ALLOW)
            .with_lines(session.response_headers())
            .with_sdp(sdp.clone());
        answer.headers.extend(self.writer.party.clone());
        let terms = DialogTerms {
            reinvites: ReinvitePolicy::Ask,
            session,
            local_sdp: sdp,
            remote_sdp: description(invite).unwrap_or_default().to_vec(),
            is_caller: false,
            cseq: 0,
            remote_cseq: Some(self.remote_cseq),
            seed: self.seed,
        };
        self.outputs.extend(transaction.respond(now_ms, answer));
        let mut dialog = Dialog::new(&self.writer, self.peer.clone(), terms);
        self.early_offers.continue_in(&mut dialog);
        self.state =
            IncomingState::Established(Box::new(dialog.until_acknowledged(transaction.take())));
    }
}

impl Dialog {
    pub(crate) fn handle_command(&mut self, now_ms: u64, command: LegCommand) -> Vec<SipOutput> {
        match command.map_sdp(|sdp| raise_version(sdp, self.versions_used)) {
            LegCommand::Refuse { code, reason } => self.refuse(now_ms, refusal(code, &reason)),
            LegCommand::RefuseMedia { error } => self.refuse(now_ms, unacceptable(error)),
            LegCommand::Reinvite { sdp } => self.reinvite(now_ms, sdp),
            LegCommand::AcceptReinvite { sdp } => self.accept_reinvite(now_ms, sdp),
            LegCommand::Info { content_type, body } => self.send_info(now_ms, &content_type, &body),
            LegCommand::TellReferrer { code } => {
                self.tell_referrer(now_ms, code);
                std::mem::take(&mut self.outputs)
            }
            LegCommand::ShowParty { number, name } => {
                self.show_party(now_ms, &number, &name);
                Vec::new()
            }
            LegCommand::Refresh => self.refresh(now_ms),
            LegCommand::DeferRefreshes => {
                self.terms.session.defer();
                Vec::new()
            }
            // It is answered already.
            LegCommand::Ring { .. } | LegCommand::Answer { .. } => Vec::new(),
        }
    }
}

fn unacceptable(error: SdpError) -> SipResponse {
    refusal(error.code(), "").with_sdp_warning(error)
}

/// A final refusal, its reason phrase by its code.
fn refusal(code: u16, words: &str) -> SipResponse {
    let code = if (400..700).contains(&code) { code } else { 480 };
    let reason = phrase(code);
    let answer = SipResponse::new(code, reason);
    if words.is_empty() { answer } else { answer.with_warning(words) }
}
