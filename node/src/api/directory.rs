//! The directory as data: read it, change it.

use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use serde::{Deserialize, Serialize};
use weir_model::cluster::REVISION_NOTE_MAX;
use weir_model::cluster::decision::{Decision, Outcome};
use weir_model::cluster::refusal::Refusal;
use weir_model::directory::ChangeSet;
use weir_model::format::{FIRST_LEVEL, THIRD_LEVEL};

use super::committed::CommittedState;
use super::decision::{Shared, applied_here, aside, decide};
use super::{Problem, sounds};

/// Problems that a refusal lists.
const PROBLEMS_SHOWN_MAX: usize = 20;
pub(super) const NOT_UPGRADED: &str = "旧程序读不懂其中的新记录；请先执行 weir upgrade finish / older programs \
    cannot read a new kind of record in it; run weir upgrade finish first";

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Edit {
    pub(crate) based_on: u64,
    pub(crate) changes: ChangeSet,
    /// Why, for the history.
    #[serde(default)]
    pub(crate) note: String,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Edited {
    pub(crate) index: u64,
    pub(crate) version: u64,
    /// Sounds that lie nowhere any more and could not be made again.
    pub(crate) lost: usize,
}

pub(crate) async fn show(agreed: CommittedState) -> Response {
    agreed.answer(&agreed.view.state.directory)
}

/// As a directory file that names its version.
pub(crate) async fn export(
    State(node): Shared,
    agreed: CommittedState,
) -> Result<Response, Problem> {
    let state = agreed.view.state.clone();
    let name = format!("directory-v{}.toml", state.directory.version);
    let cluster = state.cluster.as_ref().map(|one| one.id.to_string()).unwrap_or_default();
    let text = aside(&node, move || state.directory.export(&cluster)).await?;
    Ok(attachment(&name, "application/toml; charset=utf-8", text.into_bytes()))
}

/// `name` is of our own making.
pub(super) fn attachment(name: &str, kind: &'static str, bytes: Vec<u8>) -> Response {
    let disposition = [(header::CONTENT_DISPOSITION, format!("attachment; filename=\"{name}\""))];
    ([(header::CONTENT_TYPE, kind)], disposition, bytes).into_response()
}

pub(crate) async fn edit(
    State(node): Shared,
    headers: HeaderMap,
    Json(edit): Json<Edit>,
) -> Result<Json<Edited>, Problem> {
    let Edit { based_on, changes, note } = edit;
    if note.chars().count() > REVISION_NOTE_MAX || note.contains(char::is_control) {
        return Err(Problem::bad_request(format!(
            "说明须为一行，最多 {REVISION_NOTE_MAX} 个字 / a note is one line of up to \
             {REVISION_NOTE_MAX} characters"
        )));
    }
    let state = node.consensus.view().borrow().state.clone();
    if changes.level() > state.level() {
        return Err(Problem::not_upgraded(NOT_UPGRADED));
    }
    if let Some(key) = changes.third_level_key().filter(|_| state.level() < THIRD_LEVEL) {
        return Err(Problem::not_upgraded(format!(
            "旧程序会忽略 {key}；请先执行 weir upgrade finish / older programs would ignore {key}; \
             run weir upgrade finish first"
        )));
    }
    let now = &state.directory;
    let objections = now.objections(&changes.changes);
    if !objections.is_empty() {
        let problems =
            objections.iter().take(PROBLEMS_SHOWN_MAX).map(ToString::to_string).collect();
        return Err(Problem::refused(&Refusal::DirectoryBroken { problems }));
    }
    let mut lost = 0;
    // A broken edit is refused by the decision, with every reason.
    if based_on == now.version
        && let Ok(wanted) = now.apply(&changes.changes)
    {
        lost = sounds::prepare(&node, &headers, &wanted).await?;
    }
    let decision = match state.level() {
        FIRST_LEVEL => Decision::EditDirectory { based_on, changes },
        _ => Decision::ReviseDirectory { based_on, changes, note },
    };
    match decide(&node, &headers, decision).await? {
        (index, Outcome::Directory { version }) => {
            applied_here(&node, index).await;
            Ok(Json(Edited { index, version, lost }))
        }
        (_, other) => Err(Problem::internal(format!("{other:?}"))),
    }
}
