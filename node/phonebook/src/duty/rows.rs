//! Walks down the sheets of a duty table and gathers who holds which post of which shift.

use std::collections::{BTreeMap, BTreeSet};

use weir_gauges::table::stamp::{self, Stamp, TimePart};
use weir_model::id::PersonId;
use weir_model::sheet::{CellAt, Grid, place};
use weir_model::{Text, text};

use super::days::{self, DateCell, DateColumn, Day};
use super::hours::Hours;
use super::layout::{self, DutyColumn, Holds, Post, SAMPLE_ROWS};
use super::people::{LEAVE_OUT, People};
use super::spelling::in_digits;
use super::title::Title;
use crate::report::{Remark, Report, Skipped};

const MISTAKES_MAX: usize = 10;
/// Most posts, questions, remarks and columns that a file may make work for.
const STEPS_MAX: usize = 20_000;
const NOTE_WORDS: [&str; 8] = ["注", "备注", "说明", "制表", "填表", "审核", "审批", "值班"];

/// A day, and the position of a shift within it.
pub(super) type Slot = (Day, usize);

#[derive(Default)]
pub(super) struct Staffing {
    /// The date's cell.
    pub(super) place: String,
    /// With the run of adjacent rows that named them.
    pub(super) posts: BTreeMap<Post, (usize, Vec<PersonId>)>,
}

pub(super) struct DutyReader<'a> {
    pub(super) people: People<'a>,
    pub(super) report: Report<'a>,
    /// The minutes of the day at which the site's shifts begin.
    pub(super) starts: Vec<i64>,
    /// The shift that is running. Earlier ones are only counted.
    pub(super) running: Slot,
    pub(super) found: Found,
}

#[derive(Default)]
pub(super) struct Found {
    pub(super) shifts: BTreeMap<Slot, Staffing>,
    pub(super) ended: BTreeSet<Slot>,
    pub(super) mistakes: Vec<Remark>,
    pub(super) steps: usize,
}

/// One of the tables that stand side by side.
struct DutyTable {
    columns: Vec<DutyColumn>,
    dates: DateColumn,
    above: Option<RowTime>,
}

#[derive(Clone)]
pub(super) struct RowTime {
    pub(super) at: CellAt,
    pub(super) days: Vec<Day>,
    pub(super) hours: Option<Hours>,
    /// The same for adjacent rows with the same days.
    pub(super) run: usize,
}

pub(super) type Mistake = (CellAt, Text);

pub(super) fn named(grid: &Grid<'_>, at: CellAt) -> String {
    place(&grid.sheet.name, at.column, Some(at.row))
}

pub(super) fn is_note(text: &str) -> bool {
    text.ends_with([':', '：']) || NOTE_WORDS.iter().any(|word| text.starts_with(word))
}

impl DutyTable {
    fn cell(&self, holds: Holds, row: usize) -> Option<CellAt> {
        let column = self.columns.iter().find(|one| one.holds == holds)?;
        Some(CellAt { row, ..column.heading })
    }

    fn people(&self) -> impl Iterator<Item = (&DutyColumn, Post)> {
        self.columns.iter().filter_map(|one| match one.holds {
            Holds::People(post) => Some((one, post)),
            _ => None,
        })
    }

    /// Takes year and month from the last of the titles that begin above or left of the table.
    fn entitle(&mut self, titles: &[(usize, Title)]) {
        let last = self.people().map(|(one, _)| one.heading.column).max().unwrap_or(0);
        let own = titles.iter().filter(|(column, _)| *column <= last);
        self.dates = DateColumn::under(own.fold(Title::default(), |all, (_, one)| one.or(all)));
    }
}

impl DutyReader<'_> {
    /// The same cause is named once, at its first cell.
    pub(super) fn refuse(&mut self, place: &str, text: Text) {
        let (mistakes, text) = (&mut self.found.mistakes, text.into());
        let mistake = Remark { place: place.to_owned(), text };
        if mistakes.len() < MISTAKES_MAX && mistakes.iter().all(|one| one.text != mistake.text) {
            mistakes.push(mistake);
        }
    }

    pub(super) fn refuse_cell(&mut self, grid: &Grid<'_>, (at, why): Mistake) {
        let cell: String = grid.text(at).chars().take(24).collect();
        self.refuse(&format!("{} “{cell}”", named(grid, grid.origin(at))), why);
    }

    /// The shifts of these days and hours that have not ended. The others are counted.
    pub(super) fn coming_slots(&mut self, days: &[Day], hours: Hours) -> Result<Vec<Slot>, Text> {
        let shifts = hours.shifts(&self.starts)?;
        if !self.spend(days.len() * shifts.len()) {
            return Ok(Vec::new());
        }
        let slots = days.iter().flat_map(|day| shifts.clone().map(move |nth| (*day, nth)));
        let (ended, slots): (Vec<Slot>, Vec<Slot>) = slots.partition(|one| *one < self.running);
        self.found.ended.extend(ended);
        Ok(slots)
    }

    pub(super) fn spend(&mut self, steps: usize) -> bool {
        self.found.steps += steps;
        let said = 20 * self.report.questions.len() + self.report.remarks.len();
        let is_within = self.found.steps + said <= STEPS_MAX;
        if !is_within {
            self.refuse("", super::too_many());
        }
        is_within
    }

    pub(super) fn read(&mut self, grid: &Grid<'_>) {
        let mut titles = vec![(0, Title::read(&grid.sheet.name))];
        let (mut tables, mut skipped, mut row) = (Vec::<DutyTable>::new(), Vec::new(), 0);
        while row < grid.sheet.rows.len() && self.spend(0) {
            if let Some(rows) = layout::heading_rows(grid, row) {
                row = rows.end;
                let all = layout::tables(grid, rows, &self.people).into_iter();
                tables = all.filter_map(|columns| self.table(grid, columns, row)).collect();
                tables.iter_mut().for_each(|table| table.entitle(&titles));
                continue;
            }
            let mut is_used = false;
            for table in &mut tables {
                is_used |= self.row(grid, table, row).unwrap_or_else(|mistake| {
                    self.refuse_cell(grid, mistake);
                    true
                });
            }
            if !is_used && grid.filled(row).next().is_some() {
                skipped.push(row + 1);
                let cells = grid.filled(row).map(|(at, text)| (at.column, Title::read(text)));
                let mut own: Vec<_> = cells.filter(|(_, one)| !one.is_empty()).collect();
                if let Some((column, _)) = own.first_mut() {
                    *column = 0;
                    self.spend(20 * own.len());
                    titles.append(&mut own);
                    tables.iter_mut().for_each(|table| table.entitle(&titles));
                }
            }
            row += 1;
        }
        if !skipped.is_empty() {
            self.report.skipped.push(Skipped { sheet: grid.sheet.name.clone(), rows: skipped });
        }
    }

    fn table(
        &mut self,
        grid: &Grid<'_>,
        mut columns: Vec<DutyColumn>,
        top: usize,
    ) -> Option<DutyTable> {
        self.spend(4 * columns.len());
        for column in columns.iter_mut().filter(|one| one.holds == Holds::Unknown) {
            column.holds = self.unknown_column(grid, column.heading, top);
        }
        let table = DutyTable { columns, dates: DateColumn::default(), above: None };
        let has_people = table.people().next().is_some();
        has_people.then_some(table)
    }

    /// Asks about a column that has names in it, and remarks on any other that is not empty.
    fn unknown_column(&mut self, grid: &Grid<'_>, heading: CellAt, top: usize) -> Holds {
        let (place, word) = (named(grid, heading), grid.text(heading));
        let cells = || (top..top + SAMPLE_ROWS).map(|row| grid.written(CellAt { row, ..heading }));
        if !cells().any(|cell| self.people.names_somebody(cell)) {
            if cells().any(|cell| !cell.is_empty()) {
                let note = text!("“{word}”一列未导入", "the column “{word}” is not imported");
                self.report.remark(&place, note.into());
            }
            return Holds::Nothing;
        }
        let text = text!("“{word}”一列是什么人？", "who are the people in the column “{word}”?");
        self.ask_post(place, text)
    }

    pub(super) fn ask_post(&mut self, place: String, text: Text) -> Holds {
        let offers = [
            ("leader", "带班领导", "Leaders"),
            ("officer", "值班员", "Officers"),
            ("substitute", "备班", "Substitutes"),
            LEAVE_OUT,
        ];
        match self.report.choose(place, text.into(), &offers, None) {
            Some("leader") => Holds::People(Post::Leader),
            Some("officer") => Holds::People(Post::Officer),
            Some("substitute") => Holds::People(Post::Substitute),
            _ => Holds::Nothing,
        }
    }

    /// Whether the row belongs to the table, and is no title or note.
    fn row(&mut self, grid: &Grid<'_>, table: &mut DutyTable, row: usize) -> Result<bool, Mistake> {
        let Some(mut time) = self.time(grid, table, row)? else { return Ok(false) };
        let filled = |holds| table.cell(holds, row).filter(|at| !grid.text(*at).is_empty());
        if let [day] = time.days.as_slice() {
            for at in filled(Holds::Weekday).into_iter().chain([time.at]) {
                day.check_weekday(grid.text(at)).map_err(|why| (at, why))?;
            }
        }
        let mut hours_at = time.at;
        if let Some(at) = filled(Holds::Hours) {
            let unknown = text!(
                "无法确定是哪个班次；请写白班、夜班、全天，或 08:00-20:00",
                "it is not clear which shift this is; write its hours, like 08:00-20:00"
            );
            time.hours = Some(Hours::within(grid.text(at)).0.ok_or((at, unknown))?);
            hours_at = at;
        }
        table.above = Some(time.clone());
        for (column, post) in table.people() {
            let (at, hours) = match column.hours {
                Some(hours) => (column.heading, hours),
                None => (hours_at, time.hours.unwrap_or(Hours::Whole)),
            };
            let slots = self.coming_slots(&time.days, hours).map_err(|why| (at, why))?;
            if !slots.is_empty() {
                let mut at = CellAt { row, ..column.heading };
                // In a text file, a leader who was merged like the date stands in its row only.
                if post == Post::Leader && grid.text(at).is_empty() {
                    at.row = time.at.row;
                }
                let people = self.names(grid, table, at)?;
                slots
                    .into_iter()
                    .try_for_each(|slot| self.assign(grid, &time, slot, post, &people))?;
            }
        }
        Ok(true)
    }

    fn names(
        &mut self,
        grid: &Grid<'_>,
        table: &DutyTable,
        at: CellAt,
    ) -> Result<Vec<PersonId>, Mistake> {
        let mut right = table.columns.iter().filter(|one| one.heading.column > at.column);
        let next = right.find(|one| one.holds != Holds::Nothing);
        let (origin, next) = (grid.origin(at), next.filter(|one| one.holds == Holds::Telephone));
        let telephones =
            next.map_or("", |one| grid.text(CellAt { row: origin.row, ..one.heading }));
        let place = named(grid, origin);
        self.people
            .find(grid.text(at), telephones, &place, &mut self.report)
            .map_err(|why| (at, why))
    }

    pub(super) fn assign(
        &mut self,
        grid: &Grid<'_>,
        time: &RowTime,
        slot: Slot,
        post: Post,
        people: &[PersonId],
    ) -> Result<(), Mistake> {
        let new = || Staffing { place: named(grid, time.at), ..Staffing::default() };
        let shift = self.found.shifts.entry(slot).or_insert_with(new);
        let (run, staffing) = shift.posts.entry(post).or_default();
        for person in people {
            if staffing.is_empty() {
                *run = time.run;
            }
            if staffing.contains(person) {
                continue;
            }
            if *run != time.run {
                let (day, first) = (slot.0, &shift.place);
                let why = text!(
                    "{day} 在 {first} 已排了别人；一个文件只放一个站点的值班表",
                    "{day} has other people at {first}; a file holds the table of one site"
                );
                return Err((time.at, why));
            }
            staffing.push(person.clone());
        }
        Ok(())
    }

    /// `None`: the row is no part of the table.
    fn time(
        &mut self,
        grid: &Grid<'_>,
        table: &mut DutyTable,
        row: usize,
    ) -> Result<Option<RowTime>, Mistake> {
        let Some(at) = table.cell(Holds::Date, row) else { return Ok(None) };
        let (text, above) = (grid.text(at), table.above.take());
        let cells = table.people().map(|(one, _)| CellAt { row, ..one.heading });
        let cells = cells.filter(|one| grid.origin(*one) != grid.origin(at));
        let cells: Vec<&str> =
            cells.map(|one| grid.text(one)).filter(|one| !one.is_empty()).collect();
        let Some(cell) = DateCell::read(text, grid.sheet.is_of_1904) else {
            let is_titled = |cell: &&str| !Title::read(cell).is_empty();
            let first = cells.first().filter(|one| !self.people.names_somebody(one));
            let is_label = is_note(text) || first.is_some_and(|one| is_note(one));
            if is_label || cells.iter().all(is_titled) {
                return Ok(None);
            }
            if text.is_empty() && above.is_some() {
                let note =
                    text!("没有日期的行按上一行的日期计", "a row without a date has the one above");
                self.report.remark(&named(grid, at), note.into());
                return Ok(above);
            }
            let is_shift = text.starts_with(char::is_numeric)
                || cells.iter().any(|cell| self.people.names_somebody(cell));
            return if is_shift { Err((at, days::unclear())) } else { Ok(None) };
        };
        let month = table.cell(Holds::Month, row).filter(|at| !grid.text(*at).is_empty());
        let read = |at| {
            stamp::read(&in_digits(grid.text(at)), TimePart::Month, false)
                .ok_or((at, days::unclear()))
        };
        let month = month.map(read).transpose()?.unwrap_or_default().end;
        let known = table.dates.known(&cell, month);
        let is_complete = self.complete(&mut table.dates, &named(grid, at), known);
        let days = match is_complete.then(|| table.dates.days(&cell, month)) {
            Some(Ok(days)) => days,
            // A printed form has a row for the 31st in every month, and a date at its foot.
            Some(Err(why)) if !cells.is_empty() => return Err((at, why)),
            _ => Vec::new(),
        };
        let run = above.filter(|one| one.days == days).map_or(self.found.steps, |one| one.run);
        Ok(Some(RowTime { at, days, hours: cell.hours, run }))
    }

    /// Whether year and month are known. If not, it asks once for the table.
    pub(super) fn complete(&mut self, dates: &mut DateColumn, place: &str, known: Stamp) -> bool {
        let is_whole = |at: Stamp| at.year.is_some() && at.month.is_some();
        if is_whole(known) || std::mem::replace(&mut dates.is_asked, true) {
            return is_whole(known);
        }
        let text = match known.month {
            Some(_) => text!("这是哪一年？如 2027", "which year is this? For example 2027"),
            None => text!("这是哪年哪月？如 2027-07", "which month is this? For example 2027-07"),
        };
        let read = |answer: &str| {
            let at = stamp::read(answer, TimePart::Year, false)?.end;
            is_whole(at.or(known)).then_some(Stamp { day: None, ..at.date() })
        };
        let answer =
            self.report.ask(place.to_owned(), text.into(), None, |one| read(one).is_some());
        let Some(answer) = answer.and_then(read) else { return false };
        dates.title.at = answer.or(dates.title.at);
        true
    }
}
