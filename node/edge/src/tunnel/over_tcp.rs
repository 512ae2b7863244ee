//! QUIC's packets inside a TLS connection, for firewalls that pass only TCP. Streams, their flow
//! control and datagrams so have one implementation, at the price of encrypting twice.

use std::io::{self, IoSliceMut};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use futures_util::StreamExt;
use quinn::udp::{RecvMeta, Transmit};
use quinn::{AsyncUdpSocket, Endpoint, EndpointConfig, TokioRuntime, UdpPoller};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::mpsc::{self, error::TrySendError};
use tokio::task::JoinSet;
use tokio_util::codec::FramedRead;
use tokio_util::sync::PollSender;

use crate::lock;
use crate::rules::wire::{FRAME_BYTES_MAX, frame_decoder, with_length};

/// Queues below QUIC are short, because only QUIC lets voice overtake an upload.
const QUEUE_PACKETS: usize = 32;
const UNSENT_BYTES_MAX: u32 = 32 << 10;

pub(crate) fn tune(stream: &TcpStream) {
    // Only speed is lost if the system refuses.
    let _ = stream.set_nodelay(true);
    let _ = socket2::SockRef::from(stream).set_tcp_notsent_lowat(UNSENT_BYTES_MAX);
}

/// An endpoint whose only peer is at the other end of `stream`. The task that moves its packets
/// belongs to `owner`; when the stream ends, it closes the endpoint.
pub(crate) fn endpoint(
    stream: impl AsyncRead + AsyncWrite + Send + 'static,
    peer: SocketAddr,
    server: Option<quinn::ServerConfig>,
    owner: &mut JoinSet<()>,
) -> io::Result<Endpoint> {
    let (outgoing, mut unsent) = mpsc::channel::<Bytes>(QUEUE_PACKETS);
    let (arrived, incoming) = mpsc::channel(QUEUE_PACKETS);
    let socket = Arc::new(StreamSocket { peer, outgoing, incoming: Mutex::new(incoming) });
    let (config, runtime) = (EndpointConfig::default(), Arc::new(TokioRuntime));
    let endpoint = Endpoint::new_with_abstract_socket(config, server, socket, runtime)?;
    let closing = endpoint.clone();
    owner.spawn(async move {
        let (reader, mut writer) = tokio::io::split(stream);
        let mut frames = FramedRead::new(reader, frame_decoder(FRAME_BYTES_MAX));
        let read = async {
            while let Some(Ok(packet)) = frames.next().await
                && arrived.send(packet.freeze()).await.is_ok()
            {}
        };
        let write = async {
            let mut batch = Vec::new();
            while unsent.recv_many(&mut batch, QUEUE_PACKETS).await > 0 {
                writer.write_all(&std::mem::take(&mut batch).concat()).await?;
                writer.flush().await?;
            }
            io::Result::Ok(())
        };
        tokio::select! {
            () = read => {}
            _ = write => {}
        }
        closing.close(0_u32.into(), b"");
    });
    Ok(endpoint)
}

#[derive(Debug)]
struct StreamSocket {
    peer: SocketAddr,
    outgoing: mpsc::Sender<Bytes>,
    incoming: Mutex<mpsc::Receiver<Bytes>>,
}

impl AsyncUdpSocket for StreamSocket {
    fn create_io_poller(self: Arc<Self>) -> Pin<Box<dyn UdpPoller>> {
        Box::pin(QueuePoller(PollSender::new(self.outgoing.clone())))
    }

    fn try_send(&self, transmit: &Transmit<'_>) -> io::Result<()> {
        match with_length(transmit.contents).map(|frame| self.outgoing.try_send(frame)) {
            Some(Err(TrySendError::Full(_))) => Err(io::ErrorKind::WouldBlock.into()),
            _ => Ok(()),
        }
    }

    fn poll_recv(
        &self,
        context: &mut Context<'_>,
        buffers: &mut [IoSliceMut<'_>],
        metas: &mut [RecvMeta],
    ) -> Poll<io::Result<usize>> {
        // After the stream's end the endpoint is closed, and waits for nothing.
        let Some(packet) = ready!(lock(&self.incoming).poll_recv(context)) else {
            return Poll::Pending;
        };
        let len = packet.len();
        let room = buffers.first_mut().and_then(|buffer| buffer.get_mut(..len));
        let (Some(room), Some(meta), 1..) = (room, metas.first_mut(), len) else {
            return Poll::Ready(Ok(0));
        };
        room.copy_from_slice(&packet);
        *meta = RecvMeta { addr: self.peer, len, stride: len, ecn: None, dst_ip: None };
        Poll::Ready(Ok(1))
    }

    /// quinn reads only the address family from it.
    fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.peer)
    }

    fn may_fragment(&self) -> bool {
        false
    }
}

#[derive(Debug)]
struct QueuePoller(PollSender<Bytes>);

impl UdpPoller for QueuePoller {
    fn poll_writable(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        if ready!(self.0.poll_reserve(context)).is_ok() {
            self.0.abort_send();
        }
        Poll::Ready(Ok(()))
    }
}
