//! The directory as it was during a span, from its history.

use std::collections::BTreeMap;

use weir_model::cluster::State;
use weir_model::directory::{Directory, Station};
use weir_model::id::{StationId, WallMs};
use weir_water::service::past_stations::{PastStations, StationHistory};

use super::answer::ReplaySite;
use super::scope::ReplayScope;

pub(super) struct PastDirectory {
    /// As it was at the end of the span, or else the oldest that is kept. It gives the names.
    pub(super) last: Directory,
    pub(super) known_from: WallMs,
    pub(super) stations: BTreeMap<StationId, StationHistory>,
}

impl PastDirectory {
    pub(super) fn new(state: &State, scope: &ReplayScope) -> Self {
        let is_in_scope = |station: &Station| station.sites().any(|site| scope.has(site));
        let PastStations { last_version, known_from, stations } =
            PastStations::new(state, scope.from..=scope.until, is_in_scope);
        Self { last: state.directory_at(last_version).unwrap_or_default(), known_from, stations }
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
