//! Sockets at addresses that this machine may not have yet: after a power cut the network of
//! browsers or telephones may come last, and sirens do not wait for it. A port that is taken is
//! refused.

use std::io::{self, ErrorKind};
use std::net::{SocketAddr, TcpListener, UdpSocket};

use socket2::{Domain, Protocol, Socket, Type};

/// Connections that wait to be taken, as the standard library has it.
const BACKLOG_MAX: i32 = 4_096;

pub fn udp(listen: SocketAddr) -> io::Result<UdpSocket> {
    match UdpSocket::bind(listen) {
        Err(error) if error.kind() == ErrorKind::AddrNotAvailable => {
            ahead(listen, Type::DGRAM, Protocol::UDP).map(Into::into)
        }
        bound => bound,
    }
}

pub fn tcp(listen: SocketAddr) -> io::Result<TcpListener> {
    match TcpListener::bind(listen) {
        Err(error) if error.kind() == ErrorKind::AddrNotAvailable => {
            let socket = ahead(listen, Type::STREAM, Protocol::TCP)?;
            socket.listen(BACKLOG_MAX)?;
            Ok(socket.into())
        }
        bound => bound,
    }
}

/// Bound before the address is there.
fn ahead(listen: SocketAddr, kind: Type, protocol: Protocol) -> io::Result<Socket> {
    tracing::warn!(
        %listen,
        "本机还没有这个地址，有了即可使用；请检查网络或改正配置 / this machine has no such address yet, and \
         uses it as soon as it has; see to the network, or correct the node's file"
    );
    let socket = Socket::new(Domain::for_address(listen), kind, Some(protocol))?;
    match listen {
        SocketAddr::V4(_) => socket.set_freebind_v4(true)?,
        SocketAddr::V6(_) => socket.set_freebind_v6(true)?,
    }
    // The connections of the life before may still be closing.
    socket.set_reuse_address(kind == Type::STREAM)?;
    socket.bind(&listen.into())?;
    Ok(socket)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Kept for documentation (RFC 5737, RFC 3849): no machine has them.
    #[test]
    fn a_socket_waits_at_an_address_that_is_yet_to_come_and_at_no_port_that_is_taken() {
        for listen in ["192.0.2.7:0", "[2001:db8::7]:0"] {
            let listen: SocketAddr = listen.parse().unwrap();
            let found = [udp(listen).unwrap().local_addr(), tcp(listen).unwrap().local_addr()];
            assert_eq!(found.map(|at| at.unwrap().ip()), [listen.ip(); 2]);
        }
        let (held, also) = (udp(([127, 0, 0, 1], 0).into()), tcp(([127, 0, 0, 1], 0).into()));
        let (held, also) = (held.unwrap(), also.unwrap());
        let refused = udp(held.local_addr().unwrap()).unwrap_err();
        assert_eq!(refused.kind(), ErrorKind::AddrInUse);
        let refused = tcp(also.local_addr().unwrap()).unwrap_err();
        assert_eq!(refused.kind(), ErrorKind::AddrInUse);
    }
}
