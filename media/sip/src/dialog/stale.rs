//! BYE into a dialog that an earlier life of this node left behind. Refuses to
//! wait long: the caller has a restart to get on with.

use tokio::sync::oneshot;

use super::request_writer::{RequestParts, RequestWriter};
use crate::event::{DialogNote, StaleDialogOutcome};
use crate::message::{Method, Response};
use crate::transport::hop::Hop;

/// How far above the last CSeq known; the earlier life may have used some more
/// before it ended.
const CSEQ_AHEAD: u32 = 100_000;
/// How long an answer is waited for.
const STALE_DIALOG_TIMEOUT_MS: u64 = 2_000;
/// RFC 3261 §17.1.2.2: the first repetition.
const T1_MS: u64 = 500;

#[derive(Debug)]
pub(crate) struct StaleDialog {
    pub(crate) hop: Hop,
    pub(crate) call_id: String,
    bytes: Vec<u8>,
    branch: String,
    next_ms: u64,
    interval_ms: u64,
    until_ms: u64,
    reply: Option<oneshot::Sender<StaleDialogOutcome>>,
}

impl StaleDialog {
    /// The first BYE is [`bytes`](Self::bytes).
    pub(crate) fn new(
        now_ms: u64,
        note: &DialogNote,
        mut script: RequestWriter,
        hop: Hop,
        reply: oneshot::Sender<StaleDialogOutcome>,
    ) -> Self {
        let branch = script.next_branch();
        let bytes = script.bytes(&RequestParts {
            method: "BYE",
            uri: &note.target,
            route: &note.route,
            to: &note.to,
            // §8.1.1.5: below 2^31.
            cseq: note.cseq.saturating_add(CSEQ_AHEAD).min((1 << 31) - 1),
            branch: &branch,
            headers: &[],
            content_type: "",
            body: &[],
        });
        let next_ms = match hop {
            Hop::Udp(_) => now_ms.saturating_add(T1_MS),
            Hop::Tcp(_) => u64::MAX,
        };
        let until_ms = now_ms.saturating_add(STALE_DIALOG_TIMEOUT_MS);
        let (call_id, reply) = (note.call_id.clone(), Some(reply));
        Self { hop, call_id, bytes, branch, next_ms, interval_ms: T1_MS, until_ms, reply }
    }

    pub(crate) fn bytes(&self) -> Vec<u8> {
        self.bytes.clone()
    }

    pub(crate) fn next_ms(&self) -> u64 {
        self.next_ms.min(self.until_ms)
    }

    /// Time went by: perhaps it is sent again.
    pub(crate) fn tick(&mut self, now_ms: u64) -> Option<Vec<u8>> {
        if self.until_ms <= now_ms {
            self.end(StaleDialogOutcome::Timeout);
            return None;
        }
        if self.next_ms > now_ms {
            return None;
        }
        self.interval_ms *= 2;
        self.next_ms = now_ms.saturating_add(self.interval_ms);
        Some(self.bytes.clone())
    }

    /// A response with its Call-ID; what it amounts to, if it was the answer.
    pub(crate) fn handle_response(&mut self, response: &Response) -> Option<StaleDialogOutcome> {
        let ours = response.method == Method::Bye && response.branch == self.branch;
        let ended = match response.code {
            _ if !ours => return None,
            ..200 => return None,
            200..=299 => StaleDialogOutcome::Ended,
            408 | 481 => StaleDialogOutcome::AlreadyOver,
            code => StaleDialogOutcome::Refused { code },
        };
        self.end(ended);
        Some(ended)
    }

    pub(crate) fn end(&mut self, ended: StaleDialogOutcome) {
        if let Some(reply) = self.reply.take() {
            let _nobody_waits = reply.send(ended);
        }
    }

    pub(crate) fn is_over(&self) -> bool {
        self.reply.is_none()
    }
}
