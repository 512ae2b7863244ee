//! An answered call, whoever began it: CSeq both ways, BYE, INFO, and what the
//! session timer wants (RFC 3261 §12, §15; RFC 6086; RFC 4028). INVITEs within
//! it are in `reinvite`. A machine: it reads no clock and opens no socket. Refuses
//! to leave a far side that answered without a BYE.

pub(crate) mod client_digest;
pub(crate) mod early_dialogs;
pub(crate) mod incoming_leg;
pub(crate) mod lamp_watch;
pub(crate) mod leg_command;
pub(crate) mod outgoing_leg;
pub(crate) mod refer;
pub(crate) mod reinvite;
pub(crate) mod reliable;
pub(crate) mod request_writer;
pub(crate) mod session_timer;
pub(crate) mod sip_leg;
pub(crate) mod stale;
pub(crate) mod stray;
pub(crate) mod takeover;
pub(crate) mod text_message;
pub(crate) mod update;

use std::collections::VecDeque;
use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use weir_media_rules::dtmf::info::InfoReports;
use weir_media_rules::sip::reason::Reason;

use super::event::{CallEvent, DialogNote, Ending};
use super::message::is_safe_uri;
use super::message::{Method, Response, SipRequest};
use super::message::{contact_uri, content_type};
use super::outgoing::ReinvitePolicy;
use super::transport::hop::Transport;
use crate::message::head::{Address, MessageHead, Name};
use crate::message::response::{ALLOW, SipResponse};
use crate::transaction::client::{ClientTransactions, Purpose, TRANSACTION_TIMEOUT_MS};
use crate::transaction::output::RequestOrigin;
use crate::transaction::output::SipOutput;
use crate::transaction::server::{ServerTransaction, TimedOutRequest};
use refer::OpenReferral;
use reinvite::{ClientInvite, QueuedInvite};
use request_writer::{RequestParts, RequestWriter, reason_header};
use session_timer::SessionTimer;
use weir_model::{both, text};

/// Most Route headers.
const ROUTE_MAX: usize = 8;
/// INFOs of ours that are not answered yet; further ones are dropped.
const INFOS_MAX: usize = 16;
/// Longest body of an INFO, in bytes.
const INFO_BYTES_MAX: usize = 1_024;
/// Longest Content-Type of one.
const CONTENT_TYPE_BYTES_MAX: usize = 64;

/// The far side of a dialog.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct DialogPeer {
    pub(crate) tag: String,
    to: String,
    target: String,
    route: Vec<String>,
}

pub(crate) fn route_set<'a>(recorded: impl Iterator<Item = &'a [u8]>) -> Vec<String> {
    let uris = recorded.take(ROUTE_MAX).filter_map(Address::read).map(|a| a.uri);
    uris.filter(|uri| is_safe_uri(uri)).collect()
}

impl DialogPeer {
    /// The way to who gave this answer, first hop first.
    pub(crate) fn route_from_response(response: &Response) -> Vec<String> {
        route_set(response.head.elements(Name::RecordRoute).into_iter().rev())
    }

    /// §12.1.2: it answered our INVITE.
    pub(crate) fn from_response(script: &RequestWriter, response: &Response, tag: String) -> Self {
        let route = Self::route_from_response(response);
        let to = match tag.as_str() {
            "" => script.to.clone(),
            tag => format!("{};tag={tag}", script.to),
        };
        Self {
            tag,
            to,
            target: contact_uri(&response.head).unwrap_or_else(|| script.uri.clone()),
            // A line's Service-Route is for the first request only (RFC 3608 §6.1).
            route: if route.is_empty() && !script.is_to_line {
                script.route.clone()
            } else {
                route
            },
        }
    }

    /// §12.1.1: it sent the INVITE.
    pub(crate) fn from_request(script: &RequestWriter, request: &SipRequest) -> Self {
        Self {
            tag: request.from_tag.clone(),
            to: script.to.clone(),
            target: contact_uri(&request.head).unwrap_or_else(|| script.uri.clone()),
            route: route_set(request.head.elements(Name::RecordRoute).into_iter()),
        }
    }

    pub(crate) fn request_parts<'a>(
        &'a self,
        method: &'a str,
        cseq: u32,
        branch: &'a str,
    ) -> RequestParts<'a> {
        let Self { target, route, to, .. } = self;
        RequestParts {
            method,
            uri: target,
            route,
            to,
            cseq,
            branch,
            headers: &[],
            content_type: "",
            body: &[],
        }
    }

    pub(crate) fn dialog_note(&self, script: &RequestWriter, cseq: u32) -> DialogNote {
        DialogNote {
            number: script.number.clone(),
            transport: script.transport,
            address: script.address,
            call_id: script.call_id.clone(),
            from: script.from.clone(),
            to: self.to.clone(),
            target: self.target.clone(),
            route: self.route.clone(),
            cseq,
        }
    }

    /// A target refresh (§12.2).
    pub(crate) fn refresh_target(&mut self, head: &MessageHead) {
        if let Some(target) = contact_uri(head) {
            self.target = target;
        }
    }
}

/// How a dialog begins.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct DialogTerms {
    #[serde(rename = "changes")]
    pub(crate) reinvites: ReinvitePolicy,
    pub(crate) session: SessionTimer,
    /// The session descriptions that were agreed on.
    #[serde(rename = "ours")]
    pub(crate) local_sdp: String,
    #[serde(rename = "theirs")]
    pub(crate) remote_sdp: Vec<u8>,
    /// Whether the Call-ID is ours (§14.1).
    #[serde(rename = "caller")]
    pub(crate) is_caller: bool,
    /// The last CSeqs used.
    pub(crate) cseq: u32,
    #[serde(rename = "far_cseq")]
    pub(crate) remote_cseq: Option<u32>,
    /// For waits that must not be the same on both sides.
    pub(crate) seed: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DialogState {
    Confirmed,
    /// To be hung up as soon as our 200 is acknowledged (§15).
    ByeAfterAck,
    /// Our BYE is out.
    ByeSent,
    Terminated {
        until_ms: u64,
    },
}

/// The state machine of an established SIP dialog.
#[derive(Debug)]
pub(crate) struct Dialog {
    pub(crate) writer: RequestWriter,
    pub(crate) peer: DialogPeer,
    pub(crate) terms: DialogTerms,
    pub(crate) state: DialogState,
    pub(crate) transactions: ClientTransactions,
    /// The INVITE of theirs that is not over.
    pub(crate) server_invite: Option<ServerTransaction>,
    /// The owner is told of its ACK.
    pub(crate) notify_ack: bool,
    /// The answer to our offer comes with its ACK.
    pub(crate) answer_in_ack: bool,
    /// Until when the owner may answer it.
    pub(crate) answer_by_ms: u64,
    /// The INVITE of ours that is out, and the one that waits.
    pub(crate) client_invite: Option<ClientInvite>,
    pub(crate) queued_invite: Option<QueuedInvite>,
    /// ACKs of the last INVITEs of ours, by branch.
    pub(crate) acks: VecDeque<(String, Vec<u8>)>,
    pub(crate) outputs: Vec<SipOutput>,
    /// What our BYE is to say.
    reason: Option<Reason>,
    /// A REFER whose outcome is not told yet, and how many there were.
    referral: Option<OpenReferral>,
    referrals: u32,
    /// Added to the version of the owner's descriptions, for those written before the answer.
    pub(crate) versions_used: u64,
    /// What the far side offered before the answer; the owner hears of it after the ACK.
    pub(crate) early_offer: Option<String>,
    /// When a refresh shows the far side its new party, unless another INVITE has by then.
    pub(crate) show_party_ms: u64,
    info_reports: InfoReports,
}

impl Dialog {
    pub(crate) fn new(script: &RequestWriter, peer: DialogPeer, terms: DialogTerms) -> Self {
        Self {
            writer: script.with_own_branches(),
            peer,
            terms,
            state: DialogState::Confirmed,
            transactions: ClientTransactions::default(),
            server_invite: None,
            notify_ack: false,
            answer_in_ack: false,
            answer_by_ms: u64::MAX,
            client_invite: None,
            queued_invite: None,
            acks: VecDeque::new(),
            outputs: Vec::new(),
            reason: None,
            referral: None,
            referrals: 0,
            versions_used: 0,
            early_offer: None,
            show_party_ms: u64::MAX,
            info_reports: InfoReports::default(),
        }
    }

    /// The same, when it began with a 200 of ours.
    pub(crate) fn until_acknowledged(mut self, served: ServerTransaction) -> Self {
        (self.notify_ack, self.answer_in_ack) = (true, served.request().body.is_empty());
        self.server_invite = Some(served);
        self
    }

    pub(crate) fn is_confirmed(&self) -> bool {
        self.state == DialogState::Confirmed
    }

    /// Where its far side is, and what that calls itself.
    pub(crate) fn address(&self) -> SocketAddr {
        self.writer.address
    }

    pub(crate) fn target(&self) -> &str {
        &self.peer.target
    }

    /// What waits for an answer, once more.
    pub(crate) fn resend(&self) -> Vec<SipOutput> {
        self.transactions.resend_all()
    }

    pub(crate) fn called_number(&self) -> &str {
        &self.writer.number
    }

    /// Its far side is reached another way from now on, and sees us there; what waits for an
    /// answer is said again.
    pub(crate) fn move_to(
        &mut self,
        transport: Transport,
        address: SocketAddr,
        local: SocketAddr,
    ) -> Vec<SipOutput> {
        self.writer = self.writer.clone().with_local(local).with_transport(transport);
        self.writer.address = address;
        self.resend()
    }

    /// Our tag.
    pub(crate) fn tag(&self) -> &str {
        &self.writer.from_tag
    }

    /// Whether a request with our Call-ID is in it.
    pub(crate) fn has_dialog(&self, request: &SipRequest) -> bool {
        request.to_tag.as_deref() == Some(self.tag()) && request.from_tag == self.peer.tag
    }

    pub(crate) fn is_over(&self) -> bool {
        matches!(self.state, DialogState::Terminated { .. })
    }

    /// Our BYE is out, or will be.
    pub(crate) fn has_ended(&self) -> bool {
        self.state != DialogState::Confirmed
    }

    fn is_idle(&self) -> bool {
        self.transactions.is_empty()
            && self.server_invite.as_ref().is_none_or(ServerTransaction::is_over)
    }

    pub(crate) fn is_done(&self, now_ms: u64) -> bool {
        matches!(self.state, DialogState::Terminated { until_ms } if until_ms <= now_ms)
            && self.is_idle()
    }

    pub(crate) fn next_ms(&self) -> u64 {
        let mut next_ms = self.transactions.next_ms();
        if let Some(served) = &self.server_invite {
            let open = served.is_proceeding();
            next_ms = next_ms.min(if open { self.answer_by_ms } else { served.next_ms() });
        }
        match self.state {
            DialogState::Confirmed => {
                next_ms.min(self.terms.session.expires_ms()).min(self.reinvite_due_ms())
            }
            DialogState::Terminated { until_ms } if self.is_idle() => until_ms,
            DialogState::ByeAfterAck | DialogState::ByeSent | DialogState::Terminated { .. } => {
                next_ms
            }
        }
    }

    pub(crate) fn notify(&mut self, event: CallEvent) {
        self.outputs.push(SipOutput::Notify(event));
    }

    /// Time went by.
    pub(crate) fn tick(&mut self, now_ms: u64) -> Vec<SipOutput> {
        for purpose in self.transactions.tick(now_ms, &mut self.outputs) {
            match purpose {
                Purpose::Bye if self.state == DialogState::ByeSent => self.terminate(now_ms),
                Purpose::Invite => self.handle_invite_timeout(now_ms),
                _ => {}
            }
        }
        let served =
            self.server_invite.as_mut().map(|served| served.tick(now_ms, &mut self.outputs));
        if served == Some(TimedOutRequest::Unacknowledged) {
            let why = both!("对方未确认应答", "the far side never acknowledged our answer");
            match self.state {
                DialogState::Confirmed => self.end_lost(now_ms, Ending::Lost, why),
                DialogState::ByeAfterAck => self.send_bye(now_ms),
                DialogState::ByeSent | DialogState::Terminated { .. } => {}
            }
        }
        let open = self.server_invite.as_ref().is_some_and(ServerTransaction::is_proceeding);
        if open && self.answer_by_ms <= now_ms {
            self.answer_reinvite(now_ms, SipResponse::new(488, "Not Acceptable Here"));
        }
        if self.state == DialogState::Confirmed && self.terms.session.expires_ms() <= now_ms {
            let why = both!("会话定时器到期，对方没有音讯", "the session timer ran out");
            self.end_lost(now_ms, Ending::Lost, why);
        }
        self.send_due_invite(now_ms);
        std::mem::take(&mut self.outputs)
    }

    /// Its owner wants it to end. Asked twice, it does not wait for an ACK.
    pub(crate) fn hang_up(&mut self, now_ms: u64, reason: Option<Reason>) -> Vec<SipOutput> {
        self.reason = self.reason.or(reason);
        self.answer_reinvite(now_ms, SipResponse::new(487, "Request Terminated"));
        let early = self.server_invite.as_ref().is_some_and(ServerTransaction::waits_for_ack);
        match self.state {
            // §15: not before the ACK, or the BYE might overtake our 200.
            DialogState::Confirmed if early => self.state = DialogState::ByeAfterAck,
            DialogState::Confirmed | DialogState::ByeAfterAck => self.send_bye(now_ms),
            DialogState::ByeSent | DialogState::Terminated { .. } => {}
        }
        std::mem::take(&mut self.outputs)
    }

    /// Its connection is gone.
    pub(crate) fn handle_connection_loss(&mut self, now_ms: u64) -> Vec<SipOutput> {
        self.transactions.clear();
        if self.state == DialogState::Confirmed {
            let reason = text!("连接已断开", "the connection was lost").to_string();
            self.notify(CallEvent::Ended { ending: Ending::Lost, reason });
        }
        let unanswered = self.server_invite.as_mut().and_then(ServerTransaction::abandon);
        self.outputs.extend(unanswered);
        if !self.is_over() {
            self.terminate(now_ms);
        }
        std::mem::take(&mut self.outputs)
    }

    /// The far side is lost to us, but perhaps not we to it.
    pub(crate) fn end_lost(&mut self, now_ms: u64, ending: Ending, why: &str) {
        self.notify(CallEvent::Ended { ending, reason: why.into() });
        self.answer_reinvite(now_ms, SipResponse::new(487, "Request Terminated"));
        self.send_bye(now_ms);
    }

    pub(crate) fn terminate(&mut self, now_ms: u64) {
        // A 2xx to an INVITE of ours is repeated over TCP too (§13.3.1.4).
        let lingers = self.terms.is_caller || !self.acks.is_empty();
        let wait_ms = if lingers { TRANSACTION_TIMEOUT_MS } else { 0 };
        self.transactions.clear();
        self.queued_invite = None;
        self.answer_reinvite(now_ms, SipResponse::new(487, "Request Terminated"));
        if let Some(served) = self.server_invite.as_mut().filter(|served| served.waits_for_ack()) {
            served.confirm();
        }
        self.state = DialogState::Terminated { until_ms: now_ms.saturating_add(wait_ms) };
    }

    pub(crate) fn send_bye(&mut self, now_ms: u64) {
        self.transactions.clear();
        self.queued_invite = None;
        if let Some(served) = self.server_invite.as_mut().filter(|served| served.waits_for_ack()) {
            served.confirm();
        }
        self.state = DialogState::ByeSent;
        self.send_request(now_ms, Purpose::Bye, "BYE", "", &[]);
    }

    /// A request within the dialog that is no INVITE.
    fn send_request(
        &mut self,
        now_ms: u64,
        purpose: Purpose,
        method: &str,
        content_type: &str,
        body: &[u8],
    ) {
        self.terms.cseq += 1;
        let branch = self.writer.next_branch();
        let fields = match purpose {
            Purpose::Bye => reason_header(self.reason),
            _ => Vec::new(),
        };
        let parts = self.peer.request_parts(method, self.terms.cseq, &branch);
        let parts = RequestParts { headers: &fields, content_type, body, ..parts };
        let bytes = self.writer.bytes(&parts);
        let sent = self.transactions.begin(now_ms, self.writer.transport, purpose, branch, bytes);
        self.outputs.push(sent);
    }

    pub(crate) fn send_info(&mut self, now_ms: u64, kind: &str, body: &[u8]) -> Vec<SipOutput> {
        let room = self.transactions.count(Purpose::Info) < INFOS_MAX;
        if self.state == DialogState::Confirmed
            && room
            && body.len() <= INFO_BYTES_MAX
            && kind.len() <= CONTENT_TYPE_BYTES_MAX
        {
            self.send_request(now_ms, Purpose::Info, "INFO", kind, body);
        }
        std::mem::take(&mut self.outputs)
    }

    /// A response to one of its requests.
    pub(crate) fn handle_response(&mut self, now_ms: u64, response: &Response) -> Vec<SipOutput> {
        match response.method {
            Method::Invite => self.handle_invite_response(now_ms, response),
            Method::Bye if response.code >= 200 => {
                let ours = self.transactions.finish(&response.branch, Purpose::Bye);
                if ours && self.state == DialogState::ByeSent {
                    // A carrier that did not take it goes on counting the minutes.
                    match self.writer.is_challenged(response) {
                        true => self.send_bye(now_ms),
                        false => self.terminate(now_ms),
                    }
                }
            }
            Method::Info if response.code >= 200 => {
                self.transactions.finish(&response.branch, Purpose::Info);
            }
            // To a NOTIFY, which nobody sends us.
            Method::NotAllowed if response.code >= 200 => {
                self.transactions.finish(&response.branch, Purpose::Notify);
            }
            // Provisional answers to these change nothing; the rest is not ours.
            _ => {}
        }
        std::mem::take(&mut self.outputs)
    }

    /// A request with both tags, but no ACK and no CANCEL. `None`: answered by
    /// what it puts out, now or later.
    pub(crate) fn handle_request(
        &mut self,
        now_ms: u64,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> (Option<SipResponse>, Vec<SipOutput>) {
        let answer = self.answer_request(now_ms, request, origin);
        (answer, std::mem::take(&mut self.outputs))
    }

    fn answer_request(
        &mut self,
        now_ms: u64,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> Option<SipResponse> {
        let gone = || Some(SipResponse::new(481, "Call/Transaction Does Not Exist"));
        if self.is_over() {
            return gone();
        }
        // §12.2.2
        if self.terms.remote_cseq.is_some_and(|last| request.cseq <= last) {
            return Some(SipResponse::new(500, "CSeq Out Of Order"));
        }
        self.terms.remote_cseq = Some(request.cseq);
        match request.method {
            Method::Bye => {
                if self.state == DialogState::Confirmed {
                    let reason = text!("对方挂断", "the far side hung up").to_string();
                    self.notify(CallEvent::Ended { ending: Ending::HungUp, reason });
                }
                if self.state != DialogState::ByeSent {
                    self.terminate(now_ms);
                }
                Some(SipResponse::new(200, "OK"))
            }
            Method::Invite if self.state == DialogState::Confirmed => {
                self.handle_reinvite(now_ms, request, origin)
            }
            Method::Info if self.state == DialogState::Confirmed => {
                Some(match self.info_reports.is_repetition(&content_type(request), &request.body) {
                    true => SipResponse::new(200, "OK"),
                    false => accept_info(request, &mut self.outputs),
                })
            }
            Method::Update if self.state == DialogState::Confirmed => {
                self.handle_update(now_ms, request, origin)
            }
            // Our 200 has overtaken the provisional answer (RFC 3262 §3).
            Method::Prack if !self.terms.is_caller => Some(SipResponse::new(200, "OK")),
            Method::Refer if self.state == DialogState::Confirmed => {
                Some(self.accept_referral(request))
            }
            Method::Invite | Method::Info | Method::Refer | Method::Update | Method::Prack => {
                gone()
            }
            _ => Some(answer_other_method(request.method)),
        }
    }
}

/// An INFO, which is answered at once and told.
pub(crate) fn accept_info(request: &SipRequest, out: &mut Vec<SipOutput>) -> SipResponse {
    if request.body.len() > INFO_BYTES_MAX {
        return SipResponse::new(413, "Request Entity Too Large");
    }
    let content_type = content_type(request);
    if content_type.len() > CONTENT_TYPE_BYTES_MAX {
        return SipResponse::new(415, "Unsupported Media Type");
    }
    out.push(SipOutput::Notify(CallEvent::Info { content_type, body: request.body.clone() }));
    SipResponse::new(200, "OK")
}

/// What changes nothing within a dialog.
pub(crate) fn answer_other_method(method: Method) -> SipResponse {
    match method {
        Method::Options => SipResponse::new(200, "OK").with("Allow", ALLOW),
        Method::Unknown => SipResponse::new(501, "Not Implemented").with("Allow", ALLOW),
        _ => SipResponse::new(405, "Method Not Allowed").with("Allow", ALLOW),
    }
}

/// A 500 response that asks for a retry in zero to ten seconds (§14.2).
pub(crate) fn server_error_retry(random: u64) -> SipResponse {
    SipResponse::new(500, "Server Internal Error").with("Retry-After", random % 11)
}
