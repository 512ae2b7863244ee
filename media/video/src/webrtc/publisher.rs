//! A browser or an encoder that pushes by WHIP (RFC 9725). Its packets are decrypted here and
//! handed on unread. A camera has one stream, the first to come; a seat of a meeting may have a
//! large and a small layer (RFC 8853).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use str0m::Input;
use str0m::media::KeyframeRequestKind;
use str0m::rtp::{RtpHeader, RtpPacket, Ssrc};
use tokio::sync::mpsc;
use weir_media_rules::camera::{RtpCodec, RtpTrack, SourceFormat};
use weir_media_rules::video::UnitCodec;

use super::offer::{AgreedFormat, Opened};
use super::session::{SessionEvents, WebrtcSession, WebrtcSocket};
use super::stage::KEY_FRAME_REQUEST_INTERVAL;
use crate::camera::PushedPacket;

/// The RTP stream id (RFC 8852) of the small layer. Any other, or none, is the large layer's.
const SMALL_RID: &str = "s";
const LARGE: usize = 0;
const SMALL: usize = 1;
/// A seat may switch all its layers off, so only its session tells whether it is still there. A
/// mobile network may stall for seconds.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(15);

/// With many publishers, datagrams wait at the port for so long for each of them.
const READ_DELAY_PER_PUBLISHER: Duration = Duration::from_micros(200);
const READ_DELAY_PUBLISHERS_MIN: usize = 8;
const READ_DELAY_MAX: Duration = Duration::from_millis(10);
/// So many datagrams at once are batch enough, and more might overflow the socket's buffer.
const READ_BATCH_MAX: usize = 96;

/// Every codec that may be agreed on, in the order of the tracks.
const TRACKS: [(UnitCodec, RtpCodec, u32); 6] = [
    (UnitCodec::H264, RtpCodec::H264, 90_000),
    (UnitCodec::H265, RtpCodec::H265, 90_000),
    (UnitCodec::Opus, RtpCodec::Opus, 48_000),
    (UnitCodec::Alaw, RtpCodec::Alaw, 8_000),
    (UnitCodec::Mulaw, RtpCodec::Mulaw, 8_000),
    (UnitCodec::Vp8, RtpCodec::Vp8, 90_000),
];

pub(super) fn source_format() -> SourceFormat {
    let tracks = TRACKS.map(|(_, codec, clock)| RtpTrack { codec, clock, config: None });
    SourceFormat::Rtp { tracks: tracks.into(), is_ordered: false }
}

/// How long the port is left alone after `datagrams` were read from it. Each reading wakes a chain
/// of threads and the unpacking process, which costs more than a few packets do.
pub(super) fn read_delay(publishers: usize, datagrams: usize) -> Duration {
    if publishers < READ_DELAY_PUBLISHERS_MIN || !(1..READ_BATCH_MAX).contains(&datagrams) {
        return Duration::ZERO;
    }
    let publishers = u32::try_from(publishers).unwrap_or(u32::MAX);
    READ_DELAY_PER_PUBLISHER.saturating_mul(publishers).min(READ_DELAY_MAX)
}

/// Where a publisher's packets go.
pub(super) enum PushedInto {
    Stream(mpsc::Sender<PushedPacket>),
    /// With each, whether it is the small layer's.
    Layers(mpsc::Sender<(bool, PushedPacket)>),
}

/// Set for a key frame of the large layer or the only stream, and for one of the small layer.
pub(super) type WantsKey = Arc<[AtomicBool; 2]>;

#[derive(Default)]
struct PushedLayer {
    ssrc: Option<Ssrc>,
    key_requested_at: Option<Instant>,
}

pub(crate) struct Publisher {
    pub(crate) session: WebrtcSession,
    formats: Vec<AgreedFormat>,
    into: PushedInto,
    wants_key: WantsKey,
    layers: [PushedLayer; 2],
}

impl Publisher {
    pub(super) fn new(opened: Opened, into: PushedInto, wants_key: WantsKey) -> Self {
        let session = WebrtcSession::new(opened.rtc, opened.ufrag, Instant::now());
        Self { session, formats: opened.formats, into, wants_key, layers: Default::default() }
    }

    /// A camera's silence is noticed where its packets go.
    pub(super) fn has_expired(&self, now: Instant) -> bool {
        matches!(self.into, PushedInto::Layers(_))
            && self.session.expired(now, SILENCE_TIMEOUT, SILENCE_TIMEOUT)
    }

    /// Hands on what came, and asks for key frames that are wanted. Returns whether it goes on.
    pub(super) fn heed(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        events: &SessionEvents,
    ) -> bool {
        events.rtp.iter().for_each(|packet| self.hand_on(packet));
        for layer in [LARGE, SMALL] {
            let Some(ssrc) = self.take_key_request(now, layer) else { continue };
            let later = self.session.run(now, wire, |rtc| {
                if let Some(stream) = rtc.direct_api().stream_rx(&ssrc) {
                    stream.request_keyframe(KeyframeRequestKind::Pli);
                }
                rtc.handle_input(Input::Timeout(now))
            });
            later.rtp.iter().for_each(|packet| self.hand_on(packet));
        }
        !events.failed && !events.left
    }

    /// The stream to ask now. A wish that comes too soon after the last stays for later.
    fn take_key_request(&mut self, now: Instant, index: usize) -> Option<Ssrc> {
        let (layer, wanted) = (self.layers.get_mut(index)?, self.wants_key.get(index)?);
        let may_ask =
            layer.key_requested_at.is_none_or(|at| now >= at + KEY_FRAME_REQUEST_INTERVAL);
        let ssrc = layer.ssrc.filter(|_| may_ask && wanted.swap(false, Ordering::Relaxed))?;
        layer.key_requested_at = Some(now);
        Some(ssrc)
    }

    /// A browser names the layer in its first packets only. `None`: it is one layer too many.
    fn layer_of(&mut self, header: &RtpHeader) -> Option<usize> {
        let known = self.layers.iter().position(|layer| layer.ssrc == Some(header.ssrc));
        known.or_else(|| {
            let is_small = matches!(self.into, PushedInto::Layers(_))
                && header.ext_vals.rid.is_some_and(|rid| &*rid == SMALL_RID);
            let index = if is_small { SMALL } else { LARGE };
            let layer = self.layers.get_mut(index)?;
            (*layer.ssrc.get_or_insert(header.ssrc) == header.ssrc).then_some(index)
        })
    }

    fn hand_on(&mut self, packet: &RtpPacket) {
        let header = &packet.header;
        let format = self.formats.iter().find(|format| format.pt == header.payload_type);
        let mut tracks = (0..).zip(TRACKS);
        let found = format.and_then(|format| tracks.find(|(_, track)| track.0 == format.codec));
        let Some((track, (_, codec, _))) = found else { return };
        let layer = if codec.has_pictures() { self.layer_of(header) } else { Some(LARGE) };
        let Some(layer) = layer else { return };
        let mut bytes = Vec::with_capacity(12 + packet.payload.len());
        bytes.extend([0x80, u8::from(header.marker) << 7]);
        bytes.extend((*packet.seq_no as u16).to_be_bytes());
        bytes.extend(header.timestamp.to_be_bytes());
        bytes.extend([0; 4]);
        bytes.extend_from_slice(&packet.payload);
        // A packet that finds the queue full is missed by its number, like any lost one.
        let _is_queued = match &self.into {
            PushedInto::Stream(into) => into.try_send((track, bytes)).is_ok(),
            PushedInto::Layers(into) => into.try_send((layer == SMALL, (track, bytes))).is_ok(),
        };
    }
}
