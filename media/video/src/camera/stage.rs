//! Where a camera's pictures are handed to whoever watches. Who comes late begins
//! with the last key frame and what followed; who is slow loses pictures up to the
//! next key frame. It never waits for anybody and keeps no more than
//! [`GROUP_BYTES`] of the past.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use bytes::Bytes;
use tokio::sync::broadcast;
use tokio::sync::broadcast::error::{RecvError, TryRecvError};
use weir_media_rules::video::{UnitCodec, UnitKind, VideoUnit};

use super::rung::CameraRung;

/// Units that may wait for a viewer: seven seconds of picture and sound.
const UNITS_WAITING_MAX: usize = 512;
/// Since the last key frame: half a minute at 6 Mbit/s. Some cameras make one every 20 s, and a
/// converter that begins late needs all that followed it.
const GROUP_BYTES: usize = 24 << 20;
const GROUP_UNITS_MAX: usize = 1_500;

/// One picture, or one packet of sound. Pictures come in decoding order.
#[derive(Debug, Clone)]
pub struct Unit {
    pub kind: UnitKind,
    pub codec: UnitCodec,
    /// What it was made for.
    pub rung: CameraRung,
    /// Counts the wishes for a rung: another number, another stream.
    pub order: u32,
    /// Its presentation time, by a monotonic clock of this process. It goes on through
    /// reconnections and new workers.
    pub taken_ns: u64,
    /// Its stream has B-frames, so times go back and forth.
    pub is_reordered: bool,
    pub bytes: Bytes,
}

impl Unit {
    pub(super) fn original(kind: UnitKind, codec: UnitCodec, taken_ns: u64, bytes: Bytes) -> Self {
        let rung = CameraRung::ORIGINAL;
        Self { kind, codec, rung, order: 0, taken_ns, is_reordered: false, bytes }
    }

    pub(crate) fn to_video_unit(&self) -> VideoUnit {
        #[expect(clippy::cast_possible_truncation, reason = "it counts round")]
        let at_ms = (self.taken_ns / 1_000_000) as u32;
        let Self { kind, codec, is_reordered, .. } = *self;
        VideoUnit { kind, codec, at_ms, is_reordered, bytes: self.bytes.to_vec() }
    }
}

/// The last key frame and what followed, or the last still: whoever begins late begins here.
#[derive(Debug, Default)]
pub(super) struct PictureGroup {
    units: Vec<Arc<Unit>>,
    bytes: usize,
}

impl PictureGroup {
    pub(super) fn units(&self) -> &[Arc<Unit>] {
        &self.units
    }

    pub(super) fn push(&mut self, unit: &Arc<Unit>) {
        let follows = self.units.first().is_some_and(|first| first.kind == UnitKind::Key);
        match unit.kind {
            UnitKind::Key | UnitKind::Still => *self = Self::default(),
            UnitKind::Delta if follows => {}
            UnitKind::Delta | UnitKind::Sound => return,
        }
        self.bytes += unit.bytes.len();
        self.units.push(unit.clone());
        if self.bytes > GROUP_BYTES || self.units.len() > GROUP_UNITS_MAX {
            // Too long to catch up with: who comes now waits for the next one.
            *self = Self::default();
        }
    }
}

#[derive(Debug)]
pub(super) struct CameraStage {
    live: Mutex<CameraBuffer>,
}

#[derive(Debug)]
struct CameraBuffer {
    /// None when it is over.
    viewers: Option<broadcast::Sender<Arc<Unit>>>,
    group: PictureGroup,
    last: Option<Instant>,
}

impl CameraStage {
    pub(super) fn new() -> Self {
        let viewers = Some(broadcast::Sender::new(UNITS_WAITING_MAX));
        Self {
            live: Mutex::new(CameraBuffer { viewers, group: PictureGroup::default(), last: None }),
        }
    }

    fn live(&self) -> MutexGuard<'_, CameraBuffer> {
        self.live.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn publish(&self, unit: Unit) {
        let unit = Arc::new(unit);
        let mut live = self.live();
        if unit.kind != UnitKind::Sound {
            live.last = Some(Instant::now());
        }
        live.group.push(&unit);
        // Fails when nobody watches.
        live.viewers.as_ref().map(|viewers| viewers.send(unit));
    }

    /// What comes next does not follow what was.
    pub(super) fn cut(&self) {
        self.live().group = PictureGroup::default();
    }

    pub(super) fn end(&self) {
        let mut live = self.live();
        (live.viewers, live.group) = Default::default();
    }

    pub(super) fn subscribe(&self) -> CameraSubscriber {
        let live = self.live();
        let units = live.viewers.as_ref().map(broadcast::Sender::subscribe);
        let mut past = live.group.units.clone();
        past.reverse();
        CameraSubscriber { past, units, follows: false, lost: 0 }
    }

    pub(super) fn age(&self) -> Option<Duration> {
        self.live().last.map(|last| last.elapsed())
    }
}

/// One who watches.
#[derive(Debug)]
pub struct CameraSubscriber {
    /// The newest first.
    past: Vec<Arc<Unit>>,
    units: Option<broadcast::Receiver<Arc<Unit>>>,
    /// Whether the next delta frame can be understood.
    follows: bool,
    lost: u64,
}

impl CameraSubscriber {
    /// What came before it did, the oldest first. [`Self::next`] goes on after it.
    pub(super) fn take_past(&mut self) -> Vec<Arc<Unit>> {
        self.follows = !self.past.is_empty();
        self.past.drain(..).rev().collect()
    }

    /// Forgets what came before it did, if that is more. Returns whether it begins with any.
    pub(super) fn limit_past(&mut self, units_max: usize) -> bool {
        if self.past.len() > units_max {
            self.past.clear();
        }
        !self.past.is_empty()
    }

    /// The next picture that can be understood; `None` when there will be none.
    pub async fn next(&mut self) -> Option<Arc<Unit>> {
        loop {
            let unit = match self.past.pop() {
                Some(unit) => unit,
                None => match self.units.as_mut()?.recv().await {
                    Ok(unit) => unit,
                    Err(RecvError::Lagged(missed)) => {
                        self.lost += missed;
                        self.follows = false;
                        continue;
                    }
                    Err(RecvError::Closed) => return None,
                },
            };
            if self.understands(&unit) {
                return Some(unit);
            }
        }
    }

    /// The same without waiting; `None` when there is none now.
    pub(super) fn try_next(&mut self) -> Option<Arc<Unit>> {
        loop {
            let unit = match self.past.pop() {
                Some(unit) => unit,
                None => match self.units.as_mut()?.try_recv() {
                    Ok(unit) => unit,
                    Err(TryRecvError::Lagged(missed)) => {
                        self.lost += missed;
                        self.follows = false;
                        continue;
                    }
                    Err(TryRecvError::Empty | TryRecvError::Closed) => return None,
                },
            };
            if self.understands(&unit) {
                return Some(unit);
            }
        }
    }

    fn understands(&mut self, unit: &Unit) -> bool {
        match unit.kind {
            UnitKind::Key => self.follows = true,
            UnitKind::Still => self.follows = false,
            UnitKind::Delta if !self.follows => {
                self.lost += 1;
                return false;
            }
            UnitKind::Delta | UnitKind::Sound => {}
        }
        true
    }

    /// Pictures that it did not get, because it was slow or they led to nothing.
    pub fn lost(&self) -> u64 {
        self.lost
    }
}
