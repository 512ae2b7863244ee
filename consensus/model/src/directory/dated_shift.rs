//! Shifts whose people are named for one date, as a 值班表 names them. They take precedence over
//! the teams that take turns, and do not repeat. One may name a person who has left the
//! directory: that seat is vacant.

use std::collections::{BTreeMap, BTreeSet};

use super::duty::{DutySchedule, DutyTeam, day_number};
use super::fault::{Findings, fault};
use super::limits::RECORD_MAX_BYTES;
use crate::id::{PersonId, WallMs};

/// Leaves room for the record's name and framing.
const BODY_MAX_BYTES: usize = RECORD_MAX_BYTES - 256;
/// Most days that a warning about vacant seats lists.
const DAYS_NAMED_MAX: usize = 8;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DatedShift {
    pub day: String,
    /// Which of the shifts that begin on that day, counted from 1.
    pub shift: u8,
    pub leader: Option<PersonId>,
    pub officers: Vec<PersonId>,
    pub substitutes: Vec<PersonId>,
}

impl DatedShift {
    pub fn team(&self) -> DutyTeam {
        let Self { leader, officers, substitutes, .. } = self.clone();
        DutyTeam { leader, officers, substitutes }
    }

    pub(super) fn people(&self) -> impl Iterator<Item = &PersonId> {
        self.leader.iter().chain(&self.officers).chain(&self.substitutes)
    }

    pub(super) fn keep_people(&mut self, is_kept: impl Fn(&PersonId) -> bool) {
        self.leader = self.leader.take().filter(&is_kept);
        self.officers.retain(&is_kept);
        self.substitutes.retain(&is_kept);
    }

    /// Rules out most days without parsing them. `day` is written like `2027-07-01`.
    pub(super) fn may_be_on(&self, day: &str) -> bool {
        let shape = |byte: u8| if byte.is_ascii_digit() { b'0' } else { byte };
        self.day == day || self.day.bytes().map(shape).ne(day.bytes().map(shape))
    }

    /// Its number among all shifts since 1970. `None`: there is no such shift.
    pub(super) fn number(&self, per_day: i64) -> Option<i64> {
        let shift = Some(i64::from(self.shift)).filter(|shift| (1..=per_day).contains(shift))?;
        Some(day_number(&self.day)? * per_day + shift - 1)
    }
}

impl DutySchedule {
    /// When a dated shift begins and ends.
    pub fn hours_of(&self, dated: &DatedShift) -> Option<std::ops::Range<WallMs>> {
        let starts = self.daily(&self.starts)?;
        let number = dated.number(starts.per_day())?;
        Some(starts.time(number)..starts.time(number + 1))
    }

    /// Whether one record of the directory can hold it.
    pub fn fits(&self) -> bool {
        serde_json::to_vec(self).is_ok_and(|body| body.len() <= BODY_MAX_BYTES)
    }

    /// The days of each person's dated shifts that have not ended, as a warning lists them.
    pub(super) fn coming_days(&self, now: WallMs) -> Vec<(&PersonId, String)> {
        let mut all = BTreeMap::<&PersonId, Vec<&str>>::new();
        let is_coming = |one: &&DatedShift| self.hours_of(one).is_some_and(|hours| hours.end > now);
        for dated in self.shifts.iter().filter(is_coming) {
            dated.people().for_each(|person| all.entry(person).or_default().push(&dated.day));
        }
        let listed = all.into_iter().map(|(person, mut days)| {
            days.dedup();
            if days.len() > DAYS_NAMED_MAX {
                days.splice(DAYS_NAMED_MAX - 1..days.len() - 1, ["…"]);
            }
            (person, days.join(", "))
        });
        listed.collect()
    }

    pub(super) fn check_dated(&self, found: &mut Findings<'_>) {
        if !self.shifts.is_empty() && !self.fits() {
            let fault = fault!(
                BadValue,
                "按日期排的班次太多",
                "there are too many dated shifts",
                "删去已结束的班次，或分月排班",
                "remove those that have ended, or schedule fewer months at once",
            );
            found.add("shifts", fault);
            return;
        }
        let (per_day, mut seen) = (self.starts.len(), BTreeSet::new());
        for (at, dated) in self.shifts.iter().enumerate() {
            let DatedShift { day, shift, .. } = dated;
            match dated.number(i64::try_from(per_day).unwrap_or(0)) {
                Some(number) if seen.insert(number) => {}
                Some(_) => found.twice(format!("shifts.{at}.day"), day),
                None => {
                    let fault = fault!(
                        BadValue,
                        "{day:?} 不是日期，或当天没有第 {shift} 班",
                        "{day:?} is not a date, or has no shift {shift}",
                        "日期写成 \"2027-07-01\"；按交接班时间，每天有 {per_day} 班",
                        "write it like \"2027-07-01\"; the hand-over times give {per_day} a day",
                    );
                    found.add(format!("shifts.{at}.day"), fault);
                }
            }
            dated.team().check(&format!("shifts.{at}"), |_| true, found);
        }
    }
}
