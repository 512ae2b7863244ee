//! One browser's line as the thread sees it: its session, and our own numbers on
//! what it is sent, which go on whichever call it hears.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use str0m::Input;
use str0m::media::{Mid, Pt};
use str0m::rtp::{RtpWrite, SeqNo};
use tokio::sync::watch;
use weir_video::webrtc::session::{PathQuality, SessionEvents, WebrtcSession, WebrtcSocket};

use super::browser_audio::BrowserPacket;
use super::commands::{BrowserConnection, NewLine};

/// Steps of Opus' RTP clock in a millisecond, and in 20.
const STEPS_PER_MS: u128 = 48;
const FRAME_STEPS: u32 = 960;
/// A call's clock that moves further at once began anew.
const TIMESTAMP_JUMP_MIN_DURATION: Duration = Duration::from_secs(10);
/// More packets in a row were not lost: it began anew.
const LOST_MAX: u16 = 100;

/// What was sent last.
#[derive(Debug, Clone, Copy)]
struct LastSent {
    /// The call that the packet belonged to.
    call: u64,
    /// On that call's clock.
    timestamp: u32,
    at: Instant,
}

/// A browser's WebRTC session, with RTP numbering that continues across calls.
pub(super) struct BrowserLine {
    pub(super) session: WebrtcSession,
    pub(super) connection: watch::Sender<BrowserConnection>,
    pub(super) measured: PathQuality,
    mid: Mid,
    pt: Pt,
    seq: u64,
    timestamp: u32,
    last: Option<LastSent>,
}

impl BrowserLine {
    /// Random beginnings (RFC 3550 §5.1).
    pub(super) fn new(newcomer: NewLine, seq: u16, timestamp: u32, now: Instant) -> Self {
        let NewLine { opened, connection, .. } = newcomer;
        Self {
            session: WebrtcSession::new(opened.rtc, opened.ufrag, now),
            connection,
            measured: PathQuality::default(),
            mid: opened.mid,
            pt: opened.pt,
            // Small enough that its first wrap is one that a receiver sees.
            seq: u64::from(seq >> 1),
            timestamp,
            last: None,
        }
    }

    pub(super) fn receive(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        from: SocketAddr,
        datagram: &[u8],
    ) -> (bool, SessionEvents) {
        self.session.receive(now, wire, from, datagram)
    }

    pub(super) fn hear(
        &mut self,
        now: Instant,
        wire: &WebrtcSocket,
        audio_id: u64,
        heard: BrowserPacket,
    ) -> SessionEvents {
        if !self.session.connected() {
            return SessionEvents::default();
        }
        let marker = self.advance(now, audio_id, &heard);
        let (mid, pt, seq, timestamp) = (self.mid, self.pt, self.seq, self.timestamp);
        let payload: Arc<[u8]> = heard.payload.into();
        self.session.run(now, wire, |rtc| {
            if let Some(stream) = rtc.direct_api().stream_tx_by_mid(mid, None) {
                let packet = RtpWrite::new(pt, SeqNo::from(seq), timestamp, now, payload);
                stream.write_rtp(packet.marker(marker).nackable(false));
            }
            rtc.handle_input(Input::Timeout(now))
        })
    }

    /// To the next packet's numbers; whether sound begins with it.
    fn advance(&mut self, now: Instant, call: u64, packet: &BrowserPacket) -> bool {
        let Some(last) = self.last.replace(LastSent { call, timestamp: packet.timestamp, at: now })
        else {
            return true;
        };
        let passed = now.saturating_duration_since(last.at).as_millis() * STEPS_PER_MS;
        let step = packet.timestamp.wrapping_sub(last.timestamp);
        let goes_on = last.call == call && step > 0 && u128::from(step) < gap();
        let step = if goes_on { step } else { u32::try_from(passed).unwrap_or(0).max(FRAME_STEPS) };
        let ahead = if goes_on && packet.ahead <= LOST_MAX { packet.ahead } else { 1 };
        self.timestamp = self.timestamp.wrapping_add(step);
        self.seq += u64::from(ahead.max(1));
        !goes_on || (ahead == 1 && step > FRAME_STEPS * 6)
    }
}

fn gap() -> u128 {
    TIMESTAMP_JUMP_MIN_DURATION.as_millis() * STEPS_PER_MS
}
