//! Who may go on: a bucket for each source, filled by time. Pure; refuses to
//! grow, and lets newcomers share one bucket when it is full of others.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Mutex, PoisonError};

/// Whose bucket. An IPv6 customer has a /64 of addresses, so that is one source.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ThrottleKey {
    Source(IpAddr),
    /// One number as spoken for by one source.
    Number(IpAddr, String),
    /// All that found no room.
    Others,
}

impl ThrottleKey {
    pub(crate) fn source(ip: IpAddr) -> Self {
        Self::Source(network(ip))
    }

    pub(crate) fn number(ip: IpAddr, number: &str) -> Self {
        Self::Number(network(ip), number.into())
    }
}

/// A source as bits, the same ones for all that share a bucket.
pub(crate) fn origin(ip: IpAddr) -> u128 {
    match network(ip) {
        IpAddr::V4(v4) => v4.to_ipv6_mapped().to_bits(),
        IpAddr::V6(v6) => v6.to_bits(),
    }
}

fn network(ip: IpAddr) -> IpAddr {
    match ip.to_canonical() {
        IpAddr::V6(v6) => IpAddr::V6(Ipv6Addr::from_bits(v6.to_bits() & !u128::from(u64::MAX))),
        v4 => v4,
    }
}

#[derive(Debug, Clone, Copy)]
struct Bucket {
    /// In thousandths of a piece.
    level_milli: u64,
    at_ms: u64,
}

/// Buckets of one size.
#[derive(Debug)]
pub(crate) struct Throttle {
    burst_milli: u64,
    per_s_milli: u64,
    buckets_max: usize,
    buckets: BTreeMap<ThrottleKey, Bucket>,
}

impl Throttle {
    /// `burst` at once, then one every `1000 / per_s_milli` seconds.
    pub(crate) fn new(burst: u32, per_s_milli: u64, most: usize) -> Self {
        let burst_milli = u64::from(burst.max(1)) * 1000;
        Self {
            burst_milli,
            per_s_milli: per_s_milli.max(1),
            buckets_max: most.max(1),
            buckets: BTreeMap::new(),
        }
    }

    fn level(&self, bucket: Bucket, now_ms: u64) -> u64 {
        let passed_ms = now_ms.saturating_sub(bucket.at_ms);
        let gained = passed_ms.saturating_mul(self.per_s_milli) / 1000;
        bucket.level_milli.saturating_add(gained).min(self.burst_milli)
    }

    /// The key under which this one is counted.
    fn bucket_key(&mut self, now_ms: u64, key: &ThrottleKey) -> ThrottleKey {
        if self.buckets.contains_key(key) || self.buckets.len() < self.buckets_max {
            return key.clone();
        }
        // Full buckets say nothing that a new one would not.
        let (burst, buckets) = (self.burst_milli, std::mem::take(&mut self.buckets));
        let saved = buckets.into_iter().filter(|(_, b)| self.level(*b, now_ms) < burst);
        self.buckets = saved.collect();
        if self.buckets.len() < self.buckets_max { key.clone() } else { ThrottleKey::Others }
    }

    /// Whether there is a piece left, taking none.
    pub(crate) fn has(&self, now_ms: u64, key: &ThrottleKey) -> bool {
        self.buckets.get(key).is_none_or(|bucket| self.level(*bucket, now_ms) >= 1000)
    }

    /// Takes a piece if there is one.
    pub(crate) fn take(&mut self, now_ms: u64, key: &ThrottleKey) -> bool {
        let key = self.bucket_key(now_ms, key);
        let full = Bucket { level_milli: self.burst_milli, at_ms: now_ms };
        let bucket = self.buckets.get(&key).copied().unwrap_or(full);
        let level_milli = self.level(bucket, now_ms);
        let taken = level_milli >= 1000;
        // Below a piece the clock goes on from where it stood, so that many
        // refused ones do not round the gain away.
        if taken {
            self.buckets.insert(key, Bucket { level_milli: level_milli - 1000, at_ms: now_ms });
        }
        taken
    }

    /// For keys that guard nothing: forgets them all, where the next would find no room.
    pub(crate) fn clear_if_full(&mut self) {
        if self.buckets.len() >= self.buckets_max {
            self.buckets.clear();
        }
    }

    #[cfg(test)]
    pub(crate) fn len(&self) -> usize {
        self.buckets.len()
    }
}

/// Buckets of several tasks, so that one who opens many connections is one.
#[derive(Debug, Clone)]
pub(crate) struct SharedThrottle(Arc<Mutex<Throttle>>);

impl SharedThrottle {
    pub(crate) fn new(throttle: Throttle) -> Self {
        Self(Arc::new(Mutex::new(throttle)))
    }

    pub(crate) fn take(&self, now_ms: u64, key: &ThrottleKey) -> bool {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).take(now_ms, key)
    }
}
