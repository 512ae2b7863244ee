//! Weir's own estimates (估算). They are plain arithmetic on the newest readings, no forecast, and
//! are always shown as such.

use weir_model::directory::{Amount, Element, Station, ThresholdKind};
use weir_model::id::WallMs;

use super::{Reading, Series};

const HOUR_DURATION_MS: u64 = 3_600_000;
/// Over less, the gauge's last digit would decide; over more, it is not the rise of now.
const RISE_PERIOD_MIN_MS: u64 = 600_000;
const RISE_PERIOD_MAX_MS: u64 = 3 * HOUR_DURATION_MS;
/// A steady rise says nothing further ahead.
const AHEAD_HOURS_MAX: f64 = 48.0;
const CUBIC_METRES_PER_UNIT: f64 = 1e6;

/// The newest level, and the one about an hour before it.
fn last_hour(series: &Series) -> Option<(&Reading, &Reading)> {
    let last = series.latest(Element::Level)?;
    let earlier = series.counted(Element::Level).rev();
    let earlier = earlier.take_while(|one| last.at.since(one.at) <= RISE_PERIOD_MAX_MS);
    let earlier = earlier.filter(|one| last.at.since(one.at) >= RISE_PERIOD_MIN_MS);
    Some((earlier.min_by_key(|one| last.at.since(one.at).abs_diff(HOUR_DURATION_MS))?, last))
}

/// In metres an hour.
pub fn rise(series: &Series) -> Option<f64> {
    let (before, last) = last_hour(series)?;
    Some(
        (last.value - before.value).to_f64() * HOUR_DURATION_MS as f64
            / last.at.since(before.at) as f64,
    )
}

/// When the level reaches `limit`, if it goes on as in the last hour.
pub fn reached(series: &Series, limit: Amount) -> Option<WallMs> {
    let last = series.latest(Element::Level)?;
    let hours = (limit - last.value).to_f64() / rise(series)?;
    (hours > 0.0 && hours <= AHEAD_HOURS_MAX)
        .then(|| last.at.plus_ms((hours * HOUR_DURATION_MS as f64).round() as u64))
}

/// From the level up to the dam's crest.
pub fn freeboard(station: &Station, series: &Series) -> Option<Amount> {
    let crest = station.thresholds.iter().find(|one| one.kind == ThresholdKind::Crest)?;
    Some(crest.value - series.latest(Element::Level)?.value)
}

/// Between the two points around `x`; `None` beyond them.
fn interpolated(points: impl Iterator<Item = (Amount, Amount)> + Clone, x: f64) -> Option<f64> {
    let points = points.map(|(x, y)| (x.to_f64(), y.to_f64()));
    let mut pairs = points.clone().zip(points.skip(1));
    let ((x0, y0), (x1, y1)) =
        pairs.find(|((x0, _), (x1, _))| x0 < x1 && (*x0..=*x1).contains(&x))?;
    Some(y0 + (y1 - y0) * (x - x0) / (x1 - x0))
}

/// In million cubic metres.
pub fn storage(station: &Station, level: Amount) -> Option<f64> {
    interpolated(station.curve.iter().map(|point| (point.level, point.storage)), level.to_f64())
}

/// By water balance over the last hour: what was released, and what the reservoir gained.
pub fn inflow(station: &Station, series: &Series) -> Option<f64> {
    let (before, last) = last_hour(series)?;
    let gained = storage(station, last.value)? - storage(station, before.value)?;
    let released =
        series.counted(Element::Outflow).filter(|one| (before.at..=last.at).contains(&one.at));
    let released: Vec<f64> = released.map(|one| one.value.to_f64()).collect();
    let seconds = last.at.since(before.at) as f64 / 1_000.0;
    let mean =
        (!released.is_empty()).then(|| released.iter().sum::<f64>() / released.len() as f64)?;
    Some(mean + gained * CUBIC_METRES_PER_UNIT / seconds)
}

/// The level after so many hours of a steady inflow and release.
pub fn level_after(
    station: &Station,
    level: Amount,
    inflow: f64,
    release: f64,
    hours: u32,
) -> Option<f64> {
    let gained = (inflow - release) * f64::from(hours) * 3_600.0 / CUBIC_METRES_PER_UNIT;
    let curve = station.curve.iter().map(|point| (point.storage, point.level));
    interpolated(curve, storage(station, level)? + gained)
}
