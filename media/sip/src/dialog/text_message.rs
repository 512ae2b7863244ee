//! One MESSAGE to a telephone (RFC 3428), sent again until it is answered or its
//! timer F runs out. Refuses to answer a challenge: 401 and 407 are answers like
//! any other.

use std::collections::BTreeMap;

use tokio::sync::oneshot;

use super::request_writer::{RequestParts, RequestWriter};
use crate::message::Response;
use crate::outgoing::MessageError;
use crate::transaction::client::{T1_MS, T2_MS, TRANSACTION_TIMEOUT_MS};
use crate::transport::hop::Hop;

/// Its Content-Type.
const PLAIN: &str = "text/plain;charset=UTF-8";

#[derive(Debug)]
pub(crate) struct OutgoingMessage {
    pub(crate) hop: Hop,
    bytes: Vec<u8>,
    branch: String,
    /// Unguessable, unlike the branch.
    call_id: String,
    next_ms: u64,
    interval_ms: u64,
    until_ms: u64,
    reply: Option<oneshot::Sender<Result<u16, MessageError>>>,
}

impl OutgoingMessage {
    /// It is sent for the first time by whoever asks for its [`bytes`](Self::bytes).
    pub(crate) fn new(
        now_ms: u64,
        mut script: RequestWriter,
        hop: Hop,
        text: &str,
        reply: oneshot::Sender<Result<u16, MessageError>>,
    ) -> Self {
        let branch = script.next_branch();
        let bytes = script.bytes(&RequestParts {
            method: "MESSAGE",
            uri: &script.uri,
            route: &script.route,
            to: &script.to,
            cseq: 1,
            branch: &branch,
            headers: &[],
            content_type: PLAIN,
            body: text.as_bytes(),
        });
        let next_ms = match hop {
            Hop::Udp(_) => now_ms.saturating_add(T1_MS),
            Hop::Tcp(_) => u64::MAX,
        };
        let until_ms = now_ms.saturating_add(TRANSACTION_TIMEOUT_MS);
        Self {
            hop,
            bytes,
            branch,
            call_id: script.call_id,
            next_ms,
            interval_ms: T1_MS,
            until_ms,
            reply: Some(reply),
        }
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
            self.end(Err(MessageError::Timeout));
            return None;
        }
        if self.next_ms > now_ms {
            return None;
        }
        self.interval_ms = (self.interval_ms * 2).min(T2_MS);
        self.next_ms = now_ms.saturating_add(self.interval_ms);
        Some(self.bytes.clone())
    }

    pub(crate) fn handle_response(&mut self, now_ms: u64, response: &Response) {
        if response.branch != self.branch || response.call_id != self.call_id {
            return;
        }
        match response.code {
            // §17.1.2.2: from now on every four seconds.
            ..200 => {
                self.interval_ms = T2_MS;
                if self.next_ms < u64::MAX {
                    self.next_ms = now_ms.saturating_add(T2_MS);
                }
            }
            code => self.end(Ok(code)),
        }
    }

    pub(crate) fn end(&mut self, ended: Result<u16, MessageError>) {
        if let Some(reply) = self.reply.take() {
            let _nobody_waits = reply.send(ended);
        }
    }

    pub(crate) fn is_over(&self) -> bool {
        self.reply.is_none()
    }
}

/// A message to be sent.
#[derive(Debug)]
pub(crate) struct TextMessage {
    pub(crate) to: String,
    pub(crate) from: String,
    pub(crate) from_name: String,
    pub(crate) body: String,
}

/// Messages under way, by what their branches are known by.
pub(crate) type OutgoingMessages = BTreeMap<u64, OutgoingMessage>;
