//! Damaged streams, and pipes that carry anything.

use proptest::prelude::*;
use proptest::sample::Index;

use super::clock::LEAD_MAX_NS;
use super::pipe::{PACKET_MAX, PIPE_HEAD_BYTES, PipeHead, PipeKind};
use super::*;
use crate::video::{UNIT_MAX, VideoUnit};

/// Bytes that are nearly right reach further than random ones.
fn damaged() -> impl Strategy<Value = Vec<u8>> {
    let key = annex_b(&[&hex(SPS), &hex(PPS), &slice(&[0x65], 9)]);
    let h265 = annex_b(&[&hex(VPS_265), &hex(SPS_265), &hex(PPS_265), &slice(&[0x26, 1], 9)]);
    let whole = vec![
        containers::program(&key),
        containers::avc_config(),
        [&[0x17, 1, 0, 0, 0], &key[..]].concat(),
        h265[4..].to_vec(),
        key[4..].to_vec(),
        hex("06010400000300010601c4800000000121b803"),
        hex("908092675042009d012a4001b40007"),
        vec![0, 32, 0, 16, 0, 24, 1, 2, 3, 4, 5],
    ];
    let changes = prop::collection::vec((any::<Index>(), any::<u8>()), 0..5);
    (prop::sample::select(whole), changes, any::<Option<Index>>()).prop_map(
        |(mut bytes, changes, cut)| {
            changes.into_iter().for_each(|(at, byte)| *at.get_mut(&mut bytes) = byte);
            bytes.truncate(cut.map_or(bytes.len(), |cut| cut.index(bytes.len())));
            bytes
        },
    )
}

proptest! {
    #[test]
    fn whatever_a_source_sends_is_unpacked_and_muxed_or_left_out(
        packets in prop::collection::vec((damaged(), any::<u32>(), 0_u16..3, any::<bool>()), 1..12),
    ) {
        use RtpCodec::{Aac, H264, H265, Opus, Ps, Vp8};
        let by_rtp = |codec| (Bench::rtp(codec, Some("1408"), false), 0);
        let flv = [FLV_VIDEO, FLV_SOUND].map(|track| (Bench::new(&SourceFormat::Flv), track));
        let codecs = [H264, H265, Vp8, Ps, Aac, Opus];
        for (mut bench, track) in codecs.map(by_rtp).into_iter().chain(flv) {
            let mut number = 0;
            for (bytes, ticks, step, marker) in &packets {
                (number, bench.now_ms) = (number + step, bench.now_ms + 300);
                match track {
                    0 => bench.take(0, &rtp(number, *ticks, *marker, bytes)),
                    _ => bench.take(track, &flv_packet(*ticks, bytes)),
                }
            }
            let mut muxer = Mp4Muxer::default();
            for SourceUnit { kind, codec, at_ns, is_reordered, bytes } in bench.units {
                prop_assert!(bytes.len() <= UNIT_MAX && at_ns <= bench.now_ms * MS + LEAD_MAX_NS);
                let at_ms = (at_ns / MS) as u32;
muxer.unit(&VideoUnit { kind, codec, at_ms, is_reordered, bytes }, true);
            }
        }
    }

    #[test]
    fn a_frame_of_a_pipe_says_what_was_written(id: u32, at_ns: u64, track: u8, body: Vec<u8>) {
        let (kind, codec) = (UnitKind::Delta, UnitCodec::H265);
        let unit = PipeKind::Unit { kind, codec, is_reordered: true };
        for kind in [unit, PipeKind::Packet { track }, PipeKind::Message] {
            let head = PipeHead { kind, id, at_ns };
            let read = PipeHead::read(&mut head.with(&body).as_slice()).unwrap();
            prop_assert_eq!(read, Some((head, body.clone())));
        }
    }

    #[test]
    fn no_head_asks_for_more_than_a_picture(bytes: [u8; PIPE_HEAD_BYTES], kind in 0_u8..40) {
        let mut bytes = bytes;
        bytes[..9].copy_from_slice(&[b'W', b'c', 2, kind, 0, 0, 0, 0, 0]);
        prop_assert!(!PipeHead::parse(&bytes).is_ok_and(|(_, length)| length > PACKET_MAX));
    }
}
