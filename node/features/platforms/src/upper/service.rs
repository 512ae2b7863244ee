//! Keeps a link to each of the site's upper platforms, while this node serves the site.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::watch;
use tokio::task::{AbortHandle, JoinSet};
use tokio_util::sync::CancellationToken;
use weir_core::files::site_files::lock;
use weir_gb28181::id::GbId;
use weir_model::directory::{Directory, GbUpper};
use weir_model::id::{CameraId, UpperId};
use weir_model::text;
use weir_steering::SteeringApi;

use super::alarms::UpperAlarms;
use super::link::{self, LinkParts, UpperAccount};
use super::liveness::{OfferedStates, offered_cameras};
use super::offer::{OfferedChannels, offered_channels};
use super::status::{SharedProgress, UpperReport, UpperState};
use crate::devices::Platforms;

const LOOK_INTERVAL: Duration = Duration::from_secs(1);

pub struct Uppers {
    pub(super) platforms: Arc<Platforms>,
    steering: Arc<SteeringApi>,
    progress: Mutex<BTreeMap<UpperId, SharedProgress>>,
}

weir_core::extends!(Uppers, platforms: Platforms);

struct WantedUpper {
    account: UpperAccount,
    channels: Arc<OfferedChannels>,
}

struct RunningLink {
    account: UpperAccount,
    /// `None` while it ends.
    offers: Option<watch::Sender<Arc<OfferedChannels>>>,
    task: AbortHandle,
}

impl Uppers {
    pub fn new(platforms: &Arc<Platforms>, steering: &Arc<SteeringApi>) -> Self {
        let (platforms, steering) = (platforms.clone(), steering.clone());
        Self { platforms, steering, progress: Mutex::default() }
    }

    fn own(&self, directory: &Directory) -> Vec<(UpperId, GbUpper)> {
        let is_own = |upper: &GbUpper| upper.site.as_ref() == Some(&self.sites.own);
        directory.gb_uppers().filter(|(_, upper)| is_own(upper)).collect()
    }

    fn report(&self, id: &UpperId) -> UpperReport {
        lock(&self.progress).get(id).map(SharedProgress::report).unwrap_or_default()
    }

    /// Nothing, unless this node serves the site.
    pub(super) fn reports(&self) -> Vec<(UpperId, UpperReport)> {
        let own = if self.sites.has_devices() { self.own(&self.directory()) } else { Vec::new() };
        let is_on = self.driver().is_some();
        let off = || {
            let problem = text!(
                "站点的节点未开通国标端口；请配置 [gb28181]，或查看 weir doctor",
                "the site's node has no GB/T 28181 port; set [gb28181], or see weir doctor"
            );
            let problem = Some(problem.into());
            UpperReport { state: UpperState::Off, problem, ..UpperReport::default() }
        };
        let report = |id: &UpperId| if is_on { self.report(id) } else { off() };
        own.into_iter().map(|(id, _)| (id.clone(), report(&id))).collect()
    }

    pub(super) async fn keep_links(self: Arc<Self>, stop: CancellationToken) {
        let mut wakeup = self.sites.wakeup(LOOK_INTERVAL).on(self.records.alarm_changes());
        let (mut links, mut tasks) = (BTreeMap::new(), JoinSet::new());
        let mut read_from: Option<(Arc<Directory>, BTreeSet<CameraId>)> = None;
        let (mut offered, mut states) = (Vec::new(), OfferedStates::default());
        let (mut wanted, mut alarms) = (Vec::new(), UpperAlarms::default());
        loop {
            let directory = self.directory();
            let is_same = read_from.as_ref().is_some_and(|(old, _)| Arc::ptr_eq(old, &directory));
            if !is_same {
                offered = offered_cameras(&directory, Some(&self.sites.own));
            }
            let offline = states.offline(&self.platforms, &offered);
            if !is_same || read_from.as_ref().is_some_and(|(_, before)| *before != offline) {
                wanted = self.wanted(&directory, &offline);
                read_from = Some((directory, offline));
            }
            for WantedUpper { account, .. } in &mut wanted {
                account.password = self.video.upper_password(account.id.as_str(), account.address);
            }
            while tasks.try_join_next().is_some() {}
            self.reconcile(&wanted, &mut links, &mut tasks);
            let reports = wanted.iter().map(|one| (&one.account, self.report(&one.account.id)));
            let reports: Vec<_> = reports.collect();
            alarms.follow(&self.platforms, reports).await;
            // Passwords are saved and sites fall silent without a word.
            wakeup.again_if(!wanted.is_empty() || !links.is_empty());
            if stop.run_until_cancelled(wakeup.wait()).await.is_none() {
                break;
            }
        }
        // Each link ends its pictures and its registration, within its own timeout.
        drop(links);
        while tasks.join_next().await.is_some() {}
    }

    fn wanted(&self, directory: &Directory, offline: &BTreeSet<CameraId>) -> Vec<WantedUpper> {
        let wanted = self.own(directory).into_iter().filter_map(|(id, mut settings)| {
            let node_id = &self.config.gb28181.as_ref()?.id;
            let own_id = GbId::parse(settings.own_id.as_ref().unwrap_or(node_id).as_str())?;
            let server_id = GbId::parse(settings.server_id.as_ref()?.as_str())?;
            let channels = offered_channels(directory, &settings, own_id, offline);
            settings.channels = Vec::new();
            let address = settings.address?;
            let account = UpperAccount { id, settings, address, own_id, server_id, password: None };
            Some(WantedUpper { account, channels: Arc::new(channels) })
        });
        wanted.collect()
    }

    /// A link whose account has changed ends first, and a later look begins the new one.
    fn reconcile(
        &self,
        wanted: &[WantedUpper],
        links: &mut BTreeMap<UpperId, RunningLink>,
        tasks: &mut JoinSet<()>,
    ) {
        let driver = self.driver().filter(|_| self.sites.has_devices());
        links.retain(|_, link| !link.task.is_finished());
        lock(&self.progress).retain(|id, _| links.contains_key(id));
        for link in links.values_mut() {
            let same = wanted.iter().find(|one| driver.is_some() && one.account == link.account);
            match (same, &link.offers) {
                (Some(same), Some(offers)) => {
                    offers.send_if_modified(|old| {
                        let old = std::mem::replace(old, same.channels.clone());
                        !Arc::ptr_eq(&old, &same.channels) && old != same.channels
                    });
                }
                _ => link.offers = None,
            }
        }
        let Some(driver) = driver else { return };
        for WantedUpper { account, channels } in wanted {
            links.entry(account.id.clone()).or_insert_with(|| {
                let (offers, offered) = watch::channel(channels.clone());
                let parts = LinkParts {
                    platforms: self.platforms.clone(),
                    steering: self.steering.clone(),
                    driver: driver.clone(),
                    account: account.clone(),
                    progress: lock(&self.progress).entry(account.id.clone()).or_default().clone(),
                };
                let task = tasks.spawn(link::run(parts, offered));
                RunningLink { account: account.clone(), offers: Some(offers), task }
            });
        }
    }
}
