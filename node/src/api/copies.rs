//! Where this site's copies are, what has only one, and what is missing at this node.

use axum::Json;
use axum::extract::State;

use super::decision::Shared;
use crate::copies::report::CopiesAnswer;

pub(crate) async fn list(State(node): Shared) -> Json<CopiesAnswer> {
    Json(node.copies.list())
}
