//! Telephones as they are: what they leave out of their messages, and what they cannot read.

use tokio::net::{TcpListener, UdpSocket};

use super::device::{Hash, field, fields};
use super::*;

/// As Cisco's: it sends from one port, listens on another, and says nothing of `rport`.
async fn cisco(house: &House, number: &str) -> Device {
    let mut phone = house.udp(number).await;
    let ears = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    phone.local = ears.local_addr().unwrap();
    (phone.rport, phone.ears) = (false, Some(ears));
    phone
}

#[tokio::test]
async fn a_telephone_without_rport_registers_rings_and_hears_the_end_of_its_own_call() {
    let mut house = House::open(&["5001"]).await;
    let mut phone = cisco(&house, "5001").await;
    phone.register_well().await;
    house.until_registered("5001").await;
    let mut call = house.sip.call(page("5001")).await.unwrap();
    let invite = phone.expect("INVITE").await;
    phone.answer(&invite, "486 Busy Here", "c1", "").await;
    phone.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Refused { code: 486, .. })));

    let (call, _, _) = arriving::talking(&mut house, &mut phone).await;
    tokio::join!(
        async {
            let bye = phone.expect("BYE").await;
            phone.answer(&bye, "200 OK", "", "").await;
        },
        call.hang_up(),
    );
    house.close().await;
}

/// Some send each request from another port, and a NAT may choose another one at any time.
#[tokio::test]
async fn a_caller_that_gives_up_from_another_port_is_heard() {
    let mut house = House::open(&["5001"]).await;
    let mut phone = cisco(&house, "5001").await;
    let invite = arriving::call(&mut phone, "5403").await;
    let mut incoming = house.arrival().await;
    let other = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let cancel = arriving::cancel(&invite);
    other.send_to(cancel.as_bytes(), house.sip.local()).await.unwrap();
    phone.expect("SIP/2.0 487").await;
    let over = next(&mut incoming.call).await;
    assert!(matches!(over, Some(CallEvent::Ended { ending: Ending::HungUp, .. })), "{over:?}");
    house.close().await;
}

/// Its Via and Contact name an address that nobody here can reach.
#[tokio::test]
async fn a_telephone_without_rport_behind_a_nat_is_answered_and_called_where_it_sends_from() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.udp("5001").await;
    let outside = phone.local;
    (phone.rport, phone.local) = (false, "192.168.1.20:5060".parse().unwrap());
    phone.register_well().await;
    house.until_registered("5001").await;
    assert_eq!(house.sip.bindings().borrow()[0].address, outside);
    let mut call = house.sip.call(page("5001")).await.unwrap();
    let invite = phone.expect("INVITE").await;
    phone.answer(&invite, "486 Busy Here", "n1", "").await;
    phone.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Refused { code: 486, .. })));
    house.close().await;
}

/// Two telephones of one number.
#[tokio::test]
async fn a_telephone_reads_first_how_long_it_is_itself_registered() {
    let house = House::open(&["5001"]).await;
    house.speaker("5001").await;
    let mut phone = house.udp("5001").await;
    let nonce = phone.challenge("REGISTER", Hash::Md5).await;
    let answer = phone.register(Hash::Md5, &nonce, "00000001", 90).await;
    let bound = fields(&answer, "Contact");
    assert_eq!(bound.len(), 2, "{answer}");
    assert_eq!(bound[0], format!("<sip:5001@{}>;expires=90", phone.local));
    house.close().await;
}

fn offered(answer: &str) -> Vec<String> {
    let named =
        |one: String| one.split("algorithm=").nth(1).unwrap().split(',').next().unwrap().into();
    fields(answer, "WWW-Authenticate").into_iter().map(named).collect()
}

/// baresip, sipp and PJSIP as many sites have them.
#[tokio::test]
async fn a_telephone_that_stops_at_sha_256_gets_in_at_its_second_try_and_calls_at_its_first() {
    let house = House::open(&["5001", "5002"]).await;
    let mut phone = house.udp("5001").await;
    let contact = phone.contact();
    assert_eq!(offered(&phone.ask("REGISTER", &[&contact]).await), ["SHA-256", "MD5"]);
    // Its next life has another Call-ID.
    phone.call_id = "another".into();
    let nonce = phone.challenge("REGISTER", Hash::Md5).await;
    assert!(phone.register(Hash::Md5, &nonce, "00000001", 600).await.contains(" 200 "));
    house.until_registered("5001").await;
    assert_eq!(offered(&phone.ask("INVITE", &[&contact]).await), ["MD5"]);
    assert!(house.sip.bindings().borrow()[0].md5);
    // One that has no password set is named; a stranger is not.
    for number in ["5002", "5009"] {
        let mut silent = house.udp(number).await;
        for _ in 0..3 {
            silent.ask("REGISTER", &[]).await;
        }
    }
    let unanswered = house.sip.unanswered().await;
    let address = "127.0.0.1".parse().unwrap();
    assert_eq!(
        unanswered,
        [UnansweredChallenge { number: "5002".into(), address, wrong_password: false }]
    );
    house.close().await;
}

/// The commonest mistake of whoever sets a telephone up.
#[tokio::test]
async fn a_telephone_with_a_wrong_password_is_named_until_it_has_the_right_one() {
    let house = House::open(&["5001"]).await;
    let address = "127.0.0.1".parse().unwrap();
    for number in ["5001", "5009"] {
        let mut phone = house.udp(number).await;
        phone.password = "of last year".into();
        let nonce = phone.challenge("REGISTER", Hash::Md5).await;
        assert!(phone.register(Hash::Md5, &nonce, "00000001", 600).await.contains(" 403 "));
    }
    let named = house.sip.unanswered().await;
    assert_eq!(
        named,
        [UnansweredChallenge { number: "5001".into(), address, wrong_password: true }]
    );
    house.udp("5001").await.register_well().await;
    assert_eq!(house.sip.unanswered().await, []);
    house.close().await;
}

/// As SBCs ask whether a node lives (RFC 3261 §11).
#[tokio::test]
async fn only_a_call_is_refused_for_the_hops_it_has_behind_it() {
    let house = House::open(&["5001"]).await;
    let mut border = house.udp("border").await;
    for (method, code) in [("OPTIONS", "200"), ("REGISTER", "401"), ("INVITE", "483")] {
        let request = border.request(method, &[]).replace("Max-Forwards: 70", "Max-Forwards: 0");
        border.send(request.as_bytes()).await;
        let answer = border.hear().await;
        assert!(answer.starts_with(&format!("SIP/2.0 {code} ")), "{method}: {answer}");
    }
    house.close().await;
}

#[tokio::test]
async fn parameters_of_a_number_are_no_part_of_it() {
    let mut house = House::open(&["5001"]).await;
    for uri in [
        "sip:5403;phone-context=weir@127.0.0.1;user=phone",
        "sip:5403;isub=1/2@weir",
        "sip:5403:secret@weir",
    ] {
        let mut phone = house.udp("5001").await;
        let nonce = phone.challenge("INVITE", Hash::Md5).await;
        let auth = phone.authorization("INVITE", Hash::Md5, &nonce, "00000001");
        let invite = phone.request("INVITE", &[&phone.contact(), &auth]);
        phone.send(invite.replace("INVITE sip:weir ", &format!("INVITE {uri} ")).as_bytes()).await;
        let trying = phone.hear().await;
        assert!(trying.starts_with("SIP/2.0 100 "), "{uri}: {trying}");
        let incoming = house.arrival().await;
        assert_eq!(incoming.to, "5403", "{uri}");
        incoming.call.refuse(486, "").await;
        assert!(phone.hear().await.starts_with("SIP/2.0 486 "));
    }
    house.close().await;
}

#[tokio::test]
async fn a_node_behind_a_nat_names_the_address_that_leads_to_it() {
    let advertise = Some("203.0.113.5".parse().unwrap());
    let house = House::advertising(advertise, &["5001"]).await;
    let mut phone = house.speaker("5001").await;
    let port = house.sip.local().port();
    let mut call = house.sip.call(page("5001")).await.unwrap();
    let invite = phone.expect("INVITE").await;
    assert!(field(&invite, "Via").starts_with(&format!("SIP/2.0/UDP 203.0.113.5:{port};")));
    assert_eq!(field(&invite, "Contact"), format!("<sip:5400@203.0.113.5:{port}>"));
    assert!(invite.contains("\r\no=- 1 1 IN IP4 203.0.113.5\r\n"), "{invite}");
    phone.answer(&invite, "486 Busy Here", "n1", "").await;
    phone.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Refused { code: 486, .. })));
    house.close().await;
}

const SDP: &str = "v=0\r\no=- 2 2 IN IP4 127.0.0.1\r\ns=-\r\nm=audio 5000 RTP/AVP 8\r\n";

/// Called, and in the call; the INVITE that it got.
async fn talking(house: &House, phone: &mut Device) -> (SipCall, String) {
    let mut call = house.sip.call(page(&phone.number)).await.unwrap();
    let invite = phone.expect("INVITE").await;
    phone.answer(&invite, "200 OK", "spk", SDP).await;
    phone.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Answered { .. })));
    (call, invite)
}

/// Whether its node lives on or not.
#[tokio::test]
async fn a_telephone_over_tcp_is_called_at_its_contact_when_its_connection_is_gone() {
    let first = House::open(&["5001"]).await;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut phone = first.tcp("5001").await;
    phone.local = listener.local_addr().unwrap();
    phone.register_well().await;
    first.until_registered("5001").await;
    drop(phone);
    first.until("gone", || !first.sip.is_registered("5001")).await;
    let saved = first.sip.bindings().borrow().as_ref().clone();
    let second = House::with(&["5001"], SipLimits::default(), saved).await;
    for house in [&first, &second] {
        let mut call = house.sip.call(page("5001")).await.unwrap();
        let mut phone = Device::reached(listener.accept().await.unwrap().0, "5001");
        let invite = phone.expect("INVITE").await;
        phone.answer(&invite, "486 Busy Here", "t1", "").await;
        phone.expect("ACK").await;
        assert!(matches!(next(&mut call).await, Some(CallEvent::Refused { code: 486, .. })));
        house.until("reached", || house.sip.is_registered("5001")).await;
    }
    first.close().await;
    second.close().await;
}

/// Its Contact names the port of its connection, as that of many does.
#[tokio::test]
async fn a_telephone_that_came_back_over_another_connection_is_called_once() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.tcp("5001").await;
    phone.register_well().await;
    house.until_registered("5001").await;
    drop(phone);
    house.until("gone", || !house.sip.is_registered("5001")).await;
    let mut back = house.tcp("5001").await;
    back.register_well().await;
    let mut calls = house.sip.call_all(page("5001")).await.unwrap();
    assert_eq!(calls.len(), 1);
    let invite = back.expect("INVITE").await;
    back.answer(&invite, "486 Busy Here", "t1", "").await;
    back.expect("ACK").await;
    assert!(matches!(next(&mut calls[0]).await, Some(CallEvent::Refused { code: 486, .. })));
    house.close().await;
}

#[tokio::test]
async fn a_call_goes_on_when_its_telephone_comes_back_over_another_connection() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.tcp("5001").await;
    phone.register_well().await;
    house.until_registered("5001").await;
    let (mut call, invite) = talking(&house, &mut phone).await;
    drop(phone);
    house.until("gone", || !house.sip.is_registered("5001")).await;
    let mut back = house.tcp("5001").await;
    back.register_well().await;
    call.reinvite(SDP.into()).await;
    let change = back.expect("INVITE").await;
    back.answer(&change, "200 OK", "", SDP).await;
    back.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::ReinviteAccepted { .. })));

    drop(back);
    house.until("gone again", || !house.sip.is_registered("5001")).await;
    let mut plain = house.udp("5001").await;
    let info = plain.within(&invite, "spk", "INFO", 21, "");
    plain.send(info.as_bytes()).await;
    assert!(plain.hear().await.starts_with("SIP/2.0 200 "));
    tokio::join!(house.close(), async {
        let bye = plain.expect("BYE").await;
        assert!(field(&bye, "Via").starts_with("SIP/2.0/UDP "), "{bye}");
        plain.answer(&bye, "200 OK", "", "").await;
    });
}

/// A NAT that was started anew gives out other ports.
#[tokio::test]
async fn a_call_goes_on_when_its_telephone_comes_through_another_port() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.speaker("5001").await;
    let (mut call, invite) = talking(&house, &mut phone).await;
    for registers in [true, false] {
        let mut next_port = house.udp("5001").await;
        if registers {
            (next_port.call_id, next_port.cseq) = (phone.call_id.clone(), phone.cseq);
            next_port.register_well().await;
        } else {
            let info = next_port.within(&invite, "spk", "INFO", 21, "");
            next_port.send(info.as_bytes()).await;
            next_port.expect("SIP/2.0 200").await;
            assert!(matches!(next(&mut call).await, Some(CallEvent::Info { .. })));
        }
        call.reinvite(SDP.into()).await;
        let change = next_port.expect("INVITE").await;
        next_port.answer(&change, "200 OK", "", SDP).await;
        next_port.expect("ACK").await;
        assert!(matches!(next(&mut call).await, Some(CallEvent::ReinviteAccepted { .. })));
        phone = next_port;
    }
    tokio::join!(house.close(), async {
        let bye = phone.expect("BYE").await;
        phone.answer(&bye, "200 OK", "", "").await;
    });
}

/// Its old one still stands, as far as the node can tell.
#[tokio::test]
async fn a_call_goes_on_over_the_connection_that_its_telephone_registered_over_last() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.tcp("5001").await;
    phone.register_well().await;
    house.until_registered("5001").await;
    let (mut call, _) = talking(&house, &mut phone).await;
    let mut back = house.tcp("5001").await;
    (back.call_id, back.cseq) = (phone.call_id.clone(), phone.cseq);
    back.register_well().await;
    call.reinvite(SDP.into()).await;
    let change = back.expect("INVITE").await;
    back.answer(&change, "200 OK", "", SDP).await;
    back.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::ReinviteAccepted { .. })));
    tokio::join!(house.close(), async {
        let bye = back.expect("BYE").await;
        back.answer(&bye, "200 OK", "", "").await;
    });
}

/// From the building's WLAN to the mobile network.
#[tokio::test]
async fn a_telephone_that_changes_its_address_in_a_call_stays_in_it_when_it_knows_its_password() {
    let house = House::open(&["5001", "5002"]).await;
    let mut phone = house.speaker("5001").await;
    let (mut call, invite) = talking(&house, &mut phone).await;
    let at = call.peer();
    let mut thief = Device::udp_from("127.0.0.8:0", house.sip.local(), "5002").await;
    let mut moved = Device::udp_from("127.0.0.9:0", house.sip.local(), "5001").await;
    for (device, code) in [(&mut thief, "481"), (&mut moved, "200")] {
        let bare = device.within(&invite, "spk", "INVITE", 11, SDP);
        device.send(bare.as_bytes()).await;
        let answer = device.hear().await;
        assert!(answer.starts_with("SIP/2.0 401 "), "{answer}");
        assert_eq!(call.peer(), at);
        let nonce = fields(&answer, "WWW-Authenticate")[0].split("nonce=\"").nth(1).unwrap()[..32]
            .to_owned();
        let auth = device.authorization("INVITE", Hash::Md5, &nonce, "00000001");
        let known = device.within(&invite, "spk", "INVITE", 12, SDP);
        let known = known.replacen("\r\nContent-", &format!("\r\n{auth}\r\nContent-"), 1);
        device.send(known.as_bytes()).await;
        let answer = device.hear().await;
        assert!(answer.starts_with(&format!("SIP/2.0 {code} ")), "{answer}");
    }
    assert_eq!(call.peer(), moved.local.ip());
    let ack = moved.within(&invite, "spk", "ACK", 12, "");
    moved.send(ack.as_bytes()).await;
    call.reinvite(SDP.into()).await;
    let change = moved.expect("INVITE").await;
    moved.answer(&change, "200 OK", "", SDP).await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::ReinviteAccepted { .. })));
    tokio::join!(house.close(), async {
        let bye = moved.expect("BYE").await;
        moved.answer(&bye, "200 OK", "", "").await;
    });
}
