//! What the pair's rules order, carried out one after the other: the address, the
//! registrations, the talks, the pages and plans. It decides nothing.

use std::os::unix::process::CommandExt;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use tokio_util::task::TaskTracker;
use weir_consensus::site::ResumedCalls;
use weir_core::config::pair::PairConfig;

use super::address::{self, ServiceAddressGuard};
use super::handover::{HandoverContents, HandoverState};
use super::parts::{Lease, PairPartner, PairParts};
use crate::telephony::{self, bindings, saved};

/// What telephony takes to hang up when the node stops.
const HANG_UP_TIMEOUT: Duration = Duration::from_millis(2_500);
/// Between two looks at the site's address, when nothing else happens.
const ADDRESS_CHECK_INTERVAL: Duration = Duration::from_secs(3);
/// For the site's machine to read what the other node had under way.
const TAKEOVER_READ_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy)]
pub(crate) enum ServiceOrder {
    Serve {
        epoch: u64,
        /// Plans of the other node go on here.
        inherits: bool,
        /// For how long nothing was heard of it, if anything was in this life.
        silent: Option<Duration>,
    },
    Hold,
    GoOn,
    StandDown {
        /// The process goes on; not one that was told to stop.
        anew: bool,
    },
    Announce,
    /// The partner serves, and this node has never done so in this life.
    StandBy,
}

pub(crate) struct ServiceSwitch {
    parts: Arc<PairParts>,
    partner: PairPartner,
    config: PairConfig,
    lease: Arc<Lease>,
    estate: Arc<Mutex<HandoverState>>,
    held: Option<ServiceAddressGuard>,
    /// The site's address belongs here.
    wanted: bool,
    tasks: TaskTracker,
}

impl ServiceSwitch {
    pub(crate) fn new(
        (parts, partner): (Arc<PairParts>, PairPartner),
        config: PairConfig,
        lease: Arc<Lease>,
        estate: Arc<Mutex<HandoverState>>,
        tasks: TaskTracker,
    ) -> Self {
        Self { parts, partner, config, lease, estate, held: None, wanted: false, tasks }
    }

    pub(crate) async fn run(mut self, mut orders: mpsc::Receiver<ServiceOrder>) {
        loop {
            let order = match timeout(ADDRESS_CHECK_INTERVAL, orders.recv()).await {
                Ok(Some(order)) => order,
                Ok(None) => break,
                Err(_) => {
                    self.look().await;
                    continue;
                }
            };
            match order {
                ServiceOrder::Serve { epoch, inherits, silent } => {
                    self.serve(epoch, inherits, silent).await;
                }
                ServiceOrder::Hold => self.release().await,
                ServiceOrder::GoOn => self.take().await,
                ServiceOrder::Announce => self.announce(),
                ServiceOrder::StandBy => self.stand_by().await,
                ServiceOrder::StandDown { anew } => self.stand_down(anew).await,
            }
        }
        // Who is still on the line must hear that this node stops.
        if self.parts.telephony.as_ref().is_some_and(|one| telephony::is_in_use(&one.sip)) {
            sleep(HANG_UP_TIMEOUT).await;
        }
        self.release().await;
    }

    async fn take(&mut self) {
        self.wanted = true;
        match ServiceAddressGuard::take(&self.config).await {
            Ok(held) => self.held = Some(held),
            Err(error) => tracing::error!(
                %error,
                "无法占用本站服务地址，话机和喇叭找不到本节点；请查 [pair] 和权限 / the site's address cannot \
                 be taken, telephones do not find this node; see to [pair] and CAP_NET_ADMIN"
            ),
        }
        self.announce();
    }

    /// A cable that was out, or somebody who looks after interfaces, may have taken the
    /// address away; and it may have been refused before.
    async fn look(&mut self) {
        match &self.held {
            None if self.wanted => self.take().await,
            Some(_) => {
                address::keep(&self.config).await;
                // A partner that is frozen, not dead, still answers for it on its cable.
                if self.lease.holds() {
                    self.announce();
                }
            }
            None => {}
        }
    }

    fn announce(&self) {
        let config = self.config.clone();
        // Ends by itself within seconds.
        self.tasks.spawn(async move { address::announce(&config).await });
    }

    async fn release(&mut self) {
        self.wanted = false;
        if let Some(held) = self.held.take() {
            held.release().await;
        }
    }

    async fn serve(&mut self, epoch: u64, inherits: bool, silent: Option<Duration>) {
        tracing::warn!(epoch, "本节点接管本站 / this node serves the site from now on");
        self.take().await;
        let left = std::mem::take(&mut *self.estate.lock().unwrap_or_else(PoisonError::into_inner));
        let partner = self.partner.member().filter(|_| inherits).map(|one| (one.id, silent));
        let HandoverContents { bindings, notes, talks, conferences } = match left.open() {
            Some(left) => left,
            // Both had stopped: what this one knew when it did.
            None => self.remembered().await,
        };
        let calls = talks.calls.iter().map(|talk| talk.id).collect();
        let mut going_on = ResumedCalls { calls, ..ResumedCalls::default() };
        if let Some(telephony) = &self.parts.telephony {
            telephony::spare(&telephony.spared, &talks, &conferences);
            telephony.sip.restore(bindings).await;
            telephony.talk.inherit(talks.talk_members);
            telephony.exchange.inherit(talks.calls).await;
            going_on.conferences = telephony.conferences.inherit(conferences);
            telephony.pager.inherit(notes).await;
        }
        // With a slow disk it goes on by itself; the next order must not wait for it.
        let serving =
            timeout(TAKEOVER_READ_TIMEOUT, self.parts.site.serve(partner, going_on)).await;
        if !matches!(serving, Ok(Ok(()))) {
            tracing::error!(
                "对方节点执行中的预案可能未接续；请核对各预案，必要时重新启动 / plans that the other \
                 node had under way may not go on; look at each and launch it again where needed"
            );
        }
    }

    async fn remembered(&self) -> HandoverContents {
        let config = &self.parts.config;
        let bindings = bindings::read(&config.bindings()).await;
        let talks = saved::SavedCalls::read(&config.calls()).await;
        let conferences = saved::conferences(&config.conferences()).await;
        HandoverContents { bindings, notes: Vec::new(), talks, conferences }
    }

    async fn forget(&self) {
        saved::forget(&self.parts.config.calls()).await;
        saved::forget(&self.parts.config.conferences()).await;
    }

    /// Calls of the life before are the partner's now, or over.
    async fn stand_by(&self) {
        self.forget().await;
        if self.parts.site.rest().await.is_err() {
            tracing::error!(
                "本站的执行任务已停止，请重启节点 / the site's machine has stopped; restart the node"
            );
        }
    }

    /// Sockets, dialogs and runs of this process speak for nobody any more. It begins anew,
    /// as it would after a crash, and says nothing to any device before.
    async fn stand_down(&mut self, anew: bool) {
        tracing::warn!(
            "对方节点已接管本站，本节点转为备用 / the other node serves, this one stands by"
        );
        self.release().await;
        if !anew {
            return self.stand_by().await;
        }
        self.forget().await;
        restart_process();
    }
}

/// Replaces this process by itself, as if it had been started just now.
pub fn restart_process() -> ! {
    let words = std::env::args_os().skip(1);
    let error = std::process::Command::new("/proc/self/exe").args(words).exec();
    tracing::error!(%error, "无法重新启动，节点停止 / cannot begin anew; stopping");
    std::process::exit(1);
}
