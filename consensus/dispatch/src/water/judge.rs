//! Which alarms a station's readings raise and clear. Stale readings may raise an alarm and never
//! clear one; doubted readings raise one without a colour, and clear none that has one.

use std::collections::BTreeSet;

use weir_model::directory::{Keyword, Level, Measure, Station, Threshold, ThresholdKind};
use weir_model::id::WallMs;

use super::standing::{exceeds, sources};
use super::station_alarm::{DOUBTED, READING};
use super::wording::{threshold_text, with_age};
use super::{AlarmVerdict, Mark, Reading, Series, StationAlarm, ThresholdStanding};

/// Older readings are history, such as a file of last year's flood.
pub(super) const RAISING_AGE_MAX_MS: u64 = 86_400_000;
/// The readings that end an older crossing may be seconds behind it, in the same backlog.
const PROMPT_AGE_MAX_MS: u64 = 900_000;

/// What one station is judged by.
pub(super) struct StationJudge<'a> {
    pub(super) station: &'a Station,
    /// With its jumps believed where they are borne out.
    pub(super) series: &'a Series,
    /// The limits that are in season and raise an alarm, the gravest first.
    pub(super) limits: &'a [(Level, &'a Threshold)],
    pub(super) open: &'a BTreeSet<String>,
    /// Those of the open alarms that somebody has seen.
    pub(super) acknowledged: &'a BTreeSet<String>,
    pub(super) now: WallMs,
}

pub(super) fn alarming_limits(station: &Station, now: WallMs) -> Vec<(Level, &Threshold)> {
    let limits = station.thresholds_at(now).filter_map(|one| Some((one.alarm.level()?, one)));
    let mut limits: Vec<_> = limits.collect();
    limits.sort_by_key(|(level, _)| std::cmp::Reverse(*level));
    limits
}

impl StationJudge<'_> {
    pub(super) fn is_fresh(&self, at: WallMs) -> bool {
        self.now.since(at) <= u64::from(self.station.stale_after_s) * 1_000
    }

    pub(super) fn is_late(&self, at: WallMs) -> bool {
        self.now.since(at) > PROMPT_AGE_MAX_MS
    }

    pub(super) fn is_history(&self, at: WallMs) -> bool {
        self.now.since(at) > RAISING_AGE_MAX_MS
    }

    /// Whether a reading that may have raised an alarm of this limit was taken back or corrected.
    pub(super) fn was_withdrawn(&self, threshold: &Threshold) -> bool {
        let elements = sources(threshold.element());
        let was_corrected = |one: &Reading| {
            one.is_good() && self.series.counted_at(one).is_some_and(|now| now.value != one.value)
        };
        self.series.all().iter().any(|one| {
            elements.contains(&one.element)
                && !one.element.is_forecast()
                && (threshold.measure() != Measure::Value || exceeds(threshold, one.value))
                && (one.mark == Mark::Withdrawn || was_corrected(one))
        })
    }

    fn crossing(
        &self,
        (level, threshold): (Level, &Threshold),
        standing: &ThresholdStanding,
        is_over: bool,
    ) -> Option<StationAlarm> {
        let seen = *standing.exceeded_at.first().filter(|at| !self.is_history(**at))?;
        let ((since, worst), (_, current)) = (standing.crossing?, standing.current?);
        let value = if standing.is_exceeded && !is_over { current } else { worst };
        let (mut text, is_stale) =
            (threshold_text(self.station, threshold, value), is_over || !self.is_fresh(seen));
        if is_stale {
            text = with_age(text, seen, self.now);
        }
        Some(StationAlarm {
            level: Some(level),
            plan: threshold.plan.clone(),
            is_stale,
            is_late: is_over || self.is_late(seen),
            ..StationAlarm::new(READING, threshold.key(), since, seen, text)
        })
    }

    fn has_ended(&self, threshold: &Threshold, standing: &ThresholdStanding) -> bool {
        let at = standing.current.map(|(at, _)| at);
        // No rain is known for the whole period, and a person knows of the alarm.
        let period_s = threshold.period_minutes() * 60 + self.station.clear_after_s;
        let has_run_out = threshold.measure() == Measure::Sum
            && self.acknowledged.contains(&threshold.key())
            && at.is_none_or(|at| {
                !self.is_fresh(at) && self.now.since(at) > u64::from(period_s) * 1_000
            });
        (standing.is_clear && at.is_some_and(|at| self.is_fresh(at)))
            || (standing.exceeded_at.is_empty() && self.was_withdrawn(threshold))
            || has_run_out
    }

    /// The crossings that came and went before their readings arrived. `past`: the newest first.
    fn past_crossings(
        &self,
        limit: (Level, &Threshold),
        past: &[ThresholdStanding],
    ) -> Vec<StationAlarm> {
        let alarm = |(nth, standing): (usize, &ThresholdStanding)| {
            let alarm = self.crossing(limit, standing, true)?;
            let times = past[nth..].iter().flat_map(|one| &one.exceeded_at).copied();
            // The beginning of a longer one, which names its alarm, may no longer be at hand.
            (alarm.seen.since(alarm.since) <= RAISING_AGE_MAX_MS)
                .then(|| StationAlarm { past: Some(times.collect()), ..alarm })
        };
        past.iter().enumerate().filter_map(alarm).collect()
    }

    fn limits(&self) -> Vec<AlarmVerdict> {
        let (mut verdicts, mut doubted) = (Vec::new(), BTreeSet::new());
        let span = (WallMs(self.now.0.saturating_sub(RAISING_AGE_MAX_MS)), self.now);
        for &(level, threshold) in self.limits {
            let (key, limit) = (threshold.key(), (level, threshold));
            let (standing, past) =
                ThresholdStanding::with_past(self.station, threshold, self.series, span);
            let (doubt, mut has_colour) = (self.doubt(limit, &standing), self.open.contains(&key));
            if !has_colour {
                let alarm = self.crossing(limit, &standing, false);
                // An old crossing, whose alarm may be over, does not stand in for a new doubt.
                has_colour = alarm
                    .as_ref()
                    .is_some_and(|one| doubt.is_none() || (standing.is_exceeded && !one.is_stale));
                verdicts.extend(alarm.map(AlarmVerdict::Raise));
            } else if doubt.is_none() && self.has_ended(threshold, &standing) {
                verdicts.push(AlarmVerdict::Clear(key.clone()));
            }
            let doubt_key = format!("{DOUBTED}/{key}");
            // One doubted value is one alarm, that of the gravest limit.
            let is_gravest = doubt.is_some() && doubted.insert(threshold.element());
            if !self.open.contains(&doubt_key) {
                verdicts
                    .extend(doubt.filter(|_| is_gravest && !has_colour).map(AlarmVerdict::Raise));
            } else if has_colour || (doubt.is_none() && self.is_refuted(threshold, &standing)) {
                verdicts.push(AlarmVerdict::Clear(doubt_key));
            }
            verdicts.extend(self.past_crossings(limit, &past).into_iter().map(AlarmVerdict::Raise));
        }
        verdicts
    }

    /// The alarms of limits that were removed, or whose season is over.
    fn orphans(&self) -> impl Iterator<Item = AlarmVerdict> {
        let is_heard = self.series.newest().is_some_and(|at| self.is_fresh(at));
        let is_orphan = move |key: &&String| {
            let limit =
                key.strip_prefix(DOUBTED).map_or(key.as_str(), |key| key.trim_start_matches('/'));
            limit.split('/').next().and_then(ThresholdKind::from_word).is_some()
                && self.limits.iter().all(|(_, one)| one.key() != limit)
                && (is_heard || self.acknowledged.contains(*key))
        };
        self.open.iter().filter(is_orphan).cloned().map(AlarmVerdict::Clear)
    }

    pub(super) fn verdicts(&self) -> Vec<AlarmVerdict> {
        let mut verdicts = self.limits();
        verdicts.extend(self.past_doubts().into_iter().map(AlarmVerdict::Raise));
        verdicts.extend(self.falls());
        verdicts.extend(self.equipment());
        verdicts.extend(self.orphans());
        verdicts
    }
}

/// What the readings ask for, whatever is on record: crossings that are over are named each time.
/// `open`: the keys of the station's alarms that are not cleared.
pub fn judge(
    station: &Station,
    series: &Series,
    open: &BTreeSet<String>,
    now: WallMs,
) -> Vec<AlarmVerdict> {
    let (series, limits) = (&series.believed(station), &alarming_limits(station, now));
    StationJudge { station, series, limits, open, acknowledged: &BTreeSet::new(), now }.verdicts()
}
