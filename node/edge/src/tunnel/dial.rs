//! How a node reaches an edge, again and again.

use std::fmt::Display;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use quinn::{ConnectionError, Endpoint, TransportErrorCode};
use rustls::pki_types::ServerName;
use rustls::{AlertDescription, CertificateError};
use tokio::io::AsyncReadExt;
use tokio::net::{TcpStream, lookup_host};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use tokio_rustls::TlsConnector;
use weir_model::{Text, text};

use super::control::ControlStream;
use super::key::{Fingerprint, TunnelKey};
use super::node_end::{Carrier, Tunnel, TunnelDriver};
use super::over_tcp;
use super::tls::{NodeTls, SERVER_NAME};
use crate::rules::wire::{EdgeMessage, NodeMessage, StreamKind};

const LOOKUP_TIMEOUT: Duration = Duration::from_secs(10);
/// For one address and one carrier, up to the edge's welcome.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);
const ADDRESSES_MAX: usize = 4;
const RETRY_DELAY_MIN: Duration = Duration::from_millis(250);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(8);
/// After a tunnel that stood this long, the delays begin anew.
const STABLE_AGE: Duration = Duration::from_secs(30);

/// Why there is no tunnel.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.text())]
pub enum DialError {
    /// With what the system said.
    Unreachable(String),
    /// The edge's key is not the pinned one.
    WrongEdge,
    /// The edge's file does not list this node's key.
    NotListed,
    WrongSite,
    Lost,
}

impl DialError {
    pub fn name(&self) -> &'static str {
        match self {
            Self::Unreachable(_) => "unreachable",
            Self::WrongEdge => "wrong-edge",
            Self::NotListed => "not-listed",
            Self::WrongSite => "wrong-site",
            Self::Lost => "lost",
        }
    }

    pub fn text(&self) -> Text {
        match self {
            Self::Unreachable(why) => text!(
                "连不上边缘网关（{why}）；请检查它是否在运行，以及地址和防火墙",
                "the edge cannot be reached ({why}); check that it runs, its address, the firewall"
            ),
            Self::WrongEdge => text!(
                "边缘网关的指纹与节点配置不符；请与 weir edge check 的输出核对",
                "the edge has another fingerprint; compare with what weir edge check prints there"
            ),
            Self::NotListed => text!(
                "边缘网关不认识本节点；请把本节点的指纹写入它的 [[node]] 并重启它",
                "the edge does not know this node; add its fingerprint to [[node]] and restart it"
            ),
            Self::WrongSite => text!(
                "边缘网关把本节点登记在别的站点下；请改正它的 [[node]] 并重启它",
                "the edge lists this node under another site; correct [[node]] and restart it"
            ),
            Self::Lost => text!(
                "与边缘网关的连接中断，正在重连",
                "the connection to the edge was lost and is being made again"
            ),
        }
    }

    fn unreachable(why: impl Display) -> Self {
        Self::Unreachable(why.to_string())
    }

    fn of_quic(error: &ConnectionError) -> Self {
        let denied = TransportErrorCode::crypto(AlertDescription::AccessDenied.into());
        match error {
            ConnectionError::TransportError(own) if own.code == denied => Self::WrongEdge,
            ConnectionError::ConnectionClosed(close) if close.error_code == denied => {
                Self::NotListed
            }
            // These quote the other end, whose words must not reach our log.
            ConnectionError::ConnectionClosed(_) | ConnectionError::ApplicationClosed(_) => {
                Self::unreachable(io::ErrorKind::ConnectionRefused)
            }
            other => Self::unreachable(other),
        }
    }

    fn of_tcp(error: io::Error) -> Self {
        match error.get_ref().and_then(|inner| inner.downcast_ref()) {
            Some(rustls::Error::InvalidCertificate(
                CertificateError::ApplicationVerificationFailure,
            )) => Self::WrongEdge,
            Some(rustls::Error::AlertReceived(AlertDescription::AccessDenied)) => Self::NotListed,
            _ => Self::unreachable(error),
        }
    }
}

#[derive(Debug, Clone, Default)]
pub enum TunnelState {
    /// No attempt has ended yet.
    #[default]
    Dialling,
    Connected(Tunnel),
    /// It stays while further attempts are made.
    Failed(DialError),
}

/// A node's settings for one edge.
#[derive(Debug, Clone)]
pub struct Dialer {
    /// A name or an address, with the port.
    pub address: String,
    /// The edge's.
    pub fingerprint: Fingerprint,
    pub key: Arc<TunnelKey>,
    pub site: String,
    /// Streams of any other kind are refused.
    pub kinds: Vec<StreamKind>,
    /// `None` tries QUIC, then TCP.
    pub carrier: Option<Carrier>,
}

/// A tunnel, and the task that carries it over TCP.
struct Dialled {
    driver: TunnelDriver,
    _carrying: JoinSet<()>,
}

/// Leaves no state behind that claims a connection.
struct StateReset<'a>(&'a watch::Sender<TunnelState>);

impl Drop for StateReset<'_> {
    fn drop(&mut self) {
        self.0.send_replace(TunnelState::Dialling);
    }
}

impl Dialer {
    /// Keeps a tunnel up until this future is dropped. `serve` is called for each connection, and
    /// its future is dropped when that connection is lost.
    pub async fn run<F: Future<Output = ()>>(
        &self,
        state: &watch::Sender<TunnelState>,
        mut serve: impl FnMut(Tunnel) -> F,
    ) {
        let (_reset, mut delay) = (StateReset(state), RETRY_DELAY_MIN);
        let (mut is_first, mut last) = (true, None);
        loop {
            let doubts_tcp = !is_first && self.carrier.is_none() && last != Some(Carrier::Tcp);
            is_first = false;
            let error = match self.connect_best(doubts_tcp).await {
                Ok(mut dialled) => {
                    let (tunnel, since) = (dialled.driver.tunnel.clone(), Instant::now());
                    last = Some(tunnel.carrier());
                    state.send_replace(TunnelState::Connected(tunnel.clone()));
                    let served = serve(tunnel);
                    tokio::select! {
                        () = dialled.driver.run(&self.kinds) => {}
                        () = async { served.await; std::future::pending().await } => {}
                    }
                    if since.elapsed() >= STABLE_AGE {
                        delay = RETRY_DELAY_MIN;
                    }
                    drop(dialled);
                    DialError::Lost
                }
                Err(error) => error,
            };
            state.send_replace(TunnelState::Failed(error));
            // Nodes that lost one edge together do not come back together.
            let share = f64::from(getrandom::u32().unwrap_or(0)) / f64::from(u32::MAX);
            sleep(delay.mul_f64(0.5 + share / 2.0)).await;
            delay = RETRY_DELAY_MAX.min(delay * 2);
        }
    }

    /// An edge that came up just as QUIC gave up answers by TCP, where one lost packet holds up
    /// all video. So QUIC gets another turn once the edge is known to run.
    async fn connect_best(&self, doubts_tcp: bool) -> Result<Dialled, DialError> {
        match self.connect().await? {
            dialled if doubts_tcp && dialled.driver.tunnel.carrier() == Carrier::Tcp => {
                drop(dialled);
            }
            dialled => return Ok(dialled),
        }
        self.connect().await
    }

    async fn connect(&self) -> Result<Dialled, DialError> {
        let timed_out = || DialError::unreachable(io::ErrorKind::TimedOut);
        let tls = NodeTls::new(&self.key, self.fingerprint).map_err(DialError::unreachable)?;
        let found = timeout(LOOKUP_TIMEOUT, lookup_host(&self.address)).await;
        let found = found.map_err(|_| timed_out())?.map_err(DialError::unreachable)?;
        let addresses: Vec<SocketAddr> = found.take(ADDRESSES_MAX).collect();
        let mut failure = timed_out();
        for carrier in [Carrier::Quic, Carrier::Tcp] {
            if self.carrier.is_some_and(|only| only != carrier) {
                continue;
            }
            for &address in &addresses {
                match timeout(CONNECT_TIMEOUT, self.attempt(&tls, carrier, address)).await {
                    Ok(Ok(dialled)) => return Ok(dialled),
                    // A refusal says more than a way that is closed.
                    Ok(Err(error)) if matches!(failure, DialError::Unreachable(_)) => {
                        failure = error
                    }
                    _ => {}
                }
            }
        }
        Err(failure)
    }

    async fn attempt(
        &self,
        tls: &NodeTls,
        carrier: Carrier,
        address: SocketAddr,
    ) -> Result<Dialled, DialError> {
        let mut carrying = JoinSet::new();
        let endpoint = match carrier {
            Carrier::Quic => over_udp(address).map_err(DialError::unreachable)?,
            Carrier::Tcp => {
                over_tls(tls, address, &mut carrying).await.map_err(DialError::of_tcp)?
            }
        };
        let connecting = endpoint.connect_with(tls.quic.clone(), address, SERVER_NAME);
        let connection = connecting.map_err(DialError::unreachable)?.await;
        let connection = connection.map_err(|error| DialError::of_quic(&error))?;
        let (writer, reader) = connection.open_bi().await.map_err(|e| DialError::of_quic(&e))?;
        let (sender, mut control) = ControlStream::new(connection.clone(), writer, reader);
        let (site, kinds) = (self.site.clone(), self.kinds.clone());
        sender.send_message(&NodeMessage::Hello { site, kinds });
        match control.first_message().await {
            Some(EdgeMessage::Welcome(welcome)) if welcome.is_sound() => {
                let driver = TunnelDriver::new(sender, control, carrier, welcome);
                Ok(Dialled { driver, _carrying: carrying })
            }
            Some(EdgeMessage::WrongSite) => Err(DialError::WrongSite),
            _ => Err(match connection.close_reason() {
                Some(error) => DialError::of_quic(&error),
                None => DialError::unreachable(io::ErrorKind::InvalidData),
            }),
        }
    }
}

fn over_udp(edge: SocketAddr) -> io::Result<Endpoint> {
    let any: IpAddr = match edge {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    Endpoint::client((any, 0).into())
}

async fn over_tls(
    tls: &NodeTls,
    edge: SocketAddr,
    owner: &mut JoinSet<()>,
) -> io::Result<Endpoint> {
    let stream = TcpStream::connect(edge).await?;
    over_tcp::tune(&stream);
    let name = ServerName::try_from(SERVER_NAME).map_err(io::Error::other)?;
    let mut stream = TlsConnector::from(tls.tcp.clone()).connect(name, stream).await?;
    // In TLS 1.3 a client learns only by reading whether its key was accepted.
    stream.read_u8().await?;
    over_tcp::endpoint(stream, edge, None, owner)
}
