//! Sends the RTP packets of one turn of a session in few system calls. Linux takes several
//! datagrams of one length and a shorter last one at once, and cuts them apart as late as it can
//! (`UDP_SEGMENT` in `udp(7)`). That spares most of what a viewer costs.

use std::cmp::Reverse;
use std::io::{self, IoSlice};
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::LazyLock;
use std::time::Duration;

use socket2::{MsgHdr, SockAddr, SockRef};

const SOL_UDP: i32 = 17;
const UDP_SEGMENT: i32 = 103;
/// So many of the longest packets stay within the 64 kB that one call takes.
const SEGMENTS_MAX: usize = 48;
const PROBE_TIMEOUT: Duration = Duration::from_millis(100);

/// Kernels before 4.18 overlook the request and would send one long datagram, so it is tried once.
static CAN_SEGMENT: LazyLock<bool> = LazyLock::new(|| probe().unwrap_or(false));

fn probe() -> io::Result<bool> {
    let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
    let own = socket.local_addr()?;
    socket.connect(own)?;
    socket.set_read_timeout(Some(PROBE_TIMEOUT))?;
    send_unchecked(&socket, &[&[0], &[0]], own)?;
    Ok(socket.recv(&mut [0; 2])? == 1)
}

/// RTCP has 192 to 223 for its second byte (RFC 5761 §4).
pub(super) fn is_rtp(datagram: &[u8]) -> bool {
    matches!(datagram, [128..=191, second, ..] if !(192..=223).contains(second))
}

/// Puts each stream's packets side by side in their order, and streams of longer packets first, so
/// that a shorter packet can end the batch before it.
pub(super) fn arrange(packets: &[Vec<u8>]) -> Vec<&[u8]> {
    fn ssrc(packet: &[u8]) -> Option<&[u8]> {
        packet.get(8..12)
    }
    let mut packets: Vec<&[u8]> = packets.iter().map(Vec::as_slice).collect();
    packets.sort_by(|one, other| ssrc(one).cmp(&ssrc(other)));
    let mut streams: Vec<_> = packets.chunk_by(|one, next| ssrc(one) == ssrc(next)).collect();
    streams.sort_by_key(|stream| Reverse(stream.first().map(|packet| packet.len())));
    streams.concat()
}

/// Cuts packets into the batches that [`send`] takes.
pub(super) fn batches<'a>(mut packets: &'a [&'a [u8]]) -> impl Iterator<Item = &'a [&'a [u8]]> {
    std::iter::from_fn(move || {
        let length = packets.first()?.len();
        let equal = packets.iter().take_while(|packet| packet.len() == length).count();
        let ends_shorter = packets.get(equal).is_some_and(|packet| packet.len() < length);
        packets.split_off(..(equal + usize::from(ends_shorter)).min(SEGMENTS_MAX))
    })
}

/// Sends all of a batch or none of it. Some drivers and routes refuse every batch.
pub(super) fn send(socket: &UdpSocket, batch: &[&[u8]], to: SocketAddr) -> io::Result<usize> {
    if !*CAN_SEGMENT {
        return Err(io::ErrorKind::Unsupported.into());
    }
    send_unchecked(socket, batch, to)
}

fn send_unchecked(socket: &UdpSocket, batch: &[&[u8]], to: SocketAddr) -> io::Result<usize> {
    let length = batch.first().map_or(0, |packet| packet.len());
    let length = u16::try_from(length).map_err(io::Error::other)?;
    // As `cmsg(3)` lays it out. quinn-udp would add another message that clears the DSCP mark.
    let control = [
        &(size_of::<usize>() + 10).to_ne_bytes()[..],
        &SOL_UDP.to_ne_bytes(),
        &UDP_SEGMENT.to_ne_bytes(),
        &length.to_ne_bytes(),
    ]
    .concat();
    let parts: Vec<_> = batch.iter().map(|packet| IoSlice::new(packet)).collect();
    let to = SockAddr::from(to);
    let message = MsgHdr::new().with_addr(&to).with_buffers(&parts).with_control(&control);
    SockRef::from(socket).sendmsg(&message, 0)
}
