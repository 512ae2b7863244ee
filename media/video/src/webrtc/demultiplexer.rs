//! Whose a datagram is, on the one port that many browsers share: STUN by the name
//! that it carries, all else by its source, and only STUN that proved to know our
//! password makes a source known. To anything else nobody answers at all.

use std::collections::HashMap;
use std::hash::Hash;
use std::net::{IpAddr, SocketAddr, UdpSocket};

use socket2::SockRef;
use str0m::ice::StunMessage;
use weir_media_host::bind;

use super::session::{WebrtcSession, WebrtcSocket};
use super::stats::add;

/// Datagrams in one turn: what is due is not kept waiting by a flood.
pub const DATAGRAMS_PER_READ_MAX: usize = 256;
/// Longest datagram; one more byte shows that it was longer.
const DATAGRAM_MAX: usize = 2_000;

pub type Buffer = [u8; DATAGRAM_MAX + 1];
pub const BUFFER: Buffer = [0; DATAGRAM_MAX + 1];

/// Assigns the datagrams on a shared port to their WebRTC sessions.
pub struct Demultiplexer<Id> {
    by_ufrag: HashMap<String, Id>,
    by_address: HashMap<SocketAddr, Id>,
}

/// A datagram that may be somebody's.
pub struct IdentifiedDatagram<Id> {
    pub id: Id,
    pub from: SocketAddr,
    /// By name, so that its source is worth knowing.
    named: bool,
}

pub enum NextDatagram<Id> {
    Nothing,
    /// Nobody's who is known here.
    Nobody,
    /// So many bytes that may be somebody's.
    Of(IdentifiedDatagram<Id>, usize),
}

/// A socket on the port, whose packets ask for `tos`.
pub fn open(listen: SocketAddr, tos: u32, buffer_bytes: usize) -> std::io::Result<UdpSocket> {
    let socket = bind::udp(listen)?;
    socket.set_nonblocking(true)?;
    let raw = SockRef::from(&socket);
    // These only help.
    let _ = raw.set_send_buffer_size(buffer_bytes);
    let _ = raw.set_recv_buffer_size(buffer_bytes);
    let _ = match listen {
        SocketAddr::V4(_) => raw.set_tos_v4(tos),
        SocketAddr::V6(_) => raw.set_tclass_v6(tos),
    };
    Ok(socket)
}

/// What browsers are told to reach: `advertise`, or where we listen.
pub fn candidates(local: SocketAddr, advertise: &[IpAddr]) -> Vec<SocketAddr> {
    let all = if advertise.is_empty() { vec![local.ip()] } else { advertise.to_vec() };
    let mut found: Vec<SocketAddr> = Vec::new();
    for ip in all.into_iter().map(|ip| ip.to_canonical()) {
        let address = SocketAddr::new(ip, local.port());
        let heard = ip.is_ipv4() || local.is_ipv6();
        let host = !ip.is_unspecified() && !ip.is_multicast();
        if heard && host && !found.contains(&address) {
            found.push(address);
        }
    }
    found
}

impl<Id> Default for Demultiplexer<Id> {
    fn default() -> Self {
        Self { by_ufrag: HashMap::new(), by_address: HashMap::new() }
    }
}

impl<Id: Copy + Eq + Hash> Demultiplexer<Id> {
    pub fn enter(&mut self, session: &WebrtcSession, id: Id) {
        self.by_ufrag.insert(session.ufrag.clone(), id);
    }

    pub fn leave(&mut self, session: &WebrtcSession, id: Id) {
        self.by_ufrag.remove(&session.ufrag);
        for address in &session.addresses {
            if self.by_address.get(address) == Some(&id) {
                self.by_address.remove(address);
            }
        }
    }

    /// The next datagram at the port; it is in `buffer`.
    pub fn next(&self, wire: &WebrtcSocket, buffer: &mut Buffer) -> NextDatagram<Id> {
        // An error is that of one datagram, or there are none.
        let Ok((length, from)) = wire.socket.recv_from(buffer) else {
            return NextDatagram::Nothing;
        };
        let from = SocketAddr::new(from.ip().to_canonical(), from.port());
        match buffer.get(..length) {
            Some(datagram) if length <= DATAGRAM_MAX => self
                .identify(wire, from, datagram)
                .map_or(NextDatagram::Nobody, |call| NextDatagram::Of(call, length)),
            Some(_) | None => {
                add(&wire.traffic.broken, 1);
                NextDatagram::Nobody
            }
        }
    }

    fn identify(
        &self,
        wire: &WebrtcSocket,
        from: SocketAddr,
        datagram: &[u8],
    ) -> Option<IdentifiedDatagram<Id>> {
        let named = if matches!(datagram.first(), Some(0 | 1)) {
            let Ok(message) = StunMessage::parse(datagram) else {
                add(&wire.traffic.broken, 1);
                return None;
            };
            let ours = message.split_username().map(|(ours, _)| ours);
            ours.and_then(|ours| self.by_ufrag.get(ours).map(|id| (*id, true)))
        } else {
            None
        };
        let by_source = || self.by_address.get(&from).map(|id| (*id, false));
        let Some((id, named)) = named.or_else(by_source) else {
            add(&wire.traffic.strangers, 1);
            return None;
        };
        Some(IdentifiedDatagram { id, from, named })
    }

    /// What became of it: `accepted` by the session.
    pub fn answered(
        &mut self,
        wire: &WebrtcSocket,
        call: &IdentifiedDatagram<Id>,
        session: &mut WebrtcSession,
        accepted: bool,
    ) {
        if !accepted {
            add(&wire.traffic.strangers, 1);
            return;
        }
        if !call.named && !session.addresses.contains(&call.from) {
            return;
        }
        if let Some(gone) = session.met(call.from)
            && self.by_address.get(&gone) == Some(&call.id)
        {
            self.by_address.remove(&gone);
        }
        if call.named {
            // What it proved by STUN, others may have claimed before.
            self.by_address.insert(call.from, call.id);
        }
    }
}
