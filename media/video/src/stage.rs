//! Where the pictures of one camera are handed to whoever watches at this node.
//! It never waits for anybody; who is slow loses pictures up to the next key
//! frame, and keeps no more than a bounded past for those who come late.

use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use tokio::sync::broadcast;
use tokio::sync::broadcast::error::RecvError;
use weir_media_rules::camera::nal::KeyStart;
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit, encoder_kbit_s, fitting_kbit_s};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::CameraId;

use super::state::{SourceState, WatchState};

/// Units that may wait for a slow reader.
const UNITS_WAITING_MAX: usize = 512;
/// Kept since the last key frame.
const PAST_BYTES: usize = 8 << 20;
const PAST_UNITS_MAX: usize = 300;
/// A stream without sound for so long has none.
const SOUND_TIMEOUT_MS: u64 = 2_000;
/// A way that carries less gets the small layer, and does not spoil the large one for the others.
const LARGE_LAYER_MIN_KBPS: u64 = 200;
/// A way that carries less gets stills.
const SMALL_LAYER_MIN_KBPS: u64 = 42;

/// One stream of a camera.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct FeedId {
    pub camera: CameraId,
    pub is_second: bool,
}

impl From<&CameraId> for FeedId {
    fn from(camera: &CameraId) -> Self {
        Self { camera: camera.clone(), is_second: false }
    }
}

/// What viewers here and at other nodes want of a camera.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FeedDemand {
    pub is_watched: bool,
    /// What a source whose encoder can be steered should send at most.
    pub kbit_s: u32,
    /// The same for each layer of a source that has two. `None`: no link limits it.
    pub large_kbit_s: Option<u32>,
    pub small_kbit_s: Option<u32>,
}

impl FeedDemand {
    /// `ways_bps`: what each way to another node carries.
    pub(super) fn new(is_watched: bool, ways_bps: &[u64]) -> Self {
        let ways = || ways_bps.iter().copied();
        Self {
            is_watched,
            kbit_s: encoder_kbit_s(ways()),
            large_kbit_s: fitting_kbit_s(ways(), LARGE_LAYER_MIN_KBPS),
            small_kbit_s: fitting_kbit_s(ways(), SMALL_LAYER_MIN_KBPS),
        }
    }
}

impl Default for FeedDemand {
    fn default() -> Self {
        Self::new(false, &[])
    }
}

pub(super) struct FeedStage {
    live: Mutex<FeedBuffer>,
    wants_key: AtomicBool,
}

struct FeedBuffer {
    units: broadcast::Sender<Arc<VideoUnit>>,
    past: Vec<Arc<VideoUnit>>,
    past_bytes: usize,
    still: Option<(Arc<[u8]>, u64)>,
    last_ms: Option<u64>,
    codec: Option<UnitCodec>,
    is_reordered: bool,
    lacks_idr: bool,
    /// The codec of the last sound, and when that came.
    sound: Option<(UnitCodec, u64)>,
    state: SourceState,
    remark: Option<BilingualText>,
    demand: FeedDemand,
}

impl FeedStage {
    pub(super) fn new(state: SourceState) -> Self {
        let live = FeedBuffer {
            units: broadcast::Sender::new(UNITS_WAITING_MAX),
            past: Vec::new(),
            past_bytes: 0,
            still: None,
            last_ms: None,
            codec: None,
            is_reordered: false,
            lacks_idr: false,
            sound: None,
            state,
            remark: None,
            demand: FeedDemand::default(),
        };
        Self { live: Mutex::new(live), wants_key: AtomicBool::new(false) }
    }

    fn live(&self) -> MutexGuard<'_, FeedBuffer> {
        // Nothing in here is ever half done.
        self.live.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// `taken_ms`: by our own clock; a still may have been on its way for long.
    pub(super) fn publish(&self, taken_ms: u64, unit: Arc<VideoUnit>) {
        let lacks_idr = lacks_idr(&unit);
        let mut live = self.live();
        live.lacks_idr = lacks_idr.unwrap_or(live.lacks_idr);
        if unit.kind == UnitKind::Sound {
            live.sound = Some((unit.codec, taken_ms));
        } else {
            (live.last_ms, live.codec) = (live.last_ms.max(Some(taken_ms)), Some(unit.codec));
            live.is_reordered = unit.is_reordered;
        }
        if unit.kind == UnitKind::Still {
            live.still = Some((unit.bytes.as_slice().into(), taken_ms));
        }
        live.keep(&unit);
        // Fails when nobody reads.
        let _ = live.units.send(unit);
    }

    /// What comes next does not follow what was.
    pub(super) fn cut(&self) {
        self.live().forget();
    }

    /// The last key frame and what followed.
    pub(super) fn past(&self) -> Vec<Arc<VideoUnit>> {
        self.live().past.clone()
    }

    pub(super) fn sound(&self, now_ms: u64) -> Option<UnitCodec> {
        let sound = self.live().sound;
        sound.filter(|(_, at_ms)| now_ms < at_ms + SOUND_TIMEOUT_MS).map(|(codec, _)| codec)
    }

    pub(super) fn set(&self, standing: SourceState) {
        self.live().state = standing;
    }

    pub(super) fn remark(&self, remark: Option<BilingualText>) {
        self.live().remark = remark;
    }

    pub(super) fn remarked(&self) -> Option<BilingualText> {
        self.live().remark.clone()
    }

    pub(super) fn set_demand(&self, demand: FeedDemand) {
        self.live().demand = demand;
    }

    pub(super) fn demand(&self) -> FeedDemand {
        self.live().demand
    }

    pub(super) fn state(&self, now_ms: u64) -> WatchState {
        let live = self.live();
        let age = |at_ms: u64| now_ms.saturating_sub(at_ms);
        let still_ms = live.still.as_ref().map(|(_, at_ms)| age(*at_ms));
        live.state.state(live.last_ms.map(age), still_ms)
    }

    /// Whether a key frame was asked for since this was asked last.
    pub(super) fn take_key_request(&self) -> bool {
        self.wants_key.swap(false, Ordering::Relaxed)
    }

    pub(super) fn units(&self) -> PictureUnits {
        let live = self.live();
        let mut past = live.past.clone();
        past.reverse();
        PictureUnits { past, units: live.units.subscribe(), follows: false, lost: 0 }
    }
}

/// Whether a picture that begins anew is one that browsers cannot begin with. `None`: no picture
/// begins anew with this unit.
pub(super) fn lacks_idr(unit: &VideoUnit) -> Option<bool> {
    let begins = matches!(unit.kind, UnitKind::Key | UnitKind::Still);
    begins.then(|| KeyStart::of(unit.codec, &unit.bytes) != KeyStart::Clean)
}

impl FeedBuffer {
    fn keep(&mut self, unit: &Arc<VideoUnit>) {
        match unit.kind {
            UnitKind::Key | UnitKind::Still => self.forget(),
            UnitKind::Delta if self.past.first().is_none_or(|one| one.kind != UnitKind::Key) => {
                return;
            }
            UnitKind::Delta => {}
            UnitKind::Sound => return,
        }
        self.past_bytes += unit.bytes.len();
        self.past.push(unit.clone());
        if self.past_bytes > PAST_BYTES || self.past.len() > PAST_UNITS_MAX {
            // Too much to catch up with.
            self.forget();
        }
    }

    fn forget(&mut self) {
        self.past = Vec::new();
        self.past_bytes = 0;
    }
}

/// Somebody watches a camera; it ends when this is dropped. It outlives its
/// sources: they die and come back, and it goes on.
#[derive(Clone)]
pub struct Watch {
    pub(super) feed: FeedId,
    pub(super) frames: Arc<FeedStage>,
    pub(super) began: Instant,
}

impl fmt::Debug for Watch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Watch({} {:?})", self.camera(), self.state())
    }
}

impl Watch {
    pub fn camera(&self) -> &CameraId {
        &self.feed.camera
    }

    pub fn is_second(&self) -> bool {
        self.feed.is_second
    }

    /// The codec of the last picture.
    pub fn codec(&self) -> Option<UnitCodec> {
        self.frames.live().codec
    }

    /// Whether the picture has B-frames.
    pub fn is_reordered(&self) -> bool {
        self.frames.live().is_reordered
    }

    /// Whether the last key frame was only a recovery point.
    pub(super) fn lacks_idr(&self) -> bool {
        self.frames.live().lacks_idr
    }

    /// The codec of the sound that comes now.
    pub fn sound(&self) -> Option<UnitCodec> {
        self.frames.sound(self.now_ms())
    }

    pub(super) fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// What was shown cannot be followed. It is asked for seldom, whoever asks.
    pub fn ask_for_key(&self) {
        self.frames.wants_key.store(true, Ordering::Relaxed);
    }

    /// Begins with the last key frame and what followed, where that is known.
    pub fn units(&self) -> PictureUnits {
        self.frames.units()
    }

    /// The last still (JPEG), and how many milliseconds ago it was taken.
    pub fn still(&self) -> Option<(Arc<[u8]>, u64)> {
        let now_ms = self.now_ms();
        let still = self.frames.live().still.clone();
        still.map(|(bytes, at_ms)| (bytes, now_ms.saturating_sub(at_ms)))
    }

    /// How long ago the last picture was taken.
    pub fn age_ms(&self) -> Option<u64> {
        let last_ms = self.frames.live().last_ms?;
        Some(self.now_ms().saturating_sub(last_ms))
    }

    pub fn state(&self) -> WatchState {
        self.frames.state(self.now_ms())
    }

    /// What could be better about a moving picture.
    pub fn remark(&self) -> Option<BilingualText> {
        let moves = self.state() == WatchState::Moving;
        self.frames.remarked().filter(|_| moves)
    }
}

/// The pictures of a [`Watch`], one after the other.
#[derive(Debug)]
pub struct PictureUnits {
    /// The newest first.
    past: Vec<Arc<VideoUnit>>,
    units: broadcast::Receiver<Arc<VideoUnit>>,
    /// Whether the next delta frame can be understood.
    follows: bool,
    lost: u64,
}

impl PictureUnits {
    /// Whether it begins with what came before.
    pub fn has_past(&self) -> bool {
        !self.past.is_empty()
    }

    /// How many past pictures come first, and the time of the newest.
    pub(super) fn backlog(&self) -> (usize, Option<u32>) {
        (self.past.len(), self.past.first().map(|unit| unit.at_ms))
    }

    /// The next picture that can be understood; `None` when nobody watches any
    /// more, or the node stops.
    pub async fn next(&mut self) -> Option<Arc<VideoUnit>> {
        loop {
            let unit = match self.past.pop() {
                Some(unit) => unit,
                None => match self.units.recv().await {
                    Ok(unit) => unit,
                    Err(RecvError::Lagged(missed)) => {
                        self.lost += missed;
                        self.follows = false;
                        continue;
                    }
                    Err(RecvError::Closed) => return None,
                },
            };
            match unit.kind {
                UnitKind::Key => self.follows = true,
                UnitKind::Still => self.follows = false,
                UnitKind::Delta if !self.follows => {
                    self.lost += 1;
                    continue;
                }
                UnitKind::Delta | UnitKind::Sound => {}
            }
            return Some(unit);
        }
    }

    /// Pictures that it did not get, because it was slow or they led to nothing.
    pub fn lost(&self) -> u64 {
        self.lost
    }
}
