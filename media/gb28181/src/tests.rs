//! Ids, steering, SDP and the program stream.

use proptest::prelude::*;
use weir_media_rules::camera::{
    RtpCodec, RtpTrack, SourceFormat, SourceUnpacker, UnpackReport, Unpacked,
};
use weir_media_rules::video::UnitCodec;

use crate::id::GbId;
use crate::mux::{FrameTicks, GbRtpPacker, PsMuxer};
use crate::ptz::PtzCommand;
use crate::sdp::{GbDirection, GbPayload, GbSdp, GbSdpError, GbTransport};

fn platform() -> GbId {
    GbId::parse("34020000002000000001").unwrap()
}

#[test]
fn an_id_has_twenty_digits() {
    assert_eq!((platform().domain().as_str(), platform().type_code()), ("3402000000", 200));
    assert_eq!(platform().live_ssrc(7_686), 200_007_686);
    assert_eq!(GbId::parse("00000000001310000001").unwrap().to_string(), "00000000001310000001");
    assert_eq!([GbId::parse("340200"), GbId::parse("+4020000002000000001")], [None, None]);
}

#[test]
fn steering_is_spelt_as_other_platforms_spell_it() {
    let left = PtzCommand::Move { pan: -31, tilt: 0, zoom: 0 };
    assert_eq!(left.to_hex(), "A50F01021F0000D6");
    assert_eq!(PtzCommand::STOP.to_hex(), "A50F0100000000B5");
    assert_eq!(PtzCommand::GoToPreset(3).to_hex(), "A50F01820003003A");
    let right = PtzCommand::Move { pan: 144, tilt: 0, zoom: 0 };
    assert_eq!(PtzCommand::parse("a50f4d0190000092"), Some(right));
}

const DAHUA_ANSWER: &str = "v=0\no=34020000001310000001 0 0 IN IP4 192.0.2.108\ns=Play\n\
    i=VCam Live Video\nc=IN IP4 192.0.2.108\nt=0 0\nm=video 10032 TCP/RTP/AVP 96\na=sendonly\n\
    a=rtpmap:96 PS/90000\na=streamprofile:0\na=setup:active\na=connection:new\ny=0200005549\n\
    f=v/0/0/0/0/0a/0/0/0\n\n";

#[test]
fn a_recorders_answer_is_read() {
    let sdp = GbSdp::read(DAHUA_ANSWER.as_bytes()).unwrap();
    assert_eq!(sdp.address.to_string(), "192.0.2.108:10032");
    assert_eq!((sdp.transport, sdp.direction), (GbTransport::TcpActive, GbDirection::Send));
    assert_eq!((sdp.ssrc, sdp.stream), (Some(200_005_549), Some(0)));
    assert_eq!(sdp.formats, [(96, GbPayload::Ps)]);
    let other = DAHUA_ANSWER.replace("PS/", "SVAC/");
    assert_eq!(GbSdp::read(other.as_bytes()), Err(GbSdpError("a=rtpmap")));
}

#[test]
fn an_offer_asks_for_the_second_stream_in_both_ways() {
    let address = "192.0.2.1:9000".parse().unwrap();
    let offer = GbSdp::live_offer(platform(), address, GbTransport::TcpPassive, 200_000_001, 1);
    let expected = "v=0\no=34020000002000000001 0 0 IN IP4 192.0.2.1\ns=Play\nc=IN IP4 192.0.2.1\n\
        t=0 0\nm=video 9000 TCP/RTP/AVP 96\na=recvonly\na=rtpmap:96 PS/90000\na=setup:passive\n\
        a=connection:new\na=streamnumber:1\na=streamprofile:1\ny=0200000001\n";
    assert_eq!(offer.write(), expected.replace('\n', "\r\n"));
    assert_eq!(offer.answer(platform(), address).unwrap().transport, GbTransport::TcpActive);
}

#[test]
fn talk_back_is_bare_sound_where_the_device_takes_it() {
    for (numbers, format) in [("96 8", (8, GbPayload::Alaw)), ("96", (96, GbPayload::Ps))] {
        let offer = format!("c=IN IP4 192.0.2.9\nm=audio 63086 RTP/AVP {numbers}\na=recvonly\n");
        let offer = GbSdp::read(offer.as_bytes()).unwrap();
        let answer = offer.answer(platform(), "192.0.2.1:9000".parse().unwrap()).unwrap();
        assert_eq!(answer.formats, [format]);
        assert!(answer.write().ends_with("f=v/////a/1/8/1\r\n"));
    }
}

#[test]
fn a_stream_begins_with_a_key_frame_and_its_map() {
    assert!(PsMuxer::new(&[UnitCodec::Opus]).is_none());
    assert!(PsMuxer::new(&[UnitCodec::H264, UnitCodec::H265]).is_none());
    let mut muxer = PsMuxer::new(&[UnitCodec::H264]).unwrap();
    assert_eq!(muxer.pack(UnitCodec::H264, false, 0, &[1]), None);
    let pack = muxer.pack(UnitCodec::H264, true, 0, &[7]).unwrap();
    assert_eq!(pack[..10], [0, 0, 1, 0xba, 0x44, 0, 4, 0, 4, 1]);
    assert_eq!(pack[29..45], [0, 0, 1, 0xbc, 0, 14, 0xe0, 0xff, 0, 0, 0, 4, 0x1b, 0xe0, 0, 0]);
    assert_eq!(pack[49..], [0, 0, 1, 0xe0, 0, 9, 0x84, 0x80, 5, 0x21, 0, 1, 0, 1, 7]);
}

#[test]
fn a_frame_that_is_shown_later_has_both_times() {
    let mut muxer = PsMuxer::new(&[UnitCodec::H264]).unwrap();
    let pack =
        muxer.pack(UnitCodec::H264, true, FrameTicks { decoded: 1, shown: 2 }, &[7]).unwrap();
    assert_eq!(pack[53..], [0, 14, 0x84, 0xc0, 10, 0x31, 0, 1, 0, 5, 0x11, 0, 1, 0, 3, 7]);
}

#[test]
fn sound_over_tcp_is_framed_and_numbered() {
    let mut packer = GbRtpPacker { payload_type: 8, ssrc: 5, sequence: u16::MAX, is_tcp: true };
    let packets = packer.g711(16, &[1, 2, 3], 2);
    assert_eq!(packets[0], [0, 14, 0x80, 8, 255, 255, 0, 0, 0, 16, 0, 0, 0, 5, 1, 2]);
    assert_eq!(packets[1], [0, 13, 0x80, 8, 0, 0, 0, 0, 0, 18, 0, 0, 0, 5, 3]);
}

/// Parameter sets of H.264, and the start of an IDR slice.
const KEY_FRAME: &[u8] = b"\0\0\0\x01\x67\x42\xc0\x0a\xda\x7b\x01\x10\0\0\0\x01\x68\xce\x0f\xc8\
    \0\0\0\x01\x65\x88";

#[test]
fn a_stream_without_a_map_and_with_shifted_headers_is_read() {
    let tracks = vec![RtpTrack { codec: RtpCodec::Ps, clock: 90_000, config: None }];
    let mut reader = SourceUnpacker::new(&SourceFormat::Rtp { tracks, is_ordered: true });
    let mut muxer = PsMuxer::new(&[UnitCodec::H264]).unwrap();
    let mut packer = GbRtpPacker { payload_type: 96, ssrc: 1, sequence: 0, is_tcp: false };
    let mut read = Vec::new();
    for index in 0..3_u64 {
        let mut pack = muxer.pack(UnitCodec::H264, true, index * 3_600, KEY_FRAME).unwrap();
        let map = pack.windows(4).position(|code| code == [0, 0, 1, 0xbc]).unwrap();
        pack[map + 3] = 0xbb;
        let pes = pack.windows(4).position(|code| code == [0, 0, 1, 0xe0]).unwrap();
        let time = pack.split_off(pes)[9..14].to_vec();
        let head = [0, 0, 1, 0xe0, 0, 13 + KEY_FRAME.len() as u8, 0xc0, 10];
        pack.extend([&head[..], &time, &time, &[0], KEY_FRAME].concat());
        for packet in packer.program(index * 3_600, &pack) {
            read.extend(reader.take(index * 40_000_000, 0, &packet));
        }
    }
    let is_h264 = |one| matches!(one, Unpacked::Unit(unit) if unit.codec == UnitCodec::H264);
    assert!(read.into_iter().any(is_h264));
}

#[test]
fn noise_in_the_packets_of_a_playing_stream_is_reported_as_damage() {
    let tracks = vec![RtpTrack { codec: RtpCodec::Ps, clock: 90_000, config: None }];
    let mut reader = SourceUnpacker::new(&SourceFormat::Rtp { tracks, is_ordered: true });
    let mut muxer = PsMuxer::new(&[UnitCodec::H264]).unwrap();
    let mut packer = GbRtpPacker { payload_type: 96, ssrc: 1, sequence: 0, is_tcp: false };
    let (mut read, noise) = (Vec::new(), (0..=255).rev().collect::<Vec<u8>>());
    for index in 0..60_u64 {
        let pack = muxer.pack(UnitCodec::H264, true, index * 9_000, KEY_FRAME).unwrap();
        for packet in packer.program(index * 9_000, if index < 5 { &pack } else { &noise }) {
            read.extend(reader.take(index * 100_000_000, 0, &packet));
        }
    }
    assert!(matches!(read.first(), Some(Unpacked::Unit(_))));
    assert_eq!(read.last(), Some(&Unpacked::Report(UnpackReport::Damaged)));
}

proptest! {
    #[test]
    fn steering_is_read_back(pan in -255..=255_i16, tilt in -255..=255_i16, zoom in -15..=15_i8) {
        let command = PtzCommand::Move { pan, tilt, zoom };
        prop_assert_eq!(PtzCommand::parse(&command.to_hex()), Some(command));
    }

    #[test]
    fn damaged_sdp_is_refused_or_stable(at in 0..DAHUA_ANSWER.len(), byte in any::<u8>()) {
        let mut bytes = DAHUA_ANSWER.as_bytes().to_vec();
        bytes[at] = byte;
        if let Ok(sdp) = GbSdp::read(&bytes) {
            prop_assert_eq!(GbSdp::read(sdp.write().as_bytes()), Ok(sdp));
        }
    }

    #[test]
    fn our_reader_gets_the_frame_back(length in 1..150_000_usize, start in 0..(1_u64 << 34)) {
        let frame = [KEY_FRAME.to_vec(), vec![0x55; length]].concat();
        let tracks = vec![RtpTrack { codec: RtpCodec::Ps, clock: 90_000, config: None }];
        let mut reader = SourceUnpacker::new(&SourceFormat::Rtp { tracks, is_ordered: true });
        let mut muxer = PsMuxer::new(&[UnitCodec::H264, UnitCodec::Alaw]).unwrap();
        let mut packer = GbRtpPacker { payload_type: 96, ssrc: 1, sequence: 65_530, is_tcp: false };
        let mut read = Vec::new();
        for index in 0..3_u64 {
            let ticks = start + index * 3_600;
            let pack = muxer.pack(UnitCodec::H264, true, ticks, &frame).unwrap();
            for packet in packer.program(ticks, &pack) {
                read.extend(reader.take(index * 40_000_000, 0, &packet));
            }
        }
        let slice = &frame[KEY_FRAME.len() - 2..];
        let is_whole =
            |one: &Unpacked| matches!(one, Unpacked::Unit(unit) if unit.bytes.ends_with(slice));
        prop_assert!(read.iter().any(is_whole));
    }
}
