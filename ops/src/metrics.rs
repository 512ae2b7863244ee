//! Prometheus metrics (text format 0.0.4): `weir_…`, base units, one registry a
//! scrape, so that a peer that left takes its series with it.

use crate::condition::{self, ConditionReading};
use crate::media::{self, Counted, MediaReading, SoundsReading, VideoReading};
use crate::queues::{self, QueuesReading};
use crate::records::{self, RecordsReading};
use crate::water::{self, WaterMetrics};
use prometheus::{Encoder, Gauge, GaugeVec, IntCounterVec, IntGauge, Opts, Registry, TextEncoder};

/// The content type of the answer to a scrape.
pub const CONTENT_TYPE: &str = prometheus::TEXT_FORMAT;

/// One peer's connection.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PeerReading {
    pub peer: String,
    pub connected: bool,
    pub rtt_seconds: Option<f64>,
    pub sent_bytes: u64,
    pub received_bytes: u64,
    pub lost_packets: u64,
    /// The share of packets lost on the connection to the peer.
    pub loss_ratio: Option<f64>,
    /// What the path carries; over satellites only.
    pub rate_bytes_per_second: Option<f64>,
    /// Since anything of it was heard.
    pub silence_seconds: Option<f64>,
}

/// The node as it is now.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Reading {
    pub is_leader: bool,
    pub has_leader: bool,
    pub stopped: bool,
    pub term: u64,
    pub last_log: u64,
    pub committed: u64,
    pub applied: u64,
    pub members: u64,
    pub directory_version: u64,
    /// Since this node surely held all that was agreed.
    pub age_seconds: Option<f64>,
    /// What a metered uplink may carry a day, and has carried today.
    pub uplink_budget: Option<(u64, u64)>,
    pub decided: u64,
    pub refused: u64,
    pub unknown: u64,
    pub no_leader: u64,
    pub peers: Vec<PeerReading>,
    /// Sequence of this node's newest fact, and of the newest kept at two sites.
    pub journal_seq: u64,
    pub journal_kept_at_two_seq: u64,
    pub unrecorded: bool,
    pub forks: u64,
    pub activations_running: u64,
    pub sounds: SoundsReading,
    /// `None`: this node has no telephony.
    pub media: Option<MediaReading>,
    pub video: VideoReading,
    /// Threads of sound and pictures that failed, by what they did.
    pub deaths: Vec<Counted>,
    pub condition: ConditionReading,
    pub records: RecordsReading,
    pub fax: crate::FaxMetrics,
    pub copies: crate::CopyMetrics,
    pub talk: crate::TalkMetrics,
    pub water: WaterMetrics,
    pub queues: QueuesReading,
    /// The metrics that features declare themselves.
    pub declared: Vec<crate::FeatureMetric>,
}

fn whole(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

/// The text of a scrape.
///
/// # Errors
/// When a name is registered twice, which a test would have shown.
pub fn render(reading: &Reading) -> Result<String, prometheus::Error> {
    let registry = Registry::new();
    gauges(&registry, reading)?;
    proposals(&registry, reading)?;
    links(&registry, &reading.peers)?;
    media::sounds(&registry, reading.sounds)?;
    media::video(&registry, &reading.video)?;
    media::deaths(&registry, &reading.deaths)?;
    condition::condition(&registry, &reading.condition)?;
    records::records(&registry, &reading.records)?;
    crate::fax::fax(&registry, &reading.fax)?;
    crate::copies::copies(&registry, &reading.copies)?;
    crate::talk::talk(&registry, &reading.talk)?;
    water::water(&registry, &reading.water)?;
    queues::queues(&registry, &reading.queues)?;
    if let Some(reading) = &reading.media {
        media::media(&registry, reading)?;
    }
    reading.declared.iter().try_for_each(|metric| metric.register(&registry))?;
    let mut text = Vec::new();
    TextEncoder::new().encode(&registry.gather(), &mut text)?;
    Ok(String::from_utf8_lossy(&text).into_owned())
}

fn gauges(registry: &Registry, reading: &Reading) -> Result<(), prometheus::Error> {
    let gauges = [
        ("weir_raft_leader", "1 on the node that leads.", u64::from(reading.is_leader)),
        ("weir_raft_leader_known", "1 while a leader is known.", u64::from(reading.has_leader)),
        ("weir_raft_stopped", "1 after storage failed.", u64::from(reading.stopped)),
        ("weir_raft_term", "Current term.", reading.term),
        ("weir_raft_last_log_index", "Last entry in the log.", reading.last_log),
        ("weir_raft_committed_index", "Last entry known committed.", reading.committed),
        ("weir_raft_applied_index", "Last entry applied.", reading.applied),
        ("weir_members", "Nodes of the cluster.", reading.members),
        ("weir_directory_version", "Version of the directory.", reading.directory_version),
        ("weir_journal_seq", "Sequence of this node's newest fact.", reading.journal_seq),
        (
            "weir_journal_kept_at_two_seq",
            "Sequence of this node's newest fact that two sites keep.",
            reading.journal_kept_at_two_seq,
        ),
        ("weir_journal_unrecorded", "1 after the journal failed.", u64::from(reading.unrecorded)),
        ("weir_journal_forks", "Facts of which two histories are known.", reading.forks),
        ("weir_activations_running", "Plans running here.", reading.activations_running),
    ];
    for (name, help, value) in gauges {
        let gauge = IntGauge::new(name, help)?;
        gauge.set(whole(value));
        registry.register(Box::new(gauge))?;
    }
    if let Some(seconds) = reading.age_seconds {
        let help = "Since this node surely held all that was agreed.";
        let age = Gauge::new("weir_state_age_seconds", help)?;
        age.set(seconds);
        registry.register(Box::new(age))?;
    }
    if let Some((most, used)) = reading.uplink_budget {
        for (name, help, bytes) in [
            ("weir_uplink_budget_bytes", "What the uplink may carry a day.", most),
            ("weir_uplink_used_bytes", "What it has carried today, headers in.", used),
        ] {
            let gauge = IntGauge::new(name, help)?;
            gauge.set(whole(bytes));
            registry.register(Box::new(gauge))?;
        }
    }
    let build = Gauge::with_opts(
        Opts::new("weir_build_info", "Always 1; the version is a label.")
            .const_label("version", env!("CARGO_PKG_VERSION")),
    )?;
    build.set(1.0);
    registry.register(Box::new(build))
}

fn proposals(registry: &Registry, reading: &Reading) -> Result<(), prometheus::Error> {
    let counter = IntCounterVec::new(
        Opts::new("weir_proposals_total", "Decisions proposed at this node, by outcome."),
        &["outcome"],
    )?;
    let outcomes = [
        ("decided", reading.decided),
        ("refused", reading.refused),
        ("unknown", reading.unknown),
        ("no_leader", reading.no_leader),
    ];
    for (outcome, count) in outcomes {
        counter.with_label_values(&[outcome]).inc_by(count);
    }
    registry.register(Box::new(counter))
}

fn links(registry: &Registry, peers: &[PeerReading]) -> Result<(), prometheus::Error> {
    let gauge = |name: &str, help: &str| GaugeVec::new(Opts::new(name, help), &["peer"]);
    let connected =
        gauge("weir_link_connected", "1 while the peer is connected, or a hub hears it.")?;
    let rtt = gauge("weir_link_rtt_seconds", "Round trip to the peer.")?;
    let loss = gauge("weir_link_loss_ratio", "Packets to the peer that never arrived.")?;
    let rate = gauge("weir_link_rate_bytes_per_second", "What the satellite path carries.")?;
    let silence = gauge("weir_link_silence_seconds", "Since the peer was last heard.")?;
    let bytes = IntCounterVec::new(
        Opts::new("weir_link_bytes_total", "UDP payload exchanged with the peer."),
        &["peer", "direction"],
    )?;
    let lost = IntCounterVec::new(
        Opts::new("weir_link_lost_packets_total", "Packets to the peer declared lost."),
        &["peer"],
    )?;
    for reading in peers {
        let peer = reading.peer.as_str();
        connected.with_label_values(&[peer]).set(f64::from(u8::from(reading.connected)));
        for (gauge, value) in [
            (&rtt, reading.rtt_seconds),
            (&loss, reading.loss_ratio),
            (&rate, reading.rate_bytes_per_second),
            (&silence, reading.silence_seconds),
        ] {
            if let Some(value) = value {
                gauge.with_label_values(&[peer]).set(value);
            }
        }
        bytes.with_label_values(&[peer, "sent"]).inc_by(reading.sent_bytes);
        bytes.with_label_values(&[peer, "received"]).inc_by(reading.received_bytes);
        lost.with_label_values(&[peer]).inc_by(reading.lost_packets);
    }
    for gauge in [connected, rtt, loss, rate, silence] {
        registry.register(Box::new(gauge))?;
    }
    registry.register(Box::new(bytes))?;
    registry.register(Box::new(lost))
}
