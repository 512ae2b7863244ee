//! The readings of one station over some days. It only grows, and two that are merged in any order
//! become the same, so nodes need no agreement about it.

use weir_model::directory::{Element, Keyword};
use weir_model::id::WallMs;

use super::{Mark, Reading, ReadingSource};

/// See the module.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Series {
    /// Sorted.
    readings: Vec<Reading>,
}

fn is_same(one: &Reading, other: &Reading) -> bool {
    (one.slot(), one.source, one.value, &one.by)
        == (other.slot(), other.source, other.value, &other.by)
}

impl FromIterator<Reading> for Series {
    fn from_iter<T: IntoIterator<Item = Reading>>(readings: T) -> Self {
        let mut readings: Vec<Reading> = readings.into_iter().collect();
        readings.sort();
        Self { readings }
    }
}

impl Series {
    pub fn all(&self) -> &[Reading] {
        &self.readings
    }

    /// Marked and replaced ones too; the oldest first.
    pub fn of(&self, element: Element) -> &[Reading] {
        let from = self.readings.partition_point(|one| one.element < element);
        &self.readings[from..self.readings.partition_point(|one| one.element <= element)]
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

    fn slot_of(&self, reading: &Reading) -> std::ops::Range<usize> {
        let from = self.readings.partition_point(|one| one.slot() < reading.slot());
        from..self.readings.partition_point(|one| one.slot() <= reading.slot())
    }

    /// Takes in what another node has. Returns the reading as it stands now, if that is new.
    pub fn merge(&mut self, mut reading: Reading) -> Option<Reading> {
        if let Some(at) = self.slot_of(&reading).find(|at| is_same(&self.readings[*at], &reading)) {
            let known = &self.readings[at];
            reading.revision = reading.revision.max(known.revision);
            reading.mark = reading.mark.min(known.mark);
            if reading == *known {
                return None;
            }
            self.readings.remove(at);
        }
        self.readings.insert(self.readings.partition_point(|one| *one < reading), reading.clone());
        Some(reading)
    }

    /// Takes in what has just come from its source. Another value for the same time corrects the
    /// one before, but a frame that a station sends again corrects nothing.
    pub fn add(&mut self, mut reading: Reading) -> Option<Reading> {
        let slot = &self.readings[self.slot_of(&reading)];
        let mut earlier = slot.iter().filter(|one| one.source == reading.source);
        let last = earlier.clone().next_back();
        let known = match reading.source {
            ReadingSource::Station => earlier.find(|one| is_same(one, &reading)),
            _ => last.filter(|one| is_same(one, &reading)),
        };
        reading.revision = match (known, last) {
            (Some(known), _) => known.revision,
            (None, Some(last)) => last.revision.saturating_add(1),
            (None, None) => 0,
        };
        self.merge(reading)
    }
}
