//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_ops::doctor::Snapshot;
use weir_ops::{Reading, VideoReading};

use crate::state::VideoApi;

pub struct CamerasFeature;

impl Feature for CamerasFeature {
    type State = VideoApi;

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<VideoApi>> {
        crate::routes::routes()
    }

    fn endpoints(api: &Arc<VideoApi>, registry: &mut Registry) {
        crate::endpoints::endpoints(api, registry);
    }

    fn start(_: &Arc<VideoApi>, _: &Tasks) {}

    fn maintain(_: &Arc<VideoApi>, _: &Tasks) {}

    async fn metrics(api: &VideoApi, reading: &mut Reading) {
        let (videos, viewers) = api.video.stats();
        reading.deaths.extend([("video", videos.deaths), ("viewers", viewers.deaths)]);
        reading.video = VideoReading {
            feeds: videos.feeds,
            cameras: videos.cameras,
            streams_in: videos.streams_in,
            streams_out: videos.streams_out,
            viewers: viewers.viewers,
            datagrams: vec![
                ("sent", videos.datagrams_out),
                ("unsent", videos.datagrams_unsent),
                ("received", videos.datagrams_in),
                ("lost", videos.datagrams_lost),
                ("strange", videos.datagrams_strange),
            ],
            bytes: vec![("sent", videos.bytes_out), ("received", videos.bytes_in)],
            blocks: vec![("repaired", videos.blocks_repaired), ("lost", videos.blocks_lost)],
            rung_changes: videos.rung_changes,
            keys_asked: videos.keys_asked,
        };
    }

    async fn findings(_: &VideoApi, _: &mut Snapshot) {}
}
