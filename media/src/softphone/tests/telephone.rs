//! The other telephone, as the relay's port looks to a console's call: plain RTP,
//! SDP of its own making.

use std::f64::consts::TAU;
use std::net::UdpSocket;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use super::browser::LOUD;
use super::*;
use crate::codec::libopus::{FRAME_SAMPLES, OpusPacket};
use crate::codec::{Frames, OpusEncoder, g711};
use crate::packet;

/// An RTP packet that came.
#[derive(Debug, Clone)]
pub(crate) struct Got {
    pub(crate) payload_type: u8,
    pub(crate) seq: u16,
    pub(crate) timestamp: u32,
    pub(crate) ssrc: u32,
    pub(crate) payload: Vec<u8>,
}

#[derive(Debug, Default)]
pub(crate) struct Heard {
    pub(crate) got: Vec<Got>,
    pub(crate) ear: Ear,
    /// Every payload that it said.
    pub(crate) said: Vec<Vec<u8>>,
    to: Option<SocketAddr>,
    /// It has said so many packets more, which nobody took.
    pub(crate) ahead: u16,
}

pub(crate) struct Telephone {
    heard: Arc<Mutex<Heard>>,
    stop: Arc<AtomicBool>,
    pub(crate) address: SocketAddr,
}

/// The port in the `m=audio` line.
pub(crate) fn port(sdp: &str) -> u16 {
    let line = sdp.lines().find(|line| line.starts_with("m=audio ")).unwrap();
    line.split(' ').nth(1).unwrap().parse().unwrap()
}

pub(crate) fn first_format(sdp: &str) -> u8 {
    let line = sdp.lines().find(|line| line.starts_with("m=audio ")).unwrap();
    line.split(' ').nth(3).unwrap().parse().unwrap()
}

impl Telephone {
    /// Speaks Opus as type 96, or A-law as 8; keys are 101.
    pub(crate) fn new(opus: bool, hz: f64) -> Self {
        let socket = UdpSocket::bind((HERE, 0)).unwrap();
        socket.set_read_timeout(Some(Duration::from_millis(2))).unwrap();
        let address = socket.local_addr().unwrap();
        let heard = Arc::<Mutex<Heard>>::default();
        let stop = Arc::<AtomicBool>::default();
        let (ours, stopped) = (heard.clone(), stop.clone());
        std::thread::spawn(move || run(&socket, opus, hz, &ours, &stopped));
        Self { heard, stop, address }
    }

    pub(crate) fn heard<T>(&self, look: impl FnOnce(&mut Heard) -> T) -> T {
        look(&mut self.heard.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(crate) fn sdp(&self, formats: &str, direction: &str) -> String {
        let port = self.address.port();
        format!(
            "v=0\r\no=- 7 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
             m=audio {port} RTP/AVP {formats}\r\na=rtpmap:96 opus/48000/2\r\n\
             a=rtpmap:101 telephone-event/8000\r\na=rtpmap:102 telephone-event/48000\r\n\
             a={direction}\r\n"
        )
    }

    /// Talks to where `sdp` says, from now on.
    pub(crate) fn aim(&self, sdp: &str) {
        let to = SocketAddr::new(HERE, port(sdp));
        self.heard(|heard| heard.to = Some(to));
    }

    pub(crate) fn hears(&self, hz: f64) -> bool {
        self.heard(|heard| heard.ear.level(hz) > LOUD / 3.0)
    }

    pub(crate) fn forget(&self) {
        self.heard(|heard| {
            heard.ear = Ear::default();
            (heard.got.clear(), heard.said.clear())
        });
    }

    /// Keys that it heard, each event once, in order.
    pub(crate) fn keys(&self, event_type: u8) -> Vec<u8> {
        let mut events: Vec<(u32, u8)> = Vec::new();
        self.heard(|heard| {
            for got in heard.got.iter().filter(|got| got.payload_type == event_type) {
                let event = (got.timestamp, got.payload[0]);
                if !events.contains(&event) {
                    events.push(event);
                }
            }
        });
        events.into_iter().map(|(_, key)| key).collect()
    }
}

impl Drop for Telephone {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Release);
    }
}

fn run(socket: &UdpSocket, opus: bool, hz: f64, heard: &Mutex<Heard>, stop: &AtomicBool) {
    let mut encoder = OpusEncoder::new(Frames::Ms20, 32_000, false).unwrap();
    let mut decoder = crate::codec::OpusDecoder::new().unwrap();
    let (began, mut frames) = (Instant::now(), 0_u32);
    let mut buffer = [0; 2_000];
    while !stop.load(Ordering::Acquire) {
        if let Ok((length, _)) = socket.recv_from(&mut buffer)
            && let Some(packet) = packet::parse(&buffer[..length])
        {
            let mut heard = heard.lock().unwrap_or_else(PoisonError::into_inner);
            match packet.payload_type {
                8 => {
                    let sound: Vec<i16> =
                        packet.payload.iter().map(|byte| g711::a_decode(*byte)).collect();
                    heard.ear.hear(&sound, 8_000.0);
                }
                96 => heard.ear.hear(&decoder.decode(packet.payload).unwrap(), 16_000.0),
                _ => {}
            }
            let packet::RtpPacket { payload_type, seq, timestamp, ssrc, payload, .. } = packet;
            heard.got.push(Got { payload_type, seq, timestamp, ssrc, payload: payload.into() });
        }
        while began.elapsed() > Duration::from_millis(20) * frames {
            let rate = if opus { 16_000.0 } else { 8_000.0 };
            let count: u32 = if opus { FRAME_SAMPLES as u32 } else { 160 };
            let sample = |n: u32| {
                let at = f64::from(frames * count + n) / rate;
                (LOUD * (TAU * hz * at).sin()) as i16
            };
            let sound: Vec<i16> = (0..count).map(sample).collect();
            let payload = match opus {
                true => match encoder.encode(&sound) {
                    Ok(OpusPacket::Sound(payload)) => payload,
                    _ => Vec::new(),
                },
                false => sound.iter().map(|one| g711::a_encode(*one)).collect(),
            };
            let mut heard = heard.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some(to) = heard.to {
                let payload_type = if opus { 96 } else { 8 };
                let timestamp = frames * if opus { 960 } else { 160 };
                let seq = u16::try_from(frames & 0xffff).unwrap().wrapping_add(heard.ahead);
                let packet = packet::RtpPacket {
                    marker: false,
                    payload_type,
                    seq,
                    timestamp,
                    ssrc: 7,
                    payload: &payload,
                };
                let mut bytes = Vec::new();
                packet.write(&mut bytes);
                let _ = socket.send_to(&bytes, to);
                heard.said.push(payload);
            }
            frames += 1;
        }
    }
}
