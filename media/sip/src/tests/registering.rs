//! Registering: who gets in, who does not, and what strangers learn.

use super::device::{Hash, field, fields};
use super::*;

#[tokio::test]
async fn a_phone_registers_over_udp_and_tcp_with_either_hash_and_signs_off() {
    let house = House::open(&["5001", "5002"]).await;
    for hash in [Hash::Sha256, Hash::Md5] {
        for over_tcp in [false, true] {
            let mut phone =
                if over_tcp { house.tcp("5001").await } else { house.udp("5001").await };
            let nonce = phone.challenge("REGISTER", hash).await;
            let answer = phone.register(hash, &nonce, "00000001", 120).await;
            assert!(answer.starts_with("SIP/2.0 200"), "{answer}");
            let contact = phone.contact().replace("Contact: ", "");
            assert!(fields(&answer, "Contact")[0].starts_with(&contact), "{answer}");
            house.until_registered("5001").await;
            let saved = house.sip.bindings().borrow()[0].clone();
            assert_eq!((saved.number.as_str(), saved.address), ("5001", phone.local));
            let gone = phone.register(hash, &nonce, "00000002", 0).await;
            assert!(gone.starts_with("SIP/2.0 200") && fields(&gone, "Contact").is_empty());
            house.until("gone", || !house.sip.is_registered("5001")).await;
        }
    }
    assert!(!house.sip.is_registered("5002"));
    house.close().await;
}

#[tokio::test]
async fn the_tenth_refresh_under_one_nonce_is_taken_as_hexadecimal() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.udp("5001").await;
    let nonce = phone.challenge("REGISTER", Hash::Sha256).await;
    for nc in ["00000001", "00000009", "0000000a", "0000000B", "00000010"] {
        let answer = phone.register(Hash::Sha256, &nonce, nc, 120).await;
        assert!(answer.starts_with("SIP/2.0 200"), "{nc}: {answer}");
    }
    house.close().await;
}

#[tokio::test]
async fn a_recorded_registration_cannot_be_played_again() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.udp("5001").await;
    let nonce = phone.challenge("REGISTER", Hash::Md5).await;
    assert!(phone.register(Hash::Md5, &nonce, "00000001", 120).await.contains(" 200 "));
    // Someone else's packet with the same credentials.
    let mut thief = house.udp("5001").await;
    let answer = thief.register(Hash::Md5, &nonce, "00000001", 120).await;
    // A telephone that does not count would answer this; a thief has no password to do so.
    assert!(answer.starts_with("SIP/2.0 401 ") && answer.contains("stale=true"), "{answer}");
    assert_eq!(house.sip.counters().refused_replayed, 1);
    house.close().await;
}

#[tokio::test]
async fn a_phone_that_starts_anew_at_once_is_told_when_it_is_let_in() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.udp("5001").await;
    let nonce = phone.challenge("REGISTER", Hash::Md5).await;
    assert!(phone.register(Hash::Md5, &nonce, "00000001", 120).await.contains(" 200 "));
    // The same Call-ID, counted from one again.
    phone.cseq = 0;
    let late = phone.register(Hash::Md5, &nonce, "00000002", 120).await;
    assert!(late.starts_with("SIP/2.0 500 "), "{late}");
    assert_eq!(field(&late, "Retry-After"), "32");
    house.close().await;
}

#[tokio::test]
async fn the_same_packet_again_gets_the_same_answer_and_does_nothing() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.udp("5001").await;
    let nonce = phone.challenge("REGISTER", Hash::Md5).await;
    let (contact, auth) =
        (phone.contact(), phone.authorization("REGISTER", Hash::Md5, &nonce, "00000001"));
    let packet = phone.request("REGISTER", &[&contact, &auth]);
    phone.send(packet.as_bytes()).await;
    let first = phone.hear().await;
    phone.send(packet.as_bytes()).await;
    phone.hear_again(&first).await;
    assert!(first.starts_with("SIP/2.0 200"));
    assert_eq!(house.sip.counters().retransmissions, 1);
    house.close().await;
}

#[tokio::test]
async fn a_stranger_cannot_tell_an_unknown_number_from_a_wrong_password() {
    let house = House::open(&["5001"]).await;
    let mut said = Vec::new();
    for number in ["5001", "9999"] {
        let mut phone = house.udp(number).await;
        phone.password = "guess".into();
        let nonce = phone.challenge("REGISTER", Hash::Sha256).await;
        let answer = phone.register(Hash::Sha256, &nonce, "00000001", 120).await;
        let names = answer.lines().filter_map(|line| line.split(':').next()).map(str::to_owned);
        said.push((answer.lines().next().unwrap().to_owned(), names.skip(1).collect::<Vec<_>>()));
    }
    assert_eq!(said[0], said[1]);
    assert_eq!(said[0].0, "SIP/2.0 403 Forbidden");
    assert_eq!(house.sip.counters().refused_credentials, 2);
    house.close().await;
}

#[tokio::test]
async fn whoever_guesses_is_told_to_wait_and_a_phone_at_home_is_not_thrown_off() {
    let limits =
        SipLimits { auth_failures: 3, auth_failure_interval_s: 3_600, ..SipLimits::default() };
    let house = House::with(&["5001", "5002"], limits, Vec::new()).await;
    let mut phone = house.speaker("5001").await;
    let mut thief = house.udp("5002").await;
    thief.password = "guess".into();
    for guess in 0..5 {
        let nonce = thief.challenge("REGISTER", Hash::Md5).await;
        let answer = thief.register(Hash::Md5, &nonce, "00000001", 120).await;
        let expected = if guess < 3 { "SIP/2.0 403" } else { "SIP/2.0 503" };
        assert!(answer.starts_with(expected), "{guess}: {answer}");
    }
    // Now even the right password of a number that is not here has to wait …
    thief.password = "secret-5002".into();
    let nonce = thief.challenge("REGISTER", Hash::Md5).await;
    let answer = thief.register(Hash::Md5, &nonce, "00000001", 120).await;
    assert!(answer.starts_with("SIP/2.0 503"), "{answer}");
    assert_eq!(field(&answer, "Retry-After"), "3600");
    // … while the phone beside it refreshes as before.
    phone.register_well().await;
    assert_eq!(house.sip.counters().refused_guessing, 3);
    house.close().await;
}

#[tokio::test]
async fn who_registers_for_someone_else_is_refused_and_who_asks_for_seconds_gets_a_minute() {
    let house = House::open(&["5001"]).await;
    let mut phone = house.udp("5001").await;
    let nonce = phone.challenge("REGISTER", Hash::Md5).await;
    // As sipsak does.
    let brief = phone.register(Hash::Md5, &nonce, "00000001", 15).await;
    assert!(brief.starts_with("SIP/2.0 200"), "{brief}");
    assert!(field(&brief, "Contact").ends_with(";expires=60"), "{brief}");
    let (contact, auth) =
        (phone.contact(), phone.authorization("REGISTER", Hash::Md5, &nonce, "00000002"));
    let other = phone.request("REGISTER", &[&contact, &auth]);
    let other = other.replace("To: <sip:5001@weir>", "To: <sip:5002@weir>");
    phone.send(other.as_bytes()).await;
    let answer = phone.hear().await;
    assert!(answer.starts_with("SIP/2.0 403"), "{answer}");
    house.close().await;
}

#[tokio::test]
async fn registrations_survive_a_restart_udp_to_be_called_tcp_to_be_seen() {
    let first = House::open(&["5001", "5002"]).await;
    let mut udp = first.speaker("5001").await;
    let mut tcp = first.tcp("5002").await;
    tcp.register_well().await;
    first.until_registered("5002").await;
    let saved = first.sip.bindings().borrow().as_ref().clone();
    let listen = first.sip.local();
    first.close().await;
    let written = serde_json::to_string(&saved).unwrap();

    let mut saved: Vec<SavedBinding> = serde_json::from_str(&written).unwrap();
    assert_eq!(saved.len(), 2);
    // The host's clock was a day slow when this was written, and has been set right.
    for one in &mut saved {
        one.refreshed_unix_ms -= 86_400_000;
        one.expires_unix_ms -= 86_400_000;
        one.said_unix_ms = Some(one.refreshed_unix_ms);
    }
    let house = House::at(listen, &["5001", "5002"], SipLimits::default(), saved).await;
    assert!(house.sip.is_registered("5001") && !house.sip.is_registered("5002"));
    assert_eq!(house.sip.bindings().borrow().len(), 2);
    // Its Contact takes no connection.
    let mut lost = house.sip.call(page("5002")).await.unwrap();
    assert!(matches!(next(&mut lost).await, Some(CallEvent::Ended { .. })));
    let mut call = house.sip.call(page("5001")).await.unwrap();
    let invite = udp.expect("INVITE").await;
    udp.answer(&invite, "486 Busy Here", "s1", "").await;
    udp.expect("ACK").await;
    assert!(matches!(next(&mut call).await, Some(CallEvent::Refused { code: 486, .. })));
    // The device comes back over a new connection.
    let mut back = house.tcp("5002").await;
    back.register_well().await;
    house.until_registered("5002").await;
    house.close().await;
}

#[tokio::test]
async fn registrations_wait_for_the_directory_of_a_node_that_has_joined_again() {
    let first = House::open(&["5001", "5002"]).await;
    let _one = first.speaker("5001").await;
    let _two = first.speaker("5002").await;
    let saved = first.sip.bindings().borrow().as_ref().clone();
    first.close().await;

    let house = House::with(&[], SipLimits::default(), saved).await;
    house.accounts.send_replace(accounts(&["5001"]));
    house.until_registered("5001").await;
    assert!(!house.sip.is_registered("5002"));
    house.accounts.send_replace(accounts(&["5001", "5002"]));
    house.until_registered("5002").await;
    house.close().await;
}

#[tokio::test]
async fn a_number_struck_off_the_directory_is_gone_at_once() {
    let house = House::open(&["5001", "5002"]).await;
    let _one = house.speaker("5001").await;
    let _two = house.speaker("5002").await;
    house.accounts.send_replace(accounts(&["5002"]));
    house.until("struck off", || !house.sip.is_registered("5001")).await;
    assert!(house.sip.is_registered("5002"));
    house.close().await;
}

#[tokio::test]
async fn one_source_cannot_take_all_connections_and_a_silent_one_costs_no_service() {
    let limits = SipLimits { connections_per_source: 2, ..SipLimits::default() };
    let house = House::with(&["5001"], limits, Vec::new()).await;
    let mut first = house.tcp("5001").await;
    first.register_well().await;
    let _silent = house.tcp("5001").await;
    let mut third = house.tcp("5001").await;
    assert_eq!(third.heard(WITHIN).await, None);
    house.until("refused", || house.sip.counters().tcp_refused == 1).await;
    house.still_serves().await;
    house.close().await;
}

#[tokio::test]
async fn a_flood_from_one_source_is_dropped_unread() {
    let limits = SipLimits { messages_per_s: 1, messages_burst: 20, ..SipLimits::default() };
    let house = House::with(&["5001"], limits, Vec::new()).await;
    let mut flood = house.udp("5001").await;
    let began = tokio::time::Instant::now();
    for _ in 0..100 {
        let request = flood.request("OPTIONS", &[]);
        flood.send(request.as_bytes()).await;
    }
    let counted = || {
        let counters = house.sip.counters();
        (counters.requests_options, counters.dropped_rate)
    };
    house.until("read or dropped", || counted().0 + counted().1 == 100).await;
    let read_max = 21 + began.elapsed().as_secs();
    assert!(counted().0 <= read_max, "{} read, {read_max} allowed", counted().0);
    house.close().await;
}

#[tokio::test]
async fn whoever_holds_most_places_makes_room_for_a_telephone() {
    let limits = SipLimits { connections: 4, connections_per_source: 3, ..SipLimits::default() };
    let house = House::with(&["5001", "5002"], limits, Vec::new()).await;
    let mut first = house.tcp("5001").await;
    first.register_well().await;
    let mut idle = Vec::new();
    for _ in 0..3 {
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind("127.0.0.2:0".parse().unwrap()).unwrap();
        idle.push(socket.connect(house.sip.local()).await.unwrap());
    }
    house.until("all places taken", || house.sip.counters().tcp_accepted == 4).await;
    let mut second = house.tcp("5002").await;
    second.register_well().await;
    let mut end = [0; 1];
    let read = tokio::io::AsyncReadExt::read(&mut idle[0], &mut end);
    let read = tokio::time::timeout(WITHIN, read).await;
    assert!(matches!(read, Ok(Ok(0) | Err(_))), "the oldest of them makes room");
    // Who has registered keeps its place.
    first.register_well().await;
    assert_eq!(house.sip.counters().tcp_refused, 0);
    house.close().await;
}
