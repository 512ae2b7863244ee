//! How the members of a group stand. Each site knows its own, and is asked for them.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::{StreamExt, stream};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::endpoint::call;
use weir_core::sites::SITE_CALL_OPTIONS;
use weir_media::talk::{BurstEnd, TalkStatus, TerminalId};
use weir_model::directory::{Directory, Keyword, RadioKind};
use weir_model::id::SiteId;

use super::Talk;
use super::metrics::{RadioMetrics, TalkMetrics};
use super::ringing::is_permanent;
use super::roster::{ConnectedMember, MemberOrigin, TalkRoster};
use super::view::TalkView;

const SITES_AT_ONCE_MAX: usize = 32;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "TalkMemberState")]
pub enum MemberState {
    Idle,
    Ringing,
    Listening,
    Speaking,
    /// A radio is on the air.
    Transmitting,
    NotRegistered,
    NoAnswer,
    Busy,
    Refused,
    Left,
    Unreachable,
}

impl MemberState {
    pub fn is_on_line(self) -> bool {
        matches!(self, Self::Listening | Self::Speaking | Self::Transmitting)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberStatus {
    pub number: String,
    pub state: MemberState,
    pub is_console: bool,
    /// Cost of the current call so far.
    pub(crate) cost_fen: Option<u64>,
    pub(crate) late_packets: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct MembersRequest {
    group: String,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct MembersReply {
    members: Vec<MemberStatus>,
}

weir_model::stored! {
    MembersRequest, 101, 128, "request for a talk group's members";
    MembersReply, 102, 256 << 10, "members of a talk group";
}

weir_core::endpoint! {
    pub(crate) MembersEndpoint: MembersRequest => MembersReply, SITE_CALL_OPTIONS;
}

impl MemberStatus {
    fn off_line(number: &str, state: MemberState) -> Self {
        Self { number: number.into(), state, is_console: false, cost_fen: None, late_packets: None }
    }

    pub(crate) fn bearer(&self, directory: &Directory) -> &'static str {
        match directory.radio(&self.number) {
            Some(radio) => radio.kind.word(),
            None if self.is_console => "console",
            None if directory.extensions.contains_key(self.number.as_str()) => "telephone",
            None => "outside",
        }
    }
}

impl ConnectedMember {
    fn cost_fen(&self, view: &TalkView) -> Option<u64> {
        let radio = view.directory.radio(&self.number).filter(|radio| radio.fen_per_minute > 0)?;
        Some(radio.cost_fen(u64::try_from(self.since.elapsed().as_millis()).ok()?.max(1)))
    }

    fn status(&self, id: TerminalId, view: &TalkView, status: &TalkStatus) -> MemberStatus {
        let mut speakers = status.floors.iter().filter_map(|floor| floor.speaker.as_ref());
        let state = match status.terminals.get(&id) {
            _ if speakers.any(|(speaker, _)| speaker.number == self.number) => {
                MemberState::Speaking
            }
            Some(radio) if radio.is_transmitting => MemberState::Transmitting,
            _ => MemberState::Listening,
        };
        MemberStatus {
            number: self.number.clone(),
            state,
            is_console: self.origin == MemberOrigin::Console,
            cost_fen: self.cost_fen(view),
            late_packets: Some(self.counters.stats().late),
        }
    }
}

impl TalkRoster {
    /// Whoever is on the line is listening.
    pub(crate) fn line_state(&self, number: &str) -> MemberState {
        match self.of(number).next() {
            Some(_) => MemberState::Listening,
            None => self.attempts.get(number).map_or(MemberState::Idle, |last| last.state),
        }
    }
}

impl Talk {
    /// The status of a radio at this site.
    pub(crate) fn radio_status(&self, number: &str) -> MemberStatus {
        let (roster, status) = (self.roster(), self.thread.status().borrow().clone());
        let connected = roster.of(number).last();
        let connected = connected.map(|(id, one)| one.status(*id, &self.view(), &status));
        connected.unwrap_or_else(|| MemberStatus::off_line(number, roster.line_state(number)))
    }

    /// This site's members of a group, and whoever else is in it here.
    fn own_members(&self, name: &str) -> Vec<MemberStatus> {
        let (roster, view) = (self.roster(), self.view());
        let (status, effective) =
            (self.thread.status().borrow().clone(), view.groups.effective(name));
        let members = view.groups.groups.get(name).into_iter().flat_map(|group| &group.members);
        let off_line = members.filter(|(_, site)| **site == self.sites.own).map(|(number, _)| {
            let state = roster.attempts.get(number).map_or(MemberState::Idle, |last| last.state);
            (number, MemberStatus::off_line(number, state))
        });
        let on_line = (roster.connected.iter())
            .filter(|(_, one)| one.groups.iter().any(|group| group == effective))
            .map(|(id, one)| (&one.number, one.status(*id, &view, &status)));
        off_line.chain(on_line).collect::<BTreeMap<_, _>>().into_values().collect()
    }

    pub(crate) fn answer_members(&self, request: &MembersRequest) -> MembersReply {
        MembersReply { members: self.own_members(&request.group) }
    }

    async fn members_at(&self, site: &SiteId, group: &str) -> Option<Vec<MemberStatus>> {
        if *site == self.sites.own {
            return Some(self.own_members(group));
        }
        let peer = self.sites.peer_of(site).filter(|peer| self.sites.is_reachable(*peer))?;
        let request = MembersRequest { group: group.to_owned() };
        Some(call::<MembersEndpoint>(&self.sites.link, peer, &request).await.ok()?.members)
    }

    /// Members at all sites, by number. Those of a silent site are shown as unreachable.
    pub async fn members(&self, name: &str) -> Vec<(SiteId, MemberStatus)> {
        let view = self.view();
        let Some(group) = view.groups.groups.get(name) else { return Vec::new() };
        let unreachable = group.members.iter().map(|(number, site)| {
            (
                number.clone(),
                (site.clone(), MemberStatus::off_line(number, MemberState::Unreachable)),
            )
        });
        let mut all: BTreeMap<String, (SiteId, MemberStatus)> = unreachable.collect();
        let sites: BTreeSet<SiteId> =
            group.sites().into_iter().chain([&self.sites.own]).cloned().collect();
        let asked = stream::iter(sites)
            .map(|site| async move { (self.members_at(&site, name).await, site) });
        let mut asked = asked.buffer_unordered(SITES_AT_ONCE_MAX);
        while let Some((members, site)) = asked.next().await {
            for member in members.into_iter().flatten() {
                // A member may be on the line at a console of another site.
                if !all.get(&member.number).is_some_and(|(_, known)| known.state.is_on_line()) {
                    all.insert(member.number.clone(), (site.clone(), member));
                }
            }
        }
        all.into_values().collect()
    }

    /// `total`, and what this call has added to it.
    pub(crate) fn radio_metrics(
        &self,
        total: RadioMetrics,
        id: TerminalId,
        call: &ConnectedMember,
        view: &TalkView,
    ) -> RadioMetrics {
        let sent_ms =
            self.thread.status().borrow().terminals.get(&id).map(|one| one.transmitted_ms);
        RadioMetrics {
            transmitted_ms: total.transmitted_ms + sent_ms.unwrap_or(0),
            late_packets: total.late_packets + call.counters.stats().late,
            cost_fen: total.cost_fen + call.cost_fen(view).unwrap_or(0),
            ..total
        }
    }

    pub(crate) fn metrics(&self) -> TalkMetrics {
        let (roster, view) = (self.roster(), self.view());
        let bearers = RadioKind::ALL.iter().map(|kind| kind.word());
        let mut members: BTreeMap<&str, u64> =
            bearers.chain(["telephone", "console", "outside"]).map(|word| (word, 0)).collect();
        for (id, one) in &roster.connected {
            let status = one.status(*id, &view, &TalkStatus::default());
            *members.entry(status.bearer(&view.directory)).or_default() += 1;
        }
        let radios = view.radios.iter().map(|number| {
            let total = roster.radio_totals.get(number).cloned().unwrap_or_default();
            let total = roster
                .of(number)
                .fold(total, |sum, (id, one)| self.radio_metrics(sum, *id, one, &view));
            RadioMetrics {
                number: number.clone(),
                is_connected: is_permanent(&view, number)
                    .then(|| roster.of(number).next().is_some()),
                ..total
            }
        });
        let ends = [
            ("released", BurstEnd::Released),
            ("preempted", BurstEnd::Preempted),
            ("timed_out", BurstEnd::TimedOut),
            ("left", BurstEnd::Left),
        ];
        TalkMetrics {
            members: members.into_iter().collect(),
            turns: ends
                .map(|(word, end)| (word, roster.turns.get(&end).copied().unwrap_or(0)))
                .into(),
            denied: roster.denied,
            radios: radios.collect(),
        }
    }

    /// The telephones that are on the line.
    pub(crate) fn busy_numbers(&self) -> Vec<String> {
        let (roster, view) = (self.roster(), self.view());
        let is_busy = |one: &&ConnectedMember| {
            matches!(one.origin, MemberOrigin::Rung | MemberOrigin::Dialled(_))
                && !view.has_radio(&one.number)
        };
        roster.connected.values().filter(is_busy).map(|one| one.number.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use weir_model::codec;

    use super::*;

    #[test]
    fn members_read_as_they_were_written() {
        record_samples::check(
            "talk-members-request",
            codec::encode::<MembersRequest>,
            codec::decode,
        );
        record_samples::check("talk-members-reply", codec::encode::<MembersReply>, codec::decode);
    }
}
