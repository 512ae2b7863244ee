//! Which other sites this node hears, and so whether its own site stands alone.
//!
//! A peer's silence is measured from the last packet of it that decrypted. On
//! the ground every peer sends something each second, over a satellite every six
//! (the keep-alives of `weir-transport`), so that three seconds and fifteen of nothing
//! are no accident. Whom this node need not hear itself, a hub hears. It refuses to
//! take a missing quorum for a cut, or a site that this node never had to speak to
//! for a lost one.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use schemars::JsonSchema;
use serde::Serialize;
use weir_core::sites::indirect_liveness::ReportedState;
use weir_model::cluster::decision::Member;
use weir_model::id::{NodeId, SiteId, WallMs};
use weir_transport::PeerStatus;

#[derive(Debug, Clone, Copy)]
struct SilenceLimits {
    suspect: Duration,
    cut: Duration,
}

const GROUND: SilenceLimits =
    SilenceLimits { suspect: Duration::from_millis(1_800), cut: Duration::from_secs(3) };
const SATELLITE: SilenceLimits =
    SilenceLimits { suspect: Duration::from_secs(8), cut: Duration::from_secs(14) };

/// Who sent much until a moment ago, a call or a picture, is missed sooner than who
/// only keeps the connection alive.
const BUSY_PEER_TIMEOUT: Duration = Duration::from_secs(2);
const BUSY_PACKETS_MIN: u64 = 8;
const FLOW_WINDOW: Duration = Duration::from_secs(2);
/// Nobody is counted while he is silent: what flowed before is what matters.
const FLOW_SILENCE_MAX: Duration = Duration::from_secs(1);

/// What lately came from one node.
#[derive(Debug, Clone, Copy)]
struct Flow {
    since: Instant,
    packets: u64,
    busy: bool,
    /// It is silent, or was until a moment ago.
    quiet: bool,
}

impl Flow {
    fn note(&mut self, packets: u64, age: Duration, now: Instant) {
        if age >= FLOW_SILENCE_MAX {
            // Heard between two silences: it lives, and what flowed has ended.
            if self.quiet && packets > self.packets {
                self.busy = false;
            }
            (self.quiet, self.since, self.packets) = (true, now, packets);
        } else if self.quiet {
            *self = Self { since: now, packets, busy: false, quiet: false };
        } else if now.saturating_duration_since(self.since) >= FLOW_WINDOW {
            let came = packets.saturating_sub(self.packets);
            *self = Self { since: now, packets, busy: came >= BUSY_PACKETS_MIN, quiet: false };
        }
    }
}

/// Ordered from the best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Health {
    Ok,
    Suspect,
    Cut,
    NoNode,
}

/// How one other node is heard.
#[derive(Debug, Clone)]
pub(crate) struct NodeReachability {
    pub(crate) connected: bool,
    pub(crate) rtt: Option<Duration>,
    /// `None`: never since this node started.
    pub(crate) age: Option<Duration>,
    health: Health,
    /// What local mode goes by: a node never heard is silent since the start.
    silent: Health,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct LocalMode {
    pub(crate) on: bool,
    pub(crate) since_ms: Option<u64>,
    pub(crate) suspect: bool,
}

/// All of it, at one moment.
#[derive(Debug, Clone)]
pub(crate) struct Reachability {
    pub(crate) nodes: BTreeMap<NodeId, NodeReachability>,
    sites: BTreeMap<SiteId, Health>,
    ages: BTreeMap<SiteId, u64>,
    pub(crate) local: LocalMode,
}

#[derive(Debug)]
pub struct ReachabilityMonitor {
    started: Instant,
    alone_since: Mutex<Option<WallMs>>,
    flows: Mutex<BTreeMap<NodeId, Flow>>,
}

pub(crate) fn ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

impl NodeReachability {
    /// Nothing stands between it and this node; a hub says how it is.
    fn believe(&mut self, word: ReportedState, patience: SilenceLimits) {
        (self.health, self.age) = match word {
            // The hub that said so may be out of reach itself by now.
            ReportedState::Heard(age) => (health(age, patience), Some(age)),
            ReportedState::Silent(since) => (Health::Cut, since.or(self.age)),
        };
    }
}

fn health(age: Duration, patience: SilenceLimits) -> Health {
    match age {
        age if age < patience.suspect => Health::Ok,
        age if age < patience.cut => Health::Suspect,
        _ => Health::Cut,
    }
}

/// The node that judges reachability, and the members that it knows.
pub(crate) struct Viewpoint<'a> {
    pub(crate) me: NodeId,
    pub(crate) own_site: &'a SiteId,
    pub(crate) members: &'a BTreeMap<NodeId, Member>,
}

impl ReachabilityMonitor {
    pub fn new(now: Instant) -> Self {
        Self { started: now, alone_since: Mutex::new(None), flows: Mutex::default() }
    }

    pub(crate) fn reach(
        &self,
        viewpoint: Viewpoint<'_>,
        peers: &[PeerStatus],
        told: impl Fn(NodeId) -> Option<ReportedState>,
        now: Instant,
        wall: WallMs,
    ) -> Reachability {
        let Viewpoint { me, own_site, members } = viewpoint;
        let own_dish = members.get(&me).is_some_and(|member| member.satellite);
        let (mut nodes, mut sites) = (BTreeMap::new(), BTreeMap::new());
        let mut ages: BTreeMap<SiteId, u64> = BTreeMap::from([(own_site.clone(), 0)]);
        let (mut others, mut missed) = (Vec::new(), false);
        for member in members.values().filter(|member| member.id != me) {
            let peer = peers.iter().find(|peer| peer.node == member.id);
            let mut busy = false;
            let mut patience = if own_dish || member.satellite { SATELLITE } else { GROUND };
            if peer.is_some_and(|peer| self.was_busy(peer, now)) {
                patience.suspect = patience.suspect.min(BUSY_PEER_TIMEOUT);
                busy = true;
            }
            let mut heard = self.heard(peer, patience, now);
            missed |= busy && heard.age.is_some_and(|age| age >= BUSY_PEER_TIMEOUT);
            if member.site != *own_site {
                others.push((heard.silent, heard.age));
            }
            if !heard.connected
                && let Some(word) = told(member.id)
            {
                heard.believe(word, patience);
            }
            let site: &mut Health = sites.entry(member.site.clone()).or_insert(Health::Cut);
            *site = heard.health.min(*site);
            if let Some(age) = heard.age.map(ms) {
                let youngest = ages.entry(member.site.clone()).or_insert(age);
                *youngest = age.min(*youngest);
            }
            nodes.insert(member.id, heard);
        }
        // All of them are behind our own dish: if who talked is not heard any more, nor
        // is anybody else since, it is the dish.
        let still = |age: &Option<Duration>| age.is_none_or(|age| age >= BUSY_PEER_TIMEOUT);
        if own_dish && missed && others.iter().all(|(_, age)| still(age)) {
            others.iter_mut().for_each(|(silent, _)| *silent = Health::Suspect.max(*silent));
        }
        sites.insert(own_site.clone(), Health::Ok);
        let local = self.local(&others, now, wall);
        if local.on {
            // Whom nobody here ever spoke to is out of reach now as well.
            let elsewhere = sites.iter_mut().filter(|(site, _)| *site != own_site);
            elsewhere.for_each(|(_, health)| *health = Health::Cut);
        }
        Reachability { nodes, sites, ages, local }
    }

    /// Whether much came from it before it fell silent, if it has.
    fn was_busy(&self, peer: &PeerStatus, now: Instant) -> bool {
        let Some(at) = peer.last_heard else { return false };
        let packets = peer.traffic.received_packets;
        let mut flows = self.flows.lock().unwrap_or_else(PoisonError::into_inner);
        let fresh = Flow { since: now, packets, busy: false, quiet: false };
        let flow = flows.entry(peer.node).or_insert(fresh);
        flow.note(packets, now.saturating_duration_since(at), now);
        flow.busy
    }

    fn heard(
        &self,
        peer: Option<&PeerStatus>,
        patience: SilenceLimits,
        now: Instant,
    ) -> NodeReachability {
        let age = peer.and_then(|peer| peer.last_heard).map(|at| now.duration_since(at));
        let silent = health(age.unwrap_or(now.duration_since(self.started)), patience);
        let failed = peer.is_some_and(|peer| peer.last_failure.is_some());
        let health = match age {
            Some(age) => health(age, patience),
            None if failed => silent.max(Health::Suspect),
            // Nothing was ever asked of it: nobody knows.
            None => Health::Suspect,
        };
        let connected = peer.is_some_and(|peer| peer.connected);
        NodeReachability { connected, rtt: peer.and_then(|peer| peer.rtt), age, health, silent }
    }

    /// `others`: everybody at other sites. A cluster of one site has nobody to
    /// lose.
    fn local(
        &self,
        others: &[(Health, Option<Duration>)],
        now: Instant,
        wall: WallMs,
    ) -> LocalMode {
        let best = others.iter().map(|(silent, _)| *silent).min();
        let on = best == Some(Health::Cut);
        let mut since = self.alone_since.lock().unwrap_or_else(PoisonError::into_inner);
        if on && since.is_none() {
            // It began with the last packet, not when somebody noticed.
            let youngest = others.iter().filter_map(|(_, age)| *age).min();
            let age = youngest.unwrap_or(now.duration_since(self.started));
            *since = Some(WallMs(wall.0.saturating_sub(ms(age))));
        }
        if !on {
            *since = None;
        }
        let since_ms = since.map(|at| at.0);
        LocalMode { on, since_ms, suspect: best == Some(Health::Suspect) }
    }
}

impl Reachability {
    pub(crate) fn site(&self, site: &SiteId) -> Health {
        self.sites.get(site).copied().unwrap_or(Health::NoNode)
    }

    /// Since anything was last heard of a site; `None`: never.
    pub(crate) fn age_ms(&self, site: &SiteId) -> Option<u64> {
        self.ages.get(site).copied()
    }

    pub(crate) fn health_of(&self, node: NodeId) -> Option<Health> {
        self.nodes.get(&node).map(|heard| heard.health)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Looks twice a second for so long, while packets come at that rate.
    fn looks(
        flow: &mut Flow,
        from: Instant,
        seconds: u64,
        per_second: u64,
        silent: bool,
    ) -> Instant {
        let mut now = from;
        let (began, before) = (from, flow.packets);
        for _ in 0..seconds * 2 {
            now += Duration::from_millis(500);
            let came = before + per_second * (now - began).as_secs();
            let age = if silent { now - began } else { Duration::from_millis(100) };
            flow.note(came, age, now);
        }
        now
    }

    #[test]
    fn a_site_that_only_a_hub_hears_is_as_well_known_as_the_hub() {
        let member = |id: u64, site: &str, satellite| Member {
            id: NodeId(id),
            name: format!("n{id}").parse().unwrap(),
            site: site.parse().unwrap(),
            role: weir_model::cluster::decision::MemberRole::Learner,
            addresses: Vec::new(),
            public_key: Vec::new(),
            satellite,
        };
        let members = [member(1, "R5", true), member(2, "R3", false)];
        let members = members.into_iter().map(|one| (one.id, one)).collect();
        let (now, own) = (Instant::now(), "R5".parse().unwrap());
        for (silent, health) in [(1, Health::Ok), (9, Health::Suspect), (20, Health::Cut)] {
            let told = |_| Some(ReportedState::Heard(Duration::from_secs(silent)));
            let listening = ReachabilityMonitor::new(now);
            let viewpoint = Viewpoint { me: NodeId(1), own_site: &own, members: &members };
            let reach = listening.reach(viewpoint, &[], told, now, WallMs(0));
            let far = "R3".parse().unwrap();
            assert_eq!((reach.site(&far), reach.age_ms(&far)), (health, Some(silent * 1_000)));
        }
    }

    #[test]
    fn who_talked_until_the_cut_is_missed_as_such_and_who_only_lived_is_not() {
        let began = Instant::now();
        let mut flow = Flow { since: began, packets: 0, busy: false, quiet: false };
        let now = looks(&mut flow, began, 6, 1, false);
        assert!(!flow.busy, "one packet a second is no call");
        let now = looks(&mut flow, now, 4, 17, false);
        assert!(flow.busy, "a call is");
        let now = looks(&mut flow, now, 30, 0, true);
        assert!(flow.busy, "silence does not make it forgotten");
        looks(&mut flow, now, 6, 1, false);
        assert!(!flow.busy, "the call has ended");
    }

    /// An idle satellite says that it lives every six seconds.
    #[test]
    fn after_a_call_over_a_satellite_silence_between_signs_of_life_is_nothing() {
        let began = Instant::now();
        let mut flow = Flow { since: began, packets: 0, busy: false, quiet: false };
        let mut now = looks(&mut flow, began, 6, 17, false);
        assert!(flow.busy);
        let mut packets = flow.packets + 17;
        for turn in 0..5 {
            for half in 0..12 {
                now += Duration::from_millis(500);
                packets += u64::from(half == 0) * 2;
                flow.note(packets, Duration::from_millis(500 * half + 100), now);
                assert!(turn == 0 || !flow.busy, "turn {turn}");
            }
        }
    }
}
