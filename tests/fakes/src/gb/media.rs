//! A session's SDP and its RTP, over UDP or over TCP with two bytes of length (RFC 4571).

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpSocket, TcpStream, UdpSocket};
use tokio::time::timeout;

const JOIN_TIMEOUT: Duration = Duration::from_secs(10);

/// What the writer of a description does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Way {
    Udp,
    Connects,
    Listens,
}

impl Way {
    pub fn opposite(self) -> Self {
        match self {
            Self::Udp => Self::Udp,
            Self::Connects => Self::Listens,
            Self::Listens => Self::Connects,
        }
    }

    pub fn name(self) -> &'static str {
        if self == Self::Udp { "udp" } else { "tcp" }
    }
}

#[derive(Debug)]
pub struct Sdp(pub String);

impl Sdp {
    pub fn read(body: &[u8]) -> Self {
        Self(String::from_utf8_lossy(body).into_owned())
    }

    pub fn after(&self, prefix: &str) -> Option<&str> {
        self.0.lines().find_map(|line| line.strip_prefix(prefix))
    }

    pub fn address(&self) -> Result<SocketAddr> {
        let port = self.after("m=").and_then(|line| line.split(' ').nth(1)).context("no m=")?;
        Ok(SocketAddr::new(self.after("c=IN IP4 ").context("no c=")?.parse()?, port.parse()?))
    }

    pub fn way(&self) -> Result<Way> {
        if !self.0.contains(" TCP/RTP/AVP ") {
            return Ok(Way::Udp);
        }
        let role = self.after("a=setup:").context("TCP without a=setup")?;
        Ok(if role == "active" { Way::Connects } else { Way::Listens })
    }
}

#[derive(Debug)]
pub enum Port {
    Udp(UdpSocket),
    Connects(TcpSocket),
    Listens(TcpListener),
}

impl Port {
    pub async fn open(host: IpAddr, way: Way) -> Result<Self> {
        let any = SocketAddr::new(host, 0);
        Ok(match way {
            Way::Udp => Self::Udp(UdpSocket::bind(any).await?),
            Way::Listens => Self::Listens(TcpListener::bind(any).await?),
            Way::Connects => {
                let socket = TcpSocket::new_v4()?;
                socket.bind(any)?;
                Self::Connects(socket)
            }
        })
    }

    /// A description up to the medium's transport; the caller adds its further lines.
    pub fn describe(&self, owner: &str, medium: &str, formats: &str) -> Result<String> {
        let (local, role) = match self {
            Self::Udp(socket) => (socket.local_addr()?, None),
            Self::Connects(socket) => (socket.local_addr()?, Some("active")),
            Self::Listens(listener) => (listener.local_addr()?, Some("passive")),
        };
        let (host, port, tcp) = (local.ip(), local.port(), role.map_or("", |_| "TCP/"));
        let setup = role.map(|role| format!("a=setup:{role}\r\na=connection:new\r\n"));
        Ok(format!(
            "v=0\r\no={owner} 0 0 IN IP4 {host}\r\ns=Play\r\nc=IN IP4 {host}\r\nt=0 0\r\n\
             m={medium} {port} {tcp}RTP/AVP {formats}\r\n{}",
            setup.unwrap_or_default()
        ))
    }

    pub async fn join(self, peer: SocketAddr) -> Result<Media> {
        let stream = match self {
            Self::Udp(socket) => return Ok(Media::Udp(socket, peer)),
            Self::Connects(socket) => timeout(JOIN_TIMEOUT, socket.connect(peer)).await??,
            Self::Listens(listener) => timeout(JOIN_TIMEOUT, listener.accept()).await??.0,
        };
        stream.set_nodelay(true)?;
        Ok(Media::Tcp(stream))
    }
}

#[derive(Debug)]
pub enum Media {
    Udp(UdpSocket, SocketAddr),
    Tcp(TcpStream),
}

impl Media {
    pub async fn send(&mut self, packet: &[u8]) -> Result<()> {
        match self {
            Self::Udp(socket, peer) => _ = socket.send_to(packet, *peer).await?,
            Self::Tcp(stream) => {
                let length = u16::try_from(packet.len())?.to_be_bytes();
                stream.write_all(&[&length, packet].concat()).await?;
            }
        }
        Ok(())
    }

    pub async fn receive(&mut self) -> Result<Vec<u8>> {
        let mut packet = vec![0; usize::from(u16::MAX)];
        let length = match self {
            Self::Udp(socket, _) => socket.recv(&mut packet).await?,
            Self::Tcp(stream) => {
                let length = usize::from(stream.read_u16().await?);
                stream.read_exact(&mut packet[..length]).await?
            }
        };
        packet.truncate(length);
        Ok(packet)
    }
}
