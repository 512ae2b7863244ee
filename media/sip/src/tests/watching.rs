//! Busy lamps: a telephone that watches another one (RFC 6665, 4235).

use weir_media_rules::sip::lamp::{LampState, MessageCount};

use super::device::{Device, Hash, field};
use super::*;

/// A SUBSCRIBE to a telephone, with the right password.
fn subscribe(phone: &mut Device, nonce: &str, nc: u32, (to, event): (&str, &str)) -> String {
    let auth = phone.authorization("SUBSCRIBE", Hash::Md5, nonce, &format!("{nc:08x}"));
    let (contact, event) = (phone.contact(), format!("Event: {event}"));
    let text = phone.request("SUBSCRIBE", &[&contact, &event, &auth, "Expires: 3600"]);
    text.replace("SUBSCRIBE sip:weir ", &format!("SUBSCRIBE sip:{to}@weir "))
}

/// What the lamp is told next.
async fn told(phone: &mut Device) -> String {
    let notify = phone.expect("NOTIFY").await;
    phone.answer(&notify, "200 OK", "", "").await;
    notify
}

fn lamps(number: &str, state: LampState) -> BTreeMap<String, LampState> {
    BTreeMap::from([(number.to_owned(), state)])
}

#[tokio::test]
async fn a_lamp_shows_how_another_telephone_stands() {
    let house = House::open(&["5101", "5102"]).await;
    let mut phone = house.speaker("5101").await;
    let nonce = phone.challenge("SUBSCRIBE", Hash::Md5).await;
    let first = subscribe(&mut phone, &nonce, 1, ("5102", "dialog"));
    phone.send(first.as_bytes()).await;
    let ok = phone.expect("SIP/2.0").await;
    assert!(ok.starts_with("SIP/2.0 200"), "{ok}");
    assert_eq!(field(&ok, "Expires"), "600", "a node that forgets it must be found out soon");
    let notify = told(&mut phone).await;
    assert!(notify.contains("<state>terminated</state>"), "{notify}");
    assert!(field(&notify, "Subscription-State").starts_with("active"), "{notify}");
    assert_eq!(field(&notify, "From"), field(&ok, "To"));

    house.sip.set_lamps(lamps("5102", LampState::Ringing)).await;
    let notify = phone.expect("NOTIFY").await;
    assert!(notify.contains("<state>early</state>"), "{notify}");
    // Until that was heard it is told nothing more, and then only the newest.
    house.sip.set_lamps(BTreeMap::new()).await;
    house.sip.set_lamps(lamps("5102", LampState::Busy)).await;
    phone.answer(&notify, "200 OK", "", "").await;
    assert!(told(&mut phone).await.contains("<state>confirmed</state>"));

    let auth = phone.authorization("SUBSCRIBE", Hash::Md5, &nonce, "00000002");
    let ends = phone.request("SUBSCRIBE", &[&phone.contact(), &auth, "Expires: 0"]);
    let ends = ends
        .replace(
            &format!("From: {}", field(&ends, "From")),
            &format!("From: {}", field(&first, "From")),
        )
        .replace(&format!("To: {}", field(&ends, "To")), &format!("To: {}", field(&ok, "To")));
    phone.send(ends.as_bytes()).await;
    assert!(phone.expect("SIP/2.0").await.starts_with("SIP/2.0 200"));
    let last = told(&mut phone).await;
    assert!(field(&last, "Subscription-State").starts_with("terminated"), "{last}");
    house.until("over", || house.sip.counters().lamp_watches_now == 0).await;
    phone.send(ends.replace("CSeq: ", "CSeq: 9").as_bytes()).await;
    let gone = phone.expect("SIP/2.0").await;
    assert!(gone.starts_with("SIP/2.0 401") || gone.starts_with("SIP/2.0 481"), "{gone}");
    house.close().await;
}

/// It asks for its own mailbox, whatever it calls that.
#[tokio::test]
async fn a_message_lamp_shows_that_messages_wait() {
    let house = House::open(&["5101", "5102"]).await;
    let mut phone = house.speaker("5101").await;
    let nonce = phone.challenge("SUBSCRIBE", Hash::Md5).await;
    let text = subscribe(&mut phone, &nonce, 1, ("*12", "message-summary"));
    phone.send(text.as_bytes()).await;
    assert!(phone.expect("SIP/2.0").await.starts_with("SIP/2.0 200"));
    assert!(told(&mut phone).await.contains("Messages-Waiting: no"));
    let count = |new| MessageCount { new, old: 1 };
    let mailboxes = [("5101".to_owned(), count(2)), ("5102".to_owned(), count(7))];
    house.sip.set_message_counts(mailboxes.into()).await;
    let notify = told(&mut phone).await;
    assert!(notify.contains("Voice-Message: 2/1 (0/0)"), "{notify}");
    assert_eq!(field(&notify, "Event"), "message-summary");
    house.close().await;
}

#[tokio::test]
async fn lamps_are_right_after_a_restart_without_a_new_subscription() {
    let lamps_and_words =
        [("message-summary", "Messages-Waiting: yes"), ("dialog", "<state>confirmed</state>")];
    for (event, words) in lamps_and_words {
        let first = House::open(&["5101", "5102"]).await;
        let mut phone = first.speaker("5101").await;
        let nonce = phone.challenge("SUBSCRIBE", Hash::Md5).await;
        let text = subscribe(&mut phone, &nonce, 1, ("5102", event));
        phone.send(text.as_bytes()).await;
        assert!(phone.expect("SIP/2.0").await.starts_with("SIP/2.0 200"));
        let before = told(&mut phone).await;
        first.until("saved", || first.sip.bindings().borrow()[0].watches.len() == 1).await;
        let written = serde_json::to_string(first.sip.bindings().borrow().as_ref()).unwrap();
        let listen = first.sip.local();
        first.close().await;

        let saved = serde_json::from_str(&written).unwrap();
        let house = House::at(listen, &["5101", "5102"], SipLimits::default(), saved).await;
        let mailboxes = [("5101".to_owned(), MessageCount { new: 1, old: 0 })];
        house.sip.set_message_counts(mailboxes.into()).await;
        house.sip.set_lamps(lamps("5102", LampState::Busy)).await;
        let after = told(&mut phone).await;
        assert!(after.contains(words), "{after}");
        for name in ["Call-ID", "From", "To", "Event"] {
            assert_eq!(field(&after, name), field(&before, name));
        }
        let cseq = |text: &str| field(text, "CSeq").replace(" NOTIFY", "").parse::<u32>().unwrap();
        assert!(cseq(&after) > cseq(&before), "{after}");
        house.close().await;
    }
}

#[tokio::test]
async fn nobody_watches_without_a_password_or_whom_this_site_does_not_know() {
    let house = House::open(&["5101", "5102"]).await;
    let mut phone = house.speaker("5101").await;
    let nonce = phone.challenge("SUBSCRIBE", Hash::Md5).await;
    for (nc, asked, code) in [
        (1, ("6101", "dialog"), "404"),
        (2, ("5102", "conference"), "489"),
        (3, ("5102", "presence"), "200"),
        (4, ("*75102", "dialog"), "200"),
    ] {
        let text = subscribe(&mut phone, &nonce, nc, asked);
        phone.send(text.as_bytes()).await;
        let answer = phone.expect("SIP/2.0").await;
        assert!(answer.starts_with(&format!("SIP/2.0 {code}")), "{asked:?}: {answer}");
    }
    house.close().await;
}

#[tokio::test]
async fn a_telephone_that_restarts_again_and_again_keeps_its_lamps() {
    let house = House::open(&["5101", "5102"]).await;
    let mut phone = house.speaker("5101").await;
    let nonce = phone.challenge("SUBSCRIBE", Hash::Md5).await;
    for count in 1..=130 {
        let text = subscribe(&mut phone, &nonce, count, ("5102", "dialog"));
        phone.send(text.as_bytes()).await;
        let answer = phone.expect("SIP/2.0").await;
        assert!(answer.starts_with("SIP/2.0 200"), "{count}: {answer}");
        told(&mut phone).await;
        later(Duration::from_millis(100)).await;
    }
    house.close().await;
}
