//! Who is on the line at this node, and in which groups each of them is.

use std::collections::BTreeMap;
use std::time::Instant;

use schemars::JsonSchema;
use tokio_util::sync::CancellationToken;
use weir_media::rtp::mixer::PortCounters;
use weir_media::talk::{BurstEnd, MemberEnd, Membership, TalkMember, TerminalId, TerminalKind};
use weir_model::directory::{RadioKind, TalkBy};
use weir_model::id::{Extension, RecordId, SiteId};
use weir_rules::talk::RingCause;

use super::Talk;
use super::members::MemberState;
use super::metrics::RadioMetrics;
use super::roll_call::LocalRollCall;
use super::view::TalkView;

const FULL_VOLUME_PERCENT: u8 = 100;

/// How somebody came to be on the line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MemberOrigin {
    Rung,
    Dialled(String),
    Console,
    /// He has called this radio.
    Caller(String),
    /// A conference has invited this group, and asks for its floor by voice.
    Conference(String),
}

/// A group that a console listens to.
#[derive(Debug, Clone, serde::Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ChosenGroup {
    pub number: String,
    /// In per cent.
    #[schemars(range(max = 200))]
    pub volume: u8,
}

type RadioRoute = Option<(Extension, String)>;

fn radio_route(view: &TalkView, number: &str) -> RadioRoute {
    view.directory.radio(number).and_then(|radio| radio.through.zip(radio.dial))
}

pub(crate) struct ConnectedMember {
    pub(crate) number: String,
    pub(crate) origin: MemberOrigin,
    pub(crate) release: CancellationToken,
    pub(crate) since: Instant,
    /// What a radio's `through` and `dial` were then.
    route: RadioRoute,
    pub(crate) counters: PortCounters,
    pub(crate) groups: Vec<String>,
    /// `false`: its groups have to be worked out.
    pub(crate) is_placed: bool,
}

/// The last call to a member who is wanted on the line.
pub(crate) struct RingAttempt {
    pub(crate) causes: Vec<RingCause>,
    pub(crate) state: MemberState,
    /// `None`: not without a new cause.
    pub(crate) retry_at: Option<Instant>,
    /// Dropped, it rings no more.
    pub(crate) _ringing: Option<tokio_util::sync::DropGuard>,
}

#[derive(Default)]
pub(crate) struct TalkRoster {
    pub(crate) connected: BTreeMap<TerminalId, ConnectedMember>,
    pub(crate) attempts: BTreeMap<String, RingAttempt>,
    /// By radio, how many call it or wait for it.
    pub(crate) callers: BTreeMap<String, usize>,
    /// By a console's number.
    pub(crate) chosen: BTreeMap<String, Vec<ChosenGroup>>,
    pub(crate) roll_calls: BTreeMap<RecordId, LocalRollCall>,
    /// By group call, when somebody spoke last.
    pub(crate) spoken_at: BTreeMap<RecordId, Instant>,
    /// Revision of the view by which members are placed.
    pub(crate) revision: u64,
    /// Members of another life that are not back yet.
    pub(crate) resuming: usize,
    pub(crate) turns: BTreeMap<BurstEnd, u64>,
    pub(crate) denied: u64,
    /// Each radio's totals over the calls that have ended.
    pub(crate) radio_totals: BTreeMap<String, RadioMetrics>,
}

impl TalkRoster {
    /// The member itself, not somebody who calls a radio from that number.
    pub(crate) fn of<'a>(
        &'a self,
        number: &'a str,
    ) -> impl Iterator<Item = (&'a TerminalId, &'a ConnectedMember)> {
        let all = self.connected.iter();
        all.filter(move |(_, one)| one.number == number && !one.is_caller())
    }

    pub(crate) fn place_again(&mut self, number: &str) {
        let all = self.connected.values_mut().filter(|one| one.number == number);
        all.for_each(|one| one.is_placed = false);
    }

    /// The first is where a telephone speaks. None: nothing keeps it on the line.
    fn memberships(
        &self,
        view: &TalkView,
        site: &SiteId,
        one: &ConnectedMember,
    ) -> Vec<Membership> {
        let (TalkView { directory, groups, .. }, number) = (view, one.number.as_str());
        let direct = |radio: &str| Membership {
            group: radio.to_owned(),
            priority: directory.talk_priority(number),
            volume_percent: FULL_VOLUME_PERCENT,
            is_by_voice: true,
        };
        let admits = |group: &&String| {
            groups.groups.get(*group).is_some_and(|one| one.admits(directory, number))
                && !groups.is_removed(number, group)
        };
        let chosen = self.chosen.get(number).filter(|_| one.origin == MemberOrigin::Console);
        let chosen = chosen.map_or(&[][..], Vec::as_slice);
        let mut names: Vec<&String> = match &one.origin {
            MemberOrigin::Caller(radio) => return vec![direct(radio)],
            MemberOrigin::Conference(group) => {
                let is_kept =
                    groups.groups.contains_key(group) && !groups.is_removed(number, group);
                return is_kept.then(|| direct(groups.effective(group))).into_iter().collect();
            }
            MemberOrigin::Dialled(group) => [group].into_iter().filter(admits).collect(),
            MemberOrigin::Console => chosen.iter().map(|one| &one.number).filter(admits).collect(),
            MemberOrigin::Rung => Vec::new(),
        };
        names.splice(..0, groups.causes(number).iter().rev().map(|cause| &cause.group));
        names.extend(groups.permanent(directory, number).filter(admits));
        if !names.is_empty() || one.origin == MemberOrigin::Console {
            names.extend(groups.all_calls(site));
        }
        // A telephone answers in its own group, even during an all call.
        names.sort_by_key(|name| groups.groups.get(*name).map(|group| group.priority_min));
        let is_satellite =
            directory.radio(number).is_some_and(|one| one.kind == RadioKind::Satellite);
        let membership = |name: &String| {
            let volume = chosen.iter().find(|one| one.number == *name).map(|one| one.volume);
            let effective = groups.effective(name);
            let group = groups.groups.get(effective)?;
            // Who is in a group that is bridged goes on asking for the floor as before.
            let is_by_voice = groups.groups.get(name)?.settings.floor_request == TalkBy::Voice;
            Some(Membership {
                group: effective.to_owned(),
                priority: group.priority(directory, number),
                volume_percent: volume.unwrap_or(FULL_VOLUME_PERCENT),
                is_by_voice: (is_by_voice || is_satellite) && one.origin != MemberOrigin::Console,
            })
        };
        let called = self.callers.contains_key(number).then(|| direct(number));
        called.into_iter().chain(names.into_iter().filter_map(membership)).collect()
    }
}

impl ConnectedMember {
    pub(crate) fn is_caller(&self) -> bool {
        matches!(self.origin, MemberOrigin::Caller(_))
    }
}

impl Talk {
    /// Tells the thread what has changed for those on the line, and lets go whom nothing keeps.
    pub(crate) fn place(&self, roster: &mut TalkRoster, view: &TalkView) {
        let is_new = std::mem::replace(&mut roster.revision, view.revision) != view.revision;
        let due = roster.connected.iter().filter(|(_, one)| is_new || !one.is_placed);
        let due: Vec<_> =
            due.map(|(id, one)| (*id, roster.memberships(view, &self.sites.own, one))).collect();
        for (id, memberships) in due {
            let Some(one) = roster.connected.get_mut(&id) else { continue };
            let kind = match (&one.origin, view.directory.radio(&one.number)) {
                (MemberOrigin::Console, _) => TerminalKind::Console,
                (MemberOrigin::Caller(_), _) | (_, None) => TerminalKind::Telephone,
                (_, Some(radio)) => TerminalKind::Radio(radio.into()),
            };
            let has_moved = !one.is_caller() && one.route != radio_route(view, &one.number);
            if has_moved || (memberships.is_empty() && kind != TerminalKind::Console) {
                one.release.cancel();
            }
            (one.is_placed, one.groups) =
                (true, memberships.iter().map(|one| one.group.clone()).collect());
            self.thread.set_terminal(id, one.number.clone(), kind, memberships);
        }
    }

    /// Returns when its call is over.
    pub async fn serve(&self, member: TalkMember, number: String, origin: MemberOrigin) {
        let (id, release) = (member.id(), self.stop.child_token());
        let dialled = match &origin {
            MemberOrigin::Dialled(group) => Some(group.clone()),
            _ => None,
        };
        let connected = ConnectedMember {
            number: number.clone(),
            origin,
            release: release.clone(),
            since: Instant::now(),
            route: radio_route(&self.view(), &number),
            counters: member.counters.clone(),
            groups: Vec::new(),
            is_placed: false,
        };
        self.add(id, connected);
        self.changes.notify_waiters();
        let end = member.run((&number, dialled.as_deref()), &release).await;
        self.remove(id, end);
        self.changes.notify_waiters();
    }

    fn add(&self, id: TerminalId, new: ConnectedMember) {
        let (mut roster, view) = (self.roster(), self.view());
        // A radio has one call and a person one talk line; a gateway that calls again has
        // restarted.
        let is_replaced = |one: &ConnectedMember| match new.origin {
            MemberOrigin::Caller(_) | MemberOrigin::Conference(_) => false,
            MemberOrigin::Console => one.origin == MemberOrigin::Console,
            MemberOrigin::Rung | MemberOrigin::Dialled(_) => view.has_radio(&new.number),
        };
        roster
            .of(&new.number)
            .filter(|(_, one)| is_replaced(one))
            .for_each(|(_, one)| one.release.cancel());
        if !new.is_caller() {
            roster.attempts.remove(&new.number);
        }
        roster.connected.insert(id, new);
        if self.calls_written().is_some() {
            self.place(&mut roster, &view);
        }
    }

    fn remove(&self, id: TerminalId, end: MemberEnd) {
        let (mut roster, view) = (self.roster(), self.view());
        let Some(gone) = roster.connected.remove(&id).filter(|one| !one.is_caller()) else {
            return;
        };
        if view.has_radio(&gone.number) {
            let total = roster.radio_totals.remove(&gone.number).unwrap_or_default();
            let total = self.radio_metrics(total, id, &gone, &view);
            roster.radio_totals.insert(gone.number.clone(), total);
        }
        if roster.of(&gone.number).next().is_some() {
            return;
        }
        let is_of_it =
            |one: &&ConnectedMember| one.origin == MemberOrigin::Caller(gone.number.clone());
        roster.connected.values().filter(is_of_it).for_each(|one| one.release.cancel());
        roster.note_left(&view, &gone, end);
    }

    pub fn choose_groups(&self, console: &str, groups: Vec<ChosenGroup>) {
        let mut roster = self.roster();
        roster.chosen.insert(console.to_owned(), groups);
        roster.place_again(console);
        self.place(&mut roster, &self.view());
    }

    /// `false`: that console's talk line is not connected.
    pub fn set_key(
        &self,
        console: &str,
        press: u64,
        group: Option<String>,
        is_emergency: bool,
    ) -> bool {
        let (roster, view) = (self.roster(), self.view());
        let group = group.map(|group| view.groups.effective(&group).to_owned());
        let line = roster.of(console).filter(|(_, one)| one.origin == MemberOrigin::Console).last();
        line.map(|(id, _)| self.thread.set_key(*id, (press, group, is_emergency))).is_some()
    }
}
