//! The node's HTTPS side: browsers, people who sign in, and what they see and
//! may do. Every request is on behalf of whoever is signed in; nobody speaks for
//! another. It refuses early what this node's own directory denies, and leaves
//! the last word on every launch to the home site.

use std::sync::Arc;
use std::time::Instant;

use tokio::sync::{Semaphore, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_admin::membership::console_certificate;
use weir_admin::state::AdminApi;
use weir_cameras::state::VideoApi;
use weir_core::state::Core;
use weir_core::{clock_and_random, login_throttle};
use weir_duty::user_task_state::UserTasks;
use weir_exchange::state::ExchangeApi;
use weir_http::route::ServedRoute;
use weir_model::cluster::refusal::BilingualText;
use weir_water::service::Water;

use crate::events::{heartbeat, hub, producer};
use crate::https_listener::{self, HttpsListener};
use crate::reachability::ReachabilityMonitor;
use crate::screen_sources::ScreenSources;
use crate::state::Web;
use crate::{mirrors, remote_pages, router, server, session, session_takeover, user_tasks};

/// Browsers that may listen to events at once.
pub(crate) const EVENT_STREAMS_MAX: usize = 64;

/// The features whose live state the console shows.
pub struct ShownFeatures {
    pub exchange: Arc<ExchangeApi>,
    pub video: Arc<VideoApi>,
    pub admin: Arc<AdminApi>,
    pub water: Arc<Water>,
    pub mirrors: Arc<mirrors::SiteMirrors>,
    pub user_tasks: Arc<UserTasks>,
}

/// Starts to serve browsers, if the node's file says where; returns once the
/// socket listens, or cannot yet. `routes` is what they are served.
pub async fn serve(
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
        water: shown.water,
        sessions: session::Sessions::default(),
        other_consoles: Default::default(),
        tries: login_throttle::LoginThrottle::default(),
        events: hub::EventHub::new(boot),
        is_awake: watch::Sender::default(),
        streams: Arc::new(Semaphore::new(EVENT_STREAMS_MAX)),
        mirrors: shown.mirrors,
        user_tasks: shown.user_tasks,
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
    tasks.spawn(stop.clone().run_until_cancelled_owned(user_tasks::watch(web.clone())));
    tasks.spawn(session_takeover::follow_sign_outs(web.clone()));
    let (app, tasks, stop) = (router::over_https(&web, routes), tasks.clone(), stop.clone());
    tasks.clone().spawn(async move {
        let closed = door.as_ref().err().and_then(|error| error.downcast_ref::<BilingualText>());
        api.closed.note("https", closed.cloned());
        let Some(HttpsListener { listener, tls }) =
            HttpsListener::opened(door, &api.config, address, &stop).await
        else {
            return;
        };
        api.closed.note("https", None);
        tracing::info!(%address, "HTTPS");
        let (renewed, tls) = watch::channel(tls);
        let proxies = api.config.proxies.as_slice().into();
        let slots = server::slots();
        let server = server::Server { tls, app, tasks, stop, slots, proxies };
        tokio::select! {
                    () = server.run(listener) => {}
                    () = https_listener::renew(&api.config, &renewed) => {}
        () = console_certificate::renew(&api.config) => {}
                }
    });
    Ok(())
}
