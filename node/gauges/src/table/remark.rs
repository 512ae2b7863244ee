//! What is said about cells that were left out, or were read by an assumption.

use std::collections::{BTreeMap, BTreeSet};

use weir_model::cluster::refusal::BilingualText;
use weir_model::sheet::{CellAt, place};

const SHOWN_CHARS_MAX: usize = 40;

/// One sentence about some cells of a sheet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TableRemark {
    pub sheet: String,
    /// Empty: the whole sheet.
    pub cells: BTreeSet<CellAt>,
    /// Nothing of these cells is stored.
    pub is_left_out: bool,
    pub text: BilingualText,
}

pub(super) fn shown(cell: &str) -> String {
    cell.chars().take(SHOWN_CHARS_MAX).map(|c| if c.is_control() { ' ' } else { c }).collect()
}

impl TableRemark {
    /// Such as `水情!C2:C40, A41:D41`.
    pub fn place(&self) -> String {
        let mut areas: Vec<(CellAt, CellAt)> = Vec::new();
        // The area that reaches furthest down, by its columns.
        let mut open: BTreeMap<(usize, usize), usize> = BTreeMap::new();
        let cells: Vec<CellAt> = self.cells.iter().copied().collect();
        for run in cells.chunk_by(|one, next| one.row == next.row && one.column + 1 == next.column)
        {
            let (Some(&first), Some(&last)) = (run.first(), run.last()) else { continue };
            let above = open.get(&(first.column, last.column)).and_then(|at| areas.get_mut(*at));
            match above.filter(|(_, end)| end.row + 1 == first.row) {
                Some((_, end)) => *end = last,
                None => {
                    open.insert((first.column, last.column), areas.len());
                    areas.push((first, last));
                }
            }
        }
        let name = |at: CellAt| place("", at.column, Some(at.row));
        let area = |(first, last)| match first == last {
            true => name(first),
            false => format!("{}:{}", name(first), name(last)),
        };
        let areas = areas.into_iter().map(area).collect::<Vec<_>>().join(", ");
        let mark = if self.sheet.is_empty() || areas.is_empty() { "" } else { "!" };
        format!("{}{mark}{areas}", self.sheet)
    }
}

/// Gathers the remarks of one sheet; the same sentence is said once.
#[derive(Debug, Default)]
pub(super) struct SheetRemarks(BTreeMap<(String, String, bool), BTreeSet<CellAt>>);

impl SheetRemarks {
    pub(super) fn left_out(&mut self, at: CellAt, zh: impl Into<String>, en: impl Into<String>) {
        self.0.entry((zh.into(), en.into(), true)).or_default().insert(at);
    }

    pub(super) fn assumed(&mut self, at: CellAt, zh: impl Into<String>, en: impl Into<String>) {
        self.0.entry((zh.into(), en.into(), false)).or_default().insert(at);
    }

    /// In the order of their first cells.
    pub(super) fn finish(self, sheet: &str) -> Vec<TableRemark> {
        let remark = |((zh, en, is_left_out), cells)| TableRemark {
            sheet: sheet.to_owned(),
            cells,
            is_left_out,
            text: BilingualText { zh, en },
        };
        let mut remarks: Vec<TableRemark> = self.0.into_iter().map(remark).collect();
        remarks.sort_by_key(|one| one.cells.first().copied());
        remarks
    }
}
