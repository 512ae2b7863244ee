//! Their requests: each reaches its owner once, and a repeated one gets the same response again
//! (RFC 3261 §17.2).

use std::net::{IpAddr, SocketAddr};

use weir_media_rules::sip::registrar::Source;

use super::dialog::{DialogHead, contact, token};
use super::state::{DIALOGS_MAX, DialogKind, EndpointState, OwnedDialog, Owner};
use super::types::{Content, EndpointEvent, ExchangeId, Peer, ReceivedRequest};
use crate::message::head::{Address, MessageHead, Name, TEXT_BYTES_MAX};
use crate::message::response::{SipResponse, phrase};
use crate::message::uri::dialled_number;
use crate::message::{Method, SipRequest, contact_uri};
use crate::transaction::client::TRANSACTION_TIMEOUT_MS;
use crate::transaction::output::{RequestOrigin, SipOutput};
use crate::transaction::response_cache::TransactionKey;
use crate::transaction::server::ServerTransaction;

const ALLOW: &str = "INVITE, ACK, CANCEL, BYE, OPTIONS, REGISTER, INFO, MESSAGE, SUBSCRIBE, NOTIFY";
/// Beyond these, a request is answered 503.
const OPEN_MAX: usize = 4_096;
const SESSIONS_MAX: usize = 4_096;

pub(super) struct OpenRequest {
    owner: Owner,
    peer: Peer,
    request: Box<SipRequest>,
    origin: RequestOrigin,
}

/// What a Contact says counts before the Expires field (§10.2.1.1).
pub(super) fn expires_s(head: &MessageHead) -> Option<u32> {
    let contact = head.each_element(Name::Contact).next().and_then(Address::read);
    let said = contact.and_then(|contact| contact.parameter("expires"));
    said.or_else(|| field(head, Name::Expires))?.trim().parse().ok()
}

fn field(head: &MessageHead, name: Name) -> Option<String> {
    let text = String::from_utf8_lossy(head.first(name)?);
    Some(text.chars().filter(|c| !c.is_control()).take(TEXT_BYTES_MAX).collect())
}

fn is_direct(source: Source, request: &SipRequest) -> bool {
    request.via.host.parse::<IpAddr>() == Ok(source.address.ip().to_canonical())
}

/// The port of Via is believed only from a sender that knows its own address and asks for no
/// other: some devices send from a port at which they do not listen.
fn peer_of(source: Source, request: &SipRequest) -> Peer {
    let is_meant = source.flow.is_none() && !request.via.rport && is_direct(source, request);
    let port = request.via.port.filter(|_| is_meant).unwrap_or(source.address.port());
    Peer { address: SocketAddr::new(source.address.ip(), port), connection: source.flow }
}

fn plain(code: u16) -> SipResponse {
    SipResponse::new(code, phrase(code))
}

impl EndpointState {
    pub(super) fn take_request(&mut self, source: Source, mut request: Box<SipRequest>) {
        // Also of a REGISTER, in whose To some devices name the platform.
        let from = request.head.first(Name::From).and_then(Address::read);
        request.claimed_number = from.and_then(|from| dialled_number(&from.uri));
        let peer = peer_of(source, &request);
        if request.method == Method::Ack {
            return self.take_ack(peer, &request);
        }
        let key = TransactionKey::of(&request, source.address);
        self.responses.expire(self.clock.now_ms());
        // Some devices answer a challenge under the same branch and CSeq.
        let is_proof = |bytes: &[u8]| {
            bytes.starts_with(b"SIP/2.0 401") && request.head.first(Name::Authorization).is_some()
        };
        if let Some(bytes) = self.responses.response_to(&key).filter(|bytes| !is_proof(bytes)) {
            self.transport.metrics.retransmissions.increment();
            if !bytes.is_empty() {
                self.transport.send(peer.hop(), bytes.to_vec());
            }
            return;
        }
        let origin = RequestOrigin::new(&request, key, source.address, peer.hop());
        let response = match (request.fault, request.method_text.as_str()) {
            (Some(fault), _) => {
                self.transport.metrics.refused_malformed.increment();
                SipResponse::new(fault.code, fault.reason)
            }
            (None, "OPTIONS") => plain(200).with("Allow", ALLOW),
            (None, "BYE") => plain(self.take_bye(peer, &request)),
            (None, "CANCEL") => plain(self.take_cancel(peer, &request, key)),
            (None, "INVITE") => match self.refusal_of_invite(&request) {
                Some(code) => plain(code),
                None => return self.take_invite(source, &request, origin),
            },
            _ if self.open.len() >= OPEN_MAX => plain(503),
            (None, "REGISTER") => match self.check_register(source, &request) {
                Ok(()) => return self.hand_over(source, request, origin),
                Err(response) => response,
            },
            (None, "MESSAGE" | "NOTIFY" | "SUBSCRIBE" | "INFO") => {
                return self.hand_over(source, request, origin);
            }
            (None, _) => SipResponse::new(405, "Method Not Allowed").with("Allow", ALLOW),
        };
        let (code, tag) = (response.code, token(&mut self.rng));
        let bytes = response.bytes(&request, source.address, &tag);
        self.carry_out(SipOutput::Reply { origin, code, bytes });
    }

    fn check_register(&mut self, source: Source, request: &SipRequest) -> Result<(), SipResponse> {
        let (now_ms, metrics) = (self.clock.now_ms(), self.transport.metrics.clone());
        metrics.requests_register.increment();
        let Err(refusal) = self.gate.check(now_ms, source, request, &mut self.rng, &metrics) else {
            self.transport.mark_authenticated(source);
            return Ok(());
        };
        if refusal.is_told {
            let ReceivedRequest { from: user, peer, agent, .. } =
                *received(ExchangeId(0), source, request);
            self.tell(&self.first_owner.clone(), EndpointEvent::Refused { user, peer, agent });
        }
        Err(refusal.response)
    }

    fn owner_of(&self, told: &ReceivedRequest) -> Owner {
        let other = self.owners.get(&(told.peer.host(), told.from.clone()));
        let other = other.filter(|owner| !owner.is_closed() && told.method != "REGISTER");
        other.unwrap_or(&self.first_owner).clone()
    }

    fn hand_over(&mut self, source: Source, mut request: Box<SipRequest>, origin: RequestOrigin) {
        let (now_ms, id) = (self.clock.now_ms(), self.next_id());
        let told = received(id, source, &request);
        let (owner, peer) = (self.owner_of(&told), told.peer);
        let event = match request.method {
            Method::Register => EndpointEvent::Registered(told),
            _ => EndpointEvent::Request(told),
        };
        self.tell(&owner, event);
        // No bytes: a repetition is ignored until there is a response.
        self.responses.insert(now_ms, origin.key, None, Vec::new());
        request.body = Vec::new();
        self.open.insert(id, OpenRequest { owner, peer, request, origin });
        self.wake_at(now_ms + TRANSACTION_TIMEOUT_MS, id);
    }

    /// A session is never changed; it goes on as it was (§14.1).
    fn refusal_of_invite(&self, request: &SipRequest) -> Option<u16> {
        match (self.sessions.contains_key(&request.call_id), &request.to_tag) {
            (true, Some(_)) => Some(488),
            (true, None) => Some(482),
            (false, Some(_)) => Some(481),
            (false, None) => (self.sessions.len() >= SESSIONS_MAX).then_some(503),
        }
    }

    fn take_invite(&mut self, source: Source, request: &SipRequest, origin: RequestOrigin) {
        self.transport.metrics.requests_invite.increment();
        let (now_ms, id, tag) = (self.clock.now_ms(), self.next_id(), token(&mut self.rng));
        let told = received(id, source, request);
        let (owner, head) = (self.owner_of(&told), DialogHead::called(told.peer, request, &tag));
        let mut invite = Box::new(ServerTransaction::new(request, origin, &tag));
        // The first owner answers devices at once, so 100 may be left out (RFC 3261 17.2.1).
        // gb28181-rs takes it for a refusal.
        if !owner.same_channel(&self.first_owner)
            && let Some(trying) = invite.respond(now_ms, plain(100))
        {
            self.carry_out(trying);
        }
        self.tell(&owner, EndpointEvent::Request(told));
        self.sessions.insert(request.call_id.clone(), id);
        let (kind, cseq) = (DialogKind::Called(invite), self.first_cseq());
        self.dialogs.insert(id, OwnedDialog { owner, head, kind, cseq });
        self.wake_at(now_ms + TRANSACTION_TIMEOUT_MS, id);
    }

    fn session_of(&mut self, peer: Peer, call_id: &str) -> Option<(ExchangeId, &mut OwnedDialog)> {
        let id = *self.sessions.get(call_id)?;
        let dialog = self.dialogs.get_mut(&id)?;
        (dialog.head.peer.host() == peer.host()).then_some((id, dialog))
    }

    fn take_ack(&mut self, peer: Peer, request: &SipRequest) {
        let Some((id, dialog)) = self.session_of(peer, &request.call_id) else { return };
        let DialogKind::Called(invite) = &mut dialog.kind else { return };
        if invite.handle_ack(request.cseq) {
            dialog.kind = DialogKind::Established;
            let owner = dialog.owner.clone();
            self.tell(&owner, EndpointEvent::Acked(id));
        } else if invite.is_over() {
            self.forget(id);
        }
    }

    fn take_bye(&mut self, peer: Peer, request: &SipRequest) -> u16 {
        let Some((id, dialog)) = self.session_of(peer, &request.call_id) else { return 481 };
        let owner = dialog.owner.clone();
        if matches!(&dialog.kind, DialogKind::Called(invite) if invite.is_proceeding()) {
            self.respond(id, 487, Content::default());
        } else {
            self.forget(id);
            self.abandon(id);
        }
        self.tell(&owner, EndpointEvent::Ended(id));
        200
    }

    fn take_cancel(&mut self, peer: Peer, request: &SipRequest, key: TransactionKey) -> u16 {
        let kind = self.session_of(peer, &request.call_id).map(|(_, dialog)| &dialog.kind);
        if matches!(kind, Some(DialogKind::Called(invite)) if invite.is_proceeding()) {
            return self.take_bye(peer, request);
        }
        if self.responses.has_invite_of(key) { 200 } else { 481 }
    }

    fn own_contact(&self, peer: Peer, request: &SipRequest) -> String {
        let user = dialled_number(&request.uri).unwrap_or_default();
        contact(&user, self.transport.local_towards(peer.address), peer)
    }

    pub(super) fn respond(&mut self, id: ExchangeId, code: u16, content: Content) {
        let mut response = plain(code).with_lines(content.lines);
        response.body = content.body;
        let Some(OpenRequest { owner, peer, request, origin }) = self.open.remove(&id) else {
            return self.respond_to_invite(id, response);
        };
        let tag = token(&mut self.rng);
        match (request.method, contact_uri(&request.head)) {
            (Method::Register, Some(uri)) if code < 300 => {
                response = response.with("Contact", format_args!("<{uri}>"));
            }
            (Method::Subscribe, _) if code < 300 && self.dialogs.len() < DIALOGS_MAX => {
                response = response.with("Contact", self.own_contact(peer, &request));
                let (head, cseq) = (DialogHead::called(peer, &request, &tag), self.first_cseq());
                self.dialogs
                    .insert(id, OwnedDialog { owner, head, kind: DialogKind::Lasting, cseq });
            }
            _ => {}
        }
        let bytes = response.bytes(&request, origin.source, &tag);
        self.carry_out(SipOutput::Reply { origin, code, bytes });
    }

    fn respond_to_invite(&mut self, id: ExchangeId, mut response: SipResponse) {
        if let Some(OwnedDialog { kind: DialogKind::Called(invite), head, .. }) =
            self.dialogs.get(&id)
            && response.code < 300
        {
            response = response.with("Contact", self.own_contact(head.peer, invite.request()));
        }
        let Some(OwnedDialog { kind: DialogKind::Called(invite), .. }) = self.dialogs.get_mut(&id)
        else {
            return;
        };
        let Some(output) = invite.respond(self.clock.now_ms(), response) else { return };
        let (is_over, next_ms) = (invite.is_over(), invite.next_ms());
        self.carry_out(output);
        self.wake_at(next_ms, id);
        if is_over {
            self.forget(id);
        }
    }
}

fn received(id: ExchangeId, source: Source, request: &SipRequest) -> Box<ReceivedRequest> {
    let head = &request.head;
    Box::new(ReceivedRequest {
        id,
        method: request.method_text.clone(),
        peer: peer_of(source, request),
        from: request.claimed_number.clone().unwrap_or_default(),
        to: dialled_number(&request.uri).unwrap_or_default(),
        call_id: request.call_id.clone(),
        subject: field(head, Name::Subject),
        event: field(head, Name::Event),
        expires_s: expires_s(head),
        agent: field(head, Name::UserAgent).unwrap_or_default(),
        is_behind_nat: !is_direct(source, request),
        body: request.body.clone(),
    })
}
