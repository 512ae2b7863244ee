//! Sockets and endpoints, one a class. quinn's tasks are spawned through the
//! link's tracker, so that closing the link ends them too.

use std::future::Future;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::pin::Pin;
use std::sync::Arc;
use std::time::Instant;

use quinn::crypto::rustls::QuicServerConfig;
use quinn::{
    AsyncTimer, AsyncUdpSocket, Endpoint, EndpointConfig, Runtime, ServerConfig, TokioRuntime,
};
use socket2::{Domain, Protocol, SockRef, Socket, Type};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::socket::MarkedSocket;
use crate::class::Class;
use crate::config::{LinkConfig, Satellite};
use crate::emulation::shaped::ShapedSocket;
use crate::error::BindError;
use crate::satellite::transport::{Side, transport};
use crate::satellite::{MeteredSocket, TrafficClass, Uplink, Uplinks};

/// How many runs of ports are tried where any would do.
const PORT_TRIES: usize = 64;

const BUFFER_BYTES: usize = 2 * 1024 * 1024;

/// tokio, with every task tracked.
#[derive(Debug)]
pub(crate) struct TrackedRuntime(pub(crate) TaskTracker);

impl Runtime for TrackedRuntime {
    fn new_timer(&self, at: Instant) -> Pin<Box<dyn AsyncTimer>> {
        TokioRuntime.new_timer(at)
    }

    fn spawn(&self, future: Pin<Box<dyn Future<Output = ()> + Send>>) {
        self.0.spawn(future);
    }

    fn wrap_udp_socket(&self, socket: UdpSocket) -> io::Result<Arc<dyn AsyncUdpSocket>> {
        TokioRuntime.wrap_udp_socket(socket)
    }

    fn now(&self) -> Instant {
        TokioRuntime.now()
    }
}

/// # Errors
/// When the ports are taken.
pub(crate) fn endpoints(
    config: &LinkConfig,
    tls: &Arc<QuicServerConfig>,
    uplinks: &Arc<Uplinks>,
    tasks: &TaskTracker,
    stop_sockets: &CancellationToken,
) -> Result<Vec<Endpoint>, BindError> {
    let runtime = Arc::new(TrackedRuntime(tasks.clone()));
    let mut endpoints = Vec::with_capacity(Class::ALL.len());
    for (class, (addr, socket)) in Class::ALL.into_iter().zip(sockets(config.listen)?) {
        let at = |source| BindError::Socket { addr, source };
        let marked = Arc::new(MarkedSocket::new(socket, config.class(class).dscp).map_err(at)?);
        let socket: Arc<dyn AsyncUdpSocket> = match &config.shaper {
            None => marked,
            Some(uplink) => {
                let shaped = ShapedSocket::new(marked, uplink.clone());
                tasks.spawn(shaped.clone().run(stop_sockets.clone()));
                shaped
            }
        };
        let socket = MeteredSocket::new(socket, traffic_class(class), uplinks.clone());
        let server =
            server_config(config, class, config.satellite.as_ref(), None, tls, Side::Answering)?;
        let endpoint = Endpoint::new_with_abstract_socket(
            EndpointConfig::default(),
            Some(server),
            socket,
            runtime.clone(),
        );
        endpoints.push(endpoint.map_err(at)?);
    }
    Ok(endpoints)
}

/// How a class answers on a path.
///
/// # Errors
/// When a time-out is beyond what QUIC can say.
pub(crate) fn server_config(
    config: &LinkConfig,
    class: Class,
    satellite: Option<&Satellite>,
    uplink: Option<Arc<Uplink>>,
    tls: &Arc<QuicServerConfig>,
    side: Side,
) -> Result<ServerConfig, BindError> {
    let mut server = ServerConfig::with_crypto(tls.clone());
    server
        .transport_config(transport(config, class, satellite, uplink, side)?)
        .max_incoming(config.limits.connections);
    Ok(server)
}

/// What a class is to the scheduler of an uplink.
fn traffic_class(class: Class) -> TrafficClass {
    match class {
        Class::Control => TrafficClass::Control,
        Class::Bulk => TrafficClass::Bulk,
        Class::Voice => TrafficClass::Voice,
        Class::Video => TrafficClass::Video,
    }
}

/// One socket a class, on neighbouring ports.
fn sockets(listen: SocketAddr) -> Result<Vec<(SocketAddr, UdpSocket)>, BindError> {
    if listen.port() != 0 {
        return run_of_sockets(listen);
    }
    for _ in 0..PORT_TRIES {
        let at = |source| BindError::Socket { addr: listen, source };
        // The system names a free port; its neighbours may still be taken.
        let found = listening(listen).and_then(|first| first.local_addr()).map_err(at)?;
        if let Ok(run) = run_of_sockets(found) {
            return Ok(run);
        }
    }
    Err(BindError::NoFreePorts(Class::ALL.len()))
}

fn run_of_sockets(base: SocketAddr) -> Result<Vec<(SocketAddr, UdpSocket)>, BindError> {
    let open = |class: Class| {
        let addr = class_addr(base, class).ok_or(BindError::PortTooHigh(base.port()))?;
        let socket = listening(addr).map_err(|source| BindError::Socket { addr, source })?;
        // As much as the system grants; a burst of snapshots overflows the default.
        SockRef::from(&socket).set_recv_buffer_size(BUFFER_BYTES).ok();
        SockRef::from(&socket).set_send_buffer_size(BUFFER_BYTES).ok();
        Ok((addr, socket))
    };
    Class::ALL.into_iter().map(open).collect()
}

/// Listens even at an address that this machine has not got yet: a network that is down when
/// the node starts must not keep it from serving its own site.
fn listening(addr: SocketAddr) -> io::Result<UdpSocket> {
    match UdpSocket::bind(addr) {
        Err(error) if error.kind() == io::ErrorKind::AddrNotAvailable => {}
        bound => return bound,
    }
    tracing::warn!(
        %addr,
        "本机还没有这个地址，其他节点暂时连不上；请检查网络，或改正 listen / this machine has no such \
         address yet, and until then no other node reaches it; see to its network, or mend listen"
    );
    let socket = Socket::new(Domain::for_address(addr), Type::DGRAM, Some(Protocol::UDP))?;
    match addr {
        SocketAddr::V4(_) => socket.set_freebind_v4(true)?,
        SocketAddr::V6(_) => socket.set_freebind_v6(true)?,
    }
    socket.bind(&addr.into())?;
    Ok(socket.into())
}

/// Where a class listens, given where [`Class::Control`] does.
pub(crate) fn class_addr(base: SocketAddr, class: Class) -> Option<SocketAddr> {
    let port = base.port().checked_add(class.port_offset())?;
    Some(SocketAddr::new(base.ip(), port))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Kept for documentation (RFC 5737, RFC 3849): no machine has them.
    #[test]
    fn a_node_listens_at_an_address_that_is_yet_to_come() {
        for addr in ["192.0.2.7:0", "[2001:db8::7]:0"] {
            let addr: SocketAddr = addr.parse().unwrap();
            assert_eq!(listening(addr).unwrap().local_addr().unwrap().ip(), addr.ip());
        }
    }

    #[test]
    fn a_port_that_is_taken_is_named() {
        let held = UdpSocket::bind("127.0.0.1:0").unwrap();
        let error = listening(held.local_addr().unwrap()).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::AddrInUse);
    }
}
