//! What the machines of transactions and dialogs want done.

use std::net::SocketAddr;

use super::response_cache::TransactionKey;
use super::response_cache::{MergedRequestKey, merged_key};
use crate::event::CallEvent;
use crate::message::SipRequest;
use crate::transport::hop::Hop;

/// What a machine wants done, in order.
#[derive(Debug, Clone)]
pub(crate) enum SipOutput {
    /// To the far side.
    Send(Vec<u8>),
    /// An answer, which is also what the same request gets again.
    Reply {
        origin: RequestOrigin,
        code: u16,
        bytes: Vec<u8>,
    },
    /// A final answer once more.
    Resend {
        to: Hop,
        bytes: Vec<u8>,
    },
    /// An INVITE that nobody can answer any more.
    ForgetInvite(TransactionKey),
    Notify(CallEvent),
    /// For the counters: an answer that nobody wanted any more.
    CancelCrossed,
    Forked,
}

/// How a request came: as what it is known when it comes again, and the way its
/// answers take.
#[derive(Debug, Clone)]
pub(crate) struct RequestOrigin {
    pub(crate) key: TransactionKey,
    pub(crate) merged: Option<MergedRequestKey>,
    pub(crate) source: SocketAddr,
    pub(crate) response_hop: Hop,
}

impl RequestOrigin {
    pub(crate) fn new(
        request: &SipRequest,
        key: TransactionKey,
        source: SocketAddr,
        response_hop: Hop,
    ) -> Self {
        let merged = request.to_tag.is_none().then(|| merged_key(request));
        Self { key, merged, source, response_hop }
    }
}
