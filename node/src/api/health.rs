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
use weir_dispatch::alarm::Alarm;
use weir_exchange::telephony::Telephony;
use weir_http::status::{PathQualityAnswer, measured, quorum};
use weir_media::paging::PagerCounters;
use weir_media::sip::{CarrierStatus, LineState, SipCounters};
use weir_media::softphone::PhoneStats;
use weir_model::directory::{Keyword, MessageChannel};
use weir_ops::{
    CarrierReading, ConditionReading, ConsolesReading, Counted, IntersiteReading, MediaReading,
    PeerReading, Reading, RecordsReading, SoundsReading, VideoReading, WaterMetrics,
};
use weir_rules::message::DeliveryState;
use weir_transport::PeerStatus;

use super::condition;
use crate::node::{Node, Shared};

pub(crate) fn routes() -> Router<Arc<Node>> {
    Router::new()
        .route("/livez", get(live))
        .route("/readyz", get(ready))
        .route("/metrics", get(metrics))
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
async fn ready(State(node): Shared, Query(verbose): Query<Verbose>) -> impl IntoResponse {
    let status = node.consensus.status();
    let checks = [
        ("consensus", status.stopped.is_none()),
        ("leader", has_leader(&node, &status)),
        ("founded", node.consensus.view().borrow().state.cluster.is_some()),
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
fn has_leader(node: &Node, status: &Status) -> bool {
    let view = node.consensus.view().borrow().clone();
    quorum(node, status, &view, |leader| node.sites.is_reachable(leader))
}

async fn metrics(State(node): Shared) -> impl IntoResponse {
    let condition = condition::reading(&node).await;
    match weir_ops::render(&Reading { condition, ..reading(&node) }) {
        Ok(text) => {
            let kind = [(header::CONTENT_TYPE, weir_ops::CONTENT_TYPE)];
            (StatusCode::OK, kind, text).into_response()
        }
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

fn reading(node: &Node) -> Reading {
    let status = node.consensus.status();
    let view = node.consensus.view().borrow().clone();
    let name =
        |id| view.state.members.get(&id).map_or_else(|| id.to_string(), |m| m.name.to_string());
    let site = node.site.view().borrow().clone();
    let running = site.picture.activations.iter().filter(|run| run.ended.is_none());
    let load = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
    // Nobody wants to be woken because of a node that was removed.
    let known = |id| view.state.members.is_empty() || view.state.members.contains_key(&id);
    let peers = node.link.peers().into_iter().filter(|peer| peer.connected || known(peer.node));
    let peers = peers.map(|status| peer(node, name(status.node), &status));
    Reading {
        is_leader: status.part == Part::Leader,
        has_leader: has_leader(node, &status),
        stopped: status.stopped.is_some(),
        term: status.term,
        last_log: status.last_log,
        committed: status.committed,
        applied: view.applied,
        members: view.state.members.len() as u64,
        directory_version: view.state.directory.version,
        age_seconds: node.consensus.age().map(|age| age.as_secs_f64()),
        uplink_budget: node.budget.today(),
        decided: load(&node.counters.decided),
        refused: load(&node.counters.refused),
        unknown: load(&node.counters.unknown),
        no_leader: load(&node.counters.no_leader),
        peers: peers.collect(),
        journal_seq: site.head.id.seq,
        journal_kept_at_two_seq: site.kept_at_two,
        unrecorded: site.unrecorded,
        forks: site.forks.len() as u64,
        activations_running: running.count() as u64,
        sounds: sounds(node),
        media: node.exchange.telephony.as_deref().map(media),
        pictures: pictures(node),
        deaths: deaths(node),
        condition: ConditionReading::default(),
        records: records(node),
        fax: node.messages.faxes.metrics(),
        copies: node.backup.copies.metrics(&node.backup.backup.status()),
        talk: node.exchange.telephony.as_ref().map(|own| own.talk.metrics()).unwrap_or_default(),
        water: water(node),
        queues: node
            .exchange
            .telephony
            .as_ref()
            .map(|own| own.hotline.reading())
            .unwrap_or_default(),
    }
}

fn peer(node: &Node, name: String, status: &PeerStatus) -> PeerReading {
    let PathQualityAnswer { loss_ppm, rate_bps } = measured(node, status.node);
    #[expect(clippy::cast_precision_loss, reason = "a rate has few digits")]
    let bytes = |bps: u64| bps as f64 / 8.0;
    PeerReading {
        peer: name,
        connected: status.connected || node.sites.is_reachable(status.node),
        rtt_seconds: status.rtt.map(|rtt| rtt.as_secs_f64()),
        sent_bytes: status.traffic.sent_bytes,
        received_bytes: status.traffic.received_bytes,
        lost_packets: status.traffic.lost_packets,
        loss_ratio: loss_ppm.map(|ppm| f64::from(ppm) / 1_000_000.0),
        rate_bytes_per_second: rate_bps.map(bytes),
        silence_seconds: status.last_heard.map(|at| at.elapsed().as_secs_f64()),
    }
}

fn records(node: &Node) -> RecordsReading {
    let (counters, open) = (&node.recordings.recordings.counters, node.records.alarms());
    let load = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
    let is_ours =
        |alarm: &&Alarm| alarm.raised.as_ref().is_some_and(|one| one.site == node.config.site);
    let ours = || open.iter().map(|(_, alarm)| alarm).filter(is_ours);
    let team = node.records.on_duty(&node.directory(), weir_core::clock_and_random::wall());
    let messages = node.messages.messages.counters.borrow();
    let ends = DeliveryState::ALL.into_iter().filter(|state| state.is_final());
    let ended = |state| {
        (
            weir_messages::records::messages::state(state).1,
            messages.entered.get(&state).copied().unwrap_or_default(),
        )
    };
    let failed = |channel: &MessageChannel| {
        (channel.word(), messages.failures.get(channel).copied().unwrap_or_default())
    };
    RecordsReading {
        messages_waiting: messages.waiting,
        messages_oldest_waiting_s: messages.oldest_waiting_ms / 1_000,
        message_outlets_blocked: messages.blocked_outlets,
        messages_failed: MessageChannel::ALL.iter().map(failed).collect(),
        messages: ends.map(ended).collect(),
        recording: load(&counters.active),
        recording_bytes: load(&counters.bytes),
        parts: vec![
            ("saved", load(&counters.saved)),
            ("incomplete", load(&counters.incomplete)),
            ("copied", load(&counters.copied)),
            ("removed", load(&counters.removed)),
        ],
        alarms_active: ours().filter(|alarm| alarm.cleared().is_none()).count() as u64,
        alarms_unacknowledged: ours().filter(|alarm| alarm.acknowledged.is_none()).count() as u64,
        alarm_active_age_s: oldest_s(ours().filter(|alarm| alarm.cleared().is_none())),
        alarm_unacknowledged_age_s: oldest_s(ours().filter(|alarm| alarm.acknowledged.is_none())),
        emergency_mode: node.records.is_emergency_mode(),
        is_restoring: node.records.is_restoring(),
        duty_officers: team.officers.len() as u64,
        roll_calls: vec![
            ("answered", load(&node.duty.roll_calls.answered)),
            ("missed", load(&node.duty.roll_calls.missed)),
        ],
    }
}

/// How long ago the oldest alarm that is not shelved was raised; 0 without one.
fn oldest_s<'a>(alarms: impl Iterator<Item = &'a Alarm>) -> u64 {
    let now = weir_core::clock_and_random::wall();
    let raised = alarms.filter(|one| one.shelved(now).is_none()).flat_map(|one| &one.raised);
    raised.map(|one| now.since(one.at) / 1_000).max().unwrap_or(0)
}

fn water(node: &Node) -> WaterMetrics {
    let (book, now) = (node.water.water.book(), weir_core::clock_and_random::wall());
    let held: Vec<_> = book.iter().filter(|(_, station)| node.water.water.holds(station)).collect();
    let state = node.water.water.state();
    let stale = held.iter().filter(|(id, station)| {
        let newest = state.statuses.get(*id).and_then(|status| status.newest);
        newest.is_none_or(|at| now.since(at) > u64::from(station.stale_after_s) * 1_000)
    });
    let open = node.records.alarms();
    let active = open.iter().filter_map(|(_, alarm)| alarm.active());
    let active = active.filter(|one| one.site == node.config.site);
    let count = |kind| (kind, active.clone().filter(|one| one.kind == kind).count() as u64);
    WaterMetrics {
        alarms: weir_dispatch::water::STATION_ALARM_KINDS.map(count).into(),
        stations: held.len() as u64,
        stations_stale: stale.count() as u64,
        command: *node.records.command.borrow(),
        frames: state
            .remarks
            .counts
            .iter()
            .map(|(fate, count)| (fate.words()[0], *count))
            .collect(),
        readings: vec![("good", state.added - state.marked), ("marked", state.marked)],
        database_up: state.database.as_ref().map(|one| one.is_up),
        database_tables_refused: state.database.as_ref().map_or(0, |one| one.tables_refused),
    }
}

fn sounds(node: &Node) -> SoundsReading {
    let said = weir_http::sounds::staged(node).get(&node.membership.node()).copied();
    said.map_or_else(SoundsReading::default, |said| SoundsReading {
        have: u64::from(said.have),
        of: u64::from(said.of),
    })
}

/// Threads that failed. All are named always, so that an alarm finds them.
fn deaths(node: &Node) -> Vec<Counted> {
    let (videos, viewers) = node.video.video.stats();
    let telephony = node.exchange.telephony.as_deref();
    let of = |count: fn(&Telephony) -> u64| telephony.map_or(0, count);
    vec![
        ("relay", of(|one| one.voices.relay.stats().thread_restarts)),
        ("mixer", of(|one| one.voices.mixer.stats().thread_restarts)),
        ("trunk", of(|one| one.audio_links.stats().deaths)),
        ("consoles", of(|one| one.phones.as_ref().map_or(0, |phones| phones.stats().deaths))),
        ("talk", of(|one| one.talk.thread.restarts())),
        ("video", videos.deaths),
        ("viewers", viewers.deaths),
    ]
}

fn consoles(stats: PhoneStats) -> ConsolesReading {
    #[expect(clippy::cast_precision_loss, reason = "a round trip has few digits")]
    let part = |millionths: u64| millionths as f64 / 1_000_000.0;
    ConsolesReading {
        lines: stats.lines,
        calls: stats.calls,
        lines_ever: vec![
            ("answered", stats.answered),
            ("refused", stats.refused),
            ("connected", stats.connected),
            ("expired", stats.expired),
            ("failed", stats.failed),
        ],
        packets: vec![("from", stats.spoken), ("to", stats.heard)],
        datagrams: vec![
            ("sent", stats.packets),
            ("unsent", stats.unsent),
            ("strange", stats.strangers),
            ("broken", stats.broken),
        ],
        rtt_seconds: part(stats.rtt_us),
        jitter_seconds: vec![
            ("from", part(stats.jitter_from_us)),
            ("to", part(stats.jitter_to_us)),
        ],
        loss_ratio: vec![("from", part(stats.lost_from_ppm)), ("to", part(stats.lost_to_ppm))],
    }
}

fn pictures(node: &Node) -> VideoReading {
    let (videos, viewers) = node.video.video.stats();
    VideoReading {
        pictures: videos.pictures,
        cameras: videos.cameras,
        streams_in: videos.streams_in,
        streams_out: videos.streams_out,
        viewers: viewers.viewers,
        datagrams: vec![
            ("sent", videos.datagrams_out),
            ("unsent", videos.datagrams_unsent),
            ("received", videos.datagrams_in),
            ("lost", videos.datagrams_lost),
            ("strange", videos.datagrams_strange),
        ],
        bytes: vec![("sent", videos.bytes_out), ("received", videos.bytes_in)],
        blocks: vec![("repaired", videos.blocks_repaired), ("lost", videos.blocks_lost)],
        rung_changes: videos.rung_changes,
        keys_asked: videos.keys_asked,
    }
}

fn media(telephony: &Telephony) -> MediaReading {
    let (sip, pages): (SipCounters, PagerCounters) =
        (telephony.sip.counters(), telephony.pager.counters());
    let (relay, refused) = (telephony.voices.relay.stats(), telephony.refusals.counts());
    MediaReading {
        registrations: sip.registrations_now,
        calls_under_way: sip.calls_now,
        lamps: sip.lamp_watches_now,
        requests: vec![
            ("register", sip.requests_register),
            ("options", sip.requests_options),
            ("invite", sip.requests_invite),
            ("ack", sip.requests_ack),
            ("bye", sip.requests_bye),
            ("cancel", sip.requests_cancel),
            ("other", sip.requests_other),
        ],
        refused: vec![
            ("credentials", sip.refused_credentials),
            ("replayed", sip.refused_replayed),
            ("digest", sip.refused_malformed_digest),
            ("guessing", sip.refused_guessing),
            ("register", sip.refused_register),
            ("malformed", sip.refused_malformed),
            ("unreadable", sip.dropped_unreadable),
            ("rate", sip.dropped_rate),
            ("queue", sip.dropped_queue),
            ("stranger", sip.calls_unknown_source),
            ("connection", sip.tcp_refused),
            ("connection_broken", sip.tcp_broken),
        ],
        calls: vec![
            ("started", sip.calls_started),
            ("answered", sip.calls_answered),
            ("refused", sip.calls_refused),
            ("silent", sip.calls_no_answer),
            ("ended_far", sip.calls_ended_remote),
            ("in", sip.calls_in),
            ("in_answered", sip.calls_in_answered),
            ("in_refused", sip.calls_in_refused),
            ("in_cancelled", sip.calls_in_cancelled),
            ("in_too_many", sip.calls_in_too_many),
            ("in_barred", refused.barred),
            ("in_outside_full", refused.capped),
            ("abroad", refused.abroad),
            ("unrecorded", telephony.exchange.unrecorded()),
        ],
        pages: vec![
            ("done", pages.pages_done),
            ("failed", pages.pages_failed),
            ("unreachable", pages.pages_unreachable),
            ("ceased", pages.pages_ceased),
            ("not_begun", pages.pages_not_begun),
        ],
        speakers_receiving: pages.speakers_receiving,
        packets_sent: pages.packets_sent,
        frames_late: pages.frames_late,
        relay: vec![
            ("passed", relay.forwarded),
            ("held", relay.discarded),
            ("stranger", relay.unknown_sources),
            ("broken", relay.malformed),
            ("unknown", relay.unknown_payloads),
            ("unsent", relay.send_errors),
        ],
        carriers: telephony.sip.carriers().borrow().iter().map(carrier).collect(),
        between: between(telephony),
        consoles: telephony.phones.as_ref().map(|phones| consoles(phones.stats())),
    }
}

fn carrier(line: &CarrierStatus) -> CarrierReading {
    CarrierReading {
        line: line.number.clone(),
        up: line.state == LineState::Up,
        calls_now: line.calls as u64,
        calls: vec![("in", line.calls_in), ("out", line.calls_out), ("full", line.full)],
    }
}

fn between(telephony: &Telephony) -> IntersiteReading {
    let audio_links = telephony.audio_links.stats();
    let conferences = telephony.conferences.views();
    IntersiteReading {
        calls: telephony.between.calls() as u64,
        audio_links: audio_links.audio_links,
        conferences: conferences.len() as u64,
        members: conferences.iter().map(|one| u64::from(one.joined)).sum(),
        frames: vec![
            ("sent", audio_links.frames_sent),
            ("received", audio_links.frames_received),
            ("concealed", audio_links.concealed),
            ("missing", audio_links.missing),
            ("late", audio_links.late),
        ],
        bytes: vec![("sent", audio_links.bytes_sent), ("received", audio_links.bytes_received)],
    }
}
