//! Opens one SIP port over UDP and TCP, and starts the tasks that read it.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use tokio::net::{TcpListener, UdpSocket};
use tokio::sync::{Semaphore, mpsc};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_host::bind;

use super::connect::TcpConnector;
use super::input::HubMessage;
pub(crate) use super::listen::WireRules;
use super::listen::{self, ListenerContext};
use super::outbound::SipTransport;
use crate::clock::SteadyClock;
use crate::config::{SipLimits, SipStartError};
use crate::counters::SipMetrics;

/// Messages read and not yet looked at; further datagrams are dropped, further
/// connections wait.
const INPUTS_MAX: usize = 1_024;
/// Most of them that came over connections, so that whoever fills those keeps no
/// loudspeaker's datagram out.
const TCP_INPUTS_MAX: usize = INPUTS_MAX / 2;
/// How often a free port is looked for that is free over UDP and TCP.
const PORT_TRIES_MAX: usize = 16;

pub(crate) struct SipPort {
    pub(crate) listen: SocketAddr,
    pub(crate) advertise: Option<IpAddr>,
    pub(crate) limits: SipLimits,
    pub(crate) rules: WireRules,
}

impl SipPort {
    /// The way out and the way in. The sockets close with `shut`.
    pub(crate) fn open(
        self,
        clock: SteadyClock,
        tasks: &TaskTracker,
        shut: CancellationToken,
    ) -> Result<(SipTransport, mpsc::Receiver<HubMessage>), SipStartError> {
        let (udp, tcp, local) = bind_both(self.listen)?;
        let (udp, metrics) = (Arc::new(udp), Arc::new(SipMetrics::default()));
        let (inputs, taken) = mpsc::channel(INPUTS_MAX);
        let context = ListenerContext {
            hub: inputs,
            permits: Arc::new(Semaphore::new(TCP_INPUTS_MAX)),
            metrics: metrics.clone(),
            limits: self.limits,
            rules: self.rules,
            clock,
            stop: shut,
        };
        let transport = SipTransport {
            udp: udp.clone(),
            local,
            advertise: self.advertise,
            flows: BTreeMap::new(),
            connector: TcpConnector::new(context.clone(), tasks.clone()),
            outbound_flows: BTreeMap::new(),
            metrics,
        };
        tasks.spawn(listen::datagrams(context.clone(), udp));
        tasks.spawn(listen::connections(context, tcp, tasks.clone()));
        Ok((transport, taken))
    }
}

/// One port over UDP and TCP.
fn bind_both(listen: SocketAddr) -> Result<(UdpSocket, TcpListener, SocketAddr), SipStartError> {
    let refused = |transport: &'static str, address: SocketAddr| {
        move |source| SipStartError::Bind { transport, address, source }
    };
    let mut tries = 0;
    loop {
        tries += 1;
        let udp = bind::udp(listen).and_then(|udp| {
            udp.set_nonblocking(true)?;
            UdpSocket::from_std(udp)
        });
        let udp = udp.map_err(refused("UDP", listen))?;
        let local = udp.local_addr().map_err(refused("UDP", listen))?;
        let tcp = bind::tcp(local).and_then(|tcp| {
            tcp.set_nonblocking(true)?;
            TcpListener::from_std(tcp)
        });
        match tcp {
            Ok(tcp) => {
                // A page of many zones answers all at once.
                let room = socket2::SockRef::from(&udp).set_recv_buffer_size(1 << 20);
                if let Err(error) = room {
                    tracing::debug!(%error, "the SIP socket keeps its small buffer");
                }
                return Ok((udp, tcp, local));
            }
            // The port was free over UDP only: another one, if any would do.
            Err(_) if listen.port() == 0 && tries < PORT_TRIES_MAX => {}
            Err(source) => return Err(refused("TCP", local)(source)),
        }
    }
}
