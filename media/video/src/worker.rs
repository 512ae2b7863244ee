//! The thread that carries out what the director decides: it reads the clock,
//! sends, asks and holds the cameras' views. Repair of lossy links is arithmetic
//! that no async task should wait for. What comes is read from bounded boxes.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, TrySendError};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use bytes::Bytes;
use tokio::runtime::Handle;
use tokio::sync::oneshot;
use tokio::time::timeout;
use tokio_util::task::TaskTracker;
use weir_media_host::thread::ThreadRestarts;
use weir_model::codec;
use weir_model::id::NodeId;

use super::camera_view::{CameraView, CameraViewEvent, OpenCameraView, ViewOutput, ViewSink};
use super::context::{AskNode, SendVideoDatagram};
use super::director::Director;
use super::message::{VideoAnswer, VideoRequest};
use super::outputs::DirectorOutput;
use super::stats::VideoStats;

const TICK_INTERVAL: Duration = Duration::from_millis(10);
/// While nothing is watched.
const IDLE_TICK_INTERVAL: Duration = Duration::from_millis(100);
/// How long another node may think.
const PEER_ANSWER_TIMEOUT: Duration = Duration::from_secs(4);
/// Commands read before the next tick is due.
const MESSAGES_PER_BATCH_MAX: usize = 1_024;

#[derive(Debug)]
pub(super) enum DirectorMessage {
    Datagram {
        from: NodeId,
        datagram: Bytes,
    },
    Request {
        from: NodeId,
        request: VideoRequest,
        reply: oneshot::Sender<VideoAnswer>,
    },
    Answered {
        id: u64,
        answer: Option<VideoAnswer>,
    },
    /// Somebody came to watch.
    Look,
}

/// What handles and the thread share.
#[derive(Debug)]
pub(super) struct DirectorQueue {
    pub(super) began: Instant,
    pub(super) messages: SyncSender<DirectorMessage>,
    pub(super) lost: Arc<AtomicU64>,
    pub(super) stopping: AtomicBool,
    pub(super) restarts: ThreadRestarts,
    shown: Mutex<(VideoStats, Vec<NodeId>)>,
}

impl DirectorQueue {
    pub(super) fn new(began: Instant, messages: SyncSender<DirectorMessage>) -> Self {
        let (lost, stopping) = (Arc::default(), AtomicBool::new(false));
        let (restarts, shown) = (ThreadRestarts::default(), Mutex::default());
        Self { began, messages, lost, stopping, restarts, shown }
    }

    /// Never waits. `false`: the box is full, or nobody reads it any more.
    pub(super) fn drop_in(&self, message: DirectorMessage) -> bool {
        let sent = self.messages.try_send(message);
        if let Err(TrySendError::Full(_)) = sent {
            self.lost.fetch_add(1, Ordering::Relaxed);
        }
        sent.is_ok()
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    pub(super) fn shown(&self) -> (VideoStats, Vec<NodeId>) {
        let shown = self.shown.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let mail_lost = self.lost.load(Ordering::Relaxed);
        (VideoStats { mail_lost, deaths: self.restarts.deaths(), ..shown.0 }, shown.1)
    }

    fn show(&self, stats: VideoStats, peers: Vec<NodeId>) {
        *self.shown.lock().unwrap_or_else(PoisonError::into_inner) = (stats, peers);
    }
}

pub(super) struct DirectorWorker {
    pub(super) director: Director,
    pub(super) queue: Arc<DirectorQueue>,
    pub(super) messages: Receiver<DirectorMessage>,
    pub(super) views: (SyncSender<ViewOutput>, Receiver<ViewOutput>),
    pub(super) send: SendVideoDatagram,
    pub(super) ask: AskNode,
    pub(super) open: OpenCameraView,
    pub(super) lenses: BTreeMap<u64, Box<dyn CameraView>>,
    pub(super) tasks: TaskTracker,
    pub(super) runtime: Handle,
    pub(super) unsent: u64,
}

impl DirectorWorker {
    pub(super) fn run(mut self) {
        let mut due = Instant::now();
        while !self.queue.stopping.load(Ordering::Relaxed) {
            match self.messages.recv_timeout(due.saturating_duration_since(Instant::now())) {
                Ok(message) => self.handle_command(message),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            for _ in 0..MESSAGES_PER_BATCH_MAX {
                let Ok(message) = self.messages.try_recv() else { break };
                self.handle_command(message);
            }
            let now = Instant::now();
            if !self.director.is_idle() {
                due = due.min(now + TICK_INTERVAL);
            }
            if now >= due {
                self.tick();
                due =
                    now + if self.director.is_idle() { IDLE_TICK_INTERVAL } else { TICK_INTERVAL };
            }
            self.carry_out();
        }
    }

    fn handle_command(&mut self, message: DirectorMessage) {
        let now_ms = self.queue.now_ms();
        match message {
            DirectorMessage::Datagram { from, datagram } => {
                self.director.datagram(now_ms, from, &datagram)
            }
            DirectorMessage::Request { from, request, reply } => {
                let answer = self.director.handle_request(now_ms, from, request);
                // Whoever asked has given up.
                let _ = reply.send(answer);
            }
            DirectorMessage::Answered { id, answer } => self.director.answered(now_ms, id, answer),
            DirectorMessage::Look => self.director.look(now_ms),
        }
    }

    fn tick(&mut self) {
        let now_ms = self.queue.now_ms();
        while let Ok((view_id, from)) = self.views.1.try_recv() {
            match from {
                CameraViewEvent::Unit(unit) => self.director.unit(now_ms, view_id, unit),
                CameraViewEvent::Report(news) => self.director.camera(view_id, news),
            }
        }
        self.director.tick(now_ms);
        let stats = VideoStats { datagrams_unsent: self.unsent, ..self.director.stats() };
        self.queue.show(stats, self.director.peers());
    }

    fn carry_out(&mut self) {
        for output in self.director.outputs() {
            match output {
                DirectorOutput::Send { to, datagram } => {
                    self.unsent += u64::from(!(self.send)(to, datagram.into()));
                }
                DirectorOutput::Request { id, to, request } => self.put(id, to, &request),
                DirectorOutput::Open { view_id, source, rung } => {
                    let sink =
                        ViewSink::new(view_id, self.views.0.clone(), self.queue.lost.clone());
                    self.lenses.insert(view_id, (self.open)(source, rung, sink));
                }
                DirectorOutput::Rung { view_id, rung } => {
                    if let Some(open) = self.lenses.get(&view_id) {
                        open.rung(rung);
                    }
                }
                DirectorOutput::Key { view_id } => {
                    if let Some(open) = self.lenses.get(&view_id) {
                        open.key();
                    }
                }
                DirectorOutput::Close { view_id } => drop(self.lenses.remove(&view_id)),
            }
        }
    }

    /// Puts a question to another node; the answer comes as a command.
    fn put(&self, id: u64, to: NodeId, request: &VideoRequest) {
        let Ok(question) = codec::encode(request) else { return };
        let asking = (self.ask)(to, question.into());
        let queue = self.queue.clone();
        let asked = async move {
            let answer = match timeout(PEER_ANSWER_TIMEOUT, asking).await {
                Ok(Ok(answer)) => codec::decode(&answer).ok(),
                Ok(Err(_)) | Err(_) => None,
            };
            // Without it the director waits in vain, and asks again.
            queue.drop_in(DirectorMessage::Answered { id, answer });
        };
        self.tasks.spawn_on(asked, &self.runtime);
    }
}
