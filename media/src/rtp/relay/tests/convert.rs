//! A telephone that has only Opus and one that has only G.711 hear each other.

use std::f64::consts::TAU;

use super::super::transcoder::TranscoderLimit;
use super::*;
use crate::codec::libopus::{FRAME_SAMPLES, OpusPacket};
use crate::codec::{Frames, OpusDecoder, OpusEncoder, g711};

const HZ: f64 = 440.0;
const PACKETS: u16 = 60;

/// How much of the sound is this tone, from 0 to 1.
fn share(sound: &[i16], rate: f64) -> f64 {
    let (mut re, mut im, mut all) = (0.0, 0.0, 0.0);
    for (n, sample) in sound.iter().enumerate() {
        let (at, value) = (n as f64 / rate * HZ * TAU, f64::from(*sample));
        re += value * at.cos();
        im += value * at.sin();
        all += value * value;
    }
    2.0 * (re * re + im * im) / (all * sound.len() as f64)
}

fn tone(packet: u16, samples: usize, rate: f64) -> Vec<i16> {
    let first = usize::from(packet) * samples;
    let sample = |n| (8_000.0 * (TAU * HZ * (first + n) as f64 / rate).sin()) as i16;
    (0..samples).map(sample).collect()
}

fn bench() -> (Bench, TranscoderLimit) {
    let (mut bench, conversions) = (Bench::new(), TranscoderLimit::default());
    let opus = vec![(96, PayloadKind::Opus), (102, PayloadKind::Event)];
    bench.join.set_target(Side::A, Some(RelayPeer { formats: opus, ..target(A) }));
    bench.join.update_transcoder(&conversions);
    assert!(bench.join.needs_ticks());
    (bench, conversions)
}

/// A second of what `side` says, as the other hears it.
fn heard(bench: &mut Bench, side: Side, mut say: impl FnMut(u16) -> Vec<u8>) -> Vec<Vec<u8>> {
    let (from, to) = if side == Side::A { (A, B) } else { (B, A) };
    let mut all = Vec::new();
    for packet in 0..PACKETS {
        let now_ms = 1_000 + u64::from(packet) * 20;
        assert_eq!(bench.take(now_ms, side, from, &mut say(packet)), DatagramAction::Transcoded);
        let mut said = Vec::new();
        if let Some(there) = bench.join.tick(now_ms, side, &mut said) {
            assert_eq!(there.to_string(), to);
            all.push(said);
        }
    }
    all
}

fn packet(payload_type: u8, number: u16, steps: u32, payload: &[u8]) -> Vec<u8> {
    let (seq, timestamp) = (500 + number, 9_000 + u32::from(number) * steps);
    let mut bytes = Vec::new();
    packet::RtpPacket { marker: false, payload_type, seq, timestamp, ssrc: 7, payload }
        .write(&mut bytes);
    bytes
}

#[test]
fn opus_is_heard_as_g711() {
    let (mut bench, _conversions) = bench();
    let mut encoder = OpusEncoder::new(Frames::Ms20, 32_000, false).unwrap();
    let said = heard(&mut bench, Side::A, |n| {
        let Ok(OpusPacket::Sound(payload)) = encoder.encode(&tone(n, FRAME_SAMPLES, 16_000.0))
        else {
            panic!("silence")
        };
        packet(96, n, 960, &payload)
    });
    let packets: Vec<_> = said.iter().map(|bytes| packet::parse(bytes).unwrap()).collect();
    assert!(packets.len() > 40 && packets.iter().all(|one| one.payload_type == 8));
    let sound = packets.iter().flat_map(|one| one.payload).map(|byte| g711::a_decode(*byte));
    let sound: Vec<i16> = sound.collect();
    assert!(share(&sound[sound.len() - 2_000..], 8_000.0) > 0.9);
}

#[test]
fn g711_is_heard_as_opus() {
    let (mut bench, _conversions) = bench();
    let said = heard(&mut bench, Side::B, |n| {
        let sound = tone(n, 160, 8_000.0).into_iter().map(g711::a_encode);
        packet(8, n, 160, &sound.collect::<Vec<u8>>())
    });
    let (mut decoder, mut sound) = (OpusDecoder::new().unwrap(), Vec::new());
    for bytes in &said {
        let packet = packet::parse(bytes).unwrap();
        assert_eq!(packet.payload_type, 96);
        sound.extend(decoder.decode(packet.payload).unwrap());
    }
    assert!(said.len() > 40 && share(&sound[sound.len() - 4_000..], 16_000.0) > 0.9);
}

#[test]
fn keys_beside_g711_are_events_beside_opus() {
    let (mut bench, _conversions) = bench();
    let keys = heard(&mut bench, Side::B, |n| {
        // RFC 4733 §2.3: the five, held for 100 ms, its end repeated.
        let (end, held) = (u8::from(n >= 5) << 7, 160 * (n.min(4) + 1));
        let [high, low] = held.to_be_bytes();
        packet(101, n, 0, &[5, end | 10, high, low])
    });
    let events = keys.iter().map(|bytes| packet::parse(bytes).unwrap());
    let events: Vec<_> = events.filter(|packet| packet.payload_type == 102).collect();
    assert!(!events.is_empty() && events.iter().all(|event| event.payload[0] == 5));
    assert!(events.iter().all(|event| event.timestamp == events[0].timestamp), "one key");
}

#[test]
fn who_has_a_codec_in_common_is_not_converted() {
    let (mut bench, conversions) = (Bench::new(), TranscoderLimit::default());
    let both = vec![(96, PayloadKind::Opus), (8, PayloadKind::Pcma)];
    bench.join.set_target(Side::A, Some(RelayPeer { formats: both, ..target(A) }));
    bench.join.update_transcoder(&conversions);
    assert!(!bench.join.needs_ticks());
}

/// A core is not given away: the thirty-third such call is refused before it is answered.
#[test]
fn there_are_only_so_many_conversions_at_once() {
    let conversions = TranscoderLimit::default();
    let mut all: Vec<Bench> = Vec::new();
    while conversions.has_room() {
        let mut bench = Bench::new();
        bench.join.set_target(
            Side::A,
            Some(RelayPeer { formats: vec![(96, PayloadKind::Opus)], ..target(A) }),
        );
        bench.join.update_transcoder(&conversions);
        all.push(bench);
    }
    assert_eq!(all.len(), 32);
    all.truncate(31);
    assert!(conversions.has_room());
}
