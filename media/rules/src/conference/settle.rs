//! What follows from how things stand, after every input: who is to be rung or
//! to go, who is mute, which audio link is wanted, what other sites are to know.

use std::collections::BTreeMap;

use weir_model::id::SiteId;

use super::legs::MemberLegState;
use super::order::{
    AbsenceReason, ConferenceOutput, ConferenceRecord, ConferenceReport, LegId, MemberState,
    TreePosition,
};
use super::sites::{BranchLink, ConferenceSnapshot, RemoteMember};
use super::{ConferencePhase, Focus};

impl Focus {
    pub(super) fn settle(&mut self) {
        self.give_up();
        self.take_out_removed();
        self.yield_rank();
        self.settle_seats();
        self.ring_due();
        self.connect_members();
        self.count();
        // That is no order to end it elsewhere: others may be in it beyond a cut.
        let deserted = self.is_deserted();
        if self.rules.ended || self.stopped || deserted {
            self.end();
            return;
        }
        self.audio_links(true);
        let urgent = std::mem::take(&mut self.urgent);
        self.send_snapshots(urgent);
    }

    /// Nobody has been in it for long, here or at any site that is heard.
    fn is_deserted(&mut self) -> bool {
        let here = self.members.values().map(|member| member.state);
        let links = self.links.values().filter(|link| link.up);
        let there = links.flat_map(|link| link.members.values().map(|(state, _)| *state));
        if here.chain(there).any(|state| state == MemberState::Joined) {
            self.empty_ms = None;
            return false;
        }
        let since_ms = *self.empty_ms.get_or_insert(self.now_ms);
        self.now_ms >= since_ms.saturating_add(self.lasts_ms())
    }

    /// How long it lasts with nobody in it.
    fn lasts_ms(&self) -> u64 {
        if self.orphan { self.limits.orphan_ms } else { self.limits.lasts_ms }
    }

    fn take_out_removed(&mut self) {
        let here = self.rules.removed.iter().filter(|who| {
            self.members.get(*who).is_some_and(|member| member.state != MemberState::Removed)
        });
        for who in here.cloned().collect::<Vec<String>>() {
            self.take_out(&who, MemberState::Removed, AbsenceReason::Removed);
        }
    }

    /// Root first, then by name: whoever joined at two sites stays at the first.
    fn precedes(&self, site: &SiteId) -> bool {
        match &self.position {
            TreePosition::Root { .. } => false,
            TreePosition::Branch { root } => site == root || *site < self.site,
        }
    }

    /// Nobody is rung here who has joined elsewhere. A seat goes before a telephone.
    fn yield_rank(&mut self) {
        let missing = self.missing();
        let mut elsewhere: BTreeMap<String, bool> = BTreeMap::new();
        for RemoteMember { who, site, state, is_seat } in self.seen() {
            if state == MemberState::Joined && !missing.contains(&site) {
                let is_tie = is_seat == self.has_seat_here(&who);
                let first = if is_tie { self.precedes(&site) } else { is_seat };
                *elsewhere.entry(who).or_default() |= first;
            }
        }
        for (who, first) in &elsewhere {
            match self.members.get(who).map(|member| member.state) {
                None | Some(MemberState::Elsewhere | MemberState::Removed) => {}
                Some(MemberState::Joined) if !first => {}
                Some(_) => self.take_out(who, MemberState::Elsewhere, AbsenceReason::Elsewhere),
            }
        }
        // Gone from there: they may come back here, but are not rung.
        for (who, member) in &mut self.members {
            if member.state == MemberState::Elsewhere && !elsewhere.contains_key(who) {
                member.state = MemberState::Left;
            }
        }
    }

    fn ring_due(&mut self) {
        let due = |who: &String, due_ms: Option<u64>| {
            let placing = self.placing.values().any(|(of, _)| of == who);
            due_ms.is_some_and(|due_ms| due_ms <= self.now_ms) && !placing
        };
        let due = self.members.iter().filter(|(who, member)| due(who, member.due_ms));
        for who in due.map(|(who, _)| who.clone()).collect::<Vec<String>>() {
            self.ring(&who);
        }
    }

    fn connect_members(&mut self) {
        let mut changed: Vec<(LegId, bool)> = Vec::new();
        let lecturer = self.lecturer();
        for (id, leg) in &self.legs {
            let listens = lecturer.is_some_and(|speaks| speaks != leg.who);
            let mute = listens || self.rules.muted.contains(&leg.who);
            if matches!(leg.state, MemberLegState::In { mute: before } if before != Some(mute)) {
                changed.push((*id, mute));
            }
        }
        for (leg, mute) in changed {
            if let Some(leg) = self.legs.get_mut(&leg) {
                leg.state = MemberLegState::In { mute: Some(mute) };
            }
            self.out.push(ConferenceOutput::Connect { leg, mute });
        }
    }

    fn count(&mut self) {
        let Some((min, by_ms)) = self.min else { return };
        let joined = self.joined();
        if joined >= min {
            self.min = None;
            self.out.push(ConferenceOutput::Report(ConferenceReport::Reached { joined }));
        } else if by_ms.is_some_and(|by_ms| self.now_ms >= by_ms) {
            self.min = Some((min, None));
            self.out.push(ConferenceOutput::Report(ConferenceReport::NotReached { joined }));
        }
    }

    /// A branch wants its audio link while any of its people are in; the root takes
    /// what comes.
    fn audio_links(&mut self, lives: bool) {
        let asks = !self.is_root();
        let any = self.members.values().any(|member| member.state == MemberState::Joined);
        let (now_ms, limits) = (self.now_ms, self.limits);
        for (site, link) in &mut self.links {
            let wanted = lives && link.up && (any || !asks);
            link.maintain_audio_link(now_ms, site, asks, wanted, &limits, &mut self.out);
        }
    }

    /// What `to` is to know. After the end it is kept, and told to a site that
    /// was cut off and still speaks of this conference.
    pub fn snapshot(&self, to: &SiteId) -> ConferenceSnapshot {
        let root = self.is_root();
        let told =
            |seen: &RemoteMember| if root { seen.site != *to } else { seen.site == self.site };
        ConferenceSnapshot {
            room: self.room,
            from: self.site.clone(),
            rules: self.rules.clone(),
            agreed: match root {
                true => self.links.get(to).map_or(0, |link| link.judged),
                false => self.agreed,
            },
            members: self.members().into_iter().filter(told).collect(),
            missing: if root { self.missing() } else { std::collections::BTreeSet::new() },
        }
    }

    fn send_snapshots(&mut self, at_once: bool) {
        for site in self.links.keys().cloned().collect::<Vec<SiteId>>() {
            let due = |link: &BranchLink| link.may_send(self.now_ms, at_once);
            if !self.links.get(&site).is_some_and(due) {
                continue;
            }
            let snapshot = self.snapshot(&site);
            let Some(link) = self.links.get_mut(&site) else { continue };
            if let Some(snapshot) = link.next_snapshot(self.now_ms, snapshot, &self.limits) {
                self.out.push(ConferenceOutput::SendSnapshot { site, snapshot });
            }
        }
    }

    fn end(&mut self) {
        let why = if self.rules.ended { AbsenceReason::Ended } else { AbsenceReason::NodeStopped };
        for who in self.members.keys().cloned().collect::<Vec<String>>() {
            let state = self.members.get(&who).map(|member| member.state);
            let state = match state {
                Some(MemberState::Joined | MemberState::Ringing) | None => MemberState::Left,
                Some(state) => state,
            };
            self.take_out(&who, state, why);
        }
        self.audio_links(false);
        self.send_snapshots(true);
        if self.is_root() && (self.rules.ended || !self.stopped) {
            let joined = u32::try_from(self.joined_ever.len()).unwrap_or(u32::MAX);
            let at_ms = self.now_ms;
            self.out.push(ConferenceOutput::Record(ConferenceRecord::Ended { at_ms, joined }));
        }
        let until_ms = self.now_ms.saturating_add(self.limits.placing_timeout_ms);
        self.phase = ConferencePhase::Ending { until_ms };
    }

    /// When to send an [`super::Input::Tick`] at the latest.
    pub fn next_ms(&self) -> Option<u64> {
        match self.phase {
            ConferencePhase::New => return Some(self.now_ms),
            ConferencePhase::Over => return None,
            ConferencePhase::Ending { until_ms } => return Some(until_ms),
            ConferencePhase::Open => {}
        }
        let legs = self.legs.values().filter_map(|leg| match leg.state {
            MemberLegState::Ringing { until_ms } | MemberLegState::Asked { until_ms } => {
                Some(until_ms)
            }
            MemberLegState::In { .. } => None,
        });
        let placing = self.placing.values().map(|(_, until_ms)| *until_ms);
        let waits = |who: &String| self.placing.values().any(|(of, _)| of == who);
        let members = self.members.iter().filter(|(who, _)| !waits(who));
        let due = members.filter_map(|(_, member)| member.due_ms);
        let links = self.links.values();
        let links =
            links.flat_map(|link| [link.audio_link_ms(), link.send_due_ms(self.now_ms)]).flatten();
        let min = self.min.and_then(|(_, by_ms)| by_ms);
        let empty = self.empty_ms.map(|since_ms| since_ms.saturating_add(self.lasts_ms()));
        let rest = min.into_iter().chain(empty);
        legs.chain(placing).chain(due).chain(links).chain(rest).min()
    }
}
