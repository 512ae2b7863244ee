//! Commands to the thread that carries the sound of consoles. They are read in
//! order. What waits is bounded, except for what makes an end of something, which
//! is said once of each. Nobody waits, and a lock is held for a push or a swap
//! only.

use std::collections::{BTreeSet, VecDeque};
use std::net::SocketAddr;
use std::os::fd::OwnedFd;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use std::{io, mem};

use rustix::event::{EventfdFlags, eventfd};
use tokio::sync::watch;
use weir_media_host::thread::ThreadRestarts;
use weir_video::webrtc::offer::Opened;

use super::action::{ActError, LineError, LineId};
use super::stats::SoftphoneCounters;
use crate::codec::TelephoneAudio;
use crate::packet::RandomStart;
use crate::rtp::MediaPort;

/// Commands that were not read yet.
const COMMANDS_WAITING_MAX: usize = 4_096;

/// What became of a browser's connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BrowserConnection {
    Waiting,
    Connected,
    Gone,
}

/// A browser whose offer was answered.
pub(super) struct NewLine {
    pub(super) id: LineId,
    pub(super) opened: Box<Opened>,
    pub(super) connection: watch::Sender<BrowserConnection>,
}

/// What joins a call and a browser.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct CallAudioPort {
    pub(super) line: LineId,
    /// The browser is heard, too.
    pub(super) is_sending: bool,
}

pub(super) enum SoftphoneCommand {
    Welcome(NewLine),
    End(LineId),
    Open {
        audio_id: u64,
        pair: MediaPort,
        first: RandomStart,
    },
    Join {
        audio_id: u64,
        telephone: TelephoneAudio,
        towards: SocketAddr,
    },
    Plug {
        audio_id: u64,
        plug: Option<CallAudioPort>,
    },
    /// Event codes of RFC 4733.
    Press {
        audio_id: u64,
        keys: Vec<u8>,
    },
    Close {
        audio_id: u64,
    },
}

#[derive(Default)]
struct SoftphoneCommands {
    commands: VecDeque<SoftphoneCommand>,
    /// Browsers that are here or on the way, and the cords of calls.
    lines: BTreeSet<LineId>,
    audio_ids: BTreeSet<u64>,
    last: u64,
    stopped: bool,
}

/// Commands to the thread that carries the consoles' audio.
pub(super) struct SoftphoneCommandQueue {
    pending: Mutex<SoftphoneCommands>,
    pub(super) bell: OwnedFd,
    pub(super) counters: SoftphoneCounters,
    pub(super) restarts: ThreadRestarts,
    pub(super) began: Instant,
    stop: AtomicBool,
    lines_max: usize,
    audio_ids_max: usize,
}

impl SoftphoneCommandQueue {
    pub(super) fn new(lines_max: usize, audio_ids_max: usize) -> io::Result<Self> {
        Ok(Self {
            pending: Mutex::default(),
            bell: eventfd(0, EventfdFlags::CLOEXEC | EventfdFlags::NONBLOCK)?,
            counters: SoftphoneCounters::default(),
            restarts: ThreadRestarts::default(),
            began: Instant::now(),
            stop: AtomicBool::new(false),
            lines_max,
            audio_ids_max,
        })
    }

    pub(super) fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    fn pending(&self) -> MutexGuard<'_, SoftphoneCommands> {
        // Nothing in here is ever half done.
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn ring(&self) {
        // A full counter means that it rings already.
        let _ = rustix::io::write(&self.bell, &1_u64.to_ne_bytes());
    }

    /// Admits a browser. Lines may briefly outnumber people while a new browser replaces an old
    /// one.
    pub(super) fn admit(&self, newcomer: NewLine) -> Result<(), LineError> {
        let mut pending = self.pending();
        if pending.stopped {
            return Err(LineError::Stopped);
        }
        if pending.lines.len() >= self.lines_max || !pending.lines.insert(newcomer.id) {
            return Err(LineError::Busy);
        }
        pending.commands.push_back(SoftphoneCommand::Welcome(newcomer));
        drop(pending);
        self.ring();
        Ok(())
    }

    pub(super) fn end(&self, line: LineId) {
        let mut pending = self.pending();
        if pending.lines.remove(&line) {
            pending.commands.push_back(SoftphoneCommand::End(line));
            drop(pending);
            self.ring();
        }
    }

    /// It went by itself.
    pub(super) fn gone(&self, line: LineId) {
        self.pending().lines.remove(&line);
    }

    pub(super) fn open(&self, pair: MediaPort, first: RandomStart) -> Result<u64, ActError> {
        let mut pending = self.pending();
        if pending.stopped {
            return Err(ActError::Stopped);
        }
        if pending.audio_ids.len() >= self.audio_ids_max {
            return Err(ActError::Full);
        }
        pending.last += 1;
        let audio_id = pending.last;
        pending.audio_ids.insert(audio_id);
        pending.commands.push_back(SoftphoneCommand::Open { audio_id, pair, first });
        drop(pending);
        self.ring();
        Ok(audio_id)
    }

    pub(super) fn close(&self, audio_id: u64) {
        let mut pending = self.pending();
        if pending.audio_ids.remove(&audio_id) {
            pending.commands.push_back(SoftphoneCommand::Close { audio_id });
            drop(pending);
            self.ring();
        }
    }

    /// An order that is lost when nobody reads any more.
    pub(super) fn order(&self, command: SoftphoneCommand) {
        let mut pending = self.pending();
        if pending.stopped || pending.commands.len() >= COMMANDS_WAITING_MAX {
            return;
        }
        pending.commands.push_back(command);
        drop(pending);
        self.ring();
    }

    /// Whether the thread still has this call's sound, or will.
    pub(super) fn has(&self, audio_id: u64) -> bool {
        self.pending().audio_ids.contains(&audio_id)
    }

    pub(super) fn audio_ids(&self) -> usize {
        self.pending().audio_ids.len()
    }

    /// What was written since the last time.
    pub(super) fn read(&self) -> VecDeque<SoftphoneCommand> {
        let mut count = [0; 8];
        let _ = rustix::io::read(&self.bell, &mut count);
        mem::take(&mut self.pending().commands)
    }

    pub(super) fn stop(&self) {
        self.stop.store(true, Ordering::Release);
        self.ring();
    }

    pub(super) fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Acquire)
    }

    /// No command is read any more; those that are here close their ports.
    pub(super) fn shut(&self) {
        self.pending().stopped = true;
        self.give_up();
    }

    /// Whatever was here or on the way is gone; how many lines that were.
    pub(super) fn give_up(&self) -> usize {
        let mut pending = self.pending();
        let gone = mem::take(&mut pending.lines).len();
        pending.audio_ids.clear();
        let commands = mem::take(&mut pending.commands);
        drop(pending);
        // Browsers that wait in there learn it by this.
        drop(commands);
        gone
    }
}

/// Consoles of a node that are telephones at once.
pub(super) const LINES_MAX: usize = 64;
/// Lines of meetings' seats. They are counted apart, so that a meeting locks no dispatcher out.
pub(super) const SEAT_LINES_MAX: usize = 64;

/// Larger numbers than the default's are taken for the default's.
#[derive(Debug, Clone, Copy)]
pub struct SoftphoneLimits {
    pub lines: usize,
    /// Who is not connected by then is removed.
    pub connect: Duration,
    /// Who says nothing for so long is removed: it does not ring any more.
    pub silence: Duration,
    /// How long calls wait for a new line of the same person.
    pub waits: Duration,
    /// How long a call that has ended is still shown.
    pub shown: Duration,
}

impl Default for SoftphoneLimits {
    fn default() -> Self {
        Self {
            lines: LINES_MAX,
            connect: Duration::from_secs(15),
            silence: Duration::from_secs(10),
            waits: Duration::from_secs(5),
            shown: Duration::from_secs(10),
        }
    }
}
