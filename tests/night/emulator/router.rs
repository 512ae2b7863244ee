//! Where packets go between sites and when. A packet passes its site's way up, then
//! the other site's way down, as two dishes do; a cut swallows what is under way
//! too. It refuses packets that are not IPv4 or lead to no site.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::net::Ipv4Addr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::way::{Counts, Direction, Fate, Way};

/// Packets under way at once; more are dropped.
const UNDER_WAY: usize = 200_000;
const UDP: u8 = 17;

/// A site: where it is and its link.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Place {
    pub(crate) name: String,
    /// The network namespace that gets the device `wan`.
    pub(crate) netns: String,
    pub(crate) address: Ipv4Addr,
    pub(crate) up: Way,
    pub(crate) down: Way,
}

/// What went over the links so far.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Seen {
    /// By site: up, down.
    pub(crate) sites: BTreeMap<String, (Counts, Counts)>,
    /// Bytes that arrived, by `from>to`.
    pub(crate) pairs: BTreeMap<String, u64>,
    /// Packets to nowhere.
    pub(crate) astray: u64,
    /// DSCP marks (RFC 2474) that were seen, by UDP source port.
    pub(crate) marks: BTreeMap<u16, BTreeSet<u8>>,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    /// Has crossed the way up of the first.
    Between(usize, usize),
    /// Has crossed the way down too.
    Down(usize, usize),
}

#[derive(Debug)]
struct Site {
    name: String,
    address: Ipv4Addr,
    up: Direction,
    down: Direction,
}

type Due = Reverse<(Duration, u64, Stage, Vec<u8>)>;

/// Passes each packet through its site's uplink and then the other site's downlink.
#[derive(Debug)]
pub(super) struct Router {
    sites: Vec<Site>,
    under_way: BinaryHeap<Due>,
    pairs: BTreeMap<(usize, usize), u64>,
    /// Between these nothing passes, though both reach others.
    apart: BTreeSet<(usize, usize)>,
    number: u64,
    astray: u64,
    marks: BTreeMap<u16, BTreeSet<u8>>,
}

/// The source port and the DSCP of a UDP packet.
fn marked(packet: &[u8]) -> Option<(u16, u8)> {
    let ports = usize::from(packet.first()? & 0x0f) * 4;
    let port = packet.get(ports..ports + 2)?.try_into().ok().map(u16::from_be_bytes)?;
    (packet.get(9) == Some(&UDP)).then_some((port, packet.get(1)? >> 2))
}

impl Router {
    pub(super) fn new(places: &[Place], seed: u64) -> Self {
        let site = |(at, place): (u64, &Place)| Site {
            name: place.name.clone(),
            address: place.address,
            up: Direction::new(place.up, seed.wrapping_mul(2 * at + 3)),
            down: Direction::new(place.down, seed.wrapping_mul(2 * at + 4)),
        };
        let sites = (0..).zip(places).map(site).collect();
        let (under_way, pairs) = (BinaryHeap::new(), BTreeMap::new());
        let (apart, marks) = (BTreeSet::new(), BTreeMap::new());
        Self { sites, under_way, pairs, apart, number: 0, astray: 0, marks }
    }

    fn find(&self, packet: &[u8]) -> Option<usize> {
        let version = packet.first()? >> 4;
        let to: [u8; 4] = packet.get(16..20)?.try_into().ok()?;
        let at = self.sites.iter().position(|site| site.address == Ipv4Addr::from(to))?;
        (version == 4).then_some(at)
    }

    /// A packet leaves a site.
    pub(super) fn leaves(&mut self, now: Duration, from: usize, mut packet: Vec<u8>) {
        let (Some(to), true) = (self.find(&packet), self.under_way.len() < UNDER_WAY) else {
            self.astray += 1;
            return;
        };
        if let Some((port, mark)) = marked(&packet) {
            self.marks.entry(port).or_default().insert(mark);
        }
        if self.apart.contains(&(from, to)) {
            return;
        }
        let up = &mut self.sites[from].up;
        if let Fate::Arrives(at) = up.pass(now, packet.len()) {
            up.spoil(&mut packet);
            let again = up.doubles().then(|| packet.clone());
            for packet in again.into_iter().chain([packet]) {
                self.push(at, Stage::Between(from, to), packet);
            }
        }
    }

    /// Two sites hear nothing of each other, or do again. False: there is no such site.
    pub(super) fn part(&mut self, names: [&str; 2], apart: bool) -> bool {
        let at = |name: &str| self.sites.iter().position(|site| site.name == name);
        let [Some(a), Some(b)] = names.map(at) else { return false };
        for pair in [(a, b), (b, a)] {
            if apart {
                self.apart.insert(pair)
            } else {
                self.apart.remove(&pair)
            };
        }
        true
    }

    fn push(&mut self, at: Duration, stage: Stage, packet: Vec<u8>) {
        self.number += 1;
        self.under_way.push(Reverse((at, self.number, stage, packet)));
    }

    /// When the next packet is due.
    pub(super) fn next(&self) -> Option<Duration> {
        self.under_way.peek().map(|Reverse((at, ..))| *at)
    }

    /// A packet that has arrived by `now`, and at which site.
    pub(super) fn arrives(&mut self, now: Duration) -> Option<(usize, Vec<u8>)> {
        while self.next()? <= now {
            let Reverse((at, _, stage, packet)) = self.under_way.pop()?;
            match stage {
                Stage::Between(from, _) if self.sites[from].up.way.cut => {
                    self.sites[from].up.counts.cut += 1;
                }
                Stage::Between(from, to) => {
                    if let Fate::Arrives(at) = self.sites[to].down.pass(at, packet.len()) {
                        self.push(at, Stage::Down(from, to), packet);
                    }
                }
                Stage::Down(_, to) if self.sites[to].down.way.cut => {
                    self.sites[to].down.counts.cut += 1;
                }
                Stage::Down(from, to) => {
                    *self.pairs.entry((from, to)).or_default() += packet.len() as u64;
                    return Some((to, packet));
                }
            }
        }
        None
    }

    /// From now on a site's link is like that. False: there is no such site.
    pub(super) fn set(&mut self, name: &str, up: Option<Way>, down: Option<Way>) -> bool {
        let Some(site) = self.sites.iter_mut().find(|site| site.name == name) else {
            return false;
        };
        site.up.way = up.unwrap_or(site.up.way);
        site.down.way = down.unwrap_or(site.down.way);
        true
    }

    pub(super) fn seen(&self) -> Seen {
        let counts = |site: &Site| (site.name.clone(), (site.up.counts, site.down.counts));
        let name = |at: usize| self.sites.get(at).map_or("", |site| site.name.as_str());
        let pair = |((from, to), bytes): (&(usize, usize), &u64)| {
            (format!("{}>{}", name(*from), name(*to)), *bytes)
        };
        let sites = self.sites.iter().map(counts).collect();
        let pairs = self.pairs.iter().map(pair).collect();
        Seen { sites, pairs, astray: self.astray, marks: self.marks.clone() }
    }
}
