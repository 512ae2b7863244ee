//! Somebody takes a call that rings elsewhere: his telephone has called for that, and made an
//! offer of its own. Both offers together are what an offer and its answer are elsewhere.

use super::party::Party;
use crate::sip::sdp::{Audio, SdpError, agree, read};

/// The outcome of matching the caller's offer with that of the telephone that picks up.
pub(super) struct Pickup {
    pub(super) callee: Party,
    /// To his INVITE.
    pub(super) answer: String,
}

impl Pickup {
    /// `offered`: what the caller offers, in our words.
    pub(super) fn new(mut callee: Party, offered: &Audio, sdp: &str) -> Result<Self, SdpError> {
        let session = read(sdp)?;
        let told = agree(&session.audio, offered)?;
        let taken = agree(offered, &session.audio)?;
        callee.writer.follow_offer(&session);
        let answer = callee.writer.write(&told);
        callee.answers(taken, told);
        Ok(Self { callee, answer })
    }
}
