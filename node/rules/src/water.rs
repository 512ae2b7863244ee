//! Which readings may be entered, and what the outlook of a reservoir starts from.

use weir_dispatch::water::{AHEAD_MAX_MS, Mark, Reading, ReadingSource, Series, estimate};
use weir_model::directory::{Amount, Element, Station, ThresholdKind, same_datum};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::WallMs;
use weir_model::text;

use crate::refusal::{RefusalKind, RuleRefusal};

pub const FORECAST_DAYS_MAX: u16 = 10;
/// A time before 1975 was given in seconds.
const TIME_MIN_MS: u64 = 157_766_400_000;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WaterRefusal {
    #[error("{}", text!(
        "该水位的基面是 {named}，测站的基面是 {own}；请换算后再录入",
        "the level is measured from {named}, and the station's from {own}; convert it first"
    ))]
    OtherDatum { named: String, own: String },
    #[error("{}", text!(
        "须有水位，且库容曲线覆盖该水位；请在测站中填写库容曲线",
        "it takes a level, and a storage curve that covers it; give the station one"
    ))]
    NoStorage,
    #[error("{}", text!("没有入库流量，请填写", "no inflow is known; give one"))]
    NoInflow,
}

impl RuleRefusal for WaterRefusal {
    fn kind(&self) -> RefusalKind {
        RefusalKind::Conflict
    }
}

/// Only a forecast may lie further ahead than clocks differ.
pub fn has_plausible_time(reading: &Reading, now: WallMs) -> bool {
    let forecast_ms = u64::from(FORECAST_DAYS_MAX) * 86_400_000;
    let ahead_max_ms = if reading.element.is_forecast() { forecast_ms } else { AHEAD_MAX_MS };
    reading.at.0 >= TIME_MIN_MS && reading.at.since(now) <= ahead_max_ms
}

/// A person can convert a level of another datum. A program cannot, so its level is marked.
pub fn datum_mark(
    station: &Station,
    reading: &Reading,
    named: Option<&str>,
    format_level: u8,
) -> Result<Mark, WaterRefusal> {
    let named = named.map(str::trim).filter(|one| !one.is_empty() && reading.element.is_level());
    let Some((named, own)) = named.zip(station.datum()).filter(|(one, own)| !same_datum(one, own))
    else {
        return Ok(Mark::Good);
    };
    if reading.source != ReadingSource::Typed && format_level >= THIRD_LEVEL {
        return Ok(Mark::Datum);
    }
    Err(WaterRefusal::OtherDatum { named: named.chars().take(24).collect(), own: own.into() })
}

/// The newest level, which the storage curve must cover.
pub fn outlook_level<'a>(
    station: &Station,
    series: &'a Series,
) -> Result<&'a Reading, WaterRefusal> {
    let level = series.latest(Element::Level);
    level
        .filter(|one| estimate::storage(station, one.value).is_some())
        .ok_or(WaterRefusal::NoStorage)
}

/// The inflow that was given, or else the reported one, or else an estimate.
pub fn outlook_inflow(
    station: &Station,
    series: &Series,
    level_at: WallMs,
    given: Option<Amount>,
) -> Result<f64, WaterRefusal> {
    // An inflow from long before the level would not belong to it.
    let reported = series
        .latest(Element::Inflow)
        .filter(|one| level_at.since(one.at) <= u64::from(station.stale_after_s) * 1_000);
    let known = given.or(reported.map(|one| one.value)).map(Amount::to_f64);
    known.or_else(|| estimate::inflow(station, series)).ok_or(WaterRefusal::NoInflow)
}

/// The greatest safe release that is in season counts.
pub fn is_over_safe_release(station: &Station, release: Amount, now: WallMs) -> bool {
    let limits = station.thresholds_at(now).filter(|one| one.kind == ThresholdKind::SafeRelease);
    limits.map(|one| one.value).max().is_some_and(|safe| release > safe)
}

#[cfg(test)]
mod tests {
    use weir_model::directory::{Keyword, read};

    use super::*;
    use crate::testing::DIRECTORY;

    const NOW: WallMs = WallMs(1_800_000_000_000);
    const STATION: &str = r#"
[[station]]
id = "dam"
name = "坝前"
site = "R3"
datum = "吴淞"
stale_after_s = 120
silent_after_s = 240
limit = [{ kind = "safe_release", value = 200, alarm = "blue" }]
curve = [{ level = 70, storage = 10 }, { level = 80, storage = 20 }]
"#;

    fn station() -> Station {
        read(&format!("{DIRECTORY}{STATION}")).unwrap().station("dam").unwrap()
    }

    fn reading(element: Element, at: WallMs, value: f64) -> Reading {
        Reading::new(element, at, Amount::from_f64(value), ReadingSource::Http)
    }

    #[test]
    fn only_a_forecast_lies_days_ahead_and_no_time_is_in_seconds() {
        for &element in Element::ALL.iter() {
            let last = NOW.plus_ms(if element.is_forecast() { 864_000_000 } else { 600_000 });
            let taken = [WallMs(NOW.0 / 1_000), last, last.plus_ms(1_000)]
                .map(|at| has_plausible_time(&reading(element, at, 1.0), NOW));
            assert_eq!(taken, [false, true, false]);
        }
    }

    #[test]
    fn another_datum_is_marked_for_a_program_and_refused_for_a_person() {
        let (station, sent) = (station(), reading(Element::Level, NOW, 72.0));
        let typed = Reading { source: ReadingSource::Typed, ..sent.clone() };
        let mark = |one: &Reading, named, level| datum_mark(&station, one, Some(named), level);
        let refused =
            Err(WaterRefusal::OtherDatum { named: "黄海".into(), own: "吴淞".into() });
        assert_eq!(mark(&sent, "黄海", THIRD_LEVEL), Ok(Mark::Datum));
        assert_eq!(mark(&sent, "黄海", THIRD_LEVEL - 1), refused);
        assert_eq!(mark(&typed, "黄海", THIRD_LEVEL), refused);
        assert_eq!(mark(&typed, "吴淞基面", THIRD_LEVEL), Ok(Mark::Good));
        assert_eq!(mark(&reading(Element::Rain, NOW, 1.0), "黄海", THIRD_LEVEL), Ok(Mark::Good));
    }

    #[test]
    fn an_outlook_needs_a_level_on_the_storage_curve() {
        for (level, refusal) in [(80.0, None), (80.5, Some(WaterRefusal::NoStorage))] {
            let series = Series::from_iter([reading(Element::Level, NOW, level)]);
            assert_eq!(outlook_level(&station(), &series).err(), refusal);
        }
    }

    #[test]
    fn a_given_inflow_comes_first_and_a_stale_one_is_not_used() {
        let series = Series::from_iter([reading(Element::Inflow, NOW, 50.0)]);
        let inflow =
            |age_ms, given| outlook_inflow(&station(), &series, NOW.plus_ms(age_ms), given);
        assert_eq!(inflow(0, Some(Amount::ZERO)), Ok(0.0));
        assert_eq!(inflow(120_000, None), Ok(50.0));
        assert_eq!(inflow(120_001, None), Err(WaterRefusal::NoInflow));
    }

    #[test]
    fn a_release_is_safe_up_to_its_limit() {
        let is_over = |release| is_over_safe_release(&station(), Amount::from_f64(release), NOW);
        assert_eq!([200.0, 200.5].map(is_over), [false, true]);
    }
}
