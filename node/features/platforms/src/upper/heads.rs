//! An upper platform's steering, passed on at the lowest rank. It says "move" once and "stop"
//! once, so a task for each camera renews the movement in between.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};
use weir_gb28181::ptz::PtzCommand;
use weir_media_rules::camera::steering::{Motion, SteerCommand};
use weir_model::id::CameraId;
use weir_model::text;
use weir_steering::{SteerFailure, Steerer, SteeringApi};

use super::offer::OfferedChannel;
use super::status::SharedProgress;

const HEADS_MAX: usize = 32;
const COMMANDS_MAX: usize = 16;
const RENEWAL_INTERVAL: Duration = Duration::from_millis(200);
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// A speed in percent. The slowest is still a movement.
fn percent(speed: i16, most: i32) -> i8 {
    let size = (i32::from(speed).abs() * 100 / most).clamp(1, 100);
    i8::try_from(size * i32::from(speed.signum())).unwrap_or(0)
}

/// `None`: the camera is fixed, or it is nothing that the platform may do with it. Over a
/// satellite, `steps_only`, a movement becomes one step.
pub(super) fn translate(
    channel: &OfferedChannel,
    command: PtzCommand,
    steps_only: bool,
) -> Option<SteerCommand> {
    match command {
        _ if !channel.settings.steers => None,
        PtzCommand::STOP => (!steps_only).then_some(SteerCommand::Stop),
        PtzCommand::Move { pan, tilt, zoom } => {
            let motion =
                Motion::new(percent(pan, 255), percent(tilt, 255), percent(zoom.into(), 15));
            Some(if steps_only { SteerCommand::Step(motion) } else { SteerCommand::Move(motion) })
        }
        PtzCommand::GoToPreset(number) => {
            let (_, token) = channel.presets().find(|(preset, _)| preset.number == number)?;
            Some(SteerCommand::Preset(token.to_owned()))
        }
        PtzCommand::SetPreset(_) | PtzCommand::DeletePreset(_) | PtzCommand::Other(_) => None,
    }
}

pub(super) struct UpperHeads {
    steering: Arc<SteeringApi>,
    steerer: Arc<Steerer>,
    progress: SharedProgress,
    heads: BTreeMap<CameraId, mpsc::Sender<SteerCommand>>,
    tasks: JoinSet<()>,
}

impl UpperHeads {
    pub(super) fn new(steering: Arc<SteeringApi>, who: Steerer, progress: SharedProgress) -> Self {
        let (heads, tasks) = (BTreeMap::new(), JoinSet::new());
        Self { steering, steerer: Arc::new(who), progress, heads, tasks }
    }

    pub(super) fn steer(&mut self, camera: &CameraId, command: SteerCommand) {
        while self.tasks.try_join_next().is_some() {}
        self.heads.retain(|_, head| !head.is_closed());
        if !self.heads.contains_key(camera) && self.tasks.len() < HEADS_MAX {
            let (head, commands) = mpsc::channel(COMMANDS_MAX);
            let (steering, steerer) = (self.steering.clone(), self.steerer.clone());
            self.tasks.spawn(run(
                steering,
                steerer,
                camera.clone(),
                commands,
                self.progress.clone(),
            ));
            self.heads.insert(camera.clone(), head);
        }
        // What does not fit may be a stop. A task without a sender renews nothing.
        if self.heads.get(camera).is_some_and(|head| head.try_send(command).is_err()) {
            self.heads.remove(camera);
        }
    }

    /// Ends the movements of cameras that are no longer offered.
    pub(super) fn retain(&mut self, is_offered: impl Fn(&CameraId) -> bool) {
        self.heads.retain(|camera, _| is_offered(camera));
    }
}

async fn run(
    steering: Arc<SteeringApi>,
    steerer: Arc<Steerer>,
    camera: CameraId,
    mut commands: mpsc::Receiver<SteerCommand>,
    progress: SharedProgress,
) {
    let (mut movement, mut sent) = (None, Instant::now());
    // A renewal does not wait for the last one's answer: the first may take seconds.
    let mut unanswered = FuturesUnordered::new();
    loop {
        let due = sent + if movement.is_some() { RENEWAL_INTERVAL } else { IDLE_TIMEOUT };
        let command = tokio::select! {
            biased;
            Some(answer) = unanswered.next() => {
                match answer {
                    Ok(_) | Err(SteerFailure::Late) => {}
                    Err(why) => {
                        movement = None;
                        progress.complain(text!(
                            "上级平台未能控制摄像机 {camera}：{why}",
                            "it could not steer the camera {camera}: {why}"
                        ));
                    }
                }
                continue;
            }
            command = commands.recv(), if unanswered.len() < COMMANDS_MAX => command,
            () = sleep_until(due), if unanswered.len() < COMMANDS_MAX => movement.take(),
        };
        let Some(command) = command else { return };
        sent = Instant::now();
        movement = matches!(command, SteerCommand::Move(_)).then(|| command.clone());
        unanswered.push(steering.steer(&camera, &steerer, command));
    }
}
