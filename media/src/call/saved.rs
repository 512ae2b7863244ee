//! A call as another node, or another life of this one, goes on with it.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use weir_media_rules::call::{Bridge, LegId};
use weir_model::id::{CallId, ConversationId, SiteId};

use super::parted::Parted;
use crate::leg::SavedLeg;

/// A call as it stands.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SavedCall {
    pub id: CallId,
    /// How many restarts and failovers it has survived.
    #[serde(rename = "hands")]
    pub(super) takeovers: u64,
    pub(super) bridge: Bridge,
    /// The bridge's own time.
    pub(super) at_ms: u64,
    pub(super) from: String,
    pub(super) from_name: String,
    pub(super) dialled: String,
    pub(super) emergency: bool,
    pub(super) max_forwards: u8,
    pub(super) outside: bool,
    pub(super) since_unix_ms: u64,
    /// The relay's port towards each side.
    pub(super) ports: [u16; 2],
    pub(super) caller: SavedLeg,
    /// The other site, where it leads to one.
    pub(super) at: Option<SiteId>,
    /// Who talks, or rings, by which number. `None`: that leg ends with its node.
    pub(super) callees: Vec<(LegId, String, Option<SavedLeg>)>,
    /// Numbers that ring for their person, whose settings count.
    #[serde(default)]
    pub(super) people: BTreeSet<String>,
    /// What is dialled behind lines.
    #[serde(default)]
    pub(super) outside_numbers: Vec<(LegId, String)>,
    /// The conversation that it belongs to, unless that began with this call.
    #[serde(default)]
    pub(super) conversation: Option<ConversationId>,
    /// Somebody has asked for a recording.
    #[serde(default)]
    pub(super) recorded: bool,
    /// An agent's telephones, which ring for its caller.
    #[serde(default)]
    pub(super) summoned: Vec<SavedLeg>,
    /// The outside line that the caller came in by.
    #[serde(default)]
    pub(super) line: Option<String>,
    /// The numbers of the last packets that each side has heard.
    #[serde(default)]
    pub(super) heard: [Option<u16>; 2],
    /// Its caller was sent on, and waits for an answer.
    #[serde(default)]
    pub(super) transfer: Option<SavedTransfer>,
}

impl SavedCall {
    /// What is dialled behind lines. Earlier versions wrote down only that one is taken.
    pub(super) fn outside(&self) -> BTreeMap<LegId, String> {
        match self.outside && self.outside_numbers.is_empty() {
            true => {
                let callees = self.callees.iter();
                callees.map(|(leg, ..)| (*leg, self.dialled.clone())).collect()
            }
            false => self.outside_numbers.iter().cloned().collect(),
        }
    }

    /// The RTP ports that the call needs in order to resume.
    pub fn ports(&self) -> impl Iterator<Item = u16> {
        let callees = self.callees.iter().filter_map(|(_, _, line)| line.as_ref());
        let trunks = callees.chain([&self.caller]).chain(&self.summoned).filter_map(SavedLeg::port);
        self.ports.into_iter().chain(trunks)
    }
}

/// A change to the calls that are saved for a restart or a failover.
#[derive(Debug)]
pub enum CallSave {
    /// Takes the place of what was told of it before.
    Talks(Box<SavedCall>),
    /// The same, of somebody in a talk group.
    TalkMember(Box<crate::leg::SavedTalkMember>),
    Over(CallId),
}

/// What follows when an attempt fails.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Fallback {
    /// Who has sent the other one on, and his site, when that is another one.
    pub(super) sender: Option<(String, Option<SiteId>)>,
    /// Where the other one is parked.
    pub(super) place: Option<String>,
    pub(super) recalls_left: usize,
    /// This attempt is to the sender.
    pub(super) is_recall: bool,
}

/// Somebody who waits while another one is rung for him, or is parked.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SavedTransfer {
    pub(super) who: Parted,
    pub(super) fallback: Fallback,
}

impl SavedTransfer {
    /// Who has sent the other one on.
    pub(super) fn sender(&self) -> Option<&str> {
        self.fallback.sender.as_ref().map(|(number, _)| number.as_str())
    }

    pub(super) fn is_parked(&self) -> bool {
        self.fallback.place.is_some() && !self.fallback.is_recall
    }
}
