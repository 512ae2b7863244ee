//! What the edge's tasks share.

use std::collections::{BTreeMap, HashMap};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bytes::Bytes;
use quinn::{RecvStream, SendStream};
use tokio::net::UdpSocket;
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;
use weir_listener::{ConnectionSlot, ConnectionSlots, network};
use weir_model::id::SiteId;

use super::certificate::PublicCertificate;
use super::config::EdgeConfig;
use super::counters::{Counters, Event};
use crate::lock;
use crate::rules::flows::FlowTable;
use crate::rules::rate::RateLimiter;
use crate::rules::wire::{self, HTTP_STREAMS_MAX, STREAMS_MAX, StreamHead, StreamKind};
use crate::tunnel::control::ControlSender;
use crate::tunnel::key::Fingerprint;
use crate::tunnel::node_end::Carrier;

const OPEN_TIMEOUT: Duration = Duration::from_secs(5);
/// Fewer than the node takes, since it refuses whoever comes next and cannot share them out.
const REQUESTS_MAX: usize = HTTP_STREAMS_MAX * 3 / 4;
/// quinn grants new streams only once an eighth of them have ended, so these are kept spare.
const PLAIN_STREAMS_MAX: usize = STREAMS_MAX * 7 / 8 - REQUESTS_MAX;

#[derive(Debug)]
pub(super) struct EdgeState {
    /// With the ports that were bound.
    pub(super) config: EdgeConfig,
    pub(super) certificate: watch::Sender<PublicCertificate>,
    /// By numbers that rise with each new tunnel.
    pub(super) nodes: Mutex<BTreeMap<u64, Arc<ConnectedNode>>>,
    pub(super) flows: Mutex<FlowTable>,
    pub(super) udp: Option<UdpSocket>,
    /// The queues of ICE-TCP connections, by their numbers.
    pub(super) ice_tcp: Mutex<HashMap<u64, mpsc::Sender<Bytes>>>,
    pub(super) slots: Arc<ConnectionSlots>,
    pub(super) connection_rate: Mutex<RateLimiter>,
    pub(super) request_rate: Mutex<RateLimiter>,
    pub(super) counters: Counters,
}

impl EdgeState {
    /// If both nodes of a pair are connected, the one that came last has taken over.
    pub(super) fn node_of(&self, site: &SiteId) -> Option<Arc<ConnectedNode>> {
        lock(&self.nodes).values().rfind(|node| node.site == *site).cloned()
    }

    /// A slot for a guest's new connection, unless there are too many new ones.
    pub(super) fn admit(&self, from: IpAddr) -> Option<ConnectionSlot> {
        let now = Instant::now();
        let is_admitted = lock(&self.connection_rate).admit(now, from).is_ok();
        self.counters.add(if is_admitted { Event::Accepted } else { Event::ConnectionLimited });
        is_admitted.then(|| self.slots.enter(network(from), now))
    }
}

#[derive(Debug)]
pub(super) struct ConnectedNode {
    pub(super) site: SiteId,
    pub(super) fingerprint: Fingerprint,
    pub(super) carrier: Carrier,
    /// What the node's own file allows.
    pub(super) kinds: Vec<StreamKind>,
    pub(super) sender: ControlSender,
    pub(super) slots: StreamSlots,
}

/// Shares a tunnel's streams out, so that one network cannot hold them all.
#[derive(Debug)]
pub(super) struct StreamSlots {
    requests: Arc<ConnectionSlots>,
    plain: Arc<ConnectionSlots>,
}

impl StreamSlots {
    pub(super) fn new() -> Self {
        Self {
            requests: ConnectionSlots::new(REQUESTS_MAX, 0),
            plain: ConnectionSlots::new(PLAIN_STREAMS_MAX, 0),
        }
    }

    fn enter(&self, kind: StreamKind, guest: IpAddr, now: Instant) -> ConnectionSlot {
        let slots = if kind == StreamKind::Http { &self.requests } else { &self.plain };
        slots.enter(network(guest), now)
    }
}

/// A stream to a node. It must end when its slot is displaced.
pub(super) struct NodeStream {
    pub(super) writer: SendStream,
    pub(super) reader: RecvStream,
    pub(super) slot: ConnectionSlot,
}

impl ConnectedNode {
    pub(super) async fn open(&self, kind: StreamKind, guest: SocketAddr) -> io::Result<NodeStream> {
        if !self.kinds.contains(&kind) {
            return Err(io::ErrorKind::PermissionDenied.into());
        }
        let guest = SocketAddr::new(guest.ip().to_canonical(), guest.port());
        let head = wire::encode_message(&StreamHead { kind, guest });
        let head = head.and_then(|head| wire::with_length(&head)).ok_or(io::ErrorKind::Other)?;
        let slot = self.slots.enter(kind, guest.ip(), Instant::now());
        let open = async {
            let (mut writer, reader) = self.sender.connection.open_bi().await?;
            writer.write_chunk(head).await?;
            Ok(NodeStream { writer, reader, slot })
        };
        timeout(OPEN_TIMEOUT, open).await?
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_requests_of_one_address_leave_the_node_room_for_others() {
        let (slots, now) = (StreamSlots::new(), Instant::now());
        let enter = |kind, last: u8| slots.enter(kind, IpAddr::from([192, 0, 2, last]), now);
        let vehicle = enter(StreamKind::Jt808, 1);
        let mobiles: Vec<_> = (0..100).map(|_| enter(StreamKind::Http, 2)).collect();
        let slow: Vec<_> = (0..STREAMS_MAX).map(|_| enter(StreamKind::Http, 1)).collect();
        let stands = |slot: &ConnectionSlot| !slot.displaced.is_cancelled();
        assert!(stands(&vehicle) && mobiles.iter().all(stands));
        let open = mobiles.iter().chain(&slow).filter(|slot| stands(slot)).count();
        assert!(open < HTTP_STREAMS_MAX, "{open}");
    }
}
