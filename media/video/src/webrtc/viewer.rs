//! One viewer: its WebRTC session, its own numbers on the packets it is sent, and
//! how far it has come. What breaks in here ends this viewer and no other.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use str0m::rtp::{RtpWrite, SeqNo};
use str0m::{Input, Rtc, RtcError};
use weir_media_rules::video::UnitCodec;

use super::commands::NewViewer;
use super::commands::ViewerId;
use super::offer::AgreedFormat;
use super::pack::PackedFrame;
use super::picture::PictureShared;
use super::session::{SessionEvents, WebrtcSession, WebrtcSocket};
use super::stage::{CatchUpPosition, NextPacket, PictureBuffer};

/// A late viewer gets so many packets so often: some 50 Mbit/s, which the road to
/// it and its socket can take.
const CATCH_UP_PACKETS_MAX: usize = 64;
const CATCH_UP_INTERVAL: Duration = Duration::from_millis(10);

/// What a viewer is being shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ViewerProgress {
    /// Nothing before the next key frame.
    Waiting,
    /// What came before it did.
    Catching(CatchUpPosition),
    Live,
}

/// One viewer's WebRTC session and position in the stream.
pub(crate) struct BrowserViewer {
    pub(crate) id: ViewerId,
    pub(crate) picture: Arc<PictureShared>,
    pub(crate) session: WebrtcSession,
    formats: Vec<AgreedFormat>,
    /// The next numbers of picture and of sound.
    seq: [u64; 2],
    progress: ViewerProgress,
}

impl BrowserViewer {
    /// `first_seq`: random (RFC 3550 §5.1).
    pub(crate) fn new(newcomer: NewViewer, first_seq: u16, now: Instant) -> Self {
        let NewViewer { id, picture, opened } = newcomer;
        let (rtc, formats, ufrag) = (opened.rtc, opened.formats, opened.ufrag);
        Self {
            id,
            picture,
            session: WebrtcSession::new(rtc, ufrag, now),
            formats,
            // Small enough that its first wrap is one that a receiver sees.
            seq: [u64::from(first_seq >> 1); 2],
            progress: ViewerProgress::Waiting,
        }
    }

    pub(crate) fn waits(&self) -> bool {
        self.session.connected() && self.progress == ViewerProgress::Waiting
    }

    /// A late viewer is looked at soon, whatever its session waits for.
    fn hurry(&mut self, now: Instant) {
        if self.is_catching_up() {
            self.session.due = self.session.due.min(now + CATCH_UP_INTERVAL);
        }
    }

    fn run(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        act: impl FnOnce(&mut Rtc) -> Result<(), RtcError>,
    ) -> SessionEvents {
        let events = self.session.run(now, wire, act);
        self.hurry(now);
        events
    }

    pub(crate) fn tick(&mut self, now: Instant, wire: &WebrtcSocket) -> SessionEvents {
        let events = self.session.tick(now, wire);
        self.hurry(now);
        events
    }

    /// And whether it was this viewer's.
    pub(crate) fn receive(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        from: SocketAddr,
        datagram: &[u8],
    ) -> (bool, SessionEvents) {
        let (accepted, events) = self.session.receive(now, wire, from, datagram);
        self.hurry(now);
        (accepted, events)
    }

    /// It is there: shows it what there is.
    pub(crate) fn begin(&mut self, now: Instant, stage: &mut PictureBuffer) {
        self.progress = stage.begin().map_or(ViewerProgress::Waiting, ViewerProgress::Catching);
        if self.progress == ViewerProgress::Waiting {
            stage.want_key();
        }
        self.session.due = now;
    }

    /// Something is missing from the picture.
    pub(crate) fn wait(&mut self) {
        self.progress = ViewerProgress::Waiting;
    }

    pub(crate) fn show(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        frame: &PackedFrame,
        ticks: u32,
    ) -> SessionEvents {
        let sees = match self.progress {
            _ if frame.is_sound() => true,
            ViewerProgress::Live => true,
            ViewerProgress::Waiting => frame.key,
            // It comes to this frame by itself.
            ViewerProgress::Catching(_) => false,
        };
        if !self.session.connected() || !sees {
            return SessionEvents::default();
        }
        if !frame.is_sound() {
            self.progress = ViewerProgress::Live;
        }
        let last = frame.payloads.len().saturating_sub(1);
        let payloads = frame.payloads.iter().enumerate();
        let packets = payloads.map(|(number, payload)| (payload.clone(), ticks, number == last));
        self.send(now, wire, Some(frame.codec), packets)
    }

    /// The next packets of a late viewer.
    pub(crate) fn catch_up(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        stage: &mut PictureBuffer,
    ) -> SessionEvents {
        let mut packets = Vec::new();
        while packets.len() < CATCH_UP_PACKETS_MAX {
            let ViewerProgress::Catching(place) = self.progress else { break };
            self.progress = match stage.next(place) {
                NextPacket::Payload { payload, ticks, marker, then } => {
                    packets.push((payload.clone(), ticks, marker));
                    ViewerProgress::Catching(then)
                }
                NextPacket::Caught => ViewerProgress::Live,
                NextPacket::Gone => {
                    stage.begin().map_or(ViewerProgress::Waiting, ViewerProgress::Catching)
                }
            };
        }
        if self.progress == ViewerProgress::Waiting {
            stage.want_key();
        }
        self.send(now, wire, stage.codec(), packets.into_iter())
    }

    pub(crate) fn is_catching_up(&self) -> bool {
        matches!(self.progress, ViewerProgress::Catching(_))
    }

    fn send(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        codec: Option<UnitCodec>,
        packets: impl Iterator<Item = (Arc<[u8]>, u32, bool)>,
    ) -> SessionEvents {
        let format = self.formats.iter().find(|format| Some(format.codec) == codec).copied();
        let Some(AgreedFormat { mid, pt, codec }) = format else { return self.tick(now, wire) };
        let is_picture = matches!(codec, UnitCodec::H264 | UnitCodec::H265 | UnitCodec::Vp8);
        let mut seq = self.seq[usize::from(!is_picture)];
        let next = &mut seq;
        let events = self.run(now, wire, |rtc| {
            if let Some(stream) = rtc.direct_api().stream_tx_by_mid(mid, None) {
                for (payload, ticks, marker) in packets {
                    let number = SeqNo::from(*next);
                    let packet = RtpWrite::new(pt, number, ticks, now, payload);
                    stream.write_rtp(packet.marker(marker && is_picture).nackable(is_picture));
                    *next += 1;
                }
            }
            rtc.handle_input(Input::Timeout(now))
        });
        self.seq[usize::from(!is_picture)] = seq;
        events
    }
}
