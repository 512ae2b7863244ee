//! One camera of this site: opens the RTSP connection to it, supervises the worker process that
//! turns its packets into the picture that is wanted, and hands the pictures to viewers. A worker
//! that dies, hangs or sends something invalid is replaced at once. Nothing here decodes a picture
//! or waits for a viewer, and the password is sent to the camera only.

mod client;
mod config;
mod frame;
mod login_attempts;
mod process;
mod rung;
mod stage;
mod state;
#[cfg(test)]
pub(crate) mod tests;

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use tokio::io::AsyncRead;
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use weir_media_rules::rtsp;

use client::CameraClient;
pub use config::CameraConfig;
use frame::{FrameError, WorkerFrame, WorkerFrameKind, WorkerPictureState, WorkerReport};
pub use login_attempts::LoginAttempts;
pub use process::WorkerProgram;
use process::{
    CameraJob, CameraProcess, CameraWorkerError, WORKER_REPORT_TIMEOUT, WorkerInput, WorkerOpening,
    WorkerOrder,
};
pub use rung::CameraRung;
use stage::CameraStage;
pub use stage::{CameraSubscriber, Unit, UnitKind};
pub use state::{CameraState, Status};
use weir_model::text;

/// Before a worker is started that follows one that lived shorter than this.
const WORKER_RESTART_DELAY: Duration = Duration::from_millis(800);
/// Wishes that are remembered: pictures made for older ones are not passed on.
const REQUESTS_REMEMBERED_MAX: u32 = 16;

#[derive(Debug, thiserror::Error)]
pub enum CameraError {
    #[error("{}", text!(
        "摄像机地址无效；应为 rtsp://主机/路径（不支持 rtsps），用户名和密码另填",
        "not a camera's address; write rtsp://host/path (rtsps is not supported), and name and \
         password apart from it"
    ))]
    Url,
}

/// A wish for a rung and its number.
#[derive(Debug, Clone, Copy)]
struct RungRequest {
    order: u32,
    rung: CameraRung,
}

/// A handle to a local camera and its worker, which stop when the last clone is dropped.
#[derive(Debug, Clone)]
pub struct Camera {
    frames: Arc<CameraStage>,
    status: watch::Receiver<Status>,
    requests: Arc<watch::Sender<Vec<RungRequest>>>,
    key: Arc<Notify>,
    _end: Arc<DropGuard>,
}

impl Camera {
    /// Ends with `stop`, or with the last clone.
    ///
    /// # Errors
    /// When the address is none, or holds a password.
    pub fn start(
        config: CameraConfig,
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) -> Result<Self, CameraError> {
        check_url(&config.url)?;
        let frames = Arc::new(CameraStage::new());
        let (shown, status) = watch::channel(Status::default());
        let first = RungRequest { order: 1, rung: config.rung.bounded() };
        let (wishes, requests) = watch::channel(vec![first]);
        let key = Arc::new(Notify::new());
        let stop = stop.child_token();
        let supervisor = Supervisor {
            config,
            frames: frames.clone(),
            shown,
            requests,
            key: key.clone(),
            tasks: tasks.clone(),
            stop: stop.clone(),
        };
        tasks.spawn(supervisor.run());
        let end = Arc::new(stop.drop_guard());
        Ok(Self { frames, status, requests: Arc::new(wishes), key, _end: end })
    }

    /// Begins with the last key frame and what followed it, if there was one.
    pub fn subscribe(&self) -> CameraSubscriber {
        self.frames.subscribe()
    }

    /// Turns to another rung, without asking the camera anew. Says which number
    /// the pictures carry that are made for it.
    pub fn rung(&self, rung: CameraRung) -> u32 {
        let mut order = 0;
        self.requests.send_modify(|wishes| {
            order = wishes.last().map_or(0, |request| request.order).wrapping_add(1);
            wishes.push(RungRequest { order, rung: rung.bounded() });
            if wishes.len() > REQUESTS_REMEMBERED_MAX as usize {
                wishes.remove(0);
            }
        });
        order
    }

    /// Asks for a key frame; a still is taken at once. Of the original a camera
    /// decides for itself: whoever comes late is served from what is kept.
    pub fn key(&self) {
        self.key.notify_one();
    }

    pub fn status(&self) -> Status {
        self.status.borrow().clone()
    }

    /// The same, for whoever waits for a change.
    pub fn watch_status(&self) -> watch::Receiver<Status> {
        self.status.clone()
    }

    pub fn age_of_last_frame(&self) -> Option<Duration> {
        self.frames.age()
    }
}

/// The host of a camera's address; `None`: it is none.
pub fn host_of(url: &str) -> Option<String> {
    rtsp::host_and_port(url).map(|(host, _)| host)
}

fn check_url(url: &str) -> Result<(), CameraError> {
    rtsp::host_and_port(url).map(drop).ok_or(CameraError::Url)
}

struct Supervisor {
    config: CameraConfig,
    frames: Arc<CameraStage>,
    shown: watch::Sender<Status>,
    requests: watch::Receiver<Vec<RungRequest>>,
    key: Arc<Notify>,
    tasks: TaskTracker,
    stop: CancellationToken,
}

impl Supervisor {
    async fn run(mut self) {
        let mut started = Instant::now();
        while let Err(broken) = self.one_worker().await {
            let url = &self.config.url;
            tracing::warn!(url, %broken, "a camera's worker is replaced / 正在更换摄像机进程");
            self.frames.cut();
            self.shown.send_modify(|status| {
                // What the camera was is not known while nobody asks it.
                let state = if let CameraWorkerError::Start(_) = broken {
                    CameraState::Broken
                } else {
                    CameraState::Lost
                };
                (status.state, status.why, status.pid) = (state, broken.to_string(), None);
                status.restarts += 1;
            });
            if started.elapsed() < WORKER_REPORT_TIMEOUT {
                tokio::select! {
                    () = sleep(WORKER_RESTART_DELAY) => {}
                    () = self.stop.cancelled() => {}
                }
            }
            started = Instant::now();
        }
        self.frames.end();
    }

    /// From its start until the end is wanted.
    async fn one_worker(&mut self) -> Result<(), CameraWorkerError> {
        if self.stop.is_cancelled() {
            return Ok(());
        }
        let Self { config, frames: stage, shown, requests, key, tasks, stop } = self;
        let started = CameraProcess::start(&config.worker, tasks, stop);
        let (worker, input, mut output) = started.map_err(CameraWorkerError::Start)?;
        shown.send_modify(|status| status.pid = worker.pid());
        let (session, ready, needs_key) = (AtomicU32::new(0), Notify::new(), Notify::new());
        let outcome = {
            let seen = WorkerFrameSink {
                frames: stage,
                shown,
                requests: requests.clone(),
                session: &session,
            };
            let frames = listen(&mut output, config.worker.starts_within, |frame| {
                ready.notify_one();
                seen.show(frame)
            });
            let client = CameraClient {
                config,
                worker: &input,
                shown,
                key: &needs_key,
                session: &session,
                stop,
            };
            let call = async {
                // Before it speaks it takes no pictures either.
                tokio::select! {
                    () = ready.notified() => client.run().await,
                    () = stop.cancelled() => Ok(()),
                }
            };
            tokio::select! {
                broken = frames => Err(broken),
                outcome = orders(&input, config.rung, requests, key, &needs_key) => outcome,
                outcome = call => outcome,
            }
        };
        match outcome {
            Ok(()) => drop(worker.stop(input).await),
            Err(_) => worker.kill().await,
        }
        outcome
    }
}

/// What the worker says, until it says something wrong or nothing.
async fn listen(
    output: &mut (impl AsyncRead + Unpin),
    mut frame_timeout: Duration,
    mut show: impl FnMut(WorkerFrame) -> Result<(), FrameError>,
) -> CameraWorkerError {
    loop {
        let frame = match timeout(frame_timeout, frame::read(output)).await {
            Ok(frame) => frame,
            Err(_) => return CameraWorkerError::Silent,
        };
        frame_timeout = WORKER_REPORT_TIMEOUT;
        if let Err(error) = frame.and_then(&mut show) {
            return error.into();
        }
    }
}

/// Where what the worker says belongs.
struct WorkerFrameSink<'a> {
    frames: &'a CameraStage,
    shown: &'a watch::Sender<Status>,
    requests: watch::Receiver<Vec<RungRequest>>,
    session: &'a AtomicU32,
}

impl WorkerFrameSink<'_> {
    fn show(&self, frame: WorkerFrame) -> Result<(), FrameError> {
        let WorkerFrame { head, body: bytes } = frame;
        let kind = match head.kind {
            WorkerFrameKind::State => {
                self.report(WorkerReport::parse(&bytes)?);
                return Ok(());
            }
            WorkerFrameKind::Key => UnitKind::Key,
            WorkerFrameKind::Delta => UnitKind::Delta,
            WorkerFrameKind::Still => UnitKind::Still,
        };
        let request =
            self.requests.borrow().iter().find(|request| request.order == head.order).copied();
        if let Some(RungRequest { order, rung }) = request {
            let (taken_ns, taken_ms) = (head.taken_ns, head.taken_ms);
            self.frames.publish(Unit { kind, rung, order, taken_ns, taken_ms, bytes });
        }
        Ok(())
    }

    fn report(&self, report: WorkerReport) {
        let WorkerReport { state, session, reordered, why, source_bps, lost } = report;
        // What it says of a session that is over is no news.
        let is_live = session > 0 && session == self.session.load(Ordering::Relaxed);
        self.shown.send_modify(|status| {
            match state {
                WorkerPictureState::Broken => {
                    (status.state, status.why) = (CameraState::Broken, why)
                }
                WorkerPictureState::Playing if is_live => {
                    (status.state, status.why) = (CameraState::Playing, String::new());
                }
                _ if status.state == CameraState::Broken => {
                    (status.state, status.why) = (CameraState::Connecting, String::new());
                }
                _ => {}
            }
            (status.source_bps, status.lost) = (source_bps, lost);
            status.is_reordered = reordered && is_live;
        });
    }
}

/// What the worker is told, until it does not take it.
async fn orders(
    worker: &WorkerInput,
    first: CameraRung,
    wanted: &mut watch::Receiver<Vec<RungRequest>>,
    key: &Notify,
    needs_key: &Notify,
) -> Result<(), CameraWorkerError> {
    let last = |wanted: &mut watch::Receiver<Vec<RungRequest>>| {
        let wishes = wanted.borrow_and_update();
        wishes.last().copied().unwrap_or(RungRequest { order: 0, rung: first })
    };
    let RungRequest { order, rung } = last(wanted);
    let opening = WorkerOpening { camera: CameraJob { order, rung } };
    worker.tell(&opening).await.map_err(CameraWorkerError::Deaf)?;
    loop {
        let order = tokio::select! {
            changed = wanted.changed() => {
                if changed.is_err() {
                    // The last handle is gone, and `stop` with it.
                    std::future::pending::<()>().await;
                }
                let RungRequest { order, rung } = last(wanted);
                WorkerOrder::Rung { order, rung }
            }
            () = key.notified() => WorkerOrder::Key {},
        };
        worker.tell(&order).await.map_err(CameraWorkerError::Deaf)?;
        // The camera may make one sooner.
        needs_key.notify_one();
    }
}
