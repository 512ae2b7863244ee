//! Where frames lie in a live MP4 stream. Sources tell only when a frame is shown; decoding times
//! are made here, end to end and without waiting for the next frame.

use core::ops::Range;

const FIRST_FRAME_DURATION_MS: u32 = 40;
/// A longer pause of the source is shortened to this.
const FRAME_DURATION_MAX_MS: u32 = 1_000;
/// Among B-frames a longer step is a pause, which is left out.
const REORDERED_STEP_MAX_MS: u32 = 2_000;
/// So many frames later, the neighbours of a frame in the order of showing are known.
const REORDER_DEPTH_MAX: usize = 4;

/// In ticks of its track.
#[derive(Debug)]
pub(super) struct SampleTime {
    pub(super) decoded: Range<u64>,
    /// How much later it is shown; negative for a B-frame.
    pub(super) offset: i32,
}

#[derive(Debug, Default)]
pub(super) struct PictureTimeline {
    /// Where the stream begins.
    start_ms: u64,
    /// The next decoding time.
    end_ms: u64,
    /// When the newest frame was taken, and where that lies in the stream.
    newest: Option<(u32, u64)>,
    /// With B-frames: where the last few frames are shown, in that order.
    shown: Vec<u64>,
}

impl PictureTimeline {
    /// For a stream that begins where this one ends.
    pub(super) fn following(&self) -> Self {
        let shown_ms =
            self.shown.last().map_or(0, |last| last + u64::from(FIRST_FRAME_DURATION_MS));
        let end_ms = self.end_ms.max(shown_ms);
        Self { start_ms: end_ms, end_ms, ..Self::default() }
    }

    pub(super) fn is_reordered(&self) -> bool {
        !self.shown.is_empty()
    }

    /// Where a time of the source lies. `None`: far from the picture.
    pub(super) fn place_of(&self, at_ms: u32) -> Option<u64> {
        let (newest_ms, place) = self.newest?;
        let ahead_ms = at_ms.wrapping_sub(newest_ms).cast_signed();
        let is_near = ahead_ms.unsigned_abs() <= FRAME_DURATION_MAX_MS;
        place.checked_add_signed(ahead_ms.into()).filter(|place| is_near && *place >= self.start_ms)
    }

    /// `None`: it would be shown before the stream begins, and builds on what is not in it.
    pub(super) fn frame(&mut self, at_ms: u32, is_reordered: bool) -> Option<SampleTime> {
        let start = self.end_ms;
        let step_ms = self.newest.map(|(newest_ms, _)| at_ms.wrapping_sub(newest_ms).cast_signed());
        if !is_reordered && !self.is_reordered() {
            // A frame lasts as long as the one before it did.
            let duration = step_ms.and_then(|step_ms| u32::try_from(step_ms).ok());
            let duration = duration.unwrap_or(FIRST_FRAME_DURATION_MS);
            self.end_ms += u64::from(duration.clamp(1, FRAME_DURATION_MAX_MS));
            self.newest = Some((at_ms, self.end_ms));
            return Some(SampleTime { decoded: start..self.end_ms, offset: 0 });
        }
        let shown = self.show(at_ms, step_ms).filter(|shown| *shown >= self.start_ms)?;
        let offset = i32::try_from(shown.wrapping_sub(start).cast_signed()).ok()?;
        self.end_ms += self.duration(shown);
        Some(SampleTime { decoded: start..self.end_ms, offset })
    }

    /// Where a frame of a stream with B-frames is shown.
    fn show(&mut self, at_ms: u32, step_ms: Option<i32>) -> Option<u64> {
        let step_ms = step_ms.filter(|step_ms| step_ms.unsigned_abs() <= REORDERED_STEP_MAX_MS);
        let Some((newest_ms, place)) = self.newest else {
            return Some(self.newest.insert((at_ms, self.end_ms)).1);
        };
        match step_ms {
            // The first B-frame of a stream that seemed to have none follows what was sent.
            Some(step_ms @ ..0) if !self.is_reordered() => {
                self.newest = Some((newest_ms, place + u64::from(step_ms.unsigned_abs())));
                Some(place)
            }
            Some(step_ms @ ..0) => place.checked_add_signed(step_ms.into()),
            _ => {
                let step_ms = step_ms.map_or(FIRST_FRAME_DURATION_MS, i32::unsigned_abs);
                Some(self.newest.insert((at_ms, place + u64::from(step_ms.max(1)))).1)
            }
        }
    }

    /// The distances between shown frames become durations a few frames late, so nothing drifts.
    fn duration(&mut self, shown: u64) -> u64 {
        self.shown.insert(self.shown.partition_point(|other| *other < shown), shown);
        let duration = match *self.shown.as_slice() {
            [first, second, _, ..] => second - first,
            _ => FIRST_FRAME_DURATION_MS.into(),
        };
        if self.shown.len() > REORDER_DEPTH_MAX {
            self.shown.remove(0);
        }
        duration.clamp(1, REORDERED_STEP_MAX_MS.into())
    }
}
