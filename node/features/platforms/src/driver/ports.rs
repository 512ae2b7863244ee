//! A port for each stream, from the range that the firewall lets through.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpSocket, TcpStream, UdpSocket};
use tokio::time::timeout;
use weir_gb28181::platform::SenderFilter;
use weir_gb28181::sdp::GbTransport;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const SEND_TIMEOUT: Duration = Duration::from_secs(5);
/// A camera sends a key frame in one burst. The system may grant less.
const RECEIVE_BUFFER_BYTES: usize = 4 << 20;
const BACKLOG_MAX: u32 = 8;

/// Hands out ports in turn, so that late packets of an ended stream meet no new one.
#[derive(Debug, Clone)]
pub struct MediaPorts {
    host: IpAddr,
    numbers: Arc<[u16]>,
    turn: Arc<AtomicUsize>,
}

#[derive(Debug)]
pub(super) enum MediaSocket {
    Udp(UdpSocket),
    Listening(TcpListener),
    Connecting(TcpSocket),
}

/// A bound port that nothing was sent from yet.
#[derive(Debug)]
pub struct MediaPort {
    number: u16,
    pub(super) socket: MediaSocket,
}

#[derive(Debug)]
enum LinkSocket {
    Udp(UdpSocket, SocketAddr),
    Tcp(TcpStream),
}

/// The way on which we send a stream.
#[derive(Debug)]
pub struct MediaLink(LinkSocket);

impl MediaPorts {
    /// Only even ports are used, if there are any: devices send RTCP to the next one.
    pub(super) fn new(host: IpAddr, range: RangeInclusive<u16>) -> Self {
        let is_single = range.start() == range.end();
        let numbers = range.filter(|port| is_single || port.is_multiple_of(2)).collect();
        Self { host, numbers, turn: Arc::default() }
    }

    /// `transport` is our side. `None`: every port is taken.
    pub fn open(&self, transport: GbTransport) -> Option<MediaPort> {
        self.numbers.iter().find_map(|_| {
            let turn = self.turn.fetch_add(1, Ordering::Relaxed) % self.numbers.len();
            bind(SocketAddr::new(self.host, *self.numbers.get(turn)?), transport).ok()
        })
    }
}

fn bind(address: SocketAddr, transport: GbTransport) -> io::Result<MediaPort> {
    if transport == GbTransport::Udp {
        let socket = std::net::UdpSocket::bind(address)?;
        socket.set_nonblocking(true)?;
        socket2::SockRef::from(&socket).set_recv_buffer_size(RECEIVE_BUFFER_BYTES)?;
        let number = socket.local_addr()?.port();
        return Ok(MediaPort { number, socket: MediaSocket::Udp(UdpSocket::from_std(socket)?) });
    }
    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    let listens = transport == GbTransport::TcpPassive;
    // The connection of an earlier stream may still be closing.
    socket.set_reuseaddr(listens)?;
    socket.bind(address)?;
    let number = socket.local_addr()?.port();
    let socket = match listens {
        true => MediaSocket::Listening(socket.listen(BACKLOG_MAX)?),
        false => MediaSocket::Connecting(socket),
    };
    Ok(MediaPort { number, socket })
}

impl MediaPort {
    pub fn number(&self) -> u16 {
        self.number
    }

    /// Sends to `to`, connects to it, or waits for a connection from a host that `filter` knows.
    ///
    /// # Errors
    /// When there is no connection within 10 s.
    pub async fn connect(self, to: SocketAddr, filter: SenderFilter) -> io::Result<MediaLink> {
        let stream = match self.socket {
            MediaSocket::Udp(socket) => return Ok(MediaLink(LinkSocket::Udp(socket, to))),
            MediaSocket::Connecting(socket) => timeout(CONNECT_TIMEOUT, socket.connect(to)).await,
            MediaSocket::Listening(listener) => {
                timeout(CONNECT_TIMEOUT, accept_known(&listener, filter)).await
            }
        }??;
        stream.set_nodelay(true)?;
        Ok(MediaLink(LinkSocket::Tcp(stream)))
    }
}

async fn accept_known(listener: &TcpListener, filter: SenderFilter) -> io::Result<TcpStream> {
    loop {
        let (stream, from) = listener.accept().await?;
        if filter.knows(from.ip()) {
            return Ok(stream);
        }
    }
}

impl MediaLink {
    /// Over TCP the packet brings its own length.
    ///
    /// # Errors
    /// When the other side has gone, or takes nothing for 5 s. The link is then of no more use.
    pub async fn send(&mut self, packet: &[u8]) -> io::Result<()> {
        match &mut self.0 {
            LinkSocket::Udp(socket, to) => {
                timeout(SEND_TIMEOUT, socket.send_to(packet, *to)).await?.map(drop)
            }
            LinkSocket::Tcp(stream) => {
                // What the other side sends is thrown away, or its buffer would fill.
                let _nothing_came = stream.try_read(&mut [0; 2_048]);
                timeout(SEND_TIMEOUT, stream.write_all(packet)).await?
            }
        }
    }
}
