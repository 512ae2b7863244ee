//! Readings on this node's disk: a block and a summary for each day of each station. They are
//! neither facts nor decisions; nodes fetch each other's changes ([`changes`]) and merge them.

pub mod changes;
pub mod history;
mod keys;
#[cfg(test)]
mod tests;
mod unstored;
pub mod whole;

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Mutex, MutexGuard, watch};
use tokio::time::timeout;
use weir_dispatch::water::{Day, DaySummary, Reading, ReadingBlock, Series};
use weir_model::codec::{self, Stored};
use weir_model::id::{Hash, NodeId, StationId};

use crate::disk::{Batch, Disk, Family, Limit, Pair};
use changes::{RecentChange, SeriesCursor};
use unstored::UnstoredReadings;
use weir_model::text;

const DISK_TIMEOUT: Duration = Duration::from_secs(10);
/// Most readings of one station in a day, which is room for every element each minute.
pub const DAY_READINGS_MAX: usize = 40_000;
/// Changes that were lost in a crash may have been fetched, so a start skips their numbers.
const CHANGES_SKIPPED: u64 = 1 << 20;
const RECENT_CHANGES_MAX: usize = 8_192;
/// A larger change is sent as its whole block.
const RECENT_READINGS_MAX: usize = 128;
const SCAN: Limit = Limit { count: 4_096, bytes: 64 << 20 };

#[derive(Debug)]
struct StoreState {
    position: SeriesCursor,
    /// Every change after `recent_after`, and perhaps some before.
    recent: VecDeque<RecentChange>,
    recent_after: u64,
    /// Who is sent whole blocks, and up to which change. A block is listed only under its last
    /// change, so single changes would leave out its earlier readings.
    behind: BTreeMap<NodeId, u64>,
    /// The change whose write was given up. It may still be in the disk's queue.
    unsettled: Option<u64>,
}

/// The readings on this node's disk, by station and day. Clones share the store.
#[derive(Clone)]
pub struct SeriesStore<D> {
    disk: D,
    state: Arc<Mutex<StoreState>>,
    /// The number of the last change.
    changed: Arc<watch::Sender<u64>>,
    unstored: Arc<std::sync::Mutex<UnstoredReadings>>,
}

/// How readings come to a store.
pub struct Arrival {
    /// The node that sent them, which is not sent them back; one that replaces it is.
    pub from: Option<NodeId>,
    /// Whether this node seals the station's days.
    pub seals: bool,
}

async fn in_time<T>(work: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    timeout(DISK_TIMEOUT, work).await.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
}

fn decoded<T: Stored>(bytes: &[u8]) -> io::Result<T> {
    codec::decode(bytes).map_err(io::Error::other)
}

fn encoded<T: Stored>(record: &T) -> io::Result<Vec<u8>> {
    codec::encode(record).map_err(io::Error::other)
}

fn by_day(mut readings: Vec<Reading>) -> BTreeMap<Day, Vec<Reading>> {
    readings.sort_by_key(|one| one.at);
    let mut days = BTreeMap::<Day, Vec<Reading>>::new();
    readings.into_iter().for_each(|one| days.entry(Day::of(one.at)).or_default().push(one));
    days
}

fn too_many(station: &StationId) -> io::Error {
    let text = text!(
        "测站 {station} 一天最多保存 {DAY_READINGS_MAX} 个数值，请降低上报频率",
        "station {station} keeps {DAY_READINGS_MAX} values a day at most; let it report less often"
    )
    .to_string();
    io::Error::new(io::ErrorKind::QuotaExceeded, text)
}

impl<D: Disk> SeriesStore<D> {
    /// `fresh_id` names the store if it is new or its disk hangs. A new one writes nothing until it
    /// has a reading.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn open(disk: D, fresh_id: u64) -> io::Result<Self> {
        let known = in_time(disk.get(Family::Journal, keys::POSITION.into())).await?;
        let mut position = SeriesCursor { store: fresh_id, change: 0 };
        if let Some(bytes) = known {
            position = decoded(&bytes)?;
            position.change += CHANGES_SKIPPED;
            let mut batch = Batch::default();
            batch.put(Family::Journal, keys::POSITION, encoded(&position)?);
            // A disk that takes no write makes no change either, and is still read.
            if in_time(disk.write_synced(batch)).await.is_err() && disk.takes_writes() {
                // The write hangs. Should it be lost, the next start gives out the same numbers.
                position.store = fresh_id;
            }
        }
        let (recent, behind, unsettled) = Default::default();
        let state =
            StoreState { position, recent, recent_after: position.change, behind, unsettled };
        let changed = Arc::new(watch::Sender::new(position.change));
        let unstored = Arc::new(UnstoredReadings::of_file(&disk).await.into());
        Ok(Self { disk, state: Arc::new(Mutex::new(state)), changed, unstored })
    }

    /// Locks the state once every write has landed. Sooner, a reader would pass over a queued
    /// change, and a writer would replace its block with an older one.
    async fn settled(&self) -> io::Result<MutexGuard<'_, StoreState>> {
        let mut state = self.state.lock().await;
        while let Some(change) = state.unsettled.filter(|_| self.disk.takes_writes()) {
            drop(state);
            in_time(self.disk.write(Batch::default())).await?;
            state = self.state.lock().await;
            state.unsettled.take_if(|unsettled| *unsettled == change);
            self.changed.send_replace(state.position.change);
        }
        Ok(state)
    }

    async fn get(&self, key: Vec<u8>) -> io::Result<Option<Vec<u8>>> {
        in_time(self.disk.get(Family::Journal, key)).await
    }

    async fn scan(&self, from: Vec<u8>, to: Vec<u8>, count: usize) -> io::Result<Vec<Pair>> {
        in_time(self.disk.scan(Family::Journal, from, to, Limit { count, ..SCAN })).await
    }

    async fn rows(
        &self,
        table: &[u8],
        station: &StationId,
        days: RangeInclusive<Day>,
    ) -> io::Result<Vec<Pair>> {
        let [from, to] =
            [*days.start(), days.end().plus(1)].map(|day| keys::of_day(table, station, day));
        if from < to { self.scan(from, to, SCAN.count).await } else { Ok(Vec::new()) }
    }

    /// With the readings that the disk did not take; only those where it cannot be read.
    ///
    /// # Errors
    /// When the disk fails, or a block is damaged.
    pub async fn series(
        &self,
        station: &StationId,
        days: RangeInclusive<Day>,
    ) -> io::Result<Series> {
        let unstored = self.unstored_of(station, &days);
        let stored = self.stored_series(station, days).await;
        if unstored.is_empty() {
            return stored;
        }
        let mut series = stored.unwrap_or_default();
        unstored.into_iter().for_each(|one| drop(series.merge(one)));
        Ok(series)
    }

    async fn stored_series(
        &self,
        station: &StationId,
        days: RangeInclusive<Day>,
    ) -> io::Result<Series> {
        let rows = self.rows(keys::BLOCKS, station, days).await?;
        let blocks = rows.iter().map(|(_, bytes)| decoded::<ReadingBlock>(bytes));
        Ok(blocks
            .collect::<io::Result<Vec<_>>>()?
            .iter()
            .flat_map(ReadingBlock::readings)
            .collect())
    }

    /// The last day up to `until` on which the station has readings.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn last_day(&self, station: &StationId, until: Day) -> io::Result<Option<Day>> {
        let [first, behind] =
            [Day(0), until.plus(1)].map(|day| keys::of_day(keys::SUMMARIES, station, day));
        let unstored = self.unstored_of(station, &(Day(0)..=until));
        let unstored = unstored.iter().map(|one| Day::of(one.at)).max();
        let last = match in_time(self.disk.last(Family::Journal, behind)).await {
            Err(_) if unstored.is_some() => None,
            last => last?,
        };
        let last = last.filter(|(key, _)| *key >= first).and_then(|(key, _)| keys::read_day(&key));
        Ok(last.max(unstored))
    }

    /// # Errors
    /// When the disk fails, or a summary is damaged.
    pub async fn summaries(
        &self,
        station: &StationId,
        days: RangeInclusive<Day>,
    ) -> io::Result<Vec<(Day, DaySummary)>> {
        let rows = self.rows(keys::SUMMARIES, station, days).await?;
        let rows = rows.iter().filter_map(|(key, bytes)| Some((keys::read_day(key)?, bytes)));
        rows.map(|(day, bytes)| Ok((day, decoded(bytes)?))).collect()
    }

    /// Puts readings in by `take`, which sees their day and the one before, and returns those that
    /// are new. They can be read at once, and are durable after [`Self::sync`].
    ///
    /// # Errors
    /// When the disk fails, or a day is full. Earlier days stay written.
    pub async fn put(
        &self,
        station: &StationId,
        readings: Vec<Reading>,
        arrival: &Arrival,
        mut take: impl FnMut(&mut Series, Reading) -> Option<Reading>,
    ) -> io::Result<Vec<Reading>> {
        let mut added = Vec::new();
        for (day, readings) in by_day(readings) {
            let mut state = self.settled().await?;
            let mut series = self.stored_series(station, day.plus(-1)..=day).await?;
            let room = readings.into_iter().take(DAY_READINGS_MAX + 1);
            let new: Vec<Reading> = room.filter_map(|one| take(&mut series, one)).collect();
            if !new.is_empty() {
                let mut batch = Batch::default();
                self.stage_day(&mut state, &mut batch, station, day, &series, arrival).await?;
                self.write_staged(&mut state, batch).await?;
                let change = state.position.change;
                state.note(change, station, &new, arrival.from);
                self.changed.send_replace(change);
                added.extend(new);
            }
        }
        Ok(added)
    }

    async fn stage_day(
        &self,
        state: &mut StoreState,
        batch: &mut Batch,
        station: &StationId,
        day: Day,
        series: &Series,
        arrival: &Arrival,
    ) -> io::Result<()> {
        let of_day = || series.all().iter().filter(|one| Day::of(one.at) == day);
        if of_day().count() > DAY_READINGS_MAX {
            return Err(too_many(station));
        }
        let summary = keys::of_day(keys::SUMMARIES, station, day);
        if let Some(before) = self.get(summary.clone()).await? {
            batch.delete(Family::Journal, keys::change(decoded::<DaySummary>(&before)?.change));
        }
        // The next start gives out again a number that the disk does not keep. A reader who had
        // been told it would pass over that change.
        if self.disk.takes_writes() {
            state.position.change += 1;
        }
        let (change, place) = (state.position.change, keys::place(station, day));
        let block = encoded(&ReadingBlock::new(of_day()))?;
        batch.put(Family::Journal, keys::of_day(keys::BLOCKS, station, day), block);
        batch.put(Family::Journal, summary, encoded(&DaySummary::new(series, day, change))?);
        if arrival.seals {
            batch.put(Family::Journal, keys::unsealed(&place), []);
        }
        batch.put(Family::Journal, keys::change(change), place);
        Ok(())
    }

    /// # Errors
    /// When the disk fails.
    pub async fn sync(&self) -> io::Result<()> {
        in_time(self.disk.write_synced(Batch::default())).await
    }

    /// Up to `count` days before `before` that have changed since they were sealed.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn unsealed(&self, before: Day, count: usize) -> io::Result<Vec<(StationId, Day)>> {
        let rows =
            self.scan(keys::unsealed(&[]), keys::unsealed(&before.0.to_be_bytes()), count).await?;
        Ok(rows.iter().filter_map(|(key, _)| keys::read_unsealed(key)).collect())
    }

    /// The SHA-256 of a day's block.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn hash(&self, station: &StationId, day: Day) -> io::Result<Hash> {
        let block = self.get(keys::of_day(keys::BLOCKS, station, day)).await?;
        Ok(Hash::of_file(&block.unwrap_or_default()))
    }

    /// The journal has this hash. A day that has changed again stays unsealed.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn sealed(&self, station: &StationId, day: Day, hash: Hash) -> io::Result<()> {
        let (_alone, mut batch) = (self.settled().await?, Batch::default());
        if self.hash(station, day).await? == hash {
            batch.delete(Family::Journal, keys::unsealed(&keys::place(station, day)));
        }
        in_time(self.disk.write(batch)).await
    }

    /// What the node has noted about frames that it did not take, as it wrote it.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn remarks(&self) -> io::Result<Option<Vec<u8>>> {
        self.get(keys::REMARKS.into()).await
    }

    /// # Errors
    /// When the disk fails.
    pub async fn save_remarks(&self, bytes: Vec<u8>) -> io::Result<()> {
        let mut batch = Batch::default();
        batch.put(Family::Journal, keys::REMARKS, bytes);
        in_time(self.disk.write(batch)).await
    }
}

impl StoreState {
    fn note(&mut self, change: u64, station: &StationId, new: &[Reading], from: Option<NodeId>) {
        if new.len() > RECENT_READINGS_MAX {
            self.recent_after = change;
            return;
        }
        let (station, block) = (station.clone(), ReadingBlock::new(new));
        self.recent.push_back(RecentChange { change, station, from, block });
        if self.recent.len() > RECENT_CHANGES_MAX
            && let Some(oldest) = self.recent.pop_front()
        {
            self.recent_after = self.recent_after.max(oldest.change);
        }
    }
}
