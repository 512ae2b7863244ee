//! The second stage of the start. Telephones, cameras and outlets come first, because the site's
//! task drives them; then that task with its journal; then all that reads the journal.

use std::sync::Arc;
use std::time::Instant;

use tokio::sync::Semaphore;
use weir_cameras::service::NodeVideo;
use weir_consensus::disk::RocksDisk;
use weir_consensus::live::LiveValues;
use weir_consensus::site::{self, ActiveNodes, IntentGate, IsActiveNode, Outbox, Site};
use weir_core::clock_and_random;
use weir_core::config::SpeechConfig;
use weir_core::consensus::Runtime;
use weir_core::files::site_files::SiteFiles;
use weir_core::host::access_log::AccessLog;
use weir_core::password::Passwords;
use weir_core::records::Records;
use weir_core::runtime_state::ProposalCounters;
use weir_core::search::JournalSearch;
use weir_core::sites::Sites;
use weir_core::sites::drain::Drain;
use weir_core::sites::indirect_liveness::IndirectLiveness;
use weir_core::sites::serving::LastServing;
use weir_core::sounds::Sounds;
use weir_core::sounds::versions::Versions;
use weir_core::state::Core;
use weir_core::tasks::Tasks;
use weir_duty::service::Duty;
use weir_exchange::broadcast::Broadcasts;
use weir_exchange::setup::ExchangeServices;
use weir_exchange::telephony::parts::TelephonyParts;
use weir_messages::state::MessageServices;
use weir_plans::effects::setup::EffectParts;
use weir_plans::effects::{SiteEffects, planted};
use weir_recordings::service::{Recordings, rules};
use weir_water::service::Water;
use weir_water::service::telephone::ReadingsByTelephone;

use super::cluster::ClusterMember;
use crate::features::{Node, Services};

/// The parts of the core that need no journal.
struct Base {
    member: ClusterMember,
    sounds: Arc<Sounds>,
    sites: Sites,
    live: LiveValues,
    records: Records,
    passwords: Passwords,
}

/// `holds` tells a node of a pair whether the site's devices are its own.
pub(super) async fn start(
    member: ClusterMember,
    holds: Option<IsActiveNode>,
    tasks: &Tasks,
) -> anyhow::Result<Node> {
    let Tasks { tracker, stop } = tasks;
    let base = Base::start(member, holds, tasks).await?;
    let Base { member, sounds, sites, live, records, passwords } = &base;
    let config = &member.config;

    let video = NodeVideo::start(config, sites, tracker, stop).await?;
    let (recordings, begun) = Recordings::new(config.data.clone(), records.clone(), sites.clone());
    let water = Water::open(member.disk.clone(), sites, records).await?;
    let messages = MessageServices::start(config, records, &recordings.files);
    let mut exchange = base.start_exchange(&recordings, &water, &messages, tasks).await?;
    let effects = EffectParts {
        config,
        agreed: &sites.agreed,
        sounds,
        exchange: &exchange,
        messages: &messages,
        video: &video,
        tasks,
    };
    let effects = effects.start().await?;
    let duty = Duty::new(&effects.people, &exchange, passwords);
    let site = base.start_site(effects, &exchange, tasks).await?;

    records.start(&site, sites, tracker, stop).await;
    recordings.start(begun, tracker, stop);
    duty.start(tracker, stop);
    exchange.record_calls(&site, tasks);
    exchange.follow_other_sites(live, sites, tasks);

    let (shaper, roll_calls) = (member.shaper.clone(), duty.counters);
    let core = Arc::new(base.into_core(site, recordings.files.clone(), tasks)?);
    let services = Services { recordings, video, exchange, water, messages, roll_calls, shaper };
    Ok(Node::new(&core, services))
}

impl Base {
    async fn start(
        member: ClusterMember,
        holds: Option<IsActiveNode>,
        tasks: &Tasks,
    ) -> anyhow::Result<Self> {
        let Tasks { tracker, stop } = tasks;
        let (config, consensus, me) =
            (&member.config, member.consensus.clone(), member.membership.node());
        let directory = consensus.view().borrow().state.directory.clone();
        let versions = Arc::new(Versions::open(&config.data, directory));
        tasks.spawn(|stop| versions.clone().follow(consensus.view(), stop));
        let natural = config.speech.as_ref().map(SpeechConfig::voice);
        let sounds = Sounds::open(me, &config.sounds(), natural, versions, tracker, stop).await?;
        let sites = Sites {
            me,
            own: config.site.clone(),
            link: member.link.clone(),
            agreed: consensus.view(),
            duty: ActiveNodes::default(),
            holds,
            tasks: tracker.clone(),
            last_serving: LastServing::default(),
            drain: Drain::default(),
            indirect_liveness: IndirectLiveness::default(),
            leader: Arc::new(move || consensus.status().leader),
            began: Instant::now(),
            stop: stop.child_token(),
        };
        tasks.spawn_until_stopped(sites.clone().sample_serving());
        let live = weir_core::live::start(&sites);
        let records = Records::new(sites.own.clone(), Node::RECORDS)?;
        Ok(Self { member, sounds, sites, live, records, passwords: Passwords::new()? })
    }

    async fn start_exchange(
        &self,
        recordings: &Arc<Recordings>,
        water: &Arc<Water>,
        messages: &MessageServices,
        tasks: &Tasks,
    ) -> anyhow::Result<ExchangeServices> {
        let Self { member, sounds, sites, live, records, passwords } = self;
        let Tasks { tracker, stop } = tasks;
        let readings = ReadingsByTelephone { water: water.clone(), sounds: sounds.clone() };
        let parts = TelephonyParts {
            config: &member.config,
            agreed: member.consensus.view(),
            sites,
            live,
            sounds,
            passwords,
            notifier: messages.sms.clone().map(|gateway| Arc::new(gateway) as _),
            records,
            faxes: Arc::new(messages.faxes.clone()),
            files: &recordings.files,
            broadcasts: &Broadcasts::default(),
            readings: Arc::new(readings),
            recorder: &rules::recorder(recordings, sounds, tracker, stop),
            tasks: tracker,
            stop,
        };
        ExchangeServices::start(parts).await
    }

    async fn start_site(
        &self,
        effects: SiteEffects,
        exchange: &ExchangeServices,
        tasks: &Tasks,
    ) -> anyhow::Result<Site<RocksDisk>> {
        let records = self.records.clone();
        let settings = site::SiteSettings {
            node: self.sites.me,
            site: self.sites.own.clone(),
            wall: Arc::new(clock_and_random::wall),
            salt: Arc::new(|| clock_and_random::mint().ok()),
            calls: exchange.telephony.as_ref().map(|one| one.resumed.clone()).unwrap_or_default(),
            on_duty: Arc::new(move |directory| {
                records.on_duty(directory, clock_and_random::wall())
            }),
            holds: self.sites.holds.clone(),
        };
        let (disk, view) = (self.member.disk.clone(), self.member.consensus.view());
        let (effects, stop) = (Arc::new(effects), tasks.stop.clone());
        Ok(Site::start::<Runtime, _>(settings, disk, view, effects, stop).await?)
    }

    fn into_core(
        self,
        site: Site<RocksDisk>,
        files: Arc<SiteFiles>,
        tasks: &Tasks,
    ) -> anyhow::Result<Core> {
        let Tasks { tracker, stop } = tasks;
        let Self { member, sounds, sites, live, records, passwords } = self;
        let search =
            JournalSearch::start(&member.config, &records, &sites, &sounds, tracker, stop)?;
        let (transport, view) = (member.transport.clone(), member.consensus.view());
        let duty = sites.duty.clone();
        let gate = IntentGate::new(sites.me, site.clone(), transport, view, duty.clone());
        let outbox = Outbox::new(gate.clone(), Arc::new(clock_and_random::wall), stop.clone());
        share_journal(&member, &site, tasks);
        let ClusterMember { config, membership, identity, ca, link, consensus, .. } = member;
        Ok(Core {
            access: AccessLog::start(config.access_log(), tracker, stop.clone()),
            config,
            membership,
            identity,
            ca: Arc::new(ca),
            link,
            consensus,
            site,
            gate,
            outbox: Arc::new(outbox),
            sounds,
            sites,
            duty,
            counters: ProposalCounters::default(),
            passwords,
            records,
            files,
            live,
            search,
            directory_work: Arc::new(Semaphore::new(1)),
            workbooks: Semaphore::new(1),
            budget: Arc::default(),
            closed: Default::default(),
        })
    }
}

/// Sends the journal's facts to other sites, and its head to the cluster.
fn share_journal(member: &ClusterMember, site: &Site<RocksDisk>, tasks: &Tasks) {
    let (me, consensus) = (member.membership.node(), &member.consensus);
    if !planted::loses_facts() {
        let transport = member.transport.clone();
        tasks.spawn(|stop| site.clone().ship::<Runtime, _>(me, transport, consensus.view(), stop));
    }
    tasks.spawn(|stop| site::announce(me, site.clone(), consensus.clone(), stop));
}
