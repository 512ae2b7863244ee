//! One browser's WebRTC session, whatever it carries: its bytes in, its bytes out,
//! when it is to be looked at again. What breaks in here ends this session and no
//! other.

use std::net::{SocketAddr, UdpSocket};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::{Duration, Instant};

use str0m::media::Mid;
use str0m::net::{Protocol, Receive};
use str0m::rtp::RtpPacket;
use str0m::stats::MediaEgressStats;
use str0m::{Event, Input, Output, Rtc, RtcError};

use super::segments;
use super::stats::{Traffic, add};

/// What one input may lead to: the longest frame and a second's worth of resends.
/// Beyond that somebody plays with us.
const OUTPUTS_MAX: usize = 8_000;
/// A session whose time-out is due at once is not asked again before this.
pub(crate) const POLL_INTERVAL_MIN: Duration = Duration::from_millis(1);
/// Addresses of one browser that are remembered; they try several, and a NAT may
/// give it a new one now and then.
pub(crate) const ADDRESSES_MAX: usize = 8;
/// Between two copies of an unanswered flight of the DTLS handshake.
const FLIGHT_RESEND_INTERVAL: Duration = Duration::from_millis(500);

/// The socket, and what is counted of it.
pub struct WebrtcSocket {
    pub socket: UdpSocket,
    pub six: bool,
    /// What browsers think they talk to.
    pub here: SocketAddr,
    pub traffic: Arc<Traffic>,
}

impl WebrtcSocket {
    fn mapped(&self, to: SocketAddr) -> SocketAddr {
        match to {
            SocketAddr::V4(four) if self.six => {
                SocketAddr::new(four.ip().to_ipv6_mapped().into(), four.port())
            }
            to => to,
        }
    }

    fn count_sent(&self, packets: usize, bytes: usize) {
        add(&self.traffic.packets, packets as u64);
        add(&self.traffic.bytes, bytes as u64);
    }

    fn send(&self, datagram: &[u8], to: SocketAddr) {
        match self.socket.send_to(datagram, self.mapped(to)) {
            Ok(bytes) => self.count_sent(1, bytes),
            // Also when its queue is full: late packets help nobody.
            Err(_) => add(&self.traffic.unsent, 1),
        }
    }

    /// Only the order within each stream is kept.
    pub(super) fn send_rtp(&self, packets: &[Vec<u8>], to: SocketAddr) {
        if let [packet] = packets {
            return self.send(packet, to);
        }
        for batch in segments::batches(&segments::arrange(packets)) {
            if batch.len() > 1
                && let Ok(bytes) = segments::send(&self.socket, batch, self.mapped(to))
            {
                self.count_sent(batch.len(), bytes);
            } else {
                batch.iter().for_each(|packet| self.send(packet, to));
            }
        }
    }
}

/// What became of an input.
#[derive(Debug, Default)]
pub struct SessionEvents {
    pub connected: bool,
    /// The lines on which the browser wants a key frame.
    pub(crate) key_requests: Vec<Mid>,
    /// The browser has left.
    pub left: bool,
    /// The session broke.
    pub failed: bool,
    /// What the browser sent, where anything of it was agreed on.
    pub rtp: Vec<RtpPacket>,
    /// What was measured of the way, where that is asked for.
    pub measured: PathQuality,
    /// The same for each line on which something was sent.
    pub(crate) sent: Vec<MediaEgressStats>,
    /// Where more than STUN was sent.
    towards: Option<SocketAddr>,
    /// The datagrams of DTLS that were sent.
    flight: Vec<Vec<u8>>,
    /// The RTP packets that leave together when the turn ends.
    outgoing: Vec<Vec<u8>>,
}

/// Round-trip time, loss and jitter towards a browser, as far as RTCP has reported them.
#[derive(Debug, Clone, Copy, Default)]
pub struct PathQuality {
    pub rtt: Option<Duration>,
    /// Parts of one, and steps of the RTP clock: of what comes from it.
    pub lost_from: Option<f32>,
    pub jitter_from: Option<u32>,
    /// The same of what it is sent.
    pub lost_to: Option<f32>,
    pub jitter_to: Option<u32>,
}

impl PathQuality {
    /// What is not new stays.
    pub fn update(&mut self, newer: &Self) {
        self.rtt = newer.rtt.or(self.rtt);
        self.lost_from = newer.lost_from.or(self.lost_from);
        self.jitter_from = newer.jitter_from.or(self.jitter_from);
        self.lost_to = newer.lost_to.or(self.lost_to);
        self.jitter_to = newer.jitter_to.or(self.jitter_to);
    }

    fn handle_event(&mut self, event: &Event) {
        let newer = match event {
            Event::PeerStats(all) => {
                Self { rtt: all.rtt, lost_from: all.ingress_loss_fraction, ..Self::default() }
            }
            Event::MediaIngressStats(from) => {
                Self { jitter_from: Some(from.jitter), ..Self::default() }
            }
            Event::MediaEgressStats(to) => Self {
                rtt: to.rtt,
                lost_to: to.loss,
                jitter_to: to.remote.as_ref().map(|remote| remote.jitter),
                ..Self::default()
            },
            _ => return,
        };
        self.update(&newer);
    }
}

/// One browser's WebRTC session, for video or voice.
pub struct WebrtcSession {
    pub ufrag: String,
    /// Whoever was heard longest ago comes first.
    pub(crate) addresses: Vec<SocketAddr>,
    /// The one that was agreed on.
    towards: Option<SocketAddr>,
    /// When it is to be looked at again.
    pub due: Instant,
    rtc: Rtc,
    connected: bool,
    joined: Instant,
    last_received: Instant,
    /// Our last flight of the handshake, and when it is sent again.
    flight: Option<(Vec<Vec<u8>>, Instant)>,
}

/// By its first byte (RFC 7983 §7).
pub fn is_stun(datagram: &[u8]) -> bool {
    matches!(datagram.first(), Some(0..=3))
}

/// Its outputs, until it waits for something.
fn settle(
    rtc: &mut Rtc,
    now: Instant,
    wire: &WebrtcSocket,
    events: &mut SessionEvents,
) -> Result<Instant, RtcError> {
    let mut again = true;
    for _ in 0..OUTPUTS_MAX {
        match rtc.poll_output()? {
            Output::Transmit(datagram) => {
                if !is_stun(&datagram.contents) {
                    events.towards = Some(datagram.destination);
                }
                if matches!(datagram.contents.first(), Some(20..=63)) {
                    events.flight.push(datagram.contents.to_vec());
                }
                if segments::is_rtp(&datagram.contents) {
                    events.outgoing.push(datagram.contents.into());
                } else {
                    wire.send(&datagram.contents, datagram.destination);
                }
                // The library sends on the next line only after it was told the time again.
                again = true;
            }
            Output::Event(Event::Connected) => events.connected = true,
            Output::Event(Event::KeyframeRequest(on)) => events.key_requests.push(on.mid),
            Output::Event(Event::Closed) => events.left = true,
            Output::Event(Event::RtpPacket(packet)) => events.rtp.push(packet),
            // States are read off its silence.
            Output::Event(event) => {
                events.measured.handle_event(&event);
                if let Event::MediaEgressStats(sent) = event {
                    events.sent.push(sent);
                }
            }
            Output::Timeout(due) if due <= now && again => {
                again = false;
                rtc.handle_input(Input::Timeout(now))?;
            }
            Output::Timeout(due) => return Ok(due.max(now + POLL_INTERVAL_MIN)),
        }
    }
    events.failed = true;
    Ok(now + POLL_INTERVAL_MIN)
}

impl WebrtcSession {
    pub fn new(rtc: Rtc, ufrag: String, now: Instant) -> Self {
        Self {
            ufrag,
            addresses: Vec::new(),
            towards: None,
            due: now,
            rtc,
            connected: false,
            joined: now,
            last_received: now,
            flight: None,
        }
    }

    pub fn connected(&self) -> bool {
        self.connected
    }

    /// Whether it did not connect in time, or says nothing any more.
    pub fn expired(&self, now: Instant, connect: Duration, silence: Duration) -> bool {
        let since = |then: Instant| now.saturating_duration_since(then);
        if self.connected {
            since(self.last_received) > silence
        } else {
            since(self.joined) > connect
        }
    }

    /// Does something to the session and all that follows from it.
    pub fn run(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        act: impl FnOnce(&mut Rtc) -> Result<(), RtcError>,
    ) -> SessionEvents {
        let mut events = SessionEvents::default();
        let rtc = &mut self.rtc;
        // Its library meets a stranger's bytes on a thread that serves everybody.
        let due = catch_unwind(AssertUnwindSafe(|| {
            if act(rtc).is_err() {
                // One bad datagram need not be the browser's own.
                add(&wire.traffic.broken, 1);
            }
            settle(rtc, now, wire, &mut events)
        }));
        match due {
            Ok(Ok(due)) => self.due = due,
            Ok(Err(_)) | Err(_) => events.failed = true,
        }
        events.left |= !self.rtc.is_alive();
        self.connected |= events.connected;
        self.towards = events.towards.or(self.towards);
        if let Some(to) = events.towards {
            wire.send_rtp(&std::mem::take(&mut events.outgoing), to);
        }
        self.resend_flight(now, wire, std::mem::take(&mut events.flight));
        events
    }

    /// The library's OpenSSL backend has no timer for this (RFC 6347 §4.2.4), and FFmpeg always
    /// drops the first ClientHello. `sent` takes the place of the flight before.
    fn resend_flight(&mut self, now: Instant, wire: &WebrtcSocket, sent: Vec<Vec<u8>>) {
        if self.connected {
            self.flight = None;
        } else if !sent.is_empty() {
            self.flight = Some((sent, now + FLIGHT_RESEND_INTERVAL));
        }
        let (Some((flight, due)), Some(to)) = (&mut self.flight, self.towards) else { return };
        if *due <= now {
            flight.iter().for_each(|datagram| wire.send(datagram, to));
            *due = now + FLIGHT_RESEND_INTERVAL;
        }
        self.due = self.due.min(*due);
    }

    pub fn tick(&mut self, now: Instant, wire: &WebrtcSocket) -> SessionEvents {
        self.run(now, wire, |rtc| rtc.handle_input(Input::Timeout(now)))
    }

    /// And whether it was this browser's: time goes on either way.
    pub fn receive(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        from: SocketAddr,
        datagram: &[u8],
    ) -> (bool, SessionEvents) {
        let here = wire.here;
        let mut accepted = false;
        let events = self.run(now, wire, |rtc| {
            let receive = Receive::new(Protocol::Udp, from, here, datagram)?;
            let input = Input::Receive(now, receive);
            accepted = rtc.accepts(&input);
            if accepted { rtc.handle_input(input) } else { Ok(()) }
        });
        if accepted {
            self.last_received = now;
        }
        (accepted, events)
    }

    /// A datagram of its own came from there. Returns the address that is forgotten
    /// for it: that from which nothing came for longest, but never the one that was
    /// agreed on.
    pub(crate) fn met(&mut self, from: SocketAddr) -> Option<SocketAddr> {
        if self.addresses.last() == Some(&from) {
            return None;
        }
        let index = |is: &dyn Fn(&SocketAddr) -> bool| self.addresses.iter().position(is);
        let forgotten = match index(&|one| *one == from) {
            Some(at) => {
                self.addresses.remove(at);
                None
            }
            None if self.addresses.len() < ADDRESSES_MAX => None,
            None => {
                let oldest = index(&|one| Some(*one) != self.towards);
                oldest.map(|at| self.addresses.remove(at))
            }
        };
        self.addresses.push(from);
        forgotten
    }

    /// Says goodbye, so that its browser need not find out.
    pub fn close(&mut self, now: Instant, wire: &WebrtcSocket) {
        self.run(now, wire, Rtc::close);
    }
}
