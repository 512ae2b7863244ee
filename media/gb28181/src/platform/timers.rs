//! Deadlines in order, so that no step looks at every device.

use std::collections::{BTreeMap, BTreeSet};

use super::io::{ChannelKey, LiveKey, SubscriptionTopic};
use crate::id::GbId;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Timer {
    Presence(GbId),
    Ping(GbId),
    /// The end of the wait for a page, or else the time for the next query.
    Catalog(GbId),
    CatalogPace,
    Subscription(GbId, SubscriptionTopic),
    /// The end of the wait for a step, or else the time for the next attempt.
    Live(LiveKey),
    Talk(ChannelKey),
}

#[derive(Debug, Default)]
pub(super) struct Timers {
    due: BTreeMap<Timer, u64>,
    order: BTreeSet<(u64, Timer)>,
}

impl Timers {
    pub(super) fn set(&mut self, timer: Timer, at_ms: u64) {
        self.clear(timer);
        self.due.insert(timer, at_ms);
        self.order.insert((at_ms, timer));
    }

    pub(super) fn clear(&mut self, timer: Timer) {
        if let Some(at_ms) = self.due.remove(&timer) {
            self.order.remove(&(at_ms, timer));
        }
    }

    pub(super) fn is_set(&self, timer: Timer) -> bool {
        self.due.contains_key(&timer)
    }

    pub(super) fn next_ms(&self) -> Option<u64> {
        self.order.first().map(|(at_ms, _)| *at_ms)
    }

    pub(super) fn take_due(&mut self, now_ms: u64) -> Option<Timer> {
        let (_, timer) = self.order.first().copied().filter(|(at_ms, _)| *at_ms <= now_ms)?;
        self.clear(timer);
        Some(timer)
    }
}
