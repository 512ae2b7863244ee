//! One station through a span: its readings, thinned where they are many, and the limits that held.

use std::collections::BTreeSet;

use weir_dispatch::water::{Rainfall, Reading, Series, ThresholdStanding, estimate};
use weir_model::directory::{Amount, Element, Measure};
use weir_model::id::{StationId, WallMs};
use weir_water::api::station_terms::{LimitTerms, StationHeading};
use weir_water::service::past_stations::StationHistory;

use super::answer::{ReplayMeasure, ReplaySeries, ReplaySettings, ReplayStation};
use super::scope::{HOUR_DURATION_MS, ReplayScope};

/// A sparkline at the start of the span reaches back so far, in such steps.
const LEAD_IN_HOURS: u64 = 12;
const LEAD_IN_STEP_MS: u64 = HOUR_DURATION_MS / 2;
/// A season begins at midnight, which is on a quarter of an hour in every time zone.
const SEASON_STEP_MS: u64 = HOUR_DURATION_MS / 4;
/// The estimate of a rise looks no further back.
const RISE_MINUTES: u32 = 180;

pub(super) struct PastStation {
    pub(super) id: StationId,
    pub(super) history: StationHistory,
    pub(super) is_held: bool,
    /// When its alarms began and ended. The readings behind these are never thinned away.
    pub(super) alarm_times: Vec<WallMs>,
    pub(super) scope: ReplayScope,
    /// How many readings of an element are given before they are thinned.
    pub(super) steps: u64,
}

/// The readings of so many minutes up to `at`, and the one before them.
fn window(all: &[&Reading], at: WallMs, minutes: u32) -> Series {
    let all = &all[..all.partition_point(|one| one.at <= at)];
    let first = all.partition_point(|one| at.since(one.at) > u64::from(minutes) * 60_000);
    all[first.saturating_sub(1)..].iter().copied().cloned().collect()
}

impl PastStation {
    pub(super) fn replay(&self, stored: &Series) -> ReplayStation {
        let (station, scope) = (&self.history.newest, &self.scope);
        let past = stored.all().iter().filter(|one| one.at <= scope.until);
        let series = past.cloned().collect::<Series>().believed(station);
        let elements = self.elements(&series);
        let is_dense = elements.iter().any(|element| {
            series.of(*element).iter().filter(|one| one.at > scope.from).count() as u64 > self.steps
        });
        let step_ms = if is_dense { scope.until.since(scope.from).div_ceil(self.steps) } else { 0 };
        let thinned = |all: Vec<&Reading>| {
            let kept = self.thinned(&all, step_ms).into_iter();
            kept.map(|one| (one.at.0, one.value.to_f64(), one.span_min)).collect::<Vec<_>>()
        };
        let shown = elements.into_iter().map(|element| ReplaySeries {
            element,
            unit: element.unit().into(),
            good: thinned(series.counted(element).collect()),
            suspect: thinned(series.of(element).iter().filter(|one| !one.is_good()).collect()),
        });
        let (shown, rain) = (shown.collect::<Vec<_>>(), Rainfall::new(&series));
        let levels: Vec<_> = series.counted(Element::Level).collect();
        let rises = self.times(&shown, Element::Level).into_iter().map(|at| {
            let rise = estimate::rise(&window(&levels, at, RISE_MINUTES));
            (at.0, rise.map(|rise| Amount::from_f64(rise).to_f64()))
        });
        let first_hour = scope.hours_before(LEAD_IN_HOURS).0 / HOUR_DURATION_MS;
        let rain_hours = (first_hour..=scope.until.0 / HOUR_DURATION_MS).filter_map(|hour| {
            let end = hour * HOUR_DURATION_MS;
            Some((end, rain.within(60, WallMs(end))?.to_f64()))
        });
        ReplayStation {
            heading: StationHeading::new(&self.id, station, self.is_held),
            step_ms,
            settings: self.settings(),
            measures: self.measures(&series, &rain, &shown),
            rises: rises.collect(),
            rain_hours: rain_hours.collect(),
            series: shown,
        }
    }

    /// The elements that the overview shows. The store does not say when a forecast was made.
    fn elements(&self, series: &Series) -> Vec<Element> {
        let measured =
            series.elements().filter(|one| !one.is_forecast() && *one != Element::Status);
        let mut measured: Vec<_> = measured.collect();
        let usual = [Element::Level, Element::Flow, Element::Inflow];
        let main = usual.iter().find(|one| measured.contains(one)).or(measured.first()).copied();
        measured.retain(|one| {
            Some(*one) == main
                || one.is_rain()
                || self.history.thresholds().any(|of| of.element() == *one)
        });
        measured
    }

    fn thinned<'a>(&self, all: &[&'a Reading], step_ms: u64) -> BTreeSet<&'a Reading> {
        let count_until = |at: WallMs| all.partition_point(|one| one.at <= at);
        let (before, within) = all.split_at(count_until(self.scope.from));
        let before =
            &before[count_until(self.scope.hours_before(LEAD_IN_HOURS)).saturating_sub(1)..];
        let step = |one: &Reading, ms: u64| one.at.0.div_ceil(ms.max(1));
        let mut kept: BTreeSet<&'a Reading> = BTreeSet::new();
        for near in before.chunk_by(|a, b| step(a, LEAD_IN_STEP_MS) == step(b, LEAD_IN_STEP_MS)) {
            kept.extend(near.last().copied());
        }
        for near in within.chunk_by(|a, b| step(a, step_ms) == step(b, step_ms)) {
            kept.extend(near.iter().copied().max_by_key(|one| one.value));
            kept.extend(near.iter().copied().rev().min_by_key(|one| one.value));
            kept.extend(near.last().copied());
        }
        for at in &self.alarm_times {
            kept.extend(all[..count_until(*at)].last().copied());
        }
        kept
    }

    /// The times of an element's readings that are the newest at some moment of the span.
    fn times(&self, shown: &[ReplaySeries], element: Element) -> BTreeSet<WallMs> {
        let mut times = BTreeSet::new();
        for one in shown {
            if one.element == element || (one.element.is_rain() && element == Element::Rain) {
                let before = one.good.partition_point(|point| point.0 <= self.scope.from.0);
                let points = one.good.iter().skip(before.saturating_sub(1));
                times.extend(points.map(|point| WallMs(point.0)));
            }
        }
        times
    }

    fn measures(
        &self,
        series: &Series,
        rain: &Rainfall,
        shown: &[ReplaySeries],
    ) -> Vec<ReplayMeasure> {
        let mut measures: Vec<ReplayMeasure> = Vec::new();
        for threshold in self.history.thresholds().filter(|one| one.measure() != Measure::Value) {
            let key = (threshold.measure(), threshold.element(), threshold.period_minutes());
            if measures.iter().any(|one| (one.measure, one.element, one.period_min) == key) {
                continue;
            }
            let (measure, element, period_min) = key;
            let all: Vec<_> = series.counted(element).collect();
            let values = self.times(shown, element).into_iter().filter_map(|at| {
                let value = if measure == Measure::Sum {
                    rain.lower_bound_within(period_min, at)?
                } else {
                    let near = window(&all, at, period_min);
                    ThresholdStanding::new(&self.history.newest, threshold, &near, at).current?.1
                };
                Some((at.0, value.to_f64()))
            });
            measures.push(ReplayMeasure { measure, element, period_min, values: values.collect() });
        }
        measures
    }

    fn settings(&self) -> Vec<ReplaySettings> {
        let (from, until) = (self.scope.from.0, self.scope.until.0);
        let quarters = (from / SEASON_STEP_MS..=until / SEASON_STEP_MS).map(|n| n * SEASON_STEP_MS);
        let times = quarters.chain(self.history.versions.iter().map(|(at, _)| at.0));
        let times: BTreeSet<u64> = times.map(|at| at.clamp(from, until)).collect();
        let all = times.into_iter().map(|from_ms| {
            let then = self.history.at(WallMs(from_ms));
            let held = then.into_iter().flat_map(|one| one.thresholds_at(WallMs(from_ms)));
            ReplaySettings {
                from_ms,
                stale_after_s: then.unwrap_or(&self.history.newest).stale_after_s,
                limits: held
                    .filter(|one| !one.element().is_forecast())
                    .map(LimitTerms::from)
                    .collect(),
            }
        });
        let mut all: Vec<_> = all.collect();
        all.dedup_by(|a, b| a.limits == b.limits && a.stale_after_s == b.stale_after_s);
        all
    }
}
