//! 水情: each station's peak against its limits, its rain, and what was not measured.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use weir_dispatch::water::{Mark, Rainfall, Series};
use weir_model::directory::{AlarmLevel, Amount, Element, Keyword, Measure};
use weir_model::id::WallMs;
use weir_model::{Text, text};

use super::hydrograph::{
    Course, Gravity, Hydrograph, HydrographCurve, HydrographRain, gaps, limit_name, quantity,
    stale_ms,
};
use super::limits::JudgedStation;
use super::scope::{SummaryScope, clause, counted, list, pair, sentence};
use super::{SummaryItem, SummarySection};

/// These are told even where they have no limit.
const MAIN_ELEMENTS: [Element; 4] =
    [Element::Level, Element::Flow, Element::Inflow, Element::Outflow];

/// What is kept of a station once its readings are summed up.
#[derive(Default)]
pub(crate) struct StationSummary {
    name: Text,
    /// None: it has no reading.
    clauses: Vec<Text>,
    alarm: Option<AlarmLevel>,
    has_gaps: bool,
    is_in_doubt: bool,
    /// A limit is named that is not known to have held then.
    assumes_limits: bool,
    curve: Option<(Gravity, HydrographCurve)>,
    rain: Option<(Amount, Option<HydrographRain>)>,
}

fn peak(scope: &SummaryScope<'_>, course: &Course<'_>) -> Text {
    let (element, (at, value)) = (course.element, course.peak);
    let (what, value, at) =
        (pair(element.zh(), element.en()), quantity(element, value), scope.minute(at));
    let (most, side) = match (course.is_low, element.is_level()) {
        (true, _) => (text!("最低", "lowest"), text!("低于", "below")),
        (false, true) => (text!("最高", "highest"), text!("超", "above")),
        (false, false) => (text!("最大", "highest"), text!("超", "above")),
    };
    let margin = course.limit().map(|limit| {
        let (kind, excess) =
            (pair(limit.kind.zh(), limit.kind.en()), course.excess(limit).thousandths());
        let by = quantity(element, Amount::from_thousandths(excess.abs()));
        match excess {
            0 => text!("达到{kind}", "at the {kind}"),
            1.. => text!("{side}{kind} {by}", "{by} {side} the {kind}"),
            _ => text!("距{kind} {by}", "{by} short of the {kind}"),
        }
    });
    clause([
        text!("{most}{what} {value}（{at}）", "{most} {what} {value} ({at})"),
        margin.unwrap_or_default(),
    ])
}

impl StationSummary {
    pub(crate) fn of(scope: &SummaryScope<'_>, judged: &JudgedStation, series: &Series) -> Self {
        let station = judged.newest();
        let limited = judged.history.thresholds().map(|one| (one.element(), one.below));
        let mut watched: BTreeSet<_> =
            limited.chain(MAIN_ELEMENTS.map(|one| (one, false))).collect();
        watched.retain(|(one, _)| {
            !one.is_forecast() && !matches!(one, Element::Rain | Element::Voltage | Element::Status)
        });
        let mut courses: Vec<_> =
            watched.into_iter().filter_map(|one| Course::of(scope, judged, series, one)).collect();
        courses.sort_by_key(|course| Reverse(course.gravity()));

        let mut summary = Self { name: pair(&station.name, station.name_en()), ..Self::default() };
        let rain = Rainfall::new(series);
        let mut times = rain.times();
        if let Some((worst, others)) = courses.split_first() {
            summary.add_course(scope, judged, worst);
            let is_told = |one: &&Course<'_>| {
                one.reached().is_some() || (MAIN_ELEMENTS.contains(&one.element) && !one.is_low)
            };
            summary.clauses.extend(others.iter().filter(is_told).map(|one| peak(scope, one)));
            times = worst.points.iter().map(|point| point.0).collect();
        }
        summary.add_doubt(scope, series);
        summary.add_rain(scope, judged, &rain);
        if summary.clauses.is_empty() {
            let is_within = |at: &WallMs| (scope.from..=scope.until).contains(at);
            let measured = series.all().iter().filter(|one| !one.element.is_forecast());
            let has_some = measured.map(|one| one.at).any(|at| is_within(&at));
            summary.clauses.extend(
                has_some.then(|| {
                    text!("无可统计的水位、流量或雨量", "no level, flow or rain to sum up")
                }),
            );
        } else {
            summary.add_gaps(scope, &gaps(scope, times, stale_ms(station)));
        }
        summary.clauses.extend(summary.assumes_limits.then(|| {
            text!(
                "当时的限值没有记录，按后来的限值计",
                "the limits of then are not on record, so later ones are used"
            )
        }));
        summary
    }

    fn add_course(
        &mut self,
        scope: &SummaryScope<'_>,
        judged: &JudgedStation,
        course: &Course<'_>,
    ) {
        let end = match course.points[..] {
            [_, .., last] if last == course.peak && !course.is_low => {
                text!("末次读数仍在上涨", "still rising at the last reading")
            }
            [_, .., (_, last)] => {
                text!("末次读数 {last}", "last {last}", last = quantity(course.element, last))
            }
            _ => Text::default(),
        };
        self.clauses.push(clause([peak(scope, course), end]));
        self.alarm = course.gravity().0;
        self.curve = Some((course.gravity(), course.curve(scope, judged.newest())));
        self.assumes_limits |=
            course.limit().is_some() && !judged.are_limits_known_at(course.peak.0);
    }

    /// A flash flood looks like a faulty gauge, so a marked level above the peak is named.
    fn add_doubt(&mut self, scope: &SummaryScope<'_>, series: &Series) {
        let times = scope.from..=scope.until;
        let good = series.counted(Element::Level).filter(|one| times.contains(&one.at));
        let peak = good.map(|one| one.value).max();
        let marked = series.of(Element::Level).iter().filter(|one| {
            matches!(one.mark, Mark::Jump | Mark::Clock)
                && times.contains(&one.at)
                && Some(one.value) > peak
                && series.counted_at(one).is_none()
        });
        if let Some(highest) = marked.max_by_key(|one| one.value) {
            let (value, at) = (quantity(Element::Level, highest.value), scope.minute(highest.at));
            self.is_in_doubt = true;
            self.clauses.push(text!(
                "待核实的水位 {value}（{at}）未计入",
                "an unverified level of {value} ({at}) is not counted"
            ));
        }
    }

    fn add_rain(&mut self, scope: &SummaryScope<'_>, judged: &JudgedStation, rain: &Rainfall) {
        let mut ends = rain.times();
        ends.retain(|at| *at > scope.from && *at <= scope.until);
        let most =
            |minutes| ends.iter().filter_map(|at| Some((rain.within(minutes, *at)?, *at))).max();
        let (mut parts, total) = (Vec::new(), rain.between(scope.from, scope.until));
        parts.extend(total.map(|total| text!("累计雨量 {total} mm", "rain {total} mm in all")));
        if let Some(total) = total.filter(|total| *total > Amount::ZERO) {
            let hour = most(60).filter(|(sum, _)| *sum <= total);
            parts.extend(
                hour.map(|(sum, _)| text!("1 小时最大 {sum} mm", "up to {sum} mm in an hour")),
            );
            self.rain = Some((total, HydrographRain::of(scope, judged.newest(), rain, total)));
        }
        let limits = ends.iter().flat_map(|&at| judged.limits_at(at).map(move |one| (one, at)));
        let sums = limits
            .filter(|(limit, _)| limit.measure() == Measure::Sum && !limit.below)
            .filter_map(|(limit, at)| Some((limit, rain.within(limit.period_minutes(), at)?, at)));
        let reached = sums.filter(|(limit, sum, _)| *sum >= limit.value);
        if let Some((limit, sum, at)) = reached.max_by_key(|(limit, sum, _)| (limit.alarm, *sum)) {
            self.assumes_limits |= !judged.are_limits_known_at(at);
            let (minutes, name, at) = (limit.period_minutes(), limit_name(limit), scope.minute(at));
            self.alarm = self.alarm.max(Some(limit.alarm));
            parts.push(text!(
                "{minutes} 分钟雨量 {sum} mm（{at}）达到{name}",
                "{sum} mm in {minutes} min ({at}) reached the {name}"
            ));
        }
        self.clauses.extend((!parts.is_empty()).then(|| clause(parts)));
    }

    fn add_gaps(&mut self, scope: &SummaryScope<'_>, gaps: &[(WallMs, WallMs)]) {
        let longest = gaps.iter().max_by_key(|(from, until)| until.since(*from));
        let Some(&(from, until)) = longest else { return };
        let (from, until) = (scope.minute(from), scope.minute_after(from, until));
        self.has_gaps = true;
        self.clauses.push(match gaps.len() {
            1 => text!("{from} 至 {until} 缺测", "no readings from {from} to {until}"),
            count => text!(
                "缺测 {count} 段，最长为 {from} 至 {until}",
                "{count} gaps, the longest from {from} to {until}"
            ),
        });
    }

    fn is_over_limit(&self) -> bool {
        self.alarm > Some(AlarmLevel::Off)
    }

    fn item(&self) -> SummaryItem {
        let (name, told) = (&self.name, sentence(self.clauses.clone()));
        SummaryItem::new(
            text!("{name}：{told}", "{name}: {told}"),
            self.is_over_limit() || self.is_in_doubt,
        )
    }
}

pub(crate) fn section(
    scope: &SummaryScope<'_>,
    mut stations: Vec<StationSummary>,
) -> (SummarySection, Option<Hydrograph>) {
    let count = stations.len();
    let silent: Vec<_> = stations.extract_if(.., |one| one.clauses.is_empty()).collect();
    stations.sort_by_key(|one| {
        let (curve, rain) =
            (one.curve.as_ref().map(|one| one.0), one.rain.as_ref().map(|one| one.0));
        Reverse((one.alarm.filter(|_| one.is_over_limit()), one.is_in_doubt, curve, rain))
    });
    let over = stations.iter().filter(|one| one.is_over_limit()).count();
    let lead = clause([
        text!("测站 {count} 个", "Stations: {count}"),
        counted(stations.len(), |_| match over {
            0 => text!("已有读数均未超限", "no reading over a limit"),
            _ => text!("{over} 个达到或超过限值", "{over} at or over a limit"),
        }),
        counted(stations.iter().filter(|one| one.has_gaps).count(), |n| {
            text!("{n} 个有缺测", "{n} with gaps")
        }),
        counted(silent.len(), |n| text!("{n} 个没有读数", "{n} without readings")),
    ]);
    let lead = if count == 0 {
        text!("所涉站点没有测站", "Its sites have no station")
    } else {
        lead
    };
    let mut items: Vec<_> = stations.iter().map(StationSummary::item).collect();
    if !silent.is_empty() {
        let names = list(silent.iter().map(|one| &one.name));
        let told = text!(
            "未收到这段时间的读数：{names}。",
            "No readings of this time are here from {names}."
        );
        items.insert(over, SummaryItem::new(told, true));
    }
    let curves = stations.iter_mut().rev().filter_map(|one| one.curve.take());
    let curve = curves.max_by_key(|one| one.0).map(|one| one.1);
    let rain = stations
        .into_iter()
        .filter_map(|one| one.rain)
        .max_by_key(|one| one.0)
        .and_then(|one| one.1);
    let from_ms = curve.as_ref().map_or(u64::MAX, |curve| curve.peak.0).min(scope.from.0);
    let hydrograph = (curve.is_some() || rain.is_some()).then_some(Hydrograph {
        from_ms,
        until_ms: scope.until.0,
        curve,
        rain,
    });
    (SummarySection::new(text!("水情", "Water"), sentence([lead]), items), hydrograph)
}
