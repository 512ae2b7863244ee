//! The node's HTTPS side: browsers, people who sign in, and what they see and
//! may do. Every request is on behalf of whoever is signed in; nobody speaks for
//! another. It refuses early what this node's own directory denies, and leaves
//! the last word on every launch to the home site.

pub(crate) mod acts;
pub(crate) mod assets;
pub(crate) mod attempt_times;
pub(crate) mod camera_viewers;
pub(crate) mod certificate;
pub(crate) mod change_stream;
pub(crate) mod connection_slots;
pub(crate) mod events;
pub(crate) mod guard;
pub(crate) mod https_listener;
pub(crate) mod https_redirect;
pub(crate) mod login_throttle;
pub(crate) mod mirrored;
pub(crate) mod mirrors;
pub(crate) mod openapi;
pub(crate) mod other_consoles;
pub(crate) mod phone;
pub(crate) mod phone_conference;
pub(crate) mod reachability;
pub(crate) mod reading;
pub(crate) mod remote_pages;
pub(crate) mod rights;
pub(crate) mod router;
pub(crate) mod routes;
pub(crate) mod screen_sources;
pub(crate) mod server;
pub(crate) mod session;
pub(crate) mod session_takeover;
pub(crate) mod session_token;
pub(crate) mod sign_in;
pub(crate) mod state;
pub(crate) mod talk_line;
pub(crate) mod timeout_stream;
pub(crate) mod unreached;
pub(crate) mod view;

use std::sync::Arc;
use std::time::Instant;

use tokio::sync::{Semaphore, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_model::cluster::refusal::BilingualText;

use self::certificate::cluster;
use self::events::{heartbeat, hub, producer};
use self::https_listener::HttpsListener;
use self::reachability::ReachabilityMonitor;
use self::screen_sources::ScreenSources;
use self::state::Web;
use crate::api::state_admin::AdminApi;
use crate::api::state_exchange::ExchangeApi;
use crate::api::state_video::VideoApi;
use crate::clock_and_random;
use crate::http::route::ServedRoute;
use crate::state::Core;

/// Browsers that may listen to events at once.
const EVENT_STREAMS_MAX: usize = 64;

/// The features whose live state the console shows.
pub(crate) struct ShownFeatures {
    pub(crate) exchange: Arc<ExchangeApi>,
    pub(crate) video: Arc<VideoApi>,
    pub(crate) admin: Arc<AdminApi>,
}

/// Starts to serve browsers, if the node's file says where; returns once the
/// socket listens, or cannot yet. `routes` is what they are served.
pub(crate) async fn serve(
    api: Arc<Core>,
    shown: ShownFeatures,
    routes: Vec<ServedRoute>,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<()> {
    let Some(address) = api.config.https else { return Ok(()) };
    let door = HttpsListener::open(&api.config, address).await;
    let boot = clock_and_random::mint()?.iter().take(6).map(|byte| format!("{byte:02x}")).collect();
    let wired = ScreenSources::to(&shown.exchange);
    let web = Arc::new(Web {
        core: api.clone(),
        exchange: shown.exchange,
        video: shown.video,
        admin: shown.admin,
        sessions: session::Sessions::default(),
        other_consoles: Default::default(),
        tries: login_throttle::LoginThrottle::default(),
        events: hub::EventHub::new(boot),
        streams: Arc::new(Semaphore::new(EVENT_STREAMS_MAX)),
        seen: watch::Sender::default(),
        mirrored: heartbeat::TaskHeartbeat::new(Instant::now()),
        looked: heartbeat::TaskHeartbeat::new(Instant::now()),
        listening: ReachabilityMonitor::new(Instant::now()),
        wired,
        tasks: tasks.clone(),
        stop: stop.clone(),
    });
    tasks.spawn(mirrors::keep(web.clone()));
    tasks.spawn(remote_pages::watch(web.clone()));
    tasks.spawn(producer::produce(web.clone()));
    tasks.spawn(session_takeover::follow_sign_outs(web.clone()));
    let (app, tasks, stop) = (router::over_https(&web, routes)?, tasks.clone(), stop.clone());
    tasks.clone().spawn(async move {
        let place = (&api.config, address);
        let closed = door.as_ref().err().and_then(|error| error.downcast_ref::<BilingualText>());
        api.closed.note("https", closed.cloned());
        let Some(HttpsListener { listener, tls }) = HttpsListener::opened(door, place, &stop).await
        else {
            return;
        };
        api.closed.note("https", None);
        tracing::info!(%address, "HTTPS");
        let (renewed, tls) = watch::channel(tls);
        let proxies = api.config.proxies.as_slice().into();
        let slots = Arc::default();
        let server = server::Server { tls, app, tasks, stop, slots, proxies };
        tokio::select! {
                    () = server.run(listener) => {}
                    () = https_listener::renew(&api.config, &renewed) => {}
        () = cluster::renew(&api.config) => {}
                }
    });
    Ok(())
}
