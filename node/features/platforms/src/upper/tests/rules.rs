//! Packets, commands and messages, without a node.

use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::CatalogItem;
use weir_gb28181::mux::GbRtpPacker;
use weir_gb28181::ptz::PtzCommand;
use weir_media_rules::camera::steering::{Motion, SteerCommand};
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};
use weir_model::codec::{decode, encode};
use weir_model::directory::{Camera, CameraPreset, CameraSettings};

use super::DEVICE;
use crate::upper::api::{UppersReply, UppersRequest};
use crate::upper::heads::translate;
use crate::upper::offer::OfferedChannel;
use crate::upper::packer::PicturePacker;

#[test]
fn messages_read_as_they_were_written() {
    record_samples::check("uppers-request", encode::<UppersRequest>, decode);
    record_samples::check("uppers-reply", encode::<UppersReply>, decode);
}

#[test]
fn a_stream_begins_at_a_key_frame_keeps_its_time_and_takes_up_sound_at_the_next() {
    let rtp = GbRtpPacker { payload_type: 96, ssrc: 5, sequence: 0, is_tcp: false };
    let mut packer = PicturePacker::new(rtp);
    let mut pack = |kind, codec, at_ms, sound| {
        let unit = VideoUnit { kind, codec, at_ms, is_reordered: false, bytes: vec![7; 100] };
        packer.pack(&unit, sound).concat()
    };
    let time = |packet: &[u8]| u32::from_be_bytes(packet[4..8].try_into().unwrap());
    let maps = |packet: &[u8], stream: [u8; 2]| packet.windows(2).any(|bytes| bytes == stream);
    let (h265, alaw) = (UnitCodec::H265, UnitCodec::Alaw);

    assert!(pack(UnitKind::Delta, h265, 0, None).is_empty());
    let first = pack(UnitKind::Key, h265, u32::MAX - 9, Some(UnitCodec::Opus));
    assert!(maps(&first, [0x24, 0xe0]) && !maps(&first, [0x90, 0xc0]));
    assert_eq!(time(&pack(UnitKind::Delta, h265, 30, None)) - time(&first), 3_600);
    assert!(pack(UnitKind::Sound, alaw, 40, Some(alaw)).is_empty());
    assert!(pack(UnitKind::Still, UnitCodec::Jpeg, 50, None).is_empty());
    let second = pack(UnitKind::Key, h265, 70, Some(alaw));
    assert!(maps(&second, [0x90, 0xc0]));
    assert!(maps(&first, [0xe0, 0xff]) && maps(&second, [0xe1, 0xff]), "the map's version rises");
    assert_eq!(time(&second) - time(&pack(UnitKind::Sound, alaw, 60, Some(alaw))), 900);
}

#[test]
fn b_frames_are_decoded_in_order_and_before_they_are_shown() {
    let rtp = GbRtpPacker { payload_type: 96, ssrc: 5, sequence: 0, is_tcp: false };
    let mut packer = PicturePacker::new(rtp);
    let low_bits = |time: &[u8]| {
        let part = |at: usize| u32::from(u16::from_be_bytes([time[at], time[at + 1]]) >> 1);
        (part(1) << 15) | part(3)
    };
    let order = (0..5).flat_map(|group| [4, 2, 1, 3].map(|frame| group * 4 + frame));
    let frames = [0].into_iter().chain(order).enumerate().map(|(nth, frame): (_, u32)| {
        let kind = if nth == 0 { UnitKind::Key } else { UnitKind::Delta };
        let unit = VideoUnit::picture(kind, frame * 40, vec![7]);
        let packet = packer.pack(&VideoUnit { is_reordered: nth > 1, ..unit }, None).concat();
        let pes = &packet[packet.windows(4).rposition(|code| code == [0, 0, 1, 0xe0]).unwrap()..];
        let decoded = low_bits(&pes[if pes[7] == 0xc0 { 14 } else { 9 }..]);
        (frame, decoded, low_bits(&pes[9..]))
    });
    let frames: Vec<_> = frames.collect();
    assert!(frames.iter().all(|(_, decoded, shown)| decoded <= shown), "{frames:?}");
    assert!(frames.is_sorted_by(|one, next| one.1 < next.1), "{frames:?}");
    for pair in frames[12..].windows(2) {
        assert_eq!(pair[1].1 - pair[0].1, 3_600, "{frames:?}");
        assert_eq!(pair[1].2 - pair[1].0 * 3_600, pair[0].2 - pair[0].0 * 3_600);
    }
}

#[test]
fn presets_with_words_are_counted_and_a_satellite_gets_steps() {
    let preset = |token: &str| CameraPreset { token: token.into(), ..CameraPreset::default() };
    let (id, site) = ("dome".parse().unwrap(), "HQ".parse().unwrap());
    let presets = vec![preset("2"), preset("gate")];
    let mut channel = OfferedChannel {
        camera: Camera { id, site, name: String::new(), url: String::new() },
        settings: CameraSettings { steers: true, presets, ..CameraSettings::default() },
        item: CatalogItem::new(GbId::parse(DEVICE).unwrap(), ""),
    };
    let preset = |number| translate(&channel, PtzCommand::GoToPreset(number), false);
    assert_eq!([2, 3].map(preset), [Some(SteerCommand::Preset("gate".into())), None]);
    let slow = PtzCommand::Move { pan: -1, tilt: 128, zoom: 15 };
    assert_eq!(translate(&channel, slow, true), Some(SteerCommand::Step(Motion::new(-1, 50, 100))));
    assert_eq!(translate(&channel, PtzCommand::STOP, true), None);
    channel.settings.steers = false;
    assert_eq!(translate(&channel, slow, false), None);
}
