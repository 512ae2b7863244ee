//! One peer: its addresses, its lanes, and how it was last heard.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use weir_model::id::NodeId;

use super::paths;
use super::pool::ConnectionPool;
use crate::class::Class;
use crate::config::{PeerAddress, Satellite};
use crate::identity::tls::DialTls;
use crate::satellite::PathState;
use crate::status::{ArrivalDetector, PathStatus, PeerStatus, Traffic};

const SPARE_CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);
/// Dialling anew over a satellite costs as much as keeping a connection for two minutes.
const UNUSED_CONNECTION_TIMEOUT: Duration = Duration::from_secs(90);

#[derive(Debug, Clone, Default)]
pub(crate) struct Route {
    pub(crate) addrs: Vec<SocketAddr>,
    pub(crate) satellite: Option<Satellite>,
    pub(crate) on_demand: bool,
}

/// Another node: its addresses, its connections by class, and how it was last heard.
pub(crate) struct Peer {
    pub(crate) id: NodeId,
    /// By class, because lanes dial at the same time and each reads the verdict
    /// of its own handshake.
    tls: [DialTls; Class::ALL.len()],
    lanes: [ConnectionPool; Class::ALL.len()],
    route: Mutex<Route>,
    ways: Mutex<PeerPaths>,
    hearing: ArrivalDetector,
}

/// Where the peer is reached, in the order that it named, whatever answered last.
#[derive(Debug, Default)]
struct PeerPaths {
    hosts: Vec<IpAddr>,
    /// When a way on which nothing stands is dialled.
    due: BTreeMap<usize, Instant>,
}

impl Peer {
    pub(crate) fn new(id: NodeId, tls: [DialTls; Class::ALL.len()]) -> Self {
        Self {
            id,
            tls,
            lanes: Default::default(),
            route: Mutex::default(),
            ways: Mutex::default(),
            hearing: ArrivalDetector::default(),
        }
    }

    pub(crate) fn pool(&self, class: Class) -> &ConnectionPool {
        &self.lanes[class.index()]
    }

    pub(crate) fn tls(&self, class: Class) -> &DialTls {
        &self.tls[class.index()]
    }

    fn lock_route(&self) -> MutexGuard<'_, Route> {
        self.route.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn route(&self) -> Route {
        self.lock_route().clone()
    }

    fn lock_ways(&self) -> MutexGuard<'_, PeerPaths> {
        self.ways.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn hosts(&self) -> Vec<IpAddr> {
        self.lock_ways().hosts.clone()
    }

    /// Dials go that way first.
    pub(crate) fn prefer_way(&self, way: usize) {
        let Some(host) = self.lock_ways().hosts.get(way).copied() else { return };
        let addrs = self.route().addrs;
        let first = addrs.iter().position(|addr| addr.ip().to_canonical() == host);
        if let Some(addr) = first.filter(|first| *first > 0).and_then(|at| addrs.get(at)) {
            self.prefer(*addr);
        }
    }

    /// Whether a way on which nothing stands is to be dialled now: `first` after it was
    /// seen so, then again and again.
    pub(crate) fn is_missing(
        &self,
        way: usize,
        there: bool,
        now: Instant,
        first: Duration,
        again: Duration,
    ) -> bool {
        let mut ways = self.lock_ways();
        if there {
            ways.due.remove(&way);
            return false;
        }
        let due = ways.due.entry(way).or_insert(now + first);
        let is_due = *due <= now;
        if is_due {
            *due = now + again;
        }
        is_due
    }

    /// The address that answered goes first next time.
    pub(crate) fn prefer(&self, addr: SocketAddr) {
        let mut route = self.lock_route();
        if let Some(at) = route.addrs.iter().position(|known| *known == addr) {
            route.addrs[..=at].rotate_right(1);
        }
    }

    pub(crate) fn set_address(&self, address: PeerAddress) {
        let mut route = self.lock_route();
        let same = route.addrs.len() == address.addrs.len()
            && address.addrs.iter().all(|addr| route.addrs.contains(addr));
        route.satellite = address.satellite;
        route.on_demand = address.on_demand;
        self.lock_ways().hosts = paths::hosts(&address.addrs);
        if !same {
            route.addrs = address.addrs;
            drop(route);
            self.lanes.iter().for_each(ConnectionPool::forget_failures);
        }
    }

    pub(crate) fn forget_address(&self) {
        *self.lock_route() = Route::default();
        *self.lock_ways() = PeerPaths::default();
    }

    /// The peer has started anew as `boot`: what led to its earlier lives leads
    /// nowhere, though we may not have noticed.
    pub(crate) fn end_other_lives(&self, boot: u64) {
        self.lanes.iter().for_each(|lane| lane.end_other_lives(boot));
    }

    pub(crate) fn close_what_is_spare(&self, now: Instant) {
        for lane in &self.lanes {
            lane.retire_spares(now, SPARE_CONNECTION_TIMEOUT);
        }
        if self.lock_route().on_demand {
            self.pool(Class::Control).close_unused(now, UNUSED_CONNECTION_TIMEOUT);
        }
    }

    fn traffic(&self) -> Traffic {
        let mut sum = Traffic::default();
        for lane in &self.lanes {
            sum += lane.traffic();
        }
        sum
    }

    /// Looked at often enough, this is when the peer was last heard.
    pub(crate) fn listen(&self, now: Instant) -> Option<Instant> {
        self.hearing.note(self.traffic().received_frames, now)
    }

    /// As QUIC sees it.
    pub(crate) fn path(&self) -> Option<PathState> {
        let live = self.lanes.iter().find_map(ConnectionPool::preferred)?;
        let (rtt, stats) = (live.connection.rtt(), live.connection.stats().path);
        let window_bits = u128::from(stats.cwnd) * 8;
        let rate_bps = window_bits * 1_000_000 / rtt.as_micros().max(1);
        let lost =
            u128::from(stats.lost_packets) * 1_000_000 / u128::from(stats.sent_packets.max(1));
        Some(PathState {
            rate_bps: u64::try_from(rate_bps).unwrap_or(u64::MAX),
            rtt,
            loss_ppm: u32::try_from(lost).unwrap_or(u32::MAX),
            queue: Duration::ZERO,
        })
    }

    /// Nothing where there is one way only.
    fn way_statuses(&self) -> Vec<PathStatus> {
        let (hosts, control) = (self.hosts(), self.pool(Class::Control));
        let (all, used) = (control.open_connections(), control.preferred());
        let one = |(way, host): (usize, &IpAddr)| PathStatus {
            host: *host,
            rtt: all.iter().find(|live| live.way == way).map(|live| live.connection.rtt()),
            used: used.as_ref().is_some_and(|live| live.way == way),
        };
        hosts.iter().enumerate().filter(|_| hosts.len() > 1).map(one).collect()
    }

    pub(crate) fn status(&self, now: Instant) -> PeerStatus {
        let traffic = self.traffic();
        let control = self.pool(Class::Control);
        let chosen = control.preferred();
        let any = || self.lanes.iter().find_map(ConnectionPool::preferred);
        PeerStatus {
            node: self.id,
            boot: chosen.as_ref().map(|live| live.boot).or_else(|| any().map(|live| live.boot)),
            connected: chosen.is_some(),
            connections: self.lanes.iter().map(|lane| lane.open_connections().len()).sum(),
            rtt: chosen.or_else(any).map(|live| live.connection.rtt()),
            last_heard: self.hearing.note(traffic.received_frames, now),
            traffic,
            voice: self.pool(Class::Voice).datagrams(),
            video: self.pool(Class::Video).datagrams(),
            last_failure: control.last_failure(),
            ways: self.way_statuses(),
        }
    }
}
