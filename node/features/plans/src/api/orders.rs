//! Orders that were sent from this node: until when each is valid, whether it may have
//! arrived, and taking it back. It promises only what the order's site has said.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use weir_consensus::site::{Aborts, Delivery};
use weir_core::clock_and_random;
use weir_core::consensus::Runtime;
use weir_dispatch::plan::may_take_back;
use weir_http::decision::Shared;
use weir_http::input::parse;
use weir_http::intents::{INTENT_ANSWER_TIMEOUT, IntentProgress, person, sign};
use weir_http::problem::Problem;
use weir_model::id::{ActivationId, IntentId};
use weir_model::intent::{Intent, IntentBody, IntentStatus, Priority};

use crate::problems;

/// How long a site is asked to stop what may have arrived: as long as a page may sound.
const ABORT_TIMEOUT_MS: u64 = 30 * 60_000;

pub(crate) async fn delivery(
    State(core): Shared,
    Path(intent): Path<String>,
) -> Result<Json<IntentProgress>, Problem> {
    let id: IntentId = parse("intent", &intent)?;
    let order = core.outbox.order(&id).ok_or_else(problems::intent_unknown)?;
    Ok(Json(order.into()))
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
    let now = clock_and_random::wall();
    let not_after = order.intent.not_after.max(now.plus_ms(ABORT_TIMEOUT_MS));
    let run = match &order.delivery {
        Delivery::Judged(IntentStatus::Started { activation }) => *activation,
        _ => ActivationId(id.0),
    };
    let abort = |id| Intent {
        id,
        body: IntentBody::Abort { activation: run },
        who: who.clone(),
        via: core.membership.node(),
        priority: Priority::Alert,
        issued: now,
        not_after,
        attempt: 1,
        ..Intent::clone(&order.intent)
    };
    let own = clock_and_random::mint().map_err(|_| Problem::no_randomness())?;
    let (block, abort) = (sign(&core, &abort(id))?, sign(&core, &abort(IntentId(own)))?);
    let aborts = Aborts { block, abort, not_after };
    let withdrawal = core.outbox.withdraw::<Runtime>(&id, aborts, INTENT_ANSWER_TIMEOUT).await;
    withdrawal.ok_or_else(problems::intent_unknown)?;
    let order = core.outbox.order(&id).ok_or_else(problems::intent_unknown)?;
    Ok(Json(order.into()))
}
