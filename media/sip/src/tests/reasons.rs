//! What far sides are told of why, and which calls count.

use weir_media_rules::sip::reason::Reason;
use weir_media_rules::sip::sdp::SdpError;

use super::arriving::call;
use super::device::field;
use super::*;

const ELSEWHERE: &str = "SIP;cause=200;text=\"Call completed elsewhere\"";

#[tokio::test]
async fn whoever_rang_beside_the_one_that_answered_shows_no_missed_call() {
    let house = House::open(&["5403"]).await;
    let mut phone = house.speaker("5403").await;
    for reason in [Some(Reason::CompletedElsewhere), None] {
        let call = house.sip.call(page("5403")).await.unwrap();
        let invite = phone.expect("INVITE").await;
        phone.answer(&invite, "180 Ringing", "spk", "").await;
        let (cancel, ()) = tokio::join!(
            async {
                let cancel = phone.expect("CANCEL").await;
                phone.answer(&cancel, "200 OK", "spk", "").await;
                phone.answer(&invite, "487 Request Terminated", "spk", "").await;
                phone.expect("ACK").await;
                cancel
            },
            call.release(reason),
        );
        let reply: Vec<String> = device::fields(&cancel, "Reason");
        assert_eq!(reply, reason.map(|_| ELSEWHERE.to_owned()).into_iter().collect::<Vec<_>>());
    }
    house.close().await;
}

#[tokio::test]
async fn a_caller_whose_own_exchange_found_somebody_is_told_apart() {
    let mut house = House::open(&["5001"]).await;
    for (field, how) in [
        ("Reason: Q.850 ;cause=16, SIP ;cause=200 ;text=\"x\"\r\n", Ending::CompletedElsewhere),
        ("Reason: SIP;cause=487\r\n", Ending::HungUp),
        ("", Ending::HungUp),
    ] {
        let mut phone = house.udp("5001").await;
        let text = call(&mut phone, "110").await;
        let mut incoming = house.arrival().await;
        let head = text.split("\r\n\r\n").next().unwrap().replace("INVITE", "CANCEL");
        let lines = head.lines().filter(|line| !line.starts_with("Content-"));
        let head: String = lines.map(|line| format!("{line}\r\n")).collect();
        phone.send(format!("{head}{field}Content-Length: 0\r\n\r\n").as_bytes()).await;
        match next(&mut incoming.call).await {
            Some(CallEvent::Ended { ending: reply, .. }) => assert_eq!(reply, how),
            other => panic!("{other:?}"),
        }
    }
    house.close().await;
}

/// RFC 3261 §20.43: 302 is the transport, 305 the format, 301 the address.
#[tokio::test]
async fn what_a_session_description_lacks_is_said_in_ascii() {
    let mut house = House::open(&["5001"]).await;
    for (error, warning, word) in [
        (SdpError::Encrypted, "302 ", "SRTP"),
        (SdpError::NoFormat, "305 ", "codec"),
        (SdpError::HostName, "301 ", "host name"),
    ] {
        let mut phone = house.udp("5001").await;
        call(&mut phone, "110").await;
        let incoming = house.arrival().await;
        incoming.call.refuse_media(error).await;
        let refused = phone.hear().await;
        assert!(refused.starts_with("SIP/2.0 488 "), "{refused}");
        let said = field(&refused, "Warning");
        assert!(said.starts_with(warning) && said.contains(word) && said.is_ascii(), "{said}");
    }
    house.close().await;
}

/// A telephone that has only other codecs is offered what the node can convert.
#[tokio::test]
async fn who_refuses_the_first_offer_is_made_a_second_one() {
    let house = House::open(&["5403"]).await;
    let mut phone = house.speaker("5403").await;
    let offer = page("5403").offer;
    let fallback_offer = Some(offer.replace("AVP 8", "AVP 0"));
    let mut call = house.sip.call(OutgoingCall { fallback_offer, ..page("5403") }).await.unwrap();
    let first = phone.expect("INVITE").await;
    assert!(first.ends_with(&offer));
    phone.answer(&first, "488 Not Acceptable Here", "spk", "").await;
    phone.expect("ACK").await;
    let second = phone.expect("INVITE").await;
    assert!(second.ends_with(&offer.replace("AVP 8", "AVP 0")), "{second}");
    assert_eq!(field(&second, "CSeq"), "2 INVITE");
    phone.answer(&second, "488 Not Acceptable Here", "spk", "").await;
    phone.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Refused { code: 488, .. })));
    house.close().await;
}

/// Telephones that lost their power answer no BYE; nobody talks to them any more.
#[tokio::test]
async fn calls_that_have_ended_keep_no_other_out() {
    let limits = SipLimits { calls: 1, ..SipLimits::default() };
    let house = House::with(&["5403"], limits, Vec::new()).await;
    let mut phone = house.speaker("5403").await;
    for _ in 0..3 {
        let mut call = house.sip.call(page("5403")).await.unwrap();
        let again = house.sip.call(page("5403")).await;
        assert!(matches!(again, Err(CallError::TooMany(1))), "{again:?}");
        // An emergency takes nobody's place, and finds one.
        let emergency = house.sip.call(OutgoingCall { emergency: true, ..page("5403") }).await;
        drop(emergency.unwrap());
        let invite = phone.expect("INVITE").await;
        phone.answer(&invite, "200 OK", "spk", "").await;
        loop {
            match next(&mut call).await {
                Some(CallEvent::Answered { .. }) => break,
                Some(CallEvent::Trying | CallEvent::Ringing { .. }) => {}
                other => panic!("{other:?}"),
            }
        }
        drop(call);
        phone.expect("BYE").await;
    }
}
