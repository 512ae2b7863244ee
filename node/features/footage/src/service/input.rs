//! Where the frames come from that are recorded.

use weir_media_rules::video::UnitKind;
use weir_video::camera::{SourceTap, now_ns};

use crate::rules::format::Frame;

/// A source that sends faster than it is read must not hold up the others.
const FRAMES_AT_ONCE_MAX: usize = 4_096;

/// The monotonic clock by which live frames are timed.
pub fn now_ms() -> i64 {
    (now_ns() / 1_000_000).cast_signed()
}

/// A live source. It is asked twice a second, and must answer at once.
pub trait FootageInput: Send {
    /// What has come since the last call, timed by [`now_ms`]. `None`: it has ended for good.
    fn frames(&mut self) -> Option<Vec<Frame>>;

    /// Called when key frames are rare.
    fn ask_for_key(&mut self) {}
}

pub(super) struct TapInput {
    tap: SourceTap,
    /// How many were lost before the last key frame.
    lost: u64,
}

impl From<SourceTap> for TapInput {
    fn from(tap: SourceTap) -> Self {
        Self { tap, lost: 0 }
    }
}

impl FootageInput for TapInput {
    fn frames(&mut self) -> Option<Vec<Frame>> {
        let next = || {
            let (unit, lost) = (self.tap.try_next()?, self.tap.lost());
            let is_key = unit.kind == UnitKind::Key;
            Some(Frame {
                kind: unit.kind,
                codec: unit.codec,
                at_ms: (unit.taken_ns / 1_000_000).cast_signed(),
                is_reordered: unit.is_reordered,
                follows_loss: is_key && std::mem::replace(&mut self.lost, lost) != lost,
                bytes: unit.bytes.clone(),
            })
        };
        Some(std::iter::from_fn(next).take(FRAMES_AT_ONCE_MAX).collect())
    }

    fn ask_for_key(&mut self) {
        self.tap.ask_for_key();
    }
}
