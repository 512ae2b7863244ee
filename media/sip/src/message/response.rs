//! Our answers as bytes. What a request said of itself goes back as it came, in
//! whatever encoding; refuses to let a line end slip into a field.

use std::io::Write;
use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use weir_media_rules::sip::sdp::SdpError;

use super::SipRequest;
use super::head::{Name, parts};
use crate::message::SDP;

/// The methods that a request to this node may have.
pub(crate) const ALLOW: &str =
    "INVITE, ACK, CANCEL, BYE, OPTIONS, REGISTER, INFO, REFER, SUBSCRIBE, PRACK, UPDATE";
/// What we call ourselves.
pub(crate) const AGENT: &str = "Weir";
/// Room for most lines, and for the head of most answers.
const LINE_BYTES_USUAL: usize = 160;
const HEAD_BYTES_USUAL: usize = 512;

/// What stands beside a code.
pub(crate) fn phrase(code: u16) -> &'static str {
    match code {
        100 => "Trying",
        180 => "Ringing",
        200 => "OK",
        400 => "Bad Request",
        403 => "Forbidden",
        404 => "Not Found",
        408 => "Request Timeout",
        410 => "Gone",
        413 => "Request Entity Too Large",
        480 => "Temporarily Unavailable",
        482 => "Loop Detected",
        483 => "Too Many Hops",
        484 => "Address Incomplete",
        481 => "Call/Transaction Does Not Exist",
        486 => "Busy Here",
        487 => "Request Terminated",
        488 => "Not Acceptable Here",
        491 => "Request Pending",
        500 => "Server Internal Error",
        503 => "Service Unavailable",
        504 => "Server Time-out",
        600 => "Busy Everywhere",
        603 => "Decline",
        604 => "Does Not Exist Anywhere",
        ..500 => "Refused",
        _ => "Server Error",
    }
}

/// An answer under way.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SipResponse {
    pub(crate) code: u16,
    pub(crate) reason: String,
    /// Whole lines without their ends.
    #[serde(rename = "fields")]
    pub(crate) headers: Vec<String>,
    pub(crate) body: Vec<u8>,
}

impl SipResponse {
    pub(crate) fn new(code: u16, reason: impl Into<String>) -> Self {
        Self { code, reason: reason.into(), headers: Vec::new(), body: Vec::new() }
    }

    #[must_use]
    pub(crate) fn with(mut self, name: &str, value: impl std::fmt::Display) -> Self {
        let mut line = String::with_capacity(LINE_BYTES_USUAL);
        let _memory_takes_all = std::fmt::write(&mut line, format_args!("{name}: {value}"));
        self.headers.push(line);
        self
    }

    /// Adds whole header lines.
    #[must_use]
    pub(crate) fn with_lines(mut self, lines: impl IntoIterator<Item = String>) -> Self {
        self.headers.extend(lines);
        self
    }

    #[must_use]
    pub(crate) fn with_sdp(mut self, sdp: String) -> Self {
        self.body = sdp.into_bytes();
        if self.body.is_empty() { self } else { self.with("Content-Type", SDP) }
    }

    /// What is wrong with a session description.
    #[must_use]
    pub(crate) fn with_sdp_warning(self, error: SdpError) -> Self {
        self.with_warning_code(error.warning(), &error.ascii())
    }

    /// Words for a person, beside the reason phrase (RFC 3261 §20.43).
    #[must_use]
    pub(crate) fn with_warning(self, text: &str) -> Self {
        self.with_warning_code(399, text)
    }

    fn with_warning_code(self, code: u16, text: &str) -> Self {
        let text: String =
            text.chars().filter(|c| !c.is_control() && !matches!(c, '"' | '\\')).collect();
        self.with("Warning", format_args!("{code} weir \"{text}\""))
    }

    /// The bytes to send for `request`, which came from `source`; `tag` is given
    /// to a To that has none.
    pub(crate) fn bytes(&self, request: &SipRequest, source: SocketAddr, tag: &str) -> Vec<u8> {
        let mut out = Vec::with_capacity(HEAD_BYTES_USUAL + self.body.len());
        let _memory_takes_all = write!(out, "SIP/2.0 {} {}", self.code, self.reason);
        for (at, via) in request.head.each_element(Name::Via).enumerate() {
            out.extend_from_slice(b"\r\nVia: ");
            match at {
                0 => push_with_received(&mut out, via, source),
                _ => push_value(&mut out, via),
            }
        }
        let echoed = [
            ("From", Name::From),
            ("To", Name::To),
            ("Call-ID", Name::CallId),
            ("CSeq", Name::CSeq),
        ];
        for (text, name) in echoed {
            ["\r\n", text, ": "].iter().for_each(|part| out.extend_from_slice(part.as_bytes()));
            push_value(&mut out, request.head.first(name).unwrap_or_default());
            if name == Name::To && request.to_tag.is_none() && self.code > 100 {
                out.extend_from_slice(b";tag=");
                out.extend_from_slice(tag.as_bytes());
            }
        }
        for line in &self.headers {
            out.extend_from_slice(b"\r\n");
            push_value(&mut out, line.as_bytes());
        }
        let length = self.body.len();
        let _memory_takes_all =
            write!(out, "\r\nServer: {AGENT}\r\nContent-Length: {length}\r\n\r\n");
        out.extend_from_slice(&self.body);
        out
    }
}

/// Without what could end its line.
fn push_value(out: &mut Vec<u8>, value: &[u8]) {
    for piece in value.split(|b| matches!(b, b'\r' | b'\n' | 0)) {
        out.extend_from_slice(piece);
    }
}

/// The topmost Via with where its packet really came from (RFC 3581 §4). What
/// the sender itself wrote there is taken out.
fn push_with_received(out: &mut Vec<u8>, via: &[u8], source: SocketAddr) {
    let mut rport = false;
    for (at, part) in parts(via, b';').enumerate() {
        let name = part.split(|b| *b == b'=').next().unwrap_or_default().trim_ascii();
        if at > 0 && name.eq_ignore_ascii_case(b"received") {
            continue;
        }
        if at > 0 && name.eq_ignore_ascii_case(b"rport") {
            rport = true;
            continue;
        }
        if at > 0 {
            out.push(b';');
        }
        push_value(out, part);
    }
    let _memory_takes_all = write!(out, ";received={}", source.ip().to_canonical());
    if rport {
        let _memory_takes_all = write!(out, ";rport={}", source.port());
    }
}
