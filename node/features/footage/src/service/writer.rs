//! The one loop that writes for all sources: twice a second, with a sync every second. It runs off
//! the threads that carry calls, and a source has neither a task nor a buffer of its own here.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;
use weir_consensus::blob::{BlobStore, BlobWriter};
use weir_core::clock_and_random;
use weir_core::files::site_files::lock;
use weir_core::host::storage::{disk_room, sync_files};
use weir_core::wakeup::next_tick;
use weir_media_rules::video::UnitKind;
use weir_model::id::{CameraId, WallMs};
use weir_video::camera::{CameraAddress, UNWATCHED_READ_INTERVAL};

use super::Footage;
use super::input::{FootageInput, TapInput, now_ms};
use super::outage::OutageFile;
use crate::rules::format::{Frame, FrameBlock, PartHeading};
use crate::rules::part::{FootageGap, FootagePart, GapMark, PartSummary};
use crate::rules::recorder::{Demand, Recorder, RecorderClock, RecorderStep};
use crate::rules::retention::has_room;

/// The most that a frame waits for its sync to begin.
const SYNC_DELAY_MAX: Duration = Duration::from_secs(1);
/// Each second write is synced, and a frame may have waited to be read before that.
const WRITE_INTERVAL: Duration = Duration::from_millis(
    SYNC_DELAY_MAX.saturating_sub(UNWATCHED_READ_INTERVAL).as_millis() as u64 / 2,
);
/// After a failure the disk is left alone so long.
const RETRY_DELAY: Duration = Duration::from_secs(10);
/// It counts as failed for longer than that, so that the alarm does not come and go.
const FAILURE_DURATION: Duration = Duration::from_secs(15);
/// A disk that takes so long for one round hangs.
const HANG_TIMEOUT: Duration = Duration::from_secs(10);
const LAST_SEAL_TIMEOUT: Duration = Duration::from_secs(2);
const KEY_INTERVAL_MAX_MS: i64 = 10_000;
/// The two clocks are not read at the same instant.
const CLOCK_STEP_MIN_MS: u64 = 1_000;

pub(super) struct WantedCamera {
    pub(super) id: CameraId,
    pub(super) address: CameraAddress,
    pub(super) demand: Demand,
}

/// What the loop has yet to take up.
#[derive(Default)]
pub(super) struct WriterOrders {
    pub(super) cameras: Option<Vec<WantedCamera>>,
    attached: Vec<(CameraId, Box<dyn FootageInput>)>,
}

#[derive(Debug, Default)]
pub(super) struct DiskHealth {
    failed_at: Option<Instant>,
    busy_since: Option<Instant>,
    syncing_since: Option<Instant>,
}

impl DiskHealth {
    pub(super) fn is_bad(&self) -> bool {
        self.failed_at.is_some_and(|at| at.elapsed() < FAILURE_DURATION)
            || self
                .busy_since
                .iter()
                .chain(&self.syncing_since)
                .any(|at| at.elapsed() > HANG_TIMEOUT)
    }

    fn fail(&mut self, error: &io::Error) {
        if !self.is_bad() {
            tracing::warn!(%error, "录像无法写入，请检查磁盘 / footage cannot be written; check the disk");
        }
        self.failed_at = Some(Instant::now());
    }
}

/// Files that were written since the last sync, by the numbers of their parts.
type UnsyncedFiles = BTreeMap<u32, Arc<File>>;

/// Carries out the steps of one source's recorder.
struct PartFiles {
    heading: PartHeading,
    open: Option<(FootagePart, BlobWriter)>,
}

impl PartFiles {
    fn apply(
        &mut self,
        footage: &Footage,
        step: RecorderStep,
        unsynced: &mut UnsyncedFiles,
    ) -> io::Result<()> {
        let PartHeading { source, is_late } = &self.heading;
        match step {
            RecorderStep::Begin(began) => {
                let (source, key, is_late) = (source.clone(), (began, footage.number()), *is_late);
                let summary = PartSummary::default();
                let part = FootagePart { source, key, summary, bytes: 0, sha256: None, is_late };
                let blob = footage.parts().create(part.blob(&footage.sites.own))?;
                footage.note_oldest(began);
                let heading = FrameBlock::heading(&self.heading);
                self.open.insert((part, blob)).1.append_pieces(heading.time, &heading.pieces())?;
            }
            RecorderStep::Write(blocks, summary) => {
                let Some((part, blob)) = &mut self.open else { return Ok(()) };
                for block in blocks {
                    blob.append_pieces(block.time, &block.pieces())?;
                    unsynced.insert(part.key.1, blob.file());
                    part.bytes += block.bytes as u64;
                    for count in [&footage.status.written_bytes, &footage.status.used_bytes] {
                        count.fetch_add(block.bytes as u64, Ordering::Relaxed);
                    }
                }
                part.summary = summary;
                lock(&footage.unsealed).parts.insert(part.key, part.clone());
            }
            RecorderStep::Close => drop(self.close(footage)),
            RecorderStep::Mark(_, _) if *is_late => {}
            RecorderStep::Mark(at, cause) => {
                footage.mark(GapMark { source: source.clone(), at, cause })
            }
        }
        Ok(())
    }

    /// Returns where the part ends, if one was open.
    fn close(&mut self, footage: &Footage) -> Option<WallMs> {
        let (part, blob) = self.open.take()?;
        let end = part.end();
        footage.hand_to_sealer(part, blob);
        Some(end)
    }
}

struct RecordedSource {
    input: Box<dyn FootageInput>,
    /// `None`: it is no camera of the directory.
    address: Option<CameraAddress>,
    demand: Demand,
    recorder: Recorder,
    files: PartFiles,
    key_ms: i64,
}

impl RecordedSource {
    fn new(source: CameraId, input: Box<dyn FootageInput>, address: Option<CameraAddress>) -> Self {
        let is_fetched =
            matches!(address, Some(CameraAddress::Rtsp(_) | CameraAddress::Invited(_)));
        let silence = if is_fetched { FootageGap::NoPicture } else { FootageGap::NotSending };
        let files = PartFiles { heading: PartHeading { source, is_late: false }, open: None };
        let (demand, recorder) = (Demand::Record, Recorder::new(silence));
        Self { input, address, demand, recorder, files, key_ms: now_ms() }
    }

    fn frames(&mut self, now_ms: i64) -> Vec<Frame> {
        let Some(frames) = self.input.frames() else {
            self.demand = Demand::Stop(FootageGap::NotSending);
            return Vec::new();
        };
        if frames.iter().any(|frame| frame.kind == UnitKind::Key) {
            self.key_ms = now_ms;
        } else if now_ms - self.key_ms > KEY_INTERVAL_MAX_MS {
            self.key_ms = now_ms;
            self.input.ask_for_key();
        }
        frames
    }
}

struct FootageWriter {
    footage: Arc<Footage>,
    sources: BTreeMap<CameraId, RecordedSource>,
    unsynced: UnsyncedFiles,
    offset_ms: Option<i64>,
    /// Rounds of writing since the last sync began.
    rounds: u32,
    /// Writing goes on beside it, so a slow disk does not keep frames in this process.
    syncing: Option<JoinHandle<()>>,
    outage: OutageFile,
}

impl FootageWriter {
    fn take_orders(&mut self) {
        let WriterOrders { cameras, attached } = std::mem::take(&mut *lock(&self.footage.orders));
        for (source, input) in attached {
            match self.sources.get_mut(&source) {
                Some(known) if known.address.is_none() => known.input = input,
                Some(_camera) => {}
                None => {
                    _ = self
                        .sources
                        .insert(source.clone(), RecordedSource::new(source, input, None))
                }
            }
        }
        let Some(cameras) = cameras else { return };
        let serves = self.footage.sites.has_devices();
        for source in self.sources.values_mut().filter(|one| one.address.is_some()) {
            source.demand =
                Demand::Stop(if serves { FootageGap::Off } else { FootageGap::NodeDown });
        }
        for WantedCamera { id, address, demand } in cameras {
            let tap = || Box::new(TapInput::from(self.footage.video.videos.sources.tap(&address)));
            let new = || RecordedSource::new(id.clone(), tap(), Some(address.clone()));
            let source = self.sources.entry(id.clone()).or_insert_with(new);
            if source.address.as_ref() != Some(&address) {
                source.input = tap();
            }
            (source.address, source.demand) = (Some(address), demand);
        }
    }

    fn clock(&mut self) -> RecorderClock {
        let (now_ms, wall) = (now_ms(), clock_and_random::wall());
        let measured_ms = wall.0.cast_signed() - now_ms;
        let offset_ms = self.offset_ms.get_or_insert(measured_ms);
        if offset_ms.abs_diff(measured_ms) > CLOCK_STEP_MIN_MS {
            self.footage.clock_was_set(wall, measured_ms - *offset_ms);
            *offset_ms = measured_ms;
        }
        RecorderClock { now_ms, offset_ms: *offset_ms }
    }

    /// Blocks on the disk.
    fn write(&mut self) {
        let (clock, footage) = (self.clock(), self.footage.clone());
        let failed_at = lock(&footage.health).failed_at;
        let is_barred =
            failed_at.is_some_and(|at| at.elapsed() < RETRY_DELAY) || !footage.disk_has_room();
        for source in self.sources.values_mut() {
            let frames = source.frames(clock.now_ms);
            let is_barred = is_barred && !matches!(source.demand, Demand::Stop(_));
            let demand = if is_barred { Demand::Stop(FootageGap::NoRoom) } else { source.demand };
            let mut steps = source.recorder.tick(clock, demand, frames).into_iter();
            let apply = |step| source.files.apply(&footage, step, &mut self.unsynced);
            if let Err(error) = steps.try_for_each(apply) {
                source
                    .recorder
                    .abandon(source.files.close(&footage).unwrap_or_else(clock_and_random::wall));
                lock(&footage.health).fail(&error);
            }
        }
        self.sources.retain(|_, source| !matches!(source.demand, Demand::Stop(_)));
        self.rounds = self.rounds.saturating_add(1);
        if self.rounds % 2 == 1 || self.sources.is_empty() {
            self.report();
        }
    }

    fn begin_sync(&mut self) {
        let files: Vec<Arc<File>> = std::mem::take(&mut self.unsynced).into_values().collect();
        let footage = self.footage.clone();
        lock(&footage.health).syncing_since = Some(Instant::now());
        self.rounds = 0;
        self.syncing = Some(spawn_blocking(move || {
            let synced = sync_files(&files);
            let mut health = lock(&footage.health);
            health.syncing_since = None;
            synced.unwrap_or_else(|error| health.fail(&error));
        }));
    }

    /// A sync that hangs shows in the disk's health.
    async fn end_sync(&mut self) {
        if let Some(syncing) = self.syncing.take() {
            let _reported = syncing.await;
        }
    }

    fn report(&mut self) {
        let (status, all) = (&self.footage.status, || self.sources.iter());
        let recording = all().filter(|(_, one)| one.files.open.is_some()).count();
        status.recording.store(recording as u64, Ordering::Relaxed);
        let silent = all().filter(|(_, one)| one.recorder.gap() == Some(FootageGap::NoPicture));
        *lock(&status.silent) = silent.map(|(id, _)| id.clone()).collect();
        if status.is_over_allowance() {
            self.footage.wakes_sweep.notify_one();
        }
        let waiting = all().filter_map(|(id, one)| Some((id.clone(), one.recorder.repeated_at()?)));
        let waiting: Vec<(CameraId, WallMs)> = waiting.collect();
        self.outage.keep(&self.footage, waiting);
    }

    async fn write_aside(mut self) -> Option<Self> {
        lock(&self.footage.health).busy_since = Some(Instant::now());
        let written = spawn_blocking(move || {
            self.write();
            lock(&self.footage.health).busy_since = None;
            self
        });
        let mut writer = written.await.ok()?;
        let is_free = writer.syncing.as_ref().is_none_or(JoinHandle::is_finished);
        if writer.sources.is_empty() {
            writer.end_sync().await;
            writer.begin_sync();
            writer.end_sync().await;
        } else if writer.rounds >= 2 && is_free {
            writer.begin_sync();
        }
        Some(writer)
    }

    async fn write_until(mut self, stop: &CancellationToken) -> Option<()> {
        while !stop.is_cancelled() {
            self.take_orders();
            if self.sources.is_empty() {
                stop.run_until_cancelled(self.footage.wakes_writer.notified()).await;
                continue;
            }
            self = self.write_aside().await?;
            stop.run_until_cancelled(next_tick(WRITE_INTERVAL)).await;
        }
        self.sources.values_mut().for_each(|one| one.demand = Demand::Stop(FootageGap::NodeDown));
        self.write_aside().await.map(drop)
    }
}

pub(super) async fn run(footage: Arc<Footage>, stop: CancellationToken) {
    // Before any part of this life is begun.
    let left = footage.parts().on_disk(BlobStore::unfinished).await.unwrap_or_default();
    footage.mark_outage().await;
    let (sources, unsynced, offset_ms, rounds, syncing, outage) = Default::default();
    let writer = FootageWriter {
        footage: footage.clone(),
        sources,
        unsynced,
        offset_ms,
        rounds,
        syncing,
        outage,
    };
    let sealer = async { tokio::join!(footage.recover(left), footage.seal_for_ever()) };
    tokio::join!(writer.write_until(&stop), stop.run_until_cancelled(sealer));
    // What the journal no longer takes is found by the next start.
    let _late = timeout(LAST_SEAL_TIMEOUT, footage.seal()).await;
}

impl Footage {
    /// Records a live source that is no camera of the directory, until it ends. A second input
    /// under the same name replaces the first.
    pub fn attach(&self, source: CameraId, input: Box<dyn FootageInput>) {
        lock(&self.orders).attached.push((source, input));
        self.wakes_writer.notify_one();
    }

    /// Stores frames after their time, marked as delivered later. They are timed by the wall clock
    /// and begin with a key frame. They are durable on return.
    ///
    /// # Errors
    /// When the disk is full or fails.
    pub async fn deliver(self: &Arc<Self>, source: CameraId, frames: Vec<Frame>) -> io::Result<()> {
        let footage = self.clone();
        let write = move |_: &BlobStore| {
            if !footage.disk_has_room() {
                return Err(io::ErrorKind::StorageFull.into());
            }
            let (clock, cause) =
                (RecorderClock { now_ms: 0, offset_ms: 0 }, FootageGap::NotSending);
            let (mut recorder, mut unsynced) = (Recorder::new(cause), UnsyncedFiles::new());
            let mut steps = recorder.tick(clock, Demand::Record, frames);
            steps.extend(recorder.tick(clock, Demand::Stop(cause), Vec::new()));
            let mut files =
                PartFiles { heading: PartHeading { source, is_late: true }, open: None };
            let written =
                steps.into_iter().try_for_each(|one| files.apply(&footage, one, &mut unsynced));
            files.close(&footage);
            written.and_then(|()| sync_files(&unsynced.into_values().collect::<Vec<_>>()))
        };
        self.parts().on_disk(write).await
    }

    /// Free and total bytes of the disk that footage lies on, or will. It blocks.
    pub(super) fn disk_room(&self) -> Option<(u64, u64)> {
        disk_room(&self.files.footage.folder).or_else(|| disk_room(&self.config.data))
    }

    fn disk_has_room(&self) -> bool {
        let has_room = self.disk_room().is_none_or(has_room);
        if !has_room {
            lock(&self.health).fail(&io::ErrorKind::StorageFull.into());
        }
        has_room
    }
}
