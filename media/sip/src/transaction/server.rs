//! One INVITE that came, from its first answer to its ACK (RFC 3261 §13.3.1,
//! §17.2.1; RFC 6026), or an UPDATE whose answer takes time. A machine: it reads no clock.
//! Refuses to give a second final answer.

use std::net::SocketAddr;

use super::client::{T1_MS, T2_MS, TRANSACTION_TIMEOUT_MS};
use super::output::RequestOrigin;
use super::output::SipOutput;
use super::response_cache::TransactionKey;
use crate::message::head::Name;
use crate::message::response::SipResponse;
use crate::message::{Method, SipRequest};
use crate::transport::hop::Hop;

/// What became of it when time went by.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimedOutRequest {
    No,
    /// Nobody acknowledged our 200.
    Unacknowledged,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ServerInviteState {
    /// No final answer yet.
    Proceeding,
    Accepted,
    Completed,
    Terminated,
}

/// The server transaction of an INVITE, or of an UPDATE whose response takes time.
#[derive(Debug)]
pub(crate) struct ServerTransaction {
    request: Box<SipRequest>,
    origin: RequestOrigin,
    tag: String,
    state: ServerInviteState,
    /// The final answer.
    bytes: Vec<u8>,
    next_ms: u64,
    interval_ms: u64,
    until_ms: u64,
}

impl ServerTransaction {
    pub(crate) fn new(request: &SipRequest, origin: RequestOrigin, tag: &str) -> Self {
        Self {
            request: Box::new(request.clone()),
            origin,
            tag: tag.into(),
            state: ServerInviteState::Proceeding,
            bytes: Vec::new(),
            next_ms: u64::MAX,
            interval_ms: T1_MS,
            until_ms: u64::MAX,
        }
    }

    /// Itself, for whoever holds it from now on; what stays behind is over.
    pub(crate) fn take(&mut self) -> Self {
        let moved = Self {
            request: self.request.clone(),
            origin: self.origin.clone(),
            tag: self.tag.clone(),
            bytes: std::mem::take(&mut self.bytes),
            ..*self
        };
        self.state = ServerInviteState::Terminated;
        moved
    }

    pub(crate) fn request(&self) -> &SipRequest {
        &self.request
    }

    pub(crate) fn source(&self) -> SocketAddr {
        self.origin.source
    }

    /// Whether its answers go as datagrams.
    pub(crate) fn is_udp(&self) -> bool {
        matches!(self.origin.response_hop, Hop::Udp(_))
    }

    pub(crate) fn is_proceeding(&self) -> bool {
        self.state == ServerInviteState::Proceeding
    }

    /// Our 200 is out and not acknowledged.
    pub(crate) fn waits_for_ack(&self) -> bool {
        self.state == ServerInviteState::Accepted
    }

    pub(crate) fn is_over(&self) -> bool {
        self.state == ServerInviteState::Terminated
    }

    pub(crate) fn matches(&self, key: &TransactionKey) -> bool {
        self.origin.key == *key
    }

    /// An answer, provisional or final; nothing after a final one.
    pub(crate) fn respond(&mut self, now_ms: u64, mut answer: SipResponse) -> Option<SipOutput> {
        if self.state != ServerInviteState::Proceeding {
            return None;
        }
        let code = answer.code;
        // §12.1.1: whoever recorded its route on the way in is in the dialog.
        if (101..300).contains(&code) {
            for route in self.request.head.all(Name::RecordRoute) {
                answer = answer.with("Record-Route", String::from_utf8_lossy(route));
            }
        }
        let bytes = answer.bytes(&self.request, self.origin.source, &self.tag);
        if code >= 200 {
            let udp = self.is_udp();
            self.state = match code {
                // No ACK follows; its sender asks again until it has the answer.
                _ if self.request.method == Method::Update => ServerInviteState::Terminated,
                ..300 => ServerInviteState::Accepted,
                // Over a connection it arrived, or nothing does any more.
                _ if !udp => ServerInviteState::Terminated,
                _ => ServerInviteState::Completed,
            };
            self.bytes = bytes.clone();
            self.next_ms = now_ms.saturating_add(T1_MS);
            self.until_ms = now_ms.saturating_add(TRANSACTION_TIMEOUT_MS);
        }
        Some(SipOutput::Reply { origin: self.origin.clone(), code, bytes })
    }

    /// Its ACK came; whether it was one for our 200.
    pub(crate) fn handle_ack(&mut self, cseq: u32) -> bool {
        if self.request.cseq != cseq || self.state == ServerInviteState::Proceeding {
            return false;
        }
        let accepted = self.state == ServerInviteState::Accepted;
        self.state = ServerInviteState::Terminated;
        accepted
    }

    /// A later request shows that our answer was taken.
    pub(crate) fn confirm(&mut self) {
        self.state = ServerInviteState::Terminated;
    }

    /// Nobody can be answered any more.
    pub(crate) fn abandon(&mut self) -> Option<SipOutput> {
        let open = self.is_proceeding();
        self.state = ServerInviteState::Terminated;
        open.then_some(SipOutput::ForgetInvite(self.origin.key))
    }

    pub(crate) fn next_ms(&self) -> u64 {
        match self.state {
            ServerInviteState::Accepted | ServerInviteState::Completed => {
                self.next_ms.min(self.until_ms)
            }
            ServerInviteState::Proceeding | ServerInviteState::Terminated => u64::MAX,
        }
    }

    pub(crate) fn tick(&mut self, now_ms: u64, out: &mut Vec<SipOutput>) -> TimedOutRequest {
        if !matches!(self.state, ServerInviteState::Accepted | ServerInviteState::Completed) {
            return TimedOutRequest::No;
        }
        if self.until_ms <= now_ms {
            let accepted = self.state == ServerInviteState::Accepted;
            self.state = ServerInviteState::Terminated;
            return if accepted { TimedOutRequest::Unacknowledged } else { TimedOutRequest::No };
        }
        if self.next_ms <= now_ms {
            self.interval_ms = (self.interval_ms * 2).min(T2_MS);
            self.next_ms = now_ms.saturating_add(self.interval_ms);
            out.push(SipOutput::Resend { to: self.origin.response_hop, bytes: self.bytes.clone() });
        }
        TimedOutRequest::No
    }
}
