//! Keys on their way through.

use std::f32::consts::TAU;

use weir_media_rules::dtmf::{DtmfFormat, DtmfMethod};

use super::*;
use crate::codec::g711;

const KEY: Sound = Sound { payload_type: 101, payload: &[5, 10, 0, 160], ..SOUND };

fn tones(low: f32, high: f32) -> Vec<u8> {
    let sample = |i: u16| {
        let time = f32::from(i) / 8_000.0;
        5_000.0 * ((TAU * low * time).sin() + (TAU * high * time).sin())
    };
    (0..800).map(|i| g711::a_encode(sample(i) as i16)).collect()
}

/// 100 ms of two tones, then as much silence.
fn press(bench: &mut Bench, side: Side, from: &str) {
    let sound: Vec<u8> = tones(770.0, 1_336.0).into_iter().chain([0xd5; 800]).collect();
    for (i, payload) in (0_u16..).zip(sound.chunks_exact(160)) {
        let mut bytes = SOUND.later(i).bytes();
        bytes[12..].copy_from_slice(payload);
        assert!(matches!(bench.take(0, side, from, &mut bytes), DatagramAction::ForwardRtp(_)));
    }
}

#[test]
fn a_key_told_by_events_is_heard_once_and_still_passes() {
    let mut bench = Bench::new();
    for later in 0..5 {
        let packet = Sound { timestamp: SOUND.timestamp, ..KEY.later(later) };
        assert_eq!(bench.pass(0, Side::B, B, packet).0, A);
    }
    let digit =
        RelayEvent::Digit { call: 42, side: Side::B, digit: '5', method: DtmfMethod::Event };
    assert_eq!(bench.heard, [digit]);
    // On hold it is heard, too: perhaps by whoever holds.
    bench.join.set_target(Side::A, None);
    assert_eq!(bench.take(900, Side::B, B, &mut KEY.later(50).bytes()), DatagramAction::Discarded);
    assert_eq!(bench.heard.len(), 2);
}

#[test]
fn tones_are_listened_for_only_where_there_are_no_events() {
    let mut bench = Bench::new();
    bench.join.set_target(
        Side::B,
        Some(RelayPeer { formats: vec![(8, PayloadKind::Pcma)], ..target(B) }),
    );
    press(&mut bench, Side::A, A);
    assert_eq!(bench.heard, []);
    press(&mut bench, Side::B, B);
    let digit = RelayEvent::Digit { call: 42, side: Side::B, digit: '5', method: DtmfMethod::Tone };
    assert_eq!(bench.heard, [digit]);
}

/// A gateway sends nothing while nobody speaks: between two equal keys there is
/// only a gap in its time stamps.
#[test]
fn a_gap_between_two_equal_keys_is_a_pause() {
    let mut bench = Bench::new();
    bench.join.set_target(
        Side::B,
        Some(RelayPeer { formats: vec![(8, PayloadKind::Pcma)], ..target(B) }),
    );
    for start in [0_u16, 20] {
        for (i, payload) in (0_u16..).zip(tones(697.0, 1_209.0).chunks_exact(160)) {
            let seq = SOUND.seq + start / 4 + i;
            let mut bytes = Sound { seq, ..SOUND.later(start + i) }.bytes();
            bytes[12..].copy_from_slice(payload);
            bench.take(0, Side::B, B, &mut bytes);
        }
    }
    assert_eq!(bench.heard.len(), 2, "{:?}", bench.heard);
}

fn told(digit: char, form: DtmfFormat) -> PressedKey {
    PressedKey { digit, duration_ms: 100, form }
}

/// What B hears while A, who pressed, goes on talking for half a second.
fn heard_by_b(bench: &mut Bench) -> Vec<Vec<u8>> {
    let packet = |later: u16| {
        let mut bytes = SOUND.later(later).bytes();
        let length = match bench.take(0, Side::A, A, &mut bytes) {
            DatagramAction::ForwardRtp(_) => bytes.len(),
            DatagramAction::ForwardKey(_, length) => length,
            fate => panic!("{fate:?}"),
        };
        bytes.truncate(length);
        bytes
    };
    (0..25).map(packet).collect()
}

#[test]
fn a_key_told_by_info_becomes_one_event_where_events_were_agreed_on() {
    let mut bench = Bench::new();
    bench.join.send_key(Side::A, told('7', DtmfFormat::Event { payload_type: 98 }));
    let heard = heard_by_b(&mut bench);
    let packets: Vec<_> = heard.iter().map(|bytes| packet::parse(bytes).unwrap()).collect();
    // Its numbers go on without a gap, whatever is in them.
    let first = packets[0].seq;
    assert!((0..).zip(&packets).all(|(n, packet)| packet.seq == first.wrapping_add(n)));
    let events: Vec<_> = packets.iter().filter(|packet| packet.payload_type == 98).collect();
    // RFC 4733 §2.5: one time stamp, a rising duration, the end three times.
    assert!(events.iter().all(|event| event.timestamp == events[0].timestamp));
    assert!(events[0].marker && events.iter().skip(1).all(|event| !event.marker));
    let told: Vec<(u8, bool, u16)> = events
        .iter()
        .map(|event| {
            let [key, flags, high, low] = *event.payload.as_array::<4>().unwrap();
            (key, flags & 0x80 != 0, u16::from_be_bytes([high, low]))
        })
        .collect();
    assert!(told.iter().all(|(key, ..)| *key == 7));
    assert_eq!(told.iter().filter(|(_, end, _)| *end).count(), 3);
    assert_eq!(told.last().unwrap().2, 800, "{told:?}");
    // Then sound passes as before.
    let last = packets.last().unwrap();
    assert_eq!((last.payload_type, last.payload), (8, SOUND.payload));
}

/// How much of the sound is this tone, from 0 to 1.
fn share(sound: &[i16], hz: f64) -> f64 {
    let (mut re, mut im, mut all) = (0.0, 0.0, 0.0);
    for (n, sample) in sound.iter().enumerate() {
        let (at, value) = (n as f64 / 8_000.0 * hz * std::f64::consts::TAU, f64::from(*sample));
        re += value * at.cos();
        im += value * at.sin();
        all += value * value;
    }
    2.0 * (re * re + im * im) / (all * sound.len() as f64)
}

#[test]
fn a_key_told_by_info_becomes_two_tones_where_none_were() {
    let mut bench = Bench::new();
    // ITU-T Q.23: the hash is 941 and 1,477 Hz.
    bench.join.send_key(Side::A, told('#', DtmfFormat::Tone));
    let heard = heard_by_b(&mut bench);
    let sound: Vec<i16> = heard
        .iter()
        .flat_map(|bytes| packet::parse(bytes).unwrap().payload.to_vec())
        .map(g711::a_decode)
        .collect();
    let [low, high] = [941.0, 1_477.0].map(|hz| share(&sound[..800], hz));
    assert!(low > 0.45 && high > 0.45, "{low} {high}");
    assert!(sound[800..].iter().all(|sample| sample.abs() < 100), "it ends");
}

#[test]
fn keys_for_somebody_on_hold_are_not_heard_later() {
    let mut bench = Bench::new();
    bench.join.send_key(Side::A, told('1', DtmfFormat::Tone));
    bench.join.set_target(Side::B, Some(RelayPeer { is_receiving: false, ..target(B) }));
    assert_eq!(bench.take(0, Side::A, A, &mut SOUND.bytes()), DatagramAction::Discarded);
    bench.join.set_target(Side::B, Some(target(B)));
    let heard = heard_by_b(&mut bench);
    assert!(heard.iter().all(|bytes| bytes[12..] == *SOUND.payload));
}
