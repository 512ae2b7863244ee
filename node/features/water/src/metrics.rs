//! The metrics of stations and their readings.

use weir_core::clock_and_random;
use weir_ops::{Counted, Metrics, Scrape};

use crate::state::WaterApi;

#[derive(Debug, Default)]
pub struct WaterMetrics {
    /// Those whose readings this node keeps.
    stations: u64,
    pub(crate) stations_stale: u64,
    /// Those that this site has raised and that are not cleared, by kind.
    alarms: Vec<Counted>,
    /// By what became of them.
    frames: Vec<Counted>,
    /// By whether they are good.
    readings: Vec<Counted>,
    /// `None`: the node reads none.
    database_up: Option<bool>,
    database_tables_refused: Option<u64>,
}

impl Metrics for WaterMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_stations", "Stations whose readings this node keeps.", self.stations);
        let help = "Those of them without a fresh reading.";
        scrape.gauge("weir_stations_stale", help, self.stations_stale);
        let help = "Alarms about stations that this site has raised and that are not cleared.";
        scrape.gauge_by("weir_station_alarms", help, "kind", &self.alarms);
        let help = "SL 651 frames, by what became of them.";
        scrape.counter_by("weir_station_frames_total", help, "fate", &self.frames);
        let help = "New readings that came in at this node.";
        scrape.counter_by("weir_readings_total", help, "mark", &self.readings);
        let help = "1 while the hydrological database can be read.";
        scrape.gauge("weir_hydrological_database_up", help, self.database_up);
        let (help, refused) =
            ("Its tables that the login may not read.", self.database_tables_refused);
        scrape.gauge("weir_hydrological_database_tables_refused", help, refused);
    }
}

pub(crate) fn measure(api: &WaterApi) -> WaterMetrics {
    let (book, now) = (api.water.book(), clock_and_random::wall());
    let held: Vec<_> = book.iter().filter(|(_, station)| api.water.holds(station)).collect();
    let state = api.water.state();
    let stale = held.iter().filter(|(id, station)| {
        let newest = state.statuses.get(*id).and_then(|status| status.newest);
        newest.is_none_or(|at| now.since(at) > u64::from(station.stale_after_s) * 1_000)
    });
    let open = api.records.alarms();
    let active = open.iter().filter_map(|(_, alarm)| alarm.active());
    let active = active.filter(|one| one.site == api.config.site);
    let count = |kind| (kind, active.clone().filter(|one| one.kind == kind).count() as u64);
    WaterMetrics {
        alarms: weir_dispatch::water::STATION_ALARM_KINDS.map(count).into(),
        stations: held.len() as u64,
        stations_stale: stale.count() as u64,
        frames: state
            .remarks
            .counts
            .iter()
            .map(|(fate, count)| (fate.words()[0], *count))
            .collect(),
        readings: vec![("good", state.added - state.marked), ("marked", state.marked)],
        database_up: state.database.as_ref().map(|one| one.is_up),
        database_tables_refused: state.database.as_ref().map(|one| one.tables_refused),
    }
}
