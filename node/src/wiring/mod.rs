//! How a node is put together: disk, link, consensus, devices, the API, and the order in which they
//! start and stop. Stopping is starting backwards.

mod services;
mod slow_start;
pub(crate) mod stop_signal;

use std::sync::Arc;
use std::time::Duration;

use tokio_util::sync::CancellationToken;
use weir_core::config::{Config, SpeechConfig};
use weir_core::endpoint::Registry;
use weir_core::host::{secret_files, service, storage};
use weir_core::membership::founding;
use weir_core::sites::indirect_liveness;
use weir_core::sounds::{staging, voice};
use weir_core::start::cluster::ClusterMember;
use weir_core::start::inbound::Inbound;
use weir_core::state::Core;
use weir_core::tasks::Tasks;
use weir_exchange::failover::{self, devices};
use weir_http::route::on_socket;
use weir_web::start::{self, ShownFeatures};

use self::stop_signal::StopSignal;
use crate::features::Node;
use crate::{api, config_check, routes};

/// How long calls and what is written down may take to end when the node stops.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// Runs until told to stop.
pub(crate) async fn run(config: Config, stop: StopSignal) -> anyhow::Result<()> {
    let StopSignal { asked, ready } = stop;
    storage::raise_open_files();
    let exposed = secret_files::guard(&config, &[]);
    if let Some(said) = config_check::copied(&config) {
        tracing::error!("{said}");
    }
    let tasks = Tasks::default();
    let node = slow_start::reminding(Box::pin(start(config, &tasks)), slow_start::warn).await?;
    let core = &node.core;
    node.maintain(&tasks);
    maintain(core, &tasks);
    tasks.spawn(|stop| secret_files::keep_guard(core.config.clone(), exposed, stop));
    let served = serve(&node, &tasks).await;
    let mut given_back = false;
    if served.is_ok() {
        ready.cancel();
        tracing::info!(node = %core.config.name, "ready / 就绪");
        service::notify_ready();
        given_back = gives_back(&node, &asked).await;
        // Whoever goes says goodbye, which a cut link would keep from everybody.
        let _none = node.admin.rehearsals.stop();
    }
    tracing::info!("draining / 正在停止");
    let pair = node.exchange.pair.get().filter(|_| node.exchange.partner().is_some());
    let left = match pair {
        Some(pair) if !given_back => pair.leave().await,
        Some(_) | None => given_back,
    };
    if left {
        // The other node has the calls: nothing more is said to any device.
        core.sites.stop.cancel();
        core.consensus.step_aside().await;
        core.consensus.shutdown().await;
        core.link.close().await;
        if given_back && !asked.is_cancelled() {
            devices::restart_process();
        }
        return served;
    }
    tasks.stop.cancel();
    core.consensus.step_aside().await;
    core.consensus.shutdown().await;
    core.link.close().await;
    tasks.tracker.close();
    let ended = async { tokio::join!(tasks.tracker.wait(), core.site.ended()) };
    if tokio::time::timeout(DRAIN_TIMEOUT, ended).await.is_err() {
        tracing::warn!("部分任务未按时结束 / some tasks did not end in time");
    }
    served
}

async fn start(config: Config, tasks: &Tasks) -> anyhow::Result<Arc<Node>> {
    let inbound = Arc::new(Inbound::new(tasks.tracker.clone()));
    let member = ClusterMember::start(config, inbound.clone(), tasks).await?;
    let pair = failover::ready(&member.config).await?;
    let holds = pair.as_ref().map(failover::PreparedPair::holds);
    let node = Arc::new(services::start(member, holds, tasks).await?);

    // The node is whole: it answers others, and takes its place in the cluster and in its pair.
    let mut registry = Registry::default();
    weir_core::endpoints::endpoints(&node.core, &mut registry);
    node.endpoints(&mut registry);
    inbound.serve(registry)?;
    node.user_tasks(&node.duty.user_tasks.sources);
    node.start(tasks);
    if node.core.membership.founder {
        founding::found(&node.core).await?;
    }
    if let Some(pair) = pair {
        node.exchange.join_pair(pair, tasks).await?;
    }
    Ok(node)
}

/// Starts the background tasks that belong to no feature.
fn maintain(core: &Core, tasks: &Tasks) {
    let Core { config, consensus, link, sounds, .. } = core;
    tasks.spawn(|stop| indirect_liveness::follow(core.sites.clone(), stop));
    if let Some(megabytes) = config.satellite.as_ref().and_then(|path| path.budget_mb_per_day) {
        tasks.spawn(|stop| {
            core.budget.clone().keep(
                config.uplink_use(),
                u64::from(megabytes) * 1_000_000,
                link.clone(),
                stop,
            )
        });
    }
    let (own, is_satellite) = (consensus.clone(), config.satellite.is_some());
    tasks.spawn(|stop| async move { own.know_age(is_satellite, stop).await });
    let natural = config.speech.as_ref().map(SpeechConfig::voice);
    tasks.spawn(|stop| voice::follow(sounds.clone(), consensus.clone(), natural, stop));
    tasks.spawn(|stop| {
        staging::follow(sounds.clone(), link.clone(), core.site.clone(), consensus.view(), stop)
    });
    tasks.spawn(|stop| core.gate.clone().fetch_lost(stop));
}

async fn serve(node: &Arc<Node>, tasks: &Tasks) -> anyhow::Result<()> {
    let Tasks { tracker, stop } = tasks;
    let routes = routes::of(node);
    let monitoring = node.monitoring();
    let local = api::local(on_socket(&routes), monitoring.clone());
    api::serve(monitoring, local, tracker, stop).await?;
    node.guests.dial(routes.iter().filter_map(|route| route.guest.clone()), tasks);
    let shown = ShownFeatures {
        exchange: node.exchange.clone(),
        video: node.cameras.clone(),
        admin: node.admin.clone(),
        water: node.water.water.clone(),
        mirrors: node.web.clone(),
        user_tasks: node.duty.user_tasks.clone(),
    };
    start::serve(node.core.clone(), shown, routes, tracker, stop).await
}

/// Waits until the node is to stop, or has served another site's devices for long enough;
/// whether it was that.
async fn gives_back(node: &Node, asked: &CancellationToken) -> bool {
    let given_back = async {
        match node.exchange.pair.get() {
            Some(pair) => pair.given_back().await,
            None => std::future::pending().await,
        }
    };
    tokio::select! {
        biased;
        () = asked.cancelled() => false,
        () = given_back => true,
    }
}
