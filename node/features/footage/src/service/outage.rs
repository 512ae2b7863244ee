//! When a node went down. A part shows by its end when a crash came; for sources without one, a
//! small file holds the marks that the next start is to make.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use tokio::time::Instant;
use weir_consensus::blob::BlobStore;
use weir_core::clock_and_random;
use weir_core::host::private_file;
use weir_model::id::{CameraId, WallMs};

use super::Footage;
use super::error::FootageError;
use super::lookup::FootageWindow;
use crate::rules::part::{FootageGap, FootagePart, GapMark};
use crate::rules::record::FootageLog;

const OUTAGE_FILE: &str = "outage.json";
/// An outage is stated to begin at most so much too early.
const WRITE_INTERVAL: Duration = Duration::from_secs(30);
const OUTAGE_HOURS_MAX: u64 = 31 * 24;
/// A site that wrote of other sources in so many hours was not down.
const BUSY_HOURS_MAX: u32 = 3;

/// What the file was last written for, and when.
#[derive(Debug, Default)]
pub(super) struct OutageFile {
    waiting: Vec<(CameraId, WallMs)>,
    written_at: Option<Instant>,
}

impl OutageFile {
    /// `waiting`: the sources that have no open part, each with its last mark. It blocks.
    pub(super) fn keep(&mut self, footage: &Footage, waiting: Vec<(CameraId, WallMs)>) {
        let is_fresh = self.written_at.is_some_and(|at| at.elapsed() < WRITE_INTERVAL);
        if waiting == self.waiting && (is_fresh || waiting.is_empty()) {
            return;
        }
        // A disk that fails raises its alarm through the parts.
        let _next_time = write(&footage.outage_path(), &waiting);
        *self = Self { waiting, written_at: Some(Instant::now()) };
    }
}

fn write(path: &Path, waiting: &[(CameraId, WallMs)]) -> io::Result<()> {
    if waiting.is_empty() {
        return fs::remove_file(path);
    }
    let now = clock_and_random::wall();
    let down = waiting.iter().map(|(source, marked)| GapMark {
        source: source.clone(),
        at: now.max(marked.plus_ms(1)),
        cause: FootageGap::NodeDown,
    });
    let bytes = serde_json::to_vec(&down.collect::<Vec<_>>()).map_err(io::Error::other)?;
    private_file::replace(path, &bytes)
}

impl Footage {
    fn outage_path(&self) -> PathBuf {
        self.files.footage.folder.join(OUTAGE_FILE)
    }

    /// Makes the marks that a crash has left, if there was one.
    pub(super) async fn mark_outage(&self) {
        let path = self.outage_path();
        let take = move |_: &BlobStore| -> io::Result<Vec<GapMark>> {
            let bytes = fs::read(&path)?;
            fs::remove_file(&path)?;
            serde_json::from_slice(&bytes).map_err(io::Error::other)
        };
        for mark in self.parts().on_disk(take).await.unwrap_or_default() {
            self.mark(mark);
        }
    }

    /// The source's last mark before an hour, unless a part has followed it.
    pub(super) async fn mark_before(
        &self,
        window: &FootageWindow,
        hour: u64,
    ) -> Result<Option<GapMark>, FootageError> {
        let mut busy_hours = 0;
        for earlier in (hour.saturating_sub(OUTAGE_HOURS_MAX)..hour).rev() {
            let log: FootageLog = self.records.get(FootageLog::id(&window.site, earlier)).await?;
            let live = || log.parts.values().map(|(_, part)| part).filter(|part| !part.is_late);
            let own = live().filter(|part| part.source == window.source);
            let end = own.map(FootagePart::end).max();
            let marks = log.marks.iter().filter(|mark| mark.source == window.source);
            let last = marks.max_by_key(|mark| (mark.at, mark.cause));
            busy_hours += u32::from(!log.marks.is_empty() || live().next().is_some());
            if last.is_some() || end.is_some() || busy_hours >= BUSY_HOURS_MAX {
                return Ok(last.filter(|mark| end.is_none_or(|end| end <= mark.at)).cloned());
            }
        }
        Ok(None)
    }
}
