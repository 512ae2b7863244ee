//! All that one site knows of queues: its tickets, its agents, and what other sites have reported
//! about the queues that are its own.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use weir_model::directory::CallQueue;
use weir_model::id::SiteId;

use super::agent::{Agent, AgentActivity, Claim, RingOutcome};
use super::assign::advise;
use super::figures::{AgentTime, CallerFate, QueueFigures};
use super::report::{Advice, AgentReport, QueueOverview, QueueReport, TicketId, TicketReport};

/// Of all queues, call backs too.
const TICKETS_MAX: usize = 1_000;
/// A site with callers reports twice a second; an agent is kept for them no longer than this.
const TICKETS_TIMEOUT_MS: u64 = 4_000;
/// One with agents only, every ten seconds.
const AGENTS_TIMEOUT_MS: u64 = 25_000;
/// So long an agent who could not be had for a caller is not asked for him again.
const SKIPPED_TIMEOUT_MS: u64 = 2_000;
const MS_PER_HOUR: u64 = 3_600_000;
/// Days begin at midnight in China.
const HOURS_EAST: u64 = 8;

/// By number.
pub type Queues = BTreeMap<String, CallQueue>;

/// A caller's place in a queue.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Ticket {
    pub queue: String,
    pub arrived_ms: u64,
    pub skill: Option<String>,
    pub is_local_only: bool,
    pub is_call_back: bool,
}

#[derive(Debug)]
struct TicketEntry {
    ticket: Ticket,
    agent: Option<String>,
    /// Each until when.
    skipped: BTreeMap<String, u64>,
    /// The caller is being sent elsewhere, and may come back.
    is_suspended: bool,
}

/// See the module. Times are milliseconds of Unix time.
#[derive(Debug)]
pub struct QueueSite {
    own: SiteId,
    queues: Queues,
    tickets: BTreeMap<TicketId, TicketEntry>,
    last_ticket: TicketId,
    agents: BTreeMap<String, Agent>,
    /// Each with when it came.
    reports: BTreeMap<SiteId, (u64, QueueReport)>,
    day: u64,
    today: BTreeMap<String, QueueFigures>,
    total: BTreeMap<String, QueueFigures>,
    total_time: AgentTime,
}

fn day_of(now_ms: u64) -> u64 {
    (now_ms / MS_PER_HOUR + HOURS_EAST) / 24
}

impl QueueSite {
    pub fn new(own: SiteId, now_ms: u64) -> Self {
        Self {
            own,
            queues: Queues::new(),
            tickets: BTreeMap::new(),
            last_ticket: 0,
            agents: BTreeMap::new(),
            reports: BTreeMap::new(),
            day: day_of(now_ms),
            today: BTreeMap::new(),
            total: BTreeMap::new(),
            total_time: AgentTime::default(),
        }
    }

    pub fn queues(&self) -> &Queues {
        &self.queues
    }

    pub fn set_queues(&mut self, queues: Queues) {
        self.total.retain(|queue, _| queues.contains_key(queue));
        self.queues = queues;
    }

    /// `activities`: of every agent of this site, by number.
    pub fn look(&mut self, now_ms: u64, activities: BTreeMap<String, AgentActivity>) {
        self.agents.retain(|number, _| activities.contains_key(number));
        for (number, activity) in activities {
            let agent = self.agents.entry(number).or_insert_with(|| Agent::new(now_ms));
            let progress = agent.look(now_ms, activity);
            self.total_time.add(progress.time);
            if let Some((queue, figures)) = progress.handled {
                self.count(&queue, &figures);
            }
        }
        if std::mem::replace(&mut self.day, day_of(now_ms)) != self.day {
            self.today.clear();
            self.reports.values_mut().for_each(|(_, report)| report.figures.clear());
            for agent in self.agents.values_mut() {
                (agent.calls, agent.time) = Default::default();
            }
        }
    }

    fn count(&mut self, queue: &str, figures: &QueueFigures) {
        for sums in [&mut self.today, &mut self.total] {
            sums.entry(queue.to_owned()).or_default().add(figures);
        }
    }

    pub fn has_room(&self, queue: &str) -> bool {
        let tickets = self.tickets.values().map(|entry| &entry.ticket);
        let on_the_line = tickets.filter(|ticket| ticket.queue == queue && !ticket.is_call_back);
        self.queues.get(queue).is_some_and(|queue| on_the_line.count() < queue.callers_max as usize)
    }

    /// `None`: the queue is full at this site. `is_resumed`: he had his place before.
    pub fn enter(&mut self, ticket: Ticket, is_resumed: bool) -> Option<TicketId> {
        let has_room = self.has_room(&ticket.queue) || is_resumed;
        if !has_room
            || !self.queues.contains_key(&ticket.queue)
            || self.tickets.len() >= TICKETS_MAX
        {
            return None;
        }
        self.last_ticket = self.last_ticket.wrapping_add(1);
        let entry =
            TicketEntry { ticket, agent: None, skipped: BTreeMap::new(), is_suspended: false };
        self.tickets.insert(self.last_ticket, entry);
        Some(self.last_ticket)
    }

    pub fn leave(&mut self, id: TicketId) {
        self.tickets.remove(&id);
    }

    /// A caller's wait is over. `None`: it never began.
    pub fn count_caller(&mut self, queue: &str, fate: CallerFate, waited_ms: Option<u64>) {
        let target_s = self.queues.get(queue).map_or(0, |queue| queue.target_s);
        self.count(queue, &QueueFigures::of_caller(fate, waited_ms, u64::from(target_s) * 1_000));
    }

    /// While it is suspended it keeps nobody waiting.
    pub fn set_suspended(&mut self, id: TicketId, is_suspended: bool) {
        if let Some(entry) = self.tickets.get_mut(&id) {
            (entry.is_suspended, entry.agent) = (is_suspended, None);
        }
    }

    /// From now on this agent is tried for it, and no other.
    pub fn begin_offer(&mut self, id: TicketId, agent: &str) {
        if let Some(entry) = self.tickets.get_mut(&id) {
            entry.agent = Some(agent.to_owned());
        }
    }

    /// That came to nothing.
    pub fn fail_offer(&mut self, now_ms: u64, id: TicketId) {
        let Some(entry) = self.tickets.get_mut(&id) else { return };
        entry.skipped.retain(|_, until_ms| *until_ms > now_ms);
        entry.skipped.extend(entry.agent.take().map(|agent| (agent, now_ms + SKIPPED_TIMEOUT_MS)));
    }

    /// Whether an agent of this site is that caller's now.
    pub fn claim(&mut self, now_ms: u64, claim: Claim) -> bool {
        let has_him =
            |queue: &&CallQueue| queue.agents.iter().any(|one| one.as_str() == claim.agent);
        let Some(queue) = self.queues.get(&claim.queue).filter(has_him) else { return false };
        let [ring_ms, wrap_up_ms] = [queue.ring_s, queue.wrap_up_s].map(|s| u64::from(s) * 1_000);
        let agent = self.agents.get_mut(&claim.agent);
        agent.is_some_and(|agent| agent.claim(now_ms, claim, ring_ms, wrap_up_ms))
    }

    /// Whether the agent is to be paused.
    pub fn release(&mut self, now_ms: u64, claim: &Claim, outcome: RingOutcome) -> bool {
        self.agents.get_mut(&claim.agent).is_some_and(|agent| agent.release(now_ms, claim, outcome))
    }

    /// His telephone is free after `delay_ms`.
    pub fn end_wrap_up(&mut self, now_ms: u64, agent: &str, delay_ms: u64) {
        if let Some(agent) = self.agents.get_mut(agent) {
            agent.end_wrap_up(now_ms, delay_ms);
        }
    }

    /// `None`: it is no agent of this site.
    pub fn agent(&self, now_ms: u64, number: &str) -> Option<AgentReport> {
        self.agents.get(number).map(|agent| agent.report(now_ms, number))
    }

    pub fn agents(&self, now_ms: u64) -> impl Iterator<Item = AgentReport> {
        self.agents.iter().map(move |(number, agent)| agent.report(now_ms, number))
    }

    /// Since this began, of this site alone.
    pub fn totals(&self) -> (&BTreeMap<String, QueueFigures>, AgentTime) {
        (&self.total, self.total_time)
    }

    /// What this site has of the queues of `home`.
    pub fn report(&self, now_ms: u64, home: &SiteId) -> QueueReport {
        let queues = || self.queues.iter().filter(|(_, queue)| queue.site.as_ref() == Some(home));
        let is_wanted = |number: &String| queues().any(|(one, _)| one == number);
        let mut report = QueueReport::default();
        for (id, TicketEntry { ticket, agent, skipped, is_suspended }) in &self.tickets {
            if *is_suspended || !is_wanted(&ticket.queue) {
                continue;
            }
            let skipped = skipped.iter().filter(|(_, until_ms)| **until_ms > now_ms);
            report.tickets.entry(ticket.queue.clone()).or_default().push(TicketReport {
                id: *id,
                waited_ms: now_ms.saturating_sub(ticket.arrived_ms),
                skill: ticket.skill.clone(),
                agent: agent.clone(),
                skipped: skipped.map(|(agent, _)| agent.clone()).collect(),
                is_local_only: ticket.is_local_only,
                is_call_back: ticket.is_call_back,
            });
        }
        let serves = |agent: &AgentReport| {
            queues().flat_map(|(_, queue)| &queue.agents).any(|one| one.as_str() == agent.number)
        };
        report.agents = self.agents(now_ms).filter(serves).collect();
        let figures = self.today.iter().filter(|(queue, _)| is_wanted(queue));
        report.figures = figures.map(|(queue, figures)| (queue.clone(), *figures)).collect();
        report
    }

    /// Another site tells of the queues of this one.
    pub fn receive(&mut self, now_ms: u64, site: SiteId, report: QueueReport) {
        self.reports.insert(site, (now_ms, report));
    }

    /// Its callers and agents count no more; what it has done today does.
    pub fn forget_live(&mut self, site: &SiteId) {
        if let Some((_, report)) = self.reports.get_mut(site) {
            (report.tickets, report.agents) = Default::default();
        }
    }

    /// Those whose callers or agents count.
    pub fn reporting_sites(&self) -> Vec<SiteId> {
        let active = self.reports.iter().filter(|(_, (_, report))| report.is_active());
        active.map(|(site, _)| site.clone()).collect()
    }

    /// Of the queues of `home`, as they stand now.
    fn known(&self, now_ms: u64, home: &SiteId) -> Vec<(SiteId, QueueReport)> {
        let others = self.reports.iter().filter(|_| *home == self.own);
        let others = others.map(|(site, (at_ms, report))| {
            let age_ms = now_ms.saturating_sub(*at_ms);
            let mut report = report.clone().aged(age_ms);
            if age_ms > TICKETS_TIMEOUT_MS {
                report.tickets.clear();
            }
            if age_ms > AGENTS_TIMEOUT_MS && report.is_active() {
                report.agents.clear();
            }
            (site.clone(), report)
        });
        others.chain([(self.own.clone(), self.report(now_ms, home))]).collect()
    }

    /// For the tickets that `asker` holds in the queues of `home`. If that is another site, it is
    /// cut off, and the agents of this one serve its callers.
    pub fn advise(&self, now_ms: u64, home: &SiteId, asker: &SiteId) -> Advice {
        advise(&self.queues, &self.known(now_ms, home), asker)
    }

    /// The queues of `home`, as far as they are known here.
    pub fn overview(&self, now_ms: u64, home: &SiteId) -> BTreeMap<String, QueueOverview> {
        let known = self.known(now_ms, home);
        let queues = self.queues.iter().filter(|(_, queue)| queue.site.as_ref() == Some(home));
        let overview = |(number, queue): (&String, &CallQueue)| {
            let mut all = QueueOverview::default();
            let serves =
                |agent: &&AgentReport| queue.agents.iter().any(|one| one.as_str() == agent.number);
            for (site, report) in &known {
                let tickets = report.tickets.get(number).into_iter().flatten();
                all.tickets.extend(tickets.map(|ticket| (site.clone(), ticket.clone())));
                all.agents.extend(report.agents.iter().filter(serves).cloned());
                all.figures.add(&report.figures.get(number).copied().unwrap_or_default());
            }
            all.tickets.sort_by_key(|(_, ticket)| Reverse(ticket.waited_ms));
            (number.clone(), all)
        };
        queues.map(overview).collect()
    }
}
