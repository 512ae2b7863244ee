//! A participant inside the process: frames go in and come out by channels. For
//! audio links to other sites, announcements and recordings. Whoever is slow loses
//! frames; the room waits for nobody.

use tokio::sync::mpsc;
use weir_media_rules::sip::sdp::PayloadKind;

use super::jitter::{FRAME_SAMPLES, MixerJitterBuffer};
use super::law::Law;

/// Frames that may wait in each direction: 200 ms.
const FRAMES_WAITING_MAX: usize = 10;

/// 20 ms of sound at 8 kHz.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MixerFrame {
    Linear([i16; FRAME_SAMPLES]),
    /// G.711: PCMA or PCMU, nothing else is heard.
    Coded(PayloadKind, [u8; FRAME_SAMPLES]),
}

impl MixerFrame {
    /// `None`: it is not G.711.
    pub fn samples(self) -> Option<[i16; FRAME_SAMPLES]> {
        match self {
            Self::Linear(samples) => Some(samples),
            Self::Coded(kind, bytes) => {
                let mut samples = [0; FRAME_SAMPLES];
                samples
                    .iter_mut()
                    .zip(Law::of(kind)?.decode(&bytes))
                    .for_each(|(to, from)| *to = from);
                Some(samples)
            }
        }
    }
}

/// The outer end. Dropping it leaves the seat silent.
#[derive(Debug)]
pub struct LocalParticipant {
    /// Into the room. Full: the frame is dropped.
    pub to_room: mpsc::Sender<MixerFrame>,
    /// Out of the room, one every 20 ms. Not read in time: frames are lost.
    pub from_room: mpsc::Receiver<MixerFrame>,
}

/// The inner end.
#[derive(Debug)]
pub(super) struct LocalParticipantEnd {
    from_participant: mpsc::Receiver<MixerFrame>,
    to_participant: mpsc::Sender<MixerFrame>,
    law: Option<Law>,
}

/// `wants`: what comes out; samples if it is none of G.711's two.
pub(super) fn pair(wants: Option<PayloadKind>) -> (LocalParticipant, LocalParticipantEnd) {
    let (to_room, from_participant) = mpsc::channel(FRAMES_WAITING_MAX);
    let (to_participant, from_room) = mpsc::channel(FRAMES_WAITING_MAX);
    let law = wants.and_then(Law::of);
    (
        LocalParticipant { to_room, from_room },
        LocalParticipantEnd { from_participant, to_participant, law },
    )
}

impl LocalParticipantEnd {
    pub(super) fn law(&self) -> Option<Law> {
        self.law
    }

    /// How many frames came since the last tick, and how many found no room.
    pub(super) fn receive(&mut self, jitter: &mut MixerJitterBuffer) -> (u64, u64) {
        let (mut received, mut lost) = (0, 0);
        for _ in 0..FRAMES_WAITING_MAX {
            let Ok(frame) = self.from_participant.try_recv() else { break };
            let Some(samples) = frame.samples() else { continue };
            received += 1;
            lost += u64::from(!jitter.append(&samples));
        }
        (received, lost)
    }

    /// Whether its owner is gone.
    pub(super) fn is_closed(&self) -> bool {
        self.to_participant.is_closed()
    }

    /// `false`: its owner is not reading.
    pub(super) fn send(&self, frame: MixerFrame) -> bool {
        self.to_participant.try_send(frame).is_ok()
    }
}
