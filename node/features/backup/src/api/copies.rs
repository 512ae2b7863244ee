//! Where this site's copies are, what has only one, and what is missing at this node.

use axum::Json;
use axum::extract::State;

use crate::copies::report::CopiesAnswer;
use crate::state::Shared;

pub(crate) async fn list(State(api): Shared) -> Json<CopiesAnswer> {
    Json(api.copies.list())
}
