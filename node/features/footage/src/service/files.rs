//! Reads the parts on this disk. A finished one is held against its hash in the journal before any
//! of it is given, and what follows a changed byte never is.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::{FileExt, MetadataExt};

use serde::{Deserialize, Serialize};
use weir_consensus::blob::{BlobDamage, BlobId, BlobReader, BlobStore};
use weir_core::files::site_files::lock;
use weir_model::id::Hash;

use super::Footage;
use super::error::FootageError;
use crate::rules::format::{Frame, FrameReader, key_time};
use crate::rules::index::HeldPart;
use crate::rules::record::{FootageEvent, FootageLog, HOUR_DURATION_MS, PartDamage};
use crate::rules::seek::{BlockSelection, select};

/// So many verdicts are remembered, so that a part is not read whole for each of its pieces.
const CHECKS_MAX: usize = 256;
const BLOCK_DURATION_MAX_MS: u32 = 10_000;

/// What was found in a file, and the time of its last change and its length then.
pub(super) type PartCheck = ((i64, i64, u64), Option<PartDamage>);

/// Whole groups of pictures from one part. Its times are those of the wall clock.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct ExcerptRequest {
    pub(crate) part: HeldPart,
    pub(crate) from_ms: u64,
    pub(crate) until_ms: u64,
    /// Where its stretch ends.
    pub(crate) end_ms: u64,
}

/// Some blocks of a part, which make a file of their own.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Excerpt {
    pub(crate) from_ms: u64,
    pub(crate) until_ms: u64,
    pub(crate) offset: u64,
    pub(crate) bytes: u64,
    pub(crate) sha256: Hash,
}

/// Frames from a key frame on, timed by the wall clock.
#[derive(Debug)]
pub(crate) struct FrameRun {
    pub(crate) times: Range<u64>,
    pub(crate) frames: Vec<Frame>,
}

/// A part or an excerpt, as far as it may be read.
struct OpenFootage {
    reader: BlobReader,
    /// The wall time that its times count from.
    origin_ms: u64,
    good_bytes: u64,
}

impl OpenFootage {
    fn select(
        &self,
        request: ExcerptRequest,
    ) -> Result<(BlockSelection, Range<u64>), FootageError> {
        let blocks = self.reader.blocks().take_while(|(_, bytes)| bytes.end <= self.good_bytes);
        let within = |ms: u64| u32::try_from(ms.saturating_sub(self.origin_ms)).unwrap_or(u32::MAX);
        let window = within(request.from_ms)..within(request.until_ms);
        let chosen = select(&blocks.collect::<Vec<_>>(), window).ok_or(FootageError::Nothing)?;
        let wall = |ms: u32| self.origin_ms.saturating_add(ms.into());
        let until_ms = chosen.until_ms.map_or(request.end_ms, wall).min(request.end_ms);
        let times = wall(chosen.from_ms).min(until_ms)..until_ms;
        Ok((chosen, times))
    }

    fn frames(&self, request: ExcerptRequest) -> Result<FrameRun, FootageError> {
        let (chosen, times) = self.select(request)?;
        let (mut reader, mut frames) = (FrameReader::default(), Vec::new());
        for nth in chosen.blocks {
            frames.extend(reader.read(self.reader.payload(nth)?.into()));
        }
        for frame in &mut frames {
            frame.at_ms = frame.at_ms.saturating_add_unsigned(self.origin_ms);
        }
        Ok(FrameRun { times, frames })
    }
}

/// Reads an excerpt that was fetched. Its name says when its first key frame was taken.
pub(super) fn read_excerpt(
    store: &BlobStore,
    blob: BlobId,
    request: ExcerptRequest,
) -> Result<FrameRun, FootageError> {
    let reader = store.reader(blob)?;
    let first_ms = reader.blocks().next().and_then(|(time, _)| key_time(time));
    let origin_ms = blob.began.0.saturating_sub(first_ms.ok_or(FootageError::Nothing)?.into());
    OpenFootage { reader, origin_ms, good_bytes: u64::MAX }.frames(request)
}

fn damage_of(reader: &BlobReader, sha256: Hash) -> io::Result<Option<PartDamage>> {
    let Some(BlobDamage { after_ms, offset }) = reader.damage(sha256)? else { return Ok(None) };
    // The time of the changed block says best where the good ones end, unless that was changed.
    let changed =
        reader.blocks().find(|(_, bytes)| bytes.start == offset).map(|(time, _)| time & !1);
    let near = after_ms..=after_ms.saturating_add(BLOCK_DURATION_MAX_MS);
    Ok(Some(PartDamage {
        after_ms: changed.filter(|ms| near.contains(ms)).unwrap_or(after_ms & !1),
        offset,
    }))
}

impl Footage {
    /// Runs off the async threads with the file of a part, or of its copy.
    async fn with_file<T: Send + 'static>(
        &self,
        blob: BlobId,
        work: impl FnOnce(File) -> Result<T, FootageError> + Send + 'static,
    ) -> Result<T, FootageError> {
        let copy = self.files.footage.copies.path(blob);
        let opened =
            move |store: &BlobStore| match store.open_growing(blob).or_else(|_| File::open(copy)) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => {
                    Err(FootageError::Missing(blob))
                }
                file => work(file?),
            };
        self.parts().on_disk(opened).await
    }

    /// `is_fresh`: it is read again even if the file seems unchanged.
    pub(super) async fn check(
        &self,
        part: HeldPart,
        is_fresh: bool,
    ) -> Result<Option<PartDamage>, FootageError> {
        let (blob, Some(sha256)) = (part.blob, part.sha256) else { return Ok(None) };
        let known = lock(&self.checks).get(&blob).copied().filter(|_| !is_fresh);
        let checked = self.with_file(blob, move |file| {
            let about = file.metadata()?;
            let version = (about.ctime(), about.ctime_nsec(), about.len());
            if let Some(known) = known.filter(|(then, _)| *then == version) {
                return Ok(known);
            }
            Ok((version, damage_of(&BlobReader::whole(file)?, sha256)?))
        });
        let checked = checked.await?;
        if known != Some(checked) {
            self.note_check(blob, checked).await;
        }
        Ok(checked.1)
    }

    /// The journal is told when one of the site's own parts is not as it last said.
    async fn note_check(&self, blob: BlobId, checked: PartCheck) {
        let (part, hour, damage) =
            ((blob.began, blob.number), blob.began.0 / HOUR_DURATION_MS, checked.1);
        {
            let (mut checks, mut damaged) = (lock(&self.checks), lock(&self.status.damaged));
            if checks.len() >= CHECKS_MAX {
                checks.clear();
            }
            checks.insert(blob, checked);
            damaged.remove(&blob);
            let has_place = damaged.len() < CHECKS_MAX;
            damaged.extend(damage.filter(|_| has_place).map(|_| blob));
        }
        let log = self.records.get(FootageLog::id(&self.sites.own, hour)).await;
        let log: FootageLog = log.unwrap_or_default();
        if let Some((_, own)) = log.parts.get(&part).filter(|_| log.damage(part) != damage) {
            let event = FootageEvent::Checked { source: own.source.clone(), part, damage };
            let _found_again = self.note(hour, event).await;
        }
    }

    async fn with_part<T: Send + 'static>(
        &self,
        mut request: ExcerptRequest,
        work: fn(&OpenFootage, ExcerptRequest) -> Result<T, FootageError>,
    ) -> Result<T, FootageError> {
        let (blob, damage) = (request.part.blob, self.check(request.part, false).await?);
        if let Some(damage) = damage {
            request.end_ms = request.end_ms.min(blob.began.plus_ms(damage.after_ms.into()).0);
            if request.from_ms >= request.end_ms {
                return Err(FootageError::Damaged(blob, damage));
            }
        }
        let (origin_ms, good_bytes) = (blob.began.0, damage.map_or(u64::MAX, |one| one.offset));
        let open = move |file| {
            Ok::<_, io::Error>(OpenFootage {
                reader: BlobReader::whole(file)?,
                origin_ms,
                good_bytes,
            })
        };
        self.with_file(blob, move |file| work(&open(file)?, request)).await
    }

    pub(super) async fn read_part(
        &self,
        request: ExcerptRequest,
    ) -> Result<FrameRun, FootageError> {
        self.with_part(request, OpenFootage::frames).await
    }

    pub(super) async fn excerpt(&self, request: ExcerptRequest) -> Result<Excerpt, FootageError> {
        let described = self.with_part(request, |open, request| {
            let (BlockSelection { blocks, bytes, .. }, times) = open.select(request)?;
            let (from_ms, until_ms, sha256) =
                (times.start, times.end, open.reader.hash_of(blocks)?);
            Ok(Excerpt {
                from_ms,
                until_ms,
                offset: bytes.start,
                bytes: bytes.end - bytes.start,
                sha256,
            })
        });
        described.await
    }

    pub(super) async fn bytes(
        &self,
        blob: BlobId,
        offset: u64,
        most: u64,
    ) -> Result<Vec<u8>, FootageError> {
        let read = self.with_file(blob, move |file| {
            let mut bytes = vec![0; usize::try_from(most).unwrap_or(0)];
            let count = file.read_at(&mut bytes, offset)?;
            bytes.truncate(count);
            Ok(bytes)
        });
        read.await
    }
}
