//! The metrics of alarms, shifts, roll calls and emergency mode.

use std::sync::atomic::Ordering;

use weir_core::clock_and_random;
use weir_dispatch::alarm::Alarm;
use weir_ops::{Counted, Metrics, Scrape};

use crate::alarms::metrics::OrderAndResponseMetrics;
use crate::replay::metrics::ReplayMetrics;
use crate::state::DutyApi;
use crate::user_task_state::TaskMetrics;

#[derive(Debug, Default)]
pub struct DutyMetrics {
    /// Active alarms of this node's site.
    alarms_active: u64,
    alarms_unacknowledged: u64,
    /// Since the oldest of each was raised; shelved alarms are left out.
    alarm_active_age_s: u64,
    alarm_unacknowledged_age_s: u64,
    emergency_mode: bool,
    duty_officers: u64,
    /// Roll calls of this site's duty room, by whether somebody answered.
    roll_calls: Vec<Counted>,
    deadlines: OrderAndResponseMetrics,
    tasks: TaskMetrics,
    replays: ReplayMetrics,
}

impl Metrics for DutyMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge(
            "weir_alarms_active",
            "Alarms of the site that are not cleared.",
            self.alarms_active,
        );
        let help = "Alarms of the site that nobody has acknowledged.";
        scrape.gauge("weir_alarms_unacknowledged", help, self.alarms_unacknowledged);
        let help = "Age of the site's oldest alarm that is neither cleared nor shelved.";
        scrape.gauge("weir_alarms_oldest_active_seconds", help, self.alarm_active_age_s);
        let help = "Age of the site's oldest alarm that is neither acknowledged nor shelved.";
        let age_s = self.alarm_unacknowledged_age_s;
        scrape.gauge("weir_alarms_oldest_unacknowledged_seconds", help, age_s);
        let help = "Officers of the site's current shift.";
        scrape.gauge("weir_duty_officers", help, self.duty_officers);
        let help = "Roll calls of the site's duty room.";
        scrape.counter_by("weir_roll_calls_total", help, "result", &self.roll_calls);
        let help = "1 while the site is in emergency mode.";
        scrape.gauge("weir_emergency_mode", help, self.emergency_mode);
        self.deadlines.report(scrape);
        self.tasks.report(scrape);
        self.replays.report(scrape);
    }
}

pub(crate) fn measure(api: &DutyApi) -> DutyMetrics {
    let open = api.records.alarms();
    let is_ours =
        |alarm: &&Alarm| alarm.raised.as_ref().is_some_and(|one| one.site == api.config.site);
    let ours = || open.iter().map(|(_, alarm)| alarm).filter(is_ours);
    let active = || ours().filter(|alarm| alarm.cleared().is_none());
    let unacknowledged = || ours().filter(|alarm| alarm.acknowledged.is_none());
    let team = api.records.on_duty(&api.directory(), clock_and_random::wall());
    DutyMetrics {
        alarms_active: active().count() as u64,
        alarms_unacknowledged: unacknowledged().count() as u64,
        alarm_active_age_s: oldest_s(active()),
        alarm_unacknowledged_age_s: oldest_s(unacknowledged()),
        emergency_mode: api.records.is_emergency_mode(),
        duty_officers: team.officers.len() as u64,
        roll_calls: vec![
            ("answered", api.roll_calls.answered.load(Ordering::Relaxed)),
            ("missed", api.roll_calls.missed.load(Ordering::Relaxed)),
        ],
        deadlines: *api.deadlines.borrow(),
        tasks: api.user_tasks.metrics.borrow().clone(),
        replays: api.replays.measure(),
    }
}

/// How long ago the oldest alarm that is not shelved was raised; 0 without one.
fn oldest_s<'a>(alarms: impl Iterator<Item = &'a Alarm>) -> u64 {
    let now = clock_and_random::wall();
    let raised = alarms.filter(|one| one.shelved(now).is_none()).flat_map(|one| &one.raised);
    raised.map(|one| now.since(one.at) / 1_000).max().unwrap_or(0)
}
