//! The sessions of a meeting's seats, over real sockets: slots that are watched, layers that are
//! sent.

use str0m::format::Codec;
use str0m::media::{Direction, Rid, Simulcast, SimulcastLayer};
use str0m::rtp::RtpWrite;

use super::browser::Got;
use super::*;

fn seat(bench: &Bench) -> (Browser, SlotSession) {
    let mut browser = Browser::new();
    let offer = browser.offer_lines(9, Direction::RecvOnly, None);
    let (slots, answer) = bench.runtime.block_on(bench.viewers.open_slots(offer)).unwrap();
    browser.accept_sdp(&answer);
    browser.until("it is connected", |browser| browser.connected);
    (browser, slots)
}

/// The frames of a slot up to the first packet that is missing, each as its packets.
fn frames(browser: &mut Browser, slot: usize) -> Vec<Vec<Got>> {
    let mid = browser.mids[slot];
    let ssrc = browser.rtc.direct_api().stream_rx_by_mid(mid, None).unwrap().ssrc();
    let mut got: Vec<Got> = browser.got.iter().filter(|got| got.ssrc == ssrc).cloned().collect();
    got.sort_by_key(|got| got.seq);
    let unbroken = got.chunk_by(|one, next| one.seq + 1 == next.seq).next().unwrap_or_default();
    let frames = unbroken.split_inclusive(|got| got.marker);
    frames.filter(|frame| frame.last().unwrap().marker).map(<[Got]>::to_vec).collect()
}

/// RFC 7741 §4.2, from the receiver's side.
fn vp8_bytes(frame: &[Got]) -> Vec<u8> {
    assert!(frame[0].payload[0] == 0x10 && frame[1..].iter().all(|got| got.payload[0] == 0));
    frame.iter().flat_map(|got| got.payload[1..].to_vec()).collect()
}

fn see(browser: &mut Browser, slot: usize, count: usize) -> Vec<Vec<Got>> {
    browser.until("the frames came", |browser| frames(browser, slot).len() >= count);
    frames(browser, slot)
}

#[test]
fn each_of_nine_slots_shows_its_own_picture() {
    let bench = Bench::new();
    let (mut browser, slots) = seat(&bench);
    let pictures: Vec<_> = (0..9).map(|_| bench.viewers.new_picture().unwrap()).collect();
    slots.show(pictures.iter().map(Some));
    for (round, kind) in [(0, UnitKind::Key), (1, UnitKind::Delta)] {
        let unit = |slot: usize| vp8(kind, round * 66, 40_000 / (slot + 1), slot as u8);
        (0..9).for_each(|slot| assert!(pictures[slot].push(&unit(slot))));
        for slot in 0..9 {
            let shown = see(&mut browser, slot, round as usize + 1);
            assert!(vp8_bytes(shown.last().unwrap()) == unit(slot).bytes, "slot {slot}");
        }
    }
    assert_eq!((bench.viewers.stats().viewers, pictures[8].viewers()), (1, 1));
    assert!(slots.plays(8, Some(UnitCodec::Vp8)) && !slots.plays(0, Some(UnitCodec::H265)));
    assert!(!slots.plays(9, None));
    drop(slots);
    browser.until("it is told", |browser| browser.closed);
    until("nobody watches", || pictures.iter().all(|picture| picture.viewers() == 0));
}

#[test]
fn a_slot_changes_from_a_person_to_a_camera_without_a_gap_in_its_numbers() {
    let bench = Bench::new();
    let (mut browser, slots) = seat(&bench);
    let [person, camera] = [(); 2].map(|()| bench.viewers.new_picture().unwrap());
    person.push(&vp8(UnitKind::Key, 5_000_000, 3_000, 1));
    slots.show([Some(&person), Some(&person)]);
    see(&mut browser, 0, 1);
    let wanted = camera.wants_key();
    slots.show([Some(&camera), Some(&person)]);
    browser.until("the camera is asked", |_| wanted.has_changed().unwrap());
    person.push(&vp8(UnitKind::Delta, 5_000_066, 500, 2));
    camera.push(&delta(0, 500, 3));
    camera.push(&key(40, 2_000, 4));
    let shown = see(&mut browser, 0, 2);
    let mut nals = Vec::new();
    shown[1].iter().for_each(|got| browser::depacketize(&got.payload, &mut nals));
    assert_eq!(nals, seen(&key(40, 2_000, 4)));
    let codec = |got: &Got| browser.rtc.codec_config().find(|one| *one.pt() == got.pt).copied();
    let codecs: Vec<_> = shown.iter().map(|frame| &frame[0]).filter_map(codec).collect();
    assert_eq!([codecs[0].spec().codec, codecs[1].spec().codec], [Codec::Vp8, Codec::H264]);
    assert!((1..60 * 90_000).contains(&shown[1][0].timestamp.wrapping_sub(shown[0][0].timestamp)));
    let beside = see(&mut browser, 1, 2);
    assert_eq!(vp8_bytes(&beside[1]), [2; 500], "the other slot is not disturbed");
    assert_eq!((person.viewers(), camera.viewers()), (1, 1));
}

#[test]
fn a_lost_packet_is_sent_again_and_a_request_reaches_only_that_slots_source() {
    let bench = Bench::new();
    let (mut browser, slots) = seat(&bench);
    let [large, small] = [(); 2].map(|()| bench.viewers.new_picture().unwrap());
    large.push(&vp8(UnitKind::Key, 0, 3_000, 1));
    small.push(&vp8(UnitKind::Key, 0, 3_000, 2));
    slots.show([Some(&large), Some(&small)]);
    see(&mut browser, 0, 1);
    see(&mut browser, 1, 1);
    browser.packet_losses = 1;
    small.push(&vp8(UnitKind::Delta, 66, 5_000, 3));
    assert_eq!(vp8_bytes(&see(&mut browser, 1, 2)[1]), [3; 5_000]);
    assert_eq!(browser.packet_losses, 0);
    browser.ask_for_key_on(1);
    browser.until("its source is asked", |_| *small.wants_key().borrow() == 1);
    assert_eq!(*large.wants_key().borrow(), 0);
}

#[test]
fn a_browser_that_loses_half_its_packets_is_given_a_limit() {
    let bench = Bench::new();
    let (mut browser, slots) = seat(&bench);
    let picture = bench.viewers.new_picture().unwrap();
    picture.push(&vp8(UnitKind::Key, 0, 1_000, 1));
    slots.show([Some(&picture)]);
    see(&mut browser, 0, 1);
    assert_eq!(slots.kbit_s(), None);
    let (began, mut at_ms) = (Instant::now(), 0);
    browser.until("the loss is noticed", |browser| {
        if began.elapsed() > Duration::from_millis(u64::from(at_ms)) {
            at_ms += 100;
            browser.packet_losses = 5;
            picture.push(&vp8(UnitKind::Delta, at_ms, 10_000, 1));
        }
        slots.kbit_s().is_some()
    });
    assert!(slots.kbit_s().unwrap() < 800, "less than was sent: {:?}", slots.kbit_s());
}

#[test]
fn slots_whose_browser_never_comes_let_go_of_their_pictures() {
    let connect = Duration::from_millis(200);
    let bench = Bench::with(ViewerLimits { connect, ..ViewerLimits::default() });
    let offer = Browser::new().offer_lines(9, Direction::RecvOnly, None);
    let (slots, _) = bench.runtime.block_on(bench.viewers.open_slots(offer)).unwrap();
    slots.show([Some(&bench.viewers.new_picture().unwrap())]);
    until("it is gone", || !slots.is_open() && bench.viewers.stats().feeds == 0);
    assert_eq!(bench.viewers.stats().expired, 1);
}

fn send(browser: &mut Browser, rid: &str, seq: u64) {
    let pt = browser.rtc.codec_config().find(|one| one.spec().codec == Codec::Vp8).unwrap().pt();
    let packet = RtpWrite::new(pt, seq.into(), 0, Instant::now(), rid.as_bytes().to_vec());
    let mut api = browser.rtc.direct_api();
    api.stream_tx_by_mid(browser.mids[0], Some(Rid::from(rid))).unwrap().write_rtp(packet);
    browser.flush();
}

#[test]
fn layers_are_told_apart_and_each_is_asked_for_a_key_frame_once_a_second() {
    let (bench, mut browser, mut layers) = (Bench::new(), Browser::new(), Simulcast::new());
    ["s", "l"].into_iter().for_each(|rid| layers.add_send_layer(SimulcastLayer::new(rid)));
    let offer = browser.offer_lines(1, Direction::SendOnly, Some(&layers));
    let (into, mut packets) = mpsc::channel(16);
    let opened =
        bench.viewers.open_publisher(OfferedMedia::Layers, offer, PushedInto::Layers(into));
    let (answer, wants_key) = bench.runtime.block_on(opened).unwrap();
    assert!(answer.sdp.contains("a=simulcast:recv s;l"), "{}", answer.sdp);
    browser.accept(&answer);
    browser.until("it is connected", |browser| browser.connected);
    for (rid, seq) in [("s", 10), ("l", 500), ("s", 11)] {
        send(&mut browser, rid, seq);
        browser.until("it is handed on", |_| !packets.is_empty());
        let (is_small, (_, packet)) = packets.try_recv().unwrap();
        assert_eq!((is_small, &packet[12..]), (rid == "s", rid.as_bytes()));
        assert_eq!(u64::from(u16::from_be_bytes([packet[2], packet[3]])), seq);
    }
    let began = Instant::now();
    for (asked, layer) in [1, 0, 1].into_iter().enumerate() {
        wants_key[layer].store(true, Ordering::Relaxed);
        browser.until("it is asked", |browser| browser.key_requests.len() > asked);
    }
    assert_eq!(browser.key_requests, ["s", "l", "s"].map(|rid| Some(Rid::from(rid))));
    assert!(began.elapsed() >= Duration::from_millis(900), "the second request is put off");
    assert!(bench.viewers.end_publisher(answer.id));
    browser.until("nothing more comes", |_| packets.is_closed());
}

#[test]
fn only_the_few_packets_of_many_publishers_wait_at_the_port() {
    let delay_ms = |publishers, datagrams| publisher::read_delay(publishers, datagrams).as_millis();
    assert_eq!([delay_ms(1, 3), delay_ms(7, 3), delay_ms(10, 3), delay_ms(500, 3)], [0, 0, 2, 10]);
    assert_eq!([delay_ms(50, 0), delay_ms(50, 30), delay_ms(50, 200)], [0, 10, 0]);
}

#[test]
fn every_packet_of_many_seats_is_handed_on() {
    let (bench, (into, mut packets)) = (Bench::new(), mpsc::channel(16));
    let seats = [(); 10].map(|()| {
        let (mut browser, mut layers) = (Browser::new(), Simulcast::new());
        ["s", "l"].into_iter().for_each(|rid| layers.add_send_layer(SimulcastLayer::new(rid)));
        let offer = browser.offer_lines(1, Direction::SendOnly, Some(&layers));
        let into = PushedInto::Layers(into.clone());
        let opened = bench.viewers.open_publisher(OfferedMedia::Layers, offer, into);
        browser.accept(&bench.runtime.block_on(opened).unwrap().0);
        browser.until("it is connected", |browser| browser.connected);
        browser
    });
    for (seq, mut browser) in (1..).zip(seats) {
        send(&mut browser, "s", seq);
        until("it is handed on", || !packets.is_empty());
        assert_eq!(u64::from(packets.try_recv().unwrap().1.1[3]), seq);
    }
}
