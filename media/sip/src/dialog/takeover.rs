//! Calls that change hands: what a site's second node must know of one, and how it goes on
//! with it, be it answered or still ringing. One that is answered may go on at another address,
//! one that rings can only be ended from there. Part of the hub; refuses calls that ring over TCP,
//! whose connection died with the node that had it.

use serde::{Deserialize, Serialize};

use super::incoming_leg::SavedIncomingLeg;
use super::outgoing_leg::SavedOutgoingLeg;
use super::request_writer::RequestWriter;
use super::sip_leg::SipLeg;

use super::{Dialog, DialogPeer, DialogState, DialogTerms};

/// A call as it stands between two requests.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SavedSipCall {
    pub(crate) stage: SavedStage,
    pub(crate) caller: Option<RemoteCaller>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) enum SavedStage {
    #[serde(rename = "Up")]
    Established { script: Box<RequestWriter>, peer: DialogPeer, terms: Box<DialogTerms> },
    /// We called, and nobody has answered.
    #[serde(rename = "Called")]
    Outgoing(Box<SavedOutgoingLeg>),
    /// Somebody called, and is not answered.
    #[serde(rename = "Waits")]
    Incoming(Box<SavedIncomingLeg>),
}

impl SavedStage {
    pub(crate) fn is_established(&self) -> bool {
        matches!(self, Self::Established { .. })
    }

    pub(crate) fn of(line: &SipLeg, now_ms: u64) -> Option<Self> {
        if let Some(dialog) = line.dialog() {
            let Dialog { writer, peer, terms, state, .. } = dialog;
            let (writer, peer, terms) = (writer.clone().into(), peer.clone(), terms.clone().into());
            return (*state == DialogState::Confirmed).then_some(Self::Established {
                script: writer,
                peer,
                terms,
            });
        }
        match line {
            SipLeg::Outgoing(leg) => Some(Self::Outgoing(Box::new(leg.saved(now_ms)?))),
            SipLeg::Incoming(leg) => Some(Self::Incoming(Box::new(leg.saved()?))),
            SipLeg::Resumed(_) => None,
        }
    }

    pub(crate) fn writer_mut(&mut self) -> &mut RequestWriter {
        match self {
            Self::Established { script, .. } => script,
            Self::Outgoing(called) => &mut called.writer,
            Self::Incoming(saved) => &mut saved.setup.writer,
        }
    }

    pub(crate) fn writer(&self) -> &RequestWriter {
        match self {
            Self::Established { script, .. } => script,
            Self::Outgoing(called) => &called.writer,
            Self::Incoming(saved) => &saved.setup.writer,
        }
    }
}

/// The far side of an incoming call.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct RemoteCaller {
    pub(crate) number: String,
    pub(crate) tag: String,
}
