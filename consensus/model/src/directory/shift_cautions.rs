//! What an edit of a duty schedule does to the coming shifts.

use super::duty::{DutySchedule, DutyTeam};
use super::fault::{Fault, fault};
use crate::id::WallMs;

/// A month of two shifts a day.
const SHIFTS_AHEAD: usize = 62;
/// A schedule may begin only with the next flood season.
const SHIFTS_SEARCHED_MAX: usize = 1_200;

fn on_duty(team: &DutyTeam) -> String {
    let names: Vec<&str> = team.on_duty().map(|one| one.as_str()).collect();
    if names.is_empty() { "-".into() } else { names.join(", ") }
}

/// A table names people for the nth shift of a day, so one more hand-over opens an empty shift.
pub(super) fn emptied_shifts(
    before: &DutySchedule,
    after: &DutySchedule,
    now: WallMs,
) -> Option<Fault> {
    if before.starts.len() == after.starts.len() || after.shifts.is_empty() {
        return None;
    }
    let is_empty = |of: &DutySchedule, at| of.shift_at(at).team.on_duty().next().is_none();
    let times = std::iter::successors(Some(now), |at| Some(after.shift_at(*at).ends));
    let staffed = times.take(SHIFTS_SEARCHED_MAX).filter(|at| !is_empty(before, *at));
    let count = staffed.filter(|at| is_empty(after, *at)).count();
    (count > 0).then(|| {
        fault!(
            Conflict,
            "每天的班次数改变后，有 {count} 个班次无人值班",
            "with this number of shifts a day, {count} shifts have nobody on duty",
            "请按新的班次重新导入值班表",
            "import the duty table again, with the new shifts",
        )
    })
}

/// A stand-in takes the seat of a person, so it lapses when the shift goes to other people.
pub(super) fn moved_shifts(
    before: &DutySchedule,
    after: &DutySchedule,
    now: WallMs,
) -> Option<Fault> {
    let times = std::iter::successors(Some(now), |at| Some(before.shift_at(*at).ends));
    let pairs = times.take(SHIFTS_SEARCHED_MAX).map(|at| (before.shift_at(at), after.shift_at(at)));
    let pairs = pairs.skip_while(|(old, _)| old.team.on_duty().next().is_none()).take(SHIFTS_AHEAD);
    let mut moved = pairs.filter(|(old, new)| {
        let has_left = |one| !new.team.on_duty().any(|other| other == one);
        old.team.on_duty().any(|one| old.starts != new.starts || has_left(one))
    });
    let (old, new) = moved.next()?;
    let (count, from, to) = (1 + moved.count(), on_duty(&old.team), on_duty(&new.team));
    let hours = old.starts.since(now).div_ceil(3_600_000);
    let (zh, en) = match old.starts <= now {
        true => ("当前班次".to_owned(), "the running shift".to_owned()),
        false => (format!("{hours} 小时后的班次"), format!("the shift in {hours} h")),
    };
    let (zh, en) = match from == to {
        true => (format!("{zh}的时间改变"), format!("the hours of {en} change")),
        false => (
            format!("{zh}由 {from} 改为 {to} 值班"),
            format!("in {en} {to} will be on duty in place of {from}"),
        ),
    };
    let mut fault = fault!(
        Conflict,
        "{zh}，今后 {SHIFTS_AHEAD} 个班次中有 {count} 个变动，为它们约定的替班随之失效",
        "{en}; {count} of the next {SHIFTS_AHEAD} shifts change, and a stand-in agreed for one of \
         them no longer holds",
        "把 first_day 改为第一个班组最近一次上班的日期可保留本轮；其余替班请重新登记",
        "to keep this round, set first_day to the day of the first team's latest shift; enter \
         other stand-ins again",
    );
    if from == to || after.teams.is_empty() || before.shifts != after.shifts {
        fault.remedy_zh = "如已约定替班，请重新登记".into();
        fault.remedy_en = "enter such stand-ins again".into();
    }
    Some(fault)
}
