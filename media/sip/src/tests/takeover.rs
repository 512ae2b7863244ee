//! A node dies without a word, and another goes on with its calls at the same address.

use tokio::runtime::{Builder, Runtime};

use super::arriving::{HELD, call, cancel, cseq, talking, within};
use super::device::field;
use super::*;

/// Somebody is called and answers, somebody else calls; then the node is gone. What is
/// left of it goes through bytes, as to a partner.
struct Left {
    listen: SocketAddr,
    bindings: Vec<SavedBinding>,
    called: SavedSipCall,
    calling: SavedSipCall,
    speaker: Device,
    phone: Device,
    /// What each of the two calls began with, and our answer to the second.
    invites: [String; 2],
    ok: String,
}

fn carried(saved: &SavedSipCall) -> SavedSipCall {
    serde_json::from_slice(&serde_json::to_vec(saved).unwrap()).unwrap()
}

/// What a node runs on; without it, it is dead.
fn life() -> Runtime {
    Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap()
}

async fn ended(life: Runtime) {
    let crash = move || life.shutdown_timeout(WITHIN);
    tokio::task::spawn_blocking(crash).await.unwrap();
}

async fn a_node_that_dies() -> Left {
    let life = life();
    let mut house = life.spawn(House::open(&["5403", "5001"])).await.unwrap();
    let mut speaker = house.speaker("5403").await;
    let mut call = house.sip.call(page("5403")).await.unwrap();
    let invite = speaker.expect("INVITE").await;
    assert!(call.saved().await.is_none(), "nobody has answered yet");
    speaker.answer(&invite, "200 OK", "spk", "v=0\r\n").await;
    speaker.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Answered { .. })));
    let mut phone = house.udp("5001").await;
    let (other, text, ok) = talking(&mut house, &mut phone).await;
    let (called, calling) = (call.saved().await.unwrap(), other.saved().await.unwrap());
    let bindings = house.sip.bindings().borrow().as_ref().clone();
    ended(life).await;
    let (called, calling) = (carried(&called), carried(&calling));
    let (listen, invites) = (house.sip.local(), [invite, text]);
    Left { listen, bindings, called, calling, speaker, phone, invites, ok }
}

async fn heir(left: &mut Left) -> (House, SipCall, SipCall) {
    let bindings = std::mem::take(&mut left.bindings);
    let house = House::at(left.listen, &["5403", "5001"], SipLimits::default(), bindings).await;
    let called = house.sip.adopt(left.called.clone(), 3).await.unwrap();
    let calling = house.sip.adopt(left.calling.clone(), 3).await.unwrap();
    (house, called, calling)
}

#[tokio::test]
async fn both_sides_of_a_call_go_on_and_hang_up_as_if_nothing_had_been() {
    let mut left = a_node_that_dies().await;
    let (house, mut called, calling) = heir(&mut left).await;
    // A key, and an end, from who was called.
    let [invite, text] = &left.invites;
    let info = left.speaker.within(invite, "spk", "INFO", 7, "Signal=1");
    left.speaker.send(info.as_bytes()).await;
    assert!(left.speaker.hear().await.starts_with("SIP/2.0 200 "));
    assert!(matches!(next(&mut called).await, Some(CallEvent::Info { .. })));
    let bye = left.speaker.within(invite, "spk", "BYE", 8, "");
    left.speaker.send(bye.as_bytes()).await;
    assert!(left.speaker.hear().await.starts_with("SIP/2.0 200 "));
    assert!(matches!(next(&mut called).await, Some(CallEvent::Ended { .. })));

    // Ours to who called: above all that the node before may have sent.
    let (phone, ok) = (&mut left.phone, &left.ok);
    let ((), bye) = tokio::join!(calling.hang_up(), async {
        let bye = phone.expect("BYE").await;
        phone.answer(&bye, "200 OK", "", "").await;
        bye
    });
    assert_eq!(field(&bye, "CSeq"), "300001 BYE");
    assert_eq!(field(&bye, "Call-ID"), field(text, "Call-ID"));
    assert_eq!((field(&bye, "From"), field(&bye, "To")), (field(ok, "To"), field(text, "From")));
    house.close().await;
}

#[tokio::test]
async fn a_call_that_moved_can_be_held_and_changed() {
    let mut left = a_node_that_dies().await;
    let (house, called, mut calling) = heir(&mut left).await;
    let (phone, [_, text], ok) = (&mut left.phone, &left.invites, &left.ok);
    let hold = within(phone, text, ok, "INVITE", cseq(text) + 1, HELD);
    phone.send(hold.as_bytes()).await;
    assert_eq!(next(&mut calling).await, Some(CallEvent::Reinvite { sdp: HELD.into() }));
    calling.accept_reinvite("v=0\r\n".into()).await;
    let agreed = loop {
        let answer = phone.hear().await;
        if !answer.starts_with("SIP/2.0 100 ") {
            break answer;
        }
    };
    assert!(agreed.starts_with("SIP/2.0 200 "), "{agreed}");
    let ack = within(phone, text, ok, "ACK", cseq(text) + 1, "");
    phone.send(ack.as_bytes()).await;

    called.reinvite(HELD.into()).await;
    let asked = left.speaker.expect("INVITE").await;
    assert_eq!(field(&asked, "CSeq"), "300002 INVITE");
    left.speaker.answer(&asked, "200 OK", "", "v=0\r\n").await;
    left.speaker.expect("ACK").await;
    drop((called, calling));
    let bye = left.speaker.expect("BYE").await;
    left.speaker.answer(&bye, "200 OK", "", "").await;
    let bye = left.phone.expect("BYE").await;
    left.phone.answer(&bye, "200 OK", "", "").await;
    house.close().await;
}

/// One device rings and a telephone waits to be answered when the node dies. Nobody is rung
/// anew: the answer to the old INVITE counts, and so does the old one's CANCEL.
#[tokio::test]
async fn a_call_that_rings_is_answered_or_given_up_in_other_hands() {
    let life = life();
    let mut house = life.spawn(House::open(&["5403", "5001"])).await.unwrap();
    let mut speaker = house.speaker("5403").await;
    let mut rings = house.sip.call(page("5403")).await.unwrap();
    let invite = speaker.expect("INVITE").await;
    speaker.answer(&invite, "180 Ringing", "spk", "").await;
    assert!(matches!(next(&mut rings).await, Some(CallEvent::Ringing { code: 180, .. })));
    let mut phone = house.udp("5001").await;
    let text = call(&mut phone, "110").await;
    let waits = house.arrival().await.call;
    waits.ring(180, None).await;
    let rung = phone.hear().await;
    assert!(rings.saved().await.is_none() && waits.saved().await.is_none(), "nobody has answered");
    let rings = carried(&rings.saved_early().await.unwrap());
    let waits = carried(&waits.saved_early().await.unwrap());
    let listen = house.sip.local();
    ended(life).await;

    let house = House::at(listen, &["5403", "5001"], SipLimits::default(), Vec::new()).await;
    let mut rings = house.sip.adopt(rings, 2).await.unwrap();
    let mut waits = house.sip.adopt(waits, 2).await.unwrap();
    speaker.answer(&invite, "200 OK", "spk", "v=0\r\n").await;
    let ack = speaker.hear().await;
    assert!(ack.starts_with("ACK "), "{ack}");
    assert!(matches!(next(&mut rings).await, Some(CallEvent::Answered { .. })));
    phone.hear_again(&rung).await;
    phone.send(cancel(&text).as_bytes()).await;
    let both = [phone.hear().await, phone.hear().await];
    for code in ["200", "487"] {
        let answer = both.iter().find(|text| text.starts_with(&format!("SIP/2.0 {code} ")));
        assert_eq!(field(answer.unwrap(), "To"), field(&rung, "To"));
    }
    assert!(matches!(next(&mut waits).await, Some(CallEvent::Ended { .. })));
    house.stop.cancel();
    let bye = speaker.expect("BYE").await;
    speaker.answer(&bye, "200 OK", "", "").await;
    house.close().await;
}

/// The node dies between a telephone's answer to a change and the ACK. The telephone repeats its
/// answer, and refuses every other change until it is acknowledged.
#[tokio::test]
async fn an_answer_to_a_change_of_the_life_before_is_acknowledged() {
    let life = life();
    let mut house = life.spawn(House::open(&["5001"])).await.unwrap();
    let mut phone = house.udp("5001").await;
    let (call, ..) = talking(&mut house, &mut phone).await;
    let saved = carried(&call.saved().await.unwrap());
    call.reinvite(HELD.into()).await;
    let asked = phone.expect("INVITE").await;
    let listen = house.sip.local();
    ended(life).await;

    let house = House::at(listen, &["5001"], SipLimits::default(), Vec::new()).await;
    let call = house.sip.adopt(saved, 3).await.unwrap();
    phone.answer(&asked, "200 OK", "", "v=0\r\n").await;
    let ack = phone.expect("ACK").await;
    assert_eq!(cseq(&ack), cseq(&asked));
    assert_eq!(
        (field(&ack, "From"), field(&ack, "To")),
        (field(&asked, "From"), field(&asked, "To"))
    );
    drop(call);
    let bye = phone.expect("BYE").await;
    phone.answer(&bye, "200 OK", "", "").await;
    house.close().await;
}
