//! Gives the rules of live values time and a network: one loop of requests for each site that is
//! watched, and the answers to those who watch this one.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use tokio::time::{MissedTickBehavior, interval, sleep, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};
use weir_model::codec::{self, Stored};
use weir_model::id::{NodeId, SiteId};

use super::LiveValues;
use super::message::{LiveReply, LiveRequest};
use super::meter::LiveMeter;

/// How often expiry, cuts and new watches are noticed.
const LOOK_INTERVAL: Duration = Duration::from_millis(500);
/// A request is answered after so long, though nothing has changed.
const HOLD_TIMEOUT: Duration = Duration::from_secs(20);
/// That, and the wait for a dish that others use too.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(50);
/// Before the next request; changes that come meanwhile travel together.
const REQUEST_DELAY: Duration = Duration::from_millis(50);
const RETRY_DELAY: Duration = Duration::from_secs(3);

/// The paths to other sites.
pub trait LiveNetwork: Send + Sync + 'static {
    /// The node that speaks for a site; `None`: it is cut off.
    fn node_of(&self, site: &SiteId) -> Option<NodeId>;
    /// Whose satellite dish the path to a node crosses first.
    fn dish(&self, node: NodeId) -> Option<SiteId>;
    /// `None`: no answer within that time.
    fn call(&self, to: NodeId, body: Bytes, timeout: Duration) -> BoxFuture<'_, Option<Bytes>>;
}

#[derive(Default)]
pub(super) struct Dish {
    /// Messages wait in the order in which they came.
    turn: tokio::sync::Mutex<()>,
    meter: Mutex<LiveMeter>,
}

impl Dish {
    fn meter(&self) -> MutexGuard<'_, LiveMeter> {
        self.meter.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Whom a loop of requests asks, and for which prefixes.
type WatchTarget = (NodeId, Vec<String>);

impl LiveValues {
    /// Until the node stops.
    pub async fn run(self) {
        let mut running: BTreeMap<SiteId, (WatchTarget, DropGuard)> = BTreeMap::new();
        let (mut loops, mut looks) = (FuturesUnordered::new(), interval(LOOK_INTERVAL));
        looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                biased;
                () = self.0.stop.cancelled() => return,
                _ = looks.tick() => {}
                Some(_) = loops.next() => continue,
            }
            let wanted = self.look();
            running.retain(|site, (target, _)| wanted.get(site) == Some(target));
            for (site, target) in wanted {
                running.entry(site.clone()).or_insert_with(|| {
                    let (stop, follow) =
                        (CancellationToken::new(), self.follow(site, target.clone()));
                    loops.push(stop.clone().run_until_cancelled_owned(follow));
                    (target, stop.drop_guard())
                });
            }
        }
    }

    /// Lets values expire, and returns the sites that are to be asked.
    fn look(&self) -> BTreeMap<SiteId, WatchTarget> {
        let (mut state, now_ms) = (self.state(), self.now_ms());
        let (mut has_expired, mut wanted) = (false, BTreeMap::new());
        state.own.expire(now_ms);
        state.remote.retain(|_, remote| remote.is_watched());
        for (site, remote) in &mut state.remote {
            let node = self.0.network.node_of(site);
            has_expired |= remote.expire(now_ms, node.is_none());
            wanted.extend(node.map(|node| (site.clone(), (node, remote.prefixes()))));
        }
        if has_expired {
            self.0.remote_changes.send_replace(());
        }
        wanted
    }

    async fn follow(&self, site: SiteId, (node, prefixes): WatchTarget) {
        loop {
            let mut next = self.state().remote.get_mut(&site).map(|one| one.begin(&prefixes));
            while let Some(request) = next.take() {
                let Some(LiveReply::Update(update)) = self.ask(node, request).await else { break };
                let (mut state, now_ms) = (self.state(), self.now_ms());
                let remote = state.remote.get_mut(&site);
                next = remote.map(|remote| remote.handle_update(now_ms, &prefixes, update));
                self.0.remote_changes.send_replace(());
            }
            sleep(RETRY_DELAY).await;
        }
    }

    async fn ask(&self, node: NodeId, request: LiveRequest) -> Option<LiveReply> {
        sleep(REQUEST_DELAY).await;
        let body = self.metered(node, || request).await?;
        let answer = self.0.network.call(node, body, ANSWER_TIMEOUT).await?;
        self.received(node, &answer)
    }

    /// Waits until there is something new for a node that watches this site. Empty: the request
    /// cannot be read, or this node stops.
    pub async fn answer(&self, from: NodeId, body: &[u8]) -> Bytes {
        let Some(request) = self.received::<LiveRequest>(from, body) else { return Bytes::new() };
        let is_first = matches!(request, LiveRequest::Begin { .. });
        let watch = self.state().own.handle_request(self.now_ms(), from, request);
        let mut changes = self.0.own_changes.subscribe();
        if is_first {
            // A request of the watch before this one ends.
            self.0.own_changes.send_replace(());
        }
        let is_due = || is_first || self.state().own.is_due(from, watch);
        let answered = async {
            let due = async { while !is_due() && changes.changed().await.is_ok() {} };
            let _nothing_new = timeout(HOLD_TIMEOUT, due).await;
            self.metered(from, || self.state().own.reply(self.now_ms(), from, watch)).await
        };
        let answer = self.0.stop.run_until_cancelled(timeout(ANSWER_TIMEOUT, answered)).await;
        answer.and_then(Result::ok).flatten().unwrap_or_default()
    }

    fn dish(&self, node: NodeId) -> Option<Arc<Dish>> {
        let site = self.0.network.dish(node)?;
        Some(self.state().dishes.entry(site).or_default().clone())
    }

    /// The message is made only when it may leave, so that it is the newest.
    async fn metered<T: Stored>(&self, to: NodeId, message: impl FnOnce() -> T) -> Option<Bytes> {
        let Some(dish) = self.dish(to) else {
            return codec::encode(&message()).ok().map(Bytes::from);
        };
        let _turn = dish.turn.lock().await;
        let wait_ms = || dish.meter().wait_ms(self.now_ms());
        while wait_ms() > 0 {
            sleep(Duration::from_millis(wait_ms())).await;
        }
        let body = codec::encode(&message()).ok()?;
        dish.meter().count(self.now_ms(), body.len());
        Some(body.into())
    }

    fn received<T: Stored>(&self, from: NodeId, body: &[u8]) -> Option<T> {
        if let Some(dish) = self.dish(from) {
            dish.meter().count(self.now_ms(), body.len().min(T::MAX_BYTES));
        }
        codec::decode(body).ok()
    }
}
