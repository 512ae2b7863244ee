//! Alarms and plans turn cameras to their presets. The site that raised the alarm, or runs the
//! plan, asks for it once, wherever the camera stands. A drill's steps never come here.

pub(crate) mod record;
mod rules;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use tokio::sync::broadcast::Receiver;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::sleep;
use weir_cameras::planned_turn::PlannedRecall;
use weir_core::clock_and_random::wall;
use weir_core::files::site_files::lock;
use weir_core::records::RecordChange;
use weir_core::tasks::Tasks;
use weir_media_rules::camera::steering::{SteerCommand, SteerRank};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{CameraId, RecordId};

use self::record::{PresetRecall, PresetRecallEvent, RecallOutcome};
use self::rules::{Recall, RecallCause};
use crate::{Steerer, SteeringApi};

const LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// The first outlasts another alarm's hold. They are few, because cameras lock an account after
/// some wrong passwords.
const EACH_RETRY_DELAY_S: [u64; 3] = [4, 10, 30];
/// Further alarms and steps wait until some of these have ended.
const TURNS_MAX: usize = 256;

pub(crate) fn start(steering: &Arc<SteeringApi>, tasks: &Tasks) {
    let planned = steering.video.turned.subscribe();
    let turns = Recalls { steering: steering.clone(), latest: Mutex::default() };
    tasks.spawn_until_stopped(turns.follow(planned));
}

struct Recalls {
    steering: Arc<SteeringApi>,
    /// The turn that each camera was last asked for, while that is under way.
    latest: Mutex<BTreeMap<CameraId, RecordId>>,
}

impl Recalls {
    fn latest(&self) -> MutexGuard<'_, BTreeMap<CameraId, RecordId>> {
        lock(&self.latest)
    }

    async fn follow(self, mut planned: Receiver<PlannedRecall>) {
        let core = &self.steering.core;
        let mut wakeup = core.sites.wakeup(LOOK_INTERVAL).on(core.records.alarm_changes());
        let (mut seen, mut running) = (BTreeSet::new(), FuturesUnordered::new());
        loop {
            let has_room = running.len() < TURNS_MAX;
            let due: Vec<Recall> = tokio::select! {
                Some(()) = running.next() => continue,
                () = wakeup.wait(), if has_room => self.due(&mut seen),
                step = planned.recv(), if has_room => match step {
                    Ok(step) => Recall::of_plan(step, &core.directory()).into_iter().collect(),
                    Err(RecvError::Lagged(_)) => continue,
                    Err(RecvError::Closed) => return,
                },
            };
            for turn in due {
                running.push(self.carry_out(turn));
            }
        }
    }

    /// The turns of the alarms that are not yet among `seen`, the oldest first.
    fn due(&self, seen: &mut BTreeSet<RecordId>) -> Vec<Recall> {
        let core = &self.steering.core;
        let (alarms, directory, now) = (core.records.alarms(), core.directory(), wall());
        let fresh = alarms
            .iter()
            .filter_map(|(id, alarm)| Some((*id, rules::fresh(alarm, &core.sites.own, now)?)));
        let mut fresh: Vec<_> = fresh.collect();
        if fresh.is_empty() || !core.sites.has_devices() {
            return Vec::new();
        }
        fresh.sort_by_key(|(_, raised)| raised.at);
        let known = std::mem::replace(seen, fresh.iter().map(|(id, _)| *id).collect());
        let new = fresh.into_iter().filter(|(id, _)| !known.contains(id));
        new.flat_map(|(id, raised)| Recall::of_alarm(id, raised, &directory)).collect()
    }

    async fn carry_out(&self, turn: Recall) {
        let core = &self.steering.core;
        // With a journal that cannot be read, the camera is turned all the same.
        let known = core.records.get::<PresetRecall>(turn.id).await;
        if known.is_ok_and(|known| known.outcome.is_some()) {
            return;
        }
        let ended = self.insist(&turn).await;
        self.latest().retain(|_, id| *id != turn.id);
        let (outcome, texts) = match ended {
            Ok(outcome) => (outcome, Vec::new()),
            Err(why) => {
                tracing::warn!(camera = %turn.camera, %why, "摄像机未能转动 / a camera was not turned");
                (RecallOutcome::Failed, vec![why.zh, why.en])
            }
        };
        let (alarm, run) = match turn.cause {
            RecallCause::Alarm(alarm) => (Some(alarm), None),
            RecallCause::Plan(run) => (None, Some(run)),
        };
        let site = core.directory().cameras.get(&turn.camera).map(|camera| camera.site.clone());
        let (camera, preset) = (turn.camera, turn.preset.name);
        let event = PresetRecallEvent::Ended { camera, preset, alarm, run, outcome };
        let change = RecordChange::<PresetRecall>::new(turn.id, event).to(site);
        core.records.write_or_log(RecordChange { texts, ..change }).await;
    }

    async fn insist(&self, turn: &Recall) -> Result<RecallOutcome, BilingualText> {
        let core = &self.steering.core;
        let yields = || turn.yields(&core.records.alarms(), &core.directory(), wall());
        if yields() {
            return Ok(RecallOutcome::Yielded);
        }
        self.latest().insert(turn.camera.clone(), turn.id);
        let mut ended = self.ask(turn).await;
        for delay_s in EACH_RETRY_DELAY_S {
            if ended.is_ok() {
                break;
            }
            sleep(Duration::from_secs(delay_s)).await;
            if self.latest().get(&turn.camera) != Some(&turn.id) || yields() {
                return Ok(RecallOutcome::Yielded);
            }
            ended = self.ask(turn).await;
        }
        ended
    }

    async fn ask(&self, turn: &Recall) -> Result<RecallOutcome, BilingualText> {
        let name = match turn.cause {
            RecallCause::Alarm(_) => "告警 (alarm)",
            RecallCause::Plan(_) => "预案 (plan)",
        };
        let steerer = Steerer {
            holder: turn.id.to_string(),
            name: name.to_owned(),
            rank: SteerRank::Alarm(turn.priority),
            person: None,
        };
        let command = SteerCommand::Preset(turn.preset.token.clone());
        match self.steering.steer(&turn.camera, &steerer, command).await {
            Ok(steered) if steered.is_waiting => Ok(RecallOutcome::Waiting),
            Ok(_) => Ok(RecallOutcome::Turned),
            Err(failure) => Err(BilingualText::read(&failure.to_string())),
        }
    }
}
