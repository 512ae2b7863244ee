//! Commands to the thread that serves viewers. Whatever waits here is bounded by
//! number and by bytes; what does not fit is lost at once and its picture marked,
//! because what follows builds on it. Nobody waits, and a lock is held for a push
//! or a swap only.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::io;
use std::mem;
use std::os::fd::OwnedFd;
use std::str::FromStr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use rustix::event::{EventfdFlags, eventfd};
use weir_media_host::thread::ThreadRestarts;
use weir_model::text;

use super::offer::OfferError;
use super::offer::Opened;
use super::pack::PackedFrame;
use super::picture::PictureShared;
use super::publisher::Publisher;
use super::slot_viewer::SlotViewer;
use super::stats::{ViewerCounters, add};

/// Frames of all pictures that wait, and their bytes.
const FRAMES_MAX: usize = 4_096;
const FRAME_BYTES_MAX: usize = 32_000_000;

/// A frame on its way.
pub(crate) struct QueuedFrame {
    pub(crate) picture: Arc<PictureShared>,
    /// `None`: only tells that something is missing.
    pub(crate) frame: Option<Arc<PackedFrame>>,
    /// Something before it is missing.
    pub(crate) gap: bool,
}

impl Drop for QueuedFrame {
    /// Shown or lost, it does not wait any more.
    fn drop(&mut self) {
        self.picture.taken();
    }
}

/// A viewer whose offer was answered.
pub(crate) struct NewViewer {
    pub(crate) id: ViewerId,
    pub(crate) picture: Arc<PictureShared>,
    pub(crate) opened: Box<Opened>,
}

/// What each slot of a session is to show.
pub(crate) type SlotPictures = Vec<Option<Arc<PictureShared>>>;

#[derive(Default)]
pub(crate) struct ViewerQueue {
    pub(crate) parcels: VecDeque<QueuedFrame>,
    pub(crate) newcomers: Vec<NewViewer>,
    pub(crate) slot_viewers: Vec<(ViewerId, SlotViewer)>,
    /// The last word for each.
    pub(crate) switches: BTreeMap<ViewerId, SlotPictures>,
    pub(crate) publishers: Vec<(ViewerId, Publisher)>,
    pub(crate) ended: Vec<ViewerId>,
}

#[derive(Default)]
struct ViewerCommands {
    commands: ViewerQueue,
    bytes: usize,
    /// Whoever is here or on the way.
    present: BTreeSet<ViewerId>,
    /// The same of those who push.
    publishing: BTreeSet<ViewerId>,
    stopped: bool,
}

/// Commands to the thread that serves viewers, bounded in number and bytes.
pub(crate) struct ViewerCommandQueue {
    pending: Mutex<ViewerCommands>,
    pub(crate) bell: OwnedFd,
    pub(crate) counters: ViewerCounters,
    pub(crate) restarts: ThreadRestarts,
    stop: AtomicBool,
    viewers_max: usize,
}

impl ViewerCommandQueue {
    pub(crate) fn new(viewers_max: usize) -> io::Result<Self> {
        Ok(Self {
            pending: Mutex::default(),
            bell: eventfd(0, EventfdFlags::CLOEXEC | EventfdFlags::NONBLOCK)?,
            counters: ViewerCounters::default(),
            restarts: ThreadRestarts::default(),
            stop: AtomicBool::new(false),
            viewers_max,
        })
    }

    fn pending(&self) -> MutexGuard<'_, ViewerCommands> {
        // Nothing in here is ever half done.
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn ring(&self) {
        // A full counter means that it rings already.
        let _ = rustix::io::write(&self.bell, &1_u64.to_ne_bytes());
    }

    /// `false`: it was lost.
    pub(crate) fn frame(&self, parcel: QueuedFrame) -> bool {
        let bytes = parcel.frame.as_ref().map_or(0, |frame| frame.bytes);
        let mut pending = self.pending();
        let full = pending.commands.parcels.len() >= FRAMES_MAX
            || pending.bytes.saturating_add(bytes) > FRAME_BYTES_MAX;
        if full || pending.stopped {
            return false;
        }
        pending.bytes += bytes;
        // The first of those that wait has rung.
        let is_first = pending.commands.parcels.is_empty();
        pending.commands.parcels.push_back(parcel);
        drop(pending);
        if is_first {
            self.ring();
        }
        true
    }

    /// Whether one more viewer would be let in.
    pub(crate) fn has_room(&self) -> Result<(), OfferError> {
        let pending = self.pending();
        if pending.stopped {
            Err(OfferError::Stopped)
        } else if pending.present.len() >= self.viewers_max {
            Err(OfferError::Full(self.viewers_max))
        } else {
            Ok(())
        }
    }

    pub(crate) fn admit(&self, newcomer: NewViewer) -> Result<(), OfferError> {
        self.enter(newcomer.id, |commands| commands.newcomers.push(newcomer))
    }

    /// All its slots take one viewer's place.
    pub(crate) fn admit_slots(&self, id: ViewerId, viewer: SlotViewer) -> Result<(), OfferError> {
        self.enter(id, |commands| commands.slot_viewers.push((id, viewer)))
    }

    fn enter(&self, id: ViewerId, tell: impl FnOnce(&mut ViewerQueue)) -> Result<(), OfferError> {
        self.has_room()?;
        let mut pending = self.pending();
        // Others may have come between the question and this.
        if pending.present.len() >= self.viewers_max || !pending.present.insert(id) {
            return Err(OfferError::Full(self.viewers_max));
        }
        tell(&mut pending.commands);
        drop(pending);
        self.ring();
        Ok(())
    }

    pub(crate) fn switch(&self, id: ViewerId, pictures: SlotPictures) {
        let mut pending = self.pending();
        if pending.present.contains(&id) {
            pending.commands.switches.insert(id, pictures);
            drop(pending);
            self.ring();
        }
    }

    /// Each source has one at most and probes are counted, so this needs no bound of its own.
    pub(crate) fn publish(&self, id: ViewerId, publisher: Publisher) -> Result<(), OfferError> {
        let mut pending = self.pending();
        if pending.stopped {
            return Err(OfferError::Stopped);
        }
        pending.publishing.insert(id);
        pending.commands.publishers.push((id, publisher));
        drop(pending);
        self.ring();
        Ok(())
    }

    /// Whether there was such a publisher.
    pub(crate) fn end_publisher(&self, id: ViewerId) -> bool {
        let mut pending = self.pending();
        let was_there = pending.publishing.remove(&id);
        pending.commands.ended.extend(was_there.then_some(id));
        drop(pending);
        self.ring();
        was_there
    }

    /// Whether there was such a viewer.
    pub(crate) fn end(&self, id: ViewerId) -> bool {
        let mut pending = self.pending();
        if !pending.present.remove(&id) {
            return false;
        }
        pending.commands.ended.push(id);
        drop(pending);
        self.ring();
        true
    }

    pub(crate) fn has(&self, id: ViewerId) -> bool {
        self.pending().present.contains(&id)
    }

    /// It went by itself.
    pub(crate) fn gone(&self, id: ViewerId) {
        self.pending().present.remove(&id);
    }

    pub(crate) fn viewers(&self) -> usize {
        self.pending().present.len()
    }

    /// What was written since the last time.
    pub(crate) fn read(&self) -> ViewerQueue {
        let mut count = [0; 8];
        let _ = rustix::io::read(&self.bell, &mut count);
        let mut pending = self.pending();
        pending.bytes = 0;
        mem::take(&mut pending.commands)
    }

    pub(crate) fn stop(&self) {
        self.stop.store(true, Ordering::Release);
        self.ring();
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Acquire)
    }

    /// No command is read any more.
    pub(crate) fn close(&self) {
        self.pending().stopped = true;
        self.give_up();
    }

    /// Whoever was here or on the way is gone; how many that were.
    pub(crate) fn give_up(&self) -> usize {
        let mut pending = self.pending();
        let gone = mem::take(&mut pending.present).len();
        let commands = mem::take(&mut pending.commands);
        pending.bytes = 0;
        drop(pending);
        add(&self.counters.unshown, u64::try_from(commands.parcels.len()).unwrap_or(0));
        gone
    }
}

/// How viewers name their session afterwards: 16 hexadecimal digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ViewerId(pub(super) u64);

impl fmt::Display for ViewerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl FromStr for ViewerId {
    type Err = NoViewerId;

    fn from_str(text: &str) -> Result<Self, NoViewerId> {
        if text.len() != 16 || !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(NoViewerId);
        }
        u64::from_str_radix(text, 16).map(Self).map_err(|_| NoViewerId)
    }
}

/// Larger numbers than the default's are taken for the default's.
#[derive(Debug, Clone, Copy)]
pub struct ViewerLimits {
    pub viewers: usize,
    pub feeds: usize,
    /// Who is not connected by then is removed.
    pub connect: Duration,
    /// Who says nothing for so long is removed.
    pub silence: Duration,
}

impl Default for ViewerLimits {
    fn default() -> Self {
        Self {
            viewers: VIEWERS_MAX,
            feeds: PICTURES_MAX,
            connect: Duration::from_secs(10),
            // A viewer may hold a conversion that another camera waits for. Its consent checks are
            // at most 6 s apart (RFC 7675 §5.1), and its reports come in between.
            silence: Duration::from_secs(8),
        }
    }
}

/// More than this no node serves.
pub(super) const VIEWERS_MAX: usize = 512;

/// A camera may be shown in several renditions.
pub(super) const PICTURES_MAX: usize = 128;

/// Not what an id looks like.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!("不是观看会话的编号", "this is no viewer's id"))]
pub struct NoViewerId;
