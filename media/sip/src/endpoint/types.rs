//! What passes between an endpoint and its owners.

use std::fmt::Display;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use crate::config::SipLimits;
use crate::transport::hop::{Hop, Transport};

/// The password of a user who may register.
pub type PasswordOf = Arc<dyn Fn(&str) -> Option<String> + Send + Sync>;

pub struct EndpointConfig {
    /// UDP and TCP, the same port. Port 0 takes a free one.
    pub listen: SocketAddr,
    /// The address under which a NAT lets others in.
    pub advertise: Option<IpAddr>,
    pub realm: String,
    /// Those on messages, passwords and connections apply.
    pub limits: SipLimits,
    pub password_of: PasswordOf,
}

/// Names a request, sent or received, and the dialog that it begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ExchangeId(pub u64);

/// The way to the other side. It is never taken from a Contact, which a NAT makes useless.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Peer {
    pub address: SocketAddr,
    /// `None` over UDP.
    pub connection: Option<u64>,
}

impl Peer {
    pub(super) fn host(self) -> IpAddr {
        self.address.ip().to_canonical()
    }

    pub(super) fn hop(self) -> Hop {
        self.connection.map_or(Hop::Udp(self.address), Hop::Tcp)
    }

    pub(super) fn transport(self) -> Transport {
        if self.connection.is_some() { Transport::Tcp } else { Transport::Udp }
    }
}

/// The body of a message, and the fields that its owner adds.
#[derive(Debug, Clone, Default)]
pub struct Content {
    pub(super) lines: Vec<String>,
    pub(super) body: Vec<u8>,
}

impl Content {
    pub fn new(content_type: &'static str, body: Vec<u8>) -> Self {
        Self { lines: Vec::new(), body }.with("Content-Type", content_type)
    }

    #[must_use]
    pub fn with(mut self, name: &'static str, value: impl Display) -> Self {
        self.lines.push(format!("{name}: {value}"));
        self
    }
}

/// A request that waits for [`Endpoint::respond`](super::Endpoint::respond).
#[derive(Debug, Clone)]
pub struct ReceivedRequest {
    pub id: ExchangeId,
    pub method: String,
    pub peer: Peer,
    /// The user of From.
    pub from: String,
    /// The user of the Request-URI.
    pub to: String,
    pub call_id: String,
    pub subject: Option<String>,
    pub event: Option<String>,
    pub expires_s: Option<u32>,
    /// User-Agent; empty if there is none.
    pub agent: String,
    /// Its Via names another host than it came from.
    pub is_behind_nat: bool,
    pub body: Vec<u8>,
}

#[derive(Debug, Clone)]
pub enum EndpointEvent {
    /// A MESSAGE, NOTIFY, SUBSCRIBE, INFO or first INVITE. No password was asked for it.
    Request(Box<ReceivedRequest>),
    /// A REGISTER with the right password.
    Registered(Box<ReceivedRequest>),
    /// A REGISTER with a wrong password, or for a user who has none.
    Refused {
        user: String,
        peer: Peer,
        agent: String,
    },
    /// The final response: 408 if none came, 503 if the request could not be sent.
    Answered {
        id: ExchangeId,
        code: u16,
        expires_s: Option<u32>,
        body: Vec<u8>,
    },
    /// Our 200 to an INVITE was acknowledged.
    Acked(ExchangeId),
    /// A session ended by BYE, by CANCEL, or for want of an ACK.
    Ended(ExchangeId),
    ConnectionClosed(u64),
}
