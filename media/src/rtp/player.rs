//! Sends the clips of many calls: one task, one timer at absolute deadlines,
//! every 20 ms one packet a stream. After a long stall it never bursts: what is
//! too late is left out and counted. A stream ends at the moment its handle is
//! dropped.

use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::dtmf::DtmfMethod;
use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::text;

use super::dtmf::{DtmfDetector, kind_of};
use super::media_port::{MediaPort, PortKind};
use super::relay::source::PeerSource;
use super::rtcp;
use super::track::{Track, TrackSound};
use crate::codec::format::FRAME_MS;
use crate::packet;
use crate::packet::RandomStart;
use crate::recording::{Tap, TapSlot};

const FRAME_DURATION: Duration = Duration::from_millis(FRAME_MS as u64);
/// A stall up to so many frames is made up for at once: loudspeakers buffer some
/// 200 ms, and words that come late are better than words left out.
const BURST_FRAMES_MAX: u32 = 8;
/// Reports are looked for this often, in frames.
const LISTEN_FRAMES: u64 = 5;
/// A sender's report goes out every second, in frames.
const REPORT_FRAMES: u64 = 50;
/// Most datagrams taken from one socket at a time: twice what comes from a
/// device in between.
const DATAGRAMS_PER_READ_MAX: usize = 8;
const AUDIO_DATAGRAMS_PER_READ_MAX: usize = 16;
/// Streams that may wait to be taken up.
const STREAMS_WAITING_MAX: usize = 1_024;

/// Something to be played to one device.
#[derive(Debug)]
pub struct PlayerStream {
    /// Comes back in what is [`Heard`] of it.
    pub call: u64,
    pub ports: MediaPort,
    pub rtp_to: SocketAddr,
    pub rtcp_to: SocketAddr,
    /// Where its signalling goes to: a device behind a NAT speaks from there.
    pub nat_address: Option<IpAddr>,
    pub payload_type: u8,
    pub sound: TrackSound,
    pub times: u32,
    pub first: RandomStart,
    /// What the device may send back, by payload type; its keys are heard.
    /// `None`: whatever it sends is left to drop.
    pub dtmf_formats: Option<Vec<(u8, PayloadKind)>>,
}

/// What is learned of a stream while it plays. Each is said once, a key once for
/// every time that it is pressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlayerEvent {
    /// The first packet has left.
    Began { call: u64 },
    /// A report of the receiver proves that sound arrives.
    Receiving { call: u64 },
    /// A key was pressed on the device.
    Digit { call: u64, digit: char, method: DtmfMethod },
}

/// For metrics; shared by all players of a node.
#[derive(Debug, Default)]
pub struct PlayerCounters {
    sent: AtomicU64,
    late: AtomicU64,
    unsent: AtomicU64,
}

impl PlayerCounters {
    pub fn packets_sent(&self) -> u64 {
        self.sent.load(Ordering::Relaxed)
    }

    /// Frames left out because the node was held up.
    pub fn frames_late(&self) -> u64 {
        self.late.load(Ordering::Relaxed)
    }

    /// Packets that the host did not take.
    pub fn packets_unsent(&self) -> u64 {
        self.unsent.load(Ordering::Relaxed)
    }
}

/// More streams are waiting than a node may have calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!(
    "播放任务已满或已停止",
    "the player is full or has stopped; this call is ended"
))]
pub struct PlayerFull;

/// As long as it is held, the stream plays.
#[derive(Debug)]
pub struct PlayingStream {
    live: Arc<AtomicBool>,
}

impl Drop for PlayingStream {
    fn drop(&mut self) {
        self.live.store(false, Ordering::Release);
    }
}

/// A handle on the task; when the last is dropped, every stream ends.
#[derive(Debug, Clone)]
pub struct Player {
    streams: mpsc::Sender<PlayerChannel>,
}

impl Player {
    /// What is learned goes to `events`; where that is full it is dropped, and
    /// the evidence is missing rather than invented.
    pub fn start(
        events: mpsc::Sender<PlayerEvent>,
        counters: Arc<PlayerCounters>,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> Self {
        let (inbox, streams) = mpsc::channel(STREAMS_WAITING_MAX);
        let (channels, started) = (Vec::new(), Instant::now());
        let desk = PlayerTask { channels, events, counters, started, next: started, step: 0 };
        tasks.spawn(desk.run(streams, stop));
        Self { streams: inbox }
    }

    /// Begins at the next frame.
    ///
    /// # Errors
    /// When the task has stopped or cannot take more.
    pub fn play(&self, stream: PlayerStream) -> Result<PlayingStream, PlayerFull> {
        self.play_tapped(stream, [None, None])
    }

    /// `taps`: for what is sent, and for what the device sends back.
    pub(crate) fn play_tapped(
        &self,
        stream: PlayerStream,
        taps: [Option<Tap>; 2],
    ) -> Result<PlayingStream, PlayerFull> {
        let live = Arc::new(AtomicBool::new(true));
        let channel = PlayerChannel::new(stream, live.clone());
        let [sent, received] = taps;
        channel.sent_tap.set(sent);
        channel.received_tap.set(received);
        self.streams.try_send(channel).map_err(|_| PlayerFull)?;
        Ok(PlayingStream { live })
    }
}

/// Where a port of the device is. One behind a NAT does not know its own address, and its
/// packets show it; any other may send from a port at which it does not listen.
#[derive(Debug)]
struct PeerPort {
    advertised: SocketAddr,
    source: PeerSource,
}

impl PeerPort {
    fn new(advertised: SocketAddr, also_from: Option<IpAddr>) -> Self {
        let mut source = PeerSource::default();
        source.set_target(Some(advertised), also_from);
        Self { advertised, source }
    }

    fn to(&self) -> SocketAddr {
        self.source.to().unwrap_or(self.advertised)
    }

    /// Anybody can send to an open port; only the device is believed.
    fn accepts(&mut self, from: SocketAddr, now_ms: u64) -> bool {
        let believed = self.source.accepts(from, now_ms);
        if believed && from.ip() != self.advertised.ip() {
            self.source.latch(from, now_ms);
        }
        believed
    }
}

/// One stream with its sockets.
#[derive(Debug)]
struct PlayerChannel {
    call: u64,
    ports: MediaPort,
    rtp: PeerPort,
    rtcp: PeerPort,
    track: Track,
    live: Arc<AtomicBool>,
    began: Option<Instant>,
    bye_sent: bool,
    /// `None`: no sound of it is looked at.
    dtmf: Option<ChannelDtmf>,
    sent_kind: Option<PayloadKind>,
    sent_tap: TapSlot,
    received_tap: TapSlot,
}

/// What is heard on a channel.
#[derive(Debug)]
struct ChannelDtmf {
    formats: Vec<(u8, PayloadKind)>,
    detector: DtmfDetector,
}

impl PlayerChannel {
    fn new(stream: PlayerStream, live: Arc<AtomicBool>) -> Self {
        let PlayerStream { call, ports, rtp_to, rtcp_to, nat_address, dtmf_formats, .. } = stream;
        let track = Track::new(stream.sound, stream.payload_type, stream.times, stream.first);
        let sent_kind = dtmf_formats.as_ref().and_then(|all| kind_of(all, stream.payload_type));
        // What is not where it says has to be found, though it has no keys.
        let hidden = nat_address.is_some_and(|ip| ip != rtp_to.ip());
        let dtmf_formats = dtmf_formats.or_else(|| hidden.then(Vec::new)).map(|formats| {
            ports.expect_audio();
            ChannelDtmf { detector: DtmfDetector::new(&formats, true), formats }
        });
        let (rtp, rtcp) = (PeerPort::new(rtp_to, nat_address), PeerPort::new(rtcp_to, nat_address));
        Self {
            call,
            ports,
            rtp,
            rtcp,
            track,
            live,
            began: None,
            bye_sent: false,
            dtmf: dtmf_formats,
            sent_kind,
            sent_tap: TapSlot::default(),
            received_tap: TapSlot::default(),
        }
    }

    fn is_live(&self) -> bool {
        self.live.load(Ordering::Acquire)
    }

    /// Prompts the receiver's report, too.
    fn report(&self, now: Instant, buffer: &mut Vec<u8>) {
        let Some(began) = self.began else { return };
        let elapsed_ms = u64::try_from((now - began).as_millis()).unwrap_or(u64::MAX);
        let report = self.track.report(elapsed_ms);
        match self.bye_sent {
            true => rtcp::write_bye(&report, buffer),
            false => rtcp::write_sender_report(&report, buffer),
        }
        // A lost report is followed by the next.
        self.ports.send(PortKind::Rtcp, buffer, self.rtcp.to());
    }

    /// Whether a report proves, for the first time, that sound arrives.
    fn read_reports(&mut self, now_ms: u64) -> bool {
        let mut buffer = [0; 1_500];
        let mut proven = false;
        for _ in 0..DATAGRAMS_PER_READ_MAX {
            let (len, from) = match self.ports.receive(PortKind::Rtcp, &mut buffer) {
                Ok(received) => received,
                // A device that closed its port before; there may be more.
                Err(error) if error.kind() == ErrorKind::ConnectionRefused => continue,
                Err(_) => return proven,
            };
            if !self.rtcp.accepts(from, now_ms) {
                continue;
            }
            let blocks = rtcp::report_blocks(buffer.get(..len).unwrap_or_default());
            for block in blocks {
                proven |= self.track.proves_reception(&block);
            }
        }
        proven
    }
}

impl PlayerChannel {
    /// The keys in what the device has sent since the last time.
    fn read_keys(&mut self, now_ms: u64, mut on_key: impl FnMut(char, DtmfMethod)) {
        let Some(ChannelDtmf { formats, detector }) = &mut self.dtmf else { return };
        let mut buffer = [0; 1_500];
        for _ in 0..AUDIO_DATAGRAMS_PER_READ_MAX {
            let (len, from) = match self.ports.receive(PortKind::Rtp, &mut buffer) {
                Ok(received) => received,
                Err(error) if error.kind() == ErrorKind::ConnectionRefused => continue,
                Err(_) => return,
            };
            let Some(packet) = buffer.get(..len).and_then(packet::parse) else { continue };
            if !self.rtp.accepts(from, now_ms) {
                continue;
            }
            if let Some(kind) = kind_of(formats, packet.payload_type) {
                self.received_tap.copy(Some(kind), buffer.get(..len).unwrap_or_default());
                detector.handle_packet(&packet, kind, &mut on_key);
            }
        }
    }
}

/// The task.
struct PlayerTask {
    channels: Vec<PlayerChannel>,
    events: mpsc::Sender<PlayerEvent>,
    counters: Arc<PlayerCounters>,
    started: Instant,
    next: Instant,
    step: u64,
}

impl PlayerTask {
    async fn run(mut self, mut streams: mpsc::Receiver<PlayerChannel>, stop: CancellationToken) {
        loop {
            let playing = !self.channels.is_empty();
            tokio::select! {
                biased;
                () = stop.cancelled() => break,
                stream = streams.recv() => match stream {
                    Some(channel) => {
                        if !playing {
                            self.next = Instant::now();
                        }
                        self.channels.push(channel);
                    }
                    None => break,
                },
                () = sleep_until(self.next), if playing => self.tick(),
            }
        }
        let now = Instant::now();
        self.channels.iter_mut().for_each(|channel| send_bye(channel, now));
    }

    fn tick(&mut self) {
        let now = Instant::now();
        self.channels.retain_mut(|channel| {
            let live = channel.is_live();
            if !live {
                send_bye(channel, now);
            }
            live
        });
        let behind =
            now.saturating_duration_since(self.next).as_millis() / FRAME_DURATION.as_millis();
        let overdue = u32::try_from(behind).unwrap_or(u32::MAX - 1).saturating_add(1);
        // After a long stall the present is worth more than the past.
        let due = if overdue > BURST_FRAMES_MAX { 1 } else { overdue };
        self.skip(overdue - due);
        for left in (0..due).rev() {
            self.send(now, left);
        }
        self.next += FRAME_DURATION * overdue;
    }

    fn skip(&mut self, frames: u32) {
        let began = self.channels.iter_mut().filter(|channel| channel.began.is_some());
        let late: u64 = began.map(|channel| u64::from(channel.track.skip(frames))).sum();
        self.counters.late.fetch_add(late, Ordering::Relaxed);
    }

    /// One frame of every stream; `left` more follow in this turn.
    fn send(&mut self, now: Instant, left: u32) {
        let mut buffer = Vec::with_capacity(256);
        let (mut sent, mut unsent) = (0, 0);
        let now_ms = u64::try_from((now - self.started).as_millis()).unwrap_or(u64::MAX);
        for channel in &mut self.channels {
            // What begins in this turn has nothing to make up for.
            let first = channel.began.is_none();
            if !channel.is_live() || (first && left > 0) {
                continue;
            }
            let mut left_here = false;
            if channel.track.next(&mut buffer) {
                left_here = channel.ports.send(PortKind::Rtp, &buffer, channel.rtp.to());
                if left_here {
                    channel.sent_tap.copy(channel.sent_kind, &buffer);
                }
                sent += u64::from(left_here);
                unsent += u64::from(!left_here);
            }
            // Nothing is said to sound before something has left.
            if first && left_here {
                channel.began = Some(now);
                let _ = self.events.try_send(PlayerEvent::Began { call: channel.call });
            }
            // Spread over the second, so that reports do not come in a burst.
            let own = self.step.wrapping_add(channel.call);
            if first || own.is_multiple_of(REPORT_FRAMES) {
                channel.report(now, &mut buffer);
            }
            if !own.is_multiple_of(LISTEN_FRAMES) {
                continue;
            }
            let call = channel.call;
            if channel.read_reports(now_ms) {
                let _ = self.events.try_send(PlayerEvent::Receiving { call });
            }
            channel.read_keys(now_ms, |digit, method| {
                let _ = self.events.try_send(PlayerEvent::Digit { call, digit, method });
            });
        }
        self.step = self.step.wrapping_add(1);
        self.counters.sent.fetch_add(sent, Ordering::Relaxed);
        self.counters.unsent.fetch_add(unsent, Ordering::Relaxed);
    }
}

/// Tells the receiver that no more will come.
fn send_bye(channel: &mut PlayerChannel, now: Instant) {
    channel.bye_sent = true;
    channel.report(now, &mut Vec::with_capacity(64));
}
