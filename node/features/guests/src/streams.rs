//! Serves the streams of one tunnel: a guest's request, or a connection to a plain port.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use hyper::service::{Service, service_fn};
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, copy, split};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use weir_core::state::Core;
use weir_core::tasks::Tasks;
use weir_edge::{GuestStream, StreamKind, Tunnel};
use weir_http::guest::{Guest, WebrtcRelay};
use weir_listener::{TimeoutStream, http1};

use crate::config::{own_port, plain_port};
use crate::relay::TunnelRelay;
use crate::rules::allowance::Allowance;
use crate::state::EdgeLink;

const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// Longer than the ports' own time-outs, of which that for a parked vehicle is the longest.
const IDLE_TIMEOUT: Duration = Duration::from_secs(16 * 60);
/// For the answer to a guest that has finished sending.
const LAST_ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
const PIECE_BYTES: usize = 16 << 10;
const RTMP_BYTES_PER_S_MAX: u64 = 3_000_000;
const POSITION_BYTES_PER_S_MAX: u64 = 2 * PIECE_BYTES as u64;
const ALLOWANCE_RETRY_DELAY: Duration = Duration::from_millis(20);

#[derive(Clone)]
pub(crate) struct StreamServer {
    pub(crate) core: Arc<Core>,
    pub(crate) edge: Arc<EdgeLink>,
    /// Made of guests' routes only.
    pub(crate) router: Router,
    pub(crate) tasks: Tasks,
}

impl StreamServer {
    /// Its streams end when it is dropped.
    pub(crate) async fn serve(self, tunnel: Tunnel) {
        let relay: Arc<dyn WebrtcRelay> = Arc::new(TunnelRelay {
            tunnel: tunnel.clone(),
            edge: self.edge.clone(),
            host: self.core.config.webrtc.as_ref().map(|one| own_port(one.listen).ip()),
            tasks: self.tasks.clone(),
        });
        let mut streams = JoinSet::new();
        while let Some(stream) = tunnel.accept().await {
            while streams.try_join_next().is_some() {}
            let Some(place) = self.edge.admit(stream.kind) else { continue };
            let (server, relay) = (self.clone(), relay.clone());
            streams.spawn(async move {
                server.serve_stream(stream, relay).await;
                drop(place);
            });
        }
    }

    async fn serve_stream(&self, stream: GuestStream, relay: Arc<dyn WebrtcRelay>) {
        let (kind, address) = (stream.kind, stream.guest.ip().to_canonical());
        let stream = TimeoutStream::new(stream, WRITE_TIMEOUT);
        let ended = match (kind, plain_port(&self.core.config, kind)) {
            (StreamKind::Http, _) => {
                self.answer(stream, Guest { address, edge: Some(relay) }).await
            }
            (_, Some(port)) => self.pass(stream, kind, port).await,
            (_, None) => return,
        };
        if let Err(error) = ended {
            tracing::debug!(%error, kind = kind.name(), from = %address, "a guest's stream broke");
        }
    }

    async fn answer(&self, stream: TimeoutStream<GuestStream>, guest: Guest) -> io::Result<()> {
        let app = TowerToHyperService::new(self.router.clone());
        let service = service_fn(move |mut request: hyper::Request<hyper::body::Incoming>| {
            request.extensions_mut().insert(guest.clone());
            app.call(request)
        });
        let connection = http1().keep_alive(false).serve_connection(TokioIo::new(stream), service);
        connection.await.map_err(io::Error::other)
    }

    /// The port's own server checks keys, as it does for the site's LAN.
    async fn pass(
        &self,
        stream: TimeoutStream<GuestStream>,
        kind: StreamKind,
        port: SocketAddr,
    ) -> io::Result<()> {
        let local = timeout(CONNECT_TIMEOUT, TcpStream::connect(port)).await??;
        local.set_nodelay(true)?;
        let (mut from_port, to_port) = split(TimeoutStream::new(local, WRITE_TIMEOUT));
        let (from_guest, mut to_guest) = split(stream);
        let outwards = async {
            copy(&mut from_port, &mut to_guest).await?;
            to_guest.shutdown().await
        };
        tokio::select! {
            ended = outwards => ended,
            ended = self.pass_inwards(from_guest, to_port, kind) => ended,
        }
    }

    /// Reads no faster than the stream and its edge may send.
    async fn pass_inwards(
        &self,
        mut from: impl AsyncRead + Unpin,
        mut to: impl AsyncWrite + Unpin,
        kind: StreamKind,
    ) -> io::Result<()> {
        let is_video = kind == StreamKind::Rtmp;
        let rate = if is_video { RTMP_BYTES_PER_S_MAX } else { POSITION_BYTES_PER_S_MAX };
        let (mut allowance, mut piece) = (Allowance::new(rate), vec![0; PIECE_BYTES]);
        while let length @ 1.. = timeout(IDLE_TIMEOUT, from.read(&mut piece)).await?? {
            while !allowance.take(self.edge.now_ms(), length as u64) {
                sleep(ALLOWANCE_RETRY_DELAY).await;
            }
            while !self.edge.may_send(length as u64) {
                sleep(ALLOWANCE_RETRY_DELAY).await;
            }
            to.write_all(&piece[..length]).await?;
        }
        to.shutdown().await?;
        sleep(LAST_ANSWER_TIMEOUT).await;
        Ok(())
    }
}
