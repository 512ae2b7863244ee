//! The process in the DMZ. It stores nothing, and opens no connection itself.

mod body;
mod certificate;
pub(crate) mod config;
mod counters;
mod forward;
mod https;
mod metrics;
mod ports;
pub(crate) mod setup;
mod state;
mod tunnels;
mod webrtc;

use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use quinn::Endpoint;
use tokio::net::{TcpListener, UdpSocket};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use weir_listener::{ConnectionSlots, accept};
use weir_model::text;

use self::certificate::PublicCertificate;
use self::config::{EdgeConfig, PlainPort};
use self::counters::{Counters, Event};
use self::state::EdgeState;
use crate::error::EdgeError;
use crate::rules::rate::RateLimiter;
use crate::tunnel::key::TunnelKey;
use crate::tunnel::tls::EdgeTls;

/// For telling the nodes that the edge stops.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);
/// Key frames of several guests arrive at once.
const UDP_BUFFER_BYTES: usize = 4 << 20;

/// Where an edge listens. They differ from its file only where that names port 0.
#[derive(Debug, Clone)]
pub struct EdgeAddresses {
    pub tunnel: SocketAddr,
    pub https: SocketAddr,
    pub webrtc: Option<SocketAddr>,
    pub monitor: Option<SocketAddr>,
    pub ports: Vec<SocketAddr>,
}

/// An edge whose sockets are open.
pub struct Edge {
    state: Arc<EdgeState>,
    tls: EdgeTls,
    tunnel_udp: Endpoint,
    tunnel_tcp: TcpListener,
    /// HTTPS, and each plain port.
    guests: Vec<(TcpListener, Option<Arc<PlainPort>>)>,
    monitor: Option<TcpListener>,
}

impl Edge {
    /// # Errors
    /// When a key or the certificate cannot be read, or an address cannot be listened on.
    pub async fn bind(mut config: EdgeConfig) -> Result<Self, EdgeError> {
        let key = TunnelKey::load(&config.key)?;
        let tls = EdgeTls::new(&key, config.nodes.iter().map(|node| node.fingerprint).collect())?;
        let certificate = PublicCertificate::read(&config.tls)?;
        for fault in setup::warnings(&config, &certificate) {
            tracing::warn!(%fault, "手机会拒绝该证书 / mobiles will refuse the certificate");
        }
        let tunnel_tcp = listen(&mut config.tunnel).await?;
        let tunnel_udp = Endpoint::server(tls.quic.clone(), config.tunnel);
        let tunnel_udp = tunnel_udp.map_err(|error| unable(config.tunnel, &error))?;
        let mut guests = vec![(listen(&mut config.https).await?, None)];
        for port in &mut config.ports {
            guests.push((listen(&mut port.listen).await?, Some(Arc::new(port.clone()))));
        }
        let monitor = match &mut config.monitor {
            Some(address) => Some(listen(address).await?),
            None => None,
        };
        let udp = match &mut config.webrtc {
            Some(webrtc) => Some(listen_udp(&mut webrtc.listen).await?),
            None => None,
        };
        let (limits, now) = (config.limits, Instant::now());
        let rate = || RateLimiter::new(now, limits.address_requests_per_s, limits.requests_per_s);
        let connections = limits.connections.get() as usize;
        let state = EdgeState {
            config,
            certificate: watch::Sender::new(certificate),
            nodes: Mutex::default(),
            flows: Mutex::default(),
            udp,
            ice_tcp: Mutex::default(),
            // A quarter is for WebRTC over TCP that a node has answered, which nothing displaces.
            slots: ConnectionSlots::new(connections - connections / 4, connections / 4),
            connection_rate: rate().into(),
            request_rate: rate().into(),
            counters: Counters::default(),
        };
        Ok(Self { state: Arc::new(state), tls, tunnel_udp, tunnel_tcp, guests, monitor })
    }

    pub fn addresses(&self) -> EdgeAddresses {
        let config = &self.state.config;
        EdgeAddresses {
            tunnel: config.tunnel,
            https: config.https,
            webrtc: config.webrtc.as_ref().map(|webrtc| webrtc.listen),
            monitor: config.monitor,
            ports: config.ports.iter().map(|port| port.listen).collect(),
        }
    }

    /// Serves until `stop` is cancelled. It also returns if one of its listeners has died, since
    /// an edge that lacks one must be started again.
    pub async fn run(self, stop: CancellationToken) {
        let Self { state, tls, tunnel_udp, tunnel_tcp, guests, monitor } = self;
        let mut tasks = JoinSet::new();
        tasks.spawn(tunnels::serve(state.clone(), tls, tunnel_udp.clone(), tunnel_tcp));
        for (listener, port) in guests {
            tasks.spawn(serve_guests(state.clone(), listener, port));
        }
        if let Some(listener) = monitor {
            tasks.spawn(metrics::serve(state.clone(), listener));
        }
        if state.udp.is_some() {
            tasks.spawn(webrtc::serve_udp(state.clone()));
        }
        let EdgeConfig { url, https, tunnel, tls: files, .. } = &state.config;
        tracing::info!(url, %https, %tunnel, "边缘网关已就绪 / the edge is ready");
        tokio::select! {
            () = stop.cancelled() => {}
            () = certificate::follow(files, url, &state.certificate) => {}
            _ = tasks.join_next() => {}
        }
        tunnel_udp.close(0_u32.into(), b"");
        tasks.shutdown().await;
        let _ = timeout(CLOSE_TIMEOUT, tunnel_udp.wait_idle()).await;
    }
}

async fn serve_guests(edge: Arc<EdgeState>, listener: TcpListener, port: Option<Arc<PlainPort>>) {
    let mut tasks = JoinSet::new();
    loop {
        let (stream, guest) = accept(&listener).await;
        while tasks.try_join_next().is_some() {}
        let Some(slot) = edge.admit(guest.ip()).map(Arc::new) else { continue };
        let (edge, port) = (edge.clone(), port.clone());
        tasks.spawn(async move {
            let served = async {
                match &port {
                    Some(port) => ports::serve(&edge, port, stream, guest, &slot).await,
                    None => https::serve(edge.clone(), stream, guest, slot.clone()).await,
                }
            };
            if slot.until_displaced(served).await.is_none() {
                edge.counters.add(Event::Displaced);
            }
        });
    }
}

/// Writes the port that was bound into `address`.
async fn listen(address: &mut SocketAddr) -> Result<TcpListener, EdgeError> {
    let listener = TcpListener::bind(*address).await.map_err(|error| unable(*address, &error))?;
    *address = listener.local_addr().map_err(|error| unable(*address, &error))?;
    Ok(listener)
}

async fn listen_udp(address: &mut SocketAddr) -> Result<UdpSocket, EdgeError> {
    let socket = UdpSocket::bind(*address).await.map_err(|error| unable(*address, &error))?;
    *address = socket.local_addr().map_err(|error| unable(*address, &error))?;
    // The system's own limit may be lower.
    let _ = socket2::SockRef::from(&socket).set_recv_buffer_size(UDP_BUFFER_BYTES);
    let _ = socket2::SockRef::from(&socket).set_send_buffer_size(UDP_BUFFER_BYTES);
    Ok(socket)
}

fn unable(address: SocketAddr, error: &io::Error) -> EdgeError {
    EdgeError(text!(
        "无法监听 {address}（{error}）；请确认该地址属于本机、端口空闲且有权使用",
        "cannot listen on {address} ({error}); it must be this machine's, free, and allowed"
    ))
}
