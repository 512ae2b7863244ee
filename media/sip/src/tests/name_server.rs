//! A name server for tests, on loopback: hand-written DNS (RFC 1035 §4, RFC 2782). Shares no code
//! with what it tests.

use std::net::SocketAddr;

use tokio::net::UdpSocket;
use tokio::task::JoinSet;

const A: u8 = 1;
const SRV: u8 = 33;

/// Serves until it is dropped.
pub(super) struct NameServer {
    pub(super) address: SocketAddr,
    _task: JoinSet<()>,
}

impl NameServer {
    /// `service` has one record for each priority and port. Their targets are at 127.0.0.1, and
    /// no other name exists.
    pub(super) async fn start(service: &'static str, targets: Vec<(u16, u16)>) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let (address, mut task) = (socket.local_addr().unwrap(), JoinSet::new());
        task.spawn(async move {
            let mut buffer = [0; 512];
            loop {
                let (length, from) = socket.recv_from(&mut buffer).await.unwrap();
                let answer = answer(&buffer[..length], service, &targets);
                socket.send_to(&answer, from).await.unwrap();
            }
        });
        Self { address, _task: task }
    }
}

fn labels(name: &str) -> Vec<u8> {
    let label = |text: &str| [&[u8::try_from(text.len()).unwrap()], text.as_bytes()].concat();
    name.split('.').chain([""]).flat_map(label).collect()
}

fn answer(query: &[u8], service: &str, targets: &[(u16, u16)]) -> Vec<u8> {
    let end = 13 + query[12..].iter().position(|byte| *byte == 0).unwrap();
    let (name, kind) = (&query[12..end], query[end + 1]);
    let host = |port: u16| labels(&format!("sbc{port}.carrier.test"));
    let is_host = targets.iter().any(|(_, port)| host(*port) == name);
    let srv = |(priority, port): &(u16, u16)| {
        [&priority.to_be_bytes()[..], &[0, 10], &port.to_be_bytes(), &host(*port)].concat()
    };
    let records: Vec<Vec<u8>> = match kind {
        SRV if name == labels(service) => targets.iter().map(srv).collect(),
        A if is_host => vec![vec![127, 0, 0, 1]],
        _ => Vec::new(),
    };
    let code = if records.is_empty() && !is_host { 3 } else { 0 };
    let count = u8::try_from(records.len()).unwrap();
    let mut out = vec![query[0], query[1], 0x85, 0x80 | code, 0, 1, 0, count, 0, 0, 0, 0];
    out.extend(&query[12..end + 4]);
    for data in records {
        out.extend([0xc0, 12, 0, kind, 0, 1, 0, 0, 0, 60, 0, u8::try_from(data.len()).unwrap()]);
        out.extend(data);
    }
    out
}
