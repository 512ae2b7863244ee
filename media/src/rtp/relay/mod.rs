//! Carries the sound of calls from one side to the other: sockets, threads and
//! nothing decided. Each side is told one address of ours and may be behind a
//! NAT; keys are heard on the way. It converts a few calls whose telephones have no codec in
//! common; it mixes and decrypts nothing.

mod bridge;
mod commands;
pub(crate) mod config;
pub(super) mod direction;
mod dtmf_sender;
mod music;
mod overlay;
pub(crate) mod peer;
mod reports;
mod session;
pub(crate) mod source;
mod stats;
#[cfg(test)]
mod tests;
mod transcoder;
mod worker;

use std::sync::Arc;
use std::time::Instant;

use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_host::thread;

pub use crate::audio::Music;
pub use dtmf_sender::PressedKey;
pub use overlay::{SupervisorHearers, SupervisorLine};
pub use session::RelaySession;
pub use stats::{RelayStats, SessionStats, SideStats};

use super::media_port::MediaPort;
use super::ports::{Ports, PortsError};
use commands::RelayCommandQueue;
pub use config::{RelayConfig, RelayError};
pub use peer::{RelayEvent, RelayPeer, Side};
use transcoder::TranscoderLimit;
use worker::RelayWorker;

/// Threads beyond this only wake each other up.
const WORKERS_MAX: usize = 4;

#[derive(Debug)]
struct RelayShared {
    ports: Ports,
    queues: Vec<Arc<RelayCommandQueue>>,
    started: Instant,
    sessions_max: u32,
    transcoders: TranscoderLimit,
}

/// Clones share it.
#[derive(Debug, Clone)]
pub struct Relay {
    shared: Arc<RelayShared>,
}

impl Relay {
    /// What is learned goes to `heard`; where that is full it is dropped and
    /// counted. The threads end with `stop`, and `tasks` waits for them.
    ///
    /// # Errors
    /// When the host has no threads or file handles left.
    pub fn start(
        ports: Ports,
        config: RelayConfig,
        events: mpsc::Sender<RelayEvent>,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> Result<Self, RelayError> {
        let workers = config.workers.clamp(1, WORKERS_MAX);
        let share = config.sessions.div_ceil(u32::try_from(workers).unwrap_or(1));
        let started = Instant::now();
        let (mut queues, transcoders) = (Vec::new(), TranscoderLimit::default());
        for number in 0..workers {
            let queue = Arc::new(RelayCommandQueue::new(share)?);
            let worker = RelayWorker::new(
                queue.clone(),
                config,
                started,
                events.clone(),
                transcoders.clone(),
            );
            let lives = queue.clone();
            let thread = std::thread::Builder::new()
                .name(format!("weir-relay-{number}"))
                .spawn(move || thread::run("relay", &lives.restarts, worker));
            // Those that run already end when nobody holds their post open.
            let thread = thread.inspect_err(|_| stop_all(&queues))?;
            queues.push(queue.clone());
            let stop = stop.clone();
            tasks.spawn(async move {
                stop.cancelled().await;
                queue.stop();
                let joined = tokio::task::spawn_blocking(move || thread.join());
                if !matches!(joined.await, Ok(Ok(()))) {
                    tracing::error!("a relay thread has failed / 语音转发线程异常退出");
                }
            });
        }
        let shared =
            RelayShared { ports, queues, started, sessions_max: config.sessions, transcoders };
        Ok(Self { shared: Arc::new(shared) })
    }

    /// Ports for sound that is not relayed.
    ///
    /// # Errors
    /// When there are none free.
    pub fn port(&self) -> Result<MediaPort, PortsError> {
        self.shared.ports.pair()
    }

    /// Two pairs of ports for a call. Nothing is sent before a side is aimed.
    ///
    /// # Errors
    /// When there are too many calls, no free ports, or the relay has stopped.
    pub fn open(&self, call: u64) -> Result<RelaySession, RelayError> {
        self.open_after(call, [None; 2], [None, None])
    }

    /// The same for two who have heard others before: packets up to these numbers. Some telephones
    /// drop what has a lower one, though it comes from another source. Whoever brings a port
    /// stays there: NATs and session border controllers pass nothing from another one.
    ///
    /// # Errors
    /// As above.
    pub fn open_after(
        &self,
        call: u64,
        heard: [Option<u16>; 2],
        [a, b]: [Option<MediaPort>; 2],
    ) -> Result<RelaySession, RelayError> {
        let or_new = |own: Option<MediaPort>| own.map_or_else(|| self.shared.ports.pair(), Ok);
        self.open_with_ports(call, heard, || Ok([or_new(a)?, or_new(b)?]))
    }

    /// The same for a call that another life of this node has given these ports to: both
    /// sides go on sending there. They hear new SSRCs.
    ///
    /// # Errors
    /// As above, and when a port is taken.
    pub fn open_at_ports(
        &self,
        call: u64,
        [a, b]: [u16; 2],
        heard: [Option<u16>; 2],
    ) -> Result<RelaySession, RelayError> {
        let ports = &self.shared.ports;
        self.open_with_ports(call, heard, || Ok([ports.reopen(a)?, ports.reopen(b)?]))
    }

    fn open_with_ports(
        &self,
        call: u64,
        heard: [Option<u16>; 2],
        pairs: impl FnOnce() -> Result<[MediaPort; 2], PortsError>,
    ) -> Result<RelaySession, RelayError> {
        let shared = &self.shared;
        let least = shared.queues.iter().min_by_key(|queue| queue.open_sessions());
        let queue = least.ok_or(RelayError::Stopped)?;
        if self.sessions() >= shared.sessions_max {
            return Err(RelayError::Full(shared.sessions_max));
        }
        let opened = RelaySession::open(call, heard, pairs()?, queue, shared.started);
        opened.map_err(|error| match error {
            RelayError::Full(_) => RelayError::Full(shared.sessions_max),
            error => error,
        })
    }

    fn sessions(&self) -> u32 {
        self.shared.queues.iter().map(|queue| queue.open_sessions()).sum()
    }

    /// Whether one more call may be converted between Opus and G.711.
    pub fn may_transcode(&self) -> bool {
        self.shared.transcoders.has_room()
    }

    pub fn stats(&self) -> RelayStats {
        let mut sum = RelayStats { sessions: u64::from(self.sessions()), ..RelayStats::default() };
        for queue in &self.shared.queues {
            queue.counters.add_to(&mut sum);
            sum.thread_restarts += queue.restarts.deaths();
        }
        sum
    }
}

fn stop_all(posts: &[Arc<RelayCommandQueue>]) {
    posts.iter().for_each(|queue| queue.stop());
}
