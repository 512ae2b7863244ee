//! Somebody with three telephones is rung, over real sockets.

use std::net::SocketAddr;

use tokio::net::UdpSocket;
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;
use weir_sip::{Account, Accounts, Algorithm, SavedBinding, Sip, SipConfig, SipLimits, Transport};

use super::*;
use crate::audio::siren;

const NUMBER: &str = "5001";
const WITHIN: Duration = Duration::from_secs(60);
const SDP: &str = "v=0\r\no=- 2 2 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
                   m=audio 5000 RTP/AVP 8\r\n";

struct Telephone(UdpSocket);

impl Telephone {
    async fn new() -> Self {
        Self(UdpSocket::bind("127.0.0.1:0").await.unwrap())
    }

    fn local(&self) -> SocketAddr {
        self.0.local_addr().unwrap()
    }

    /// As if it had registered in an earlier life of the node.
    fn binding(&self) -> SavedBinding {
        SavedBinding {
            number: NUMBER.into(),
            contact: format!("sip:{NUMBER}@{}", self.local()),
            transport: Transport::Udp,
            address: self.local(),
            reachable: true,
            q_permille: 1_000,
            path: Vec::new(),
            call_id: self.local().to_string(),
            cseq: 1,
            refreshed_unix_ms: 0,
            expires_unix_ms: 600_000,
            mark: None,
            said_unix_ms: Some(0),
            md5: false,
            watches: Vec::new(),
        }
    }

    /// The next request of this method, and where it came from.
    async fn expect(&self, method: &str) -> (String, SocketAddr) {
        let mut buffer = vec![0; 65_536];
        loop {
            let came = timeout(WITHIN, self.0.recv_from(&mut buffer)).await;
            let (length, from) = came.unwrap_or_else(|_| panic!("no {method} came")).unwrap();
            let text = String::from_utf8_lossy(&buffer[..length]).into_owned();
            if text.starts_with(&format!("{method} ")) {
                return (text, from);
            }
        }
    }

    async fn answer(&self, (request, from): &(String, SocketAddr), status: &str, body: &str) {
        let mut text = format!("SIP/2.0 {status}\r\n");
        for name in ["Via", "From", "Call-ID", "CSeq"] {
            text += &format!("{name}: {}\r\n", field(request, name));
        }
        let to = field(request, "To");
        let tag = if to.contains(";tag=") { "" } else { ";tag=t" };
        text += &format!("To: {to}{tag}\r\nContact: <sip:{NUMBER}@{}>\r\n", self.local());
        text += &format!("Content-Length: {}\r\n\r\n{body}", body.len());
        self.0.send_to(text.as_bytes(), from).await.unwrap();
    }

    /// In the call that `invite` began and we answered.
    async fn press(&self, (invite, from): &(String, SocketAddr), key: char) {
        let (ours, theirs, call_id) =
            (field(invite, "To"), field(invite, "From"), field(invite, "Call-ID"));
        let (body, local) = (format!("Signal={key}\r\nDuration=100\r\n"), self.local());
        let text = format!(
            "INFO sip:x@weir SIP/2.0\r\nVia: SIP/2.0/UDP {local};branch=z9hG4bK-1;rport\r\n\
             Max-Forwards: 70\r\nFrom: {ours};tag=t\r\nTo: {theirs}\r\nCall-ID: {call_id}\r\n\
             CSeq: 7 INFO\r\nContent-Type: application/dtmf-relay\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        self.0.send_to(text.as_bytes(), from).await.unwrap();
    }
}

fn field<'m>(message: &'m str, name: &str) -> &'m str {
    let mut lines = message.lines().filter_map(|line| line.split_once(": "));
    lines.find(|(one, _)| one.eq_ignore_ascii_case(name)).unwrap().1
}

fn order() -> CalloutOrder {
    CalloutOrder {
        typed: None,
        to: NUMBER.into(),
        dial: None,
        others: false,
        from: "5000".into(),
        from_name: "值班".into(),
        ack: '1',
        ring: Duration::from_secs(30),
        begins: Instant::now(),
        window_ends: Instant::now() + WITHIN,
        clips: BTreeMap::from([(Codec::Pcma, siren(Codec::Pcma).unwrap())]),
        recording: None,
    }
}

async fn callouts(kept: Vec<SavedBinding>, tasks: &TaskTracker) -> Callouts {
    let account = Account { md5: [0; 16], sha256: [0; 32] };
    let by_number = BTreeMap::from([(NUMBER.to_owned(), account)]);
    let accounts = Arc::new(Accounts { by_number, ..Accounts::default() });
    let config = SipConfig {
        listen: "127.0.0.1:0".parse().unwrap(),
        advertise: None,
        realm: "weir".into(),
        algorithms: Algorithm::ALL.to_vec(),
        emergency: Vec::new(),
        limits: SipLimits::default(),
    };
    let (stop, accounts) = (CancellationToken::new(), watch::channel(accounts).1);
    let arrivals = mpsc::channel(1).0;
    let sip = Sip::start(config, accounts, kept, arrivals, tasks, stop.clone()).await.unwrap();
    let ports = Ports::new([127, 0, 0, 1].into(), &(20_000..=50_000)).unwrap();
    Callouts::start(sip.into(), ports, tasks, stop)
}

/// One is busy, one rings in an empty room, and at the third they are.
#[tokio::test]
async fn all_telephones_of_a_person_ring_and_the_one_that_answers_is_spoken_to() {
    let [busy, empty, desk] =
        [Telephone::new().await, Telephone::new().await, Telephone::new().await];
    let kept = vec![busy.binding(), empty.binding(), desk.binding()];
    let tasks = TaskTracker::new();
    let callouts = callouts(kept, &tasks).await;
    let (done, rung) = oneshot::channel();
    callouts.ring(order(), CancellationToken::new(), done);

    let invite = busy.expect("INVITE").await;
    busy.answer(&invite, "486 Busy Here", "").await;
    busy.expect("ACK").await;
    let invite = empty.expect("INVITE").await;
    empty.answer(&invite, "180 Ringing", "").await;
    let invite = desk.expect("INVITE").await;
    desk.answer(&invite, "200 OK", SDP).await;
    desk.expect("ACK").await;
    empty.expect("CANCEL").await;
    desk.press(&invite, '1').await;
    let bye = desk.expect("BYE").await;
    desk.answer(&bye, "200 OK", "").await;
    let rung = timeout(WITHIN, rung).await.unwrap().unwrap();
    assert!(matches!(rung, CalloutEnd::Ended(CalloutOutcome::Acknowledged { .. })), "{rung:?}");
}
