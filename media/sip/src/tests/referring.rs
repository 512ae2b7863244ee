//! Telephones that send whom they talk to on (RFC 3515).

use super::arriving::{cseq, talking, within};
use super::device::{Device, field, fields};
use super::*;

/// Sends a REFER within a call, to this URI.
async fn refer(phone: &mut Device, invite: &str, ok: &str, nth: u32, to: &str) -> String {
    let text = within(phone, invite, ok, "REFER", cseq(invite) + nth, "");
    let text = text.replace("Content-Type: application/sdp", &format!("Refer-To: <{to}>"));
    phone.send(text.as_bytes()).await;
    phone.hear().await
}

#[tokio::test]
async fn whoever_sends_somebody_on_is_told_how_it_goes() {
    let mut house = House::open(&["5101"]).await;
    let mut phone = house.udp("5101").await;
    let (mut call, invite, ok) = talking(&mut house, &mut phone).await;
    let to = "sip:5102@127.0.0.1;user=phone";
    let answer = refer(&mut phone, &invite, &ok, 1, to).await;
    assert!(answer.starts_with("SIP/2.0 202 "), "{answer}");
    assert_eq!(next(&mut call).await, Some(CallEvent::Refer { to: "5102".into(), replaces: None }));
    // One at a time.
    let answer = refer(&mut phone, &invite, &ok, 2, to).await;
    assert!(answer.starts_with("SIP/2.0 491 "), "{answer}");
    for (code, state, words) in
        [(180, "active", "SIP/2.0 180 Ringing"), (486, "terminated", "SIP/2.0 486 Busy Here")]
    {
        call.tell_referrer(code).await;
        let told = phone.expect("NOTIFY").await;
        assert_eq!(field(&told, "Event"), "refer");
        assert!(field(&told, "Subscription-State").starts_with(state), "{told}");
        assert!(told.ends_with(&format!("{words}\r\n")), "{told}");
        assert_eq!(fields(&told, "Contact").len(), 1, "{told}");
        phone.answer(&told, "200 OK", "", "").await;
    }
    // The next one has a name of its own.
    let answer = refer(&mut phone, &invite, &ok, 3, to).await;
    assert!(answer.starts_with("SIP/2.0 202 "), "{answer}");
    next(&mut call).await;
    call.tell_referrer(200).await;
    let told = phone.expect("NOTIFY").await;
    assert_eq!(field(&told, "Event"), format!("refer;id={}", cseq(&invite) + 3));
    house.close().await;
}

#[tokio::test]
async fn another_call_of_the_same_telephone_is_found_by_its_names() {
    let mut house = House::open(&["5101"]).await;
    let mut phone = house.udp("5101").await;
    let (mut call, invite, ok) = talking(&mut house, &mut phone).await;
    phone.call_id += "-second";
    let (other, other_invite, other_ok) = talking(&mut house, &mut phone).await;
    let tag = |header: &str| header.split("tag=").nth(1).unwrap().to_owned();
    let replaces = format!(
        "{}%3Bto-tag%3D{}%3Bfrom-tag%3D{}",
        field(&other_invite, "Call-ID"),
        tag(&field(&other_ok, "To")),
        tag(&field(&other_invite, "From"))
    );
    for (replaces, leg) in
        [(replaces, Some(other.id())), ("nobody%3Bto-tag%3D1%3Bfrom-tag%3D2".into(), None)]
    {
        let to = format!("sip:5102@weir?Require=replaces&Replaces={replaces}");
        let nth = if leg.is_some() { 1 } else { 2 };
        let answer = refer(&mut phone, &invite, &ok, nth, &to).await;
        assert!(answer.starts_with("SIP/2.0 202 "), "{answer}");
        let Some(CallEvent::Refer { to, replaces: Some(one) }) = next(&mut call).await else {
            panic!("it names no other call");
        };
        assert_eq!((to.as_str(), one.leg), ("5102", leg));
        call.tell_referrer(481).await;
        let told = phone.expect("NOTIFY").await;
        phone.answer(&told, "200 OK", "", "").await;
    }
    house.close().await;
}

#[tokio::test]
async fn a_forwarded_telephone_names_the_number() {
    let house = House::open(&["5101"]).await;
    let mut phone = house.speaker("5101").await;
    let mut call = house.sip.call(page("5101")).await.unwrap();
    let invite = phone.expect("INVITE").await;
    phone.number = "13812345678".into();
    phone.answer(&invite, "302 Moved Temporarily", "far", "").await;
    let to = "13812345678".to_owned();
    assert_eq!(next(&mut call).await, Some(CallEvent::Redirected { to }));
    assert_eq!(next(&mut call).await, None);
    house.close().await;
}
