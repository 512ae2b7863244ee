//! The open sources of a node, and what they share. A source is open while a view or a pushing
//! device holds it.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, watch};
use tokio::time::timeout;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use weir_media_rules::camera::SourceFormat;
use weir_model::id::CameraId;

use super::client::CameraClient;
use super::config::CameraAddress;
use super::invited::{Invitation, InvitedSource};
use super::login_attempts::LoginAttempts;
use super::process::WorkerProgram;
use super::source::Source;
use super::state::{CameraState, Status};
use super::unpack::{SourceFault, UnpackSession, Unpacking};

/// So many open cameras keep their last group of pictures, half a megabyte each at 2 Mbit/s, while
/// nobody watches them. The first viewer of a further one waits for its key frame, if that is near.
const GROUPS_KEPT_MAX: usize = 32;

/// The key of a camera of this site that pushes; `None` for any other.
pub type PushKeyOf = Arc<dyn Fn(&CameraId) -> Option<String> + Send + Sync>;

#[derive(Debug, Clone)]
pub struct CameraWorkers {
    /// One for all cameras.
    pub unpacker: WorkerProgram,
    /// One for each thing that is decoded.
    pub converter: WorkerProgram,
}

/// The connection is closed when this is dropped.
#[derive(Debug)]
pub(super) struct OpenSource {
    pub(super) source: Arc<Source>,
    _end: DropGuard,
}

pub struct Sources {
    pub(crate) converter: WorkerProgram,
    pub(crate) login_attempts: LoginAttempts,
    pub(crate) tasks: TaskTracker,
    pub(crate) stop: CancellationToken,
    pub(super) push_key: PushKeyOf,
    pub(super) pushes_refused: AtomicU64,
    pub(super) platform: watch::Sender<Option<mpsc::Sender<Invitation>>>,
    unpacking: Unpacking,
    transcodes_max: usize,
    transcode_places: Arc<Semaphore>,
    open: Mutex<BTreeMap<CameraAddress, Weak<OpenSource>>>,
}

impl Sources {
    pub fn new(
        workers: CameraWorkers,
        transcodes_max: usize,
        push_key: PushKeyOf,
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) -> Arc<Self> {
        Arc::new(Self {
            converter: workers.converter,
            login_attempts: LoginAttempts::default(),
            tasks: tasks.clone(),
            stop: stop.clone(),
            push_key,
            pushes_refused: AtomicU64::new(0),
            platform: watch::Sender::new(None),
            unpacking: Unpacking::new(workers.unpacker),
            transcodes_max,
            transcode_places: Arc::new(Semaphore::new(transcodes_max)),
            open: Mutex::default(),
        })
    }

    /// Permits one more picture to be encoded again for viewers. `None`: the budget is spent.
    pub(crate) fn transcode_place(&self) -> Option<OwnedSemaphorePermit> {
        self.transcode_places.clone().try_acquire_owned().ok()
    }

    /// The same, in turn with others who wait. A node that converts nothing says so at once.
    pub(crate) async fn transcode_place_within(
        &self,
        wait: Duration,
    ) -> Option<OwnedSemaphorePermit> {
        let wait = if self.transcodes_max == 0 { Duration::ZERO } else { wait };
        timeout(wait, self.transcode_places.clone().acquire_owned()).await.ok()?.ok()
    }

    pub(crate) fn transcodes(&self) -> usize {
        self.transcodes_max - self.transcode_places.available_permits()
    }

    fn all(&self) -> MutexGuard<'_, BTreeMap<CameraAddress, Weak<OpenSource>>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn open(
        self: &Arc<Self>,
        address: &CameraAddress,
        silent: Duration,
    ) -> Arc<OpenSource> {
        let mut all = self.all();
        if let Some(open) = all.get(address).and_then(Weak::upgrade) {
            return open;
        }
        all.retain(|_, open| open.strong_count() > 0);
        let (stop, keeps_group) = (self.stop.child_token(), all.len() < GROUPS_KEPT_MAX);
        let fetched = || Arc::new(Source::new(CameraState::Connecting).keeping_group(keeps_group));
        let source = match address {
            CameraAddress::Push(_) | CameraAddress::Layer { .. } => {
                Arc::new(Source::new(CameraState::NotPushed))
            }
            CameraAddress::Invited(address) => {
                let source = fetched();
                let (sources, address) = (self.clone(), address.clone());
                let invited = InvitedSource { sources, source: source.clone(), address, silent };
                self.tasks.spawn(stop.clone().run_until_cancelled_owned(invited.run()));
                source
            }
            CameraAddress::Rtsp(address) => {
                let source = fetched();
                let (sources, address, stop) = (self.clone(), address.clone(), stop.clone());
                let client =
                    CameraClient { sources, source: source.clone(), address, silent, stop };
                self.tasks.spawn(client.run());
                source
            }
        };
        let open = Arc::new(OpenSource { source, _end: stop.drop_guard() });
        all.insert(address.clone(), Arc::downgrade(&open));
        open
    }

    pub(super) fn unpack(
        &self,
        format: SourceFormat,
        source: &Arc<Source>,
    ) -> Result<UnpackSession, SourceFault> {
        self.unpacking.open(format, source, &self.tasks, &self.stop)
    }

    /// Asking does not open the source.
    pub(crate) fn status(&self, address: &CameraAddress) -> Status {
        let open = self.all().get(address).and_then(Weak::upgrade);
        open.map(|open| open.source.status.borrow().clone()).unwrap_or_default()
    }

    /// Whether the picture of a device or a browser that pushes comes in now.
    pub fn is_pushing(&self, camera: &CameraId) -> bool {
        let large = CameraAddress::Layer { camera: camera.clone(), is_small: false };
        let addresses = [CameraAddress::Push(camera.clone()), large];
        addresses.iter().any(|address| self.status(address).state == CameraState::Playing)
    }

    pub fn stats(&self) -> SourceStats {
        let all = self.all();
        let pushed = all.iter().filter(|(address, _)| matches!(address, CameraAddress::Push(_)));
        let pushed = pushed.filter_map(|(_, open)| open.upgrade());
        SourceStats {
            pushing: pushed.filter(|open| open.source.state() == CameraState::Playing).count()
                as u64,
            pushes_refused: self.pushes_refused.load(Ordering::Relaxed),
            worker_deaths: self.unpacking.deaths.load(Ordering::Relaxed),
        }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SourceStats {
    /// Devices whose picture comes in now.
    pub pushing: u64,
    /// For a wrong name or key, since the start.
    pub pushes_refused: u64,
    /// How often the worker that unpacks had to be replaced.
    pub worker_deaths: u64,
}
