//! The handle on one lane. It tells its worker what to do by commands and never
//! waits for an answer.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use super::bridge::RelayBridge;
use super::commands::RelayCommandQueue;
use super::config::RelayError;
use super::dtmf_sender::PressedKey;
use super::overlay::{OverlayCommand, SupervisorEnd, SupervisorLine};
use super::peer::{RelayPeer, Side};
use super::stats::{SessionStats, SideCounters};
use crate::audio::{Clip, Music};
use crate::packet::RandomStart;
use crate::recording::Tap;
use crate::rtp::media_port::{MediaPort, WeakMediaPort};

/// Dropping it closes the sockets and ends the relaying.
#[derive(Debug)]
pub struct RelaySession {
    slot: u32,
    addresses: [SocketAddr; 2],
    ports: [WeakMediaPort; 2],
    counters: Arc<[SideCounters; 2]>,
    /// The first sequence numbers of the relayed streams from A and from B.
    first_seqs: [u16; 2],
    queue: Arc<RelayCommandQueue>,
    started: Instant,
}

/// For packets that are still on their way through the relay.
const SEQ_MARGIN: u16 = 50;

/// Random beginnings, and two SSRCs that differ.
fn random_starts() -> std::io::Result<[RandomStart; 2]> {
    let mut random = [0; 20];
    getrandom::fill(&mut random).map_err(|error| std::io::Error::other(error.to_string()))?;
    let [a, b] = [&random[..10], &random[10..]].map(|random| RandomStart {
        ssrc: u32::from_be_bytes([random[0], random[1], random[2], random[3]]),
        seq: u16::from_be_bytes([random[4], random[5]]),
        timestamp: u32::from_be_bytes([random[6], random[7], random[8], random[9]]),
    });
    let ssrc = if a.ssrc == b.ssrc { !b.ssrc } else { b.ssrc };
    Ok([a, RandomStart { ssrc, ..b }])
}

impl RelaySession {
    pub(super) fn open(
        call: u64,
        [heard_by_a, heard_by_b]: [Option<u16>; 2],
        pairs: [MediaPort; 2],
        queue: &Arc<RelayCommandQueue>,
        started: Instant,
    ) -> Result<Self, RelayError> {
        pairs.iter().for_each(MediaPort::expect_audio);
        let counters: Arc<[SideCounters; 2]> = Arc::default();
        let addresses = [pairs[0].address(), pairs[1].address()];
        let rtcp = |rtp: SocketAddr| SocketAddr::new(rtp.ip(), rtp.port().saturating_add(1));
        let own = [addresses[0], rtcp(addresses[0]), addresses[1], rtcp(addresses[1])];
        let [mut from_a, mut from_b] = random_starts()?;
        from_a.seq = heard_by_b.map_or(from_a.seq, |seq| seq.wrapping_add(1));
        from_b.seq = heard_by_a.map_or(from_b.seq, |seq| seq.wrapping_add(1));
        let first_seqs = [from_a.seq, from_b.seq];
        let join = RelayBridge::new(call, [from_a, from_b], counters.clone(), own);
        let ports = pairs.each_ref().map(MediaPort::downgrade);
        let slot = queue.open_session(join, pairs)?;
        Ok(Self { slot, addresses, ports, counters, first_seqs, queue: queue.clone(), started })
    }

    /// Our RTP address on that side; RTCP is on the next port.
    pub fn address(&self, side: Side) -> SocketAddr {
        let [a, b] = self.addresses;
        match side {
            Side::A => a,
            Side::B => b,
        }
    }

    /// Who is at that side from now on; `None`: nothing is sent there and nobody
    /// believed. What was learned of its address stays when that is not new.
    pub fn set_target(&self, side: Side, target: Option<RelayPeer>) {
        self.queue.set_target(self.slot, side, target);
    }

    /// This side pressed a key, which is heard by the other in place of sound.
    pub fn send_key(&self, side: Side, key: PressedKey) {
        self.queue.send_key(self.slot, side, key);
    }

    /// This side hears it again and again instead of the other one, until `None`.
    pub fn play(&self, side: Side, music: Option<Music>) {
        self.queue.play(self.slot, side, music);
    }

    /// This side hears it once, together with the other one. The clip is in A-law.
    pub fn notify(&self, side: Side, clip: Clip) {
        self.queue.overlay(self.slot, OverlayCommand::Notice(side, clip));
    }

    /// Lets somebody hear both sides, in the place of whoever did before.
    pub fn supervise(&self) -> SupervisorLine {
        let (supervisor, line) = SupervisorEnd::new();
        self.queue.overlay(self.slot, OverlayCommand::Supervise(supervisor));
        line
    }

    /// Where copies of this side's packets go.
    pub fn tap(&self, side: Side, tap: Option<Tap>) {
        let [a, b] = &*self.counters;
        (if side == Side::A { a } else { b }).tap.set(tap);
    }

    /// A number that no packet has gone beyond which this side has heard, and is not far from the
    /// last.
    pub fn last_seq(&self, side: Side) -> u16 {
        let ([a, b], [from_a, from_b]) = (&*self.counters, self.first_seqs);
        let (first, hearer) = match side {
            Side::A => (from_b, a),
            Side::B => (from_a, b),
        };
        let heard = hearer.heard_seq.load(Ordering::Relaxed).checked_sub(1);
        heard.and_then(|seq| u16::try_from(seq).ok()).unwrap_or(first).wrapping_add(SEQ_MARGIN)
    }

    /// This side leaves, and keeps its port for another session. `None`: that is closed.
    pub(crate) fn part(&self, side: Side) -> Option<MediaPort> {
        let [a, b] = &self.ports;
        let port = (if side == Side::A { a } else { b }).upgrade()?;
        self.set_target(side, None);
        self.queue.unwatch(&port).ok().map(|()| port)
    }

    pub fn stats(&self) -> SessionStats {
        let now_ms = u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX);
        let [a, b] = &*self.counters;
        SessionStats { a: a.read(now_ms), b: b.read(now_ms) }
    }
}

impl Drop for RelaySession {
    fn drop(&mut self) {
        self.queue.close(self.slot);
    }
}
