//! A storage curve (水位库容关系) from a table. The unit of storage is never guessed, and a curve
//! with more points than a station holds is thinned out, with a remark on what that costs.

mod cells;
mod matrix;

use std::collections::BTreeSet;

use weir_model::directory::{Amount, CURVE_POINTS_MAX, CurvePoint};
use weir_model::sheet::{Grid, Sheet};
use weir_model::{Text, text};

use self::cells::CurveSheet;

/// 200 metres in steps of a centimetre.
const WRITTEN_POINTS_MAX: usize = 20_000;

/// What is known beside the table.
#[derive(Debug, Clone, Copy, Default)]
pub struct CurveChoices<'a> {
    /// The unit of storages for which the table names none.
    pub unit: Option<&'a str>,
    /// The station's datum. A table that names another is refused.
    pub datum: Option<&'a str>,
}

#[derive(Debug, Default)]
pub struct TableCurve {
    pub points: Vec<CurvePoint>,
    pub remarks: Vec<Text>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum CurveError {
    #[error("{}", text!(
        "表中没有写明库容的单位；请用 --unit 指明，如 万m3、亿m3",
        "the table does not give the unit of storage; say it with --unit, such as 万m3 or hm3"
    ))]
    Unit,
    #[error("{0}")]
    Mistake(Text),
}

/// In metres and million cubic metres, not yet rounded.
struct WrittenPoint {
    level: f64,
    storage: f64,
    /// The unit that the storage was written in, and its cell.
    unit: &'static str,
    place: String,
}

/// # Errors
/// When a cell cannot be read, a unit would have to be guessed, or the points are no curve.
pub fn read(sheets: &[Sheet], choices: CurveChoices<'_>) -> Result<TableCurve, CurveError> {
    let (mut written, mut curve) = (Vec::<WrittenPoint>::new(), TableCurve::default());
    for sheet in sheets.iter().filter(|sheet| !sheet.is_hidden) {
        let grid = Grid::new(sheet);
        let mut reader = CurveSheet::new(&grid, choices);
        let mut points = reader.points()?;
        if let Some((one, two)) = written.first().zip(points.first()) {
            return Err(CurveError::Mistake(text!(
                "{one} 和 {two} 各有一条曲线；请只复制要用的那一条",
                "there are curves at {one} and at {two}; copy only the one to use",
                one = one.place,
                two = two.place
            )));
        }
        written.append(&mut points);
        curve.remarks.append(&mut reader.remarks);
    }
    for unit in written.iter().map(|one| one.unit).collect::<BTreeSet<_>>() {
        let unit = unit.replace("m3", "m³").replace("10", "10^");
        curve.remarks.push(text!("表中库容按 {unit} 计", "the table's storage is read as {unit}"));
    }
    written.sort_by(|one, two| one.level.total_cmp(&two.level));
    check_rising(&written).map_err(CurveError::Mistake)?;
    curve.round(&written);
    if curve.points.len() < 2 {
        return Err(CurveError::Mistake(text!(
            "没有找到曲线：须有“水位”和“库容”两列，至少两个不同的点",
            "no curve was found: columns Level and Storage are needed, with two different points"
        )));
    }
    curve.thin();
    Ok(curve)
}

fn check_rising(points: &[WrittenPoint]) -> Result<(), Text> {
    let is_wrong = |(low, high): &(&WrittenPoint, &WrittenPoint)| {
        high.storage < low.storage || (high.level == low.level && high.storage != low.storage)
    };
    let Some((low, high)) = points.iter().zip(points.iter().skip(1)).find(is_wrong) else {
        return Ok(());
    };
    Err(text!(
        "{one}（{from} m）与 {two}（{to} m）矛盾：每个水位只有一个库容，且水位越高库容越大",
        "{one} ({from} m) contradicts {two} ({to} m): each level has one storage, which \
         rises with it",
        one = low.place,
        two = high.place,
        from = low.level,
        to = high.level
    ))
}

impl TableCurve {
    fn round(&mut self, written: &[WrittenPoint]) {
        let mut flat = Vec::new();
        for one in written {
            // An exact half must round alike, whichever unit it was converted from.
            let [level, storage] = [one.level, one.storage].map(|one| Amount::from_f64(one + 1e-9));
            match self.points.last() {
                Some(last) if last.level == level || last.storage == storage => {
                    flat.push(&one.place)
                }
                _ => self.points.push(CurvePoint { level, storage }),
            }
        }
        if let Some(first) = flat.first() {
            self.remarks.push(text!(
                "{first} 等 {count} 个点与前一点相同（精确到 1 mm 和 1000 m³），未导入",
                "{count} points, the first at {first}, equal the one before (to 1 mm or 1000 m³) \
                 and are left out",
                count = flat.len()
            ));
        }
    }

    /// The point that lies furthest from the line through those that are kept, and how far.
    fn furthest(&self, kept: &BTreeSet<usize>) -> Option<(usize, f64)> {
        let gaps = kept.iter().zip(kept.iter().skip(1));
        let errors = gaps.flat_map(|(&from, &to)| {
            let (low, high) = (self.points[from], self.points[to]);
            let slope = (high.storage - low.storage).to_f64() / (high.level - low.level).to_f64();
            (from + 1..to).map(move |at| {
                let CurvePoint { level, storage } = self.points[at];
                (
                    at,
                    ((storage - low.storage).to_f64() - slope * (level - low.level).to_f64()).abs(),
                )
            })
        });
        errors.max_by(|one, two| one.1.total_cmp(&two.1))
    }

    fn thin(&mut self) {
        let count = self.points.len();
        let mut kept = BTreeSet::from([0, count - 1]);
        while let Some((at, error)) = self.furthest(&kept) {
            if kept.len() == CURVE_POINTS_MAX {
                self.remarks.push(text!(
                    "{count} 个点中保留了 {CURVE_POINTS_MAX} 个；其余各点与曲线相差不超过 {error} m³",
                    "{CURVE_POINTS_MAX} of {count} points are kept; the others lie within {error} \
                     m³ of the curve",
                    error = (error * 1e3).ceil() * 1e3
                ));
                break;
            }
            kept.insert(at);
        }
        self.points = kept.into_iter().map(|at| self.points[at]).collect();
    }
}
