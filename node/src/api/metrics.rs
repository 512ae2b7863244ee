//! `/metrics`, with those that belong to no feature: consensus, links, the journal and the host.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use weir_consensus::{Part, Status};
use weir_core::clock_and_random;
use weir_core::state::Core;
use weir_http::status::{PathQualityAnswer, measured, quorum};
use weir_ops::MetricKind::{Counter, Gauge};
use weir_ops::doctor::Disk;
use weir_ops::{Counted, Metrics, Scrape};
use weir_transport::PeerStatus;

use super::doctor;
use super::monitoring::Monitoring;

pub(super) async fn scrape(State(monitoring): State<Arc<Monitoring>>) -> Response {
    let (own, mut scrape) = (measure(&monitoring.core), Scrape::default());
    let (disk, ()) = tokio::join!(doctor::disk(&monitoring.core), monitoring.metrics(&mut scrape));
    CoreMetrics { disk, clock_s: clock_and_random::wall().0 / 1_000, ..own }.report(&mut scrape);
    match scrape.text() {
        Ok(text) => ([(header::CONTENT_TYPE, weir_ops::CONTENT_TYPE)], text).into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

/// One peer's connection.
#[derive(Debug, Default)]
struct PeerReading {
    peer: String,
    connected: bool,
    rtt_seconds: Option<f64>,
    sent_bytes: u64,
    received_bytes: u64,
    lost_packets: u64,
    /// The share of packets lost on the connection to the peer.
    loss_ratio: Option<f64>,
    /// What the path carries; over satellites only.
    rate_bytes_per_second: Option<f64>,
    /// Since anything of it was heard.
    silence_seconds: Option<f64>,
}

#[derive(Debug, Default)]
pub(crate) struct CoreMetrics {
    is_leader: bool,
    has_leader: bool,
    stopped: bool,
    term: u64,
    last_log: u64,
    committed: u64,
    applied: u64,
    members: u64,
    directory_version: u64,
    /// Since this node surely held all that was agreed.
    age_seconds: Option<f64>,
    /// What a metered uplink may carry a day, and has carried today.
    uplink_budget: Option<(u64, u64)>,
    proposals: Vec<Counted>,
    peers: Vec<PeerReading>,
    /// Sequence of this node's newest fact, and of the newest kept at two sites.
    journal_seq: u64,
    journal_kept_at_two_seq: u64,
    unrecorded: bool,
    forks: u64,
    disk: Option<Disk>,
    clock_s: u64,
}

impl Metrics for CoreMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_raft_leader", "1 on the node that leads.", self.is_leader);
        let help = "1 while a leader is known.";
        scrape.gauge("weir_raft_leader_known", help, self.has_leader);
        scrape.gauge("weir_raft_stopped", "1 after storage failed.", self.stopped);
        scrape.gauge("weir_raft_term", "Current term.", self.term);
        scrape.gauge("weir_raft_last_log_index", "Last entry in the log.", self.last_log);
        let help = "Last entry known committed.";
        scrape.gauge("weir_raft_committed_index", help, self.committed);
        scrape.gauge("weir_raft_applied_index", "Last entry applied.", self.applied);
        scrape.gauge("weir_members", "Nodes of the cluster.", self.members);
        let help = "Version of the directory.";
        scrape.gauge("weir_directory_version", help, self.directory_version);
        let help = "Sequence of this node's newest fact.";
        scrape.gauge("weir_journal_seq", help, self.journal_seq);
        let help = "Sequence of this node's newest fact that two sites keep.";
        scrape.gauge("weir_journal_kept_at_two_seq", help, self.journal_kept_at_two_seq);
        let help = "1 after the journal failed.";
        scrape.gauge("weir_journal_unrecorded", help, self.unrecorded);
        let help = "Facts of which two histories are known.";
        scrape.gauge("weir_journal_forks", help, self.forks);
        let help = "Since this node surely held all that was agreed.";
        scrape.gauge("weir_state_age_seconds", help, self.age_seconds);
        let help = "Decisions proposed at this node, by outcome.";
        scrape.counter_by("weir_proposals_total", help, "outcome", &self.proposals);
        self.report_host(scrape);
        self.report_links(scrape);
    }
}

impl CoreMetrics {
    fn report_host(&self, scrape: &mut Scrape) {
        let (free, size) = self.disk.as_ref().map(|disk| (disk.free_bytes, disk.bytes)).unzip();
        let help = "Left for the node on the disk of its data folder.";
        scrape.gauge("weir_disk_free_bytes", help, free);
        scrape.gauge("weir_disk_size_bytes", "Size of that disk.", size);
        let help = "The node's clock, as a Unix time.";
        scrape.gauge("weir_clock_timestamp_seconds", help, self.clock_s);
        let help = "Always 1; the version is a label.";
        scrape.gauge_by("weir_build_info", help, "version", &[(env!("CARGO_PKG_VERSION"), true)]);
    }

    fn report_links(&self, scrape: &mut Scrape) {
        let (most, used) = self.uplink_budget.unzip();
        scrape.gauge("weir_uplink_budget_bytes", "What the uplink may carry a day.", most);
        scrape.gauge("weir_uplink_used_bytes", "What it has carried today, headers in.", used);
        let mut gauge = |name, help, value: fn(&PeerReading) -> Option<f64>| {
            let series = self.peers.iter().map(|one| ([one.peer.as_str()], value(one)));
            scrape.family(Gauge, name, help, ["peer"], series);
        };
        let help = "1 while the peer is connected, or a hub hears it.";
        gauge("weir_link_connected", help, |one| Some(one.connected.into()));
        let help = "Round trip to the peer.";
        gauge("weir_link_rtt_seconds", help, |one| one.rtt_seconds);
        let help = "Packets to the peer that never arrived.";
        gauge("weir_link_loss_ratio", help, |one| one.loss_ratio);
        let help = "What the satellite path carries.";
        gauge("weir_link_rate_bytes_per_second", help, |one| one.rate_bytes_per_second);
        let help = "Since the peer was last heard.";
        gauge("weir_link_silence_seconds", help, |one| one.silence_seconds);
        let bytes = self.peers.iter().flat_map(|one| {
            let peer = one.peer.as_str();
            [([peer, "sent"], one.sent_bytes), ([peer, "received"], one.received_bytes)]
        });
        let help = "UDP payload exchanged with the peer.";
        scrape.family(Counter, "weir_link_bytes_total", help, ["peer", "direction"], bytes);
        let lost = self.peers.iter().map(|one| ([one.peer.as_str()], one.lost_packets));
        let help = "Packets to the peer declared lost.";
        scrape.family(Counter, "weir_link_lost_packets_total", help, ["peer"], lost);
    }
}

/// The leader must hear a majority, because a node that was cut off still names the last one.
pub(super) fn has_leader(core: &Core, status: &Status) -> bool {
    let view = core.consensus.view().borrow().clone();
    quorum(core, status, &view, |leader| core.sites.is_reachable(leader))
}

fn measure(core: &Core) -> CoreMetrics {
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
    CoreMetrics {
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
        proposals: vec![
            ("decided", load(&core.counters.decided)),
            ("refused", load(&core.counters.refused)),
            ("unknown", load(&core.counters.unknown)),
            ("no_leader", load(&core.counters.no_leader)),
        ],
        peers: peers.collect(),
        journal_seq: site.head.id.seq,
        journal_kept_at_two_seq: site.kept_at_two,
        unrecorded: site.unrecorded,
        forks: site.forks.len() as u64,
        ..CoreMetrics::default()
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
