//! What this feature's handlers and tasks are given.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};
use tokio::time::Instant;
use weir_core::config::edge::DialledEdge;
use weir_core::state::Core;
use weir_edge::{Fingerprint, HTTP_STREAMS_MAX, StreamKind, Tunnel, TunnelState};
use weir_model::Text;
use weir_model::bilingual::BilingualText;

use crate::rules::allowance::Allowance;

/// Streams of each kind that one edge may have open. Together they are fewer than the tunnel's, so
/// no kind starves another. Those of RTMP and OsmAnd leave half of their ports to the site's LAN.
pub(crate) const STREAMS_MAX: [(StreamKind, usize); 4] = [
    (StreamKind::Http, HTTP_STREAMS_MAX),
    (StreamKind::Rtmp, 32),
    (StreamKind::Osmand, 32),
    (StreamKind::Jt808, 440),
];
/// WebRTC sessions through one edge.
const SESSIONS_MAX: usize = 384;
const STREAMS_PER_S_MAX: u64 = 2_000;
/// WebRTC and plain ports from one edge: 400 Mbit/s.
const BYTES_PER_S_MAX: u64 = 50_000_000;

pub struct Guests {
    pub(crate) core: Arc<Core>,
    pub(crate) edges: Vec<Arc<EdgeLink>>,
    /// The node's own, once its key is read.
    pub(crate) fingerprint: OnceLock<Fingerprint>,
}

weir_core::extends!(Guests, core: Core);

impl Guests {
    pub fn new(core: &Arc<Core>) -> Self {
        let edges = core.config.edge.dial.iter().map(|one| Arc::new(EdgeLink::new(one.clone())));
        Self { core: core.clone(), edges: edges.collect(), fingerprint: OnceLock::new() }
    }
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A number of places, which says how many are taken.
pub(crate) struct Places(Arc<Semaphore>, usize);

impl Places {
    fn new(count: usize) -> Self {
        Self(Arc::new(Semaphore::new(count)), count)
    }

    pub(crate) fn take(&self) -> Option<OwnedSemaphorePermit> {
        self.0.clone().try_acquire_owned().ok()
    }

    pub(crate) fn taken(&self) -> u64 {
        self.1.saturating_sub(self.0.available_permits()) as u64
    }
}

pub(crate) struct KindOfStreams {
    pub(crate) kind: StreamKind,
    pub(crate) places: Places,
    pub(crate) served: AtomicU64,
}

/// One edge of the node's file, and what it may take of the node.
pub(crate) struct EdgeLink {
    pub(crate) config: DialledEdge,
    pub(crate) state: watch::Sender<TunnelState>,
    /// Why it is not even dialled.
    pub(crate) obstacle: Mutex<Option<BilingualText>>,
    /// When it was last connected or lost, or this node began or ceased to serve.
    pub(crate) changed: Mutex<Instant>,
    pub(crate) streams: [KindOfStreams; 4],
    pub(crate) sessions: Places,
    pub(crate) flows: AtomicU64,
    pub(crate) refused_streams: AtomicU64,
    pub(crate) dropped_packets: AtomicU64,
    new_streams: Mutex<Allowance>,
    bytes: Mutex<Allowance>,
    began: Instant,
}

impl EdgeLink {
    fn new(config: DialledEdge) -> Self {
        let streams = STREAMS_MAX.map(|(kind, most)| KindOfStreams {
            kind,
            places: Places::new(most),
            served: AtomicU64::new(0),
        });
        Self {
            config,
            state: watch::Sender::default(),
            obstacle: Mutex::default(),
            changed: Mutex::new(Instant::now()),
            streams,
            sessions: Places::new(SESSIONS_MAX),
            flows: AtomicU64::new(0),
            refused_streams: AtomicU64::new(0),
            dropped_packets: AtomicU64::new(0),
            new_streams: Mutex::new(Allowance::new(STREAMS_PER_S_MAX)),
            bytes: Mutex::new(Allowance::new(BYTES_PER_S_MAX)),
            began: Instant::now(),
        }
    }

    pub(crate) fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    pub(crate) fn tunnel(&self) -> Option<Tunnel> {
        match &*self.state.borrow() {
            TunnelState::Connected(tunnel) => Some(tunnel.clone()),
            TunnelState::Dialling | TunnelState::Failed(_) => None,
        }
    }

    /// Why it is not connected, if that is known.
    pub(crate) fn fault(&self) -> Option<BilingualText> {
        lock(&self.obstacle).clone().or_else(|| match &*self.state.borrow() {
            TunnelState::Failed(error) => Some(in_both(error)),
            TunnelState::Dialling | TunnelState::Connected(_) => None,
        })
    }

    /// A place for one more stream, if the edge is within its bounds.
    pub(crate) fn admit(&self, kind: StreamKind) -> Option<OwnedSemaphorePermit> {
        let of_kind = self.streams.iter().find(|one| one.kind == kind)?;
        let place =
            of_kind.places.take().filter(|_| lock(&self.new_streams).take(self.now_ms(), 1));
        let counter = if place.is_some() { &of_kind.served } else { &self.refused_streams };
        counter.fetch_add(1, Ordering::Relaxed);
        place
    }

    pub(crate) fn may_send(&self, bytes: u64) -> bool {
        lock(&self.bytes).take(self.now_ms(), bytes)
    }
}

pub(crate) fn in_both(error: &impl std::fmt::Display) -> BilingualText {
    Text::of(error).into()
}
