//! A site's network with two nodes and a gateway, a millisecond a step.

use std::collections::BTreeSet;

use super::super::{
    FailoverInput, FailoverOutput, Heartbeat, Pair, PairPlacement, PairRole, ServiceClaim,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    /// What it knew is gone but for what was written down.
    Crash,
    /// It does nothing, and what comes in waits.
    Pause,
    Cable,
    /// What is sent to it is lost.
    Deaf,
}

/// Mistakes that a driver may make.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Planted {
    /// Goes on speaking though it is told to hold.
    IgnoresHold,
    /// Takes its own address for a witness.
    WitnessIsItself,
    /// Does not write the epoch down.
    ForgetsEpoch,
}

impl Planted {
    pub(super) const ALL: [Self; 3] =
        [Self::IgnoresHold, Self::WitnessIsItself, Self::ForgetsEpoch];
}

struct Node {
    pair: Pair,
    /// What the disk holds.
    written: ServiceClaim,
    running: bool,
    crashed: bool,
    cable: bool,
    deaf: bool,
    tick_ms: u64,
    /// Until when it waits for a witness that does not answer, and asks nobody else.
    asks_ms: u64,
    inbox: Vec<FailoverInput>,
    holds: bool,
}

/// A simulated network with two nodes and a gateway.
pub(super) struct Lan {
    now_ms: u64,
    dice: u64,
    posts: [PairPlacement; 2],
    nodes: [Node; 2],
    pub(super) gateway: bool,
    /// Whether the two reach each other; the gateway may answer both all the same.
    between: bool,
    /// What is on its way: when it arrives, where.
    wire: Vec<(u64, usize, FailoverInput)>,
    pub(super) planted: Option<Planted>,
    /// The node whose program is newer: the other one does not understand its beats.
    pub(super) newer: Option<usize>,
    /// When a cable was last pulled or plugged in.
    cut_ms: u64,
    /// For how long both spoke to the same network, and nobody did.
    pub(super) double_ms: u64,
    pub(super) silent_ms: u64,
    /// Since when both speak.
    since_ms: Option<u64>,
    pub(super) stood_down: [u32; 2],
    /// How often each went on with what the other had under way.
    pub(super) inherited: [u32; 2],
    taken: BTreeSet<u64>,
    wrong: Option<String>,
}

impl Lan {
    pub(super) fn new(seed: u64) -> Self {
        Self::of(seed, [PairPlacement::Beside; 2])
    }

    /// The second node stands elsewhere; its cable is the way there.
    pub(super) fn guarded(seed: u64) -> Self {
        Self::of(seed, [PairPlacement::Guarded, PairPlacement::Guardian])
    }

    /// As their two files say.
    pub(super) fn with(posts: [PairPlacement; 2]) -> Self {
        Self::of(1, posts)
    }

    fn of(seed: u64, posts: [PairPlacement; 2]) -> Self {
        let node = |first: bool, post: PairPlacement, life: u64| Node {
            pair: Pair::new(0, first, post, life, ServiceClaim::default()),
            written: ServiceClaim::default(),
            running: true,
            crashed: false,
            cable: true,
            deaf: false,
            tick_ms: life * 7 % 50,
            asks_ms: 0,
            inbox: Vec::new(),
            holds: false,
        };
        Self {
            now_ms: 0,
            dice: seed,
            posts,
            nodes: [node(true, posts[0], seed * 2), node(false, posts[1], seed * 2 + 1)],
            gateway: true,
            between: true,
            wire: Vec::new(),
            planted: None,
            newer: None,
            cut_ms: 0,
            double_ms: 0,
            silent_ms: 0,
            since_ms: None,
            stood_down: [0, 0],
            inherited: [0, 0],
            taken: BTreeSet::new(),
            wrong: None,
        }
    }

    pub(super) fn roll(&mut self, most: u64) -> u64 {
        self.dice =
            self.dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963);
        (self.dice >> 33) % most
    }

    pub(super) fn parts(&self) -> [PairRole; 2] {
        [self.nodes[0].pair.part(), self.nodes[1].pair.part()]
    }

    /// Whether the newest epoch, which other sites go by, is that of a node that serves.
    pub(super) fn is_believed(&self) -> bool {
        let half = |node: &Node| (node.pair.claim().epoch, node.pair.part().serves());
        half(&self.nodes[0]).max(half(&self.nodes[1])).1
    }

    /// Whether devices may hear it.
    pub(super) fn speaks(&self, node: usize) -> bool {
        let node = &self.nodes[node];
        let held = node.holds && self.planted != Some(Planted::IgnoresHold);
        node.running && !node.crashed && node.pair.part().serves() && !held
    }

    pub(super) fn speaking(&self) -> usize {
        (0..2).filter(|node| self.speaks(*node)).count()
    }

    pub(super) fn strike(&mut self, node: usize, fault: Fault) {
        match fault {
            Fault::Crash => (self.nodes[node].crashed, self.nodes[node].running) = (true, false),
            Fault::Pause => self.nodes[node].running = false,
            Fault::Cable => (self.nodes[node].cable, self.cut_ms) = (false, self.now_ms),
            Fault::Deaf => self.nodes[node].deaf = true,
        }
    }

    /// The way from one node to the other.
    pub(super) fn join(&mut self, between: bool) {
        (self.between, self.cut_ms) = (between, self.now_ms);
    }

    pub(super) fn mend(&mut self, node: usize) {
        let life = 1_000_000 + self.roll(u64::from(u32::MAX));
        let (now_ms, planted) = (self.now_ms, self.planted);
        let one = &mut self.nodes[node];
        one.deaf = false;
        if !one.cable {
            (one.cable, self.cut_ms) = (true, now_ms);
        }
        if one.crashed {
            let forgets = planted == Some(Planted::ForgetsEpoch);
            let written = if forgets { ServiceClaim::default() } else { one.written };
            one.pair = Pair::new(now_ms, node == 0, self.posts[node], life, written);
            (one.crashed, one.holds) = (false, false);
            one.inbox.clear();
        }
        one.running = true;
    }

    pub(super) fn leave(&mut self, node: usize) {
        self.silent_ms = 0;
        self.give(node, FailoverInput::Leave);
    }

    /// Something happens, or is mended.
    pub(super) fn chance(&mut self) {
        let node = usize::try_from(self.roll(2)).unwrap();
        match self.roll(8) {
            0 => self.strike(node, Fault::Crash),
            1 => self.strike(node, Fault::Pause),
            2 => self.strike(node, Fault::Cable),
            3 => self.gateway = !self.gateway,
            4 if self.nodes[node].running => self.give(node, FailoverInput::Leave),
            _ => self.mend(node),
        }
    }

    pub(super) fn run(&mut self, time_ms: u64) {
        for _ in 0..time_ms {
            self.now_ms += 1;
            self.deliver();
            for node in 0..2 {
                self.work(node);
            }
            self.look();
        }
    }

    fn deliver(&mut self) {
        let now_ms = self.now_ms;
        let (due, left) = self.wire.drain(..).partition(|(at_ms, ..)| *at_ms <= now_ms);
        self.wire = left;
        let due: Vec<(u64, usize, FailoverInput)> = due;
        for (_, node, input) in due {
            // A dead machine's packets are lost, a sleeping one's wait.
            let one = &self.nodes[node];
            if !one.crashed && one.cable && !one.deaf {
                self.nodes[node].inbox.push(input);
            }
        }
    }

    fn work(&mut self, node: usize) {
        if !self.nodes[node].running {
            return;
        }
        let due = self.nodes[node].tick_ms <= self.now_ms;
        let tick_first = self.roll(2) == 0;
        if due && tick_first {
            self.tick(node);
        }
        for input in std::mem::take(&mut self.nodes[node].inbox) {
            self.give(node, input);
        }
        if due && !tick_first {
            self.tick(node);
        }
    }

    fn tick(&mut self, node: usize) {
        self.nodes[node].tick_ms = self.now_ms + 50;
        self.give(node, FailoverInput::Tick);
    }

    fn give(&mut self, node: usize, input: FailoverInput) {
        for output in self.nodes[node].pair.step(self.now_ms, input) {
            self.carry_out(node, output);
        }
    }

    fn carry_out(&mut self, node: usize, output: FailoverOutput) {
        match output {
            FailoverOutput::Beat(beat) => self.send(node, beat),
            FailoverOutput::Ask if self.now_ms < self.nodes[node].asks_ms => {}
            FailoverOutput::Ask => {
                if !self.between {
                    self.nodes[node].asks_ms = self.now_ms + 1_020;
                }
                if self.planted == Some(Planted::WitnessIsItself) {
                    self.nodes[node].inbox.push(FailoverInput::Witness);
                } else if self.gateway && self.nodes[node].cable {
                    let at_ms = self.now_ms + 1 + self.roll(4);
                    self.wire.push((at_ms, node, FailoverInput::Witness));
                }
            }
            FailoverOutput::Serve { epoch, inherits } => {
                self.inherited[node] += u32::from(inherits);
                let claim = self.nodes[node].pair.claim();
                self.nodes[node].written = claim;
                self.nodes[node].holds = false;
                let witnessed = claim.witnessed == epoch;
                if witnessed && !self.taken.insert(epoch) {
                    self.wrong = Some(format!("epoch {epoch} began twice"));
                }
            }
            FailoverOutput::Hold => self.nodes[node].holds = true,
            FailoverOutput::GoOn => self.nodes[node].holds = false,
            FailoverOutput::StandDown => {
                self.nodes[node].holds = false;
                self.stood_down[node] += 1;
            }
            FailoverOutput::Announce => {}
            FailoverOutput::GiveBack => self.nodes[node].inbox.push(FailoverInput::Leave),
        }
    }

    fn send(&mut self, node: usize, beat: Heartbeat) {
        if self.nodes[node].cable && self.between {
            let at_ms = self.now_ms + 1 + self.roll(2);
            let input = if self.newer == Some(node) {
                let part = if beat.part.serves() { PairRole::Serving } else { PairRole::Waiting };
                FailoverInput::NewerBeat(Heartbeat { part, doubts: false, ..beat })
            } else {
                FailoverInput::Beat(beat)
            };
            self.wire.push((at_ms, 1 - node, input));
        }
    }

    fn look(&mut self) {
        let hears = |node: &Node| node.cable && !node.deaf;
        let joined = self.between && self.nodes.iter().all(hears);
        // Who leaves speaks until it hears that the other does.
        let hands_over = self.parts().contains(&PairRole::Leaving);
        match self.speaking() {
            0 => self.silent_ms += 1,
            2 if joined && !hands_over => {
                self.double_ms += 1;
                self.since_ms.get_or_insert(self.now_ms);
                // Who was cut off hears of the other with its next beat; two that begin at
                // the same moment hear of it while that is on its way.
                let crossed = self.since_ms.is_some_and(|since_ms| self.now_ms < since_ms + 4);
                if self.now_ms > self.cut_ms + 60 && !crossed {
                    self.wrong = Some(format!("both spoke at {} ms", self.now_ms));
                }
            }
            _ => self.since_ms = None,
        }
    }

    pub(super) fn check(&mut self) -> Result<(), String> {
        self.wrong.take().map_or(Ok(()), Err)
    }
}
