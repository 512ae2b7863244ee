//! `/livez` and `/metrics`, on the private port.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use tokio::net::TcpListener;
use tokio::task::JoinSet;
use tokio::time::timeout;
use weir_listener::{ConnectionSlots, accept, http1, network};
use weir_ops::Scrape;

use super::counters::Event;
use super::state::EdgeState;
use crate::lock;
use crate::rules::flows::GuestPath;
use crate::tunnel::node_end::Carrier;

const CONNECTIONS_MAX: usize = 16;
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) async fn serve(edge: Arc<EdgeState>, listener: TcpListener) {
    let (slots, mut tasks) = (ConnectionSlots::new(CONNECTIONS_MAX, 0), JoinSet::new());
    loop {
        let (stream, from) = accept(&listener).await;
        while tasks.try_join_next().is_some() {}
        let (edge, slot) = (edge.clone(), slots.enter(network(from.ip()), Instant::now()));
        tasks.spawn(async move {
            let service = service_fn(move |request| {
                std::future::ready(Ok::<_, Infallible>(answer(&edge, &request)))
            });
            let served = http1().keep_alive(false).serve_connection(TokioIo::new(stream), service);
            slot.until_displaced(timeout(CONNECTION_TIMEOUT, served)).await;
        });
    }
}

fn answer(edge: &EdgeState, request: &Request<Incoming>) -> Response<Full<Bytes>> {
    let (status, body) = match request.uri().path() {
        "/livez" => (StatusCode::OK, "ok\n".into()),
        "/metrics" => match scrape(edge).text() {
            Ok(text) => (StatusCode::OK, text),
            Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()),
        },
        _ => (StatusCode::NOT_FOUND, String::new()),
    };
    let mut response = Response::new(Full::from(body));
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(weir_ops::CONTENT_TYPE));
    response
}

fn scrape(edge: &EdgeState) -> Scrape {
    let mut scrape = Scrape::default();
    report_state(edge, &mut scrape);
    let mut by_result = |name, help, events: &[(&'static str, Event)]| {
        let counts = events.iter().map(|&(word, event)| (word, edge.counters.get(event)));
        scrape.counter_by(name, help, "result", &counts.collect::<Vec<_>>());
    };
    let connections = [
        ("accepted", Event::Accepted),
        ("limited", Event::ConnectionLimited),
        ("displaced", Event::Displaced),
        ("unserved", Event::PortUnserved),
    ];
    let help = "Connections of guests; displaced and unserved ones were accepted before.";
    by_result("weir_edge_connections_total", help, &connections);
    let requests = [
        ("passed", Event::Passed),
        ("not_found", Event::NotFound),
        ("address_limited", Event::AddressLimited),
        ("total_limited", Event::TotalLimited),
        ("bad_body", Event::BadBody),
        ("unavailable", Event::Unavailable),
    ];
    by_result("weir_edge_requests_total", "HTTPS requests of guests.", &requests);
    let packets = [
        ("to_node", Event::PacketToNode),
        ("to_guest", Event::PacketToGuest),
        ("dropped", Event::PacketDropped),
    ];
    by_result("weir_edge_packets_total", "WebRTC packets.", &packets);
    let tunnels = [("opened", Event::TunnelOpened), ("refused", Event::TunnelRefused)];
    by_result("weir_edge_handshakes_total", "Attempts to open a tunnel.", &tunnels);
    scrape
}

fn report_state(edge: &EdgeState, scrape: &mut Scrape) {
    let sites = edge.config.sites().into_iter();
    let sites: Vec<_> = sites.map(|site| (site.as_str(), edge.node_of(site).is_some())).collect();
    scrape.gauge_by("weir_edge_site_connected", "Whether the site has a tunnel.", "site", &sites);
    let tunnels = [Carrier::Quic, Carrier::Tcp].map(|carrier| {
        let count = lock(&edge.nodes).values().filter(|node| node.carrier == carrier).count();
        (carrier.name(), count as u64)
    });
    scrape.gauge_by("weir_edge_tunnels", "Tunnels that stand.", "carrier", &tunnels);
    scrape.gauge("weir_edge_connections", "Open connections of guests.", edge.slots.count() as u64);
    let (mut udp, mut tcp) = (0_u64, 0_u64);
    let flows = lock(&edge.flows);
    for path in flows.answered(Instant::now()) {
        match path {
            GuestPath::Udp(_) => udp += 1,
            GuestPath::Tcp(_) => tcp += 1,
        }
    }
    scrape.gauge("weir_edge_sessions", "Registered WebRTC sessions.", flows.session_count() as u64);
    let help = "WebRTC flows that a node has answered.";
    scrape.gauge_by("weir_edge_flows", help, "protocol", &[("udp", udp), ("tcp", tcp)]);
    let name = "weir_edge_certificate_expiry_timestamp_seconds";
    scrape.gauge(name, "When the public certificate expires.", edge.certificate.borrow().expires_s);
}
