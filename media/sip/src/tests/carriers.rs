//! Lines to other networks, with a carrier or another exchange at their far side.

use md5::{Digest, Md5};
use weir_model::directory::{DirectNumbers, Numbering, Trunk};

use super::device::{Device, field, fields};
use super::*;

const ANSWER: &str = "v=0\r\no=- 5 1 IN IP4 127.0.0.1\r\ns=-\r\nm=audio 7000 RTP/AVP 8\r\n";
pub(super) const ASKS: &str =
    "Digest realm=\"ims.example.cn\", nonce=\"n0\", algorithm=MD5, qop=\"auth\"";

fn hex(text: &str) -> String {
    Md5::digest(text).iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Whether a request shows the password `secret` of `user`.
pub(super) fn is_proven(request: &str, header: &str, user: &str) -> bool {
    let shown = field(request, header);
    let value = |name: &str| {
        let after = shown.split(&format!("{name}=")).nth(1).unwrap();
        after.trim_start_matches('"').split(['"', ',']).next().unwrap().to_owned()
    };
    let (method, uri) = {
        let mut words = request.split(' ');
        (words.next().unwrap(), words.next().unwrap())
    };
    let (ha1, ha2) =
        (hex(&format!("{user}:ims.example.cn:secret")), hex(&format!("{method}:{uri}")));
    let (count, random) = (value("nc"), value("cnonce"));
    let right = hex(&format!("{ha1}:n0:{count}:{random}:auth:{ha2}"));
    value("response") == right && value("uri") == uri && value("username") == user
}

fn line(trunk: Trunk) -> CarrierConfig {
    let numbering = Numbering::new("86", "0516").unwrap();
    CarrierConfig { trunk, numbering, password: Some("secret".into()) }
}

/// Gives the house these lines beside telephone 5101.
pub(super) fn connect(house: &House, lines: &[(&str, Trunk)]) {
    let named = |(number, trunk): &(&str, Trunk)| ((*number).to_owned(), line(trunk.clone()));
    let carriers: BTreeMap<_, _> = lines.iter().map(named).collect();
    let trunks = carriers.keys().cloned().collect();
    let accounts = Accounts { carriers, trunks, ..(*accounts(&["5101"])).clone() };
    house.accounts.send_replace(Arc::new(accounts));
}

pub(super) fn at(far: &Device) -> Trunk {
    Trunk { name: "外线".into(), servers: vec![far.local.to_string()], ..Trunk::default() }
}

pub(super) fn state(house: &House, number: &str) -> Option<LineState> {
    let lines = house.sip.carriers().borrow().clone();
    lines.iter().find(|line| line.number == number).map(|line| line.state)
}

/// A line that answers OPTIONS.
pub(super) async fn peer(
    house: &House,
    number: &str,
    trunk: impl FnOnce(&Device) -> Trunk,
) -> Device {
    let mut far = house.udp(number).await;
    connect(house, &[(number, trunk(&far))]);
    let asked = far.expect("OPTIONS").await;
    far.answer(&asked, "200 OK", "far", "").await;
    house.until("a line", || state(house, number) == Some(LineState::Up)).await;
    far
}

pub(super) fn outside(line: &str, dial: &str) -> OutgoingCall {
    OutgoingCall { from: "5101".into(), dial: Some(dial.into()), ..page(line) }
}

#[tokio::test]
async fn it_registers_with_its_carrier_and_shows_the_password_where_it_is_asked() {
    let house = House::open(&["5101"]).await;
    let mut carrier = house.udp("5290").await;
    let numbers =
        vec![DirectNumbers { outside: "051688123401".into(), inside: "5101".into(), count: 1 }];
    let trunk = Trunk {
        account: Some("+8651688123400".into()),
        domain: Some("ims.example.cn".into()),
        format: weir_model::directory::TrunkFormat::International,
        numbers,
        ..at(&carrier)
    };
    connect(&house, &[("5290", trunk)]);
    let asked = carrier.expect("REGISTER").await;
    assert!(asked.starts_with("REGISTER sip:ims.example.cn SIP/2.0\r\n"), "{asked}");
    assert!(field(&asked, "To").contains("<sip:+8651688123400@ims.example.cn>"));
    let refusal = format!("401 Unauthorized\r\nWWW-Authenticate: {ASKS}");
    carrier.answer(&asked, &refusal, "far", "").await;
    let again = carrier.expect("REGISTER").await;
    assert!(is_proven(&again, "Authorization", "+8651688123400"), "{again}");
    assert_eq!(field(&again, "Call-ID"), field(&asked, "Call-ID"));
    assert_eq!(state(&house, "5290"), Some(LineState::Unknown));
    carrier.answer(&again, "200 OK", "far", "").await;
    house.until("registered", || state(&house, "5290") == Some(LineState::Up)).await;

    let mut call = house.sip.call(outside("5290", "13812345678")).await.unwrap();
    let first = carrier.expect("INVITE").await;
    assert!(first.starts_with("INVITE sip:+8613812345678@ims.example.cn;user=phone "), "{first}");
    let asserted = field(&first, "P-Asserted-Identity");
    assert_eq!(asserted, "<sip:+8651688123401@ims.example.cn>", "its own number outside");
    assert!(!first.contains("调度台"), "no names of people go outside");
    let refusal = format!("407 Proxy Authentication Required\r\nProxy-Authenticate: {ASKS}");
    carrier.answer(&first, &refusal, "far", "").await;
    assert!(carrier.expect("ACK").await.contains("CSeq: "));
    let second = carrier.expect("INVITE").await;
    assert!(is_proven(&second, "Proxy-Authorization", "+8651688123400"), "{second}");
    carrier.answer(&second, "200 OK", "far", ANSWER).await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Answered { .. })));
    call.hang_up().await;
    let bye = carrier.expect("BYE").await;
    assert!(is_proven(&bye, "Proxy-Authorization", "+8651688123400"), "{bye}");
    carrier.answer(&bye, "200 OK", "", "").await;
    house.close().await;
}

#[tokio::test]
async fn a_wrong_password_is_shown_once_and_the_line_says_so() {
    let house = House::open(&["5101"]).await;
    let mut carrier = house.udp("5290").await;
    connect(&house, &[("5290", Trunk { account: Some("weir".into()), ..at(&carrier) })]);
    let refusal = format!("401 Unauthorized\r\nWWW-Authenticate: {ASKS}");
    for _ in 0..2 {
        let asked = carrier.expect("REGISTER").await;
        carrier.answer(&asked, &refusal, "far", "").await;
    }
    let wrong = Some(LineState::Down(LineFault::WrongPassword));
    house.until("refused", || state(&house, "5290") == wrong).await;
    let call = house.sip.call(outside("5290", "119")).await;
    assert!(matches!(call, Err(CallError::Unreachable(_))), "{call:?}");
    later(Duration::from_secs(60)).await;
    while let Some(said) = carrier.heard(Duration::from_millis(200)).await {
        // What keeps the way open through firewalls.
        assert_eq!(said, b"\r\n\r\n", "accounts are locked so");
    }
    house.close().await;
}

#[tokio::test]
async fn a_carrier_that_has_forgotten_the_registration_is_asked_anew() {
    let house = House::open(&["5101"]).await;
    let mut carrier = house.udp("5290").await;
    connect(&house, &[("5290", Trunk { account: Some("weir".into()), ..at(&carrier) })]);
    let challenge = format!("401 Unauthorized\r\nWWW-Authenticate: {ASKS}");
    for answer in [&challenge, "200 OK"] {
        let asked = carrier.expect("REGISTER").await;
        carrier.answer(&asked, answer, "far", "").await;
    }
    house.until("registered", || state(&house, "5290") == Some(LineState::Up)).await;
    later(Duration::from_secs(600)).await;
    let renewal = carrier.expect("REGISTER").await;
    carrier.answer(&renewal, "403 Forbidden", "far", "").await;
    let mut anew = renewal.clone();
    while anew == renewal {
        anew = carrier.expect("REGISTER").await;
    }
    assert!(renewal.contains("Authorization") && !anew.contains("Authorization"), "{anew}");
    assert_eq!(state(&house, "5290"), Some(LineState::Up));
    house.close().await;
}

/// An INVITE as a carrier sends it, to this Request-URI and To.
pub(super) fn invite(far: &mut Device, uri: &str, to: &str, fields: &[&str]) -> String {
    let contact = far.contact();
    let all: Vec<&str> = [contact.as_str()].iter().chain(fields).copied().collect();
    let (text, own) = (far.request("INVITE", &all), format!("<sip:{}@weir>", far.number));
    let text = text.replace("INVITE sip:weir ", &format!("INVITE {uri} "));
    let text = text.replace(&format!("To: {own}"), &format!("To: <{to}>"));
    text.replace(&format!("From: {own}"), "From: <sip:13912340000@ims.example.cn>").replace(
        "Content-Length: 0\r\n\r\n",
        &format!(
            "Content-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{ANSWER}",
            ANSWER.len()
        ),
    )
}

#[tokio::test]
async fn calls_are_let_in_by_where_they_come_from_and_show_who_calls() {
    let mut house = House::open(&["5101"]).await;
    let mut far =
        peer(&house, "5290", |far| Trunk { account: None, calls_max: 1, ..at(far) }).await;
    let asserted = "P-Asserted-Identity: \"Li\" <tel:+8613812345678>";
    let text = invite(&mut far, "sip:5290@weir", "tel:051688123401", &[asserted]);
    far.send(text.as_bytes()).await;
    let incoming = house.arrival().await;
    assert_eq!((incoming.from.as_str(), incoming.to.as_str()), ("5290", "051688123401"));
    assert_eq!(incoming.caller_id.as_deref(), Some("13812345678"));
    assert_eq!(incoming.caller_name, "Li");
    // The line has one channel.
    let full = house.sip.call(outside("5290", "95598")).await;
    assert!(matches!(full, Err(CallError::TooMany(1))), "{full:?}");
    let text = invite(&mut far, "sip:5290@weir", "sip:5101@weir", &[]);
    far.send(text.as_bytes()).await;
    let mut answer = far.hear().await;
    while !answer.starts_with("SIP/2.0 486 ") {
        assert!(answer.starts_with("SIP/2.0 100 "), "{answer}");
        answer = far.hear().await;
    }
    drop(incoming);
    let counted = || house.sip.carriers().borrow().iter().any(|line| line.full == 2);
    house.until("counted", counted).await;

    // Whoever is at no address of a line is asked for a password.
    let mut stranger = Device::udp_from("127.0.0.9:0", house.sip.local(), "5290").await;
    let text = invite(&mut stranger, "sip:051688123401@weir", "sip:051688123401@weir", &[]);
    stranger.send(text.as_bytes()).await;
    let answer = stranger.hear().await;
    assert!(answer.starts_with("SIP/2.0 401 "), "{answer}");
    house.close().await;
}

#[tokio::test]
async fn the_next_server_is_taken_when_the_first_is_silent() {
    let house = House::open(&["5101"]).await;
    let (mut first, mut second) = (house.udp("5290").await, house.udp("5290").await);
    let servers = vec![first.local.to_string(), second.local.to_string()];
    connect(&house, &[("5290", Trunk { servers, ..at(&first) })]);
    first.expect("OPTIONS").await;
    later(Duration::from_secs(6)).await;
    let asked = second.expect("OPTIONS").await;
    second.answer(&asked, "404 Not Found", "far", "").await;
    house.until("a line", || state(&house, "5290") == Some(LineState::Up)).await;
    let _call = house.sip.call(outside("5290", "13812345678")).await.unwrap();
    let invite = second.expect("INVITE").await;
    assert!(invite.starts_with("INVITE sip:13812345678@"), "{invite}");
    house.close().await;
}

#[tokio::test]
async fn numbers_of_the_old_exchange_ring_there_until_their_telephone_registers_here() {
    let house = House::open(&["5101"]).await;
    let exchange = |far: &Device| Trunk { extensions: vec!["5100-5199".into()], ..at(far) };
    let mut old = peer(&house, "5290", exchange).await;
    let call = || OutgoingCall { from: "5001".into(), ..page("5101") };

    let ringing = house.sip.call_all(call()).await.unwrap();
    let text = old.expect("INVITE").await;
    assert!(text.starts_with("INVITE sip:5101@"), "{text}");
    assert!(field(&text, "From").starts_with("\"调度台\" <sip:5001@"), "{text}");
    assert!(fields(&text, "Proxy-Authorization").is_empty());
    drop(ringing);

    let mut moved = house.speaker("5101").await;
    let here = house.sip.call_all(call()).await.unwrap();
    moved.expect("INVITE").await;
    drop(here);

    let back = Trunk { back: true, ..exchange(&old) };
    connect(&house, &[("5290", back)]);
    house.still_serves().await;
    let there = house.sip.call_all(call()).await.unwrap();
    assert!(old.expect("INVITE").await.starts_with("INVITE sip:5101@"));
    drop(there);
    // What came from there is not sent back.
    let circle = OutgoingCall { came_through: "5290".into(), ..call() };
    let _here = house.sip.call_all(circle).await.unwrap();
    moved.expect("INVITE").await;
    house.close().await;
}
