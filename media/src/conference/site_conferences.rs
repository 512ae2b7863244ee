//! What all conferences of a site share: which there are, and who hears what of the mixer.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::{Semaphore, mpsc, oneshot, watch};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::conference::{
    ConferenceLimits, ConferenceReport, ConferenceSetup, DialId, FocusCommand, Invited, Speaker,
};
use weir_model::directory::Codec;
use weir_model::id::{NodeId, SiteId};

use super::legs::BrowserCall;
use super::moved::MovedParty;
use super::parts::{
    Ask, CONFERENCES_MAX, Clips, ConferenceError, ConferenceEventRecord, GuestOf, PeerOf, Reach,
    RoomAt,
};
use super::registry::{ConferenceRegistry, ConferenceView};
use super::saved::ConferenceSave;
use super::wire::{ConferenceAnswer, ConferenceRequest};
use crate::audio::Clip;
use crate::intersite::audio::IntersiteAudioThread;
use crate::leg::{Dialler, Leg, RoomCall};
use crate::refusal::RefusedCall;
use crate::rtp::mixer;
use crate::rtp::mixer::{Mixer, Room};

/// Conferences that are over, but for sites that were not told yet.
const LINGERING_MAX: usize = 256;
/// The most conferences that all other sites together may hold here at once.
const REMOTE_CONFERENCES_MAX: usize = 32;
const CONFERENCES_PER_REMOTE_SITE_MAX: usize = 8;

/// The state that all conferences of a site share.
pub(super) struct SiteConferences {
    pub(super) site: SiteId,
    pub(super) dialler: Dialler,
    pub(super) mixer: Mixer,
    pub(super) audio_links: IntersiteAudioThread,
    pub(super) ask: Ask,
    pub(super) clips: Clips,
    pub(super) peer_of: PeerOf,
    pub(super) room_at: RoomAt,
    pub(super) reach: Reach,
    pub(super) guest: GuestOf,
    pub(super) records: mpsc::Sender<ConferenceEventRecord>,
    pub(super) refused: mpsc::Sender<RefusedCall>,
    pub(super) limits: ConferenceLimits,
    pub(super) recorder: Option<crate::recording::CallRecorder>,
    /// `None`: conferences end with this life.
    pub(super) saves: Option<mpsc::Sender<ConferenceSave>>,
    /// Sites that can be reached.
    pub(super) links: watch::Sender<std::collections::BTreeSet<SiteId>>,
    pub(super) registry: Registry,
    pub(super) subscribers: MixerSubscribers,
    pub(super) views: ConferenceRegistry,
    pub(super) placing: Arc<Semaphore>,
    pub(super) tasks: TaskTracker,
    pub(super) stop: CancellationToken,
}

/// How a conference begins, at its root or at a branch.
pub(super) struct ConferencePlan {
    pub(super) setup: ConferenceSetup,
    pub(super) root: SiteId,
    pub(super) number: String,
    pub(super) title: String,
    pub(super) from: String,
    pub(super) from_name: String,
    /// The invited members of all sites, as far as this site knows them.
    pub(super) members: Vec<Invited>,
    pub(super) ring_within: Duration,
    pub(super) clips: BTreeMap<Codec, Clip>,
    pub(super) reports: Option<mpsc::Sender<ConferenceReport>>,
}

/// What a conference's task comes with.
pub(super) struct ConferenceTaskParts {
    pub(super) room: Room,
    pub(super) own: mpsc::Sender<ConferenceMessage>,
    pub(super) inbox: mpsc::Receiver<ConferenceMessage>,
    pub(super) mixer_events: mpsc::Receiver<mixer::MixerEvent>,
}

/// Unlike that of any other conference, and its end.
pub(super) type ConferenceLifetime = (u64, CancellationToken);

/// What a conference is told.
pub(super) enum ConferenceMessage {
    Order(FocusCommand, u8),
    CallIn(Box<RoomCall>),
    Seat(Box<BrowserCall>),
    /// It is a video meeting, whose view is wanted.
    Follow(oneshot::Sender<watch::Receiver<ConferenceView>>),
    /// A site has taken this list of speakers, or has not.
    SpeakersAnswered {
        site: SiteId,
        known: Option<Vec<Speaker>>,
    },
    /// With where its leg goes if it is not taken.
    MoveIn(Box<MovedParty>, oneshot::Sender<Leg>),
    /// Another node drives the site that leads it.
    Moved,
    /// Another one needs its place, if everybody has left.
    MakeRoom,
    /// What became of an order to call.
    Placed(DialId, Result<Vec<Leg>, weir_media_rules::conference::NotPlaced>),
    /// Another site asks.
    Asked {
        from: NodeId,
        site: SiteId,
        request: ConferenceRequest,
        answer: oneshot::Sender<ConferenceAnswer>,
    },
    /// Another site has answered what the post sent.
    Answered {
        site: SiteId,
        answer: Result<ConferenceAnswer, String>,
    },
    /// It has answered what was asked for the audio link of this channel.
    AudioLink {
        site: SiteId,
        channel: u16,
        answer: Result<ConferenceAnswer, String>,
    },
}

#[derive(Debug)]
struct ConferenceEntry {
    messages: mpsc::Sender<ConferenceMessage>,
    number: String,
    root: SiteId,
    /// Unlike that of any other entry.
    birth: u64,
    /// It is not over.
    live: bool,
    /// Since when nobody is in it, nor rung here.
    empty_since: Option<Instant>,
    end: CancellationToken,
}

/// Who hears what of the mixer.
pub(super) type MixerSubscribers = Arc<Mutex<BTreeMap<u64, mpsc::Sender<mixer::MixerEvent>>>>;

/// The conferences of this node.
#[derive(Debug, Default)]
pub(super) struct Registry {
    entries: Mutex<(BTreeMap<u64, ConferenceEntry>, u64)>,
}

impl Registry {
    fn entries(&self) -> MutexGuard<'_, (BTreeMap<u64, ConferenceEntry>, u64)> {
        // Nothing in here is ever half done.
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn inbox_of(&self, room: u64) -> Option<mpsc::Sender<ConferenceMessage>> {
        self.entries().0.get(&room).map(|entry| entry.messages.clone())
    }

    pub(super) fn live(&self, room: u64) -> Option<mpsc::Sender<ConferenceMessage>> {
        let entries = self.entries();
        let found = entries.0.get(&room).filter(|entry| entry.live);
        found.map(|entry| entry.messages.clone())
    }

    pub(super) fn notify_root(&self, site: &SiteId) {
        for entry in self.entries().0.values().filter(|entry| entry.live && entry.root == *site) {
            // One that is so busy finds out when its sound is gone.
            let _full = entry.messages.try_send(ConferenceMessage::Moved);
        }
    }

    pub(super) fn of_number(&self, number: &str) -> Option<mpsc::Sender<ConferenceMessage>> {
        let entries = self.entries();
        let found = entries.0.values().find(|entry| entry.live && entry.number == number);
        found.map(|entry| entry.messages.clone())
    }

    pub(super) fn add(
        &self,
        room: u64,
        (number, root): (&str, &SiteId),
        own: &SiteId,
        messages: mpsc::Sender<ConferenceMessage>,
    ) -> Result<ConferenceLifetime, ConferenceError> {
        let mut entries = self.entries();
        let (entries, births) = &mut *entries;
        if entries.contains_key(&room) {
            return Err(ConferenceError::Exists(room));
        }
        if entries.values().any(|entry| entry.live && entry.number == number) {
            return Err(ConferenceError::RoomInUse(number.into()));
        }
        let live = entries.values().filter(|entry| entry.live);
        let of_others = live.clone().filter(|entry| entry.root != *own).count();
        let of_root = live.clone().filter(|entry| entry.root == *root).count();
        // Room is left for conferences of this site.
        let others_full =
            of_others >= REMOTE_CONFERENCES_MAX || of_root >= CONFERENCES_PER_REMOTE_SITE_MAX;
        if live.count() >= CONFERENCES_MAX || (root != own && others_full) {
            return Err(ConferenceError::TooMany);
        }
        *births += 1;
        let (birth, end) = (*births, CancellationToken::new());
        let number = number.to_owned();
        let root = root.clone();
        let entry = ConferenceEntry {
            messages,
            number,
            root,
            birth,
            live: true,
            empty_since: None,
            end: end.clone(),
        };
        entries.insert(room, entry);
        Ok((birth, end))
    }

    /// Since when everybody has left it; `None`: somebody is in it, or rung.
    pub(super) fn left(&self, room: u64, since: Option<Instant>) {
        if let Some(entry) = self.entries().0.get_mut(&room) {
            entry.empty_since = since;
        }
    }

    /// One more of `root` finds no place: of those in its way, the one that everybody has
    /// left for the longest goes, and `root` asks again. It also opens that one anew, when it
    /// has something to tell of it; `after`: so that they do not drive each other out.
    pub(super) fn make_room(&self, root: &SiteId, own: &SiteId, after: Duration) {
        let entries = self.entries();
        let others = entries.0.values().filter(|entry| entry.live && entry.root != *own);
        let of_root = others.clone().filter(|entry| entry.root == *root).count();
        let in_its_way =
            others.filter(|entry| of_root < CONFERENCES_PER_REMOTE_SITE_MAX || entry.root == *root);
        let left = in_its_way.filter_map(|entry| Some((entry.empty_since?, entry)));
        let left = left.filter(|(since, _)| since.elapsed() >= after);
        if let Some((_, entry)) = left.min_by_key(|(since, _)| *since) {
            tracing::info!(number = entry.number, %root, "an empty conference makes room");
            // One with so much to read is told at the next try.
            let _full = entry.messages.try_send(ConferenceMessage::MakeRoom);
        }
    }

    /// It is over, but other sites must still be told. The oldest of too many are
    /// forgotten.
    pub(super) fn lingers(&self, room: u64, birth: u64) {
        let mut entries = self.entries();
        let entries = &mut entries.0;
        if let Some(entry) = entries.get_mut(&room).filter(|entry| entry.birth == birth) {
            entry.live = false;
        }
        let dead = |entries: &BTreeMap<u64, ConferenceEntry>| {
            let dead = entries.iter().filter(|(_, entry)| !entry.live);
            let oldest = dead.clone().min_by_key(|(_, entry)| entry.birth);
            (dead.count() > LINGERING_MAX).then(|| oldest.map(|(room, _)| *room)).flatten()
        };
        while let Some(entry) = dead(entries).and_then(|room| entries.remove(&room)) {
            entry.end.cancel();
        }
    }

    pub(super) fn remove(&self, room: u64, birth: u64) {
        let mut entries = self.entries();
        if entries.0.get(&room).is_some_and(|entry| entry.birth == birth) {
            entries.0.remove(&room);
        }
    }

    /// Makes room for a new life of a conference that is over here.
    pub(super) fn forget(&self, room: u64) {
        let mut entries = self.entries();
        if entries.0.get(&room).is_some_and(|entry| !entry.live)
            && let Some(entry) = entries.0.remove(&room)
        {
            entry.end.cancel();
        }
    }
}
