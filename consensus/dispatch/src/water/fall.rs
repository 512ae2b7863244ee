//! A level that falls faster than the station's `jump` allows: a breach, a blockage upstream, or a
//! broken gauge. Only a person can tell which.

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Amount, Element, Level};

use super::agreement::is_near;
use super::judge::StationJudge;
use super::station_alarm::FALL;
use super::wording::{to_be_verified, with_age};
use super::{AlarmVerdict, Reading, StationAlarm};

/// A level, and the believed one before it.
type LevelDrop<'a> = (&'a Reading, &'a Reading);

impl StationJudge<'_> {
    /// The oldest first. One that the next believed level has refuted is left out.
    fn drops(&self) -> Vec<LevelDrop<'_>> {
        let (points, mut drops) = (self.series.level_points(Element::Level), Vec::new());
        let newest = self.series.latest(Element::Level).map(|one| one.at);
        let mut anchor = None;
        for point in points.iter().filter(|one| one.is_believed || Some(one.reading.at) >= newest) {
            let to = point.reading;
            let fell = |from: &&Reading| to.value < from.value && !is_near(self.station, from, to);
            drops.extend(anchor.filter(fell).map(|from| (from, to)));
            anchor = if point.is_believed { Some(to) } else { anchor };
        }
        drops
    }

    fn fall_alarm(&self, drops: &[LevelDrop<'_>], is_over: bool) -> Option<StationAlarm> {
        let ((from, first), (_, last)) = (drops.first()?, drops.last()?);
        let (high, low, minutes) =
            (from.value, last.value, last.at.since(from.at).div_ceil(60_000));
        let mut text = BilingualText {
            zh: format!("{}水位骤降，{minutes} 分钟内由 {high} m 降至 {low} m", self.station.name),
            en: format!(
                "{}: sudden fall from {high} m to {low} m in {minutes} min",
                self.station.name_en()
            ),
        };
        if self.is_late(last.at) {
            text = with_age(text, last.at, self.now);
        }
        let why = ("可能溃坝、决口或仪表故障", "a breach, or a broken gauge");
        let gravest = self.limits.iter().find(|(_, one)| one.element() == Element::Level);
        (!self.is_history(last.at)).then(|| StationAlarm {
            at_stake: Some(gravest.map_or(Level::Blue, |(level, _)| *level)),
            is_late: is_over || self.is_late(last.at),
            past: is_over.then(|| drops.iter().map(|(_, to)| to.at).collect()),
            ..StationAlarm::new(FALL, FALL.into(), first.at, last.at, to_be_verified(text, why))
        })
    }

    /// Whoever acknowledged a fall has not heard that it went on by more than another `jump`.
    fn deeper_fall(&self, drops: &[LevelDrop<'_>]) -> Option<StationAlarm> {
        let levels = || drops.iter().map(|(_, to)| *to);
        let deepest =
            levels().reduce(
                |low, next| {
                    if low.value - next.value > self.station.jump { next } else { low }
                },
            )?;
        let alarm = self.fall_alarm(drops, false).filter(|alarm| alarm.since < deepest.at)?;
        Some(StationAlarm { since: deepest.at, ..alarm })
    }

    /// A fall is over when levels have been steady for `clear_after_s`.
    pub(super) fn falls(&self) -> Vec<AlarmVerdict> {
        let drops = if self.station.jump == Amount::ZERO { Vec::new() } else { self.drops() };
        let steady_ms = (u64::from(self.station.clear_after_s) * 1_000).max(1);
        let newest = self.series.latest(Element::Level).map(|one| one.at);
        let (mut verdicts, mut lasts) = (Vec::new(), false);
        for fall in drops.chunk_by(|(_, to), (from, _)| from.at.since(to.at) < steady_ms) {
            let steady = fall.last().zip(newest).map(|((_, to), newest)| newest.since(to.at));
            let is_over = steady >= Some(steady_ms);
            lasts |= !is_over;
            if is_over || !self.open.contains(FALL) {
                verdicts.extend(self.fall_alarm(fall, is_over).map(AlarmVerdict::Raise));
            } else if self.acknowledged.contains(FALL) {
                verdicts.extend(self.deeper_fall(fall).map(AlarmVerdict::Raise));
            }
        }
        if self.open.contains(FALL) && !lasts && newest.is_some_and(|at| self.is_fresh(at)) {
            verdicts.push(AlarmVerdict::Clear(FALL.into()));
        }
        verdicts
    }
}
