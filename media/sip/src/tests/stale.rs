//! A node that died in the middle of a page comes back and ends what it began.

use super::device::field;
use super::*;

/// Answers a call in a life that ends without a word.
async fn a_life_that_ends_badly(
    over_tcp: bool,
) -> (DialogNote, Vec<SavedBinding>, SocketAddr, Device) {
    let life = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
    let life = life.unwrap();
    let house = life.spawn(House::open(&["5403"])).await.unwrap();
    let mut speaker = if over_tcp { house.tcp("5403").await } else { house.udp("5403").await };
    speaker.register_well().await;
    house.until_registered("5403").await;
    let mut call = house.sip.call(page("5403")).await.unwrap();
    let invite = speaker.expect("INVITE").await;
    speaker.answer(&invite, "200 OK", "spk", "v=0\r\n").await;
    speaker.expect("ACK").await;
    let Some(CallEvent::Answered { dialog, .. }) = next(&mut call).await else {
        panic!("not answered")
    };
    let saved = house.sip.bindings().borrow().as_ref().clone();
    let crash = move || life.shutdown_timeout(WITHIN);
    tokio::task::spawn_blocking(crash).await.unwrap();
    (*dialog, saved, house.sip.local(), speaker)
}

#[tokio::test]
async fn a_restarted_node_ends_the_call_it_left_behind() {
    let (note, saved, listen, mut speaker) = a_life_that_ends_badly(false).await;
    let written = serde_json::to_string(&note).unwrap();
    let note: DialogNote = serde_json::from_str(&written).unwrap();
    let house = House::at(listen, &["5403"], SipLimits::default(), saved).await;
    let (ended, ()) = tokio::join!(house.sip.end_stale(&note), async {
        let bye = speaker.expect("BYE").await;
        assert_eq!(field(&bye, "CSeq"), "100001 BYE");
        assert_eq!(field(&bye, "Call-ID"), note.call_id);
        assert!(field(&bye, "To").ends_with(";tag=spk"), "{bye}");
        speaker.answer(&bye, "200 OK", "", "").await;
    });
    assert_eq!(ended, StaleDialogOutcome::Ended);
    // Asked again, the speaker knows nothing of it.
    let (ended, ()) = tokio::join!(house.sip.end_stale(&note), async {
        let bye = speaker.expect("BYE").await;
        speaker.answer(&bye, "481 Call/Transaction Does Not Exist", "", "").await;
    });
    assert_eq!(ended, StaleDialogOutcome::AlreadyOver);
    let ((ended, after), ()) = tokio::join!(
        async {
            let began = tokio::time::Instant::now();
            (house.sip.end_stale(&note).await, began.elapsed())
        },
        async {
            speaker.expect("BYE").await;
            later(Duration::from_secs(2)).await;
        }
    );
    assert_eq!(ended, StaleDialogOutcome::Timeout);
    timing::at_most("until silence is told", after, Duration::from_millis(2_500));
    house.close().await;
}

#[tokio::test]
async fn over_tcp_it_is_ended_once_the_device_is_back() {
    let (note, saved, listen, speaker) = a_life_that_ends_badly(true).await;
    drop(speaker);
    let house = House::at(listen, &["5403"], SipLimits::default(), saved).await;
    assert_eq!(house.sip.end_stale(&note).await, StaleDialogOutcome::Unreachable);
    let mut back = house.tcp("5403").await;
    back.register_well().await;
    house.until_registered("5403").await;
    let (ended, ()) = tokio::join!(house.sip.end_stale(&note), async {
        let bye = back.expect("BYE").await;
        back.answer(&bye, "200 OK", "", "").await;
    });
    assert_eq!(ended, StaleDialogOutcome::Ended);
    house.close().await;
}

/// It rang on when its node died; whoever picks up is not left with silence.
#[tokio::test]
async fn who_answers_a_call_that_died_with_its_node_is_hung_up_on() {
    let house = House::open(&["5403", "5404"]).await;
    is_hung_up_on(&house, house.udp("5403").await).await;
    is_hung_up_on(&house, house.tcp("5404").await).await;
    house.close().await;
}

async fn is_hung_up_on(house: &House, mut phone: Device) {
    phone.register_well().await;
    let number = phone.number.clone();
    house.until_registered(&number).await;
    let invite = format!(
        "INVITE sip:{number}@{} SIP/2.0\r\nVia: SIP/2.0/UDP {};branch=z9hG4bKold\r\n\
         From: <sip:5001@weir>;tag=old\r\nTo: <sip:{number}@weir>\r\nCall-ID: old{number}\r\n\
         CSeq: 1 INVITE\r\n\r\n",
        phone.local,
        house.sip.local()
    );
    // As a telephone says it until it hears of an ACK.
    let ack = loop {
        phone.answer(&invite, "200 OK", "spk", "").await;
        if let Some(ack) = phone.heard(Duration::from_millis(50)).await {
            break String::from_utf8(ack).unwrap();
        }
        later(Duration::from_secs(1)).await;
    };
    assert!(ack.starts_with("ACK ") && field(&ack, "CSeq") == "1 ACK", "{ack}");
    let bye = phone.expect("BYE").await;
    assert_eq!(field(&bye, "To"), format!("<sip:{number}@weir>;tag=spk"));
    phone.answer(&bye, "200 OK", "", "").await;
}
