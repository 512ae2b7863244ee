//! The plain ports, whose bytes go to one site unread.

use std::io;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};
use weir_listener::{ConnectionSlot, TimeoutStream};

use super::config::PlainPort;
use super::counters::Event;
use super::state::{EdgeState, NodeStream};

/// Devices speak first. Port scanners that do not are kept from the node.
const FIRST_BYTES_TIMEOUT: Duration = Duration::from_secs(10);
/// Longer than the node waits for a parked vehicle's heartbeat.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(16 * 60);
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
/// For the node's last answer after the device has finished sending.
const LINGER_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) async fn serve(
    edge: &EdgeState,
    port: &PlainPort,
    mut stream: TcpStream,
    guest: SocketAddr,
    slot: &ConnectionSlot,
) {
    let Some(node) = edge.node_of(&port.site).filter(|node| node.kinds.contains(&port.kind)) else {
        return edge.counters.add(Event::PortUnserved);
    };
    let Ok(Ok(1..)) = timeout(FIRST_BYTES_TIMEOUT, stream.peek(&mut [0])).await else { return };
    let Ok(NodeStream { writer, mut reader, slot: share }) = node.open(port.kind, guest).await
    else {
        return edge.counters.add(Event::PortUnserved);
    };
    let (mut from_guest, to_guest) = stream.split();
    let mut to_guest = TimeoutStream::new(to_guest, WRITE_TIMEOUT);
    let mut to_node = TimeoutStream::new(writer, WRITE_TIMEOUT);
    let inward = async {
        let mut buffer = vec![0; 8 << 10];
        while let length @ 1.. = timeout(SILENCE_TIMEOUT, from_guest.read(&mut buffer)).await?? {
            slot.request_came(Instant::now());
            share.request_came(Instant::now());
            match to_node.write_all(&buffer[..length]).await {
                // The node has closed, and its last words may still be on their way.
                Err(error) if error.kind() == io::ErrorKind::ConnectionReset => break,
                written => written?,
            }
        }
        to_node.shutdown().await?;
        sleep(LINGER_TIMEOUT).await;
        io::Result::Ok(())
    };
    tokio::select! {
        _ = inward => {}
        _ = tokio::io::copy(&mut reader, &mut to_guest) => {}
        () = share.displaced.cancelled() => edge.counters.add(Event::Displaced),
    }
}
