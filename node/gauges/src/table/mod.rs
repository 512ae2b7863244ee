//! Readings from a table: a row for each time, a column for each element. It is taken whole or
//! refused whole, with the rows that are wrong.

mod heading;

use std::collections::BTreeMap;

use weir_dispatch::water::{Reading, ReadingSource};
use weir_model::directory::{Amount, Station, narrow};
use weir_model::id::StationId;

use crate::civil_time;
use heading::Column;

/// Titles may stand above the headings.
const TITLE_ROWS_MAX: usize = 20;
const MISTAKES_MAX: usize = 5;
const SHOWN_CHARS_MAX: usize = 40;
/// What stands for a value that was not measured.
const SCIENTIFIC_MAX: f64 = 1e9;
const MISSING: [&str; 11] = ["", "-", "--", "—", "/", "m", "null", "nan", "n/a", "缺", "缺测"];

/// What a table holds.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct TableReadings {
    pub readings: BTreeMap<StationId, Vec<Reading>>,
    /// Headings that were not understood.
    pub ignored: Vec<String>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum TableError {
    #[error(
        "没有找到表头：须有“时间”列和至少一个要素列，如“水位”“雨量” / no headings were found: a column time and one \
         of an element, such as level or rain, are needed"
    )]
    NoHeadings,
    #[error(
        "不认识“{0}”的单位，请换算后改正表头 / the unit of “{0}” is not known; convert it and correct the heading"
    )]
    Unit(String),
    #[error(
        "“{0}”与另一列是同一要素，请只保留一列 / “{0}” and another column are the same element; keep one"
    )]
    Twice(String),
    #[error(
        "表中没有“测站”列，请指明是哪个测站 / the table has no column station; say which station it is of"
    )]
    NoStation,
    #[error("{}", .0.join("\n"))]
    Rows(Vec<String>),
}

/// How many digits end a cell behind its last `mark`.
fn decimals(cell: &str, mark: char) -> Option<usize> {
    let (_, digits) = cell.trim().rsplit_once(mark)?;
    digits.bytes().all(|byte| byte.is_ascii_digit()).then_some(digits.len())
}

fn shown(cell: &str) -> String {
    cell.chars().take(SHOWN_CHARS_MAX).collect()
}

/// Stations by all that a table may call them. `None`: several have this name.
fn names(stations: &BTreeMap<StationId, Station>) -> BTreeMap<String, Option<&StationId>> {
    let mut all = BTreeMap::new();
    for (id, station) in stations {
        // Spreadsheets drop leading zeros.
        let others =
            [id.as_str().trim_start_matches('0'), station.code(id.as_str()), &station.name];
        for name in others.map(narrow) {
            let known = all.entry(name).or_insert(Some(id));
            *known = known.filter(|known| *known == id);
        }
    }
    all.extend(stations.keys().map(|id| (id.to_string(), Some(id))));
    all
}

struct TableReader<'a> {
    columns: Vec<Column>,
    stations: &'a BTreeMap<StationId, Station>,
    names: BTreeMap<String, Option<&'a StationId>>,
    /// Of the row before: a merged cell names it only once.
    station: Option<&'a StationId>,
    has_decimal_commas: bool,
}

impl TableReader<'_> {
    fn cells<'r>(&self, row: &'r [String], of: Column) -> Vec<&'r str> {
        let cells = self.columns.iter().zip(row).filter(|(column, _)| **column == of);
        cells.map(|(_, cell)| cell.trim()).filter(|cell| !cell.is_empty()).collect()
    }

    fn value(&self, cell: &str) -> Result<Amount, String> {
        if self.has_decimal_commas && !cell.contains(',') && decimals(cell, '.') == Some(3) {
            return Err("表中另有以逗号作小数点的数，无法确定这个点的含义，请统一写法 / other numbers have a decimal comma, so \
                     this point may mark thousands; write all alike".into());
        }
        // As a spreadsheet shows it in a narrow column.
        let scientific =
            cell.trim().parse::<f64>().ok().filter(|number| number.abs() < SCIENTIFIC_MAX);
        cell.parse::<Amount>()
            .or_else(|error| scientific.map(Amount::from_f64).ok_or(error.to_string()))
    }

    /// An error is in Chinese and English.
    fn row(&mut self, row: &[String], into: &mut TableReadings) -> Result<(), String> {
        let is_given =
            |cell: &String| !MISSING.contains(&narrow(cell).trim().to_lowercase().as_str());
        let values = self
            .columns
            .iter()
            .zip(row)
            .filter(|(column, cell)| matches!(column, Column::Values { .. }) && is_given(cell));
        let (values, time): (Vec<_>, _) = (
            values.map(|(column, cell)| (*column, cell)).collect(),
            self.cells(row, Column::Time).join(" "),
        );
        let is_total = row.iter().any(|cell| {
            ["合计", "总计", "平均", "total", "average"]
                .contains(&cell.trim().to_lowercase().as_str())
        });
        // Notes, sums and headings that are repeated on each page.
        if values.is_empty() || is_total || !(time.is_empty() || time.contains(char::is_numeric)) {
            return Ok(());
        }
        if let Some(name) =
            [Column::Station, Column::StationName].iter().find_map(|of| self.cells(row, *of).pop())
        {
            let known = self.names.get(narrow(name).trim_start_matches('\'')).copied().flatten();
            let name = shown(name);
            self.station = Some(known.ok_or(format!(
                "测站 {name} 不存在或重名，请用测站编号 / there is no station {name}, or several; use its id"
            ))?);
        }
        let station = self.station.and_then(|id| self.stations.get_key_value(id));
        let (id, station) = station.ok_or("缺少测站 / the station is missing")?;
        let at = civil_time::read(&time, station.utc_offset_seconds()).ok_or_else(|| {
            let time = shown(&time);
            format!(
                "“{time}”不是时间，请先写年份，用 24 小时制 / “{time}” is no time; write it like 2026-07-19 \
                 20:00, the year first"
            )
        })?;
        for (column, cell) in values {
            let Column::Values { element, span_min, factor } = column else { continue };
            let value = self.value(cell).map_err(|error| format!("“{}” {error}", shown(cell)))?;
            let reading = Reading::new(
                element,
                at,
                Amount::from_f64(value.to_f64() * factor),
                ReadingSource::File,
            );
            into.readings.entry(id.clone()).or_default().push(Reading { span_min, ..reading });
        }
        Ok(())
    }
}

/// `only`: the station of rows that name none.
///
/// # Errors
/// When anything of it cannot be read.
pub fn read(
    rows: &[Vec<String>],
    stations: &BTreeMap<StationId, Station>,
    only: Option<&StationId>,
) -> Result<TableReadings, TableError> {
    let is_values = |one: &Column| matches!(one, Column::Values { .. } | Column::UnknownUnit);
    let tops = rows
        .iter()
        .take(TITLE_ROWS_MAX)
        .map(|row| row.iter().map(|cell| Column::of(cell)).collect());
    let mut tops = tops.enumerate().filter(|(_, all): &(_, Vec<Column>)| {
        all.contains(&Column::Time) && all.iter().any(is_values)
    });
    let (top, columns) = tops.next().ok_or(TableError::NoHeadings)?;
    let mut table = TableReadings::default();
    for (at, (column, heading)) in columns.iter().zip(&rows[top]).enumerate() {
        match column {
            Column::UnknownUnit => return Err(TableError::Unit(shown(heading))),
            Column::Values { .. } if columns[..at].contains(column) => {
                return Err(TableError::Twice(shown(heading)));
            }
            Column::Other if !heading.trim().is_empty() => table.ignored.push(shown(heading)),
            _ => {}
        }
    }
    if only.is_none()
        && !columns.contains(&Column::Station)
        && !columns.contains(&Column::StationName)
    {
        return Err(TableError::NoStation);
    }
    let mut cells = rows.iter().skip(top + 1).flat_map(|row| columns.iter().zip(row));
    let has_decimal_commas =
        cells.any(|(column, cell)| is_values(column) && matches!(decimals(cell, ','), Some(1 | 2)));
    let mut reader = TableReader {
        columns,
        stations,
        names: names(stations),
        station: only,
        has_decimal_commas,
    };
    let mistakes = rows.iter().enumerate().skip(top + 1).filter_map(|(at, row)| {
        reader.row(row, &mut table).err().map(|why| format!("第 {0} 行 (row {0})：{why}", at + 1))
    });
    let mistakes: Vec<String> = mistakes.take(MISTAKES_MAX).collect();
    if mistakes.is_empty() { Ok(table) } else { Err(TableError::Rows(mistakes)) }
}
