//! What goes into an end of a call between sites, and what comes out.

use core::net::SocketAddr;

use super::media::Telephone;
use super::message::{CloseReason, IntersiteMessage};
use crate::leg::LegEvent;
use crate::sip::reason::Reason;

/// What the owner of a leg wants.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RemoteLegCommand {
    Ring {
        code: u16,
        sdp: Option<String>,
    },
    Answer {
        sdp: String,
    },
    /// The call, before its answer; after it, what the other end wants changed.
    Refuse {
        code: u16,
        reason: String,
    },
    Reinvite {
        sdp: String,
    },
    AcceptReinvite {
        sdp: String,
    },
    Info {
        content_type: String,
        body: Vec<u8>,
    },
    HangUp {
        reason: Option<Reason>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RemoteLegInput {
    /// The first.
    Begin,
    Command(RemoteLegCommand),
    /// The stream that [`Output::Open`] asked for is there, and its first frame on
    /// its way.
    Opened,
    NotOpened,
    /// A message from the newest stream.
    Frame(IntersiteMessage),
    /// What cannot be read came on it.
    Garbage,
    /// The stream has ended.
    Lost,
    /// The other end brought a new stream, whose first frame said this.
    Resumed {
        expects: u32,
    },
    /// The node stops.
    Stop,
    Tick,
}

/// Carried out strictly in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RemoteLegOutput {
    /// Let go of any stream, and open one that begins with this.
    Open {
        first: IntersiteMessage,
    },
    /// On the newest stream.
    Send(IntersiteMessage),
    /// Let go of the stream.
    Cut,
    Notify(RemoteLegEvent),
    /// From now on our telephone is this, and the other end takes its sound on
    /// that channel.
    ConnectAudio {
        channel: u16,
        telephone: Telephone,
        towards: SocketAddr,
    },
    /// The last output of all.
    Over,
}

/// What the owner of a leg is told. `Refused`, `NoAnswer`, `CompletedElsewhere` and `Ended` are
/// last.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RemoteLegEvent {
    /// The other site has the call.
    Trying,
    /// `sdp` is empty when there is no sound yet.
    Ringing {
        code: u16,
        sdp: String,
    },
    Answered {
        sdp: String,
    },
    Refused {
        code: u16,
        reason: String,
    },
    NoAnswer,
    /// The end that dialled has taken our answer.
    Acked,
    /// The other side wants another session: agree or refuse within 20 seconds.
    Reinvite {
        sdp: String,
    },
    ReinviteAccepted {
        sdp: String,
    },
    ReinviteRejected {
        code: u16,
    },
    Info {
        content_type: String,
        body: Vec<u8>,
    },
    /// The other site rang us in vain: somebody else has answered.
    CompletedElsewhere,
    Ended {
        why: CloseReason,
    },
}

impl RemoteLegEvent {
    /// As whoever connects the leg hears it.
    pub fn to_leg_event(self) -> LegEvent {
        match self {
            Self::Trying => LegEvent::Trying,
            Self::Ringing { code, sdp } => LegEvent::Ringing { code, sdp },
            Self::Answered { sdp } => LegEvent::Answered { sdp },
            Self::Refused { code, .. } => LegEvent::Refused { code },
            Self::NoAnswer => LegEvent::NoAnswer,
            Self::Acked => LegEvent::Acked { sdp: String::new() },
            Self::Reinvite { sdp } => LegEvent::Reinvite { sdp },
            Self::ReinviteAccepted { sdp } => LegEvent::ReinviteAccepted { sdp },
            Self::ReinviteRejected { code } => LegEvent::ReinviteRejected { code },
            Self::Info { content_type, body } => LegEvent::Info { content_type, body },
            Self::CompletedElsewhere => LegEvent::CompletedElsewhere,
            Self::Ended { why: CloseReason::Lost } => LegEvent::Lost,
            Self::Ended { .. } => LegEvent::Ended,
        }
    }
}
