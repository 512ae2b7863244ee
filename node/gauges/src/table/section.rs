//! Walks down a sheet: titles, headings, the rows below them, and then the next section.

use std::collections::{BTreeMap, BTreeSet};

use weir_model::bilingual::Language;
use weir_model::directory::Element;
use weir_model::id::StationId;
use weir_model::sheet::{CellAt, Grid};
use weir_model::{Text, text};

use super::heading::KeyColumn;
use super::layout::{ColumnRole, HeadingFinder, Layout};
use super::meaning::other_subject;
use super::remark::{SheetRemarks, shown};
use super::row_time::PreviousTime;
use super::stamp::TimePart;
use super::title::Titles;
use super::unit::{factor, plain};
use super::value::{NumberStyle, is_no_value, is_number};
use super::{FileReader, MISTAKES_MAX, datum, stamp};

const NOTES: [&str; 5] = ["注", "备注", "说明", "note", "remark"];
const TOTALS: [&str; 15] = [
    "合计", "总计", "小计", "共计", "累计", "平均", "均值", "最高", "最低", "最大", "最小",
    "total", "average", "maximum", "minimum",
];
const FOOTER_ROWS: usize = 2;
const TITLE_CHARS_MAX: usize = 200;

pub(super) struct SheetReader<'r, 'a> {
    pub(super) file: &'r mut FileReader<'a>,
    pub(super) grid: &'r Grid<'r>,
    pub(super) index: usize,
    pub(super) style: NumberStyle,
    pub(super) titles: Titles<'a>,
    pub(super) remarks: SheetRemarks,
    /// The cells of this row that have been dealt with.
    pub(super) used: BTreeSet<usize>,
    /// For each key column, the last cell of this section that was not empty.
    pub(super) above: BTreeMap<usize, CellAt>,
    /// The time of each station's last value of an element in this section.
    pub(super) previous: BTreeMap<(&'a StationId, Element, u16), PreviousTime>,
    /// Some row of this section names an hour.
    pub(super) has_hours: bool,
    /// The titles above call the rows a forecast.
    pub(super) is_forecast: bool,
    /// The words by which they call them limits, statistics or those of another year.
    pub(super) other_subject: Option<String>,
    /// No title has come since the last row of values.
    is_below_values: bool,
}

fn is_note(text: &str) -> bool {
    let text = plain(text);
    NOTES.iter().any(|word| text.starts_with(word))
}

/// Not `水情及预报`, and not the office that forecasts.
fn is_forecast_title(text: &str) -> bool {
    (text.contains("预报") || text.to_lowercase().contains("forecast"))
        && !["及", "与", "和", "中心", "预报科", "预报员"].iter().any(|word| text.contains(word))
}

/// Whether a title turns from water to rain or back, so that the headings above end there.
fn changes_subject(title: &str, layout: &Layout<'_>) -> bool {
    let has = |words: [&str; 3]| words.iter().any(|word| title.contains(word));
    let (of_rain, of_water) = (has(["雨情", "雨量", "降水"]), has(["水情", "水位", "流量"]));
    let mut columns = layout.columns.iter().filter_map(|column| match &column.role {
        ColumnRole::Values(heading) => Some(heading.quantity),
        _ => None,
    });
    of_rain != of_water
        && !is_note(title)
        && columns.all(|one| one.is_some_and(|one| one.element.is_rain() != of_rain))
}

impl<'r, 'a> SheetReader<'r, 'a> {
    pub(super) fn new(file: &'r mut FileReader<'a>, grid: &'r Grid<'r>, index: usize) -> Self {
        let style = NumberStyle::of(grid.sheet.rows.iter().flatten().map(String::as_str));
        let (titles, remarks, used, above, previous) = Default::default();
        Self {
            file,
            grid,
            index,
            style,
            titles,
            remarks,
            used,
            above,
            previous,
            has_hours: false,
            is_forecast: is_forecast_title(&grid.sheet.name),
            other_subject: other_subject(&grid.sheet.name),
            is_below_values: false,
        }
    }

    fn line(&self, row: usize) -> String {
        let cells: Vec<&str> = self.grid.filled(row).map(|(_, cell)| cell).collect();
        cells.join("; ").chars().take(TITLE_CHARS_MAX).collect()
    }

    fn headings_at(&self, row: usize) -> Option<Layout<'a>> {
        HeadingFinder { grid: self.grid, names: &self.file.names }.at(row)
    }

    pub(super) fn read(mut self) {
        let (sheet, mut layout, mut row) = (self.grid.sheet, None, 0);
        let mut layouts: BTreeMap<usize, Layout<'a>> = BTreeMap::new();
        while row < sheet.rows.len() {
            let found = self.headings_at(row);
            let next = found.as_ref().map_or(row + 1, |found| found.body);
            layouts.extend(found.map(|found| (row, found)));
            // Units and datums may stand below the table.
            let line = self.line(row);
            if is_note(&line) || (line.contains("单位") && row + FOOTER_ROWS >= sheet.rows.len())
            {
                self.titles.read_units(&line);
            }
            let is_text = !layouts.contains_key(&row)
                && !self.grid.filled(row).any(|(_, cell)| is_number(cell));
            if is_note(&line) || (is_text && row + FOOTER_ROWS >= sheet.rows.len()) {
                self.titles.datums.extend(datum::within(&line, false).0);
            }
            row = next;
        }
        self.titles.read(&sheet.name, &self.file.names);
        row = 0;
        while row < sheet.rows.len() && self.file.mistakes.len() < MISTAKES_MAX {
            let found = layouts.remove(&row);
            let next = found.as_ref().map_or(row + 1, |found| found.body);
            let end = layouts.keys().next().copied().unwrap_or(sheet.rows.len());
            let done = match found {
                Some(found) => self.begin_section(found, row, end).map(|found| layout = found),
                None => self.row(row, &mut layout),
            };
            if let Err(why) = done {
                self.file.mistakes.push(mistake(&sheet.name, row + 1, &why));
            }
            row = next;
        }
        self.file.found.remarks.extend(self.remarks.finish(&sheet.name));
    }

    fn leave_out_row(&mut self, row: usize, zh: &str, en: &str) {
        self.grid.filled(row).for_each(|(at, _)| self.remarks.left_out(at, zh, en));
    }

    /// `None`: no column below these headings holds values.
    fn begin_section(
        &mut self,
        mut layout: Layout<'a>,
        top: usize,
        end: usize,
    ) -> Result<Option<Layout<'a>>, Text> {
        let keys = || layout.blocks.iter().flat_map(|block| &block.keys);
        let names_element = keys().any(|(_, key)| *key == KeyColumn::Element);
        let has_hour = |row: usize| {
            keys().any(|&(column, key)| {
                let KeyColumn::Time(part) = key else { return false };
                let time = stamp::read(self.grid.text(CellAt { row, column }), part, false);
                time.is_some_and(|time| time.end.hour.is_some() && !time.is_midnight_of_date(part))
            })
        };
        self.has_hours = (layout.body..end).any(has_hour);
        self.above.clear();
        self.previous.clear();
        for column in &mut layout.columns {
            if let ColumnRole::Values(heading) = &column.role
                && heading.quantity.is_none()
                && self.titles.quantity.is_none()
                && !names_element
            {
                column.role = ColumnRole::Other;
                layout
                    .blocks
                    .iter_mut()
                    .for_each(|one| one.values.retain(|at| *at != column.index));
            }
            if matches!(column.role, ColumnRole::Other) && !column.heading.is_empty() {
                self.file.found.ignored.insert(shown(&column.heading));
            }
        }
        if layout.blocks.iter().all(|block| block.values.is_empty()) {
            for row in top..layout.body {
                let (zh, en) =
                    ("这些表头中没有认识的要素", "no element is known among these headings");
                self.leave_out_row(row, zh, en);
            }
            return Ok(None);
        }
        self.file.has_headings = true;
        check_columns(&layout).map(|()| Some(layout))
    }

    fn title(&mut self, row: usize) {
        let line = self.line(row);
        if !is_note(&line) && !line.is_empty() {
            let is_below_values = std::mem::take(&mut self.is_below_values);
            if is_below_values {
                self.is_forecast = is_forecast_title(&self.grid.sheet.name);
                self.other_subject = other_subject(&self.grid.sheet.name);
            }
            self.is_forecast |= is_forecast_title(&line);
            self.other_subject = other_subject(&line).or(self.other_subject.take());
            let before = (self.titles.station.clone(), self.titles.time);
            let is_understood = self.titles.read(&line, &self.file.names);
            let is_break = is_below_values && !is_understood && self.titles.read_break(&line);
            if is_break || before != (self.titles.station.clone(), self.titles.time) {
                self.above.clear();
            }
        }
        let text = shown(&line);
        let (zh, en) = (format!("标题或说明：“{text}”"), format!("a title or a note: “{text}”"));
        self.leave_out_row(row, &zh, &en);
    }

    /// Whether a row holds only its hour, or only its station behind a time that it shares with the
    /// row above. The rows of dry hours look like that.
    fn is_lone_key(&self, cells: &[(CellAt, &str)], layout: &Layout<'_>) -> bool {
        let [(at, cell)] = cells else { return false };
        let role = layout.columns.get(at.column).map(|column| &column.role);
        if let Some(ColumnRole::Key(KeyColumn::StationId | KeyColumn::StationName)) = role {
            let mut left = layout.columns.iter().take(at.column);
            return self.file.names.get(cell).is_some()
                && left.any(|one| matches!(one.role, ColumnRole::Key(KeyColumn::Time(_))));
        }
        let Some(&ColumnRole::Key(KeyColumn::Time(part))) = role else { return false };
        let read = |text: &str| stamp::read(text, part, false).unwrap_or_default().end;
        let above = read(self.grid.text(CellAt { row: at.row.saturating_sub(1), ..*at }));
        let own = read(cell);
        match own.hour {
            Some(_) => part != TimePart::Date || own.day.is_some(),
            // A workbook shows no hour of a time at midnight.
            None => own.day.is_some() && above.day.is_some() && above.hour.is_some(),
        }
    }

    fn lone_key_row(&mut self, row: usize, layout: &Layout<'a>) -> Result<(), Text> {
        self.is_below_values = true;
        self.data_row(row, layout)?;
        // A date in it holds for the hours below.
        let line = self.line(row);
        if stamp::within(&line).0.iter().any(|time| time.end.day.is_some()) {
            self.titles.read(&line, &self.file.names);
        }
        Ok(())
    }

    fn row(&mut self, row: usize, current: &mut Option<Layout<'a>>) -> Result<(), Text> {
        let cells: Vec<(CellAt, &str)> = self.grid.filled(row).collect();
        if cells.iter().any(|(_, cell)| {
            cell.lines().skip(1).any(|line| line.matches([',', ';', '\t']).count() >= 2)
        }) && self.grid.sheet.name.is_empty()
        {
            return Err(text!(
                "有一个引号没有闭合，后面的行成了一格；请删去它",
                "a quotation mark is not closed, so the rows behind it became one cell; remove it"
            ));
        }
        let has_numbers =
            cells.iter().any(|(_, cell)| is_number(cell) && self.file.names.get(cell).is_none());
        let Some(layout) = current.as_ref() else {
            // `年份, 2026` is a title; more cells are a row of some table.
            match has_numbers && cells.len() > 2 {
                true => self.leave_out_row(
                    row,
                    "上方没有认识的表头，未导入",
                    "left out: no known headings stand above",
                ),
                false => self.title(row),
            }
            return Ok(());
        };
        let role = |at: &CellAt| layout.columns.get(at.column).map(|column| &column.role);
        let is_value = |at: &CellAt| matches!(role(at), Some(ColumnRole::Values(_)));
        let names_row = |(at, cell): &(CellAt, &str)| match role(at) {
            Some(ColumnRole::Key(KeyColumn::Time(part))) => {
                stamp::read(cell, *part, false).is_some()
            }
            Some(ColumnRole::Key(_)) => self.file.names.get(cell).is_some(),
            _ => false,
        };
        let is_total = |(at, cell): &(CellAt, &str)| {
            let (is_key, word) = (
                matches!(role(at), Some(ColumnRole::Key(key)) if *key != KeyColumn::Element),
                plain(cell),
            );
            (is_key
                || at.column == 0 && role(at).is_some_and(|role| matches!(role, ColumnRole::Other)))
                && TOTALS.iter().any(|total| word.contains(total))
                && self.file.names.get(cell).is_none()
        };
        let values =
            || cells.iter().filter(|(at, _)| is_value(at)).map(|(at, _)| self.grid.text(*at));
        let is_named = cells.len() > 1 && cells.iter().any(names_row);
        if cells.len() > 1 && cells.iter().any(is_total) {
            self.leave_out_row(
                row,
                "合计或统计行，未导入",
                "a row of totals or statistics is left out",
            );
        } else if self.is_lone_key(&cells, layout) {
            return self.lone_key_row(row, layout);
        } else if is_named || values().any(is_number) || (has_numbers && cells.len() > 1) {
            self.is_below_values = true;
            return self.data_row(row, layout);
        } else {
            // Words above the columns of values may be headings that are not known.
            let is_word = |cell: &str| !is_no_value(cell) && !cell.contains([':', '：']);
            let may_be_headings = cells.len() > 1 && values().any(is_word);
            if may_be_headings || changes_subject(&self.line(row), layout) {
                *current = None;
            }
            self.title(row);
        }
        Ok(())
    }
}

fn mistake(sheet: &str, row: usize, why: &Text) -> Text {
    Text::by_language(|language| {
        let line = match language {
            Some(Language::Chinese) => format!("{sheet} 第 {row} 行：{why}"),
            Some(Language::English) => format!("{sheet} row {row}: {why}"),
            None => format!("{sheet} 第 {row} 行 (row {row})：{why}"),
        };
        line.trim_start().to_owned()
    })
}

fn check_columns(layout: &Layout<'_>) -> Result<(), Text> {
    for block in &layout.blocks {
        let mut seen = Vec::new();
        for column in block.values.iter().filter_map(|at| layout.columns.get(*at)) {
            let (ColumnRole::Values(one), text) = (&column.role, shown(&column.heading)) else {
                continue;
            };
            let named = one.quantity.zip(one.unit);
            let is_foreign = named.is_some_and(|(one, unit)| factor(one.element, unit).is_none());
            if one.has_unknown_unit || is_foreign {
                return Err(unknown_unit(&text));
            }
            if seen.contains(&(one.quantity, one.station, one.time)) {
                return Err(text!(
                    "“{text}”与另一列是同一要素，请只保留一列",
                    "“{text}” and another column are the same element; keep one"
                ));
            }
            seen.push((one.quantity, one.station, one.time));
        }
    }
    Ok(())
}

pub(super) fn unknown_unit(text: &str) -> Text {
    text!(
        "不认识“{text}”的单位，请换算后改正表头",
        "the unit of “{text}” is not known; convert it and correct the heading"
    )
}
