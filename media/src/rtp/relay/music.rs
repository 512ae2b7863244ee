//! What somebody hears who waits: a sound that plays again and again in the place of the other
//! side. It refuses to play in a codec that the waiting telephone does not take, and then it is
//! silent.

use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::directory::Codec;

use crate::audio::{FRAME_BYTES, Music};
use crate::packet::RtpPacket;

/// Music has an SSRC of its own, so that the relay treats it as a new source.
const SSRC: u32 = 1;

/// Towards one side.
#[derive(Debug)]
pub(super) struct MusicPlayer {
    music: Music,
    frame: usize,
    seq: u16,
    timestamp: u32,
}

fn codec(kind: PayloadKind) -> Option<Codec> {
    match kind {
        PayloadKind::Pcma => Some(Codec::Pcma),
        PayloadKind::Pcmu => Some(Codec::Pcmu),
        PayloadKind::G722 => Some(Codec::G722),
        PayloadKind::Opus | PayloadKind::Event => None,
    }
}

impl MusicPlayer {
    pub(super) fn new(music: Music) -> Self {
        Self { music, frame: 0, seq: 0, timestamp: 0 }
    }

    /// The next 20 ms for a telephone that takes these formats and speaks `last` itself.
    pub(super) fn tick(
        &mut self,
        formats: &[(u8, PayloadKind)],
        last: Option<PayloadKind>,
        into: &mut Vec<u8>,
    ) -> bool {
        let plays = |kind: PayloadKind| self.music.get(&codec(kind)?);
        let own = formats.iter().filter(|(_, kind)| Some(*kind) == last);
        let chosen = own.chain(formats).find_map(|(number, kind)| Some((*number, plays(*kind)?)));
        let Some((payload_type, clip)) = chosen else { return false };
        let frame = clip.frame(self.frame % clip.frames().max(1));
        self.frame = self.frame.wrapping_add(1);
        let Some(payload) = frame else { return false };
        let (seq, timestamp) = (self.seq, self.timestamp);
        let packet = RtpPacket {
            marker: false,
            payload_type,
            seq,
            timestamp,
            ssrc: SSRC,
            payload: &payload,
        };
        packet.write(into);
        self.seq = self.seq.wrapping_add(1);
        self.timestamp = self.timestamp.wrapping_add(FRAME_BYTES as u32);
        true
    }
}
