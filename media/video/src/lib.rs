//! Pictures between cameras, nodes and viewers. A viewer watches a camera at any
//! node and goes on watching while sources die and come back; a camera is opened
//! when somebody watches; one stream of it crosses a satellite whoever watches,
//! adapted to what the link has left, down to a still now and then. It decodes
//! nothing, opens no link, and knows neither browsers nor who may watch.

mod batch;
pub mod camera;
mod camera_view;
mod context;
mod director;
mod feed;
mod layer_view;
mod local_camera;
mod message;
mod outputs;
mod peer_feed;
mod remote_feed;
mod rendition;
mod snapshot;
mod stage;
mod state;
mod stats;
#[cfg(test)]
mod tests;
mod transcode;
pub mod webrtc;
mod worker;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::sync_channel;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, oneshot};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_host::thread;
use weir_media_rules::video::DATAGRAM_MAX;
use weir_model::id::{CameraId, ConferenceId, NodeId, SiteId};
use weir_model::{codec, text};

pub use batch::BatchError;
pub use context::{AskNode, CameraOf, SendVideoDatagram, VideoPeerOf};
pub use message::{
    CameraFault, CameraFaultKind, LEASE_DURATION_MS, RENEW_INTERVAL_MS, SendMode, SendStatus,
    VideoAnswer, VideoRequest,
};
pub use outputs::CameraSource;
pub use rendition::{Rendition, RenditionWay, SoundAbility, ViewerAbilities, ViewerCarrier};
pub use stage::{FeedDemand, FeedId, PictureUnits, Watch};
pub use state::{FailedStep, WatchState};
pub use stats::VideoStats;

use crate::camera::{CameraAddress, CameraWorkers, PushKeyOf, Sources};
use camera_view::{OpenCameraView, worker_view};
use context::DirectorContext;
use director::{Director, WatchRegistry};
use layer_view::layer_view;
use message::refused;
use transcode::Transcodes;
use worker::{DirectorMessage, DirectorQueue, DirectorWorker};

/// Datagrams and questions that wait to be read: more are lost.
const MESSAGES_MAX: usize = 4_096;
/// The same of cameras' pictures.
const VIEW_OUTPUTS_MAX: usize = 1_024;
/// Processes that convert sound, and that decode a snapshot, at once.
const SOUND_CONVERTERS_MAX: usize = 16;
const SNAPSHOTS_MAX: usize = 2;
/// How long the answer to another node may take.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

/// What the node around it provides. All of it is called on a thread of this
/// module's own and must not wait.
#[derive(Clone)]
pub struct VideoParts {
    /// Our own.
    pub site: SiteId,
    /// What the directory says of a camera. Name and password are only looked at
    /// at the camera's own site.
    pub cameras: CameraOf,
    pub send: SendVideoDatagram,
    pub ask: AskNode,
    /// The node that drives a site's cameras.
    pub peer_of: VideoPeerOf,
    /// Bits a second that pictures may take of the way to that node, now,
    /// headers included. Streams to the same node share it.
    pub budget: Arc<dyn Fn(NodeId) -> u64 + Send + Sync>,
    /// Whose satellite dish the way to that node crosses first: our own site's,
    /// else the other's; `None`: no satellite. One stream of a camera goes over
    /// each of them.
    pub dish: Arc<dyn Fn(NodeId) -> Option<SiteId> + Send + Sync>,
    /// Whether our own dish has carried today what it may: no picture is taken over it.
    pub spent: Arc<dyn Fn() -> bool + Send + Sync>,
    /// Whether the cluster has format level 3, so that other nodes send more than silent H.264.
    pub is_upgraded: Arc<dyn Fn() -> bool + Send + Sync>,
    pub push_key: PushKeyOf,
    pub workers: CameraWorkers,
    /// How many pictures may be encoded again for viewers at once. What a thin link needs is
    /// not counted.
    pub transcodes_max: usize,
}

#[derive(Debug, thiserror::Error)]
pub enum VideoError {
    #[error("{}", text!(
        [
            (
                "系统资源不足，无法处理画面，请检查线程数上限",
                "the host gives no thread for pictures; look at its limit of threads"
            ),
            ": {error}"
        ],
        error = .0
    ))]
    Host(#[from] std::io::Error),
}

/// Clones share it.
#[derive(Clone)]
pub struct Videos {
    roster: Arc<WatchRegistry>,
    queue: Arc<DirectorQueue>,
    pub sources: Arc<Sources>,
    cameras: CameraOf,
    transcodes: Arc<Transcodes>,
    sound_places: Arc<Semaphore>,
    snapshot_places: Arc<Semaphore>,
}

fn random_u16() -> std::io::Result<u16> {
    let mut random = [0; 2];
    getrandom::fill(&mut random).map_err(|error| std::io::Error::other(error.to_string()))?;
    Ok(u16::from_be_bytes(random))
}

fn real_views(sources: Arc<Sources>) -> OpenCameraView {
    Arc::new(move |source, rung, sink| match source.address {
        CameraAddress::Layer { camera, is_small } => {
            layer_view(&sources, camera, is_small, rung, sink)
        }
        address => worker_view(&sources, address, rung, sink),
    })
}

impl Videos {
    /// To be called within a runtime. It ends with `stop`, and `tasks` waits for
    /// it.
    ///
    /// # Errors
    /// When the host has no thread left.
    pub fn start(
        parts: VideoParts,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> Result<Self, VideoError> {
        Self::start_with(parts, real_views, tasks, stop)
    }

    fn start_with(
        parts: VideoParts,
        open: impl FnOnce(Arc<Sources>) -> OpenCameraView,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> Result<Self, VideoError> {
        let VideoParts {
            site, cameras, send, ask, peer_of, budget, dish, spent, is_upgraded, ..
        } = parts;
        let sources =
            Sources::new(parts.workers, parts.transcodes_max, parts.push_key, tasks, &stop);
        let known = cameras.clone();
        let context = DirectorContext { site, cameras, peer_of, budget, dish, spent, is_upgraded };
        let (into, messages) = sync_channel(MESSAGES_MAX);
        let queue = Arc::new(DirectorQueue::new(Instant::now(), into));
        let roster = Arc::new(WatchRegistry::default());
        let (runtime, lives) = (Handle::current(), queue.clone());
        let worker = DirectorWorker {
            director: Director::new(context, roster.clone(), random_u16()?),
            queue: queue.clone(),
            messages,
            views: sync_channel(VIEW_OUTPUTS_MAX),
            send,
            ask,
            open: open(sources.clone()),
            lenses: BTreeMap::new(),
            tasks: tasks.clone(),
            runtime: runtime.clone(),
            unsent: 0,
        };
        let thread = std::thread::Builder::new().name("weir-video".into()).spawn(move || {
            let _entered = runtime.enter();
            let is_stopped = || lives.stopping.load(Ordering::Relaxed);
            thread::once("video", &lives.restarts, is_stopped, || worker.run());
        })?;
        let ended = queue.clone();
        tasks.spawn(async move {
            stop.cancelled().await;
            ended.stopping.store(true, Ordering::Relaxed);
            let joined = tokio::task::spawn_blocking(move || thread.join());
            if !matches!(joined.await, Ok(Ok(()))) {
                tracing::error!("the thread for pictures has failed / 画面线程异常退出");
            }
        });
        Ok(Self {
            roster,
            queue,
            sources,
            cameras: known,
            transcodes: Arc::default(),
            sound_places: Arc::new(Semaphore::new(SOUND_CONVERTERS_MAX)),
            snapshot_places: Arc::new(Semaphore::new(SNAPSHOTS_MAX)),
        })
    }

    /// Where the main stream of a camera is now, and how it lets this node in.
    pub fn source_of(&self, camera: &CameraId) -> Option<CameraSource> {
        (self.cameras)(&camera.into())
    }

    /// Asking does not count as watching.
    pub fn demand(&self, camera: &CameraId) -> FeedDemand {
        self.roster.demand(camera)
    }

    /// Replaces which meeting each source in layers belongs to. A dish carries one of each meeting.
    pub fn set_meetings(&self, meetings: BTreeMap<CameraId, ConferenceId>) {
        self.roster.set_meetings(meetings);
    }

    /// A person has looked at the passwords of cameras: refused ones are shown again.
    pub fn passwords_saved(&self) {
        self.sources.login_attempts.forget();
    }

    /// Watches a camera, wherever it is, until the watch is dropped. It always
    /// begins; how it stands with it is told by [`Watch::state`].
    pub fn watch(&self, camera: &CameraId) -> Watch {
        self.watch_feed(camera.into())
    }

    /// The same for either stream of a camera.
    pub fn watch_feed(&self, feed: FeedId) -> Watch {
        let frames = self.roster.watch(feed.clone());
        // If the box is full, it is seen with the next tick.
        self.queue.drop_in(DirectorMessage::Look);
        Watch { feed, frames, began: self.queue.began }
    }

    /// A datagram of KIND 81. Never waits.
    pub fn received(&self, from: NodeId, datagram: Bytes) {
        if datagram.len() <= DATAGRAM_MAX {
            self.queue.drop_in(DirectorMessage::Datagram { from, datagram });
        }
    }

    /// What another node asks (KIND 67); the answer is a record of KIND 68.
    pub async fn handle_request(&self, from: NodeId, question: &[u8]) -> Bytes {
        let answer = match codec::decode::<VideoRequest>(question) {
            Ok(request) => self.answer(from, request).await,
            Err(error) => {
                tracing::debug!(%from, %error, "a question about a picture cannot be read");
                refused(
                    "无法读懂画面请求；请升级版本较旧的节点",
                    "the question about a picture cannot be read; upgrade the older node",
                )
            }
        };
        codec::encode(&answer).map(Bytes::from).unwrap_or_default()
    }

    async fn answer(&self, from: NodeId, request: VideoRequest) -> VideoAnswer {
        let (reply, answer) = oneshot::channel();
        self.queue.drop_in(DirectorMessage::Request { from, request, reply });
        match timeout(ANSWER_TIMEOUT, answer).await {
            Ok(Ok(answer)) => answer,
            Ok(Err(_)) | Err(_) => refused(
                "该节点正忙，稍后自动重试",
                "that node is busy; it is asked again by itself",
            ),
        }
    }

    pub fn stats(&self) -> VideoStats {
        VideoStats { transcodes: self.sources.transcodes() as u64, ..self.queue.shown().0 }
    }

    /// The nodes to which pictures are sent now; for whoever shares an uplink
    /// among them.
    pub fn peers(&self) -> Vec<NodeId> {
        self.queue.shown().1
    }
}
