//! Rehearsals of faults, for whoever administers the node.

use std::net::IpAddr;
use std::time::Duration;

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_model::text;

use crate::problems;
use crate::rehearsal::{CUT_MAX_S, RehearsedFault, RunningRehearsal, STANDSTILL_MAX_S};
use crate::state::Shared;

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Rehearse {
    pub(crate) fault: RehearsedFault,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) host: Option<IpAddr>,
    pub(crate) for_s: u64,
}

pub(crate) async fn show(State(api): Shared) -> Json<Option<RunningRehearsal>> {
    Json(api.rehearsals.running())
}

pub(crate) async fn begin(
    State(api): Shared,
    headers: HeaderMap,
    Json(Rehearse { fault, host, for_s }): Json<Rehearse>,
) -> Result<Json<RunningRehearsal>, Problem> {
    let most = if fault == RehearsedFault::Link { CUT_MAX_S } else { STANDSTILL_MAX_S };
    if for_s == 0 || for_s > most {
        let detail = text!("时长须为 1 至 {most} 秒", "it lasts 1 to {most} seconds");
        return Err(Problem::bad_request(detail));
    }
    let who = author(&api, &headers)?.person;
    // It goes on when whoever asked has left: what began is ended by the same task.
    let begun = api
        .sites
        .tasks
        .spawn(api.rehearsals.clone().begin(who, fault, host, Duration::from_secs(for_s)))
        .await;
    begun.ok().flatten().map(Json).ok_or_else(problems::rehearsed)
}

/// Ends one early; a node that stands still hears nobody.
pub(crate) async fn end(State(api): Shared) -> Json<bool> {
    Json(api.rehearsals.stop())
}
