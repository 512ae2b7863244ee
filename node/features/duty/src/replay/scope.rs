//! The time and the sites that a replay covers.

use weir_model::id::{SiteId, WallMs};

pub(super) const HOUR_DURATION_MS: u64 = 3_600_000;

#[derive(Debug, Clone)]
pub(super) struct ReplayScope {
    pub(super) from: WallMs,
    pub(super) until: WallMs,
    /// An empty list stands for all sites.
    pub(super) sites: Vec<SiteId>,
}

impl ReplayScope {
    pub(super) fn has(&self, site: &SiteId) -> bool {
        self.sites.is_empty() || self.sites.contains(site)
    }

    pub(super) fn overlaps(&self, from_ms: u64, until_ms: Option<u64>) -> bool {
        from_ms <= self.until.0 && until_ms.is_none_or(|until_ms| until_ms >= self.from.0)
    }

    pub(super) fn hours_before(&self, hours: u64) -> WallMs {
        WallMs(self.from.0.saturating_sub(hours * HOUR_DURATION_MS))
    }
}
