//! What the requests of one dialog have in common, and how they are written (RFC 3261 §12).

use std::net::SocketAddr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use weir_media_rules::sip::digest::Login;

use super::types::{Content, Peer};
use crate::dialog::client_digest::ClientDigest;
use crate::message::head::{Address, MessageHead, Name};
use crate::message::response::AGENT;
use crate::message::uri::dialled_number;
use crate::message::{Response, SipRequest, contact_uri, is_safe_uri};
use crate::rng::SipRng;

const ROUTES_MAX: usize = 8;

#[derive(Debug, Clone)]
pub(super) struct DialogHead {
    pub(super) peer: Peer,
    pub(super) call_id: String,
    pub(super) digest: Option<Arc<ClientDigest>>,
    /// Our user, as our Contact names it.
    user: String,
    /// Our From, with its tag.
    local: String,
    remote: String,
    remote_tag: Option<String>,
    /// The Request-URI.
    target: String,
    routes: Vec<String>,
}

/// What a BYE needs to end a session that the endpoint no longer keeps.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionNote {
    call_id: String,
    local: String,
    remote: String,
    remote_tag: Option<String>,
    target: String,
    routes: Vec<String>,
    /// The number of our last request.
    pub(super) cseq: u32,
}

/// What sets one request of a dialog apart.
#[derive(Debug, Clone)]
pub(super) struct RequestLine {
    pub(super) method: &'static str,
    pub(super) cseq: u32,
    pub(super) branch: String,
}

fn uri_in(value: &[u8]) -> Option<String> {
    Address::read(value).map(|address| address.uri).filter(|uri| is_safe_uri(uri))
}

fn recorded_routes(head: &MessageHead) -> Vec<String> {
    head.each_element(Name::RecordRoute).take(ROUTES_MAX).filter_map(uri_in).collect()
}

/// Devices keep tags and branches in short arrays.
pub(super) fn token(rng: &mut SipRng) -> String {
    rng.text().chars().take(16).collect()
}

pub(super) fn contact(user: &str, local: SocketAddr, peer: Peer) -> String {
    let transport = if peer.connection.is_some() { ";transport=tcp" } else { "" };
    let user: String = user.chars().filter(char::is_ascii_alphanumeric).collect();
    let at = if user.is_empty() { "" } else { "@" };
    let local = SocketAddr::new(local.ip().to_canonical(), local.port());
    format!("<sip:{user}{at}{local}{transport}>")
}

impl DialogHead {
    pub(super) fn calling(
        peer: Peer,
        from: &str,
        to: &str,
        target: &str,
        login: Option<Login>,
        rng: &mut SipRng,
    ) -> Self {
        let random = u64::from_be_bytes(rng.bytes().first_chunk().copied().unwrap_or_default());
        Self {
            peer,
            call_id: rng.text(),
            digest: login.map(|login| Arc::new(ClientDigest::new(login, random))),
            user: from.split('@').next().unwrap_or_default().to_owned(),
            local: format!("<sip:{from}>;tag={}", token(rng)),
            remote: format!("sip:{to}"),
            remote_tag: None,
            target: format!("sip:{target}"),
            routes: Vec::new(),
        }
    }

    pub(super) fn called(peer: Peer, request: &SipRequest, tag: &str) -> Self {
        let uri = |name| request.head.first(name).and_then(uri_in);
        let remote = uri(Name::From).unwrap_or_else(|| format!("sip:{}", peer.address));
        let local = uri(Name::To).unwrap_or_else(|| request.uri.clone());
        Self {
            peer,
            call_id: request.call_id.clone(),
            digest: None,
            user: dialled_number(&request.uri).unwrap_or_default(),
            local: format!("<{local}>;tag={}", request.to_tag.as_deref().unwrap_or(tag)),
            remote_tag: Some(request.from_tag.clone()).filter(|tag| !tag.is_empty()),
            target: contact_uri(&request.head).unwrap_or_else(|| remote.clone()),
            remote,
            routes: recorded_routes(&request.head),
        }
    }

    pub(super) fn note(&self, cseq: u32) -> SessionNote {
        let Self { call_id, local, remote, remote_tag, target, routes, .. } = self.clone();
        SessionNote { call_id, local, remote, remote_tag, target, routes, cseq }
    }

    pub(super) fn noted(peer: Peer, note: SessionNote) -> Self {
        let SessionNote { call_id, local, remote, remote_tag, target, routes, .. } = note;
        let (digest, user) = Default::default();
        Self { peer, call_id, digest, user, local, remote, remote_tag, target, routes }
    }

    /// The head of the requests that follow a final response; of a refusal, only its ACK.
    pub(super) fn answered(&self, response: &Response) -> Self {
        let mut head = self.clone();
        if response.code < 300 {
            head.target = contact_uri(&response.head).unwrap_or(head.target);
        }
        if response.code < 300 && self.remote_tag.is_none() {
            head.routes = recorded_routes(&response.head).into_iter().rev().collect();
        }
        head.remote_tag = head.remote_tag.or_else(|| response.to_tag.clone());
        head
    }

    /// `local` is our address as the peer sees it.
    pub(super) fn write(
        &self,
        local: SocketAddr,
        line: &RequestLine,
        content: &Content,
    ) -> Vec<u8> {
        let RequestLine { method, cseq, branch } = line;
        let local = SocketAddr::new(local.ip().to_canonical(), local.port());
        let transport = self.peer.transport().name();
        let tag = self.remote_tag.as_ref().map(|tag| format!(";tag={tag}")).unwrap_or_default();
        let mut lines = vec![
            format!("{method} {} SIP/2.0", self.target),
            format!("Via: SIP/2.0/{transport} {local};rport;branch={branch}"),
            format!("From: {}", self.local),
            format!("To: <{}>{tag}", self.remote),
            format!("Call-ID: {}", self.call_id),
            format!("CSeq: {cseq} {method}"),
            "Max-Forwards: 70".to_owned(),
            format!("User-Agent: {AGENT}"),
        ];
        lines.extend(self.routes.iter().map(|route| format!("Route: <{route}>")));
        if !matches!(*method, "MESSAGE" | "CANCEL" | "BYE") {
            lines.push(format!("Contact: {}", contact(&self.user, local, self.peer)));
        }
        let proof = self.digest.as_ref().and_then(|digest| digest.header(method, &self.target));
        lines.extend(proof.map(|(name, value)| format!("{name}: {value}")));
        lines.extend(content.lines.iter().cloned());
        lines.push(format!("Content-Length: {}", content.body.len()));
        let mut bytes = Vec::new();
        for line in lines {
            bytes.extend(line.bytes().filter(|byte| !matches!(byte, b'\r' | b'\n' | 0)));
            bytes.extend_from_slice(b"\r\n");
        }
        bytes.extend_from_slice(b"\r\n");
        bytes.extend_from_slice(&content.body);
        bytes
    }
}
