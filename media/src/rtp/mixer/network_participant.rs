//! A participant on the network: one pair of ports. Sound comes in from whom it
//! is believed, and leaves as a stream that never stops, whether anybody speaks
//! or not. It waits for nothing: what has not come at a tick is silence.

use std::net::{SocketAddr, UdpSocket};
use std::sync::atomic::Ordering;

use rustix::net::SendFlags;
use weir_media_rules::dtmf::DtmfMethod;

use super::event::ParticipantKind;
use super::stats::{InputShared, MixerCounters, add};
use crate::packet;
use crate::packet::RandomStart;
use crate::rtp::dtmf::{DtmfDetector, kind_of};
use crate::rtp::jitter::{FRAME_SAMPLES, MixerJitterBuffer, PutOutcome};
use crate::rtp::law::Law;
use crate::rtp::listener_socket::ListenerSocket;
use crate::rtp::media_port::{MediaPort, PortKind, rtcp_address};
use crate::rtp::relay::direction::PacketHead;
use crate::rtp::relay::peer::RelayPeer;
use crate::rtp::relay::source::PeerSource;
use crate::rtp::rtcp;
use crate::rtp::rtcp::SenderReport;

/// Most datagrams of one socket at a tick.
const DATAGRAMS_PER_TICK_MAX: usize = 16;
/// At least so often a socket is read until it is empty.
const DRAIN_TICKS: u64 = 10;
/// What an Ethernet carries; one more byte shows that a datagram was longer.
const DATAGRAM_BYTES_MAX: usize = 1_500;
const HEADER_BYTES: usize = 12;
/// Comfort noise (RFC 3389): silence, agreed on or not.
const COMFORT_NOISE: u8 = 13;
/// The volume of outgoing DTMF events, in dB below full level.
const EVENT_VOLUME: u8 = 10;
/// Sender's reports, and looking for the receiver's, in ticks.
const REPORT_TICKS: u64 = 250;
const RECEIVER_REPORT_TICKS: u64 = 25;

/// A participant that sends and receives RTP on a port pair.
#[derive(Debug)]
pub(super) struct NetworkParticipant {
    pair: MediaPort,
    /// Our two addresses: what comes from there runs in a circle.
    own: [SocketAddr; 2],
    target: Option<RelayPeer>,
    /// What it is sent.
    sends: Option<(u8, Law)>,
    rtp: PeerSource,
    rtcp: PeerSource,
    /// The header of the last accepted audio packet.
    last: Option<PacketHead>,
    dtmf: DtmfDetector,
    /// Tones are listened for even where events were agreed on.
    always_detects_tones: bool,
    /// Its sound is dropped, up to the next key.
    is_keys_only: bool,
    listener: ListenerSocket,
    /// Its owner has seen that nothing waits at the socket at this tick.
    is_socket_empty: bool,
    ssrc: u32,
    seq: u16,
    timestamp: u32,
    /// The next packet comes after silence.
    marker: bool,
    packets: u32,
    octets: u32,
    ticks: u64,
}

/// What every wire of a thread uses in turn.
#[derive(Debug)]
pub(crate) struct TickContext {
    pub(crate) now_ms: u64,
    datagram: Box<[u8; DATAGRAM_BYTES_MAX + 1]>,
    report: Vec<u8>,
    pub(super) keys: Vec<(char, DtmfMethod)>,
    /// The frame that was encoded last: the listeners of a talk group all get the same.
    pub(super) encoded: Option<(Law, [i16; FRAME_SAMPLES], [u8; FRAME_SAMPLES])>,
}

impl Default for TickContext {
    fn default() -> Self {
        Self {
            now_ms: 0,
            datagram: Box::new([0; DATAGRAM_BYTES_MAX + 1]),
            report: Vec::with_capacity(DATAGRAM_BYTES_MAX),
            keys: Vec::new(),
            encoded: None,
        }
    }
}

impl NetworkParticipant {
    pub(super) fn new(pair: MediaPort, first: RandomStart) -> Self {
        pair.expect_audio();
        let rtp = pair.address();
        Self {
            pair,
            own: [rtp, rtcp_address(rtp)],
            target: None,
            sends: None,
            rtp: PeerSource::default(),
            rtcp: PeerSource::default(),
            last: None,
            dtmf: DtmfDetector::default(),
            always_detects_tones: false,
            is_keys_only: false,
            listener: ListenerSocket::default(),
            is_socket_empty: false,
            ssrc: first.ssrc,
            seq: first.seq,
            timestamp: first.timestamp,
            marker: true,
            packets: 0,
            octets: 0,
            // So that not all report at once.
            ticks: u64::from(first.seq) % REPORT_TICKS,
        }
    }

    pub(super) fn set_target(&mut self, target: Option<RelayPeer>) {
        self.reset_socket();
        let also_from = target.as_ref().and_then(|target| target.nat_address);
        self.rtp.set_target(target.as_ref().map(|target| target.rtp), also_from);
        self.rtcp.set_target(target.as_ref().map(|target| target.rtcp), also_from);
        let formats =
            |target: &Option<RelayPeer>| target.as_ref().map(|target| target.formats.clone());
        // A key that is down stays one key when only the address changes.
        if formats(&self.target) != formats(&target) {
            let formats = formats(&target).unwrap_or_default();
            self.dtmf = DtmfDetector::new(&formats, self.always_detects_tones);
            let law = |&(number, kind)| Some((number, Law::of(kind)?));
            self.sends = formats.iter().find_map(law);
        }
        self.marker = true;
        self.target = target;
    }

    /// A gateway may agree to events and pass tones on.
    pub(super) fn always_detect_tones(&mut self, keen: bool) {
        if std::mem::replace(&mut self.always_detects_tones, keen) != keen {
            let formats = self.target.as_ref().map_or(&[][..], |target| &target.formats);
            self.dtmf.set_formats(formats, keen);
        }
    }

    pub(super) fn is_keys_only(&self) -> bool {
        self.is_keys_only
    }

    pub(super) fn set_keys_only(&mut self, is_keys_only: bool) {
        if std::mem::replace(&mut self.is_keys_only, is_keys_only) && !is_keys_only {
            self.reset_socket();
        }
    }

    /// Its voice is dropped only if that carries no keys, and once its address is known.
    fn set_listener_socket(&mut self, now_ms: u64) {
        let is_filtered = self.rtp.is_latched() && !self.dtmf.needs_voice();
        let voice = self.sends.filter(|_| is_filtered).map(|(payload_type, _)| payload_type);
        self.listener.set(self.pair.socket(PortKind::Rtp), voice, self.rtp.confirmed(now_ms));
    }

    fn reset_socket(&mut self) {
        self.listener.set(self.pair.socket(PortKind::Rtp), None, None);
    }

    /// Its RTP socket, and where to note that nothing waits there.
    pub(super) fn socket_and_is_empty(&mut self) -> (&UdpSocket, &mut bool) {
        (self.pair.socket(PortKind::Rtp), &mut self.is_socket_empty)
    }

    fn is_receiving(&self) -> bool {
        self.target.as_ref().is_some_and(|target| target.is_receiving)
    }

    /// Whether a datagram from elsewhere is this telephone's sound: it has another address now.
    fn is_moved(&self, datagram: &[u8]) -> bool {
        let last = self.last.filter(|_| self.rtp.is_latched());
        let packet = packet::parse(datagram).filter(|_| !is_report(datagram));
        last.zip(packet).is_some_and(|(last, packet)| PacketHead::of(&packet).continues(last))
    }

    /// What it is to be sent; `None`: nothing now.
    pub(super) fn law(&self) -> Option<Law> {
        self.sends.filter(|_| self.is_receiving()).map(|(_, law)| law)
    }

    /// What has come since the last tick.
    pub(super) fn receive(
        &mut self,
        part: ParticipantKind,
        jitter: &mut MixerJitterBuffer,
        context: &mut TickContext,
        shared: &InputShared,
        counters: &MixerCounters,
    ) {
        let drains = self.ticks.is_multiple_of(DRAIN_TICKS);
        if drains && self.is_keys_only {
            self.set_listener_socket(context.now_ms);
        }
        let is_empty =
            std::mem::take(&mut self.is_socket_empty) && !self.pair.has_local(PortKind::Rtp);
        for _ in 0..if is_empty { 0 } else { DATAGRAMS_PER_TICK_MAX } {
            let had_enough = jitter.has_enough();
            let received = self.pair.receive(PortKind::Rtp, &mut context.datagram[..]);
            let Ok((length, from)) = received else { break };
            let believed = self.rtp.accepts(from, context.now_ms)
                || self.is_moved(context.datagram.get(..length).unwrap_or_default());
            if self.own.contains(&from) || !believed {
                count(&shared.unknown_sources, &counters.unknown_sources);
                continue;
            }
            let now_ms = context.now_ms;
            let TickContext { datagram, keys, .. } = context;
            let Some(datagram) = datagram.get(..length).filter(|_| length <= DATAGRAM_BYTES_MAX)
            else {
                count(&shared.malformed, &counters.malformed);
                continue;
            };
            if is_report(datagram) {
                reported(datagram, self.ssrc, shared);
            } else if let Some(packet) = packet::parse(datagram) {
                self.rtp.latch(from, now_ms);
                self.last = Some(PacketHead::of(&packet));
                self.sound(&packet, datagram, part, jitter, keys, shared);
            } else {
                count(&shared.malformed, &counters.malformed);
                continue;
            }
            shared.set_last_packet(now_ms);
            // Whatever else has come is early, and mostly nothing has: that read is saved.
            if !drains && !had_enough && jitter.has_enough() {
                break;
            }
        }
        self.ticks = self.ticks.wrapping_add(1);
        if self.ticks.is_multiple_of(RECEIVER_REPORT_TICKS) {
            self.read_reports(context, shared);
        }
    }

    fn sound(
        &mut self,
        packet: &packet::RtpPacket<'_>,
        datagram: &[u8],
        part: ParticipantKind,
        jitter: &mut MixerJitterBuffer,
        keys: &mut Vec<(char, DtmfMethod)>,
        shared: &InputShared,
    ) {
        let formats = self.target.as_ref().map_or(&[][..], |target| &target.formats);
        let kind = kind_of(formats, packet.payload_type);
        if kind.is_some() || packet.payload_type == COMFORT_NOISE {
            shared.tap.copy(kind, datagram);
        }
        let Some(kind) = kind else {
            if packet.payload_type != COMFORT_NOISE {
                add(&shared.unknown_payloads, 1);
            }
            return;
        };
        add(&shared.packets, 1);
        if part == ParticipantKind::Person {
            self.dtmf.handle_packet(packet, kind, |digit, method| keys.push((digit, method)));
        }
        if self.is_keys_only && keys.is_empty() {
            return;
        }
        // Whoever is on hold plays music to it, if anything.
        let Some(law) = Law::of(kind).filter(|_| self.is_receiving()) else { return };
        let samples = law.decode(packet.payload);
        if jitter.put(packet.ssrc, packet.timestamp, samples) == PutOutcome::Late {
            add(&shared.late, 1);
        }
    }

    /// What their reports say.
    fn read_reports(&mut self, context: &mut TickContext, shared: &InputShared) {
        for _ in 0..DATAGRAMS_PER_TICK_MAX {
            let received = self.pair.receive(PortKind::Rtcp, &mut context.datagram[..]);
            let Ok((length, from)) = received else { return };
            if self.own.contains(&from) || !self.rtcp.accepts(from, context.now_ms) {
                add(&shared.unknown_sources, 1);
                continue;
            }
            self.rtcp.latch(from, context.now_ms);
            shared.set_last_packet(context.now_ms);
            reported(context.datagram.get(..length).unwrap_or_default(), self.ssrc, shared);
        }
    }

    /// The packet of this tick. It is made up even where there is nowhere to
    /// send it, so that time goes on. Returns whether it has left.
    pub(super) fn send(
        &mut self,
        payload: &[u8; FRAME_SAMPLES],
        context: &mut TickContext,
        shared: &InputShared,
        counters: &MixerCounters,
    ) -> bool {
        let to = self.rtp.to();
        let timestamp = self.timestamp;
        self.skip(1);
        let Some(((payload_type, _), to)) = self.sends.zip(to) else { return false };
        let marker = std::mem::take(&mut self.marker);
        let packet = head(marker, payload_type, self.seq, timestamp, self.ssrc, payload);
        self.seq = self.seq.wrapping_add(1);
        self.packets = self.packets.wrapping_add(1);
        self.octets = self.octets.wrapping_add(u32::try_from(FRAME_SAMPLES).unwrap_or(0));
        let is_sent = match self.listener.is_connected() {
            true => rustix::net::send(self.pair.socket(PortKind::Rtp), &packet, SendFlags::empty())
                .is_ok(),
            false => self.pair.send(PortKind::Rtp, &packet, to),
        };
        if !is_sent {
            count(&shared.send_errors, &counters.send_errors);
        }
        self.send_report(context);
        is_sent
    }

    /// When one is due.
    pub(super) fn send_report(&mut self, context: &mut TickContext) {
        if self.ticks.is_multiple_of(REPORT_TICKS)
            && let Some(to) = self.rtcp.to()
        {
            rtcp::write_sender_report(&self.report(context.now_ms), &mut context.report);
            self.pair.send(PortKind::Rtcp, &context.report, to);
        }
    }

    /// The `nth` packet of a key (RFC 4733) that lasts `ticks`; the later ones repeat its end.
    /// `false`: events were not agreed on.
    pub(super) fn send_event(&mut self, code: u8, nth: u8, ticks: u8) -> bool {
        let formats = self.target.as_ref().map_or(&[][..], |target| &target.formats);
        let Some(&(payload_type, _)) = formats.iter().find(|(_, kind)| !kind.is_voice()) else {
            return false;
        };
        let frame = u16::try_from(FRAME_SAMPLES).unwrap_or(0);
        let timestamp = self.timestamp.wrapping_sub(u32::from(nth) * u32::from(frame));
        let [high, low] = (u16::from(ticks.min(nth + 1)) * frame).to_be_bytes();
        let payload = &[code, u8::from(nth >= ticks) << 7 | EVENT_VOLUME, high, low];
        let (marker, seq, ssrc, mut datagram) = (nth == 0, self.seq, self.ssrc, Vec::new());
        packet::RtpPacket { marker, payload_type, seq, timestamp, ssrc, payload }
            .write(&mut datagram);
        (self.seq, self.marker) = (seq.wrapping_add(1), true);
        self.skip(1);
        if let Some(to) = self.rtp.to() {
            self.pair.send(PortKind::Rtp, &datagram, to);
        }
        true
    }

    /// Ticks at which nothing was sent; the marker says so.
    pub(super) fn skip(&mut self, ticks: u32) {
        let frame = u32::try_from(FRAME_SAMPLES).unwrap_or(0);
        self.timestamp = self.timestamp.wrapping_add(ticks.wrapping_mul(frame));
    }

    /// The next packet comes after a gap.
    pub(super) fn mark_next(&mut self) {
        self.marker = true;
    }

    pub(super) fn send_bye(&self, context: &mut TickContext) {
        if self.packets > 0
            && let Some(to) = self.rtcp.to()
        {
            rtcp::write_bye(&self.report(context.now_ms), &mut context.report);
            self.pair.send(PortKind::Rtcp, &context.report, to);
        }
    }

    fn report(&self, now_ms: u64) -> SenderReport {
        let fraction = ((now_ms % 1_000) << 32) / 1_000;
        SenderReport {
            ssrc: self.ssrc,
            ntp: (now_ms / 1_000) << 32 | fraction,
            timestamp: self.timestamp,
            packets: self.packets,
            octets: self.octets,
        }
    }
}

fn count(own: &std::sync::atomic::AtomicU64, all: &std::sync::atomic::AtomicU64) {
    add(own, 1);
    add(all, 1);
}

/// RTCP on the RTP port is told by its second byte (RFC 5761 §4).
fn is_report(datagram: &[u8]) -> bool {
    matches!(datagram.get(1), Some(192..=223))
}

fn reported(datagram: &[u8], ssrc: u32, shared: &InputShared) {
    if let Some(block) = rtcp::report_blocks(datagram).iter().rfind(|block| block.ssrc == ssrc) {
        shared.remote_lost.store(u32::from(block.fraction_lost), Ordering::Relaxed);
        shared.remote_jitter.store(block.jitter, Ordering::Relaxed);
    }
}

/// The plain form of RTP (RFC 3550 §5.1), without a list to be grown.
fn head(
    marker: bool,
    payload_type: u8,
    seq: u16,
    timestamp: u32,
    ssrc: u32,
    payload: &[u8; FRAME_SAMPLES],
) -> [u8; HEADER_BYTES + FRAME_SAMPLES] {
    let mut packet = [0; HEADER_BYTES + FRAME_SAMPLES];
    let (head, body) = packet.split_at_mut(HEADER_BYTES);
    let [s0, s1] = seq.to_be_bytes();
    let [t0, t1, t2, t3] = timestamp.to_be_bytes();
    let [c0, c1, c2, c3] = ssrc.to_be_bytes();
    let second = u8::from(marker) << 7 | (payload_type & 0x7f);
    head.copy_from_slice(&[2 << 6, second, s0, s1, t0, t1, t2, t3, c0, c1, c2, c3]);
    body.copy_from_slice(payload);
    packet
}
