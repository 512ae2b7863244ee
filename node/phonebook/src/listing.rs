//! The people that the rows of a sheet list, one listing for each row.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::directory::narrow;
use weir_model::sheet::{CellAt, Grid, Sheet, place};

use crate::heading::{Column, Layout, filled, first_heading, is_heading, layout};
use crate::name;
use crate::number::{Kind, has_number, read_numbers, suggestion};
use crate::report::{Report, Skipped, say};

/// How rows begin that are notes.
const ASIDES: [&str; 9] = ["注", "备注", "说明", "填表", "制表", "审核", "更新", "note", "sep="];
const TOTALS: [&str; 5] = ["合计", "共计", "总计", "小计", "total"];

/// Somebody as the file has them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Listing {
    /// The cell of the name.
    pub place: String,
    /// In the directory.
    pub id: String,
    pub name: String,
    pub unit: String,
    pub duties: Vec<String>,
    /// The first is called first.
    pub mobiles: Vec<String>,
    pub offices: Vec<String>,
    pub note: String,
    pub room: bool,
    /// A number is left out, and nobody has said what it is.
    #[serde(skip)]
    pub(crate) lacks_number: bool,
}

/// On one line, and without the mark that keeps a spreadsheet from taking it for a formula.
pub(crate) fn label(cell: &str) -> String {
    let cell = cell
        .strip_prefix('\'')
        .filter(|rest| rest.starts_with(['=', '+', '-', '@']))
        .unwrap_or(cell);
    let words = cell.split(|letter: char| letter.is_whitespace() || letter.is_control());
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

pub(crate) fn extend_new(known: &mut Vec<String>, more: impl IntoIterator<Item = String>) {
    for one in more {
        if !one.is_empty() && !known.contains(&one) {
            known.push(one);
        }
    }
}

/// `二、村级` without its number.
fn unnumbered(text: &str) -> Option<&str> {
    let is_numeral = |letter: char| letter.is_numeric() || "一二三四五六七八九十".contains(letter);
    let text = text.trim_start_matches(['(', '（']);
    let rest = text.strip_prefix(is_numeral)?.trim_start_matches(is_numeral);
    rest.strip_prefix(['、', '.', '．', ')', '）']).map(str::trim)
}

pub(crate) fn listings(sheet: &Sheet, report: &mut Report<'_>) -> Vec<Listing> {
    if sheet.is_hidden {
        report.remark(&sheet.name, say("隐藏的工作表未导入", "a hidden sheet is left out"));
        return Vec::new();
    }
    let first = layout(sheet, first_heading(sheet), report);
    let (grid, section, units) = (Grid::new(sheet), String::new(), BTreeMap::new());
    let mut table = Table { sheet, grid, layout: first, section, units, report };
    let (mut listings, mut skipped) = (Vec::new(), Vec::new());
    for (at, row) in sheet.rows.iter().enumerate() {
        if at >= table.layout.body && is_heading(row) {
            let next = layout(sheet, Some(at), table.report);
            if next.blocks != table.layout.blocks {
                table.units.clear();
            }
            table.layout = next;
        }
        let found = table.row(at, row);
        if found.is_empty() {
            skipped.push(at + 1);
        }
        listings.extend(found);
    }
    if table.layout.blocks.is_empty() && (sheet.name.is_empty() || !sheet.rows.is_empty()) {
        let text =
            say("没有姓名一列，未导入任何人", "no column holds names, so nobody is taken from it");
        report.remark(&sheet.name, text);
    }
    if !skipped.is_empty() {
        report.skipped.push(Skipped { sheet: sheet.name.clone(), rows: skipped });
    }
    listings
}

struct Table<'t, 'a> {
    sheet: &'t Sheet,
    grid: Grid<'t>,
    layout: Layout,
    /// The unit that a line of its own names for the rows below.
    section: String,
    /// What each column of units said last: merged cells are empty below their first.
    units: BTreeMap<usize, String>,
    report: &'t mut Report<'a>,
}

impl Table<'_, '_> {
    fn row(&mut self, at: usize, row: &[String]) -> Vec<Listing> {
        let cells: Vec<_> = filled(row).collect();
        let Some((column, first)) = cells.first().copied() else { return Vec::new() };
        let is_alone = cells.len() == 1;
        let (word, _) = name::clean(&first.to_lowercase());
        // A sum of telephone numbers may look like one.
        let is_aside = TOTALS.contains(&word.as_str())
            || ASIDES.iter().chain(&TOTALS).any(|aside| word.starts_with(aside))
                && (is_alone || !cells.iter().any(|(_, cell)| has_number(cell)));
        if let Some(unit) = unnumbered(first).filter(|unit| is_alone && !unit.is_empty()) {
            // Numbered notes are sentences.
            if !unit.contains(['。', '；', '，']) {
                self.begin_section(unit);
            }
            return Vec::new();
        }
        if at < self.layout.body || is_aside {
            return Vec::new();
        }
        let role = self.layout.blocks.iter().flatten().find(|(at, _)| *at == column);
        if is_alone && !self.is_entry(column, at, first, role.map(|(_, role)| *role)) {
            return Vec::new();
        }
        let (blocks, row) = (self.layout.blocks.clone(), self.with_repeats(at, row));
        blocks.iter().filter_map(|block| self.listing(at, &row, block)).collect()
    }

    /// A row with what its ditto marks and merged cells repeat from above. Beside an empty name
    /// nothing is repeated, so that it stays nobody's row.
    fn with_repeats(&self, row: usize, written: &[String]) -> Vec<String> {
        let mut cells = written.to_vec();
        for block in &self.layout.blocks {
            let is_name = |(column, role): &(usize, Column)| {
                *role == Column::Name && !self.grid.text(CellAt { row, column: *column }).is_empty()
            };
            for (column, _) in block.iter().filter(|_| block.iter().any(is_name)) {
                let origin = self.grid.origin(CellAt { row, column: *column });
                if origin.column == *column && (self.layout.body..row).contains(&origin.row) {
                    cells.resize(cells.len().max(column + 1), String::new());
                    self.grid.written(origin).clone_into(&mut cells[*column]);
                }
            }
        }
        cells
    }

    fn begin_section(&mut self, unit: &str) {
        self.section = label(unit);
        self.units.clear();
    }

    /// Whether the only cell of a row is part of somebody's entry; otherwise it may name a unit.
    fn is_entry(&mut self, column: usize, row: usize, cell: &str, role: Option<Column>) -> bool {
        let place = place(&self.sheet.name, column, Some(row));
        let unit = if has_number(cell) { name::clean(cell).0 } else { cell.to_owned() };
        match role {
            Some(Column::Number(_)) => return true,
            Some(Column::Duty | Column::Note) if column > 0 => {}
            _ if cell.chars().all(char::is_numeric) || name::is_vacant(cell) => {}
            Some(Column::Name) if !has_number(cell) => {
                let text = say(
                    format!("“{cell}”是人名还是单位？不回答则跳过此行，以下各行不沿用上面的单位"),
                    format!(
                        "Is “{cell}” a person or a unit? Without an answer the row is skipped, and \
                         the unit above does not hold below it"
                    ),
                );
                let offers = [("person", "人名", "A person"), ("unit", "单位", "A unit")];
                match self.report.choose(format!("{place}/line"), text, &offers, None) {
                    Some("person") => return true,
                    answer => self.begin_section(if answer.is_some() { &unit } else { "" }),
                }
            }
            _ => {
                self.begin_section(&unit);
                let text = say(
                    format!("“{unit}”视为以下各行的单位"),
                    format!("“{unit}” is taken for the unit of the rows below"),
                );
                self.report.remark(&place, text);
            }
        }
        false
    }

    /// The unit of a row in a block. A block without unit columns uses those of the first block.
    fn unit(&mut self, row: &[String], block: &[(usize, Column)], is_exported: bool) -> String {
        let columns = |block: &[(usize, Column)]| -> Vec<usize> {
            block.iter().filter(|(_, column)| *column == Column::Unit).map(|(at, _)| *at).collect()
        };
        let first = self.layout.blocks.first().map(|first| columns(first));
        let own = Some(columns(block)).filter(|own| !own.is_empty()).or(first).unwrap_or_default();
        // An export names every unit; and no village is carried over into another township.
        let mut is_fresh = is_exported;
        for column in &own {
            let cell = label(row.get(*column).map_or("", String::as_str));
            let known = self.units.entry(*column).or_default();
            if is_fresh || !cell.is_empty() {
                is_fresh |= *known != cell;
                *known = cell;
            }
        }
        let parts: Vec<_> =
            own.iter().filter_map(|column| self.units.get(column)).cloned().collect();
        Some(label(&parts.join(" ")))
            .filter(|unit| !unit.is_empty())
            .unwrap_or(self.section.clone())
    }

    fn listing(&mut self, at: usize, row: &[String], block: &[(usize, Column)]) -> Option<Listing> {
        let cell = |column: usize| row.get(column).map_or("", |cell| cell.trim());
        let cells = |wanted: Column| {
            block.iter().filter(move |(_, column)| *column == wanted).map(|(at, _)| cell(*at))
        };
        let joined = |wanted| label(&cells(wanted).collect::<Vec<_>>().join(" "));
        let id = narrow(&joined(Column::Id));
        let unit = self.unit(row, block, !id.is_empty());
        let (column, _) = block.iter().find(|(_, column)| *column == Column::Name)?;
        let numbers = block.iter().filter_map(|(at, column)| match column {
            Column::Number(kind) if !cell(*at).is_empty() => Some((*at, *kind)),
            _ => None,
        });
        let numbers: Vec<_> = numbers.collect();
        let note = joined(Column::Note);
        let place = place(&self.sheet.name, *column, Some(at));
        let name = match id.is_empty() {
            true => self.name(&place, cell(*column), !numbers.is_empty())?,
            false => label(cell(*column)),
        };
        let mut listing = Listing { place, id, name, unit, note, ..Listing::default() };
        let duties = cells(Column::Duty).flat_map(|cell| cell.split([';', '；', '\n']));
        extend_new(&mut listing.duties, duties.map(label));
        for (column, kind) in numbers {
            self.numbers(&mut listing, column, at, cell(column), kind);
        }
        Some(listing)
    }

    /// `None`: the row names nobody.
    fn name(&mut self, place: &str, cell: &str, has_numbers: bool) -> Option<String> {
        let mut cell = cell.to_owned();
        let is_missing = name::is_vacant(&name::clean(&cell).0);
        if is_missing && !has_numbers {
            return None;
        }
        if is_missing || name::is_unclear(&cell) {
            let text = say(
                format!("“{cell}”不是一个人的姓名。这些号码是谁的？不回答则跳过此行"),
                format!(
                    "“{cell}” is not the name of one person. Whose numbers are these? \
                     Without an answer the row is skipped"
                ),
            );
            let answer = self.report.ask(place.to_owned(), text, None, |_| true);
            cell = answer.filter(|answer| !answer.trim().is_empty())?.to_owned();
        }
        let (name, aside) = name::clean(&label(&cell));
        if let Some(aside) = aside {
            let text =
                say(format!("“({aside})”不算姓名"), format!("“({aside})” is no part of the name"));
            self.report.remark(place, text);
        }
        Some(name)
    }

    fn numbers(
        &mut self,
        listing: &mut Listing,
        column: usize,
        row: usize,
        cell: &str,
        kind: Kind,
    ) {
        let place = place(&self.sheet.name, column, Some(row));
        let mut numbers = read_numbers(cell, kind);
        if let Some(why) = numbers.doubts.first() {
            let who = &listing.name;
            let text = say(
                format!("{who}的“{cell}”：{}。正确的号码是什么？不回答则不导入此号码", why.zh),
                format!(
                    "“{cell}” of {who}: {}. What is the number? Without an answer it is left out",
                    why.en
                ),
            );
            let is_clear = |answer: &str| read_numbers(answer, kind).doubts.is_empty();
            match self.report.ask(place.clone(), text, suggestion(cell, kind), is_clear) {
                Some(answer) => numbers = read_numbers(answer, kind),
                None => listing.lacks_number = true,
            }
        }
        numbers.remarks.into_iter().for_each(|text| self.report.remark(&place, text));
        extend_new(&mut listing.mobiles, numbers.mobiles);
        extend_new(&mut listing.offices, numbers.offices);
    }
}
