//! Stations and their limits as they were during a span, from the history of the directory.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use weir_model::cluster::State;
use weir_model::directory::{Station, Threshold};
use weir_model::id::{StationId, WallMs};

/// Each costs a copy of the directory. Limits before the oldest of them are assumed.
const VERSIONS_MAX: usize = 32;

#[derive(Debug, Clone)]
pub struct StationHistory {
    /// As it last was during the span.
    pub newest: Station,
    /// From each time on, the oldest first. `None`: the directory did not have it.
    pub versions: Vec<(WallMs, Option<Station>)>,
}

impl StationHistory {
    /// A station of which one version is known, from `since` on.
    pub fn new(since: WallMs, station: Station) -> Self {
        Self { newest: station.clone(), versions: vec![(since, Some(station))] }
    }

    fn add(&mut self, since: WallMs, station: Option<Station>) {
        if let Some(station) = &station {
            self.newest = station.clone();
        }
        self.versions.push((since, station));
        self.versions.dedup_by(|later, earlier| later.1 == earlier.1);
    }

    pub fn at(&self, at: WallMs) -> Option<&Station> {
        self.versions.iter().rfind(|(since, _)| *since <= at)?.1.as_ref()
    }

    /// The limits of all its versions.
    pub fn thresholds(&self) -> impl Iterator<Item = &Threshold> {
        self.versions.iter().filter_map(|(_, one)| one.as_ref()).flat_map(|one| &one.thresholds)
    }
}

pub struct PastStations {
    /// The directory's version at the end of the span, or else the oldest that is kept.
    pub last_version: u64,
    /// Before this time the history does not say which limits held.
    pub known_from: WallMs,
    pub stations: BTreeMap<StationId, StationHistory>,
}

impl PastStations {
    /// It copies the directory several times, so call it where it may block.
    pub fn new(
        state: &State,
        span: RangeInclusive<WallMs>,
        is_wanted: impl Fn(&Station) -> bool,
    ) -> Self {
        let (mut versions, mut last, mut oldest) = (Vec::new(), None, None);
        for (revision, edits) in state.revisions(u64::MAX) {
            oldest = Some((revision.at, revision.version));
            if revision.at > *span.end() {
                continue;
            }
            last = last.or(oldest);
            if revision.at <= *span.start() || versions.len() == VERSIONS_MAX {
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
        let mut stations = BTreeMap::<StationId, StationHistory>::new();
        for (at, version) in versions.into_iter().rev() {
            let then = state.directory_at(version).unwrap_or_default();
            let mut then: BTreeMap<_, _> =
                then.stations().filter(|(_, one)| is_wanted(one)).collect();
            for (id, known) in &mut stations {
                known.add(at, then.remove(id));
            }
            stations.extend(then.into_iter().map(|(id, one)| (id, StationHistory::new(at, one))));
        }
        Self { last_version: last.unwrap_or(oldest).1, known_from: oldest.0, stations }
    }
}
