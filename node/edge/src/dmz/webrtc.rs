//! WebRTC packets between guests and tunnels, by UDP and by ICE-TCP (RFC 6544, RFC 4571).

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::StreamExt;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::codec::FramedRead;
use weir_listener::ConnectionSlot;

use super::counters::Event;
use super::state::EdgeState;
use crate::lock;
use crate::rules::flows::{CONSENT_TIMEOUT, GuestPath, SessionKey};
use crate::rules::wire::{PACKET_BYTES_MAX, Packet, frame_decoder, with_length};
use crate::tunnel::over_tcp;

/// A connection whose checks the node has not answered by then is closed.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// For a guest that reads slowly; further packets are dropped, as UDP would drop them.
const QUEUE_PACKETS: usize = 256;
const RECEIVE_RETRY_DELAY: Duration = Duration::from_millis(10);

fn to_node(edge: &EdgeState, path: GuestPath, packet: &[u8]) -> bool {
    let to = lock(&edge.flows).inbound(Instant::now(), path, packet);
    let sent = to.and_then(|(key, flow)| {
        let node = lock(&edge.nodes).get(&key.tunnel)?.clone();
        node.sender.send_packet(key.session, flow, packet);
        Some(Event::PacketToNode)
    });
    edge.counters.add(sent.unwrap_or(Event::PacketDropped));
    sent.is_some()
}

pub(super) fn to_guest(edge: &EdgeState, key: SessionKey, packet: &Packet) {
    let path = lock(&edge.flows).outbound(Instant::now(), key, packet.flow, &packet.payload);
    let sent = path.and_then(|path| match path {
        GuestPath::Udp(to) => edge.udp.as_ref()?.try_send_to(&packet.payload, to).ok().map(drop),
        GuestPath::Tcp(number) => {
            let frame = with_length(&packet.payload)?;
            lock(&edge.ice_tcp).get(&number)?.try_send(frame).ok()
        }
    });
    edge.counters.add(sent.map_or(Event::PacketDropped, |()| Event::PacketToGuest));
}

pub(super) async fn serve_udp(edge: Arc<EdgeState>) {
    let Some(socket) = &edge.udp else { return };
    // The byte more shows a packet that is too long.
    let mut buffer = [0; PACKET_BYTES_MAX + 1];
    loop {
        match socket.recv_from(&mut buffer).await {
            Ok((length, from)) => _ = to_node(&edge, GuestPath::Udp(from), &buffer[..length]),
            Err(_) => tokio::time::sleep(RECEIVE_RETRY_DELAY).await,
        }
    }
}

/// An ICE-TCP connection's entry in the shared tables, until it is dropped.
struct TcpPath<'a> {
    edge: &'a EdgeState,
    number: u64,
}

impl<'a> TcpPath<'a> {
    fn new(edge: &'a EdgeState, queue: mpsc::Sender<Bytes>) -> Self {
        static NEXT: AtomicU64 = AtomicU64::new(0);
        let number = NEXT.fetch_add(1, Ordering::Relaxed);
        lock(&edge.ice_tcp).insert(number, queue);
        Self { edge, number }
    }
}

impl Drop for TcpPath<'_> {
    fn drop(&mut self) {
        lock(&self.edge.ice_tcp).remove(&self.number);
        lock(&self.edge.flows).forget_path(GuestPath::Tcp(self.number));
    }
}

pub(super) async fn serve_tcp(edge: &EdgeState, mut stream: TcpStream, slot: &ConnectionSlot) {
    over_tcp::tune(&stream);
    let (queue, mut unsent) = mpsc::channel(QUEUE_PACKETS);
    let entry = TcpPath::new(edge, queue);
    let (reader, mut writer) = stream.split();
    let read = async {
        let mut frames = FramedRead::new(reader, frame_decoder(PACKET_BYTES_MAX));
        let mut is_bound = false;
        while let Some(Ok(packet)) = frames.next().await {
            is_bound |= to_node(edge, GuestPath::Tcp(entry.number), &packet);
            if !is_bound {
                return;
            }
            tokio::task::consume_budget().await;
        }
    };
    // A node answers a guest's consent checks, so its silence means that the session is over.
    let write = async {
        let Ok(Some(mut frame)) = timeout(ANSWER_TIMEOUT, unsent.recv()).await else { return };
        slot.keep();
        while let Ok(Ok(())) = timeout(CONSENT_TIMEOUT, writer.write_all(&frame)).await
            && let Ok(Some(next)) = timeout(CONSENT_TIMEOUT, unsent.recv()).await
        {
            frame = next;
        }
    };
    tokio::select! {
        () = read => {}
        () = write => {}
    }
}
