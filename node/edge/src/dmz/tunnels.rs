//! The edge's end of the tunnels.

use std::net::{IpAddr, SocketAddr};
use std::num::NonZeroU32;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use quinn::{Connection, Endpoint, Incoming};
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use weir_listener::{ConnectionSlot, ConnectionSlots, accept, network};

use super::counters::Event;
use super::state::{ConnectedNode, EdgeState, StreamSlots};
use super::webrtc;
use crate::lock;
use crate::rules::flows::SessionKey;
use crate::rules::rate::RateLimiter;
use crate::rules::routing;
use crate::rules::wire::{EdgeMessage, Frame, NodeMessage, Welcome};
use crate::tunnel::control::ControlStream;
use crate::tunnel::node_end::Carrier;
use crate::tunnel::over_tcp;
use crate::tunnel::tls::{self, EdgeTls};

/// From the first packet to the node's hello.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
const HANDSHAKES_MAX: usize = 256;
const ADDRESS_HANDSHAKES_PER_S: NonZeroU32 = NonZeroU32::MIN.saturating_add(19);
const HANDSHAKES_PER_S: NonZeroU32 = NonZeroU32::MIN.saturating_add(999);

enum Caller {
    Quic(Box<Incoming>),
    Tcp(TcpStream, SocketAddr),
}

pub(super) async fn serve(edge: Arc<EdgeState>, tls: EdgeTls, udp: Endpoint, tcp: TcpListener) {
    let (tls, mut tasks) = (Arc::new(tls), JoinSet::new());
    let slots = ConnectionSlots::new(HANDSHAKES_MAX, 0);
    let mut rate = RateLimiter::new(Instant::now(), ADDRESS_HANDSHAKES_PER_S, HANDSHAKES_PER_S);
    loop {
        let (from, caller) = tokio::select! {
            (stream, from) = accept(&tcp) => (from, Caller::Tcp(stream, from)),
            Some(incoming) = udp.accept() => {
                // Nothing is spent on, or counted against, an address that may be forged.
                if !incoming.remote_address_validated() {
                    let _ = incoming.retry();
                    continue;
                }
                (incoming.remote_address(), Caller::Quic(Box::new(incoming)))
            }
        };
        while tasks.try_join_next().is_some() {}
        let now = Instant::now();
        if rate.admit(now, from.ip()).is_ok() {
            let slot = slots.enter(network(from.ip()), now);
            tasks.spawn(tunnel(edge.clone(), tls.clone(), caller, slot));
        } else {
            edge.counters.add(Event::TunnelRefused);
        }
    }
}

async fn tunnel(edge: Arc<EdgeState>, tls: Arc<EdgeTls>, caller: Caller, slot: ConnectionSlot) {
    let mut carrying = JoinSet::new();
    let greeted = async {
        let (connection, carrier) = handshake(&tls, caller, &mut carrying).await?;
        greet(&edge, connection, carrier).await
    };
    let greeted = slot.until_displaced(timeout(HANDSHAKE_TIMEOUT, greeted)).await;
    drop(slot);
    match greeted {
        Some(Ok(Some((node, control)))) => run(&edge, Arc::new(node), control).await,
        _ => edge.counters.add(Event::TunnelRefused),
    }
}

async fn handshake(
    tls: &EdgeTls,
    caller: Caller,
    carrying: &mut JoinSet<()>,
) -> Option<(Connection, Carrier)> {
    let (stream, from) = match caller {
        Caller::Quic(incoming) => return Some(((*incoming).await.ok()?, Carrier::Quic)),
        Caller::Tcp(stream, from) => (stream, from),
    };
    over_tcp::tune(&stream);
    let mut stream = TlsAcceptor::from(tls.tcp.clone()).accept(stream).await.ok()?;
    // This byte tells the node that its key was accepted.
    stream.write_u8(0).await.ok()?;
    stream.flush().await.ok()?;
    let endpoint = over_tcp::endpoint(stream, from, Some(tls.quic.clone()), carrying).ok()?;
    Some((endpoint.accept().await?.await.ok()?, Carrier::Tcp))
}

async fn greet(
    edge: &EdgeState,
    connection: Connection,
    carrier: Carrier,
) -> Option<(ConnectedNode, ControlStream)> {
    let fingerprint = tls::peer(&connection)?;
    let listed = edge.config.nodes.iter().find(|node| node.fingerprint == fingerprint)?;
    let (writer, reader) = connection.accept_bi().await.ok()?;
    let (sender, mut control) = ControlStream::new(connection, writer, reader);
    let NodeMessage::Hello { site, kinds } = control.first_message().await? else { return None };
    if site != listed.site.as_str() {
        sender.send_message(&EdgeMessage::WrongSite);
        // The node hangs up once it has read that.
        control.run(drop::<Frame<NodeMessage>>).await;
        return None;
    }
    let (site, slots) = (listed.site.clone(), StreamSlots::new());
    Some((ConnectedNode { site, fingerprint, carrier, kinds, sender, slots }, control))
}

fn welcome(edge: &EdgeState, node: &ConnectedNode) -> Welcome {
    let config = &edge.config;
    let ports = config.ports.iter().filter(|port| port.site == node.site);
    let ports = ports.map(|port| (port.kind, port.listen.port())).collect();
    let mut welcome = Welcome { url: config.url.clone(), ports, ..Welcome::default() };
    if let (Some(webrtc), Some((_, https))) = (&config.webrtc, routing::origin(&config.url)) {
        let at = |port| webrtc.addresses.iter().map(|ip: &IpAddr| (*ip, port).into()).collect();
        (welcome.udp, welcome.tcp) = (at(webrtc.listen.port()), at(https));
    }
    welcome
}

/// Lists the node, in place of an older tunnel of its own that may not have timed out yet.
fn enter(edge: &EdgeState, node: &Arc<ConnectedNode>) -> u64 {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    let mut nodes = lock(&edge.nodes);
    for older in nodes.values().filter(|older| older.fingerprint == node.fingerprint) {
        older.sender.close();
    }
    let number = NEXT.fetch_add(1, Ordering::Relaxed);
    nodes.insert(number, node.clone());
    number
}

async fn run(edge: &EdgeState, node: Arc<ConnectedNode>, mut control: ControlStream) {
    let (tunnel, site) = (enter(edge, &node), &node.site);
    let (from, carrier) = (node.sender.connection.remote_address(), node.carrier.name());
    tracing::info!(%site, %from, carrier, "节点已连入 / a node has connected");
    edge.counters.add(Event::TunnelOpened);
    node.sender.send_message(&EdgeMessage::Welcome(welcome(edge, &node)));
    let key = |session| SessionKey { tunnel, session };
    let handle = |frame| match frame {
        Frame::Packet(packet) => webrtc::to_guest(edge, key(packet.session), &packet),
        Frame::Message(NodeMessage::Register { session, ufrag }) => {
            let is_accepted = lock(&edge.flows).register(Instant::now(), key(session), &ufrag);
            node.sender.send_message(&EdgeMessage::Registered { session, is_accepted });
        }
        Frame::Message(NodeMessage::Unregister { session }) => {
            lock(&edge.flows).unregister(key(session));
        }
        Frame::Message(NodeMessage::Hello { .. }) => {}
    };
    let mut certificate = edge.certificate.subscribe();
    certificate.mark_changed();
    let report_expiry = async {
        while certificate.changed().await.is_ok() {
            if let Some(expires_s) = certificate.borrow_and_update().expires_s {
                node.sender.send_message(&EdgeMessage::Certificate { expires_s });
            }
        }
    };
    tokio::select! {
        () = control.run(handle) => {}
        () = report_expiry => {}
    }
    lock(&edge.nodes).remove(&tunnel);
    lock(&edge.flows).forget_tunnel(tunnel);
    tracing::warn!(%site, %from, "节点的隧道已断开 / a node's tunnel has ended");
}
