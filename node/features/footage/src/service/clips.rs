//! Footage that lies at another node. On the ground it is fetched as it is played. Over a satellite
//! it comes only as a clip that somebody has asked for, and stays here so that it crosses once.

use std::io;
use std::ops::Range;
use std::sync::Arc;

use weir_consensus::blob::{BlobError, BlobId, BlobStore};
use weir_core::endpoint::call;
use weir_core::files::site_files::lock;
use weir_model::directory::LinkKind;
use weir_model::id::{NodeId, PersonId, RecordId, WallMs};

use super::Footage;
use super::error::FootageError;
use super::files::{Excerpt, ExcerptRequest, FrameRun, read_excerpt};
use super::lookup::FootageWindow;
use super::message::{FootageBytesEndpoint, FootageBytesRequest, FootageReply, FootageRequest};
use crate::rules::index::{HeldPart, Stretch, uncovered};
use crate::rules::part::{PART_DURATION_MAX_MS, hashed_id, source_id};
use crate::rules::record::{DAY_MS, FootageUseEvent};

/// A clip comes in excerpts of this length, and each plays as soon as it is here.
const EXCERPT_DURATION_MS: u64 = 10_000;
/// So many bytes of a clip's name are those of its source; the others tell its part.
const SOURCE_ID_BYTES: usize = 8;
/// Until the link has been measured.
const USUAL_RATE_BPS: u64 = 64_000;
/// What headers and other traffic leave of a link.
const USABLE_PERCENT: u64 = 75;

/// The one clip that is on its way, or the last one if it failed.
#[derive(Debug)]
pub(super) struct ClipJob {
    window: FootageWindow,
    failure: Option<FootageError>,
}

#[derive(Debug)]
pub(crate) struct ClipEstimate {
    /// All footage of that time.
    pub(crate) bytes: u64,
    /// What has yet to cross a satellite, and how long that would take.
    pub(crate) missing_bytes: u64,
    pub(crate) seconds: u64,
    pub(crate) is_fetching: bool,
    pub(crate) failure: Option<FootageError>,
    missing: Vec<ExcerptRequest>,
}

/// A clip's name holds its start and, as its number, its length in ms.
pub(crate) fn clip_times(clip: &BlobId) -> Range<u64> {
    clip.began.0..clip.began.plus_ms(clip.number.into()).0
}

fn clip_record(part: BlobId) -> RecordId {
    let mut id = hashed_id(&[&part.began.0.to_be_bytes(), &part.number.to_be_bytes()]);
    id.0[..SOURCE_ID_BYTES].copy_from_slice(&part.record.0[..SOURCE_ID_BYTES]);
    id
}

fn share(part: &HeldPart, times: &Range<u64>) -> u64 {
    part.bytes.saturating_mul(times.end.saturating_sub(times.start)).div_ceil(part.ms.max(1).into())
}

impl Footage {
    pub(crate) fn is_behind_satellite(&self, holder: NodeId) -> bool {
        holder != self.sites.me && self.sites.dish(holder).is_some()
    }

    /// The clips of a source that are here, the earliest first.
    pub(crate) async fn clips_of(&self, window: &FootageWindow) -> io::Result<Vec<BlobId>> {
        self.clips_between(source_id(&window.site, &window.source), window.from_ms..window.until_ms)
            .await
    }

    async fn clips_between(&self, source: RecordId, times: Range<u64>) -> io::Result<Vec<BlobId>> {
        let listed = self.clips.on_disk(move |store| {
            let mut clips = Vec::new();
            for day in
                times.start.saturating_sub(PART_DURATION_MAX_MS) / DAY_MS..=times.end / DAY_MS
            {
                clips.extend(store.list_day(day)?.into_iter().map(|(clip, _)| clip));
            }
            clips.retain(|clip| {
                clip.record.0[..SOURCE_ID_BYTES] == source.0[..SOURCE_ID_BYTES]
                    && clip.began.0 < times.end
                    && clip_times(clip).end > times.start
            });
            Ok(clips)
        });
        listed.await
    }

    /// The clip that reaches furthest from the start of a request.
    pub(super) async fn clip_at(&self, request: ExcerptRequest) -> io::Result<Option<BlobId>> {
        let (blob, at_ms) = (request.part.blob, request.from_ms);
        let clips = self.clips_between(blob.record, at_ms..at_ms + 1).await?.into_iter();
        Ok(clips
            .filter(|clip| clip.record == clip_record(blob))
            .max_by_key(|clip| clip_times(clip).end))
    }

    /// Frames of a part, wherever it lies.
    pub(super) async fn read(
        self: &Arc<Self>,
        request: ExcerptRequest,
    ) -> Result<FrameRun, FootageError> {
        if request.part.holder == self.sites.me {
            return self.read_part(request).await;
        }
        if let Some(clip) = self.clip_at(request).await? {
            let request =
                ExcerptRequest { end_ms: request.end_ms.min(clip_times(&clip).end), ..request };
            return self.clips.on_disk(move |store| read_excerpt(store, clip, request)).await;
        }
        if self.is_behind_satellite(request.part.holder) {
            return Err(FootageError::NeedsClip);
        }
        let excerpt = self.excerpt_from_holder(request).await?;
        let blob =
            BlobId { began: WallMs(excerpt.from_ms), number: self.number(), ..request.part.blob };
        self.fetch(&self.transit, blob, request.part, &excerpt).await?;
        let request = ExcerptRequest { end_ms: excerpt.until_ms, ..request };
        let read = self.transit.on_disk(move |store| {
            let frames = read_excerpt(store, blob, request);
            store.remove(blob)?;
            frames
        });
        read.await
    }

    async fn excerpt_from_holder(
        self: &Arc<Self>,
        request: ExcerptRequest,
    ) -> Result<Excerpt, FootageError> {
        match self.ask(request.part.holder, FootageRequest::Excerpt(request)).await? {
            FootageReply::Excerpt(excerpt) if excerpt.until_ms > request.from_ms => Ok(excerpt),
            _ => Err(FootageError::Nothing),
        }
    }

    async fn fetch(
        &self,
        store: &BlobStore,
        name: BlobId,
        HeldPart { blob, holder, .. }: HeldPart,
        excerpt: &Excerpt,
    ) -> Result<(), FootageError> {
        let piece_bytes = self.files.piece_bytes(holder).ok_or(FootageError::Unreachable)?;
        if !self.files.has_room_for(excerpt.bytes).await {
            return Err(io::Error::from(io::ErrorKind::StorageFull).into());
        }
        let piece = |at: u64| async move {
            let most = (excerpt.bytes - at).min(self.files.piece_bytes(holder)? as u64);
            let request =
                FootageBytesRequest { blob, offset: excerpt.offset.checked_add(at)?, most };
            Some(call::<FootageBytesEndpoint>(&self.sites.link, holder, &request).await.ok()?.bytes)
        };
        let claim = store.claim(name).ok_or(FootageError::Busy)?;
        claim.fetch(excerpt.sha256, excerpt.bytes, piece_bytes, piece).await.map_err(|error| {
            match error {
                BlobError::Disk(error) => error.into(),
                _ => FootageError::Unreachable,
            }
        })
    }

    pub(crate) async fn estimate(
        &self,
        window: &FootageWindow,
        stretches: &[Stretch],
    ) -> Result<ClipEstimate, FootageError> {
        let (clips, mut missing, mut bytes) = (self.clips_of(window).await?, Vec::new(), 0);
        for (stretch, part) in stretches.iter().filter_map(|one| Some((one, one.footage()?))) {
            let (times, end_ms) = (stretch.from_ms..stretch.until_ms, stretch.until_ms);
            bytes += share(&part, &times);
            if self.is_behind_satellite(part.holder) {
                let here = clips.iter().filter(|clip| clip.record == clip_record(part.blob));
                let left = uncovered(times, here.map(clip_times)).into_iter();
                missing.extend(left.map(|one| ExcerptRequest {
                    part,
                    from_ms: one.start,
                    until_ms: one.end,
                    end_ms,
                }));
            }
        }
        let missing_bytes: u64 =
            missing.iter().map(|one| share(&one.part, &(one.from_ms..one.until_ms))).sum();
        let rate_bps =
            missing.first().map_or(USUAL_RATE_BPS, |one| self.rate_from(one.part.holder));
        let seconds = (missing_bytes * 8 * 100 / USABLE_PERCENT).div_ceil(rate_bps.max(1));
        let job = lock(&self.clip_job);
        let job = job.as_ref().filter(|job| job.window == *window && !missing.is_empty());
        let failure = job.and_then(|job| job.failure.clone());
        let is_fetching = job.is_some() && failure.is_none();
        Ok(ClipEstimate { bytes, missing_bytes, seconds, is_fetching, failure, missing })
    }

    /// The slowest satellite link of either site by the directory, or else what was measured.
    fn rate_from(&self, holder: NodeId) -> u64 {
        let directory = self.directory();
        let links = |site| directory.sites.get(&site).into_iter().flat_map(|site| &site.links);
        let theirs = self
            .sites
            .site_of(holder)
            .into_iter()
            .flat_map(links)
            .map(|one| (one.kind, one.up_kbps));
        let ours = links(self.sites.own.clone()).map(|one| (one.kind, one.down_kbps));
        let dishes = theirs.chain(ours).filter(|(kind, _)| *kind == LinkKind::Geo);
        let listed = dishes.map(|(_, kbps)| u64::from(kbps) * 1_000).min();
        let measured = || self.sites.link.path(holder).map(|path| path.rate_bps);
        listed.or_else(measured).unwrap_or(USUAL_RATE_BPS)
    }

    /// Begins to fetch what is missing of a clip. It goes on when nobody waits for it any more.
    pub(crate) fn fetch_clip(
        self: &Arc<Self>,
        window: &FootageWindow,
        estimate: &mut ClipEstimate,
        who: Option<PersonId>,
    ) -> Result<(), FootageError> {
        let (missing, bytes) = (std::mem::take(&mut estimate.missing), estimate.missing_bytes);
        if missing.is_empty() || estimate.is_fetching {
            return Ok(());
        }
        if estimate.bytes > self.clip_quota() {
            return Err(FootageError::ClipTooLong);
        }
        {
            let mut job = lock(&self.clip_job);
            if job.as_ref().is_some_and(|job| job.failure.is_none()) {
                return Err(FootageError::Busy);
            }
            *job = Some(ClipJob { window: window.clone(), failure: None });
        }
        (estimate.is_fetching, estimate.failure) = (true, None);
        let (footage, window) = (self.clone(), window.clone());
        self.sites.tasks.spawn(self.sites.stop.clone().run_until_cancelled_owned(async move {
            let (camera, from, until) =
                (window.source.clone(), WallMs(window.from_ms), WallMs(window.until_ms));
            let asked = FootageUseEvent::Fetched { camera, from, until, bytes };
            // A journal that fails keeps nobody from seeing the dam.
            let _unwritten = footage.note_use(&window.site, who, asked).await;
            let failure = footage.fetch_all(missing, bytes).await.err();
            *lock(&footage.clip_job) = failure.is_some().then_some(ClipJob { window, failure });
        }));
        Ok(())
    }

    async fn fetch_all(
        self: &Arc<Self>,
        missing: Vec<ExcerptRequest>,
        bytes: u64,
    ) -> Result<(), FootageError> {
        let footage = self.clone();
        self.clips.on_disk(move |_| footage.trim_clips(bytes)).await?;
        for mut request in missing {
            let last_ms = request.until_ms;
            // The excerpt is named by the whole groups that it holds, also beyond the clip's end.
            request.end_ms = request.part.blob.began.plus_ms(request.part.ms.into()).0;
            while request.from_ms < last_ms {
                request.until_ms = last_ms.min(request.from_ms + EXCERPT_DURATION_MS);
                let excerpt = self.excerpt_from_holder(request).await?;
                let number = u32::try_from(excerpt.until_ms.saturating_sub(excerpt.from_ms));
                let (began, record) = (WallMs(excerpt.from_ms), clip_record(request.part.blob));
                let name =
                    BlobId { began, record, number: number.map_err(|_| FootageError::Nothing)? };
                self.fetch(&self.clips, name, request.part, &excerpt).await?;
                request.from_ms = excerpt.until_ms;
            }
        }
        Ok(())
    }
}
