//! A lookup table (库容查算表): a row for each metre or decimetre, and a column for each step that
//! is added to the row's level.

use weir_model::directory::Element;
use weir_model::sheet::CellAt;
use weir_model::text;

use super::cells::{CurveSheet, too_many_points};
use super::{CurveError, WRITTEN_POINTS_MAX, WrittenPoint};
use crate::table::value::{is_no_value, is_number};

/// Fewer numbers in even steps from zero may be chance.
const STEPS_MIN: usize = 5;
const TOLERANCE: f64 = 1e-6;

/// The heading of a matrix: numbers that rise evenly from zero.
#[derive(Clone, Copy)]
struct StepHeading {
    /// The cell of its zero.
    at: CellAt,
    step: f64,
    count: usize,
}

struct MatrixRow {
    heading: StepHeading,
    /// The cell of its level. The storages follow it.
    at: CellAt,
    level: f64,
}

impl MatrixRow {
    fn storages(at: CellAt, heading: StepHeading) -> impl Iterator<Item = CellAt> {
        (1..=heading.count).map(move |nth| CellAt { column: at.column + nth, ..at })
    }
}

impl CurveSheet<'_> {
    fn step_heading(&self, row: usize) -> Option<StepHeading> {
        let (at, _) = self.grid.filled(row).find(|(_, text)| is_number(text))?;
        let number = |nth: usize| {
            let cell = CellAt { column: at.column + nth, ..at };
            Some(self.bare_amount(cell, Element::Level).ok()?.0)
        };
        let step = number(1).filter(|step| *step > TOLERANCE)?;
        let is_even = |nth: &usize| {
            number(*nth).is_some_and(|one| (one - step * *nth as f64).abs() < TOLERANCE)
        };
        let count = (0..WRITTEN_POINTS_MAX).take_while(is_even).count();
        // A row of level 0 has one number more. A heading that was copied without its empty corner
        // begins in the first column too, and is told by the longer row below it.
        let is_heading = at.column > 0
            || self.grid.filled(row).count() == count && {
                let longer = |below| self.grid.filled(below).count() > count;
                (row + 1..=row + 2).any(longer)
            };
        (count >= STEPS_MIN && is_heading).then_some(StepHeading { at, step, count })
    }

    /// A long table repeats its heading on each page.
    fn matrix_rows(&self) -> Result<Vec<MatrixRow>, CurveError> {
        let (mut current, mut rows) = (None, Vec::new());
        for row in 0..self.grid.sheet.rows.len() {
            if let Some(heading) = self.step_heading(row) {
                current = Some(heading);
                continue;
            }
            let Some(heading) = current else { continue };
            let at = CellAt { row, column: heading.at.column.saturating_sub(1) };
            let has_level = is_number(self.grid.written(at));
            let has_storage =
                MatrixRow::storages(at, heading).any(|cell| is_number(self.grid.written(cell)));
            // Before the first level, it may be a curve in two rows whose levels begin at zero.
            if has_storage && (has_level || !rows.is_empty()) {
                rows.push(MatrixRow {
                    heading,
                    at,
                    level: self.bare_amount(at, Element::Level)?.0,
                });
            }
        }
        Ok(rows)
    }

    /// Columns 0 to 9 may count decimetres or centimetres. Ten of them fill the gap between rows.
    fn step_in_metres(&self, heading: StepHeading, gap: Option<f64>) -> Result<f64, CurveError> {
        if heading.step < 1.0 {
            return Ok(heading.step);
        }
        let steps = [1.0, 0.1, 0.01].map(|scale| heading.step * scale);
        let fills = |step: &f64| {
            gap.is_some_and(|gap| (step * heading.count as f64 - gap).abs() < TOLERANCE)
        };
        let why = text!(
            "无法确定各列代表多少水位；请把表头写成米，如 0.0、0.1 或 0.00、0.01",
            "it is not clear what level each column adds; write the headings in metres, such as \
             0.0, 0.1 or 0.00, 0.01"
        );
        steps.into_iter().find(fills).map_or_else(|| self.refuse(heading.at, why), Ok)
    }

    /// Returns `None` if the sheet is no matrix.
    pub(super) fn matrix(&mut self) -> Result<Option<Vec<WrittenPoint>>, CurveError> {
        let (rows, mut points, mut step) = (self.matrix_rows()?, Vec::new(), 0.0);
        let gaps = rows.iter().zip(rows.iter().skip(1)).map(|(a, b)| (b.level - a.level).abs());
        let gap = gaps.filter(|gap| *gap > TOLERANCE).min_by(f64::total_cmp);
        for row in &rows {
            step = self.step_in_metres(row.heading, gap)?;
            let cells = MatrixRow::storages(row.at, row.heading).enumerate();
            for (nth, at) in cells.filter(|(_, at)| !is_no_value(self.grid.text(*at))) {
                let (storage, unit) = self.bare_amount(at, Element::Storage)?;
                let level = row.level + step * nth as f64;
                // A refusal quotes the level, which must not end in the noise of the sum.
                let level = (level * 1e6).round() / 1e6;
                points.push(WrittenPoint { level, storage, unit, place: self.place(at) });
            }
            if points.len() > WRITTEN_POINTS_MAX {
                return self.refuse(row.at, too_many_points());
            }
        }
        if points.is_empty() {
            return Ok(None);
        }
        self.remarks.push(text!(
            "按查算表读取：每行左端为水位，向右每列加 {step} m",
            "it is read as a lookup table: each row begins with a level, and each column adds \
             {step} m"
        ));
        Ok(Some(points))
    }
}
