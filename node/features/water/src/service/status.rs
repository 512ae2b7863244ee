//! What lists show of a station. It is worked out when readings change, so that a list of
//! thousands of stations reads nothing from the disk.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_dispatch::water::{Rainfall, Reading, Series, ThresholdStanding, estimate};
use weir_model::directory::{Amount, Element, Station, Threshold};
use weir_model::id::WallMs;

use crate::rules::{expected_crossing, is_fresh};

const SPARKLINE_MINUTES: u32 = 12 * 60;

/// Twelve hours of one element, up to its newest good reading.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Sparkline {
    element: Element,
    /// The end of the last step.
    until_ms: u64,
    step_min: u32,
    /// The last value of each step, or its sum of rain; the oldest first. `None`: no reading.
    values: Vec<Option<f64>>,
}

/// Where a station stands against one of its limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LimitStatus {
    pub(crate) current: Option<(WallMs, Amount)>,
    pub(crate) is_exceeded: bool,
    pub(crate) reached: Option<WallMs>,
    /// `current` is known from an alarm, whose reading has not come.
    pub(crate) is_from_alarm: bool,
}

#[derive(Debug, Default, PartialEq)]
pub struct StationStatus {
    pub latest: Vec<Reading>,
    /// For each element its newest reading, if that is marked.
    pub suspect: Vec<Reading>,
    pub rise: Option<f64>,
    pub newest: Option<WallMs>,
    pub(crate) sparklines: Vec<Sparkline>,
    /// The limits of all seasons, because a season may begin before the next reading comes.
    limits: Vec<(Threshold, LimitStatus)>,
    /// The forecasts that have a limit. They stop counting as their times pass.
    forecasts: Vec<Reading>,
}

impl Sparkline {
    fn new(
        element: Element,
        newest: WallMs,
        step_min: u32,
        between: impl Fn(WallMs, WallMs) -> Option<Amount>,
    ) -> Self {
        let step_ms = u64::from(step_min) * 60_000;
        let until_ms = newest.0.div_ceil(step_ms).saturating_mul(step_ms);
        let before = |steps: u32| WallMs(until_ms.saturating_sub(u64::from(steps) * step_ms));
        let value = |steps| between(before(steps + 1), before(steps)).map(Amount::to_f64);
        let values = (0..SPARKLINE_MINUTES / step_min).rev().map(value).collect();
        Self { element, until_ms, step_min, values }
    }

    fn of_values(series: &Series, element: Element) -> Option<Self> {
        let all: Vec<&Reading> = series.counted(element).collect();
        Some(Self::new(element, all.last()?.at, 30, |from, until| {
            let last = all[..all.partition_point(|one| one.at <= until)].last()?;
            (last.at > from).then_some(last.value)
        }))
    }

    fn of_rain(series: &Series) -> Option<Self> {
        let rain = Rainfall::new(series);
        let newest = rain.times().pop()?;
        Some(Self::new(Element::Rain, newest, 60, |from, until| rain.between(from, until)))
    }
}

impl LimitStatus {
    fn new(station: &Station, threshold: &Threshold, series: &Series, now: WallMs) -> Self {
        let standing = ThresholdStanding::new(station, threshold, series, now);
        let reached = expected_crossing(station, threshold, &standing, series, now);
        let (current, is_exceeded) = (standing.current, standing.is_exceeded);
        Self { current, is_exceeded, reached, is_from_alarm: false }
    }
}

impl StationStatus {
    pub(crate) fn new(station: &Station, series: &Series, now: WallMs) -> Self {
        let measured =
            || series.elements().filter(|one| !one.is_forecast() && *one != Element::Status);
        let has_limit = |element| station.thresholds.iter().any(|one| one.element() == element);
        let usual = [Element::Level, Element::Flow, Element::Inflow];
        let usual = usual.into_iter().find(|one| series.latest(*one).is_some());
        let drawn = measured()
            .filter(|one| *one != Element::Rain && (Some(*one) == usual || has_limit(*one)))
            .filter_map(|one| Sparkline::of_values(series, one));
        let forecast = series.elements().filter(|one| one.is_forecast() && has_limit(*one));
        let forecasts = forecast.flat_map(|one| series.counted(one)).filter(|one| one.at >= now);
        let limit = |one: &Threshold| (one.clone(), LimitStatus::new(station, one, series, now));
        Self {
            latest: measured().filter_map(|element| series.latest(element).cloned()).collect(),
            suspect: measured()
                .filter_map(|element| series.suspects(element).last().cloned())
                .collect(),
            rise: estimate::rise(series),
            newest: series.newest(),
            sparklines: drawn.chain(Sparkline::of_rain(series)).collect(),
            limits: station.thresholds.iter().map(limit).collect(),
            forecasts: forecasts.cloned().collect(),
        }
    }

    /// One item for each limit that holds at `now`, which may be long after the last reading.
    pub(crate) fn limits_at(
        &self,
        station: &Station,
        now: WallMs,
    ) -> Vec<(Threshold, LimitStatus)> {
        let limit = |threshold: &Threshold| {
            let mut status = self.limits.iter().find(|(one, _)| one == threshold)?.1;
            if threshold.element().is_forecast() {
                let series: Series = self.forecasts.iter().cloned().collect();
                status = LimitStatus::new(station, threshold, &series, now);
            }
            if !status.current.is_some_and(|(at, _)| is_fresh(station, at, now)) {
                status.reached = None;
            }
            Some((threshold.clone(), status))
        };
        station.thresholds_at(now).filter_map(limit).collect()
    }
}
