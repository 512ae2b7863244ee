//! One row below headings: the station, element and unit of each of its values.

use std::collections::btree_map::Entry;

use weir_dispatch::water::{Reading, ReadingSource};
use weir_model::directory::{Amount, AmountError, Element};
use weir_model::id::{StationId, WallMs};
use weir_model::sheet::{CellAt, place};
use weir_model::{Text, text};

use super::TableValue;
use super::heading::{KeyColumn, Quantity, ValueHeading};
use super::layout::{Block, Column, ColumnRole, Layout};
use super::rain_span::WrittenSpan;
use super::remark::shown;
use super::section::{SheetReader, unknown_unit};
use super::title::TitleStation;
use super::unit::{factor, plain, unit};
use super::value::is_no_value;

const VALUE_MAX: f64 = 1e9;

/// A cell of a column of values.
#[derive(Clone, Copy)]
pub(super) struct ValueCell<'v, 'a> {
    pub(super) at: CellAt,
    pub(super) block: &'v Block,
    pub(super) layout: &'v Layout<'a>,
    pub(super) heading: &'v ValueHeading<'a>,
}

fn no_station(name: &str) -> Text {
    let name = shown(name);
    text!(
        "测站 {name} 不存在或重名，请用测站编号",
        "there is no station {name}, or several; use its id"
    )
}

impl<'r, 'a> SheetReader<'r, 'a> {
    /// An error is in Chinese and English.
    pub(super) fn data_row(&mut self, row: usize, layout: &Layout<'a>) -> Result<(), Text> {
        self.used.clear();
        self.check_width(row, layout)?;
        let mut read = Ok(());
        for block in &layout.blocks {
            for column in block.values.iter().filter_map(|at| layout.columns.get(*at)) {
                let ColumnRole::Values(heading) = &column.role else { continue };
                let at = CellAt { row, column: column.index };
                read = read.and_then(|()| self.value(ValueCell { at, block, layout, heading }));
            }
            self.note_keys(row, block);
        }
        for (at, _) in self.grid.filled(row).filter(|(at, _)| !self.used.contains(&at.column)) {
            let (zh, en) = match layout.columns.get(at.column) {
                Some(Column { role: ColumnRole::Key(_), .. }) if self.used.is_empty() => {
                    ("此行没有数值".to_owned(), "the row has no values".to_owned())
                }
                Some(Column { heading, .. }) if !heading.is_empty() => {
                    let heading = shown(heading);
                    (
                        format!("“{heading}”一列未导入"),
                        format!("the column “{heading}” is left out"),
                    )
                }
                _ => (
                    "此列没有表头，未导入".to_owned(),
                    "left out: the column has no heading".to_owned(),
                ),
            };
            self.remarks.left_out(at, zh, en);
        }
        read
    }

    /// In CSV, `1,250` without quotation marks is two cells, and moves all behind it.
    fn check_width(&self, row: usize, layout: &Layout<'a>) -> Result<(), Text> {
        let cells = self.grid.sheet.rows.get(row).map_or(&[][..], Vec::as_slice);
        let is_digits =
            |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
        let is_split = |at: &usize| {
            let text = |column| self.grid.written(CellAt { row, column });
            is_digits(text(*at).trim_start_matches('-')) && text(at + 1).split('.').all(is_digits)
        };
        let is_shifted = self.grid.sheet.name.is_empty()
            && cells.len() > layout.columns.len()
            && layout.blocks.iter().flat_map(|block| &block.values).any(is_split);
        match is_shifted {
            true => Err(text!(
                "此行的格数多于表头，数值中可能有逗号；请去掉它",
                "the row has more cells than headings; if a number has a comma, remove it"
            )),
            false => Ok(()),
        }
    }

    fn note_keys(&mut self, row: usize, block: &Block) {
        let cells = block.keys.iter().map(|&(column, key)| (CellAt { row, column }, key));
        let is_station = |key| matches!(key, KeyColumn::StationId | KeyColumn::StationName);
        let names_station =
            cells.clone().any(|(at, key)| is_station(key) && !self.grid.text(at).is_empty());
        for (at, key) in cells {
            // An id above says nothing about the name that follows it.
            if !self.grid.text(at).is_empty() || (names_station && is_station(key)) {
                self.above.insert(at.column, at);
            }
        }
    }

    /// What a key column says in this row.
    pub(super) fn key(&mut self, row: usize, column: usize) -> Option<&'r str> {
        self.used.insert(column);
        Some(self.grid.text(CellAt { row, column })).filter(|text| !text.is_empty())
    }

    /// What a key column said last. A file loses its merged cells when it is saved as CSV.
    pub(super) fn key_above(&mut self, row: usize, column: usize) -> Option<&'r str> {
        let text =
            Some(self.grid.text(*self.above.get(&column)?)).filter(|text| !text.is_empty())?;
        let (zh, en) = ("空格按上一格读取", "an empty cell is read as the one above it");
        self.remarks.assumed(CellAt { row, column }, zh, en);
        Some(text)
    }

    pub(super) fn keys(&mut self, cell: ValueCell<'_, 'a>, wanted: &[KeyColumn]) -> Vec<&'r str> {
        let of_kind = |kind| cell.block.keys.iter().filter(move |(_, key)| key == kind);
        let columns = || wanted.iter().flat_map(of_kind).map(|(column, _)| *column);
        let own: Vec<&str> = columns().filter_map(|column| self.key(cell.at.row, column)).collect();
        match own.is_empty() && !matches!(wanted, [KeyColumn::Unit]) {
            true => columns().filter_map(|column| self.key_above(cell.at.row, column)).collect(),
            false => own,
        }
    }

    fn station(&mut self, cell: ValueCell<'_, 'a>) -> Result<&'a StationId, Text> {
        let named = self.keys(cell, &[KeyColumn::StationId, KeyColumn::StationName]);
        let first =
            named.first().map(|name| self.file.names.get(name).ok_or_else(|| no_station(name)));
        let others = named.iter().filter_map(|name| self.file.names.get(name));
        let mut all = first.transpose()?.into_iter().chain(others).chain(cell.heading.station);
        if let Some(station) = all.next() {
            return match all.find(|other| *other != station) {
                Some(other) => Err(text!(
                    "此行同时指向测站 {station} 和 {other}，请改正",
                    "the row names both station {station} and {other}; correct it"
                )),
                None => Ok(station),
            };
        }
        match (&self.titles.station, self.file.choices.station) {
            (Some(TitleStation::Known(station)), _) => {
                let zh = format!("测站 {station} 取自标题或工作表名");
                let en =
                    format!("the station {station} is taken from the title or the sheet's name");
                self.remarks.assumed(cell.at, zh, en);
                Ok(*station)
            }
            (Some(TitleStation::Unknown(name)), Some(station))
                if self.file.alias.as_ref().is_none_or(|alias| alias == name) =>
            {
                self.file.alias = Some(name.clone());
                let name = shown(name);
                let (zh, en) = (
                    format!("“{name}”视为测站 {station}"),
                    format!("“{name}” is taken to be {station}"),
                );
                self.remarks.assumed(cell.at, zh, en);
                Ok(station)
            }
            (Some(TitleStation::Unknown(name)), _) => Err(no_station(name)),
            (None, Some(station)) => Ok(station),
            (None, None) => Err(text!(
                "缺少测站，请指明是哪个测站",
                "the station is missing; say which station it is of"
            )),
        }
    }

    /// With the unit that the heading or the row names. `None`: the row's element is not known.
    fn quantity(
        &mut self,
        cell: ValueCell<'_, 'a>,
    ) -> Result<Option<(Quantity, Option<&'static str>)>, Text> {
        let named = match cell.heading.quantity {
            Some(_) => None,
            None => self.keys(cell, &[KeyColumn::Element]).first().copied(),
        };
        let of_row = named.and_then(|text| ValueHeading::read(&[text], &self.file.names));
        if let Some(text) =
            named.filter(|_| of_row.as_ref().is_some_and(|one| one.has_unknown_unit))
        {
            return Err(unknown_unit(&shown(text)));
        }
        let of_row = of_row.unwrap_or_default();
        let of_title = self.titles.quantity.filter(|_| named.is_none());
        let Some(quantity) = cell.heading.quantity.or(of_row.quantity).or(of_title) else {
            return Ok(None);
        };
        let is_plain_rain = quantity == Quantity { element: Element::Rain, span_min: 0 };
        let of_title = of_title.filter(|one| is_plain_rain && one.element == Element::Rain);
        if let Some(minutes) = of_title.map(|one| one.span_min).filter(|minutes| *minutes > 0) {
            let zh = format!("按标题视为 {minutes} 分钟的雨量");
            self.remarks.assumed(cell.at, zh, format!("by the title, rain of {minutes} min"));
        }
        let quantity = of_title.unwrap_or(quantity);
        // 单位 is also the office that reports.
        let written = self.keys(cell, &[KeyColumn::Unit]).first().copied();
        let in_column = written.and_then(|text| unit(&plain(text)));
        if let Some(text) =
            written.filter(|text| in_column.is_none() && text.is_ascii() && !is_no_value(text))
        {
            return Err(unknown_unit(&shown(text)));
        }
        Ok(Some((quantity, cell.heading.unit.or(of_row.unit).or(in_column))))
    }

    fn amount(
        &mut self,
        cell: ValueCell<'_, 'a>,
        element: Element,
        named: Option<&'static str>,
    ) -> Result<Amount, Text> {
        let is_rain = |column: &Column<'_>| match &column.role {
            ColumnRole::Values(one) => one.quantity.is_some_and(|one| one.element.is_rain()),
            _ => false,
        };
        let of_table =
            named.or_else(|| self.titles.unit_of(element, cell.layout.columns.iter().any(is_rain)));
        let text = self.grid.text(cell.at);
        let factor_of = |unit: Option<&str>| unit.map_or(Some(1.0), |unit| factor(element, unit));
        let is_often_large = element.unit() == "m³/s"
            || element == Element::Conductivity
            || factor_of(of_table).is_some_and(|factor| factor < 1.0);
        let read = self
            .style
            .read(text, is_often_large)
            .map_err(|why| text!(["“{cell}” {why}"], cell = shown(text)))?;
        let unit = read.unit.or(of_table);
        let factor = factor_of(unit).ok_or_else(|| {
            let heading = cell.layout.columns.get(cell.at.column).map_or("", |one| &one.heading);
            unknown_unit(&format!("{} ({})", shown(heading), unit.unwrap_or_default()))
        })?;
        if read.has_thousands {
            self.remarks.assumed(
                cell.at,
                "逗号按千分位读取",
                "the comma is read as marking thousands",
            );
        }
        if let Some(unit) = unit.filter(|_| named.is_none() && factor != 1.0) {
            self.remarks.assumed(
                cell.at,
                format!("单位按 {unit} 换算"),
                format!("converted from {unit}"),
            );
        } else if unit.is_none() && element == Element::Storage {
            let (zh, en) =
                ("未写单位，按百万立方米读取", "no unit is named, so it is read as million m³");
            self.remarks.assumed(cell.at, zh, en);
        }
        let value = Some(read.number * factor).filter(|value| value.abs() < VALUE_MAX);
        value.map(Amount::from_f64).ok_or_else(|| {
            text!(["“{cell}” {why}"], cell = shown(text), why = AmountError::TooLarge)
        })
    }

    /// The time of a cell without rain still shows how long the spans are, and where the day turns.
    /// Nothing is stored of it, so nothing is asked or remarked about it.
    fn note_dry_time(&mut self, cell: ValueCell<'_, 'a>) {
        let said = (std::mem::take(&mut self.remarks), std::mem::take(&mut self.used));
        let asked = (self.file.alias.clone(), self.file.asks_rain_day);
        if let Ok(Some((quantity, _))) = self.quantity(cell)
            && quantity.element == Element::Rain
            && !self.is_no_reading(cell, quantity.element)
            && let Ok(station) = self.station(cell)
            && let Ok(Some((Quantity { span_min: 0, .. }, at))) = self.time(cell, station, quantity)
        {
            self.file.dry_times.insert((station, at));
        }
        (self.remarks, self.used) = said;
        (self.file.alias, self.file.asks_rain_day) = asked;
    }

    /// Notes what a value's element means for the station's rain.
    fn note_element(
        &mut self,
        cell: ValueCell<'_, 'a>,
        station: &'a StationId,
        element: Element,
        time: WallMs,
    ) {
        if element == Element::RainTotal {
            self.remarks.assumed(
                cell.at,
                "累计雨量按测站雨量计的累计读数读取，只计增量；如是一场雨的总量，请写明起止时间",
                "the total is read as the station's counter, of which only gains count; \
                 for one storm's rain, write its period",
            );
        }
        // A table with a row for each element has no row of rain in a dry hour.
        if !element.is_rain() && cell.block.keys.iter().any(|(_, key)| *key == KeyColumn::Element) {
            self.file.dry_times.insert((station, time));
        }
    }

    fn value(&mut self, cell: ValueCell<'_, 'a>) -> Result<(), Text> {
        let (at, text) = (cell.at, self.grid.text(cell.at));
        if is_no_value(text) {
            self.note_dry_time(cell);
        }
        if self.grid.written(at).is_empty() {
            if !text.is_empty() {
                let (zh, en) =
                    ("合并的数值只按第一格读取", "a merged value is read for its first cell only");
                self.remarks.assumed(at, zh, en);
            }
            return Ok(());
        }
        self.used.insert(at.column);
        self.used.extend(cell.block.keys.iter().map(|(column, _)| *column));
        if is_no_value(text) {
            let text = shown(text);
            self.remarks.left_out(at, format!("“{text}”：没有数值"), format!("“{text}”: no value"));
            return Ok(());
        }
        let Some((quantity, unit)) = self.quantity(cell)? else {
            let (zh, en) = ("不知道是什么要素，未导入", "left out: its element is not known");
            self.remarks.left_out(at, zh, en);
            return Ok(());
        };
        if self.is_no_reading(cell, quantity.element) {
            return Ok(());
        }
        let (station, quantity) = (self.station(cell)?, self.narrowed(cell, quantity));
        if quantity.element.is_level() {
            self.check_datum(cell, station)?;
            self.check_whole_level(cell, station, quantity.element)?;
        }
        let value = self.amount(cell, quantity.element, unit)?;
        let Some((Quantity { element, span_min }, time)) = self.time(cell, station, quantity)?
        else {
            return Ok(());
        };
        self.note_element(cell, station, element, time);
        let written = (element == Element::Rain && span_min == 0).then(|| self.written_span(cell));
        let span_min = written.map_or(span_min, WrittenSpan::minutes);
        let here = place(&self.grid.sheet.name, at.column, Some(at.row));
        match self.file.slots.entry((station, element, time, span_min)) {
            Entry::Vacant(slot) => _ = slot.insert((value, here)),
            Entry::Occupied(slot) if slot.get().0 == value => {
                self.remarks.left_out(at, "与前面的数值重复", "the same value stands further up");
                return Ok(());
            }
            Entry::Occupied(slot) => {
                let (first, there) = slot.get();
                return Err(text!(
                    "{here} 的 {value} 与 {there} 的 {first} 是同一测站、要素和时间，\
                     请改正或删去一个",
                    "{value} in {here} and {first} in {there} are of the same station, element \
                     and time; correct or remove one"
                ));
            }
        }
        let reading =
            Reading { span_min, ..Reading::new(element, time, value, ReadingSource::File) };
        let found = TableValue { station: station.clone(), reading, sheet: self.index, cell: at };
        if let Some(written) = written {
            let nth = self.file.found.values.len();
            self.file.open_spans.entry((station, written)).or_default().push((time, nth));
        }
        self.file.found.values.push(found);
        Ok(())
    }
}
