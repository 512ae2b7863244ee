//! The readings of one station over some days. It only grows, and two that are merged in any order
//! become the same, so nodes need no agreement about it.

use std::cmp::Reverse;
use std::ops::Range;

use weir_model::directory::{Element, Keyword};
use weir_model::id::WallMs;

use super::{Mark, Reading, ReadingSource};

/// One station's readings over some days. Merging in any order gives the same series.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Series {
    /// Sorted, with the void ones behind all others.
    readings: Vec<Reading>,
}

fn is_same(one: &Reading, other: &Reading) -> bool {
    (one.slot(), one.source, one.value, &one.by)
        == (other.slot(), other.source, other.value, &other.by)
}

fn rank(reading: &Reading) -> (bool, &Reading) {
    (reading.is_void(), reading)
}

impl FromIterator<Reading> for Series {
    fn from_iter<T: IntoIterator<Item = Reading>>(readings: T) -> Self {
        let mut readings: Vec<Reading> = readings.into_iter().collect();
        readings.sort_by(|one, other| rank(one).cmp(&rank(other)));
        Self { readings }
    }
}

impl Series {
    /// Void ones too.
    pub fn all(&self) -> &[Reading] {
        &self.readings
    }

    fn range<K: Ord>(&self, wanted: K, key: impl Fn(&Reading) -> K) -> Range<usize> {
        let from = self.readings.partition_point(|one| key(one) < wanted);
        from..self.readings.partition_point(|one| key(one) <= wanted)
    }

    /// Marked and replaced ones too, but none that is void; the oldest first.
    pub fn of(&self, element: Element) -> &[Reading] {
        &self.readings[self.range((false, element), |one| (one.is_void(), one.element))]
    }

    pub fn elements(&self) -> impl Iterator<Item = Element> + '_ {
        Element::ALL.iter().copied().filter(|element| !self.of(*element).is_empty())
    }

    /// For each time the good reading that counts, the oldest first.
    pub fn counted(&self, element: Element) -> impl DoubleEndedIterator<Item = &Reading> {
        let slots = self.of(element).chunk_by(|one, other| one.slot() == other.slot());
        let last = |one: &&Reading| matches!(one.mark, Mark::Good | Mark::Withdrawn);
        slots.filter_map(move |slot| slot.iter().rfind(last)).filter(|one| one.is_good())
    }

    pub fn latest(&self, element: Element) -> Option<&Reading> {
        self.counted(element).next_back()
    }

    /// The marked readings since the last good one.
    pub fn suspects(&self, element: Element) -> &[Reading] {
        let (all, since) = (self.of(element), self.latest(element).map(|one| one.at));
        &all[all.partition_point(|one| Some(one.at) <= since)..]
    }

    /// When anything was last measured.
    pub fn newest(&self) -> Option<WallMs> {
        let measured = self.elements().filter(|element| !element.is_forecast());
        measured.filter_map(|element| Some(self.of(element).last()?.at)).max()
    }

    /// Where the readings of the same element and time lie, the void ones last.
    fn slot_of(&self, reading: &Reading) -> impl DoubleEndedIterator<Item = usize> + use<> {
        let key = |one: &Reading| (one.is_void(), one.slot());
        self.range((false, reading.slot()), key).chain(self.range((true, reading.slot()), key))
    }

    /// The good reading that counts for the element and time of this one.
    pub fn counted_at(&self, reading: &Reading) -> Option<&Reading> {
        let mut slot = self.slot_of(reading).map(|at| &self.readings[at]);
        let counts = |one: &&Reading| matches!(one.mark, Mark::Good | Mark::Withdrawn);
        slot.rfind(|one| counts(one) && !one.is_void()).filter(|one| one.is_good())
    }

    /// Takes in what another node has. Of two states of one reading the higher revision stands, and
    /// of equal ones the better mark. Returns the reading as it stands now, if that is new.
    pub fn merge(&mut self, reading: Reading) -> Option<Reading> {
        if let Some(at) = self.slot_of(&reading).find(|at| is_same(&self.readings[*at], &reading)) {
            let state = |one: &Reading| (one.revision, Reverse(one.mark));
            if state(&reading) <= state(&self.readings[at]) {
                return None;
            }
            self.readings.remove(at);
        }
        let at = self.readings.partition_point(|one| rank(one) < rank(&reading));
        self.readings.insert(at, reading.clone());
        Some(reading)
    }

    /// Takes in what has just come from its source. Another value for the same time corrects the
    /// one before, but a frame that a station sends again corrects nothing.
    pub fn add(&mut self, mut reading: Reading) -> Option<Reading> {
        let slot = self.slot_of(&reading).map(|at| &self.readings[at]);
        let earlier: Vec<&Reading> = slot.filter(|one| one.source == reading.source).collect();
        let last = earlier.iter().copied().rfind(|one| !one.is_void());
        let is_withdrawn = |one: &Reading| one.mark == Mark::Withdrawn;
        let same = earlier.iter().copied().find(|one| is_same(one, &reading));
        let same = same.filter(|one| is_withdrawn(one) == is_withdrawn(&reading));
        let known = same.filter(|_| reading.source == ReadingSource::Station || same == last);
        let next = earlier.iter().map(|one| one.revision.saturating_add(1)).max();
        reading.revision = known.map_or(next.unwrap_or(0), |known| known.revision);
        reading.mark = same.map_or(reading.mark, |same| same.mark.min(reading.mark));
        self.merge(reading)
    }
}
