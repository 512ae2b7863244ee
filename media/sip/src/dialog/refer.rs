//! REFER within a call (RFC 3515): somebody sends the other on, to a number or to whom he talks to
//! in another call (RFC 3891, 5589), and is told how that goes. It refuses a second one while the
//! first is under way.

use weir_model::both;

use super::Dialog;
use super::request_writer::RequestParts;
use crate::event::{CallEvent, ReplacedDialog};
use crate::message::SipRequest;
use crate::message::head::{Address, Name};
use crate::message::response::{SipResponse, phrase};
use crate::message::uri::{dialled_number, unescaped};
use crate::transaction::client::Purpose;

const SIPFRAG: &str = "message/sipfrag;version=2.0";
/// As long as anybody rings, in seconds.
const SUBSCRIPTION_MAX_S: u32 = 240;

/// A REFER whose outcome is not told yet.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OpenReferral {
    /// The Event id, which every REFER after a dialog's first one needs.
    id: Option<u32>,
    /// It wants to hear nothing (RFC 4488).
    is_quiet: bool,
}

/// What a Refer-To says: the number, and the dialog that it is to take the place of.
fn refer_to(request: &SipRequest) -> Option<(String, Option<ReplacedDialog>)> {
    let uri = Address::read(request.head.only(Name::ReferTo)?.as_bytes())?.uri;
    let host = uri.find('@').unwrap_or_default();
    let headers = uri.get(host..)?.find('?').map(|at| host + at);
    let (uri, headers) = match headers {
        Some(at) => (uri.get(..at)?, uri.get(at + 1..)?),
        None => (uri.as_str(), ""),
    };
    let number = dialled_number(uri)?;
    let replaces = headers.split('&').find_map(|header| {
        let (name, value) = header.split_once('=')?;
        name.eq_ignore_ascii_case("Replaces").then(|| unescaped(value))?
    });
    Some((number, replaces.as_deref().and_then(ReplacedDialog::read)))
}

impl Dialog {
    pub(super) fn accept_referral(&mut self, request: &SipRequest) -> SipResponse {
        if self.referral.is_some() {
            return SipResponse::new(491, "Request Pending");
        }
        let Some((to, replaces)) = refer_to(request) else {
            let words = both!("转接目标无法识别", "the transfer's target cannot be read");
            return SipResponse::new(400, "Bad Refer-To").with_warning(words);
        };
        let refer_sub = request.head.only(Name::ReferSub);
        let is_quiet = refer_sub.is_some_and(|value| value.trim().eq_ignore_ascii_case("false"));
        let id = (self.referrals > 0).then_some(request.cseq);
        self.referrals = self.referrals.saturating_add(1);
        self.referral = Some(OpenReferral { id, is_quiet });
        self.notify(CallEvent::Refer { to, replaces: replaces.map(Box::new) });
        let answer = SipResponse::new(202, "Accepted").with("Contact", self.writer.contact());
        if is_quiet { answer.with("Refer-Sub", "false") } else { answer }
    }

    /// Tells how it goes; a final code is the last word.
    pub(super) fn tell_referrer(&mut self, now_ms: u64, code: u16) {
        let Some(OpenReferral { id, is_quiet }) = self.referral else { return };
        let state = match code {
            ..200 => format!("active;expires={SUBSCRIPTION_MAX_S}"),
            _ => {
                self.referral = None;
                "terminated;reason=noresource".to_owned()
            }
        };
        if is_quiet || !self.is_confirmed() {
            return;
        }
        let id = id.map(|id| format!(";id={id}")).unwrap_or_default();
        let headers = [format!("Event: refer{id}"), format!("Subscription-State: {state}")];
        let body = format!("SIP/2.0 {code} {}\r\n", phrase(code));
        self.terms.cseq += 1;
        let branch = self.writer.next_branch();
        let parts = self.peer.request_parts("NOTIFY", self.terms.cseq, &branch);
        let (content_type, body) = (SIPFRAG, body.as_bytes());
        let parts = RequestParts { headers: &headers, content_type, body, ..parts };
        let (bytes, transport) = (self.writer.bytes(&parts), self.writer.transport);
        let sent = self.transactions.begin(now_ms, transport, Purpose::Notify, branch, bytes);
        self.outputs.push(sent);
    }
}
