//! One stream of a device, as it was coded there. All views of it share the one connection,
//! whichever side has opened it.

use std::sync::{LazyLock, Mutex, PoisonError};
use std::time::Instant;

use tokio::sync::{Notify, watch};
use tokio_util::sync::CancellationToken;
use weir_media_rules::video::UnitKind;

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
}

impl Source {
    pub(super) fn new(state: CameraState) -> Self {
        let status = watch::Sender::new(Status { state, ..Status::default() });
        let (key, counted, pusher) = Default::default();
        Self { stage: CameraStage::new(), status, key, counted, pusher }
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
        self.stage.publish(unit);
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
