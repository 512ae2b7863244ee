//! Provisional answers of ours to a caller that requires them reliably (RFC 3262 §3): one at a
//! time, each repeated until its PRACK. Refuses to lose a call because a PRACK never comes.

use std::collections::VecDeque;

use crate::message::SipRequest;
use crate::message::head::{MessageHead, Name};
use crate::message::response::SipResponse;
use crate::transaction::client::{T1_MS, TRANSACTION_TIMEOUT_MS};

/// Answers that wait for their turn; the oldest gives way.
const QUEUED_MAX: usize = 4;
/// The first RSeq is drawn below this, far from the end of its range.
const FIRST_RSEQ_MAX: u64 = 1 << 30;

/// The RSeq and the CSeq of the answer that a PRACK acknowledges.
pub(crate) fn rack(head: &MessageHead) -> Option<(u32, u32)> {
    let named = head.only(Name::RAck)?;
    let mut numbers = named.split_whitespace().map(|word| word.parse::<u32>().ok());
    Some((numbers.next()??, numbers.next()??))
}

pub(crate) fn requires_reliable(head: &MessageHead) -> bool {
    head.each_element(Name::Require).any(|tag| tag.eq_ignore_ascii_case(b"100rel"))
}

#[derive(Debug)]
struct Unacknowledged {
    response: SipResponse,
    next_ms: u64,
    interval_ms: u64,
    until_ms: u64,
}

/// The provisional answers to one INVITE. Each method returns what is to be sent now.
#[derive(Debug)]
pub(crate) struct ReliableResponses {
    is_required: bool,
    invite_cseq: u32,
    /// The last one used.
    rseq: u32,
    unacknowledged: Option<Unacknowledged>,
    queued: VecDeque<SipResponse>,
}

impl ReliableResponses {
    pub(crate) fn new(invite: &SipRequest, random: u64) -> Self {
        Self {
            is_required: requires_reliable(&invite.head),
            invite_cseq: invite.cseq,
            rseq: u32::try_from(random % FIRST_RSEQ_MAX).unwrap_or_default(),
            unacknowledged: None,
            queued: VecDeque::new(),
        }
    }

    /// The last RSeq of the node before is not known, so its caller is answered unreliably.
    pub(crate) fn give_up(&mut self) {
        (self.is_required, self.unacknowledged) = (false, None);
    }

    pub(crate) fn send(&mut self, now_ms: u64, response: SipResponse) -> Option<SipResponse> {
        if !self.is_required {
            return Some(response);
        }
        if self.unacknowledged.is_some() {
            if self.queued.len() >= QUEUED_MAX {
                self.queued.pop_front();
            }
            self.queued.push_back(response);
            return None;
        }
        self.rseq = self.rseq.saturating_add(1);
        let response = response.with("Require", "100rel").with("RSeq", self.rseq);
        self.unacknowledged = Some(Unacknowledged {
            response: response.clone(),
            next_ms: now_ms.saturating_add(T1_MS),
            interval_ms: T1_MS,
            until_ms: now_ms.saturating_add(TRANSACTION_TIMEOUT_MS),
        });
        Some(response)
    }

    /// Whether the PRACK is for the answer that waits for one.
    pub(crate) fn acknowledge(&mut self, prack: &SipRequest) -> bool {
        let is_it = rack(&prack.head) == Some((self.rseq, self.invite_cseq));
        is_it && self.unacknowledged.take().is_some()
    }

    /// A 200 must not overtake a session description (§3).
    pub(crate) fn holds_back_answer(&self) -> bool {
        self.unacknowledged.as_ref().is_some_and(|one| !one.response.body.is_empty())
    }

    pub(crate) fn next_ms(&self) -> u64 {
        self.unacknowledged.as_ref().map_or(u64::MAX, |one| one.next_ms.min(one.until_ms))
    }

    /// A repetition that is due, or the next answer once its turn has come.
    pub(crate) fn poll(&mut self, now_ms: u64) -> Option<SipResponse> {
        if self.unacknowledged.as_ref().is_some_and(|one| one.until_ms <= now_ms) {
            self.give_up();
            return std::mem::take(&mut self.queued).pop_back();
        }
        let Some(one) = &mut self.unacknowledged else {
            let next = self.queued.pop_front()?;
            return self.send(now_ms, next);
        };
        if now_ms < one.next_ms {
            return None;
        }
        one.interval_ms *= 2;
        one.next_ms = now_ms.saturating_add(one.interval_ms);
        Some(one.response.clone())
    }
}
