//! What this crate gives the program: records, routes, its watch and metrics.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_ops::doctor::Snapshot;
use weir_ops::{Counted, Metrics, Scrape};

use crate::state::{PatrolCounters, Patrols};

#[derive(Default)]
pub struct PatrolMetrics {
    running: u64,
    missed: u64,
    reports: Vec<Counted>,
}

impl Metrics for PatrolMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_patrols_running", "Patrols that this node watches.", self.running);
        let help = "Rounds without a report, for which this node has rung a team's leader.";
        scrape.counter("weir_patrol_rounds_missed_total", help, self.missed);
        let help = "Patrol reports that this node has taken, by finding: danger or none.";
        scrape.counter_by("weir_patrol_reports_total", help, "finding", &self.reports);
    }
}

pub struct PatrolsFeature;

impl Feature for PatrolsFeature {
    type State = Patrols;
    type Metrics = PatrolMetrics;

    const RECORDS: &'static [RecordKind] = crate::records::RECORDS;

    fn routes() -> Vec<Route<Patrols>> {
        crate::routes::routes()
    }

    fn user_tasks() -> Vec<TaskSource<Patrols>> {
        Vec::new()
    }

    fn endpoints(_: &Arc<Patrols>, _: &mut Registry) {}

    fn start(_: &Arc<Patrols>, _: &Tasks) {}

    fn maintain(patrols: &Arc<Patrols>, tasks: &Tasks) {
        tasks.spawn_until_stopped(crate::watcher::run(patrols.clone()));
    }

    async fn metrics(patrols: &Patrols) -> PatrolMetrics {
        let PatrolCounters { dangers, all_clears, missed, running } = &patrols.counters;
        let [dangers, all_clears, missed, running] =
            [dangers, all_clears, missed, running].map(|one| one.load(Ordering::Relaxed));
        PatrolMetrics { running, missed, reports: vec![("danger", dangers), ("none", all_clears)] }
    }

    async fn findings(_: &Patrols, _: &mut Snapshot) {}
}
