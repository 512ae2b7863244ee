//! Requests of ours that go out again until they are answered (RFC 3261 §17.1).
//! Refuses to go on for longer than a transaction lives.

use super::output::SipOutput;
use crate::transport::hop::Transport;

/// RFC 3261 §17.1.1.1: the round trip we assume, and the slowest repetition.
pub(crate) const T1_MS: u64 = 500;
pub(crate) const T2_MS: u64 = 4_000;
/// After this long a transaction is over.
pub(crate) const TRANSACTION_TIMEOUT_MS: u64 = 64 * T1_MS;

/// What a request is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Invite,
    Cancel,
    Bye,
    /// BYE to a second answer.
    ForkBye,
    Info,
    Notify,
    Prack,
}

/// A request that is sent again until it is answered.
#[derive(Debug, Clone)]
struct ClientTransaction {
    bytes: Vec<u8>,
    branch: String,
    purpose: Purpose,
    /// Over TCP it is sent once.
    next_ms: Option<u64>,
    interval_ms: u64,
    until_ms: u64,
}

/// All of one leg.
#[derive(Debug, Default)]
pub(crate) struct ClientTransactions(Vec<ClientTransaction>);

impl ClientTransactions {
    /// Sends it, and again from now on.
    pub(crate) fn begin(
        &mut self,
        now_ms: u64,
        transport: Transport,
        purpose: Purpose,
        branch: String,
        bytes: Vec<u8>,
    ) -> SipOutput {
        let again = transport == Transport::Udp;
        let next_ms = again.then(|| now_ms.saturating_add(T1_MS));
        let until_ms = now_ms.saturating_add(TRANSACTION_TIMEOUT_MS);
        let sent = SipOutput::Send(bytes.clone());
        self.0.push(ClientTransaction {
            bytes,
            branch,
            purpose,
            next_ms,
            interval_ms: T1_MS,
            until_ms,
        });
        sent
    }

    /// All of them once more.
    pub(crate) fn resend_all(&self) -> Vec<SipOutput> {
        self.0.iter().map(|repeat| SipOutput::Send(repeat.bytes.clone())).collect()
    }

    pub(crate) fn next_ms(&self) -> u64 {
        let each = self.0.iter().map(|r| r.next_ms.unwrap_or(u64::MAX).min(r.until_ms));
        each.min().unwrap_or(u64::MAX)
    }

    /// Sends what is due; the purposes of those whose patience has ended.
    pub(crate) fn tick(&mut self, now_ms: u64, out: &mut Vec<SipOutput>) -> Vec<Purpose> {
        for repeat in &mut self.0 {
            let due = repeat.next_ms.filter(|next_ms| *next_ms <= now_ms);
            let Some(next_ms) = due.filter(|_| now_ms < repeat.until_ms) else { continue };
            let doubled = repeat.interval_ms * 2;
            // Timer A doubles without end, timer E up to T2.
            let invite = repeat.purpose == Purpose::Invite;
            repeat.interval_ms = if invite { doubled } else { doubled.min(T2_MS) };
            repeat.next_ms = Some(next_ms.max(now_ms).saturating_add(repeat.interval_ms));
            out.push(SipOutput::Send(repeat.bytes.clone()));
        }
        let ended = self.0.extract_if(.., |repeat| repeat.until_ms <= now_ms);
        ended.map(|repeat| repeat.purpose).collect()
    }

    /// It was answered; whether it was waited for.
    pub(crate) fn finish(&mut self, branch: &str, purpose: Purpose) -> bool {
        let before = self.0.len();
        self.0.retain(|r| r.branch != branch || r.purpose != purpose);
        self.0.len() < before
    }

    /// A provisional answer to an INVITE: it is sent no more, and may take twice
    /// as long from now on.
    pub(crate) fn proceed(&mut self, now_ms: u64, branch: &str) {
        for repeat in self.0.iter_mut().filter(|r| r.branch == branch) {
            repeat.next_ms = None;
            repeat.until_ms = now_ms.saturating_add(2 * TRANSACTION_TIMEOUT_MS);
        }
    }

    pub(crate) fn count(&self, purpose: Purpose) -> usize {
        self.0.iter().filter(|r| r.purpose == purpose).count()
    }

    pub(crate) fn retain(&mut self, purpose: Purpose) {
        self.0.retain(|r| r.purpose == purpose);
    }

    pub(crate) fn stop(&mut self, purpose: Purpose) {
        self.0.retain(|r| r.purpose != purpose);
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
