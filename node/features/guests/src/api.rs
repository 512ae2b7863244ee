//! The state of the edges for people inside, and the little that the self-test tells a guest.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_http::guest::Guest;
use weir_http::input::known_site;
use weir_http::problem::Problem;
use weir_http::rights::Access;
use weir_http::route::{GET, Route, both, guest};
use weir_model::id::SiteId;
use weir_model::{Text, text};

use crate::entrance::{EdgeEntrance, origin};
use crate::state::{EdgeLink, Guests, lock};

pub(crate) const STATUS: &str = "/api/v1/edge";

type Shared = State<Arc<Guests>>;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct EdgeStatus {
    pub(crate) site: SiteId,
    /// A pair's other node dials no edge.
    pub(crate) is_serving: bool,
    /// This node's, for the edge's file. There is none until an edge is set up.
    pub(crate) fingerprint: Option<String>,
    /// `[edge] allow` of the node's file.
    pub(crate) allowed: Vec<String>,
    pub(crate) edges: Vec<EdgeConnection>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum EdgeState {
    Connected,
    Connecting,
    Standby,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct EdgeConnection {
    /// As the node's file has it.
    pub(crate) address: String,
    pub(crate) state: EdgeState,
    /// How long it has been in this state.
    pub(crate) for_ms: u64,
    /// `quic` or `tcp`.
    pub(crate) carrier: Option<String>,
    /// The edge's public origin, such as `https://flood.example`.
    pub(crate) url: Option<String>,
    /// When the edge's public certificate ends.
    pub(crate) certificate_expires_ms: Option<u64>,
    /// Why it is not connected, and what to do.
    pub(crate) fault: Option<Text>,
    /// Guests' requests and connections to plain ports that are open.
    pub(crate) streams: u64,
    /// Guests' ways for WebRTC that are open.
    pub(crate) flows: u64,
}

#[derive(Debug, Serialize)]
struct SelfTestState {
    is_through_edge: bool,
    has_webrtc: bool,
    now_ms: u64,
}

pub(crate) fn routes() -> Vec<Route<Guests>> {
    vec![
        both(GET, STATUS, Access::SignedIn, show)
            .summary("本节点的边缘网关", "the edges that this node dials, and how each stands"),
        both(GET, "/api/v1/edge/entrances/{site}", Access::SignedIn, entrance)
            .summary(
                "站点的公网入口",
                "the public URL for a site's guests: of its own edge, or of the nearest centre's",
            )
            .parameter("site", "the site's id")
            .status(404, "no such edge is connected"),
        guest(GET, "/g/{site}/check/state", self_test),
    ]
}

fn connection(edge: &EdgeLink, is_serving: bool) -> EdgeConnection {
    let tunnel = edge.tunnel();
    EdgeConnection {
        address: edge.config.address.clone(),
        state: match (&tunnel, is_serving) {
            (Some(_), _) => EdgeState::Connected,
            (None, true) => EdgeState::Connecting,
            (None, false) => EdgeState::Standby,
        },
        for_ms: u64::try_from(lock(&edge.changed).elapsed().as_millis()).unwrap_or(u64::MAX),
        carrier: tunnel.as_ref().map(|tunnel| tunnel.carrier().name().to_owned()),
        url: tunnel.as_ref().and_then(|tunnel| origin(&tunnel.welcome().url)),
        certificate_expires_ms: tunnel
            .as_ref()
            .and_then(|tunnel| tunnel.certificate_expires_s()?.checked_mul(1_000)),
        fault: edge.fault().map(Text::of),
        streams: edge.streams.iter().map(|one| one.places.taken()).sum(),
        flows: edge.flows.load(Ordering::Relaxed),
    }
}

pub(crate) fn status(guests: &Guests) -> EdgeStatus {
    let is_serving = guests.sites.has_devices();
    EdgeStatus {
        site: guests.sites.own.clone(),
        is_serving,
        fingerprint: guests.fingerprint.get().map(ToString::to_string),
        allowed: guests.config.edge.allow.iter().map(|one| one.name().to_owned()).collect(),
        edges: guests.edges.iter().map(|edge| connection(edge, is_serving)).collect(),
    }
}

async fn show(State(guests): Shared) -> Json<EdgeStatus> {
    Json(status(&guests))
}

async fn entrance(
    State(guests): Shared,
    Path(site): Path<String>,
) -> Result<Json<EdgeEntrance>, Problem> {
    let site = known_site(&guests.directory(), &site)?;
    guests.entrance(&site).await.map(Json).ok_or_else(|| {
        let detail = text!(
            "{site} 及其上级中心都没有已连接的边缘网关；请在那里执行 weir guests status",
            "neither {site} nor a centre above it has a connected edge; run weir guests status \
             there"
        );
        Problem::new(StatusCode::NOT_FOUND, "no-edge", text!("没有公网入口", "no edge"), detail)
    })
}

async fn self_test(State(guests): Shared, guest: Guest) -> Json<SelfTestState> {
    let is_passed = guest.edge.as_ref().is_none_or(|edge| edge.is_open());
    Json(SelfTestState {
        is_through_edge: guest.edge.is_some(),
        has_webrtc: is_passed && guests.config.webrtc.is_some(),
        now_ms: wall().0,
    })
}
