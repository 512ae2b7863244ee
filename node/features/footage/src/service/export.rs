//! A clip as one MP4 file. Its pictures are the camera's own, except VP8, which players do not take
//! in MP4; in a gap the last one stands. The journal is told who takes it before its first byte
//! leaves, and its hash after the last.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{Stream, StreamExt, stream};
use sha2::{Digest, Sha256};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use weir_media_rules::camera::Mp4File;
use weir_media_rules::camera::pipe::ConversionTarget;
use weir_media_rules::video::{UnitCodec, UnitKind};
use weir_model::id::{Hash, PersonId, WallMs};

use super::Footage;
use super::error::FootageError;
use super::files::ExcerptRequest;
use super::lookup::FootageWindow;
use super::message::FootageRequest;
use super::playing::{PictureConversion, origin_before, units};
use crate::rules::piece::interleaved;
use crate::rules::record::{FootageUseEvent, HOUR_DURATION_MS};

pub(crate) const EXPORT_DURATION_MAX_MS: u64 = HOUR_DURATION_MS;
/// So much is read at a time.
const READ_DURATION_MS: u64 = 60_000;
/// For a turn among exports, and for a converter. Exports that share one take it by turns.
const PLACE_TIMEOUT: Duration = Duration::from_secs(60);
const CONVERTED: PictureConversion = PictureConversion {
    // Well above what a mobile sends, so that little is lost a second time.
    target: ConversionTarget::Video { height: 1_920, kbit_s: 4_000, fps: 30 },
    place_timeout: PLACE_TIMEOUT,
};

static EXPORTS: Semaphore = Semaphore::const_new(2);

struct ClipExport {
    footage: Arc<Footage>,
    window: FootageWindow,
    who: Option<PersonId>,
    left: VecDeque<ExcerptRequest>,
    /// The time of the latest picture that was written.
    newest_ms: Option<u32>,
    file: Mp4File,
    hasher: Sha256,
    bytes: u64,
    _turn: SemaphorePermit<'static>,
}

impl ClipExport {
    /// The next bytes, and the export again unless they are the last.
    async fn next(mut self) -> Result<(Vec<u8>, Option<Self>), FootageError> {
        let Some(request) = self.left.pop_front() else { return Ok((self.finish().await?, None)) };
        let until_ms = request.end_ms.min(request.from_ms + READ_DURATION_MS);
        let run = self.footage.read(ExcerptRequest { until_ms, ..request }).await?;
        if (request.from_ms + 1..request.end_ms).contains(&run.times.end) {
            self.left.push_front(ExcerptRequest { from_ms: run.times.end, ..request });
        }
        let (mut pictures, mut sound) = units(run.frames, origin_before(self.window.from_ms));
        // Where parts overlap, the file goes on with the first key frame that is new.
        let is_new = |at_ms| self.newest_ms.is_none_or(|newest_ms| at_ms > newest_ms);
        let first = pictures.iter().position(|one| one.kind == UnitKind::Key && is_new(one.at_ms));
        if first != Some(0) {
            pictures.drain(..first.unwrap_or(pictures.len()));
            sound.retain(|one| is_new(one.at_ms));
        }
        if let Some(seam_ms) = self.seam_after(request).await? {
            if self.newest_ms.is_none_or(|newest_ms| seam_ms > newest_ms) {
                let doubled = pictures.iter().position(|one| one.at_ms >= seam_ms);
                pictures.truncate(doubled.unwrap_or(pictures.len()));
            }
            // The last group before a gap also holds the first sound after it, and the file takes
            // no sound that is earlier than what it has.
            let until_ms = pictures.last().map_or(seam_ms, |last| last.at_ms.max(seam_ms));
            sound.retain(|one| one.at_ms < until_ms);
        }
        self.newest_ms = self.newest_ms.max(pictures.iter().map(|one| one.at_ms).max());
        let is_vp8 = |codec: UnitCodec| codec == UnitCodec::Vp8;
        let pictures = self.footage.as_h264(pictures, CONVERTED, is_vp8).await?;
        let sound = self.footage.as_opus(sound).await?;
        let written = spawn_blocking(move || {
            let bytes = self.file.append(&interleaved(pictures, sound));
            self.count(&bytes);
            (bytes, Some(self))
        });
        written.await.map_err(|error| FootageError::Failed(error.to_string()))
    }

    /// The time of the key frame with which the next part takes over. What is delivered late
    /// overlaps its neighbours, and to go on only with its next key frame would leave a hole.
    async fn seam_after(&mut self, ended: ExcerptRequest) -> Result<Option<u32>, FootageError> {
        let Some(&next) = self.left.front() else { return Ok(None) };
        let is_late = ended.part.traits.is_late || next.part.traits.is_late;
        if next.from_ms != ended.end_ms || !is_late {
            return Ok(None);
        }
        let run = self.footage.read(ExcerptRequest { until_ms: next.from_ms + 1, ..next }).await?;
        let (pictures, _) = units(run.frames, origin_before(self.window.from_ms));
        Ok(pictures.first().map(|one| one.at_ms))
    }

    fn count(&mut self, bytes: &[u8]) {
        self.hasher.update(bytes);
        self.bytes += bytes.len() as u64;
    }

    async fn finish(mut self) -> Result<Vec<u8>, FootageError> {
        let tables = self.file.finish().ok_or(FootageError::Nothing)?;
        self.count(&tables);
        let (camera, sha256) = (self.window.source, Hash(self.hasher.finalize().into()));
        let delivered = FootageUseEvent::Delivered { camera, bytes: self.bytes, sha256 };
        self.footage.note_use(&self.window.site, self.who, delivered).await?;
        Ok(tables)
    }
}

impl Footage {
    /// An error in the stream breaks the connection, so half a file is not taken for a whole one.
    pub(crate) async fn export(
        self: &Arc<Self>,
        window: FootageWindow,
        who: Option<PersonId>,
    ) -> Result<impl Stream<Item = Result<Vec<u8>, FootageError>> + Send + use<>, FootageError>
    {
        let turn = timeout(PLACE_TIMEOUT, EXPORTS.acquire()).await;
        let _turn = turn.ok().and_then(Result::ok).ok_or(FootageError::Busy)?;
        let (index, _) = self.index(&window, false).await?;
        if self.estimate(&window, &index.stretches).await?.missing_bytes > 0 {
            return Err(FootageError::NeedsClip);
        }
        let mut left = VecDeque::new();
        for stretch in &index.stretches {
            let (from_ms, end_ms) = (stretch.from_ms, stretch.until_ms);
            let Some(part) = stretch.footage() else { continue };
            // A clip was held against its hash before it crossed the satellite.
            if !self.is_behind_satellite(part.holder) {
                match self.ask(part.holder, FootageRequest::Check { part, is_fresh: false }).await {
                    Err(FootageError::Damaged(_, damage))
                        if end_ms <= part.blob.began.plus_ms(damage.after_ms.into()).0 => {}
                    checked => drop(checked?),
                }
            }
            left.push_back(ExcerptRequest { part, from_ms, until_ms: end_ms, end_ms });
        }
        if left.is_empty() {
            return Err(FootageError::Nothing);
        }
        let (camera, from, until) =
            (window.source.clone(), WallMs(window.from_ms), WallMs(window.until_ms));
        self.note_use(&window.site, who.clone(), FootageUseEvent::Exported { camera, from, until })
            .await?;
        let (footage, (newest_ms, file, hasher, bytes)) = (self.clone(), Default::default());
        let export =
            ClipExport { footage, window, who, left, newest_ms, file, hasher, bytes, _turn };
        // A lack of converters shows now, while there is still an answer to say it in.
        let (first, export) = export.next().await?;
        let rest = stream::try_unfold(export, |export| async move {
            match export {
                Some(export) => export.next().await.map(Some),
                None => Ok(None),
            }
        });
        Ok(stream::iter([Ok(first)]).chain(rest))
    }
}
