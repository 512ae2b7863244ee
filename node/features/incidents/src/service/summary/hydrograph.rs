//! A station's readings during an incident as a curve with its peak, limits and gaps, and as rain.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_dispatch::water::{Rainfall, Series};
use weir_model::bilingual::BilingualText;
use weir_model::directory::{
    AlarmLevel, Amount, Element, Keyword, Level, Measure, Station, Threshold,
};
use weir_model::id::WallMs;
use weir_model::{Text, text};

use super::limits::JudgedStation;
use super::scope::{SummaryScope, clause, counted, pair, plain};

const HOUR_DURATION_MS: u64 = 3_600_000;
/// A curve keeps the least and the most of each of so many stretches of time.
const STRETCHES_MAX: u64 = 300;
const BARS_MAX: u64 = 120;
const LIMITS_MAX: usize = 6;

/// The worst station's curve, and the rain of the wettest.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Hydrograph {
    pub(crate) from_ms: u64,
    pub(crate) until_ms: u64,
    pub(crate) curve: Option<HydrographCurve>,
    pub(crate) rain: Option<HydrographRain>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct HydrographCurve {
    pub(crate) caption: BilingualText,
    /// Times and values, thinned without losing a peak. A gap lies between two runs.
    pub(crate) runs: Vec<Vec<(u64, f64)>>,
    pub(crate) gaps: Vec<(u64, u64)>,
    pub(crate) limits: Vec<HydrographLimit>,
    pub(crate) peak: (u64, f64),
    pub(crate) peak_label: BilingualText,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct HydrographLimit {
    pub(crate) label: BilingualText,
    pub(crate) value: f64,
    pub(crate) alarm: Option<Level>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct HydrographRain {
    pub(crate) caption: BilingualText,
    /// Start, end and millimetres.
    pub(crate) bars: Vec<(u64, u64, f64)>,
}

/// The colour of the limit that was reached, then the excess over the nearest limit of a level.
pub(super) type Gravity = (Option<AlarmLevel>, bool, Option<Amount>);

/// How one element of a station went.
pub(super) struct Course<'a> {
    pub(super) element: Element,
    /// Low values are the danger, so the peak is the lowest.
    pub(super) is_low: bool,
    pub(super) points: Vec<(WallMs, Amount)>,
    pub(super) peak: (WallMs, Amount),
    /// Those that held at the peak, the nearest first.
    limits: Vec<&'a Threshold>,
}

/// Levels are written to the centimetre at least.
pub(super) fn quantity(element: Element, value: Amount) -> String {
    match element.is_level() && value.thousandths() % 10 == 0 {
        true => format!("{:.2} m", value.to_f64()),
        false => format!("{value} {}", element.unit()).trim_end().to_owned(),
    }
}

pub(super) fn limit_name(limit: &Threshold) -> Text {
    let (kind, value) =
        (pair(limit.kind.zh(), limit.kind.en()), quantity(limit.element(), limit.value));
    text!(["{kind} {value}"])
}

pub(super) fn stale_ms(station: &Station) -> u64 {
    u64::from(station.stale_after_s) * 1_000
}

/// The stretches of more than `longest_ms` without any of `times`, which ascend.
pub(super) fn gaps(
    scope: &SummaryScope<'_>,
    times: impl IntoIterator<Item = WallMs>,
    longest_ms: u64,
) -> Vec<(WallMs, WallMs)> {
    let within = times.into_iter().filter(|at| (scope.from..=scope.until).contains(at));
    let times: Vec<_> = [scope.from].into_iter().chain(within).chain([scope.until]).collect();
    let stretches = times.iter().copied().zip(times.iter().copied().skip(1));
    stretches.filter(|(from, until)| until.since(*from) > longest_ms).collect()
}

impl<'a> Course<'a> {
    /// An incident that has no reading yet takes the last one before it, unless that was stale.
    pub(super) fn of(
        scope: &SummaryScope<'_>,
        station: &'a JudgedStation,
        series: &Series,
        (element, is_low): (Element, bool),
    ) -> Option<Self> {
        let all = series.counted(element).map(|one| (one.at, one.value));
        let fresh_ms = stale_ms(station.newest());
        let is_near = |at: WallMs| at.plus_ms(fresh_ms) >= scope.from && at <= scope.until;
        let mut points: Vec<_> = all.filter(|point| is_near(point.0)).collect();
        let earlier = points.partition_point(|point| point.0 < scope.from);
        points.drain(..earlier.min(points.len().saturating_sub(1)));
        let sign = if is_low { 1 } else { -1 };
        let peak = *points.iter().min_by_key(|point| sign * point.1.thousandths())?;
        let mut limits: Vec<_> = station.limits_at(peak.0).collect();
        limits.retain(|one| {
            (one.element(), one.below, one.measure()) == (element, is_low, Measure::Value)
        });
        limits.sort_by_key(|one| (one.value - peak.1).thousandths().abs());
        Some(Self { element, is_low, points, peak, limits })
    }

    /// Negative where the peak stayed on the safe side.
    pub(super) fn excess(&self, limit: &Threshold) -> Amount {
        if self.is_low { limit.value - self.peak.1 } else { self.peak.1 - limit.value }
    }

    /// The gravest limit that the peak reached.
    pub(super) fn reached(&self) -> Option<&'a Threshold> {
        let reached = self.limits.iter().copied().filter(|one| self.excess(one) >= Amount::ZERO);
        reached.rev().max_by_key(|one| one.alarm)
    }

    pub(super) fn limit(&self) -> Option<&'a Threshold> {
        self.reached().or(self.limits.first().copied())
    }

    pub(super) fn gravity(&self) -> Gravity {
        let is_level = self.element == Element::Level && !self.is_low;
        let excess = self.limit().filter(|_| is_level).map(|one| self.excess(one));
        (self.reached().map(|one| one.alarm), is_level, excess)
    }

    /// A limit far from the readings would flatten the curve, and is left out.
    fn drawn_limits(&self) -> Vec<HydrographLimit> {
        let distance = |value: Amount| (value - self.peak.1).thousandths().abs();
        let values =
            self.points.iter().map(|point| point.1).chain(self.limit().map(|one| one.value));
        let range = values.map(distance).max().unwrap_or(0) * 3 / 2;
        // An incident often begins just after the first limit was passed.
        let range = range.saturating_add(range / 4);
        let near = self.limits.iter().filter(|one| distance(one.value) <= range).take(LIMITS_MAX);
        near.map(|one| HydrographLimit {
            label: limit_name(one).into(),
            value: one.value.to_f64(),
            alarm: one.alarm.level(),
        })
        .collect()
    }

    pub(super) fn curve(&self, scope: &SummaryScope<'_>, station: &Station) -> HydrographCurve {
        let stretch_ms = (scope.until.since(scope.from) / STRETCHES_MAX).max(1);
        let gap_ms = stale_ms(station).max(stretch_ms);
        let thinned = |run: &[(WallMs, Amount)]| {
            let mut kept = Vec::from_iter(run.first().into_iter().chain(run.last()));
            for stretch in run.chunk_by(|one, next| one.0.0 / stretch_ms == next.0.0 / stretch_ms) {
                kept.extend(stretch.iter().min_by_key(|point| point.1));
                kept.extend(stretch.iter().rev().max_by_key(|point| point.1));
            }
            kept.sort();
            kept.dedup();
            kept.into_iter().map(|(at, value)| (at.0, value.to_f64())).collect::<Vec<_>>()
        };
        let runs = self.points.chunk_by(|one, next| next.0.since(one.0) <= gap_ms);
        let gaps = gaps(scope, self.points.iter().map(|point| point.0), gap_ms);
        let (element, (at, peak)) = (self.element, self.peak);
        let datum = station.datum().filter(|_| element.is_level()).unwrap_or_default();
        let (name, what) =
            (pair(&station.name, station.name_en()), pair(element.zh(), element.en()));
        let caption = clause([
            text!("{name}{what}过程线", "{name}: {what}"),
            plain(element.unit()),
            plain(datum),
            counted(gaps.len(), |_| text!("断开处缺测", "no readings where it breaks")),
        ]);
        let (value, time) = (quantity(element, peak), scope.minute(at));
        HydrographCurve {
            caption: caption.into(),
            runs: runs.map(thinned).collect(),
            gaps: gaps.into_iter().map(|(from, until)| (from.0, until.0)).collect(),
            limits: self.drawn_limits(),
            peak: (at.0, peak.to_f64()),
            peak_label: text!("{value}（{time}）", "{value} ({time})").into(),
        }
    }
}

impl HydrographRain {
    /// Its bars are as short as the station's reports allow: they add up to most of `total`.
    pub(super) fn of(
        scope: &SummaryScope<'_>,
        station: &Station,
        rain: &Rainfall,
        total: Amount,
    ) -> Option<Self> {
        let last = rain.times().into_iter().rfind(|at| *at <= scope.until)?;
        let steps = [1, 3, 6, 24].map(|hours| (hours, hours * HOUR_DURATION_MS)).into_iter();
        let mut steps = steps.filter(|(_, ms)| scope.until.since(scope.from) / ms <= BARS_MAX);
        steps.find_map(|(hours, step_ms)| {
            // Bars end on the hour, or else when the station reports.
            let bars = [last.0.next_multiple_of(step_ms), last.0].into_iter().find_map(|end| {
                let ends =
                    (0..=BARS_MAX + 1).rev().filter_map(|nth| end.checked_sub(nth * step_ms));
                let bar = |end: u64| {
                    let from = WallMs(end.saturating_sub(step_ms)).max(scope.from);
                    let until = WallMs(end).min(scope.until);
                    Some((from.0, until.0, rain.between(from, until)?.to_f64()))
                };
                let bars: Vec<_> = ends.filter_map(bar).collect();
                (bars.iter().map(|bar| bar.2).sum::<f64>() >= 0.9 * total.to_f64()).then_some(bars)
            })?;
            let name = pair(&station.name, station.name_en());
            let caption = text!("{name}每 {hours} 小时雨量，mm", "{name}: rain in {hours} h, mm");
            Some(Self { caption: caption.into(), bars })
        })
    }
}
