//! Has a confined worker take apart a file that a browser has recorded.

use std::time::Duration;

use tokio::time::timeout;
use weir_media_rules::camera::SourceUnit;
use weir_media_rules::camera::pipe::{
    ConversionTarget, ConvertOrder, DEMUX_OPENING, PACKET_MAX, PipeHead, PipeKind,
};
use weir_media_rules::video::{UnitKind, VideoUnit};

use super::process::{Worker, printable};
use super::sources::Sources;

const DEMUX_TIMEOUT: Duration = Duration::from_secs(40);
/// Several minutes of pictures and sound.
const UNITS_MAX: usize = 50_000;
/// Units outgrow their file only by parameter sets and headers.
const GROWTH_MAX: usize = 2;

#[derive(Debug)]
pub enum DemuxError {
    /// The file holds no picture that can be shown. It is in the demuxer's own words.
    Damaged(String),
    /// The worker has failed, and another attempt may succeed.
    Failed(String),
}

impl Sources {
    /// The units of a WebM or fragmented MP4 file, up to any damage, with its own times.
    /// Pictures that the file says to turn come upright.
    /// Each call starts a process, so the caller bounds how many run at once.
    ///
    /// # Errors
    /// When there is no key frame among them, or the worker fails.
    pub async fn demux(&self, file: &[u8]) -> Result<Vec<SourceUnit>, DemuxError> {
        let failed = |why: &dyn ToString| DemuxError::Failed(why.to_string());
        let mut worker = Worker::start(&self.converter, DEMUX_OPENING, &self.tasks, &self.stop)
            .map_err(|error| failed(&error))?;
        let head = PipeHead { kind: PipeKind::Packet { track: 0 }, id: 0, at_ns: 0 };
        file.chunks(PACKET_MAX).for_each(|packet| worker.input.send(head, packet));
        worker.input.tell(0, 0, &ConvertOrder::End);
        let collected = timeout(DEMUX_TIMEOUT, collect(&mut worker, file.len() * GROWTH_MAX));
        let (units, quarters) = collected.await.map_err(|late| failed(&late))??;
        drop(worker);
        Ok(if quarters == 0 { units } else { self.turned(units, quarters).await })
    }

    /// Footage keeps no orientation, so the pictures themselves are turned. On their side they are
    /// still better than none.
    async fn turned(&self, mut units: Vec<SourceUnit>, quarters: u8) -> Vec<SourceUnit> {
        let pictures = units.iter().filter(|unit| unit.kind != UnitKind::Sound).cloned();
        let pictures =
            pictures.filter_map(|SourceUnit { kind, codec, at_ns, is_reordered, bytes }| {
                let at_ms = u32::try_from(at_ns / 1_000_000).ok()?;
                Some(VideoUnit { kind, codec, at_ms, is_reordered, bytes })
            });
        let pictures: Vec<VideoUnit> = pictures.collect();
        match self.convert_all(ConversionTarget::Turned { quarters }, &pictures).await {
            Ok(upright) if !upright.is_empty() => {
                units.retain(|unit| unit.kind == UnitKind::Sound);
                units.extend(upright.into_iter().map(|unit| {
                    let VideoUnit { kind, codec, at_ms, is_reordered, bytes } = unit;
                    let at_ns = u64::from(at_ms) * 1_000_000;
                    SourceUnit { kind, codec, at_ns, is_reordered, bytes }
                }));
            }
            failed => {
                let why = failed.err().unwrap_or_default();
                tracing::warn!(
                    why,
                    "补传的录像未能转正 / a delivered recording was not turned upright"
                );
            }
        }
        units
    }
}

/// With the quarters by which the pictures are to be turned clockwise.
async fn collect(
    worker: &mut Worker,
    most_bytes: usize,
) -> Result<(Vec<SourceUnit>, u8), DemuxError> {
    let (mut units, mut total_bytes, mut quarters) = (Vec::<SourceUnit>::new(), 0, 0);
    loop {
        let (head, bytes) =
            worker.next().await.map_err(|error| DemuxError::Failed(error.to_string()))?;
        let PipeKind::Unit { kind, codec, is_reordered } = head.kind else {
            if let Ok(turn) = serde_json::from_slice::<u8>(&bytes) {
                quarters = turn % 4;
                continue;
            }
            if units.iter().any(|unit| unit.kind == UnitKind::Key) {
                return Ok((units, quarters));
            }
            let why = serde_json::from_slice::<String>(&bytes).ok().filter(|why| !why.is_empty());
            let why = why.as_deref().unwrap_or("no key frame of H.264 or VP8");
            return Err(DemuxError::Damaged(printable(why)));
        };
        total_bytes += bytes.len();
        if total_bytes > most_bytes || units.len() >= UNITS_MAX {
            return Err(DemuxError::Damaged("too many frames".into()));
        }
        units.push(SourceUnit { kind, codec, at_ns: head.at_ns, is_reordered, bytes });
    }
}
