//! How dated shifts are stored, so that a year of them fits into one record. Each person is named
//! once, and so is the first of a run of days.
//!
//! In a run, `;` leads to the next day and `,` to the next shift of the same day. A shift is
//! `number:leader:officers:substitutes`, with people by their positions: `1:0:1 2:,2:0:3:4;1::1:`.

use std::collections::BTreeSet;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::calendar_text::days;
use super::dated_shift::DatedShift;
use crate::id::PersonId;

#[derive(Serialize, Deserialize)]
struct PackedShifts {
    people: Vec<PersonId>,
    /// Each with its first day as somebody wrote it.
    runs: Vec<(String, String)>,
}

fn day_after(day: &str) -> Option<String> {
    Some(days(day)?.start().next_day()?.to_string())
}

impl PackedShifts {
    fn new(shifts: &[DatedShift]) -> Self {
        let people: BTreeSet<&PersonId> = shifts.iter().flat_map(DatedShift::people).collect();
        let people: Vec<PersonId> = people.into_iter().cloned().collect();
        let positions = |seat: &[PersonId]| {
            let all = seat.iter().filter_map(|one| people.binary_search(one).ok());
            all.map(|at| at.to_string()).collect::<Vec<_>>().join(" ")
        };
        let (mut runs, mut previous) = (Vec::<(String, String)>::new(), "");
        for DatedShift { day, shift, leader, officers, substitutes } in shifts {
            let seats = [leader.as_slice(), officers.as_slice(), substitutes.as_slice()];
            let packed = format!("{shift}:{}", seats.map(positions).join(":"));
            match runs.last_mut() {
                Some((_, run)) if day == previous => run.extend([",", packed.as_str()]),
                Some((_, run)) if day_after(previous).as_ref() == Some(day) => {
                    run.extend([";", packed.as_str()]);
                }
                _ => runs.push((day.clone(), packed)),
            }
            previous = day.as_str();
        }
        Self { people, runs }
    }

    fn shift(&self, day: String, packed: &str) -> Option<DatedShift> {
        let mut parts = packed.split(':');
        let shift = parts.next()?.parse().ok()?;
        let person = |at: &str| self.people.get(at.parse::<usize>().ok()?).cloned();
        let mut seat = || parts.next()?.split_whitespace().map(person).collect::<Option<Vec<_>>>();
        let (leader, officers, substitutes) = (seat()?.pop(), seat()?, seat()?);
        Some(DatedShift { day, shift, leader, officers, substitutes })
    }

    fn unpacked(&self) -> Option<Vec<DatedShift>> {
        let mut shifts = Vec::new();
        for (first, run) in &self.runs {
            let mut dates = std::iter::successors(Some(first.clone()), |day| day_after(day));
            for of_day in run.split(';') {
                let day = dates.next()?;
                for packed in of_day.split(',') {
                    shifts.push(self.shift(day.clone(), packed)?);
                }
            }
        }
        Some(shifts)
    }
}

pub(super) fn serialize<S: Serializer>(shifts: &[DatedShift], to: S) -> Result<S::Ok, S::Error> {
    PackedShifts::new(shifts).serialize(to)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<DatedShift>, D::Error> {
    PackedShifts::deserialize(from)?.unpacked().ok_or_else(|| Error::custom("malformed shifts"))
}
