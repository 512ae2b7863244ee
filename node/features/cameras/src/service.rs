//! Pictures at this node: which cameras somebody watches here, their way to
//! browsers, and what the link has left for them. It refuses to keep a camera open
//! that nobody looks at.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::Context;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::Instant;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use weir_consensus::store::AppliedView;
use weir_core::config::Config;
use weir_core::sites::Sites;
use weir_core::wakeup::next_tick;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Camera;
use weir_model::id::{CameraId, NodeId, SiteId};
use weir_model::text;
use weir_transport::{Admission, AdmissionClass, Class, Urgency};
use weir_video::camera::WorkerProgram;
use weir_video::webrtc::{
    LivePicture, OfferError, PictureError, ViewerAnswer, ViewerId, ViewerLimits, ViewerStats,
    Viewers,
};
use weir_video::{
    AskNode, CameraSource, SendVideoDatagram, VideoParts, VideoStats, Videos, Watch, WatchState,
};

use crate::passwords::{CameraLogin, CameraPasswords};

/// Whoever asked for a still, or has made an offer, looks at the camera so long.
const VIEWER_TIMEOUT: Duration = Duration::from_secs(20);
const CLEANUP_INTERVAL: Duration = Duration::from_secs(1);
/// An answer about a picture, over a satellite and once lost.
const PEER_ANSWER_TIMEOUT: Duration = Duration::from_secs(4);
/// Pictures to a node on the ground.
const GROUND_BPS: u64 = 40_000_000;
/// Share of the free uplink that video may use; the rest absorbs key frames.
const UPLINK_PERCENT_MAX: u64 = 90;
/// A still now and then is always tried: it leaves after all that is more urgent.
const STILL_BPS: u64 = 8_000;
/// The worker of one camera.
const WORKER_MIB: u32 = 1_024;
const WORKER_START_TIMEOUT: Duration = Duration::from_secs(30);
/// How often the passwords are looked at.
const PASSWORD_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// A camera that somebody watches here.
struct OpenCamera {
    watch: Watch,
    /// Absent where the node's file has no `[webrtc]`.
    picture: Option<LivePicture>,
    until: Instant,
    _pump: Option<DropGuard>,
}

/// How it stands with a camera.
pub struct CameraStatus {
    pub camera: Camera,
    /// `None`: nobody watches it here.
    pub state: Option<WatchState>,
    /// What could be better about a moving picture.
    pub(crate) remark: Option<BilingualText>,
    pub age_ms: Option<u64>,
    pub still: bool,
    pub viewers: u32,
}

pub struct Still {
    pub jpeg: Arc<[u8]>,
    pub age_ms: u64,
}

/// Why a camera is not shown.
pub enum CameraUnavailable {
    NoCamera,
    NoBrowsers,
    Picture(PictureError),
    Offer(OfferError),
}

/// Clones share the same state.
#[derive(Clone)]
pub struct NodeVideo {
    pub videos: Videos,
    viewers: Option<Viewers>,
    worker: WorkerProgram,
    open: Arc<Mutex<BTreeMap<CameraId, OpenCamera>>>,
    agreed: watch::Receiver<Arc<AppliedView>>,
    tasks: TaskTracker,
    stop: CancellationToken,
}

impl NodeVideo {
    /// # Errors
    /// When the node's file names a port that cannot be used.
    pub async fn start(
        config: &Config,
        sites: &Sites,
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) -> anyhow::Result<Self> {
        let named = config.clone();
        let passwords = spawn_blocking(move || CameraPasswords::open(&named)).await?;
        let folder = config.data.join("cameras");
        if let Err(error) = tokio::fs::create_dir_all(&folder).await {
            // Telephones and sirens do without.
            tracing::error!(%error, "no folder for cameras, no pictures / 暂无摄像机画面");
        }
        let videos: Arc<std::sync::OnceLock<Videos>> = Arc::default();
        let parts = VideoParts {
            site: sites.own.clone(),
            cameras: sources(sites.agreed.clone(), sites.own.clone(), passwords.clone()),
            send: sender(sites),
            ask: asker(sites),
            peer_of: sites.peers(),
            budget: budget(sites, videos.clone()),
            dish: dishes(sites),
            spent: Arc::new(weir_core::sites::budget::is_spent),
            worker: WorkerProgram {
                program: std::env::current_exe().context(text!(
                    "找不到 weir 程序本身",
                    "cannot find the weir program itself"
                ))?,
                args: vec!["media-worker".into()],
                folder,
                memory_mib: Some(WORKER_MIB),
                starts_within: WORKER_START_TIMEOUT,
            },
        };
        let lacks = weir_gstreamer::unconfined().join(" ");
        if !lacks.is_empty() {
            tracing::warn!(
                "内核缺少 {lacks}，媒体进程未受隔离 / the kernel lacks {lacks}: media workers are not \
                 confined"
            );
        }
        let worker = parts.worker.clone();
        let started = Videos::start(parts, tasks, stop.clone())?;
        let _ = videos.set(started.clone());
        let viewers = config.webrtc.as_ref().map(|webrtc| {
            let (listen, advertise) = (webrtc.listen, &webrtc.advertise);
            Viewers::start(listen, advertise, ViewerLimits::default(), tasks, stop.clone())
        });
        let video = Self {
            videos: started,
            worker,
            viewers: viewers.transpose()?,
            open: Arc::default(),
            agreed: sites.agreed.clone(),
            tasks: tasks.clone(),
            stop: stop.clone(),
        };
        tasks.spawn(video.clone().tidy());
        tasks.spawn(video.clone().follow(sites.own.clone(), passwords));
        Ok(video)
    }

    fn open(&self) -> MutexGuard<'_, BTreeMap<CameraId, OpenCamera>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn camera(&self, camera: &CameraId) -> Option<Camera> {
        self.agreed.borrow().state.directory.cameras.get(camera).cloned()
    }

    /// Closes what nobody looks at any more.
    async fn tidy(self) {
        // The number of viewers can only be sampled.
        while self.stop.run_until_cancelled(next_tick(CLEANUP_INTERVAL)).await.is_some() {
            let now = Instant::now();
            self.open().retain(|_, open| {
                now < open.until || open.picture.as_ref().is_some_and(|one| one.viewers() > 0)
            });
        }
        self.open().clear();
    }

    /// Takes up passwords of the site's cameras when somebody saves them.
    async fn follow(self, own: SiteId, passwords: CameraPasswords) {
        while !self.stop.is_cancelled() {
            let view = self.agreed.borrow().clone();
            let cameras = view.state.directory.cameras.values();
            let cameras = cameras.filter(|camera| camera.site == own);
            let cameras: Vec<_> =
                cameras.map(|camera| (camera.id.clone(), camera.url.clone())).collect();
            let passwords = passwords.clone();
            if let Ok(true) = spawn_blocking(move || passwords.reload(&cameras)).await {
                self.videos.passwords_saved();
            }
            // Nothing announces that the saved passwords were edited.
            self.stop.run_until_cancelled(next_tick(PASSWORD_CHECK_INTERVAL)).await;
        }
    }

    /// Keeps a camera open for a while more; whoever holds the watch sees it longer.
    pub fn look(&self, camera: &CameraId, lasts: Duration) -> Result<Watch, CameraUnavailable> {
        if self.camera(camera).is_none() {
            return Err(CameraUnavailable::NoCamera);
        }
        let until = Instant::now() + lasts;
        let mut all = self.open();
        if let Some(open) = all.get_mut(camera) {
            open.until = open.until.max(until);
            return Ok(open.watch.clone());
        }
        let watch = self.videos.watch(camera);
        let picture = match &self.viewers {
            Some(viewers) => {
                Some(viewers.picture(camera.as_str()).map_err(CameraUnavailable::Picture)?)
            }
            None => None,
        };
        let pump = picture.clone().map(|picture| self.pump(&watch, picture));
        let open = OpenCamera { watch: watch.clone(), picture, until, _pump: pump };
        all.insert(camera.clone(), open);
        Ok(watch)
    }

    /// Hands what comes to the viewers until it is dropped.
    fn pump(&self, watch: &Watch, picture: LivePicture) -> DropGuard {
        let stop = self.stop.child_token();
        let (stopped, watch, mut units) = (stop.clone(), watch.clone(), watch.units());
        self.tasks.spawn(async move {
            let mut wants_key = picture.wants_key();
            let mut lost = 0;
            loop {
                let unit = tokio::select! {
                    () = stopped.cancelled() => return,
                    changed = wants_key.changed() => match changed {
                        Ok(()) => {
                            watch.ask_for_key();
                            continue;
                        }
                        Err(_) => return,
                    },
                    unit = units.next() => unit,
                };
                let Some(unit) = unit else { return };
                if units.lost() != lost {
                    lost = units.lost();
                    picture.lost();
                }
                picture.push(&unit);
            }
        });
        stop.drop_guard()
    }

    /// A browser's wish to watch a camera.
    pub async fn offer(
        &self,
        camera: &CameraId,
        sdp: String,
    ) -> Result<ViewerAnswer, CameraUnavailable> {
        let viewers = self.viewers.as_ref().ok_or(CameraUnavailable::NoBrowsers)?;
        let watch = self.look(camera, VIEWER_TIMEOUT)?;
        if watch.state() != WatchState::Moving {
            // What is kept for newcomers is not what is there now.
            let picture = self.open().get(camera).and_then(|open| open.picture.clone());
            picture.inspect(LivePicture::lost);
        }
        viewers.offer(camera.as_str(), sdp).await.map_err(CameraUnavailable::Offer)
    }

    pub fn watches(&self, viewer: ViewerId) -> bool {
        self.viewers.as_ref().is_some_and(|viewers| viewers.has(viewer))
    }

    pub fn end(&self, viewer: ViewerId) -> bool {
        self.viewers.as_ref().is_some_and(|viewers| viewers.end(viewer))
    }

    /// What it shows now, moving or not. `None`: nothing within this time.
    pub async fn snapshot(
        &self,
        camera: &CameraId,
        within: Duration,
    ) -> Result<Option<(Vec<u8>, u64)>, CameraUnavailable> {
        let watch = self.look(camera, VIEWER_TIMEOUT)?;
        let taken = tokio::time::timeout(within, weir_video::snapshot(&watch, &self.worker));
        Ok(taken.await.ok().flatten())
    }

    /// The last still and its age.
    pub fn still(&self, camera: &CameraId) -> Result<Option<Still>, CameraUnavailable> {
        let still = self.look(camera, VIEWER_TIMEOUT)?.still();
        Ok(still.map(|(jpeg, age_ms)| Still { jpeg, age_ms }))
    }

    /// All cameras of the directory.
    pub fn shown(&self) -> Vec<CameraStatus> {
        let view = self.agreed.borrow().clone();
        let open = self.open();
        let cameras = view.state.directory.cameras.values();
        cameras
            .map(|camera| {
                let open = open.get(&camera.id);
                let viewers = open.and_then(|open| open.picture.as_ref()).map(LivePicture::viewers);
                CameraStatus {
                    camera: camera.clone(),
                    state: open.map(|open| open.watch.state()),
                    remark: open.and_then(|open| open.watch.remark()),
                    age_ms: open.and_then(|open| open.watch.age_ms()),
                    still: open.is_some_and(|open| open.watch.still().is_some()),
                    viewers: viewers.unwrap_or(0),
                }
            })
            .collect()
    }

    pub fn stats(&self) -> (VideoStats, ViewerStats) {
        let viewers = self.viewers.as_ref().map(Viewers::stats).unwrap_or_default();
        (self.videos.stats(), viewers)
    }
}

/// What the directory and the node's own file say of a camera.
fn sources(
    agreed: watch::Receiver<Arc<AppliedView>>,
    own: SiteId,
    passwords: CameraPasswords,
) -> weir_video::CameraOf {
    Arc::new(move |camera| {
        let view = agreed.borrow();
        let known = view.state.directory.cameras.get(camera)?;
        let login = (known.site == own).then(|| passwords.of(camera, &known.url));
        let CameraLogin { login, other_host } = login.unwrap_or_default();
        let (user, password) = login.unzip();
        let (site, url) = (known.site.clone(), known.url.clone());
        Some(CameraSource { site, url, user, password, other_host })
    })
}

fn sender(sites: &Sites) -> SendVideoDatagram {
    let link = sites.link.clone();
    Arc::new(move |peer, datagram| link.datagram(peer, Class::Video, datagram).is_ok())
}

fn asker(sites: &Sites) -> AskNode {
    let link = sites.link.clone();
    Arc::new(move |node, question| {
        let link = link.clone();
        Box::pin(async move {
            // Pictures follow, and the first must find a connection.
            link.prepare(node, Class::Video);
            let asked =
                link.call(node, Class::Control, Urgency::Ordinary, question, PEER_ANSWER_TIMEOUT);
            asked.await.map_err(|error| error.to_string())
        })
    })
}

/// Whose dish the way to a node crosses first.
fn dishes(sites: &Sites) -> Arc<dyn Fn(NodeId) -> Option<SiteId> + Send + Sync> {
    let sites = sites.clone();
    Arc::new(move |node| sites.dish(node))
}

/// What pictures may take of the way to a node: what the uplink has left for them,
/// in equal parts to all the nodes that are sent pictures through the same dish.
fn budget(
    sites: &Sites,
    videos: Arc<std::sync::OnceLock<Videos>>,
) -> Arc<dyn Fn(NodeId) -> u64 + Send + Sync> {
    let sites = sites.clone();
    let held: Mutex<BTreeMap<NodeId, Admission>> = Mutex::default();
    Arc::new(move |node| {
        let Some(dish) = sites.dish(node) else { return GROUND_BPS };
        let sent = videos.get().map(Videos::peers).unwrap_or_default();
        let others = sent.iter().filter(|peer| **peer != node);
        let beside = others.filter(|peer| dish == sites.own && sites.dish(**peer).is_some());
        let sharing = 1 + u64::try_from(beside.count()).unwrap_or(u64::MAX);
        let mut held = held.lock().unwrap_or_else(PoisonError::into_inner);
        held.retain(|peer, _| *peer == node || sent.contains(peer));
        let room = match held.get(&node) {
            Some(room) => room.room_bps(),
            // Nothing is promised to pictures: they take what is left.
            None => match sites.link.admit(node, AdmissionClass::Video, 0) {
                Ok(room) => held.entry(node).or_insert(room).room_bps(),
                Err(_) => Some(0),
            },
        };
        let least = sites.link.path(node).map_or(0, |path| (path.rate_bps / 4).min(STILL_BPS));
        let left = room.map_or(GROUND_BPS, |room| (room / 100 * UPLINK_PERCENT_MAX).max(least));
        left / sharing
    })
}
