//! The connections to one peer in one class: which of them to use, when to dial,
//! when not to. It decides and counts; it refuses to do network I/O, except to
//! close what it replaces.
//!
//! Both nodes may dial, and at the same moment. Then both connections are good,
//! both sides prefer the one that the smaller id dialled, and the other is closed
//! by its dialler once nobody uses it.

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use quinn::{Connection, VarInt};
use tokio::sync::Notify;

use super::paths::PathWatch;
use crate::config::Limits;
use crate::error::CallError;
use crate::error::Unreachable;
use crate::status::{DatagramCounts, DatagramTraffic, Traffic};

/// Closed because a newer connection of the same peer took its place.
const CLOSE_REPLACED: VarInt = VarInt::from_u32(0x5730);
/// Closed because nobody used it, and every packet that keeps it is paid for.
const CLOSE_UNUSED: VarInt = VarInt::from_u32(0x5735);
/// Closed because both sides had dialled, and the other connection stays.
const CLOSE_SPARE: VarInt = VarInt::from_u32(0x5731);
/// More are never of use; the oldest goes.
const CONNECTIONS_MAX: usize = 6;
/// A way that was lost is used again once a connection has stood on it for so long.
const PATH_SETTLE_DELAY: Duration = Duration::from_secs(5);

/// Who dialled a connection, as both of its ends know it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Dialler {
    SmallerId,
    GreaterId,
}

/// A connection that passed every check.
#[derive(Debug)]
pub(crate) struct LiveConnection {
    pub(crate) connection: Connection,
    pub(crate) dialler: Dialler,
    pub(crate) dialled_here: bool,
    /// Which life of the peer it leads to.
    pub(crate) boot: u64,
    pub(crate) key: crate::PublicKey,
    pub(crate) since: Instant,
    /// Which of several ways it takes, the best being 0.
    pub(crate) way: usize,
    /// Dialled to be there when another way falls silent.
    pub(crate) stands_by: bool,
    streams: AtomicUsize,
    /// When the last of them ended, in milliseconds after `since`.
    rests_ms: AtomicU64,
    watch: Mutex<PathWatch>,
}

/// Counts a stream as long as it is in use.
#[derive(Debug)]
pub(crate) struct StreamInUse(Arc<LiveConnection>);

impl Drop for StreamInUse {
    fn drop(&mut self) {
        let now_ms = u64::try_from(self.0.since.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.0.rests_ms.fetch_max(now_ms, Ordering::Relaxed);
        self.0.streams.fetch_sub(1, Ordering::Relaxed);
    }
}

impl LiveConnection {
    pub(crate) fn new(
        connection: Connection,
        dialler: Dialler,
        dialled_here: bool,
        boot: u64,
        key: crate::PublicKey,
        way: usize,
        stands_by: bool,
    ) -> Arc<Self> {
        Arc::new(Self {
            connection,
            dialler,
            dialled_here,
            boot,
            key,
            since: Instant::now(),
            way,
            stands_by,
            streams: AtomicUsize::new(0),
            rests_ms: AtomicU64::new(0),
            watch: Mutex::default(),
        })
    }

    pub(crate) fn use_it(self: &Arc<Self>) -> StreamInUse {
        self.streams.fetch_add(1, Ordering::Relaxed);
        StreamInUse(self.clone())
    }

    pub(crate) fn watch<T>(&self, look: impl FnOnce(&mut PathWatch) -> T) -> T {
        look(&mut self.watch.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn is_open(&self) -> bool {
        self.connection.close_reason().is_none()
    }

    fn is_idle(&self) -> bool {
        self.streams.load(Ordering::Relaxed) == 0
    }

    /// For how long no stream was open.
    fn unused(&self, now: Instant) -> Duration {
        let since = self.since + Duration::from_millis(self.rests_ms.load(Ordering::Relaxed));
        if self.is_idle() { now.saturating_duration_since(since) } else { Duration::ZERO }
    }
}

#[derive(Debug, Default)]
struct PoolState {
    connections: Vec<Arc<LiveConnection>>,
    dialling: bool,
    /// How many dials have failed; a waiting caller sees by it that one did.
    failed: u64,
    /// How many dials have failed since the last success.
    failed_in_a_row: u32,
    last_failure: Option<(Instant, CallError)>,
    /// The traffic of connections that have closed.
    past: Traffic,
}

/// The connections to one peer in one class. It decides which to use and when to dial.
#[derive(Debug, Default)]
pub(crate) struct ConnectionPool {
    state: Mutex<PoolState>,
    pub(crate) changed: Notify,
    pub(crate) datagrams: DatagramCounts,
}

/// What a caller who wants a connection should do.
#[derive(Debug)]
pub(crate) enum PoolAction {
    Use(Arc<LiveConnection>),
    /// This caller starts the dial; the lane counts it as begun.
    Dial,
    Wait,
    Fail(CallError),
}

impl ConnectionPool {
    fn lock(&self) -> MutexGuard<'_, PoolState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// How many dials have failed so far; taken before the first [`Self::next`].
    pub(crate) fn failed(&self) -> u64 {
        self.lock().failed
    }

    /// `failed_before`: what [`Self::failed`] said when the caller came.
    pub(crate) fn next(&self, now: Instant, failed_before: u64, limits: &Limits) -> PoolAction {
        let mut state = self.lock();
        state.forget_closed();
        if let Some(live) = state.preferred() {
            return PoolAction::Use(live);
        }
        if state.dialling {
            return PoolAction::Wait;
        }
        let wait = backoff(state.failed_in_a_row, limits);
        if let Some((at, error)) = &state.last_failure {
            let ago = now.saturating_duration_since(*at);
            if state.failed > failed_before {
                return PoolAction::Fail(error.clone());
            }
            if ago < wait {
                return PoolAction::Fail(backing_off(error, ago, wait - ago));
            }
        }
        state.dialling = true;
        PoolAction::Dial
    }

    pub(crate) fn dial_ended(&self, now: Instant, outcome: Result<Arc<LiveConnection>, CallError>) {
        let mut state = self.lock();
        state.dialling = false;
        match outcome {
            Ok(live) => state.add(live),
            Err(error) => {
                state.failed += 1;
                state.failed_in_a_row = state.failed_in_a_row.saturating_add(1);
                state.last_failure = Some((now, error));
            }
        }
        drop(state);
        self.changed.notify_waiters();
    }

    /// A peer that dials has no connection left that it knows of: what is older
    /// than `window` is over, even where we have not noticed yet.
    pub(crate) fn accepted(&self, live: Arc<LiveConnection>, window: Duration) {
        let mut state = self.lock();
        let (kept, replaced) = std::mem::take(&mut state.connections).into_iter().partition(
            |old: &Arc<LiveConnection>| {
                let stands = old.way != live.way || live.since - old.since <= window;
                old.boot == live.boot && stands
            },
        );
        state.connections = kept;
        for old in &replaced {
            old.connection.close(CLOSE_REPLACED, b"replaced");
            state.past += Traffic::of(&old.connection);
        }
        state.add(live);
        drop(state);
        self.changed.notify_waiters();
    }

    /// See [`super::peer::Peer::end_other_lives`].
    pub(crate) fn end_other_lives(&self, boot: u64) {
        let mut state = self.lock();
        for old in state.connections.iter().filter(|live| live.boot != boot) {
            old.connection.close(CLOSE_REPLACED, b"replaced");
        }
        state.forget_closed();
    }

    /// Closes what both sides no longer choose and nobody uses.
    pub(crate) fn retire_spares(&self, now: Instant, after: Duration) {
        let mut state = self.lock();
        state.forget_closed();
        let Some(chosen) = state.preferred() else {
            return;
        };
        for spare in &state.connections {
            let settled = now.saturating_duration_since(spare.since) > after
                && now.saturating_duration_since(chosen.since) > after;
            let ours = spare.dialled_here && !Arc::ptr_eq(spare, &chosen);
            if ours && settled && spare.is_idle() && !state.keeps(spare, &chosen) {
                spare.connection.close(CLOSE_SPARE, b"spare");
            }
        }
    }

    /// Closes what was dialled here and has not been used for so long.
    pub(crate) fn close_unused(&self, now: Instant, after: Duration) {
        let mut state = self.lock();
        for live in state.connections.iter().filter(|live| live.dialled_here) {
            if live.is_open() && live.unused(now) >= after {
                live.connection.close(CLOSE_UNUSED, b"unused");
            }
        }
        state.forget_closed();
    }

    /// Whether this caller is to dial; the lane counts it as begun.
    pub(crate) fn takes_dial(&self) -> bool {
        !std::mem::replace(&mut self.lock().dialling, true)
    }

    /// One that stands by, which nobody waited for.
    pub(crate) fn stands_by(&self, live: Arc<LiveConnection>) {
        self.lock().add(live);
    }

    /// The peer has new addresses: no reason to wait.
    pub(crate) fn forget_failures(&self) {
        let mut state = self.lock();
        state.failed_in_a_row = 0;
        state.last_failure = None;
    }

    pub(crate) fn open_connections(&self) -> Vec<Arc<LiveConnection>> {
        let mut state = self.lock();
        state.forget_closed();
        state.connections.clone()
    }

    pub(crate) fn forget_closed(&self) {
        self.lock().forget_closed();
    }

    pub(crate) fn preferred(&self) -> Option<Arc<LiveConnection>> {
        self.lock().preferred()
    }

    pub(crate) fn last_failure(&self) -> Option<CallError> {
        self.lock().last_failure.as_ref().map(|(_, error)| error.clone())
    }

    /// The total traffic of all connections, open and closed.
    pub(crate) fn traffic(&self) -> Traffic {
        let mut state = self.lock();
        state.forget_closed();
        let mut sum = state.past;
        for live in &state.connections {
            sum += Traffic::of(&live.connection);
        }
        sum
    }

    pub(crate) fn datagrams(&self) -> DatagramTraffic {
        self.datagrams.with(&self.traffic())
    }
}

impl PoolState {
    fn add(&mut self, live: Arc<LiveConnection>) {
        self.failed_in_a_row = 0;
        self.last_failure = None;
        self.forget_closed();
        if self.connections.len() >= CONNECTIONS_MAX {
            let oldest = self.connections.remove(0);
            oldest.connection.close(CLOSE_REPLACED, b"replaced");
            self.past += Traffic::of(&oldest.connection);
        }
        self.connections.push(live);
    }

    fn preferred(&self) -> Option<Arc<LiveConnection>> {
        let way = self.best_way()?;
        let open = || self.on(way).filter(|live| !live.stands_by);
        let chosen = open().find(|live| live.dialler == Dialler::SmallerId);
        chosen.or_else(|| open().next()).or_else(|| self.on(way).next()).cloned()
    }

    /// Open connections, newest first.
    fn on(&self, way: usize) -> impl Iterator<Item = &Arc<LiveConnection>> {
        self.connections.iter().rev().filter(move |live| live.way == way && live.is_open())
    }

    /// The best that has stood for a while; else the best there is.
    fn best_way(&self) -> Option<usize> {
        let open = || self.connections.iter().filter(|live| live.is_open());
        let best = open().map(|live| live.way).min()?;
        if open().all(|live| live.way == best) {
            return Some(best);
        }
        let settled = open().filter(|live| live.since.elapsed() >= PATH_SETTLE_DELAY);
        settled.map(|live| live.way).min().or(Some(best))
    }

    /// Whether a connection that is not in use is there for the day when its way is needed.
    fn keeps(&self, spare: &Arc<LiveConnection>, chosen: &Arc<LiveConnection>) -> bool {
        let standing = self.on(spare.way).find(|live| live.stands_by);
        let newest = || self.on(spare.way).next().filter(|live| live.way != chosen.way);
        standing.or_else(newest).is_some_and(|kept| Arc::ptr_eq(kept, spare))
    }

    fn forget_closed(&mut self) {
        let past = &mut self.past;
        self.connections.retain(|live| {
            let open = live.is_open();
            if !open {
                *past += Traffic::of(&live.connection);
            }
            open
        });
    }
}

fn backoff(failed_in_a_row: u32, limits: &Limits) -> Duration {
    let doublings = failed_in_a_row.saturating_sub(1).min(16);
    limits.redial_min.saturating_mul(1 << doublings).min(limits.redial_max)
}

fn backing_off(last: &CallError, ago: Duration, wait: Duration) -> CallError {
    match last {
        CallError::Unreachable { reason } => {
            Unreachable::BackingOff { ago, wait, last: Box::new(reason.clone()) }.into()
        }
        CallError::Refused { .. } | CallError::TimedOut | CallError::Closed { .. } => last.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused() -> CallError {
        CallError::Refused { reason: crate::Refusal::Revoked }
    }

    #[test]
    fn one_caller_dials_and_the_others_wait_and_learn_how_it_went() {
        let (lane, limits, now) = (ConnectionPool::default(), Limits::default(), Instant::now());
        let failed_before = lane.failed();
        assert!(matches!(lane.next(now, failed_before, &limits), PoolAction::Dial));
        assert!(matches!(lane.next(now, failed_before, &limits), PoolAction::Wait));
        lane.dial_ended(now, Err(refused()));
        assert!(matches!(lane.next(now, failed_before, &limits), PoolAction::Fail(_)));
    }

    #[test]
    fn a_peer_that_does_not_answer_is_dialled_less_and_less_often() {
        let (lane, limits, mut now) =
            (ConnectionPool::default(), Limits::default(), Instant::now());
        let mut waits_ms = Vec::new();
        for _ in 0..7 {
            assert!(matches!(lane.next(now, lane.failed(), &limits), PoolAction::Dial));
            lane.dial_ended(now, Err(Unreachable::NoAddress.into()));
            let failed_at = now;
            while matches!(lane.next(now, lane.failed(), &limits), PoolAction::Fail(_)) {
                now += Duration::from_millis(50);
            }
            waits_ms.push((now - failed_at).as_millis());
            lane.lock().dialling = false;
        }
        assert_eq!(waits_ms, [100, 200, 400, 800, 1600, 2000, 2000]);
    }
}
