//! What a camera or a drone may send: RTP, program streams and FLV tags, and the MP4 made of them.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_media_rules::camera::pipe::PipeHead;
use weir_media_rules::camera::{
    Mp4Muxer, RtpCodec, RtpTrack, SourceFormat, SourceUnpacker, Unpacked,
};
use weir_media_rules::video::VideoUnit;

// The format, then packets, each after its track and its length and 20 ms later.
fuzz_target!(|bytes: &[u8]| {
    use RtpCodec::{Aac, Alaw, H264, H265, Opus, Ps, Vp8};
    let _ = PipeHead::read(&mut { bytes });
    let Some((&choice, mut rest)) = bytes.split_first() else { return };
    let track = |codec| RtpTrack { codec, clock: 90_000, config: Some("1408".into()) };
    let tracks = [H264, H265, Ps, Aac, Opus, Alaw, Vp8].map(track).into();
    let rtp = SourceFormat::Rtp { tracks, is_ordered: choice & 2 == 0 };
    let mut unpacker = SourceUnpacker::new(if choice & 1 == 0 { &rtp } else { &SourceFormat::Flv });
    let (mut muxer, mut now_ms) = (Mp4Muxer::default(), 0);
    while let Some((&[track, length], after)) = rest.split_first_chunk() {
        let packet;
        (packet, rest) = after.split_at(usize::from(length).min(after.len()));
        now_ms += 20;
        for unpacked in unpacker.take(now_ms * 1_000_000, track % 10, packet) {
            let Unpacked::Unit(unit) = unpacked else { continue };
            let (kind, codec, at_ms) = (unit.kind, unit.codec, (unit.at_ns / 1_000_000) as u32);
            let (is_reordered, bytes) = (unit.is_reordered, unit.bytes);
            muxer.unit(&VideoUnit { kind, codec, at_ms, is_reordered, bytes }, true);
        }
    }
});
