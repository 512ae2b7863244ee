//! FLV and program streams.

use proptest::prelude::*;

use super::*;
use UnitKind::{Delta, Key, Sound};

fn sized(width: usize, nal: &[u8]) -> Vec<u8> {
    [&(nal.len() as u32).to_be_bytes()[4 - width..], nal].concat()
}

pub(super) fn avc_config() -> Vec<u8> {
    let head = vec![0x17, 0, 0, 0, 0, 1, 100, 0, 40, 0xff, 0xe1];
    [head, sized(2, &hex(SPS)), vec![1], sized(2, &hex(PPS))].concat()
}

#[test]
fn a_drone_with_an_empty_header_and_a_clock_that_runs_backwards_is_shown_in_order() {
    let mut bench = Bench::new(&SourceFormat::Flv);
    let empty = vec![0x17, 0, 0, 0, 0];
    assert!(is_flv_config(FLV_VIDEO, &avc_config()) && !is_flv_config(FLV_VIDEO, &empty));
    for tag in [avc_config(), empty] {
        bench.take(FLV_VIDEO, &flv_packet(0, &tag));
    }
    for (at_ms, header) in [(9_000, 0x65), (9_040, 0x41), (7_000, 0x41), (7_040, 0x41)] {
        bench.now_ms += 40;
        let tag = [vec![0x27, 1, 0, 0, 0], sized(4, &slice(&[header], 9))].concat();
        bench.take(FLV_VIDEO, &flv_packet(at_ms, &tag));
    }
    assert_eq!(bench.kinds(), [Key, Delta, Delta, Delta]);
    assert!(bench.units.windows(2).all(|two| two[1].at_ns - two[0].at_ns == 40 * MS));
    bench.take(FLV_VIDEO, &flv_packet(7_080, &[0x22, 0, 0]));
    assert_eq!(bench.reports, [UnpackReport::Unsupported("FLV 2".into())]);
}

#[test]
fn h265_is_the_same_as_codec_12_and_by_enhanced_rtmp() {
    let sets = [VPS_265, SPS_265, PPS_265].map(hex);
    let arrays = sets.iter().flat_map(|set| [vec![set[0] >> 1, 0, 1], sized(2, set)].concat());
    let config: Vec<u8> = [1; 21].into_iter().chain([0x0f, 3]).chain(arrays).collect();
    let key = slice(&[0x26, 1], 30);
    let heads: [(&[u8], &[u8]); 3] = [
        (b"\x1c\0\0\0\0", b"\x1c\x01\0\0\0"),
        (b"\x90hvc1", b"\x91hvc1\0\0\0"),
        (b"\x90hvc1", b"\x93hvc1"),
    ];
    for (first, second) in heads {
        let mut bench = Bench::new(&SourceFormat::Flv);
        bench.take(FLV_VIDEO, &flv_packet(0, &[first, &config].concat()));
        bench.take(FLV_VIDEO, &flv_packet(0, &[second, &sized(4, &key)].concat()));
        bench.take(FLV_SOUND, &flv_packet(0, &[0x72, 0xd5, 0xd5]));
        assert_eq!(bench.units[0].bytes, annex_b(&[&sets[0], &sets[1], &sets[2], &key]));
        let codecs: Vec<_> = bench.units.iter().map(|unit| unit.codec).collect();
        assert_eq!(codecs, [UnitCodec::H265, UnitCodec::Alaw]);
    }
}

/// With a time below 128 ticks, or none.
fn pes(id: u8, ticks: Option<u8>, payload: &[u8]) -> Vec<u8> {
    let head = ticks.map_or(vec![0x80, 0, 0], |at| vec![0x80, 0x80, 5, 0x21, 0, 1, 0, at * 2 + 1]);
    [vec![0, 0, 1, id], sized(2, &[&head, payload].concat())].concat()
}

/// A key frame in two packets, a private packet, sound, and two more frames.
pub(super) fn program(key: &[u8]) -> Vec<u8> {
    let pack = hex("000001ba440004000401000003faffff");
    // The length of its list of streams wrongly counts the checksum.
    let map = hex("000001bc0012e0ff0000000c1be0000090c0000000000000");
    let (front, back) = key.split_at(key.len() / 2);
    let delta = annex_b(&[&slice(&[0x41], 9)]);
    let first = [pes(0xe0, Some(1), front), pes(0xe0, None, back), pes(0xbd, Some(1), &delta)];
    let rest = [
        pes(0xc0, Some(1), &[0xd5; 160]),
        pes(0xe0, Some(50), &delta),
        pes(0xe0, Some(99), &delta),
    ];
    [pack, map, first.concat(), rest.concat()].concat()
}

#[test]
fn sound_in_a_program_stream_may_be_timed_in_samples() {
    let mut bench = Bench::rtp(RtpCodec::Ps, None, true);
    bench.take(0, &rtp(0, 0, false, &hex("000001bc000ee0ff0000000490c0000000000000")));
    for nth in 0..7 {
        bench.now_ms += 2;
        bench.take(0, &rtp(1 + u16::from(nth), 0, false, &pes(0xc0, Some(16 * nth), &[0xd5; 16])));
    }
    let times: Vec<_> = bench.units.iter().map(|unit| unit.at_ns).collect();
    assert_eq!(times.len(), 7);
    assert!(times.windows(2).all(|pair| pair[1] - pair[0] == 2 * MS), "{times:?}");
}

#[test]
fn a_program_stream_whose_map_names_the_other_codec_is_read_by_its_parameter_sets() {
    let key = annex_b(&[&hex(SPS), &hex(PPS), &slice(&[0x65], 300)]);
    let mut stream = program(&key);
    let kind = stream.windows(2).position(|entry| entry == [0x1b, 0xe0]).unwrap();
    stream[kind] = 0x24;
    let mut bench = Bench::rtp(RtpCodec::Ps, None, true);
    bench.take(0, &rtp(0, 0, false, &stream));
    bench.take(0, &rtp(1, 0, false, &stream));
    assert_eq!(bench.kinds(), [Sound, Key, Delta, Delta, Sound, Key, Delta]);
    assert_eq!((bench.units[5].codec, &bench.units[5].bytes), (UnitCodec::H264, &key));
}

proptest! {
    #[test]
    fn a_program_stream_is_read_wherever_its_packets_cut_it(size in 1_usize..400) {
        let key = annex_b(&[&hex(SPS), &hex(PPS), &slice(&[0x65], 300)]);
        let mut bench = Bench::rtp(RtpCodec::Ps, None, true);
        for (nth, piece) in program(&key).chunks(size).enumerate() {
            bench.take(0, &rtp(nth as u16, 0, false, piece));
        }
        prop_assert_eq!(bench.kinds(), [Sound, Key, Delta]);
        prop_assert_eq!((bench.units[0].codec, &bench.units[1].bytes), (UnitCodec::Alaw, &key));
    }
}
