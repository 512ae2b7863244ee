//! The flows of one WebRTC session. A flow is one of a guest's ways to the edge, and has a local
//! socket `S` of its own, by which the node's WebRTC tells it from the others.

use super::allowance::Allowance;

/// As many addresses as the node's WebRTC remembers of a browser.
pub(super) const FLOWS_MAX: usize = 8;
const PACKET_BYTES_MAX: usize = 2_000;
/// 24 Mbit/s: a drone's best picture, with room for key frames.
pub(super) const BYTES_PER_S_MAX: u64 = 3_000_000;
/// Short packets cost as much work as long ones.
const PACKET_COST_MIN: usize = 300;
/// The node answers consent checks, which are at most 6 s apart (RFC 7675 §5.1), and reports on
/// what it receives. Only its packets count, so that no guest keeps a session that has ended.
pub(super) const SILENCE_TIMEOUT_MS: u64 = 15_000;

struct Flow<Id, S> {
    id: Id,
    socket: S,
    opened_ms: u64,
    /// When the node last sent on it, which it does only after the guest has proved its password.
    answered_ms: Option<u64>,
}

pub(crate) struct Flows<Id, S> {
    all: Vec<Flow<Id, S>>,
    allowance: Allowance,
    answered_ms: u64,
}

/// What a packet is charged against an [`Allowance`].
pub(crate) fn cost(packet: &[u8]) -> u64 {
    packet.len().max(PACKET_COST_MIN) as u64
}

/// By its type and the magic cookie (RFC 8489 §5).
fn is_binding_request(packet: &[u8]) -> bool {
    matches!(packet, [0, 1, _, _, 0x21, 0x12, 0xa4, 0x42, ..])
}

/// STUN, DTLS, RTP or RTCP (RFC 7983 §7).
fn is_webrtc(packet: &[u8]) -> bool {
    packet.len() <= PACKET_BYTES_MAX && matches!(packet.first(), Some(0..=3 | 20..=63 | 128..=191))
}

impl<Id: Copy + Eq, S> Flows<Id, S> {
    pub(crate) fn new(now_ms: u64) -> Self {
        Self { all: Vec::new(), allowance: Allowance::new(BYTES_PER_S_MAX), answered_ms: now_ms }
    }

    /// The socket on which a guest's packet goes to the node, if it may. Until the node has
    /// answered on a flow, only binding requests pass.
    pub(crate) fn admit(
        &mut self,
        now_ms: u64,
        id: Id,
        packet: &[u8],
        open: impl FnOnce() -> Option<S>,
    ) -> Option<&S> {
        let known = self.all.iter().position(|flow| flow.id == id);
        let is_proven = known.is_some_and(|at| self.all[at].answered_ms.is_some());
        let is_fit = is_webrtc(packet) && (is_proven || is_binding_request(packet));
        if !is_fit || !self.allowance.take(now_ms, cost(packet)) {
            return None;
        }
        if known.is_none() {
            let socket = open()?;
            self.make_room();
            self.all.push(Flow { id, socket, opened_ms: now_ms, answered_ms: None });
        }
        self.all.iter().find(|flow| flow.id == id).map(|flow| &flow.socket)
    }

    /// Unproven flows go first, so that whoever has only overheard the ufrag displaces no guest.
    fn make_room(&mut self) {
        let worth = |at: &usize| (self.all[*at].answered_ms, self.all[*at].opened_ms);
        let least = (0..self.all.len()).min_by_key(worth);
        if let Some(least) = least.filter(|_| self.all.len() >= FLOWS_MAX) {
            self.all.remove(least);
        }
    }

    /// The node has sent a packet on this flow.
    pub(crate) fn answered(&mut self, now_ms: u64, id: Id) {
        if let Some(flow) = self.all.iter_mut().find(|flow| flow.id == id) {
            (flow.answered_ms, self.answered_ms) = (Some(now_ms), now_ms);
        }
    }

    pub(crate) fn is_over(&self, now_ms: u64) -> bool {
        now_ms.saturating_sub(self.answered_ms) >= SILENCE_TIMEOUT_MS
    }

    pub(crate) fn sockets(&self) -> impl Iterator<Item = (Id, &S)> {
        self.all.iter().map(|flow| (flow.id, &flow.socket))
    }
}
