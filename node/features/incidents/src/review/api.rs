//! The routes of lessons and follow-up actions.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::Mutex;
use weir_core::clock_and_random::wall;
use weir_core::records::RecordChange;
use weir_core::state::Core;
use weir_http::decision::key;
use weir_http::input::limited;
use weir_http::problem::Problem;
use weir_http::rights::Access;
use weir_http::route::{GET, POST, PUT, Route, both};
use weir_model::id::{RecordId, RequestKey};
use weir_model::journal::About;
use weir_model::text;

use super::answers::{ItemAnswer, ReviewItems, ReviewReader};
use super::record::{IncidentReview, ItemState, ReviewItem};
use super::rules::{ItemEdit, ReviewRequest, ReviewedIncident, Ruling};
use super::store;
use crate::state::{IncidentsApi, Shared};

pub(super) const ACTIONS_PATH: &str = "/api/v1/incidents/actions";
/// An item's text and a note fit into one fact together.
const TEXT_CHARS_MAX: usize = 800;

/// Held from reading a review to writing it, so that a request and its repetition cannot both pass.
static WRITING: Mutex<()> = Mutex::const_new(());

/// With `person` and `due` it is a follow-up action, and without both a lesson.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewReviewItem {
    pub(super) text: String,
    /// The responsible person's id, or a name that only one person has.
    pub(super) person: Option<String>,
    /// The last day, such as `2026-08-15`.
    pub(super) due: Option<String>,
}

/// What is left out stays as it is.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ReviewItemChange {
    pub(super) text: Option<String>,
    pub(super) person: Option<String>,
    pub(super) due: Option<String>,
    /// The revision that was read. If the item has another by now, nothing is changed.
    pub(super) revision: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ReviewItemMark {
    pub(super) state: ItemState,
    /// Required for `done`.
    pub(super) note: Option<String>,
    /// The revision that was read. If the item has another by now, nothing is changed.
    pub(super) revision: Option<u64>,
}

pub(crate) fn routes() -> Vec<Route<IncidentsApi>> {
    vec![
        both(GET, ACTIONS_PATH, Access::SignedIn, open_actions).summary(
            "未办结的整改事项",
            "the open follow-up actions of all incidents, by due date",
        ),
        both(GET, "/api/v1/incidents/{id}/review", Access::SignedIn, show)
            .summary("经验教训和整改事项", "its lessons and follow-up actions, oldest first"),
        both(POST, "/api/v1/incidents/{id}/review", Access::SignedIn, add)
            .summary("添加经验教训或整改事项", "add a lesson or a follow-up action")
            .idempotent(),
        both(PUT, "/api/v1/incidents/{id}/review/{item}", Access::SignedIn, change)
            .summary("修改或转交", "correct a lesson or an action, or hand an action on")
            .idempotent(),
        both(POST, "/api/v1/incidents/{id}/review/{item}/state", Access::SignedIn, mark)
            .summary("办结、撤销或重新打开", "finish, withdraw or reopen it")
            .idempotent(),
    ]
}

/// A review of which the asker may read something.
struct AskedReview<'a> {
    core: &'a Core,
    reader: ReviewReader,
    incident: ReviewedIncident,
    key: RequestKey,
}

impl<'a> AskedReview<'a> {
    async fn of(core: &'a Core, id: &str, headers: &HeaderMap) -> Result<Self, Problem> {
        let reader = ReviewReader::new(core, headers)?;
        let found = store::get(&core.records, id.parse().map_err(|_| unknown())?).await?;
        let readable = found.filter(|one| reader.reads_all(one) || !reader.items(one).is_empty());
        Ok(Self { core, reader, incident: readable.ok_or_else(unknown)?, key: key(headers)? })
    }

    fn item(&self, id: &str) -> Result<ReviewItem<'_>, Problem> {
        let item = id.parse().ok().and_then(|id| self.incident.review.item(id));
        item.filter(|item| self.reader.reads(&self.incident, *item)).ok_or_else(unknown)
    }

    fn request(&self) -> Result<ReviewRequest<'_>, Problem> {
        Ok(ReviewRequest {
            incident: &self.incident,
            directory: &self.reader.directory,
            who: self.reader.who.as_ref().ok_or_else(Problem::who)?,
            site: &self.core.config.site,
            key: self.key,
            now: wall(),
        })
    }

    /// Answers with the item as it then stands. A request that was taken before is not judged
    /// again, since what it did may now stand in its way.
    async fn write(mut self, item: &str, ruling: Ruling) -> Result<Json<ItemAnswer>, Problem> {
        let ruling = if self.incident.review.keys.contains(&self.key) { Ok(None) } else { ruling };
        if let Some((event, texts)) = ruling.map_err(Problem::against_rule)? {
            let (id, told) = (self.incident.id, self.incident.told(&event, &self.reader.directory));
            let mut change = RecordChange::<IncidentReview>::new(RecordId(id.0), event);
            (change.texts, change.about) = (texts, Some(About::Incident(id)));
            self.core.records.write(change.by(self.reader.who.clone()).to(told)).await?;
            self.incident.review = self.core.records.get(RecordId(id.0)).await?;
        }
        Ok(Json(self.reader.answer(&self.incident, self.item(item)?)))
    }
}

fn unknown() -> Problem {
    let detail = text!(
        "本节点没有这个事件或其中的这一条，请刷新列表",
        "this node has no such incident, or no such item in it; reload the list"
    );
    Problem::new(StatusCode::NOT_FOUND, "incident-unknown", text!("未找到", "not found"), detail)
}

async fn open_actions(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<ReviewItems>, Problem> {
    let (reader, open) = (ReviewReader::new(&api, &headers)?, store::open(&api.records).await?);
    let mut items: Vec<_> = open.iter().flat_map(|incident| reader.items(incident)).collect();
    items.retain(|item| item.action.is_some() && item.state == ItemState::Open);
    items.sort_by_cached_key(|item| item.action.as_ref().map(|action| action.due.clone()));
    Ok(Json(ReviewItems { items }))
}

async fn show(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<ReviewItems>, Problem> {
    let asked = AskedReview::of(&api, &id, &headers).await?;
    Ok(Json(ReviewItems { items: asked.reader.items(&asked.incident) }))
}

async fn add(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(NewReviewItem { text, person, due }): Json<NewReviewItem>,
) -> Result<Json<ItemAnswer>, Problem> {
    let text = Some(limited("text", &text, 1, TEXT_CHARS_MAX)?);
    let _alone = WRITING.lock().await;
    let asked = AskedReview::of(&api, &id, &headers).await?;
    let (item, ruling) =
        (asked.key.to_string(), asked.request()?.add(ItemEdit { text, person, due }));
    asked.write(&item, ruling).await
}

async fn change(
    State(api): Shared,
    Path((id, item)): Path<(String, String)>,
    headers: HeaderMap,
    Json(ReviewItemChange { text, person, due, revision }): Json<ReviewItemChange>,
) -> Result<Json<ItemAnswer>, Problem> {
    let text = text.map(|text| limited("text", &text, 1, TEXT_CHARS_MAX)).transpose()?;
    let _alone = WRITING.lock().await;
    let asked = AskedReview::of(&api, &id, &headers).await?;
    let ruling =
        asked.request()?.change(asked.item(&item)?, ItemEdit { text, person, due }, revision);
    asked.write(&item, ruling).await
}

async fn mark(
    State(api): Shared,
    Path((id, item)): Path<(String, String)>,
    headers: HeaderMap,
    Json(ReviewItemMark { state, note, revision }): Json<ReviewItemMark>,
) -> Result<Json<ItemAnswer>, Problem> {
    let note = limited("note", &note.unwrap_or_default(), 0, TEXT_CHARS_MAX)?;
    let _alone = WRITING.lock().await;
    let asked = AskedReview::of(&api, &id, &headers).await?;
    let ruling = asked.request()?.mark(asked.item(&item)?, state, note, revision);
    asked.write(&item, ruling).await
}
