//! Has a confined worker take apart a file that a browser has recorded.

use std::time::Duration;

use tokio::time::timeout;
use weir_media_rules::camera::SourceUnit;
use weir_media_rules::camera::pipe::{ConvertOrder, DEMUX_OPENING, PACKET_MAX, PipeHead, PipeKind};
use weir_media_rules::video::UnitKind;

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
        collected.await.map_err(|late| failed(&late))?
    }
}

async fn collect(worker: &mut Worker, most_bytes: usize) -> Result<Vec<SourceUnit>, DemuxError> {
    let (mut units, mut total_bytes) = (Vec::<SourceUnit>::new(), 0);
    loop {
        let (head, bytes) =
            worker.next().await.map_err(|error| DemuxError::Failed(error.to_string()))?;
        let PipeKind::Unit { kind, codec, is_reordered } = head.kind else {
            if units.iter().any(|unit| unit.kind == UnitKind::Key) {
                return Ok(units);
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
