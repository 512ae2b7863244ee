//! Opening, changing and ending talk calls. Whether a person may is judged before.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::records::RecordChange;
use weir_model::directory::{Dialled, Directory, GRANTING_SITES_MAX, SiteClass};
use weir_model::id::{PersonId, RecordId, SiteId};
use weir_model::text;
use weir_rules::talk::{
    BridgeRefusal, CALL_MEMBERS_MAX, TalkCall, TalkCallEvent, TalkCallKind, TalkCallOrder,
};

use super::view::TalkView;
use super::{CALLS_MAX, Talk};

/// A group call in which nobody speaks gives its telephones back.
const QUIET_TIMEOUT: Duration = Duration::from_secs(10 * 60);
/// The site that opened a call closes it when its time is up; after this any site does.
const ORPHAN_DELAY_MS: u64 = 60 * 60_000;
/// A quarter of `CALLS_MAX`, so that the calls of four partitions still fit when they merge.
const OPEN_CALLS_MAX: usize = CALLS_MAX / 4;

#[derive(Debug, thiserror::Error)]
pub enum TalkError {
    #[error("{}", text!(
        "没有通话组 {what}，请核对号码",
        "there is no talk group {what}; check the number",
        what = .0
    ))]
    NoGroup(String),
    #[error("{}", text!(
        "没有这次呼叫，或已结束；请刷新页面，或查看 weir talk calls",
        "there is no such talk call, or it has ended; reload the page, or see weir talk calls"
    ))]
    NoCall,
    #[error("{}", text!(
        "{what} 不是话机、电台或本站能拨打的外线号码；通话组只能加入桥接",
        "{what} is no telephone, radio or number outside that this site can call; a talk group \
         can only be part of a bridge",
        what = .0
    ))]
    NoMember(String),
    #[error("{}", text!(
        "请选择 2 至 {CALL_MEMBERS_MAX} 个成员",
        "choose 2 to {CALL_MEMBERS_MAX} members"
    ))]
    MemberCount,
    #[error("{}", text!(
        "已有 {OPEN_CALLS_MAX} 个组呼、临时组和桥接，请先结束一些",
        "{OPEN_CALLS_MAX} talk calls are open; end some first"
    ))]
    Full,
    #[error(transparent)]
    Loop(#[from] BridgeRefusal),
    #[error(transparent)]
    Record(#[from] RecordError),
}

#[derive(Debug)]
pub struct NewTalkCall {
    pub kind: TalkCallKind,
    /// The fixed group that is called.
    pub group: String,
    pub name: String,
    /// As [`Talk::member`] has them.
    pub members: BTreeSet<String>,
    /// Those that an all call reaches.
    pub sites: Vec<SiteId>,
    pub duration_ms: u64,
    /// `None`: a plan.
    pub who: Option<PersonId>,
}

impl TalkView {
    /// The sites that have to know of a call with these members.
    fn sites_concerned(&self, order: &TalkCallOrder, members: &[String]) -> BTreeSet<SiteId> {
        let mut sites: BTreeSet<SiteId> =
            order.sites.iter().chain([&order.site]).cloned().collect();
        for named in members.iter().chain(&order.members).chain([&order.group]) {
            sites.extend(self.directory.site_of_number(named));
            sites.extend(
                self.groups.groups.get(named).into_iter().flat_map(|one| one.sites()).cloned(),
            );
        }
        // Their dispatchers listen to groups without being members.
        let centres =
            self.directory.sites.values().filter(|site| site.class != SiteClass::Reservoir);
        sites.extend(centres.map(|site| site.id.clone()));
        sites
    }
}

impl Talk {
    /// A member as it is written down, however it was typed.
    pub fn member(
        &self,
        directory: &Directory,
        kind: TalkCallKind,
        typed: &str,
    ) -> Result<String, TalkError> {
        let of_person = directory.people.get(typed).and_then(|person| {
            person
                .contacts
                .extension
                .as_ref()
                .map(ToString::to_string)
                .or(person.contacts.mobile.clone())
        });
        match directory.route(
            &self.numbering,
            &self.sites.own,
            of_person.as_deref().unwrap_or(typed),
        ) {
            Dialled::Local(number) | Dialled::Elsewhere { number, .. }
                if directory.can_talk(number.as_str()) =>
            {
                Ok(number.into())
            }
            Dialled::TalkGroup(number) if kind == TalkCallKind::Bridge => Ok(number.into()),
            Dialled::Outside { number, trunks }
                if !trunks.is_empty()
                    && self.numbering.emergency(&number).is_none()
                    && !self.numbering.is_abroad(&number) =>
            {
                Ok(number)
            }
            _ => Err(TalkError::NoMember(typed.chars().take(32).collect())),
        }
    }

    pub async fn call(&self, id: RecordId) -> Result<TalkCall, TalkError> {
        Ok(self.records.get(id).await?)
    }

    async fn write(
        &self,
        id: RecordId,
        order: &TalkCallOrder,
        event: TalkCallEvent,
        texts: Vec<String>,
        who: Option<PersonId>,
    ) -> Result<(), RecordError> {
        let listed = matches!(event, TalkCallEvent::Opened { .. }).then_some(order.at);
        let told = self.view().sites_concerned(order, &texts);
        let mut change = RecordChange::<TalkCall>::new(id, event).by(who).to(told);
        (change.texts, change.header.listed) = (texts, listed);
        // The site's other node has to know it too.
        self.records.write_as_addressed(change).await
    }

    pub(crate) fn write_later(
        self: &Arc<Self>,
        id: RecordId,
        order: TalkCallOrder,
        event: TalkCallEvent,
        texts: Vec<String>,
    ) {
        let talk = self.clone();
        self.spawn(async move {
            if let Err(error) = talk.write(id, &order, event, texts, None).await {
                tracing::warn!(%error, "组呼的一条记录未能写入 / a talk call's fact was not written");
            }
        });
    }

    /// A site that is told of a call for the first time needs all of it.
    async fn write_opened(
        &self,
        id: RecordId,
        order: &TalkCallOrder,
        more: &[String],
    ) -> Result<(), RecordError> {
        let TalkCallOrder { kind, group, name, sites, until, members, who, .. } = order.clone();
        let texts = [name].into_iter().chain(members).chain(more.iter().cloned()).collect();
        self.write(id, order, TalkCallEvent::Opened { kind, group, sites, until }, texts, who).await
    }

    fn judge(&self, id: RecordId, new: NewTalkCall) -> Result<TalkCallOrder, TalkError> {
        let NewTalkCall { kind, mut group, name, members, sites: reached, duration_ms, who } = new;
        let (view, own) = (self.view(), &self.sites.own);
        let (directory, mut sites) = (&view.directory, Vec::new());
        if view.groups.calls.len() >= OPEN_CALLS_MAX && who.is_some() {
            return Err(TalkError::Full);
        }
        if kind.makes_group() {
            group = TalkCall::number(id);
            let of_members = members.iter().filter_map(|member| directory.site_of_number(member));
            let mut others: Vec<SiteId> =
                of_members.chain(reached).filter(|site| site != own).collect();
            others
                .sort_by_key(|site| (directory.sites.get(site).map(|one| one.class), site.clone()));
            others.dedup();
            sites = [own.clone()].into_iter().chain(others).collect();
        } else if directory.talk_group(&group).is_none() {
            return Err(TalkError::NoGroup(group.chars().take(32).collect()));
        }
        if matches!(kind, TalkCallKind::Temporary | TalkCallKind::Bridge) {
            if !(2..=CALL_MEMBERS_MAX).contains(&members.len()) {
                return Err(TalkError::MemberCount);
            }
            view.groups.judge_joining(directory, &group, kind, &members)?;
            sites.truncate(GRANTING_SITES_MAX);
        }
        let (at, site, members) = (clock_and_random::wall(), own.clone(), Vec::from_iter(members));
        Ok(TalkCallOrder {
            at,
            site,
            who,
            kind,
            group,
            name,
            sites,
            until: at.plus_ms(duration_ms),
            members,
        })
    }

    /// The same id again changes nothing. A group call replaces the one before it.
    pub async fn open_call(&self, id: RecordId, new: NewTalkCall) -> Result<TalkCall, TalkError> {
        let _alone = self.refreshing.lock().await;
        if self.call(id).await?.order.is_none() {
            self.refresh().await;
            let order = self.judge(id, new)?;
            self.write_opened(id, &order, &[]).await?;
            for (earlier, call) in &self.view().groups.calls {
                let is_replaced =
                    |one: &&TalkCallOrder| (one.kind, &one.group) == (order.kind, &order.group);
                if let Some(replaced) = call.order.as_ref().filter(is_replaced) {
                    self.write(
                        *earlier,
                        replaced,
                        TalkCallEvent::Closed,
                        Vec::new(),
                        order.who.clone(),
                    )
                    .await?;
                }
            }
            self.refresh().await;
        }
        self.call(id).await
    }

    pub(crate) async fn change_members(
        &self,
        id: RecordId,
        [added, removed]: [Vec<String>; 2],
        who: Option<PersonId>,
    ) -> Result<TalkCall, TalkError> {
        let _alone = self.refreshing.lock().await;
        let (call, view) = (self.call(id).await?, self.view());
        let order = call.running(clock_and_random::wall()).ok_or(TalkError::NoCall)?;
        let mut named = call.with_changes(BTreeSet::new());
        named.extend(added.iter().cloned());
        named.retain(|member| !removed.contains(member));
        if named.len() > CALL_MEMBERS_MAX {
            return Err(TalkError::MemberCount);
        }
        // Those of a fixed group count too.
        named.extend((!order.kind.makes_group()).then(|| order.group.clone()));
        if !added.is_empty() {
            view.groups.judge_joining(&view.directory, &order.group, order.kind, &named)?;
        }
        let changed: Vec<String> = call.changes.keys().cloned().collect();
        let told = view.sites_concerned(order, &changed);
        if !view.sites_concerned(order, &added).is_subset(&told) {
            let staying: Vec<String> = call.with_changes(BTreeSet::new()).into_iter().collect();
            self.write_opened(id, &TalkCallOrder { members: staying, ..order.clone() }, &added)
                .await?;
        }
        let changes = added
            .into_iter()
            .map(|one| (one, true))
            .chain(removed.into_iter().map(|one| (one, false)));
        for (member, is_in) in changes {
            let is_in = call.changes.get(&member).copied().unwrap_or_default().set(is_in);
            self.write(id, order, TalkCallEvent::Member { is_in }, vec![member], who.clone())
                .await?;
        }
        self.refresh().await;
        self.call(id).await
    }

    /// Ending what has ended is ending it.
    pub(crate) async fn close_call(
        &self,
        id: RecordId,
        who: Option<PersonId>,
    ) -> Result<TalkCall, TalkError> {
        let _alone = self.refreshing.lock().await;
        let call = self.call(id).await?;
        let order = call.order.as_ref().ok_or(TalkError::NoCall)?;
        if call.closed_at.is_none() {
            self.write(id, order, TalkCallEvent::Closed, Vec::new(), who).await?;
            self.refresh().await;
        }
        self.call(id).await
    }

    async fn close_or_log(&self, id: RecordId) {
        if let Err(error) = self.close_call(id, None).await {
            tracing::warn!(%error, "组呼的结束未能记录 / the end of a talk call was not written");
        }
    }

    /// They have ended at every site by its own clock; this only takes them off the list.
    pub(crate) async fn close_expired(self: Arc<Self>, open: Vec<(RecordId, TalkCall)>) {
        let now = clock_and_random::wall();
        for (id, order) in open.into_iter().filter_map(|(id, call)| Some((id, call.order?))) {
            let delay_ms = if order.site == self.sites.own { 0 } else { ORPHAN_DELAY_MS };
            if now >= order.until.plus_ms(delay_ms) && self.sites.has_devices() {
                self.close_or_log(id).await;
            }
        }
    }

    pub(crate) fn close_quiet(self: &Arc<Self>) {
        let (mut roster, view) = (self.roster(), self.view());
        let (status, before) =
            (self.thread.status().borrow().clone(), std::mem::take(&mut roster.spoken_at));
        for (id, call) in &view.groups.calls {
            let is_ours = |one: &&TalkCallOrder| {
                one.kind == TalkCallKind::GroupCall && one.site == self.sites.own
            };
            let Some(order) = call.order.as_ref().filter(is_ours) else { continue };
            // Without anybody in the group, this site does not hear who speaks.
            let group = view.groups.effective(&order.group);
            let is_quiet =
                status.floors.iter().any(|one| one.group == group && one.speaker.is_none());
            let spoken_at =
                before.get(id).copied().filter(|_| is_quiet).unwrap_or_else(Instant::now);
            if spoken_at.elapsed() < QUIET_TIMEOUT {
                roster.spoken_at.insert(*id, spoken_at);
            } else {
                let (talk, id) = (self.clone(), *id);
                self.spawn(async move { talk.close_or_log(id).await });
            }
        }
    }
}
