//! All talk groups at one moment. A fixed group that is part of a bridge is replaced by the bridge,
//! so voice never passes from one group into another, and cannot run in a circle.

use std::collections::{BTreeMap, BTreeSet};

use weir_model::directory::{
    Action, COMMAND_TALK_PRIORITY, Directory, ExtensionKind, GRANTING_SITES_MAX, RadioKind, TalkBy,
    TalkGroup,
};
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_model::record::Switch;
use weir_model::text;

use super::call::{TalkCall, TalkCallKind, TalkCallOrder};

/// Added to priorities in an all call, so that it is heard over every other group.
const ALL_CALL_BONUS: u8 = 10;

/// A fixed group, or one that a call has made.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ActiveGroup {
    /// The call that has made it.
    pub made_by: Option<(RecordId, TalkCallKind)>,
    /// Its `members` are not filled in.
    pub settings: TalkGroup,
    /// With the site that rings each.
    pub members: BTreeMap<String, SiteId>,
    /// Nobody speaks in it below this priority.
    pub priority_min: u8,
    pub bridged_to: Option<String>,
}

impl ActiveGroup {
    pub fn priority(&self, directory: &Directory, number: &str) -> u8 {
        let named = self.settings.priorities.get(number).and_then(|one| u8::try_from(*one).ok());
        let priority = named.unwrap_or_else(|| directory.talk_priority(number));
        match self.made_by {
            Some((_, TalkCallKind::AllCall)) => priority.saturating_add(ALL_CALL_BONUS),
            _ => priority,
        }
    }

    /// Those that may grant its floor, and those of its members.
    pub fn sites(&self) -> BTreeSet<&SiteId> {
        self.settings.sites.iter().chain(self.members.values()).collect()
    }

    /// Whether this person may page at one of its sites.
    pub fn is_commanded_by(&self, directory: &Directory, who: &PersonId) -> bool {
        self.sites().into_iter().any(|site| directory.best_role(who, Action::Page, site).is_ok())
    }

    /// Whether the telephone or radio with this number may join it.
    pub fn admits(&self, directory: &Directory, number: &str) -> bool {
        let is_telephone = || {
            directory.extensions.get(number).is_some_and(|one| {
                !matches!(one.kind, ExtensionKind::Gateway | ExtensionKind::Trunk)
            })
        };
        self.members.contains_key(number)
            || (self.settings.open && is_telephone())
            || directory
                .person_at(number)
                .is_some_and(|one| self.is_commanded_by(directory, &one.id))
    }
}

/// A call that wants a member on the line. Whoever has hung up is rung again only for a new cause.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct RingCause {
    pub opened: WallMs,
    pub call: RecordId,
    pub group: String,
    /// Changes when the member is added again.
    pub added: Switch,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BridgeRefusal {
    #[error("{}", text!(
        "{member} 已在桥接 {bridge} 中，再桥接一次会形成环路；请把成员加入该桥接，或先结束它",
        "{member} is in bridge {bridge} already, and a second one would make a loop; add to that \
         bridge, or end it"
    ))]
    Bridged { member: String, bridge: String },
    #[error("{}", text!(
        "这些成员都已在通话组 {what} 中，不必桥接；请对该组发起组呼",
        "all of them are in talk group {what} already; call that group instead",
        what = .0
    ))]
    Joined(String),
    #[error("{}", text!(
        "电台 {what} 和 {other_what} 在同一信道，会形成环路；请只保留一部",
        "the radios {what} and {other_what} are on one channel and would make a loop; keep one of \
         them",
        what = .0,
        other_what = .1
    ))]
    SameChannel(String, String),
}

/// All talk groups at one moment. A bridge replaces the fixed groups that it joins.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TalkGroups {
    pub groups: BTreeMap<String, ActiveGroup>,
    /// Those that run, the oldest first.
    pub calls: Vec<(RecordId, TalkCall)>,
    /// By member, the oldest first.
    causes: BTreeMap<String, Vec<RingCause>>,
}

/// A number outside is rung by the site that opened the call.
fn placed(
    directory: &Directory,
    members: impl IntoIterator<Item = String>,
    opener: &SiteId,
) -> BTreeMap<String, SiteId> {
    let site = |member: &str| directory.site_of_number(member).unwrap_or_else(|| opener.clone());
    members.into_iter().map(|member| (member.clone(), site(&member))).collect()
}

impl TalkGroups {
    pub fn new(directory: &Directory, mut calls: Vec<(RecordId, TalkCall)>, now: WallMs) -> Self {
        let fixed = directory.talk_groups().map(|(number, mut settings)| {
            let members = std::mem::take(&mut settings.members).into_iter();
            let members = members
                .filter_map(|one| Some((one.to_string(), directory.site_of_number(one.as_str())?)));
            let group =
                ActiveGroup { settings, members: members.collect(), ..ActiveGroup::default() };
            (number.to_owned(), group)
        });
        let mut all = Self { groups: fixed.collect(), ..Self::default() };
        calls.retain(|(_, call)| call.running(now).is_some());
        calls.sort_by_key(|(id, call)| (call.order.as_ref().map(|order| order.at), *id));
        for (id, call) in &calls {
            if let Some(order) = &call.order {
                all.add_call(directory, *id, call, order);
            }
        }
        Self { calls, ..all }
    }

    fn add_call(
        &mut self,
        directory: &Directory,
        id: RecordId,
        call: &TalkCall,
        order: &TalkCallOrder,
    ) {
        let rung = self.rung_by(directory, call);
        for member in rung.keys() {
            let added = call.changes.get(member).copied().unwrap_or_default();
            let cause = RingCause { opened: order.at, call: id, group: order.group.clone(), added };
            self.causes.entry(member.clone()).or_default().push(cause);
        }
        if !order.kind.makes_group() {
            return self.groups.get_mut(&order.group).into_iter().for_each(|group| {
                group.members.extend(rung.clone());
            });
        }
        let mut made = ActiveGroup {
            made_by: Some((id, order.kind)),
            settings: TalkGroup {
                name: order.name.clone(),
                sites: order.sites.iter().take(GRANTING_SITES_MAX).cloned().collect(),
                floor_request: match order.kind {
                    TalkCallKind::Bridge => TalkBy::Voice,
                    _ => TalkBy::Key,
                },
                ..TalkGroup::default()
            },
            members: rung,
            priority_min: match order.kind {
                TalkCallKind::AllCall => ALL_CALL_BONUS + COMMAND_TALK_PRIORITY,
                _ => 0,
            },
            bridged_to: None,
        };
        for named in call.with_changes(BTreeSet::new()) {
            // If two bridges were made during a cut, the older one keeps the group.
            if let Some(group) = self.groups.get_mut(&named).filter(|one| one.bridged_to.is_none())
            {
                group.bridged_to = Some(order.group.clone());
                made.members.extend(group.members.clone());
                made.settings.priorities.extend(group.settings.priorities.clone());
            }
        }
        self.groups.insert(order.group.clone(), made);
    }

    fn fixed(&self) -> impl Iterator<Item = (&String, &ActiveGroup)> {
        self.groups.iter().filter(|(_, group)| group.made_by.is_none())
    }

    /// Whom a call rings, and at which site. The members of a bridged group are not rung.
    pub fn rung_by(&self, directory: &Directory, call: &TalkCall) -> BTreeMap<String, SiteId> {
        let Some(order) = &call.order else { return BTreeMap::new() };
        let of_groups = directory.talk_groups().filter(|(number, _)| match order.kind {
            TalkCallKind::GroupCall | TalkCallKind::RollCall => *number == order.group,
            TalkCallKind::AllCall => true,
            TalkCallKind::Temporary | TalkCallKind::Bridge => false,
        });
        let members = of_groups.flat_map(|(_, group)| group.members).map(String::from).collect();
        let members = call.with_changes(members).into_iter();
        let members = members.filter(|member| directory.talk_group(member).is_none());
        let mut rung = placed(directory, members, &order.site);
        if order.kind == TalkCallKind::AllCall {
            rung.retain(|_, site| order.sites.contains(site));
        }
        rung
    }

    /// Where what is said in this group really goes.
    pub fn effective<'a>(&'a self, group: &'a str) -> &'a str {
        self.groups.get(group).and_then(|one| one.bridged_to.as_deref()).unwrap_or(group)
    }

    pub fn causes(&self, member: &str) -> &[RingCause] {
        self.causes.get(member).map_or(&[], Vec::as_slice)
    }

    /// Those that calls want on the line at this site.
    pub fn called_at<'a>(&'a self, site: &'a SiteId) -> impl Iterator<Item = &'a String> {
        self.causes.iter().filter_map(move |(member, causes)| {
            (self.groups.get(&causes.first()?.group)?.members.get(member)? == site)
                .then_some(member)
        })
    }

    /// The fixed groups that a member is in.
    pub fn groups_of<'a>(&'a self, member: &'a str) -> impl Iterator<Item = &'a String> {
        self.fixed().filter(move |(_, one)| one.members.contains_key(member)).map(|(name, _)| name)
    }

    /// The groups that a radio is in without being called. A satellite telephone costs too much.
    pub fn permanent<'a>(
        &'a self,
        directory: &Directory,
        member: &'a str,
    ) -> impl Iterator<Item = &'a String> {
        let is_free = directory.radio(member).is_some_and(|one| one.kind != RadioKind::Satellite);
        self.groups_of(member).filter(move |_| is_free)
    }

    /// The all calls that whoever listens at this site hears.
    pub fn all_calls<'a>(&'a self, site: &'a SiteId) -> impl Iterator<Item = &'a String> {
        let orders = self.calls.iter().filter_map(|(_, call)| call.order.as_ref());
        orders
            .filter(move |order| order.kind == TalkCallKind::AllCall && order.sites.contains(site))
            .map(|order| &order.group)
    }

    /// Whether a call on this group has taken the member out.
    pub fn is_removed(&self, member: &str, group: &str) -> bool {
        let mut calls = self.calls.iter().map(|(_, call)| call);
        calls.any(|call| {
            call.has_removed(member) && call.order.as_ref().is_some_and(|one| one.group == group)
        })
    }

    /// Whether these may be joined in a temporary group or a bridge. `own`: its number.
    ///
    /// # Errors
    /// When two of them would be joined twice.
    pub fn judge_joining(
        &self,
        directory: &Directory,
        own: &str,
        kind: TalkCallKind,
        named: &BTreeSet<String>,
    ) -> Result<(), BridgeRefusal> {
        let members = named.iter().flat_map(|one| match self.groups.get(one) {
            Some(group) => group.members.keys().collect(),
            None => vec![one],
        });
        if let Some([one, other]) = directory.same_channel(members.map(String::as_str)) {
            return Err(BridgeRefusal::SameChannel(one.into(), other.into()));
        }
        if kind != TalkCallKind::Bridge {
            return Ok(());
        }
        for (_, call) in &self.calls {
            let is_other = |order: &&TalkCallOrder| order.kind == kind && order.group != own;
            let Some(order) = call.order.as_ref().filter(is_other) else { continue };
            if let Some(member) = call.with_changes(BTreeSet::new()).intersection(named).next() {
                let (member, bridge) = (member.clone(), order.group.clone());
                return Err(BridgeRefusal::Bridged { member, bridge });
            }
        }
        let is_in = |group: &String, member: &String| {
            member == group || self.permanent(directory, member).any(|one| one == group)
        };
        let shared = self.fixed().find(|(group, _)| named.iter().all(|one| is_in(group, one)));
        match shared.filter(|_| !self.groups.contains_key(own)) {
            Some((group, _)) => Err(BridgeRefusal::Joined(group.clone())),
            None => Ok(()),
        }
    }
}
