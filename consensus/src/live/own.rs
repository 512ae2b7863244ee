//! The values of this site, and which of them each watcher has yet to be sent. Only keys wait, so
//! the newest value replaces one that has not left. Pure: time is an argument.

use std::collections::BTreeMap;

use weir_model::id::NodeId;

use super::message::{LiveReply, LiveRequest, LiveUpdate, SentValue};
use super::value::{LiveError, LiveScope, TimedValue, VALUES_MAX, is_watched};

/// The watcher that has been silent longest gives way to one more.
const WATCHERS_MAX: usize = 256;
/// A watcher that has not asked for so long is forgotten.
const WATCHER_TIMEOUT_MS: u64 = 60_000;
/// An update ends with the value that makes it longer than this.
const UPDATE_BYTES_MAX: usize = 1_024;
/// What a value takes in an update beside its key and bytes, at most.
const VALUE_OVERHEAD_BYTES: usize = 12;
/// The turn of what matched when a watch began.
const FIRST_TURN: u64 = 0;

#[derive(Debug)]
struct Watcher {
    id: u64,
    prefixes: Vec<String>,
    /// Each with its turn, which it keeps when it changes again: no key starves another.
    waiting: BTreeMap<String, u64>,
    asked_ms: u64,
}

/// This site's live values, and which of them each watcher has yet to be sent.
#[derive(Debug, Default)]
pub(super) struct OwnValues {
    values: BTreeMap<String, (TimedValue, LiveScope)>,
    watchers: BTreeMap<NodeId, Watcher>,
    /// Gives out turns and the ids of watches.
    counter: u64,
}

impl OwnValues {
    pub(super) fn put(
        &mut self,
        now_ms: u64,
        key: &str,
        bytes: &[u8],
        scope: LiveScope,
        ttl_ms: Option<u64>,
    ) -> Result<(), LiveError> {
        if !TimedValue::fits(key, bytes) {
            return Err(LiveError::TooLong);
        }
        if self.values.len() >= VALUES_MAX && !self.values.contains_key(key) {
            return Err(LiveError::Full);
        }
        let value = SentValue { bytes: bytes.to_vec(), age_ms: 0, left_ms: ttl_ms };
        let before = self.values.insert(key.to_owned(), (TimedValue::new(now_ms, value), scope));
        if scope == LiveScope::Cluster || before.is_some_and(|(_, was)| was == LiveScope::Cluster) {
            self.enqueue(key);
        }
        Ok(())
    }

    pub(super) fn remove(&mut self, key: &str) {
        if let Some((_, LiveScope::Cluster)) = self.values.remove(key) {
            self.enqueue(key);
        }
    }

    fn enqueue(&mut self, key: &str) {
        self.counter += 1;
        for watcher in self.watchers.values_mut().filter(|one| is_watched(&one.prefixes, key)) {
            watcher.waiting.entry(key.to_owned()).or_insert(self.counter);
        }
        // Removed keys pile up for one that does not keep pace; beginning again is shorter.
        self.watchers.retain(|_, watcher| watcher.waiting.len() <= 2 * VALUES_MAX);
    }

    pub(super) fn get(&self, now_ms: u64, key: &str) -> Option<&TimedValue> {
        self.values.get(key).map(|(value, _)| value).filter(|value| value.is_alive(now_ms))
    }

    /// Watchers know when a value expires, and are not told.
    pub(super) fn expire(&mut self, now_ms: u64) {
        self.watchers.retain(|_, one| now_ms.saturating_sub(one.asked_ms) < WATCHER_TIMEOUT_MS);

        self.values.retain(|_, (value, _)| value.is_alive(now_ms));
    }

    /// Returns the watch that the request belongs to.
    pub(super) fn handle_request(&mut self, now_ms: u64, from: NodeId, asked: LiveRequest) -> u64 {
        let prefixes = match asked {
            LiveRequest::Begin { prefixes } => prefixes,
            LiveRequest::Next { watch } => {
                if let Some(watcher) = self.watchers.get_mut(&from) {
                    watcher.asked_ms = now_ms;
                }
                return watch;
            }
        };
        self.watchers.remove(&from);
        if self.watchers.len() >= WATCHERS_MAX {
            let oldest = self.watchers.iter().min_by_key(|(_, watcher)| watcher.asked_ms);
            oldest.map(|(node, _)| *node).and_then(|node| self.watchers.remove(&node));
        }
        let shared = self.values.iter().filter(|(_, (_, scope))| *scope == LiveScope::Cluster);
        let keys = shared.map(|(key, _)| key).filter(|key| is_watched(&prefixes, key));
        let waiting = keys.map(|key| (key.clone(), FIRST_TURN)).collect();
        self.counter += 1;
        let watcher = Watcher { id: self.counter, prefixes, waiting, asked_ms: now_ms };
        self.watchers.insert(from, watcher);
        self.counter
    }

    /// Whether there is a reason to answer now.
    pub(super) fn is_due(&self, from: NodeId, watch: u64) -> bool {
        self.watchers.get(&from).is_none_or(|one| one.id != watch || !one.waiting.is_empty())
    }

    /// What has waited longest. A watcher that does not get it begins again.
    pub(super) fn reply(&mut self, now_ms: u64, from: NodeId, watch: u64) -> LiveReply {
        let Some(watcher) = self.watchers.get_mut(&from).filter(|one| one.id == watch) else {
            return LiveReply::UnknownWatch;
        };
        let mut keys: Vec<_> = watcher.waiting.iter().map(|(key, turn)| (*turn, key)).collect();
        keys.sort_unstable();
        let (mut values, mut size) = (Vec::new(), 0);
        for (_, key) in keys {
            let shared = self.values.get(key).filter(|(_, scope)| *scope == LiveScope::Cluster);
            let value = shared.map(|(value, _)| value.sent(now_ms));
            size += key.len() + value.as_ref().map_or(0, |one| one.bytes.len());
            size += VALUE_OVERHEAD_BYTES;
            values.push((key.clone(), value));
            if size > UPDATE_BYTES_MAX {
                break;
            }
        }
        for (key, _) in &values {
            watcher.waiting.remove(key);
        }
        let is_complete = watcher.waiting.values().all(|turn| *turn != FIRST_TURN);
        LiveReply::Update(LiveUpdate { watch, values, is_complete })
    }
}
