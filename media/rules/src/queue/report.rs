//! What sites tell each other of queues. Times are ages, so that clocks need not agree.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use weir_model::id::SiteId;

use super::agent::AgentStatus;
use super::figures::{AgentTime, QueueFigures};

/// Unique among the tickets of one site.
pub type TicketId = u32;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketReport {
    pub id: TicketId,
    pub waited_ms: u64,
    pub skill: Option<String>,
    /// Who is being rung for it.
    pub agent: Option<String>,
    /// Who could not be had for it a moment ago.
    pub skipped: Vec<String>,
    /// The call has come from another site already, and is led to no third.
    pub is_local_only: bool,
    pub is_call_back: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentReport {
    pub number: String,
    pub status: AgentStatus,
    /// In this status.
    pub for_ms: u64,
    /// `None`: never.
    pub claimed_ago_ms: Option<u64>,
    /// Today's calls. `time` also covers today only.
    pub calls: u32,
    pub time: AgentTime,
}

/// All that one site has of the queues of one other site. It replaces the one before.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueReport {
    /// By queue.
    pub tickets: BTreeMap<String, Vec<TicketReport>>,
    pub agents: Vec<AgentReport>,
    /// Today's figures by queue.
    pub figures: BTreeMap<String, QueueFigures>,
}

impl QueueReport {
    /// As it would read so much later, if nothing happened.
    pub(super) fn aged(mut self, by_ms: u64) -> Self {
        let tickets = self.tickets.values_mut().flatten().map(|ticket| &mut ticket.waited_ms);
        let agents = self.agents.iter_mut();
        let agents = agents.flat_map(|one| one.claimed_ago_ms.iter_mut().chain([&mut one.for_ms]));
        tickets.chain(agents).for_each(|age_ms| *age_ms = age_ms.saturating_add(by_ms));
        self
    }

    /// A report that was late on its way makes its callers look younger than an earlier one did.
    pub(super) fn keep_longer_waits(&mut self, earlier: &Self, passed_ms: u64) {
        let known = earlier.tickets.values().flatten();
        let known: BTreeMap<_, _> = known.map(|one| (one.id, one.waited_ms)).collect();
        for ticket in self.tickets.values_mut().flatten() {
            let waited_ms = known.get(&ticket.id).map_or(0, |ms| ms.saturating_add(passed_ms));
            ticket.waited_ms = ticket.waited_ms.max(waited_ms);
        }
    }

    /// Whether it says what the other does not, beside that time has passed.
    pub fn differs_from(&self, other: &Self) -> bool {
        fn agents(report: &QueueReport) -> impl Iterator<Item = (&str, AgentStatus, u32)> {
            report.agents.iter().map(|one| (one.number.as_str(), one.status, one.calls))
        }
        fn tickets(report: &QueueReport) -> impl Iterator<Item = (TicketId, &Option<String>)> {
            report.tickets.values().flatten().map(|one| (one.id, &one.agent))
        }
        self.figures != other.figures
            || !agents(self).eq(agents(other))
            || !tickets(self).eq(tickets(other))
    }

    /// Whether somebody waits for an agent.
    pub fn wants_advice(&self) -> bool {
        self.tickets.values().flatten().any(|ticket| ticket.agent.is_none())
    }

    /// Whether it is worth repeating: it has callers, or agents who could take them.
    pub fn is_active(&self) -> bool {
        !self.tickets.is_empty()
            || self.agents.iter().any(|one| one.status != AgentStatus::SignedOut)
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketAdvice {
    /// Whom to claim now.
    pub agent: Option<String>,
    /// Callers before this one for whom nobody is being rung.
    pub ahead: u32,
    /// `None`: no call was handled today to tell it by.
    pub expected_s: Option<u32>,
    /// Some agent who could take it is signed in and not paused.
    pub is_staffed: bool,
}

/// The answer to a report.
pub type Advice = BTreeMap<TicketId, TicketAdvice>;

/// One queue over all sites that are heard.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueOverview {
    /// The longest wait first.
    pub tickets: Vec<(SiteId, TicketReport)>,
    pub agents: Vec<AgentReport>,
    pub figures: QueueFigures,
}

impl QueueOverview {
    pub fn agent_time(&self) -> AgentTime {
        let mut sum = AgentTime::default();
        self.agents.iter().for_each(|agent| sum.add(agent.time));
        sum
    }
}
