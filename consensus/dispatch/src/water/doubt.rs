//! Doubted values over a limit (待核实). They ring a person at the first report, but have no colour
//! and start no plan.

use weir_model::directory::{Amount, Element, Level, Measure, Threshold};
use weir_model::id::WallMs;

use super::agreement::{LevelPoint, is_far_above_limits};
use super::judge::StationJudge;
use super::standing::{compared, exceeds, sources};
use super::station_alarm::DOUBTED;
use super::wording::{threshold_text, to_be_verified, with_age};
use super::{Mark, Reading, StationAlarm, ThresholdStanding};

impl StationJudge<'_> {
    /// The doubted readings for a limit that no believed one has followed, the oldest first.
    fn unrefuted(&self, threshold: &Threshold, standing: &ThresholdStanding) -> Vec<&Reading> {
        let from = standing.current.map(|(at, _)| at);
        let mut all = Vec::new();
        for element in sources(threshold.element()).into_iter().filter(|one| !one.is_forecast()) {
            let newer = self.series.of(element).iter().rev().take_while(|one| Some(one.at) >= from);
            all.extend(
                newer.filter(|one| matches!(one.mark, Mark::Jump | Mark::Range | Mark::Clock)),
            );
        }
        all.sort_by_key(|one| one.at);
        all
    }

    fn doubt_alarm(
        &self,
        (level, threshold): (Level, &Threshold),
        since: WallMs,
        (seen, value): (WallMs, Amount),
        mark: Mark,
    ) -> StationAlarm {
        let mut text = threshold_text(self.station, threshold, value);
        if self.is_late(seen) {
            text = with_age(text, seen, self.now);
        }
        let (key, text) =
            (format!("{DOUBTED}/{}", threshold.key()), to_be_verified(text, mark.label()));
        StationAlarm { at_stake: Some(level), ..StationAlarm::new(DOUBTED, key, since, seen, text) }
    }

    /// The alarm for a limit that would be exceeded if the newest readings were believed.
    pub(super) fn doubt(
        &self,
        limit: (Level, &Threshold),
        standing: &ThresholdStanding,
    ) -> Option<StationAlarm> {
        let doubted = self.unrefuted(limit.1, standing);
        let (first, last) = (doubted.first()?, doubted.last()?);
        let at_time = |at: WallMs| {
            doubted.binary_search_by_key(&at, |one| one.at).ok().map(|nth| doubted[nth])
        };
        let trusted = self.series.trusting(|one| !one.is_good() && at_time(one.at).is_some());
        let values = compared(limit.1, &trusted).take_while(|(at, _)| *at >= first.at);
        let is_over_limit = |(_, value): &(WallMs, Amount)| exceeds(limit.1, *value);
        // Only the times of a wrong clock are in doubt, so a later value refutes an earlier one.
        let values = values.take_while(|one| last.mark != Mark::Clock || is_over_limit(one));
        let over: Vec<_> = values.filter(is_over_limit).collect();
        let (newest, (since, _)) = (*over.first()?, *over.last()?);
        let mark = at_time(newest.0).filter(|_| !self.is_history(newest.0))?.mark;
        Some(self.doubt_alarm(limit, since, newest, mark))
    }

    /// Whether a later reading lies within the limit, or the doubted one was taken back.
    pub(super) fn is_refuted(&self, threshold: &Threshold, standing: &ThresholdStanding) -> bool {
        let newest = self.unrefuted(threshold, standing).last().map(|one| (one.at, one.mark));
        match newest {
            Some((at, Mark::Clock)) => self.is_fresh(at),
            _ if standing.is_exceeded => false,
            _ => {
                standing.current.is_some_and(|(at, _)| self.is_fresh(at))
                    || self.was_withdrawn(threshold)
            }
        }
    }

    /// A flood wave so steep that no two of its readings agree, and that has passed: two doubted
    /// levels or more in a row over a limit. A single one is a spike.
    pub(super) fn past_doubts(&self) -> Vec<StationAlarm> {
        let mut alarms = Vec::new();
        for element in [Element::Level, Element::Tailwater] {
            let limits = self.limits.iter().copied().filter(|(_, one)| {
                one.element() == element && one.measure() == Measure::Value && !one.below
            });
            let passed = |one: &LevelPoint<'_>| {
                let value = one.reading.value;
                let limit = limits.clone().find(|(_, limit)| exceeds(limit, value));
                limit.filter(|_| !one.is_believed && !is_far_above_limits(self.station, value))
            };
            let points = self.series.level_points(element);
            let ended = points.iter().rposition(|one| one.is_believed).unwrap_or(0);
            let waves =
                points[..ended].chunk_by(|one, next| passed(one).and(passed(next)).is_some());
            alarms.extend(waves.filter_map(|wave| {
                let [first, .., last] = wave else { return None };
                let (since, seen) = (first.reading.at, last.reading.at);
                let peak = wave.iter().max_by_key(|one| one.reading.value)?;
                let limit = passed(peak).filter(|_| !self.is_history(seen))?;
                let alarm = self.doubt_alarm(limit, since, (seen, peak.reading.value), Mark::Jump);
                let past = Some(wave.iter().map(|one| one.reading.at).collect());
                Some(StationAlarm { is_late: true, past, ..alarm })
            }));
        }
        alarms
    }
}
