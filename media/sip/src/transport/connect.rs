//! Connections that the node opens, to telephones over TCP that lost theirs, or whose node did.
//! Refuses to wait for them: what is to be said waits in the connection's own queue.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use tokio::net::{TcpSocket, TcpStream};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::sip::registrar::{Source, Transport};

use super::hop::Flow;
use super::input::HubInput;
use super::listen::{ListenerContext, TcpConnection, keep_alive};
use super::throttle::SharedThrottle;

/// How long a telephone may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// Connections that we opened are numbered from here on.
const FIRST_OUTBOUND_FLOW: u64 = 1 << 63;

/// Opens outgoing TCP connections without blocking the hub.
#[derive(Debug)]
pub(crate) struct TcpConnector {
    context: ListenerContext,
    throttle: SharedThrottle,
    tasks: TaskTracker,
    last: u64,
}

impl TcpConnector {
    pub(crate) fn new(context: ListenerContext, tasks: TaskTracker) -> Self {
        let throttle = SharedThrottle::new(context.throttle());
        Self { context, throttle, tasks, last: FIRST_OUTBOUND_FLOW }
    }

    /// A connection from `from` to a telephone at `to`. The hub hears that it is open when it
    /// stands, and that it is closed even if it never does.
    pub(crate) fn connect(&mut self, from: SocketAddr, to: SocketAddr) -> (u64, Flow) {
        self.last += 1;
        let (flow, authenticated) = (self.last, Arc::new(AtomicBool::new(true)));
        let (sender, writes) = mpsc::channel(self.context.rules.writes_max);
        let handle = Flow { to: sender, local: from, authenticated: authenticated.clone() };
        let (context, throttle, opened) =
            (self.context.clone(), self.throttle.clone(), handle.clone());
        self.tasks.spawn(async move {
            let stream = tokio::select! {
                () = context.stop.cancelled() => return,
                stream = timeout(CONNECT_TIMEOUT, connect(from, to)) => stream,
            };
            let Ok(Ok(stream)) = stream else {
                tracing::debug!(%to, "a telephone takes no connection");
                let _hub_is_gone = context.forward(HubInput::Closed { flow }).await;
                return;
            };
            keep_alive(&stream);
            if context.forward(HubInput::Opened { flow, handle: opened }).await.is_none() {
                return;
            }
            let source = Source { address: to, transport: Transport::Tcp, flow: Some(flow) };
            let line = TcpConnection::new(context, stream, source, throttle, writes, authenticated);
            line.run(CancellationToken::new()).await;
        });
        (flow, handle)
    }
}

/// From the address that the telephone knows: many take nothing from another.
async fn connect(from: SocketAddr, to: SocketAddr) -> std::io::Result<TcpStream> {
    let socket = if to.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    if !from.ip().is_unspecified() && from.is_ipv4() == to.is_ipv4() {
        socket.bind(SocketAddr::new(from.ip(), 0))?;
    }
    socket.connect(to).await
}
