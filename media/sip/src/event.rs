//! What happens to a call, in order, and what ends its dialog after a restart.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

use super::transport::hop::Transport;

/// What happens to a call, in order. `Refused`, `NoAnswer` and `Ended` are last. What is large and
/// rare is boxed: each leg's queue has room for dozens.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallEvent {
    /// 100: the far side has the call.
    Trying,
    /// Any other provisional answer, when its code or its SDP is another one than
    /// before.
    Ringing {
        code: u16,
        /// Empty if none came.
        sdp: String,
    },
    Answered {
        /// What came with the answer; empty if nothing did.
        sdp: String,
        dialog: Box<DialogNote>,
    },
    Refused {
        code: u16,
        reason: String,
    },
    /// 3xx: its telephone is forwarded to this number. The last event, too.
    Redirected {
        to: String,
    },
    /// No final answer in time.
    NoAnswer,
    /// The ACK to our 200 came, to the first or to one that agreed to a change.
    Acked {
        /// The answer, when our 200 had to offer; else empty.
        sdp: String,
    },
    /// The far side wants another session; [`Call::agree`] or [`Call::refuse`]
    /// within 20 seconds, or it is refused.
    Reinvite {
        /// Empty: we are asked to offer.
        sdp: String,
    },
    /// The far side agreed to [`Call::change`].
    ReinviteAccepted {
        sdp: String,
    },
    /// It did not; all is as before.
    ReinviteRejected {
        code: u16,
    },
    /// INFO, answered already.
    Info {
        /// Content-Type in lower case, without parameters.
        content_type: String,
        body: Vec<u8>,
    },
    /// It sends whom it talks to on, and is told how that goes by [`SipCall::tell_referrer`].
    ///
    /// [`SipCall::tell_referrer`]: crate::SipCall::tell_referrer
    Refer {
        /// The number.
        to: String,
        /// Whose place that one is to take.
        replaces: Option<Box<ReplacedDialog>>,
    },
    /// BYE from the far side, CANCEL before the answer, its session timer ran
    /// out, or its connection was lost.
    Ended {
        ending: Ending,
        reason: String,
    },
}

/// Another call of the same telephone, as it names it (RFC 3891).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReplacedDialog {
    pub(crate) call_id: String,
    /// Ours and its own, whichever way round.
    pub(crate) tags: Vec<String>,
    /// The call here, if there is one.
    pub leg: Option<u64>,
}

impl ReplacedDialog {
    /// A Replaces header, unescaped.
    pub(crate) fn read(value: &str) -> Option<Self> {
        let mut parts = value.split(';').map(str::trim);
        let call_id = parts.next().filter(|id| !id.is_empty())?.to_owned();
        let tag = |part: &str| {
            let (name, tag) = part.split_once('=')?;
            let is_tag = ["to-tag", "from-tag"].iter().any(|one| name.eq_ignore_ascii_case(one));
            is_tag.then(|| tag.to_owned())
        };
        Some(Self { call_id, tags: parts.filter_map(tag).take(2).collect(), leg: None })
    }
}

/// How a call ended, as far as others must know.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    HungUp,
    /// The caller gave up, because somebody answered elsewhere (RFC 3326).
    CompletedElsewhere,
    /// Nobody hung up: the far side is out of reach.
    Lost,
    /// Nobody hung up, and the far side knows nothing of the call any more.
    Forgotten,
}

/// What must be known to end an answered call after a restart.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DialogNote {
    pub number: String,
    pub transport: Transport,
    /// Where the device's packets came from.
    pub address: SocketAddr,
    pub call_id: String,
    /// From and To as they stand in our requests, with their tags.
    pub from: String,
    pub to: String,
    /// The Request-URI of requests within the dialog.
    pub target: String,
    /// Route headers, first hop first.
    pub route: Vec<String>,
    /// The last CSeq used.
    pub cseq: u32,
}

/// What became of a dialog left behind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StaleDialogOutcome {
    /// The device said it is over.
    Ended,
    /// It knew nothing of the call (481, 408), so that it is over too.
    AlreadyOver,
    /// It refused; perhaps the call goes on.
    Refused { code: u16 },
    /// No answer: unknown.
    Timeout,
    /// There is no way to it: its connection is lost.
    Unreachable,
}

impl StaleDialogOutcome {
    /// Whether the device is surely not in that call any more.
    pub fn is_over(self) -> bool {
        matches!(self, Self::Ended | Self::AlreadyOver)
    }
}
