//! Calls for help, from telephones as they are: without a password, with a wrong one,
//! with anything beside the offer, and one that never stops calling.

use weir_model::directory::Numbering;

use super::device::{Device, Hash, field};
use super::*;

const OFFER: &str = "v=0\r\no=- 9 1 IN IP4 127.0.0.1\r\ns=-\r\nm=audio 6000 RTP/AVP 8\r\n";

/// A site where 5001 and 5002 have passwords.
async fn site(limits: SipLimits) -> House {
    let house = House::with(&["5001", "5002"], limits, Vec::new()).await;
    let numbering = Numbering::default();
    let emergency = Emergency::new(move |dialled| numbering.emergency(dialled).is_some());
    let accounts = Accounts { emergency, ..(*accounts(&["5001", "5002"])).clone() };
    house.accounts.send_replace(Arc::new(accounts));
    // The hub has them before anything that comes in later.
    house.still_serves().await;
    house
}

/// An INVITE to `uri`, without a word about a password.
fn invite(phone: &mut Device, uri: &str, fields: &[&str], kind: &str, body: &str) -> String {
    let contact = phone.contact();
    let fields: Vec<&str> = [contact.as_str()].into_iter().chain(fields.iter().copied()).collect();
    let text = phone.request("INVITE", &fields);
    let length = format!("Content-Type: {kind}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    text.replace("INVITE sip:weir ", &format!("INVITE {uri} "))
        .replace("Content-Length: 0\r\n\r\n", &length)
}

/// Calls, and is told that the call is known.
async fn is_put_through(house: &mut House, phone: &mut Device, text: &str) -> IncomingCall {
    phone.send(text.as_bytes()).await;
    phone.expect("SIP/2.0 100").await;
    house.arrival().await
}

async fn gives_up(house: &House, phone: &mut Device, invite: &str) {
    let (head, _) = invite.split_once("Content-Type: ").unwrap();
    let cancel = format!("{}Content-Length: 0\r\n\r\n", head.replace("INVITE", "CANCEL"));
    phone.send(cancel.as_bytes()).await;
    let over = phone.expect("SIP/2.0 487").await;
    let ack = cancel.replace("CANCEL", "ACK").replace(&field(invite, "To"), &field(&over, "To"));
    phone.send(ack.as_bytes()).await;
    house.until("over", || house.sip.counters().calls_now == 0).await;
}

#[tokio::test]
async fn an_emergency_number_in_every_spelling_needs_no_password() {
    let mut house = site(SipLimits::default()).await;
    let spelled = [
        "sip:112@weir",
        "sip:112@weir;user=phone",
        "sip:%31%31%32@weir",
        "sip:112;phone-context=+86@weir;user=phone",
        "sip:112;phone-context=weir.example",
        "sip:112",
        "SIP:112@127.0.0.1:5060;transport=udp",
        "sips:112@weir",
        "tel:112",
        "tel:112;phone-context=+86",
        "TEL:1-1-2",
        "urn:service:sos",
        "URN:service:SOS.mountain",
        "urn:service:sos.fire",
        "sip:+86112@weir",
        "tel:+86-112",
        "sip:112%23@weir",
        "sip:112#@weir",
        "sip:1%201%202@weir",
        "sip:%EF%BC%91%EF%BC%91%EF%BC%92@weir",
        "sip:911@weir",
        "sip:999@weir",
        "sip:000@weir",
        "sip:110@weir",
        "sip:119@weir",
        "sip:120@weir",
        "sip:122@weir",
        "sip:9112@weir",
    ];
    for over_tcp in [false, true] {
        let mut phone = if over_tcp { house.tcp("5003").await } else { house.udp("5003").await };
        for uri in spelled {
            let text = invite(&mut phone, uri, &[], "application/sdp", OFFER);
            let incoming = is_put_through(&mut house, &mut phone, &text).await;
            assert!(incoming.unauthenticated && incoming.from == "5003", "{uri}: {incoming:?}");
            assert_eq!((incoming.source, incoming.offer.as_str()), (phone.local, OFFER), "{uri}");
            gives_up(&house, &mut phone, &text).await;
        }
    }
    house.close().await;
}

#[tokio::test]
async fn a_wrong_password_calls_for_help_and_nothing_else() {
    let mut house = site(SipLimits { auth_failures: 1, ..SipLimits::default() }).await;
    let mut phone = house.udp("5001").await;
    phone.password = "of last year".into();
    let nonce = phone.challenge("INVITE", Hash::Md5).await;
    // From the third on it would have to wait.
    for nc in ["00000001", "00000002", "00000003"] {
        let auth = phone.authorization("INVITE", Hash::Md5, &nonce, nc);
        let text = invite(&mut phone, "sip:112@weir", &[&auth], "application/sdp", OFFER);
        let incoming = is_put_through(&mut house, &mut phone, &text).await;
        assert!(incoming.unauthenticated && incoming.from == "5001", "{incoming:?}");
        gives_up(&house, &mut phone, &text).await;
    }
    let others = [
        ("sip:5002@weir", "401"),
        ("sip:1120@weir", "401"),
        ("sip:weir", "401"),
        ("urn:service:counseling", "416"),
    ];
    for (uri, code) in others {
        let text = invite(&mut phone, uri, &[], "application/sdp", OFFER);
        phone.send(text.as_bytes()).await;
        phone.expect(&format!("SIP/2.0 {code}")).await;
    }
    assert!(house.arrivals.try_recv().is_err(), "somebody without a password was put through");
    house.close().await;
}

/// It has shown its password when it registered, and is not asked again.
#[tokio::test]
async fn a_registered_telephone_is_known_when_it_calls_for_help() {
    let mut house = site(SipLimits::default()).await;
    let mut phone = house.speaker("5001").await;
    let text = invite(&mut phone, "sip:112@weir", &[], "application/sdp", OFFER);
    let incoming = is_put_through(&mut house, &mut phone, &text).await;
    assert!(!incoming.unauthenticated && incoming.from == "5001", "{incoming:?}");
    // Somebody elsewhere says the same of itself.
    let mut other = Device::udp_from("127.0.0.9:0", house.sip.local(), "5001").await;
    let text = invite(&mut other, "sip:112@weir", &[], "application/sdp", OFFER);
    assert!(is_put_through(&mut house, &mut other, &text).await.unauthenticated);
    house.close().await;
}

#[tokio::test]
async fn whatever_else_the_invite_wants_it_is_put_through() {
    let mut house = site(SipLimits::default()).await;
    let mut phone = house.udp("5003").await;
    let located = format!(
        "--b1\r\nContent-Type: application/pidf+xml\r\nContent-ID: <me@weir>\r\n\r\n<presence/>\r\n\
         --b1\r\nContent-Type: application/sdp\r\n\r\n{OFFER}\r\n--b1--\r\n"
    );
    let mixed = "multipart/mixed;boundary=b1";
    let cases: [(&[&str], &str, &str, &str); 5] = [
        (&["Geolocation: <cid:me@weir>"], mixed, &located, OFFER),
        (&["Require: 100rel, sec-agree"], "application/sdp", OFFER, OFFER),
        (&["Supported: timer", "Session-Expires: 30"], "application/sdp", OFFER, OFFER),
        (&[], "text/plain", "help", ""),
        (&[], "application/sdp", "", ""),
    ];
    for (fields, kind, body, offer) in cases {
        let text = invite(&mut phone, "sip:112@weir", fields, kind, body);
        let incoming = is_put_through(&mut house, &mut phone, &text).await;
        assert_eq!(incoming.offer, offer, "{text}");
        gives_up(&house, &mut phone, &text).await;
    }
    let text = invite(&mut phone, "sip:112@weir", &[], "application/sdp", OFFER);
    let text = text.replace("Max-Forwards: 70", "Max-Forwards: 0");
    assert_eq!(is_put_through(&mut house, &mut phone, &text).await.max_forwards, 70);
    house.close().await;
}

#[tokio::test]
async fn one_that_never_stops_leaves_the_others_their_places() {
    let mut house = site(SipLimits { calls: 0, ..SipLimits::default() }).await;
    let mut raging = house.udp("5003").await;
    let mut calls = Vec::new();
    for nth in 0..20 {
        // Another name each time.
        raging.number = format!("50{nth:02}");
        let text = invite(&mut raging, "sip:112@weir", &[], "application/sdp", OFFER);
        raging.send(text.as_bytes()).await;
        let answer = raging.hear().await;
        if nth < 3 {
            assert!(answer.starts_with("SIP/2.0 100 "), "{answer}");
            calls.push(house.arrival().await);
        } else {
            assert!(answer.starts_with("SIP/2.0 486 "), "{answer}");
            assert!(field(&answer, "Warning").contains("wait for an answer"), "{answer}");
        }
    }
    // All places are taken; those who need help have their own.
    let mut other = Device::udp_from("127.0.0.9:0", house.sip.local(), "5003").await;
    let text = invite(&mut other, "sip:112@weir", &[], "application/sdp", OFFER);
    calls.push(is_put_through(&mut house, &mut other, &text).await);
    let mut known = house.speaker("5001").await;
    let text = invite(&mut known, "sip:112@weir", &[], "application/sdp", OFFER);
    calls.push(is_put_through(&mut house, &mut known, &text).await);
    // And so have the telephones that ring for them.
    assert!(matches!(house.sip.call_all(page("5001")).await, Err(CallError::TooMany(_))));
    let rings = OutgoingCall { emergency: true, ..page("5001") };
    assert_eq!(house.sip.call_all(rings).await.unwrap().len(), 1);
    drop(calls);
    house.close().await;
}

/// Whoever calls through a line is shown with the number that can be called back.
#[tokio::test]
async fn a_line_says_who_calls_through_it_and_a_telephone_does_not() {
    let mut house = House::open(&["5001", "5290"]).await;
    let lines =
        Accounts { trunks: ["5290".to_owned()].into(), ..(*accounts(&["5001", "5290"])).clone() };
    house.accounts.send_replace(Arc::new(lines));
    house.still_serves().await;
    for (number, says, caller_id) in [
        ("5290", "13812345678", Some("13812345678")),
        ("5290", "5290", None),
        ("5290", "anonymous", None),
        ("5290", "Anonymous", None),
        ("5290", "13900000000", None),
        ("5001", "13812345678", None),
    ] {
        let mut phone = house.udp(number).await;
        let nonce = phone.challenge("INVITE", Hash::Md5).await;
        let auth = phone.authorization("INVITE", Hash::Md5, &nonce, "00000001");
        let text = invite(&mut phone, "sip:5001@weir", &[&auth], "application/sdp", OFFER);
        let text = text.replace(&format!("From: <sip:{number}@"), &format!("From: <sip:{says}@"));
        let privacy = if says == "13900000000" { "critical;id" } else { "none" };
        let text = text.replace("Call-ID:", &format!("Privacy: {privacy}\r\nCall-ID:"));
        let incoming = is_put_through(&mut house, &mut phone, &text).await;
        assert_eq!((incoming.from.as_str(), incoming.caller_id.as_deref()), (number, caller_id));
    }
    house.close().await;
}
