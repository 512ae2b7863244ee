//! A browser's slots, as their owner holds them. Nothing here waits for the thread that serves
//! them, and nothing here chooses what they show.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Instant;

use weir_media_host::random::random_u64;
use weir_media_rules::video::UnitCodec;

use super::commands::{ViewerCommandQueue, ViewerId};
use super::offer::{OfferError, Opened};
use super::picture::LivePicture;
use super::slot_viewer::SlotViewer;

/// One WebRTC session with a slot on each line of video, in the order of the offer. The first
/// slot is sent without delay; the others wait a moment for each other. Dropping it ends it.
pub struct SlotSession {
    id: ViewerId,
    queue: Arc<ViewerCommandQueue>,
    /// What the browser plays in each slot.
    codecs: Vec<Vec<UnitCodec>>,
    kbit_s: Arc<AtomicU32>,
}

impl SlotSession {
    pub(super) fn open(queue: Arc<ViewerCommandQueue>, opened: Opened) -> Result<Self, OfferError> {
        let codecs =
            opened.lines().map(|line| line.iter().map(|one| one.codec).collect()).collect();
        let (id, kbit_s) = (ViewerId(random_u64()), Arc::<AtomicU32>::default());
        queue.admit_slots(id, SlotViewer::new(opened, kbit_s.clone(), Instant::now()))?;
        Ok(Self { id, queue, codecs, kbit_s })
    }

    /// What each slot shows from now on. A slot whose picture stays is not disturbed.
    pub fn show<'a>(&self, pictures: impl IntoIterator<Item = Option<&'a LivePicture>>) {
        let shared = pictures.into_iter().map(|one| one.map(|picture| picture.shared.clone()));
        self.queue.switch(self.id, shared.take(self.codecs.len()).collect());
    }

    /// Whether the browser has that slot, and plays that codec in it. Any codec will do for `None`.
    pub fn plays(&self, slot: usize, codec: Option<UnitCodec>) -> bool {
        self.codecs.get(slot).is_some_and(|all| codec.is_none_or(|codec| all.contains(&codec)))
    }

    pub fn plays_vp8(&self) -> bool {
        self.codecs.iter().all(|all| all.contains(&UnitCodec::Vp8))
    }

    /// What all slots together may have. `None`: the way to the browser has shown no limit.
    pub fn kbit_s(&self) -> Option<u32> {
        Some(self.kbit_s.load(Ordering::Relaxed)).filter(|kbit_s| *kbit_s > 0)
    }

    /// Whether the browser is here, or on the way.
    pub fn is_open(&self) -> bool {
        self.queue.has(self.id)
    }
}

impl Drop for SlotSession {
    fn drop(&mut self) {
        self.queue.end(self.id);
    }
}
