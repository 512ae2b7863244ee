//! Orders about what the screen shows, whichever site it is at: only who is signed in has one.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::Deserialize;
use weir_exchange::api::calls::{self, CallNoted};
use weir_http::intents::SentIntent;
use weir_http::problem::Problem;
use weir_model::id::CallId;
use weir_model::intent::Mode;
use weir_plans::api::plans::{self, RunDetails};

use crate::problems;
use crate::state::Web;

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct StopZone {
    mode: Mode,
}

/// Stops what pages one zone: a page by itself as it is, a plan as a whole,
/// because half a plan is nobody's intention.
pub(crate) async fn stop(
    State(web): State<Arc<Web>>,
    Path(zone): Path<String>,
    headers: HeaderMap,
    Json(stop): Json<StopZone>,
) -> Result<Json<SentIntent>, Problem> {
    let run = web.paging(&zone, stop.mode).ok_or_else(|| problems::nothing_plays(&zone))?;
    let (site, activation) = run;
    let about = RunDetails { mode: stop.mode, ..RunDetails::of(site) };
    plans::abort(State(web.core.clone()), Path(activation), headers, Json(about)).await
}

/// Says for everybody that a missed emergency call was seen.
pub(crate) async fn seen_call(
    State(web): State<Arc<Web>>,
    Path(call): Path<String>,
    headers: HeaderMap,
) -> Result<Json<CallNoted>, Problem> {
    let unknown = || Problem::call_unknown(&call);
    let id: CallId = call.parse().map_err(|_| unknown())?;
    let site = web.missed_at(id).ok_or_else(unknown)?;
    calls::seen(&web.core, &headers, site, id).await.map(Json)
}
