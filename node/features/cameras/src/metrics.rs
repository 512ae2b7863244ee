//! The metrics of cameras and video.

use weir_ops::{Counted, Metrics, Scrape};
use weir_video::camera::SourceStats;

use crate::state::VideoApi;

#[derive(Debug, Default)]
pub struct VideoMetrics {
    /// Cameras that are watched here or sent on.
    feeds: u64,
    /// Views of the site's own cameras that are open.
    cameras: u64,
    streams_in: u64,
    streams_out: u64,
    /// In browsers.
    viewers: u64,
    /// Pictures that are sent as MP4.
    players: u64,
    transcodes: u64,
    sources: SourceStats,
    /// Between nodes, by direction and fate.
    datagrams: Vec<Counted>,
    bytes: Vec<Counted>,
    /// Blocks of a picture that lacked datagrams, by what became of them.
    blocks: Vec<Counted>,
    rung_changes: u64,
    keys_asked: u64,
    deaths: Vec<Counted>,
}

impl Metrics for VideoMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_pictures", "Cameras watched here or sent on.", self.feeds);
        let help = "Views of the site's own cameras that are open.";
        scrape.gauge("weir_camera_views", help, self.cameras);
        let help = "Pictures that come from other nodes.";
        scrape.gauge("weir_picture_streams_in", help, self.streams_in);
        let help = "Pictures that go to other nodes.";
        scrape.gauge("weir_picture_streams_out", help, self.streams_out);
        scrape.gauge("weir_picture_viewers", "Browsers that watch.", self.viewers);
        let help = "Pictures sent to browsers as MP4.";
        scrape.gauge("weir_picture_mp4_viewers", help, self.players);
        let help = "Pictures encoded again for viewers.";
        scrape.gauge("weir_picture_transcodes", help, self.transcodes);
        scrape.gauge("weir_camera_pushes", "Devices that push a picture.", self.sources.pushing);
        let help = "Pushes refused for a wrong camera or key.";
        scrape.counter("weir_camera_pushes_refused_total", help, self.sources.pushes_refused);
        let help = "Deaths of the worker that unpacks cameras' streams.";
        scrape.counter("weir_camera_worker_deaths_total", help, self.sources.worker_deaths);
        let help = "Datagrams of pictures between nodes.";
        scrape.counter_by("weir_picture_datagrams_total", help, "fate", &self.datagrams);
        let help = "Pictures between nodes, in bytes.";
        scrape.counter_by("weir_picture_bytes_total", help, "direction", &self.bytes);
        let help = "Blocks of pictures that arrived with gaps.";
        scrape.counter_by("weir_picture_blocks_total", help, "fate", &self.blocks);
        let help = "How often a picture became larger or smaller.";
        scrape.counter("weir_picture_rung_changes_total", help, self.rung_changes);
        let help = "Key frames asked of cameras.";
        scrape.counter("weir_picture_keys_asked_total", help, self.keys_asked);
        scrape.thread_deaths(&self.deaths);
    }
}

pub(crate) fn measure(api: &VideoApi) -> VideoMetrics {
    let (videos, viewers) = (api.video.videos.stats(), api.video.viewer_stats());
    VideoMetrics {
        deaths: vec![("video", videos.deaths), ("viewers", viewers.deaths)],
        feeds: videos.feeds,
        cameras: videos.cameras,
        streams_in: videos.streams_in,
        streams_out: videos.streams_out,
        viewers: viewers.viewers,
        players: api.video.players() as u64,
        transcodes: videos.transcodes,
        sources: api.video.videos.sources.stats(),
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
    }
}
