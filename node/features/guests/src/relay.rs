//! Carries the packets of WebRTC sessions, unopened, between a tunnel and the node's own port.

use std::future::poll_fn;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::Poll;
use std::time::Duration;

use axum::http::StatusCode;
use futures_util::future::BoxFuture;
use tokio::io::ReadBuf;
use tokio::net::UdpSocket;
use tokio::time::{interval, timeout};
use weir_core::tasks::Tasks;
use weir_edge::{FlowId, IceSession, Tunnel};
use weir_http::guest::WebrtcRelay;
use weir_http::problem::Problem;
use weir_model::text;

use crate::rules::answer::{PublicAnswer, rewrite};
use crate::rules::flows::{Flows, cost};
use crate::state::EdgeLink;

const REGISTER_TIMEOUT: Duration = Duration::from_secs(5);
const SILENCE_CHECK_INTERVAL: Duration = Duration::from_secs(1);
const BUFFER_BYTES: usize = 2_048;

pub(crate) struct TunnelRelay {
    pub(crate) tunnel: Tunnel,
    pub(crate) edge: Arc<EdgeLink>,
    /// Where the node's WebRTC listens. The edge never names where a packet goes.
    pub(crate) host: Option<IpAddr>,
    pub(crate) tasks: Tasks,
}

impl WebrtcRelay for TunnelRelay {
    fn is_open(&self) -> bool {
        let welcome = self.tunnel.welcome();
        !welcome.udp.is_empty() || !welcome.tcp.is_empty()
    }

    fn relay(&self, answer: String) -> BoxFuture<'_, Result<String, Problem>> {
        Box::pin(async move {
            let welcome = self.tunnel.welcome();
            let public = rewrite(&answer, &welcome.udp, &welcome.tcp);
            let (PublicAnswer { sdp, ufrag, port }, host) =
                public.zip(self.host).ok_or_else(no_webrtc)?;
            let place = self.edge.sessions.take().ok_or_else(no_room)?;
            let registered = timeout(REGISTER_TIMEOUT, self.tunnel.register(&ufrag)).await;
            let session = registered.ok().and_then(Result::ok).ok_or_else(no_room)?;
            let carried = carry(session, SocketAddr::new(host, port), self.edge.clone());
            self.tasks.spawn_until_stopped(async move {
                carried.await;
                drop(place);
            });
            Ok(sdp)
        })
    }
}

fn no_webrtc() -> Problem {
    let detail = text!(
        "边缘网关未开放音视频；请管理员在其配置中加上 [webrtc]",
        "the edge passes no sound or pictures; ask the administrator to add [webrtc] to its file"
    );
    let title = text!("未开放音视频", "no WebRTC");
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "edge-no-webrtc", title, detail)
}

fn no_room() -> Problem {
    Problem::busy(text!(
        "边缘网关暂时无法接入更多音视频；请稍后再试",
        "the edge takes no further session now; try again in a moment"
    ))
}

/// A flow's socket. It is connected, so it hears only the node's port.
struct FlowSocket(UdpSocket, Arc<EdgeLink>);

impl FlowSocket {
    fn open(port: SocketAddr, edge: &Arc<EdgeLink>) -> std::io::Result<Self> {
        let socket = std::net::UdpSocket::bind((port.ip(), 0))?;
        socket.connect(port)?;
        socket.set_nonblocking(true)?;
        let socket = UdpSocket::from_std(socket)?;
        edge.flows.fetch_add(1, Ordering::Relaxed);
        Ok(Self(socket, edge.clone()))
    }
}

impl Drop for FlowSocket {
    fn drop(&mut self) {
        self.1.flows.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Ends when the node's side has fallen silent, or the tunnel is lost.
async fn carry(session: IceSession, port: SocketAddr, edge: Arc<EdgeLink>) {
    let (mut flows, mut buffer) = (Flows::new(edge.now_ms()), [0; BUFFER_BYTES]);
    let mut checks = interval(SILENCE_CHECK_INTERVAL);
    loop {
        tokio::select! {
            received = session.recv() => {
                let Some((id, packet)) = received else { return };
                let open = || FlowSocket::open(port, &edge).ok();
                let socket = flows.admit(edge.now_ms(), id, &packet, open);
                let is_sent = match socket.filter(|_| edge.may_send(cost(&packet))) {
                    Some(socket) => socket.0.send(&packet).await.is_ok(),
                    None => false,
                };
                edge.dropped_packets.fetch_add(u64::from(!is_sent), Ordering::Relaxed);
            }
            received = from_node(&flows, &mut buffer) => {
                if let Some((id, length)) = received {
                    flows.answered(edge.now_ms(), id);
                    session.send(id, &buffer[..length]);
                }
            }
            _ = checks.tick() => {
                if flows.is_over(edge.now_ms()) {
                    return;
                }
            }
        }
    }
}

/// `None`: an earlier packet found the node's port closed.
async fn from_node(flows: &Flows<FlowId, FlowSocket>, into: &mut [u8]) -> Option<(FlowId, usize)> {
    poll_fn(|context| {
        for (id, socket) in flows.sockets() {
            let mut read = ReadBuf::new(into);
            if let Poll::Ready(result) = socket.0.poll_recv(context, &mut read) {
                return Poll::Ready(result.ok().map(|()| (id, read.filled().len())));
            }
        }
        Poll::Pending
    })
    .await
}
