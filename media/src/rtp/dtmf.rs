//! Hears the keys that one sender presses, in its RTP: as events (RFC 4733), or,
//! where it has none of these, as tones in G.711. It tells each key once and does
//! nothing about it.

use weir_media_rules::dtmf::tone::ToneDetector;
use weir_media_rules::dtmf::{DtmfMethod, event};
use weir_media_rules::sip::sdp::PayloadKind;

use super::law::Law;
use crate::packet::RtpPacket;

/// Sound that was not sent or was lost counts as silence; no more of it is put
/// in than ends any tone.
const SILENCE_STEPS_MAX: u32 = 800;

/// Detects one sender's DTMF keys, as RFC 4733 events or as tones.
#[derive(Debug, Default)]
pub(crate) struct DtmfDetector {
    events: event::DtmfReader,
    tones: Option<Box<Tones>>,
}

#[derive(Debug, Default)]
struct Tones {
    detector: ToneDetector,
    ssrc: u32,
    /// Where the sound goes on; `None`: nothing came yet.
    next: Option<u32>,
}

/// What a payload type stands for.
pub(crate) fn kind_of(formats: &[(u8, PayloadKind)], payload_type: u8) -> Option<PayloadKind> {
    formats.iter().find(|(number, _)| *number == payload_type).map(|(_, kind)| *kind)
}

impl DtmfDetector {
    /// Tones are listened for where `formats` have no events, and where it is to be
    /// `keen`: a gateway may agree to events and pass tones on.
    pub(crate) fn new(formats: &[(u8, PayloadKind)], keen: bool) -> Self {
        let mut ear = Self::default();
        ear.set_formats(formats, keen);
        ear
    }

    /// The same, in the middle of a stream: a key that is down stays one key.
    pub(crate) fn set_formats(&mut self, formats: &[(u8, PayloadKind)], keen: bool) {
        let events = formats.iter().any(|(_, kind)| *kind == PayloadKind::Event);
        if keen || !events {
            self.tones.get_or_insert_default();
        } else {
            self.tones = None;
        }
    }

    /// Whether keys may come as tones.
    pub(crate) fn needs_voice(&self) -> bool {
        self.tones.is_some()
    }

    /// A packet as its sender numbered it; each key in it goes to `told`.
    pub(crate) fn handle_packet(
        &mut self,
        packet: &RtpPacket<'_>,
        kind: PayloadKind,
        mut on_key: impl FnMut(char, DtmfMethod),
    ) {
        let law = match kind {
            PayloadKind::Event => {
                let key = self.events.handle_payload(packet.ssrc, packet.timestamp, packet.payload);
                if let Some(digit) = key {
                    on_key(digit, DtmfMethod::Event);
                }
                return;
            }
            PayloadKind::Pcmu => Law::Mu,
            PayloadKind::Pcma => Law::A,
            PayloadKind::G722 | PayloadKind::Opus => return,
        };
        if let Some(tones) = &mut self.tones {
            tones.handle_packet(packet, law, |digit| on_key(digit, DtmfMethod::Tone));
        }
    }
}

impl Tones {
    fn handle_packet(&mut self, packet: &RtpPacket<'_>, law: Law, mut on_key: impl FnMut(char)) {
        let next = self.next.filter(|_| self.ssrc == packet.ssrc).unwrap_or(packet.timestamp);
        let missing = packet.timestamp.wrapping_sub(next);
        // Repeated or overtaken; a clock that really began anew is far off.
        if missing.wrapping_neg() <= SILENCE_STEPS_MAX && missing != 0 {
            return;
        }
        self.detector.process((0..missing.min(SILENCE_STEPS_MAX)).map(|_| 0), &mut on_key);
        self.detector.process(law.decode(packet.payload), &mut on_key);
        let length = u32::try_from(packet.payload.len()).unwrap_or(0);
        self.ssrc = packet.ssrc;
        self.next = Some(packet.timestamp.wrapping_add(length));
    }
}
