//! A telephone that watches another one (RFC 6665). It is told how that one stands now and whenever
//! it changes, one word after the other: of what changes meanwhile it hears the newest alone.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use weir_media_rules::sip::lamp::{LampPackage, LampState};

use super::DialogPeer;
use super::request_writer::{RequestParts, RequestWriter};
use crate::message::{Response, SipRequest};
use crate::remote_lamp::RemoteLamp;
use crate::transaction::client::{ClientTransactions, Purpose};
use crate::transaction::output::SipOutput;
use crate::transport::hop::Hop;

/// A watch is saved with a CSeq one to two such steps ahead, so not after every NOTIFY.
const CSEQ_STEP: u32 = 1_000;
/// A watch with longer names is not saved.
const SAVED_NAMES_BYTES_MAX: usize = 512;

/// A subscription over UDP, as the next start or the site's other node goes on with it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SavedLampWatch {
    pub(crate) number: String,
    pub(crate) package: String,
    pub(crate) address: SocketAddr,
    pub(crate) id: Option<String>,
    writer: RequestWriter,
    peer: DialogPeer,
    cseq: u32,
}

impl SavedLampWatch {
    pub(crate) fn tag(&self) -> &str {
        &self.writer.from_tag
    }
}

/// The writer's count of branches is left out: it changes with each NOTIFY, and begins anew.
impl PartialEq for SavedLampWatch {
    fn eq(&self, other: &Self) -> bool {
        (self.tag(), self.address, self.cseq) == (other.tag(), other.address, other.cseq)
    }
}

impl Eq for SavedLampWatch {}

/// A telephone's subscription to a busy lamp or a message lamp (RFC 6665).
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
    /// The `id` parameter of the Event header, if there is one.
    id: Option<String>,
    remote_cseq: u32,
    cseq: u32,
    expires_ms: u64,
    told: Option<LampState>,
    /// It wants to be told though nothing has changed.
    asked: bool,
    ends: bool,
    /// It is told nothing before.
    begins_ms: u64,
    /// What was saved of it is out of date.
    pub(crate) needs_save: bool,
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
            begins_ms: 0,
            needs_save: true,
            transactions: ClientTransactions::default(),
        }
    }

    /// Goes on with a subscription of another life or node. `local`: our address from now on.
    pub(crate) fn resume(
        asked: LampRequest,
        begins_ms: u64,
        saved: SavedLampWatch,
        branch_prefix: String,
        local: SocketAddr,
    ) -> Self {
        let LampRequest { watcher, number, package, id, remote, expires_ms } = asked;
        Self {
            watcher,
            number,
            remote,
            hop: Hop::Udp(saved.address),
            peer: saved.peer,
            writer: saved.writer.with_branch_prefix(branch_prefix).with_local(local),
            package,
            id,
            remote_cseq: 0,
            cseq: saved.cseq,
            expires_ms,
            told: None,
            asked: true,
            ends: false,
            begins_ms,
            needs_save: true,
            transactions: ClientTransactions::default(),
        }
    }

    /// `None`: it ends with this node, as its connection does.
    pub(crate) fn saved(&self) -> Option<SavedLampWatch> {
        let (Hop::Udp(address), writer) = (self.hop, &self.writer) else { return None };
        let names = [&writer.call_id, &writer.from, &writer.to, &writer.uri];
        let bytes: usize = names.into_iter().chain(&self.id).map(String::len).sum();
        (!self.ends && bytes <= SAVED_NAMES_BYTES_MAX).then(|| SavedLampWatch {
            number: self.number.clone(),
            package: self.package.name().to_owned(),
            address,
            id: self.id.clone(),
            writer: writer.clone(),
            peer: self.peer.clone(),
            cseq: (self.cseq / CSEQ_STEP + 2).saturating_mul(CSEQ_STEP),
        })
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
        self.needs_save |= self.hop != hop;
        (self.remote_cseq, self.expires_ms, self.hop) = (request.cseq, expires_ms, hop);
        self.asked = true;
        true
    }

    pub(crate) fn is_over(&self) -> bool {
        self.ends && self.transactions.is_empty()
    }

    pub(crate) fn next_ms(&self) -> u64 {
        match self.transactions.is_empty() && !self.ends {
            true if self.asked => self.begins_ms,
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
        if !self.ends && is_new && now_ms >= self.begins_ms && self.transactions.is_empty() {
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
        let body = self.package.body(from, self.cseq, state);
        self.cseq = self.cseq.saturating_add(1);
        self.needs_save |= self.cseq.is_multiple_of(CSEQ_STEP);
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
