//! `/livez`, `/readyz`, `/metrics`.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use axum::Router;
use axum::extract::{Query, State};
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::get;
use serde::Deserialize;
use weir_consensus::{Part, Status};
use weir_core::clock_and_random;
use weir_core::state::Core;
use weir_http::status::{PathQualityAnswer, measured, quorum};
use weir_ops::{PeerReading, Reading};
use weir_transport::PeerStatus;

use super::doctor;
use crate::features::Node;

pub(crate) fn routes(node: Arc<Node>) -> Router {
    Router::new()
        .route("/livez", get(live))
        .route("/readyz", get(ready).with_state(node.core.clone()))
        .route("/metrics", get(metrics).with_state(node))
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

/// One that hears a majority: whoever was cut off still believes in the one before.
fn has_leader(core: &Core, status: &Status) -> bool {
    let view = core.consensus.view().borrow().clone();
    quorum(core, status, &view, |leader| core.sites.is_reachable(leader))
}

async fn metrics(State(node): State<Arc<Node>>) -> impl IntoResponse {
    let mut reading = reading(&node.core);
    let (disk, ()) = tokio::join!(doctor::disk(&node.core), node.metrics(&mut reading));
    reading.condition.disk = disk.map(|disk| (disk.free_bytes, disk.bytes));
    reading.condition.clock_s = clock_and_random::wall().0 / 1_000;
    match weir_ops::render(&reading) {
        Ok(text) => {
            let kind = [(header::CONTENT_TYPE, weir_ops::CONTENT_TYPE)];
            (StatusCode::OK, kind, text).into_response()
        }
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

/// The metrics that belong to no feature: consensus, links and the journal.
fn reading(core: &Core) -> Reading {
    let status = core.consensus.status();
    let view = core.consensus.view().borrow().clone();
    let name =
        |id| view.state.members.get(&id).map_or_else(|| id.to_string(), |m| m.name.to_string());
    let site = core.site.view().borrow().clone();
    let load = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
    // Nobody wants to be woken because of a node that was removed.
    let known = |id| view.state.members.is_empty() || view.state.members.contains_key(&id);
    let peers = core.link.peers().into_iter().filter(|peer| peer.connected || known(peer.node));
    let peers = peers.map(|status| peer(core, name(status.node), &status));
    Reading {
        is_leader: status.part == Part::Leader,
        has_leader: has_leader(core, &status),
        stopped: status.stopped.is_some(),
        term: status.term,
        last_log: status.last_log,
        committed: status.committed,
        applied: view.applied,
        members: view.state.members.len() as u64,
        directory_version: view.state.directory.version,
        age_seconds: core.consensus.age().map(|age| age.as_secs_f64()),
        uplink_budget: core.budget.today(),
        decided: load(&core.counters.decided),
        refused: load(&core.counters.refused),
        unknown: load(&core.counters.unknown),
        no_leader: load(&core.counters.no_leader),
        peers: peers.collect(),
        journal_seq: site.head.id.seq,
        journal_kept_at_two_seq: site.kept_at_two,
        unrecorded: site.unrecorded,
        forks: site.forks.len() as u64,
        ..Reading::default()
    }
}

fn peer(core: &Core, name: String, status: &PeerStatus) -> PeerReading {
    let PathQualityAnswer { loss_ppm, rate_bps } = measured(core, status.node);
    #[expect(clippy::cast_precision_loss, reason = "a rate has few digits")]
    let bytes = |bps: u64| bps as f64 / 8.0;
    PeerReading {
        peer: name,
        connected: status.connected || core.sites.is_reachable(status.node),
        rtt_seconds: status.rtt.map(|rtt| rtt.as_secs_f64()),
        sent_bytes: status.traffic.sent_bytes,
        received_bytes: status.traffic.received_bytes,
        lost_packets: status.traffic.lost_packets,
        loss_ratio: loss_ppm.map(|ppm| f64::from(ppm) / 1_000_000.0),
        rate_bytes_per_second: rate_bps.map(bytes),
        silence_seconds: status.last_heard.map(|at| at.elapsed().as_secs_f64()),
    }
}
