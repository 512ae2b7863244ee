//! Commands from handles to their thread. The newest order of each kind replaces
//! the one before, so there are never more than seats; the thread takes the lock
//! only at a tick before which somebody has written.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread::Thread;

use weir_media_host::thread::ThreadRestarts;

use super::config::MixerError;
use super::participant::Participant;
use super::prompt::Prompt;
use super::stats::MixerCounters;
use crate::rtp::relay::peer::RelayPeer;

/// Which room of a thread; given out again when nobody holds it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RoomIndex(pub(super) u32);

/// Which seat of a thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct InputIndex(pub(super) u32);

/// What one seat wants.
#[derive(Debug)]
pub(super) struct InputCommand {
    pub(super) room: RoomIndex,
    /// With what its keys are told under.
    pub(super) open: Option<(u64, Box<Participant>)>,
    pub(super) target: Option<Option<RelayPeer>>,
    pub(super) prompt: Option<Option<Prompt>>,
    pub(super) close: bool,
}

/// Numbers that were given back, and how many there ever were.
#[derive(Debug, Default)]
struct IndexPool {
    free: Vec<u32>,
    count: u32,
}

impl IndexPool {
    fn take(&mut self, limit: u32) -> Option<u32> {
        if let Some(number) = self.free.pop() {
            return Some(number);
        }
        let number = self.count;
        (number < limit).then(|| self.count = number + 1)?;
        Some(number)
    }
}

#[derive(Debug, Default)]
struct InputCommands {
    by_input: BTreeMap<InputIndex, InputCommand>,
    inputs: IndexPool,
    rooms: IndexPool,
    /// Until their sockets are closed.
    owners: BTreeMap<InputIndex, RoomOwner>,
    stopped: bool,
}

#[derive(Debug)]
struct RoomOwner {
    /// What its room is called.
    room: u64,
    /// Its handle is gone.
    closed: bool,
}

/// One thread's.
#[derive(Debug)]
pub(super) struct MixerCommandQueue {
    commands: Mutex<InputCommands>,
    written: AtomicBool,
    stop: AtomicBool,
    thread: OnceLock<Thread>,
    pub(super) counters: MixerCounters,
    pub(super) restarts: ThreadRestarts,
    pub(super) rooms: AtomicU32,
    pub(super) inputs: AtomicU32,
    rooms_max: u32,
    inputs_max: u32,
}

impl MixerCommandQueue {
    pub(super) fn new(rooms_max: u32, inputs_max: u32) -> Self {
        Self {
            commands: Mutex::default(),
            written: AtomicBool::new(false),
            stop: AtomicBool::new(false),
            thread: OnceLock::new(),
            counters: MixerCounters::default(),
            restarts: ThreadRestarts::default(),
            rooms: AtomicU32::new(0),
            inputs: AtomicU32::new(0),
            rooms_max,
            inputs_max,
        }
    }

    fn pending(&self) -> MutexGuard<'_, InputCommands> {
        // Nothing in here is ever half done.
        self.commands.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Who is to be woken.
    pub(super) fn set_thread(&self, thread: Thread) {
        let _ = self.thread.set(thread);
        self.wake();
    }

    pub(super) fn wake(&self) {
        self.written.store(true, Ordering::Release);
        if let Some(thread) = self.thread.get() {
            thread.unpark();
        }
    }

    pub(super) fn open_room(&self) -> Result<RoomIndex, MixerError> {
        let mut commands = self.pending();
        if commands.stopped {
            return Err(MixerError::Stopped);
        }
        let index = commands.rooms.take(self.rooms_max);
        let index = index.ok_or(MixerError::Rooms(self.rooms_max))?;
        self.rooms.fetch_add(1, Ordering::Relaxed);
        Ok(RoomIndex(index))
    }

    /// Nobody holds it or a seat in it any more.
    pub(super) fn close_room(&self, RoomIndex(index): RoomIndex) {
        let mut commands = self.pending();
        if !commands.stopped {
            commands.rooms.free.push(index);
            self.rooms.fetch_sub(1, Ordering::Relaxed);
        }
    }

    pub(super) fn open_input(
        &self,
        room: RoomIndex,
        id: u64,
        participant: Box<Participant>,
    ) -> Result<InputIndex, MixerError> {
        let mut commands = self.pending();
        if commands.stopped {
            return Err(MixerError::Stopped);
        }
        let index = commands.inputs.take(self.inputs_max);
        let index = InputIndex(index.ok_or(MixerError::Inputs(self.inputs_max))?);
        let open = Some((id, participant));
        let command = InputCommand { room, open, target: None, prompt: None, close: false };
        commands.by_input.insert(index, command);
        commands.owners.insert(index, RoomOwner { room: id, closed: false });
        self.inputs.fetch_add(1, Ordering::Relaxed);
        drop(commands);
        self.wake();
        Ok(index)
    }

    pub(super) fn set_target(&self, room: RoomIndex, input: InputIndex, target: Option<RelayPeer>) {
        self.write(room, input, |command| command.target = Some(target));
    }

    pub(super) fn prompt(&self, room: RoomIndex, input: InputIndex, prompt: Option<Prompt>) {
        self.write(room, input, |command| command.prompt = Some(prompt));
    }

    pub(super) fn close_input(&self, room: RoomIndex, input: InputIndex) {
        self.write(room, input, |command| command.close = true);
    }

    fn write(&self, room: RoomIndex, input: InputIndex, what: impl FnOnce(&mut InputCommand)) {
        let mut commands = self.pending();
        if commands.stopped {
            return;
        }
        let empty = InputCommand { room, open: None, target: None, prompt: None, close: false };
        let command = commands.by_input.entry(input).or_insert(empty);
        what(command);
        let closed = command.close;
        if let Some(owner) = commands.owners.get_mut(&input).filter(|_| closed) {
            owner.closed = true;
        }
        drop(commands);
        self.wake();
    }

    pub(super) fn stop(&self) {
        self.stop.store(true, Ordering::Release);
        self.wake();
    }

    pub(super) fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Acquire)
    }

    /// What was written since the last time.
    pub(super) fn read(&self) -> BTreeMap<InputIndex, InputCommand> {
        if !self.written.swap(false, Ordering::Acquire) {
            return BTreeMap::new();
        }
        std::mem::take(&mut self.pending().by_input)
    }

    /// The seat's sockets are closed.
    pub(super) fn release(&self, input: InputIndex) {
        let mut commands = self.pending();
        if commands.owners.remove(&input).is_some() {
            commands.inputs.free.push(input.0);
            self.inputs.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// The thread has lost all that it had: what the rooms were called. A place is
    /// given back as ever, when its handle is closed.
    pub(super) fn drop_all(&self) -> BTreeSet<u64> {
        let mut commands = self.pending();
        commands.by_input.clear();
        let closed = commands.owners.iter().filter(|(_, owner)| owner.closed);
        let closed: Vec<InputIndex> = closed.map(|(input, _)| *input).collect();
        for input in closed {
            commands.owners.remove(&input);
            commands.inputs.free.push(input.0);
            self.inputs.fetch_sub(1, Ordering::Relaxed);
        }
        commands.owners.values().map(|owner| owner.room).collect()
    }

    /// No command is read any more; those that are here close their sockets.
    pub(super) fn end(&self) {
        let mut commands = self.pending();
        commands.stopped = true;
        commands.by_input.clear();
        commands.owners.clear();
        self.rooms.store(0, Ordering::Relaxed);
        self.inputs.store(0, Ordering::Relaxed);
    }
}
