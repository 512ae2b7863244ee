//! An endpoint against a device that writes its messages by hand.

use std::sync::Arc;
use std::time::Duration;

use md5::{Digest, Md5};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use weir_media_rules::sip::digest::Login;

use super::{Content, Endpoint, EndpointConfig, EndpointEvent, ExchangeId, Peer, ReceivedRequest};
use crate::SipLimits;

/// Only ends a hang.
const PATIENCE: Duration = Duration::from_secs(20);

struct Bench {
    endpoint: Endpoint,
    events: mpsc::Receiver<EndpointEvent>,
    device: UdpSocket,
    _stop: DropGuard,
}

fn field<'a>(message: &'a str, name: &str) -> &'a str {
    let value = message.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
    value.unwrap_or_else(|| panic!("no {name} in {message}"))
}

fn quoted<'a>(message: &'a str, name: &str) -> &'a str {
    message.split_once(&format!(" {name}=\"")).unwrap().1.split('"').next().unwrap()
}

fn md5(text: &str) -> String {
    Md5::digest(text).iter().map(|byte| format!("{byte:02x}")).collect()
}

/// From behind a NAT, without `rport`.
fn request(method: &str, user: &str, number: u32, more: &str, body: &str) -> String {
    format!(
        "{method} sip:1@3402000000 SIP/2.0\r\n\
         Via: SIP/2.0/UDP 192.0.2.9:5060;branch=z9hG4bK{number}\r\n\
         From: <sip:{user}@3402000000>;tag=d\r\nTo: <sip:{user}@3402000000>\r\n\
         Call-ID: c{number}\r\n\
         CSeq: {number} {method}\r\nContact: <sip:{user}@192.0.2.9:5060>\r\n{more}\
         Content-Length: {}\r\n\r\n{body}",
        body.chars().count()
    )
}

fn register(challenge: &str, user: &str, password: &str, number: u32) -> String {
    let nonce = quoted(challenge, "nonce");
    let secret = md5(&format!("{user}:dam:{password}"));
    let response = md5(&format!("{secret}:{nonce}:{}", md5("REGISTER:sip:1")));
    let proof = format!(
        "Authorization: Digest username=\"{user}\", realm=\"dam\", nonce=\"{nonce}\", \
         uri=\"sip:1\", response=\"{response}\"\r\nExpires: 90\r\n"
    );
    request("REGISTER", user, number, &proof, "")
}

fn response(to: &str, code: u16, more: &str) -> String {
    let [via, from, them, call, cseq] =
        ["Via", "From", "To", "Call-ID", "CSeq"].map(|name| field(to, name));
    let tag = if them.contains(";tag=") { "" } else { ";tag=d" };
    format!(
        "SIP/2.0 {code} Said\r\nVia: {via}\r\nFrom: {from}\r\nTo: {them}{tag}\r\n\
         Call-ID: {call}\r\nCSeq: {cseq}\r\n{more}Content-Length: 0\r\n\r\n"
    )
}

impl Bench {
    async fn new() -> Self {
        let config = EndpointConfig {
            listen: "127.0.0.1:0".parse().unwrap(),
            advertise: None,
            realm: "dam".into(),
            limits: SipLimits { auth_failures: 2, ..SipLimits::default() },
            password_of: Arc::new(|user: &str| {
                (!user.starts_with('9')).then(|| "right".to_owned())
            }),
        };
        let stop = CancellationToken::new();
        let (endpoint, events) =
            Endpoint::start(config, &TaskTracker::new(), stop.clone()).unwrap();
        let device = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        device.connect(endpoint.local()).await.unwrap();
        Self { endpoint, events, device, _stop: stop.drop_guard() }
    }

    async fn say(&self, message: &str) {
        self.device.send(message.as_bytes()).await.unwrap();
    }

    /// The next message that begins so; repetitions of others are passed over.
    async fn hear(&self, start: &str) -> String {
        let mut buffer = vec![0; 4_096];
        loop {
            let length = timeout(PATIENCE, self.device.recv(&mut buffer)).await.unwrap().unwrap();
            let message = String::from_utf8_lossy(&buffer[..length]).into_owned();
            if message.starts_with(start) {
                return message;
            }
        }
    }

    async fn event(&mut self) -> EndpointEvent {
        timeout(PATIENCE, self.events.recv()).await.unwrap().unwrap()
    }

    async fn received(&mut self) -> ReceivedRequest {
        match self.event().await {
            EndpointEvent::Request(request) | EndpointEvent::Registered(request) => *request,
            other => panic!("{other:?}"),
        }
    }

    async fn answered(&mut self) -> (ExchangeId, u16) {
        match self.event().await {
            EndpointEvent::Answered { id, code, .. } => (id, code),
            other => panic!("{other:?}"),
        }
    }

    fn ask(&self, method: &'static str, login: Option<Login>) -> ExchangeId {
        let peer = Peer { address: self.device.local_addr().unwrap(), connection: None };
        self.endpoint.request(peer, "1@dam", "2@dam", method, Content::default(), login)
    }

    async fn challenge(&self, user: &str, number: u32) -> String {
        self.say(&request("REGISTER", user, number, "", "")).await;
        self.hear("SIP/2.0 401").await
    }
}

#[tokio::test]
async fn guessing_locks_out_one_device_and_not_its_neighbour() {
    let mut bench = Bench::new().await;
    for (number, code) in [(1, 403), (2, 403), (3, 503)] {
        let challenge = bench.challenge("2", number).await;
        bench.say(&register(&challenge, "2", "wrong", number + 10)).await;
        bench.hear(&format!("SIP/2.0 {code}")).await;
        assert!(matches!(bench.event().await, EndpointEvent::Refused { user, .. } if user == "2"));
    }
    // Under the branch and the CSeq of the request that was challenged, and to the realm.
    let challenge = bench.challenge("3", 4).await;
    bench.say(&register(&challenge, "3", "right", 4).replace("To: <sip:3@", "To: <sip:dam@")).await;
    let registered = bench.received().await;
    assert_eq!((registered.from.as_str(), registered.expires_s), ("3", Some(90)));
    assert_eq!(registered.peer.address, bench.device.local_addr().unwrap());
    assert!(registered.is_behind_nat);
    let challenge = bench.challenge("9", 5).await;
    bench.say(&register(&challenge, "9", "", 6)).await;
    bench.hear("SIP/2.0 403").await;
}

#[tokio::test]
async fn guessing_is_answered_alike_for_listed_and_unlisted_users() {
    let bench = Bench::new().await;
    let tries =
        ["90", "2", "91"].into_iter().flat_map(|it| [(it, "403"), (it, "403"), (it, "503")]);
    for ((user, code), number) in tries.zip(1..) {
        let challenge = bench.challenge(user, number).await;
        bench.say(&register(&challenge, user, "wrong", number + 100)).await;
        assert_eq!(&bench.hear("SIP/2.0").await[8..11], code, "{user}, {number}");
    }
}

#[tokio::test]
async fn only_the_invite_of_a_peer_with_its_own_owner_gets_100_trying() {
    let mut bench = Bench::new().await;
    bench.say(&request("INVITE", "2", 1, "", "v=0")).await;
    let invite = bench.received().await;
    bench.endpoint.respond(invite.id, 200, Content::default());
    assert_eq!(&bench.hear("SIP/2.0").await[8..11], "200");
    let _upper = bench.endpoint.for_peer([127, 0, 0, 1].into(), "5");
    bench.say(&request("INVITE", "5", 2, "", "v=0")).await;
    assert_eq!(field(&bench.hear("SIP/2.0 100").await, "Call-ID"), "c2");
}

#[tokio::test]
async fn a_repeated_message_is_told_once_and_whole_though_its_length_is_short() {
    let mut bench = Bench::new().await;
    let message = request("MESSAGE", "2", 1, "", "<Name>水闸</Name>");
    bench.say(&message).await;
    bench.say(&message).await;
    let received = bench.received().await;
    assert_eq!(received.body, "<Name>水闸</Name>".as_bytes());
    bench.endpoint.respond(received.id, 200, Content::default());
    let first = bench.hear("SIP/2.0 200").await;
    bench.say(&message).await;
    assert_eq!(bench.hear("SIP/2.0 200").await, first);
    bench.say(&request("NOTIFY", "2", 2, "", "")).await;
    assert_eq!(bench.received().await.method, "NOTIFY");
}

#[tokio::test]
async fn an_answer_that_crosses_the_cancel_is_hung_up() {
    let bench = Bench::new().await;
    let id = bench.ask("INVITE", None);
    let invite = bench.hear("INVITE").await;
    bench.endpoint.close(id);
    bench.say(&response(&invite, 100, "")).await;
    assert_eq!(field(&bench.hear("CANCEL").await, "Via"), field(&invite, "Via"));
    let accepted = response(&invite, 200, "Contact: <sip:7@192.0.2.9>\r\n");
    bench.say(&accepted).await;
    let ack = bench.hear("ACK sip:7@192.0.2.9 ").await;
    assert!(field(&bench.hear("BYE sip:7@192.0.2.9 ").await, "To").ends_with(";tag=d"));
    bench.say(&accepted).await;
    assert_eq!(bench.hear("ACK").await, ack);
}

#[tokio::test]
async fn a_lost_register_is_repeated_and_a_challenge_is_answered_once() {
    let mut bench = Bench::new().await;
    let id = bench.ask("REGISTER", Some(Login { user: "1".into(), password: "ours".into() }));
    let first = bench.hear("REGISTER sip:2@dam ").await;
    assert_eq!(bench.hear("REGISTER").await, first);
    let challenge = "WWW-Authenticate: Digest realm=\"up\", nonce=\"n\"\r\n";
    bench.say(&response(&first, 401, challenge)).await;
    let mut second = first.clone();
    while second == first {
        second = bench.hear("REGISTER").await;
    }
    let right = md5(&format!("{}:n:{}", md5("1:up:ours"), md5("REGISTER:sip:2@dam")));
    assert_eq!((quoted(&second, "response"), field(&second, "To")), (&*right, "<sip:1@dam>"));
    bench.say(&response(&second, 401, challenge)).await;
    assert_eq!(bench.answered().await, (id, 401));
}

#[tokio::test]
async fn a_peers_session_goes_to_its_own_owner_from_invite_to_bye() {
    let mut bench = Bench::new().await;
    (bench.endpoint, bench.events) = bench.endpoint.for_peer([127, 0, 0, 1].into(), "5");
    bench.say(&request("MESSAGE", "2", 1, "", "")).await;
    bench.say(&request("INVITE", "5", 2, "Subject: a:1,b:0\r\n", "v=0")).await;
    let invite = bench.received().await;
    assert_eq!((invite.to.as_str(), invite.subject.as_deref()), ("1", Some("a:1,b:0")));
    bench.endpoint.respond(invite.id, 200, Content::default());
    let accepted = bench.hear("SIP/2.0 200").await;
    assert_eq!(field(&accepted, "Contact"), format!("<sip:1@{}>", bench.endpoint.local()));
    bench.say(&request("ACK", "5", 2, "", "")).await;
    assert!(matches!(bench.event().await, EndpointEvent::Acked(id) if id == invite.id));
    bench.say(&request("BYE", "5", 3, "", "").replace("Call-ID: c3", "Call-ID: c2")).await;
    assert!(matches!(bench.event().await, EndpointEvent::Ended(id) if id == invite.id));
}

async fn read_heads(stream: &mut TcpStream, count: usize) -> String {
    let mut read = Vec::new();
    while read.windows(4).filter(|bytes| bytes == b"\r\n\r\n").count() < count {
        assert!(timeout(PATIENCE, stream.read_buf(&mut read)).await.unwrap().unwrap() > 0);
    }
    String::from_utf8(read).unwrap()
}

#[tokio::test]
async fn a_registered_connection_carries_long_messages_and_bursts() {
    let mut bench = Bench::new().await;
    let mut stream = TcpStream::connect(bench.endpoint.local()).await.unwrap();
    stream.write_all(request("REGISTER", "2", 1, "", "").as_bytes()).await.unwrap();
    let challenge = read_heads(&mut stream, 1).await;
    stream.write_all(register(&challenge, "2", "right", 2).as_bytes()).await.unwrap();
    let peer = bench.received().await.peer;
    let lengths = || (0..300).map(|index| if index == 0 { 100_000 } else { 10 });
    let message = |(length, number)| request("MESSAGE", "2", number, "", &"x".repeat(length));
    let burst: String = lengths().zip(3..).map(message).collect();
    stream.write_all(burst.as_bytes()).await.unwrap();
    for length in lengths() {
        let received = bench.received().await;
        assert_eq!(received.body.len(), length);
        bench.endpoint.respond(received.id, 200, Content::default());
    }
    assert_eq!(read_heads(&mut stream, 300).await.matches("SIP/2.0 200").count(), 300);
    // Their lengths count characters, and the last never closes its root.
    let bodies = ["<Name>水闸</Name>", "<Name>溢洪道</Name>", "<Name>cut"];
    for (body, number) in bodies.iter().zip(1_000..) {
        stream.write_all(request("MESSAGE", "2", number, "", body).as_bytes()).await.unwrap();
    }
    for body in bodies {
        assert_eq!(bench.received().await.body, body.as_bytes());
    }
    let id = bench.endpoint.request(peer, "1@dam", "2@dam", "MESSAGE", Content::default(), None);
    drop(stream);
    assert_eq!(bench.answered().await, (id, 503));
}
