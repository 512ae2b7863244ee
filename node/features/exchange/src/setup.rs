//! The steps in which the exchange starts: telephones come up before the site's journal, and the
//! pair after everything else.

use std::sync::Arc;

use tokio_util::task::TaskTracker;
use weir_consensus::disk::RocksDisk;
use weir_consensus::live::LiveValues;
use weir_consensus::site::Site;
use weir_core::sites::Sites;
use weir_core::sounds::Sounds;
use weir_core::state::Core;
use weir_core::tasks::Tasks;

use crate::broadcast::Broadcasts;
use crate::conferences::{self, NodeConferences, VideoRequests};
use crate::failover::PreparedPair;
use crate::failover::parts::PairParts;
use crate::state::ExchangeApi;
use crate::telephony::parts::TelephonyParts;
use crate::telephony::{CallRecords, Telephony, calls, lamps, services, startup};

/// The services of the exchange that exist before the core does.
pub struct ExchangeServices {
    /// Set where the node's file has `[sip]`.
    pub telephony: Option<Arc<Telephony>>,
    pub rooms: NodeConferences,
    pub broadcasts: Broadcasts,
    /// What calls leave for the journal waits here until that is open.
    backlog: Option<CallRecords>,
}

fn no_rooms(sites: &Sites, sounds: &Arc<Sounds>, tasks: &TaskTracker) -> NodeConferences {
    NodeConferences {
        site: sites.own.clone(),
        conferences: None,
        sounds: sounds.clone(),
        agreed: sites.agreed.clone(),
        tasks: tasks.clone(),
        live: Arc::default(),
        opened: Arc::default(),
        video: VideoRequests::default(),
    }
}

impl ExchangeServices {
    pub async fn start(parts: TelephonyParts<'_>) -> anyhow::Result<Self> {
        let TelephonyParts { sites, sounds, broadcasts, tasks, .. } = parts;
        let (telephony, backlog) = startup::start(parts).await?.unzip();
        let rooms = NodeConferences {
            conferences: telephony.as_ref().map(|one| one.conferences.clone()),
            ..no_rooms(sites, sounds, tasks)
        };
        Ok(Self {
            telephony: telephony.map(Arc::new),
            rooms,
            broadcasts: broadcasts.clone(),
            backlog,
        })
    }

    /// Starts to write calls and conferences into the journal.
    pub fn record_calls(&mut self, site: &Site<RocksDisk>, tasks: &Tasks) {
        let Some(backlog) = self.backlog.take() else { return };
        let CallRecords { calls, conferences, refused: (refusals, refused), notes } = backlog;
        tasks.tracker.spawn(services::record(notes, site.clone()));
        tasks.tracker.spawn(refusals.record(refused, site.clone()));
        tasks.tracker.spawn(calls::record(calls, site.clone()));
        let (own, opened) = (self.rooms.site.clone(), self.rooms.opened.clone());
        tasks.tracker.spawn(conferences::record(conferences, site.clone(), own, opened));
    }

    /// Keeps lamps, calls and conferences up to date with what becomes of other sites.
    pub fn follow_other_sites(&self, live: &LiveValues, sites: &Sites, tasks: &Tasks) {
        let Some(telephony) = &self.telephony else { return };
        lamps::start(telephony, live, sites);
        tasks.spawn(|stop| {
            sites.clone().watch(
                telephony.audio_links.clone(),
                telephony.between.clone(),
                telephony.conferences.clone(),
                stop,
            )
        });
    }
}

impl ExchangeApi {
    pub fn new(core: &Arc<Core>, services: ExchangeServices) -> Self {
        let ExchangeServices { telephony, rooms, broadcasts, .. } = services;
        Self { core: core.clone(), telephony, rooms, broadcasts, pair: Arc::default() }
    }

    /// For tests: the exchange of a node whose file has no `[sip]`.
    pub fn without_telephones(core: &Arc<Core>) -> Arc<Self> {
        let rooms = no_rooms(&core.sites, &core.sounds, &core.sites.tasks);
        let broadcasts = Broadcasts::default();
        let services = ExchangeServices { telephony: None, rooms, broadcasts, backlog: None };
        Arc::new(Self::new(core, services))
    }

    /// Takes this node's place in its pair.
    pub async fn join_pair(&self, prepared: PreparedPair, tasks: &Tasks) -> anyhow::Result<()> {
        let parts = PairParts {
            config: self.config.clone(),
            identity: self.identity.clone(),
            sites: self.sites.clone(),
            site: self.site.clone(),
            telephony: self.telephony.clone(),
        };
        let _ = self.pair.set(prepared.run(parts, &tasks.tracker, &tasks.stop).await?);
        Ok(())
    }
}
