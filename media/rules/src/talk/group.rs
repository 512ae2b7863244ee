//! One group at one site: its place in the tree of sites, who has its floor, and what is heard in
//! it at this tick. A parent always stands earlier in the group's list than its child, so the tree
//! has no circle.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use weir_model::id::{ConversationId, SiteId};

use super::burst::SpeechQueue;
use super::floor::{FloorRank, FloorRequest, FloorRequests, FloorSource};
use super::message::{GroupGrant, GroupRequest, SharedGroups};
use super::peers::ANSWER_TIMEOUT_MS;
use super::{SILENCE, TalkIo, TerminalId};
use crate::paging::VoiceFrame;

/// After losing its parent, a site waits so long for the next one before it grants the floor.
const NEXT_PARENT_TIMEOUT_MS: u64 = 1_000;
/// The end of a turn overtakes its voice, which is played as long as it has no longer pause.
const TRAILING_PAUSE_MAX_MS: u64 = 200;
/// Another site that sends no word for so long may have failed, which takes longer to find out.
/// Transmitters are released meanwhile, and keyed again by its next word.
const REMOTE_PAUSE_MAX_MS: u64 = 2_000;
/// After so much silence the link's encoder sends nothing.
const LINK_SILENCE_TICKS: u8 = 12;
/// Turns with no longer pause between them are one conversation, for an hour at most.
const CONVERSATION_PAUSE_MAX_MS: u64 = 30_000;
const CONVERSATION_MAX_MS: u64 = 3_600_000;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GroupSetup {
    /// Who grants the floor; none: this site.
    pub sites: Vec<SiteId>,
    pub turn_max_ms: u64,
    pub priority_min: u8,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FloorStatus {
    pub group: String,
    pub granted_by: SiteId,
    /// With the time at which this site learned of it.
    pub speaker: Option<(FloorRequest, u64)>,
}

#[derive(Debug, Clone)]
pub(super) struct FloorHolder {
    pub(super) source: FloorSource,
    pub(super) request: FloorRequest,
    pub(super) conversation: ConversationId,
    since_ms: u64,
}

#[derive(Debug)]
enum TreeRole {
    /// It is asked, and has not answered.
    Candidate,
    Parent(Box<GroupGrant>),
    Child,
}

#[derive(Debug)]
struct Neighbour {
    role: TreeRole,
    heard: SpeechQueue,
    silence_left: u8,
}

impl Neighbour {
    fn new(role: TreeRole) -> Self {
        Self { role, heard: SpeechQueue::new(VecDeque::new()), silence_left: 0 }
    }
}

/// One talk group at one site: its floor and its place in the tree of sites.
#[derive(Debug)]
pub(super) struct GroupState {
    name: String,
    own: SiteId,
    pub(super) setup: GroupSetup,
    pub(super) terminals: usize,
    pub(super) requests: FloorRequests,
    pub(super) holder: Option<FloorHolder>,
    neighbours: BTreeMap<SiteId, Neighbour>,
    /// Until then a candidate is waited for.
    waits_until_ms: u64,
    /// The newest, when it began and when somebody had the floor last.
    conversation: Option<(ConversationId, u64, u64)>,
    /// The rank of the floor's last holder.
    rank: FloorRank,
    /// The site whose voice is played, and when it was more than a pause.
    playing: Option<(SiteId, u64)>,
    pub(super) frame: Option<VoiceFrame>,
    /// Pressed at this tick, in a call to or from a radio.
    pub(super) keys: Vec<(TerminalId, char)>,
}

impl GroupState {
    pub(super) fn new(now_ms: u64, name: &str, own: &SiteId, setup: GroupSetup) -> Self {
        Self {
            name: name.to_owned(),
            own: own.clone(),
            setup,
            terminals: 0,
            requests: FloorRequests::default(),
            holder: None,
            neighbours: BTreeMap::new(),
            waits_until_ms: now_ms + ANSWER_TIMEOUT_MS,
            conversation: None,
            rank: FloorRank::default(),
            playing: None,
            frame: None,
            keys: Vec::new(),
        }
    }

    /// The sites that grant the floor rather than this one, the best first.
    fn above(&self) -> impl Iterator<Item = &SiteId> {
        self.setup.sites.iter().take_while(|site| **site != self.own)
    }

    fn parent(&self) -> Option<(&SiteId, &GroupGrant)> {
        self.above().find_map(|site| match &self.neighbours.get(site)?.role {
            TreeRole::Parent(grant) => Some((site, &**grant)),
            TreeRole::Candidate | TreeRole::Child => None,
        })
    }

    pub(super) fn is_used(&self) -> bool {
        self.terminals > 0
            || self.neighbours.values().any(|one| matches!(one.role, TreeRole::Child))
    }

    pub(super) fn sites(&self) -> impl Iterator<Item = &SiteId> {
        self.neighbours.keys()
    }

    pub(super) fn is_probing(&self, site: &SiteId) -> bool {
        self.neighbours.get(site).is_some_and(|one| matches!(one.role, TreeRole::Candidate))
    }

    pub(super) fn has_speaker_with(&self, site: &SiteId) -> bool {
        (self.holder.is_some() || self.requests.best().is_some())
            && self.neighbours.contains_key(site)
    }

    fn remove(&mut self, site: &SiteId, io: &mut impl TalkIo) {
        if self.neighbours.remove(site).is_some() {
            self.requests.set(FloorSource::Site(site.clone()), None);
            io.close_link(&self.name, site);
        }
    }

    pub(super) fn close(&self, io: &mut impl TalkIo) {
        self.neighbours.keys().for_each(|site| io.close_link(&self.name, site));
    }

    /// Every site in reach is asked that would be a better parent than the present one.
    pub(super) fn choose_parents(
        &mut self,
        now_ms: u64,
        reach: &BTreeSet<SiteId>,
        io: &mut impl TalkIo,
    ) {
        if self.parent().is_some_and(|(site, _)| !reach.contains(site)) {
            self.waits_until_ms = now_ms + NEXT_PARENT_TIMEOUT_MS;
        }
        let mut wanted = Vec::new();
        for site in self.above().filter(|site| reach.contains(*site)) {
            wanted.push(site.clone());
            if self.neighbours.get(site).is_some_and(|one| matches!(one.role, TreeRole::Parent(_)))
            {
                break;
            }
        }
        let is_stale = |(site, one): &(&SiteId, &Neighbour)| match one.role {
            TreeRole::Child => self.above().any(|above| above == *site),
            TreeRole::Candidate | TreeRole::Parent(_) => !wanted.contains(site),
        };
        let stale: Vec<SiteId> =
            self.neighbours.iter().filter(is_stale).map(|(site, _)| site.clone()).collect();
        stale.iter().for_each(|site| self.remove(site, io));
        for site in wanted {
            self.neighbours.entry(site).or_insert_with(|| Neighbour::new(TreeRole::Candidate));
        }
    }

    /// What a site says of this group now; nothing, if it is silent.
    pub(super) fn update_site(
        &mut self,
        now_ms: u64,
        site: &SiteId,
        said: &SharedGroups,
        io: &mut impl TalkIo,
    ) {
        let is_above = self.above().any(|above| above == site);
        let channel = if is_above {
            let Some(neighbour) = self.neighbours.get_mut(site) else { return };
            let grant = said.grants.iter().find(|one| one.group == self.name);
            let role =
                grant.map_or(TreeRole::Candidate, |one| TreeRole::Parent(one.clone().into()));
            let before = std::mem::replace(&mut neighbour.role, role);
            if grant.is_none() && matches!(before, TreeRole::Parent(_)) {
                self.waits_until_ms = now_ms + NEXT_PARENT_TIMEOUT_MS;
            }
            grant.and_then(|grant| grant.channel)
        } else {
            let Some(asked) = said.requests.iter().find(|one| one.group == self.name) else {
                return self.remove(site, io);
            };
            self.neighbours.entry(site.clone()).or_insert_with(|| Neighbour::new(TreeRole::Child));
            self.requests.set(FloorSource::Site(site.clone()), asked.request.clone());
            asked.channel
        };
        if let Some(channel) = channel {
            io.connect_link(&self.name, site, channel);
        }
    }

    /// Adds what that site is to be told of this group.
    pub(super) fn describe(&self, site: &SiteId, into: &mut SharedGroups, io: &mut impl TalkIo) {
        let Some(neighbour) = self.neighbours.get(site) else { return };
        let (group, channel) = (self.name.clone(), io.open_link(&self.name, site));
        if !matches!(neighbour.role, TreeRole::Child) {
            let request = self.requests.best().map(|(_, request)| request.clone());
            return into.requests.push(GroupRequest { group, channel, request });
        }
        let holder = self.holder.as_ref();
        into.grants.push(GroupGrant {
            group,
            channel,
            granted_by: self.granted_by(),
            holder: holder.map(|one| (one.request.clone(), one.conversation)),
            is_yours: holder.is_some_and(|one| one.source == FloorSource::Site(site.clone())),
        });
    }

    fn granted_by(&self) -> SiteId {
        self.parent().map_or(&self.own, |(_, grant)| &grant.granted_by).clone()
    }

    /// Settles who has the floor; whether that has changed. `new_id` names a conversation.
    pub(super) fn grant(&mut self, now_ms: u64, new_id: impl FnOnce() -> ConversationId) -> bool {
        let before = self.holder.take();
        let waits = now_ms < self.waits_until_ms && self.sites().any(|site| self.is_probing(site));
        let (holder, conversation) = match self.parent() {
            Some((site, GroupGrant { holder: Some((request, conversation)), is_yours, .. })) => {
                let above =
                    || (!is_yours).then(|| (FloorSource::Site(site.clone()), request.clone()));
                (self.requests.find(request.id).cloned().or_else(above), Some(*conversation))
            }
            Some(_) => (None, None),
            // Whoever speaks goes on, but nobody begins.
            None if waits => {
                (before.as_ref().and_then(|one| self.requests.find(one.request.id)).cloned(), None)
            }
            None => (self.requests.best().cloned(), None),
        };
        let Some((source, request)) = holder else { return before.is_some() };
        let same = before.filter(|before| before.request.id == request.id);
        let goes_on = |&(_, began_ms, last_ms): &(_, u64, u64)| {
            let is_recent = now_ms < last_ms + CONVERSATION_PAUSE_MAX_MS;
            same.is_some() || (is_recent && now_ms < began_ms + CONVERSATION_MAX_MS)
        };
        let known = self.conversation.filter(goes_on);
        let conversation = conversation.or(known.map(|(id, ..)| id)).unwrap_or_else(new_id);
        self.conversation = Some((conversation, known.map_or(now_ms, |one| one.1), now_ms));
        let is_changed = same.as_ref().is_none_or(|same| same.request != request);
        let since_ms = same.map_or(now_ms, |same| same.since_ms);
        self.rank = request.rank();
        self.holder = Some(FloorHolder { source, request, conversation, since_ms });
        is_changed
    }

    /// Takes the voice of other sites, and passes on what is heard. `frame` is already set where
    /// a terminal of this site has the floor.
    pub(super) fn relay(&mut self, now_ms: u64, io: &mut impl TalkIo) {
        let source = self.holder.as_ref().map(|holder| &holder.source);
        self.playing.take_if(|(site, word_ms)| match source {
            Some(source) => *source != FloorSource::Site(site.clone()),
            None => now_ms > *word_ms + TRAILING_PAUSE_MAX_MS,
        });
        for (site, neighbour) in &mut self.neighbours {
            // Sites send only granted voice, and it may overtake the grant.
            let is_heard = match source {
                Some(FloorSource::Site(holder)) => holder == site,
                Some(FloorSource::Terminal(_)) => false,
                None => self.playing.as_ref().is_none_or(|(playing, _)| playing == site),
            };
            while let Some(frame) = io.receive_link(&self.name, site) {
                neighbour.heard.push(frame.into());
            }
            if !is_heard && !neighbour.heard.is_empty() {
                neighbour.heard = SpeechQueue::new(VecDeque::new());
            }
            let Some(frame) = neighbour.heard.pop() else { continue };
            if !frame.is_pause || (source.is_some() && self.playing.is_none()) {
                self.playing = Some((site.clone(), now_ms));
            }
            self.frame = self.playing.is_some().then_some(frame.samples);
        }
        let from = self.playing.as_ref().map(|(site, _)| site);
        for (site, neighbour) in &mut self.neighbours {
            if let Some(frame) = self.frame.as_ref().filter(|_| from != Some(site)) {
                neighbour.silence_left = LINK_SILENCE_TICKS;
                io.send_link(&self.name, site, frame);
            } else if let Some(left) = neighbour.silence_left.checked_sub(1) {
                neighbour.silence_left = left;
                io.send_link(&self.name, site, &SILENCE);
            }
        }
    }

    /// The rank of what is heard. `None`: nobody speaks.
    pub(super) fn rank_heard(&self, now_ms: u64) -> Option<FloorRank> {
        let word_ms = self.playing.as_ref().map(|(_, word_ms)| *word_ms);
        let is_heard = match &self.holder {
            Some(FloorHolder { source: FloorSource::Site(_), since_ms, .. }) => {
                now_ms < word_ms.unwrap_or(0).max(*since_ms) + REMOTE_PAUSE_MAX_MS
            }
            Some(_) => true,
            None => word_ms.is_some(),
        };
        is_heard.then_some(self.rank)
    }

    pub(super) fn status(&self) -> FloorStatus {
        FloorStatus {
            group: self.name.clone(),
            granted_by: self.granted_by(),
            speaker: self.holder.as_ref().map(|one| (one.request.clone(), one.since_ms)),
        }
    }
}
