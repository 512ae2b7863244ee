//! A cluster whose nodes, leader and log are played in virtual time, half a second a step.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use weir_model::cluster::decision::{Author, Decision, Member, MemberRole, Profile, Proposal};
use weir_model::cluster::{Answers, Cluster, State};
use weir_model::codec;
use weir_model::id::{ClusterId, Hash, Incarnation, NodeId, NodeName, RequestKey, SiteId, WallMs};
use weir_model::journal::{FactId, Head};

use super::report::Leadership;
use super::{HeadQueue, HeadReports};
use crate::net::message::Append;
use crate::store::wire::{Ballot, Content, LogEntry, LogPosition};

const STEP: Duration = Duration::from_millis(500);
/// How often a node looks at its journal, in steps.
const LOOK_STEPS: u64 = 4;
/// What IP, UDP and QUIC add to a datagram of so many bytes.
const DATAGRAM_OVERHEAD_BYTES: usize = 60;
const DATAGRAM_BYTES: usize = 1_200;

/// A member, and what it wrote.
#[derive(Default)]
struct Site {
    reports: HeadReports,
    incarnation: u32,
    facts: u64,
}

struct Play {
    step: u64,
    sites: BTreeMap<NodeId, Site>,
    state: State,
    answers: Answers,
    leadership: Leadership,
    queue: HeadQueue,
    reports: u64,
    decisions: u64,
    /// What one learner was sent, and the most in one decision.
    bytes: usize,
    largest: usize,
}

fn member(id: NodeId) -> (NodeId, Member) {
    let member = Member {
        id,
        name: NodeName::new(format!("n{}", id.0)).unwrap(),
        site: SiteId::new(format!("S{}", id.0)).unwrap(),
        role: MemberRole::Learner,
        addresses: vec![],
        public_key: vec![],
        satellite: true,
    };
    (id, member)
}

/// What crosses the wire for one message.
fn on_wire(append: &Append) -> usize {
    let bytes = codec::encode(append).unwrap().len();
    bytes + bytes.div_ceil(DATAGRAM_BYTES) * DATAGRAM_OVERHEAD_BYTES
}

impl Play {
    fn new(sites: u64) -> Self {
        let ids = (1..=sites).map(NodeId);
        let cluster = Cluster {
            id: ClusterId([1; 16]),
            profile: Profile::Wan,
            founded: WallMs(1),
            next_node: sites + 1,
        };
        let state = State {
            cluster: Some(cluster),
            members: Arc::new(ids.clone().map(member).collect()),
            ..State::default()
        };
        Self {
            step: 0,
            sites: ids.map(|id| (id, Site { incarnation: 1, ..Site::default() })).collect(),
            state,
            answers: Answers::default(),
            leadership: Leadership { leader: NodeId(1), term: 1 },
            queue: HeadQueue::default(),
            reports: 0,
            decisions: 0,
            bytes: 0,
            largest: 0,
        }
    }

    fn now(&self) -> Duration {
        STEP * u32::try_from(self.step).unwrap()
    }

    fn agreed(&self, node: u64) -> u64 {
        self.state.heads.get(&NodeId(node)).map_or(0, |head| head.id.seq)
    }

    /// Half a second: nodes report, the leader proposes.
    fn step(&mut self) {
        self.step += 1;
        let now = self.now();
        for (node, site) in &mut self.sites {
            if site.facts == 0 || !(self.step + node.0).is_multiple_of(LOOK_STEPS) {
                continue;
            }
            let id =
                FactId { node: *node, incarnation: Incarnation(site.incarnation), seq: site.facts };
            let head = Head { id, hash: Hash::of(&[&site.facts.to_be_bytes()]) };
            let known = self.state.heads.get(node);
            if site.reports.is_due(now, &head, known, self.leadership) {
                self.reports += 1;
                self.queue.put(head);
                site.reports.taken();
            }
        }
        let heads = self.queue.next_batch(now, &self.state);
        if !heads.is_empty() {
            self.decide(heads);
        }
    }

    fn decide(&mut self, heads: Vec<Head>) {
        self.decisions += 1;
        let index = 100_000 + self.decisions;
        let proposal = Proposal {
            key: RequestKey(self.decisions.to_be_bytes().repeat(2).try_into().unwrap()),
            since: index - 1,
            at: WallMs(1_800_000_000_000 + self.step * 500),
            author: Author { node: self.leadership.leader, person: None },
            decision: Decision::Heads { heads },
        };
        let applied = self.state.apply(&mut self.answers, index, &proposal);
        assert!(applied.answer.result.is_ok(), "{:?}", applied.answer);
        let at = |index| Some(LogPosition { term: self.leadership.term, index });
        let vote = Ballot { term: self.leadership.term, candidate: NodeId(1), committed: true };
        let content = Content::Command(codec::encode(&proposal).unwrap().into());
        let entry = LogEntry { place: at(index).unwrap(), content };
        // The entry, and later the word that it is committed.
        let sent = on_wire(&Append {
            vote,
            previous: at(index - 1),
            entries: vec![entry],
            committed: at(index - 1),
        }) + on_wire(&Append {
            vote,
            previous: at(index),
            entries: vec![],
            committed: at(index),
        });
        self.bytes += sent;
        self.largest = self.largest.max(sent);
    }

    fn run(&mut self, lasting: Duration) {
        let until = self.now() + lasting;
        while self.now() < until {
            self.step();
        }
    }
}

/// 2,000 sites with 500 calls a day and three facts a call, a fifth of them in one hour.
#[test]
fn a_busy_hour_of_two_thousand_sites_costs_each_learner_a_kilobit_a_second() {
    const HOUR_S: u64 = 3_600;
    const FACTS: u64 = 500 * 3 / 5;
    let mut play = Play::new(2_000);
    let mut oldest_s = 0;
    for second in 0..HOUR_S {
        for (node, site) in &mut play.sites {
            site.facts = (second * FACTS + node.0) / HOUR_S + 1;
        }
        play.run(Duration::from_secs(1));
        if second > HOUR_S / 2 {
            let behind = play.sites.iter().map(|(node, site)| site.facts - play.agreed(node.0));
            oldest_s = oldest_s.max(behind.max().unwrap() * HOUR_S / FACTS);
        }
    }
    let seconds = HOUR_S as f64;
    let (decisions_s, reports_s) = (play.decisions as f64 / seconds, play.reports as f64 / seconds);
    let bits_s = play.bytes as f64 * 8.0 / seconds;
    println!(
        "{decisions_s:.3} decisions/s, {bits_s:.0} bit/s to a learner, {} B at once, \
         {reports_s:.0} reports/s, heads up to {oldest_s} s old",
        play.largest
    );
    assert!(decisions_s < 1.0, "{decisions_s} decisions/s");
    assert!(bits_s < 1_100.0, "{bits_s} bit/s to every learner");
    // A quarter of a second at 128 kbit/s.
    assert!(play.largest < 4_000, "{} B at once", play.largest);
    assert!(oldest_s < 1_000, "a head is {oldest_s} s old");
    assert!(reports_s < 50.0, "{reports_s} reports/s");
}

#[test]
fn the_head_of_a_lone_site_is_agreed_on_within_seconds() {
    let mut play = Play::new(2_000);
    play.run(Duration::from_secs(60));
    for fact in 1..=5 {
        play.sites.get_mut(&NodeId(1_234)).unwrap().facts = fact;
        play.run(Duration::from_secs(3));
        assert_eq!(play.agreed(1_234), fact);
        play.run(Duration::from_secs(30));
    }
    assert_eq!((play.decisions, play.reports), (5, 5), "said once, decided once");
}

#[test]
fn a_new_leader_is_told_again_what_the_old_one_had_not_proposed() {
    let mut play = Play::new(500);
    play.sites.values_mut().for_each(|site| site.facts = 1);
    play.run(Duration::from_secs(30));
    let agreed = play.state.heads.len();
    assert!(agreed < 200, "{agreed} heads are agreed on already");
    play.queue = HeadQueue::default();
    play.leadership = Leadership { leader: NodeId(2), term: 2 };
    play.run(Duration::from_secs(240));
    assert_eq!(play.state.heads.len(), 500);
    let again = 500 - u64::try_from(agreed).unwrap();
    assert_eq!(play.reports, 500 + again, "nobody says more than it has to");
}

/// Or a node that loses its disk soon after would begin the same incarnation again.
#[test]
fn a_new_incarnation_is_agreed_on_before_other_heads() {
    let mut play = Play::new(1_000);
    play.sites.values_mut().for_each(|site| site.facts = 1);
    play.run(Duration::from_secs(600));
    play.sites.values_mut().for_each(|site| site.facts = 2);
    play.run(Duration::from_secs(30));
    play.sites.get_mut(&NodeId(999)).unwrap().incarnation = 2;
    play.run(Duration::from_secs(30));
    assert_eq!(play.state.heads[&NodeId(999)].id.incarnation, Incarnation(2));
    assert_eq!(play.agreed(998), 1, "the others still wait");
}

#[test]
fn what_is_not_agreed_on_is_proposed_again_behind_all_others() {
    let play = Play::new(70);
    let head = |node, seq| {
        let id = FactId { node: NodeId(node), incarnation: Incarnation(1), seq };
        Head { id, hash: Hash::default() }
    };
    let mut queue = HeadQueue::default();
    (1..=70).for_each(|node| queue.put(head(node, 5)));
    // An old message, and a node that is no member.
    queue.put(head(1, 4));
    queue.put(head(99, 1));
    let nodes = |batch: Vec<Head>| -> Vec<u64> { batch.iter().map(|it| it.id.node.0).collect() };
    let first = queue.next_batch(Duration::ZERO, &play.state);
    assert_eq!(first[0], head(1, 5));
    assert_eq!(nodes(first), Vec::from_iter(1..=64));
    assert_eq!(queue.next_batch(Duration::from_secs(25), &play.state), []);
    let second = nodes(queue.next_batch(Duration::from_secs(26), &play.state));
    assert_eq!(second, Vec::from_iter((65..=70).chain(1..=58)));
}
