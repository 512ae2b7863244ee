//! The link itself: what the rest of Weir holds. Whoever drops the last handle
//! stops its tasks; [`Link::close`] does so in good order.

use std::collections::HashSet;
use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::sync::{Arc, RwLock};
use std::time::{Duration, Instant};

use bytes::Bytes;
use quinn::VarInt;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use weir_model::id::NodeId;

use crate::class::{Class, Urgency};
use crate::config::{FRAME_MAX_BYTES, LinkConfig, PeerAddress};
use crate::connection::handler::Handler;
use crate::connection::inner::Inner;
use crate::connection::{bind, path_watch, refused, serve};
use crate::error::{BindError, CallError, DatagramError};
use crate::framing::stream::FrameStream;
use crate::identity::{Identity, tls};
use crate::messages::{call, datagram};
use crate::refusal::{Admit, Refusal};
use crate::satellite;
use crate::satellite::{Admission, AdmissionClass, Cut, NotAdmitted, PathState, Uplinks};
use crate::status::PeerStatus;

/// Closed in good order.
pub(crate) const CLOSE_SHUTDOWN: VarInt = VarInt::from_u32(0x5732);
const ARRIVAL_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// A handle on this node's connections.
#[derive(Clone)]
pub struct Link {
    inner: Arc<Inner>,
    _stop_with_last_handle: Arc<(DropGuard, DropGuard)>,
}

impl Link {
    /// Opens the sockets and starts to answer. Must be called within a tokio
    /// runtime.
    ///
    /// # Errors
    /// When the ports are taken or the identity cannot be used.
    pub fn bind(
        config: LinkConfig,
        admit: Arc<dyn Admit>,
        handler: Arc<dyn Handler>,
    ) -> Result<Self, BindError> {
        let config = within_bounds(config);
        let tasks = TaskTracker::new();
        let (stop, stop_sockets) = (CancellationToken::new(), CancellationToken::new());
        let server_tls = tls::server(&config.identity)?;
        let uplinks = Arc::new(Uplinks::new(config.satellite.as_ref()));
        let endpoints = bind::endpoints(&config, &server_tls, &uplinks, &tasks, &stop_sockets)?;
        let mut boot = [0; 8];
        getrandom::fill(&mut boot).map_err(|error| BindError::Provider(error.to_string()))?;
        let inner = Arc::new(Inner {
            joins: Arc::new(Semaphore::new(config.limits.joins)),
            config,
            endpoints: RwLock::new(endpoints),
            admit,
            handler,
            peers: RwLock::default(),
            boot: u64::from_ne_bytes(boot),
            uplinks,
            server_tls,
            tasks,
            runtime: Handle::current(),
            answers: TaskTracker::new(),
            draining: stop.child_token(),
            stop,
            stop_sockets,
        });
        for class in Class::ALL {
            inner.tasks.spawn(serve::accept_connections(inner.clone(), class));
        }
        inner.tasks.spawn(listen_to_peers(inner.clone()));
        let guards = (inner.stop.clone().drop_guard(), inner.stop_sockets.clone().drop_guard());
        Ok(Self { inner, _stop_with_last_handle: Arc::new(guards) })
    }

    pub fn identity(&self) -> &Identity {
        &self.inner.config.identity
    }

    /// Where [`Class::Control`] listens; what peers and tokens name.
    ///
    /// # Errors
    /// When the link is closed.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        self.inner.endpoint(Class::Control).ok_or(ErrorKind::NotConnected)?.local_addr()
    }

    /// Replaces all addresses. A peer that is no longer named is not dialled any
    /// more; whether it may dial us is [`Admit`]'s to say, see [`Self::recheck`].
    ///
    /// # Errors
    /// When the identity cannot be used for dialling.
    pub fn set_peers(&self, peers: Vec<PeerAddress>) -> Result<(), BindError> {
        self.inner.uplinks.set_peers(&peers);
        let named: HashSet<NodeId> = peers.iter().map(|peer| peer.id).collect();
        for address in peers {
            self.inner.peer_or_new(address.id)?.set_address(address);
        }
        for peer in self.inner.all_peers() {
            if !named.contains(&peer.id) {
                peer.forget_address();
            }
        }
        Ok(())
    }

    /// Asks [`Admit`] again about every connection, and closes those that are no
    /// longer welcome. To be called after membership or revocations changed.
    pub fn recheck(&self) {
        for peer in self.inner.all_peers() {
            for class in Class::ALL {
                for live in peer.pool(class).open_connections() {
                    if let Err(denied) = self.inner.admit.admit(peer.id, live.key) {
                        refused::refuse(&live.connection, Refusal::from(denied));
                    }
                }
            }
        }
    }

    /// Sends a request and waits for its answer, at most `timeout` in all.
    ///
    /// # Errors
    /// [`CallError`] says whether the peer surely did not act, or nobody knows.
    pub async fn call(
        &self,
        to: NodeId,
        class: Class,
        urgency: Urgency,
        body: Bytes,
        timeout: Duration,
    ) -> Result<Bytes, CallError> {
        call::call(&self.inner, to, class, urgency, body, timeout).await
    }

    /// Opens a stream whose first frame is `first`; `timeout` bounds connecting
    /// and sending that frame, not the stream's life.
    ///
    /// # Errors
    /// As [`Self::call`]; an opened stream may still be refused by the peer, which
    /// then shows as its end.
    pub async fn open(
        &self,
        to: NodeId,
        class: Class,
        urgency: Urgency,
        first: Bytes,
        timeout: Duration,
    ) -> Result<FrameStream, CallError> {
        call::open(&self.inner, to, class, urgency, first, timeout).await
    }

    /// Sends up to [`crate::DATAGRAM_MAX_BYTES`] that may be lost, on
    /// [`Class::Voice`] or [`Class::Video`]. Never waits, and may be called from
    /// any thread. Without a connection one is dialled in the background.
    ///
    /// # Errors
    /// When it surely was not sent.
    pub fn datagram(&self, to: NodeId, class: Class, body: Bytes) -> Result<(), DatagramError> {
        datagram::send(&self.inner, to, class, body)
    }

    /// Dials in the background unless a connection stands, so that the first
    /// datagram finds one. Never waits; as with [`Self::datagram`], a peer that did
    /// not answer a moment ago is left alone for a while.
    pub fn prepare(&self, to: NodeId, class: Class) {
        datagram::prepare(&self.inner, to, class);
    }

    /// Closes what stands to a peer that was cut off: its timers have backed off, and
    /// what is sent after the cut would wait for them. A new one is dialled when it is
    /// needed.
    pub fn close_connections(&self, to: NodeId, class: Class) {
        let Some(peer) = self.inner.peer(to) else { return };
        for live in peer.pool(class).open_connections() {
            live.connection.close(CLOSE_SHUTDOWN, b"cut off");
        }
    }

    /// From now on these packets do not pass, as if a cable were cut; `None`: all do again.
    /// For rehearsals; it ends with the process.
    pub fn cut(&self, what: Option<Cut>) {
        self.inner.uplinks.cuts.set(what);
    }

    /// Whether a connection of this class stands; one that was cut counts until
    /// its idle time-out.
    pub fn is_connected(&self, to: NodeId, class: Class) -> bool {
        self.inner.peer(to).is_some_and(|peer| peer.pool(class).preferred().is_some())
    }

    /// Room for something that lasts, on the satellite uplink that leads to the peer;
    /// over the ground there is always room. An emergency always fits.
    ///
    /// # Errors
    /// When the uplink has not so much left for its kind.
    pub fn admit(
        &self,
        to: NodeId,
        kind: AdmissionClass,
        bps: u64,
    ) -> Result<Admission, NotAdmitted> {
        satellite::admit(self.inner.uplinks.of_peer(to), Instant::now(), kind, bps)
    }

    /// Whether pictures are to leave this node's satellite uplink alone, because what may
    /// be paid for is spent.
    pub fn spare_uplink(&self, spares: bool) {
        self.inner.uplinks.spare(spares);
    }

    /// What the path to the peer is worth now; `None` without a connection.
    pub fn path(&self, to: NodeId) -> Option<PathState> {
        let known = self.inner.peer(to)?.path()?;
        let uplink = self.inner.uplinks.of_peer(to);
        Some(uplink.map_or(known, |uplink| {
            let (rate_bps, lost_ppm, queue) = uplink.worth(Instant::now());
            PathState { rate_bps, queue, loss_ppm: known.loss_ppm.max(lost_ppm), ..known }
        }))
    }

    /// `None`: never named and never heard.
    pub fn peer(&self, node: NodeId) -> Option<PeerStatus> {
        self.inner.peer(node).map(|peer| peer.status(Instant::now()))
    }

    /// The status of every peer, ordered by id.
    pub fn peers(&self) -> Vec<PeerStatus> {
        let now = Instant::now();
        let mut all: Vec<_> = self.inner.all_peers().iter().map(|peer| peer.status(now)).collect();
        all.sort_by_key(|status| status.node);
        all
    }

    /// Takes nothing new, lets answers under way finish for a bounded time, tells
    /// the peers, and ends every task. Returns whether all of them ended.
    pub async fn close(&self) -> bool {
        let inner = &self.inner;
        let drain = inner.config.limits.drain;
        inner.draining.cancel();
        inner.answers.close();
        // Who has not answered by then is cut off; the caller sees it as unknown.
        drop(tokio::time::timeout(drain, inner.answers.wait()).await);
        inner.stop.cancel();
        let endpoints = inner.take_endpoints();
        for endpoint in &endpoints {
            endpoint.close(CLOSE_SHUTDOWN, b"shutting down");
        }
        let told = async {
            for endpoint in &endpoints {
                endpoint.wait_idle().await;
            }
        };
        drop(tokio::time::timeout(drain, told).await);
        drop(endpoints);
        // A connection that is remembered keeps its socket.
        for peer in inner.all_peers() {
            for class in Class::ALL {
                peer.pool(class).forget_closed();
            }
        }
        inner.stop_sockets.cancel();
        inner.tasks.close();
        let all_ended = async {
            inner.answers.wait().await;
            inner.tasks.wait().await;
        };
        tokio::time::timeout(drain, all_ended).await.is_ok()
    }
}

#[cfg(test)]
impl Link {
    /// As [`listen_to_peers`] does once `now` has come.
    pub(crate) fn retire_spares(&self, now: Instant) {
        self.inner.all_peers().iter().for_each(|peer| peer.close_what_is_spare(now));
    }

    pub(crate) fn dials_failed(&self, to: NodeId, class: Class) -> (u64, Option<CallError>) {
        self.inner
            .peer(to)
            .map_or((0, None), |peer| (peer.pool(class).failed(), peer.pool(class).last_failure()))
    }

    pub(crate) fn tasks_left(&self) -> usize {
        self.inner.tasks.len() + self.inner.answers.len()
    }
}

impl std::fmt::Debug for Link {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Link({})", self.identity().node())
    }
}

fn within_bounds(mut config: LinkConfig) -> LinkConfig {
    config.limits.frame_bytes = config.limits.frame_bytes.min(FRAME_MAX_BYTES);
    config
}

async fn listen_to_peers(inner: Arc<Inner>) {
    let mut every = tokio::time::interval(ARRIVAL_POLL_INTERVAL);
    every.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Skip);
    loop {
        tokio::select! {
            () = inner.stop.cancelled() => return,
            _ = every.tick() => {}
        }
        let now = Instant::now();
        for peer in inner.all_peers() {
            peer.listen(now);
            path_watch::look(&inner, &peer, now);
            peer.close_what_is_spare(now);
        }
    }
}
