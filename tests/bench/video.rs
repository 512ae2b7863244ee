//! How pictures cross a dish: frames that arrive and how late, beside SRT over a link of the same
//! kind at the same time. What they cost is measured by `tests/browser/video-cost.mjs`.

use std::time::Duration;

use anyhow::Result;

use crate::report::Report;
use crate::settings::number;
use crate::video_picture;

pub(crate) async fn run(report: &Report) -> Result<()> {
    let lasting = Duration::from_secs(number("BENCH_VIDEO_SECONDS", 90, 600)?.into());
    let names = ["video.satellite.600k.frames", "video.satellite.600k.delay.p95"];
    let outcome = video_picture::run(lasting, report).await;
    report.missing_if(&names, outcome);
    Ok(())
}
