//! The year and month that titles give to the dates below them, also around New Year.

use weir_gauges::table::stamp::{self, Stamp};

use super::spelling::in_digits;

const ASIDE_WORDS: [&str; 6] = ["制表", "填表", "印发", "打印", "注", "说明"];

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Title {
    pub(super) at: Stamp,
    /// Where a period that runs into the next year begins, as in 2026年11月至2027年2月.
    first_month: Option<i64>,
}

impl Title {
    pub(super) fn read(text: &str) -> Self {
        let is_aside = ASIDE_WORDS.iter().any(|word| text.contains(word));
        let periods = if is_aside { Vec::new() } else { stamp::within(&in_digits(text)).0 };
        let stamps: Vec<Stamp> = periods.iter().map(|one| one.start.unwrap_or(one.end)).collect();
        // A single date in a title is when the table was issued, or when something else begins.
        if stamps.iter().filter(|one| one.day.is_some()).count() == 1 {
            return Self::default();
        }
        let year = stamps.iter().find_map(|one| one.year);
        let first = stamps.iter().find(|one| one.month.is_some()).copied().unwrap_or_default();
        let months = || stamps.iter().filter_map(|one| one.month);
        let month = match year.is_some() && first.year.is_none() && text.contains("元旦") {
            true => Some(1),
            false => first.month.filter(|first| months().all(|month| month == *first)),
        };
        let turns = first.year.is_some() && months().next_back() < first.month;
        let at = Stamp { year, month, ..Stamp::default() };
        Self { at, first_month: first.month.filter(|_| turns) }
    }

    pub(super) fn is_empty(self) -> bool {
        self == Self::default()
    }

    /// The year of a date that names only its month.
    pub(super) fn year_of(self, month: Option<i64>) -> Option<i64> {
        let later = match (self.at.month, month) {
            (Some(1), Some(12)) => -1,
            (Some(12), Some(1)) => 1,
            (None, Some(_)) => i64::from(month < self.first_month),
            _ => 0,
        };
        Some(self.at.year? + later)
    }

    /// What it does not say is taken from a title above it.
    pub(super) fn or(self, above: Self) -> Self {
        if self.at.year.is_some() {
            let at = if self.first_month.is_some() { self.at } else { self.at.or(above.at) };
            return Self { at, ..self };
        }
        Self { at: Stamp { year: above.year_of(self.at.month), ..self.at.or(above.at) }, ..above }
    }
}
