//! Our requests as bytes: one call's names, addresses and routes, and the
//! requests made of them. Refuses text that could end a line or a quoted name.

use std::fmt::Write as _;
use std::net::SocketAddr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use weir_media_rules::sip::reason::Reason;
use weir_model::directory::{AutoAnswer, claimed};

use super::client_digest::ClientDigest;
use crate::event::DialogNote;
use crate::message::SipRequest;
use crate::message::head::{Address, Name};
use crate::message::is_safe_uri;
use crate::message::response::{AGENT, ALLOW};
use crate::outgoing::OutgoingCall;
use crate::transport::hop::Transport;

/// Longest display name, in characters.
const DISPLAY_NAME_CHARS_MAX: usize = 128;

/// `address` as it stands in a header: an IPv4 address that came over an IPv6
/// socket is shown as what it is.
pub(crate) fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

/// `address` as the host of a URI; without a port that means 5060.
fn host(address: SocketAddr) -> String {
    let text = canonical(address).to_string();
    text.strip_suffix(":5060").unwrap_or(&text).to_owned()
}

/// A user part; what may not stand there is escaped.
pub(crate) fn escaped_user(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-_.!~*'()+".contains(&byte) {
            out.push(char::from(byte));
        } else {
            let _never_fails = write!(out, "%{byte:02X}");
        }
    }
    out
}

pub(crate) fn quoted(name: &str) -> String {
    let plain = name.chars().filter(|c| !c.is_control()).take(DISPLAY_NAME_CHARS_MAX);
    let mut out = String::from("\"");
    for c in plain {
        if matches!(c, '"' | '\\') {
            out.push('\\');
        }
        out.push(c);
    }
    out.push('"');
    out
}

/// Where a call goes, as the registrar knows it.
#[derive(Debug, Clone)]
pub(crate) struct ContactTarget {
    pub(crate) transport: Transport,
    /// Where the device's packets come from.
    pub(crate) address: SocketAddr,
    /// Its Contact.
    pub(crate) uri: String,
    /// Its Path.
    pub(crate) route: Vec<String>,
    /// Our own address, as the device sees it.
    pub(crate) local: SocketAddr,
}

/// The standing parts of a call's requests.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct RequestWriter {
    pub(crate) number: String,
    pub(crate) transport: Transport,
    pub(crate) address: SocketAddr,
    pub(crate) uri: String,
    pub(crate) route: Vec<String>,
    pub(crate) call_id: String,
    pub(crate) from: String,
    pub(crate) from_tag: String,
    pub(crate) to: String,
    local: SocketAddr,
    contact: String,
    /// What every branch of this call begins with.
    #[serde(rename = "stem")]
    branch_prefix: String,
    #[serde(rename = "branches")]
    branch_count: u32,
    max_forwards: u8,
    /// By what a carrier lets its requests in; never written down.
    #[serde(skip)]
    pub(crate) digest: Option<Arc<ClientDigest>>,
    /// The header that says whom the far side is connected with, once that is somebody else.
    #[serde(skip)]
    pub(crate) party: Option<String>,
    /// It calls through a line to another network.
    #[serde(skip)]
    pub(crate) is_to_line: bool,
}

/// How a request names both ends on a line to another network.
#[derive(Debug, Clone)]
pub(crate) struct LineNames {
    /// The line's own number.
    pub(crate) number: String,
    /// Request-URI, From without its tag, and To.
    pub(crate) uri: String,
    pub(crate) from: String,
    pub(crate) to: String,
}

/// One request's own parts.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RequestParts<'a> {
    pub(crate) method: &'a str,
    pub(crate) uri: &'a str,
    pub(crate) route: &'a [String],
    pub(crate) to: &'a str,
    pub(crate) cseq: u32,
    pub(crate) branch: &'a str,
    pub(crate) headers: &'a [String],
    /// The body, and its Content-Type.
    pub(crate) content_type: &'a str,
    pub(crate) body: &'a [u8],
}

impl RequestWriter {
    /// `branch_prefix` is unguessable, begins with the magic cookie and is used once.
    pub(crate) fn new(
        call: &OutgoingCall,
        contact: &ContactTarget,
        branch_prefix: String,
        secrets: [String; 2],
    ) -> Self {
        let [call_id, from_tag] = secrets;
        let from = escaped_user(claimed(&call.from).unwrap_or(&call.from));
        // Telephones call back what From said, and find their account by To.
        let (local, host) = (canonical(contact.local), host(contact.local));
        let transport_parameter =
            if contact.transport == Transport::Tcp { ";transport=tcp" } else { "" };
        let name = match call.from_name.trim() {
            "" => String::new(),
            name => format!("{} ", quoted(name)),
        };
        Self {
            number: call.to.clone(),
            transport: contact.transport,
            address: contact.address,
            uri: dialled_uri(&contact.uri, call.dial.as_deref()),
            route: contact.route.clone(),
            call_id,
            from: format!("{name}<sip:{from}@{host}>;tag={from_tag}"),
            from_tag,
            to: format!("<sip:{}@{host}>", escaped_user(call.dial.as_deref().unwrap_or(&call.to))),
            local,
            contact: format!("<sip:{from}@{local}{transport_parameter}>"),
            branch_prefix,
            branch_count: 0,
            max_forwards: call.max_forwards,
            digest: None,
            party: None,
            is_to_line: false,
        }
    }

    /// Through a line to another network, under the names that it wants.
    pub(crate) fn for_line(
        names: LineNames,
        contact: &ContactTarget,
        branch_prefix: String,
        [call_id, from_tag]: [String; 2],
        max_forwards: u8,
    ) -> Self {
        let local = canonical(contact.local);
        let transport_parameter =
            if contact.transport == Transport::Tcp { ";transport=tcp" } else { "" };
        Self {
            contact: format!("<sip:{}@{local}{transport_parameter}>", names.number),
            number: names.number,
            transport: contact.transport,
            address: contact.address,
            uri: names.uri,
            route: contact.route.clone(),
            call_id,
            from: format!("{};tag={from_tag}", names.from),
            from_tag,
            to: names.to,
            local,
            branch_prefix,
            branch_count: 0,
            max_forwards,
            digest: None,
            party: None,
            is_to_line: true,
        }
    }

    /// For a dialog that the far side began: From is what the INVITE called To,
    /// with our tag.
    pub(crate) fn for_callee(
        request: &SipRequest,
        contact: &ContactTarget,
        called: &str,
        branch_prefix: String,
        tag: &str,
    ) -> Self {
        let (from, to) = (header_uri(request, Name::To), header_uri(request, Name::From));
        let theirs = match request.from_tag.as_str() {
            "" => String::new(),
            tag => format!(";tag={tag}"),
        };
        let local = canonical(contact.local);
        let transport_parameter =
            if contact.transport == Transport::Tcp { ";transport=tcp" } else { "" };
        Self {
            number: called.into(),
            transport: contact.transport,
            address: contact.address,
            uri: contact.uri.clone(),
            route: contact.route.clone(),
            call_id: request.call_id.clone(),
            from: format!("<{from}>;tag={tag}"),
            from_tag: tag.into(),
            to: format!("<{to}>{theirs}"),
            local,
            contact: format!("<sip:{}@{local}{transport_parameter}>", escaped_user(called)),
            branch_prefix,
            branch_count: 0,
            max_forwards: 70,
            digest: None,
            party: None,
            is_to_line: false,
        }
    }

    /// A later question of the same questioner (§10.2: one Call-ID for all registrations).
    pub(crate) fn renewed(self, fresh: Self) -> Self {
        let from = fresh.from.replace(&fresh.from_tag, &self.from_tag);
        Self { call_id: self.call_id, from, from_tag: self.from_tag, ..fresh }
    }

    /// The same for another machine: its branches are others.
    pub(crate) fn with_own_branches(&self) -> Self {
        Self {
            branch_prefix: format!("{}.d", self.branch_prefix),
            branch_count: 0,
            max_forwards: 70,
            ..self.clone()
        }
    }

    /// To end what an earlier life began.
    pub(crate) fn for_stale_dialog(
        note: &DialogNote,
        local: SocketAddr,
        branch_prefix: String,
    ) -> Self {
        Self {
            number: note.number.clone(),
            transport: note.transport,
            address: note.address,
            uri: note.target.clone(),
            route: note.route.clone(),
            call_id: note.call_id.clone(),
            from: note.from.clone(),
            from_tag: String::new(),
            to: note.to.clone(),
            local: canonical(local),
            contact: String::new(),
            branch_prefix,
            branch_count: 0,
            max_forwards: 70,
            digest: None,
            party: None,
            is_to_line: false,
        }
    }

    /// The same in another node's hands.
    pub(crate) fn with_branch_prefix(self, branch_prefix: String) -> Self {
        Self { branch_prefix, branch_count: 0, ..self }
    }

    /// From now on the far side finds us there, and hears of it with the next INVITE.
    pub(crate) fn with_local(self, local: SocketAddr) -> Self {
        let local = canonical(local);
        let contact = self.contact.replace(&format!("@{}", self.local), &format!("@{local}"));
        Self { local, contact, ..self }
    }

    /// From now on it goes over `transport`.
    pub(crate) fn with_transport(self, transport: Transport) -> Self {
        let plain = self.contact.replace(";transport=tcp", "");
        let contact = match transport {
            Transport::Udp => plain,
            Transport::Tcp => plain.replace('>', ";transport=tcp>"),
        };
        Self { transport, contact, ..self }
    }

    pub(crate) fn next_branch(&mut self) -> String {
        self.branch_count += 1;
        format!("{}.{}", self.branch_prefix, self.branch_count)
    }

    pub(crate) fn bytes(&self, parts: &RequestParts<'_>) -> Vec<u8> {
        let RequestParts { method, uri, route, to, cseq, branch, headers, content_type, body } =
            *parts;
        let mut out = format!("{method} {uri} SIP/2.0\r\n");
        let mut line = |name: &str, value: &dyn std::fmt::Display| {
            let value: String =
                value.to_string().chars().filter(|c| !matches!(c, '\r' | '\n' | '\0')).collect();
            let _never_fails = write!(out, "{name}: {value}\r\n");
        };
        let (transport_parameter, local) = (self.transport.name(), self.local);
        line("Via", &format_args!("SIP/2.0/{transport_parameter} {local};branch={branch};rport"));
        for uri in route {
            line("Route", &format_args!("<{uri}>"));
        }
        line("Max-Forwards", &self.max_forwards);
        line("From", &self.from);
        line("To", &to);
        line("Call-ID", &self.call_id);
        line("CSeq", &format_args!("{cseq} {method}"));
        if !self.contact.is_empty() && matches!(method, "INVITE" | "REGISTER" | "NOTIFY") {
            line("Contact", &self.contact);
            line("Allow", &ALLOW);
        }
        if let Some((name, value)) = self.digest.as_ref().and_then(|one| one.header(method, uri)) {
            line(name, &value);
        }
        for field in headers {
            if let Some((name, value)) = field.split_once(": ") {
                line(name, &value);
            }
        }
        line("User-Agent", &AGENT);
        if !body.is_empty() {
            line("Content-Type", &content_type);
        }
        line("Content-Length", &body.len());
        out.push_str("\r\n");
        let mut out = out.into_bytes();
        out.extend_from_slice(body);
        out
    }

    /// Asks whether its far side lives (§11).
    pub(crate) fn options(mut self) -> Vec<u8> {
        self.standalone("OPTIONS", 1, &[])
    }

    /// A request outside a dialog, without a body.
    pub(crate) fn standalone(&mut self, method: &str, cseq: u32, headers: &[String]) -> Vec<u8> {
        let branch = self.next_branch();
        self.bytes(&RequestParts {
            method,
            uri: &self.uri,
            route: &self.route,
            to: &self.to,
            cseq,
            branch: &branch,
            headers,
            content_type: "",
            body: &[],
        })
    }

    /// Telephones take their display from P-Asserted-Identity when it changes during a call.
    pub(crate) fn show_party(&mut self, number: &str, name: &str) {
        let name = quoted(if name.is_empty() { number } else { name });
        let (user, host) = (escaped_user(number), host(self.local));
        self.party = Some(format!("P-Asserted-Identity: {} <sip:{user}@{host}>", name.trim_end()));
    }

    /// Contact as it stands in our answers to re-INVITEs.
    pub(crate) fn contact(&self) -> &str {
        &self.contact
    }
}

/// What a CANCEL or a BYE says of its reason (RFC 3326).
pub(crate) fn reason_header(reason: Option<Reason>) -> Vec<String> {
    reason.map(|reason| format!("Reason: {}", reason.value())).into_iter().collect()
}

/// The URI in From or To.
fn header_uri(request: &SipRequest, name: Name) -> String {
    let address = request.head.first(name).and_then(Address::read);
    let uri = address.map(|address| address.uri).filter(|uri| is_safe_uri(uri));
    uri.unwrap_or_else(|| "sip:anonymous@anonymous.invalid".into())
}

/// A gateway's Contact with the user part that it shall dial.
fn dialled_uri(contact: &str, dial: Option<&str>) -> String {
    let Some(dial) = dial else { return contact.into() };
    let rest = contact.split_once(':').map_or(contact, |(_, rest)| rest);
    let host = rest.split_once('@').map_or(rest, |(_, host)| host);
    format!("sip:{}@{host}", escaped_user(dial))
}

/// Who calls, for those who believe us (RFC 3325).
pub(crate) fn asserted_identity(from: &str, local: SocketAddr) -> String {
    format!("P-Asserted-Identity: <sip:{}@{}>", escaped_user(from), host(local))
}

/// How a device is told to answer by itself, in the dialect it knows.
pub(crate) fn auto_answer_headers(dialect: AutoAnswer, realm: &str) -> Vec<String> {
    match dialect {
        AutoAnswer::CallInfo => vec![format!("Call-Info: <sip:{realm}>;answer-after=0")],
        AutoAnswer::AlertInfo => {
            vec![format!("Alert-Info: <http://{realm}>;info=alert-autoanswer;delay=0")]
        }
        // RFC 5373, without Require: a device that does not know it shall ring.
        AutoAnswer::AnswerMode => vec!["Answer-Mode: Auto".into()],
        AutoAnswer::Device => Vec::new(),
    }
}
