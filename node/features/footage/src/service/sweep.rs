//! Keeps footage within its days and its quota, and tells copies and backups what incidents pin.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use std::{fs, io};

use tokio::time::{Instant, sleep};
use weir_consensus::blob::{BlobId, BlobStore};
use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::files::footage::PinnedPart;
use weir_core::files::site_files::lock;
use weir_model::id::{RecordId, WallMs};
use weir_model::record::RecordState;

use super::{CLIPS_FOLDER, Footage, TRANSIT_FOLDER};
use crate::rules::part::{FootageGap, source_id};
use crate::rules::record::{DAY_MS, FootageEvent, FootageLog, HOUR_DURATION_MS, batches};
use crate::rules::retention::{
    FootageUsage, PinnedTimes, SitePins, Sweep, USUAL_DAYS, quota_bytes,
};

/// All files are counted and their ages judged so often.
const WHOLE_SWEEP_INTERVAL: Duration = Duration::from_secs(3_600);
const PIN_INTERVAL: Duration = Duration::from_secs(300);
/// New parts are listed sooner, after a pause of so many times what the last list took.
const PIN_PAUSE_FACTOR: u32 = 50;
const LOOK_INTERVAL: Duration = Duration::from_secs(2);
const CLIP_RETENTION: Duration = Duration::from_secs(30 * 24 * 3_600);
const PINNED_HOURS_MAX: usize = 24 * 366;
const PINNED_PARTS_MAX: usize = 200_000;

fn age(path: &Path) -> Duration {
    let modified = fs::metadata(path).and_then(|about| about.modified());
    modified.ok().and_then(|at| at.elapsed().ok()).unwrap_or_default()
}

/// Removes what transfers that broke off have left in a store's folder.
fn remove_stale(folder: &Path, age_max: Duration) {
    let inner = fs::read_dir(folder).into_iter().flatten().flatten();
    for file in inner.flat_map(|one| fs::read_dir(one.path())).flatten().flatten() {
        if age(&file.path()) > age_max {
            let _next_time = fs::remove_file(file.path());
        }
    }
}

fn stored_bytes(store: &BlobStore) -> io::Result<u64> {
    let of_day = |day| Ok(store.list_day(day)?.iter().map(|(_, bytes)| bytes).sum::<u64>());
    store.days()?.into_iter().map(of_day).sum()
}

fn oldest_part(store: &BlobStore) -> io::Result<Option<WallMs>> {
    let first = store.days()?.first().map(|day| store.list_day(*day)).transpose()?;
    Ok(first.and_then(|parts| Some(parts.first()?.0.began)))
}

impl Footage {
    pub(super) async fn sweep_for_ever(self: Arc<Self>) {
        let mut wakeup = self.records.wakeup(&self.sites, LOOK_INTERVAL);
        let (mut swept, mut pinned) = (None::<(Instant, _)>, None::<(Instant, _)>);
        let (mut listed_parts, mut pauses_until) = (0, Instant::now());
        loop {
            // What pins parts, and for how long they are kept, may not be known yet.
            let is_known =
                self.sites.agreed.borrow().state.cluster.is_some() && !self.records.is_restoring();
            let incidents = self.pin_changes();
            let is_due = |last: Option<(Instant, u64)>, interval, now: u64| {
                last.is_none_or(|(at, then)| at.elapsed() >= interval || then != now)
            };
            let mut done = Ok(());
            // The other node of a pair hears of parts through the journal.
            let parts =
                self.changes_of(FootageLog::KIND) + self.status.saved.load(Ordering::Relaxed);
            let has_new = parts != listed_parts && Instant::now() >= pauses_until;
            if is_known && (has_new || is_due(pinned, PIN_INTERVAL, incidents)) {
                let began = Instant::now();
                (pinned, listed_parts) = (Some((began, incidents)), parts);
                done = self.list_pinned().await;
                // A list that failed is made again at the next look.
                pinned = pinned.filter(|_| done.is_ok());
                pauses_until = began + (began.elapsed() * PIN_PAUSE_FACTOR).min(PIN_INTERVAL);
            }
            // How much may stay follows from what is pinned, so that is listed first.
            let is_whole = is_due(swept, WHOLE_SWEEP_INTERVAL, 0);
            let sweeps = is_known && done.is_ok() && (is_whole || self.status.is_over_allowance());
            if sweeps {
                swept = if is_whole { Some((Instant::now(), 0)) } else { swept };
                done = self.sweep(is_whole).await;
            }
            wakeup.again_if(parts != listed_parts);
            if let Err(error) = &done {
                tracing::warn!(%error, "旧录像暂未清理 / old footage was not removed");
            }
            if done.is_err() || (sweeps && self.status.is_over_allowance()) {
                sleep(LOOK_INTERVAL * 5).await;
            }
            tokio::select! {
                () = wakeup.wait() => {}
                () = self.wakes_sweep.notified() => {}
            }
        }
    }

    pub(super) fn quota(&self) -> u64 {
        self.status.quota_bytes.load(Ordering::Relaxed)
    }

    /// Clips that have crossed a satellite may take so much.
    pub(super) fn clip_quota(&self) -> u64 {
        self.quota() / 10
    }

    async fn sweep(self: &Arc<Self>, is_whole: bool) -> Result<(), RecordError> {
        let (incidents, now) = (self.incidents().await?, clock_and_random::wall());
        if is_whole {
            let (footage, pins) = (self.clone(), PinnedTimes::of(&incidents, None));
            self.parts().on_disk(move |_| footage.count_all(now, pins)).await?;
        }
        let (status, own) = (&self.status, &self.sites.own);
        let pins = SitePins::of(&incidents, own, &self.directory());
        let allowed = self.renew_allowance().await?;
        let used = status.used_bytes.load(Ordering::Relaxed);
        let mut sweep = Sweep::new(now, PinnedTimes::default(), used, allowed);
        let kept_days = self.kept_days();
        let shortest = kept_days.values().copied().fold(USUAL_DAYS, u32::min);
        for day in self.parts().on_disk(BlobStore::days).await? {
            let may_expire = is_whole && day + u64::from(shortest) <= now.0 / DAY_MS;
            if !may_expire && sweep.excess_bytes == 0 {
                break;
            }
            let mut due = BTreeMap::<FootageGap, Vec<_>>::new();
            for (blob, bytes) in self.parts().on_disk(move |store| store.list_day(day)).await? {
                let days = kept_days.get(&blob.record).copied().unwrap_or(USUAL_DAYS);
                if !pins.holds(blob)
                    && let Some(cause) = sweep.judge(blob.began, bytes, days)
                {
                    due.entry(cause).or_default().push((blob, bytes));
                }
            }
            for (cause, parts) in due {
                self.remove(cause, parts).await?;
            }
        }
        let oldest = self.parts().on_disk(oldest_part).await?;
        let growing = lock(&self.unsealed).parts.keys().next().map(|(began, _)| *began);
        *lock(&status.oldest) = oldest.into_iter().chain(growing).min();
        Ok(())
    }

    async fn renew_allowance(self: &Arc<Self>) -> io::Result<u64> {
        let (footage, status) = (self.clone(), &self.status);
        let disk = self.parts().on_disk(move |_| io::Result::Ok(footage.disk_room())).await?;
        let [used, pinned, foreign] =
            [&status.used_bytes, &status.pinned_bytes, &status.foreign_bytes]
                .map(|bytes| bytes.load(Ordering::Relaxed));
        let usage = FootageUsage { quota: self.quota(), used, held: pinned + foreign };
        let allowed = usage.allowed_bytes(disk.unwrap_or((u64::MAX, u64::MAX)));
        status.allowed_bytes.store(allowed, Ordering::Relaxed);
        Ok(allowed)
    }

    fn kept_days(&self) -> BTreeMap<RecordId, u32> {
        let directory = self.directory();
        let days = directory.cameras.keys().filter_map(|camera| {
            let days = directory.camera_settings(camera.as_str()).footage_days?;
            Some((source_id(&self.sites.own, camera), days))
        });
        days.collect()
    }

    async fn remove(&self, cause: FootageGap, parts: Vec<(BlobId, u64)>) -> io::Result<()> {
        let keys = parts.iter().map(|(blob, _)| (blob.began, blob.number)).collect();
        for (hour, parts) in batches(keys, |key: &(WallMs, u32)| key.0) {
            // A journal that a full disk has stopped needs the room most.
            let _missing_then = self.note(hour, FootageEvent::Removed { cause, parts }).await;
        }
        for (blob, bytes) in parts {
            self.parts().on_disk(move |store| store.remove(blob)).await?;
            let less = |used: u64| Some(used.saturating_sub(bytes));
            let _always =
                self.status.used_bytes.fetch_update(Ordering::Relaxed, Ordering::Relaxed, less);
            self.status.removed.fetch_add(1, Ordering::Relaxed);
            lock(&self.status.damaged).remove(&blob);
        }
        Ok(())
    }

    /// Removes old clips and copies, and counts what is left of everything. It blocks.
    fn count_all(&self, now: WallMs, pins: PinnedTimes) -> io::Result<()> {
        let gigabytes = self.config.cameras.as_ref().and_then(|cameras| cameras.footage_gb);
        let quota = quota_bytes(gigabytes, self.disk_room().map_or(u64::MAX, |(_, all)| all));
        self.status.quota_bytes.store(quota, Ordering::Relaxed);
        let files = &self.files.footage;
        remove_stale(&files.folder.join(TRANSIT_FOLDER), WHOLE_SWEEP_INTERVAL);
        remove_stale(&files.folder.join(CLIPS_FOLDER), CLIP_RETENTION);
        let clips = self.trim_clips(0)?;
        let mut sweep = Sweep::new(now, pins, 0, quota);
        for (blob, bytes) in files.copies.list()? {
            if sweep.judge(blob.began, bytes, USUAL_DAYS).is_some() {
                files.copies.remove(blob)?;
            }
        }
        let copies = stored_bytes(&files.copies)?;
        files.copy_room.store((quota / 2).saturating_sub(copies), Ordering::Relaxed);
        self.status.foreign_bytes.store(clips + copies, Ordering::Relaxed);
        let growing: u64 = lock(&self.unsealed).parts.values().map(|part| part.bytes).sum();
        let used = stored_bytes(self.parts())? + growing + clips + copies;
        self.status.used_bytes.store(used, Ordering::Relaxed);
        Ok(())
    }

    /// Removes the clips that came first until so many more bytes fit, and returns what is left.
    pub(super) fn trim_clips(&self, more_bytes: u64) -> io::Result<u64> {
        let mut clips = self.clips.list()?;
        clips.sort_by_cached_key(|(blob, _)| age(&self.clips.path(*blob)));
        let mut used: u64 = clips.iter().map(|(_, bytes)| bytes).sum();
        while used + more_bytes > self.clip_quota()
            && let Some((blob, bytes)) = clips.pop()
        {
            self.clips.remove(blob)?;
            used -= bytes;
        }
        Ok(used)
    }

    /// The list comes from the journal, so a new disk fetches back what it lacks.
    async fn list_pinned(self: &Arc<Self>) -> Result<(), RecordError> {
        let (own, now) = (&self.sites.own, clock_and_random::wall());
        let pins = SitePins::of(&self.incidents().await?, own, &self.directory());
        let hours =
            pins.widest.0.iter().map(|times| {
                times.start / HOUR_DURATION_MS..=times.end.min(now.0) / HOUR_DURATION_MS
            });
        let hours: BTreeSet<u64> = hours.flat_map(|one| one.rev().take(PINNED_HOURS_MAX)).collect();
        let mut pinned: Vec<PinnedPart> = Vec::new();
        for hour in hours.into_iter().rev().take(PINNED_HOURS_MAX) {
            let log: FootageLog = self.records.get(FootageLog::id(own, hour)).await?;
            let kept = log.parts.values().filter(|(node, part)| {
                pins.holds(part.blob(own)) && !log.removed.contains_key(&(part.key, *node))
            });
            pinned
                .extend(kept.filter_map(|(_, one)| Some((one.blob(own), one.sha256?, one.bytes))));
            if pinned.len() >= PINNED_PARTS_MAX {
                break;
            }
        }
        let bytes = pinned.iter().map(|(.., bytes)| bytes).sum();
        self.status.pinned_bytes.store(bytes, Ordering::Relaxed);
        self.renew_allowance().await?;
        let newest_first: BTreeSet<_> = pinned.iter().map(|(blob, ..)| Reverse(*blob)).collect();
        let backed_up = newest_first.into_iter().map(|Reverse(blob)| blob).collect();
        self.files.footage.backed_up.send_replace(Some(Arc::new(backed_up)));
        let places = self.files.places();
        let may_copy = !places.partners.is_empty()
            || places.receiving_site().is_some_and(|keeper| places.free_ways.contains(&keeper));
        // A part is in the journal a moment before its file is in its place.
        let unsealed: BTreeSet<(WallMs, u32)> =
            lock(&self.unsealed).parts.keys().copied().collect();
        pinned.retain(|(blob, ..)| may_copy && !unsealed.contains(&(blob.began, blob.number)));
        if **self.files.footage.pinned.borrow() != pinned {
            self.files.footage.pinned.send_replace(Arc::new(pinned));
        }
        Ok(())
    }
}
