//! A camera's units as the packets of one program stream.

use weir_gb28181::mux::{FrameTicks, GbRtpPacker, PsMuxer};
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};

const TICKS_PER_MS: i64 = 90;
/// Sound and B-frames may be older than the first picture.
const FIRST_TICKS: u64 = 900_000;
/// No frame comes after more than so many that are shown after it.
const REORDER_DEPTH_MAX: usize = 4;

/// Sources tell only when a frame is shown. Among B-frames, those times in their order, a few
/// frames late, are the times of decoding.
#[derive(Default)]
struct DecodingClock {
    last: Option<u64>,
    /// Times of showing that are not used yet, in order.
    unused: Vec<u64>,
}

impl DecodingClock {
    /// A frame is shown later than `shown` if it could not be decoded before: that is so for the
    /// first B-frame of a stream that seemed to have none.
    fn frame(&mut self, shown: u64, is_reordered: bool) -> FrameTicks {
        if !is_reordered {
            self.unused.clear();
            self.last = Some(shown);
            return shown.into();
        }
        let earliest = self.last.map_or(shown, |last| last.saturating_add_signed(TICKS_PER_MS));
        let shown = shown.max(earliest);
        self.unused.insert(self.unused.partition_point(|other| *other < shown), shown);
        let is_full = self.unused.len() > REORDER_DEPTH_MAX;
        let decoded = if is_full { self.unused.remove(0).max(earliest) } else { earliest };
        self.last = Some(decoded);
        FrameTicks { decoded, shown }
    }
}

pub(super) struct PicturePacker {
    rtp: GbRtpPacker,
    /// With the codecs in its map. `None` before the first key frame.
    muxer: Option<(PsMuxer, Vec<UnitCodec>)>,
    /// The last unit's time on both clocks.
    last: Option<(u32, u64)>,
    decoding: DecodingClock,
}

impl PicturePacker {
    pub(super) fn new(rtp: GbRtpPacker) -> Self {
        Self { rtp, muxer: None, last: None, decoding: DecodingClock::default() }
    }

    /// `sound` is the codec that the camera sends now. The map follows it at a key frame. Stills,
    /// and sound that PS cannot carry, give no packets.
    pub(super) fn pack(&mut self, unit: &VideoUnit, sound: Option<UnitCodec>) -> Vec<Vec<u8>> {
        let is_key = unit.kind == UnitKind::Key;
        if is_key {
            let sound = sound.filter(|codec| PsMuxer::new(&[*codec]).is_some());
            let codecs: Vec<UnitCodec> = [unit.codec].into_iter().chain(sound).collect();
            if self.muxer.as_ref().is_none_or(|(_, mapped)| *mapped != codecs)
                && let Some(mut muxer) = PsMuxer::new(&codecs)
            {
                if let Some((earlier, _)) = &self.muxer {
                    muxer = muxer.following(earlier);
                }
                self.muxer = Some((muxer, codecs));
            }
        }
        let Some((muxer, _)) = &mut self.muxer else { return Vec::new() };
        let ticks = self.last.map_or(FIRST_TICKS, |(at_ms, ticks)| {
            let passed_ms = unit.at_ms.wrapping_sub(at_ms).cast_signed();
            ticks.wrapping_add_signed(i64::from(passed_ms) * TICKS_PER_MS)
        });
        let times = match unit.kind {
            UnitKind::Key | UnitKind::Delta => self.decoding.frame(ticks, unit.is_reordered),
            _ => ticks.into(),
        };
        self.last = Some((unit.at_ms, times.shown));
        let pack = muxer.pack(unit.codec, is_key, times, &unit.bytes);
        self.rtp.program(times.shown, &pack.unwrap_or_default())
    }
}
