//! Three sites in virtual time, one behind a satellite. Packets are lost, nodes stall, agents make
//! calls of their own and miss some: callers still get their agents in the order of their arrival.

use std::collections::BTreeMap;

use weir_model::directory::{AgentChoice, CallQueue};
use weir_model::id::{ConversationId, SiteId};

use super::*;

const QUEUE: &str = "1800";
/// The first is the queue's, the last is behind the satellite.
const SITES: [&str; 3] = ["HQ", "R3", "R5"];
const CALLERS: usize = 60;
const AGENTS: usize = 8;
const SEEDS: u64 = 12;
const LOOK_INTERVAL_MS: u64 = 100;
const ANSWER_TIMEOUT_MS: u64 = 4_000;
const RETRANSMISSION_DELAY_MS: u64 = 900;
/// A node that has stalled for so long counts as unreachable.
const SILENT_TIMEOUT_MS: u64 = 3_000;

#[derive(Debug, Clone)]
enum SimulatedRequest {
    Report(QueueReport),
    /// Each for this caller.
    Claim(usize, Claim),
    /// After a claim that had no answer; the caller waits for it.
    Withdraw(usize, Claim),
}

enum Event {
    Look,
    Stall,
    Arrive(usize),
    Request {
        id: usize,
        from: usize,
        request: SimulatedRequest,
    },
    /// With the advice, or whether the agent is claimed. `None`: the time is up.
    Reply(usize, Option<(Advice, bool)>),
    Ring(usize, Claim),
    RingEnded(usize, Claim, RingOutcome),
    Release(Claim, RingOutcome),
    HangUp(String),
}

struct Node {
    id: SiteId,
    rules: QueueSite,
    reporter: QueueReporter,
    agents: BTreeMap<String, AgentActivity>,
    /// From when, and until when.
    stall_ms: (u64, u64),
}

#[derive(Default)]
struct Simulation {
    now_ms: u64,
    random: u64,
    nodes: Vec<Node>,
    /// By time and a serial number; each with its site.
    events: BTreeMap<(u64, usize), (usize, Event)>,
    serial: usize,
    requests: BTreeMap<usize, SimulatedRequest>,
    /// By caller, who is at the site `caller % 3`; with whether he waits for advice.
    tickets: BTreeMap<usize, (TicketId, bool)>,
    arrived: Vec<usize>,
    /// In the order in which their first agent was claimed.
    offered: Vec<usize>,
    answered: usize,
}

fn site_of(agent: &str) -> usize {
    agent.parse::<usize>().unwrap() % 3
}

impl Simulation {
    fn new(seed: u64) -> Self {
        let numbers: Vec<String> = (0..AGENTS).map(|nth| (1_200 + nth).to_string()).collect();
        let agents = numbers.iter().map(|one| one.parse().unwrap()).collect();
        let site = SITES[0].parse().ok();
        let queue = CallQueue { site, agents, wrap_up_s: 1, ..CallQueue::default() };
        let mut own = Self { random: seed, ..Self::default() };
        for (at, id) in SITES.map(|id| id.parse::<SiteId>().unwrap()).into_iter().enumerate() {
            let mut rules = QueueSite::new(id.clone(), 0);
            rules.set_queues([(QUEUE.to_owned(), queue.clone())].into());
            let here = numbers.iter().filter(|number| site_of(number) == at);
            let agents = here.map(|number| (number.clone(), AgentActivity::default())).collect();
            let reporter = QueueReporter::default();
            own.nodes.push(Node { id, rules, reporter, agents, stall_ms: (0, 0) });
            let first_ms = own.below(LOOK_INTERVAL_MS);
            own.after(first_ms, at, Event::Look);
        }
        // Closer together than the satellite's delay.
        (0..CALLERS).for_each(|nth| own.after(nth as u64 * 200, nth % 3, Event::Arrive(nth)));
        own.after(21_000, 0, Event::Stall);
        own
    }

    fn below(&mut self, limit: u64) -> u64 {
        self.random = self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.random >> 33) % limit
    }

    fn after(&mut self, delay_ms: u64, at: usize, event: Event) {
        self.serial += 1;
        self.events.insert((self.now_ms + delay_ms, self.serial), (at, event));
    }

    fn delay_ms(from: usize, to: usize) -> u64 {
        match from.max(to) {
            _ if from == to => 0,
            2 => 300,
            _ => 10,
        }
    }

    fn send(&mut self, from: usize, to: usize, event: Event) {
        let mut delay_ms = Self::delay_ms(from, to);
        while from != to && self.below(100) < 2 {
            delay_ms += RETRANSMISSION_DELAY_MS;
        }
        self.after(delay_ms, to, event);
    }

    fn ask(&mut self, from: usize, to: usize, request: SimulatedRequest) {
        let id = self.serial;
        self.requests.insert(id, request.clone());
        self.send(from, to, Event::Request { id, from, request });
        self.after(ANSWER_TIMEOUT_MS, from, Event::Reply(id, None));
    }

    fn look(&mut self, at: usize) {
        let (now_ms, home) = (self.now_ms, self.nodes[0].id.clone());
        let is_silent =
            |node: &Node| (node.stall_ms.0 + SILENT_TIMEOUT_MS..node.stall_ms.1).contains(&now_ms);
        let silent: Vec<SiteId> =
            self.nodes.iter().filter(|node| is_silent(node)).map(|node| node.id.clone()).collect();
        for number in self.nodes[at].agents.keys().cloned().collect::<Vec<_>>() {
            let chance = self.below(400);
            let agent = self.nodes[at].agents.get_mut(&number).unwrap();
            agent.is_busy = chance == 0 || (agent.is_busy && chance > 20);
            if now_ms > 16_000 {
                agent.choice = AgentChoice::Ready;
            }
        }
        let node = &mut self.nodes[at];
        node.rules.look(now_ms, node.agents.clone());
        silent.iter().for_each(|site| node.rules.forget_agents(site));
        node.reporter.note_link(now_ms, !silent.contains(&home));
        let report = node.rules.report(now_ms, &home);
        let is_due = at != 0 && node.reporter.send(now_ms, &report);
        if at == 0 || node.reporter.is_alone(now_ms) {
            let advice = node.rules.advise(now_ms, &home, &node.id);
            self.hand_out(at, &advice);
        }
        if is_due {
            self.ask(at, 0, SimulatedRequest::Report(report));
        }
        self.after(LOOK_INTERVAL_MS, at, Event::Look);
    }

    fn hand_out(&mut self, at: usize, advice: &Advice) {
        for caller in (at..CALLERS).step_by(3) {
            let Some((ticket, waits @ true)) = self.tickets.get_mut(&caller) else { continue };
            let Some(agent) = advice.get(ticket).and_then(|one| one.agent.clone()) else {
                continue;
            };
            *waits = false;
            let (to, conversation) = (site_of(&agent), ConversationId([caller as u8; 16]));
            let claim = Claim { agent, queue: QUEUE.into(), conversation };
            self.ask(at, to, SimulatedRequest::Claim(caller, claim));
        }
    }

    fn answer(&mut self, at: usize, from: usize, request: SimulatedRequest) -> (Advice, bool) {
        let (now_ms, asker) = (self.now_ms, self.nodes[from].id.clone());
        let node = &mut self.nodes[at];
        node.rules.look(now_ms, node.agents.clone());
        match request {
            SimulatedRequest::Report(report) => {
                node.rules.receive(now_ms, asker.clone(), report, Some(Self::delay_ms(from, at)));
                (node.rules.advise(now_ms, &node.id, &asker), false)
            }
            SimulatedRequest::Claim(_, claim) => (Advice::new(), node.rules.claim(now_ms, claim)),
            SimulatedRequest::Withdraw(_, claim) => {
                (Advice::new(), node.rules.release(now_ms, &claim, RingOutcome::Withdrawn))
            }
        }
    }

    fn follow_reply(
        &mut self,
        at: usize,
        request: SimulatedRequest,
        reply: Option<(Advice, bool)>,
    ) {
        match (request, reply) {
            (SimulatedRequest::Report(_), reply) => {
                self.nodes[at].reporter.note_reply(reply.is_some());
                self.hand_out(at, &reply.unwrap_or_default().0);
            }
            (SimulatedRequest::Claim(caller, claim), Some((_, true))) => {
                self.nodes[at].rules.begin_offer(self.tickets[&caller].0, &claim.agent);
                if !self.offered.contains(&caller) {
                    self.offered.push(caller);
                }
                self.send(at, site_of(&claim.agent), Event::Ring(caller, claim));
            }
            (SimulatedRequest::Claim(caller, _), Some((_, false))) => self.wait_again(caller),
            (SimulatedRequest::Claim(caller, claim), None) => {
                self.ask(at, site_of(&claim.agent), SimulatedRequest::Withdraw(caller, claim));
            }
            (SimulatedRequest::Withdraw(caller, claim), _) => {
                self.nodes[at].rules.begin_offer(self.tickets[&caller].0, &claim.agent);
                self.wait_again(caller);
            }
        }
    }

    fn wait_again(&mut self, caller: usize) {
        let (ticket, waits) = self.tickets.get_mut(&caller).unwrap();
        self.nodes[caller % 3].rules.fail_offer(self.now_ms, *ticket);
        *waits = true;
    }

    fn ring(&mut self, at: usize, caller: usize, claim: Claim) {
        let (is_missed, talk_ms) = (self.below(20) == 0, 3_000 + self.below(12_000));
        let calls = &mut self.nodes[at].agents.get_mut(&claim.agent).unwrap().calls;
        assert!(calls.is_empty(), "{} has two callers", claim.agent);
        let outcome = if is_missed { RingOutcome::Missed } else { RingOutcome::Answered };
        if !is_missed {
            calls.push(AgentCall { conversation: claim.conversation, talks: true });
            self.after(talk_ms, at, Event::HangUp(claim.agent.clone()));
        }
        self.send(at, caller % 3, Event::RingEnded(caller, claim, outcome));
    }

    fn step(&mut self) {
        let ((now_ms, _), (at, event)) = self.events.pop_first().unwrap();
        self.now_ms = now_ms;
        if let Some(left_ms @ 1..) = self.nodes[at].stall_ms.1.checked_sub(now_ms) {
            return self.after(left_ms, at, event);
        }
        match event {
            Event::Look => self.look(at),
            Event::Stall => {
                self.nodes[at].stall_ms = (now_ms, now_ms + self.below(5_000));
                let next = self.below(3) as usize;
                self.after(20_000, next, Event::Stall);
            }
            Event::Arrive(caller) => {
                let ticket =
                    Ticket { queue: QUEUE.into(), arrived_ms: now_ms, ..Ticket::default() };
                self.tickets
                    .insert(caller, (self.nodes[at].rules.enter(ticket, false).unwrap(), true));
                self.arrived.push(caller);
            }
            Event::Request { id, from, request } => {
                let reply = self.answer(at, from, request);
                self.send(at, from, Event::Reply(id, Some(reply)));
            }
            Event::Reply(id, reply) => {
                if let Some(request) = self.requests.remove(&id) {
                    self.follow_reply(at, request, reply);
                }
            }
            Event::Ring(caller, claim) => self.ring(at, caller, claim),
            Event::RingEnded(caller, claim, outcome) => {
                self.send(at, site_of(&claim.agent), Event::Release(claim, outcome));
                if outcome == RingOutcome::Answered {
                    self.nodes[at].rules.leave(self.tickets.remove(&caller).unwrap().0);
                    self.answered += 1;
                } else {
                    self.wait_again(caller);
                }
            }
            Event::Release(claim, outcome) => {
                _ = self.nodes[at].rules.release(now_ms, &claim, outcome)
            }
            Event::HangUp(agent) => self.nodes[at].agents.get_mut(&agent).unwrap().calls.clear(),
        }
    }
}

#[test]
fn nobody_is_overtaken_through_delays_losses_and_stalls() {
    for seed in 0..SEEDS {
        let mut simulation = Simulation::new(seed);
        while simulation.answered < CALLERS {
            simulation.step();
            assert!(simulation.now_ms < 200_000, "seed {seed}: the queue is too slow");
        }
        assert_eq!(simulation.offered, simulation.arrived, "seed {seed}");
    }
}

#[test]
fn a_site_advises_itself_after_a_long_silence_and_not_after_a_cut_that_has_healed() {
    let mut reporter = QueueReporter::default();
    let agent = AgentReport { status: AgentStatus::Free, ..AgentReport::default() };
    let report = QueueReport { agents: vec![agent], ..QueueReport::default() };
    reporter.note_link(0, false);
    assert!(!reporter.is_alone(7_999) && reporter.is_alone(8_000));
    reporter.note_link(9_000, true);
    assert!(!reporter.is_alone(60_000) && reporter.send(60_000, &report));
    reporter.note_reply(false);
    assert!(!reporter.is_alone(64_000) && reporter.send(64_000, &report));
    assert!(reporter.is_alone(68_000));
    reporter.note_reply(true);
    assert!(!reporter.is_alone(68_000));
}
