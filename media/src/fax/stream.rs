//! The datagrams of a fax call: G.711 in RTP at one port, T.38 in UDPTL at another.

use std::net::IpAddr;

use weir_media_rules::fax::{
    FaxMedia, FaxSession, ModemInput, ModemOutput, ReorderBuffer, TICK_SAMPLES, UdptlPacket,
    UdptlReceiver, UdptlSender,
};
use weir_media_rules::sip::sdp::PayloadKind;

use crate::callout::person::first;
use crate::codec::g711;
use crate::packet;
use crate::packet::{RandomStart, RtpPacket};
use crate::rtp::media_port::PortKind;
use crate::rtp::relay::source::PeerSource;
use crate::rtp::{MediaPort, Ports, is_own_address};

/// Read in one tick: what a stall of a second leaves.
const DATAGRAMS_PER_TICK_MAX: usize = 128;
/// The most copies sent of a packet that no later one repeats, such as the end of a signal.
const COPIES_MAX: u8 = 4;

pub(super) struct FaxStream {
    audio: MediaPort,
    image: MediaPort,
    media: Option<FaxMedia>,
    peer: PeerSource,
    next: RandomStart,
    reorder: ReorderBuffer,
    sender: UdptlSender,
    receiver: UdptlReceiver,
    /// When the far side's last datagram came.
    pub(super) heard_ms: u64,
}

impl FaxStream {
    /// `None`: there are no ports.
    pub(super) fn open(ports: &Ports, allows_t38: bool) -> Option<(Self, FaxSession)> {
        let (audio, image, next) = (ports.pair().ok()?, ports.pair().ok()?, first());
        audio.expect_audio();
        image.expect_audio();
        let id = u64::from(next.ssrc >> 1);
        let session = FaxSession::new(id, audio.address(), image.address(), allows_t38);
        let (media, peer, reorder, sender, receiver, heard_ms) = Default::default();
        Some((
            Self { audio, image, media, peer, next, reorder, sender, receiver, heard_ms },
            session,
        ))
    }

    /// `signals_from`: where a far side behind a NAT really is.
    pub(super) fn connect(&mut self, now_ms: u64, media: FaxMedia, signals_from: IpAddr) {
        if self.media.map(|before| before.is_t38()) != Some(media.is_t38()) {
            (self.sender, self.receiver) = Default::default();
            (self.reorder, self.heard_ms) = (ReorderBuffer::new(now_ms), now_ms);
        }
        let (FaxMedia::Audio { to, .. } | FaxMedia::T38 { to, .. }) = media;
        let ours = self.audio.address().ip();
        let to = to.filter(|to| !is_own_address(to.ip(), ours, Some(signals_from)));
        self.peer.set_target(to, Some(signals_from));
        self.media = Some(media);
    }

    /// Adds what has come for the modem.
    pub(super) fn read(&mut self, now_ms: u64, into: &mut Vec<ModemInput>) {
        let Some(media) = self.media else { return };
        let (port, mut buffer) =
            (if media.is_t38() { &self.image } else { &self.audio }, [0; 1_500]);
        for _ in 0..DATAGRAMS_PER_TICK_MAX {
            let Ok((length, from)) = port.receive(PortKind::Rtp, &mut buffer) else { break };
            let datagram = buffer.get(..length).filter(|_| self.peer.accepts(from, now_ms));
            match media {
                FaxMedia::T38 { .. } => {
                    let Some(packet) = datagram.and_then(UdptlPacket::read) else { continue };
                    self.receiver.take(&packet, into);
                }
                FaxMedia::Audio { payload_type, kind, .. } => {
                    let Some(packet) = datagram.and_then(packet::parse) else { continue };
                    let Some(samples) = decoded(&packet, (payload_type, kind)) else { continue };
                    self.reorder.push(now_ms, packet.timestamp, samples);
                }
            }
            self.peer.latch(from, now_ms);
            self.heard_ms = now_ms;
        }
        if !media.is_t38() {
            self.reorder.drain(now_ms, into);
        }
    }

    /// What the host does not take is lost, as on any network.
    pub(super) fn write(&mut self, output: &ModemOutput) {
        let (Some(media), Some(to)) = (self.media, self.peer.to()) else { return };
        match media {
            FaxMedia::T38 { terms, .. } => {
                let room = if terms.has_redundancy { terms.datagram_bytes } else { 0 };
                for (packet, copies) in &output.packets {
                    let Some(datagram) = self.sender.wrap(packet.clone(), room) else { continue };
                    for _ in 0..(*copies).clamp(1, COPIES_MAX) {
                        self.image.send(PortKind::Rtp, &datagram, to);
                    }
                }
            }
            FaxMedia::Audio { payload_type, kind, .. } => {
                let encode =
                    if kind == PayloadKind::Pcmu { g711::mu_encode } else { g711::a_encode };
                let mut datagram = Vec::new();
                for frame in output.samples.as_chunks::<TICK_SAMPLES>().0 {
                    let (RandomStart { ssrc, seq, timestamp }, payload) =
                        (self.next, &frame.map(encode));
                    RtpPacket { marker: false, payload_type, seq, timestamp, ssrc, payload }
                        .write(&mut datagram);
                    self.audio.send(PortKind::Rtp, &datagram, to);
                    self.next.seq = seq.wrapping_add(1);
                    self.next.timestamp = timestamp.wrapping_add(TICK_SAMPLES as u32);
                }
            }
        }
    }
}

/// A gateway that was offered both laws may send either.
fn decoded(packet: &RtpPacket<'_>, agreed: (u8, PayloadKind)) -> Option<Vec<i16>> {
    let known = [agreed, (8, PayloadKind::Pcma), (0, PayloadKind::Pcmu)];
    let (_, kind) = known.into_iter().find(|(number, _)| *number == packet.payload_type)?;
    let decode = if kind == PayloadKind::Pcmu { g711::mu_decode } else { g711::a_decode };
    Some(packet.payload.iter().copied().map(decode).collect())
}
