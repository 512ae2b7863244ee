//! Recordings of calls and conferences: finding them, locks and notes. Of those that a person may
//! not hear he learns nothing.

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::records::RecordChange;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_media::recording::{Recording, RecordingEvent};
use weir_model::id::{PersonId, RecordId};
use weir_model::text;

use crate::service::description::{RecordingAnswer, describe};
use crate::service::search::{RecordingQuery, as_heard_by, hears_all};
use crate::service::{RecordingError, change};
use crate::state::{RecordingsApi, Shared};

const NOTE_CHARS_MAX: usize = 500;
const NOTES_MAX: usize = 100;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct RecordingsAnswer {
    pub(crate) recordings: Vec<RecordingAnswer>,
    /// Asked again with this `until_ms`, there may be more.
    pub(crate) more_before_ms: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LockChange {
    pub(crate) locked: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewNote {
    #[schemars(length(max = "NOTE_CHARS_MAX"))]
    pub(crate) text: String,
}

/// A recording, and who asks for it and may hear it.
pub(crate) struct AskedRecording {
    pub(crate) id: RecordId,
    pub(crate) recording: Recording,
    pub(crate) who: Option<PersonId>,
}

impl AskedRecording {
    pub(crate) async fn of(
        api: &RecordingsApi,
        headers: &HeaderMap,
        id: &str,
    ) -> Result<Self, Problem> {
        let who = author(api, headers)?.person;
        let id = id.parse().map_err(|_| RecordingError::Unknown)?;
        let recording = api.records.get(id).await?;
        let recording = as_heard_by(&api.directory(), who.as_ref(), recording);
        Ok(Self { id, recording: recording.ok_or(RecordingError::Unknown)?, who })
    }

    pub(crate) async fn answer(&self, api: &RecordingsApi) -> RecordingAnswer {
        let Self { id, recording, who } = self;
        // First, so that what has just arrived is not taken for a failure.
        let fetching = api.recordings.is_fetching(*id);
        let (directory, here) = (api.directory(), api.recordings.parts_here(*id, recording).await);
        let may_unlock = hears_all(&directory, who.as_ref(), recording);
        RecordingAnswer { may_unlock, fetching, ..describe(*id, recording, &here, &directory) }
    }

    /// Every site that holds a part is told.
    async fn change(
        self,
        api: &RecordingsApi,
        event: RecordingEvent,
        texts: Vec<String>,
    ) -> Result<Json<RecordingAnswer>, Problem> {
        let change = change(self.id, event).by(self.who.clone()).to(self.recording.sites());
        api.records.write(RecordChange { texts, ..change }).await?;
        let now = as_heard_by(&api.directory(), self.who.as_ref(), api.records.get(self.id).await?);
        Ok(Json(Self { recording: now.ok_or(RecordingError::Unknown)?, ..self }.answer(api).await))
    }
}

pub(crate) async fn search(
    State(api): Shared,
    Query(query): Query<RecordingQuery>,
    headers: HeaderMap,
) -> Result<Json<RecordingsAnswer>, Problem> {
    let who = author(&api, &headers)?.person;
    let numbering = api.config.numbering();
    let (found, more) = api.recordings.search(&query, &numbering, who.as_ref()).await?;
    let mut recordings = Vec::new();
    for (id, recording) in found {
        recordings.push(AskedRecording { id, recording, who: who.clone() }.answer(&api).await);
    }
    Ok(Json(RecordingsAnswer { recordings, more_before_ms: more.map(|at| at.0) }))
}

pub(crate) async fn show(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<RecordingAnswer>, Problem> {
    Ok(Json(AskedRecording::of(&api, &headers, &id).await?.answer(&api).await))
}

pub(crate) async fn fetch(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<RecordingAnswer>, Problem> {
    let asked = AskedRecording::of(&api, &headers, &id).await?;
    api.recordings.fetch_all(asked.id, asked.recording.clone());
    Ok(Json(asked.answer(&api).await))
}

pub(crate) async fn lock(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(LockChange { locked }): Json<LockChange>,
) -> Result<Json<RecordingAnswer>, Problem> {
    let asked = AskedRecording::of(&api, &headers, &id).await?;
    if asked.recording.lock.on == locked {
        return Ok(Json(asked.answer(&api).await));
    }
    if !locked && !hears_all(&api.directory(), asked.who.as_ref(), &asked.recording) {
        return Err(Problem::denied(text!(
            "只有可收听该站点全部录音的人才能解锁，请找调度员",
            "only those who hear all recordings of its site unlock one; ask a dispatcher"
        )));
    }
    let lock = asked.recording.lock.set(locked);
    asked.change(&api, RecordingEvent::Locked { lock }, Vec::new()).await
}

pub(crate) async fn note(
    State(api): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
    Json(NewNote { text }): Json<NewNote>,
) -> Result<Json<RecordingAnswer>, Problem> {
    let (asked, text) = (AskedRecording::of(&api, &headers, &id).await?, text.trim());
    if !(1..=NOTE_CHARS_MAX).contains(&text.chars().count())
        || asked.recording.notes.len() >= NOTES_MAX
    {
        return Err(Problem::bad_request(text!(
            "备注须为 1 至 {NOTE_CHARS_MAX} 个字，每段录音最多 {NOTES_MAX} 条",
            "a note has 1 to {NOTE_CHARS_MAX} characters, and a recording up to {NOTES_MAX} notes"
        )));
    }
    asked.change(&api, RecordingEvent::Noted, vec![text.to_owned()]).await
}

impl From<RecordingError> for Problem {
    fn from(error: RecordingError) -> Self {
        let (status, name, title) = match error {
            RecordingError::Record(error) => return error.into(),
            RecordingError::Unknown => (
                StatusCode::NOT_FOUND,
                "recording-unknown",
                text!("录音不存在", "no such recording"),
            ),
            RecordingError::NotHere => (
                StatusCode::CONFLICT,
                "recording-not-here",
                text!("录音不在本节点", "not at this node"),
            ),
            RecordingError::Damaged(_) | RecordingError::Disk(_) => {
                let title = text!("录音读不出", "the recording cannot be read");
                (StatusCode::INTERNAL_SERVER_ERROR, "recording-unreadable", title)
            }
        };
        Self::new(status, name, title, error)
    }
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct CallRecorded {
    pub id: String,
    pub recorded: bool,
}
