//! Which WebRTC packets pass, and where to.
//!
//! An ICE check that names a registered ufrag opens a flow. Until the node has answered one with
//! success, which it does only for the session's password, nothing but checks goes in and nothing
//! goes out. So a forged sender's address gets no reflection.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::time::{Duration, Instant};

use super::rate::Allowance;
use super::stun;
use super::wire::{FlowId, PACKET_BYTES_MAX, SESSIONS_MAX};

/// A mobile checks from each of its interfaces, by UDP and TCP, towards each candidate.
pub const FLOWS_PER_SESSION_MAX: usize = 16;
/// A flow whose guest is silent this long has ended (RFC 7675 §5.1).
pub(crate) const CONSENT_TIMEOUT: Duration = Duration::from_secs(30);
/// An answered flow that was heard this recently gives way to no other.
const ACTIVE_WINDOW: Duration = Duration::from_secs(10);
/// Unanswered checks of one session: 50 a second.
const CHECKS_PER_S: NonZeroU32 = NonZeroU32::MIN.saturating_add(49);
/// What one session's guest may send: 24 Mbit/s.
const BYTES_PER_S: NonZeroU32 = NonZeroU32::MIN.saturating_add(2_999_999);
/// A small packet costs as much work as one of this size.
const PACKET_COST_MIN: usize = 300;

/// Where a guest's packets come from and go to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum GuestPath {
    Udp(SocketAddr),
    /// The number of an ICE-TCP connection.
    Tcp(u64),
}

/// Each node numbers its own sessions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct SessionKey {
    pub tunnel: u64,
    pub session: u32,
}

#[derive(Debug)]
struct Flow {
    id: FlowId,
    path: GuestPath,
    heard: Instant,
    is_answered: bool,
}

impl Flow {
    fn is_open(&self, now: Instant) -> bool {
        now < self.heard + CONSENT_TIMEOUT
    }

    fn is_active(&self, now: Instant) -> bool {
        self.is_answered && now < self.heard + ACTIVE_WINDOW
    }
}

#[derive(Debug)]
struct Session {
    ufrag: String,
    flows: Vec<Flow>,
    last_flow: u32,
    checks: Allowance,
    bytes: Allowance,
}

#[derive(Debug, Default)]
pub struct FlowTable {
    sessions: HashMap<SessionKey, Session>,
    by_ufrag: HashMap<String, SessionKey>,
    by_path: HashMap<GuestPath, SessionKey>,
}

impl FlowTable {
    /// Refuses a ufrag that is taken, so that no site can draw off another's guests.
    pub fn register(&mut self, now: Instant, key: SessionKey, ufrag: &str) -> bool {
        let held = self.sessions.keys().filter(|other| other.tunnel == key.tunnel).count();
        let is_taken = self.sessions.contains_key(&key) || self.by_ufrag.contains_key(ufrag);
        if is_taken || held >= SESSIONS_MAX || !stun::is_ufrag(ufrag) {
            return false;
        }
        let (full, flows) = (Allowance::full(now), Vec::new());
        let session =
            Session { ufrag: ufrag.into(), flows, last_flow: 0, checks: full, bytes: full };
        self.sessions.insert(key, session);
        self.by_ufrag.insert(ufrag.into(), key);
        true
    }

    pub fn unregister(&mut self, key: SessionKey) {
        let Some(session) = self.sessions.remove(&key) else { return };
        self.by_ufrag.remove(&session.ufrag);
        for flow in session.flows {
            self.by_path.remove(&flow.path);
        }
    }

    pub fn forget_tunnel(&mut self, tunnel: u64) {
        let keys: Vec<_> =
            self.sessions.keys().filter(|key| key.tunnel == tunnel).copied().collect();
        for key in keys {
            self.unregister(key);
        }
    }

    pub fn forget_path(&mut self, path: GuestPath) {
        if let Some(session) =
            self.by_path.remove(&path).and_then(|key| self.sessions.get_mut(&key))
        {
            session.flows.retain(|flow| flow.path != path);
        }
    }

    /// Where a guest's packet goes; `None` drops it.
    pub fn inbound(
        &mut self,
        now: Instant,
        path: GuestPath,
        packet: &[u8],
    ) -> Option<(SessionKey, FlowId)> {
        if packet.is_empty() || packet.len() > PACKET_BYTES_MAX {
            return None;
        }
        let named = match stun::requested_ufrag(packet) {
            Some(ufrag) => Some(*self.by_ufrag.get(ufrag)?),
            None => None,
        };
        let bound = self.flow_at(path).filter(|(_, flow)| flow.is_open(now));
        let key = match (bound, named) {
            (Some((key, _)), Some(named)) if key == named => key,
            (Some((key, flow)), None) if flow.is_answered => key,
            (Some((_, flow)), Some(_)) if flow.is_active(now) => return None,
            (_, Some(named)) => return self.open(now, named, path),
            (_, None) => return None,
        };
        let session = self.sessions.get_mut(&key)?;
        let flow = session.flows.iter_mut().find(|flow| flow.path == path)?;
        let cost = u32::try_from(packet.len().max(PACKET_COST_MIN)).ok()?;
        let passes = match flow.is_answered {
            true => session.bytes.take(now, BYTES_PER_S, cost),
            false => session.checks.take(now, CHECKS_PER_S, 1),
        };
        flow.heard = now;
        passes.then_some((key, flow.id))
    }

    /// Where a node's packet goes; `None` drops it.
    pub fn outbound(
        &mut self,
        now: Instant,
        key: SessionKey,
        flow: FlowId,
        packet: &[u8],
    ) -> Option<GuestPath> {
        let flows = &mut self.sessions.get_mut(&key)?.flows;
        let flow = flows.iter_mut().find(|one| one.id == flow && one.is_open(now))?;
        flow.is_answered = flow.is_answered || stun::is_binding_success(packet);
        flow.is_answered.then_some(flow.path)
    }

    pub fn session_count(&self) -> usize {
        self.sessions.len()
    }

    /// The paths of flows that the node has answered and that have not ended.
    pub fn answered(&self, now: Instant) -> impl Iterator<Item = GuestPath> {
        let flows = self.sessions.values().flat_map(|session| &session.flows);
        flows.filter(move |flow| flow.is_answered && flow.is_open(now)).map(|flow| flow.path)
    }

    fn flow_at(&self, path: GuestPath) -> Option<(SessionKey, &Flow)> {
        let key = *self.by_path.get(&path)?;
        Some((key, self.sessions.get(&key)?.flows.iter().find(|flow| flow.path == path)?))
    }

    fn open(
        &mut self,
        now: Instant,
        key: SessionKey,
        path: GuestPath,
    ) -> Option<(SessionKey, FlowId)> {
        if !self.sessions.get_mut(&key)?.checks.take(now, CHECKS_PER_S, 1) {
            return None;
        }
        self.forget_path(path);
        let flows = &self.sessions.get(&key)?.flows;
        if flows.len() >= FLOWS_PER_SESSION_MAX {
            let spare = flows.iter().filter(|flow| !flow.is_active(now));
            let gone = spare.min_by_key(|flow| (flow.is_answered && flow.is_open(now), flow.heard));
            self.forget_path(gone?.path);
        }
        let session = self.sessions.get_mut(&key)?;
        session.last_flow = session.last_flow.checked_add(1)?;
        let id = FlowId(session.last_flow);
        session.flows.push(Flow { id, path, heard: now, is_answered: false });
        self.by_path.insert(path, key);
        Some((key, id))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use proptest::prelude::*;

    use super::*;
    use crate::rules::stun::tests::{SUCCESS, check_for};

    const MEDIA: &[u8] = &[0x80; 1_000];
    const UFRAGS: [&str; 2] = ["aaaa", "bbbb"];

    fn key(tunnel: usize) -> SessionKey {
        SessionKey { tunnel: tunnel as u64, session: 1 }
    }

    fn udp(port: u16) -> GuestPath {
        GuestPath::Udp(([192, 0, 2, 1], port).into())
    }

    /// Two sites have a session each, and the first has answered a guest at port 1.
    fn connected(now: Instant) -> (FlowTable, FlowId) {
        let mut table = FlowTable::default();
        assert!(table.register(now, key(0), "aaaa") && table.register(now, key(1), "bbbb"));
        let (_, flow) = table.inbound(now, udp(1), &check_for("aaaa")).unwrap();
        assert_eq!(table.outbound(now, key(0), flow, SUCCESS), Some(udp(1)));
        (table, flow)
    }

    #[test]
    fn only_checks_pass_until_the_node_has_answered_one() {
        let now = Instant::now();
        let (mut table, _) = connected(now);
        assert_eq!(table.inbound(now, udp(2), MEDIA), None);
        assert_eq!(table.inbound(now, udp(2), &check_for("cccc")), None);
        let (to, flow) = table.inbound(now, udp(2), &check_for("bbbb")).unwrap();
        assert_eq!(to, key(1));
        assert_eq!(table.inbound(now, udp(2), MEDIA), None);
        assert_eq!(table.outbound(now, to, flow, MEDIA), None);
        assert_eq!(table.outbound(now, to, flow, SUCCESS), Some(udp(2)));
        assert_eq!(table.inbound(now, udp(2), MEDIA), Some((to, flow)));
        assert_eq!(table.outbound(now, to, flow, MEDIA), Some(udp(2)));
    }

    #[test]
    fn nothing_is_sent_to_a_guest_who_has_gone_silent() {
        let now = Instant::now();
        let ((mut table, flow), later) = (connected(now), now + CONSENT_TIMEOUT);
        assert_eq!(table.outbound(later, key(0), flow, MEDIA), None);
        assert_eq!(table.inbound(later, udp(1), MEDIA), None);
        assert_ne!(table.inbound(later, udp(1), &check_for("aaaa")).unwrap().1, flow);
    }

    #[test]
    fn a_guest_keeps_his_flow_against_other_sites_and_floods_of_checks() {
        let now = Instant::now();
        let (mut table, flow) = connected(now);
        assert!(!table.register(now, key(2), "aaaa"));
        assert_eq!(table.inbound(now, udp(1), &check_for("bbbb")), None);
        let passed =
            (2..2_000).filter_map(|port| table.inbound(now, udp(port), &check_for("aaaa")));
        assert_eq!(passed.count(), 249);
        assert_eq!(table.by_path.len(), FLOWS_PER_SESSION_MAX);
        assert_eq!(table.inbound(now, udp(1), MEDIA), Some((key(0), flow)));
        let reused = table.inbound(now + ACTIVE_WINDOW, udp(1), &check_for("bbbb"));
        assert_eq!(reused.unwrap().0, key(1));
    }

    #[test]
    fn bytes_of_a_guest_and_sessions_of_a_node_are_limited() {
        let now = Instant::now();
        let (mut table, _) = connected(now);
        assert_eq!((0..20_000).filter_map(|_| table.inbound(now, udp(1), MEDIA)).count(), 15_000);
        let more = (0..600).filter(|&session| {
            table.register(now, SessionKey { tunnel: 9, session }, &format!("{session:04}"))
        });
        assert_eq!(more.count(), SESSIONS_MAX);
    }

    proptest! {
        #[test]
        fn media_passes_only_between_a_session_and_a_path_that_it_answered(
            steps in proptest::collection::vec((0..12_u8, 0..2_usize, 0..20_u16), 0..400),
        ) {
            let (mut now, mut table) = (Instant::now(), FlowTable::default());
            let (mut asked, mut answered) = (HashMap::new(), HashSet::new());
            for (step, site, number) in steps {
                let (key, path, flow) = (key(site), udp(number), FlowId(number.into()));
                match step {
                    0 => _ = table.register(now, key, UFRAGS[site]),
                    1 if number == 0 => {
                        table.forget_tunnel(key.tunnel);
                        answered.retain(|(other, _)| *other != key);
                    }
                    1 => now += Duration::from_millis(u64::from(number) * 300),
                    2..=5 => {
                        let to = table.inbound(now, path, &check_for(UFRAGS[site]));
                        asked.extend(to.map(|to| (to, path)));
                    }
                    6 | 7 => if let Some(to) = table.outbound(now, key, flow, SUCCESS) {
                        prop_assert_eq!(asked[&(key, flow)], to);
                        answered.insert((key, to));
                    },
                    8 | 9 => if let Some(to) = table.outbound(now, key, flow, MEDIA) {
                        prop_assert!(answered.contains(&(key, to)));
                    },
                    _ => if let Some((to, _)) = table.inbound(now, path, MEDIA) {
                        prop_assert!(answered.contains(&(to, path)));
                    },
                }
                let flows = table.sessions.values().map(|session| session.flows.len());
                prop_assert!(flows.clone().all(|count| count <= FLOWS_PER_SESSION_MAX));
                prop_assert_eq!(flows.sum::<usize>(), table.by_path.len());
            }
        }
    }
}
