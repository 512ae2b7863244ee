//! What cameras do against the standards, as users of other servers have reported it.

use super::*;
use UnitKind::{Delta, Key};

fn typed(payload_type: u8, mut packet: Vec<u8>) -> Vec<u8> {
    packet[1] = 0x80 | payload_type;
    packet
}

/// Sends each payload with a marker, as one frame after the other.
fn send(bench: &mut Bench, payloads: &[Vec<u8>]) {
    for (nth, payload) in (0..).zip(payloads) {
        bench.take(0, &rtp(nth, u32::from(nth) * 3_600, true, payload));
    }
}

#[test]
fn private_packets_on_the_pictures_channel_are_passed_over_however_they_are_numbered() {
    let (key, delta) = (slice(&[0x65], 9), slice(&[0x41], 9));
    for (private, next, shown) in [(2, 2, 2), (2, 3, 2), (900, 2, 2), (2, 4, 1)] {
        let mut bench = Bench::rtp(RtpCodec::H264, Some("ZwE,aAE"), true);
        bench.take(0, &typed(50, rtp(1, 0, true, &delta)));
        bench.take(0, &rtp(1, 0, true, &key));
        bench.take(0, &typed(50, rtp(private, 0, true, &delta)));
        bench.take(0, &rtp(next, 3_600, true, &delta));
        assert_eq!(bench.kinds(), [Key, Delta][..shown], "{private}, {next}");
    }
}

#[test]
fn a_payload_type_that_stays_becomes_the_tracks_own() {
    let mut bench = Bench::rtp(RtpCodec::H264, Some("ZwE,aAE"), true);
    bench.take(0, &typed(112, rtp(0, 0, true, &[0x1e, 1])));
    send(&mut bench, &vec![slice(&[0x65], 9); 40]);
    assert_eq!(bench.kinds(), [Key; 8]);
}

#[test]
fn the_packets_tell_the_codec_where_the_description_misstates_it() {
    let sized = |set: &str| [vec![0, hex(set).len() as u8], hex(set)].concat();
    let (key, key_265) = (slice(&[0x65], 9), slice(&[0x26, 1], 9));
    let glued = annex_b(&[&hex(SPS), &hex(PPS)]);
    let aggregate = [vec![0x60, 1], sized(VPS_265), sized(SPS_265), sized(PPS_265)].concat();
    let streams = [
        (UnitCodec::H264, vec![hex(SPS), hex(PPS), key.clone()]),
        (UnitCodec::H264, vec![[vec![0x78], sized(SPS), sized(PPS)].concat(), key.clone()]),
        (UnitCodec::H264, vec![[&[0x7c, 0x87], &glued[5..]].concat(), vec![0x7c, 0x47], key]),
        (UnitCodec::H265, vec![hex(VPS_265), hex(SPS_265), hex(PPS_265), key_265.clone()]),
        (UnitCodec::H265, vec![aggregate, key_265]),
    ];
    for (codec, payloads) in streams {
        for described in [RtpCodec::H264, RtpCodec::H265] {
            let mut bench = Bench::rtp(described, None, true);
            send(&mut bench, &payloads);
            let found: Vec<_> = bench.units.iter().map(|unit| (unit.kind, unit.codec)).collect();
            assert_eq!(found, [(Key, codec)], "{described:?}, {payloads:?}");
        }
    }
}

#[test]
fn a_pps_serves_until_another_takes_its_place() {
    let (sps, key) = (hex(SPS), slice(&[0x65], 9));
    // The description has the ids 0 and 1; `other` has the id 0.
    let (first, second, other) = (hex("68ce3c80"), hex("6853ac80"), hex(PPS));
    let cases: [(_, Vec<&[u8]>); 3] = [
        (vec![sps.clone()], vec![&sps, &first, &second]),
        (vec![sps.clone(), other.clone()], vec![&sps, &other]),
        (vec![other.clone()], vec![&[0x67, 1], &second, &other, &other]),
    ];
    for (sent, before_key) in cases {
        let mut bench = Bench::rtp(RtpCodec::H264, Some("ZwE,aM48gA,aFOsgA"), true);
        send(&mut bench, &[sent, vec![key.clone()]].concat());
        assert_eq!(bench.units[0].bytes, [annex_b(&before_key), annex_b(&[&key])].concat());
    }
}

#[test]
fn frames_that_all_bear_one_time_are_dated_by_their_arrival() {
    let mut bench = Bench::rtp(RtpCodec::H264, Some("ZwE,aAE"), true);
    for nth in 0..9 {
        bench.now_ms += 100;
        bench.take(0, &rtp(nth, 7, true, &slice(&[0x65], 9)));
        assert_eq!(bench.units[usize::from(nth)].at_ns, bench.now_ms * MS);
    }
}

#[test]
fn a_clock_that_is_set_back_a_little_is_no_b_frame() {
    let mut bench = Bench::rtp(RtpCodec::H265, Some("QAEM,QgEB,RAHB"), true);
    for (nth, ticks) in (0..).zip([90_000, 93_600, 97_200, 60_000, 63_600]) {
        bench.take(0, &rtp(nth, ticks, true, &slice(&[if nth == 0 { 0x26 } else { 2 }, 1], 9)));
    }
    assert_eq!(bench.units.iter().filter(|unit| !unit.is_reordered).count(), 5);
}
