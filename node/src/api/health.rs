//! `/livez`, `/readyz`, `/metrics`.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Query, State};
use axum::http::StatusCode;
use axum::response::IntoResponse;
use axum::routing::get;
use serde::Deserialize;
use weir_core::state::Core;

use super::metrics::{has_leader, scrape};
use super::monitoring::Monitoring;

pub(crate) fn routes(monitoring: Arc<Monitoring>) -> Router {
    Router::new()
        .route("/livez", get(live))
        .route("/readyz", get(ready).with_state(monitoring.core.clone()))
        .route("/metrics", get(scrape).with_state(monitoring))
}

async fn live() -> &'static str {
    "ok\n"
}

#[derive(Debug, Deserialize)]
struct Verbose {
    verbose: Option<String>,
}

/// Ready when decisions can be taken or at least followed. A node that is not
/// ready still pages: this is for load balancers and people, not for sirens.
async fn ready(State(core): State<Arc<Core>>, Query(verbose): Query<Verbose>) -> impl IntoResponse {
    let status = core.consensus.status();
    let checks = [
        ("consensus", status.stopped.is_none()),
        ("leader", has_leader(&core, &status)),
        ("founded", core.consensus.view().borrow().state.cluster.is_some()),
    ];
    let good = checks.iter().all(|(_, good)| *good);
    let code = if good { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let word = |good: bool| if good { "ok" } else { "failed" };
    let text = if verbose.verbose.is_some() {
        checks.iter().map(|(name, good)| format!("{name} {}\n", word(*good))).collect()
    } else {
        format!("{}\n", word(good))
    };
    (code, text)
}
