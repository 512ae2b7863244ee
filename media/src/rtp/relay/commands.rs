//! Commands from lanes to their worker. The newest order of each kind replaces the
//! one before, so there are never more than lanes; a lock is taken by who writes
//! and, when the bell rings, by the worker: never for a packet.

use std::collections::BTreeMap;
use std::io;
use std::os::fd::OwnedFd;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rustix::event::epoll::{self, EventData, EventFlags};
use rustix::event::{EventfdFlags, eventfd};
use weir_media_host::thread::ThreadRestarts;

use super::bridge::RelayBridge;
use super::config::RelayError;
use super::dtmf_sender::PressedKey;
use super::overlay::OverlayCommand;
use super::peer::{RelayPeer, Side};
use super::stats::RelayCounters;
use crate::audio::Music;
use crate::rtp::media_port::{LocalArrivals, MediaPort, PortKind};

/// The bell among a worker's sockets, and what tells of datagrams from this process.
pub(super) const WAKER_TOKEN: u64 = u64::MAX;
pub(super) const LOCAL_TOKEN: u64 = u64::MAX - 1;

/// Keys of one lane that its worker has not taken yet.
const KEYS_WAITING_MAX: usize = 32;

const OVERLAY_COMMANDS_MAX: usize = 8;

/// What one lane wants.
#[derive(Debug, Default)]
pub(super) struct SessionCommand {
    pub(super) open: Option<Box<(RelayBridge, [MediaPort; 2])>>,
    /// Side A's and B's.
    pub(super) targets: [Option<Option<RelayPeer>>; 2],
    /// In order, with who pressed them.
    pub(super) keys: Vec<(Side, PressedKey)>,
    /// What side A and side B hear instead of each other.
    pub(super) music: [Option<Option<Music>>; 2],
    pub(super) overlay: Vec<OverlayCommand>,
    pub(super) close: bool,
}

#[derive(Debug, Default)]
struct SessionCommands {
    by_slot: BTreeMap<u32, SessionCommand>,
    /// Slots that were given back, and how many there ever were.
    free: Vec<u32>,
    slots: u32,
    /// Lanes by slot, until their sockets are closed.
    owners: BTreeMap<u32, SlotOwner>,
    stopped: bool,
}

#[derive(Debug)]
struct SlotOwner {
    call: u64,
    /// Its handle is gone.
    closed: bool,
}

/// One worker's.
#[derive(Debug)]
pub(super) struct RelayCommandQueue {
    commands: Mutex<SessionCommands>,
    pub(super) waker: OwnedFd,
    pub(super) epoll: OwnedFd,
    pub(super) arrivals: Arc<LocalArrivals>,
    pub(super) counters: RelayCounters,
    pub(super) restarts: ThreadRestarts,
    stop: AtomicBool,
    open_sessions: AtomicU32,
    sessions_max: u32,
}

/// How the worker knows a socket again.
pub(super) fn token(slot: u32, side: Side, port: PortKind) -> u64 {
    let side = u64::from(side == Side::B);
    u64::from(slot) << 2 | side << 1 | u64::from(port == PortKind::Rtcp)
}

pub(super) fn parse_token(token: u64) -> (usize, Side, PortKind) {
    let side = if token & 2 == 0 { Side::A } else { Side::B };
    let port = if token & 1 == 0 { PortKind::Rtp } else { PortKind::Rtcp };
    (usize::try_from(token >> 2).unwrap_or(usize::MAX), side, port)
}

impl RelayCommandQueue {
    pub(super) fn new(sessions_max: u32) -> io::Result<Self> {
        let waker = eventfd(0, EventfdFlags::CLOEXEC | EventfdFlags::NONBLOCK)?;
        let epoll = epoll::create(epoll::CreateFlags::CLOEXEC)?;
        epoll::add(&epoll, &waker, EventData::new_u64(WAKER_TOKEN), EventFlags::IN)?;
        let arrivals = Arc::new(LocalArrivals::new()?);
        epoll::add(&epoll, &*arrivals, EventData::new_u64(LOCAL_TOKEN), EventFlags::IN)?;
        Ok(Self {
            commands: Mutex::default(),
            waker,
            epoll,
            arrivals,
            counters: RelayCounters::default(),
            restarts: ThreadRestarts::default(),
            stop: AtomicBool::new(false),
            open_sessions: AtomicU32::new(0),
            sessions_max,
        })
    }

    fn pending(&self) -> MutexGuard<'_, SessionCommands> {
        // Nothing in here is ever half done.
        self.commands.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wake(&self) {
        // A full counter means that it rings already.
        let _ = rustix::io::write(&self.waker, &1_u64.to_ne_bytes());
    }

    /// Lanes whose ports are open.
    pub(super) fn open_sessions(&self) -> u32 {
        self.open_sessions.load(Ordering::Relaxed)
    }

    /// A new lane's slot.
    pub(super) fn open_session(
        &self,
        join: RelayBridge,
        pairs: [MediaPort; 2],
    ) -> Result<u32, RelayError> {
        let mut commands = self.pending();
        if commands.stopped {
            return Err(RelayError::Stopped);
        }
        let slot = match commands.free.pop() {
            Some(slot) => slot,
            None if commands.slots < self.sessions_max => {
                commands.slots += 1;
                commands.slots - 1
            }
            None => return Err(RelayError::Full(self.sessions_max)),
        };
        // Until the worker has read this command, packets wait in their sockets.
        if let Err(error) = self.watch(slot, &pairs) {
            commands.free.push(slot);
            return Err(RelayError::Host(error));
        }
        commands.owners.insert(slot, SlotOwner { call: join.call(), closed: false });
        let open = Some(Box::new((join, pairs)));
        commands.by_slot.insert(slot, SessionCommand { open, ..SessionCommand::default() });
        self.open_sessions.fetch_add(1, Ordering::Relaxed);
        drop(commands);
        self.wake();
        Ok(slot)
    }

    fn watch(&self, slot: u32, [a, b]: &[MediaPort; 2]) -> io::Result<()> {
        for (side, pair) in [(Side::A, a), (Side::B, b)] {
            for port in [PortKind::Rtp, PortKind::Rtcp] {
                let token = EventData::new_u64(token(slot, side, port));
                epoll::add(&self.epoll, pair.socket(port), token, EventFlags::IN)?;
            }
        }
        Ok(())
    }

    /// Its slot reads it no more.
    pub(super) fn unwatch(&self, pair: &MediaPort) -> io::Result<()> {
        let mut ports = [PortKind::Rtp, PortKind::Rtcp].into_iter();
        Ok(ports.try_for_each(|port| epoll::delete(&self.epoll, pair.socket(port)))?)
    }

    pub(super) fn set_target(&self, slot: u32, side: Side, target: Option<RelayPeer>) {
        let mut commands = self.pending();
        if commands.stopped {
            return;
        }
        let [a, b] = &mut commands.by_slot.entry(slot).or_default().targets;
        match side {
            Side::A => *a = Some(target),
            Side::B => *b = Some(target),
        }
        drop(commands);
        self.wake();
    }

    pub(super) fn play(&self, slot: u32, side: Side, music: Option<Music>) {
        let mut commands = self.pending();
        if commands.stopped {
            return;
        }
        let [a, b] = &mut commands.by_slot.entry(slot).or_default().music;
        match side {
            Side::A => *a = Some(music),
            Side::B => *b = Some(music),
        }
        drop(commands);
        self.wake();
    }

    pub(super) fn overlay(&self, slot: u32, command: OverlayCommand) {
        let mut commands = self.pending();
        if commands.stopped {
            return;
        }
        let waiting = &mut commands.by_slot.entry(slot).or_default().overlay;
        if waiting.len() < OVERLAY_COMMANDS_MAX {
            waiting.push(command);
        }
        drop(commands);
        self.wake();
    }

    /// Keys beyond what a worker can miss are dropped.
    pub(super) fn send_key(&self, slot: u32, side: Side, key: PressedKey) {
        let mut commands = self.pending();
        if commands.stopped {
            return;
        }
        let keys = &mut commands.by_slot.entry(slot).or_default().keys;
        if keys.len() < KEYS_WAITING_MAX {
            keys.push((side, key));
        }
        drop(commands);
        self.wake();
    }

    pub(super) fn close(&self, slot: u32) {
        let mut commands = self.pending();
        if !commands.stopped {
            commands.by_slot.entry(slot).or_default().close = true;
            if let Some(owner) = commands.owners.get_mut(&slot) {
                owner.closed = true;
            }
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
    pub(super) fn read(&self) -> BTreeMap<u32, SessionCommand> {
        let mut count = [0; 8];
        let _ = rustix::io::read(&self.waker, &mut count);
        std::mem::take(&mut self.pending().by_slot)
    }

    /// The slot's sockets are closed.
    pub(super) fn release(&self, slot: u32) {
        let mut commands = self.pending();
        if commands.owners.remove(&slot).is_some() {
            commands.free.push(slot);
            self.open_sessions.fetch_sub(1, Ordering::Relaxed);
        }
    }

    /// The worker has lost all that it had: the calls whose lanes that were. A slot
    /// is given back as ever, when its handle is closed.
    pub(super) fn drop_all(&self) -> Vec<u64> {
        let mut commands = self.pending();
        commands.by_slot.clear();
        let closed = commands.owners.iter().filter(|(_, owner)| owner.closed);
        let closed: Vec<u32> = closed.map(|(slot, _)| *slot).collect();
        for slot in closed {
            commands.owners.remove(&slot);
            commands.free.push(slot);
            self.open_sessions.fetch_sub(1, Ordering::Relaxed);
        }
        commands.owners.values().map(|owner| owner.call).collect()
    }

    /// No command is read any more; those that are here close their sockets.
    pub(super) fn end(&self) {
        let mut commands = self.pending();
        commands.stopped = true;
        commands.by_slot.clear();
        commands.owners.clear();
        self.open_sessions.store(0, Ordering::Relaxed);
    }
}
