//! What talk-back gives the program.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_ops::doctor::Snapshot;
use weir_ops::{Metrics, Scrape};

use super::api;
use super::line::Loudspeakers;

#[derive(Debug, Default)]
pub struct CameraTalkMetrics {
    lines: u64,
}

impl Metrics for CameraTalkMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_camera_talks", "Cameras whose loudspeaker is open.", self.lines);
    }
}

pub struct CameraTalkFeature;

impl Feature for CameraTalkFeature {
    type State = Loudspeakers;
    type Metrics = CameraTalkMetrics;

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<Loudspeakers>> {
        api::routes()
    }

    fn user_tasks() -> Vec<TaskSource<Loudspeakers>> {
        Vec::new()
    }

    fn endpoints(speakers: &Arc<Loudspeakers>, registry: &mut Registry) {
        api::endpoints(speakers, registry);
    }

    fn start(_: &Arc<Loudspeakers>, _: &Tasks) {}

    fn maintain(_: &Arc<Loudspeakers>, _: &Tasks) {}

    async fn metrics(speakers: &Loudspeakers) -> CameraTalkMetrics {
        CameraTalkMetrics { lines: speakers.lines().len() as u64 }
    }

    async fn findings(_: &Loudspeakers, _: &mut Snapshot) {}
}
