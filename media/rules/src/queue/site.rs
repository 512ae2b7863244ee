//! All that one site knows of queues: its tickets, its agents, and what other sites have reported
//! about the queues that are its own.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use weir_model::directory::CallQueue;
use weir_model::id::SiteId;

use super::agent::{Agent, AgentActivity, CallerLabel, Claim, RingOutcome};
use super::assign::{Turns, advise};
use super::figures::{AgentTime, CallerFate, QueueFigures};
use super::report::{Advice, AgentReport, QueueOverview, QueueReport, TicketId, TicketReport};

/// The most tickets in all queues together, call backs included.
const TICKETS_MAX: usize = 1_000;
/// A site with callers reports twice a second. After so long without a report its callers lose
/// their turn, and without an answer it advises itself.
pub(super) const SILENCE_TIMEOUT_MS: u64 = 8_000;
/// One with agents only, every ten seconds.
const AGENTS_TIMEOUT_MS: u64 = 25_000;
/// After so many offers that came to nothing, a caller does without that agent for a while.
const FAILURES_MAX: u8 = 2;
const SKIPPED_TIMEOUT_MS: u64 = 10_000;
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
    /// How often each agent was tried in vain, and until when he is skipped.
    failures: BTreeMap<String, (u8, u64)>,
    /// The caller is being sent elsewhere, and may come back.
    is_suspended: bool,
}

#[derive(Debug, Default)]
struct ReceivedReport {
    report: QueueReport,
    at_ms: u64,
    /// The shortest time that the way from that site was seen to take.
    delay_ms: Option<u64>,
}

/// One site's tickets and agents, with other sites' reports. Times are Unix milliseconds.
#[derive(Debug)]
pub struct QueueSite {
    own: SiteId,
    queues: Queues,
    tickets: BTreeMap<TicketId, TicketEntry>,
    last_ticket: TicketId,
    agents: BTreeMap<String, Agent>,
    reports: BTreeMap<SiteId, ReceivedReport>,
    /// By the site of the queues.
    turns: BTreeMap<SiteId, Turns>,
    day: u64,
    today: BTreeMap<String, QueueFigures>,
    /// Today's figures from before this node began to serve.
    restored: BTreeMap<String, QueueFigures>,
    total: BTreeMap<String, QueueFigures>,
    total_time: AgentTime,
}

fn day_of(now_ms: u64) -> u64 {
    (now_ms / MS_PER_HOUR + HOURS_EAST) / 24
}

/// When the day of today's figures began.
pub fn day_began_ms(now_ms: u64) -> u64 {
    (day_of(now_ms) * 24).saturating_sub(HOURS_EAST) * MS_PER_HOUR
}

impl QueueSite {
    pub fn new(own: SiteId, now_ms: u64) -> Self {
        Self {
            own,
            queues: Queues::new(),
            tickets: BTreeMap::new(),
            // Other sites must not take these tickets for those of the node before.
            last_ticket: now_ms as TicketId,
            turns: BTreeMap::new(),
            restored: BTreeMap::new(),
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
            self.restored.clear();
            self.reports.values_mut().for_each(|one| one.report.figures.clear());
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

    /// The node begins to serve its site: what was before comes by [`Self::restore_callers`].
    pub fn forget_today(&mut self) {
        (self.today, self.restored) = Default::default();
    }

    /// Today's callers before that, as for [`Self::count_caller`]. They replace those given before.
    pub fn restore_callers(&mut self, callers: Vec<(String, CallerFate, Option<u64>)>) {
        self.restored.clear();
        for (queue, fate, waited_ms) in callers {
            let figures = self.figures_of_caller(&queue, fate, waited_ms);
            self.restored.entry(queue).or_default().add(&figures);
        }
    }

    fn figures_of_caller(
        &self,
        queue: &str,
        fate: CallerFate,
        waited_ms: Option<u64>,
    ) -> QueueFigures {
        let target_s = self.queues.get(queue).map_or(0, |queue| queue.target_s);
        QueueFigures::of_caller(fate, waited_ms, u64::from(target_s) * 1_000)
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
            TicketEntry { ticket, agent: None, failures: BTreeMap::new(), is_suspended: false };
        self.tickets.insert(self.last_ticket, entry);
        Some(self.last_ticket)
    }

    pub fn leave(&mut self, id: TicketId) {
        self.tickets.remove(&id);
    }

    /// A caller's wait is over. `None`: it never began.
    pub fn count_caller(&mut self, queue: &str, fate: CallerFate, waited_ms: Option<u64>) {
        self.count(queue, &self.figures_of_caller(queue, fate, waited_ms));
    }

    /// While it is suspended it keeps nobody waiting.
    pub fn set_suspended(&mut self, id: TicketId, is_suspended: bool) {
        if let Some(entry) = self.tickets.get_mut(&id) {
            (entry.is_suspended, entry.agent) = (is_suspended, None);
        }
    }

    /// This agent is claimed for it, and it is the next ticket's turn.
    pub fn begin_offer(&mut self, id: TicketId, agent: &str) {
        if let Some(entry) = self.tickets.get_mut(&id) {
            entry.agent = Some(agent.to_owned());
        }
    }

    /// That came to nothing.
    pub fn fail_offer(&mut self, now_ms: u64, id: TicketId) {
        let Some(entry) = self.tickets.get_mut(&id) else { return };
        let Some(agent) = entry.agent.take() else { return };
        let (count, skipped_until_ms) = entry.failures.entry(agent).or_default();
        *count = count.saturating_add(1);
        if *count >= FAILURES_MAX {
            *skipped_until_ms = now_ms + SKIPPED_TIMEOUT_MS;
        }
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

    /// Sets the caller shown to an agent whom another site has just claimed.
    pub fn set_label(&mut self, agent: &str, label: CallerLabel) {
        if let Some(agent) = self.agents.get_mut(agent) {
            agent.set_label(label);
        }
    }

    /// Another site's call is about to ring a number. Returns the name to show, if that is an agent
    /// who is claimed for it.
    pub fn note_call(&mut self, number: &str, from: &str) -> Option<String> {
        self.agents.get_mut(number)?.note_call(from)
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
        for (id, TicketEntry { ticket, agent, failures, is_suspended }) in &self.tickets {
            if *is_suspended || !is_wanted(&ticket.queue) {
                continue;
            }
            let skipped = failures.iter().filter(|(_, (_, until_ms))| *until_ms > now_ms);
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
        let figures = self.today.iter().chain(&self.restored);
        for (queue, figures) in figures.filter(|(queue, _)| is_wanted(queue)) {
            report.figures.entry(queue.clone()).or_default().add(figures);
        }
        report
    }

    /// Another site tells of the queues of this one. `delay_ms`: half the round trip to it.
    pub fn receive(
        &mut self,
        now_ms: u64,
        site: SiteId,
        mut report: QueueReport,
        delay_ms: Option<u64>,
    ) {
        let last = self.reports.entry(site).or_default();
        report.keep_longer_waits(&last.report, now_ms.saturating_sub(last.at_ms));
        let delay_ms = last.delay_ms.into_iter().chain(delay_ms).min();
        *last = ReceivedReport { report, at_ms: now_ms, delay_ms };
    }

    /// It is not heard. Its callers keep their turn a little longer, since it may only be stalled.
    pub fn forget_agents(&mut self, site: &SiteId) {
        if let Some(last) = self.reports.get_mut(site) {
            last.report.agents.clear();
        }
    }

    /// Those whose agents count.
    pub fn reporting_sites(&self) -> Vec<SiteId> {
        let staffed = self
            .reports
            .iter()
            .filter(|(_, last)| !last.report.agents.is_empty() && last.report.is_active());
        staffed.map(|(site, _)| site.clone()).collect()
    }

    /// The current reports about the queues of `home`.
    fn known(&self, now_ms: u64, home: &SiteId) -> Vec<(SiteId, QueueReport)> {
        let others = self.reports.iter().filter(|_| *home == self.own);
        let others = others.map(|(site, ReceivedReport { report, at_ms, delay_ms })| {
            let age_ms = now_ms.saturating_sub(*at_ms);
            let mut report = report.clone().aged(age_ms + delay_ms.unwrap_or(0));
            if age_ms > SILENCE_TIMEOUT_MS {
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
    pub fn advise(&mut self, now_ms: u64, home: &SiteId, asker: &SiteId) -> Advice {
        let known = self.known(now_ms, home);
        advise(&self.queues, &known, asker, now_ms, self.turns.entry(home.clone()).or_default())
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
