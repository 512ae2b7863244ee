//! The one worker that unpacks for all sources of a node, seen from the node. It runs while any
//! source has a session. When it dies every session ends, and each source opens another.
//! When it is only slow, sources are left out one by one until it has caught up.

use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, Weak};

use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use weir_media_rules::camera::pipe::{PipeHead, PipeKind, UnpackOrder};
use weir_media_rules::camera::{SourceFormat, UnpackReport};

use super::process::{
    WAITING_BYTES_MAX, Worker, WorkerError, WorkerFrame, WorkerInput, WorkerProgram, printable,
};
use super::source::{Source, now_ns};
use super::stage::Unit;
use super::state::CameraState;

/// A source whose packet finds so much waiting is left out, until no more than the second waits.
const PAUSE_BYTES: usize = WAITING_BYTES_MAX / 2;
const RESUME_BYTES: usize = WAITING_BYTES_MAX / 8;

/// A state, and the words of whoever caused it.
pub(super) type SourceFault = (CameraState, String);

struct SessionSlot {
    source: Arc<Source>,
    fault: OnceLock<SourceFault>,
    ended: CancellationToken,
}

impl SessionSlot {
    fn end(&self, state: CameraState, why: String) {
        let _first_stays = self.fault.set((state, why));
        self.ended.cancel();
    }
}

#[derive(Default)]
struct SessionSlots(Mutex<BTreeMap<u32, Arc<SessionSlot>>>);

impl SessionSlots {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<u32, Arc<SessionSlot>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One life of the worker.
struct UnpackRun {
    pid: Option<u32>,
    input: WorkerInput,
    slots: Arc<SessionSlots>,
    over: CancellationToken,
    _end: DropGuard,
}

pub(super) struct Unpacking {
    program: WorkerProgram,
    running: Mutex<Weak<UnpackRun>>,
    next_id: AtomicU32,
    pub(super) deaths: Arc<AtomicU64>,
}

impl Unpacking {
    pub(super) fn new(program: WorkerProgram) -> Self {
        let (running, next_id, deaths) = Default::default();
        Self { program, running, next_id, deaths }
    }

    /// What is made of the session's packets goes to `source`.
    pub(super) fn open(
        &self,
        format: SourceFormat,
        source: &Arc<Source>,
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) -> Result<UnpackSession, SourceFault> {
        let run =
            self.run(tasks, stop).map_err(|error| (CameraState::Broken, error.to_string()))?;
        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let (fault, ended) = (OnceLock::new(), run.over.child_token());
        let slot = Arc::new(SessionSlot { source: source.clone(), fault, ended });
        run.slots.lock().insert(id, slot.clone());
        run.input.tell(id, 0, &UnpackOrder::Open(format));
        source.status.send_modify(|status| (status.pid, status.unknown_sound) = (run.pid, None));
        Ok(UnpackSession { id, run, slot, is_paused: AtomicBool::new(false) })
    }

    fn run(&self, tasks: &TaskTracker, stop: &CancellationToken) -> io::Result<Arc<UnpackRun>> {
        let mut running = self.running.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(run) = running.upgrade().filter(|run| !run.over.is_cancelled()) {
            return Ok(run);
        }
        let over = stop.child_token();
        let worker = Worker::start(&self.program, &[], tasks, &over)?;
        let run = Arc::new(UnpackRun {
            pid: worker.pid,
            input: worker.input.clone(),
            slots: Arc::default(),
            over: over.clone(),
            _end: over.clone().drop_guard(),
        });
        tasks.spawn(listen(worker, run.slots.clone(), self.deaths.clone(), over.drop_guard()));
        *running = Arc::downgrade(&run);
        Ok(run)
    }
}

async fn listen(
    mut worker: Worker,
    slots: Arc<SessionSlots>,
    deaths: Arc<AtomicU64>,
    _over: DropGuard,
) {
    let error = loop {
        match worker.next().await {
            Ok(frame) => {
                let slot = slots.lock().get(&frame.0.id).cloned();
                slot.filter(|slot| !slot.ended.is_cancelled()).inspect(|slot| take(slot, frame));
            }
            Err(WorkerError::Stopped) => return,
            Err(error) => break error,
        }
    };
    tracing::warn!(%error, "the cameras' worker is replaced / 正在更换摄像机进程");
    deaths.fetch_add(1, Ordering::Relaxed);
    for slot in slots.lock().values() {
        let _first_stays = slot.fault.set((CameraState::Restarting, error.to_string()));
    }
}

fn take(slot: &SessionSlot, (head, body): WorkerFrame) {
    if let PipeKind::Unit { kind, codec, is_reordered } = head.kind {
        let unit = Unit::original(kind, codec, head.at_ns, body.into());
        return slot.source.publish(Unit { is_reordered, ..unit });
    }
    match serde_json::from_slice(&body).unwrap_or(UnpackReport::Damaged) {
        UnpackReport::NeedsKey => slot.source.key.notify_one(),
        UnpackReport::NoKeyFrame => slot.source.show(CameraState::NoKeyFrame, String::new()),
        UnpackReport::UnknownSound(codec) => slot.source.show_unknown_sound(Some(&codec)),
        UnpackReport::Damaged => slot.end(CameraState::Damaged, String::new()),
        UnpackReport::TooLong => slot.end(CameraState::TooLong, String::new()),
        UnpackReport::Unsupported(codec) => slot.end(CameraState::Unsupported, printable(&codec)),
    }
}

/// One connection's packets on their way through the worker.
pub(super) struct UnpackSession {
    id: u32,
    run: Arc<UnpackRun>,
    slot: Arc<SessionSlot>,
    is_paused: AtomicBool,
}

impl UnpackSession {
    pub(super) fn packet(&self, track: u8, packet: &[u8]) {
        let was_paused = self.is_paused.load(Ordering::Relaxed);
        let most = if was_paused { RESUME_BYTES } else { PAUSE_BYTES };
        let is_paused = self.run.input.waiting_bytes() > most;
        self.is_paused.store(is_paused, Ordering::Relaxed);
        if is_paused {
            return;
        }
        if was_paused {
            self.run.input.tell(self.id, 0, &UnpackOrder::Gap);
        }
        self.essential_packet(track, packet);
    }

    /// One that is never left out, because the source does not repeat it.
    pub(super) fn essential_packet(&self, track: u8, packet: &[u8]) {
        let head = PipeHead { kind: PipeKind::Packet { track }, id: self.id, at_ns: now_ns() };
        self.run.input.send(head, packet);
    }

    /// Returns when nothing more will be made of the packets. Without a session it never does.
    pub(super) async fn ended(session: Option<&Self>) -> SourceFault {
        let Some(Self { slot, .. }) = session else { return std::future::pending().await };
        slot.ended.cancelled().await;
        slot.fault.get().cloned().unwrap_or((CameraState::Restarting, String::new()))
    }
}

impl Drop for UnpackSession {
    fn drop(&mut self) {
        self.run.slots.lock().remove(&self.id);
        self.run.input.tell(self.id, 0, &UnpackOrder::Close);
    }
}
