//! An SDP answer of this node, rewritten for a guest beyond an edge: the edge's candidates take the
//! place of the node's, and no inner address stays in it.

use std::net::SocketAddr;

const CANDIDATE: &str = "a=candidate:";
/// Type preferences (RFC 8445 §5.1.2.2). TCP is the last resort.
const UDP_PREFERENCE: u32 = 126;
const TCP_PREFERENCE: u32 = 90;
/// Most candidates for each protocol. The edge names them, and a browser would try them all.
const CANDIDATES_MAX: usize = 8;

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct PublicAnswer {
    pub(crate) sdp: String,
    /// The node's name for the session in ICE.
    pub(crate) ufrag: String,
    /// The node's UDP port at which the session waits.
    pub(crate) port: u16,
}

/// `None`: the answer lacks a ufrag or a candidate, or the edge has no address.
pub(crate) fn rewrite(
    answer: &str,
    udp: &[SocketAddr],
    tcp: &[SocketAddr],
) -> Option<PublicAnswer> {
    let value = |name: &str| answer.lines().find_map(|line| line.strip_prefix(name));
    let ufrag = value("a=ice-ufrag:")?.to_owned();
    let port = value(CANDIDATE)?.split(' ').nth(5)?.parse().ok()?;
    let public = candidates(udp, tcp);
    let (mut sdp, mut has_public) = (String::new(), false);
    for line in answer.lines() {
        has_public &= !line.starts_with("m=");
        if !line.starts_with(CANDIDATE) {
            sdp += &without_address(line);
            sdp += "\r\n";
        } else if !std::mem::replace(&mut has_public, true) {
            sdp += &public;
        }
    }
    (!public.is_empty()).then_some(PublicAnswer { sdp, ufrag, port })
}

/// UDP comes first, because some encoders take the first line and know no other protocol.
fn candidates(udp: &[SocketAddr], tcp: &[SocketAddr]) -> String {
    let udp = udp.iter().take(CANDIDATES_MAX).map(|at| (at, "udp", UDP_PREFERENCE, ""));
    let tcp = tcp.iter().take(CANDIDATES_MAX);
    let tcp = tcp.map(|at| (at, "tcp", TCP_PREFERENCE, " tcptype passive"));
    let lines = (1_u32..).zip(udp.chain(tcp)).map(|(nth, (at, protocol, preference, more))| {
        let priority = (preference << 24) + ((65_536 - nth) << 8) + 255;
        let (ip, port) = (at.ip(), at.port());
        format!("{CANDIDATE}{nth} 1 {protocol} {priority} {ip} {port} typ host{more}\r\n")
    });
    lines.collect()
}

/// Under ICE nobody reads the addresses in these lines (RFC 8829 §5.2.1).
fn without_address(line: &str) -> String {
    let has_address = ["o=", "c=", "a=rtcp:"].iter().any(|name| line.starts_with(name));
    match line.split_once("IN IP").filter(|_| has_address) {
        Some((head, _)) => format!("{head}IN IP4 0.0.0.0"),
        None => line.to_owned(),
    }
}
