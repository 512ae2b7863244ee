//! Who may change a review and how, for whom an action waits, and which sites are told.

use std::collections::BTreeSet;

use chrono::{Datelike, NaiveDate};
use weir_model::directory::{Action, Directory};
use weir_model::id::{IncidentId, PersonId, RequestKey, SiteId, WallMs};
use weir_model::text;
use weir_rules::refusal::{RefusalKind, RuleRefusal};

use super::record::{Assignment, IncidentReview, ItemState, ItemStep, ReviewEvent, ReviewItem};

const ITEMS_MAX: usize = 200;
/// An open item can still be done or withdrawn after this many changes.
const REVISIONS_MAX: u64 = 50;
/// The room that a fact has for the ids of the sites to which it is sent.
const TOLD_MAX_BYTES: usize = 1_700;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ReviewRefusal {
    #[error("{}", text!(
        "须有该事件任一站点的广播权限；责任人可以办结或转交自己的事项",
        "this needs the right to page at a site of the incident; a responsible person may finish \
         their own action or hand it on"
    ))]
    Denied,
    #[error("{}", text!(
        "整改事项须同时有责任人和完成期限",
        "an action needs both a responsible person and a due date"
    ))]
    HalfAssigned,
    #[error("{}", text!(
        "经验教训没有责任人和期限，也无须办结；请另添加整改事项",
        "a lesson has no responsible person or due date, and is never done; add an action"
    ))]
    IsLesson,
    #[error("{}", text!(
        "目录中没有此人，请重新选择责任人",
        "the directory has no such person; choose again"
    ))]
    UnknownPerson,
    #[error("{}", text!(
        "有多人同名，请改用人员编号",
        "several people have this name; give the id"
    ))]
    Namesakes,
    #[error("{}", text!(
        "完成期限请写成 2026-08-15",
        "write the due date as 2026-08-15"
    ))]
    NoDate,
    #[error("{}", text!("完成期限早于今天，请核对", "the due date is before today; check it"))]
    DueInPast,
    #[error("{}", text!("请写明整改情况", "say in a note what was done"))]
    NoNote,
    #[error("{}", text!(
        "他人刚修改了这一条，请查看后重新保存",
        "somebody has just changed this; look at it and save again"
    ))]
    ChangedMeanwhile,
    #[error("{}", text!(
        "这一条已办结或已撤销，请先重新打开",
        "this is done or withdrawn; reopen it first"
    ))]
    Settled,
    #[error("{}", text!(
        "该事件已有 {ITEMS_MAX} 条经验教训和整改事项，请另建事件",
        "this incident has {ITEMS_MAX} lessons and actions; open another"
    ))]
    Full,
    #[error("{}", text!(
        "这一条已修改 {REVISIONS_MAX} 次，请另添加一条",
        "this has been changed {REVISIONS_MAX} times; add a new one"
    ))]
    ChangedTooOften,
}

impl RuleRefusal for ReviewRefusal {
    fn kind(&self) -> RefusalKind {
        match self {
            Self::Denied => RefusalKind::Denied,
            Self::HalfAssigned
            | Self::IsLesson
            | Self::UnknownPerson
            | Self::Namesakes
            | Self::NoDate
            | Self::DueInPast
            | Self::NoNote => RefusalKind::Invalid,
            Self::ChangedMeanwhile | Self::Settled | Self::Full | Self::ChangedTooOften => {
                RefusalKind::Conflict
            }
        }
    }
}

fn require(holds: bool, refusal: ReviewRefusal) -> Result<(), ReviewRefusal> {
    if holds { Ok(()) } else { Err(refusal) }
}

/// A review with what it needs to know of its incident.
#[derive(Debug)]
pub(crate) struct ReviewedIncident {
    pub(crate) id: IncidentId,
    pub(crate) title: String,
    pub(crate) sites: Vec<SiteId>,
    /// Whether this node has the incident itself.
    pub(crate) is_here: bool,
    pub(crate) review: IncidentReview,
}

/// Whether the person can sign in and do something.
pub(crate) fn can_act(directory: &Directory, who: &PersonId) -> bool {
    directory.people.get(who).is_some_and(|one| !one.roles.is_empty() && !one.is_viewer())
}

fn centres(directory: &Directory) -> impl Iterator<Item = &SiteId> {
    directory.sites.keys().filter(|site| directory.is_centre(site))
}

impl ReviewItem<'_> {
    pub(crate) fn is_assigned_to(&self, who: &PersonId) -> bool {
        self.wording.assignment.as_ref().is_some_and(|one| one.person == *who)
    }
}

impl ReviewedIncident {
    /// The centres take over when all the incident's sites have left the directory.
    pub(crate) fn may_write(&self, directory: &Directory, who: &PersonId) -> bool {
        let commands = |site: &SiteId| directory.best_role(who, Action::Page, site).is_ok();
        match self.sites.iter().any(|site| directory.sites.contains_key(site)) {
            true => self.sites.iter().any(commands),
            false => centres(directory).any(commands),
        }
    }

    /// An action waits for its responsible person. If that person cannot act, it waits for the
    /// one who added it, and failing that for all who may write.
    pub(crate) fn waits_for(
        &self,
        item: ReviewItem<'_>,
        directory: &Directory,
        who: &PersonId,
    ) -> bool {
        let Some(Assignment { person, .. }) = item.pending() else { return false };
        if can_act(directory, person) {
            return who == person;
        }
        match item.first.who.as_ref().filter(|adder| self.may_write(directory, adder)) {
            Some(adder) => who == adder,
            None => self.may_write(directory, who),
        }
    }

    /// People sign in anywhere, so all sites are told if they fit into a fact. Otherwise those
    /// that have had to do with the item are, and the centres.
    pub(crate) fn told(&self, event: &ReviewEvent, directory: &Directory) -> BTreeSet<SiteId> {
        let bytes = |site: &SiteId| site.as_str().len() + "\"\",".len();
        if directory.sites.keys().map(bytes).sum::<usize>() <= TOLD_MAX_BYTES {
            return directory.sites.keys().cloned().collect();
        }
        let (item, next) = match event {
            ReviewEvent::Written { step, assignment, .. } => (step.item, assignment.as_ref()),
            ReviewEvent::Marked { step, .. } => (step.item, None),
        };
        let earlier = self.review.history(item).filter_map(|one| one.assignment.as_ref());
        let people =
            next.into_iter().chain(earlier).filter_map(|one| directory.people.get(&one.person));
        let homes = people.filter_map(|person| directory.home_of(person));
        let writers = self.review.history(item).map(|one| &one.site);
        let (mut told, mut room) = (BTreeSet::new(), TOLD_MAX_BYTES);
        for site in homes.chain(writers).chain(&self.sites).chain(centres(directory)) {
            if bytes(site) <= room && told.insert(site.clone()) {
                room -= bytes(site);
            }
        }
        told
    }
}

/// What an item is to say. What is `None` stays as it is.
#[derive(Debug, Default)]
pub(crate) struct ItemEdit {
    pub(crate) text: Option<String>,
    pub(crate) person: Option<String>,
    pub(crate) due: Option<String>,
}

/// The event to write with its texts, or `None` if the request changes nothing.
pub(crate) type Ruling = Result<Option<(ReviewEvent, Vec<String>)>, ReviewRefusal>;

/// One person's request about a review.
pub(crate) struct ReviewRequest<'a> {
    pub(crate) incident: &'a ReviewedIncident,
    pub(crate) directory: &'a Directory,
    pub(crate) who: &'a PersonId,
    /// A due date ends by this site's clock.
    pub(crate) site: &'a SiteId,
    pub(crate) key: RequestKey,
    pub(crate) now: WallMs,
}

impl ReviewRequest<'_> {
    fn may_write(&self) -> bool {
        self.incident.may_write(self.directory, self.who)
    }

    pub(crate) fn add(&self, edit: ItemEdit) -> Ruling {
        require(self.may_write(), ReviewRefusal::Denied)?;
        require(self.incident.review.items().len() < ITEMS_MAX, ReviewRefusal::Full)?;
        let assignment = match (&edit.person, &edit.due) {
            (Some(person), Some(due)) => {
                let (due, due_at) = self.due(due)?;
                Some(Assignment { person: self.person(person)?, due, due_at })
            }
            (None, None) => None,
            _ => return Err(ReviewRefusal::HalfAssigned),
        };
        let step = ItemStep { item: self.key, key: self.key, revision: 0 };
        Ok(Some(self.written(step, edit.text.unwrap_or_default(), assignment, None)))
    }

    /// `seen` is the revision that the person has read.
    pub(crate) fn change(&self, item: ReviewItem<'_>, edit: ItemEdit, seen: Option<u64>) -> Ruling {
        let (known, mut assignment) = (item.wording, item.wording.assignment.clone());
        let text = edit.text.unwrap_or_else(|| known.text.clone());
        let due = edit.due.filter(|due| assignment.as_ref().is_none_or(|one| one.due != *due));
        let hands_on_own = item.is_assigned_to(self.who) && text == known.text && due.is_none();
        require(hands_on_own || self.may_write(), ReviewRefusal::Denied)?;
        if let Some(next) = &mut assignment {
            if let Some(person) = edit.person.filter(|person| person != next.person.as_str()) {
                next.person = self.person(&person)?;
            }
            if let Some(due) = due {
                (next.due, next.due_at) = self.due(&due)?;
            }
        } else {
            require(edit.person.is_none() && due.is_none(), ReviewRefusal::IsLesson)?;
        }
        if text == known.text && assignment == known.assignment {
            return Ok(None);
        }
        require(item.state() == ItemState::Open, ReviewRefusal::Settled)?;
        let step = self.step(item, ItemState::Open, seen)?;
        Ok(Some(self.written(step, text, assignment, Some(item))))
    }

    pub(crate) fn mark(
        &self,
        item: ReviewItem<'_>,
        state: ItemState,
        note: String,
        seen: Option<u64>,
    ) -> Ruling {
        let (is_done, is_action) = (state == ItemState::Done, item.wording.assignment.is_some());
        require(
            (is_done && item.is_assigned_to(self.who)) || self.may_write(),
            ReviewRefusal::Denied,
        )?;
        require(is_action || !is_done, ReviewRefusal::IsLesson)?;
        require(!is_done || !note.is_empty(), ReviewRefusal::NoNote)?;
        let has_note = item.mark.is_some_and(|mark| mark.note == note);
        if state == item.state() && (state == ItemState::Open || has_note) {
            return Ok(None);
        }
        require([state, item.state()].contains(&ItemState::Open), ReviewRefusal::Settled)?;
        let event = ReviewEvent::Marked { step: self.step(item, state, seen)?, state, is_action };
        Ok(Some((event, vec![item.wording.text.clone(), note])))
    }

    fn step(
        &self,
        item: ReviewItem<'_>,
        next: ItemState,
        seen: Option<u64>,
    ) -> Result<ItemStep, ReviewRefusal> {
        let revision = item.revision();
        require(seen.is_none_or(|seen| seen == revision), ReviewRefusal::ChangedMeanwhile)?;
        require(
            revision < REVISIONS_MAX || next != ItemState::Open,
            ReviewRefusal::ChangedTooOften,
        )?;
        Ok(ItemStep { item: item.id, key: self.key, revision: revision.saturating_add(1) })
    }

    fn written(
        &self,
        step: ItemStep,
        text: String,
        assignment: Option<Assignment>,
        known: Option<ReviewItem<'_>>,
    ) -> (ReviewEvent, Vec<String>) {
        let (mut texts, mut is_handed_on) = (vec![text, self.incident.title.clone()], false);
        if let Some(Assignment { person, .. }) = &assignment {
            is_handed_on = known.is_some_and(|known| !known.is_assigned_to(person));
            texts.push(match known {
                Some(known) if !is_handed_on => known.person_name(self.directory),
                _ => self.directory.name_of(person),
            });
        }
        let sites = self.incident.sites.clone();
        (ReviewEvent::Written { step, sites, assignment, is_handed_on }, texts)
    }

    /// Takes an id, or a name that only one person has.
    fn person(&self, typed: &str) -> Result<PersonId, ReviewRefusal> {
        let mut named = self.directory.people.values().filter(|one| one.name == typed.trim());
        match (self.directory.people.get(typed), named.next(), named.next()) {
            (Some(one), ..) | (None, Some(one), None) => Ok(one.id.clone()),
            (None, Some(_), Some(_)) => Err(ReviewRefusal::Namesakes),
            (None, None, _) => Err(ReviewRefusal::UnknownPerson),
        }
    }

    /// The day as it is stored, and its last millisecond.
    fn due(&self, typed: &str) -> Result<(String, WallMs), ReviewRefusal> {
        let day =
            typed.parse::<NaiveDate>().ok().filter(|day| (1_000..=9_999).contains(&day.year()));
        let end = day.and_then(|day| day.and_hms_milli_opt(23, 59, 59, 999));
        let end = end.ok_or(ReviewRefusal::NoDate)?;
        let schedule = self.directory.duty_schedule(self.site).unwrap_or_default();
        let offset_ms = i64::from(schedule.utc_offset_minutes()) * 60_000;
        let at = WallMs(u64::try_from(end.and_utc().timestamp_millis() - offset_ms).unwrap_or(0));
        require(at >= self.now, ReviewRefusal::DueInPast)?;
        Ok((end.date().to_string(), at))
    }
}
