//! Readings of several stations and days that are stored all together or not at all, and the
//! receipts by which an import can be withdrawn. Receipts stay on the node that took the file.

use std::collections::BTreeMap;
use std::io;

use weir_dispatch::water::{Day, Reading, ReadingBlock, Series};
use weir_model::id::StationId;

use super::{
    Arrival, DAY_READINGS_MAX, SeriesStore, StoreState, by_day, decoded, encoded, in_time, keys,
    too_many,
};
use crate::disk::{Batch, Disk, Family};

/// Most days in one write, counted over all stations.
pub const STATION_DAYS_MAX: usize = 20_000;
/// Older imports can no longer be withdrawn.
pub const RECEIPTS_MAX: u64 = 100;
/// So many readings are worked through before other tasks get their turn.
const READINGS_PER_YIELD: usize = 64;

/// Readings of one station that have their marks and revisions.
#[derive(Debug)]
pub struct StationReadings {
    pub station: StationId,
    /// Whether this node seals the station's days.
    pub seals: bool,
    pub readings: Vec<Reading>,
}

/// What is written with the readings. Its bytes are the caller's.
#[derive(Debug)]
pub enum Receipt {
    None,
    /// An import's receipt; its readings are kept with it, so that it can be withdrawn.
    New(Vec<u8>),
    /// In place of the one with this number.
    Changed(u64, Vec<u8>),
}

/// What a write has done.
#[derive(Debug, Default)]
pub struct WholeWrite {
    pub changed: usize,
    /// The number of the new receipt.
    pub receipt: Option<u64>,
}

impl<D: Disk> SeriesStore<D> {
    /// Shows `take` each reading, the oldest first, with the series that [`Self::put`] would show
    /// it, and stores nothing.
    ///
    /// # Errors
    /// When the disk fails, or a day would be too full.
    pub async fn rehearse<T>(
        &self,
        station: &StationId,
        readings: Vec<Reading>,
        mut take: impl FnMut(&mut Series, Reading) -> T,
    ) -> io::Result<Vec<T>> {
        let (days, mut taken, mut series) = (by_day(readings), Vec::new(), Series::default());
        if days.values().any(|readings| readings.len() > DAY_READINGS_MAX) {
            return Err(too_many(station));
        }
        for (day, readings) in days {
            series = self.with_day_before(station, day, &series).await?;
            for reading in readings {
                taken.push(take(&mut series, reading));
                if taken.len() % READINGS_PER_YIELD == 0 {
                    tokio::task::yield_now().await;
                }
            }
            if series.all().iter().filter(|one| Day::of(one.at) == day).count() > DAY_READINGS_MAX {
                return Err(too_many(station));
            }
        }
        Ok(taken)
    }

    /// A day and the one before, which is taken from `unwritten` if that has it.
    async fn with_day_before(
        &self,
        station: &StationId,
        day: Day,
        unwritten: &Series,
    ) -> io::Result<Series> {
        let before = || unwritten.all().iter().filter(|one| Day::of(one.at).plus(1) == day);
        let first = if before().next().is_some() { day } else { day.plus(-1) };
        let stored = self.stored_series(station, first..=day).await?;
        Ok(before().chain(stored.all()).cloned().collect())
    }

    /// Merges all of them in one write, which is durable after [`Self::sync`].
    ///
    /// # Errors
    /// When the disk fails, or a day is full. Nothing is stored then.
    pub async fn put_whole(
        &self,
        all: &[StationReadings],
        receipt: Receipt,
    ) -> io::Result<WholeWrite> {
        let (mut state, mut batch, mut changes) =
            (self.settled().await?, Batch::default(), Vec::new());
        for StationReadings { station, seals, readings } in all {
            let (arrival, mut series) = (Arrival { from: None, seals: *seals }, Series::default());
            for (day, readings) in by_day(readings.clone()) {
                series = self.with_day_before(station, day, &series).await?;
                let new: Vec<Reading> =
                    readings.into_iter().filter_map(|one| series.merge(one)).collect();
                if !new.is_empty() {
                    self.stage_day(&mut state, &mut batch, station, day, &series, &arrival).await?;
                    changes.push((state.position.change, station, day, new));
                }
            }
        }
        let mut done =
            WholeWrite { changed: changes.iter().map(|one| one.3.len()).sum(), receipt: None };
        match receipt {
            Receipt::New(bytes) if !changes.is_empty() => {
                let number = self.receipts().await?.last().map_or(1, |(last, _)| last + 1);
                batch.put(Family::Journal, keys::receipt(number), bytes);
                for (_, station, day, new) in &changes {
                    let key = keys::imported(number, &keys::place(station, *day));
                    batch.put(Family::Journal, key, encoded(&ReadingBlock::new(new))?);
                }
                if let Some(old) = number.checked_sub(RECEIPTS_MAX) {
                    batch.delete(Family::Journal, keys::receipt(old));
                    let [from, to] = [old, old + 1].map(|number| keys::imported(number, &[]));
                    batch.delete_range(Family::Journal, from, to);
                }
                done.receipt = Some(number);
            }
            Receipt::Changed(number, bytes) => {
                batch.put(Family::Journal, keys::receipt(number), bytes)
            }
            Receipt::New(_) | Receipt::None => {}
        }
        if !batch.is_empty() {
            self.write_staged(&mut state, batch).await?;
        }
        for (change, station, _, new) in &changes {
            state.note(*change, station, new, None);
        }
        self.changed.send_replace(state.position.change);
        Ok(done)
    }

    /// With their numbers, the oldest first.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn receipts(&self) -> io::Result<Vec<(u64, Vec<u8>)>> {
        let rows = self.scan(keys::receipt(0), keys::receipt(u64::MAX), STATION_DAYS_MAX).await?;
        Ok(rows
            .into_iter()
            .filter_map(|(key, bytes)| Some((keys::read_change(&key)?, bytes)))
            .collect())
    }

    /// The readings that the import with this receipt added, as it stored them.
    ///
    /// # Errors
    /// When the disk fails, or a block is damaged.
    pub async fn imported(&self, receipt: u64) -> io::Result<BTreeMap<StationId, Vec<Reading>>> {
        let [from, to] =
            [receipt, receipt.saturating_add(1)].map(|number| keys::imported(number, &[]));
        let (start, mut all) = (from.len(), BTreeMap::<StationId, Vec<Reading>>::new());
        for (key, bytes) in self.scan(from, to, STATION_DAYS_MAX).await? {
            if let Some((station, _)) = key.get(start..).and_then(keys::read_place) {
                all.entry(station).or_default().extend(decoded::<ReadingBlock>(&bytes)?.readings());
            }
        }
        Ok(all)
    }

    pub(super) async fn write_staged(
        &self,
        state: &mut StoreState,
        mut batch: Batch,
    ) -> io::Result<()> {
        batch.put(Family::Journal, keys::POSITION, encoded(&state.position)?);
        // Should the caller give up meanwhile, others find these changes by their blocks.
        let recent_after = std::mem::replace(&mut state.recent_after, state.position.change);
        state.unsettled = Some(state.position.change);
        in_time(self.disk.write(batch)).await?;
        (state.recent_after, state.unsettled) = (recent_after, None);
        Ok(())
    }
}
