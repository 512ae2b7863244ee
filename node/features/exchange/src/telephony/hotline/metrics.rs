//! What `/metrics` says of this node's callers and agents. Each node reports only its own, so sums
//! over the nodes count nobody twice.

use weir_media::queue::{AgentStatus, QueueFigures, TicketReport};
use weir_model::directory::PauseReason;
use weir_ops::MetricKind::{Counter, Gauge};
use weir_ops::{Counted, Metrics, Scrape};

use super::{Hotline, now_ms};

const STATUSES: [AgentStatus; 8] = [
    AgentStatus::SignedOut,
    AgentStatus::Free,
    AgentStatus::Ringing,
    AgentStatus::Talking,
    AgentStatus::WrapUp,
    AgentStatus::Paused(PauseReason::Other),
    AgentStatus::Busy,
    AgentStatus::Unavailable,
];

#[derive(Debug, Default)]
struct QueueReading {
    number: String,
    waiting: u64,
    longest_wait_ms: u64,
    call_backs_owed: u64,
    /// By their fate.
    callers: Vec<Counted>,
    answered_in_time: u64,
    abandoned_short: u64,
    waited_ms: u64,
    /// By how the agent left them.
    handled: Vec<Counted>,
    handle_ms: u64,
}

#[derive(Debug, Default)]
pub(crate) struct QueuesReading {
    queues: Vec<QueueReading>,
    /// By status.
    agents: Vec<Counted>,
    /// Milliseconds, by what they were spent on.
    agent_time: Vec<Counted>,
}

impl Metrics for QueuesReading {
    fn report(&self, scrape: &mut Scrape) {
        let mut each = |kind, name, help, value: fn(&QueueReading) -> f64| {
            let series = self.queues.iter().map(|one| ([one.number.as_str()], value(one)));
            scrape.family(kind, name, help, ["queue"], series);
        };
        let help = "Callers on the line at this node.";
        each(Gauge, "weir_queue_waiting", help, |one| one.waiting as f64);
        let help = "Callers who wait to be called.";
        each(Gauge, "weir_queue_call_backs_owed", help, |one| one.call_backs_owed as f64);
        let help = "Answered within the target.";
        each(Counter, "weir_queue_answered_in_time_total", help, |one| one.answered_in_time as f64);
        let help = "Hung up within five seconds.";
        each(Counter, "weir_queue_abandoned_short_total", help, |one| one.abandoned_short as f64);
        let help = "Of callers whose wait is over.";
        each(Counter, "weir_queue_wait_seconds_total", help, |one| seconds(one.waited_ms));
        let help = "Talk, hold and wrap-up.";
        each(Counter, "weir_queue_handle_seconds_total", help, |one| seconds(one.handle_ms));
        let help = "Of callers on the line.";
        each(Gauge, "weir_queue_longest_wait_seconds", help, |one| seconds(one.longest_wait_ms));
        let mut split = |name, help, label, counts: fn(&QueueReading) -> &[Counted]| {
            let series = self.queues.iter().flat_map(|one| {
                counts(one).iter().map(|&(word, count)| ([one.number.as_str(), word], count))
            });
            scrape.family(Counter, name, help, ["queue", label], series);
        };
        let help = "Callers, by how their wait ended.";
        split("weir_queue_callers_total", help, "fate", |one| &one.callers);
        let help = "Calls, by how their agent left them.";
        split("weir_queue_handled_total", help, "ending", |one| &one.handled);
        scrape.gauge_by("weir_agents", "Agents of this site.", "status", &self.agents);
        let time = self.agent_time.iter().map(|&(state, ms)| ([state], seconds(ms)));
        let help = "Time of this site's agents.";
        scrape.family(Counter, "weir_agent_seconds_total", help, ["state"], time);
    }
}

fn seconds(ms: u64) -> f64 {
    ms as f64 / 1_000.0
}

fn queue(number: &str, tickets: &[TicketReport], sums: &QueueFigures) -> QueueReading {
    let on_the_line = || tickets.iter().filter(|ticket| !ticket.is_call_back);
    let by_agent = sums.transferred.saturating_add(sums.agent_hung_up);
    QueueReading {
        number: number.to_owned(),
        waiting: on_the_line().count() as u64,
        longest_wait_ms: on_the_line().map(|ticket| ticket.waited_ms).max().unwrap_or(0),
        call_backs_owed: tickets.iter().filter(|ticket| ticket.is_call_back).count() as u64,
        callers: vec![
            ("answered", sums.answered),
            ("abandoned", sums.abandoned),
            ("overflowed", sums.overflowed),
            ("call_back", sums.call_backs),
            ("turned_away", sums.turned_away),
        ],
        answered_in_time: sums.answered_in_time,
        abandoned_short: sums.abandoned_short,
        waited_ms: sums.waited_ms,
        handled: vec![
            ("caller_hung_up", sums.handled.saturating_sub(by_agent)),
            ("agent_hung_up", sums.agent_hung_up),
            ("transferred", sums.transferred),
        ],
        handle_ms: sums.handle_ms,
    }
}

impl Hotline {
    pub(crate) fn reading(&self) -> QueuesReading {
        let (homes, now_ms) = (self.homes(), now_ms());
        if homes.is_empty() {
            return QueuesReading::default();
        }
        let state = self.look();
        let (site, (totals, time)) = (&state.site, state.site.totals());
        let tickets = homes.iter().flat_map(|home| site.report(now_ms, home).tickets);
        let tickets: std::collections::BTreeMap<_, _> = tickets.collect();
        let queues = site.queues().keys().map(|number| {
            let sums = totals.get(number).copied().unwrap_or_default();
            queue(number, tickets.get(number).map_or(&[], Vec::as_slice), &sums)
        });
        let count = |word| site.agents(now_ms).filter(|one| one.status.word() == word).count();
        QueuesReading {
            queues: queues.collect(),
            agents: STATUSES.map(|status| (status.word(), count(status.word()) as u64)).into(),
            agent_time: vec![("handling", time.handle_ms), ("idle", time.idle_ms)],
        }
    }
}
