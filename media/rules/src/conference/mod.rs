//! One conference at one site: who is rung, who has joined, who is heard; and how
//! its part fits to those of other sites. One input in, outputs out. It refuses
//! to ring anybody twice at once, to let a machine in where a key is asked for,
//! to leave a leg behind, and to say anything after [`Output::Over`]. A site that
//! is cut off goes on alone; when it is back, both parts are one again.

mod legs;
mod member;
mod order;
mod resumed;
mod rules;
mod seats;
mod settle;
mod sites;
mod speakers;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use weir_model::id::SiteId;

pub use order::{
    AbsenceReason, ConferenceInput, ConferenceLimits, ConferenceOutput, ConferenceRecord,
    ConferenceReport, ConferenceSetup, DIALS_MAX, Dial, DialId, FocusCommand, Invited, LegId,
    MEMBERS_MAX, MemberEvent, MemberState, NotPlaced, SITES_MAX, TreePosition,
};
pub use rules::ConferenceRules;
pub use sites::{ConferenceSnapshot, RemoteMember};
pub use speakers::{ActiveSpeakers, SPEAKER_LOOK_INTERVAL_MS, SPEAKERS_MAX, Speaker};

use legs::MemberLeg;
use member::Member;
use sites::BranchLink;

/// Longer names are cut; a directory has none.
const WHO_MAX: usize = 64;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum ConferencePhase {
    New,
    Open,
    /// Over, but for calls that are still being placed.
    Ending {
        until_ms: u64,
    },
    Over,
}

/// The state machine of one conference at one site. It is serialized to survive a restart.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Focus {
    room: u64,
    site: SiteId,
    #[serde(rename = "place")]
    position: TreePosition,
    chair: Option<String>,
    confirm: Option<char>,
    open: bool,
    limits: ConferenceLimits,
    /// As long as its time has not come: how many, and by when.
    min: Option<(u32, Option<u64>)>,
    phase: ConferencePhase,
    now_ms: u64,
    members: BTreeMap<String, Member>,
    legs: BTreeMap<LegId, MemberLeg>,
    /// Orders to call that were not answered yet, and until when they count.
    placing: BTreeMap<DialId, (String, u64)>,
    #[serde(rename = "next_place")]
    next_dial: u32,
    rules: ConferenceRules,
    /// A branch: at which epoch it agreed with its root.
    agreed: u64,
    /// The root: by epoch, the rank of each order that none of as high a rank has followed.
    #[serde(default)]
    ranks: BTreeMap<u64, u8>,
    links: BTreeMap<SiteId, BranchLink>,
    stopped: bool,
    /// Other sites are to hear of it at once.
    urgent: bool,
    /// By name, here and elsewhere.
    joined_ever: BTreeSet<String>,
    /// The root has forgotten this branch.
    orphan: bool,
    /// Since when nobody is in it.
    empty_ms: Option<u64>,
    /// By member, the leg that is a browser's line. No such leg outlives the node.
    #[serde(skip)]
    seats: BTreeMap<String, LegId>,
    /// Members who are to be rung once their seat's line has ended, and until when.
    #[serde(skip)]
    recalls: BTreeMap<String, u64>,
    #[serde(skip)]
    out: Vec<ConferenceOutput>,
}

fn short(mut who: String) -> String {
    let end = (0..=WHO_MAX.min(who.len())).rfind(|at| who.is_char_boundary(*at));
    who.truncate(end.unwrap_or(0));
    who
}

impl Focus {
    /// `now_ms` counts from anywhere and never goes back.
    pub fn new(setup: ConferenceSetup, now_ms: u64) -> Self {
        let sites = match &setup.position {
            TreePosition::Root { branches } => branches.clone(),
            TreePosition::Branch { root } => [root.clone()].into(),
        };
        let mut focus = Self {
            room: setup.room,
            rules: ConferenceRules::new(setup.site.clone()),
            links: sites.into_iter().map(|site| (site, BranchLink::default())).collect(),
            min: matches!(setup.position, TreePosition::Root { .. })
                .then(|| (setup.min_join, Some(now_ms.saturating_add(setup.min_by_ms))))
                .filter(|(min, _)| *min > 0),
            site: setup.site,
            position: setup.position,
            chair: setup.chair.map(short),
            confirm: setup.confirm,
            open: setup.open,
            limits: setup.limits,
            phase: ConferencePhase::New,
            now_ms,
            members: BTreeMap::new(),
            legs: BTreeMap::new(),
            placing: BTreeMap::new(),
            next_dial: 0,
            agreed: 0,
            ranks: BTreeMap::new(),
            stopped: false,
            urgent: false,
            joined_ever: BTreeSet::new(),
            orphan: false,
            empty_ms: None,
            seats: BTreeMap::new(),
            recalls: BTreeMap::new(),
            out: Vec::new(),
        };
        setup.members.into_iter().for_each(|member| focus.invite(member));
        for (who, member) in &mut focus.members {
            let gone = setup.gone.contains(who);
            if gone {
                member.state = MemberState::Left;
            }
            if gone || !setup.rings {
                member.due_ms = None;
            }
        }
        focus
    }

    fn is_root(&self) -> bool {
        matches!(self.position, TreePosition::Root { .. })
    }

    /// Takes one input.
    pub fn step(&mut self, now_ms: u64, input: ConferenceInput) -> Vec<ConferenceOutput> {
        self.now_ms = self.now_ms.max(now_ms);
        if self.phase == ConferencePhase::New {
            self.phase = ConferencePhase::Open;
            if self.is_root() {
                self.out.push(ConferenceOutput::Record(ConferenceRecord::Opened {
                    at_ms: self.now_ms,
                }));
            }
        }
        match self.phase {
            ConferencePhase::New | ConferencePhase::Open => {
                self.take(input);
                self.settle();
            }
            ConferencePhase::Ending { .. } => self.late(input),
            ConferencePhase::Over => {}
        }
        self.end_late_legs();
        std::mem::take(&mut self.out)
    }

    fn take(&mut self, input: ConferenceInput) {
        match input {
            ConferenceInput::Begin | ConferenceInput::Tick => {}
            ConferenceInput::Resumed { legs } => self.resumed(&legs),
            ConferenceInput::CallIn { leg, number, enters } => {
                self.call_in(leg, short(number), enters)
            }
            ConferenceInput::Seat { leg, who } => self.take_seat(leg, short(who)),
            ConferenceInput::Displaced { who } => self.displace(&who),
            ConferenceInput::Placed { dial, legs } => self.placed(dial, legs),
            ConferenceInput::NotPlaced { dial, why } => self.not_placed(dial, why),
            ConferenceInput::Leg { leg, event } => self.handle_event(leg, event),
            ConferenceInput::Order { order, rank } => self.order(order, rank),
            ConferenceInput::Linked { site } => self.linked(&site, true),
            ConferenceInput::Cut { site } => self.linked(&site, false),
            ConferenceInput::AudioLink { site, up } => match self.links.get_mut(&site) {
                Some(link) => link.audio_link(self.now_ms, up, &self.limits),
                None if up => self.out.push(ConferenceOutput::CloseAudioLink { site }),
                None => {}
            },
            ConferenceInput::Branch { site } => self.branch(site),
            ConferenceInput::Orphaned(orphan) => self.orphaned(orphan),
            ConferenceInput::Snapshot(snapshot) => self.receive_snapshot(*snapshot),
            ConferenceInput::Stop => self.stopped = true,
        }
    }

    /// All is said; what is on its way must not ring on.
    fn late(&mut self, input: ConferenceInput) {
        match input {
            ConferenceInput::CallIn { leg, .. } | ConferenceInput::Seat { leg, .. } => {
                self.out.push(ConferenceOutput::Refuse { leg, code: 480 })
            }
            ConferenceInput::Placed { dial, legs } => {
                self.placing.remove(&dial);
                self.out.extend(
                    legs.into_iter().map(|leg| ConferenceOutput::HangUp { leg, reason: None }),
                );
            }
            ConferenceInput::NotPlaced { dial, .. } => _ = self.placing.remove(&dial),
            ConferenceInput::AudioLink { site, up: true } => {
                self.out.push(ConferenceOutput::CloseAudioLink { site })
            }
            ConferenceInput::Begin
            | ConferenceInput::Resumed { .. }
            | ConferenceInput::Displaced { .. }
            | ConferenceInput::Leg { .. }
            | ConferenceInput::Order { .. }
            | ConferenceInput::Linked { .. }
            | ConferenceInput::Cut { .. }
            | ConferenceInput::Branch { .. }
            | ConferenceInput::Orphaned(_)
            | ConferenceInput::AudioLink { up: false, .. }
            | ConferenceInput::Snapshot(_)
            | ConferenceInput::Stop
            | ConferenceInput::Tick => {}
        }
    }

    fn end_late_legs(&mut self) {
        if let ConferencePhase::Ending { until_ms } = self.phase
            && (self.placing.is_empty() || self.now_ms >= until_ms)
        {
            self.placing.clear();
            self.phase = ConferencePhase::Over;
            self.out.push(ConferenceOutput::Over);
        }
    }

    fn invite(&mut self, invited: Invited) {
        let Invited { who, mut dials, site } = invited;
        let who = short(who);
        let full = self.members.len() >= MEMBERS_MAX && !self.members.contains_key(&who);
        if site != self.site || full {
            return;
        }
        dials.truncate(DIALS_MAX);
        let now_ms = self.now_ms;
        let member = self.members.entry(who).or_insert_with(|| Member::new(Vec::new(), None));
        if !dials.is_empty() {
            member.dials = dials;
        }
        if !matches!(member.state, MemberState::Joined | MemberState::Ringing) {
            member.again_at(now_ms);
        }
    }

    fn order(&mut self, order: FocusCommand, rank: u8) {
        match order {
            FocusCommand::Mute { who, mute: true } => _ = self.rules.muted.insert(short(who)),
            FocusCommand::Mute { who, mute: false } => {
                self.let_speak(&who);
                self.rules.muted.remove(&who);
            }
            // Whoever was mute before stays so, in it or not.
            FocusCommand::MuteAll(true) => {
                let all = self.everybody();
                self.rules.muted.extend(all);
            }
            FocusCommand::MuteAll(false) => self.rules.muted.clear(),
            FocusCommand::Lecture(on) => {
                self.rules.lecture = on;
                // Muted with all the others, perhaps; without the chair nobody speaks.
                if let Some(chair) = self.chair.as_ref().filter(|_| on) {
                    self.rules.muted.remove(chair);
                }
            }
            FocusCommand::Lock(on) => self.rules.locked = on,
            FocusCommand::Remove { who } => _ = self.rules.removed.insert(short(who)),
            FocusCommand::Invite(invited) => {
                self.rules.removed.remove(&invited.who);
                let who = short(invited.who.clone());
                self.invite(invited);
                self.recall_if_seated(&who);
            }
            FocusCommand::Redial { who } => {
                self.rules.removed.remove(&who);
                let now_ms = self.now_ms;
                let member = self.members.get_mut(&who);
                let idle = |member: &&mut Member| {
                    !matches!(member.state, MemberState::Joined | MemberState::Ringing)
                };
                if let Some(member) = member.filter(idle) {
                    member.again_at(now_ms);
                }
            }
            FocusCommand::End => self.rules.ended = true,
        }
        self.rules.bound();
        let agreed = if self.is_root() { self.rules.epoch } else { self.agreed };
        self.rules.change(rank, &self.site, agreed);
        self.weigh();
        self.urgent = true;
    }

    /// What has changed last may have to stand against a site that was cut off before.
    fn weigh(&mut self) {
        let (epoch, rank) = (self.rules.epoch, self.rules.rank);
        self.ranks.retain(|_, before| *before > rank);
        self.ranks.insert(epoch, rank);
    }

    /// Who is in it, here and elsewhere.
    fn everybody(&self) -> BTreeSet<String> {
        let joined = self.members().into_iter().filter(|seen| seen.state == MemberState::Joined);
        joined.map(|seen| seen.who).collect()
    }

    /// One more speaks in a lecture: from then on all others are mute by name.
    fn let_speak(&mut self, who: &str) {
        let chair = self.lecturer().filter(|speaks| *speaks != who).map(str::to_owned);
        let Some(chair) = chair else { return };
        let others = self.everybody().into_iter().filter(|one| *one != chair);
        self.rules.muted.extend(others);
        self.rules.lecture = false;
    }

    /// Who alone speaks: the chair of a lecture. `None`: there is none, or its chair is not
    /// heard here, and all would be mute.
    pub fn lecturer(&self) -> Option<&str> {
        let chair = self.chair.as_deref().filter(|_| self.rules.lecture)?;
        let missing = self.missing();
        let speaks = |seen: &RemoteMember| {
            seen.who == chair && seen.state == MemberState::Joined && !missing.contains(&seen.site)
        };
        self.members().iter().any(speaks).then_some(chair)
    }

    fn branch(&mut self, site: SiteId) {
        let fits = self.links.len() < SITES_MAX && site != self.site;
        if self.is_root() && fits {
            self.links.entry(site).or_default();
        }
    }

    fn orphaned(&mut self, orphan: bool) {
        let TreePosition::Branch { root } = &self.position else { return };
        let root = root.clone();
        if orphan {
            self.linked(&root, false);
        }
        self.orphan = orphan;
    }

    fn linked(&mut self, site: &SiteId, up: bool) {
        // What the root does not know it does not join again.
        if up && self.orphan {
            return;
        }
        let Some(link) = self.links.get_mut(site) else { return };
        if !link.set_up(up) {
            return;
        }
        let site = site.clone();
        let report =
            if up { ConferenceReport::Back { site } } else { ConferenceReport::Missing { site } };
        self.out.push(ConferenceOutput::Report(report));
    }

    fn receive_snapshot(&mut self, snapshot: ConferenceSnapshot) {
        let ConferenceSnapshot { room, from, mut rules, agreed, members, missing } = snapshot;
        let Some(link) = self.links.get_mut(&from).filter(|link| room == self.room && link.up)
        else {
            return;
        };
        rules.bound();
        match &self.position {
            TreePosition::Root { .. } => {
                // A branch speaks for its own people only.
                link.set_members(members.into_iter().filter(|seen| seen.site == from));
                link.judged = link.judged.max(rules.epoch);
                let names =
                    link.members.iter().filter(|(_, (state, _))| *state == MemberState::Joined);
                let names: Vec<String> = names.map(|((who, _), _)| who.clone()).collect();
                names.into_iter().for_each(|who| self.has_joined(who));
                // The first that is left since then is the highest.
                let ours = self.ranks.range(agreed.saturating_add(1)..).next();
                let ours = ours.map_or(0, |(_, rank)| *rank);
                self.rules.judge(rules, agreed, ours);
                self.weigh();
            }
            TreePosition::Branch { .. } => {
                let own = &self.site;
                link.set_members(members.into_iter().filter(|seen| seen.site != *own));
                link.missing = missing;
                self.rules.adopt(rules, agreed, &mut self.agreed);
            }
        }
    }

    fn has_joined(&mut self, who: String) {
        if self.joined_ever.len() < sites::REMOTE_MEMBERS_MAX {
            self.joined_ever.insert(who);
        }
    }

    /// Everybody, as far as is known here; of a missing site, as it was last
    /// heard.
    pub fn members(&self) -> Vec<RemoteMember> {
        let own = self.members.iter().map(|(who, member)| RemoteMember {
            who: who.clone(),
            site: self.site.clone(),
            state: member.state,
            is_seat: self.has_seat_here(who),
        });
        own.chain(self.seen()).collect()
    }

    fn seen(&self) -> impl Iterator<Item = RemoteMember> {
        let all = self.links.values().flat_map(|link| &link.members);
        all.map(|((who, site), (state, is_seat))| RemoteMember {
            who: who.clone(),
            site: site.clone(),
            state: *state,
            is_seat: *is_seat,
        })
    }

    /// Sites whose people are not heard here now.
    pub fn missing(&self) -> BTreeSet<SiteId> {
        let cut = self.links.iter().filter(|(_, link)| !link.up);
        let beyond = self.links.values().flat_map(|link| {
            let seen = link.members.keys().map(|(_, site)| site).filter(|_| !link.up);
            seen.chain(&link.missing)
        });
        cut.map(|(site, _)| site)
            .chain(beyond)
            .filter(|site| **site != self.site)
            .cloned()
            .collect()
    }

    /// How many have joined and are heard here.
    pub fn joined(&self) -> u32 {
        let missing = self.missing();
        let joined = |seen: &RemoteMember| {
            seen.state == MemberState::Joined && !missing.contains(&seen.site)
        };
        // One person at two telephones is one.
        let names = self.members().into_iter().filter(joined).map(|seen| seen.who);
        let names: BTreeSet<String> = names.collect();
        u32::try_from(names.len()).unwrap_or(u32::MAX)
    }

    /// Since when nobody is in it, as far as is heard here, nor is to be rung here.
    pub fn left_ms(&self) -> Option<u64> {
        let rung =
            |member: &Member| member.state == MemberState::Ringing || member.due_ms.is_some();
        self.empty_ms.filter(|_| !self.members.values().any(rung))
    }

    /// Other sites that take part.
    pub fn sites(&self) -> impl Iterator<Item = &SiteId> {
        self.links.keys()
    }

    pub fn rules(&self) -> &ConferenceRules {
        &self.rules
    }

    pub fn is_over(&self) -> bool {
        self.phase == ConferencePhase::Over
    }
}
