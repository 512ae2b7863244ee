//! The limits by which a summary judges a station: those that held at the time of a reading.

use weir_model::directory::{Station, Threshold};
use weir_model::id::WallMs;
use weir_water::service::past_stations::StationHistory;

pub(crate) struct JudgedStation {
    pub(crate) history: StationHistory,
    /// Before this time the history of the directory does not say which limits held.
    pub(crate) known_from: WallMs,
}

impl JudgedStation {
    pub(crate) fn newest(&self) -> &Station {
        &self.history.newest
    }

    /// Readings may be older than the station's entry. Its first limits then stand in.
    pub(super) fn limits_at(&self, at: WallMs) -> impl Iterator<Item = &Threshold> {
        let first = self.history.versions.first().map_or(at, |(since, _)| at.max(*since));
        self.history.at(first).unwrap_or(self.newest()).thresholds_at(at)
    }

    pub(super) fn are_limits_known_at(&self, at: WallMs) -> bool {
        at >= self.known_from && self.history.at(at).is_some()
    }
}
