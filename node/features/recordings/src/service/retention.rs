//! Parts go when they are older than their site keeps them, or take more than their share of this
//! disk, the oldest first. It refuses to remove one that is locked, or of which nothing is known.

use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::sleep;
use weir_consensus::blob::{BlobId, BlobStore};
use weir_core::clock_and_random;
use weir_core::host::storage::disk_room;
use weir_media::recording::{Recording, RecordingEvent, RemovalCause};
use weir_model::id::WallMs;

use super::{RecordingError, Recordings, blob_id, change};

const SWEEP_INTERVAL: Duration = Duration::from_secs(600);
const DAY_MS: u64 = 24 * 3_600_000;

/// One look at all parts, the oldest first.
struct Sweep {
    now: WallMs,
    used: u64,
    allowed: u64,
    /// The time of the first recording that was removed for its age.
    first_aged: Option<WallMs>,
}

impl Sweep {
    /// A day's worth goes for its age at a time, so that a clock that is wrong for an hour does not
    /// cost the archive.
    fn judge(&mut self, began: WallMs, keep_days: u32) -> Option<RemovalCause> {
        let is_old = self.now.since(began) >= u64::from(keep_days) * DAY_MS;
        if is_old && began.since(*self.first_aged.get_or_insert(began)) < DAY_MS {
            return Some(RemovalCause::Age);
        }
        (self.used > self.allowed).then_some(RemovalCause::Room)
    }
}

impl Recordings {
    /// For ever.
    pub async fn retain(&self) {
        let mut agreed = self.sites.agreed.clone();
        loop {
            let version = agreed.borrow().state.directory.version;
            if let Err(error) = self.remove_old().await {
                tracing::warn!(%error, "旧录音暂未清理 / old recordings were not removed");
            }
            let edited = async {
                agreed.wait_for(|view| view.state.directory.version != version).await.is_ok()
            };
            tokio::select! {
                () = sleep(SWEEP_INTERVAL) => {}
                () = self.sweep.notified() => {}
                true = edited => {}
            }
        }
    }

    async fn remove_old(&self) -> Result<(), RecordingError> {
        if self.sites.agreed.borrow().state.cluster.is_none() {
            // A node that has joined with its data does not know yet how long parts are kept.
            return Ok(());
        }
        let data = self.data.clone();
        let look = move |store: &BlobStore| Ok((store.list()?, disk_room(&data)));
        let (blobs, room) = self.on_disk(look).await?;
        let (directory, own) = (self.directory(), self.policy(&self.sites.own));
        let allowed = room.map_or(u64::MAX, |(_, all)| all / 100 * u64::from(own.disk_percent));
        let used = blobs.iter().map(|(_, bytes)| bytes).sum();
        let mut sweep = Sweep { now: clock_and_random::wall(), used, allowed, first_aged: None };
        let shortest_days = directory.sites.keys().map(|site| self.policy(site).keep_days).min();
        for (blob, bytes) in blobs {
            let is_young =
                sweep.now.since(blob.began) / DAY_MS < u64::from(shortest_days.unwrap_or(1));
            if is_young && sweep.used <= sweep.allowed {
                break;
            }
            if self.remove_if_due(blob, &mut sweep).await? {
                sweep.used -= bytes;
            }
        }
        self.counters.bytes.store(sweep.used, Ordering::Relaxed);
        Ok(())
    }

    async fn remove_if_due(&self, blob: BlobId, sweep: &mut Sweep) -> Result<bool, RecordingError> {
        let recording: Recording = self.records.get(blob.record).await?;
        let part = recording.parts().find(|part| blob_id(blob.record, part) == blob);
        let Some(part) = part.filter(|_| !recording.lock.on) else { return Ok(false) };
        let Some(why) = sweep.judge(blob.began, self.policy(&part.site).keep_days) else {
            return Ok(false);
        };
        // What was fetched only to be heard is nobody else's concern.
        if recording.holders(part).iter().any(|(site, _)| *site == self.sites.own) {
            let removed = change(blob.record, RecordingEvent::Removed { part: blob.number, why });
            // A journal that a full disk has stopped needs the room most.
            self.records.write_or_log(removed.to(recording.sites())).await;
        }
        self.on_disk(move |store| store.remove(blob)).await?;
        self.counters.removed.fetch_add(1, Ordering::Relaxed);
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_old_go_a_day_at_a_time_and_others_only_for_room() {
        let day = |days: u64| WallMs(days * DAY_MS);
        let mut sweep = Sweep { now: day(100), used: 10, allowed: 10, first_aged: None };
        assert_eq!(sweep.judge(day(60), 30), Some(RemovalCause::Age));
        assert_eq!(sweep.judge(day(62), 30), None);
        assert_eq!(sweep.judge(day(99), 30), None);
        sweep.used = 11;
        assert_eq!(sweep.judge(day(99), 30), Some(RemovalCause::Room));
    }
}
