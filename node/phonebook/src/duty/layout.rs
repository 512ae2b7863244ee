//! The headings of a duty table: which columns hold dates, and which hold people in which post.

use std::ops::Range;

use weir_model::sheet::{CellAt, Grid};

use super::hours::Hours;
use super::people::People;

/// How far below a heading its cells are looked at to learn what they hold.
pub(super) const SAMPLE_ROWS: usize = 32;
const HEADING_ROWS_MAX: usize = 3;
const WORDS: [(Holds, &str); 10] = [
    (Holds::Date, "日期 值班日期 起止日期 日 date"),
    (Holds::Time, "时间 值班时间 起止时间 time"),
    (Holds::Month, "月 月份 month"),
    (Holds::Weekday, "星期 周 周几 星期几 weekday"),
    (Holds::Hours, "班次 班别 时段 值班时段 shift hours"),
    (Holds::People(Post::Leader), "带班领导 带班 带班人 带班局领导 值班领导 领导 leader"),
    (
        Holds::People(Post::Officer),
        "值班人员 值班员 值班人 值班 值班干部 值班长 主班 正班 副班 officer officers onduty",
    ),
    (Holds::People(Post::Substitute), "备班 备班人员 备勤 备勤人员 替补 substitute substitutes"),
    (Holds::Name, "姓名 人员 name names"),
    (Holds::Nothing, "序号 职务 农历 no"),
];
const TELEPHONE_WORDS: [&str; 6] = ["电话", "手机", "号码", "联系方式", "phone", "mobile"];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Post {
    Officer,
    Leader,
    Substitute,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Holds {
    Date,
    /// Dates, or hours if another column has the dates.
    Time,
    Month,
    Weekday,
    Hours,
    People(Post),
    /// People whose post the heading above gives.
    Name,
    Telephone,
    Nothing,
    Unknown,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct DutyColumn {
    /// The lowest cell of its heading.
    pub(super) heading: CellAt,
    pub(super) holds: Holds,
    pub(super) hours: Option<Hours>,
}

pub(super) fn meaning(text: &str) -> (Holds, Option<Hours>) {
    let (hours, rest) = Hours::within(text);
    // A heading may be numbered, or count its people.
    let counted = rest.strip_suffix('人').filter(|rest| rest.ends_with(char::is_numeric));
    let word = counted
        .unwrap_or(&rest)
        .trim_end_matches(|c: char| c.is_ascii_digit() || "一二三四".contains(c));
    let word = ["及电话", "及联系电话", "及联系方式", "姓名"].iter().fold(word, |word, ending| {
        word.strip_suffix(ending).filter(|rest| !rest.is_empty()).unwrap_or(word)
    });
    let known = WORDS.iter().find(|(_, words)| words.split(' ').any(|one| one == word));
    let holds = match known {
        Some((Holds::Weekday, _)) if word != rest => Holds::Unknown,
        Some((holds, _)) => *holds,
        None if TELEPHONE_WORDS.iter().any(|one| word.contains(one)) => Holds::Telephone,
        None if rest.is_empty() && hours.is_some() => Holds::Name,
        None => Holds::Unknown,
    };
    (holds, hours)
}

/// The rows of headings around this one, if it has the heading of the dates.
pub(super) fn heading_rows(grid: &Grid<'_>, row: usize) -> Option<Range<usize>> {
    let meanings = |row| grid.filled(row).map(|(_, text)| meaning(text).0).collect::<Vec<_>>();
    let own = meanings(row);
    // 日 is also a Sunday, so it needs a heading of people beside it.
    let has_people = own.iter().any(|holds| matches!(holds, Holds::People(_)));
    let (dates, _) = grid.filled(row).find(|(_, text)| {
        let is_label = text.ends_with([':', '：']) || text.contains(char::is_numeric);
        let is_clear = !is_label && (has_people || *text != "日");
        is_clear && matches!(meaning(text).0, Holds::Date | Holds::Time)
    })?;
    let is_part = |row: &usize| {
        let all = meanings(*row);
        let known = all.iter().filter(|holds| **holds != Holds::Unknown).count();
        let date = grid.written(CellAt { row: *row, ..dates });
        2 * known > all.len() && !date.contains(char::is_numeric)
    };
    // A title or the duty room's number may be made of the same words as headings.
    let is_upper = |row: &usize| {
        let is_beside_dates = grid.text(CellAt { row: *row, ..dates }).is_empty();
        is_beside_dates && is_part(row) && !meanings(*row).contains(&Holds::Telephone)
    };
    let top = row.checked_sub(1).filter(is_upper).unwrap_or(row);
    let below = (row + 1..top + HEADING_ROWS_MAX).take_while(is_part).count();
    (own.len() > 1).then_some(top..row + 1 + below)
}

/// What a heading means above this cell, the first of its column.
fn meaning_above(text: &str, first: &str, people: &People<'_>) -> (Holds, Option<Hours>) {
    let (holds, hours) = meaning(text);
    let is_shift = || {
        let (hours, rest) = Hours::within(first);
        rest.is_empty() && hours.is_some_and(|hours| !matches!(hours, Hours::Clock(_, None)))
    };
    let holds = match holds {
        // 带班领导（电话） may stand above names, or above numbers only.
        Holds::Telephone if people.names_somebody(first) => {
            let text = text.to_lowercase();
            let cut = TELEPHONE_WORDS.iter().chain(&["联系"]).filter_map(|word| text.find(word));
            let post = text[..cut.min().unwrap_or(0)].replace(['及', '和', '与'], "");
            let is_post = |own: &Holds| matches!(own, Holds::People(_) | Holds::Name);
            Some(meaning(&post).0).filter(is_post).unwrap_or(holds)
        }
        Holds::Unknown if text.contains(['时', '班']) && is_shift() => Holds::Hours,
        other => other,
    };
    (holds, hours)
}

fn column(
    grid: &Grid<'_>,
    cells: &[Option<CellAt>],
    heading: CellAt,
    people: &People<'_>,
) -> DutyColumn {
    let below = (heading.row + cells.len()..).take(SAMPLE_ROWS);
    let mut below = below.map(|row| grid.written(CellAt { row, ..heading }));
    let first = below.find(|cell| !cell.is_empty()).unwrap_or("");
    let mut column = DutyColumn { heading, holds: Holds::Unknown, hours: None };
    let mut holds = None;
    for at in cells.iter().flatten() {
        let (own, hours) = meaning_above(grid.text(*at), first, people);
        column.hours = hours.or(column.hours);
        holds = if own == Holds::Name { holds.or(Some(own)) } else { Some(own) };
        if at.column == heading.column {
            column.heading = *at;
        }
    }
    column.holds = match holds {
        Some(Holds::Name) => Holds::People(Post::Officer),
        other => other.unwrap_or(Holds::Unknown),
    };
    column
}

/// The columns below these headings, for each of the tables that stand side by side.
pub(super) fn tables(
    grid: &Grid<'_>,
    rows: Range<usize>,
    people: &People<'_>,
) -> Vec<Vec<DutyColumn>> {
    let width = grid.sheet.rows.iter().map(Vec::len).max().unwrap_or(0);
    let (mut columns, mut left) = (Vec::<DutyColumn>::new(), Vec::new());
    for index in 0..width {
        let cells = rows.clone().map(|row| CellAt { row, column: index });
        let mut cells: Vec<_> = cells.map(|at| (!grid.text(at).is_empty()).then_some(at)).collect();
        // A text file has lost its merged cells: a heading stands over the first of its columns.
        let follows_people =
            columns.last().is_some_and(|one| matches!(one.holds, Holds::People(_)));
        let is_text = grid.sheet.name.is_empty();
        let without_own = if follows_people && is_text { cells.len() } else { 0 };
        let shared = cells.iter().position(Option::is_some).unwrap_or(without_own);
        let shared = if grid.sheet.merged.is_empty() { shared } else { 0 };
        cells.iter_mut().zip(&left).take(shared).for_each(|(cell, left)| *cell = *left);
        columns.push(column(grid, &cells, CellAt { row: rows.start, column: index }, people));
        left = cells;
    }
    let has_dates = columns.iter().any(|one| one.holds == Holds::Date);
    let mut tables: Vec<Vec<DutyColumn>> = Vec::new();
    for mut column in columns {
        if column.holds == Holds::Time {
            column.holds = if has_dates { Holds::Hours } else { Holds::Date };
        }
        let is_date = matches!(column.holds, Holds::Date | Holds::Month | Holds::Weekday);
        match tables.last_mut() {
            Some(table) if !is_date || table.iter().all(|one| one.holds != column.holds) => {
                table.push(column);
            }
            _ => tables.push(vec![column]),
        }
    }
    tables
}
