//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_ops::doctor::Snapshot;

use crate::review::metrics::ReviewMetrics;
use crate::state::IncidentsApi;

pub struct IncidentsFeature;

impl Feature for IncidentsFeature {
    type State = IncidentsApi;
    type Metrics = ReviewMetrics;

    const RECORDS: &'static [RecordKind] = crate::records::RECORDS;

    fn routes() -> Vec<Route<IncidentsApi>> {
        crate::routes::routes()
    }

    fn user_tasks() -> Vec<TaskSource<IncidentsApi>> {
        crate::review::user_tasks::sources()
    }

    fn endpoints(_: &Arc<IncidentsApi>, _: &mut Registry) {}

    fn start(_: &Arc<IncidentsApi>, _: &Tasks) {}

    fn maintain(_: &Arc<IncidentsApi>, _: &Tasks) {}

    async fn metrics(api: &IncidentsApi) -> ReviewMetrics {
        ReviewMetrics::read(&api.records).await
    }

    async fn findings(_: &IncidentsApi, _: &mut Snapshot) {}
}
