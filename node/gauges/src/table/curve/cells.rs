//! Finds the levels and storages in one sheet: in pairs of columns or rows, or in a matrix.

use weir_model::directory::{Element, same_datum};
use weir_model::sheet::{CellAt, Grid, place};
use weir_model::{Text, text};

use super::{CurveChoices, CurveError, WrittenPoint};
use crate::table::datum;
use crate::table::remark::shown;
use crate::table::unit::{factor, plain, unit, unit_words};
use crate::table::value::{NumberStyle, is_no_value, is_number};

/// A word stands before those that it begins with.
const HEADINGS: [(Element, &str); 2] = [
    (
        Element::Level,
        "水位高程 水位 库水位 水库水位 坝前水位 坝上水位 高程 waterlevel level elevation stage",
    ),
    (
        Element::Storage,
        "库容量 库容 总库容 水库库容 相应库容 对应库容 累计库容 蓄水量 容积 storage capacity volume",
    ),
];
/// Units and datums are looked for in no more text than this.
const NOTES_MAX_BYTES: usize = 16 << 10;

#[derive(Clone)]
struct CurveColumn {
    element: Element,
    position: usize,
    /// What its heading says beside the element, and where.
    unit: Option<(CellAt, String)>,
}

type ColumnPair = [CurveColumn; 2];

pub(super) struct CurveSheet<'a> {
    pub(super) grid: &'a Grid<'a>,
    choices: CurveChoices<'a>,
    /// Its points run from left to right, so that a line is a column and not a row.
    is_across: bool,
    width: usize,
    style: NumberStyle,
    /// The unit of storage that its titles and notes agree on.
    titled_unit: Option<&'static str>,
    pub(super) remarks: Vec<Text>,
}

fn heading(text: &str) -> Option<(Element, String)> {
    let is_height = text.contains("高程");
    let text = plain(&datum::within(text, false).1).replace([',', ';'], "");
    // Without its datum, 黄海高程(m) is only a unit.
    if is_height && factor(Element::Level, &text).is_some() {
        return Some((Element::Level, text));
    }
    HEADINGS.iter().find_map(|(element, words)| {
        let rest = words.split(' ').find_map(|word| text.strip_prefix(word))?;
        // A symbol may stand before the unit, as in 库容V(万m³).
        let is_unit = factor(*element, rest).is_some();
        let rest = rest.strip_prefix(['z', 'h', 'v', 'w']).filter(|_| !is_unit).unwrap_or(rest);
        let is_title = ["库容", "曲线", "关系", "表"].iter().any(|word| rest.contains(word));
        (!is_title).then(|| (*element, rest.to_owned()))
    })
}

pub(super) fn too_many_points() -> Text {
    text!("点太多；请加大水位间隔", "too many points; use larger steps")
}

/// The units of storage in a text, without those of amounts such as 总库容1.2亿m³.
fn storage_units(text: &str) -> Vec<&'static str> {
    let (text, mut found, mut next) = (plain(text), Vec::new(), 0);
    for (at, _) in text.char_indices() {
        let words = unit_words().filter(|word| at >= next && text[at..].starts_with(word));
        let Some(word) = words.max_by_key(|word| word.len()) else { continue };
        next = at + word.len();
        let is_scaled = text[..at].ends_with(|c: char| c.is_numeric() || "十百千万".contains(c));
        if !is_scaled && factor(Element::Storage, word).is_some() {
            found.push(word);
        }
    }
    found
}

impl<'a> CurveSheet<'a> {
    pub(super) fn new(grid: &'a Grid<'a>, choices: CurveChoices<'a>) -> Self {
        let rows = &grid.sheet.rows;
        let is_across = (0..rows.len()).any(|row| {
            let cells: Vec<&str> = grid.filled(row).map(|(_, text)| text).take(3).collect();
            matches!(cells[..], [first, one, two] if is_number(one) && is_number(two)
                && heading(first).is_some_and(|(element, _)| element == Element::Storage))
        });
        let style = NumberStyle::of(rows.iter().flatten().map(String::as_str));
        let width = rows.iter().map(Vec::len).max().unwrap_or(0);
        Self { grid, choices, is_across, width, style, titled_unit: None, remarks: Vec::new() }
    }

    fn at(&self, line: usize, position: usize) -> CellAt {
        let (row, column) = if self.is_across { (position, line) } else { (line, position) };
        CellAt { row, column }
    }

    /// How many lines there are, and how many cells in each.
    fn size(&self) -> (usize, usize) {
        let CellAt { row, column } = self.at(self.grid.sheet.rows.len(), self.width);
        (row, column)
    }

    fn filled(&self, line: usize) -> impl Iterator<Item = (usize, &str)> {
        let cells = (0..self.size().1).map(move |nth| (nth, self.grid.written(self.at(line, nth))));
        cells.filter(|(_, text)| !text.is_empty())
    }

    pub(super) fn place(&self, at: CellAt) -> String {
        place(&self.grid.sheet.name, at.column, Some(at.row))
    }

    fn about(&self, at: CellAt, what: &Text) -> Text {
        let (place, cell) = (self.place(at), shown(self.grid.text(at)));
        text!(["{place} “{cell}”: {what}"])
    }

    pub(super) fn refuse<T>(&self, at: CellAt, why: Text) -> Result<T, CurveError> {
        Err(CurveError::Mistake(self.about(at, &why)))
    }

    fn read_notes(&mut self) -> Result<(), CurveError> {
        let (grid, mut units, mut bytes, mut verdict) = (self.grid, Vec::new(), 0, Ok(()));
        let cells = (0..grid.sheet.rows.len()).flat_map(|row| grid.filled(row));
        for (at, cell) in cells.filter(|(_, cell)| !is_number(cell)) {
            bytes += cell.len();
            if bytes > NOTES_MAX_BYTES {
                break;
            }
            units.extend(storage_units(cell));
            let Some(own) = self.choices.datum else { continue };
            if let Some(other) =
                datum::within(cell, false).0.iter().find(|one| !same_datum(one, own))
            {
                let why = text!(
                    "表中的基面是{other}，测站的是{own}；请先换算水位",
                    "the table's datum is {other}, the station's is {own}; convert the levels first"
                );
                // The unit is still needed, or its absence would be reported instead.
                verdict = verdict.and_then(|()| self.refuse(at, why));
            }
        }
        units.dedup_by_key(|word| factor(Element::Storage, word));
        self.titled_unit = units.pop().filter(|_| units.is_empty());
        verdict
    }

    /// The pairs of columns that a line heads, if it is a line of headings.
    fn headings(&self, line: usize) -> Result<Option<Vec<ColumnPair>>, CurveError> {
        let words = self.filled(line).filter(|(_, text)| !is_number(text));
        let columns = words.filter_map(|(position, text)| {
            let (element, rest) = heading(text)?;
            let unit = (!rest.is_empty()).then(|| (self.at(line, position), rest));
            Some(CurveColumn { element, position, unit })
        });
        let (levels, storages): (Vec<_>, Vec<_>) =
            columns.partition(|one| one.element == Element::Level);
        if levels.is_empty() || storages.is_empty() {
            return Ok(None);
        }
        if let Some(odd) = levels.get(storages.len()).or(storages.get(levels.len())) {
            let why = text!(
                "水位和库容须一一成对；请只保留要用的列",
                "levels and storages must come in pairs; keep only the columns to use"
            );
            return self.refuse(self.at(line, odd.position), why);
        }
        let is_divided = |one: &&CurveColumn| self.has_subheadings(line, one, &levels);
        if let Some(divided) = levels.iter().chain(&storages).find(is_divided) {
            let why = text!(
                "这个表头下有好几列；请只保留要用的一列",
                "there are several columns below this heading; keep only the one to use"
            );
            return self.refuse(self.at(line, divided.position), why);
        }
        Ok(Some(levels.into_iter().zip(storages).map(ColumnPair::from).collect()))
    }

    /// Whether the heading is merged over several columns, as 库容 is over 设计 and 复核.
    fn has_subheadings(&self, line: usize, column: &CurveColumn, levels: &[CurveColumn]) -> bool {
        let cell = |below, position| self.grid.written(self.at(line + below, position));
        let next = column.position + 1;
        cell(0, next).is_empty()
            && !cell(1, column.position).is_empty()
            && !cell(1, next).is_empty()
            && !levels.iter().any(|one| is_number(cell(1, one.position)))
    }

    /// Two columns of numbers and nothing else, as they are copied without their headings.
    fn bare_pair(&self) -> Option<ColumnPair> {
        let (first, _) = (0..self.size().0).find_map(|line| self.filled(line).next())?;
        let is_pair = self.size().1 == first + 2 && self.grid.sheet.name.is_empty();
        let is_bare =
            (0..self.size().0).all(|line| self.filled(line).all(|(_, one)| is_number(one)));
        let column = |element, position| CurveColumn { element, position, unit: None };
        (is_pair && is_bare)
            .then(|| [column(Element::Level, first), column(Element::Storage, first + 1)])
    }

    pub(super) fn points(&mut self) -> Result<Vec<WrittenPoint>, CurveError> {
        let (mut pairs, mut points) = (Vec::from_iter(self.bare_pair()), Vec::new());
        let notes = self.read_notes();
        if let Some(points) = self.matrix()? {
            return notes.map(|()| points);
        }
        if !pairs.is_empty() {
            self.remarks.push(text!(
                "没有表头：左列按水位（m）计，右列按库容计",
                "there are no headings: the left column is taken as level (m), the right as storage"
            ));
        }
        for line in 0..self.size().0 {
            if let Some(headed) = self.headings(line)? {
                pairs = headed;
                continue;
            }
            for pair in &mut pairs {
                points.extend(self.point(line, pair)?);
            }
            if points.len() + self.remarks.len() > super::WRITTEN_POINTS_MAX {
                return self.refuse(self.at(line, 0), too_many_points());
            }
        }
        if points.is_empty() { Ok(points) } else { notes.map(|()| points) }
    }

    fn point(
        &mut self,
        line: usize,
        pair: &mut ColumnPair,
    ) -> Result<Option<WrittenPoint>, CurveError> {
        let cells = pair.each_ref().map(|column| self.at(line, column.position));
        let texts = cells.map(|at| self.grid.written(at));
        if !texts.iter().any(|text| is_number(text)) {
            for ((column, at), text) in pair.iter_mut().zip(cells).zip(texts) {
                let word = plain(text);
                if unit(&word).is_some_and(|word| factor(column.element, word).is_some()) {
                    column.unit = Some((at, word));
                } else if text.starts_with(char::is_numeric) {
                    let note = text!("不是数字，未导入", "it is no number and is left out");
                    self.remarks.push(self.about(at, &note));
                }
            }
            return Ok(None);
        }
        if is_no_value(texts[1]) {
            let note = text!("没有库容，未导入", "it has no storage and is left out");
            self.remarks.push(self.about(cells[0], &note));
            return Ok(None);
        }
        let (level, _) = self.amount(cells[0], &pair[0])?;
        let (storage, unit) = self.amount(cells[1], &pair[1])?;
        Ok(Some(WrittenPoint { level, storage, unit, place: self.place(cells[1]) }))
    }

    /// Like [`Self::amount`], for a cell that has no heading.
    pub(super) fn bare_amount(
        &self,
        at: CellAt,
        element: Element,
    ) -> Result<(f64, &'static str), CurveError> {
        self.amount(at, &CurveColumn { element, position: at.column, unit: None })
    }

    /// The number in the element's own unit, and the unit that it was written in.
    fn amount(&self, at: CellAt, column: &CurveColumn) -> Result<(f64, &'static str), CurveError> {
        let is_storage = column.element == Element::Storage;
        let known = |word: &str| unit(word).filter(|word| factor(column.element, word).is_some());
        let unknown = || text!("不认识这个单位", "this unit is not understood");
        let headed = match &column.unit {
            Some((at, word)) if known(word).is_none() => return self.refuse(*at, unknown()),
            Some((_, word)) => known(word),
            None if is_storage => self.titled_unit.or_else(|| known(&plain(self.choices.unit?))),
            None => Some("m"),
        };
        let scale = |word: &str| factor(column.element, word);
        let is_often_large = is_storage && headed.and_then(scale).is_none_or(|scale| scale < 1.0);
        let read = self.style.read(self.grid.text(at), is_often_large);
        let read = read.or_else(|why| self.refuse(at, why))?;
        let word = read.unit.or(headed).ok_or(CurveError::Unit)?;
        match scale(word) {
            Some(_) if is_storage && read.number < 0.0 => {
                self.refuse(at, text!("库容不能为负", "storage cannot be negative"))
            }
            Some(scale) => Ok((read.number * scale, word)),
            None => self.refuse(at, unknown()),
        }
    }
}
