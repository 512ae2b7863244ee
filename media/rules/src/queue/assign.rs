//! Which agent gets which caller. Tickets take turns: one is told its agent only when those
//! before it have theirs, so neither a slow link nor a refused claim lets a later caller pass.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use weir_model::directory::{AgentOrder, CallQueue};
use weir_model::id::SiteId;

use super::agent::AgentStatus;
use super::figures::QueueFigures;
use super::report::{Advice, AgentReport, QueueReport, TicketAdvice, TicketId, TicketReport};
use super::site::Queues;

/// How long a ticket that has not claimed its advised agent may block later tickets.
const TURN_TIMEOUT_MS: u64 = 12_000;

/// Since when it has been the turn of each ticket that was told an agent.
pub(super) type Turns = BTreeMap<(SiteId, TicketId), u64>;

type AgentsByNumber<'a> = BTreeMap<&'a str, (&'a SiteId, &'a AgentReport)>;

/// The advice for the tickets of one site. Whoever has waited longest, in whichever queue and at
/// whichever site, chooses first.
pub(super) fn advise(
    queues: &Queues,
    reports: &[(SiteId, QueueReport)],
    asker: &SiteId,
    now_ms: u64,
    turns: &mut Turns,
) -> Advice {
    let (mut agents, mut tickets) = (AgentsByNumber::new(), Vec::new());
    let mut figures: BTreeMap<&str, QueueFigures> = BTreeMap::new();
    for (site, report) in reports {
        agents.extend(report.agents.iter().map(|one| (one.number.as_str(), (site, one))));
        for (queue, of_queue) in &report.tickets {
            tickets.extend(of_queue.iter().map(|ticket| (site, queue.as_str(), ticket)));
        }
        report.figures.iter().for_each(|(queue, one)| figures.entry(queue).or_default().add(one));
    }
    tickets.sort_by_key(|(site, _, ticket)| (Reverse(ticket.waited_ms), *site, ticket.id));
    let mut taken: BTreeSet<&str> =
        tickets.iter().filter_map(|(_, _, ticket)| ticket.agent.as_deref()).collect();
    let (mut advice, mut waiting) = (Advice::new(), BTreeMap::<&str, u32>::new());
    let earlier_turns = std::mem::take(turns);
    // Agents who could take a caller that has yet to claim his own.
    let (mut held, mut holding) = (BTreeSet::<&str>::new(), BTreeSet::new());
    for (site, number, ticket) in tickets {
        let Some(queue) = queues.get(number) else { continue };
        let mut one = TicketAdvice { is_staffed: true, ..TicketAdvice::default() };
        let key = (site.clone(), ticket.id);
        let mut since_ms = earlier_turns.get(&key).copied();
        let mut keeps_turn = !ticket.skipped.is_empty();
        if ticket.agent.is_none() {
            let known = queue.agents.iter().filter_map(|agent| agents.get(agent.as_str()));
            let near = known.filter(|(at, _)| *at == site || !ticket.is_local_only);
            let working: Vec<&AgentReport> =
                near.map(|(_, agent)| *agent).filter(|agent| agent.status.is_working()).collect();
            let agent = best(queue, ticket, &working, &taken);
            taken.extend(agent);
            let told = agent.filter(|agent| !held.contains(agent));
            since_ms = since_ms.or(told.map(|_| now_ms));
            keeps_turn |= agent.is_some();
            let is_overdue = since_ms.is_some_and(|at_ms| now_ms.abs_diff(at_ms) > TURN_TIMEOUT_MS);
            if agent.is_some() && !is_overdue && holding.insert(number) {
                held.extend(queue.agents.iter().map(|one| one.as_str()));
            }
            let ahead = waiting.entry(number).or_default();
            let handle_ms = figures.get(number).and_then(QueueFigures::average_handle_ms);
            one = TicketAdvice {
                agent: told.map(str::to_owned),
                ahead: *ahead,
                expected_s: handle_ms
                    .and_then(|each_ms| expected_s(*ahead, each_ms, working.len())),
                is_staffed: !working.is_empty(),
            };
            *ahead += u32::from(agent.is_none());
        }
        turns.extend(since_ms.filter(|_| keeps_turn).map(|since_ms| (key, since_ms)));
        if site == asker {
            advice.insert(ticket.id, one);
        }
    }
    advice
}

/// One of so many agents finishes every `handle_ms / agents`.
fn expected_s(ahead: u32, handle_ms: u64, agents: usize) -> Option<u32> {
    let all_ms = handle_ms.saturating_mul(u64::from(ahead) + 1);
    u32::try_from(all_ms.checked_div(agents as u64)?.div_ceil(1_000)).ok()
}

fn best<'a>(
    queue: &CallQueue,
    ticket: &TicketReport,
    working: &[&'a AgentReport],
    taken: &BTreeSet<&str>,
) -> Option<&'a str> {
    let skilled = ticket.skill.as_ref().and_then(|skill| queue.skills.get(skill));
    let rank = |agent: &AgentReport| {
        skilled.unwrap_or(&queue.agents).iter().position(|one| one.as_str() == agent.number)
    };
    // Nobody waits for a skill that nobody has.
    let insists = ticket.waited_ms < u64::from(queue.skill_wait_s) * 1_000
        && working.iter().any(|agent| rank(agent).is_some());
    let free = working.iter().filter(|agent| {
        agent.status == AgentStatus::Free
            && !taken.contains(agent.number.as_str())
            && !ticket.skipped.contains(&agent.number)
            && (!insists || rank(agent).is_some())
    });
    let best = free.min_by_key(|agent| {
        let first = match queue.order {
            AgentOrder::LongestIdle => 0,
            AgentOrder::FewestCalls => agent.calls.into(),
            AgentOrder::InTurn => u64::MAX - agent.claimed_ago_ms.unwrap_or(u64::MAX),
            AgentOrder::BySkill => rank(agent).unwrap_or_default() as u64,
        };
        (rank(agent).is_none(), first, Reverse(agent.for_ms))
    });
    best.map(|agent| agent.number.as_str())
}
