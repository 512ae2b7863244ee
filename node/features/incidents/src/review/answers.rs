//! Lessons and actions as one person is shown them.

use std::sync::Arc;

use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_core::state::Core;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::rights::readable_sites;
use weir_http::signed_by::SignedBy;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, SiteId};

use super::record::{ItemState, ReviewItem};
use super::rules::{ReviewedIncident, can_act};

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ReviewItems {
    pub(crate) items: Vec<ItemAnswer>,
}

/// A lesson, or a follow-up action.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ReviewItem")]
pub(crate) struct ItemAnswer {
    pub(crate) id: String,
    pub(crate) incident: String,
    pub(crate) incident_title: String,
    /// Whether the asker can read the incident itself at this node.
    pub(crate) has_timeline: bool,
    pub(crate) text: String,
    /// A lesson has none.
    pub(crate) action: Option<ActionAnswer>,
    pub(crate) state: ItemState,
    pub(crate) revision: u64,
    pub(crate) added: SignedBy,
    /// Who last finished, withdrew or reopened it.
    pub(crate) marked: Option<SignedBy>,
    /// What was said when it was last finished, withdrawn or reopened.
    pub(crate) note: String,
    /// Whether the asker may correct, withdraw and reopen it.
    pub(crate) may_write: bool,
    /// Whether the asker may finish it or hand it on.
    pub(crate) may_finish: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ReviewAction")]
pub(crate) struct ActionAnswer {
    /// The responsible person.
    pub(crate) person: PersonId,
    pub(crate) name: String,
    /// The person is no longer in the directory.
    pub(crate) has_left: bool,
    /// The last day, such as `2026-08-15`.
    pub(crate) due: String,
    pub(crate) is_overdue: bool,
}

pub(super) struct ReviewReader {
    pub(super) directory: Arc<Directory>,
    pub(super) who: Option<PersonId>,
    /// An empty list stands for all sites, and `None` for none.
    sites: Option<Vec<SiteId>>,
}

impl ReviewReader {
    pub(super) fn new(core: &Core, headers: &HeaderMap) -> Result<Self, Problem> {
        let who = author(core, headers)?.person;
        let sites = readable_sites(core, who.as_ref()).ok();
        Ok(Self { directory: core.directory(), who, sites })
    }

    fn may_write(&self, incident: &ReviewedIncident) -> bool {
        self.who.as_ref().is_some_and(|who| incident.may_write(&self.directory, who))
    }

    pub(super) fn reads_all(&self, incident: &ReviewedIncident) -> bool {
        let has_site =
            |own: &[SiteId]| own.is_empty() || incident.sites.iter().any(|site| own.contains(site));
        self.sites.as_deref().is_some_and(has_site) || self.may_write(incident)
    }

    /// People who may not read the incident still read the actions that they have or had.
    pub(super) fn reads(&self, incident: &ReviewedIncident, item: ReviewItem<'_>) -> bool {
        let mut assigned =
            incident.review.history(item.id).filter_map(|one| one.assignment.as_ref());
        self.reads_all(incident) || assigned.any(|one| Some(&one.person) == self.who.as_ref())
    }

    pub(super) fn answer(&self, incident: &ReviewedIncident, item: ReviewItem<'_>) -> ItemAnswer {
        let (directory, may_write) = (&*self.directory, self.may_write(incident));
        let is_own = self
            .who
            .as_ref()
            .is_some_and(|who| item.is_assigned_to(who) && can_act(directory, who));
        ItemAnswer {
            id: item.id.to_string(),
            incident: incident.id.to_string(),
            incident_title: incident.title.clone(),
            has_timeline: incident.is_here && self.reads_all(incident),
            text: item.wording.text.clone(),
            action: item.wording.assignment.as_ref().map(|one| ActionAnswer {
                person: one.person.clone(),
                name: item.person_name(directory),
                has_left: !directory.people.contains_key(&one.person),
                due: one.due.clone(),
                is_overdue: item.is_overdue(wall()),
            }),
            state: item.state(),
            revision: item.revision(),
            added: SignedBy::new(directory, item.first.at, item.first.who.as_ref()),
            marked: item.mark.map(|mark| SignedBy::new(directory, mark.at, mark.who.as_ref())),
            note: item.mark.map(|mark| mark.note.clone()).unwrap_or_default(),
            may_write,
            may_finish: item.pending().is_some() && (may_write || is_own),
        }
    }

    pub(super) fn items(&self, incident: &ReviewedIncident) -> Vec<ItemAnswer> {
        let readable =
            incident.review.items().into_iter().filter(|item| self.reads(incident, *item));
        readable.map(|item| self.answer(incident, item)).collect()
    }
}
