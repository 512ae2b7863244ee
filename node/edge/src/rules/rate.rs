//! Rate limits, by the generic cell rate algorithm: the whole state of one is a point in time.

use std::collections::HashMap;
use std::net::IpAddr;
use std::num::NonZeroU32;
use std::time::{Duration, Instant};

/// The allowance of this long may be used at once, as when a whole team opens a link.
const BURST_WINDOW: Duration = Duration::from_secs(5);
/// Networks that are counted apart; further ones share one allowance.
const NETWORKS_MAX: usize = 65_536;
/// A flood of new addresses must not cause a pass over the table for each one.
const SWEEP_INTERVAL: Duration = Duration::from_secs(1);

/// The time until which an allowance has been used.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Allowance(Instant);

impl Allowance {
    pub(crate) fn full(now: Instant) -> Self {
        Self(now)
    }

    /// What is left after `cost`, if there is enough.
    fn after(self, now: Instant, per_s: NonZeroU32, cost: u32) -> Option<Self> {
        let until = self.0.max(now) + Duration::from_secs(cost.into()) / per_s.get();
        (until <= now + BURST_WINDOW).then_some(Self(until))
    }

    pub(crate) fn take(&mut self, now: Instant, per_s: NonZeroU32, cost: u32) -> bool {
        self.after(now, per_s, cost).map(|left| *self = left).is_some()
    }
}

/// Which limit was reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exceeded {
    Address,
    Total,
}

/// A limit for each network and one for all. What either refuses counts against neither.
#[derive(Debug)]
pub struct RateLimiter {
    network_per_s: NonZeroU32,
    total_per_s: NonZeroU32,
    networks: HashMap<IpAddr, Allowance>,
    overflow: Allowance,
    total: Allowance,
    swept: Instant,
}

impl RateLimiter {
    pub fn new(now: Instant, network_per_s: NonZeroU32, total_per_s: NonZeroU32) -> Self {
        let (full, networks) = (Allowance::full(now), HashMap::new());
        Self { network_per_s, total_per_s, networks, overflow: full, total: full, swept: now }
    }

    /// # Errors
    /// When the address or all together have asked too often.
    pub fn admit(&mut self, now: Instant, address: IpAddr) -> Result<(), Exceeded> {
        if now >= self.swept + SWEEP_INTERVAL {
            self.networks.retain(|_, allowance| allowance.0 > now);
            self.swept = now;
        }
        let network = weir_listener::network(address);
        let has_room = self.networks.len() < NETWORKS_MAX || self.networks.contains_key(&network);
        let own = match has_room {
            true => self.networks.entry(network).or_insert(Allowance::full(now)),
            false => &mut self.overflow,
        };
        let left = own.after(now, self.network_per_s, 1).ok_or(Exceeded::Address)?;
        if !self.total.take(now, self.total_per_s, 1) {
            return Err(Exceeded::Total);
        }
        *own = left;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use proptest::prelude::*;

    use super::*;

    fn limiter(now: Instant, network: u32, total: u32) -> RateLimiter {
        RateLimiter::new(now, network.try_into().unwrap(), total.try_into().unwrap())
    }

    fn admitted(limiter: &mut RateLimiter, now: Instant, address: &str, tries: usize) -> usize {
        (0..tries).filter(|_| limiter.admit(now, address.parse().unwrap()).is_ok()).count()
    }

    #[test]
    fn one_address_that_floods_takes_nothing_from_the_others() {
        let now = Instant::now();
        let mut limits = limiter(now, 10, 25);
        assert_eq!(admitted(&mut limits, now, "192.0.2.1", 10_000), 50);
        assert_eq!(admitted(&mut limits, now, "::ffff:192.0.2.1", 1), 0);
        assert_eq!(admitted(&mut limits, now, "2001:db8::1", 30), 30);
        assert_eq!(admitted(&mut limits, now, "2001:db8::2", 30), 20, "the same /64");
        assert_eq!(admitted(&mut limits, now, "2001:db8:0:1::1", 30), 25, "the rest of the total");
        assert_eq!(limits.admit(now, [192, 0, 2, 9].into()), Err(Exceeded::Total));
        assert_eq!(admitted(&mut limits, now + Duration::from_secs(1), "192.0.2.1", 99), 10);
    }

    #[test]
    fn a_flood_of_addresses_fills_no_memory_and_is_forgotten() {
        let now = Instant::now();
        let mut limits = limiter(now, 1, 1_000_000);
        let tries = (0..70_000).map(|bits| limits.admit(now, Ipv4Addr::from_bits(bits).into()));
        assert_eq!(tries.flatten().count(), NETWORKS_MAX + 5);
        assert_eq!(limits.networks.len(), NETWORKS_MAX);
        assert_eq!(admitted(&mut limits, now + BURST_WINDOW, "192.0.2.1", 9), 5);
        assert_eq!(limits.networks.len(), 1);
    }

    proptest! {
        #[test]
        fn no_pattern_gets_more_than_the_rate_and_one_burst(
            pauses in proptest::collection::vec(0..300_u64, 1..400),
        ) {
            let start = Instant::now();
            let (mut limits, mut ms, mut count) = (limiter(start, 4, 100), 0, 0);
            for pause in pauses {
                ms += pause;
                count += admitted(&mut limits, start + Duration::from_millis(ms), "192.0.2.1", 3);
                prop_assert!(count as u64 <= 20 + ms * 4 / 1_000);
            }
        }
    }
}
