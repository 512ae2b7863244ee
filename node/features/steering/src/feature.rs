//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_ops::doctor::Snapshot;

use crate::metrics::{self, SteeringMetrics};
use crate::service::SteeringApi;

pub struct SteeringFeature;

impl Feature for SteeringFeature {
    type State = SteeringApi;
    type Metrics = SteeringMetrics;

    const RECORDS: &'static [RecordKind] = crate::records::RECORDS;

    fn routes() -> Vec<Route<SteeringApi>> {
        crate::routes::routes()
    }

    fn user_tasks() -> Vec<TaskSource<SteeringApi>> {
        Vec::new()
    }

    fn endpoints(api: &Arc<SteeringApi>, registry: &mut Registry) {
        api.endpoints(registry);
    }

    fn start(api: &Arc<SteeringApi>, tasks: &Tasks) {
        crate::automatic::start(api, tasks);
    }

    fn maintain(_: &Arc<SteeringApi>, _: &Tasks) {}

    async fn metrics(api: &SteeringApi) -> SteeringMetrics {
        metrics::measure(api)
    }

    async fn findings(_: &SteeringApi, _: &mut Snapshot) {}
}
