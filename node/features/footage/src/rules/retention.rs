//! Which parts are removed: those whose time is up, and the oldest when footage exceeds its quota.
//! What an incident pins is never removed, and may exceed the quota: recording goes on while the
//! disk has room.

use std::collections::BTreeSet;
use std::ops::Range;

use weir_consensus::blob::BlobId;
use weir_model::directory::Directory;
use weir_model::id::{RecordId, SiteId, WallMs};
use weir_rules::incident::IncidentExtent;

use super::part::{FootageGap, PART_DURATION_MAX_MS, source_id};
use super::record::DAY_MS;

pub(crate) const USUAL_DAYS: u32 = 30;
/// People are told when incidents pin so much of the quota.
pub(crate) const PINNED_PERCENT_MAX: u64 = 80;
/// An incident also pins what led up to it.
const PIN_LEAD_DURATION_MS: u64 = 30_000;
/// Footage leaves a tenth of its disk, or so much, to the journal and to calls.
const RESERVE_MAX_BYTES: u64 = 4 << 30;

pub(crate) fn quota_bytes(gigabytes: Option<u32>, disk_bytes: u64) -> u64 {
    gigabytes.map_or(disk_bytes / 10 * 3, |gigabytes| u64::from(gigabytes) * 1_000_000_000)
}

pub(crate) fn has_room((free, all): (u64, u64)) -> bool {
    free > reserve_bytes(all)
}

fn reserve_bytes(disk_bytes: u64) -> u64 {
    (disk_bytes / 10).min(RESERVE_MAX_BYTES)
}

/// What footage takes, and may take.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FootageUsage {
    pub(crate) quota: u64,
    pub(crate) used: u64,
    /// What cannot be removed for room: pinned parts, copies and clips.
    pub(crate) held: u64,
}

impl FootageUsage {
    /// What is held counts only up to a share of the quota, so other footage always has the rest.
    /// That rest goes first when the disk comes near its reserve.
    pub(crate) fn allowed_bytes(self, (free, all): (u64, u64)) -> u64 {
        let beyond = self.held.saturating_sub(self.quota / 100 * PINNED_PERCENT_MAX);
        let fits = self.used.saturating_add(free).saturating_sub(2 * reserve_bytes(all));
        self.quota.saturating_add(beyond).min(fits).max(self.quota)
    }
}

/// The times at which a part must have begun to be pinned.
#[derive(Debug, Default)]
pub(crate) struct PinnedTimes(pub(crate) Vec<Range<u64>>);

impl PinnedTimes {
    /// By the incidents of one site, or of all.
    pub(crate) fn of(incidents: &[IncidentExtent], site: Option<&SiteId>) -> Self {
        let concerned =
            incidents.iter().filter(|one| site.is_none_or(|site| one.sites.contains(site)));
        let times = concerned.map(|one| {
            let from = one.from.0.saturating_sub(PIN_LEAD_DURATION_MS + PART_DURATION_MAX_MS);
            from..one.until.map_or(u64::MAX, |until| until.plus_ms(1).0)
        });
        Self(times.collect())
    }

    pub(crate) fn contains(&self, began: WallMs) -> bool {
        self.0.iter().any(|times| times.contains(&began.0))
    }
}

/// What incidents pin of one site's footage. Field units and guests of the sites below come in
/// through its edge, so the incidents of those sites pin whatever is not one of its cameras.
#[derive(Debug)]
pub(crate) struct SitePins {
    own: PinnedTimes,
    /// By the incidents of the site and of all below it.
    pub(crate) widest: PinnedTimes,
    cameras: BTreeSet<RecordId>,
}

impl SitePins {
    pub(crate) fn of(incidents: &[IncidentExtent], site: &SiteId, directory: &Directory) -> Self {
        let is_within =
            |one: &SiteId| one == site || directory.chain_of_command(one).contains(site);
        let within = incidents.iter().filter(|one| one.sites.iter().any(is_within));
        let cameras = directory.cameras.values().filter(|camera| camera.site == *site);
        Self {
            own: PinnedTimes::of(incidents, Some(site)),
            widest: PinnedTimes::of(&within.cloned().collect::<Vec<_>>(), None),
            cameras: cameras.map(|camera| source_id(site, &camera.id)).collect(),
        }
    }

    pub(crate) fn holds(&self, part: BlobId) -> bool {
        let times = if self.cameras.contains(&part.record) { &self.own } else { &self.widest };
        times.contains(part.began)
    }
}

/// One look at parts, the oldest first.
#[derive(Debug)]
pub(crate) struct Sweep {
    now: WallMs,
    pins: PinnedTimes,
    /// What has yet to go for room.
    pub(crate) excess_bytes: u64,
    first_expired: Option<WallMs>,
}

impl Sweep {
    /// Beyond the quota it makes a fiftieth of it free, so that it is not needed again at once.
    pub(crate) fn new(now: WallMs, pins: PinnedTimes, used: u64, quota: u64) -> Self {
        let excess_bytes = if used > quota { used - (quota - quota / 50) } else { 0 };
        Self { now, pins, excess_bytes, first_expired: None }
    }

    /// A day's worth goes for its age at a time, so that a clock that is wrong for a while does not
    /// cost the archive.
    pub(crate) fn judge(&mut self, began: WallMs, bytes: u64, days: u32) -> Option<FootageGap> {
        if self.pins.contains(began) {
            return None;
        }
        let is_expired = self.now.since(began) >= u64::from(days) * DAY_MS
            && began.since(*self.first_expired.get_or_insert(began)) < DAY_MS;
        let cause = match is_expired {
            true => FootageGap::Expired,
            false => (self.excess_bytes > 0).then_some(FootageGap::OverQuota)?,
        };
        self.excess_bytes = self.excess_bytes.saturating_sub(bytes);
        Some(cause)
    }
}
