//! What a camera shows now, as a JPEG. A moving picture's key frame is decoded by a worker process.

use std::process::Stdio;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use weir_media_host::worker_env;
use weir_media_rules::video::UnitKind;

use super::{Watch, WatchState};
use crate::camera::WorkerProgram;

const JPEG_MAX_BYTES: u64 = 1 << 20;

async fn decode(worker: &WorkerProgram, frame: &[u8]) -> Option<Vec<u8>> {
    let mut command = worker.command();
    worker_env::prepare(&mut command, &worker.folder);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = command.kill_on_drop(true).spawn().ok()?;
    child.stdin.take()?.write_all(&[b"snapshot\n", frame].concat()).await.ok()?;
    let mut jpeg = Vec::new();
    child.stdout.take()?.take(JPEG_MAX_BYTES).read_to_end(&mut jpeg).await.ok()?;
    (!jpeg.is_empty()).then_some(jpeg)
}

/// With its age in milliseconds. It waits for as long as the camera shows nothing: the deadline is
/// the caller's. `None`: the picture cannot be decoded, or the node stops.
pub async fn snapshot(watch: &Watch, worker: &WorkerProgram) -> Option<(Vec<u8>, u64)> {
    if let Some((jpeg, age_ms)) = watch.still().filter(|_| watch.state() != WatchState::Moving) {
        return Some((jpeg.to_vec(), age_ms));
    }
    let mut units = watch.units();
    loop {
        let (unit, age_ms) = (units.next().await?, watch.age_ms().unwrap_or(0));
        match unit.kind {
            UnitKind::Still => return Some((unit.bytes.clone(), age_ms)),
            UnitKind::Key => return Some((decode(worker, &unit.bytes).await?, age_ms)),
            UnitKind::Delta => watch.ask_for_key(),
        }
    }
}
