//! A message as far as it must be understood to be answered. Refuses nothing by
//! itself: what is wrong with a request stands in its `fault`, for whoever
//! answers; what cannot be answered is no message.

pub(crate) mod head;
pub(crate) mod multipart;
pub(crate) mod response;
pub(crate) mod uri;

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use head::{
    Address, BODY_BYTES_MAX, Flaw, MessageHead, Name, is_closed, is_token, parameter, split,
};
use uri::Uri;

/// What a request wants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Method {
    Register,
    Options,
    Invite,
    Ack,
    Bye,
    Cancel,
    Info,
    Refer,
    Subscribe,
    Prack,
    Update,
    /// Standardised, not spoken here: 405.
    #[serde(rename = "Unserved")]
    NotAllowed,
    /// Never heard of: 501.
    Unknown,
}

const NOT_ALLOWED: [&[u8]; 3] = [b"MESSAGE", b"NOTIFY", b"PUBLISH"];

impl Method {
    /// Capitals matter (RFC 3261 §7.1).
    fn read(name: &[u8]) -> Self {
        match name {
            b"REGISTER" => Self::Register,
            b"OPTIONS" => Self::Options,
            b"INVITE" => Self::Invite,
            b"ACK" => Self::Ack,
            b"BYE" => Self::Bye,
            b"CANCEL" => Self::Cancel,
            b"INFO" => Self::Info,
            b"REFER" => Self::Refer,
            b"SUBSCRIBE" => Self::Subscribe,
            b"PRACK" => Self::Prack,
            b"UPDATE" => Self::Update,
            other if NOT_ALLOWED.contains(&other) => Self::NotAllowed,
            _ => Self::Unknown,
        }
    }
}

/// What is wrong with a request that can be answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Fault {
    pub(crate) code: u16,
    /// The reason phrase.
    pub(crate) reason: &'static str,
}

const fn bad_request(reason: &'static str) -> Fault {
    Fault { code: 400, reason }
}

/// The topmost Via.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Via {
    pub(crate) host: String,
    pub(crate) port: Option<u16>,
    pub(crate) branch: String,
    /// Asks to be answered where its packet came from (RFC 3581).
    pub(crate) rport: bool,
}

impl Via {
    /// One Via element. With a quote left open, what we add to it would be part
    /// of the quoted text.
    pub(crate) fn read(value: &[u8]) -> Option<Self> {
        let control = |b: &u8| b.is_ascii_control() && *b != b'\t';
        if !is_closed(value) || value.iter().any(control) {
            return None;
        }
        let parts = split(value, b';');
        let (first, parameters) = parts.split_first()?;
        let first = String::from_utf8_lossy(first);
        let mut sides = first.splitn(3, '/');
        let (sip, version) = (sides.next()?.trim(), sides.next()?.trim());
        let (transport, at) = sides.next()?.trim().split_once(|c: char| c.is_ascii_whitespace())?;
        if !sip.eq_ignore_ascii_case("SIP") || version != "2.0" || !transport.bytes().all(is_token)
        {
            return None;
        }
        let (host, port) = uri::host_port(at.trim())?;
        let branch = parameter(parameters, "branch").unwrap_or_default();
        // Wider than the token it should be.
        if branch.len() > 256 || !branch.bytes().all(|b| b.is_ascii_graphic()) {
            return None;
        }
        let rport = parameter(parameters, "rport").is_some();
        Some(Self { host, port, branch, rport })
    }
}

/// A request that can be answered.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SipRequest {
    pub(crate) method: Method,
    /// The method as it was written; it is what digest covers.
    pub(crate) method_text: String,
    /// The Request-URI.
    pub(crate) uri: String,
    pub(crate) head: MessageHead,
    pub(crate) body: Vec<u8>,
    pub(crate) via: Via,
    pub(crate) from_tag: String,
    pub(crate) to_tag: Option<String>,
    pub(crate) call_id: String,
    pub(crate) cseq: u32,
    /// The number that it speaks for: of To in a REGISTER, else of From. What is kept has shown
    /// its password already.
    #[serde(skip)]
    pub(crate) claimed_number: Option<String>,
    /// One that has any is answered at once, and never kept.
    #[serde(skip)]
    pub(crate) fault: Option<Fault>,
}

/// An answer to a request, perhaps one of ours.
#[derive(Debug, Clone)]
pub(crate) struct Response {
    pub(crate) code: u16,
    pub(crate) reason: String,
    pub(crate) head: MessageHead,
    pub(crate) body: Vec<u8>,
    pub(crate) branch: String,
    pub(crate) to_tag: Option<String>,
    pub(crate) call_id: String,
    pub(crate) cseq: u32,
    /// The method of its CSeq.
    pub(crate) method: Method,
}

#[derive(Debug, Clone)]
pub(crate) enum Message {
    Request(Box<SipRequest>),
    Response(Box<Response>),
}

/// Where the body of a message ends.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) enum BodyRule {
    /// Where Content-Length says.
    #[default]
    Declared,
    /// With the datagram or frame: some cameras count characters instead of bytes.
    Rest { bytes_max: usize },
}

impl BodyRule {
    pub(crate) fn bytes_max(self) -> usize {
        match self {
            Self::Declared => BODY_BYTES_MAX,
            Self::Rest { bytes_max } => bytes_max,
        }
    }
}

impl Message {
    /// Reads one message that fills `bytes`. `None`: nobody can be answered.
    pub(crate) fn read(bytes: &[u8]) -> Option<Self> {
        Self::read_by(bytes, BodyRule::Declared)
    }

    pub(crate) fn read_by(bytes: &[u8], rule: BodyRule) -> Option<Self> {
        let (head, body_at) = MessageHead::read(bytes)?;
        let rest = bytes.get(body_at..).unwrap_or_default();
        if head.start.get(..4).is_some_and(|start| start.eq_ignore_ascii_case(b"SIP/")) {
            return Response::read(head, rest, rule).map(|r| Self::Response(Box::new(r)));
        }
        SipRequest::read(head, rest, rule).map(|r| Self::Request(Box::new(r)))
    }
}

/// How long the body says it is, as far as that can be believed.
pub(crate) fn content_length(head: &MessageHead) -> Result<Option<usize>, Fault> {
    let mut length = None;
    for value in head.all(Name::ContentLength) {
        let digits = !value.is_empty() && value.len() <= 10 && value.iter().all(u8::is_ascii_digit);
        let number = std::str::from_utf8(value).ok().filter(|_| digits);
        let Some(number) = number.and_then(|n| n.parse::<usize>().ok()) else {
            return Err(bad_request("Bad Content-Length"));
        };
        if length.is_some_and(|before| before != number) {
            return Err(bad_request("Two Content-Lengths"));
        }
        length = Some(number);
    }
    Ok(length)
}

fn body(head: &MessageHead, rest: &[u8], rule: BodyRule) -> Result<Vec<u8>, Fault> {
    let declared = content_length(head)?.filter(|_| matches!(rule, BodyRule::Declared));
    let length = declared.unwrap_or(rest.len());
    if length > rule.bytes_max() {
        return Err(Fault { code: 413, reason: "Request Entity Too Large" });
    }
    // RFC 3261 §18.3: what follows the body is no part of it.
    rest.get(..length).map(<[u8]>::to_vec).ok_or(bad_request("Content-Length Beyond The Message"))
}

/// CSeq's number and method.
fn cseq(head: &MessageHead) -> Option<(Option<u32>, &[u8])> {
    let value = head.first(Name::CSeq)?;
    let mut parts = value.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty());
    let (number, method) = (parts.next()?, parts.next()?);
    let number = std::str::from_utf8(number).ok().and_then(|n| n.parse::<u32>().ok());
    // RFC 3261 §8.1.1.5: less than 2^31.
    let number = number.filter(|n| *n < 1 << 31 && parts.next().is_none());
    Some((number, method))
}

fn call_id(head: &MessageHead) -> Option<String> {
    let id = head.first(Name::CallId)?;
    let plain = !id.is_empty() && id.len() <= 256 && id.iter().all(u8::is_ascii_graphic);
    plain.then(|| String::from_utf8_lossy(id).into_owned())
}

fn text(bytes: &[u8]) -> Cow<'_, str> {
    String::from_utf8_lossy(bytes)
}

impl SipRequest {
    fn read(head: MessageHead, rest: &[u8], rule: BodyRule) -> Option<Self> {
        let via = Via::read(head.each_element(Name::Via).next()?)?;
        let call_id = call_id(&head)?;
        let (cseq, cseq_method) = cseq(&head)?;
        let from = Address::read(head.first(Name::From)?);
        let to = Address::read(head.first(Name::To)?);
        let from_tag = from.as_ref().and_then(|from| from.parameter("tag"));
        let to_tag = to.as_ref().and_then(|to| to.parameter("tag"));
        let line = StartLine::read(&head.start);
        let mut fault = line.fault.or_else(|| flaw(&head));
        if fault.is_none() && (from.is_none() || to.is_none()) {
            fault = Some(bad_request("Bad From Or To"));
        }
        if fault.is_none() && (cseq.is_none() || line.method_text.as_bytes() != cseq_method) {
            fault = Some(bad_request("Bad CSeq"));
        }
        let twice = [Name::CSeq, Name::CallId, Name::From, Name::To, Name::MaxForwards];
        if fault.is_none() && twice.iter().any(|name| head.all(*name).count() > 1) {
            fault = Some(bad_request("A Field Is There Twice"));
        }
        let body = match body(&head, rest, rule) {
            Ok(body) => body,
            Err(wrong) => {
                fault = fault.or(Some(wrong));
                Vec::new()
            }
        };
        let passed_on = line.method == Method::Invite && to_tag.is_none();
        fault = fault
            .or_else(|| check_max_forwards(&head, passed_on))
            .or_else(|| check_scheme(&line.uri));
        let claimed = if line.method == Method::Register { to } else { from };
        let claimed = claimed.and_then(|address| Uri::read(&address.uri));
        Some(Self {
            claimed_number: claimed.as_ref().and_then(Uri::number).map(str::to_owned),
            method: line.method,
            method_text: line.method_text,
            uri: line.uri,
            body,
            via,
            from_tag: from_tag.unwrap_or_default(),
            to_tag: to_tag.filter(|tag| !tag.is_empty()),
            call_id,
            cseq: cseq.unwrap_or_default(),
            fault,
            head,
        })
    }
}

fn flaw(head: &MessageHead) -> Option<Fault> {
    head.flaw.map(|flaw| match flaw {
        Flaw::Truncated => bad_request("The Head Has No End"),
        Flaw::BadLine => bad_request("Bad Header Line"),
        Flaw::TooManyFields | Flaw::TooLong => Fault { code: 513, reason: "Message Too Large" },
    })
}

/// RFC 3261 §16.3: a call that went through too many hands goes no further. All other requests
/// end here, however far they came: SBCs ask by OPTIONS with nought whether a node lives (§11).
fn check_max_forwards(head: &MessageHead, passed_on: bool) -> Option<Fault> {
    let value = head.first(Name::MaxForwards)?;
    let number = std::str::from_utf8(value).ok().and_then(|text| text.parse::<u8>().ok());
    match number {
        None => Some(bad_request("Bad Max-Forwards")),
        Some(0) if passed_on => Some(Fault { code: 483, reason: "Too Many Hops" }),
        Some(_) => None,
    }
}

fn check_scheme(uri: &str) -> Option<Fault> {
    match Uri::read(uri) {
        None => Some(bad_request("Bad Request-URI")),
        Some(Uri::Sips { .. } | Uri::Other) => {
            Some(Fault { code: 416, reason: "Unsupported URI Scheme" })
        }
        Some(Uri::Sip { .. } | Uri::Tel { .. } | Uri::Sos { .. }) => None,
    }
}

struct StartLine {
    method: Method,
    method_text: String,
    uri: String,
    fault: Option<Fault>,
}

impl StartLine {
    fn read(line: &[u8]) -> Self {
        let parts: Vec<_> = line.split(|b| *b == b' ').collect();
        let (method, uri, version) = match parts.as_slice() {
            [method, uri, version] => (*method, *uri, *version),
            [method, ..] => (*method, b"".as_slice(), b"".as_slice()),
            [] => Default::default(),
        };
        let mut fault = None;
        if method.is_empty() || method.len() > 64 || !method.iter().all(|b| is_token(*b)) {
            fault = Some(bad_request("Bad Method"));
        } else if uri.is_empty() {
            fault = Some(bad_request("Bad Request-Line"));
        } else if !version.eq_ignore_ascii_case(b"SIP/2.0") {
            let other = version.get(..4).is_some_and(|v| v.eq_ignore_ascii_case(b"SIP/"));
            fault = Some(match other {
                true => Fault { code: 505, reason: "Version Not Supported" },
                false => bad_request("Bad Request-Line"),
            });
        }
        let method_text = text(method.get(..64).unwrap_or(method)).into_owned();
        Self { method: Method::read(method), method_text, uri: text(uri).into_owned(), fault }
    }
}

impl Response {
    fn read(head: MessageHead, rest: &[u8], rule: BodyRule) -> Option<Self> {
        if head.flaw.is_some() {
            return None;
        }
        let line = text(&head.start).into_owned();
        let mut parts = line.splitn(3, ' ');
        let version = parts.next()?;
        let code = parts.next()?;
        let code = code.parse::<u16>().ok().filter(|_| code.len() == 3);
        let code = code.filter(|code| (100..700).contains(code))?;
        let reason: String = parts.next().unwrap_or_default().chars().take(128).collect();
        let (cseq, cseq_method) = cseq(&head)?;
        let branch = Via::read(head.each_element(Name::Via).next()?)?.branch;
        let to_tag = Address::read(head.first(Name::To)?)?.parameter("tag");
        let (call_id, body) = (call_id(&head)?, body(&head, rest, rule).ok()?);
        let known = version.eq_ignore_ascii_case("SIP/2.0");
        known.then_some(Self {
            code,
            reason,
            body,
            branch,
            to_tag: to_tag.filter(|tag| !tag.is_empty()),
            call_id,
            cseq: cseq?,
            method: Method::read(cseq_method),
            head,
        })
    }
}

/// The URI of its Contact.
pub(crate) fn contact_uri(head: &MessageHead) -> Option<String> {
    let contact = head.elements(Name::Contact).first().copied().and_then(Address::read);
    contact.map(|contact| contact.uri).filter(|uri| is_safe_uri(uri))
}

/// Content-Type in lower case, without parameters.
pub(crate) fn content_type(request: &SipRequest) -> String {
    let value = request.head.first(Name::ContentType).unwrap_or_default();
    let value = value.split(|b| *b == b';').next().unwrap_or_default().trim_ascii();
    String::from_utf8_lossy(value).to_ascii_lowercase()
}

/// The Content-Type of an offer or an answer.
pub(crate) const SDP: &str = "application/sdp";

/// A URI that may stand between angle brackets in a line of ours.
pub(crate) fn is_safe_uri(uri: &str) -> bool {
    uri.len() <= 512 && uri.bytes().all(|b| b.is_ascii_graphic() && !b"<>\"".contains(&b))
}
