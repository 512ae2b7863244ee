//! One call's sound as the thread sees it: the relay at one end, a browser's Opus
//! at the other. Where the other telephone speaks Opus itself, packets pass as
//! they are, under our own numbers; G.711 is made from it and into it. Held calls
//! say and hear nothing.

use std::net::SocketAddr;

use str0m::rtp::RtpPacket;
use weir_media_rules::intersite::audio;
use weir_media_rules::intersite::audio::{AudioFrame, Body, RemoteKeyPress, opus_steps};
use weir_model::directory::Codec;

use super::commands::CallAudioPort;

use crate::codec::{
    CodecError, Decoder, EncodedItem, Encoder, KeyPlayer, SitePath, TelephoneAudio,
};
use crate::intersite::audio::wire::{ArrivedPacket, AudioPort};
use crate::packet;
use crate::packet::RandomStart;
use crate::rtp::MediaPort;

/// Steps of Opus' RTP clock in a millisecond and in 20 (RFC 7587 §4.1).
const STEPS_PER_MS: u64 = 48;
const FRAME_STEPS: u32 = 960;
/// Towards a browser, which is on a local network, or on a good one.
const LINK: SitePath = SitePath::Thin { bitrate_bps: 32_000 };
/// Held so long, a key is heard by all, in steps of 20 ms.
const KEY_STEPS: u8 = 5;
/// Packets further behind than this are no late ones, but of a telephone that counts anew
/// (RFC 3550 appendix A.1).
const MISORDER_MAX: u16 = 100;
/// Datagrams of one port in one turn: a flood on one starves no other.
const DATAGRAMS_PER_READ_MAX: usize = 8;

/// What a browser is to hear next.
pub(super) struct BrowserPacket {
    /// On a clock of 48 kHz that goes on as long as the strand does.
    pub(super) timestamp: u32,
    /// So many packets further than the one before; 1 where none is missing.
    pub(super) ahead: u16,
    pub(super) payload: Vec<u8>,
}

/// Our own numbers on a browser's packets.
#[derive(Debug, Default)]
struct PacketRewriter {
    /// The next packet's number, of ours.
    seq: u16,
    /// What is added to the browser's.
    shift: Option<(u16, u32)>,
    /// The newest that came, and the oldest whose number is still free.
    newest: u64,
    floor: u64,
    keys: KeyPlayer,
    sounding: bool,
    /// The sequence number and timestamp of the relay's last packet.
    last: Option<(u16, u32)>,
    /// The number that follows one far behind.
    anew: Option<u16>,
}

struct TranscodedAudio {
    encoder: Encoder,
    decoder: Decoder,
    /// The previous frame's number and time.
    last: Option<(u16, u32)>,
}

enum AudioPath {
    Pass(PacketRewriter),
    Code(Box<TranscodedAudio>),
}

struct JoinedAudio {
    telephone: TelephoneAudio,
    path: AudioPath,
}

/// Carries one call's audio between the relay and a browser.
pub(super) struct BrowserAudio {
    wire: AudioPort,
    first: RandomStart,
    connected: Option<JoinedAudio>,
    plug: Option<CallAudioPort>,
    /// When its telephone was last given something to hear.
    ticked_ms: Option<u64>,
    packet: Vec<u8>,
}

/// Clocks wrap; what lies above counts for nothing.
fn clock(first: RandomStart, now_ms: u64) -> u32 {
    let steps = now_ms.wrapping_mul(STEPS_PER_MS) & u64::from(u32::MAX);
    first.timestamp.wrapping_add(u32::try_from(steps).unwrap_or(0))
}

fn low(number: u64) -> u16 {
    u16::try_from(number & 0xffff).unwrap_or(0)
}

impl BrowserAudio {
    pub(super) fn new(pair: MediaPort, first: RandomStart) -> Self {
        let wire = AudioPort::new(pair);
        Self { wire, first, connected: None, plug: None, ticked_ms: None, packet: Vec::new() }
    }

    pub(super) fn plug(&mut self, plug: Option<CallAudioPort>) {
        self.plug = plug;
        if let Some(JoinedAudio { path: AudioPath::Pass(passing), .. }) = &mut self.connected {
            passing.shift = None;
            // Who went on talking meanwhile may be so far ahead that it looks late.
            passing.last = None;
        }
    }

    pub(super) fn plugged(&self) -> Option<CallAudioPort> {
        self.plug
    }

    pub(super) fn join(
        &mut self,
        telephone: TelephoneAudio,
        towards: SocketAddr,
    ) -> Result<(), CodecError> {
        let joined = self.connect(telephone);
        self.wire.set_target(Some(towards).filter(|_| joined.is_ok()));
        joined
    }

    fn connect(&mut self, telephone: TelephoneAudio) -> Result<(), CodecError> {
        let passes = telephone.codec == Codec::Opus;
        match &mut self.connected {
            Some(JoinedAudio { telephone: before, path: AudioPath::Pass(_) }) if passes => {
                *before = telephone
            }
            Some(JoinedAudio { telephone: before, path: AudioPath::Code(coding) }) if !passes => {
                coding.encoder.change(0, telephone, LINK)?;
                coding.decoder.change(telephone, LINK)?;
                *before = telephone;
            }
            _ => {
                // Another clock: another source to whoever hears it.
                self.first.ssrc = self.first.ssrc.wrapping_add(1);
                let path = if passes {
                    AudioPath::Pass(PacketRewriter {
                        seq: self.first.seq,
                        ..PacketRewriter::default()
                    })
                } else {
                    let encoder = Encoder::new(0, telephone, LINK, 0)?;
                    let decoder = Decoder::new(telephone, LINK, self.first)?;
                    AudioPath::Code(Box::new(TranscodedAudio { encoder, decoder, last: None }))
                };
                self.connected = Some(JoinedAudio { telephone, path });
            }
        }
        Ok(())
    }

    pub(super) fn press(&mut self, keys: &[u8]) {
        let Some(joined) = &mut self.connected else { return };
        for key in keys {
            let press = RemoteKeyPress { channel: 0, key: *key, end: true, held_steps: KEY_STEPS };
            match &mut joined.path {
                AudioPath::Pass(passing) => {
                    passing.keys.press(press);
                }
                AudioPath::Code(coding) => coding.decoder.key(press),
            }
        }
    }

    /// A packet of the browser's.
    pub(super) fn say(&mut self, now_ms: u64, packet: &RtpPacket) {
        let (Some(joined), Some(plug)) = (&mut self.connected, self.plug) else { return };
        if !plug.is_sending || packet.payload.is_empty() {
            return;
        }
        let (seq, timestamp, payload) =
            (*packet.seq_no, packet.header.timestamp, &packet.payload[..]);
        match &mut joined.path {
            AudioPath::Pass(passing) => {
                let now = clock(self.first, now_ms);
                let Some((seq, timestamp, marker)) = passing.number(seq, timestamp, now) else {
                    return;
                };
                let (payload_type, ssrc) = (joined.telephone.payload_type, self.first.ssrc);
                let packet =
                    packet::RtpPacket { marker, payload_type, seq, timestamp, ssrc, payload };
                packet.write(&mut self.packet);
                self.wire.send(&self.packet);
            }
            AudioPath::Code(coding) => {
                let codec = match opus_steps(payload) {
                    Some(3) => audio::Codec::Opus60,
                    _ => audio::Codec::Opus20,
                };
                let step = low(packet.time.numer() / u64::from(FRAME_STEPS));
                let body = Body::Sound { codec, payload: payload.to_vec() };
                let frame = AudioFrame { channel: 0, step, begins: false, again: false, body };
                coding.decoder.frame(now_ms, frame);
            }
        }
    }

    /// What the relay has sent since.
    pub(super) fn listen(
        &mut self,
        now_ms: u64,
        datagram: &mut [u8],
        mut hear: impl FnMut(BrowserPacket),
    ) {
        for _ in 0..DATAGRAMS_PER_READ_MAX {
            let codec = self.connected.as_ref().map(|joined| joined.telephone.codec);
            let packet = match self.wire.receive(now_ms, codec, datagram) {
                ArrivedPacket::Nothing => return,
                ArrivedPacket::Stranger | ArrivedPacket::Unusable => continue,
                ArrivedPacket::Rtp(packet) => packet,
            };
            let (Some(joined), true) = (&mut self.connected, self.plug.is_some()) else { continue };
            match &mut joined.path {
                AudioPath::Pass(passing) => {
                    if packet.payload_type == joined.telephone.payload_type {
                        passing.heard(&packet).map(&mut hear);
                    }
                }
                AudioPath::Code(coding) => {
                    for what in coding.encoder.rtp(now_ms, &packet) {
                        if let EncodedItem::Frame(AudioFrame { step, body, .. }) = what {
                            coding.heard(step, body).map(&mut hear);
                        }
                    }
                }
            }
        }
    }

    /// Every 20 ms: what its telephone hears by our clock.
    pub(super) fn tick(&mut self, now_ms: u64) {
        let says = self.plug.is_some_and(|plug| plug.is_sending);
        let (ssrc, now) = (self.first.ssrc, clock(self.first, now_ms));
        if let (Some(joined), true) = (&mut self.connected, says) {
            let written = match &mut joined.path {
                AudioPath::Code(coding) => {
                    // While it was held, or no browser was there, time went on.
                    let before_ms = self.ticked_ms.replace(now_ms).unwrap_or(now_ms);
                    let ticks = now_ms.saturating_sub(before_ms) / TICK_MS;
                    if ticks > 1 {
                        coding.decoder.leave_out(before_ms + TICK_MS, ticks - 1);
                    }
                    coding.decoder.tick(now_ms, &mut self.packet)
                }
                AudioPath::Pass(passing) => match joined.telephone.event_type {
                    Some(event_type) => passing.key(event_type, ssrc, now, &mut self.packet),
                    None => false,
                },
            };
            if written {
                self.wire.send(&self.packet);
            }
        }
        self.wire.report(now_ms, ssrc, &mut self.packet);
    }
}

impl PacketRewriter {
    /// Ours for the browser's number and time, and whether sound begins here.
    /// `None`: a key sounds, or it came too late.
    fn number(&mut self, seq: u64, timestamp: u32, now: u32) -> Option<(u16, u32, bool)> {
        let begins = self.shift.is_none();
        let (by, later) = match self.shift {
            Some(shift) => shift,
            None => {
                (self.newest, self.floor) = (seq, seq);
                (self.seq.wrapping_sub(low(seq)), now.wrapping_sub(timestamp))
            }
        };
        self.shift = Some((by, later));
        if self.sounding {
            if seq > self.newest {
                // It leaves no gap.
                let skipped = low(seq - self.newest);
                self.shift = Some((by.wrapping_sub(skipped), later));
                (self.newest, self.floor) = (seq, seq + 1);
            }
            return None;
        }
        if seq < self.floor {
            return None;
        }
        let ours = low(seq).wrapping_add(by);
        if seq >= self.newest {
            self.newest = seq;
            self.seq = ours.wrapping_add(1);
        }
        Some((ours, timestamp.wrapping_add(later), begins))
    }

    /// The next packet of a key that sounds.
    fn key(&mut self, payload_type: u8, ssrc: u32, now: u32, into: &mut Vec<u8>) -> bool {
        let told = self.keys.tick(now, FRAME_STEPS);
        self.sounding = told.is_some();
        let Some(told) = told else { return false };
        let seq = self.seq;
        let (marker, timestamp, payload) = (told.marker, told.timestamp, &told.payload[..]);
        packet::RtpPacket { marker, payload_type, seq, timestamp, ssrc, payload }.write(into);
        self.seq = seq.wrapping_add(1);
        if let Some((by, _)) = &mut self.shift {
            *by = by.wrapping_add(1);
            self.floor = self.newest + 1;
        }
        true
    }

    /// `None`: late, or twice.
    fn heard(&mut self, packet: &packet::RtpPacket<'_>) -> Option<BrowserPacket> {
        let ahead = match self.last {
            Some((seq, _)) => packet.seq.wrapping_sub(seq),
            None => 1,
        };
        let behind = ahead.wrapping_neg();
        let ahead = match self.anew.take() {
            Some(next) if next == packet.seq => 1,
            _ if ahead > 0 && ahead <= 0x8000 => ahead,
            _ => {
                self.anew = (behind > MISORDER_MAX).then_some(packet.seq.wrapping_add(1));
                return None;
            }
        };
        self.last = Some((packet.seq, packet.timestamp));
        let payload = packet.payload.to_vec();
        Some(BrowserPacket { timestamp: packet.timestamp, ahead, payload })
    }
}

impl TranscodedAudio {
    fn heard(&mut self, step: u16, body: Body) -> Option<BrowserPacket> {
        let timestamp = match self.last {
            Some((before, timestamp)) => {
                let steps = u32::from(step.wrapping_sub(before));
                timestamp.wrapping_add(steps.wrapping_mul(FRAME_STEPS))
            }
            None => 0,
        };
        self.last = Some((step, timestamp));
        match body {
            // Where nobody speaks, nothing is sent.
            Body::Silence => None,
            Body::Sound { payload, .. } => Some(BrowserPacket { timestamp, ahead: 1, payload }),
        }
    }
}

pub(crate) const TICK_MS: u64 = 20;
