//! A camera's units as the packets of one program stream.

use weir_gb28181::mux::{GbRtpPacker, PsMuxer};
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};

const TICKS_PER_MS: i64 = 90;
/// Sound and B-frames may be older than the first picture.
const FIRST_TICKS: u64 = 900_000;

pub(super) struct PicturePacker {
    rtp: GbRtpPacker,
    /// With the codecs in its map. `None` before the first key frame.
    muxer: Option<(PsMuxer, Vec<UnitCodec>)>,
    /// The last unit's time on both clocks.
    last: Option<(u32, u64)>,
}

impl PicturePacker {
    pub(super) fn new(rtp: GbRtpPacker) -> Self {
        Self { rtp, muxer: None, last: None }
    }

    /// `sound` is the codec that the camera sends now. The map follows it at a key frame. Stills,
    /// and sound that PS cannot carry, give no packets.
    pub(super) fn pack(&mut self, unit: &VideoUnit, sound: Option<UnitCodec>) -> Vec<Vec<u8>> {
        let is_key = unit.kind == UnitKind::Key;
        if is_key {
            let sound = sound.filter(|codec| PsMuxer::new(&[*codec]).is_some());
            let codecs: Vec<UnitCodec> = [unit.codec].into_iter().chain(sound).collect();
            if self.muxer.as_ref().is_none_or(|(_, mapped)| *mapped != codecs) {
                self.muxer = PsMuxer::new(&codecs).map(|muxer| (muxer, codecs));
            }
        }
        let Some((muxer, _)) = &mut self.muxer else { return Vec::new() };
        let ticks = self.last.map_or(FIRST_TICKS, |(at_ms, ticks)| {
            let passed_ms = unit.at_ms.wrapping_sub(at_ms).cast_signed();
            ticks.wrapping_add_signed(i64::from(passed_ms) * TICKS_PER_MS)
        });
        self.last = Some((unit.at_ms, ticks));
        let pack = muxer.pack(unit.codec, is_key, ticks, &unit.bytes);
        self.rtp.program(ticks, &pack.unwrap_or_default())
    }
}
