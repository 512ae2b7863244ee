//! An incident's review as a record: its lessons and follow-up actions. It has the incident's id
//! and a kind of its own, because it stays open for as long as an action does.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::Directory;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{PersonId, RequestKey, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

/// A lesson is `open` until it is withdrawn.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ReviewItemState")]
pub(crate) enum ItemState {
    // Between two marks with the same revision, the one further down stands.
    Open,
    Withdrawn,
    Done,
}

/// What makes an item an action.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Assignment {
    pub(crate) person: PersonId,
    /// The last day, such as `2026-08-15`.
    pub(crate) due: String,
    /// The end of that day at the site that set it.
    pub(crate) due_at: WallMs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ItemStep {
    /// An item's id is the key of the request that added it.
    pub(crate) item: RequestKey,
    pub(crate) key: RequestKey,
    /// One more than the highest that its writer knew of this item.
    pub(crate) revision: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub(crate) enum ReviewEvent {
    /// Added, corrected or handed on. It is complete in itself, for sites that do not have the
    /// incident. Its texts are the item's, the incident's title and the responsible person's name.
    Written {
        step: ItemStep,
        /// The incident's sites.
        sites: Vec<SiteId>,
        /// Flat, because the search looks for `person` in the event itself.
        #[serde(flatten)]
        assignment: Option<Assignment>,
        is_handed_on: bool,
    },
    /// Its texts are the item's and the note.
    Marked { step: ItemStep, state: ItemState, is_action: bool },
}

/// What an item says. The greatest stands.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ItemWording {
    pub(crate) revision: u64,
    pub(crate) at: WallMs,
    pub(crate) who: Option<PersonId>,
    pub(crate) site: SiteId,
    pub(crate) text: String,
    /// A lesson has none.
    pub(crate) assignment: Option<Assignment>,
    pub(crate) incident_title: String,
    pub(crate) incident_sites: Vec<SiteId>,
    person_name: String,
}

/// That an item was done, withdrawn or reopened. The greatest stands.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ItemMark {
    revision: u64,
    pub(crate) state: ItemState,
    pub(crate) at: WallMs,
    pub(crate) who: Option<PersonId>,
    pub(crate) note: String,
}

/// Wordings and marks are folded apart, so a correction at one site does not undo a *done* at
/// another.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct IncidentReview {
    wordings: BTreeMap<RequestKey, BTreeSet<ItemWording>>,
    marks: BTreeMap<RequestKey, BTreeSet<ItemMark>>,
    /// The keys of all requests that were taken.
    pub(crate) keys: BTreeSet<RequestKey>,
}

/// A lesson or an action as it stands.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ReviewItem<'a> {
    pub(crate) id: RequestKey,
    pub(crate) first: &'a ItemWording,
    pub(crate) wording: &'a ItemWording,
    pub(crate) mark: Option<&'a ItemMark>,
}

impl<'a> ReviewItem<'a> {
    pub(crate) fn state(&self) -> ItemState {
        self.mark.map_or(ItemState::Open, |mark| mark.state)
    }

    pub(crate) fn revision(&self) -> u64 {
        self.wording.revision.max(self.mark.map_or(0, |mark| mark.revision))
    }

    /// The assignment of an action that has yet to be done.
    pub(crate) fn pending(&self) -> Option<&'a Assignment> {
        self.wording.assignment.as_ref().filter(|_| self.state() == ItemState::Open)
    }

    pub(crate) fn is_overdue(&self, now: WallMs) -> bool {
        self.pending().is_some_and(|one| one.due_at < now)
    }

    /// The responsible person's name, also after the person has left the directory.
    pub(crate) fn person_name(&self, directory: &Directory) -> String {
        let assignment = self.wording.assignment.as_ref();
        let known = assignment.and_then(|one| directory.people.get(&one.person));
        known.map_or(&self.wording.person_name, |person| &person.name).clone()
    }
}

impl IncidentReview {
    pub(crate) fn item(&self, id: RequestKey) -> Option<ReviewItem<'_>> {
        let (wordings, mark) =
            (self.wordings.get(&id)?, self.marks.get(&id).and_then(BTreeSet::last));
        Some(ReviewItem { id, first: wordings.first()?, wording: wordings.last()?, mark })
    }

    /// Lessons and actions in the order in which they were added, withdrawn ones included.
    pub(crate) fn items(&self) -> Vec<ReviewItem<'_>> {
        let mut items: Vec<_> = self.wordings.keys().filter_map(|id| self.item(*id)).collect();
        items.sort_by_key(|item| item.first.at);
        items
    }

    /// All that an item has said, the newest first.
    pub(crate) fn history(&self, id: RequestKey) -> impl Iterator<Item = &ItemWording> {
        self.wordings.get(&id).into_iter().flatten().rev()
    }
}

impl RecordState for IncidentReview {
    const KIND: &'static str = "incident_review";
    type Event = ReviewEvent;

    fn fold(&mut self, entry: RecordEntry<ReviewEvent>) {
        let RecordEntry { site, at, who, event, texts, .. } = entry;
        let text = |nth: usize| texts.get(nth).cloned().unwrap_or_default();
        let (ReviewEvent::Written { step, .. } | ReviewEvent::Marked { step, .. }) = &event;
        let ItemStep { item, key, revision } = *step;
        self.keys.insert(key);
        match event {
            ReviewEvent::Written { sites, assignment, .. } => {
                self.wordings.entry(item).or_default().insert(ItemWording {
                    revision,
                    at,
                    who,
                    site,
                    text: text(0),
                    assignment,
                    incident_title: text(1),
                    incident_sites: sites,
                    person_name: text(2),
                });
            }
            ReviewEvent::Marked { state, .. } => {
                let mark = ItemMark { revision, state, at, who, note: text(1) };
                self.marks.entry(item).or_default().insert(mark);
            }
        }
    }

    fn is_open(&self) -> bool {
        self.items().iter().any(|item| item.pending().is_some())
    }

    fn level(_: &ReviewEvent) -> u8 {
        THIRD_LEVEL
    }
}
