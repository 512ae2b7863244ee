//! Brings the sound of many together: everybody in a room hears all others and
//! not himself. Threads of its own, each with whole rooms. It decides nothing:
//! who is in a room, and who is mute, is told to it. It mixes G.711 at 8 kHz,
//! conceals no loss and has no gain.

mod commands;
pub(crate) mod config;
pub(crate) mod event;
mod frame_port;
mod mix;
pub(crate) mod negotiation;
mod network_participant;
mod participant;
mod prompt;
mod room;
mod stats;
#[cfg(test)]
mod tests;
mod ticks;
mod worker;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_host::thread;

pub use super::local_participant::{LocalParticipant, MixerFrame};
pub(crate) use frame_port::FramePort;
pub use frame_port::PortCounters;
pub(crate) use network_participant::TickContext;
pub use prompt::Prompt;
pub use room::{MixerInput, Room};
pub use stats::{InputStats, MixerStats};

pub use crate::rtp::relay::peer::RelayPeer;

use super::ports::Ports;
use commands::MixerCommandQueue;
pub use config::{MixerConfig, MixerError};
pub use event::{MixerEvent, ParticipantKind};
use worker::MixerWorker;

/// Threads beyond this are not had.
const WORKERS_MAX: usize = 64;

#[derive(Debug)]
struct MixerShared {
    ports: Ports,
    queues: Vec<Arc<MixerCommandQueue>>,
    started: Instant,
    room_inputs: u32,
}

/// Clones share it.
#[derive(Debug, Clone)]
pub struct Mixer {
    shared: Arc<MixerShared>,
}

impl Mixer {
    /// What is learned goes to `heard`; where that is full it is dropped and
    /// counted. The threads end with `stop`, and `tasks` waits for them.
    ///
    /// # Errors
    /// When the host has no threads left.
    pub fn start(
        ports: Ports,
        config: MixerConfig,
        events: mpsc::Sender<MixerEvent>,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> Result<Self, MixerError> {
        let started = Instant::now();
        let mut queues: Vec<Arc<MixerCommandQueue>> = Vec::new();
        for number in 0..config.workers.clamp(1, WORKERS_MAX) {
            let queue = Arc::new(MixerCommandQueue::new(config.rooms, config.inputs));
            let worker = MixerWorker::new(queue.clone(), config, started, events.clone());
            let lives = queue.clone();
            let thread = std::thread::Builder::new()
                .name(format!("weir-mixer-{number}"))
                .spawn(move || thread::run("mixer", &lives.restarts, worker));
            // Those that run already have nobody to end them.
            let thread = thread.inspect_err(|_| queues.iter().for_each(|queue| queue.stop()))?;
            queue.set_thread(thread.thread().clone());
            queues.push(queue.clone());
            let stop = stop.clone();
            tasks.spawn(async move {
                stop.cancelled().await;
                queue.stop();
                let joined = tokio::task::spawn_blocking(move || thread.join());
                if !matches!(joined.await, Ok(Ok(()))) {
                    tracing::error!("a mixer thread has failed / 混音线程异常退出");
                }
            });
        }
        let shared = MixerShared { ports, queues, started, room_inputs: config.room_inputs };
        Ok(Self { shared: Arc::new(shared) })
    }

    /// A room of the thread that has the fewest people. What is heard is told
    /// under `id`, which need not be unlike others.
    ///
    /// # Errors
    /// When there are too many rooms, or the mixer has stopped.
    pub fn room(&self, id: u64) -> Result<Room, MixerError> {
        let shared = &self.shared;
        let load = |queue: &&Arc<MixerCommandQueue>| {
            let of = |count: &std::sync::atomic::AtomicU32| count.load(Ordering::Relaxed);
            (of(&queue.inputs), of(&queue.rooms))
        };
        let queue = shared.queues.iter().min_by_key(load).ok_or(MixerError::Stopped)?;
        Room::open(id, queue, shared.ports.clone(), shared.started, shared.room_inputs)
    }

    pub fn stats(&self) -> MixerStats {
        let mut sum = MixerStats::default();
        for queue in &self.shared.queues {
            sum.rooms += u64::from(queue.rooms.load(Ordering::Relaxed));
            sum.inputs += u64::from(queue.inputs.load(Ordering::Relaxed));
            queue.counters.add_to(&mut sum);
            sum.thread_restarts += queue.restarts.deaths();
        }
        sum
    }
}
