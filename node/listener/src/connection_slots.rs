//! Limits of the connections at one port. Those that have proved a right are kept. All others
//! share a number of slots; when these are full, the network with the most connections loses the
//! one that was idle for longest. So a flood of connections keeps nobody out, and a control room
//! behind one router or proxy is served.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use tokio_util::sync::CancellationToken;

#[derive(Debug)]
pub struct ConnectionSlots {
    anonymous_max: usize,
    kept_max: usize,
    held: Mutex<Slots>,
}

#[derive(Debug, Default)]
struct Slots {
    last: u64,
    anonymous: BTreeMap<u64, Anonymous>,
    kept: usize,
}

#[derive(Debug)]
struct Anonymous {
    network: IpAddr,
    active: Instant,
    displaced: CancellationToken,
}

/// The slot of one connection, until it is dropped.
#[derive(Debug)]
pub struct ConnectionSlot {
    slots: Arc<ConnectionSlots>,
    number: u64,
    /// Cancelled when the connection must end for another one.
    pub displaced: CancellationToken,
}

impl ConnectionSlots {
    /// Beyond `kept_max`, connections that have proved a right count as anonymous.
    pub fn new(anonymous_max: usize, kept_max: usize) -> Arc<Self> {
        Arc::new(Self { anonymous_max, kept_max, held: Mutex::default() })
    }

    pub fn count(&self) -> usize {
        let inner = self.inner();
        inner.anonymous.len() + inner.kept
    }

    fn inner(&self) -> MutexGuard<'_, Slots> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// `network` is as [`crate::network`] has it.
    pub fn enter(self: &Arc<Self>, network: IpAddr, now: Instant) -> ConnectionSlot {
        let mut inner = self.inner();
        let displaced = CancellationToken::new();
        inner.last += 1;
        let number = inner.last;
        let connection = Anonymous { network, active: now, displaced: displaced.clone() };
        inner.anonymous.insert(number, connection);
        if inner.anonymous.len() > self.anonymous_max
            && let Some(gone) = inner.most_expendable().and_then(|one| inner.anonymous.remove(&one))
        {
            gone.displaced.cancel();
        }
        ConnectionSlot { slots: self.clone(), number, displaced }
    }
}

impl Slots {
    /// The connection that has been idle longest in the network that holds the most.
    fn most_expendable(&self) -> Option<u64> {
        let mut counts: HashMap<IpAddr, usize> = HashMap::new();
        for one in self.anonymous.values() {
            *counts.entry(one.network).or_default() += 1;
        }
        let rank = |one: &Anonymous| (counts.get(&one.network).copied(), Reverse(one.active));
        self.anonymous.iter().max_by_key(|(_, one)| rank(one)).map(|(number, _)| *number)
    }
}

impl ConnectionSlot {
    pub fn request_came(&self, now: Instant) {
        if let Some(one) = self.slots.inner().anonymous.get_mut(&self.number) {
            one.active = now;
        }
    }

    /// `None` if the connection had to end for another one.
    pub async fn until_displaced<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        self.displaced.run_until_cancelled(work).await
    }

    /// The connection has proved a right, such as a session, and is displaced no more.
    pub fn keep(&self) {
        let mut inner = self.slots.inner();
        if inner.kept < self.slots.kept_max && inner.anonymous.remove(&self.number).is_some() {
            inner.kept += 1;
        }
    }
}

impl Drop for ConnectionSlot {
    fn drop(&mut self) {
        let mut inner = self.slots.inner();
        // Neither anonymous nor displaced: one that is kept.
        if inner.anonymous.remove(&self.number).is_none() && !self.displaced.is_cancelled() {
            inner.kept -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const ANONYMOUS_MAX: usize = 128;

    fn address(last: u8) -> IpAddr {
        [10, 3, 0, last].into()
    }

    #[test]
    fn two_addresses_that_take_every_connection_keep_nobody_out() {
        let (slots, now) = (ConnectionSlots::new(ANONYMOUS_MAX, 192), Instant::now());
        let on_duty = slots.enter(address(7), now);
        on_duty.keep();
        let take = || -> Vec<ConnectionSlot> {
            let two = [1, 2].into_iter().cycle().take(1_000);
            two.map(|last| slots.enter(address(last), now)).collect()
        };
        let taken = take();
        let comes = slots.enter(address(8), now);
        let more = take();
        assert!(!on_duty.displaced.is_cancelled() && !comes.displaced.is_cancelled());
        let standing = taken.iter().chain(&more).filter(|one| !one.displaced.is_cancelled());
        assert_eq!(standing.count(), ANONYMOUS_MAX - 1);
        drop((on_duty, comes, taken, more));
        let left = slots.inner();
        assert!(left.anonymous.is_empty() && left.kept == 0, "{left:?}");
    }

    /// All of them come from one address. Each window has six connections when it opens.
    #[test]
    fn a_control_room_behind_one_proxy_is_served() {
        let (slots, now) = (ConnectionSlots::new(ANONYMOUS_MAX, 192), Instant::now());
        let second = |nth| now + Duration::from_secs(nth);
        let idle: Vec<ConnectionSlot> = (0..100).map(|_| slots.enter(address(1), now)).collect();
        let mut desks = Vec::new();
        for nth in 1..=30 {
            let window: Vec<ConnectionSlot> =
                (0..6).map(|_| slots.enter(address(1), second(nth))).collect();
            assert!(window.iter().all(|one| !one.displaced.is_cancelled()), "desk {nth}");
            window.iter().for_each(ConnectionSlot::keep);
            desks.extend(window);
        }
        assert!(desks.iter().all(|one| !one.displaced.is_cancelled()));
        drop(idle);
    }
}
