//! Holds what people saw and heard against the true water, by the promises of the manual. It uses
//! nothing of Weir.

use std::collections::BTreeMap;

use super::world::{CLOCK_STEP, END, RainStyle, Report, STEP, World};

const RAIN: usize = 2;
/// The station's settings, which are the manual's defaults: minutes, and metres in ten minutes.
const SILENT_AFTER: usize = 180;
const STALE_AFTER: usize = 120;
const JUMP: f64 = 1.5;

/// Times are true minutes.
#[derive(Debug, Default)]
pub(super) struct SeenAlarm {
    pub(super) kind: &'static str,
    pub(super) text: String,
    /// Which of the world's limits it is about.
    pub(super) limit: Option<usize>,
    pub(super) has_colour: bool,
    pub(super) raised: usize,
    pub(super) cleared: Option<usize>,
    pub(super) calls: Vec<usize>,
    pub(super) acknowledged: Option<usize>,
    pub(super) plan: Option<usize>,
}

#[derive(Debug, Default)]
pub(super) struct Seen {
    pub(super) alarms: Vec<SeenAlarm>,
    /// When a reading from the future was shown as the newest.
    pub(super) future_shown: Vec<usize>,
}

#[derive(Debug, Default)]
pub(super) struct Judgement {
    pub(super) breaches: Vec<String>,
    /// How often each promise was put to the test, and each listed fault excused something.
    pub(super) counts: BTreeMap<&'static str, usize>,
}

struct Judge<'a> {
    world: &'a World,
    seen: &'a Seen,
    /// The reports with a level, in the order of their measuring.
    levels: Vec<Report>,
    found: Judgement,
}

fn allowed(one: &Report, other: &Report) -> f64 {
    JUMP * one.stamp.abs_diff(other.stamp).clamp(10, 60) as f64 / 10.0
}

fn value(report: &Report) -> f64 {
    report.level.unwrap()
}

impl Judge<'_> {
    fn count(&mut self, what: &'static str) {
        *self.found.counts.entry(what).or_default() += 1;
    }

    fn demand(&mut self, promise: &'static str, holds: bool, about: impl std::fmt::Debug) {
        self.count(promise);
        if !holds {
            self.found.breaches.push(format!("{promise}: {about:?}"));
        }
    }

    /// When the node has had so many whole steps from `minute` on.
    fn after(&self, minute: usize, steps: usize) -> usize {
        let is_up = |at: &usize| !self.world.is_down(*at) && !self.world.is_down(at + STEP);
        (minute..).step_by(STEP).filter(is_up).nth(steps).unwrap()
    }

    /// Whether the node ran, and its clock did not step, from one minute to the other.
    fn is_undisturbed(&self, from: usize, until: usize) -> bool {
        let spells = self.world.down.iter().chain([&self.world.clock_ahead]);
        spells
            .filter(|one| !one.is_empty())
            .all(|one| one.end + CLOCK_STEP < from || one.start > until + STEP)
    }

    fn is_dated(&self, report: &Report) -> bool {
        !report.is_misdated && report.stamp == report.measured
    }

    fn is_sound(&self, report: &Report) -> bool {
        report.is_level_true && self.is_dated(report)
    }

    /// Its value, unless it was edited between these minutes.
    fn steady_limit(&self, limit: usize, from: usize, until: usize) -> Option<f64> {
        let is_edited = self.world.limits.iter().any(|(at, _)| (from + 1..=until).contains(at));
        (!is_edited).then(|| self.world.limits_at(from)[limit])
    }

    /// Whether a telephone had rung by `until` for such an alarm that was not over before `from`.
    fn was_rung(&self, from: usize, until: usize, fits: impl Fn(&SeenAlarm) -> bool) -> bool {
        self.seen.alarms.iter().any(|one| {
            fits(one)
                && one.cleared.is_none_or(|at| at >= from)
                && one.calls.first().is_some_and(|at| *at <= until)
        })
    }

    fn crossings_of_levels(&mut self) {
        let levels = self.levels.clone();
        for (nth, report) in levels.iter().enumerate().filter(|(_, one)| one.is_level_true) {
            let (before, next) = (nth.checked_sub(1).map(|nth| &levels[nth]), levels.get(nth + 1));
            for limit in 0..RAIN {
                let until = self.after(report.arrives, 2);
                let Some(height) = self.steady_limit(limit, report.measured, until) else {
                    continue;
                };
                let is_over = |one: &Report| one.is_level_true && value(one) >= height;
                if !is_over(report) {
                    continue;
                }
                let fits =
                    |one: &SeenAlarm| one.limit.is_some_and(|one| (limit..RAIN).contains(&one));
                let was_rung = self.was_rung(report.measured, until, fits);
                let is_alone =
                    !before.into_iter().chain(next).any(|one| is_over(one) && self.is_dated(one));
                let is_overtaken =
                    next.is_some_and(|one| one.arrives <= self.after(report.arrives, 0));
                let jumped = before.is_none_or(|one| {
                    !self.is_sound(one) || (value(report) - value(one)).abs() > JUMP
                });
                if !was_rung && is_overtaken && (report.is_misdated || (is_alone && jumped)) {
                    self.count("listed: one late report of a crossing looks like a spike");
                    continue;
                }
                self.demand("a level over a limit rings", was_rung, (limit, report));
                let agrees = |one: &&Report| {
                    is_over(one)
                        && self.is_sound(one)
                        && self.is_sound(report)
                        && (value(one) - value(report)).abs() < JUMP
                };
                let Some(before) = before.filter(agrees) else { continue };
                let until = self.after(before.arrives.max(report.arrives), 2);
                if self.steady_limit(limit, before.measured, until).is_some() {
                    let fits = |one: &SeenAlarm| one.has_colour && one.limit == Some(limit);
                    let holds = self.was_rung(before.measured, until, fits);
                    self.demand("levels that agree have their colour", holds, (limit, report));
                }
            }
        }
    }

    fn rain_of_hour(&self, minute: usize) -> f64 {
        self.world.fallen[minute] - self.world.fallen[minute.saturating_sub(60)]
    }

    fn crossings_of_rain(&mut self) {
        let world = self.world;
        for end in (60..=END).step_by(world.interval) {
            if self.rain_of_hour(end) < world.limits_at(end)[RAIN] {
                continue;
            }
            let report = |minute: usize| {
                let report = world.reports.iter().find(|one| one.measured == minute)?;
                (report.is_rain_true && self.is_dated(report)).then_some(report.arrives)
            };
            // A counter is judged against the report before, too.
            let first = (end - 60).saturating_sub(world.interval);
            let arrivals: Option<Vec<_>> =
                (first..=end).step_by(world.interval).map(report).collect();
            let Some(until) = arrivals.map(|all| self.after(all.into_iter().max().unwrap(), 2))
            else {
                continue;
            };
            if self.steady_limit(RAIN, end, until).is_some() {
                let holds =
                    self.was_rung(end, until, |one| one.has_colour && one.limit == Some(RAIN));
                self.demand("rain over a limit rings", holds, end);
            }
        }
    }

    /// Whether a level lies within `jump` of one of its neighbours on one side, the nearest first.
    /// They count up to the first two true ones that agree, which are surely believed.
    fn is_beside<'a>(&self, one: &Report, neighbours: impl Iterator<Item = &'a Report>) -> bool {
        let mut last: Option<f64> = None;
        for other in neighbours.filter(|other| self.could_be_water(other)) {
            if (value(one) - value(other)).abs() <= allowed(one, other) + 1e-6 {
                return true;
            }
            let before = if self.is_sound(other) { last.replace(value(other)) } else { None };
            if before.is_some_and(|before| (before - value(other)).abs() < JUMP) {
                break;
            }
        }
        false
    }

    fn could_be_water(&self, report: &Report) -> bool {
        (value(report) - self.world.level[report.measured]).abs() < 10.0
    }

    /// Whether a false level that `misleads` had come by then, and looked like water beside the
    /// reports that were there before it or came with or after it.
    fn was_deceived(&self, minute: usize, misleads: impl Fn(f64) -> bool) -> bool {
        let turn = |one: &Report| {
            self.world.reports.iter().position(|other| other.measured == one.measured)
        };
        let mut wrong = self.levels.iter().enumerate().filter(|(_, one)| {
            !one.is_level_true
                && one.arrives <= minute
                && self.could_be_water(one)
                && misleads(value(one))
        });
        wrong.any(|(nth, one)| {
            let neighbours = &self.levels[nth.saturating_sub(2)..self.levels.len().min(nth + 3)];
            let is_trend = neighbours.windows(3).any(|three| {
                let steps = [1, 2].map(|nth| value(&three[nth]) - value(&three[nth - 1]));
                steps[0].abs() > JUMP
                    && steps[0] * steps[1] > 0.0
                    && steps[0].abs().max(steps[1].abs()) <= 10.0
            });
            let is_beside = |is_known: &dyn Fn(&&Report) -> bool| {
                self.is_beside(one, self.levels[..nth].iter().rev().filter(is_known))
                    || self.is_beside(one, self.levels[nth + 1..].iter().filter(is_known))
            };
            is_trend
                || is_beside(&|other| other.arrives <= minute)
                || is_beside(&|other| turn(other) < turn(one))
        })
    }

    fn colours_and_plans(&mut self) {
        for alarm in self.seen.alarms.iter().filter(|one| one.has_colour || one.plan.is_some()) {
            let Some(limit) = alarm.limit else {
                self.demand("only a limit has a colour", false, alarm);
                continue;
            };
            let height = self.world.limits_at(alarm.raised)[limit];
            let truth =
                |at| if limit == RAIN { self.rain_of_hour(at) } else { self.world.level[at] };
            let crossed = (0..=alarm.raised).rfind(|at| truth(*at) >= height - 1e-6);
            let is_recent = crossed.is_some_and(|at| alarm.raised - at <= STALE_AFTER + CLOCK_STEP);
            if (crossed.is_none() || (alarm.plan.is_some() && !is_recent))
                && limit != RAIN
                && self.was_deceived(alarm.raised, |level| level >= height)
            {
                self.count("listed: a false level that water could have had");
                continue;
            }
            self.demand("a colour is for true water", crossed.is_some(), alarm);
            if alarm.plan.is_some() {
                self.demand("a plan is for true water", is_recent, alarm);
            }
            let Some(end) = alarm.cleared.filter(|end| limit != RAIN && *end > alarm.raised) else {
                continue;
            };
            let newest = self.levels.iter().rfind(|one| one.arrives <= end && one.is_level_true);
            let is_high = newest.is_some_and(|one| {
                one.arrives < end && value(one) >= self.world.limits_at(end)[limit]
            });
            let holds = !is_high
                || self.was_deceived(end, |level| level < self.world.limits_at(end)[limit]);
            self.demand("an alarm lasts while its water does", holds, alarm);
        }
    }

    fn blindness(&mut self) {
        let world = self.world;
        for minute in (SILENT_AFTER + STEP..END).step_by(STEP) {
            let from = minute - SILENT_AFTER - STEP;
            let heard = || {
                world
                    .reports
                    .iter()
                    .filter(|one| one.arrives <= minute + STEP && one.measured >= from)
            };
            let mut missed =
                Vec::from_iter(heard().all(|one| one.level.is_none()).then_some("no level"));
            missed.extend(
                (heard().all(|one| one.rain.is_none())
                    && world.rain_style != RainStyle::WhileRaining)
                    .then_some("no rain"),
            );
            missed.retain(|_| self.is_undisturbed(from, minute));
            for words in missed {
                let fits =
                    |one: &SeenAlarm| one.text.contains(words) || one.text.contains("sent nothing");
                self.demand(
                    "silence rings",
                    self.was_rung(minute, minute + STEP, fits),
                    (words, minute),
                );
            }
        }
        let (levels, hour) = (self.levels.clone(), (60 / world.interval).max(3));
        for (nth, last) in levels.iter().enumerate().skip(hour) {
            let is_regular = levels[nth - hour..=nth].windows(2).all(|two| {
                two.iter().all(|one| self.is_sound(one) && one.arrives == one.measured)
                    && two[1].measured - two[0].measured == world.interval
                    && (value(&two[1]) - value(&two[0])).abs() < JUMP
            });
            let Some(next) = levels.get(nth + 1).filter(|_| is_regular) else { continue };
            let due = last.measured + (world.interval * 5 / 2).max(30) + STEP;
            let is_lost = levels[nth + 1..].iter().all(|one| one.arrives > due);
            if is_lost
                && value(last) - world.level[last.measured - 60] > 0.6
                && self.is_undisturbed(last.measured, due)
            {
                let holds =
                    self.was_rung(last.measured, due, |one| one.text.contains("while rising"));
                self.demand("a gauge that dies while rising rings", holds, last);
            }
            let stays = levels
                .get(nth + 2)
                .is_some_and(|one| self.is_sound(one) && (value(one) - value(next)) < 0.1);
            if self.is_sound(next)
                && stays
                && value(last) - value(next) > allowed(last, next) + 0.01
            {
                let holds = self.was_rung(next.measured, self.after(next.arrives, 2), |one| {
                    one.text.contains("sudden fall")
                });
                self.demand("a sudden fall rings", holds, next);
            }
        }
    }

    /// Nobody in this world types in a level, however often he is asked to.
    fn waits_for_a_reading_by_hand(&self) -> bool {
        self.was_deceived(END, |level| level > self.world.level[END] + 10.0)
            && self.was_rung(END, END, |one| one.text.contains("type it in"))
    }

    fn ringing_and_ending(&mut self) {
        for alarm in &self.seen.alarms {
            let until = alarm.acknowledged.into_iter().chain(alarm.cleared).min().unwrap_or(END);
            let calls = alarm.calls.iter().copied().filter(|at| *at < until);
            let times: Vec<usize> =
                [alarm.raised].into_iter().chain(calls).chain([until]).collect();
            let holds = times.windows(2).all(|two| two[1] <= self.after(two[0], 3));
            self.demand("an alarm rings until it is acknowledged", holds, alarm);
            let is_dry =
                self.world.rain_style == RainStyle::WhileRaining && alarm.text.contains("no rain");
            if alarm.cleared.is_none() && self.waits_for_a_reading_by_hand() {
                self.count("listed: water 10 m below a false level is taken for a broken gauge");
                continue;
            }
            self.demand(
                "an alarm ends after its cause",
                alarm.cleared.is_some() || is_dry,
                (alarm.kind, alarm),
            );
        }
        let shown = &self.seen.future_shown;
        self.demand("no reading from the future is the newest", shown.is_empty(), shown);
    }

    /// The figures that say how much of the true water could be seen at all.
    fn true_crossings(&mut self) {
        let world = self.world;
        for limit in 0..RAIN {
            let is_over = |at: usize| world.level[at] >= world.limits_at(at)[limit];
            if (0..END).any(is_over) {
                self.count("true crossings of a level");
                if !self.levels.iter().any(|one| one.is_level_true && is_over(one.measured)) {
                    self.count("listed: no report shows the crossing");
                }
            }
        }
    }
}

pub(super) fn judge(world: &World, seen: &Seen) -> Judgement {
    let mut levels: Vec<_> =
        world.reports.iter().copied().filter(|one| one.level.is_some()).collect();
    levels.sort_by_key(|one| one.measured);
    levels.dedup_by_key(|one| one.measured);
    let mut judge = Judge { world, seen, levels, found: Judgement::default() };
    judge.true_crossings();
    judge.crossings_of_levels();
    judge.crossings_of_rain();
    judge.colours_and_plans();
    judge.blindness();
    judge.ringing_and_ending();
    judge.found
}
