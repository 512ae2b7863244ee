//! One stream of a device, as it was coded there. All views of it share the one connection,
//! whichever side has opened it.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{LazyLock, Mutex, PoisonError};
use std::time::Instant;

use tokio::sync::{Notify, watch};
use tokio_util::sync::CancellationToken;
use weir_media_rules::video::UnitKind;

use super::key_frames::FREQUENT_KEY_FRAME_INTERVAL_NS;
use super::process::printable;
use super::stage::{CameraStage, Unit};
use super::state::{CameraState, Status};

const SOUND_NAME_CHARS_MAX: usize = 24;
const RATE_WINDOW_NS: u64 = 1_000_000_000;
/// Where the clock of units begins: far enough from zero for a frame to lie before the first.
const CLOCK_ORIGIN: u64 = 60_000_000_000;

/// The clock that units are timed by. It goes on through reconnections and new workers.
pub fn now_ns() -> u64 {
    static BEGAN: LazyLock<Instant> = LazyLock::new(Instant::now);
    CLOCK_ORIGIN + u64::try_from(BEGAN.elapsed().as_nanos()).unwrap_or(0)
}

#[derive(Debug)]
pub(super) struct Source {
    pub(super) stage: CameraStage,
    pub(super) status: watch::Sender<Status>,
    /// Somebody needs a key frame.
    pub(super) key: Notify,
    /// Since when bytes were counted, and how many.
    counted: Mutex<Option<(u64, u64)>>,
    /// Ends the device that pushes now.
    pusher: Mutex<Option<CancellationToken>>,
    /// Its last group of pictures is kept for a first viewer, even if the next is never far.
    keeps_group: bool,
    /// When its last key frame was taken.
    key_ns: AtomicU64,
}

impl Source {
    pub(super) fn new(state: CameraState) -> Self {
        let status = watch::Sender::new(Status { state, ..Status::default() });
        let (key, counted, pusher, key_ns) = Default::default();
        Self { stage: CameraStage::new(), status, key, counted, pusher, keeps_group: true, key_ns }
    }

    pub(super) fn keeping_group(self, keeps_group: bool) -> Self {
        Self { keeps_group, ..self }
    }

    pub(super) fn state(&self) -> CameraState {
        self.status.borrow().state
    }

    /// Each view follows the status for as long as it lives, and a tap does not.
    pub(super) fn is_viewed(&self) -> bool {
        self.status.receiver_count() > 0
    }

    pub(super) fn show(&self, state: CameraState, why: String) {
        if state != CameraState::Playing {
            self.stage.cut();
            *self.counted.lock().unwrap_or_else(PoisonError::into_inner) = None;
        }
        self.status.send_if_modified(|status| {
            let is_news = status.state != state || status.why != why;
            (status.state, status.why) = (state, why);
            is_news
        });
    }

    /// `None`: its sound is understood, or it has none.
    pub(super) fn show_unknown_sound(&self, codec: Option<&str>) {
        let codec = codec.map(|name| printable(name).chars().take(SOUND_NAME_CHARS_MAX).collect());
        self.status.send_if_modified(|status| {
            std::mem::replace(&mut status.unknown_sound, codec) != status.unknown_sound
        });
    }

    pub(super) fn publish(&self, unit: Unit) {
        if unit.kind == UnitKind::Sound {
            self.show_unknown_sound(None);
        } else {
            self.show(CameraState::Playing, String::new());
        }
        self.count(unit.bytes.len() as u64);
        let is_spared = unit.kind == UnitKind::Key && self.spares_group(unit.taken_ns);
        self.stage.publish(unit);
        if is_spared {
            self.stage.cut();
        }
    }

    /// Whether the group that begins with a key frame of this time is not kept.
    fn spares_group(&self, key_ns: u64) -> bool {
        let apart_ns = key_ns.abs_diff(self.key_ns.swap(key_ns, Ordering::Relaxed));
        !self.keeps_group && apart_ns <= FREQUENT_KEY_FRAME_INTERVAL_NS && !self.is_viewed()
    }

    fn count(&self, more: u64) {
        let now_ns = now_ns();
        let mut counted = self.counted.lock().unwrap_or_else(PoisonError::into_inner);
        let (since_ns, bytes) = counted.get_or_insert((now_ns, 0));
        let passed_ns = now_ns.saturating_sub(*since_ns);
        if passed_ns >= RATE_WINDOW_NS {
            let bps = *bytes * 8_000 / (passed_ns / 1_000_000);
            self.status.send_modify(|status| status.source_bps = bps);
            (*since_ns, *bytes) = (now_ns, 0);
        }
        *bytes += more;
    }

    /// A device that comes again is served at once: its old connection may hang for minutes.
    pub(super) fn take_over(&self, pusher: CancellationToken) {
        let before = self.pusher.lock().unwrap_or_else(PoisonError::into_inner).replace(pusher);
        before.inspect(CancellationToken::cancel);
    }
}
