//! A telephone that watches another one (RFC 6665). It is told how that one stands now and whenever
//! it changes, one word after the other: of what changes meanwhile it hears the newest alone.

use weir_media_rules::sip::lamp::{LampPackage, LampState};

use super::DialogPeer;
use super::request_writer::{RequestParts, RequestWriter};
use crate::sip::message::{Response, SipRequest};
use crate::sip::remote_lamp::RemoteLamp;
use crate::sip::transaction::client::{ClientTransactions, Purpose};
use crate::sip::transaction::output::SipOutput;
use crate::sip::transport::hop::Hop;

/// See the module.
#[derive(Debug)]
pub(crate) struct LampWatch {
    /// Who watches whom.
    pub(crate) watcher: String,
    pub(crate) number: String,
    /// `None`: the number is of this site.
    pub(crate) remote: Option<RemoteLamp>,
    pub(crate) hop: Hop,
    writer: RequestWriter,
    peer: DialogPeer,
    pub(crate) package: LampPackage,
    /// Of the Event header, where the telephone has given it one.
    id: Option<String>,
    remote_cseq: u32,
    cseq: u32,
    expires_ms: u64,
    told: Option<LampState>,
    /// It wants to be told though nothing has changed.
    asked: bool,
    ends: bool,
    version: u32,
    transactions: ClientTransactions,
}

/// What a SUBSCRIBE wants.
pub(crate) struct LampRequest {
    pub(crate) watcher: String,
    pub(crate) number: String,
    pub(crate) package: LampPackage,
    pub(crate) id: Option<String>,
    pub(crate) remote: Option<RemoteLamp>,
    pub(crate) expires_ms: u64,
}

impl LampWatch {
    pub(crate) fn new(
        asked: LampRequest,
        request: &SipRequest,
        writer: RequestWriter,
        hop: Hop,
    ) -> Self {
        let LampRequest { watcher, number, package, id, remote, expires_ms } = asked;
        Self {
            watcher,
            number,
            remote,
            hop,
            peer: DialogPeer::from_request(&writer, request),
            writer,
            package,
            id,
            remote_cseq: request.cseq,
            cseq: 0,
            expires_ms,
            told: None,
            asked: true,
            ends: false,
            version: 0,
            transactions: ClientTransactions::default(),
        }
    }

    pub(crate) fn contact(&self) -> &str {
        self.writer.contact()
    }

    /// Our tag.
    pub(crate) fn tag(&self) -> &str {
        &self.writer.from_tag
    }

    pub(crate) fn has_dialog(&self, request: &SipRequest) -> bool {
        request.call_id == self.writer.call_id
            && request.to_tag.as_deref() == Some(self.tag())
            && request.from_tag == self.peer.tag
    }

    /// It goes on watching until then, from where it asks now. `false`: it has said that before.
    pub(crate) fn renew(&mut self, request: &SipRequest, expires_ms: u64, hop: Hop) -> bool {
        if request.cseq <= self.remote_cseq {
            return false;
        }
        self.peer.refresh_target(&request.head);
        (self.remote_cseq, self.expires_ms, self.hop) = (request.cseq, expires_ms, hop);
        self.asked = true;
        true
    }

    pub(crate) fn is_over(&self) -> bool {
        self.ends && self.transactions.is_empty()
    }

    pub(crate) fn next_ms(&self) -> u64 {
        match self.transactions.is_empty() && !self.ends {
            true if self.asked => 0,
            true => self.expires_ms,
            // Nothing is said before the last word was heard.
            false => self.transactions.next_ms(),
        }
    }

    /// Tells it how the other one stands, if that is new and the last word was heard.
    pub(crate) fn tick(&mut self, now_ms: u64, state: LampState) -> Vec<Vec<u8>> {
        let mut out = Vec::new();
        if !self.transactions.tick(now_ms, &mut out).is_empty() {
            // It has not answered for half a minute: it is gone.
            self.ends = true;
            self.transactions.clear();
        }
        let expired = now_ms >= self.expires_ms;
        let is_new = self.asked || expired || self.told != Some(state);
        if !self.ends && is_new && self.transactions.is_empty() {
            (self.told, self.asked, self.ends) = (Some(state), false, expired);
            out.push(self.notify(now_ms, state));
        }
        let bytes = out.into_iter().filter_map(|output| match output {
            SipOutput::Send(bytes) => Some(bytes),
            _ => None,
        });
        bytes.collect()
    }

    fn notify(&mut self, now_ms: u64, state: LampState) -> SipOutput {
        let id = self.id.as_ref().map(|id| format!(";id={id}")).unwrap_or_default();
        let standing = match self.ends {
            true => "terminated;reason=timeout".to_owned(),
            false => format!("active;expires={}", self.expires_ms.saturating_sub(now_ms) / 1_000),
        };
        let headers = [
            format!("Event: {}{id}", self.package.name()),
            format!("Subscription-State: {standing}"),
        ];
        let from = self.writer.from.split(['<', '>']).nth(1).unwrap_or_default();
        let body = self.package.body(from, self.version, state);
        self.version = self.version.wrapping_add(1);
        self.cseq += 1;
        let branch = self.writer.next_branch();
        let parts = self.peer.request_parts("NOTIFY", self.cseq, &branch);
        let content_type = self.package.content_type();
        let parts =
            RequestParts { headers: &headers, content_type, body: body.as_bytes(), ..parts };
        let bytes = self.writer.bytes(&parts);
        self.transactions.begin(now_ms, self.writer.transport, Purpose::Notify, branch, bytes)
    }

    /// Whoever refuses a word knows nothing of it any more.
    pub(crate) fn handle_response(&mut self, response: &Response) {
        let is_final = response.code >= 200;
        if is_final && self.transactions.finish(&response.branch, Purpose::Notify) {
            self.ends |= response.code >= 300;
        }
    }
}
