//! What the cells of a calendar hold: a date, names behind labels such as `白班：`, or a tick.

use weir_model::sheet::{CellAt, Grid};
use weir_model::{Text, text};

use super::days::{DateCell, is_about_the_day, weekday};
use super::hours::Hours;
use super::layout::{Holds, Post, meaning};

/// A list may have three numbers side by side: a row's number, a month and a day.
const ADJACENT_DAYS_MIN: usize = 4;
const WEEKDAYS_MIN: usize = 5;
const TICKS: [&str; 9] = ["√", "✓", "✔", "●", "○", "▲", "△", "★", "值"];
const DAYS_OFF: [&str; 9] = ["休", "休息", "假", "休假", "调休", "off", "-", "—", "/"];

/// What people are named for. `hours`: `None` where nothing has said them.
#[derive(Clone, Copy)]
pub(super) struct Posting {
    pub(super) post: Post,
    pub(super) hours: Option<Hours>,
}

impl Posting {
    pub(super) const OFFICER: Self = Self { post: Post::Officer, hours: None };

    /// This posting as a label changes it. `None`: the text is no such label.
    pub(super) fn labelled(self, label: &str) -> Option<Self> {
        let (holds, hours) = meaning(label);
        let post = match (label.trim_end_matches([':', '：']), holds) {
            ("带", _) => Post::Leader,
            ("备", _) => Post::Substitute,
            (_, Holds::People(post)) => post,
            (_, Holds::Name) => self.post,
            _ => return None,
        };
        Some(Self { post, hours: hours.or(self.hours) })
    }

    /// What a mark in a person's own row means. `None`: a day off.
    pub(super) fn marked(self, mark: &str) -> Result<Option<Self>, Text> {
        if DAYS_OFF.contains(&mark) {
            return Ok(None);
        }
        let posting = TICKS.contains(&mark).then_some(self).or_else(|| self.labelled(mark));
        posting.map(Some).ok_or_else(|| {
            text!(
                "无法确定这个记号的含义；请写 √、白、夜、带、备或休",
                "this mark is not clear; write √, day, night, leader, substitute or off"
            )
        })
    }

    /// The names of a cell, by the postings that its labels give them.
    pub(super) fn split(mut self, cell: &str) -> Vec<(Self, String)> {
        let spaced = cell.replace(['：', ':'], ": ").replace(['，', '；', ',', ';'], " 、 ");
        let spaced = spaced.replace(": 00", ":00").replace(": 30", ":30");
        let (mut parts, mut posting, mut names) = (Vec::new(), self, String::new());
        for word in spaced.split_whitespace().filter(|word| !is_about_the_day(word)) {
            // One character without a colon is part of a name, as in 白 雪.
            if word.chars().count() == 1 || self.labelled(word).is_none() {
                names.extend([word, " "]);
                continue;
            }
            // Hours without names of their own are a heading for the posts that follow.
            if names.is_empty() && posting.post == self.post {
                self.hours = posting.hours;
            }
            parts.push((posting, std::mem::take(&mut names)));
            posting = self.labelled(word).unwrap_or(posting);
        }
        parts.push((posting, names));
        parts.retain(|(_, names)| names.contains(char::is_alphabetic));
        parts
    }
}

/// A cell that begins with a date.
pub(super) struct DayCell<'a> {
    pub(super) at: CellAt,
    pub(super) date: DateCell,
    pub(super) rest: &'a str,
}

pub(super) fn day_cells<'a>(grid: &Grid<'a>, row: usize) -> Vec<DayCell<'a>> {
    let cells = grid.filled(row).filter_map(|(at, text)| {
        let mut ways = [(text, "")].into_iter().chain(text.split_once(char::is_whitespace));
        ways.find_map(|(date, rest)| {
            Some(DayCell { at, date: DateCell::read(date, grid.sheet.is_of_1904)?, rest })
        })
    });
    cells.collect()
}

/// The columns of a row of weekdays. Any other row has none.
pub(super) fn weekday_columns(grid: &Grid<'_>, row: usize) -> Vec<usize> {
    let is_weekday = |text: &str| {
        weekday(text).is_some() && !text.contains(|letter: char| letter.is_ascii_digit())
    };
    let cells = grid.filled(row).filter(|(_, text)| is_weekday(text));
    let columns: Vec<_> = cells.map(|(at, _)| at.column).collect();
    if 2 * columns.len() >= grid.filled(row).count() { columns } else { Vec::new() }
}

/// Whether days run across the sheet.
pub(super) fn is_calendar(grid: &Grid<'_>) -> bool {
    (0..grid.sheet.rows.len()).any(|row| {
        let days: Vec<_> =
            day_cells(grid, row).iter().filter_map(|one| one.date.first().day).collect();
        let runs = days.chunk_by(|day, next| *next == day + 1 || (*day >= 28 && *next == 1));
        let longest = runs.map(<[_]>::len).max().unwrap_or(0);
        let is_headed = || grid.filled(row).take(1).any(|(_, text)| meaning(text).0 == Holds::Date);
        let is_mostly_days = 2 * days.len() >= grid.filled(row).count();
        (is_mostly_days && (longest >= ADJACENT_DAYS_MIN || (longest > 1 && is_headed())))
            || weekday_columns(grid, row).len() >= WEEKDAYS_MIN
    })
}
