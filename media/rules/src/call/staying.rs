//! Who talks on when the other one goes: what it offers, and how it was spoken to. A call that it
//! is led to begins with that, so that its telephone sees one session (RFC 3264 §8).

use core::net::SocketAddr;

use serde::{Deserialize, Serialize};

use super::{Bridge, CallState, Side};
use crate::sip::sdp::{Audio, Direction, SdpWriter, read};

/// See the module.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct StayingParty {
    /// As if it called.
    pub offer: String,
    writer: SdpWriter,
    audio: Audio,
}

impl StayingParty {
    /// Somebody who was rung to be connected, and has answered with this.
    pub fn answered(writer: SdpWriter, audio: Audio) -> Self {
        let audio = Audio { direction: Direction::Both, ..audio };
        let offer = writer.clone().continued_at(audio.rtp).write(&audio);
        Self { offer, writer, audio }
    }

    /// Whether it said by this that its sound goes where it went before, and comes as before.
    pub fn is_unchanged(&self, sdp: &str) -> bool {
        read(sdp).is_ok_and(|session| {
            let Audio { rtp, rtcp, direction, .. } = session.audio;
            (rtp, rtcp, direction) == (self.audio.rtp, self.audio.rtcp, Direction::Both)
        })
    }

    /// Where its sound goes, and what it takes.
    pub fn audio(&self) -> &Audio {
        &self.audio
    }

    fn writer_at(self, address: SocketAddr) -> SdpWriter {
        self.writer.continued_at(address)
    }
}

impl Bridge {
    /// One of two who talk. Whoever was put on hold wants to talk all the same.
    pub fn staying(&self, side: Side) -> Option<StayingParty> {
        let CallState::Talking(talking) = &self.state else { return None };
        let party = match side {
            Side::A => &self.shared.caller,
            Side::B => talking.callee(),
        };
        Some(StayingParty::answered(party.writer.clone(), party.offer()?))
    }

    /// Its people have talked before, to others.
    #[must_use]
    pub fn with_parties(mut self, caller: StayingParty, other: Option<StayingParty>) -> Self {
        let at = self.shared.caller.writer.address();
        self.shared.caller.writer = caller.writer_at(at);
        if let CallState::New { callee, .. } = &mut self.state
            && let Some(other) = other
        {
            callee.writer = other.writer_at(callee.writer.address());
        }
        self
    }
}
