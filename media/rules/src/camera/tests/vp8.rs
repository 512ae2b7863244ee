//! VP8 in RTP, with every form of the descriptor that RFC 7741 §4.2 allows.

use proptest::prelude::*;
use proptest::sample::Index;

use super::*;
use crate::video::UNIT_MAX;

/// What follows the first byte: nothing, an empty extension, a picture id of 7 and of 15 bits,
/// TL0PICIDX with a layer, only a key index, and all of them.
const EXTENSIONS: [&[u8]; 7] = [
    &[],
    &[0x00],
    &[0x80, 0x11],
    &[0x80, 0x92, 0x67],
    &[0x60, 0x05, 0x40],
    &[0x10, 0x03],
    &[0xf0, 0x92, 0x67, 0x05, 0x63],
];

fn frame(is_key: bool, body: &[u8]) -> Vec<u8> {
    [&hex(if is_key { "5042009d012a4001b400" } else { "310200" }), body].concat()
}

/// Every third packet begins a further partition, as older encoders do it.
fn packets(frames: &[Vec<u8>], extension: &[u8], size: usize) -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    for (ticks, frame) in (0..).step_by(3_000).zip(frames) {
        for (nth, piece) in frame.chunks(size).enumerate() {
            let place = match nth {
                0 => 0x10,
                _ if nth % 3 == 0 => 0x11,
                _ => 0x00,
            };
            let first = [place | if extension.is_empty() { 0 } else { 0x80 }];
            let (number, is_last) = ((all.len() + 65_530) as u16, (nth + 1) * size >= frame.len());
            all.push(rtp(number, ticks, is_last, &[&first[..], extension, piece].concat()));
        }
    }
    all
}

fn unpacked(packets: &[Vec<u8>], is_ordered: bool) -> Bench {
    let mut bench = Bench::rtp(RtpCodec::Vp8, None, is_ordered);
    for packet in packets {
        bench.take(0, packet);
    }
    bench
}

fn frames() -> impl Strategy<Value = Vec<Vec<u8>>> {
    let one = (prop::bool::weighted(0.3), prop::collection::vec(any::<u8>(), 0..60));
    prop::collection::vec(one, 2..12).prop_map(|all| {
        all.iter()
            .enumerate()
            .map(|(nth, (is_key, body))| frame(nth == 0 || *is_key, body))
            .collect()
    })
}

proptest! {
    #[test]
    fn frames_come_out_as_they_went_in_though_two_packets_overtake_each_other(
        frames in frames(),
        extension in prop::sample::select(&EXTENSIONS[..]),
        size in 1_usize..40,
        swapped: Index,
    ) {
        let mut packets = packets(&frames, extension, size);
        let at = swapped.index(packets.len() - 1);
        if at > 0 {
            packets.swap(at, at + 1);
        }
        let bench = unpacked(&packets, false);
        prop_assert_eq!(bench.units.len(), frames.len());
        for (unit, frame) in bench.units.iter().zip(&frames) {
            let kind = if frame[0] == 0x50 { UnitKind::Key } else { UnitKind::Delta };
            prop_assert_eq!((unit.kind, unit.codec, &unit.bytes), (kind, UnitCodec::Vp8, frame));
        }
    }

    #[test]
    fn a_lost_packet_costs_its_frame_and_all_up_to_the_next_key_frame(
        frames in frames(),
        size in 4_usize..40,
        lost: Index,
    ) {
        let mut packets = packets(&frames, EXTENSIONS[3], size);
        let lost = packets.remove(lost.index(packets.len()));
        let hit = u32::from_be_bytes(lost[4..8].try_into().unwrap()) as usize / 3_000;
        let after = frames[hit + 1..].iter().skip_while(|frame| frame[0] != 0x50);
        let expected: Vec<_> = frames[..hit].iter().chain(after).cloned().collect();
        let bench = unpacked(&packets, true);
        let is_waiting = frames.get(hit + 1).is_some_and(|next| next[0] != 0x50);
        prop_assert_eq!(bench.reports.contains(&UnpackReport::NeedsKey), is_waiting);
        let made: Vec<_> = bench.units.into_iter().map(|unit| unit.bytes).collect();
        prop_assert_eq!(made, expected);
    }

    #[test]
    fn whatever_is_changed_the_first_unit_is_a_key_frame_with_its_start_code(
        frames in frames(),
        changes in prop::collection::vec((any::<Index>(), any::<Index>(), any::<u8>()), 1..20),
    ) {
        let mut packets = packets(&frames, EXTENSIONS[6], 16);
        for (packet, at, byte) in changes {
            *at.get_mut(packet.get_mut::<Vec<u8>>(&mut packets)) = byte;
        }
        if let Some(first) = unpacked(&packets, true).units.first() {
            prop_assert_eq!((first.kind, &first.bytes[3..6]), (UnitKind::Key, &hex("9d012a")[..]));
        }
    }
}

#[test]
fn a_frame_beyond_the_longest_unit_is_reported_and_the_next_key_frame_comes() {
    let frames = [frame(true, &vec![7; UNIT_MAX]), frame(false, &[1]), frame(true, &[2])];
    let bench = unpacked(&packets(&frames, &[], 60_000), true);
    assert_eq!(bench.reports, [UnpackReport::TooLong, UnpackReport::NeedsKey]);
    assert_eq!(bench.kinds(), [UnitKind::Key]);
}
