//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_ops::doctor::Snapshot;

use crate::metrics::{self, VideoMetrics};
use crate::state::VideoApi;

pub struct CamerasFeature;

impl Feature for CamerasFeature {
    type State = VideoApi;
    type Metrics = VideoMetrics;

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<VideoApi>> {
        crate::routes::routes()
    }

    fn user_tasks() -> Vec<TaskSource<VideoApi>> {
        Vec::new()
    }

    fn endpoints(api: &Arc<VideoApi>, registry: &mut Registry) {
        crate::endpoints::endpoints(api, registry);
    }

    fn start(_: &Arc<VideoApi>, _: &Tasks) {}

    fn maintain(api: &Arc<VideoApi>, tasks: &Tasks) {
        tasks.spawn_until_stopped(crate::api::passwords::keep_comparing(api.clone()));
    }

    async fn metrics(api: &VideoApi) -> VideoMetrics {
        metrics::measure(api)
    }

    async fn findings(_: &VideoApi, _: &mut Snapshot) {}
}
