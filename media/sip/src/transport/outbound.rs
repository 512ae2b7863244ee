//! The way out: one UDP socket, and the TCP connections that stand. Refuses to
//! wait: what a socket or a connection does not take at once is lost, and SIP
//! sends again.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use tokio::net::UdpSocket;

use weir_media_rules::sip::registrar::{Binding, Source, Transport as Over};

use super::connect::TcpConnector;
use super::hop::{Flow, Hop, Transport};
use crate::counters::SipMetrics;
use crate::message::contact_uri;
use crate::message::head::Name;
use crate::message::uri::Uri;
use crate::message::{SipRequest, Via};

/// Most connections that we opened ourselves and that stand.
const OUTBOUND_FLOWS_MAX: usize = 512;

#[derive(Debug)]
pub(crate) struct SipTransport {
    pub(crate) udp: Arc<UdpSocket>,
    pub(crate) local: SocketAddr,
    /// Where a NAT lets others in.
    pub(crate) advertise: Option<IpAddr>,
    pub(crate) flows: BTreeMap<u64, Flow>,
    pub(crate) connector: TcpConnector,
    /// Connections that we opened, by where they lead, and whether they stand yet.
    pub(crate) outbound_flows: BTreeMap<SocketAddr, (u64, bool)>,
    pub(crate) metrics: Arc<SipMetrics>,
}

impl SipTransport {
    pub(crate) fn send(&mut self, hop: Hop, bytes: Vec<u8>) {
        match hop {
            Hop::Udp(to) => match self.udp.try_send_to(&bytes, to) {
                Ok(_) => self.metrics.sent_udp.increment(),
                Err(error) => {
                    tracing::debug!(%to, %error, "a datagram was not sent");
                    self.metrics.dropped_send.increment();
                }
            },
            Hop::Tcp(flow) => {
                let sent = self.flows.get(&flow).map(|flow| flow.to.try_send(bytes));
                if let Some(Ok(())) = sent {
                    return self.metrics.sent_tcp.increment();
                }
                self.metrics.dropped_send.increment();
                // Whoever does not read for that long is gone.
                self.flows.remove(&flow);
            }
        }
    }

    /// A REGISTER that came from here was accepted.
    pub(crate) fn mark_authenticated(&self, source: Source) {
        if let Some(flow) = source.flow.and_then(|flow| self.flows.get(&flow)) {
            flow.authenticated.store(true, Ordering::Relaxed);
        }
    }

    /// Where an answer goes (RFC 3261 §18.2.2, RFC 3581 §4). Behind a NAT the port of Via leads
    /// nowhere, whether the sender knows of `rport` or not.
    pub(crate) fn response_hop(source: Source, request: &SipRequest) -> Hop {
        match source.flow {
            Some(flow) => Hop::Tcp(flow),
            None if request.via.rport || is_translated(source, &request.via) => {
                Hop::Udp(source.address)
            }
            None => {
                let port = request.via.port.unwrap_or(5060);
                Hop::Udp(SocketAddr::new(source.address.ip(), port))
            }
        }
    }

    /// Where a registered device is reached now, and as what it sees us.
    pub(crate) fn hop_to(&self, binding: &Binding) -> Option<(Hop, SocketAddr)> {
        match binding.source.transport {
            Over::Udp => {
                let to = binding.source.address;
                Some((Hop::Udp(to), self.local_towards(to)))
            }
            Over::Tcp => {
                let (id, flow) = self.flow_of(binding)?;
                Some((
                    Hop::Tcp(id),
                    self.interface_towards(flow.local.ip(), binding.source.address.ip()),
                ))
            }
            Over::Tls | Over::WebSocket => None,
        }
    }

    /// Without what telephones left behind that lost their connection and registered over another
    /// one: their Contact names a port of the old one, at which nobody is.
    pub(crate) fn without_stale<'a>(&self, bindings: &[&'a Binding]) -> Vec<&'a Binding> {
        let is_left = |old: &Binding| {
            let back = |new: &&Binding| {
                let here = new.source.address.ip() == old.source.address.ip();
                here && new.refreshed_ms > old.refreshed_ms && self.hop_to(new).is_some()
            };
            let lost = old.source.transport == Over::Tcp && self.hop_to(old).is_none();
            lost && bindings.iter().any(back)
        };
        bindings.iter().copied().filter(|one| !is_left(one)).collect()
    }

    /// The same, over a new connection to its Contact where its own is gone.
    pub(crate) fn connect_to_binding(&mut self, binding: &Binding) -> Option<(Hop, SocketAddr)> {
        self.hop_to(binding)
            .or_else(|| self.connect(listening_address(binding.source, binding.contact.uri())?))
    }

    /// The connection that a device came on, or one that leads to it since.
    fn flow_of(&self, binding: &Binding) -> Option<(u64, &Flow)> {
        let stands = |id: u64| {
            let flow = self.flows.get(&id).filter(|flow| !flow.to.is_closed())?;
            Some((id, flow))
        };
        binding.source.flow.and_then(stands).or_else(|| {
            let (id, open) = self
                .outbound_flows
                .get(&listening_address(binding.source, binding.contact.uri())?)?;
            open.then(|| stands(*id)).flatten()
        })
    }

    /// A connection stands that we opened.
    pub(crate) fn connection_opened(&mut self, flow: u64) {
        self.outbound_flows
            .values_mut()
            .filter(|(id, _)| *id == flow)
            .for_each(|(_, open)| *open = true);
    }

    /// A connection to a telephone that listens at `to`; the one that stands, if any.
    pub(crate) fn connect(&mut self, to: SocketAddr) -> Option<(Hop, SocketAddr)> {
        let flows = &self.flows;
        self.outbound_flows
            .retain(|_, (id, _)| flows.get(id).is_some_and(|flow| !flow.to.is_closed()));
        if !self.outbound_flows.contains_key(&to) {
            if self.outbound_flows.len() >= OUTBOUND_FLOWS_MAX {
                return None;
            }
            let (id, flow) = self.connector.connect(self.local, to);
            self.flows.insert(id, flow);
            self.outbound_flows.insert(to, (id, false));
        }
        let (id, _) = *self.outbound_flows.get(&to)?;
        Some((Hop::Tcp(id), self.local_towards(to)))
    }

    /// Our connection to `to` if it stands. One is begun if there is none.
    pub(crate) fn open_flow_to(&mut self, to: SocketAddr) -> Option<u64> {
        self.connect(to)?;
        self.outbound_flows.get(&to).filter(|(_, is_open)| *is_open).map(|(id, _)| *id)
    }

    /// The way back to whoever sends from `source`, and as what it sees us.
    pub(crate) fn hop_back(&self, source: Source) -> Option<(Hop, SocketAddr)> {
        match source.flow {
            None => Some((Hop::Udp(source.address), self.local_towards(source.address))),
            Some(id) => {
                let flow = self.flows.get(&id).filter(|flow| !flow.to.is_closed())?;
                Some((Hop::Tcp(id), self.interface_towards(flow.local.ip(), source.address.ip())))
            }
        }
    }

    /// Our own address towards `to`: what we listen on, or, when that is all
    /// addresses, the one that the system would send from. Through a NAT, what that shows.
    pub(crate) fn local_towards(&self, to: SocketAddr) -> SocketAddr {
        if !self.local.ip().is_unspecified() {
            return self.interface_towards(self.local.ip(), to.ip());
        }
        let any: SocketAddr = match to {
            SocketAddr::V4(_) => (Ipv4Addr::UNSPECIFIED, 0).into(),
            SocketAddr::V6(_) => (Ipv6Addr::UNSPECIFIED, 0).into(),
        };
        // Connecting a datagram socket sends nothing; it only asks for the route.
        let asked = std::net::UdpSocket::bind(any).and_then(|socket| {
            socket.connect(to)?;
            socket.local_addr()
        });
        asked.map_or(self.local, |ours| self.interface_towards(ours.ip(), to.ip()))
    }

    fn interface_towards(&self, ours: IpAddr, to: IpAddr) -> SocketAddr {
        SocketAddr::new(self.advertised(to).unwrap_or(ours), self.local.port())
    }

    /// What `to` is told instead of our own address, if anything.
    fn advertised(&self, to: IpAddr) -> Option<IpAddr> {
        let outside = self.advertise?;
        // Who is not on the internet reaches us without the NAT that leads there.
        let within = is_public(outside) && !is_public(to);
        (!within).then_some(outside)
    }

    /// A session description of ours as `to` shall read it.
    pub(crate) fn with_advertised_address(&self, to: IpAddr, sdp: &str) -> String {
        let Some(outside) = self.advertised(to) else { return sdp.into() };
        let (ours, outside) = (self.local.ip().to_string(), outside.to_string());
        let word = |word: &str| match word.trim_end() {
            own if own == ours => word.replacen(own, &outside, 1),
            _ => word.to_owned(),
        };
        let line = |line: &str| match ["o=", "c=", "a=rtcp:"].iter().any(|at| line.starts_with(at))
        {
            true => line.split(' ').map(word).collect::<Vec<_>>().join(" "),
            false => line.to_owned(),
        };
        sdp.split_inclusive('\n').map(line).collect()
    }
}

/// Where a device over TCP takes connections: what its Contact says, unless a NAT is between.
pub(crate) fn listening_address(source: Source, contact: &str) -> Option<SocketAddr> {
    let ip = source.address.ip().to_canonical();
    match Uri::read(contact)? {
        Uri::Sip { host, port, .. } if source.transport == Over::Tcp && host.parse() == Ok(ip) => {
            Some(SocketAddr::new(source.address.ip(), port.unwrap_or(5060)))
        }
        _ => None,
    }
}

/// Whether an address is one of the internet's.
fn is_public(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => {
            let [a, b, ..] = ip.octets();
            let shared = a == 100 && b & 0xc0 == 64;
            let own = ip.is_private() || ip.is_loopback() || ip.is_link_local();
            !(own || shared || ip.is_documentation() || ip.is_unspecified())
        }
        IpAddr::V6(ip) => {
            let own = ip.is_loopback() || ip.is_unique_local() || ip.is_unicast_link_local();
            !(own || ip.is_unspecified())
        }
    }
}

/// Whether a request came through a NAT, as far as its Via tells.
fn is_translated(source: Source, via: &Via) -> bool {
    let claimed = via.host.parse::<IpAddr>();
    claimed.is_ok_and(|claimed| claimed.to_canonical() != source.address.ip().to_canonical())
}

/// Whether a NAT holds the only way to a device: its Contact names an address within, and it came
/// over no connection.
pub(crate) fn is_behind_nat(binding: &Binding) -> bool {
    let Source { address, transport, .. } = binding.source;
    let direct = transport == Over::Udp && binding.path.is_empty();
    let Some(Uri::Sip { host, .. }) = Uri::read(binding.contact.uri()).filter(|_| direct) else {
        return false;
    };
    let claimed = host.parse::<IpAddr>();
    claimed.is_ok_and(|claimed| claimed.to_canonical() != address.ip().to_canonical())
}

/// Where the sender of a request takes requests. Cisco's telephones send from a port that they
/// do not listen on, say nothing of `rport`, and mean the port of their Contact.
pub(crate) fn request_address(source: Source, request: &SipRequest) -> Source {
    let (via, ip) = (&request.via, source.address.ip().to_canonical());
    if source.flow.is_some() || via.rport || is_translated(source, via) {
        return source;
    }
    // Behind a proxy the Contact is another machine's.
    let direct = request.head.elements(Name::Via).len() == 1;
    let contact = contact_uri(&request.head).filter(|_| direct);
    let listens = match contact.as_deref().and_then(Uri::read) {
        Some(Uri::Sip { host, port, .. }) if host.parse() == Ok(ip) => port,
        _ => via.port,
    };
    let address = SocketAddr::new(source.address.ip(), listens.unwrap_or(5060));
    Source { address, ..source }
}

/// A transport as a node keeps it; `None` for those this version does not speak.
pub(crate) fn saved_transport(transport: Over) -> Option<Transport> {
    match transport {
        Over::Udp => Some(Transport::Udp),
        Over::Tcp => Some(Transport::Tcp),
        Over::Tls | Over::WebSocket => None,
    }
}
