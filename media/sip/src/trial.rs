//! Any bytes, sent through the whole way in as far as it opens no socket: for
//! fuzzing and for tests with random input. Refuses to be part of a product:
//! it checks, and panics when a rule of its own is broken.

use std::net::SocketAddr;

use weir_media_rules::sip::registrar::{Source, Transport};
use weir_media_rules::sip::srv;

use super::carrier::dns;
use super::config::{Accounts, SipConfig, SipLimits};
use super::counters::SipMetrics;
use super::dialog::{reliable, route_set};
use super::message::head::Name;
use super::message::{BodyRule, Message, SipRequest};
use super::rng::SipRng;
use crate::message::response::SipResponse;
use crate::registrar::request_server::{RegistrarContext, RequestServer};
use crate::transaction::response_cache::{ResponseCache, TransactionKey};
use crate::transport::frame::{Framed, Framer};

/// Where the bytes pretend to come from.
const SOURCE: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 9);
/// Small, so that short inputs reach it.
const LENIENT_BYTES_MAX: usize = 256;

/// Takes `bytes` as a datagram, and as a stream that comes in two pieces cut at
/// `cut`. Returns how many of them could be answered.
///
/// # Panics
/// When an answer of ours cannot be read as what it is.
pub fn any_bytes(bytes: &[u8], cut: usize) -> usize {
    taken_by(bytes, cut, BodyRule::Rest { bytes_max: LENIENT_BYTES_MAX }, taken_leniently);
    taken_by(bytes, cut, BodyRule::Declared, taken)
}

fn taken_by(bytes: &[u8], cut: usize, rule: BodyRule, taken: fn(&[u8]) -> usize) -> usize {
    let mut answered = taken(bytes);
    let mut framer = Framer::default();
    framer.body = rule;
    let (first, second) = bytes.split_at(cut.min(bytes.len()));
    for piece in [first, second] {
        framer.push(piece);
        loop {
            match framer.next() {
                Framed::Wait => break,
                Framed::KeepAlive => {}
                Framed::Message(whole) => answered += taken(&whole),
                Framed::Broken(rest) => return answered + taken(&rest),
            }
        }
    }
    answered
}

/// Takes `bytes` as a name server's response. Returns how many servers it names.
///
/// # Panics
/// When a server is lost or made up by putting them in order.
pub fn dns_response(bytes: &[u8]) -> usize {
    let _addresses = dns::records(bytes, dns::address);
    let found = dns::records(bytes, dns::srv_record).unwrap_or_default();
    let ordered = srv::order(found.clone(), 7);
    assert!(found.iter().all(|one| ordered.contains(one)), "a server is lost");
    assert!(ordered.len() <= found.len(), "a server is made up");
    found.len()
}

fn taken(bytes: &[u8]) -> usize {
    match Message::read(bytes) {
        Some(Message::Request(request)) => {
            let _read = (reliable::rack(&request.head), reliable::requires_reliable(&request.head));
            let mut answers = ResponseCache::default();
            let answer = judged(&request);
            let answer_bytes = answer.bytes(&request, SOURCE, "tag");
            reads_back(&answer, &request, &answer_bytes);
            let key = TransactionKey::of(&request, SOURCE);
            answers.insert(0, key, None, answer_bytes);
            assert!(answers.response_to(&key).is_some(), "an answer was not kept");
            1
        }
        Some(Message::Response(response)) => {
            let route = route_set(response.head.each_element(Name::ServiceRoute));
            assert!(route.iter().all(|uri| !uri.contains(['\r', '\n'])), "a route breaks a line");
            1
        }
        None => 0,
    }
}

/// As the port for GB/T 28181 reads: the body is all that follows the head.
fn taken_leniently(bytes: &[u8]) -> usize {
    let body = |message| match message {
        Message::Request(request) => request.fault.is_none().then_some(request.body),
        Message::Response(response) => Some(response.body),
    };
    let rule = BodyRule::Rest { bytes_max: LENIENT_BYTES_MAX };
    let Some(whole) = Message::read_by(bytes, rule).and_then(body) else { return 0 };
    assert!(whole.len() <= LENIENT_BYTES_MAX && bytes.ends_with(&whole), "a body is cut");
    let declared = Message::read(bytes).and_then(body).unwrap_or_default();
    assert!(whole.starts_with(&declared), "a body begins elsewhere");
    1
}

fn judged(request: &SipRequest) -> SipResponse {
    if let Some(fault) = request.fault {
        return SipResponse::new(fault.code, fault.reason);
    }
    let listen = SOURCE;
    let config = SipConfig {
        listen,
        advertise: None,
        realm: "weir".into(),
        algorithms: crate::Algorithm::ALL.to_vec(),
        emergency: Vec::new(),
        limits: SipLimits::default(),
    };
    let Ok(mut server) = RequestServer::new(&config) else {
        return SipResponse::new(500, "No Desk");
    };
    let (accounts, metrics) = (Accounts::default(), SipMetrics::default());
    let context = RegistrarContext { accounts: &accounts, metrics: &metrics };
    let source = Source { address: SOURCE, transport: Transport::Udp, flow: None };
    server.handle_request(0, source, request, context, &mut SipRng::new([7; 32])).0
}

/// Whoever asked must recognise the answer as theirs.
fn reads_back(answer: &SipResponse, request: &SipRequest, bytes: &[u8]) {
    let read = Message::read(bytes);
    let Some(Message::Response(response)) = read else {
        let text = String::from_utf8_lossy(bytes);
        assert!(request.fault.is_some(), "an answer that nobody can read: {text}");
        return;
    };
    assert_eq!(response.code, answer.code, "another status than meant");
    assert_eq!(response.call_id, request.call_id, "another call");
    assert_eq!(response.branch, request.via.branch, "another transaction");
}
