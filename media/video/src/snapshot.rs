//! What a camera shows now, as a JPEG. A moving picture's key frame is decoded by a worker process.

use std::process::Stdio;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use weir_media_rules::camera::pipe::{PipeHead, PipeKind};
use weir_media_rules::video::{UnitKind, VideoUnit};

use super::{Videos, Watch, WatchState};
use crate::camera::WorkerProgram;

const JPEG_MAX_BYTES: u64 = 1 << 20;

async fn decode(worker: &WorkerProgram, unit: &VideoUnit) -> Option<Vec<u8>> {
    let mut child = worker.command().stderr(Stdio::null()).spawn().ok()?;
    let kind = PipeKind::Unit { kind: unit.kind, codec: unit.codec, is_reordered: false };
    let frame = PipeHead { kind, id: 0, at_ns: 0 }.with(&unit.bytes);
    child.stdin.take()?.write_all(&[b"snapshot\n", &frame[..]].concat()).await.ok()?;
    let mut jpeg = Vec::new();
    child.stdout.take()?.take(JPEG_MAX_BYTES).read_to_end(&mut jpeg).await.ok()?;
    (!jpeg.is_empty()).then_some(jpeg)
}

impl Videos {
    /// With its age in milliseconds. It waits for as long as the camera shows nothing: the deadline
    /// is the caller's. `None`: the picture cannot be decoded, or the node stops.
    pub async fn snapshot(&self, watch: &Watch) -> Option<(Vec<u8>, u64)> {
        if let Some((jpeg, age_ms)) = watch.still().filter(|_| watch.state() != WatchState::Moving)
        {
            return Some((jpeg.to_vec(), age_ms));
        }
        let mut units = watch.units();
        let newest_ms = units.backlog().1;
        loop {
            let (unit, age_ms) = (units.next().await?, watch.age_ms().unwrap_or(0));
            match unit.kind {
                UnitKind::Still => return Some((unit.bytes.clone(), age_ms)),
                UnitKind::Key => {
                    // The last key frame is older than the last picture.
                    let older_ms = newest_ms.map_or(0, |newest| newest.wrapping_sub(unit.at_ms));
                    let older_ms = u64::try_from(older_ms.cast_signed()).unwrap_or(0);
                    let _place = self.snapshot_places.acquire().await.ok()?;
                    return Some((
                        decode(&self.sources.converter, &unit).await?,
                        age_ms + older_ms,
                    ));
                }
                UnitKind::Delta => watch.ask_for_key(),
                UnitKind::Sound => {}
            }
        }
    }
}
