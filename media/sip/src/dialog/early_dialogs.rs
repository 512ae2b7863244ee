//! The dialogs that provisional answers to an INVITE of ours begin: reliable ones are acknowledged
//! in their order (RFC 3262 §4), and each may be changed by UPDATE. Refuses to keep more of them
//! than a forking network can need.

use std::collections::BTreeMap;

use super::DialogPeer;
use super::reliable::requires_reliable;
use super::request_writer::{RequestParts, RequestWriter};
use super::update::EarlyOffers;
use crate::message::head::Name;
use crate::message::response::SipResponse;
use crate::message::{Response, SipRequest};

const EARLY_DIALOGS_MAX: usize = 8;
/// Reliable answers to one INVITE that are acknowledged.
const PRACKS_MAX: u32 = 64;

#[derive(Debug, Clone, Default)]
pub(crate) struct EarlyDialog {
    rseq: Option<u32>,
    /// The answer to our offer; empty until one came.
    answer: Vec<u8>,
    pub(crate) offers: EarlyOffers,
    pub(crate) remote_cseq: Option<u32>,
}

impl EarlyDialog {
    /// How the far side's sound stands, given the body of a later response. That may be empty, or
    /// repeat the first answer though an UPDATE has replaced it (RFC 6337 §3.1.1).
    pub(crate) fn session(&self, body: &[u8]) -> Vec<u8> {
        match self.offers.last_offer() {
            Some(offer) if body.is_empty() || body == self.answer => offer.into(),
            None if body.is_empty() && self.rseq.is_some() => self.answer.clone(),
            _ => body.to_vec(),
        }
    }
}

/// What is to be done with a provisional answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Provisional {
    Unreliable,
    Reliable {
        rseq: u32,
    },
    /// It came before, or one before it is missing.
    OutOfOrder,
}

/// By the far side's tag.
#[derive(Debug, Default)]
pub(crate) struct EarlyDialogs {
    by_tag: BTreeMap<String, EarlyDialog>,
    pracks: u32,
}

impl EarlyDialogs {
    pub(crate) fn get(&self, tag: &str) -> Option<&EarlyDialog> {
        self.by_tag.get(tag)
    }

    pub(crate) fn note(&mut self, response: &Response) -> Provisional {
        let has_room = |tag: &&String| {
            self.by_tag.len() < EARLY_DIALOGS_MAX || self.by_tag.contains_key(tag.as_str())
        };
        let Some(tag) = response.to_tag.as_ref().filter(|_| response.code > 100).filter(has_room)
        else {
            return Provisional::Unreliable;
        };
        let dialog = self.by_tag.entry(tag.clone()).or_default();
        let rseq = response.head.only(Name::RSeq).and_then(|text| text.parse::<u32>().ok());
        let rseq = rseq.filter(|_| requires_reliable(&response.head) && self.pracks < PRACKS_MAX);
        if rseq.zip(dialog.rseq).is_some_and(|(new, last)| last.checked_add(1) != Some(new)) {
            return Provisional::OutOfOrder;
        }
        if dialog.answer.is_empty() {
            dialog.answer.clone_from(&response.body);
        }
        let Some(rseq) = rseq else { return Provisional::Unreliable };
        dialog.rseq = Some(rseq);
        self.pracks += 1;
        Provisional::Reliable { rseq }
    }

    /// Answers an UPDATE within what our INVITE has offered.
    pub(crate) fn answer_update(&mut self, request: &SipRequest, offered: &str) -> SipResponse {
        let Some(dialog) = self.by_tag.get_mut(&request.from_tag) else {
            return SipResponse::new(481, "Call/Transaction Does Not Exist");
        };
        if dialog.remote_cseq.is_some_and(|last| request.cseq <= last) {
            return SipResponse::new(500, "CSeq Out Of Order");
        }
        dialog.remote_cseq = Some(request.cseq);
        let ours = match dialog.answer.is_empty() {
            true => Err(SipResponse::new(491, "Request Pending")),
            false => Ok(offered),
        };
        dialog.offers.answer(request, ours)
    }
}

/// The PRACK for a response, and its branch.
pub(crate) fn prack(
    writer: &mut RequestWriter,
    response: &Response,
    rseq: u32,
    cseq: u32,
) -> (String, Vec<u8>) {
    let tag = response.to_tag.clone().unwrap_or_default();
    let peer = DialogPeer::from_response(writer, response, tag);
    let branch = writer.next_branch();
    let headers = [format!("RAck: {rseq} {} INVITE", response.cseq)];
    let parts = RequestParts { headers: &headers, ..peer.request_parts("PRACK", cseq, &branch) };
    let bytes = writer.bytes(&parts);
    (branch, bytes)
}
