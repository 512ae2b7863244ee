//! What talk-back gives the program.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_ops::doctor::Snapshot;

use super::api;
use super::line::UnitLines;

pub struct TalkFeature;

impl Feature for TalkFeature {
    type State = UnitLines;
    /// The exchange counts these lines and calls with those of consoles.
    type Metrics = ();

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<UnitLines>> {
        api::routes()
    }

    fn user_tasks() -> Vec<TaskSource<UnitLines>> {
        Vec::new()
    }

    fn endpoints(lines: &Arc<UnitLines>, registry: &mut Registry) {
        api::endpoints(lines, registry);
    }

    fn start(_: &Arc<UnitLines>, _: &Tasks) {}

    fn maintain(_: &Arc<UnitLines>, _: &Tasks) {}

    async fn metrics(_: &UnitLines) {}

    async fn findings(_: &UnitLines, _: &mut Snapshot) {}
}
