//! What the sending side does when it is told something.
use super::super::{Sender, SenderConfig, VideoReport};
use crate::video::unit::{UnitKind, VideoUnit};

fn unit(kind: UnitKind, at_ms: u32, bytes: usize) -> VideoUnit {
    VideoUnit::picture(kind, at_ms, vec![1; bytes])
}

fn wants_key(newest: u16) -> VideoReport {
    VideoReport { stream: 7, newest, received: 20, wants_key: true, ..VideoReport::default() }
}

#[test]
fn who_asks_before_the_key_frame_is_there_does_not_get_a_second() {
    let mut sender = Sender::new(7, SenderConfig::at(400_000), 0);
    sender.unit(0, &unit(UnitKind::Key, 0, 8_000));
    let mut sent = 0_u16;
    for now_ms in (0..1_500).step_by(10) {
        sent += u16::try_from(sender.poll(now_ms).len()).unwrap();
        // It was on its way when this was said.
        sender.handle_report(&wants_key(1));
        assert!(!sender.needs_key(), "at {now_ms}");
    }
    sender.unit(1_500, &unit(UnitKind::Delta, 1_500, 900));
    sent += u16::try_from(sender.poll(2_000).len()).unwrap();
    sender.handle_report(&wants_key(sent - 1));
    assert!(sender.needs_key(), "all of it was seen, and did not help");
}

/// One browser of many joins late, and the camera decides when the next key frame comes.
#[test]
fn a_wish_for_a_key_frame_stops_nothing_that_others_see() {
    let mut sender = Sender::new(7, SenderConfig::near(4_000_000), 0);
    sender.unit(0, &unit(UnitKind::Key, 0, 8_000));
    let sent: usize = (0..500).step_by(10).map(|now_ms| sender.poll(now_ms).len()).sum();
    sender.handle_report(&wants_key(u16::try_from(sent).unwrap() - 1));
    for now_ms in (500..3_000).step_by(40) {
        sender.unit(now_ms, &unit(UnitKind::Delta, 0, 900));
        assert!(sender.needs_key(), "at {now_ms}: until one comes");
    }
    assert_eq!(sender.counters().units_dropped, 0);
    sender.unit(3_000, &unit(UnitKind::Key, 3_000, 8_000));
    assert!(!sender.needs_key());
}

#[test]
fn another_kind_of_picture_does_not_wait_for_the_one_before() {
    let mut sender = Sender::new(7, SenderConfig::at(400_000), 0);
    sender.unit(0, &unit(UnitKind::Key, 0, 60_000));
    assert!(sender.waiting_ms() > 1_000, "{}", sender.waiting_ms());
    sender.change(10, SenderConfig::stills(20_000, 10_000));
    assert_eq!(sender.waiting_ms(), 0);
    assert!(sender.needs_key());
    sender.unit(20, &unit(UnitKind::Still, 20, 5_000));
    assert!(sender.waiting_ms() > 1_000);
}

#[test]
fn a_link_too_thin_for_a_moving_picture_says_so() {
    for rate_bps in [0, 1_000, 10_000, 30_000] {
        let sender = Sender::new(7, SenderConfig::at(rate_bps), 0);
        assert!(sender.carries_bps() <= rate_bps, "{} of {rate_bps}", sender.carries_bps());
    }
}

#[test]
fn a_receiver_that_began_anew_is_heard_again() {
    let mut sender = Sender::new(7, SenderConfig::at(400_000), 0);
    sender.handle_report(&VideoReport {
        stream: 7,
        newest: 900,
        received: 900,
        ..VideoReport::default()
    });
    sender.unit(0, &unit(UnitKind::Key, 0, 900));
    sender.poll(1_000);
    let anew = VideoReport { stream: 7, newest: 1_000, received: 20, ..VideoReport::default() };
    sender.handle_report(&anew);
    let lossy = VideoReport { newest: 1_100, received: 100, lost: 20, ..anew };
    sender.handle_report(&lossy);
    assert!(sender.loss_ppm() > 50_000, "{}", sender.loss_ppm());
}

/// Every 50th datagram is lost.
#[test]
fn a_4k_key_frame_of_h265_and_its_sound_cross_a_link_whole() {
    use crate::video::{Receiver, ReceiverConfig, UnitCodec};
    let bytes = (0..1_300_000_u32).map(|at| (at % 251) as u8).collect();
    let key = VideoUnit {
        kind: UnitKind::Key,
        codec: UnitCodec::H265,
        at_ms: 3,
        is_reordered: true,
        bytes,
    };
    let sound = VideoUnit { codec: UnitCodec::Alaw, ..unit(UnitKind::Sound, 5, 160) };
    let mut sender = Sender::new(7, SenderConfig::near(40_000_000), 0);
    let mut receiver = Receiver::new(7, ReceiverConfig::default());
    sender.unit(0, &key);
    sender.unit(0, &sound);
    let (mut got, mut sent) = (Vec::new(), 0);
    for now_ms in (0..800).step_by(10) {
        for datagram in sender.poll(now_ms) {
            sent += 1;
            if sent % 50 != 0 {
                receiver.take(now_ms, &datagram).unwrap();
            }
        }
        got.extend(receiver.poll(now_ms));
    }
    assert!(got == [key, sound], "{:?}", receiver.counters());
}
