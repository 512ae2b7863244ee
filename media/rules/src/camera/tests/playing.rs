//! MP4, and the time of sound.

use super::*;
use crate::video::VideoUnit;

fn unit(kind: UnitKind, codec: UnitCodec, at_ms: u32, nals: &[Vec<u8>]) -> VideoUnit {
    let bytes = annex_b(&nals.iter().map(Vec::as_slice).collect::<Vec<_>>());
    VideoUnit { kind, codec, at_ms, is_reordered: false, bytes }
}

/// So many bytes, from so far behind the name of a box.
fn field<'a>(bytes: &'a [u8], name: &[u8; 4], offset: usize, length: usize) -> &'a [u8] {
    let at = bytes.windows(4).position(|four| four == name).unwrap();
    &bytes[at + 4 + offset..][..length]
}

#[test]
fn a_stream_begins_with_its_codec_and_size_and_anew_when_they_change() {
    let h264 = unit(UnitKind::Key, UnitCodec::H264, 0, &[hex(SPS), hex(PPS), slice(&[0x65], 9)]);
    let sets = [hex(VPS_265), hex(SPS_265), hex(PPS_265), slice(&[0x26, 1], 9)];
    let h265 = unit(UnitKind::Key, UnitCodec::H265, 0, &sets);
    let mut muxer = Mp4Muxer::default();
    let first = muxer.unit(&h264, false).unwrap();
    assert_eq!(first.media_type.unwrap(), "video/mp4; codecs=\"avc1.640028\"");
    assert_eq!(field(&first.bytes, b"avc1", 24, 4), hex("07800438"), "1920×1080");
    assert_eq!(muxer.unit(&h264, false).unwrap().media_type, None);
    let second = muxer.unit(&h265, true).unwrap();
    assert_eq!(second.media_type.unwrap(), "video/mp4; codecs=\"hvc1.1.6.L150.90,opus\"");
    assert_eq!(field(&second.bytes, b"hvc1", 24, 4), hex("0f000870"), "3840×2160");
}

#[test]
fn the_timeline_has_no_hole_where_the_source_pauses() {
    let mut muxer = Mp4Muxer::default();
    let delta = |at_ms| unit(UnitKind::Delta, UnitCodec::H264, at_ms, &[slice(&[0x41], 9)]);
    assert_eq!(muxer.unit(&delta(0), false), None, "nothing comes before a key frame");
    let key = unit(UnitKind::Key, UnitCodec::H264, u32::MAX, &[hex(SPS), hex(PPS)]);
    let mut end = 0;
    for unit in [key, delta(66), delta(90_000), delta(500)] {
        let bytes = muxer.unit(&unit, false).unwrap().bytes;
        assert_eq!(field(&bytes, b"tfdt", 4, 8), u64::to_be_bytes(end));
        end += u64::from(u32::from_be_bytes(field(&bytes, b"trun", 12, 4).try_into().unwrap()));
    }
    assert_eq!(end, 40 + 67 + 1_000 + 40);
}

#[test]
fn b_frames_are_decoded_as_they_come_and_shown_at_their_own_times() {
    let frame = |kind, at_ms| VideoUnit {
        is_reordered: true,
        ..unit(kind, UnitCodec::H264, at_ms, &[hex(SPS), hex(PPS), slice(&[0x41], 9)])
    };
    let (mut muxer, mut end) = (Mp4Muxer::default(), 0_i32);
    let pyramids = (0..50).flat_map(|nth| [400, 200, 100, 300].map(|at_ms| nth * 400 + at_ms));
    for at_ms in [0_u32].into_iter().chain(pyramids) {
        let kind = if at_ms % 2_000 == 0 { UnitKind::Key } else { UnitKind::Delta };
        let bytes = muxer.unit(&frame(kind, 7_000 + at_ms), false).unwrap().bytes;
        let word = |at| i32::from_be_bytes(field(&bytes, b"trun", at, 4).try_into().unwrap());
        assert_eq!(field(&bytes, b"tfdt", 4, 8), i64::from(end).to_be_bytes());
        assert_eq!(end + word(24), at_ms.cast_signed());
        assert!(word(24).abs() <= 500, "decoding drifts from showing: {}", word(24));
        end += word(12);
        let leads = at_ms == 0 && muxer.unit(&frame(UnitKind::Delta, 6_900), false).is_some();
        assert!(!leads, "a frame that builds on the group before the first was kept");
    }
}

#[test]
fn sound_lies_end_to_end_through_jitter_and_catches_up_after_a_pause() {
    assert_eq!(sound_samples(UnitCodec::Opus, &[0xfc]), Some(960));
    assert_eq!(sound_samples(UnitCodec::Alaw, &[0; 160]), Some(960));
    let mut clock = SoundClock::default();
    let placed = [0, 27, 33, 1_000, 500].map(|at_ms| clock.place(at_ms, 960));
    assert_eq!(
        placed,
        [Some(0..960), Some(960..1_920), Some(1_920..2_880), Some(2_880..48_960), None]
    );
}

#[test]
fn a_player_that_reads_only_the_first_header_follows_a_change_of_parameter_sets() {
    let key = |at_ms, pps: &str| {
        unit(UnitKind::Key, UnitCodec::H264, at_ms, &[hex(SPS), hex(pps), slice(&[0x65], 9)])
    };
    let mut muxer = Mp4Muxer::default();
    let keys = [key(0, PPS), key(900, PPS), key(1_800, "68ce3c80"), key(2_700, "68ce3c80")];
    let told = keys.map(|key| {
        let Mp4Piece { media_type, bytes } = muxer.unit(&key, false).unwrap();
        let decoded = u64::from_be_bytes(field(&bytes, b"tfdt", 4, 8).try_into().unwrap());
        (media_type.is_some(), decoded, field(&bytes, b"mdat", 4, 1)[0])
    });
    assert_eq!(told, [(true, 0, 0x65), (false, 40, 0x65), (true, 940, 0x67), (false, 980, 0x65)]);
}

#[test]
fn supplemental_information_is_kept_from_browsers_and_stays_in_files() {
    let cases = [
        (UnitCodec::H264, vec![hex(SPS), hex(PPS)], "0605", slice(&[0x65], 9)),
        (
            UnitCodec::H265,
            vec![hex(VPS_265), hex(SPS_265), hex(PPS_265)],
            "4e0105",
            slice(&[0x26, 1], 9),
        ),
    ];
    for (codec, sets, head, picture) in cases {
        let message = [&hex(head), &b"\x10a maker's secret\x80"[..]].concat();
        let key = unit(UnitKind::Key, codec, 0, &[sets, vec![message, picture.clone()]].concat());
        let has_message = |bytes: &[u8]| bytes.windows(5).any(|five| five == b"maker");
        let live = Mp4Muxer::default().unit(&key, false).unwrap().bytes;
        assert!(!has_message(&live) && live.ends_with(&picture));
        assert!(has_message(&mp4::picture_sample(&key)));
    }
}
