//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::clock_and_random;
use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_ops::doctor::Snapshot;
use weir_ops::{Reading, WaterMetrics};

use crate::state::WaterApi;

pub struct WaterFeature;

impl Feature for WaterFeature {
    type State = WaterApi;

    const RECORDS: &'static [RecordKind] = crate::records::RECORDS;

    fn routes() -> Vec<Route<WaterApi>> {
        crate::routes::routes()
    }

    fn endpoints(api: &Arc<WaterApi>, registry: &mut Registry) {
        crate::endpoints::endpoints(api, registry);
    }

    fn start(api: &Arc<WaterApi>, tasks: &Tasks) {
        api.water.start(&api.config.gauges, &tasks.tracker, &tasks.stop);
    }

    fn maintain(_: &Arc<WaterApi>, _: &Tasks) {}

    async fn metrics(api: &WaterApi, reading: &mut Reading) {
        reading.water = measure(api);
    }

    async fn findings(api: &WaterApi, seen: &mut Snapshot) {
        seen.database_fault = api.water.database_problem();
    }
}

fn measure(api: &WaterApi) -> WaterMetrics {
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
        command: *api.records.command.borrow(),
        frames: state
            .remarks
            .counts
            .iter()
            .map(|(fate, count)| (fate.words()[0], *count))
            .collect(),
        readings: vec![("good", state.added - state.marked), ("marked", state.marked)],
        database_up: state.database.as_ref().map(|one| one.is_up),
        database_tables_refused: state.database.as_ref().map_or(0, |one| one.tables_refused),
    }
}
