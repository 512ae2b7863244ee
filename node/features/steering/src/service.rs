//! Steering as any node offers it: each request goes to the node that serves the camera's site.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use tokio::sync::Semaphore;
use tokio::time::Instant;
use weir_cameras::service::NodeVideo;
use weir_core::clock_and_random::wall;
use weir_core::endpoint::{CallOptions, call_with};
use weir_core::files::site_files::lock;
use weir_core::sites::SITE_CALL_OPTIONS;
use weir_core::state::Core;
use weir_media_rules::camera::steering::{SteerCommand, SteerRank};
use weir_model::id::{CameraId, NodeId, SiteId};
use weir_transport::Urgency;

use crate::driver::{GbHeads, LoginRefusals};
use crate::failure::SteerFailure;
use crate::head::{Head, ORDER_TIMEOUT};
use crate::message::{
    HeadView, Preset, SiteAnswer, SiteOrder, Steerer, SteeringEndpoint, SteeringPresets,
    SteeringRequest,
};
use crate::metrics::SteeringCounters;
use crate::site_clocks::SiteClocks;

/// An order that has not arrived within this time is not carried out. Both include the way of
/// the reply from which the other node's clock is known.
const GROUND_ORDER_AGE_MAX_MS: u64 = 1_000;
const SATELLITE_ORDER_AGE_MAX_MS: u64 = 4_000;
/// For presets, searches and descriptions. A recorder takes a request for each stream.
pub(crate) const QUERY_TIMEOUT: Duration = Duration::from_secs(20);
const QUERIES_MAX: usize = 8;

pub struct SteeringApi {
    pub core: Arc<Core>,
    pub(crate) video: NodeVideo,
    pub(crate) gb_heads: OnceLock<Arc<dyn GbHeads>>,
    /// This site's cameras that were steered lately.
    pub(crate) heads: Mutex<BTreeMap<CameraId, Head>>,
    pub(crate) refusals: Mutex<LoginRefusals>,
    pub(crate) queries: Semaphore,
    pub(crate) counters: SteeringCounters,
    clocks: Mutex<SiteClocks>,
    sequence: AtomicU64,
    began: Instant,
    began_ms: u64,
}

weir_core::extends!(SteeringApi, core: Core);

/// An order that was taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Steered {
    /// An alarm's preset follows when the commander lets go.
    pub is_waiting: bool,
}

impl SteeringApi {
    pub fn new(core: Arc<Core>, video: NodeVideo) -> Arc<Self> {
        Arc::new(Self {
            core,
            video,
            gb_heads: OnceLock::new(),
            heads: Mutex::default(),
            refusals: Mutex::default(),
            queries: Semaphore::new(QUERIES_MAX),
            counters: SteeringCounters::default(),
            clocks: Mutex::default(),
            sequence: AtomicU64::new(0),
            began: Instant::now(),
            began_ms: wall().0,
        })
    }

    /// Only the first call counts.
    pub fn set_gb_heads(&self, heads: Arc<dyn GbHeads>) {
        let _ = self.gb_heads.set(heads);
    }

    /// Returns when the camera has taken the command. A movement must be renewed within 500 ms.
    pub async fn steer(
        self: &Arc<Self>,
        camera: &CameraId,
        by: &Steerer,
        command: SteerCommand,
    ) -> Result<Steered, SteerFailure> {
        let view = self.send_order(camera, by, self.next_sequence(), command).await?;
        Ok(Steered { is_waiting: view.is_waiting })
    }

    /// Stops the holder's movement, and frees the camera at once.
    pub async fn release(
        self: &Arc<Self>,
        camera: &CameraId,
        by: &Steerer,
    ) -> Result<(), SteerFailure> {
        self.send_release(camera, by).await.map(drop)
    }

    /// Those that the directory names, then the camera's others if it tells them.
    pub async fn presets(self: &Arc<Self>, camera: &CameraId) -> Result<Vec<Preset>, SteerFailure> {
        Ok(self.ask_presets(camera).await?.presets)
    }

    /// Never goes back. It starts at the wall clock, so that it goes on across a restart.
    pub(crate) fn now_ms(&self) -> u64 {
        self.began_ms.saturating_add(self.began.elapsed().as_millis() as u64)
    }

    /// Close to the time, so that it rises across nodes too.
    pub(crate) fn next_sequence(&self) -> u64 {
        self.sequence.fetch_max(self.now_ms(), Ordering::Relaxed);
        self.sequence.fetch_add(1, Ordering::Relaxed)
    }

    /// The site of a camera that steers.
    pub(crate) fn site_of(&self, camera: &CameraId) -> Result<SiteId, SteerFailure> {
        let directory = self.directory();
        let known = directory.cameras.get(camera).ok_or(SteerFailure::NoCamera)?;
        let steers = directory.camera_settings(camera.as_str()).steers;
        steers.then(|| known.site.clone()).ok_or(SteerFailure::Fixed)
    }

    pub(crate) fn is_over_satellite(&self, node: NodeId) -> bool {
        let sites = &self.sites;
        sites.site_of(node).is_some_and(|site| site != sites.own) && sites.dish(node).is_some()
    }

    pub(crate) fn node_of(&self, site: &SiteId) -> Result<NodeId, SteerFailure> {
        if *site == self.sites.own && self.sites.has_devices() {
            return Ok(self.sites.me);
        }
        self.sites.peer_of(site).ok_or(SteerFailure::SiteUnreachable)
    }

    pub(crate) async fn send_order(
        self: &Arc<Self>,
        camera: &CameraId,
        by: &Steerer,
        sequence: u64,
        command: SteerCommand,
    ) -> Result<HeadView, SteerFailure> {
        let node = self.node_of(&self.site_of(camera)?)?;
        // An alarm's preset is still right some seconds later.
        let is_timeless = node == self.sites.me || matches!(by.rank, SteerRank::Alarm(_));
        let expires_ms = if is_timeless { u64::MAX } else { self.expiry(node, camera).await? };
        let order = SiteOrder { by: by.clone(), sequence, expires_ms, command };
        self.ask_head(camera, SteeringRequest::Order { camera: camera.clone(), order }).await
    }

    async fn expiry(
        self: &Arc<Self>,
        node: NodeId,
        camera: &CameraId,
    ) -> Result<u64, SteerFailure> {
        let given_ms = self.now_ms();
        let estimate = || lock(&self.clocks).estimate(self.now_ms(), node);
        if estimate().is_none() {
            self.show(camera).await?;
        }
        let life_ms = match self.is_over_satellite(node) {
            true => SATELLITE_ORDER_AGE_MAX_MS,
            false => GROUND_ORDER_AGE_MAX_MS,
        };
        let left_ms = life_ms.checked_sub(self.now_ms() - given_ms).ok_or(SteerFailure::Late)?;
        Ok(estimate().ok_or(SteerFailure::SiteUnreachable)?.saturating_add(left_ms))
    }

    pub(crate) async fn show(
        self: &Arc<Self>,
        camera: &CameraId,
    ) -> Result<HeadView, SteerFailure> {
        self.ask_head(camera, SteeringRequest::Show { camera: camera.clone() }).await
    }

    pub(crate) async fn send_release(
        self: &Arc<Self>,
        camera: &CameraId,
        by: &Steerer,
    ) -> Result<HeadView, SteerFailure> {
        let holder = by.holder.clone();
        self.ask_head(camera, SteeringRequest::Release { camera: camera.clone(), holder }).await
    }

    async fn ask_head(
        self: &Arc<Self>,
        camera: &CameraId,
        request: SteeringRequest,
    ) -> Result<HeadView, SteerFailure> {
        match self.ask(&self.site_of(camera)?, request).await? {
            SiteAnswer::Head(view) => Ok(view),
            _ => Err(SteerFailure::SiteUnreachable),
        }
    }

    pub(crate) async fn ask_presets(
        self: &Arc<Self>,
        camera: &CameraId,
    ) -> Result<SteeringPresets, SteerFailure> {
        let request = SteeringRequest::Presets { camera: camera.clone() };
        match self.ask(&self.site_of(camera)?, request).await? {
            SiteAnswer::Presets(presets) => Ok(presets),
            _ => Err(SteerFailure::SiteUnreachable),
        }
    }

    /// Asks the node that serves a site, which may be this one.
    pub(crate) async fn ask(
        self: &Arc<Self>,
        site: &SiteId,
        request: SteeringRequest,
    ) -> Result<SiteAnswer, SteerFailure> {
        let node = self.node_of(site)?;
        if node == self.sites.me {
            return self.serve(node, request).await;
        }
        let options = match request {
            SteeringRequest::Show { .. } | SteeringRequest::Release { .. } => SITE_CALL_OPTIONS,
            SteeringRequest::Order { .. } => SITE_CALL_OPTIONS.held_for(ORDER_TIMEOUT),
            _ => CallOptions {
                urgency: Urgency::Ordinary,
                ..SITE_CALL_OPTIONS.held_for(QUERY_TIMEOUT)
            },
        };
        let sent = call_with::<SteeringEndpoint>(&self.sites.link, node, &request, options).await;
        let reply = sent.map_err(|_| SteerFailure::SiteUnreachable)?.reply;
        lock(&self.clocks).note(self.now_ms(), node, reply.now_ms);
        reply.answer
    }
}
