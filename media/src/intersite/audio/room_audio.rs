//! A conference's channel towards its own site: frames of the room become RTP, as
//! if a telephone were there, and back. Where everybody in the room is silent,
//! nothing is said.

use weir_media_rules::sip::sdp::PayloadKind;

use crate::codec::g711::{A_SILENCE, a_encode, mu_decode};
use crate::packet;
use crate::packet::{RandomStart, RtpPacket};
use crate::rtp::local_participant::{LocalParticipant, MixerFrame};

const FRAME_SAMPLES: usize = 160;
const FRAME_STEPS: u32 = 160;
const TICK_MS: u64 = 20;
/// So much silence is said as it is, lest every pause between words cost a
/// beginning: 200 ms.
const SILENT_FRAMES: u32 = 10;
/// The room's frames may be so many steps from where our clock expects them.
const ASTRAY_STEPS: u64 = 5;
/// The other value of A-law next to none.
const A_SILENCE_BELOW: u8 = 0x55;

/// Converts between a conference room's frames and RTP.
#[derive(Debug)]
pub(super) struct RoomAudio {
    line: LocalParticipant,
    /// When the next frame is due, in 20 ms steps of the local clock.
    step: Option<u64>,
    silent: u32,
    seq: u16,
}

/// What the room says in 20 ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RoomOutput {
    /// Written as RTP.
    Rtp,
    /// From here on nothing.
    FellSilent,
    Silence,
}

fn in_a_law(frame: &MixerFrame) -> Option<[u8; FRAME_SAMPLES]> {
    match frame {
        MixerFrame::Linear(samples) => Some(samples.map(a_encode)),
        MixerFrame::Coded(PayloadKind::Pcma, bytes) => Some(*bytes),
        MixerFrame::Coded(PayloadKind::Pcmu, bytes) => {
            Some(bytes.map(|byte| a_encode(mu_decode(byte))))
        }
        MixerFrame::Coded(PayloadKind::G722 | PayloadKind::Opus | PayloadKind::Event, _) => None,
    }
}

impl RoomAudio {
    pub(super) fn new(line: LocalParticipant) -> Self {
        Self { line, step: None, silent: 0, seq: 0 }
    }

    /// The next frame that waits, if one does.
    pub(super) fn hear(
        &mut self,
        now_ms: u64,
        payload_type: u8,
        first: RandomStart,
        into: &mut Vec<u8>,
    ) -> Option<RoomOutput> {
        let frame = self.line.from_room.try_recv().ok()?;
        let by_clock = now_ms / TICK_MS;
        let step = self.step.filter(|step| step.abs_diff(by_clock) <= ASTRAY_STEPS);
        let step = step.unwrap_or(by_clock);
        self.step = Some(step + 1);
        let Some(payload) = in_a_law(&frame) else { return Some(RoomOutput::Silence) };
        let silent = payload.iter().all(|byte| matches!(*byte, A_SILENCE | A_SILENCE_BELOW));
        self.silent = if silent { self.silent.saturating_add(1) } else { 0 };
        if self.silent > SILENT_FRAMES {
            let fell = self.silent == SILENT_FRAMES + 1;
            return Some(if fell { RoomOutput::FellSilent } else { RoomOutput::Silence });
        }
        // Time stamps wrap; what lies above counts for nothing.
        let step = u32::try_from(step & u64::from(u32::MAX)).unwrap_or(0);
        let timestamp = step.wrapping_mul(FRAME_STEPS).wrapping_add(first.timestamp);
        let (seq, ssrc) = (self.seq, first.ssrc);
        RtpPacket { marker: false, payload_type, seq, timestamp, ssrc, payload: &payload }
            .write(into);
        self.seq = seq.wrapping_add(1);
        Some(RoomOutput::Rtp)
    }

    /// `false`: the room does not read.
    pub(super) fn send(&self, packet: &[u8]) -> bool {
        let payload = packet::parse(packet).map(|packet| packet.payload);
        let Some(bytes) = payload.and_then(|payload| payload.as_array::<FRAME_SAMPLES>()) else {
            return true;
        };
        self.line.to_room.try_send(MixerFrame::Coded(PayloadKind::Pcma, *bytes)).is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::sync::mpsc;

    const FIRST: RandomStart = RandomStart { ssrc: 1, seq: 0, timestamp: 0 };

    /// A room falls silent and speaks again: 200 ms of silence are said, then
    /// none, and the time stamps tell how long it was.
    #[test]
    fn a_silent_room_costs_nothing() {
        let (to_room, _room) = mpsc::channel(10);
        let (room, from_room) = mpsc::channel(10);
        let mut line = RoomAudio::new(LocalParticipant { to_room, from_room });
        let mut into = Vec::new();
        let mut hear = |n: u64, loud: bool| {
            let sample = if loud { 900 } else { 0 };
            room.try_send(MixerFrame::Linear([sample; FRAME_SAMPLES])).unwrap();
            line.hear(n * TICK_MS, 8, FIRST, &mut into).unwrap()
        };
        let said: Vec<_> = (0..100).map(|n| hear(n, n == 0 || n == 99)).collect();
        let fell = said.iter().position(|said| *said == RoomOutput::FellSilent).unwrap();
        assert_eq!(fell, 11);
        assert!(said[..fell].iter().all(|said| *said == RoomOutput::Rtp));
        assert!(said[fell + 1..99].iter().all(|said| *said == RoomOutput::Silence));
        assert_eq!(said[99], RoomOutput::Rtp);
        assert_eq!(packet::parse(&into).unwrap().timestamp, 99 * FRAME_STEPS);
        assert_eq!(a_encode(0), A_SILENCE);
    }
}
