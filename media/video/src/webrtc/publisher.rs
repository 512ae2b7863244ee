//! A browser or an encoder that pushes by WHIP (RFC 9725). Its packets are decrypted here and
//! handed on unread. Of several layers only the first to come is taken.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use str0m::media::KeyframeRequestKind;
use str0m::rtp::{RtpPacket, Ssrc};
use tokio::sync::mpsc;
use weir_media_rules::camera::{RtpCodec, RtpTrack, SourceFormat};
use weir_media_rules::video::UnitCodec;

use super::offer::{AgreedFormat, Opened};
use super::session::{SessionEvents, WebrtcSession, WebrtcSocket};
use crate::camera::PushedPacket;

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

pub(crate) struct Publisher {
    pub(crate) session: WebrtcSession,
    formats: Vec<AgreedFormat>,
    packets: mpsc::Sender<PushedPacket>,
    wants_key: Arc<AtomicBool>,
    picture: Option<Ssrc>,
}

impl Publisher {
    pub(super) fn new(
        opened: Opened,
        packets: mpsc::Sender<PushedPacket>,
        wants_key: Arc<AtomicBool>,
    ) -> Self {
        let session = WebrtcSession::new(opened.rtc, opened.ufrag, Instant::now());
        Self { session, formats: opened.formats, packets, wants_key, picture: None }
    }

    /// Hands on what came, and asks for a key frame if one is wanted. Returns whether it goes on.
    pub(super) fn heed(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        events: &SessionEvents,
    ) -> bool {
        events.rtp.iter().for_each(|packet| self.hand_on(packet));
        if let Some(ssrc) = self.picture.filter(|_| self.wants_key.swap(false, Ordering::Relaxed)) {
            let later = self.session.run(now, wire, |rtc| {
                if let Some(stream) = rtc.direct_api().stream_rx(&ssrc) {
                    stream.request_keyframe(KeyframeRequestKind::Pli);
                }
                Ok(())
            });
            later.rtp.iter().for_each(|packet| self.hand_on(packet));
        }
        !events.failed && !events.left
    }

    fn hand_on(&mut self, packet: &RtpPacket) {
        let header = &packet.header;
        let format = self.formats.iter().find(|format| format.pt == header.payload_type);
        let mut tracks = (0..).zip(TRACKS);
        let found = format.and_then(|format| tracks.find(|(_, track)| track.0 == format.codec));
        let Some((track, (_, codec, _))) = found else { return };
        if codec.has_pictures() && *self.picture.get_or_insert(header.ssrc) != header.ssrc {
            return;
        }
        let mut bytes = vec![0x80, u8::from(header.marker) << 7];
        bytes.extend((*packet.seq_no as u16).to_be_bytes());
        bytes.extend(header.timestamp.to_be_bytes());
        bytes.extend([0; 4]);
        bytes.extend_from_slice(&packet.payload);
        // A packet that finds the queue full is missed by its number, like any lost one.
        let _ = self.packets.try_send((track, bytes));
    }
}
