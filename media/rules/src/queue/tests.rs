//! Figures against sums done by hand, and who gets whom.

use std::collections::BTreeMap;

use proptest::prelude::*;
use weir_model::directory::{AgentChoice, AgentOrder, CallQueue};
use weir_model::id::{ConversationId, SiteId};

use super::*;

const QUEUE: &str = "1800";
const AGENTS: [&str; 4] = ["1101", "1102", "5101", "5102"];
/// Ten in the morning in China.
const START_MS: u64 = 2 * 3_600_000;

fn site(id: &str) -> SiteId {
    id.parse().unwrap()
}

fn queue() -> CallQueue {
    let agents = AGENTS.iter().map(|one| one.parse().unwrap()).collect();
    CallQueue { site: Some(site("HQ")), agents, ..CallQueue::default() }
}

/// A site, with the telephones of its agents.
struct Desk {
    id: SiteId,
    rules: QueueSite,
    agents: BTreeMap<String, AgentActivity>,
    now_ms: u64,
}

fn claim(agent: &str, caller: u8) -> Claim {
    Claim { agent: agent.into(), queue: QUEUE.into(), conversation: ConversationId([caller; 16]) }
}

impl Desk {
    fn new(id: &str, queue: CallQueue) -> Self {
        let mut rules = QueueSite::new(site(id), START_MS);
        rules.set_queues([(QUEUE.to_owned(), queue)].into());
        Self { id: site(id), rules, agents: BTreeMap::new(), now_ms: START_MS }
    }

    fn pass(&mut self, seconds: u64) {
        self.now_ms += seconds * 1_000;
        self.rules.look(self.now_ms, self.agents.clone());
    }

    fn change(&mut self, agent: &str, change: impl FnOnce(&mut AgentActivity)) {
        change(self.agents.entry(agent.into()).or_default());
        self.pass(0);
    }

    fn sign_in(&mut self, agent: &str) {
        self.change(agent, |one| one.choice = AgentChoice::Ready);
    }

    fn enter(&mut self, skill: Option<&str>) -> TicketId {
        let (queue, skill) = (QUEUE.to_owned(), skill.map(str::to_owned));
        let ticket = Ticket { queue, arrived_ms: self.now_ms, skill, ..Ticket::default() };
        self.rules.enter(ticket, false).unwrap()
    }

    fn advice(&mut self) -> Advice {
        self.rules.advise(self.now_ms, &site("HQ"), &self.id)
    }

    fn agent_for(&mut self, ticket: TicketId) -> Option<String> {
        self.advice()[&ticket].agent.clone()
    }

    /// He answers, talks for so long, and the call ends so.
    fn serve(&mut self, agent: &str, seconds: u64, ending: CallEnding) {
        let claim = claim(agent, 1);
        assert!(self.rules.claim(self.now_ms, claim.clone()));
        self.rules.release(self.now_ms, &claim, RingOutcome::Answered);
        let call = AgentCall { conversation: claim.conversation, talks: true };
        self.change(agent, |one| one.calls = vec![call]);
        self.pass(seconds);
        self.change(agent, |one| (one.calls, one.last_ending) = (Vec::new(), ending));
    }

    fn status(&self, agent: &str) -> AgentStatus {
        self.rules.agent(self.now_ms, agent).unwrap().status
    }

    fn overview(&self) -> QueueOverview {
        self.rules.overview(self.now_ms, &site("HQ")).remove(QUEUE).unwrap()
    }

    fn report_to(&self, home: &mut Self) -> Advice {
        home.rules.receive(
            home.now_ms,
            self.id.clone(),
            self.rules.report(self.now_ms, &home.id),
            None,
        );
        home.rules.advise(home.now_ms, &home.id, &self.id)
    }
}

#[test]
fn figures_of_callers_are_as_worked_out_by_hand() {
    use CallerFate::{Abandoned, Answered, CallBack, Overflowed, TurnedAway};
    let mut desk = Desk::new("HQ", queue());
    assert_eq!(desk.overview().figures.service_level(), None);
    // 2 820 s in all. Four are answered within 15 s, one hangs up at once.
    let callers = [
        (Answered, 3_000),
        (Answered, 14_999),
        (Answered, 15_000),
        (Answered, 15_001),
        (Answered, 900_000),
        (Abandoned, 4_999),
        (Abandoned, 5_001),
        (Overflowed, 1_200_000),
        (CallBack, 662_000),
        (Answered, 0),
    ];
    callers
        .into_iter()
        .for_each(|(fate, waited_ms)| desk.rules.count_caller(QUEUE, fate, Some(waited_ms)));
    desk.rules.count_caller(QUEUE, TurnedAway, None);
    let figures = desk.overview().figures;
    assert_eq!(figures.average_wait_ms(), Some(282_000));
    assert_eq!((figures.answered, figures.answered_in_time, figures.turned_away), (6, 4, 1));
    assert_eq!((figures.abandoned, figures.abandoned_short), (2, 1));
    assert_eq!(figures.abandon_rate(), Some(2.0 / 11.0));
    assert_eq!(figures.service_level(), Some(0.4));
    // The next node counts those of the journal once, and its metrics only its own.
    let mut next = Desk::new("HQ", queue());
    let journal = callers.map(|(fate, waited_ms)| (QUEUE.to_owned(), fate, Some(waited_ms)));
    next.rules.restore_callers(journal[..4].to_vec());
    next.rules.count_caller(QUEUE, TurnedAway, None);
    next.rules.restore_callers(journal.to_vec());
    assert_eq!((next.overview().figures, next.rules.totals().0[QUEUE].callers()), (figures, 1));
    next.pass(14 * 3_600);
    assert_eq!(
        (next.overview().figures.callers(), day_began_ms(next.now_ms + 1)),
        (0, next.now_ms)
    );
    // At midnight today's begin anew; the totals go on.
    desk.pass(14 * 3_600 - 1);
    assert_eq!(desk.overview().figures.callers(), 11);
    desk.pass(1);
    assert_eq!(
        (desk.overview().figures.callers(), desk.rules.totals().0[QUEUE].callers()),
        (0, 11)
    );
}

#[test]
fn figures_of_agents_are_as_worked_out_by_hand() {
    let mut desk = Desk::new("HQ", queue());
    desk.sign_in("1101");
    // Idle 100 + 50 s. Handling 200 + 10 s, and 136 + 4 s. A pause of 600 s counts as neither.
    desk.pass(100);
    desk.serve("1101", 200, CallEnding::HungUp);
    desk.pass(9);
    assert_eq!(desk.status("1101"), AgentStatus::WrapUp);
    desk.pass(1);
    let reason = weir_model::directory::PauseReason::Meal;
    desk.change("1101", |one| one.choice = AgentChoice::Paused { reason });
    desk.pass(600);
    desk.sign_in("1101");
    desk.pass(50);
    desk.serve("1101", 136, CallEnding::Transferred);
    desk.pass(4);
    desk.rules.end_wrap_up(desk.now_ms, "1101", 0);
    desk.pass(0);
    let overview = desk.overview();
    assert_eq!(desk.status("1101"), AgentStatus::Free);
    assert_eq!(overview.agent_time().occupancy(), Some(0.7));
    assert_eq!(overview.figures.average_handle_ms(), Some(175_000));
    assert_eq!((overview.figures.transferred, overview.figures.agent_hung_up), (1, 1));
    // One agent, 175 s each.
    desk.change("1101", |one| one.is_busy = true);
    let tickets = [(); 3].map(|()| desk.enter(None));
    let told = tickets.map(|id| (desk.advice()[&id].ahead, desk.advice()[&id].expected_s));
    assert_eq!(told, [(0, Some(175)), (1, Some(350)), (2, Some(525))]);
}

#[test]
fn each_order_picks_its_own_agent() {
    for (order, expected) in [
        (AgentOrder::BySkill, "1101"),
        (AgentOrder::FewestCalls, "1102"),
        (AgentOrder::InTurn, "5101"),
        (AgentOrder::LongestIdle, "5102"),
    ] {
        let mut desk = Desk::new("HQ", CallQueue { order, wrap_up_s: 0, ..queue() });
        AGENTS.into_iter().for_each(|agent| desk.sign_in(agent));
        for agent in ["5101", "5101", "5102", "5102", "1102", "1101", "1101"] {
            desk.serve(agent, 10, CallEnding::OtherLeft);
        }
        // A call of his own.
        desk.change("5101", |one| one.is_busy = true);
        desk.change("5101", |one| one.is_busy = false);
        let ticket = desk.enter(None);
        assert_eq!(desk.agent_for(ticket).as_deref(), Some(expected), "{order}");
        // A caller who hangs up while it rings costs the agent nothing of his idle time.
        let idle_ms = desk.rules.agent(desk.now_ms, expected).unwrap().for_ms;
        assert!(desk.rules.claim(desk.now_ms, claim(expected, 2)));
        desk.pass(3);
        desk.rules.release(desk.now_ms, &claim(expected, 2), RingOutcome::Withdrawn);
        assert_eq!(desk.rules.agent(desk.now_ms, expected).unwrap().for_ms, idle_ms + 3_000);
    }
}

#[test]
fn a_skill_is_waited_for_a_while_and_keeps_nobody_else_waiting() {
    let skills = [("english".to_owned(), vec!["1102".parse().unwrap()])].into();
    let mut desk = Desk::new("HQ", CallQueue { skills, ..queue() });
    desk.sign_in("1101");
    let english = desk.enter(Some("english"));
    assert_eq!(desk.agent_for(english).as_deref(), Some("1101"), "nobody has it");
    desk.sign_in("1102");
    assert_eq!(desk.agent_for(english).as_deref(), Some("1102"));
    desk.change("1102", |one| one.is_busy = true);
    desk.pass(59);
    let other = desk.enter(None);
    assert_eq!((desk.agent_for(english), desk.agent_for(other)), (None, Some("1101".into())));
    desk.pass(1);
    assert_eq!((desk.agent_for(english), desk.agent_for(other)), (Some("1101".into()), None));
}

#[test]
fn who_lets_two_calls_ring_is_paused_and_a_dead_claim_runs_out() {
    let mut desk = Desk::new("HQ", queue());
    desk.sign_in("1101");
    for (caller, is_paused) in [(1, false), (2, true)] {
        assert!(desk.rules.claim(desk.now_ms, claim("1101", caller)));
        assert!(!desk.rules.claim(desk.now_ms, claim("1101", 9)), "he has two callers");
        assert!(!desk.rules.release(desk.now_ms, &claim("1101", 9), RingOutcome::Missed));
        assert_eq!(
            desk.rules.release(desk.now_ms, &claim("1101", caller), RingOutcome::Missed),
            is_paused
        );
        desk.pass(5);
    }
    assert!(desk.rules.claim(desk.now_ms, claim("1101", 3)));
    desk.pass(24);
    assert_eq!(desk.status("1101"), AgentStatus::Ringing);
    desk.pass(1);
    assert_eq!(desk.status("1101"), AgentStatus::Free);
}

#[test]
fn the_longest_wait_goes_first_whatever_the_clocks_say_and_a_cut_site_serves_its_own() {
    let (mut home, mut far) = (Desk::new("HQ", queue()), Desk::new("R3", queue()));
    far.pass(3_000);
    let first = far.enter(None);
    home.pass(2);
    far.pass(2);
    let second = home.enter(None);
    home.sign_in("1101");
    assert_eq!(far.report_to(&mut home)[&first].agent.as_deref(), Some("1101"));
    assert_eq!((home.agent_for(second), home.advice()[&second].is_staffed), (None, true));
    // The cut.
    home.pass(8);
    assert_eq!(home.agent_for(second), None);
    home.pass(1);
    assert_eq!(home.agent_for(second).as_deref(), Some("1101"));
    assert!(!far.advice()[&first].is_staffed);
    far.sign_in("5101");
    assert_eq!(far.agent_for(first).as_deref(), Some("5101"));
}

#[test]
fn a_caller_whose_agent_cannot_be_had_keeps_others_waiting_only_for_a_while() {
    let mut desk = Desk::new("HQ", queue());
    desk.sign_in("1101");
    let (first, second) = (desk.enter(None), desk.enter(None));
    for _ in 0..2 {
        assert_eq!((desk.agent_for(first), desk.agent_for(second)), (Some("1101".into()), None));
        desk.rules.begin_offer(first, "1101");
        desk.rules.fail_offer(desk.now_ms, first);
    }
    assert_eq!((desk.agent_for(first), desk.agent_for(second)), (None, Some("1101".into())));
    // Now the first is told another agent, and never claims him.
    desk.sign_in("1102");
    assert_eq!((desk.agent_for(first), desk.agent_for(second)), (Some("1102".into()), None));
    desk.pass(12);
    assert_eq!(desk.agent_for(second), None);
    desk.pass(1);
    assert!(desk.agent_for(second).is_some());
}

#[test]
fn who_cannot_be_rung_is_no_staff() {
    let mut desk = Desk::new("HQ", queue());
    desk.sign_in("1101");
    let ticket = desk.enter(None);
    let told =
        |desk: &mut Desk| (desk.agent_for(ticket).is_some(), desk.advice()[&ticket].is_staffed);
    desk.change("1101", |one| one.do_not_disturb = true);
    assert_eq!(told(&mut desk), (false, false));
    desk.change("1101", |one| (one.do_not_disturb, one.is_unregistered) = (false, true));
    assert_eq!(told(&mut desk), (false, true), "a console may be loaded again");
    desk.pass(5);
    assert_eq!((told(&mut desk), desk.status("1101")), ((false, false), AgentStatus::Unavailable));
    desk.change("1101", |one| one.is_unregistered = false);
    assert_eq!(told(&mut desk), (true, true));
}

#[test]
fn refusals_count_against_an_agent_only_if_the_call_has_reached_him() {
    let mut desk = Desk::new("R3", queue());
    desk.sign_in("5101");
    for (from, is_paused) in [("1109", false), ("1109", false), ("1103", false), ("1103", true)] {
        assert!(desk.rules.claim(desk.now_ms, claim("5101", 1)));
        desk.rules.set_label("5101", CallerLabel { from: "1103".into(), name: "热线".into() });
        assert_eq!(desk.rules.note_call("5101", from).is_some(), from == "1103");
        let outcome = RingOutcome::Refused;
        assert_eq!(desk.rules.release(desk.now_ms, &claim("5101", 1), outcome), is_paused);
        desk.pass(5);
    }
}

proptest! {
    /// Sites act on advice of any age, and reports get lost.
    #[test]
    fn nobody_has_two_callers_and_everybody_is_served(
        steps in prop::collection::vec((0..5_u8, 0..2_usize), 1..120),
    ) {
        let mut desks = ["HQ", "R3"].map(|id| Desk::new(id, CallQueue { wrap_up_s: 0, ..queue() }));
        let home_of = |agent: &str| usize::from(agent.starts_with('5'));
        AGENTS.into_iter().for_each(|agent| desks[home_of(agent)].sign_in(agent));
        let (mut waiting, mut advice) = (BTreeMap::new(), [Advice::new(), Advice::new()]);
        let (mut talking, mut callers) = (BTreeMap::new(), 0_u8);
        let calm = (0..1_200).map(|nth: usize| ([1, 2, 3, 4][nth % 4], nth / 4 % 2));
        for (step, at) in steps.into_iter().chain(calm) {
            let [home, far] = &mut desks;
            match step {
                0 if waiting.len() < 90 => {
                    callers += 1;
                    waiting.insert((at, desks[at].enter(None)), callers);
                }
                1 => advice[at] = if at == 0 { home.advice() } else { far.report_to(home) },
                2 => for (ticket, told) in advice[at].clone() {
                    let caller = waiting.get(&(at, ticket)).copied();
                    let Some((agent, caller)) = told.agent.zip(caller) else { continue };
                    let (claim, own) = (claim(&agent, caller), &mut desks[home_of(&agent)]);
                    if own.rules.claim(own.now_ms, claim.clone()) {
                        prop_assert_eq!(talking.insert(agent.clone(), caller), None);
                        let call = AgentCall { conversation: claim.conversation, talks: true };
                        own.change(&agent, |one| one.calls = vec![call]);
                        waiting.remove(&(at, ticket));
                        desks[at].rules.leave(ticket);
                    }
                },
                3 => if let Some((agent, _)) = talking.pop_first() {
                    desks[home_of(&agent)].change(&agent, |one| one.calls.clear());
                },
                _ => desks.iter_mut().for_each(|desk| desk.pass(1)),
            }
        }
        prop_assert!(waiting.is_empty(), "{waiting:?} wait for ever");
    }
}
