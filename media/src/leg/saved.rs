//! A leg as it is written down for the next life, or for the site's other node.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};
use weir_model::id::{CallId, ConversationId};
use weir_sip::SavedSipCall;

use super::ivr_slot::SavedIvrCall;
use super::talk_media::TalkMedia;
use super::{Dialler, Leg};
use crate::intersite::audio::commands::AudioChannelError;
use crate::intersite::{RemoteCallError, SavedRemoteCall};

/// While the host closes the ports of a process that was killed.
pub(crate) const PORT_POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A leg as it is saved for a restart or a failover. A console's leg is never saved.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) enum SavedLeg {
    Sip(Box<SavedSipCall>),
    #[serde(rename = "Far")]
    Remote(Box<SavedRemoteCall>),
    Ivr(Box<SavedIvrCall>),
    /// It cannot be gone on with, but the other party can be hung up.
    Radio,
}

impl SavedLeg {
    /// The local port that the leg is bound to, if any.
    pub(crate) fn port(&self) -> Option<u16> {
        match self {
            Self::Remote(saved) => Some(saved.port),
            Self::Ivr(saved) => Some(saved.port),
            Self::Sip(_) | Self::Radio => None,
        }
    }

    pub(crate) fn conversation(&self) -> Option<ConversationId> {
        match self {
            Self::Remote(saved) => saved.conversation(),
            Self::Sip(_) | Self::Ivr(_) | Self::Radio => None,
        }
    }

    /// Goes on with it. It was taken over `takeovers` times; the host may take until `deadline`
    /// to close what a process that was killed had open.
    pub(crate) async fn adopt(
        self,
        dialler: &Dialler,
        takeovers: u64,
        deadline: Instant,
    ) -> Result<Leg, String> {
        let saved = match self {
            Self::Sip(saved) => {
                let call = dialler.sip.adopt(*saved, takeovers).await;
                return call.map(Leg::Sip).map_err(|error| error.to_string());
            }
            Self::Ivr(saved) => {
                let ivr = dialler.ivr.as_ref().ok_or("this node answers no calls")?;
                return ivr.adopt(*saved, deadline).await;
            }
            Self::Radio => return Err("a call with a radio ends with its node".into()),
            Self::Remote(saved) => *saved,
        };
        let intersite = dialler.intersite.as_ref().ok_or("no calls between sites")?;
        loop {
            match intersite.adopt(saved.clone()) {
                Err(RemoteCallError::AudioLink(AudioChannelError::Ports(_)))
                    if Instant::now() < deadline =>
                {
                    sleep(PORT_POLL_INTERVAL).await;
                }
                done => return done.map(Leg::Remote).map_err(|error| error.to_string()),
            }
        }
    }
}

impl Leg {
    /// As it stands; `early`: though nobody has answered yet. `None`: it ends with this node.
    pub(crate) async fn saved(&self, early: bool) -> Option<SavedLeg> {
        match self {
            Self::Sip(call) => {
                let saved = if early { call.saved_early().await } else { call.saved().await };
                saved.map(Box::new).map(SavedLeg::Sip)
            }
            Self::Remote(call) => call.saved().await.map(Box::new).map(SavedLeg::Remote),
            Self::Ivr(_, slot) => slot.saved().map(Box::new).map(SavedLeg::Ivr),
            Self::Radio(_) => Some(SavedLeg::Radio),
            Self::Console(_) => None,
        }
    }
}

/// What is needed to resume a talk group member's call after a restart or a failover.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SavedTalkMember {
    pub id: CallId,
    /// The member's number.
    pub talk_member: String,
    /// The group that it has dialled. `None`: it was rung.
    pub dialled: Option<String>,
    pub(crate) leg: SavedLeg,
    pub(crate) media: TalkMedia,
    /// How many restarts and failovers it has survived.
    #[serde(rename = "hands")]
    pub(crate) takeovers: u64,
}

impl SavedTalkMember {
    pub fn port(&self) -> u16 {
        self.media.writer.address().port()
    }
}
