//! Stations and their readings as Prometheus sees them.

use prometheus::Registry;

use crate::media::{Counted, by_word, gauge};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct WaterReading {
    /// Those whose readings this node keeps.
    pub stations: u64,
    pub stations_stale: u64,
    /// By what became of them.
    pub frames: Vec<Counted>,
    /// By whether they are good.
    pub readings: Vec<Counted>,
    /// `None`: the node reads none.
    pub database_up: Option<bool>,
}

pub(crate) fn water(registry: &Registry, reading: &WaterReading) -> prometheus::Result<()> {
    gauge(registry, "weir_stations", "Stations whose readings this node keeps.", reading.stations)?;
    let help = "Those of them without a fresh reading.";
    gauge(registry, "weir_stations_stale", help, reading.stations_stale)?;
    let help = "SL 651 frames, by what became of them.";
    by_word(registry, "weir_station_frames_total", help, "fate", &reading.frames)?;
    let help = "New readings that came in at this node.";
    by_word(registry, "weir_readings_total", help, "mark", &reading.readings)?;
    let help = "1 while the hydrological database can be read.";
    reading
        .database_up
        .map_or(Ok(()), |up| gauge(registry, "weir_hydrological_database_up", help, up.into()))
}
