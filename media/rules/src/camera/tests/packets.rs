//! RTP.

use proptest::prelude::*;

use super::*;
use UnitKind::{Delta, Key};

/// A key frame of H.264: an aggregate, then fragments of so many bytes.
fn key_packets(first: u16, ticks: u32, key: &[u8], size: usize) -> Vec<Vec<u8>> {
    let sized = |set: Vec<u8>| [vec![0, set.len() as u8], set].concat();
    let mut payloads = vec![[vec![24], sized(hex(SPS)), sized(hex(PPS))].concat()];
    payloads.extend(key[1..].chunks(size).map(|piece| [&[0x7c, 5], piece].concat()));
    payloads[1][1] |= 0x80;
    payloads.last_mut().unwrap()[1] |= 0x40;
    let packet = |(nth, payload): (usize, &Vec<u8>)| {
        rtp(first.wrapping_add(nth as u16), ticks, nth + 1 == payloads.len(), payload)
    };
    payloads.iter().enumerate().map(packet).collect()
}

#[test]
fn h265_gets_the_parameter_sets_of_its_description_before_each_key_frame() {
    let mut bench = Bench::rtp(RtpCodec::H265, Some("QAEM,QgEB,RAHB"), true);
    // Fragments of an IDR picture (type 19), then a trailing picture without a marker.
    bench.take(0, &rtp(1, 0, false, &[0x62, 1, 0x93, 0xaf, 7]));
    bench.take(0, &rtp(2, 0, true, &[0x62, 1, 0x53, 8, 9]));
    bench.take(0, &rtp(3, 3_600, false, &[2, 1, 0xd0, 5]));
    bench.take(0, &rtp(4, 1_800, true, &[0, 1, 0xe0, 6]));
    let key =
        annex_b(&[&[0x40, 1, 12], &[0x42, 1, 1], &[0x44, 1, 0xc1], &[0x26, 1, 0xaf, 7, 8, 9]]);
    assert_eq!((bench.units[0].codec, &bench.units[0].bytes), (UnitCodec::H265, &key));
    assert_eq!(bench.kinds(), [Key, Delta, Delta]);
    let reordered: Vec<bool> = bench.units.iter().map(|unit| unit.is_reordered).collect();
    assert_eq!(reordered, [false, false, true]);
}

#[test]
fn after_a_loss_nothing_is_shown_before_the_next_key_frame() {
    let (mut bench, key) = (Bench::rtp(RtpCodec::H264, None, true), slice(&[0x65], 25));
    key_packets(1, 0, &key, 10).iter().for_each(|packet| bench.take(0, packet));
    bench.take(0, &rtp(5, 3_600, true, &slice(&[0x41], 9)));
    bench.take(0, &rtp(7, 10_800, true, &slice(&[0x41], 9)));
    assert_eq!((bench.kinds(), &bench.reports), (vec![Key, Delta], &vec![UnpackReport::NeedsKey]));
    key_packets(9, 14_400, &key, 10).iter().for_each(|packet| bench.take(0, packet));
    assert_eq!(bench.kinds(), [Key, Delta, Key]);
}

#[test]
fn a_stream_that_gives_no_picture_says_why() {
    for (payload, report) in [
        (slice(&[0x41], 9), UnpackReport::NoKeyFrame),
        (vec![0x1e, 0x55, 0x55], UnpackReport::Damaged),
    ] {
        let mut bench = Bench::rtp(RtpCodec::H264, None, true);
        for nth in 0..60_u16 {
            bench.now_ms += 100;
            bench.take(0, &rtp(nth, u32::from(nth) * 9_000, true, &payload));
        }
        bench.reports.retain(|one| *one != UnpackReport::NeedsKey);
        assert_eq!((bench.units.len(), bench.reports), (0, vec![report]));
    }
    for (length, reports) in [(1_500_000, vec![]), (3 << 20, vec![UnpackReport::TooLong])] {
        let mut bench = Bench::rtp(RtpCodec::H264, None, true);
        let packets = key_packets(0, 0, &slice(&[0x65], length), 1_400);
        packets.iter().for_each(|packet| bench.take(0, packet));
        assert_eq!((bench.units.len(), &bench.reports), (1 - reports.len(), &reports));
    }
}

#[test]
fn a_backlog_with_b_frames_keeps_its_order_of_showing_and_live_frames_their_distance() {
    let mut bench = Bench::rtp(RtpCodec::H264, None, true);
    key_packets(0, 0, &slice(&[0x65], 9), 100).iter().for_each(|packet| bench.take(0, packet));
    let frames: Vec<u32> = (0..30).flat_map(|nth| [3, 1, 2].map(|at| nth * 3 + at)).collect();
    for (number, frame) in (2..).zip(&frames) {
        // The first second comes at once.
        bench.now_ms += if number < 26 { 0 } else { 40 };
        let first = if frame % 3 == 0 { 0x88 } else { 0xa8 };
        bench.take(0, &rtp(number, frame * 3_600, true, &[0x41, first, 1]));
    }
    let times = bench.units.iter().map(|unit| unit.at_ns / MS);
    let mut shown: Vec<_> = [0].into_iter().chain(frames).zip(times).collect();
    shown.sort_unstable();
    assert_eq!(shown.len(), 91);
    assert!(shown.windows(2).all(|two| two[0].1 < two[1].1), "{shown:?}");
    assert!(shown[45..].windows(2).all(|two| two[1].1 - two[0].1 == 40), "{shown:?}");
    assert!(bench.units[2..].iter().all(|unit| unit.is_reordered));
}

#[test]
fn a_camera_that_marks_each_slice_gives_whole_pictures_from_its_second_key_frame() {
    let mut bench = Bench::rtp(RtpCodec::H264, Some("ZwE,aAE"), true);
    let slices = [[0x65, 0x88], [0x65, 0x08], [0x65, 0x88], [0x65, 0x08], [0x41, 0x88]];
    for (nth, slice) in (0..).zip(&slices) {
        bench.take(0, &rtp(nth, u32::from(nth / 2) * 3_600, true, slice));
    }
    let whole = annex_b(&[&[0x67, 1], &[0x68, 1], &slices[2], &slices[3]]);
    assert_eq!(bench.units.last().unwrap().bytes, whole);
}

#[test]
fn h264_without_idr_pictures_begins_at_its_recovery_points() {
    // A message with an escaped byte and one of 256 bytes come before the recovery point.
    let recovery = [hex("06010400000300010aff01"), vec![6; 256], hex("0601c480")].concat();
    let (other, intra, predicted) = (hex("060502060180"), hex("21b803"), hex("419a03"));
    let cases = [
        (&recovery, &intra, Some(nal::KeyStart::Intra)),
        (&recovery, &predicted, Some(nal::KeyStart::Gradual)),
        (&annex_b(&[&hex(SPS), &hex(PPS)])[4..].to_vec(), &intra, Some(nal::KeyStart::Intra)),
        (&other, &intra, None),
    ];
    for (before, slice, start) in cases {
        let mut bench = Bench::rtp(RtpCodec::H264, Some("ZwE,aAE"), true);
        bench.take(0, &rtp(0, 0, true, &predicted));
        bench.take(0, &rtp(1, 3_600, false, before));
        bench.take(0, &rtp(2, 3_600, true, slice));
        bench.take(0, &rtp(3, 7_200, true, &predicted));
        assert_eq!(bench.kinds(), start.map_or(vec![], |_| vec![Key, Delta]));
        let first = bench.units.first();
        assert_eq!(first.map(|key| nal::KeyStart::of(key.codec, &key.bytes)), start);
        assert!(first.is_none_or(|key| key.bytes.starts_with(&[0, 0, 0, 1, 0x67])));
    }
}

#[test]
fn recovery_points_are_no_key_frames_while_idr_pictures_come() {
    let mut bench = Bench::rtp(RtpCodec::H264, Some("ZwE,aAE"), true);
    bench.take(0, &rtp(0, 0, true, &slice(&[0x65], 9)));
    for nth in 1..=2_u16 {
        bench.now_ms += 20_000;
        let ticks = u32::from(nth) * 1_800_000;
        bench.take(0, &rtp(nth * 2 - 1, ticks, false, &hex("060601c480")));
        bench.take(0, &rtp(nth * 2, ticks, true, &hex("21b803")));
    }
    assert_eq!(bench.kinds(), [Key, Delta, Key]);
    assert_eq!(nal::KeyStart::of(UnitCodec::H264, &bench.units[0].bytes), nal::KeyStart::Clean);
}

#[test]
fn a_network_that_stalls_within_a_frame_is_no_damage() {
    let mut bench = Bench::rtp(RtpCodec::H264, None, true);
    for (nth, packet) in key_packets(0, 0, &slice(&[0x65], 25), 10).iter().enumerate() {
        bench.now_ms += if nth == 2 { 9_000 } else { 0 };
        bench.take(0, packet);
    }
    assert_eq!((bench.kinds(), bench.reports), (vec![Key], vec![]));
}

#[test]
fn aac_becomes_frames_that_say_their_own_format() {
    // LC, 16 kHz, one channel; two frames, of 2 and 3 bytes.
    let mut bench = Bench::rtp(RtpCodec::Aac, Some("1408"), true);
    bench.take(0, &rtp(1, 0, true, &[0, 32, 0, 16, 0, 24, 1, 2, 3, 4, 5]));
    let frames: Vec<_> = bench.units.iter().map(|unit| unit.bytes.clone()).collect();
    assert_eq!(frames, [hex("fff16040013ffc0102"), hex("fff16040015ffc030405")]);
    bench.take(0, &rtp(2, 2_048, true, &[&[0, 16, 0, 72], &frames[0][..]].concat()));
    assert_eq!(bench.units[2].bytes, frames[0], "it has its header already");
}

proptest! {
    /// The first packet stays first, since numbers are learnt from it.
    #[test]
    fn packets_in_any_order_and_twice_make_the_same_frame(
        first: u16,
        length in 20_usize..3_000,
        order in prop::collection::vec(any::<prop::sample::Index>(), 0..60),
    ) {
        let key = slice(&[0x65], length);
        let packets = key_packets(first, 7, &key, 100);
        let mut bench = Bench::rtp(RtpCodec::H264, None, false);
        let early = order.iter().map(|index| index.get(&packets));
        packets[..1].iter().chain(early).chain(&packets).for_each(|packet| bench.take(0, packet));
        prop_assert_eq!(bench.units.len(), 1);
        prop_assert_eq!(&bench.units[0].bytes, &annex_b(&[&hex(SPS), &hex(PPS), &key]));
    }
}
