//! What this crate gives the program: routes, tasks, metrics and findings.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use weir_core::clock_and_random::wall;
use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_model::bilingual::BilingualText;
use weir_ops::doctor::{Code, Finding, Snapshot, error, warning};
use weir_ops::{Counted, Metrics, Scrape};

use crate::api::{self, EdgeState};
use crate::state::{EdgeLink, Guests, STREAMS_MAX};
use crate::watching;

const DAY_MS: u64 = 24 * 3_600_000;
/// Whoever renews a public certificate by hand needs some days.
const CERTIFICATE_REMAINING_MIN_MS: u64 = 14 * DAY_MS;

#[derive(Debug, Default)]
pub struct GuestMetrics {
    edges: Vec<Counted>,
    open_streams: Vec<Counted>,
    served_streams: Vec<Counted>,
    refused_streams: u64,
    sessions: u64,
    dropped_packets: u64,
}

impl Metrics for GuestMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "Edges of the node's file: connected, connecting or standby.";
        scrape.gauge_by("weir_guests_edges", help, "state", &self.edges);
        let help = "Open streams from edges: http, rtmp, osmand or jt808.";
        scrape.gauge_by("weir_guests_streams", help, "kind", &self.open_streams);
        let help = "Streams from edges that were served.";
        scrape.counter_by("weir_guests_streams_total", help, "kind", &self.served_streams);
        let help = "Streams from edges that were beyond the node's bounds.";
        scrape.counter("weir_guests_streams_refused_total", help, self.refused_streams);
        scrape.gauge(
            "weir_guests_webrtc_sessions",
            "WebRTC sessions through edges.",
            self.sessions,
        );
        let help = "WebRTC packets from edges that were unfit or beyond the node's bounds.";
        scrape.counter("weir_guests_packets_dropped_total", help, self.dropped_packets);
    }
}

pub struct GuestsFeature;

impl Feature for GuestsFeature {
    type State = Guests;
    type Metrics = GuestMetrics;

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<Guests>> {
        api::routes()
    }

    fn user_tasks() -> Vec<TaskSource<Guests>> {
        Vec::new()
    }

    fn endpoints(_: &Arc<Guests>, _: &mut Registry) {}

    fn start(_: &Arc<Guests>, _: &Tasks) {}

    fn maintain(guests: &Arc<Guests>, tasks: &Tasks) {
        tasks.spawn_until_stopped(watching::run(guests.clone()));
    }

    async fn metrics(guests: &Guests) -> GuestMetrics {
        let load = |count: &AtomicU64| count.load(Ordering::Relaxed);
        let sum = |of: &dyn Fn(&EdgeLink) -> u64| guests.edges.iter().map(|one| of(one)).sum();
        let by_kind = |of: &dyn Fn(&EdgeLink, usize) -> u64| {
            let kinds = STREAMS_MAX.iter().enumerate();
            kinds.map(|(at, (kind, _))| (kind.name(), sum(&|edge| of(edge, at)))).collect()
        };
        let all = api::status(guests).edges;
        let count = |state| all.iter().filter(|one| one.state == state).count() as u64;
        GuestMetrics {
            edges: vec![
                ("connected", count(EdgeState::Connected)),
                ("connecting", count(EdgeState::Connecting)),
                ("standby", count(EdgeState::Standby)),
            ],
            open_streams: by_kind(&|edge, at| edge.streams[at].places.taken()),
            served_streams: by_kind(&|edge, at| load(&edge.streams[at].served)),
            refused_streams: sum(&|edge| load(&edge.refused_streams)),
            sessions: sum(&|edge| edge.sessions.taken()),
            dropped_packets: sum(&|edge| load(&edge.dropped_packets)),
        }
    }

    async fn findings(guests: &Guests, seen: &mut Snapshot) {
        seen.declared.extend(findings(guests));
    }
}

pub(crate) fn findings(guests: &Guests) -> Vec<Finding> {
    let all = api::status(guests).edges;
    let has_other = all.iter().any(|one| one.state == EdgeState::Connected);
    let each = guests.edges.iter().zip(&all).filter_map(|(edge, seen)| match seen.state {
        EdgeState::Connected => ending_certificate(&seen.address, seen.certificate_expires_ms?),
        EdgeState::Connecting => Some(lost(edge, has_other)),
        EdgeState::Standby => None,
    });
    each.collect()
}

fn lost(edge: &EdgeLink, has_other: bool) -> Finding {
    let (address, code) = (&edge.config.address, Code::Declared("edge-lost".into()));
    let BilingualText { zh, en } = edge.fault().unwrap_or_else(|| BilingualText {
        zh: "正在连接，请稍后再看".into(),
        en: "it is being dialled; look again in a moment".into(),
    });
    let zh = format!("边缘网关 {address} 未连接：{zh}");
    let en = format!("edge {address} is not connected: {en}");
    if has_other { warning(code, zh, en) } else { error(code, zh, en) }
}

fn ending_certificate(address: &str, expires_ms: u64) -> Option<Finding> {
    let code = Code::Declared("edge-certificate".into());
    match expires_ms.saturating_sub(wall().0) {
        0 => Some(error(
            code,
            format!("边缘网关 {address} 的公网证书已过期，手机会拒绝；请更换其 [tls] 文件"),
            format!("the certificate of edge {address} has expired; replace its [tls] files"),
        )),
        left_ms @ ..CERTIFICATE_REMAINING_MIN_MS => {
            let days = left_ms.div_ceil(DAY_MS);
            Some(warning(
                code,
                format!("边缘网关 {address} 的公网证书将在 {days} 天内过期；请更换其 [tls] 文件"),
                format!(
                    "the certificate of edge {address} ends in {days} d; replace its [tls] files"
                ),
            ))
        }
        _ => None,
    }
}
