//! One leg as the hub drives it, whoever began it, and what all its machines put
//! out. Refuses to know more of them than that.

use weir_media_rules::sip::reason::Reason;

use super::Dialog;
use super::incoming_leg::IncomingLeg;
use super::outgoing_leg::OutgoingLeg;
use crate::event::Ending;
use crate::message::response::SipResponse;
use crate::message::{Response, SipRequest};
use crate::transaction::output::RequestOrigin;
use crate::transaction::response_cache::TransactionKey;

use super::leg_command::LegCommand;
use crate::transaction::output::SipOutput;

/// A leg.
#[derive(Debug)]
pub(crate) enum SipLeg {
    /// We called.
    Outgoing(Box<OutgoingLeg>),
    /// We were called.
    Incoming(Box<IncomingLeg>),
    /// Another node answered, or was answered.
    Resumed(Box<Dialog>),
}

/// The same question to any machine.
macro_rules! any {
    ($line:expr, $leg:ident => $ask:expr) => {
        match $line {
            SipLeg::Outgoing($leg) => $ask,
            SipLeg::Incoming($leg) => $ask,
            SipLeg::Resumed($leg) => $ask,
        }
    };
}

impl SipLeg {
    pub(crate) fn is_over(&self) -> bool {
        any!(self, leg => leg.is_over())
    }

    /// Whether nobody talks or rings on it any more, though its far side may not know yet.
    pub(crate) fn has_ended(&self) -> bool {
        any!(self, leg => leg.has_ended())
    }

    pub(crate) fn is_done(&self, now_ms: u64) -> bool {
        any!(self, leg => leg.is_done(now_ms))
    }

    pub(crate) fn next_ms(&self) -> u64 {
        any!(self, leg => leg.next_ms())
    }

    pub(crate) fn tick(&mut self, now_ms: u64) -> Vec<SipOutput> {
        any!(self, leg => leg.tick(now_ms))
    }

    /// `reason`: as the far side is told.
    pub(crate) fn hang_up(&mut self, now_ms: u64, reason: Option<Reason>) -> Vec<SipOutput> {
        any!(self, leg => leg.hang_up(now_ms, reason))
    }

    pub(crate) fn handle_connection_loss(&mut self, now_ms: u64) -> Vec<SipOutput> {
        any!(self, leg => leg.handle_connection_loss(now_ms))
    }

    pub(crate) fn handle_response(&mut self, now_ms: u64, response: &Response) -> Vec<SipOutput> {
        any!(self, leg => leg.handle_response(now_ms, response))
    }

    /// Whether a request with our Call-ID and our tag belongs to one of its
    /// dialogs.
    pub(crate) fn has_dialog(&self, request: &SipRequest) -> bool {
        any!(self, leg => leg.has_dialog(request))
    }

    pub(crate) fn handle_request(
        &mut self,
        now_ms: u64,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> (Option<SipResponse>, Vec<SipOutput>) {
        any!(self, leg => leg.handle_request(now_ms, request, origin))
    }

    pub(crate) fn handle_ack(&mut self, now_ms: u64, request: &SipRequest) -> Vec<SipOutput> {
        any!(self, leg => leg.handle_ack(now_ms, request))
    }

    /// A CANCEL of the INVITE of this key, and how that ends a call without an answer.
    pub(crate) fn handle_cancel(
        &mut self,
        now_ms: u64,
        invite: &TransactionKey,
        how: Ending,
    ) -> Vec<SipOutput> {
        match self {
            Self::Outgoing(leg) => leg.handle_cancel(now_ms, invite),
            Self::Incoming(leg) => leg.handle_cancel(now_ms, invite, how),
            Self::Resumed(dialog) => dialog.handle_cancel(now_ms, invite),
        }
    }

    pub(crate) fn handle_command(&mut self, now_ms: u64, command: LegCommand) -> Vec<SipOutput> {
        any!(self, leg => leg.handle_command(now_ms, command))
    }

    /// The answered call, once there is one.
    pub(crate) fn dialog(&self) -> Option<&Dialog> {
        match self {
            Self::Outgoing(leg) => leg.dialog(),
            Self::Incoming(leg) => leg.dialog(),
            Self::Resumed(dialog) => Some(dialog),
        }
    }

    /// The same, to be told where its far side is.
    pub(crate) fn dialog_mut(&mut self) -> Option<&mut Dialog> {
        match self {
            Self::Outgoing(leg) => leg.dialog_mut(),
            Self::Incoming(leg) => leg.dialog_mut(),
            Self::Resumed(dialog) => Some(dialog),
        }
    }

    /// The number that was called.
    pub(crate) fn called_number(&self) -> &str {
        any!(self, leg => leg.called_number())
    }

    /// Our tag.
    pub(crate) fn tag(&self) -> &str {
        any!(self, leg => leg.tag())
    }

    /// Whether the INVITE that began it is of this From tag and has no final
    /// answer of ours; and if so, its CSeq.
    pub(crate) fn unanswered_cseq(&self) -> Option<u32> {
        match self {
            Self::Outgoing(_) | Self::Resumed(_) => None,
            Self::Incoming(leg) => leg.unanswered_cseq(),
        }
    }
}
