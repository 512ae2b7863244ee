//! Readings that the disk did not take. They are kept in memory, so that they are judged like any
//! other, and in a file as soon as there is room for one, which the next start stores. Nobody is
//! told that they are stored, and no other node is sent them.

use std::collections::BTreeMap;
use std::io;
use std::ops::RangeInclusive;
use std::sync::{MutexGuard, PoisonError};

use weir_dispatch::water::{Day, Reading, ReadingBlock, Series};
use weir_model::id::StationId;

use super::changes::SeriesReply;
use super::{Arrival, SeriesStore, by_day, decoded, encoded, in_time};
use crate::disk::Disk;

/// It has the form of a [`SeriesReply`].
const FILE: &str = "unstored-readings";
/// Readings of all stations together. Beyond it each station keeps an equal share, its newest.
const UNSTORED_MAX: usize = 200_000;

#[derive(Debug, Default)]
pub(super) struct UnstoredReadings {
    stations: BTreeMap<StationId, Series>,
    /// Whether the file lacks some of them.
    is_unsaved: bool,
}

impl UnstoredReadings {
    /// A file that cannot be read must not keep the node from starting.
    pub(super) async fn of_file(disk: &impl Disk) -> Self {
        if !disk.has_file(FILE) {
            return Self::default();
        }
        let bytes = in_time(disk.get_file(FILE.to_owned())).await.ok().flatten();
        let saved: SeriesReply = bytes.and_then(|bytes| decoded(&bytes).ok()).unwrap_or_default();
        let stations = saved.blocks.into_iter().map(|(id, block)| (id, block.readings().collect()));
        Self { stations: stations.collect(), is_unsaved: false }
    }

    fn add(&mut self, station: &StationId, new: Vec<Reading>) {
        self.is_unsaved = true;
        let own = self.stations.entry(station.clone()).or_default();
        new.into_iter().for_each(|one| drop(own.merge(one)));
        if self.stations.values().map(|one| one.all().len()).sum::<usize>() <= UNSTORED_MAX {
            return;
        }
        // A tenth less, so that this is not done again for the next reading.
        let share = UNSTORED_MAX / 10 * 9 / self.stations.len();
        for series in self.stations.values_mut().filter(|one| one.all().len() > share) {
            let mut all = series.all().to_vec();
            all.sort_by_key(|one| std::cmp::Reverse(one.at));
            *series = all.into_iter().take(share).collect();
        }
    }
}

impl<D: Disk> SeriesStore<D> {
    fn unstored(&self) -> MutexGuard<'_, UnstoredReadings> {
        self.unstored.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn unstored_of(
        &self,
        station: &StationId,
        days: &RangeInclusive<Day>,
    ) -> Vec<Reading> {
        let unstored = self.unstored();
        let all = unstored.stations.get(station).map(Series::all).unwrap_or_default();
        all.iter().filter(|one| days.contains(&Day::of(one.at))).cloned().collect()
    }

    /// `false` lasts until the node restarts.
    pub fn takes_writes(&self) -> bool {
        self.disk.takes_writes()
    }

    /// As [`Self::put`]; what the disk does not take is held.
    ///
    /// # Errors
    /// When the disk fails, or a day is full.
    pub async fn put_or_hold(
        &self,
        station: &StationId,
        readings: Vec<Reading>,
        arrival: &Arrival,
        mut take: impl FnMut(&mut Series, Reading) -> Option<Reading>,
    ) -> io::Result<Vec<Reading>> {
        let stored = self.put(station, readings.clone(), arrival, &mut take).await;
        if stored.as_ref().is_err_and(|error| error.kind() != io::ErrorKind::QuotaExceeded) {
            self.hold(station, readings, take).await;
        }
        stored
    }

    /// Keeps readings in memory, where [`Self::series`] finds them. `take`: as for [`Self::put`].
    pub async fn hold(
        &self,
        station: &StationId,
        readings: Vec<Reading>,
        mut take: impl FnMut(&mut Series, Reading) -> Option<Reading>,
    ) {
        for (day, readings) in by_day(readings) {
            let mut series = self.series(station, day.plus(-1)..=day).await.unwrap_or_default();
            let new = readings.into_iter().filter_map(|one| take(&mut series, one));
            let new: Vec<Reading> = new.collect();
            if !new.is_empty() {
                self.unstored().add(station, new);
            }
        }
    }

    /// Stores what is held, or saves it in the file while the disk takes no write. `seals`: whether
    /// this node seals a station's days.
    ///
    /// # Errors
    /// When the disk fails. All stays held then.
    pub async fn store_held(&self, seals: impl Fn(&StationId) -> bool) -> io::Result<()> {
        if !self.disk.takes_writes() {
            return self.save_held().await;
        }
        let held = self.unstored().stations.clone();
        if held.is_empty() {
            return Ok(());
        }
        for (station, series) in &held {
            let arrival = Arrival { from: None, seals: seals(station) };
            for readings in by_day(series.all().to_vec()).into_values() {
                match self.put(station, readings, &arrival, Series::merge).await {
                    Err(error) if error.kind() != io::ErrorKind::QuotaExceeded => {
                        return Err(error);
                    }
                    Ok(_) | Err(_) => {}
                }
            }
        }
        self.sync().await?;
        if self.disk.has_file(FILE) {
            in_time(self.disk.delete_file(FILE.to_owned())).await?;
        }
        self.unstored().stations.retain(|station, series| held.get(station) != Some(series));
        Ok(())
    }

    async fn save_held(&self) -> io::Result<()> {
        let blocks = {
            let mut unstored = self.unstored();
            if !std::mem::take(&mut unstored.is_unsaved) {
                return Ok(());
            }
            let all = unstored.stations.iter();
            all.map(|(id, series)| (id.clone(), ReadingBlock::new(series.all()))).collect()
        };
        let bytes = encoded(&SeriesReply { blocks, ..SeriesReply::default() })?;
        let saved = in_time(self.disk.put_file(FILE.to_owned(), bytes.into())).await;
        self.unstored().is_unsaved |= saved.is_err();
        saved
    }
}
