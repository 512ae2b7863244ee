//! The session description of a leg that ends at a talk group: G.711 only.

use std::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};
use weir_media_host::random::random_u64;
use weir_media_rules::sip::sdp::{self, Audio, SdpError, SdpWriter};

use crate::rtp::is_own_address;
use crate::rtp::mixer::{RelayPeer, negotiation};

/// What was agreed on.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct TalkMedia {
    pub(crate) writer: SdpWriter,
    /// `None`: it called without an offer, and has not answered ours.
    pub(crate) theirs: Option<Audio>,
    pub(crate) signals_from: IpAddr,
}

pub(super) fn has_g711(offer: &str) -> bool {
    sdp::read(offer).is_ok_and(|session| negotiation::agreed(&session.audio).is_some())
}

impl TalkMedia {
    pub(crate) fn new(at: SocketAddr) -> Self {
        // Old telephones read the session's id into 31 bits.
        Self { writer: SdpWriter::new(random_u64() >> 33, at), theirs: None, signals_from: at.ip() }
    }

    pub(crate) fn offer(&mut self) -> String {
        self.writer.write(&negotiation::offered(&self.writer))
    }

    pub(crate) fn take_answer(&mut self, answer: &str) -> bool {
        let session = sdp::read_answer(answer, &negotiation::offered(&self.writer));
        session.map(|session| self.theirs = Some(session.audio)).is_ok()
    }

    /// Our own offer, where theirs is empty.
    pub(crate) fn answer(&mut self, offer: &str) -> Result<String, SdpError> {
        if offer.trim().is_empty() {
            return Ok(self.offer());
        }
        let session = sdp::read(offer)?;
        let agreed = negotiation::agreed(&session.audio).ok_or(SdpError::NotMixed)?;
        self.writer.follow_offer(&session);
        self.theirs = Some(session.audio);
        Ok(self.writer.write(&agreed))
    }

    /// Where its sound is, and whether it takes keys as events.
    pub(crate) fn target(&self) -> (Option<RelayPeer>, bool) {
        let (theirs, ours) = (self.theirs.as_ref(), self.writer.address().ip());
        let target = theirs.and_then(|theirs| negotiation::set_target(theirs, self.signals_from));
        let lies = |one: &RelayPeer| is_own_address(one.rtp.ip(), ours, Some(self.signals_from));
        let has_events = |theirs: &Audio| theirs.formats.iter().any(|one| !one.kind.is_voice());
        (target.filter(|target| !lies(target)), theirs.is_some_and(has_events))
    }
}
