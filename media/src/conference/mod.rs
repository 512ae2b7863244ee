//! Conferences of a site: each is a task that owns its legs, its room in the
//! mixer and its audio links, and does what `weir_media_rules::conference` says, in order.
//! It refuses to decide who takes part, to ring anybody hours late, and to
//! believe a site that speaks for another.

mod audio_link;
mod callers;
mod calls;
mod conferences;
mod intersite;
mod legs;
mod meeting;
mod moved;
mod outbox;
mod parts;
mod recording;
mod registry;
mod saved;
mod seat_line;
mod site_conferences;
pub(crate) mod sound;
mod takeover;
mod task;
#[cfg(test)]
mod tests;
mod wire;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;

use tokio::sync::{Semaphore, mpsc, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
pub use weir_media_rules::conference::{
    AbsenceReason, ConferenceLimits, ConferenceRecord, ConferenceReport, FocusCommand, Invited,
    MEMBERS_MAX, MemberState,
};
use weir_media_rules::conference::{ConferenceSetup, SITES_MAX, TreePosition};
use weir_model::codec::Stored;
use weir_model::directory::Codec;
use weir_model::id::{ConferenceId, NodeId, SiteId};

pub use meeting::TakePartError;
pub use moved::ConferenceInlet;
pub(crate) use moved::MovedParty;
pub use registry::{AudioLinkView, ConferenceView, MemberView};

use crate::audio::Clip;
use crate::intersite::audio::IntersiteAudioThread;
use crate::leg::{Dialler, RoomCall};
use crate::refusal::RefusedCall;
use crate::rtp::mixer;
use crate::rtp::mixer::Mixer;
pub use parts::{
    Ask, CONFERENCES_MAX, Clips, ConferenceError, ConferenceEventRecord, Guest, GuestOf, PeerOf,
    Reach, RoomAt,
};
use registry::ConferenceRegistry;
pub use saved::{ConferenceSave, SavedConference};
pub use seat_line::{LineHolder, LineState, ParticipantAudio};
use site_conferences::{ConferencePlan, MixerSubscribers, Registry, SiteConferences};

/// Numbers of all conferences that are being called in the same moment.
const DIALS_MAX: usize = 32;

/// The first byte of a request of another site.
pub const REQUEST_KIND: u8 = <wire::ConferenceRequest as Stored>::KIND;

/// What conferences are made of.
pub struct ConferenceParts {
    pub site: SiteId,
    /// Whom it can ring.
    pub dialler: Dialler,
    pub mixer: Mixer,
    /// What the mixer hears, of all rooms.
    pub mixer_events: mpsc::Receiver<mixer::MixerEvent>,
    pub audio_links: IntersiteAudioThread,
    pub ask: Ask,
    pub clips: Clips,
    pub peer_of: PeerOf,
    pub room_at: RoomAt,
    pub reach: Reach,
    pub guest: GuestOf,
    pub rooms: mpsc::Receiver<RoomCall>,
    /// For the journal; what finds no room here is counted and lost.
    pub records: mpsc::Sender<ConferenceEventRecord>,
    /// Told of who was not let in; what finds no room is in the log.
    pub refused: mpsc::Sender<RefusedCall>,
    /// `lasts_ms` is of conferences that are ordered here.
    pub limits: ConferenceLimits,
    /// Who keeps conferences for the next life. `None`: they end with this one.
    pub saves: Option<mpsc::Sender<ConferenceSave>>,
    /// `None`: nothing is recorded.
    pub recorder: Option<crate::recording::CallRecorder>,
}

/// A conference to be held, with this site as its root.
#[derive(Debug, Clone)]
pub struct ConferenceOrder {
    /// The same at every site, and never used again.
    pub room: u64,
    /// What people dial to come in.
    pub number: String,
    pub title: String,
    pub members: Vec<Invited>,
    /// So many must have joined within so long; 0: nobody need.
    pub min_join: u32,
    pub min_by_ms: u64,
    /// Who speaks in a lecture.
    pub chair: Option<String>,
    /// The key with which whoever was rung joins.
    pub confirm: Option<char>,
    /// Whoever calls the room and has a right to ([`Guest`]) may join; otherwise only members.
    pub open: bool,
    /// A site that hears of it later than this rings nobody by itself.
    pub ring_within: Duration,
    /// The announcement and the prompt, in each codec that is held.
    pub clips: BTreeMap<Codec, Clip>,
    /// The number that rung telephones show, and its name.
    pub from: String,
    pub from_name: String,
}

/// A handle; clones share the conferences. Once the node stops and the last of them is over,
/// whoever reads what they leave hears that no more comes, however many handles there are.
#[derive(Clone)]
pub struct Conferences {
    conferences: Weak<SiteConferences>,
}

impl Conferences {
    /// Takes orders and calls until `stop`; whoever is in a conference of this
    /// site then is hung up, within ten seconds.
    pub fn start(parts: ConferenceParts, tasks: &TaskTracker, stop: CancellationToken) -> Self {
        let ConferenceParts {
            site,
            dialler,
            mixer,
            mixer_events,
            audio_links,
            ask,
            clips,
            peer_of,
            ..
        } = parts;
        let ConferenceParts { room_at, reach, guest, rooms, records, refused, .. } = parts;
        let ConferenceParts { limits, saves, recorder, .. } = parts;
        let (links, _) = watch::channel(BTreeSet::new());
        let house = Arc::new(SiteConferences {
            recorder,
            site,
            dialler,
            mixer,
            audio_links,
            ask,
            clips,
            peer_of,
            room_at,
            reach,
            guest,
            records,
            refused,
            limits,
            saves,
            links,
            registry: Registry::default(),
            subscribers: MixerSubscribers::default(),
            views: ConferenceRegistry::default(),
            placing: Arc::new(Semaphore::new(DIALS_MAX)),
            tasks: tasks.clone(),
            stop: stop.clone(),
        });
        tasks.spawn(conferences::listen(mixer_events, house.subscribers.clone()));
        let conferences = Self { conferences: Arc::downgrade(&house) };
        tasks.spawn(conferences::take_calls(rooms, house));
        conferences
    }

    /// Opens a conference with this site as its root. What becomes of it goes to
    /// `reports`; where that is full it is lost.
    ///
    /// # Errors
    /// When there are too many, or it is open already.
    pub fn open(
        &self,
        order: ConferenceOrder,
        reports: mpsc::Sender<ConferenceReport>,
    ) -> Result<(), ConferenceError> {
        let conferences = self.conferences.upgrade().ok_or(ConferenceError::Stopped)?;
        let own = &conferences.site;
        let sites: BTreeSet<SiteId> =
            order.members.iter().map(|member| member.site.clone()).collect();
        let largest = sites
            .iter()
            .map(|site| order.members.iter().filter(|member| member.site == *site).count());
        if sites.len() > SITES_MAX || largest.max().unwrap_or(0) > MEMBERS_MAX {
            return Err(ConferenceError::TooLarge);
        }
        let branches: BTreeSet<SiteId> = sites.into_iter().filter(|site| site != own).collect();
        let setup = ConferenceSetup {
            room: order.room,
            site: own.clone(),
            position: TreePosition::Root { branches },
            members: order.members.clone(),
            rings: true,
            gone: BTreeSet::new(),
            chair: order.chair.clone(),
            confirm: order.confirm,
            min_join: order.min_join,
            min_by_ms: order.min_by_ms,
            open: order.open,
            limits: conferences.limits,
        };
        conferences.begin(ConferencePlan {
            setup,
            root: own.clone(),
            number: order.number,
            title: order.title,
            from: order.from,
            from_name: order.from_name,
            members: order.members,
            ring_within: order.ring_within,
            clips: order.clips,
            reports: Some(reports),
        })
    }

    /// Goes on with the conferences of the life before, or of the node that had this address
    /// before: which of them. Whoever calls one of them then is let in.
    pub fn inherit(&self, saved: Vec<SavedConference>) -> BTreeSet<ConferenceId> {
        self.conferences.upgrade().map(|conferences| conferences.inherit(saved)).unwrap_or_default()
    }

    /// Whether this site takes part in a conference in that room.
    pub fn is_open(&self, number: &str) -> bool {
        let conferences = self.conferences.upgrade();
        conferences.is_some_and(|conferences| conferences.registry.of_number(number).is_some())
    }

    /// `None`: there is no such conference here.
    pub fn inlet(&self, conference: u64) -> Option<ConferenceInlet> {
        self.conferences.upgrade()?.registry.live(conference).map(ConferenceInlet)
    }

    /// An order of a person; `rank` decides between sites that were cut off from
    /// each other. Whether there is such a conference here.
    pub fn order(&self, conference: u64, order: FocusCommand, rank: u8) -> bool {
        self.conferences
            .upgrade()
            .is_some_and(|conferences| conferences.order(conference, order, rank))
    }

    /// Answers a request of the site whose node `from` is. Always answers, within
    /// ten seconds.
    pub async fn handle_request(&self, from: NodeId, from_site: SiteId, body: Bytes) -> Bytes {
        let answer = match self.conferences.upgrade() {
            Some(conferences) => conferences.handle_request(from, from_site, &body).await,
            None => wire::ConferenceAnswer::refused("the node is stopping"),
        };
        answer.bytes().into()
    }

    /// The site can be reached, or cannot.
    pub fn linked(&self, site: &SiteId, up: bool) {
        let Some(conferences) = self.conferences.upgrade() else { return };
        conferences.links.send_if_modified(|links| match up {
            true => links.insert(site.clone()),
            false => links.remove(site),
        });
    }

    /// Another node drives the site.
    pub fn moved(&self, site: &SiteId) {
        if let Some(conferences) = self.conferences.upgrade() {
            conferences.registry.notify_root(site);
        }
    }

    /// All conferences under way at this site, with levels as they are now.
    pub fn views(&self) -> Vec<ConferenceView> {
        self.conferences.upgrade().map(|conferences| conferences.views.views()).unwrap_or_default()
    }

    /// Records that found no room on their way to the journal.
    pub fn unrecorded(&self) -> u64 {
        self.conferences.upgrade().map_or(0, |conferences| conferences.views.unrecorded())
    }
}
