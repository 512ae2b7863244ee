//! Reads one stream's port, and hands the RTP packets of its device to the source.

use std::io;
use std::net::IpAddr;

use tokio::io::AsyncReadExt;
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::sync::mpsc;
use tokio::time::Instant;
use weir_gb28181::framing::{PacketSieve, PacketVerdict, ssrc_of, take_frame};
use weir_gb28181::platform::{PlatformInput, SenderFilter, SenderVerdict, SessionId};
use weir_media_rules::camera::{RtpCodec, RtpTrack, SourceFormat};
use weir_video::camera::InvitedEvent;

use super::hub::HubOrder;
use super::ports::{MediaPort, MediaSocket};

const BUFFER_BYTES: usize = 64 << 10;
const CLOCK_RATE: u32 = 90_000;
/// How often the platform hears that packets come, and that a stranger's do.
const REPORT_INTERVAL_MS: u64 = 1_000;

pub(super) struct StreamIntake {
    session: SessionId,
    filter: SenderFilter,
    sieve: PacketSieve,
    codec: RtpCodec,
    is_ordered: bool,
    events: mpsc::Sender<InvitedEvent>,
    orders: mpsc::Sender<HubOrder>,
    began: Instant,
    /// When the next report of each kind is due.
    heard_ms: u64,
    stranger_ms: u64,
}

struct MediaConnection {
    stream: TcpStream,
    from: IpAddr,
    /// Less than one packet.
    unread: Vec<u8>,
}

/// Never returns without a connection.
async fn read_more(connection: Option<&mut MediaConnection>) -> io::Result<usize> {
    let Some(connection) = connection else { return std::future::pending().await };
    connection.unread.reserve(BUFFER_BYTES);
    connection.stream.read_buf(&mut connection.unread).await
}

impl StreamIntake {
    pub(super) fn new(
        session: SessionId,
        filter: SenderFilter,
        codec: RtpCodec,
        events: mpsc::Sender<InvitedEvent>,
        orders: mpsc::Sender<HubOrder>,
    ) -> Self {
        let (is_ordered, began, heard_ms, stranger_ms) = (false, Instant::now(), 0, 0);
        Self {
            session,
            filter,
            sieve: PacketSieve::default(),
            codec,
            is_ordered,
            events,
            orders,
            began,
            heard_ms,
            stranger_ms,
        }
    }

    /// Its waits are bounded by the platform, which closes a session that it hears nothing of.
    pub(super) async fn run(mut self, port: MediaPort) {
        let ended = match port.socket {
            MediaSocket::Udp(socket) => self.read_datagrams(socket).await,
            MediaSocket::Listening(listener) => self.read_connections(listener).await,
            MediaSocket::Connecting(_) => Err(io::ErrorKind::Unsupported.into()),
        };
        tracing::debug!(?ended, "a device's stream has ended");
        let _stopped = self.orders.send(HubOrder::Step(PlatformInput::Ended(self.session))).await;
    }

    async fn read_datagrams(&mut self, socket: UdpSocket) -> io::Result<()> {
        let mut buffer = vec![0; BUFFER_BYTES];
        loop {
            let (length, from) = socket.recv_from(&mut buffer).await?;
            self.take(from.ip(), buffer.get(..length).unwrap_or_default()).await;
        }
    }

    /// Some devices try the port with a first connection, and send over a second.
    async fn read_connections(&mut self, listener: TcpListener) -> io::Result<()> {
        self.is_ordered = true;
        let mut connection = None;
        loop {
            let is_playing = self.heard_ms > 0;
            let read = tokio::select! {
                accepted = listener.accept(), if !is_playing => {
                    let (stream, from) = accepted?;
                    let from = from.ip();
                    if self.filter.knows(from) {
                        connection = Some(MediaConnection { stream, from, unread: Vec::new() });
                    } else {
                        self.note_stranger(from);
                    }
                    continue;
                }
                read = read_more(connection.as_mut()) => read,
            };
            match (read, connection.as_mut()) {
                (Ok(1..), Some(connection)) => self.take_frames(connection).await,
                (read, _) if is_playing => return read.map(drop),
                _ => connection = None,
            }
        }
    }

    async fn take_frames(&mut self, connection: &mut MediaConnection) {
        let mut rest = connection.unread.as_slice();
        while let Some(packet) = take_frame(&mut rest) {
            self.take(connection.from, packet).await;
        }
        let taken = connection.unread.len() - rest.len();
        connection.unread.drain(..taken);
    }

    fn now_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(0)
    }

    fn report(&self, input: PlatformInput) {
        let _said_again = self.orders.try_send(HubOrder::Step(input));
    }

    fn note_stranger(&mut self, from: IpAddr) {
        let now_ms = self.now_ms();
        if now_ms >= self.stranger_ms {
            self.stranger_ms = now_ms + REPORT_INTERVAL_MS;
            self.report(PlatformInput::Stranger(self.session, from.to_canonical()));
        }
    }

    async fn take(&mut self, from: IpAddr, packet: &[u8]) {
        if !self.filter.knows(from) {
            if ssrc_of(packet).is_some() {
                self.note_stranger(from);
            }
            return;
        }
        match self.sieve.judge(self.now_ms(), packet) {
            PacketVerdict::Stream { ssrc, held } => {
                for packet in held.into_iter().chain([packet.to_vec()]) {
                    self.pass_on(from, ssrc, packet).await;
                }
            }
            PacketVerdict::Skipped => {}
            PacketVerdict::Garbled => self.report(PlatformInput::Garbled(self.session)),
        }
    }

    async fn pass_on(&mut self, from: IpAddr, ssrc: u32, packet: Vec<u8>) {
        let now_ms = self.now_ms();
        match self.filter.judge(now_ms, from, ssrc) {
            SenderVerdict::First => {
                let tracks = vec![RtpTrack { codec: self.codec, clock: CLOCK_RATE, config: None }];
                let format = SourceFormat::Rtp { tracks, is_ordered: self.is_ordered };
                let _closed = self.events.send(InvitedEvent::Begin(format)).await;
            }
            SenderVerdict::Next => {}
            SenderVerdict::OtherStream | SenderVerdict::Stranger => return,
        }
        if now_ms >= self.heard_ms {
            self.heard_ms = now_ms + REPORT_INTERVAL_MS;
            self.report(PlatformInput::Heard { session: self.session, ssrc });
        }
        let _closed = self.events.send(InvitedEvent::Packet(packet)).await;
    }
}
