//! The node's end of a tunnel that stands. It trusts the edge with nothing: kinds and numbers of
//! streams, and the queues of sessions, are bounded here.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use quinn::{RecvStream, SendStream};
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, ReadBuf};
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::control::{ControlSender, ControlStream};
use super::session::{IceSession, RegisterError, SessionRegistry};
use crate::rules::wire::{EdgeMessage, Frame, STREAMS_MAX, StreamHead, StreamKind, Welcome};

const STREAM_HEAD_TIMEOUT: Duration = Duration::from_secs(5);
const STREAM_HEAD_BYTES_MAX: usize = 256;

/// What a tunnel runs over.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Carrier {
    Quic,
    Tcp,
}

impl Carrier {
    pub fn name(self) -> &'static str {
        match self {
            Self::Quic => "quic",
            Self::Tcp => "tcp",
        }
    }
}

/// A handle to one connection with an edge. After a loss the next connection has a new one.
#[derive(Debug, Clone)]
pub struct Tunnel(Arc<TunnelParts>);

#[derive(Debug)]
struct TunnelParts {
    sender: Arc<ControlSender>,
    carrier: Carrier,
    welcome: Welcome,
    sessions: Arc<SessionRegistry>,
    streams: Mutex<mpsc::Receiver<GuestStream>>,
    certificate_expires_s: AtomicU64,
}

impl Tunnel {
    pub fn carrier(&self) -> Carrier {
        self.0.carrier
    }

    pub fn welcome(&self) -> &Welcome {
        &self.0.welcome
    }

    pub fn rtt(&self) -> Duration {
        self.0.sender.connection.rtt()
    }

    /// Received and sent since this connection began.
    pub fn bytes(&self) -> (u64, u64) {
        let stats = self.0.sender.connection.stats();
        (stats.udp_rx.bytes, stats.udp_tx.bytes)
    }

    /// When the edge's public certificate expires, in Unix time. It follows renewals.
    pub fn certificate_expires_s(&self) -> Option<u64> {
        Some(self.0.certificate_expires_s.load(Ordering::Relaxed)).filter(|at| *at > 0)
    }

    /// The next stream of a guest, or `None` once the tunnel is lost. It is safe to cancel.
    pub async fn accept(&self) -> Option<GuestStream> {
        self.0.streams.lock().await.recv().await
    }

    /// Has the edge pass the packets of guests whose ICE checks name this local ufrag.
    ///
    /// # Errors
    /// When there are too many sessions, the ufrag is taken, or the edge does not answer.
    pub async fn register(&self, ufrag: &str) -> Result<IceSession, RegisterError> {
        self.0.sessions.register(ufrag).await
    }
}

/// Keeps a [`Tunnel`] going. Dropping it ends the tunnel and its sessions.
pub(super) struct TunnelDriver {
    pub(super) tunnel: Tunnel,
    control: ControlStream,
    streams: mpsc::Sender<GuestStream>,
}

impl TunnelDriver {
    pub(super) fn new(
        sender: ControlSender,
        control: ControlStream,
        carrier: Carrier,
        welcome: Welcome,
    ) -> Self {
        let (streams, accepted) = mpsc::channel(STREAMS_MAX);
        let sender = Arc::new(sender);
        let parts = TunnelParts {
            sessions: SessionRegistry::new(sender.clone()),
            streams: accepted.into(),
            certificate_expires_s: AtomicU64::new(0),
            sender,
            carrier,
            welcome,
        };
        Self { tunnel: Tunnel(Arc::new(parts)), control, streams }
    }

    /// Returns when the tunnel is lost.
    pub(super) async fn run(&mut self, kinds: &[StreamKind]) {
        let parts = &self.tunnel.0;
        let handle = |frame| match frame {
            Frame::Packet(packet) => parts.sessions.deliver(&packet),
            Frame::Message(EdgeMessage::Registered { session, is_accepted }) => {
                parts.sessions.answered(session, is_accepted);
            }
            Frame::Message(EdgeMessage::Certificate { expires_s }) => {
                parts.certificate_expires_s.store(expires_s, Ordering::Relaxed);
            }
            Frame::Message(EdgeMessage::Welcome(_) | EdgeMessage::WrongSite) => {}
        };
        tokio::select! {
            () = self.control.run(handle) => {}
            () = accept_streams(&parts.sender.connection, kinds, &self.streams) => {}
        }
    }
}

impl Drop for TunnelDriver {
    fn drop(&mut self) {
        self.tunnel.0.sessions.end();
    }
}

async fn accept_streams(
    connection: &quinn::Connection,
    kinds: &[StreamKind],
    accepted: &mpsc::Sender<GuestStream>,
) {
    let (places, mut opening) = (Arc::new(Semaphore::new(STREAMS_MAX)), JoinSet::new());
    loop {
        tokio::select! {
            biased;
            Some(opened) = opening.join_next() => {
                let opened: Option<GuestStream> = opened.ok().and_then(Result::ok).flatten();
                if let Some(stream) = opened.filter(|stream| kinds.contains(&stream.kind)) {
                    // There is room for every stream that holds a place.
                    let _ = accepted.try_send(stream);
                }
            }
            stream = connection.accept_bi() => {
                let Ok((writer, reader)) = stream else { return };
                if let Ok(place) = places.clone().try_acquire_owned() {
                    let open = GuestStream::open(writer, reader, place);
                    opening.spawn(timeout(STREAM_HEAD_TIMEOUT, open));
                }
            }
        }
    }
}

/// A guest's request or connection. What was written still arrives after it is dropped.
#[derive(Debug)]
pub struct GuestStream {
    pub kind: StreamKind,
    /// The guest's address, as the edge reports it.
    pub guest: SocketAddr,
    writer: SendStream,
    reader: RecvStream,
    _place: OwnedSemaphorePermit,
}

impl GuestStream {
    async fn open(
        writer: SendStream,
        mut reader: RecvStream,
        place: OwnedSemaphorePermit,
    ) -> Option<Self> {
        let length = usize::from(reader.read_u16().await.ok()?);
        let mut head = (length <= STREAM_HEAD_BYTES_MAX).then(|| vec![0; length])?;
        reader.read_exact(&mut head).await.ok()?;
        let Frame::Message(StreamHead { kind, guest }) = Frame::decode(head.into())? else {
            return None;
        };
        Some(Self { kind, guest, writer, reader, _place: place })
    }
}

impl AsyncRead for GuestStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        AsyncRead::poll_read(Pin::new(&mut self.reader), context, into)
    }
}

impl AsyncWrite for GuestStream {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        AsyncWrite::poll_write(Pin::new(&mut self.writer), context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.writer).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.writer).poll_shutdown(context)
    }
}
