//! What a camera shows now, as a JPEG. A moving picture's key frame is decoded by a worker process.

use std::process::Stdio;
use std::sync::Arc;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use weir_media_rules::camera::nal::KeyStart;
use weir_media_rules::camera::pipe::{PipeHead, PipeKind};
use weir_media_rules::video::{UnitKind, VideoUnit};

use super::{PictureUnits, Videos, Watch, WatchState};
use crate::camera::WorkerProgram;

const JPEG_MAX_BYTES: u64 = 1 << 20;
/// A picture that is refreshed strip by strip is followed at least so long, and at most so far.
const REFRESH_DURATION_MIN_MS: u32 = 1_000;
const REFRESH_FRAMES_MAX: usize = 300;
const REFRESH_BYTES_MAX: usize = 16 << 20;

/// A key frame, and as many frames as it takes to make its picture whole.
async fn whole_picture(key: Arc<VideoUnit>, units: &mut PictureUnits) -> Vec<Arc<VideoUnit>> {
    let (began_ms, mut bytes) = (key.at_ms, key.bytes.len());
    let mut is_whole = KeyStart::of(key.codec, &key.bytes) != KeyStart::Gradual;
    let mut frames = vec![key];
    while !is_whole && frames.len() < REFRESH_FRAMES_MAX && bytes < REFRESH_BYTES_MAX {
        let Some(unit) = units.next().await else { break };
        if matches!(unit.kind, UnitKind::Key | UnitKind::Delta) {
            is_whole = unit.kind == UnitKind::Key
                && unit.at_ms.wrapping_sub(began_ms) >= REFRESH_DURATION_MIN_MS;
            bytes += unit.bytes.len();
            frames.push(unit);
        }
    }
    frames
}

/// The last picture of these frames.
async fn decode(worker: &WorkerProgram, frames: &[Arc<VideoUnit>]) -> Option<Vec<u8>> {
    let mut child = worker.command().stderr(Stdio::null()).spawn().ok()?;
    let mut input = b"snapshot\n".to_vec();
    for unit in frames {
        let kind = PipeKind::Unit { kind: unit.kind, codec: unit.codec, is_reordered: false };
        input.extend(PipeHead { kind, id: 0, at_ns: 0 }.with(&unit.bytes));
    }
    child.stdin.take()?.write_all(&input).await.ok()?;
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
                    let frames = whole_picture(unit, &mut units).await;
                    let unit = frames.last()?;
                    // The last key frame is older than the last picture.
                    let older_ms = newest_ms.map_or(0, |newest| newest.wrapping_sub(unit.at_ms));
                    let older_ms = u64::try_from(older_ms.cast_signed()).unwrap_or(0);
                    let _place = self.snapshot_places.acquire().await.ok()?;
                    return Some((
                        decode(&self.sources.converter, &frames).await?,
                        age_ms + older_ms,
                    ));
                }
                UnitKind::Delta => watch.ask_for_key(),
                UnitKind::Sound => {}
            }
        }
    }
}
