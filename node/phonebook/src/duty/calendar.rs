//! Duty tables whose days run across: a month with a row of dates for each week, or one long row.
//! Names stand in a date's cell or below it, or each person has a row of marks.

use std::collections::{BTreeMap, BTreeSet};

use weir_gauges::table::stamp::Stamp;
use weir_model::sheet::{CellAt, Grid};
use weir_model::text;

use super::calendar_cells::{DayCell, Posting, day_cells, weekday_columns};
use super::days::{self, DateColumn, Day};
use super::hours::Hours;
use super::layout::{Holds, meaning};
use super::rows::{DutyReader, Mistake, RowTime, is_note, named};
use super::title::Title;
use crate::report::Skipped;

const WEEK_DAYS: usize = 7;
/// A longer text in which nobody is known is a note, not a misspelt name.
const NAME_CHARS_MAX: usize = 8;

struct CalendarReader<'r, 'a> {
    reader: &'r mut DutyReader<'a>,
    grid: &'r Grid<'r>,
    dates: DateColumn,
    /// The last day that was read since the title.
    previous: Option<Day>,
    weekday_row: Option<usize>,
    date_row: usize,
    /// The columns that have held a date or a weekday. Labels stand left of them.
    day_columns: BTreeSet<usize>,
    /// The last row of dates, by column. A wrong date counts only once somebody is named for it.
    times: BTreeMap<usize, Result<RowTime, Mistake>>,
    /// The labels of the row above, since a text file has lost its merged cells.
    labels: Vec<CellAt>,
    /// What was answered about unknown labels.
    answered: BTreeMap<&'r str, Holds>,
}

impl DutyReader<'_> {
    pub(super) fn read_calendar(&mut self, grid: &Grid<'_>) {
        let mut calendar = CalendarReader {
            reader: self,
            grid,
            dates: DateColumn::under(Title::read(&grid.sheet.name)),
            previous: None,
            weekday_row: None,
            date_row: 0,
            day_columns: BTreeSet::new(),
            times: BTreeMap::new(),
            labels: Vec::new(),
            answered: BTreeMap::new(),
        };
        let mut rows = Vec::new();
        for row in (0..grid.sheet.rows.len()).filter(|row| grid.filled(*row).next().is_some()) {
            if !calendar.reader.spend(1) {
                break;
            }
            match calendar.row(row) {
                Ok(is_used) => rows.extend((!is_used).then_some(row + 1)),
                Err(mistake) => calendar.reader.refuse_cell(grid, mistake),
            }
        }
        if !rows.is_empty() {
            self.report.skipped.push(Skipped { sheet: grid.sheet.name.clone(), rows });
        }
    }
}

impl CalendarReader<'_, '_> {
    fn names_somebody(&self, at: CellAt) -> bool {
        let parts = Posting::OFFICER.split(self.grid.text(at));
        parts.iter().any(|(_, names)| self.reader.people.names_somebody(names))
    }

    /// Whether the row belongs to the table, and is no title or note.
    fn row(&mut self, row: usize) -> Result<bool, Mistake> {
        let (grid, dates) = (self.grid, day_cells(self.grid, row));
        if self.take_weekdays(row) {
            return Ok(true);
        }
        if self.is_date_row(&dates) {
            return self.take_dates(row, &dates).map(|()| true);
        }
        let has_names = grid.filled(row).any(|(at, _)| self.names_somebody(at));
        let titles = grid.filled(row).map(|(_, text)| Title::read(text));
        let title = titles.fold(Title::default(), Title::or);
        if !title.is_empty() && (!has_names || self.times.is_empty()) {
            (self.dates, self.previous) = (DateColumn::under(title.or(self.dates.title)), None);
            self.times.clear();
        }
        let first = grid.filled(row).next().map_or("", |(_, text)| text);
        let label = first.split([':', '：', ' ', '\n']).next().unwrap_or(first);
        // 值班科长 heads a row of names, and 值班要求 a note.
        let is_post = first.starts_with("值班")
            && !first.ends_with([':', '：'])
            && grid.filled(row).skip(1).any(|(at, _)| self.names_somebody(at));
        let is_long = !has_names && first.chars().count() > NAME_CHARS_MAX;
        let is_prose = (is_note(first) && !is_post) || is_long;
        let is_label = [first, label].iter().any(|one| Posting::OFFICER.labelled(one).is_some());
        if self.times.is_empty() || (is_prose && !is_label) {
            return Ok(false);
        }
        self.take_people(row)
    }

    fn take_weekdays(&mut self, row: usize) -> bool {
        let columns = weekday_columns(self.grid, row);
        if !columns.is_empty() {
            self.weekday_row = Some(row);
            self.day_columns.extend(&columns);
        }
        !columns.is_empty()
    }

    /// Rows are also numbered, and shifts are summed up.
    fn is_date_row(&self, dates: &[DayCell<'_>]) -> bool {
        let Some(first) = dates.first().map(|one| one.at) else { return false };
        let (labels, cells): (Vec<_>, Vec<_>) =
            self.grid.filled(first.row).partition(|(at, _)| *at < first);
        let is_in_place = match self.day_columns.is_empty() {
            true => dates.len() > 1,
            false => dates.iter().any(|one| self.day_columns.contains(&one.at.column)),
        };
        let is_other = |&(at, text): &(CellAt, &str)| {
            self.names_somebody(at)
                || text.ends_with(['计', '数'])
                || meaning(text).0 == Holds::Telephone
        };
        is_in_place && 2 * dates.len() > cells.len() && !labels.iter().any(is_other)
    }

    fn take_dates(&mut self, row: usize, dates: &[DayCell<'_>]) -> Result<(), Mistake> {
        // Weekdays below the dates are theirs, unless they head the next week.
        if self.weekday_row.is_none_or(|above| above + 1 != row) {
            self.take_weekdays(row + 1);
        }
        self.date_row = row;
        self.times.clear();
        self.labels.clear();
        for cell in dates {
            self.reader.spend(1);
            let (at, hours, run) = (cell.at, cell.date.hours, self.reader.found.steps);
            let time = self.days(cell, dates).map(|days| RowTime { at, days, hours, run });
            let grid = self.grid;
            let is_covered = |column: &usize| grid.origin(CellAt { row, column: *column }) == at;
            let columns = (at.column..usize::MAX).take_while(is_covered);
            self.times.extend(columns.map(|column| (column, time.clone())));
        }
        self.day_columns.extend(self.times.keys());
        let dateless = self.grid.filled(row).filter(|(at, _)| self.lacks_date(*at)).min();
        if let Some((at, _)) = dateless {
            return Err((at, days::unclear()));
        }
        dates.iter().try_for_each(|cell| self.assign_all(cell.at, Posting::OFFICER, cell.rest))
    }

    fn lacks_date(&self, at: CellAt) -> bool {
        let is_headed = !self.grid.text(CellAt { row: self.date_row, ..at }).is_empty();
        let is_right = self.day_columns.first().is_some_and(|first| *first <= at.column);
        let is_among_days = self.day_columns.contains(&at.column) || (is_right && !is_headed);
        is_among_days && !self.times.contains_key(&at.column) && self.names_somebody(at)
    }

    /// A first week may begin in the month before the title's.
    fn day_before_week(&self, week: &[DayCell<'_>]) -> Option<Day> {
        let before = week.iter().position(|one| one.date.first().day == Some(1))?;
        let (mut dates, cell) = (self.dates, week.get(before).filter(|_| week.len() <= WEEK_DAYS)?);
        let first = dates.days(&cell.date, Stamp::default()).ok()?.pop()?;
        Some(Day(first.0 - i64::try_from(before).ok()? - 1))
    }

    /// A bare number leaves the title's month only where a weekday checks it.
    fn days(&mut self, cell: &DayCell<'_>, week: &[DayCell<'_>]) -> Result<Vec<Day>, Mistake> {
        let (grid, at) = (self.grid, cell.at);
        let known = self.dates.known(&cell.date, Stamp::default());
        if !self.reader.complete(&mut self.dates, &named(grid, at), known) {
            return Ok(Vec::new());
        }
        let weekday = self.weekday_row.map_or("", |row| grid.text(CellAt { row, ..at }));
        let next = self.previous.or_else(|| self.day_before_week(week)).map(|day| Day(day.0 + 1));
        let days = match next.filter(|day| !weekday.is_empty() && cell.date.is_number_of(*day)) {
            Some(day) => vec![day],
            None => self.dates.days(&cell.date, Stamp::default()).map_err(|why| (at, why))?,
        };
        self.previous = days.last().copied();
        if let [day] = days.as_slice() {
            for text in [weekday, grid.text(at)] {
                day.check_weekday(text).map_err(|why| (at, why))?;
            }
        }
        Ok(days)
    }

    /// Empty cells before the first label repeat the row above.
    fn take_labels(&mut self, row: usize) {
        let (grid, width) = (self.grid, self.day_columns.first().copied().unwrap_or(0));
        let own = (0..width).map(|column| CellAt { row, column });
        let own: Vec<_> = own.filter(|at| !grid.text(*at).is_empty()).collect();
        self.labels.retain(|above| own.first().is_none_or(|first| above.column < first.column));
        self.labels.extend(own);
    }

    fn take_people(&mut self, row: usize) -> Result<bool, Mistake> {
        self.take_labels(row);
        let (grid, mut posting, mut unknown) = (self.grid, Posting::OFFICER, Vec::new());
        let has_names =
            self.times.keys().any(|&column| self.names_somebody(CellAt { row, column }));
        for &at in &self.labels {
            let text = grid.text(at);
            match (posting.labelled(text), meaning(text).0) {
                (Some(labelled), _) => posting = labelled,
                (None, Holds::Telephone) if has_names => unknown.push(at),
                (None, Holds::Telephone | Holds::Nothing) => return Ok(false),
                (None, Holds::Unknown) if !is_counter(text) => unknown.push(at),
                _ => {}
            }
        }
        let cells = self.times.keys().map(|&column| CellAt { row, column });
        let cells: Vec<_> = cells.filter(|at| !grid.text(*at).is_empty()).collect();
        let is_mark = |at: &CellAt| matches!(posting.marked(grid.text(*at)), Ok(Some(_)));
        let known = unknown.iter().find(|at| self.names_somebody(**at));
        if let Some(&person) = known.or(unknown.last().filter(|_| cells.iter().any(is_mark))) {
            for at in cells {
                if let Some(posting) = posting.marked(grid.text(at)).map_err(|why| (at, why))? {
                    self.assign(at, posting, person, grid.text(person))?;
                }
            }
            return Ok(true);
        }
        if let Some(&label) = unknown.last() {
            let Holds::People(post) = self.unknown_label(label, &cells) else { return Ok(false) };
            posting.post = post;
        }
        if let Some((at, _)) = grid.filled(row).find(|(at, _)| self.lacks_date(*at)) {
            return Err((at, days::unclear()));
        }
        for at in cells {
            // A date may be merged over a column for each shift.
            match (meaning(grid.text(at)), self.times.get_mut(&at.column)) {
                ((Holds::Name, Some(hours)), Some(Ok(time))) => time.hours = Some(hours),
                _ if grid.origin(at).row == self.date_row => {}
                _ => self.assign_all(at, posting, grid.text(at))?,
            }
        }
        Ok(true)
    }

    fn unknown_label(&mut self, label: CellAt, cells: &[CellAt]) -> Holds {
        if !cells.iter().any(|at| self.names_somebody(*at)) {
            return Holds::Nothing;
        }
        let (place, word) = (named(self.grid, label), self.grid.text(label));
        let text = text!("“{word}”一行是什么人？", "who are the people in the row “{word}”?");
        *self.answered.entry(word).or_insert_with(|| self.reader.ask_post(place, text))
    }

    fn assign_all(&mut self, at: CellAt, posting: Posting, text: &str) -> Result<(), Mistake> {
        posting
            .split(text)
            .iter()
            .try_for_each(|(posting, names)| self.assign(at, *posting, at, names.trim()))
    }

    /// `at` gives the day, and `source` is where the names stand.
    fn assign(
        &mut self,
        at: CellAt,
        posting: Posting,
        source: CellAt,
        names: &str,
    ) -> Result<(), Mistake> {
        let Some(time) = self.times.get(&at.column).cloned().transpose()? else { return Ok(()) };
        let (grid, reader) = (self.grid, &mut *self.reader);
        let hours = posting.hours.or(time.hours).unwrap_or(Hours::Whole);
        let slots = reader.coming_slots(&time.days, hours).map_err(|why| (at, why))?;
        if slots.is_empty() {
            return Ok(());
        }
        let place = named(grid, grid.origin(source));
        let people = reader.people.find(names, "", &place, &mut reader.report);
        let people = people.map_err(|why| (source, why))?;
        slots
            .into_iter()
            .try_for_each(|slot| reader.assign(grid, &time, slot, posting.post, &people))
    }
}

/// The number of a row or of a week.
fn is_counter(label: &str) -> bool {
    let is_week = (label.starts_with('第') && label.ends_with('周')) || label.starts_with("Week");
    is_week || !label.contains(char::is_alphabetic)
}
