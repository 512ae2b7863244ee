//! Which values have been deleted from the database. It holds only what this node has read, so two
//! centres that read different databases never withdraw each other's values by turns.

use std::ops::RangeInclusive;

use weir_dispatch::water::{Reading, ReadingSource, Series};
use weir_model::directory::Element;
use weir_model::id::WallMs;

/// Older rows that go from the beginning of a table were cleared out, and were not wrong.
const CLEARED_OUT_AGE_MIN_MS: u64 = 86_400_000;
const SEEN_AGE_MAX_MS: u64 = 4 * 86_400_000;

type Slot = (Element, WallMs, u16);

/// What the database has shown of one station.
#[derive(Debug, Default)]
pub struct SeenRows {
    /// Sorted. `None`: it has not been read yet.
    slots: Option<Vec<Slot>>,
}

/// All that the database has of one station within some time.
pub struct StationRows {
    slots: Vec<Slot>,
    times: RangeInclusive<WallMs>,
}

fn slot(reading: &Reading) -> Slot {
    (reading.element, reading.at, reading.span_min)
}

impl StationRows {
    pub fn new(readings: &[Reading], times: RangeInclusive<WallMs>) -> Self {
        let measured = readings.iter().filter(|one| !one.element.is_forecast());
        let mut slots: Vec<Slot> =
            measured.filter(|one| times.contains(&one.at)).map(slot).collect();
        slots.sort_unstable();
        Self { slots, times }
    }

    fn lacks(&self, slot: &Slot) -> bool {
        self.times.contains(&slot.1) && self.slots.binary_search(slot).is_err()
    }

    /// The times of an element's first and last row.
    fn extent(&self, element: Element) -> Option<(WallMs, WallMs)> {
        let from = self.slots.partition_point(|one| one.0 < element);
        let own = &self.slots[from..self.slots.partition_point(|one| one.0 <= element)];
        Some((own.first()?.1, own.last()?.1))
    }
}

impl SeenRows {
    /// Whether [`Self::deleted`] may find anything.
    pub fn may_miss(&self, rows: &StationRows) -> bool {
        match &self.slots {
            Some(seen) => seen.iter().any(|slot| rows.lacks(slot)),
            None => !rows.slots.is_empty(),
        }
    }

    /// The stored readings whose rows are gone. At the first reading after a start, those are the
    /// database's readings that lie before one of its rows and have none themselves.
    pub fn deleted(&self, rows: &StationRows, stored: &Series) -> Vec<Reading> {
        let is_deleted = |one: &&Reading| {
            let extent = rows.extent(one.element);
            let was_there = match &self.slots {
                Some(seen) => seen.binary_search(&slot(one)).is_ok(),
                None => extent.is_some_and(|(_, last)| one.at <= last),
            };
            let is_cleared_out = rows.times.end().since(one.at) > CLEARED_OUT_AGE_MIN_MS
                && extent.is_none_or(|(first, _)| one.at < first);
            was_there && rows.lacks(&slot(one)) && !is_cleared_out
        };
        let all = stored.elements().flat_map(|element| stored.of(element));
        all.filter(|one| one.source == ReadingSource::Database)
            .filter(is_deleted)
            .cloned()
            .collect()
    }

    pub fn note(&mut self, rows: StationRows) {
        let seen = self.slots.get_or_insert_default();
        seen.retain(|(_, at, _)| {
            !rows.times.contains(at) && rows.times.end().since(*at) < SEEN_AGE_MAX_MS
        });
        seen.extend(rows.slots);
        seen.sort_unstable();
    }
}
