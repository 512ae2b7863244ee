//! The duty board: short lines that everybody sees, like the whiteboard of a
//! duty room. Every change counts, and a chain over all of them shows whether
//! any was lost or doubled.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::committed::{Committed, CommittedState};
use weir_http::decision::decide;
use weir_http::problem::Problem;
use weir_model::cluster::BoardLine;
use weir_model::cluster::decision::{Decision, Outcome};

use crate::problems;
use crate::state::Shared;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct BoardPost {
    pub(crate) key: String,
    /// Empty wipes the line.
    pub(crate) text: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Posted {
    pub(crate) index: u64,
    pub(crate) revision: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct BoardEntry {
    pub(crate) key: String,
    #[serde(flatten)]
    pub(crate) line: BoardLineAnswer,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct BoardLineAnswer {
    pub(crate) text: String,
    pub(crate) revision: u64,
    pub(crate) chain: String,
    pub(crate) by: Option<String>,
    pub(crate) at_ms: u64,
}

impl From<&BoardLine> for BoardLineAnswer {
    fn from(line: &BoardLine) -> Self {
        Self {
            text: line.text.clone(),
            revision: line.revision,
            chain: line.chain.to_string(),
            by: line.by.as_ref().map(ToString::to_string),
            at_ms: line.at.0,
        }
    }
}

pub(crate) async fn list(agreed: CommittedState) -> Committed<Vec<BoardEntry>> {
    let board = agreed.view.state.board.iter();
    let lines: Vec<BoardEntry> = board
        .map(|(key, line)| BoardEntry { key: key.to_string(), line: (&**line).into() })
        .collect();
    agreed.answer(&lines)
}

/// One line; 404 where nobody ever wrote it.
pub(crate) async fn show(
    agreed: CommittedState,
    Path(key): Path<String>,
) -> Result<Committed<BoardEntry>, Problem> {
    let line = agreed.view.state.board.get(key.as_str()).ok_or_else(|| problems::no_line(&key))?;
    Ok(agreed.answer(&BoardEntry { line: (&**line).into(), key }))
}

pub(crate) async fn set(
    State(api): Shared,
    headers: HeaderMap,
    Json(post): Json<BoardPost>,
) -> Result<Json<Posted>, Problem> {
    let decision = Decision::Post { key: post.key, text: post.text };
    match decide(&api, &headers, decision).await? {
        (index, Outcome::Posted { revision }) => Ok(Json(Posted { index, revision })),
        (_, other) => Err(Problem::internal(format!("{other:?}"))),
    }
}
