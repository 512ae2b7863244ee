//! What makes the socket of a telephone cheap while it only listens. The kernel drops its voice
//! before that is queued. Keys (RFC 4733) and reports pass, and so does a voice packet now and
//! then: it shows that the telephone is still there, and at which address. And the socket is
//! connected, which saves looking up the route of each packet.

use std::net::{SocketAddr, UdpSocket};

use socket2::{SockFilter, SockRef};

use super::media_port::is_local;

/// One packet of so many passes, by its sequence number. A power of two.
const SAMPLE_PACKETS: u32 = 32;
/// A filter sees the UDP header's eight bytes before RTP.
const PAYLOAD_TYPE_OFFSET: u32 = 8 + 1;
const SEQUENCE_LOW_BYTE_OFFSET: u32 = 8 + 3;
/// Instructions of classic BPF (`linux/bpf_common.h`).
const LOAD_BYTE: u16 = 0x30;
const AND: u16 = 0x54;
const JUMP_IF_EQUAL: u16 = 0x15;
const JUMP_IF_ANY_BIT: u16 = 0x45;
const KEEP_BYTES: u16 = 0x06;

/// How a socket is set. A host that refuses either setting only spends more time.
#[derive(Debug, Default)]
pub(super) struct ListenerSocket {
    is_filtered: bool,
    is_connected: bool,
}

fn voice_filter(payload_type: u8) -> [SockFilter; 7] {
    [
        SockFilter::new(LOAD_BYTE, 0, 0, PAYLOAD_TYPE_OFFSET),
        SockFilter::new(AND, 0, 0, 0x7f),
        SockFilter::new(JUMP_IF_EQUAL, 0, 3, payload_type.into()),
        SockFilter::new(LOAD_BYTE, 0, 0, SEQUENCE_LOW_BYTE_OFFSET),
        SockFilter::new(JUMP_IF_ANY_BIT, 0, 1, SAMPLE_PACKETS - 1),
        SockFilter::new(KEEP_BYTES, 0, 0, 0),
        SockFilter::new(KEEP_BYTES, 0, 0, u32::MAX),
    ]
}

impl ListenerSocket {
    pub(super) fn is_connected(&self) -> bool {
        self.is_connected
    }

    /// Drops the voice of this payload type, and takes packets from this peer alone. Another type
    /// or peer counts only after a `None`.
    pub(super) fn set(&mut self, socket: &UdpSocket, voice: Option<u8>, peer: Option<SocketAddr>) {
        let raw = SockRef::from(socket);
        self.is_filtered = match (voice, self.is_filtered) {
            (Some(voice), false) => raw.attach_filter(&voice_filter(voice)).is_ok(),
            (None, true) => raw.detach_filter().is_err(),
            (_, is_filtered) => is_filtered,
        };
        self.is_connected = match (peer, self.is_connected) {
            (Some(peer), false) => !is_local(peer) && socket.connect(peer).is_ok(),
            (None, true) => rustix::net::connect_unspec(socket).is_err(),
            (_, is_connected) => is_connected,
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::packet;
    use crate::packet::RtpPacket;
    use crate::rtp::Ports;
    use crate::rtp::media_port::PortKind;

    const VOICE: u8 = 8;
    const KEY: u8 = 101;

    /// The sequence numbers that pass, of voice from 1 to 70 and a key after it.
    fn passed(sender: &UdpSocket, socket: &UdpSocket) -> Vec<u16> {
        for seq in 1..=71 {
            let (payload_type, marker) = (if seq == 71 { KEY } else { VOICE }, seq % 3 == 0);
            let mut datagram = Vec::new();
            RtpPacket { marker, payload_type, seq, timestamp: 0, ssrc: 1, payload: &[0; 4] }
                .write(&mut datagram);
            sender.send_to(&datagram, socket.local_addr().unwrap()).unwrap();
        }
        let (mut passed, mut buffer) = (Vec::new(), [0; 64]);
        while passed.last() != Some(&71) {
            let length = socket.recv(&mut buffer).unwrap();
            passed.push(packet::parse(&buffer[..length]).unwrap().seq);
        }
        passed
    }

    #[test]
    fn only_the_keys_and_a_sample_of_one_peer_pass_while_it_listens() {
        let [.., process] = std::process::id().to_be_bytes();
        let ports = Ports::new([127, 79, process, 9].into(), &(41_000..=41_999)).unwrap();
        let port = ports.pair().unwrap();
        let socket = port.socket(PortKind::Rtp);
        socket.set_nonblocking(false).unwrap();
        socket.set_read_timeout(Some(std::time::Duration::from_secs(60))).unwrap();
        SockRef::from(socket).set_recv_buffer_size(200_000).unwrap();
        let [telephone, other] = [(); 2].map(|()| UdpSocket::bind("127.0.0.1:0").unwrap());
        let mut listener = ListenerSocket::default();

        listener.set(socket, Some(VOICE), telephone.local_addr().ok());
        other.send_to(&[0x80; 12], port.address()).unwrap();
        assert_eq!(passed(&telephone, socket), [32, 64, 71]);
        listener.set(socket, None, None);
        assert_eq!(socket.local_addr().unwrap(), port.address());
        assert_eq!(passed(&other, socket), Vec::from_iter(1..=71));
    }
}
