//! Orders that were sent from this node: until when each is valid, whether it may have
//! arrived, and taking it back. It promises only what the order's site has said.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use weir_core::consensus::Runtime;
use weir_dispatch::plan::may_take_back;
use weir_http::decision::Shared;
use weir_http::input::parse;
use weir_http::intents::{INTENT_ANSWER_TIMEOUT, IntentProgress, aborts, person};
use weir_http::problem::Problem;
use weir_model::id::IntentId;

use crate::problems;

pub(crate) async fn delivery(
    State(core): Shared,
    Path(intent): Path<String>,
) -> Result<Json<IntentProgress>, Problem> {
    let id: IntentId = parse("intent", &intent)?;
    let order = core.outbox.order(&id).ok_or_else(problems::intent_unknown)?;
    Ok(Json(IntentProgress::from(order).named(&core)))
}

pub(crate) async fn withdraw(
    State(core): Shared,
    Path(intent): Path<String>,
    headers: HeaderMap,
) -> Result<Json<IntentProgress>, Problem> {
    let id: IntentId = parse("intent", &intent)?;
    let who = person(&core, &headers)?;
    let order = core.outbox.order(&id).ok_or_else(problems::intent_unknown)?;
    let directory = core.consensus.view().borrow().state.directory.clone();
    may_take_back(&directory, &who, &order.intent).map_err(|no| Problem::denied(no.message()))?;
    let aborts = aborts(&core, &order, &who)?;
    let withdrawal = core.outbox.withdraw::<Runtime>(&id, aborts, INTENT_ANSWER_TIMEOUT).await;
    withdrawal.ok_or_else(problems::intent_unknown)?;
    let order = core.outbox.order(&id).ok_or_else(problems::intent_unknown)?;
    Ok(Json(IntentProgress::from(order).named(&core)))
}
