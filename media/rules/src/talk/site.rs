//! All terminals and groups of one site.

use std::collections::{BTreeMap, BTreeSet};

use weir_model::id::{ConversationId, SiteId};

use super::burst::QueuedFrame;
use super::group::{FloorStatus, GroupSetup, GroupState};
use super::message::{SharedGroups, TalkMessage};
use super::peers::TalkPeer;
use super::terminal::{GroupStates, KeyState, Terminal, TickState};
use super::{Membership, TICK_MS, TalkEvent, TalkIo, TerminalId, TerminalKind};
use crate::paging::VoiceFrame;

/// Between two looks at time-outs and refreshes.
const PEER_CHECK_INTERVAL_MS: u64 = 100;

/// The displayed state of a console or a radio.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TerminalStatus {
    pub number: String,
    pub key: KeyState,
    /// A console's newest press, and its group.
    pub press: (u64, Option<String>),
    pub is_transmitting: bool,
    pub transmitted_ms: u64,
}

/// The state machine for all terminals and talk groups of one site.
#[derive(Debug)]
pub struct TalkSite {
    site: SiteId,
    life: u64,
    /// Counts on from `life`, for requests, conversations and messages.
    last_id: u64,
    setups: BTreeMap<String, GroupSetup>,
    groups: GroupStates,
    terminals: BTreeMap<TerminalId, Terminal>,
    peers: BTreeMap<SiteId, TalkPeer>,
    reach: BTreeSet<SiteId>,
    events: Vec<TalkEvent>,
    is_changed: bool,
    checked_ms: u64,
}

impl TalkSite {
    /// `random`: unlike that of every other site and start.
    pub fn new(site: SiteId, random: u64) -> Self {
        Self {
            site,
            life: random,
            last_id: random >> 1,
            setups: BTreeMap::new(),
            groups: BTreeMap::new(),
            terminals: BTreeMap::new(),
            peers: BTreeMap::new(),
            reach: BTreeSet::new(),
            events: Vec::new(),
            is_changed: false,
            checked_ms: 0,
        }
    }

    /// Nothing is due until it is told something.
    pub fn is_idle(&self) -> bool {
        self.terminals.is_empty() && self.groups.is_empty() && self.peers.is_empty()
    }

    pub fn take_events(&mut self) -> Vec<TalkEvent> {
        std::mem::take(&mut self.events)
    }

    pub fn set_groups(&mut self, setups: BTreeMap<String, GroupSetup>) {
        for (name, group) in &mut self.groups {
            if let Some(setup) = setups.get(name) {
                group.setup = setup.clone();
            }
        }
        (self.setups, self.is_changed) = (setups, true);
    }

    /// The other sites that are worth asking. A site that grants a floor greets those that are new:
    /// they may think that it still knows of their listeners. To be called after
    /// [`Self::set_groups`].
    pub fn set_reach(&mut self, reach: BTreeSet<SiteId>) {
        let grants = self.setups.values().any(|setup| setup.sites.contains(&self.site));
        for site in reach.difference(&self.reach).filter(|_| grants) {
            self.peers.entry(site.clone()).or_default().fail();
        }
        (self.reach, self.is_changed) = (reach, true);
    }

    fn open_group(&mut self, now_ms: u64, name: &str) -> Option<&mut GroupState> {
        if !self.groups.contains_key(name) {
            let group = GroupState::new(now_ms, name, &self.site, self.setups.get(name)?.clone());
            self.groups.insert(name.to_owned(), group);
        }
        self.groups.get_mut(name)
    }

    fn split(&mut self, now_ms: u64) -> (&mut BTreeMap<TerminalId, Terminal>, TickState<'_>) {
        let Self { site, groups, events, last_id, is_changed, terminals, .. } = self;
        (terminals, TickState { now_ms, site, groups, events, last_id, is_changed })
    }

    fn change(
        &mut self,
        now_ms: u64,
        id: TerminalId,
        how: impl FnOnce(&mut Terminal, &mut TickState),
    ) {
        let (terminals, mut tick) = self.split(now_ms);
        if let Some(terminal) = terminals.get_mut(&id) {
            how(terminal, &mut tick);
        }
    }

    /// Adds a terminal, or changes one. A telephone speaks in the first of its groups.
    pub fn set_terminal(
        &mut self,
        now_ms: u64,
        id: TerminalId,
        number: &str,
        kind: TerminalKind,
        memberships: Vec<Membership>,
    ) {
        let new = || Terminal::new(id, number.to_owned(), None);
        self.terminals.entry(id).or_insert_with(new).set_kind(kind);
        self.set_memberships(now_ms, id, memberships);
    }

    fn set_memberships(&mut self, now_ms: u64, id: TerminalId, mut memberships: Vec<Membership>) {
        let Some(terminal) = self.terminals.get(&id) else { return };
        for part in &terminal.parts {
            if let Some(group) = self.groups.get_mut(&part.membership.group) {
                group.terminals = group.terminals.saturating_sub(1);
            }
        }
        let mut named = BTreeSet::new();
        memberships.retain(|one| {
            let group = self.open_group(now_ms, &one.group);
            let group = group.filter(|_| named.insert(one.group.clone()));
            group.map(|group| group.terminals += 1).is_some()
        });
        self.change(now_ms, id, |terminal, tick| terminal.set_memberships(memberships, tick));
        self.is_changed = true;
    }

    pub fn remove_terminal(&mut self, now_ms: u64, id: TerminalId) {
        self.set_memberships(now_ms, id, Vec::new());
        self.terminals.remove(&id);
    }

    /// Plays these frames once the floor is free. [`TalkEvent::Announced`] follows.
    pub fn announce(
        &mut self,
        now_ms: u64,
        id: TerminalId,
        into: Membership,
        frames: &[VoiceFrame],
    ) {
        self.terminals.insert(id, Terminal::new(id, String::new(), None));
        self.set_memberships(now_ms, id, vec![into]);
        // Its pauses are as they were meant.
        let speech = frames.iter().map(|frame| QueuedFrame { samples: *frame, is_pause: false });
        self.change(now_ms, id, |terminal, tick| {
            terminal.announce(speech.collect(), tick);
            if !terminal.has_turn() {
                tick.events.push(TalkEvent::Announced { terminal: id, is_whole: false });
            }
        });
    }

    /// A console's key: the number of the press, its group while it is down, and whether it is an
    /// emergency.
    pub fn set_key(&mut self, now_ms: u64, id: TerminalId, key: (u64, Option<String>, bool)) {
        self.change(now_ms, id, |terminal, tick| terminal.set_key(key, tick));
    }

    /// A telephone that puts the group on hold cannot press its key again.
    pub fn release_key(&mut self, now_ms: u64, id: TerminalId) {
        self.change(now_ms, id, |terminal, _| terminal.release_key(now_ms));
    }

    /// Returns whether floors or keys may look different now.
    pub fn tick(&mut self, now_ms: u64, io: &mut impl TalkIo) -> bool {
        let ((terminals, mut tick), mut keys) = (self.split(now_ms), Vec::new());
        for (id, terminal) in &mut *terminals {
            let frame = io.receive(*id, terminal.wants_sound(), &mut keys);
            keys.drain(..).for_each(|digit| terminal.press_digit(digit, &mut tick));
            terminal.speak(frame, &mut tick);
        }
        let is_due = self.is_changed || now_ms >= self.checked_ms + PEER_CHECK_INTERVAL_MS;
        if is_due {
            self.arrange(now_ms, io);
        }
        self.grant(now_ms);
        let (terminals, mut tick) = self.split(now_ms);
        tick.groups.values_mut().for_each(|group| group.frame = None);
        terminals.values_mut().for_each(|terminal| terminal.settle(&mut tick, io));
        tick.groups.values_mut().for_each(|group| group.relay(now_ms, io));
        terminals.values_mut().for_each(|terminal| terminal.hear(now_ms, tick.groups, io));
        tick.groups.values_mut().for_each(|group| group.keys.clear());
        if self.is_changed {
            self.grant(now_ms);
        }
        if is_due || self.is_changed {
            self.tell_peers(now_ms, io);
        }
        std::mem::take(&mut self.is_changed)
    }

    fn grant(&mut self, now_ms: u64) {
        for group in self.groups.values_mut() {
            self.is_changed |= group.grant(now_ms, || {
                self.last_id = self.last_id.wrapping_add(1);
                ConversationId(
                    (u128::from(self.last_id) << 64 | u128::from(self.life)).to_le_bytes(),
                )
            });
        }
    }

    /// Drops what is not used or does not answer, and looks for better parents.
    fn arrange(&mut self, now_ms: u64, io: &mut impl TalkIo) {
        self.checked_ms = now_ms;
        let silent = self.peers.iter().filter(|(_, peer)| peer.is_silent(now_ms));
        for (site, _) in silent {
            for group in self.groups.values_mut() {
                group.update_site(now_ms, site, &SharedGroups::default(), io);
            }
        }
        self.groups.retain(|name, group| {
            let is_used =
                group.is_used() && (group.terminals > 0 || self.setups.contains_key(name));
            match is_used {
                true => group.choose_parents(now_ms, &self.reach, io),
                false => group.close(io),
            }
            is_used
        });
    }

    fn shared_with(&self, site: &SiteId, io: &mut impl TalkIo) -> SharedGroups {
        let mut shared = SharedGroups::default();
        self.groups.values().for_each(|group| group.describe(site, &mut shared, io));
        shared
    }

    fn message(&mut self, groups: SharedGroups) -> TalkMessage {
        self.last_id = self.last_id.wrapping_add(1);
        TalkMessage { life: self.life, sequence: self.last_id, groups }
    }

    fn tell_peers(&mut self, now_ms: u64, io: &mut impl TalkIo) {
        let sites = self.groups.values().flat_map(GroupState::sites).chain(self.peers.keys());
        for site in sites.cloned().collect::<BTreeSet<_>>() {
            let shared = self.shared_with(&site, io);
            let is_probed = self.groups.values().any(|group| group.is_probing(&site));
            let has_speaker = self.groups.values().any(|group| group.has_speaker_with(&site));
            let peer = self.peers.entry(site.clone()).or_default();
            if shared.is_empty() && peer.is_done(now_ms) {
                self.peers.remove(&site);
            } else if peer.is_due(now_ms, &shared, is_probed, has_speaker) {
                peer.note_told(now_ms, &shared, false);
                let message = self.message(shared);
                self.events.push(TalkEvent::Send(site, message));
            }
        }
    }

    /// A message of another site, or its reply to ours.
    pub fn handle_message(
        &mut self,
        now_ms: u64,
        from: &SiteId,
        message: &TalkMessage,
        io: &mut impl TalkIo,
    ) {
        if *from == self.site || !self.peers.entry(from.clone()).or_default().accept(message) {
            return;
        }
        for asked in &message.groups.requests {
            self.open_group(now_ms, &asked.group);
        }
        for group in self.groups.values_mut() {
            group.update_site(now_ms, from, &message.groups, io);
        }
        self.arrange(now_ms, io);
        self.grant(now_ms);
        self.is_changed = true;
    }

    /// What answers the message that was just handled.
    pub fn reply(&mut self, now_ms: u64, to: &SiteId, io: &mut impl TalkIo) -> TalkMessage {
        let shared = self.shared_with(to, io);
        self.peers.get_mut(to).into_iter().for_each(|peer| peer.note_told(now_ms, &shared, true));
        self.message(shared)
    }

    /// A message to that site got no reply.
    pub fn handle_failure(&mut self, site: &SiteId) {
        self.peers.get_mut(site).into_iter().for_each(TalkPeer::fail);
    }

    pub fn floors(&self) -> Vec<FloorStatus> {
        self.groups.values().map(GroupState::status).collect()
    }

    /// The status of every console and radio.
    pub fn terminals(&self) -> impl Iterator<Item = (TerminalId, TerminalStatus)> {
        let is_shown = |one: &Terminal| !matches!(one.kind, None | Some(TerminalKind::Telephone));
        self.terminals.iter().filter(move |(_, one)| is_shown(one)).map(|(id, terminal)| {
            let transmitter = terminal.transmitter.as_ref();
            let status = TerminalStatus {
                number: terminal.number.clone(),
                key: terminal.key_state,
                press: terminal.press.clone(),
                is_transmitting: transmitter.is_some_and(|one| one.is_on_air()),
                transmitted_ms: transmitter.map_or(0, |one| one.sent_ticks * TICK_MS),
            };
            (*id, status)
        })
    }
}
