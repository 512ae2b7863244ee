//! How a node is put together: disk, link, consensus, devices, the API, and the order in which they
//! start and stop. Stopping is starting backwards.

mod site_media;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::Context;
use tokio::sync::{Semaphore, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_admin::membership::address_updates::{self, announce_addresses};
use weir_admin::membership::admission::Admission;
use weir_admin::membership::peers::{follow_members, peers};
use weir_admin::membership::renewal::{self, Certificates};
use weir_admin::membership::{clocks, contact};
use weir_admin::rehearsal::Rehearsals;
use weir_admin::state::{AdminApi, FOLLOWERS_MAX};
use weir_backup::copies::Copies;
use weir_backup::recovery::RecoveryTask;
use weir_backup::recovery::faults::JournalWatch;
use weir_backup::service::daily::{BackupSource, DailyBackup};
use weir_backup::state::BackupApi;
use weir_cameras::state::VideoApi;
use weir_consensus::disk::RocksDisk;
use weir_consensus::net::QuicTransport;
use weir_consensus::site::{self, ActiveNodes, IntentGate, Outbox, Site};
use weir_consensus::store::{self, AppliedView};
use weir_consensus::{ProposalRequest, Settings, replace_silent_voters};
use weir_core::clock_and_random;
use weir_core::config::{Config, SpeechConfig, address};
use weir_core::consensus::{Consensus, Runtime};
use weir_core::endpoint::Registry;
use weir_core::folder::{DataFolder, SavedMembership, cluster_id};
use weir_core::host::access_log::AccessLog;
use weir_core::host::{secret_files, service, storage};
use weir_core::runtime_state::ProposalCounters;
use weir_core::sites::indirect_liveness;
use weir_core::sounds::{staging, voice};
use weir_core::state::Core;
use weir_duty::alarms::deadlines::DeadlineWatch;
use weir_duty::alarms::equipment::EquipmentWatch;
use weir_duty::alarms::inputs;
use weir_duty::alarms::responder::AlarmResponder;
use weir_duty::state::DutyApi;
use weir_exchange::broadcast::OrderSender;
use weir_exchange::failover::parts::PairParts;
use weir_exchange::failover::{self, devices};
use weir_exchange::state::ExchangeApi;
use weir_http::route::on_socket;
use weir_incidents::state::IncidentsApi;
use weir_messages::service::announcer::MessageAnnouncer;
use weir_messages::service::courier::MessageCourier;
use weir_messages::service::outlets::Outlets;
use weir_messages::state::MessagesApi;
use weir_model::cluster::decision::{Author, Candidate, Decision, MemberRole};
use weir_model::format;
use weir_model::id::NodeId;
use weir_plans::effects::planted;
use weir_recordings::state::RecordingsApi;
use weir_transport::{BindError, Identity, Link, LinkConfig, ShaperControl};
use weir_water::state::WaterApi;
use weir_web::start::{self, ShownFeatures};

use self::site_media::{SiteMedia, media};
use crate::inbound::Inbound;
use crate::node::Node;
use crate::{api, config_check, routes};

/// How long founding may take before the node gives up.
const FOUNDING_TIMEOUT: Duration = Duration::from_secs(10);
/// How long calls and what is written down may take to end when the node stops.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// Runs until told to stop.
pub(crate) async fn run(config: Config) -> anyhow::Result<()> {
    storage::raise_open_files();
    let exposed = secret_files::guard(&config, &[]);
    if let Some(said) = config_check::copied(&config) {
        tracing::error!("{said}");
    }
    let asked = stop_on_signal()?;
    let (stop, tasks) = (CancellationToken::new(), TaskTracker::new());
    let node = start(config, &tasks, &stop).await?;
    maintain(&node, &tasks, &stop);
    tasks.spawn(secret_files::keep_guard(node.config.clone(), exposed, stop.clone()));
    let served = serve(&node, &tasks, &stop).await;
    let mut given_back = false;
    if served.is_ok() {
        tracing::info!(node = %node.config.name, "ready / 就绪");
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
        node.sites.stop.cancel();
        node.consensus.step_aside().await;
        node.consensus.shutdown().await;
        node.link.close().await;
        if given_back && !asked.is_cancelled() {
            devices::restart_process();
        }
        return served;
    }
    stop.cancel();
    node.consensus.step_aside().await;
    node.consensus.shutdown().await;
    node.link.close().await;
    tasks.close();
    let ended = async { tokio::join!(tasks.wait(), node.site.ended()) };
    if tokio::time::timeout(DRAIN_TIMEOUT, ended).await.is_err() {
        tracing::warn!("部分任务未按时结束 / some tasks did not end in time");
    }
    served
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

/// What the node does by itself as long as it runs.
fn maintain(node: &Node, tasks: &TaskTracker, stop: &CancellationToken) {
    let (config, consensus, link) = (&node.config, &node.consensus, &node.link);
    let (me, is_satellite) = (node.membership.node(), config.satellite.is_some());
    let own = (config.site.clone(), node.membership.clone());
    tasks.spawn(follow_members(consensus.clone(), link.clone(), own, stop.clone()));
    tasks.spawn(renewal::keep(Certificates::of(node), stop.clone()));
    let here = config.advertised();
    tasks.spawn(announce_addresses(consensus.clone(), me, here, stop.clone()));
    tasks.spawn(contact::seek(node.sites.clone(), is_satellite, stop.clone()));
    tasks.spawn(clocks::send_times(consensus.clone(), node.sites.clone(), stop.clone()));
    tasks.spawn(indirect_liveness::follow(node.sites.clone(), stop.clone()));
    let usual = weir_consensus::timing(node.membership.profile).stabilise_ms;
    let silence = config.stabilise_s.map_or(usual, |seconds| seconds.saturating_mul(1000));
    let silence = Duration::from_millis(silence);
    tasks.spawn(replace_silent_voters(consensus.clone(), silence, stop.clone()));
    if let Some(megabytes) = config.satellite.as_ref().and_then(|path| path.budget_mb_per_day) {
        let most = (config.uplink_use(), u64::from(megabytes) * 1_000_000);
        tasks.spawn(node.budget.clone().keep(most, link.clone(), stop.clone()));
    }
    let source =
        BackupSource { me, consensus: consensus.clone(), rows: node.site.reader().clone() };
    tasks.spawn(node.backup.backup.clone().run(source, stop.clone()));
    let (consensus, until) = (consensus.clone(), stop.clone());
    tasks.spawn(async move { consensus.know_age(is_satellite, until).await });
    let natural = config.speech.as_ref().map(SpeechConfig::voice);
    let sounds = node.sounds.clone();
    tasks.spawn(voice::follow(sounds.clone(), node.consensus.clone(), natural, stop.clone()));
    let exchange = (link.clone(), node.site.clone());
    tasks.spawn(staging::follow(sounds, exchange, node.consensus.view(), stop.clone()));
    tasks.spawn(node.gate.clone().fetch_lost(stop.clone()));
}

fn endpoints(node: &Node) -> Registry {
    let mut registry = Registry::default();
    weir_core::endpoints::endpoints(&node.core, &mut registry);
    weir_cameras::endpoints::endpoints(&node.video, &mut registry);
    weir_water::endpoints::endpoints(&node.water, &mut registry);
    weir_exchange::endpoints::endpoints(&node.exchange, &mut registry);
    weir_admin::endpoints::endpoints(&node.admin, &mut registry);
    weir_backup::endpoints::endpoints(&node.backup, &mut registry);
    weir_web::endpoints::endpoints(&node.core, &mut registry);
    registry
}

fn pair_parts(node: &Node) -> PairParts {
    PairParts {
        config: node.config.clone(),
        identity: node.identity.clone(),
        sites: node.sites.clone(),
        site: node.site.clone(),
        telephony: node.exchange.telephony.clone(),
    }
}

async fn serve(
    node: &Arc<Node>,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<()> {
    let routes = routes::of(node);
    api::serve(node.clone(), api::local(on_socket(&routes), node.clone()), tasks, stop).await?;
    let shown = ShownFeatures {
        exchange: node.exchange.clone(),
        video: node.video.clone(),
        admin: node.admin.clone(),
    };
    start::serve(node.core.clone(), shown, routes, tasks, stop).await
}

fn stop_on_signal() -> anyhow::Result<CancellationToken> {
    use tokio::signal::unix::{SignalKind, signal};
    let stop = CancellationToken::new();
    let (mut term, mut int) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    let token = stop.clone();
    // Owned by the process: it ends with the first signal, or with it.
    TaskTracker::new().spawn(async move {
        tokio::select! {
            _ = term.recv() => {}
            _ = int.recv() => {}
        }
        token.cancel();
    });
    Ok(stop)
}

type SharedView = Arc<OnceLock<watch::Receiver<Arc<AppliedView>>>>;

/// The sockets to other nodes, and what makes them worse where the file says so.
fn bind(
    config: &Config,
    identity: &Arc<Identity>,
    view: &SharedView,
    inbound: Arc<Inbound>,
) -> anyhow::Result<(Link, Option<ShaperControl>)> {
    let shaper = config.shaper().map(|params| ShaperControl::new(params, identity.node().0));
    let mut link_config = LinkConfig::new(identity.clone(), config.listen);
    link_config.satellite = config.satellite();
    link_config.hosts = config.advertised().iter().map(|addr| addr.ip().to_canonical()).collect();
    link_config.shaper.clone_from(&shaper);
    let admission = Arc::new(Admission::new(view.clone()));
    let link = Link::bind(link_config, admission, inbound).map_err(|error| match &error {
        BindError::Socket { addr, source } => {
            anyhow::anyhow!("{}", address::unable("listen", *addr, source))
        }
        other => anyhow::anyhow!("listen：{} / {other}", other.zh()),
    })?;
    Ok((link, shaper))
}

fn settings(config: &Config, membership: &SavedMembership) -> Settings {
    Settings {
        node: membership.node(),
        profile: membership.profile,
        wall: Arc::new(clock_and_random::wall),
        site_nodes: config.access.site_nodes(),
    }
}

async fn start(
    config: Config,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<Arc<Node>> {
    let folder = DataFolder::new(&config.data);
    let membership = folder.load()?;
    let identity = Arc::new(Identity::load(&folder.identity())?);
    let config = config.at_site(identity.site());
    membership.must_be_of(identity.node())?;
    let ca = address_updates::load_ca(&folder)?;
    let opened = store::open::<Runtime>(&folder.store(), membership.node()).await?;
    let (me, disk) = (membership.node(), opened.disk.clone());

    let view = Arc::new(OnceLock::new());
    let inbound = Arc::new(Inbound::new(tasks.clone()));
    let (link, shaper) = bind(&config, &identity, &view, inbound.clone())?;

    let far = Arc::new(satellites(view.clone()));
    let transport = QuicTransport::new(link.clone(), tasks.clone(), far);
    let settings = settings(&config, &membership);
    let part = storage::Part { settings, opened, transport: transport.clone(), name: &config.name };
    let consensus = storage::take_part(part, tasks, stop).await?;
    let _ = view.set(consensus.view());
    link.set_peers(peers(&config.site, &membership, &consensus.view().borrow(), None))?;

    let readied = failover::ready(&config).await?;
    let duty = ActiveNodes::default();
    let holds = readied.as_ref().map(failover::PreparedPair::holds);
    let media = media(&config, (me, &link, disk, &duty, holds), &consensus, tasks, stop).await?;
    let site = media.site.clone();
    let gate = IntentGate::new(me, site.clone(), transport.clone(), consensus.view(), duty.clone());
    let outbox = Outbox::new(gate.clone(), Arc::new(clock_and_random::wall), stop.clone());
    share_journal((me, &site), transport, &consensus, tasks, stop);
    let core = Arc::new(Core {
        access: AccessLog::start(config.access_log(), tasks, stop.clone()),
        config,
        membership,
        identity,
        ca: Arc::new(ca),
        link,
        consensus,
        site,
        gate,
        outbox: Arc::new(outbox),
        sounds: media.sounds.clone(),
        sites: media.sites.clone(),
        duty,
        counters: ProposalCounters::default(),
        passwords: media.passwords.clone(),
        records: media.records.clone(),
        files: media.recordings.files.clone(),
        live: media.live.clone(),
        search: media.search.clone(),
        directory_work: Arc::new(Semaphore::new(1)),
        workbooks: Semaphore::new(1),
        budget: Arc::default(),
        closed: Default::default(),
    });
    let node = Arc::new(features(&core, media, shaper));
    take_up(&node, (&inbound, readied), tasks, stop).await?;
    Ok(node)
}

fn features(shared: &Arc<Core>, media: SiteMedia, shaper: Option<ShaperControl>) -> Node {
    let SiteMedia { telephony, rooms, broadcasts, pictures: video, recordings, water, .. } = media;
    let (core, Core { config, link, site, sites, .. }) = (|| shared.clone(), &**shared);
    let backup = BackupApi {
        core: core(),
        backup: Arc::new(DailyBackup::open(config)),
        copies: Copies::new(config, &recordings, telephony.as_deref()),
        failed_disks: Default::default(),
    };
    let exchange =
        Arc::new(ExchangeApi { core: core(), telephony, rooms, broadcasts, pair: Arc::default() });
    let messages = Arc::new(MessagesApi {
        core: core(),
        messages: media.duty_room.people.messages,
        faxes: media.faxes,
        sms: media.sms,
    });
    let rehearsals =
        Rehearsals::new(config.name.clone(), link.clone(), site.clone(), sites.tasks.clone());
    let admin = AdminApi {
        core: core(),
        exchange: exchange.clone(),
        rehearsals: Arc::new(rehearsals),
        shaper,
        followers: Arc::new(Semaphore::new(FOLLOWERS_MAX)),
    };
    let duty = DutyApi {
        core: core(),
        roll_calls: media.duty_room.counters,
        water: water.clone(),
        messages: messages.clone(),
        exchange: exchange.clone(),
    };
    Node {
        core: core(),
        admin: Arc::new(admin),
        backup: Arc::new(backup),
        duty: Arc::new(duty),
        exchange,
        incidents: Arc::new(IncidentsApi { core: core(), video: video.clone() }),
        messages,
        recordings: Arc::new(RecordingsApi { core: core(), recordings }),
        video: Arc::new(VideoApi { core: core(), video }),
        water: Arc::new(WaterApi { core: core(), water }),
    }
}

/// Its facts go to other sites, and its head to the cluster.
fn share_journal(
    (me, site): (NodeId, &Site<RocksDisk>),
    transport: QuicTransport,
    consensus: &Consensus,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) {
    if !planted::loses_facts() {
        tasks.spawn(site.clone().ship::<Runtime, _>(me, transport, consensus.view(), stop.clone()));
    }
    tasks.spawn(site::announce(me, site.clone(), consensus.clone(), stop.clone()));
}

/// The node is whole: it answers others, and takes its place in the cluster and in its pair.
async fn take_up(
    node: &Arc<Node>,
    (inbound, readied): (&Inbound, Option<failover::PreparedPair>),
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<()> {
    inbound.serve(endpoints(node))?;
    let sender = Arc::new(OrderSender {
        me: node.membership.node(),
        identity: node.identity.clone(),
        outbox: node.outbox.clone(),
        own_site: node.site.view(),
    });
    node.exchange.broadcasts.start(sender.clone());
    node.water.water.start(&node.config.gauges, tasks, stop);
    node.messages.faxes.start();
    node.backup.copies.start(node.ca.clone());
    watch_alarms(node, sender, tasks, stop);
    send_messages(node, tasks, stop);
    recover(node, tasks, stop);
    if node.membership.founder {
        found(node).await?;
    }
    if let Some(readied) = readied {
        let _ = node.exchange.pair.set(readied.run(pair_parts(node), tasks, stop).await?);
    }
    Ok(())
}

fn recover(node: &Node, tasks: &TaskTracker, stop: &CancellationToken) {
    let recovery = RecoveryTask {
        records: node.records.clone(),
        sites: node.sites.clone(),
        messages: node.messages.messages.clone(),
        faxes: node.messages.faxes.clone(),
        hotline: node.exchange.telephony.as_ref().map(|own| own.hotline.clone()),
        site: node.site.clone(),
    };
    tasks.spawn(stop.clone().run_until_cancelled_owned(recovery.run()));
    let journal = JournalWatch {
        records: node.records.clone(),
        sites: node.sites.clone(),
        own_site: node.site.view(),
        failed: node.backup.failed_disks.clone(),
    };
    tasks.spawn(stop.clone().run_until_cancelled_owned(journal.run()));
}

fn send_messages(node: &Arc<Node>, tasks: &TaskTracker, stop: &CancellationToken) {
    let outlets =
        Outlets::start(&node.config, node.messages.sms.clone(), node.messages.faxes.clone());
    weir_messages::service::outlet_check::publish(&node.live, &outlets);
    let courier = MessageCourier::new(node.messages.messages.clone(), outlets);
    tasks.spawn(stop.clone().run_until_cancelled_owned(courier.run()));
    weir_messages::service::reports::start(&node.messages, tasks, stop);
    let announcer =
        MessageAnnouncer::new(node.messages.messages.clone(), node.messages.sms.clone());
    tasks.spawn(stop.clone().run_until_cancelled_owned(announcer.run()));
}

fn watch_alarms(
    node: &Node,
    sender: Arc<OrderSender>,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) {
    let equipment = EquipmentWatch {
        records: node.records.clone(),
        sites: node.sites.clone(),
        sip: node.exchange.telephony.as_ref().map(|own| own.sip.clone()),
        pictures: node.video.video.clone(),
        own_site: node.site.view(),
        blind: Default::default(),
    };
    tasks.spawn(stop.clone().run_until_cancelled_owned(equipment.run()));
    let (records, sites) = (node.records.clone(), node.sites.clone());
    let deadlines = DeadlineWatch {
        records: records.clone(),
        sites: sites.clone(),
        water: node.water.water.clone(),
    };
    tasks.spawn(stop.clone().run_until_cancelled_owned(deadlines.run()));
    let removed_inputs = inputs::clear_removed(records.clone(), sites.clone());
    tasks.spawn(stop.clone().run_until_cancelled_owned(removed_inputs));
    let responder = AlarmResponder {
        records,
        sites,
        sender,
        has_telephones: node.exchange.telephony.is_some(),
    };
    tasks.spawn(stop.clone().run_until_cancelled_owned(responder.run()));
}

/// Who stands behind a satellite.
fn satellites(view: SharedView) -> impl Fn(NodeId) -> bool {
    move |node| {
        let members = view.get().map(|view| view.borrow().state.members.clone());
        members.and_then(|members| members.get(&node).map(|m| m.satellite)).unwrap_or(false)
    }
}

/// The first run of the first node. Asking again changes nothing.
async fn found(node: &Node) -> anyhow::Result<()> {
    if node.consensus.status().stopped.is_some() {
        return Ok(());
    }
    node.consensus.found().await?;
    if node.consensus.view().borrow().state.cluster.is_some() {
        return Ok(());
    }
    let cluster = cluster_id(&node.membership)
        .context("cluster.json 中没有集群 / cluster.json names no cluster")?;
    let first = Candidate {
        name: node.config.name.clone(),
        site: node.config.site.clone(),
        role: MemberRole::Voter,
        addresses: node.config.advertised(),
        public_key: node.identity.public_key().to_spki_der(),
        satellite: false,
    };
    let wish = ProposalRequest {
        key: clock_and_random::request_key()?,
        author: Author { node: node.membership.node(), person: None },
        decision: Decision::Found { cluster, profile: node.membership.profile, first },
    };
    let answer = node.consensus.propose(wish, FOUNDING_TIMEOUT).await?;
    match answer.result {
        Ok(_) => begin_at_newest_level(node).await,
        Err(weir_model::cluster::refusal::Refusal::AlreadyFounded { .. }) => Ok(()),
        Err(refusal) => Err(refusal.into()),
    }
}

/// Nobody of an older program is in it. Whoever founded it and died before this raises the level
/// by `weir upgrade finish`.
async fn begin_at_newest_level(node: &Node) -> anyhow::Result<()> {
    let wish = ProposalRequest {
        key: clock_and_random::request_key()?,
        author: Author { node: node.membership.node(), person: None },
        decision: Decision::RaiseLevel { level: format::NEWEST_LEVEL },
    };
    node.consensus.propose(wish, FOUNDING_TIMEOUT).await?.result?;
    Ok(())
}
