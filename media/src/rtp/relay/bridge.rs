//! Both sides of one lane: what becomes of each datagram. It is given the
//! datagram, its source and the time, and says where the rewritten one goes;
//! sockets are the worker's.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use weir_media_rules::sip::sdp::PayloadKind;

use super::direction::{PacketHead, RelayDirection};
use super::dtmf_sender::{DtmfSender, PressedKey};
use super::music::MusicPlayer;
use super::overlay::{Overlay, OverlayCommand};
use super::peer::{RelayEvent, RelayPeer, Side};
use super::reports;
use super::source::PeerSource;
use super::stats::{SideCounters, add};
use super::transcoder::{Transcoder, TranscoderLimit, transcoded_pair};
use crate::audio::Music;
use crate::packet;
use crate::packet::RandomStart;
use crate::rtp::dtmf::{DtmfDetector, kind_of};
use crate::rtp::media_port::PortKind;

/// Comfort noise (RFC 3389): agreed on or not, many send it.
const COMFORT_NOISE: u8 = 13;

/// Where music comes from: no telephone can be there.
const MUSIC_SOURCE: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0);

/// The header size of the RTP packets that the relay writes.
const RTP_HEADER_BYTES: usize = 12;

/// When and where a datagram arrived, and who sent it.
#[derive(Debug, Clone, Copy)]
pub(super) struct DatagramArrival {
    pub(super) now_ms: u64,
    pub(super) side: Side,
    pub(super) port: PortKind,
    pub(super) from: SocketAddr,
}

/// What becomes of a datagram.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DatagramAction {
    /// RTP, rewritten in place, goes from the other side's port to this address.
    ForwardRtp(SocketAddr),
    /// The same, cut to this length: a key took the place of the sound.
    ForwardKey(SocketAddr, usize),
    /// It is heard later, in another codec.
    Transcoded,
    /// RTCP, written into the buffer for reports, does.
    ForwardRtcp(SocketAddr),
    /// Nobody is to hear it, or nothing of it concerns the other side.
    Discarded,
    UnknownSource,
    Malformed,
    UnknownPayload,
}

/// One side.
#[derive(Debug)]
struct RelayHalf {
    target: Option<RelayPeer>,
    rtp: PeerSource,
    rtcp: PeerSource,
    /// The stream from this side to the other.
    direction: RelayDirection,
    dtmf: DtmfDetector,
    clock_khz: u32,
    last_rtp_ms: Option<u64>,
    /// Its silence was told.
    is_silent: bool,
    /// That it told by INFO, for the other side.
    dtmf_sender: DtmfSender,
    /// Where its converted sound begins.
    first: RandomStart,
    /// What it hears instead of the other side.
    music: Option<MusicPlayer>,
    /// The last codec that it spoke.
    spoken: Option<PayloadKind>,
}

/// Decides how each datagram of a relayed call is rewritten and where it goes.
#[derive(Debug)]
pub(super) struct RelayBridge {
    call: u64,
    halves: [RelayHalf; 2],
    transcoder: Option<Box<Transcoder>>,
    overlay: Option<Box<Overlay>>,
    counters: Arc<[SideCounters; 2]>,
    /// Our own four addresses: what comes from there runs in a circle.
    own: [SocketAddr; 4],
}

fn clock_khz(kind: PayloadKind) -> Option<u32> {
    match kind {
        PayloadKind::Opus => Some(48),
        // G.722 samples at 16 kHz, but counts at 8 (RFC 3551 §4.5.2).
        PayloadKind::Pcmu | PayloadKind::Pcma | PayloadKind::G722 => Some(8),
        PayloadKind::Event => None,
    }
}

impl RelayHalf {
    fn new(first: RandomStart) -> Self {
        Self {
            target: None,
            rtp: PeerSource::default(),
            rtcp: PeerSource::default(),
            direction: RelayDirection::new(first),
            dtmf: DtmfDetector::default(),
            clock_khz: 8,
            last_rtp_ms: None,
            is_silent: false,
            dtmf_sender: DtmfSender::default(),
            // Another clock: another source to whoever hears it.
            first: RandomStart { ssrc: first.ssrc.wrapping_add(2), ..first },
            music: None,
            spoken: None,
        }
    }

    fn set_target(&mut self, target: Option<RelayPeer>) {
        let address = |target: &Option<RelayPeer>| {
            target.as_ref().map(|target| (target.rtp, target.nat_address))
        };
        if address(&self.target) != address(&target) {
            (self.last_rtp_ms, self.is_silent) = (None, false);
        }
        let also_from = target.as_ref().and_then(|target| target.nat_address);
        self.rtp.set_target(target.as_ref().map(|target| target.rtp), also_from);
        self.rtcp.set_target(target.as_ref().map(|target| target.rtcp), also_from);
        let formats =
            |target: &Option<RelayPeer>| target.as_ref().map(|target| target.formats.clone());
        // A key that is down stays one key when only the address changes.
        if formats(&self.target) != formats(&target) {
            let formats = formats(&target).unwrap_or_default();
            self.dtmf = DtmfDetector::new(&formats, false);
            self.clock_khz =
                formats.iter().find_map(|(_, kind)| clock_khz(*kind)).unwrap_or(self.clock_khz);
        }
        self.target = target;
    }

    fn is_receiving(&self) -> bool {
        self.target.as_ref().is_some_and(|target| target.is_receiving)
    }

    fn kind(&self, payload_type: u8) -> Option<PayloadKind> {
        self.target.as_ref().and_then(|target| kind_of(&target.formats, payload_type))
    }

    /// Whether a packet from elsewhere is this side's telephone at another address.
    fn is_moved(&self, datagram: &[u8]) -> bool {
        let packet = packet::parse(datagram).filter(|_| self.rtp.is_latched());
        packet.is_some_and(|packet| self.direction.is_continued_by(PacketHead::of(&packet)))
    }

    /// In one stream with what the other side, whose `direction` it is, has said.
    fn play_music(
        &mut self,
        now_ms: u64,
        direction: &mut RelayDirection,
        into: &mut Vec<u8>,
    ) -> Option<SocketAddr> {
        let target = self.target.as_ref().filter(|target| target.is_receiving)?;
        let to = self.rtp.to()?;
        if !self.music.as_mut()?.tick(&target.formats, self.spoken, into) {
            return None;
        }
        let head = PacketHead::of(&packet::parse(into)?);
        // What music there is counts at 8 kHz.
        direction.forward(now_ms, MUSIC_SOURCE, 8, head, into);
        Some(to)
    }

    /// The same of what is mixed for this side.
    fn play_overlay(
        &self,
        now_ms: u64,
        side: Side,
        overlay: &mut Overlay,
        direction: &mut RelayDirection,
        into: &mut Vec<u8>,
    ) -> Option<SocketAddr> {
        let formats = &self.target.as_ref().filter(|target| target.is_receiving)?.formats;
        let own = formats.iter().filter(|(_, kind)| Some(*kind) == self.spoken);
        let (to, format) = (self.rtp.to()?, *own.chain(formats).find(|(_, kind)| kind.is_voice())?);
        if !overlay.write(side, format, into) {
            return None;
        }
        let head = PacketHead::of(&packet::parse(into)?);
        direction.forward(now_ms, MUSIC_SOURCE, clock_khz(format.1)?, head, into);
        Some(to)
    }

    fn received_rtp(&mut self, now_ms: u64) {
        (self.last_rtp_ms, self.is_silent) = (Some(now_ms), false);
    }
}

impl RelayBridge {
    /// `firsts`: how the passages from A and from B begin.
    pub(super) fn new(
        call: u64,
        firsts: [RandomStart; 2],
        counters: Arc<[SideCounters; 2]>,
        own: [SocketAddr; 4],
    ) -> Self {
        let halves = firsts.map(RelayHalf::new);
        Self { call, halves, transcoder: None, overlay: None, counters, own }
    }

    pub(super) fn call(&self) -> u64 {
        self.call
    }

    pub(super) fn set_target(&mut self, side: Side, target: Option<RelayPeer>) {
        let [a, b] = &mut self.halves;
        match side {
            Side::A => a.set_target(target),
            Side::B => b.set_target(target),
        }
    }

    /// Begins to convert, or ceases to, as both sides are aimed now.
    pub(super) fn update_transcoder(&mut self, conversions: &TranscoderLimit) {
        let [a, b] = &self.halves;
        let formats = |half: &RelayHalf| half.target.as_ref().map(|target| target.formats.clone());
        let both = formats(a).zip(formats(b));
        let telephones = both.and_then(|(a, b)| transcoded_pair([&a, &b]));
        let firsts = [a.first, b.first];
        let goes_on = self.transcoder.take().filter(|conversion| {
            telephones.is_some_and(|telephones| conversion.matches(telephones))
        });
        self.transcoder =
            goes_on.or_else(|| Transcoder::new(telephones?, firsts, conversions).map(Box::new));
    }

    /// Whether somebody is to hear a packet every 20 ms that nobody has sent.
    pub(super) fn needs_ticks(&self) -> bool {
        self.transcoder.is_some()
            || self.overlay.is_some()
            || self.halves.iter().any(|half| half.music.is_some())
    }

    pub(super) fn play(&mut self, side: Side, music: Option<Music>) {
        let [a, b] = &mut self.halves;
        let half = if side == Side::A { a } else { b };
        half.music = music.map(MusicPlayer::new);
    }

    pub(super) fn overlay(&mut self, command: OverlayCommand) {
        self.overlay.get_or_insert_default().obey(command);
    }

    /// Accounts for `ticks` missed ticks, in which nothing was played.
    pub(super) fn skip_ticks(&mut self, from_ms: u64, ticks: u64) {
        if let Some(conversion) = &mut self.transcoder {
            conversion.skip_ticks(from_ms, ticks);
        }
    }

    /// Converted sound of `side` for the other, or music instead, and where that is; every 20 ms.
    pub(super) fn tick(
        &mut self,
        now_ms: u64,
        side: Side,
        into: &mut Vec<u8>,
    ) -> Option<SocketAddr> {
        let has_audio =
            self.transcoder.as_mut().is_some_and(|transcoder| transcoder.tick(now_ms, side, into));
        let [a, b] = &mut self.halves;
        let (speaks, hears) = match side {
            Side::A => (a, b),
            Side::B => (b, a),
        };
        if side == Side::A {
            self.overlay.iter_mut().for_each(|overlay| overlay.advance());
            self.overlay.take_if(|overlay| overlay.is_idle());
        }
        if let Some(overlay) = self.overlay.as_deref_mut()
            && overlay.is_heard_by(side.other())
        {
            return hears.play_overlay(now_ms, side.other(), overlay, &mut speaks.direction, into);
        }
        if hears.music.is_some() {
            return hears.play_music(now_ms, &mut speaks.direction, into);
        }
        let to = hears.rtp.to().filter(|_| has_audio && hears.is_receiving())?;
        let kind = into.get(1).and_then(|second| hears.kind(second & 0x7f));
        let payload = into.len().saturating_sub(RTP_HEADER_BYTES);
        if let Some(length) = kind.and_then(|kind| speaks.dtmf_sender.play(kind, payload, into)) {
            into.truncate(length);
        }
        Some(to)
    }

    /// This RTP packet is sent to the side that does not speak it.
    pub(super) fn note_sent(&self, speaker: Side, packet: &[u8]) {
        let [a, b] = &*self.counters;
        if let Some([_, _, high, low]) = packet.first_chunk() {
            let seq = u64::from(u16::from_be_bytes([*high, *low]));
            (if speaker == Side::A { b } else { a }).heard_seq.store(seq + 1, Ordering::Relaxed);
        }
    }

    pub(super) fn send_key(&mut self, side: Side, key: PressedKey) {
        let [a, b] = &mut self.halves;
        match side {
            Side::A => a.dtmf_sender.press(key),
            Side::B => b.dtmf_sender.press(key),
        }
    }

    /// Decides what becomes of a datagram. Keys go to `events`, translated RTCP to `report`.
    pub(super) fn handle_datagram(
        &mut self,
        arrival: DatagramArrival,
        datagram: &mut [u8],
        report: &mut Vec<u8>,
        events: &mut Vec<RelayEvent>,
    ) -> DatagramAction {
        let DatagramArrival { now_ms, side, port, from } = arrival;
        let [a, b] = &mut self.halves;
        let [of_a, of_b] = &*self.counters;
        let (speaks, hears, counters) = match side {
            Side::A => (a, b, of_a),
            Side::B => (b, a, of_b),
        };
        // RTCP on the RTP port is told by its second byte (RFC 5761 §4).
        let muxed = matches!(datagram.get(1), Some(192..=223));
        let source = match port {
            PortKind::Rtp => &speaks.rtp,
            PortKind::Rtcp => &speaks.rtcp,
        };
        let moved = || port == PortKind::Rtp && !muxed && speaks.is_moved(datagram);
        let believed = source.accepts(from, now_ms) || moved();
        let fate = if self.own.contains(&from) || !believed {
            DatagramAction::UnknownSource
        } else if port == PortKind::Rtp && !muxed {
            let tell = |digit, method| {
                events.push(RelayEvent::Digit { call: self.call, side, digit, method })
            };
            let stages = AudioStages {
                transcoder: self.transcoder.as_deref_mut(),
                overlay: self.overlay.as_deref_mut(),
            };
            handle_rtp(arrival, datagram, speaks, hears, stages, counters, tell)
        } else {
            handle_rtcp(arrival, datagram, speaks, hears, counters, report)
        };
        match fate {
            DatagramAction::UnknownSource => add(&counters.unknown_sources, 1),
            DatagramAction::Malformed => add(&counters.malformed, 1),
            DatagramAction::UnknownPayload => add(&counters.unknown_payloads, 1),
            DatagramAction::ForwardRtp(_)
            | DatagramAction::ForwardKey(..)
            | DatagramAction::Transcoded
            | DatagramAction::ForwardRtcp(_)
            | DatagramAction::Discarded => {}
        }
        fate
    }

    /// Sides that have spoken and then say nothing for `quiet_ms`, once each.
    pub(super) fn find_silent(&mut self, now_ms: u64, quiet_ms: u64, events: &mut Vec<RelayEvent>) {
        for (half, side) in self.halves.iter_mut().zip([Side::A, Side::B]) {
            let since = half.last_rtp_ms.filter(|_| half.target.is_some() && !half.is_silent);
            if since.is_some_and(|at| now_ms.saturating_sub(at) >= quiet_ms) {
                half.is_silent = true;
                events.push(RelayEvent::Silent { call: self.call, side });
            }
        }
    }
}

/// The optional processing that a call's audio passes through.
struct AudioStages<'a> {
    transcoder: Option<&'a mut Transcoder>,
    overlay: Option<&'a mut Overlay>,
}

fn handle_rtp(
    DatagramArrival { now_ms, side, from, .. }: DatagramArrival,
    datagram: &mut [u8],
    speaks: &mut RelayHalf,
    hears: &mut RelayHalf,
    AudioStages { transcoder, overlay }: AudioStages<'_>,
    counters: &SideCounters,
    tell: impl FnMut(char, weir_media_rules::dtmf::DtmfMethod),
) -> DatagramAction {
    let Some(packet) = packet::parse(datagram) else { return DatagramAction::Malformed };
    speaks.rtp.latch(from, now_ms);
    speaks.received_rtp(now_ms);
    counters.set_last_packet(now_ms);
    // A sender uses its receiver's numbers (RFC 3264 §5.1), or so it should.
    let number = packet.payload_type;
    let kind = match transcoder {
        // Each was told its own numbers.
        Some(_) => speaks.kind(number),
        None => hears.kind(number).or_else(|| speaks.kind(number)),
    };
    match kind {
        Some(kind) => {
            speaks.clock_khz = clock_khz(kind).unwrap_or(speaks.clock_khz);
            if kind.is_voice() {
                speaks.spoken = Some(kind);
            }
            speaks.dtmf.handle_packet(&packet, kind, tell);
        }
        None if number == COMFORT_NOISE => {}
        None => return DatagramAction::UnknownPayload,
    }
    let head = PacketHead::of(&packet);
    add(&counters.packets, 1);
    add(&counters.bytes, u64::try_from(datagram.len()).unwrap_or(0));
    counters.tap.copy(kind, datagram);
    let is_mixed = overlay.is_some_and(|overlay| {
        // What nobody hears, the supervisor does not either.
        if let Some(kind) = kind.filter(|_| hears.is_receiving() && hears.music.is_none()) {
            overlay.handle_packet(side, kind, &packet);
        }
        overlay.is_heard_by(side.other())
    });
    if let Some(transcoder) = transcoder {
        let Some(kind) = kind.filter(|_| hears.is_receiving()) else {
            return DatagramAction::Discarded;
        };
        transcoder.handle_packet(now_ms, side, kind, &packet);
        return DatagramAction::Transcoded;
    }
    if hears.music.is_some() || is_mixed {
        return DatagramAction::Discarded;
    }
    let Some(to) = hears.rtp.to().filter(|_| hears.is_receiving()) else {
        speaks.direction.mark_gap();
        speaks.dtmf_sender.clear();
        return DatagramAction::Discarded;
    };
    let lost = speaks.direction.forward(now_ms, from, speaks.clock_khz, head, datagram);
    counters.add_lost(lost);
    match kind.and_then(|kind| speaks.dtmf_sender.play(kind, head.payload_bytes, datagram)) {
        Some(length) => DatagramAction::ForwardKey(to, length),
        None => DatagramAction::ForwardRtp(to),
    }
}

fn handle_rtcp(
    DatagramArrival { now_ms, port, from, .. }: DatagramArrival,
    datagram: &[u8],
    speaks: &mut RelayHalf,
    hears: &mut RelayHalf,
    counters: &SideCounters,
    report: &mut Vec<u8>,
) -> DatagramAction {
    if reports::translate(datagram, &speaks.direction, &hears.direction, report).is_err() {
        return DatagramAction::Malformed;
    }
    match port {
        PortKind::Rtp => speaks.rtp.latch(from, now_ms),
        PortKind::Rtcp => speaks.rtcp.latch(from, now_ms),
    }
    speaks.received_rtp(now_ms);
    counters.set_last_packet(now_ms);
    match hears.rtcp.to().filter(|_| hears.is_receiving() && !report.is_empty()) {
        Some(to) => DatagramAction::ForwardRtcp(to),
        None => DatagramAction::Discarded,
    }
}
