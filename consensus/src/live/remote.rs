//! What this node watches at one other site, and what that site has said. It refuses values that
//! were not asked for. Pure: time is an argument.

use std::collections::{BTreeMap, BTreeSet};

use super::message::{LiveRequest, LiveUpdate};
use super::value::{TimedValue, VALUES_MAX, is_watched};

/// The values of a site that has not answered for so long expire.
const SILENCE_TIMEOUT_MS: u64 = 60_000;
/// Beyond it the site is asked for what all prefixes have in common.
const PREFIX_BYTES_MAX: usize = 1_024;

/// The keys that this node watches at one other site, and the values received for them.
#[derive(Debug, Default)]
pub(super) struct RemoteValues {
    /// With the number of those who watch each.
    watched: BTreeMap<String, usize>,
    values: BTreeMap<String, TimedValue>,
    /// Values of an earlier watch. They are shown until the new one is complete, so that nothing
    /// flickers when one more key is watched.
    unconfirmed: BTreeSet<String>,
    heard_ms: u64,
}

impl RemoteValues {
    pub(super) fn watch(&mut self, prefix: &str) {
        *self.watched.entry(prefix.to_owned()).or_default() += 1;
    }

    pub(super) fn unwatch(&mut self, prefix: &str) {
        match self.watched.get_mut(prefix) {
            Some(count) if *count > 1 => *count -= 1,
            _ => _ = self.watched.remove(prefix),
        }
    }

    pub(super) fn is_watched(&self) -> bool {
        !self.watched.is_empty()
    }

    /// What the site is to be asked for.
    pub(super) fn prefixes(&self) -> Vec<String> {
        let size: usize = self.watched.keys().map(|prefix| prefix.len() + 1).sum();
        let ends = self.watched.keys().next().zip(self.watched.keys().next_back());
        let Some((first, last)) = ends.filter(|_| size > PREFIX_BYTES_MAX) else {
            return self.watched.keys().cloned().collect();
        };
        let common = first.chars().zip(last.chars()).take_while(|(a, b)| a == b);
        vec![common.map(|(letter, _)| letter).collect()]
    }

    pub(super) fn begin(&mut self, prefixes: &[String]) -> LiveRequest {
        self.unconfirmed = self.values.keys().cloned().collect();
        LiveRequest::Begin { prefixes: prefixes.to_vec() }
    }

    /// `prefixes`: what the watch was begun with. Returns the next request.
    pub(super) fn handle_update(
        &mut self,
        now_ms: u64,
        prefixes: &[String],
        update: LiveUpdate,
    ) -> LiveRequest {
        self.heard_ms = now_ms;
        for (key, value) in update.values {
            self.unconfirmed.remove(&key);
            self.values.remove(&key);
            let is_wanted = is_watched(prefixes, &key) && self.values.len() < VALUES_MAX;
            if let Some(value) = value.filter(|one| is_wanted && TimedValue::fits(&key, &one.bytes))
            {
                self.values.insert(key, TimedValue::new(now_ms, value));
            }
        }
        if update.is_complete {
            for key in std::mem::take(&mut self.unconfirmed) {
                self.values.remove(&key);
            }
        }
        LiveRequest::Next { watch: update.watch }
    }

    pub(super) fn get(&self, now_ms: u64, key: &str) -> Option<&TimedValue> {
        self.values.get(key).filter(|value| value.is_alive(now_ms))
    }

    /// Whether a value has expired.
    pub(super) fn expire(&mut self, now_ms: u64, is_cut_off: bool) -> bool {
        let is_heard = !is_cut_off && now_ms.saturating_sub(self.heard_ms) < SILENCE_TIMEOUT_MS;
        let count = self.values.len();
        self.values.retain(|_, value| is_heard && value.is_alive(now_ms));
        self.values.len() < count
    }
}
