//! A plan's step that wants a camera's picture: it watches until the first comes,
//! and keeps the camera open for a while. It refuses to call a picture there that
//! only once was.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::{Instant, MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::site::EffectReport;
use weir_dispatch::plan::{EffectAction, EffectOrder};
use weir_model::both;
use weir_model::id::CameraId;
use weir_model::journal::{EffectKey, EffectResult, Proof};
use weir_video::{CameraFaultKind, Watch, WatchState};

use crate::planned_turn::PlannedRecall;
use crate::service::{CameraUnavailable, NodeVideo};

/// How often it is looked whether the picture is there.
const PICTURE_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// A still's way over a thin link.
const STILL_DELAY_MAX_MS: u64 = 15_000;
/// Between the answer and what the plan does with it.
const OUTCOME_MARGIN_DELAY: Duration = Duration::from_secs(5);

/// Clones share the same state.
#[derive(Clone)]
pub struct CameraPulls {
    pub video: NodeVideo,
    pub tasks: TaskTracker,
    pub stop: CancellationToken,
    /// Those that a plan waits for, and how it stops waiting.
    pub live: Arc<Mutex<BTreeMap<EffectKey, CancellationToken>>>,
}

impl CameraPulls {
    fn live(&self) -> MutexGuard<'_, BTreeMap<EffectKey, CancellationToken>> {
        self.live.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Watches a camera; anything else is handed back.
    pub fn begin(
        &self,
        order: EffectOrder,
        report: EffectReport,
    ) -> Option<(EffectOrder, EffectReport)> {
        let EffectAction::Pull { camera, preset, wait_s, hold_s } = &order.action else {
            return Some((order, report));
        };
        let (camera, key) = (camera.clone(), order.key.clone());
        let [wait, hold] = [*wait_s, *hold_s].map(|s| Duration::from_secs(u64::from(s)));
        let _nobody_records = self.video.pulled.send((camera.clone(), wait + hold));
        if let Some(preset) = preset.clone() {
            let (key, camera, priority) = (key.clone(), camera.clone(), order.priority);
            let _nobody_steers =
                self.video.turned.send(PlannedRecall { key, camera, preset, priority });
        }
        let cease = CancellationToken::new();
        self.live().insert(key.clone(), cease.clone());
        let pulls = self.clone();
        self.tasks.spawn(async move {
            let ended = tokio::select! {
                biased;
                // A node that stops reports nothing: the restarted one calls it unknown.
                () = pulls.stop.cancelled() => None,
                () = cease.cancelled() => Some((EffectResult::Ceased, Proof::default())),
                ended = pulls.pull(&camera, wait, hold) => Some(ended),
            };
            pulls.live().remove(&key);
            if let Some((result, proof)) = ended {
                report.ended(result, proof).await;
            }
        });
        None
    }

    /// The plan waits no longer.
    pub fn stop(&self, key: &EffectKey) {
        if let Some(cease) = self.live().get(key) {
            cease.cancel();
        }
    }

    async fn pull(
        &self,
        camera: &CameraId,
        wait: Duration,
        hold: Duration,
    ) -> (EffectResult, Proof) {
        let until = Instant::now() + wait;
        let mut looks = interval(PICTURE_POLL_INTERVAL);
        looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            looks.tick().await;
            let watch = match self.video.look(camera, OUTCOME_MARGIN_DELAY) {
                Ok(watch) => watch,
                Err(CameraUnavailable::NoCamera) => return none("no_such_camera"),
                // As many are open as one node shows.
                Err(_) => return none("no_room"),
            };
            let proof = match watch.state() {
                WatchState::Moving => Proof::moving(),
                // What moved before the link became thin is no still of now.
                WatchState::Still { every_ms } if is_there(&watch, every_ms) => Proof::still(),
                state if Instant::now() >= until => return none(&why(&state)),
                _ => continue,
            };
            // It was found a moment ago.
            let _ = self.video.look(camera, hold);
            return (EffectResult::Done, proof);
        }
    }
}

/// A still may be late by one, and by its way.
fn is_there(watch: &Watch, every_ms: u64) -> bool {
    let late_ms = every_ms.saturating_mul(2).saturating_add(STILL_DELAY_MAX_MS);
    watch.still().is_some_and(|(_, age_ms)| age_ms <= late_ms)
}

/// No picture came in time: what was known of it last, as a word that the journal knows or as a
/// sentence in both languages.
fn why(state: &WatchState) -> String {
    match state {
        WatchState::NoRoom => "no_room".into(),
        WatchState::NoSuchCamera => "no_such_camera".into(),
        WatchState::NoRoute => "no_way".into(),
        WatchState::Lost { .. } => "lost".into(),
        WatchState::Camera { kind: CameraFaultKind::Unauthorized, .. } => "refused".into(),
        WatchState::Camera { kind: CameraFaultKind::Unreachable, .. } => "camera".into(),
        WatchState::Camera { said, .. } | WatchState::Refused { why: said } => {
            format!("{} / {}", said.zh, said.en)
        }
        WatchState::Connecting | WatchState::Moving | WatchState::Still { .. } => both!(
            "画面未及时到达；请检查摄像机和到其站点的链路",
            "no picture came in time; check the camera and the link to its site"
        )
        .into(),
    }
}

fn none(why: &str) -> (EffectResult, Proof) {
    (EffectResult::Unreachable { why: why.to_owned() }, Proof::default())
}

#[cfg(test)]
mod tests {
    use weir_model::cluster::refusal::BilingualText;
    use weir_video::CameraFaultKind::{Broken, NoStream, Unauthorized, Unreachable, Unsupported};

    use super::*;

    #[test]
    fn the_journal_gets_the_cause_that_the_cameras_site_gave() {
        let said = BilingualText { zh: "没有这个路径".into(), en: "no such path".into() };
        let fault = |kind| WatchState::Camera { kind, said: said.clone() };
        // Programs read these two words.
        assert_eq!(
            [Unauthorized, Unreachable].map(|kind| why(&fault(kind))),
            ["refused", "camera"]
        );
        let faults = [Broken, NoStream, Unsupported].map(fault);
        for state in faults.into_iter().chain([WatchState::Refused { why: said.clone() }]) {
            assert_eq!(BilingualText::read(&why(&state)), said);
        }
        let slow = BilingualText::read(&why(&WatchState::Connecting));
        assert!(slow.zh.contains("未及时") && slow.en.starts_with("no picture came in time"));
        assert_eq!(why(&WatchState::NoRoute), "no_way");
    }
}
