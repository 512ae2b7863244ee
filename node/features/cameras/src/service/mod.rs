//! Pictures at this node: which cameras somebody watches here, and their way to
//! browsers. It refuses to keep a camera open that nobody looks at.

mod field;
mod links;
mod mp4;
mod pushing;
mod seats;
mod secrets;
mod start;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::broadcast;
use tokio::time::{Instant, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use weir_core::sites::Sites;
use weir_core::wakeup::next_tick;
use weir_media_rules::video::UnitCodec;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Camera;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{CameraId, SiteId};
pub use weir_video::camera::serve_unpacking;
use weir_video::webrtc::{
    LivePicture, OfferError, PictureError, ViewerAnswer, ViewerId, ViewerStats, Viewers,
};
use weir_video::{
    FailedStep, FeedId, Rendition, RenditionWay, Videos, ViewerAbilities, ViewerCarrier, Watch,
    WatchState,
};

use self::field::FieldSources;
pub use self::field::{FieldDemand, FieldSource};
use self::seats::ParticipantSources;
pub use self::seats::{SlotPicture, is_seat_source};
use crate::passwords::CameraPasswords;

/// Whoever asked for a still looks at the camera so long.
const STILL_LOOK_DURATION: Duration = Duration::from_secs(20);
const CLEANUP_INTERVAL: Duration = Duration::from_secs(1);

/// A camera as viewers of the same abilities get it.
struct OpenRendition {
    rendition: Rendition,
    /// With the task that feeds it, once somebody has come by WebRTC.
    picture: Option<(LivePicture, DropGuard)>,
    /// Its viewers by WebRTC, also those that are still connecting.
    sessions: Vec<ViewerId>,
    /// Each viewer by MP4 holds a clone.
    players: Arc<()>,
    until: Instant,
}

impl OpenRendition {
    fn viewers(&self) -> u32 {
        let players = u32::try_from(Arc::strong_count(&self.players) - 1).unwrap_or(0);
        players + self.picture.as_ref().map_or(0, |(picture, _)| picture.viewers())
    }
}

/// A camera that somebody watches here.
#[derive(Default)]
struct OpenCamera {
    /// For plans and stills, each until its time.
    looks: BTreeMap<FeedId, (Watch, Instant)>,
    renditions: BTreeMap<(ViewerAbilities, ViewerCarrier), OpenRendition>,
}

impl OpenCamera {
    /// The stream that speaks for the camera: one that moves, and the main one before the second.
    fn watch(&self) -> Option<Watch> {
        let looked = self.looks.values().map(|(watch, _)| watch.clone());
        let rendered = self.renditions.values().map(|open| open.rendition.chosen().0);
        looked
            .chain(rendered)
            .min_by_key(|one| (one.state() != WatchState::Moving, one.is_second()))
    }
}

/// How it stands with a camera.
pub struct CameraStatus {
    pub camera: Camera,
    pub(crate) is_field_unit: bool,
    /// `None`: nobody watches it here.
    pub state: Option<WatchState>,
    /// What could be better about a moving picture.
    pub(crate) remark: Option<BilingualText>,
    pub age_ms: Option<u64>,
    pub still: bool,
    pub viewers: u32,
    pub(crate) failed_step: Option<FailedStep>,
    pub(crate) codec: Option<UnitCodec>,
    pub(crate) has_b_frames: bool,
    pub(crate) sound: Option<UnitCodec>,
    /// The worst way in which a viewer gets it.
    pub(crate) way: Option<RenditionWay>,
}

pub struct Still {
    pub jpeg: Arc<[u8]>,
    pub age_ms: u64,
}

/// Why a camera is not shown.
pub enum CameraUnavailable {
    NoCamera,
    NoBrowsers,
    /// Another node of this site serves its devices.
    OtherNode,
    Picture(PictureError),
    Offer(OfferError),
}

/// Clones share the same state.
#[derive(Clone)]
pub struct NodeVideo {
    pub videos: Videos,
    /// Each camera that a plan pulls or a meeting shows, and for how long.
    pub pulled: broadcast::Sender<(CameraId, Duration)>,
    /// Each camera that a plan's step turns to a preset.
    pub turned: broadcast::Sender<crate::planned_turn::PlannedRecall>,
    /// Absent where the node's file has no `[webrtc]`.
    viewers: Option<Viewers>,
    open: Arc<Mutex<BTreeMap<CameraId, OpenCamera>>>,
    field: Arc<FieldSources>,
    seats: Arc<ParticipantSources>,
    passwords: CameraPasswords,
    sites: Sites,
    tasks: TaskTracker,
    stop: CancellationToken,
}

impl NodeVideo {
    fn open(&self) -> MutexGuard<'_, BTreeMap<CameraId, OpenCamera>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether this node may ask for a camera's second stream. Over a satellite it may not: one
    /// stream crosses that, and is made to fit.
    fn has_second(&self, camera: &CameraId) -> Result<bool, CameraUnavailable> {
        let state = self.sites.agreed.borrow().state.clone();
        let Some(known) = state.directory.cameras.get(camera) else {
            return self.field.open_at(camera).map(|_| false).ok_or(CameraUnavailable::NoCamera);
        };
        Ok(!known.pushes()
            && state.directory.camera_settings(camera.as_str()).has_second_stream()
            && self.is_near(&known.site))
    }

    /// Whether a site is this one, or one on the ground that sends second streams.
    fn is_near(&self, site: &SiteId) -> bool {
        let is_upgraded = self.sites.agreed.borrow().state.level() >= THIRD_LEVEL;
        let is_on_ground = |node| is_upgraded && self.sites.dish(node).is_none();
        *site == self.sites.own || self.sites.peer_of(site).is_some_and(is_on_ground)
    }

    /// Closes what nobody looks at any more.
    async fn tidy(self) {
        // The number of viewers can only be sampled.
        while self.stop.run_until_cancelled(next_tick(CLEANUP_INTERVAL)).await.is_some() {
            let now = Instant::now();
            self.open().retain(|_, camera| {
                camera.looks.retain(|_, (_, until)| now < *until);
                camera.renditions.retain(|_, open| {
                    open.sessions.retain(|viewer| self.watches(*viewer));
                    now < open.until || !open.sessions.is_empty() || open.viewers() > 0
                });
                !camera.looks.is_empty() || !camera.renditions.is_empty()
            });
        }
        self.open().clear();
    }

    /// Keeps a camera open for a while more; whoever holds the watch sees it longer.
    pub fn look(&self, camera: &CameraId, lasts: Duration) -> Result<Watch, CameraUnavailable> {
        self.look_at(camera, false, lasts)
    }

    fn look_at(
        &self,
        camera: &CameraId,
        is_small: bool,
        lasts: Duration,
    ) -> Result<Watch, CameraUnavailable> {
        let feed =
            FeedId { camera: camera.clone(), is_second: self.has_second(camera)? && is_small };
        let (mut all, until) = (self.open(), Instant::now() + lasts);
        let looks = &mut all.entry(camera.clone()).or_default().looks;
        let look =
            looks.entry(feed.clone()).or_insert_with(|| (self.videos.watch_feed(feed), until));
        look.1 = look.1.max(until);
        Ok(look.0.clone())
    }

    /// Opens a rendition or keeps it open for `lasts`, and does something with it.
    fn with_rendition<T>(
        &self,
        camera: &CameraId,
        abilities: ViewerAbilities,
        carrier: ViewerCarrier,
        lasts: Duration,
        act: impl FnOnce(&mut OpenRendition) -> T,
    ) -> Result<T, CameraUnavailable> {
        let has_second = self.has_second(camera)?;
        let abilities = ViewerAbilities { is_small: abilities.is_small && has_second, ..abilities };
        let (mut all, until) = (self.open(), Instant::now() + lasts);
        let renditions = &mut all.entry(camera.clone()).or_default().renditions;
        let open = renditions.entry((abilities, carrier)).or_insert_with(|| OpenRendition {
            rendition: self.videos.render(camera, abilities, carrier, has_second),
            picture: None,
            sessions: Vec::new(),
            players: Arc::default(),
            until,
        });
        open.until = open.until.max(until);
        Ok(act(open))
    }

    /// Hands what comes to the viewers until it is dropped.
    fn pump(&self, rendition: Rendition, picture: LivePicture) -> DropGuard {
        let (stop, mut units) = (self.stop.child_token(), rendition.units());
        self.tasks.spawn(stop.clone().run_until_cancelled_owned(async move {
            let (mut wants_key, mut lost) = (picture.wants_key(), 0);
            loop {
                tokio::select! {
                    Ok(()) = wants_key.changed() => rendition.ask_for_key(),
                    unit = units.next() => {
                        let Some(unit) = unit else { return };
                        if std::mem::replace(&mut lost, units.lost()) != lost {
                            picture.lost();
                        }
                        picture.push(&unit);
                    }
                }
            }
        }));
        stop.drop_guard()
    }

    pub fn webrtc(&self) -> Result<&Viewers, CameraUnavailable> {
        self.viewers.as_ref().ok_or(CameraUnavailable::NoBrowsers)
    }

    /// A browser's wish to watch a camera. `is_small`: as one picture among many.
    pub async fn offer(
        &self,
        camera: &CameraId,
        is_small: bool,
        sdp: String,
    ) -> Result<ViewerAnswer, CameraUnavailable> {
        let viewers = self.webrtc()?;
        self.has_second(camera)?;
        let opened = viewers.negotiate(sdp).await.map_err(CameraUnavailable::Offer)?;
        let abilities = ViewerAbilities { is_small, ..opened.abilities() };
        let carrier = ViewerCarrier::Webrtc;
        // It may hold a conversion that another camera waits for, so it ends with its last session.
        self.with_rendition(camera, abilities, carrier, Duration::ZERO, |open| {
            let picture = self.picture_of(open, viewers).map_err(CameraUnavailable::Picture)?;
            let answer = viewers.admit(&picture, opened).map_err(CameraUnavailable::Offer)?;
            open.sessions.push(answer.id);
            Ok(answer)
        })?
    }

    fn picture_of(
        &self,
        open: &mut OpenRendition,
        viewers: &Viewers,
    ) -> Result<LivePicture, PictureError> {
        if let Some((picture, _)) = &open.picture {
            if open.rendition.chosen().0.state() != WatchState::Moving {
                // What is kept for newcomers is not what is there now.
                picture.lost();
            }
            return Ok(picture.clone());
        }
        let picture = viewers.new_picture()?;
        open.picture = Some((picture.clone(), self.pump(open.rendition.clone(), picture.clone())));
        Ok(picture)
    }

    pub fn watches(&self, viewer: ViewerId) -> bool {
        self.viewers.as_ref().is_some_and(|viewers| viewers.has(viewer))
    }

    pub fn end(&self, viewer: ViewerId) -> bool {
        self.viewers.as_ref().is_some_and(|viewers| viewers.end(viewer))
    }

    /// What it shows now, moving or not, with its age. `None`: nothing within this time.
    pub async fn snapshot(
        &self,
        camera: &CameraId,
        within: Duration,
    ) -> Result<Option<(Vec<u8>, u64)>, CameraUnavailable> {
        self.snapshot_of(camera, false, within).await
    }

    pub(crate) async fn snapshot_of(
        &self,
        camera: &CameraId,
        is_small: bool,
        within: Duration,
    ) -> Result<Option<(Vec<u8>, u64)>, CameraUnavailable> {
        let watch = self.look_at(camera, is_small, STILL_LOOK_DURATION)?;
        Ok(timeout(within, self.videos.snapshot(&watch)).await.ok().flatten())
    }

    /// The last still and its age.
    pub fn still(&self, camera: &CameraId) -> Result<Option<Still>, CameraUnavailable> {
        let still = self.look(camera, STILL_LOOK_DURATION)?.still();
        Ok(still.map(|(jpeg, age_ms)| Still { jpeg, age_ms }))
    }

    /// All cameras of the directory, then the field units that may send.
    pub fn shown(&self) -> Vec<CameraStatus> {
        let view = self.sites.agreed.borrow().clone();
        let (field, all) = (self.field_sources(), self.open());
        let status = |camera: &Camera, is_field_unit| {
            let open = all.get(&camera.id);
            let renditions = || open.into_iter().flat_map(|open| open.renditions.values());
            let watch = open.and_then(OpenCamera::watch);
            let watch = watch.as_ref();
            let is_own = camera.site == self.sites.own;
            CameraStatus {
                failed_step: watch.and_then(|watch| watch.state().failed_step(is_own)),
                camera: camera.clone(),
                is_field_unit,
                state: watch.map(Watch::state),
                remark: watch.and_then(Watch::remark),
                age_ms: watch.and_then(Watch::age_ms),
                still: watch.is_some_and(|watch| watch.still().is_some()),
                viewers: renditions().map(OpenRendition::viewers).sum(),
                codec: watch.and_then(Watch::codec),
                has_b_frames: watch.is_some_and(Watch::is_reordered),
                sound: watch.and_then(Watch::sound),
                way: renditions().map(|open| open.rendition.chosen().1).max(),
            }
        };
        let listed = view.state.directory.cameras.values().map(|camera| status(camera, false));
        let field = field.iter().filter(|one| one.is_open).map(|one| status(&one.camera(), true));
        listed.chain(field).collect()
    }

    pub(crate) fn viewer_stats(&self) -> ViewerStats {
        self.viewers.as_ref().map(Viewers::stats).unwrap_or_default()
    }

    /// Pictures that are sent as MP4 now.
    pub(crate) fn players(&self) -> usize {
        let all = self.open();
        let renditions = all.values().flat_map(|camera| camera.renditions.values());
        renditions.map(|open| Arc::strong_count(&open.players) - 1).sum()
    }
}
