//! Which of a site's numbers are signed in at consoles of other sites. Time is an argument.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use weir_model::id::SiteId;

/// A lease outlasts two renewals that are lost.
const LEASE_TIMEOUT: Duration = Duration::from_secs(35);
/// Sites that ring for one number.
const SITES_MAX: usize = 4;

#[derive(Debug, Default)]
pub(crate) struct Leases(BTreeMap<SiteId, (Instant, BTreeSet<String>)>);

impl Leases {
    /// Replaces all that the site has said before.
    pub(crate) fn renew(&mut self, now: Instant, site: SiteId, numbers: BTreeSet<String>) {
        self.0.insert(site, (now, numbers));
        self.0.retain(|_, (at, numbers)| !numbers.is_empty() && !is_expired(*at, now));
    }

    /// Each number with a site where it is signed in.
    pub(crate) fn all(&self, now: Instant) -> impl Iterator<Item = (&String, &SiteId)> {
        let valid = self.0.iter().filter(move |(_, (at, _))| !is_expired(*at, now));
        valid.flat_map(|(site, (_, numbers))| numbers.iter().map(move |number| (number, site)))
    }

    pub(crate) fn sites_of(&self, now: Instant, number: &str) -> Vec<SiteId> {
        let of_number = self.all(now).filter(|(one, _)| *one == number);
        of_number.map(|(_, site)| site.clone()).take(SITES_MAX).collect()
    }
}

fn is_expired(renewed: Instant, now: Instant) -> bool {
    now.saturating_duration_since(renewed) >= LEASE_TIMEOUT
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_rings_elsewhere_until_its_person_leaves_or_the_site_falls_silent() {
        let [r3, r5] = ["R3", "R5"].map(|site| SiteId::new(site).unwrap());
        let numbers = |all: &[&str]| all.iter().map(|one| (*one).to_owned()).collect();
        let (mut leases, began) = (Leases::default(), Instant::now());
        let at = |seconds| began + Duration::from_secs(seconds);
        leases.renew(at(0), r3.clone(), numbers(&["1101", "1102"]));
        leases.renew(at(5), r5.clone(), numbers(&["1101"]));
        assert_eq!(leases.sites_of(at(5), "1101"), [r3.clone(), r5.clone()]);
        leases.renew(at(10), r3.clone(), numbers(&["1102"]));
        assert_eq!(leases.sites_of(at(10), "1101"), [r5]);
        assert_eq!(leases.sites_of(at(40), "1101"), []);
        assert_eq!(leases.sites_of(at(40), "1102"), [r3]);
    }
}
