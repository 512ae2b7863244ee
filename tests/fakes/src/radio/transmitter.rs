//! What becomes of the node's packets. A telephone plays them. A gateway keys its transmitter,
//! loses what it is given while that starts, and stays keyed for a hang time.

use std::time::Duration;

use serde_json::json;
use tokio::time::Instant;
use weir_fakes::sip::g711;
use weir_fakes::sip::rtp::Packet;
use weir_fakes::sip::sdp::Offer;

use crate::ear::{Ear, is_loud};
use crate::uplink::KEYS;
use crate::{Keying, Log, Options};

/// From keying until anything is on the air: 300 ms.
const START_SAMPLES: usize = 2_400;
/// How long a transmitter stays keyed after the last packet, or the last sound. A pause this long
/// also ends a flow of packets.
const HANG_TIMEOUT: Duration = Duration::from_millis(400);
/// A longer jump of timestamps is a new stream, not lost audio.
const GAP_SAMPLES_MAX: u32 = 3_200;

struct Transmission {
    /// When it was keyed, and when it was last given a reason to stay so.
    keyed: Instant,
    renewed: Instant,
    /// What is still lost of the start.
    starting_samples: usize,
    has_audio: bool,
}

/// Packets without a pause, whatever they hold.
struct Flow {
    last: Instant,
    packets: u64,
    next_timestamp: Option<u32>,
}

/// Plays the node's packets as a telephone does, or as a gateway that keys a transmitter.
pub(crate) struct Downlink {
    keying: Option<Keying>,
    log: Log,
    ear: Ear,
    flow: Option<Flow>,
    transmission: Option<Transmission>,
    was_keyed: bool,
    /// The timestamp that all packets of the last key share (RFC 4733).
    key_timestamp: Option<u32>,
}

impl Downlink {
    pub(crate) fn new(options: &Options, log: &Log) -> Self {
        Self {
            keying: options.keying,
            log: log.clone(),
            ear: Ear::new(options, log),
            flow: None,
            transmission: None,
            was_keyed: false,
            key_timestamp: None,
        }
    }

    pub(crate) fn is_keyed(&self) -> bool {
        self.transmission.is_some()
    }

    /// Returns the audio that it played or sent on the air.
    pub(crate) fn receive(&mut self, now: Instant, bytes: &[u8], peer: Option<&Offer>) -> Vec<i16> {
        let Some(peer) = peer else { return Vec::new() };
        let flow = self.flow.get_or_insert_with(|| {
            self.log.note("flow-began");
            Flow { last: now, packets: 0, next_timestamp: None }
        });
        (flow.last, flow.packets) = (now, flow.packets + 1);
        let packet = Packet::read(bytes);
        let mut audio = Vec::new();
        if let Some(packet) = packet.filter(|packet| packet.payload_type == peer.payload_type) {
            let gap = flow.next_timestamp.map_or(0, |next| packet.timestamp.wrapping_sub(next));
            audio.resize(if gap <= GAP_SAMPLES_MAX { gap as usize } else { 0 }, 0);
            audio.extend(g711::decode(peer.codec, packet.payload).unwrap_or_default());
            flow.next_timestamp = Some(packet.timestamp.wrapping_add(packet.payload.len() as u32));
        }
        if let Some(packet) = packet.filter(|packet| Some(packet.payload_type) == peer.event) {
            self.receive_key(now, &packet);
        }
        match self.keying {
            // Comfort noise and keep-alives key it too.
            Some(Keying::Rtp) => self.key(now),
            Some(Keying::Voice) if is_loud(&audio) => self.key(now),
            _ => {}
        }
        if self.keying.is_some() {
            self.cut(now, &mut audio);
        }
        self.ear.hear(&audio);
        audio
    }

    fn receive_key(&mut self, now: Instant, packet: &Packet<'_>) {
        let key = packet.payload.first().and_then(|code| KEYS.chars().nth(usize::from(*code)));
        if self.key_timestamp.replace(packet.timestamp) == Some(packet.timestamp) {
            return;
        }
        self.log.note_with("key-received", json!({ "key": key }));
        match (self.keying, key) {
            (Some(Keying::Dtmf), Some('*')) => self.key(now),
            (Some(Keying::Dtmf), Some('#')) => self.unkey(),
            _ => {}
        }
    }

    fn key(&mut self, now: Instant) {
        let transmission = self.transmission.get_or_insert_with(|| {
            self.log.note("keyed");
            Transmission {
                keyed: now,
                renewed: now,
                starting_samples: START_SAMPLES,
                has_audio: false,
            }
        });
        transmission.renewed = now;
    }

    fn unkey(&mut self) {
        if self.transmission.take().is_some() {
            self.ear.flush();
            self.log.note("unkeyed");
        }
    }

    /// Leaves what goes on the air. The start is counted in samples, so that a busy machine does
    /// not change it; only the wait for the first audio is taken from the clock.
    fn cut(&mut self, now: Instant, audio: &mut Vec<i16>) {
        let Some(transmission) = &mut self.transmission else { return audio.clear() };
        if !audio.is_empty() && !std::mem::replace(&mut transmission.has_audio, true) {
            let waited_samples = (now - transmission.keyed).as_millis() as usize * 8;
            transmission.starting_samples = START_SAMPLES.saturating_sub(waited_samples);
        }
        let lost = transmission.starting_samples.min(audio.len());
        transmission.starting_samples -= lost;
        audio.drain(..lost);
    }

    /// Whether the transmitter has just stopped.
    pub(crate) fn tick(&mut self, now: Instant) -> bool {
        let is_over = |one: &Transmission| now - one.renewed >= HANG_TIMEOUT;
        if self.keying != Some(Keying::Dtmf) && self.transmission.as_ref().is_some_and(is_over) {
            self.unkey();
        }
        if let Some(flow) = self.flow.take_if(|flow| now - flow.last >= HANG_TIMEOUT) {
            self.ear.flush();
            self.log.note_with("flow-ended", json!({ "packets": flow.packets }));
        }
        let is_keyed = self.is_keyed();
        std::mem::replace(&mut self.was_keyed, is_keyed) && !is_keyed
    }
}
