//! Readings as they are stored and sent: in columns of differences, so that a gauge that reports
//! at steady times takes little more than a byte a value.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use weir_model::directory::{Amount, Element};
use weir_model::id::{PersonId, WallMs};

use super::{Day, Mark, Rainfall, Reading, ReadingSource, Series};

/// What the readings of a column have in common.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct ColumnHead {
    element: Element,
    span_min: u16,
    source: ReadingSource,
    revision: u16,
    by: Option<PersonId>,
    mark: Mark,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Column {
    head: ColumnHead,
    /// Seconds since the reading before, the first since 1970; each with how often in a row.
    steps: Vec<(u64, u32)>,
    /// In thousandths; all values are multiples of it.
    unit: u16,
    /// From the value before, the first from 0.
    differences: Vec<i64>,
}

/// Readings of one station. The same readings always make the same bytes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadingBlock {
    columns: Vec<Column>,
}

/// The least and the most of each element on one day; of rain, both are its sum.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DaySummary {
    /// The number of the store's change that wrote it.
    pub change: u64,
    ranges: Vec<(Element, i64, i64)>,
}

weir_model::stored! {
    ReadingBlock, 96, 1 << 20, "block of readings";
    DaySummary, 97, 1 << 10, "summary of a day's readings";
}

impl Column {
    fn new(head: ColumnHead, readings: &[&Reading]) -> Self {
        let values = || readings.iter().map(|one| one.value.thousandths());
        let divides = |unit: &u16| values().all(|value| value % i64::from(*unit) == 0);
        let unit = [1_000, 100, 10].into_iter().find(divides).unwrap_or(1);
        let (mut steps, mut second, mut value) = (Vec::<(u64, u32)>::new(), 0, 0);
        for at in readings.iter().map(|one| one.at.0 / 1_000) {
            let step = at - std::mem::replace(&mut second, at);
            match steps.last_mut() {
                Some((last, count)) if *last == step => *count += 1,
                _ => steps.push((step, 1)),
            }
        }
        let units = values().map(|one| one / i64::from(unit));
        let differences = units.map(|one| one - std::mem::replace(&mut value, one)).collect();
        Self { head, steps, unit, differences }
    }

    fn readings(&self) -> impl Iterator<Item = Reading> + '_ {
        let steps = self.steps.iter().flat_map(|(step, count)| (0..*count).map(|_| *step));
        let (mut second, mut units) = (0_u64, 0_i64);
        steps.zip(&self.differences).map(move |(step, difference)| {
            (second, units) = (second.saturating_add(step), units.saturating_add(*difference));
            let ColumnHead { element, span_min, source, revision, by, mark } = self.head.clone();
            let at = WallMs(second.saturating_mul(1_000));
            let value = Amount::from_thousandths(units.saturating_mul(self.unit.into()));
            Reading { element, at, span_min, source, revision, value, by, mark }
        })
    }
}

impl ReadingBlock {
    pub fn new<'a>(readings: impl IntoIterator<Item = &'a Reading>) -> Self {
        let mut columns: BTreeMap<ColumnHead, Vec<&Reading>> = BTreeMap::new();
        for one in readings {
            let Reading { element, span_min, source, revision, mark, .. } = *one;
            let head = ColumnHead { element, span_min, source, revision, by: one.by.clone(), mark };
            columns.entry(head).or_default().push(one);
        }
        let column = |(head, mut readings): (_, Vec<&Reading>)| {
            readings.sort_by_key(|one| (one.at, one.value));
            Column::new(head, &readings)
        };
        Self { columns: columns.into_iter().map(column).collect() }
    }

    pub fn readings(&self) -> impl Iterator<Item = Reading> + '_ {
        self.columns.iter().flat_map(Column::readings)
    }
}

impl DaySummary {
    /// `series` holds the day before too, from whose last counter the first rain is measured.
    pub fn new(series: &Series, day: Day, change: u64) -> Self {
        let range = |element: Element| {
            let of_day = series.counted(element).filter(|one| Day::of(one.at) == day);
            let values = of_day.map(|one| (one.value, one.value));
            let (least, most) = values.reduce(|all, one| (all.0.min(one.0), all.1.max(one.1)))?;
            Some((element, least.thousandths(), most.thousandths()))
        };
        let mut ranges: Vec<_> =
            series.elements().filter(|one| !one.is_rain()).filter_map(range).collect();
        let rain = Rainfall::new(series).between(day.start(), day.plus(1).start());
        ranges.extend(rain.map(|sum| (Element::Rain, sum.thousandths(), sum.thousandths())));
        Self { change, ranges }
    }

    pub fn range(&self, element: Element) -> Option<(Amount, Amount)> {
        let (_, least, most) = self.ranges.iter().find(|(one, ..)| *one == element)?;
        Some((Amount::from_thousandths(*least), Amount::from_thousandths(*most)))
    }
}
