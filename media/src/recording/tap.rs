//! Where a thread of voice leaves a copy of each packet. Without a tap that costs it one look at a
//! flag; with one, two locks that nobody holds for longer than a swap.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use weir_media_rules::recording::TrackWriter;
use weir_media_rules::sip::sdp::PayloadKind;

/// What has been heard of one part and is not written yet.
#[derive(Debug)]
pub struct PartBuffer {
    began: Instant,
    writer: Mutex<TrackWriter>,
    is_over: AtomicBool,
}

impl PartBuffer {
    pub fn age(&self) -> Duration {
        self.began.elapsed()
    }

    /// The writer, and the time in the part.
    pub fn lock(&self) -> (MutexGuard<'_, TrackWriter>, u32) {
        // Nothing in here is ever half done.
        let writer = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        (writer, u32::try_from(self.age().as_millis()).unwrap_or(u32::MAX))
    }

    /// Once this is so, nothing more is added.
    pub fn is_over(&self) -> bool {
        self.is_over.load(Ordering::Acquire)
    }
}

/// Copies one party's packets into a recording.
#[derive(Debug, Clone)]
pub struct Tap {
    buffer: Arc<PartBuffer>,
    party: usize,
}

/// A part that is being recorded. Dropped, it ends.
#[derive(Debug)]
pub(crate) struct ActivePart(Arc<PartBuffer>);

impl ActivePart {
    pub(super) fn new(parties: usize) -> Self {
        let (began, writer) = (Instant::now(), Mutex::new(TrackWriter::new(parties)));
        Self(Arc::new(PartBuffer { began, writer, is_over: AtomicBool::new(false) }))
    }

    pub(crate) fn buffer(&self) -> Arc<PartBuffer> {
        self.0.clone()
    }

    pub(crate) fn tap(&self, party: usize) -> Tap {
        Tap { buffer: self.buffer(), party }
    }

    pub(crate) fn set_held(&self, party: usize, is_held: bool) {
        let (mut writer, now_ms) = self.0.lock();
        writer.set_held(now_ms, party, is_held);
    }
}

impl Drop for ActivePart {
    fn drop(&mut self) {
        let (mut writer, now_ms) = self.0.lock();
        writer.end(now_ms);
        self.0.is_over.store(true, Ordering::Release);
    }
}

/// Shared by a port's handle and its thread.
#[derive(Debug, Default)]
pub(crate) struct TapSlot {
    is_set: AtomicBool,
    tap: Mutex<Option<Tap>>,
}

impl TapSlot {
    fn tap(&self) -> MutexGuard<'_, Option<Tap>> {
        self.tap.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn set(&self, tap: Option<Tap>) {
        self.is_set.store(tap.is_some(), Ordering::Relaxed);
        *self.tap() = tap;
    }

    /// An RTP packet as it came. `kind`: `None` is comfort noise.
    pub(crate) fn copy(&self, kind: Option<PayloadKind>, datagram: &[u8]) {
        if self.is_set.load(Ordering::Relaxed)
            && let Some(Tap { buffer, party }) = &*self.tap()
        {
            let (mut writer, now_ms) = buffer.lock();
            writer.packet(now_ms, *party, kind, datagram);
        }
    }
}
