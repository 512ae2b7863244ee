//! Where a station stands against one of its limits. It is a function of the readings alone, so two
//! sites that have the same readings name the same time of crossing.

use weir_model::directory::{Amount, Element, Measure, Station, Threshold};
use weir_model::id::WallMs;

use super::{Rainfall, Reading, Series};

/// What is compared with a limit, and the time of its reading; the newest first.
type ComparedValues<'a> = Box<dyn Iterator<Item = (WallMs, Amount)> + 'a>;

/// Where a station stands against one of its limits, judged from its readings alone.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ThresholdStanding {
    /// What is compared with the limit now, and the time of its reading.
    pub current: Option<(WallMs, Amount)>,
    pub is_exceeded: bool,
    /// The times of the readings that exceed it since they were last clear, the newest first.
    pub exceeded_at: Vec<WallMs>,
    /// When it was first exceeded since the readings were last clear of it, and the worst value.
    pub crossing: Option<(WallMs, Amount)>,
    /// The newest readings have been beyond the deadband for long enough.
    pub is_clear: bool,
}

/// Reaching a limit is exceeding it.
pub(super) fn exceeds(threshold: &Threshold, value: Amount) -> bool {
    if threshold.below { value <= threshold.value } else { value >= threshold.value }
}

fn is_away(threshold: &Threshold, value: Amount) -> bool {
    match threshold.below {
        true => value > threshold.value + threshold.deadband(),
        false => value < threshold.value - threshold.deadband(),
    }
}

fn worse(threshold: &Threshold, one: Amount, other: Amount) -> Amount {
    if threshold.below { one.min(other) } else { one.max(other) }
}

/// Above the lowest value of the period before the last reading. Where reports are further apart,
/// it is the period's share of the rise between them.
fn rise(readings: &[&Reading], minutes: u32) -> Option<(WallMs, Amount)> {
    let (last, earlier) = readings.split_last()?;
    let is_within = |one: &&&Reading| last.at.since(one.at) <= u64::from(minutes) * 60_000;
    let lowest = earlier.iter().rev().take_while(is_within).map(|one| one.value).min();
    let before = earlier.last()?;
    let share = f64::from(minutes) * 60_000.0 / last.at.since(before.at).max(1) as f64;
    let shared = || Amount::from_f64((last.value - before.value).to_f64() * share);
    Some((last.at, lowest.map_or_else(shared, |lowest| last.value - lowest)))
}

/// The elements whose readings count for a limit of this one.
pub(super) fn sources(element: Element) -> Vec<Element> {
    match element {
        Element::Rain => vec![Element::Rain, Element::RainToday, Element::RainTotal],
        _ => vec![element],
    }
}

pub(super) fn compared<'a>(threshold: &Threshold, series: &'a Series) -> ComparedValues<'a> {
    let (counted, minutes) = (series.counted(threshold.element()), threshold.period_minutes());
    match threshold.measure() {
        Measure::Value => Box::new(counted.rev().map(|one| (one.at, one.value))),
        Measure::Rise => {
            let all: Vec<&Reading> = counted.collect();
            Box::new((1..=all.len()).rev().filter_map(move |end| rise(&all[..end], minutes)))
        }
        Measure::Sum => {
            let rain = Rainfall::new(series);
            let times = rain.times().into_iter().rev();
            Box::new(times.filter_map(move |at| Some((at, rain.lower_bound_within(minutes, at)?))))
        }
    }
}

/// Many stations report rain only while it falls. One that has sent other readings for a whole
/// period since is dry from the period's end to the newest of them.
fn dry_spell(station: &Station, threshold: &Threshold, series: &Series) -> Option<[WallMs; 2]> {
    let reports = sources(Element::Rain).into_iter().map(|element| series.of(element));
    let reports = reports.max_by_key(|all| all.last().map(|one| one.at))?;
    let last = reports.last().filter(|_| threshold.measure() == Measure::Sum)?.at;
    let gap_ms = reports.iter().rfind(|one| one.at < last).map_or(0, |one| last.since(one.at));
    let overdue_ms = (2 * gap_ms).min(u64::from(station.stale_after_s) * 1_000);
    let from = last.plus_ms(overdue_ms.max(u64::from(threshold.period_minutes()) * 60_000));
    let until = series.newest().filter(|until| *until > from && !threshold.below)?;
    Some([until, from])
}

impl ThresholdStanding {
    pub fn new(station: &Station, threshold: &Threshold, series: &Series, now: WallMs) -> Self {
        if threshold.element().is_forecast() {
            let ahead = series.counted(threshold.element()).filter(|one| one.at >= now);
            return Self::foreseen(threshold, ahead.collect());
        }
        Self::measured(station, threshold, compared(threshold, series))
    }

    /// How it stands now, and the crossings that are over and lasted until `from` or later.
    pub(super) fn with_past(
        station: &Station,
        threshold: &Threshold,
        series: &Series,
        (from, now): (WallMs, WallMs),
    ) -> (Self, Vec<Self>) {
        if threshold.element().is_forecast() {
            return (Self::new(station, threshold, series, now), Vec::new());
        }
        let dry = dry_spell(station, threshold, series).into_iter().flatten();
        let mut values = dry.map(|at| (at, Amount::ZERO)).chain(compared(threshold, series));
        let (present, mut past) = (Self::measured(station, threshold, &mut values), Vec::new());
        loop {
            let earlier = Self::measured(station, threshold, &mut values);
            if earlier.current.is_none_or(|(at, _)| at < from) {
                return (present, past);
            }
            if earlier.crossing.is_some() && earlier.exceeded_at.first() >= Some(&from) {
                past.push(earlier);
            }
        }
    }

    fn foreseen(threshold: &Threshold, ahead: Vec<&Reading>) -> Self {
        let values = || ahead.iter().map(|one| one.value);
        let worst = values().reduce(|one, other| worse(threshold, one, other));
        let peak = ahead.iter().find(|one| Some(one.value) == worst);
        let first = ahead.iter().find(|one| exceeds(threshold, one.value));
        Self {
            current: peak.map(|one| (one.at, one.value)),
            is_exceeded: first.is_some(),
            exceeded_at: first.and(peak).map(|one| one.at).into_iter().collect(),
            crossing: first.map(|one| one.at).zip(worst),
            is_clear: worst.is_some_and(|worst| is_away(threshold, worst)),
        }
    }

    /// `values`: the newest first. They are read back to the last time that was clear.
    fn measured(
        station: &Station,
        threshold: &Threshold,
        values: impl Iterator<Item = (WallMs, Amount)>,
    ) -> Self {
        let (mut standing, mut in_a_row, mut worst) = (Self::default(), 0, None);
        let mut away_until = None;
        for (at, value) in values {
            if standing.current.is_none() {
                (standing.current, standing.is_exceeded) =
                    (Some((at, value)), exceeds(threshold, value));
            }
            away_until = is_away(threshold, value).then(|| away_until.unwrap_or(at));
            if away_until
                .is_some_and(|until| until.since(at) >= u64::from(station.clear_after_s) * 1_000)
            {
                standing.is_clear = away_until == standing.current.map(|(newest, _)| newest);
                break;
            }
            in_a_row = if exceeds(threshold, value) { in_a_row + 1 } else { 0 };
            standing.exceeded_at.extend((in_a_row > 0).then_some(at));
            worst = Some(worse(threshold, worst.unwrap_or(value), value));
            if in_a_row >= station.readings_to_alarm {
                standing.crossing = Some(at).zip(worst);
            }
        }
        standing
    }
}
