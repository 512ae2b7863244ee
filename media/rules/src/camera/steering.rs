//! Who steers a camera, whatever its protocol. One holds it at a time, and only a higher rank
//! takes it away. A movement lasts while it is renewed, so a link that goes stops the camera.
//! All times are the monotonic milliseconds of the node that talks to the camera.

use std::fmt;

use serde::{Deserialize, Serialize};
use weir_model::intent::Priority;
use weir_model::text;

/// A movement stops this long after its last renewal.
pub const RENEWAL_TIMEOUT_MS: u64 = 500;
/// A movement that goes on is told to the camera again, so that its own timeout can be short.
pub const RESEND_INTERVAL_MS: u64 = 1_000;
/// A person keeps the camera this long after their last command.
pub const HOLD_TIMEOUT_MS: u64 = 10_000;
/// An alarm keeps it while the motor runs; then people may look around.
pub const ALARM_HOLD_TIMEOUT_MS: u64 = 3_000;
/// An alarm's preset waits this long for a commander to let go.
pub const ALARM_WAIT_MAX_MS: u64 = 60_000;
/// How long a camera without steps of its own moves for one.
pub const STEP_MS: u64 = 250;
const STOP_REPEATS_MAX: u8 = 10;
const TOKEN_BYTES_MAX: usize = 128;

/// Whether this can name a preset, a profile or a holder.
pub fn is_token(text: &str) -> bool {
    (1..=TOKEN_BYTES_MAX).contains(&text.len()) && !text.contains(char::is_control)
}

/// Percent of the greatest speed or step: to the right, upwards and closer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "[i8; 3]")]
pub struct Motion([i8; 3]);

impl From<[i8; 3]> for Motion {
    fn from([pan, tilt, zoom]: [i8; 3]) -> Self {
        Self::new(pan, tilt, zoom)
    }
}

impl Motion {
    pub fn new(pan: i8, tilt: i8, zoom: i8) -> Self {
        Self([pan, tilt, zoom].map(|percent| percent.clamp(-100, 100)))
    }

    pub fn percents(self) -> [i8; 3] {
        self.0
    }

    /// Whether it turns, and whether it zooms.
    pub fn axes(self) -> [bool; 2] {
        let [pan, tilt, zoom] = self.0;
        [pan != 0 || tilt != 0, zoom != 0]
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SteerCommand {
    Move(Motion),
    Step(Motion),
    Preset(String),
    Stop,
}

/// The lowest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SteerRank {
    UpperPlatform,
    Operator,
    Alarm(Priority),
    Commander,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SteerOrder {
    /// A console, a platform or an alarm.
    pub holder: String,
    pub rank: SteerRank,
    /// Rises with each order of this holder.
    pub sequence: u64,
    pub expires_ms: u64,
    pub over_satellite: bool,
    pub command: SteerCommand,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SteerRefusal {
    Held {
        by: String,
    },
    /// It expired, or a later order of its holder came first.
    Late,
    Satellite,
    Invalid,
}

impl fmt::Display for SteerRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self {
            Self::Held { by } => text!(
                "{by} 正在控制该摄像机；请稍候，或请指挥员接管",
                "{by} is steering this camera; wait, or ask a commander to take over"
            ),
            Self::Late => text!(
                "指令到达太迟，未执行；请看画面后重试",
                "the command came too late and was not carried out; look, and try again"
            ),
            Self::Satellite => text!(
                "卫星链路上不能连续转动；请用步进或预置位",
                "there is no continuous movement over a satellite; use steps or presets"
            ),
            Self::Invalid => text!(
                "控制指令有误；请重新选择方向或预置位",
                "the command is not valid; choose a direction or a preset again"
            ),
        };
        write!(f, "{text}")
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SteerOutcome {
    /// Send these to the camera, in order. A mere renewal has none.
    Taken(Vec<SteerCommand>),
    /// An alarm's preset follows when the commander lets go.
    Waiting,
}

#[derive(Debug)]
struct Hold {
    holder: String,
    rank: SteerRank,
    sequence: u64,
    last_ms: u64,
    until_ms: u64,
}

#[derive(Debug, Clone, Copy)]
struct Movement {
    motion: Motion,
    sent_ms: u64,
}

/// One camera's.
#[derive(Debug, Default)]
pub struct Steering {
    /// As in GB/T 28181: a step is a short movement.
    times_steps: bool,
    hold: Option<Hold>,
    movement: Option<Movement>,
    stop_ms: Option<u64>,
    /// The last command was a Stop, which may be repeated so often.
    stop_repeats: u8,
    waiting: Option<SteerOrder>,
}

impl Steering {
    /// For a camera that has no relative move.
    pub fn with_timed_steps() -> Self {
        Self { times_steps: true, ..Self::default() }
    }

    /// The camera has turned out to have no relative move.
    pub fn time_steps(&mut self) {
        self.times_steps = true;
    }

    /// The holder's rank, and how much longer it holds the camera.
    pub fn hold(&self, now_ms: u64) -> Option<(SteerRank, u64)> {
        self.held(now_ms).map(|hold| (hold.rank, hold.until_ms - now_ms))
    }

    pub fn holder(&self, now_ms: u64) -> Option<&str> {
        self.held(now_ms).map(|hold| hold.holder.as_str())
    }

    fn held(&self, now_ms: u64) -> Option<&Hold> {
        self.hold.as_ref().filter(|hold| now_ms < hold.until_ms)
    }

    pub fn order(&mut self, now_ms: u64, order: SteerOrder) -> Result<SteerOutcome, SteerRefusal> {
        let order = self.checked(now_ms, order)?;
        let other = self.held(now_ms).filter(|hold| hold.holder != order.holder);
        let Some(hold) = other.filter(|hold| hold.rank >= order.rank) else {
            return Ok(SteerOutcome::Taken(self.carry_out(now_ms, order)));
        };
        let is_alarm = matches!(order.rank, SteerRank::Alarm(_));
        let is_gravest = (self.waiting.as_ref())
            .is_none_or(|waiting| waiting.rank <= order.rank || waiting.expires_ms < now_ms);
        if !(is_alarm && is_gravest && hold.rank == SteerRank::Commander) {
            return Err(SteerRefusal::Held { by: hold.holder.clone() });
        }
        let expires_ms = now_ms.saturating_add(ALARM_WAIT_MAX_MS);
        self.waiting = Some(SteerOrder { expires_ms, ..order });
        Ok(SteerOutcome::Waiting)
    }

    fn checked(&self, now_ms: u64, mut order: SteerOrder) -> Result<SteerOrder, SteerRefusal> {
        if order.command == SteerCommand::Move(Motion::default()) {
            order.command = SteerCommand::Stop;
        }
        let is_valid = match &order.command {
            SteerCommand::Preset(token) => is_token(token),
            SteerCommand::Step(motion) if *motion == Motion::default() => false,
            _ => !matches!(order.rank, SteerRank::Alarm(_)),
        };
        if !is_valid || !is_token(&order.holder) {
            return Err(SteerRefusal::Invalid);
        }
        let own = self.hold.as_ref().filter(|hold| hold.holder == order.holder);
        let own = own.filter(|hold| now_ms.saturating_sub(hold.last_ms) < HOLD_TIMEOUT_MS);
        // To stop one's own movement is right however late.
        let is_own_stop = own.is_some() && order.command == SteerCommand::Stop;
        let is_overtaken = own.is_some_and(|hold| order.sequence <= hold.sequence);
        if is_overtaken || (now_ms > order.expires_ms && !is_own_stop) {
            return Err(SteerRefusal::Late);
        }
        if order.over_satellite && matches!(order.command, SteerCommand::Move(_)) {
            return Err(SteerRefusal::Satellite);
        }
        Ok(order)
    }

    fn carry_out(&mut self, now_ms: u64, order: SteerOrder) -> Vec<SteerCommand> {
        let SteerOrder { holder, rank, sequence, command, .. } = order;
        let is_alarm = matches!(rank, SteerRank::Alarm(_));
        if is_alarm {
            self.waiting.take_if(|waiting| waiting.rank <= rank);
        }
        let until_ms =
            now_ms.saturating_add(if is_alarm { ALARM_HOLD_TIMEOUT_MS } else { HOLD_TIMEOUT_MS });
        self.hold = Some(Hold { holder, rank, sequence, last_ms: now_ms, until_ms });
        match command {
            SteerCommand::Move(motion) => self.start(now_ms, motion, RENEWAL_TIMEOUT_MS),
            SteerCommand::Step(motion) if self.times_steps => self.start(now_ms, motion, STEP_MS),
            SteerCommand::Stop => vec![self.stop()],
            command => {
                let stop = self.stop_ms.is_some().then(|| self.stop());
                self.stop_repeats = 0;
                stop.into_iter().chain([command]).collect()
            }
        }
    }

    fn start(&mut self, now_ms: u64, motion: Motion, lasts_ms: u64) -> Vec<SteerCommand> {
        let was_due = self.stop_ms.is_some();
        (self.stop_ms, self.stop_repeats) = (Some(now_ms.saturating_add(lasts_ms)), 0);
        let before = self.movement;
        if before.is_some_and(|old| {
            old.motion == motion && now_ms.saturating_sub(old.sent_ms) < RESEND_INTERVAL_MS
        }) {
            return Vec::new();
        }
        self.movement = Some(Movement { motion, sent_ms: now_ms });
        // An axis that a command does not name would go on moving.
        let needs_stop = was_due && before.is_none_or(|old| old.motion.axes() != motion.axes());
        let stop = needs_stop.then_some(SteerCommand::Stop);
        stop.into_iter().chain([SteerCommand::Move(motion)]).collect()
    }

    fn stop(&mut self) -> SteerCommand {
        if self.movement.take().is_some() || self.stop_ms.is_none() {
            self.stop_repeats = STOP_REPEATS_MAX;
        }
        self.stop_ms = None;
        SteerCommand::Stop
    }

    /// The holder lets go, or its console is gone. Then [poll](Self::poll).
    pub fn release(&mut self, now_ms: u64, holder: &str) {
        if let Some(hold) = self.hold.as_mut().filter(|hold| hold.holder == holder) {
            hold.until_ms = hold.until_ms.min(now_ms);
            self.stop_ms = self.stop_ms.map(|at| at.min(now_ms));
        }
    }

    /// The camera did not confirm a Stop: it is sent again, unless another command followed.
    pub fn stop_failed(&mut self, now_ms: u64) {
        if self.stop_repeats > 0 && self.stop_ms.is_none() {
            self.stop_repeats -= 1;
            self.stop_ms = Some(now_ms.saturating_add(RENEWAL_TIMEOUT_MS));
        }
    }

    /// When to [poll](Self::poll) next.
    pub fn deadline_ms(&self) -> Option<u64> {
        let free = self.waiting.as_ref().and(self.hold.as_ref()).map(|hold| hold.until_ms);
        self.stop_ms.into_iter().chain(free).min()
    }

    /// What is due to be sent to the camera.
    pub fn poll(&mut self, now_ms: u64) -> Vec<SteerCommand> {
        let mut due = Vec::new();
        if self.stop_ms.is_some_and(|at| at <= now_ms) {
            due.push(self.stop());
        }
        let is_free = self.held(now_ms).is_none();
        let alarm = self.waiting.take_if(|_| is_free);
        if let Some(alarm) = alarm.filter(|alarm| now_ms <= alarm.expires_ms) {
            due.extend(self.carry_out(now_ms, alarm));
        }
        due
    }
}
