//! Which frames of a recording are stored, and at what times.

use std::ops::Range;

use weir_footage::rules::format::Frame;
use weir_media_rules::camera::SourceUnit;
use weir_media_rules::video::UnitKind;

/// The page begins a new recording every ten seconds, unless the mobile holds it up.
const RECORDING_DURATION_MAX_MS: u64 = 120_000;
/// Footage takes a longer pause before a key frame for a gap.
const PAUSE_MAX_MS: i64 = 1_000;

/// The part of `asked` in which a link was open. `None`: it lies ahead, and cannot be judged yet.
pub(super) fn open_time(life: Range<u64>, asked: Range<u64>, now_ms: u64) -> Option<Range<u64>> {
    let earliest = match now_ms < life.start {
        // The clock was set back, so nobody knows when the link's life began by it.
        true => now_ms.saturating_sub(life.end.saturating_sub(life.start)),
        false => life.start,
    };
    (asked.start <= now_ms).then(|| asked.start.max(earliest)..asked.end.min(life.end).min(now_ms))
}

/// A recording by the node's clock.
#[derive(Debug)]
pub(super) struct TimedRecording {
    /// In decoding order.
    pictures: Vec<Frame>,
    sounds: Vec<Frame>,
}

impl TimedRecording {
    pub(super) fn new(began_ms: u64, units: Vec<SourceUnit>) -> Self {
        let first_ns = units.iter().map(|unit| unit.at_ns).min().unwrap_or(0);
        let has_b_frames = units.iter().any(|unit| unit.is_reordered);
        let frames =
            units.into_iter().filter_map(|SourceUnit { kind, codec, at_ns, bytes, .. }| {
                let ms = Some((at_ns - first_ns) / 1_000_000);
                let ms = ms.filter(|ms| *ms < RECORDING_DURATION_MAX_MS)?;
                let at_ms = i64::try_from(began_ms.checked_add(ms)?).ok()?;
                let is_reordered = has_b_frames && kind != UnitKind::Sound;
                Some(Frame {
                    kind,
                    codec,
                    at_ms,
                    is_reordered,
                    follows_loss: false,
                    bytes: bytes.into(),
                })
            });
        let (mut sounds, pictures): (Vec<_>, _) =
            frames.partition(|frame| frame.kind == UnitKind::Sound);
        sounds.sort_by_key(|frame| frame.at_ms);
        Self { pictures, sounds }
    }

    /// The time that its pictures cover.
    pub(super) fn span(&self) -> Range<u64> {
        let times = || self.pictures.iter().map(|frame| frame.at_ms.unsigned_abs());
        times().min().unwrap_or(0)..times().max().map_or(0, |last| last + 1)
    }

    /// Each key frame with the frames that build on it: their places, and the time that they cover.
    fn groups(&self) -> Vec<(Range<usize>, Range<i64>)> {
        let mut groups: Vec<(Range<usize>, Range<i64>)> = Vec::new();
        for (nth, frame) in self.pictures.iter().enumerate() {
            let (is_key, after_ms) = (frame.kind == UnitKind::Key, frame.at_ms.saturating_add(1));
            match groups.last_mut() {
                Some((_, time)) if is_key && frame.at_ms - time.end < PAUSE_MAX_MS => {
                    time.end = time.end.max(frame.at_ms);
                }
                Some((places, time)) if !is_key => {
                    (places.end, time.end) = (nth + 1, time.end.max(after_ms));
                }
                _ => {}
            }
            if is_key {
                groups.push((nth..nth + 1, frame.at_ms..after_ms));
            }
        }
        groups
    }

    /// What fills the missing times: from the key frame before the first to the key frame after the
    /// last, with the sound among them.
    pub(super) fn filling(self, missing: &[Range<u64>]) -> Vec<Frame> {
        let mut groups = self.groups();
        groups.retain(|(_, time)| {
            let (from, until) = (time.start.unsigned_abs(), time.end.unsigned_abs());
            missing.iter().any(|gap| gap.start < until && from < gap.end)
        });
        let Some((first, last)) = groups.first().zip(groups.last()) else {
            return Vec::new();
        };
        let sounds = self.sounds.into_iter();
        let mut sounds =
            sounds.filter(|sound| (first.1.start..last.1.end).contains(&sound.at_ms)).peekable();
        let mut frames = Vec::new();
        for picture in self.pictures.into_iter().take(last.0.end + 1).skip(first.0.start) {
            frames.extend(std::iter::from_fn(|| sounds.next_if(|one| one.at_ms < picture.at_ms)));
            frames.push(picture);
        }
        frames.extend(sounds);
        frames
    }
}
