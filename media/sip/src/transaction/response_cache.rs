//! The answers given in the last half minute, so that the same request again
//! gets the same answer again and nothing happens twice (RFC 3261 §17.2).
//! Refuses to grow: the oldest goes first.

use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, SocketAddr};

use sha2::{Digest, Sha256};

use crate::message::{Method, SipRequest};

/// 64 × T1.
const ANSWER_MAX_AGE_MS: u64 = 32_000;
/// Most answers kept, and most bytes of what strangers chose in them.
const RESPONSES_MAX: usize = 8_192;
const RESPONSE_BYTES_MAX: usize = 16 << 20;

/// Stands for some fields of a request, however long they are. Nobody can choose others that give
/// the same.
type Fingerprint = [u8; 16];

fn fingerprint(fields: &[&[u8]]) -> Fingerprint {
    let mut hasher = Sha256::new();
    for field in fields {
        hasher.update(u32::try_from(field.len()).unwrap_or(u32::MAX).to_be_bytes());
        hasher.update(field);
    }
    hasher.finalize().first_chunk().copied().unwrap_or_default()
}

/// What makes a request the same one (RFC 3261 §17.2.3). The address that it came from belongs
/// to it, so that nobody is handed a stranger's answer; not the port, which may be another one
/// for a CANCEL or a repetition, by the telephone's own will or a NAT's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct TransactionKey {
    source: IpAddr,
    method: Method,
    /// A hash of branch, sent-by, Call-ID and CSeq.
    fields: Fingerprint,
}

impl TransactionKey {
    pub(crate) fn of(request: &SipRequest, source: SocketAddr) -> Self {
        let SipRequest { via, call_id, cseq, method, method_text, .. } = request;
        let port = via.port.map_or(u32::MAX, u32::from).to_be_bytes();
        let is_unnamed = matches!(method, Method::NotAllowed | Method::Unknown);
        let name = if is_unnamed { method_text.as_bytes() } else { &[] };
        let (branch, host) = (via.branch.as_bytes(), via.host.as_bytes());
        let fields = [branch, host, &port, call_id.as_bytes(), &cseq.to_be_bytes(), name];
        Self { source: source.ip().to_canonical(), method: *method, fields: fingerprint(&fields) }
    }

    /// The INVITE that a CANCEL means: the same but for its method (§9.1).
    pub(crate) fn invite(self) -> Self {
        Self { method: Method::Invite, ..self }
    }
}

/// What makes two requests one that came by two ways (RFC 3261 §8.2.2.2).
pub(crate) type MergedRequestKey = Fingerprint;

pub(crate) fn merged_key(request: &SipRequest) -> MergedRequestKey {
    let SipRequest { call_id, from_tag, cseq, method_text, .. } = request;
    let (call_id, from_tag) = (call_id.as_bytes(), from_tag.as_bytes());
    fingerprint(&[call_id, from_tag, &cseq.to_be_bytes(), method_text.as_bytes()])
}

#[derive(Debug)]
struct CachedResponse {
    bytes: Vec<u8>,
    merged: Option<MergedRequestKey>,
}

#[derive(Debug, Default)]
pub(crate) struct ResponseCache {
    responses: HashMap<TransactionKey, CachedResponse>,
    merged: HashMap<MergedRequestKey, TransactionKey>,
    order: VecDeque<(u64, TransactionKey)>,
    bytes: usize,
}

impl ResponseCache {
    /// The answer that this very request got before.
    pub(crate) fn response_to(&self, key: &TransactionKey) -> Option<&[u8]> {
        self.responses.get(key).map(|given| given.bytes.as_slice())
    }

    /// Whether the same request was answered when it came by another way.
    pub(crate) fn is_merged(&self, merged: Option<MergedRequestKey>) -> bool {
        merged.is_some_and(|merged| self.merged.contains_key(&merged))
    }

    /// Whether the INVITE that this CANCEL means was answered here.
    pub(crate) fn has_invite_of(&self, cancel: TransactionKey) -> bool {
        self.responses.contains_key(&cancel.invite())
    }

    /// Remembers an answer; `merged` for those that count as *came otherwise*.
    /// One that challenges does not: some devices answer it under the same CSeq.
    pub(crate) fn insert(
        &mut self,
        now_ms: u64,
        key: TransactionKey,
        merged: Option<MergedRequestKey>,
        bytes: Vec<u8>,
    ) {
        self.expire(now_ms);
        while self.responses.len() >= RESPONSES_MAX || self.bytes > RESPONSE_BYTES_MAX {
            let Some((_, oldest)) = self.order.pop_front() else { break };
            self.forget(&oldest);
        }
        if let Some(merged) = merged {
            self.merged.insert(merged, key);
        }
        let given = CachedResponse { bytes, merged };
        self.bytes += given.bytes.len();
        match self.responses.insert(key, given) {
            Some(before) => self.bytes = self.bytes.saturating_sub(before.bytes.len()),
            None => self.order.push_back((now_ms, key)),
        }
    }

    pub(crate) fn expire(&mut self, now_ms: u64) {
        while let Some((at_ms, _)) = self.order.front() {
            if at_ms.saturating_add(ANSWER_MAX_AGE_MS) > now_ms {
                return;
            }
            if let Some((_, key)) = self.order.pop_front() {
                self.forget(&key);
            }
        }
    }

    fn forget(&mut self, key: &TransactionKey) {
        let Some(given) = self.responses.remove(key) else { return };
        self.bytes = self.bytes.saturating_sub(given.bytes.len());
        if let Some(merged) = given.merged.filter(|merged| self.merged.get(merged) == Some(key)) {
            self.merged.remove(&merged);
        }
    }
}
