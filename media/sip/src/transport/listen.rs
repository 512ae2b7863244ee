//! The way in: datagrams and connections, counted, bounded and cut into
//! messages before anyone else sees them. Refuses sources that send too much,
//! connections that say nothing, and bytes that are no SIP.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::sync::{Semaphore, mpsc};
use tokio::time::{Instant, sleep, timeout, timeout_at};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::sip::registrar::{Source, Transport};

use super::frame::{Framed, Framer};
use super::hop::Flow;
use super::input::{HubInput, HubMessage};
use super::throttle::{SharedThrottle, Throttle, ThrottleKey};
use crate::clock::SteadyClock;
use crate::config::SipLimits;
use crate::counters::SipMetrics;
use crate::message::{BodyRule, Message};

/// Most sources whose rate is watched one by one.
const SOURCES_MAX: usize = 8_192;
/// How long a message may take to come in whole, or a new connection to speak.
const MESSAGE_TIMEOUT: Duration = Duration::from_secs(15);
/// How long the rest of a body may take that is longer than its head says.
const BODY_REST_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a connection may refuse to take what we write.
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);
/// Connections that make room for others and have not left yet.
const LEAVING_MAX: usize = 32;

/// What differs between the kinds of device that a port serves.
#[derive(Debug, Clone, Copy)]
pub(crate) struct WireRules {
    /// Over TCP it applies once a password was shown.
    pub(crate) body: BodyRule,
    /// Messages waiting to be written to one connection.
    pub(crate) writes_max: usize,
}

impl WireRules {
    pub(crate) const TELEPHONES: Self = Self { body: BodyRule::Declared, writes_max: 64 };
}

/// What every listener needs.
#[derive(Debug, Clone)]
pub(crate) struct ListenerContext {
    pub(crate) hub: mpsc::Sender<HubMessage>,
    /// In the hub's queue, for what comes over connections.
    pub(crate) permits: Arc<Semaphore>,
    pub(crate) metrics: Arc<SipMetrics>,
    pub(crate) limits: SipLimits,
    pub(crate) rules: WireRules,
    pub(crate) clock: SteadyClock,
    pub(crate) stop: CancellationToken,
}

impl ListenerContext {
    pub(crate) fn throttle(&self) -> Throttle {
        let per_s_milli = u64::from(self.limits.messages_per_s) * 1000;
        Throttle::new(self.limits.messages_burst, per_s_milli, SOURCES_MAX)
    }

    /// Hands on what came over a connection, when there is a place for it.
    /// `None`: the hub is gone.
    pub(crate) async fn forward(&self, input: HubInput) -> Option<()> {
        let permit = self.permits.clone().acquire_owned().await.ok();
        self.hub.send(HubMessage { input, permit }).await.ok()
    }
}

/// Reads datagrams until stopped.
pub(crate) async fn datagrams(context: ListenerContext, socket: Arc<UdpSocket>) {
    let mut throttle = context.throttle();
    let mut buffer = vec![0; 65_536];
    loop {
        let got = tokio::select! {
            () = context.stop.cancelled() => return,
            got = socket.recv_from(&mut buffer) => got,
        };
        match got {
            Ok((length, source)) => {
                let bytes = buffer.get(..length).unwrap_or_default();
                datagram(&context, &mut throttle, bytes, source);
            }
            Err(error) => {
                tracing::warn!(
                    %error,
                    "SIP 端口读取失败，请检查主机 / reading the SIP socket failed; check the host"
                );
                sleep(Duration::from_millis(50)).await;
            }
        }
    }
}

fn datagram(context: &ListenerContext, throttle: &mut Throttle, bytes: &[u8], source: SocketAddr) {
    let metrics = &context.metrics;
    metrics.received_udp.increment();
    if !throttle.take(context.clock.now_ms(), &ThrottleKey::source(source.ip())) {
        return metrics.dropped_rate.increment();
    }
    if bytes.iter().all(|b| matches!(b, b'\r' | b'\n' | 0)) {
        return metrics.keepalives.increment();
    }
    let Some(message) = Message::read_by(bytes, context.rules.body) else {
        return metrics.dropped_unreadable.increment();
    };
    let source = Source { address: source, transport: Transport::Udp, flow: None };
    let input = HubInput::Message { message, source, last: false };
    if context.hub.try_send(HubMessage { input, permit: None }).is_err() {
        metrics.dropped_queue.increment();
    }
}

/// A connection as its listener sees it.
struct OpenConnection {
    from: ThrottleKey,
    /// It is over.
    ended: CancellationToken,
    /// It is to make room.
    leave: CancellationToken,
    /// Somebody has registered on it.
    authenticated: Arc<AtomicBool>,
}

/// All places taken: whoever holds most of them without having registered gives up the
/// oldest, unless the newcomer itself is the one. A proven connection is never touched.
fn make_room(connections: &BTreeMap<u64, OpenConnection>, newcomer: &ThrottleKey) -> bool {
    let mut unproven: BTreeMap<&ThrottleKey, (usize, u64)> = BTreeMap::new();
    for (flow, one) in connections.iter() {
        if !one.authenticated.load(Ordering::Relaxed) && !one.leave.is_cancelled() {
            unproven.entry(&one.from).or_insert((0, *flow)).0 += 1;
        }
    }
    let own = unproven.get(newcomer).map_or(0, |(count, _)| *count);
    let most = unproven.into_values().max_by_key(|(count, _)| *count);
    let Some((_, oldest)) = most.filter(|(count, _)| *count > own) else { return false };
    // It still takes its place until it has left: no more leave at a time than these.
    let leaving = connections.values().filter(|one| one.leave.is_cancelled()).count();
    let Some(one) = connections.get(&oldest).filter(|_| leaving < LEAVING_MAX) else {
        return false;
    };
    one.leave.cancel();
    true
}

/// Takes connections until stopped.
pub(crate) async fn connections(
    context: ListenerContext,
    listener: TcpListener,
    tasks: TaskTracker,
) {
    let mut connections: BTreeMap<u64, OpenConnection> = BTreeMap::new();
    let throttle = SharedThrottle::new(context.throttle());
    let mut last = 0;
    loop {
        let got = tokio::select! {
            () = context.stop.cancelled() => return,
            got = listener.accept() => got,
        };
        let (stream, peer) = match got {
            Ok(got) => got,
            Err(error) => {
                tracing::warn!(
                    %error,
                    "无法接受 SIP 连接，请检查主机的内存和可打开文件数 / a SIP connection cannot be \
                     taken; check the host's memory and its limit of open files"
                );
                sleep(Duration::from_millis(50)).await;
                continue;
            }
        };
        connections.retain(|_, one| !one.ended.is_cancelled());
        let from = ThrottleKey::source(peer.ip());
        let stays = |one: &&OpenConnection| !one.leave.is_cancelled();
        let same = connections.values().filter(|one| one.from == from).count();
        let limits = &context.limits;
        let full = connections.values().filter(stays).count() >= limits.connections;
        if same >= limits.connections_per_source || (full && !make_room(&connections, &from)) {
            context.metrics.tcp_refused.increment();
            continue;
        }
        context.metrics.tcp_accepted.increment();
        last += 1;
        let (ended, leave) = (CancellationToken::new(), CancellationToken::new());
        let authenticated = Arc::new(AtomicBool::new(false));
        let ticket = ConnectionControl {
            ended: ended.clone(),
            leave: leave.clone(),
            authenticated: authenticated.clone(),
        };
        connections.insert(last, OpenConnection { from, ended, leave, authenticated });
        let source = Source { address: peer, transport: Transport::Tcp, flow: Some(last) };
        tasks.spawn(connection(context.clone(), stream, source, throttle.clone(), ticket));
    }
}

/// What a connection shares with its listener.
struct ConnectionControl {
    ended: CancellationToken,
    leave: CancellationToken,
    authenticated: Arc<AtomicBool>,
}

async fn connection(
    context: ListenerContext,
    stream: TcpStream,
    source: Source,
    throttle: SharedThrottle,
    ticket: ConnectionControl,
) {
    let ConnectionControl { ended, leave, authenticated } = ticket;
    let _told_at_the_end = ended.drop_guard();
    let Some(flow) = source.flow else { return };
    let Ok(local) = stream.local_addr() else { return };
    keep_alive(&stream);
    let (to, writes) = mpsc::channel(context.rules.writes_max);
    let handle = Flow { to, local, authenticated: authenticated.clone() };
    tokio::select! {
        sent = context.forward(HubInput::Opened { flow, handle }) => if sent.is_none() { return },
        () = leave.cancelled() => return,
    }
    TcpConnection::new(context, stream, source, throttle, writes, authenticated).run(leave).await;
}

/// Dead peers are noticed within about two minutes.
pub(crate) fn keep_alive(stream: &TcpStream) {
    let alive = socket2::TcpKeepalive::new().with_time(Duration::from_secs(60));
    let alive = alive.with_interval(Duration::from_secs(15)).with_retries(4);
    if let Err(error) = socket2::SockRef::from(stream).set_tcp_keepalive(&alive) {
        tracing::debug!(%error, "no keep-alive on a SIP connection");
    }
    let _latency_only = stream.set_nodelay(true);
}

/// A connection being served.
pub(crate) struct TcpConnection {
    context: ListenerContext,
    stream: TcpStream,
    source: Source,
    framer: Framer,
    throttle: SharedThrottle,
    writes: mpsc::Receiver<Vec<u8>>,
    /// Whether a REGISTER that came on it was accepted; the hub says so.
    authenticated: Arc<AtomicBool>,
    /// Whether anything whole came yet.
    has_received: bool,
}

impl TcpConnection {
    pub(crate) fn new(
        context: ListenerContext,
        stream: TcpStream,
        source: Source,
        throttle: SharedThrottle,
        writes: mpsc::Receiver<Vec<u8>>,
        authenticated: Arc<AtomicBool>,
    ) -> Self {
        let framer = Framer::default();
        Self {
            context,
            stream,
            source,
            framer,
            throttle,
            writes,
            authenticated,
            has_received: false,
        }
    }

    /// Serves it until it ends, is to leave, or the node stops.
    pub(crate) async fn run(mut self, leave: CancellationToken) {
        let Some(flow) = self.source.flow else { return };
        tokio::select! {
            () = self.context.stop.clone().cancelled_owned() => self.finish().await,
            () = leave.cancelled() => {}
            () = self.serve() => {}
        }
        let _hub_is_gone = self.context.forward(HubInput::Closed { flow }).await;
    }

    async fn serve(&mut self) {
        let mut buffer = vec![0; 8_192];
        // When the wait began for what comes next.
        let (mut since, mut last_read) = (Instant::now(), Instant::now());
        loop {
            // Asked anew after each write: it may be the 200 to a REGISTER.
            let is_in_doubt = self.framer.is_in_doubt();
            let by = since + self.timeout();
            let by = if is_in_doubt { by.min(last_read + BODY_REST_TIMEOUT) } else { by };
            let read = tokio::select! {
                // One read may hold many requests, so their responses go first.
                biased;
                write = self.writes.recv() => {
                    let Some(bytes) = write else { return };
                    if self.write(&bytes).await {
                        continue;
                    }
                    return;
                }
                read = timeout_at(by, self.stream.read(&mut buffer)) => read,
            };
            let length = match read {
                Ok(Ok(0) | Err(_)) => return,
                Ok(Ok(length)) => length,
                Err(_) if is_in_doubt => {
                    self.framer.believe_length();
                    0
                }
                Err(_) => return self.context.metrics.tcp_broken.increment(),
            };
            last_read = Instant::now();
            if self.authenticated.load(Ordering::Relaxed) {
                self.framer.body = self.context.rules.body;
            }
            let midway = self.framer.has_partial_message();
            self.framer.push(buffer.get(..length).unwrap_or_default());
            let Some(cut) = self.read_messages().await else { return self.finish().await };
            self.has_received |= cut;
            if cut || !midway || !self.framer.has_partial_message() {
                since = Instant::now();
            }
        }
    }

    /// How long to wait for the rest of a message, or for the next one. Whoever
    /// has shown no password keeps no place for long.
    fn timeout(&self) -> Duration {
        let limits = &self.context.limits;
        if self.framer.has_partial_message() || !self.has_received {
            return MESSAGE_TIMEOUT;
        }
        Duration::from_secs(match self.authenticated.load(Ordering::Relaxed) {
            true => u64::from(limits.max_expires_s) + 60,
            false => u64::from(limits.unauthenticated_idle_s),
        })
    }

    /// Hands on what is whole. `None`: this connection is over; else whether
    /// there was anything.
    async fn read_messages(&mut self) -> Option<bool> {
        let mut any = false;
        loop {
            let (bytes, last) = match self.framer.next() {
                Framed::Wait => return Some(any),
                Framed::KeepAlive => {
                    self.context.metrics.keepalives.increment();
                    self.write(b"\r\n").await.then_some(())?;
                    any = true;
                    continue;
                }
                Framed::Message(bytes) => (bytes, false),
                Framed::Broken(bytes) => (bytes, true),
            };
            any = true;
            self.wait_for_throttle().await?;
            self.context.metrics.received_tcp.increment();
            let message = Message::read_by(&bytes, self.context.rules.body);
            let last = last || message.is_none();
            if last {
                self.context.metrics.tcp_broken.increment();
            }
            let Some(message) = message else {
                self.context.metrics.dropped_unreadable.increment();
                return None;
            };
            let input = HubInput::Message { message, source: self.source, last };
            self.context.forward(input).await?;
            if last {
                return None;
            }
        }
    }

    /// Waits until its source may send one more. Writes go on meanwhile: others
    /// of that source may be the ones that send too much.
    async fn wait_for_throttle(&mut self) -> Option<()> {
        let key = ThrottleKey::source(self.source.address.ip());
        while !self.throttle.take(self.context.clock.now_ms(), &key) {
            tokio::select! {
                write = self.writes.recv() => {
                    let bytes = write?;
                    self.write(&bytes).await.then_some(())?;
                }
                () = sleep(Duration::from_millis(20)) => {}
            }
        }
        Some(())
    }

    async fn write(&mut self, bytes: &[u8]) -> bool {
        matches!(timeout(WRITE_TIMEOUT, self.stream.write_all(bytes)).await, Ok(Ok(())))
    }

    /// Writes what is still waiting, while the hub lets go of this connection.
    async fn finish(&mut self) {
        if let Some(flow) = self.source.flow {
            let _hub_is_gone = self.context.forward(HubInput::Closed { flow }).await;
        }
        let rest = async {
            while let Some(bytes) = self.writes.recv().await {
                if !self.write(&bytes).await {
                    return;
                }
            }
        };
        let _enough = timeout(Duration::from_secs(1), rest).await;
        let _closed_anyway = self.stream.shutdown().await;
    }
}
