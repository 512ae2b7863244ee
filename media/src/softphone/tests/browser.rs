//! A console's browser: its own session on a socket and a thread of its own, a
//! tone into its microphone and an ear at its loudspeaker.

use std::f64::consts::TAU;
use std::net::UdpSocket;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;

use str0m::change::{SdpAnswer, SdpPendingOffer};
use str0m::media::{Direction, MediaKind, Mid, Pt};
use str0m::net::{Protocol, Receive};
use str0m::rtp::{RtpWrite, SeqNo};
use str0m::{Candidate, Event, Input, Output, Rtc};
use weir_video::webrtc::session::is_stun;

use super::*;
use crate::codec::libopus::{FRAME_SAMPLES, OpusPacket, RATE_HZ};
use crate::codec::{Frames, OpusDecoder, OpusEncoder};

const FRAME: Duration = Duration::from_millis(20);
pub(crate) const LOUD: f64 = 6_000.0;

/// What a test has seen of it.
#[derive(Debug, Default)]
pub(crate) struct Seen {
    pub(crate) connected: bool,
    pub(crate) closed: bool,
    /// What it says comes from elsewhere.
    pub(crate) moved: bool,
    /// Every payload that it said, and heard.
    pub(crate) said: Vec<Vec<u8>>,
    pub(crate) heard: Vec<Vec<u8>>,
    pub(crate) numbers: Vec<u64>,
    pub(crate) ear: Ear,
}

#[derive(Debug, Default)]
struct Wishes {
    stop: AtomicBool,
    /// Nothing at all is sent any more, not even STUN.
    dead: AtomicBool,
    /// It tries many more addresses, and speaks from the last.
    roams: AtomicBool,
}

pub(crate) struct Browser {
    seen: Arc<Mutex<Seen>>,
    wishes: Arc<Wishes>,
    thread: Option<JoinHandle<()>>,
}

/// Before it was answered.
pub(crate) struct Offering {
    rtc: Rtc,
    socket: UdpSocket,
    pending: SdpPendingOffer,
    mid: Mid,
    pub(crate) offer: String,
}

struct Running {
    rtc: Rtc,
    socket: UdpSocket,
    mid: Mid,
    hz: f64,
    seen: Arc<Mutex<Seen>>,
    wishes: Arc<Wishes>,
    encoder: OpusEncoder,
    decoder: OpusDecoder,
    due: Instant,
    frames: u64,
    /// What is sent here is not read.
    others: Vec<UdpSocket>,
}

/// More than anybody has.
const OTHERS: usize = 20;

impl Offering {
    pub(crate) fn new() -> Self {
        Self::with(Direction::SendRecv)
    }

    pub(crate) fn with(direction: Direction) -> Self {
        let socket = UdpSocket::bind((HERE, 0)).unwrap();
        socket.set_read_timeout(Some(Duration::from_millis(2))).unwrap();
        let mut rtc = Rtc::builder().set_rtp_mode(true).build(Instant::now());
        rtc.add_local_candidate(Candidate::host(socket.local_addr().unwrap(), "udp").unwrap());
        let mut api = rtc.sdp_api();
        let mid = api.add_media(MediaKind::Audio, direction, None, None, None);
        let (offer, pending) = api.apply().unwrap();
        Self { rtc, socket, pending, mid, offer: offer.to_sdp_string() }
    }

    /// Says a tone from now on, as a microphone always does.
    pub(crate) fn accept(mut self, answer: &str, hz: f64) -> Browser {
        let sdp = SdpAnswer::from_sdp_string(answer).unwrap();
        self.rtc.sdp_api().accept_answer(self.pending, sdp).unwrap();
        let (seen, wishes) = (Arc::<Mutex<Seen>>::default(), Arc::<Wishes>::default());
        let running = Running {
            rtc: self.rtc,
            socket: self.socket,
            mid: self.mid,
            hz,
            seen: seen.clone(),
            wishes: wishes.clone(),
            encoder: OpusEncoder::new(Frames::Ms20, 32_000, false).unwrap(),
            decoder: OpusDecoder::new().unwrap(),
            due: Instant::now(),
            frames: 0,
            others: Vec::new(),
        };
        let thread = std::thread::spawn(move || running.run());
        Browser { seen, wishes, thread: Some(thread) }
    }
}

impl Browser {
    pub(crate) fn seen<T>(&self, look: impl FnOnce(&mut Seen) -> T) -> T {
        look(&mut self.seen.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(crate) fn hears(&self, hz: f64) -> bool {
        self.seen(|seen| seen.ear.level(hz) > LOUD / 3.0)
    }

    /// What it heard until now counts for nothing.
    pub(crate) fn forget(&self) {
        self.seen(|seen| {
            seen.ear = Ear::default();
            (seen.said.clear(), seen.heard.clear(), seen.numbers.clear())
        });
    }

    /// The cable is pulled.
    pub(crate) fn die(&self) {
        self.wishes.dead.store(true, Ordering::Release);
    }

    /// It has got many addresses, as behind a NAT that gives new ones all the time.
    pub(crate) fn roam(&self) {
        self.wishes.roams.store(true, Ordering::Release);
    }

    pub(crate) fn close(&mut self) {
        self.wishes.stop.store(true, Ordering::Release);
        if let Some(thread) = self.thread.take() {
            thread.join().unwrap();
        }
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        self.wishes.stop.store(true, Ordering::Release);
    }
}

impl Running {
    fn run(mut self) {
        let began = Instant::now();
        while !self.wishes.stop.load(Ordering::Acquire) {
            self.receive();
            if self.others.is_empty() && self.wishes.roams.load(Ordering::Acquire) {
                self.others = (0..OTHERS).map(|_| UdpSocket::bind((HERE, 0)).unwrap()).collect();
                self.seen.lock().unwrap_or_else(PoisonError::into_inner).moved = true;
            }
            if self.wishes.dead.load(Ordering::Acquire) {
                continue;
            }
            if self.due <= Instant::now() {
                self.rtc.handle_input(Input::Timeout(Instant::now())).unwrap();
                self.drain();
            }
            while began.elapsed() > FRAME * u32::try_from(self.frames).unwrap() {
                self.say();
            }
        }
        let _ = self.rtc.close();
        if !self.wishes.dead.load(Ordering::Acquire) {
            self.drain();
        }
    }

    fn receive(&mut self) {
        let mut datagram = [0; 2_000];
        let Ok((length, source)) = self.socket.recv_from(&mut datagram) else { return };
        if self.wishes.dead.load(Ordering::Acquire) {
            return;
        }
        let destination = self.socket.local_addr().unwrap();
        let Ok(contents) = datagram[..length].try_into() else { return };
        let receive = Receive { proto: Protocol::Udp, source, destination, contents };
        let input = Input::Receive(Instant::now(), receive);
        if self.rtc.accepts(&input) {
            self.rtc.handle_input(input).unwrap();
            self.drain();
        }
    }

    fn drain(&mut self) {
        loop {
            let Ok(output) = self.rtc.poll_output() else { return };
            let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
            match output {
                Output::Timeout(due) => return self.due = due,
                Output::Transmit(datagram) => {
                    let stun = is_stun(&datagram.contents);
                    let last = self.others.last().unwrap_or(&self.socket);
                    let all = self.others.iter().filter(|_| stun);
                    for socket in all.chain([if stun { &self.socket } else { last }]) {
                        let _ = socket.send_to(&datagram.contents, datagram.destination);
                    }
                }
                Output::Event(Event::Connected) => seen.connected = true,
                Output::Event(Event::Closed) => seen.closed = true,
                Output::Event(Event::RtpPacket(packet)) => {
                    let sound = self.decoder.decode(&packet.payload).unwrap();
                    seen.ear.hear(&sound, f64::from(RATE_HZ));
                    seen.heard.push(packet.payload.to_vec());
                    seen.numbers.push(*packet.seq_no);
                }
                Output::Event(_) => {}
            }
        }
    }

    fn say(&mut self) {
        let from = self.frames * FRAME_SAMPLES as u64;
        self.frames += 1;
        let sample = |n: u64| {
            let at = (from + n) as f64 / f64::from(RATE_HZ);
            (LOUD * (TAU * self.hz * at).sin()) as i16
        };
        let sound: Vec<i16> = (0..FRAME_SAMPLES as u64).map(sample).collect();
        let Ok(OpusPacket::Sound(payload)) = self.encoder.encode(&sound) else { return };
        let seen = self.seen.clone();
        if !seen.lock().unwrap_or_else(PoisonError::into_inner).connected {
            return;
        }
        // Each begins elsewhere, as real ones do (RFC 3550 §5.1).
        let first = self.hz as u64 * 3_456_789;
        let timestamp = u32::try_from((first + self.frames * 960) & 0xffff_ffff).unwrap();
        let (now, pt) = (Instant::now(), Pt::new_with_value(111));
        let packet = RtpWrite::new(pt, SeqNo::from(self.frames), timestamp, now, payload.clone());
        if let Some(stream) = self.rtc.direct_api().stream_tx_by_mid(self.mid, None) {
            stream.write_rtp(packet);
            seen.lock().unwrap_or_else(PoisonError::into_inner).said.push(payload);
        }
        self.rtc.handle_input(Input::Timeout(now)).unwrap();
        self.drain();
    }
}
