//! A conference as it is saved for the next life, or for the site's other node.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};
use weir_media_rules::conference::{Focus, Invited, LegId};
use weir_media_rules::sip::sdp::{Audio, SdpWriter};
use weir_model::id::{ConferenceId, SiteId};
use weir_sip::SavedSipCall;

use crate::intersite::SavedRemoteCall;
use crate::rtp::mixer::negotiation;

/// Nobody stays longer on a line on which nothing is heard.
const SILENT_MEMBER_TIMEOUT: Duration = Duration::from_secs(60);

/// What stays as it was ordered. Times are the task's own.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct ConferenceDetails {
    pub(super) room: u64,
    pub(super) number: String,
    pub(super) title: String,
    pub(super) root: SiteId,
    pub(super) from: String,
    pub(super) from_name: String,
    /// The invited members; the root knows those of all sites.
    pub(super) members: Vec<Invited>,
    pub(super) chair: Option<String>,
    pub(super) confirm: Option<char>,
    pub(super) open: bool,
    /// A branch that hears of it later rings nobody by itself.
    pub(super) ring_until_ms: u64,
    pub(super) since_unix_ms: u64,
}

/// A conference as it stands at this site.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SavedConference {
    pub(super) about: ConferenceDetails,
    pub(super) focus: Focus,
    /// By the clock of its task, and of the node.
    pub(super) at_ms: u64,
    pub(super) at_unix_ms: u64,
    /// How many restarts and failovers it has survived.
    #[serde(rename = "hands")]
    pub(super) takeovers: u64,
    /// Other sites that have been told to take part.
    pub(super) opened: BTreeSet<SiteId>,
    pub(super) legs: Vec<SavedConferenceLeg<SavedSipCall>>,
    /// Telephones of other sites, which older programs pass over.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) remote_legs: Vec<SavedConferenceLeg<SavedRemoteCall>>,
}

impl SavedConference {
    /// The RTP ports that local and remote participants need in order to resume.
    pub fn ports(&self) -> impl Iterator<Item = u16> {
        let writers = self.legs.iter().map(|leg| &leg.writer);
        let writers = writers.chain(self.remote_legs.iter().map(|leg| &leg.writer));
        let channels = self.remote_legs.iter().map(|leg| leg.call.port);
        writers.map(|writer| negotiation::offered(writer).rtp.port()).chain(channels)
    }

    pub(super) fn people(&self) -> usize {
        self.legs.len() + self.remote_legs.len()
    }
}

/// Whoever is in the room, or asked for the key.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SavedConferenceLeg<C> {
    pub(super) id: LegId,
    pub(super) who: String,
    pub(super) number: String,
    pub(super) at: IpAddr,
    /// Knows the seat's address.
    pub(super) writer: SdpWriter,
    pub(super) theirs: Audio,
    pub(super) call: C,
}

impl<C> SavedConferenceLeg<C> {
    /// With its dialog as it was written down, or as it goes on.
    pub(super) fn with<D>(self, call: impl FnOnce(C) -> D) -> SavedConferenceLeg<D> {
        let Self { id, who, number, at, writer, theirs, call: before } = self;
        SavedConferenceLeg { id, who, number, at, writer, theirs, call: call(before) }
    }
}

/// What whoever keeps conferences is told.
#[derive(Debug)]
pub enum ConferenceSave {
    /// Takes the place of what was told of it before.
    Running(Box<SavedConference>),
    Over(ConferenceId),
}

pub(super) fn unix_ms() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(now.as_millis()).unwrap_or(u64::MAX)
}

impl SavedConference {
    pub fn id(&self) -> ConferenceId {
        ConferenceId(self.about.room)
    }

    /// Whether its people may still be on the line. Asked of what this node wrote itself:
    /// another's clock may be wrong.
    pub fn is_recent(&self) -> bool {
        Duration::from_millis(unix_ms().abs_diff(self.at_unix_ms)) < SILENT_MEMBER_TIMEOUT
    }
}
