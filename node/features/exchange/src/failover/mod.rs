//! The site's two nodes, of which one serves its telephones and loudspeakers. The rules are
//! [`weir_media::failover`]'s; here are their clock, their beats on the site's network, the
//! address that moves, and what each keeps for the other. A node that no longer serves
//! begins anew as a process: nothing of its calls can then speak to anybody.

pub(crate) mod address;
pub mod devices;
pub(crate) mod handover;
mod heartbeat;
pub mod parts;
pub(crate) mod send;
pub(crate) mod task;

use std::net::IpAddr;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use tokio::sync::{Notify, mpsc, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::site::IsActiveNode;
use weir_core::config::Config;
use weir_core::config::pair::PairConfig;
use weir_media::call::CallState;
use weir_media::failover::{HandoverMessage, PairRole, ServiceClaim};
use weir_model::cluster::decision::Member;
use weir_model::text;
use weir_sip::SavedBinding;

use self::handover::HandoverState;
use self::parts::{Lease, PairPartner, PairParts};
use self::task::ORDERS;
use crate::telephony::bindings;

/// How long a node that stops waits for the other to take over.
const LEAVE_TIMEOUT: Duration = Duration::from_secs(2);
/// For a partner that has just started to hear how calls stand.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(1);
/// How often, every ten seconds, a site is not given back because a plan runs: five minutes.
const PLANS_MOST: u32 = 30;
/// The same for what would end, a call or a page: an hour.
const CALLS_MOST: u32 = 360;

/// What the rest of the node asks of the pair.
#[derive(Clone)]
pub struct Pairing {
    parts: Arc<PairParts>,
    partner: PairPartner,
    shown: watch::Receiver<(PairRole, ServiceClaim)>,
    /// Whether it was told how all calls stand.
    told: watch::Receiver<bool>,
    estate: Arc<Mutex<HandoverState>>,
    /// Who is registered with the partner, to be kept over a restart.
    registered: watch::Sender<Arc<Vec<SavedBinding>>>,
    leave: mpsc::Sender<()>,
    /// The site's own node is back.
    returns: Arc<Notify>,
}

/// What must be there before telephones are: it is started by [`PreparedPair::run`].
pub struct PreparedPair {
    config: PairConfig,
    lease: Arc<Lease>,
}

/// Whether two nodes can serve a site with what the node's file says of them.
///
/// # Errors
/// Says what to correct.
pub fn check(config: &Config) -> anyhow::Result<()> {
    let Some(pair) = &config.pair else { return Ok(()) };
    let sip = config.sip.as_ref().map(|sip| sip.listen.ip());
    ensure!(
        sip == Some(IpAddr::V4(pair.address.ip)),
        text!(
            "[pair] 的 address 须与 [sip] 的 listen 相同",
            "[pair] address and [sip] listen must be the same address; telephones find the site \
             there"
        )
    );
    let here = [pair.own, pair.partner, pair.address.ip];
    let distinct = here[0] != here[1] && !here[..2].contains(&here[2]);
    ensure!(
        distinct && !pair.witnesses.is_empty(),
        text!(
            "[pair] 需要三个不同的地址 own、partner、address，以及至少一个 witnesses（如网关）",
            "[pair] needs three different addresses, own, partner and address, and at least one \
             of witnesses, such as the gateway"
        )
    );
    ensure!(
        pair.guardian.is_none_or(|guardian| here[..2].contains(&guardian)),
        text!(
            "[pair] 的 guardian 应为 own 或 partner 之一，即位于其他站点的那个节点",
            "[pair] guardian must be own or partner: whichever of the two nodes stands at another \
             site"
        )
    );
    ensure!(
        pair.guardian.is_none() || config.satellite.is_none(),
        text!(
            "卫星站点不能有 guardian：两个节点的心跳每天需要数百 MB；请在本站点增设第二个节点",
            "a site behind a satellite cannot have a guardian: their beats would cost hundreds of \
             MB a day; give the site a second node of its own"
        )
    );
    Ok(())
}

/// Makes the host ready for an address that is not always here. `None`: the node's file has
/// no `[pair]`.
///
/// # Errors
/// When the file or the host does not allow it; says what to do.
pub async fn ready(config: &Config) -> anyhow::Result<Option<PreparedPair>> {
    let Some(pair) = config.pair.clone() else { return Ok(None) };
    check(config)?;
    address::ready(&pair).await?;
    let lease = Lease { began: Instant::now(), until_ms: AtomicU64::new(0) };
    Ok(Some(PreparedPair { config: pair, lease: Arc::new(lease) }))
}

impl PreparedPair {
    /// Whether devices are this node's at this moment.
    pub fn holds(&self) -> IsActiveNode {
        let lease = self.lease.clone();
        Arc::new(move || lease.holds())
    }

    /// Begins to beat, until `stop`.
    ///
    /// # Errors
    /// When the port for it is taken.
    pub async fn run(
        self,
        parts: PairParts,
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) -> anyhow::Result<Pairing> {
        let parts = Arc::new(parts);
        let claim_file = parts.config.pair_claim();
        let claim = task::read_claim(&claim_file).await;
        let (show, shown) = watch::channel((PairRole::Waiting, claim));
        let (leave, leaves) = mpsc::channel(1);
        let (orders, ordered) = mpsc::channel(ORDERS);
        let estate = Arc::new(Mutex::new(HandoverState::default()));
        let (hear, heard) = watch::channel(None);
        let beats = heartbeat::Heartbeats::open(&parts, &self.config, hear).await.context(
            "无法打开节点对的心跳端口（listen 端口 + 4）/ the port for the pair's beats is taken: that \
             of `listen` + 4",
        )?;
        let partner = PairPartner { sites: parts.sites.clone(), heard };
        let (config, tracker) = (self.config.clone(), tasks.clone());
        let (held, lease) = (estate.clone(), self.lease.clone());
        let both = (parts.clone(), partner.clone());
        let devices = devices::ServiceSwitch::new(both.clone(), config, lease, held, tracker);
        tasks.spawn(devices.run(ordered));
        let (tell, told) = watch::channel(false);
        tasks.spawn(send::send_to_partner(both.clone(), shown.clone(), tell, stop.clone()));
        tasks.spawn(send::send_to_sites(both, shown.clone(), stop.clone()));
        let (registered, heard_of) = watch::channel(Arc::default());
        tasks.spawn(bindings::keep(heard_of, parts.config.bindings(), stop.clone()));
        let (first, placement) = (self.config.own < self.config.partner, self.config.placement());
        let returns = Arc::new(Notify::new());
        let task = task::Task {
            claim_file,
            first,
            placement,
            witnesses: self.config.witnesses,
            lease: self.lease,
            returns: returns.clone(),
        };
        tasks.spawn(task.run(beats, claim, show, orders, leaves, stop.clone()));
        Ok(Pairing { parts, partner, shown, told, estate, registered, leave, returns })
    }
}

/// How long what goes on now may keep the site from its own node.
fn busy_most(node: &PairParts) -> u32 {
    let would_end = node.telephony.as_ref().is_some_and(|telephony| {
        let pages = !telephony.pager.open_calls().borrow().is_empty();
        let rings = telephony.exchange.calls().iter().any(|call| call.state == CallState::Ringing);
        pages || rings || !telephony.bound_here().is_empty()
    });
    let view = node.site.view().borrow().clone();
    let plans = view.picture.activations.iter().any(|run| run.ended.is_none());
    match (would_end, plans) {
        (true, _) => CALLS_MOST,
        (false, true) => PLANS_MOST,
        (false, false) => 0,
    }
}

impl Pairing {
    pub fn part(&self) -> (PairRole, ServiceClaim) {
        *self.shown.borrow()
    }

    pub fn partner(&self) -> Option<Member> {
        self.partner.member()
    }

    /// Whether the partner could go on for this node: it hears on the way between nodes how calls
    /// stand, and is there on the telephones' network.
    pub fn is_ready(&self) -> bool {
        let partner = self.partner().filter(|_| self.partner.is_alive());
        partner.is_some_and(|partner| self.parts.sites.is_reachable(partner.id))
    }

    /// Takes what the partner says of its calls, for the moment when it is silent.
    /// `now_ms` is the time of this node's registrar.
    pub fn keep(&self, mut frame: HandoverMessage, now_ms: u64) {
        if self.part().0.serves() {
            return;
        }
        if let HandoverMessage::Bindings(body) = &mut frame
            && let Ok(bindings) = serde_json::from_slice::<Vec<SavedBinding>>(body)
        {
            let ours: Vec<_> = bindings.into_iter().map(|one| one.heard_at(now_ms)).collect();
            *body = serde_json::to_vec(&ours).unwrap_or_default();
            // Written down by another task: no disk may keep us from hearing on.
            self.registered.send_replace(Arc::new(ours));
        }
        self.estate.lock().unwrap_or_else(std::sync::PoisonError::into_inner).keep(frame);
    }

    /// Returns when the site, which this node serves from another one, was given back to its
    /// own node.
    pub async fn given_back(&self) {
        for turn in 0.. {
            self.returns.notified().await;
            if turn >= busy_most(&self.parts) && self.leave().await {
                return;
            }
        }
    }

    /// Lets the other node take over; whether it has. Calls that it cannot go on with are
    /// ended before.
    pub async fn leave(&self) -> bool {
        let mut told = self.told.clone();
        let told = tokio::time::timeout(HANDOVER_TIMEOUT, told.wait_for(|told| *told)).await;
        if !self.part().0.serves() || !told.is_ok_and(|told| told.is_ok()) {
            return false;
        }
        if let Some(telephony) = &self.parts.telephony {
            telephony.part().await;
        }
        if self.leave.send(()).await.is_err() {
            return false;
        }
        let mut shown = self.shown.clone();
        let over =
            tokio::time::timeout(LEAVE_TIMEOUT, shown.wait_for(|(part, _)| !part.serves())).await;
        over.is_ok_and(|shown| shown.is_ok())
    }
}
