//! The directory as it was during a span, from its history.

use std::collections::BTreeMap;

use weir_model::cluster::State;
use weir_model::directory::{Directory, Station};
use weir_model::id::{StationId, WallMs};

use super::answer::ReplaySite;
use super::scope::ReplayScope;

/// Each costs a copy of the directory. Limits before the oldest of them are assumed.
const VERSIONS_MAX: usize = 32;

/// A station from each time on, the oldest first. `None`: the directory did not have it.
pub(super) type StationVersions = Vec<(WallMs, Option<Station>)>;

pub(super) struct PastDirectory {
    /// As it was at the end of the span, or else the oldest that is kept. It gives the names.
    pub(super) last: Directory,
    pub(super) known_from: WallMs,
    pub(super) stations: BTreeMap<StationId, StationVersions>,
}

impl PastDirectory {
    pub(super) fn new(state: &State, scope: &ReplayScope) -> Self {
        let (mut versions, mut last, mut oldest) = (Vec::new(), None, None);
        for (revision, edits) in state.revisions(u64::MAX) {
            oldest = Some((revision.at, revision.version));
            if revision.at > scope.until {
                continue;
            }
            last = last.or(oldest);
            if revision.at <= scope.from || versions.len() == VERSIONS_MAX {
                break;
            }
            if edits.iter().any(|edit| edit.key.section == "station") {
                versions.extend(oldest);
            }
        }
        let oldest = oldest.unwrap_or((WallMs(0), state.directory.version));
        // Without limits a flood would look calm, so the oldest also stand for the time before.
        versions.retain(|one| *one != oldest);
        versions.push((WallMs(0), oldest.1));
        let mut stations = BTreeMap::<StationId, StationVersions>::new();
        for (at, version) in versions.into_iter().rev() {
            let then = state.directory_at(version).unwrap_or_default();
            let mut then: BTreeMap<_, _> =
                then.stations().filter(|(_, one)| one.sites().any(|at| scope.has(at))).collect();
            for (id, known) in &mut stations {
                known.push((at, then.remove(id)));
                known.dedup_by(|later, earlier| later.1 == earlier.1);
            }
            stations.extend(then.into_iter().map(|(id, one)| (id, vec![(at, Some(one))])));
        }
        let last = state.directory_at(last.unwrap_or(oldest).1).unwrap_or_default();
        Self { last, known_from: oldest.0, stations }
    }

    pub(super) fn sites(&self, scope: &ReplayScope) -> Vec<ReplaySite> {
        let sites = self.last.sites.values().filter(|site| scope.has(&site.id));
        let sites = sites.map(|site| ReplaySite {
            id: site.id.clone(),
            name_zh: site.name_zh.clone(),
            name_en: site.name_en.clone(),
            class: site.class,
            reports_to: self.last.reports_to(&site.id),
        });
        sites.collect()
    }
}
