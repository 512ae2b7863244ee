//! A camera's head at its site: who holds it, and the task that sends it one command at a time.
//! The task lives from the first order until the camera has been left alone for a while.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Notify, oneshot};
use tokio::time::timeout;
use weir_core::files::site_files::lock;
use weir_media_rules::camera::steering::{
    SteerCommand, SteerOrder, SteerOutcome, SteerRank, SteerRefusal, Steering,
};
use weir_model::id::CameraId;

use crate::driver::{DriverFailure, HeadDriver, HeadTarget};
use crate::failure::SteerFailure;
use crate::message::{HeadView, SiteOrder, Steerer};
use crate::queue::CommandQueue;
use crate::records::SteeringEvent;
use crate::service::SteeringApi;

/// For signing in at the camera, and for its answer.
pub(crate) const ORDER_TIMEOUT: Duration = Duration::from_secs(8);
/// Until then its session is kept, and its holder is not journaled again.
const IDLE_TIMEOUT_MS: u64 = 300_000;
/// So long SIP may send again a movement that was not confirmed (RFC 3261, timer F).
const DOUBT_TIMEOUT_MS: u64 = 32_000;
const LAST_STOP_TIMEOUT: Duration = Duration::from_secs(1);

type Outcome = Result<(), DriverFailure>;
type Waiter = Option<oneshot::Sender<Outcome>>;

pub(crate) struct Head {
    steering: Steering,
    /// As of the last order, so that a camera that leaves the directory is still stopped.
    target: HeadTarget,
    /// The last whose order was taken.
    last: Option<Steerer>,
    /// An alarm whose preset waits.
    waiting: Option<Steerer>,
    queue: CommandQueue<Waiter>,
    /// Why the last command failed. Renewals, which send nothing, are answered with it.
    fault: Option<DriverFailure>,
    /// Until then a Stop is repeated even if it is confirmed.
    doubt_until_ms: u64,
    used_ms: u64,
    changed: Arc<Notify>,
}

enum Accepted {
    Sent(oneshot::Receiver<Outcome>),
    Renewed(Option<DriverFailure>),
    Waiting,
}

enum NextWork {
    Send(HeadTarget),
    Wait(Duration),
}

impl Head {
    fn new(target: HeadTarget, now_ms: u64) -> Self {
        let steering = match target {
            HeadTarget::Gb => Steering::with_timed_steps(),
            HeadTarget::Onvif { .. } => Steering::default(),
        };
        Self {
            steering,
            target,
            last: None,
            waiting: None,
            queue: CommandQueue::new(),
            fault: None,
            doubt_until_ms: 0,
            used_ms: now_ms,
            changed: Arc::default(),
        }
    }

    pub(crate) fn holder(&self, now_ms: u64) -> Option<(Steerer, u64)> {
        let (holder, (_, left_ms)) =
            self.steering.holder(now_ms).zip(self.steering.hold(now_ms))?;
        let steerer = self.last.iter().chain(&self.waiting).find(|one| one.holder == holder)?;
        Some((steerer.clone(), left_ms))
    }

    fn accept(
        &mut self,
        now_ms: u64,
        by: &Steerer,
        order: SteerOrder,
    ) -> Result<Accepted, SteerFailure> {
        self.poll(now_ms);
        let outcome = self.steering.order(now_ms, order).map_err(|refusal| match refusal {
            SteerRefusal::Held { by } => {
                SteerFailure::Held { by: self.holder(now_ms).map_or(by, |(one, _)| one.name) }
            }
            other => other.into(),
        })?;
        self.used_ms = now_ms;
        self.changed.notify_one();
        let SteerOutcome::Taken(mut commands) = outcome else {
            self.waiting = Some(by.clone());
            return Ok(Accepted::Waiting);
        };
        self.last = Some(by.clone());
        let Some(last) = commands.pop() else { return Ok(Accepted::Renewed(self.fault.clone())) };
        let (waiter, outcome) = oneshot::channel();
        commands.into_iter().for_each(|command| self.enqueue(command, None));
        self.enqueue(last, Some(waiter));
        Ok(Accepted::Sent(outcome))
    }

    fn enqueue(&mut self, command: SteerCommand, waiter: Waiter) {
        for (dropped, waiter) in self.queue.push(command, waiter) {
            let outcome = match dropped {
                SteerCommand::Move(_) | SteerCommand::Stop => Ok(()),
                SteerCommand::Step(_) | SteerCommand::Preset(_) => Err(SteerFailure::Late.into()),
            };
            let _ = waiter.map(|waiter| waiter.send(outcome));
        }
    }

    fn poll(&mut self, now_ms: u64) {
        for command in self.steering.poll(now_ms) {
            self.enqueue(command, None);
        }
    }

    /// Returns whether the camera has begun to fail.
    fn finish(&mut self, now_ms: u64, command: &SteerCommand, outcome: &Outcome) -> bool {
        match command {
            SteerCommand::Move(_) if outcome.is_err() && self.target == HeadTarget::Gb => {
                self.doubt_until_ms = now_ms.saturating_add(DOUBT_TIMEOUT_MS);
            }
            SteerCommand::Stop if outcome.is_err() || now_ms < self.doubt_until_ms => {
                self.steering.stop_failed(now_ms);
            }
            _ => {}
        }
        std::mem::replace(&mut self.fault, outcome.clone().err()).is_none() && outcome.is_err()
    }
}

impl SteeringApi {
    fn with_head<T>(&self, camera: &CameraId, act: impl FnOnce(&mut Head, u64) -> T) -> Option<T> {
        lock(&self.heads).get_mut(camera).map(|head| act(head, self.now_ms()))
    }

    pub(crate) fn view(&self, camera: &CameraId) -> HeadView {
        let holder = self.with_head(camera, |head, now_ms| head.holder(now_ms)).flatten();
        HeadView { holder, is_waiting: false }
    }

    pub(crate) fn release_here(&self, camera: &CameraId, holder: &str) {
        self.with_head(camera, |head, now_ms| {
            head.steering.release(now_ms, holder);
            head.poll(now_ms);
            head.changed.notify_one();
        });
    }

    pub(crate) async fn carry_out(
        self: &Arc<Self>,
        camera: &CameraId,
        order: SiteOrder,
        over_satellite: bool,
    ) -> Result<HeadView, SteerFailure> {
        let SiteOrder { by, sequence, expires_ms, command } = order;
        // The odd numbers are left for second attempts.
        let (holder, sequence) = (by.holder.clone(), sequence.saturating_mul(2));
        let order =
            SteerOrder { holder, rank: by.rank, sequence, expires_ms, over_satellite, command };
        let attempts = async {
            match self.attempt(camera, &by, order.clone()).await {
                Err(why) if matches!(order.command, SteerCommand::Step(_)) && why.is_declined() => {
                    self.with_head(camera, |head, _| head.steering.time_steps());
                    let again =
                        SteerOrder { sequence: sequence | 1, expires_ms: u64::MAX, ..order };
                    self.attempt(camera, &by, again).await
                }
                outcome => outcome,
            }
        };
        let done = timeout(ORDER_TIMEOUT, attempts).await;
        let is_waiting = done.map_err(|_| SteerFailure::unanswered())??;
        Ok(HeadView { is_waiting, ..self.view(camera) })
    }

    /// Returns whether the order waits for a commander.
    async fn attempt(
        self: &Arc<Self>,
        camera: &CameraId,
        by: &Steerer,
        order: SteerOrder,
    ) -> Result<bool, DriverFailure> {
        let outcome = match self.accept(camera, by, order)? {
            Accepted::Waiting => return Ok(true),
            Accepted::Renewed(fault) => fault.map_or(Ok(()), Err),
            // The node is stopping.
            Accepted::Sent(outcome) => outcome.await.map_err(|_| SteerFailure::SiteUnreachable)?,
        };
        outcome.map(|()| false)
    }

    fn accept(
        self: &Arc<Self>,
        camera: &CameraId,
        by: &Steerer,
        order: SteerOrder,
    ) -> Result<Accepted, SteerFailure> {
        let target = self.target_of(camera)?;
        let mut heads = lock(&self.heads);
        let now_ms = self.now_ms();
        let head = heads.entry(camera.clone()).or_insert_with(|| {
            let head = Head::new(target.clone(), now_ms);
            self.sites.tasks.spawn(self.clone().run_head(camera.clone(), head.changed.clone()));
            head
        });
        head.target = target;
        let is_new = head.last.as_ref().is_none_or(|last| last.holder != by.holder);
        let was_held = head.steering.holder(now_ms).is_some();
        let accepted = head.accept(now_ms, by, order)?;
        // An alarm's turn is journaled with its cause, by the node that orders it.
        if is_new && !matches!(by.rank, SteerRank::Alarm(_)) {
            let event = SteeringEvent::Taken { camera: camera.clone(), was_held };
            self.journal(event, by, &by.name);
        }
        Ok(accepted)
    }

    async fn run_head(self: Arc<Self>, camera: CameraId, changed: Arc<Notify>) {
        let mut driver = HeadDriver::new(&self, &camera);
        let driving = self.drive(&camera, &mut driver, &changed);
        if self.sites.stop.run_until_cancelled(driving).await.is_some() {
            return;
        }
        // A GB/T 28181 camera would turn for ever.
        let head = lock(&self.heads).remove(&camera);
        let may_move =
            |head: &Head| head.steering.deadline_ms().is_some() || !head.queue.is_empty();
        if let Some(head) = head.filter(may_move) {
            let stop = driver.send(&head.target, &SteerCommand::Stop);
            let _ = timeout(LAST_STOP_TIMEOUT, stop).await;
        }
    }

    async fn drive(&self, camera: &CameraId, driver: &mut HeadDriver<'_>, changed: &Notify) {
        while let Some(work) = self.next_work(camera) {
            match work {
                NextWork::Wait(longest) => _ = timeout(longest, changed.notified()).await,
                NextWork::Send(target) => self.send_next(camera, driver, &target).await,
            }
        }
    }

    /// `None`: the head was idle, and is gone.
    fn next_work(&self, camera: &CameraId) -> Option<NextWork> {
        let mut heads = lock(&self.heads);
        let (head, now_ms) = (heads.get_mut(camera)?, self.now_ms());
        head.poll(now_ms);
        if !head.queue.is_empty() {
            return Some(NextWork::Send(head.target.clone()));
        }
        let idle_ms = head.used_ms.saturating_add(IDLE_TIMEOUT_MS);
        let Some(due_ms) = head.steering.deadline_ms().or((now_ms < idle_ms).then_some(idle_ms))
        else {
            heads.remove(camera);
            return None;
        };
        Some(NextWork::Wait(Duration::from_millis(due_ms.saturating_sub(now_ms))))
    }

    async fn send_next(&self, camera: &CameraId, driver: &mut HeadDriver<'_>, target: &HeadTarget) {
        // Signing in takes a while, so the command is chosen after it.
        let ready = driver.prepare(target).await;
        let next = self.with_head(camera, |head, now_ms| {
            head.poll(now_ms);
            head.queue.pop()
        });
        let Some((command, waiter)) = next.flatten() else { return };
        let is_given_up = waiter.as_ref().is_some_and(oneshot::Sender::is_closed);
        if is_given_up && command != SteerCommand::Stop {
            return;
        }
        let outcome = match ready {
            Ok(()) => driver.send(target, &command).await,
            failed => failed,
        };
        self.counters.count_command(outcome.is_ok());
        let is_news =
            self.with_head(camera, |head, now_ms| head.finish(now_ms, &command, &outcome));
        if let (Some(true), Err(why)) = (is_news, &outcome) {
            let why = SteerFailure::from(why.clone());
            tracing::warn!(%camera, %why, "摄像机未执行云台指令 / a camera was not steered");
        }
        let _ = waiter.map(|waiter| waiter.send(outcome));
    }
}
