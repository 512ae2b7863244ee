//! Sound that is not understood, and sound beside a clock that runs slow.

use super::containers::{avc_config, program};
use super::*;
use crate::video::VideoUnit;

#[test]
fn sound_that_is_not_understood_is_named_once_and_the_picture_goes_on() {
    let mut flv = Bench::new(&SourceFormat::Flv);
    flv.take(FLV_VIDEO, &flv_packet(0, &avc_config()));
    (0..3).for_each(|nth| flv.take(FLV_SOUND, &flv_packet(nth * 26, &[0x2f, 0xff, 0xfb])));
    assert_eq!(flv.reports, [UnpackReport::UnknownSound("MP3".into())]);

    for (stream_type, name) in [(0x96, "G.726"), (0x11, "AAC LATM"), (0x03, "MP2/MP3")] {
        let mut stream = program(&annex_b(&[&hex(SPS), &hex(PPS), &slice(&[0x65], 30)]));
        let at = stream.windows(2).position(|two| two == [0x90, 0xc0]).unwrap();
        stream[at] = stream_type;
        let mut ps = Bench::rtp(RtpCodec::Ps, None, true);
        ps.take(0, &rtp(0, 0, false, &stream));
        assert_eq!(ps.reports, [UnpackReport::UnknownSound(name.into())]);
        assert_eq!(ps.kinds(), [UnitKind::Key, UnitKind::Delta]);
    }
}

/// A minute at ten pictures a second, with each clock at so many per cent of its rate. Returns how
/// many of the 3,000 packets of sound are in the MP4.
fn heard(picture_percent: u32, sound_percent: u32) -> usize {
    let track = |codec, clock| RtpTrack { codec, clock, config: None };
    let tracks = vec![track(RtpCodec::H264, 90_000), track(RtpCodec::Opus, 48_000)];
    let mut bench = Bench::new(&SourceFormat::Rtp { tracks, is_ordered: true });
    bench.take(0, &rtp(0, 0, false, &hex(SPS)));
    bench.take(0, &rtp(1, 0, false, &hex(PPS)));
    for nth in 0..3_000_u16 {
        if nth % 5 == 0 {
            let (number, header) = (nth / 5, if nth == 0 { 0x65 } else { 0x41 });
            let ticks = u32::from(number) * 90 * picture_percent;
            bench.take(0, &rtp(number + 2, ticks, true, &slice(&[header], 9)));
        }
        bench.take(1, &rtp(nth, u32::from(nth) * 96 * sound_percent / 10, true, &[0xfc, 1]));
        bench.now_ms += 20;
    }
    let mut muxer = Mp4Muxer::default();
    let kept = bench.units.into_iter().filter(|unit| {
        let SourceUnit { kind, codec, at_ns, is_reordered, bytes } = unit.clone();
        let unit = VideoUnit { kind, codec, at_ms: (at_ns / MS) as u32, is_reordered, bytes };
        muxer.unit(&unit, true).is_some() && kind == UnitKind::Sound
    });
    kept.count()
}

#[test]
fn a_camera_whose_clock_runs_slow_keeps_its_sound_in_mp4() {
    for (picture, sound) in [(100, 100), (97, 100), (97, 97), (80, 100), (60, 100), (100, 90)] {
        let heard = heard(picture, sound);
        assert!(heard >= 2_900, "{heard} with clocks at {picture}% and {sound}%");
    }
}
