//! What `/metrics` says of this node's callers and agents.

use weir_media::queue::{AgentStatus, QueueFigures, TicketReport};
use weir_model::directory::PauseReason;
use weir_ops::{QueueReading, QueuesReading};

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
    pub fn reading(&self) -> QueuesReading {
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
