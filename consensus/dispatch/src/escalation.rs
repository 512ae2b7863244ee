//! What a site orders next for the open alarms: their plan, a conference, and calls to the shift
//! and then up the ranks, round after round until they are acknowledged, cleared or shelved. Alarms
//! that wait at the same time share one call. Everything is decided from what the alarms' records
//! say, so a restart or the site's other node goes on where it stood.

use std::cmp::Reverse;

use weir_model::directory::{Directory, EscalationPolicy, Level, RosterName};
use weir_model::id::{ActivationId, RecordId, SiteId, WallMs};
use weir_model::intent::{AlarmAction, AlarmResponse};

use crate::alarm::{Alarm, AlarmStage, Escalation, RaisedAlarm};

/// After so long of calls that nobody took, rounds keep the pause below, to spare the site's lines.
const FAST_ROUNDS_MAX_MS: u64 = 3_600_000;
const SLOW_ROUND_INTERVAL_MS: u64 = 600_000;
/// Time to hang up before the alarms that a call did not read out are rung for.
const HANG_UP_DELAY_MS: u64 = 2_000;
/// A call that is dated further ahead was made before the clock was set back.
const CALL_AHEAD_MAX_MS: u64 = 60_000;
/// Until the next call is on record, each such call passes for the last one when its time comes.
const SET_BACK_ROUND_INTERVAL_MS: u64 = 30_000;
/// An older alarm starts no plan and no conference.
const RESPONSE_AGE_MAX_MS: u64 = 300_000;
/// Where no duty schedule says.
const USUAL_DELAY_MS: u64 = 60_000;
/// Even a site that rings at once waits for the gauges that trip with the first.
const GATHER_DELAY_MS: u64 = 1_000;
/// Water alarms of a site that follow each other within this time are one flood.
const FLOOD_GAP_MAX_MS: u64 = 600_000;
/// How many alarms one call reads out, and how many characters of each.
const SPOKEN_MAX: usize = 4;
const SPOKEN_CHARS_MAX: usize = 80;

pub type OpenAlarm = (RecordId, Alarm);

/// One order, and the alarms that it is for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DueResponse {
    pub stage: AlarmStage,
    pub alarms: Vec<RecordId>,
    pub response: AlarmResponse,
}

/// Decides what a site orders next for its open alarms: a plan, a conference or calls.
pub struct Escalator<'a> {
    pub site: &'a SiteId,
    pub directory: &'a Directory,
    pub alarms: &'a [OpenAlarm],
    /// The site's runs that have not ended.
    pub running: &'a [ActivationId],
    /// Those of the response levels in force.
    pub called_up: &'a [RosterName],
    pub has_telephones: bool,
    pub now: WallMs,
}

/// For each water alarm that has tripped together with others, the first of them.
pub fn floods(alarms: &[OpenAlarm]) -> Vec<(RecordId, RecordId)> {
    let raised = alarms.iter().filter_map(|(id, alarm)| Some((*id, alarm.raised.as_ref()?)));
    let of_water =
        raised.filter(|(_, one)| one.cause.station.is_some() && one.cause.level.is_some());
    let mut all: Vec<_> = of_water.map(|(id, one)| (&one.site, one.at, id)).collect();
    all.sort();
    let floods =
        all.chunk_by(|one, next| one.0 == next.0 && next.1.since(one.1) <= FLOOD_GAP_MAX_MS);
    let floods = floods.filter(|flood| flood.len() > 1);
    floods.flat_map(|flood| flood.iter().map(|one| (one.2, flood[0].2))).collect()
}

fn level_of(raised: &RaisedAlarm) -> Level {
    raised.cause.gravity().unwrap_or(Level::Blue)
}

fn spoken_words(raised: &RaisedAlarm) -> String {
    raised.text.zh.chars().take(SPOKEN_CHARS_MAX).chain(['。']).collect()
}

/// Whether a call with this text read the alarm out. Key 1 acknowledges no other.
pub fn was_spoken(call_text: &str, alarm: &Alarm) -> bool {
    alarm.raised.as_ref().is_some_and(|one| call_text.contains(&format!("。{}", spoken_words(one))))
}

impl<'a> Escalator<'a> {
    fn policy(&self) -> EscalationPolicy {
        self.directory.escalation_policy(self.site).unwrap_or_default()
    }

    /// Those that last or came late, and are not shelved, the gravest first.
    fn active(&self) -> Vec<(RecordId, &'a Alarm, &'a RaisedAlarm)> {
        let shown = self.alarms.iter().filter(|(_, alarm)| alarm.shelved(self.now).is_none());
        let mut all: Vec<_> =
            shown.filter_map(|(id, one)| Some((*id, one, one.calling()?))).collect();
        all.sort_by_key(|(id, _, one)| {
            (
                Reverse((one.cause.gravity(), one.cause.level)),
                one.cause.station.is_none(),
                one.at,
                *id,
            )
        });
        all
    }

    /// Whether somebody has yet to acknowledge an alarm that this run rings for.
    pub fn is_needed(&self, run: ActivationId) -> bool {
        let waiting =
            self.active().into_iter().filter(|(_, alarm, _)| alarm.acknowledged.is_none());
        waiting.flat_map(|(_, alarm, _)| &alarm.escalations).any(|one| one.run == Some(run))
    }

    pub fn next(&self) -> Option<DueResponse> {
        self.plan()
            .or_else(|| self.has_telephones.then(|| self.conference().or_else(|| self.call()))?)
    }

    /// The new alarms of this site that have a level and have not had a stage.
    fn fresh(&self, stage: AlarmStage) -> impl Iterator<Item = (RecordId, &'a RaisedAlarm, Level)> {
        self.active().into_iter().filter_map(move |(id, alarm, raised)| {
            let is_new = self.now.since(raised.at) < RESPONSE_AGE_MAX_MS && !raised.cause.is_stale;
            let is_due = is_new && raised.site == *self.site && !alarm.has_had(stage);
            let lasts = alarm.cleared().is_none();
            Some((id, raised, raised.cause.level.filter(|_| is_due && lasts)?))
        })
    }

    fn plan(&self) -> Option<DueResponse> {
        let (stage, policy) = (AlarmStage::Plan, self.policy());
        let mut due = self.fresh(stage).filter_map(|(id, raised, level)| {
            let plan = self.directory.plans.get(raised.cause.plan.as_ref()?)?;
            let may = policy.starts(level) && policy.starts(plan.level) && !plan.two_person;
            (may && raised.cause.home.is_none()).then_some((id, level, &plan.id))
        });
        let (alarm, level, plan) = due.next()?;
        let alarms = [alarm].into_iter().chain(due.filter(|one| one.2 == plan).map(|one| one.0));
        let version = self.directory.plan_hash(plan).ok()??;
        let action = AlarmAction::Launch { plan: plan.clone(), version };
        Some(DueResponse {
            stage,
            alarms: alarms.collect(),
            response: AlarmResponse { alarm, level, action },
        })
    }

    /// One for a flood.
    fn conference(&self) -> Option<DueResponse> {
        let (stage, policy) = (AlarmStage::Conference, self.policy());
        let mut earlier = self.alarms.iter().flat_map(|(_, alarm)| &alarm.escalations);
        if earlier.any(|one| {
            (one.stage, &one.site) == (stage, self.site)
                && self.now.since(one.at) < FLOOD_GAP_MAX_MS
        }) {
            return None;
        }
        let due: Vec<_> = self.fresh(stage).filter(|(.., level)| policy.confers(*level)).collect();
        let (alarm, _, level) = *due.first()?;
        let action = AlarmAction::Conference(policy.conference_step());
        let alarms = due.iter().map(|one| one.0).collect();
        Some(DueResponse { stage, alarms, response: AlarmResponse { alarm, level, action } })
    }

    /// How long after it was raised this site rings for an alarm. `None`: it does not.
    fn delay_ms(&self, raised: &RaisedAlarm) -> Option<u64> {
        let policy = self.directory.escalation_policy(&raised.site);
        if raised.site != *self.site {
            let is_ours = raised.cause.told.contains(self.site)
                && self.directory.reports_to(&raised.site).as_ref() == Some(self.site);
            return is_ours.then(|| u64::from(policy.unwrap_or_default().centre_after_s) * 1_000);
        }
        let scheduled = self.directory.duty_schedule(self.site);
        let cause = &raised.cause;
        let is_urgent = cause.level.is_some() || cause.order.is_some() || cause.station.is_some();
        let usual = (policy.is_some() || is_urgent).then_some(USUAL_DELAY_MS);
        let delay_ms = scheduled.map(|one| u64::from(one.alarm_after_s) * 1_000).or(usual)?;
        Some(delay_ms.max(GATHER_DELAY_MS))
    }

    fn is_ringing(&self, call: &Escalation) -> bool {
        call.site == *self.site && call.run.is_some_and(|run| self.running.contains(&run))
    }

    /// When an alarm that shared this call was last acknowledged.
    fn answered(&self, call: &Escalation) -> Option<WallMs> {
        let run = call.run?;
        let alarms = self.alarms.iter().map(|(_, alarm)| alarm);
        let shared =
            alarms.filter(|alarm| alarm.escalations.iter().any(|one| one.run == Some(run)));
        shared.filter_map(|alarm| Some(alarm.acknowledged.as_ref()?.0)).max()
    }

    /// An alarm's next call, and whether its time has come. A round has `stages` calls.
    fn next_call(
        &self,
        alarm: &Alarm,
        raised: &RaisedAlarm,
        policy: &EscalationPolicy,
        stages: usize,
    ) -> Option<(u8, bool)> {
        // A clock that was set back must not postpone a call.
        let age_ms = |at: WallMs| self.now.0.abs_diff(at.0);
        let since = alarm.shelving.as_ref().map_or(raised.at, |one| one.until.max(raised.at));
        let own = alarm.escalations.iter().filter(|one| {
            one.site == *self.site
                && one.at.since(self.now) <= CALL_AHEAD_MAX_MS
                && (alarm.shelving.is_none() || one.at >= since)
        });
        let mut calls = own.filter_map(|one| match one.stage {
            AlarmStage::Call(stage) => Some((stage, one)),
            AlarmStage::Plan | AlarmStage::Conference => None,
        });
        let Some(first) = calls.next() else {
            return Some((0, age_ms(since) >= self.delay_ms(raised)?));
        };
        let (stage, last) = calls.next_back().unwrap_or(first);
        let (is_over, waited_ms) = (!self.is_ringing(last), self.now.since(last.at));
        let next_after_ms = u64::from(policy.next_after_s) * 1_000;
        if let Some(at) = self.answered(last).filter(|_| is_over && usize::from(stage) < stages) {
            return Some((stage, age_ms(at) >= HANG_UP_DELAY_MS));
        }
        if let Some(next) = stage.checked_add(1).filter(|next| usize::from(*next) < stages) {
            return Some((next, is_over || waited_ms >= next_after_ms));
        }
        let is_ahead = |one: &Escalation| one.at.since(self.now) > CALL_AHEAD_MAX_MS;
        let was_set_back =
            alarm.escalations.iter().any(|one| one.site == *self.site && is_ahead(one));
        let pause_ms = match self.now.since(first.1.at) < FAST_ROUNDS_MAX_MS {
            _ if was_set_back => next_after_ms.min(SET_BACK_ROUND_INTERVAL_MS),
            true => next_after_ms,
            false => next_after_ms.max(SLOW_ROUND_INTERVAL_MS),
        };
        Some((0, is_over && waited_ms >= pause_ms))
    }

    fn call(&self) -> Option<DueResponse> {
        let policy = self.policy();
        let mut rosters = vec![RosterName::SiteDuty];
        for roster in self.called_up.iter().chain(&policy.rosters) {
            rosters.extend((!rosters.contains(roster)).then(|| roster.clone()));
        }
        let waiting =
            self.active().into_iter().filter(|(_, alarm, _)| alarm.acknowledged.is_none());
        let waiting = waiting.filter_map(|(id, alarm, raised)| {
            let (stage, is_due) = self.next_call(alarm, raised, &policy, rosters.len())?;
            Some((id, raised, stage, is_due))
        });
        let waiting: Vec<_> = waiting.collect();
        let is_free = |stage: &u8| {
            let mut calls = self.alarms.iter().flat_map(|(_, alarm)| &alarm.escalations);
            !calls.any(|one| one.stage == AlarmStage::Call(*stage) && self.is_ringing(one))
        };
        let stage = waiting.iter().filter(|one| one.3).map(|one| one.2).filter(is_free).min()?;
        // Another site has its own time first, unless that is over for one of its alarms.
        let is_late = |site: &SiteId| {
            site == self.site || waiting.iter().any(|one| one.3 && one.1.site == *site)
        };
        let told: Vec<_> =
            waiting.iter().filter(|one| one.2 <= stage && is_late(&one.1.site)).collect();
        let (alarm, gravest, ..) = **told.first()?;
        let mut text = "值班告警。".to_owned();
        text.extend(told.iter().take(SPOKEN_MAX).map(|one| spoken_words(one.1)));
        if told.len() > SPOKEN_MAX {
            text +=
                &format!("另有 {} 条告警，将再次来电，也可在控制台确认。", told.len() - SPOKEN_MAX);
        }
        let action = AlarmAction::Call { roster: rosters.get(usize::from(stage))?.clone(), text };
        let response = AlarmResponse { alarm, level: level_of(gravest), action };
        let alarms = told.iter().map(|one| one.0).collect();
        Some(DueResponse { stage: AlarmStage::Call(stage), alarms, response })
    }
}

#[cfg(test)]
mod tests {
    use std::ops::Range;

    use weir_model::directory::read;
    use weir_model::id::NodeId;
    use weir_model::record::{RecordEntry, RecordState};

    use super::*;
    use crate::alarm::{AlarmCause, AlarmEvent};

    const DIRECTORY: &str = r#"
        site = [
            { id = "HQ", name_zh = "总部", prefix = "1", class = "headquarters", nodes = [] },
            { id = "R3", name_zh = "青峰", prefix = "5", class = "reservoir", nodes = [] },
        ]
        person = [{ id = "lin", name = "林" }]
        roster = [{ id = "leaders", members = [{ person = "lin" }] }]
        escalation = [
            { site = "R3", rosters = ["leaders"], auto_start = ["blue"], conference_from = "red" },
        ]
        [[plan]]
        id = "P-30"
        name_zh = "蓝"
        name_en = "Blue"
        level = "blue"
        authority = ["commander"]
        step = [{ id = "wait", kind = "delay", s = 1 }]
    "#;

    #[derive(Default)]
    struct Night {
        alarms: Vec<OpenAlarm>,
        running: Vec<ActivationId>,
        /// The text of the last call.
        said: String,
    }

    impl Night {
        fn write(&mut self, id: RecordId, site: &str, second: u64, event: AlarmEvent) {
            if self.alarms.iter().all(|(known, _)| *known != id) {
                self.alarms.push((id, Alarm::default()));
            }
            let (site, at, who) =
                (site.parse().unwrap(), WallMs(second * 1_000), "lin".parse().ok());
            let texts = vec![format!("{} 号站水位高", id.0[0])];
            let entry = RecordEntry { node: NodeId(1), site, at, who, event, texts };
            self.alarms.iter_mut().find(|(known, _)| *known == id).unwrap().1.fold(entry);
        }

        fn raise(&mut self, nth: u8, second: u64, level: Level, plan: Option<&str>) {
            let cause = AlarmCause {
                station: "s".parse().ok(),
                level: Some(level),
                plan: plan.map(|plan| plan.parse().unwrap()),
                told: vec!["HQ".parse().unwrap()],
                ..AlarmCause::default()
            };
            self.write(
                RecordId([nth; 16]),
                "R3",
                second,
                AlarmEvent::Raised { kind: "reading".into(), cause },
            );
        }

        /// What a site orders at that second, each with the number of its alarms.
        fn orders(&mut self, site: &str, second: u64) -> Vec<(AlarmStage, usize)> {
            let (directory, id, now) =
                (read(DIRECTORY).unwrap(), site.parse().unwrap(), WallMs(second * 1_000));
            let mut ordered = Vec::new();
            loop {
                let (alarms, running) = (&self.alarms, &self.running);
                let escalator = Escalator {
                    site: &id,
                    directory: &directory,
                    alarms,
                    running,
                    called_up: &[],
                    has_telephones: true,
                    now,
                };
                let Some(DueResponse { stage, alarms, response }) = escalator.next() else {
                    return ordered;
                };
                if let AlarmAction::Call { text, .. } = response.action {
                    self.said = text;
                }
                let run =
                    ActivationId((u128::from(second) * 100 + ordered.len() as u128).to_be_bytes());
                self.running.push(run);
                ordered.push((stage, alarms.len()));
                for alarm in alarms {
                    self.write(
                        alarm,
                        site,
                        second,
                        AlarmEvent::Escalated { stage, run: Some(run) },
                    );
                }
            }
        }
    }

    #[test]
    fn twenty_gauges_are_one_flood_and_one_call_to_the_shift_the_leaders_and_the_centre() {
        let mut night = Night::default();
        (0..20).for_each(|nth| night.raise(nth, nth.into(), Level::Yellow, None));
        assert!(floods(&night.alarms).iter().filter(|(_, first)| first.0 == [0; 16]).count() == 20);
        assert_eq!(night.orders("R3", 59), []);
        assert_eq!(night.orders("R3", 60), [(AlarmStage::Call(0), 20)]);
        assert_eq!(night.orders("R3", 239), []);
        assert_eq!(night.orders("R3", 240), [(AlarmStage::Call(1), 20)]);
        assert_eq!((night.orders("R3", 599), night.orders("HQ", 599)), (vec![], vec![]));
        assert_eq!(night.orders("HQ", 600), [(AlarmStage::Call(0), 20)]);
    }

    /// The minutes at which a site rings, and whom, if every call ends unanswered at once.
    fn unanswered(night: &mut Night, site: &str, minutes: Range<u64>) -> Vec<(u64, AlarmStage)> {
        let mut calls = Vec::new();
        for minute in minutes {
            night.running.clear();
            calls.extend(night.orders(site, minute * 60).iter().map(|one| (minute, one.0)));
        }
        calls
    }

    #[test]
    fn an_alarm_that_nobody_takes_rings_in_rounds_until_it_is_cleared() {
        let (mut night, [shift, leaders]) = (Night::default(), [0, 1].map(AlarmStage::Call));
        night.raise(1, 0, Level::Orange, None);
        let first = [(1, shift), (2, leaders), (5, shift), (6, leaders), (9, shift)];
        assert_eq!(unanswered(&mut night, "R3", 0..10), first);
        let day = unanswered(&mut night, "R3", 10..1_440);
        assert!(day.windows(2).all(|pair| pair[1].0 - pair[0].0 <= 10), "{day:?}");
        assert!(day.last().unwrap().0 >= 1_430 && day.len() < 300, "{day:?}");
        night.write(RecordId([1; 16]), "R3", 86_400, AlarmEvent::Cleared);
        assert_eq!(unanswered(&mut night, "R3", 1_440..1_500), []);
    }

    #[test]
    fn an_alarm_rings_however_late_a_site_learns_of_it() {
        let mut night = Night::default();
        night.raise(1, 0, Level::Red, None);
        for site in ["R3", "HQ"] {
            assert_eq!(night.orders(site, 50_000), [(AlarmStage::Call(0), 1)]);
        }
    }

    #[test]
    fn a_clock_that_is_set_back_neither_postpones_the_calls_nor_hurries_them() {
        let (mut night, [shift, leaders]) = (Night::default(), [0, 1].map(AlarmStage::Call));
        night.raise(1, 7_200, Level::Orange, None);
        assert_eq!(unanswered(&mut night, "R3", 120..123).len(), 2);
        assert_eq!(unanswered(&mut night, "R3", 63..68), [(63, shift), (64, leaders), (67, shift)]);
    }

    #[test]
    fn a_station_that_is_blind_rings_at_a_site_without_any_settings() {
        let mut night = Night::default();
        let cause = AlarmCause { station: "s".parse().ok(), ..AlarmCause::default() };
        let raised = AlarmEvent::Raised { kind: "station_silent".into(), cause };
        night.write(RecordId([1; 16]), "HQ", 0, raised);
        assert_eq!(night.orders("HQ", 60), [(AlarmStage::Call(0), 1)]);
    }

    #[test]
    fn key_1_acknowledges_what_was_read_out_and_the_same_people_are_rung_for_the_rest() {
        let mut night = Night::default();
        (1..=5).for_each(|nth| night.raise(nth, 0, Level::Yellow, None));
        night.raise(15, 0, Level::Orange, None);
        let press = |night: &mut Night, second| {
            let heard = night.alarms.iter().filter(|(_, alarm)| was_spoken(&night.said, alarm));
            let heard: Vec<u8> = heard.map(|(id, _)| id.0[0]).collect();
            for nth in &heard {
                night.write(RecordId([*nth; 16]), "R3", second, AlarmEvent::Acknowledged);
            }
            night.running.clear();
            heard
        };
        assert_eq!(night.orders("R3", 60), [(AlarmStage::Call(0), 6)]);
        assert!(night.said.contains("另有 2 条"), "{}", night.said);
        assert_eq!(press(&mut night, 90), [1, 2, 3, 15]);
        assert_eq!(night.orders("R3", 91), []);
        assert_eq!(night.orders("R3", 92), [(AlarmStage::Call(0), 2)]);
        assert_eq!(press(&mut night, 110), [4, 5]);
        assert_eq!(night.orders("R3", 900), []);
    }

    #[test]
    fn only_the_levels_that_the_policy_names_start_a_plan_or_a_conference() {
        let mut night = Night::default();
        night.raise(1, 0, Level::Orange, Some("P-30"));
        assert_eq!(night.orders("R3", 1), []);
        night.raise(2, 2, Level::Blue, Some("P-30"));
        night.raise(3, 2, Level::Red, None);
        assert_eq!(night.orders("R3", 2), [(AlarmStage::Plan, 1), (AlarmStage::Conference, 1)]);
        night.raise(4, 9, Level::Red, None);
        assert_eq!(night.orders("R3", 9), []);
    }

    #[test]
    fn a_shelved_alarm_rings_again_after_its_end_and_an_acknowledged_one_never() {
        let mut night = Night::default();
        night.raise(1, 0, Level::Yellow, None);
        night.write(RecordId([1; 16]), "R3", 10, AlarmEvent::Shelved { until: WallMs(7_200_000) });
        assert_eq!(night.orders("R3", 7_199), []);
        assert_eq!(night.orders("R3", 7_260), [(AlarmStage::Call(0), 1)]);
        night.write(RecordId([1; 16]), "HQ", 7_270, AlarmEvent::Acknowledged);
        assert_eq!(night.orders("R3", 9_000), []);
    }
}
