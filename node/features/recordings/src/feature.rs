//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_ops::Reading;
use weir_ops::doctor::Snapshot;

use crate::state::RecordingsApi;

pub struct RecordingsFeature;

impl Feature for RecordingsFeature {
    type State = RecordingsApi;

    const RECORDS: &'static [RecordKind] = crate::records::RECORDS;

    fn routes() -> Vec<Route<RecordingsApi>> {
        crate::routes::routes()
    }

    fn endpoints(_: &Arc<RecordingsApi>, _: &mut Registry) {}

    fn start(_: &Arc<RecordingsApi>, _: &Tasks) {}

    fn maintain(_: &Arc<RecordingsApi>, _: &Tasks) {}

    async fn metrics(api: &RecordingsApi, reading: &mut Reading) {
        let counters = &api.recordings.counters;
        let load = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        reading.records.recording = load(&counters.active);
        reading.records.recording_bytes = load(&counters.bytes);
        reading.records.parts = vec![
            ("saved", load(&counters.saved)),
            ("incomplete", load(&counters.incomplete)),
            ("copied", load(&counters.copied)),
            ("removed", load(&counters.removed)),
        ];
    }

    async fn findings(_: &RecordingsApi, _: &mut Snapshot) {}
}
