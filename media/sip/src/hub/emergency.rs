//! Calls for help. Whoever dials an emergency number is put through without being
//! asked for a password, whatever else is wrong with the INVITE; who it is says a
//! registration from the same address, or else the caller itself, and that is marked.
//! Refuses a fourth such call of one caller: places for help are there for all.

use weir_media_rules::sip::registrar::Source;
use weir_model::text;

use super::Hub;
use crate::message::head::{Address, Name, display_name, parts};
use crate::message::uri::{Uri, dialled_number};
use crate::message::{Method, SipRequest};
use crate::transport::throttle::origin;

/// Emergency calls that one telephone, or one address without a password, makes at once.
const CALLS_PER_CALLER_MAX: usize = 3;
/// The same of a line: behind it are many callers.
const CALLS_PER_TRUNK_MAX: usize = 16;
/// Emergency calls without a password, all together.
const UNAUTHENTICATED_CALLS_MAX: usize = 16;
/// Longest number that a caller is shown with who only says so.
const CLAIMED_NUMBER_CHARS_MAX: usize = 16;
/// Shortest number of another network.
const CALLER_ID_CHARS_MIN: usize = 3;
/// Longest name that another network gives a caller.
const NAME_CHARS_MAX: usize = 64;

/// Who calls.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct CallerIdentity {
    /// As digest accepted it, or as it registered; of an unproven one as From says.
    pub(super) number: String,
    pub(super) unauthenticated: bool,
}

impl CallerIdentity {
    pub(super) fn authenticated(number: String) -> Self {
        Self { number, unauthenticated: false }
    }

    /// By what its calls are counted: what an unproven one says of itself costs nothing.
    pub(super) fn key(&self, source: Source) -> String {
        match self.unauthenticated {
            true => format!("?{:x}", origin(source.address.ip())),
            false => self.number.clone(),
        }
    }
}

/// The number in From, as far as one can stand there.
fn claimed_number(request: &SipRequest) -> String {
    request.head.first(Name::From).map(number_of).unwrap_or_default()
}

fn number_of(header: &[u8]) -> String {
    let uri = Address::read(header).and_then(|address| Uri::read(&address.uri));
    let number = uri.as_ref().and_then(Uri::number).unwrap_or_default();
    let plain = |c: &char| c.is_ascii_alphanumeric() || matches!(c, '+' | '*' | '#');
    number.chars().filter(plain).take(CLAIMED_NUMBER_CHARS_MAX).collect()
}

/// The caller wants nobody to see the number (RFC 3323 §4, RFC 3325 §7).
fn is_withheld(request: &SipRequest) -> bool {
    let from = request.head.first(Name::From).and_then(Address::read);
    let mut wishes = request.head.each_element(Name::Privacy).flat_map(|one| parts(one, b';'));
    from.is_some_and(|from| from.uri.to_ascii_lowercase().contains("anonymous"))
        || wishes.any(|wish| wish.eq_ignore_ascii_case(b"id") || wish.eq_ignore_ascii_case(b"user"))
}

impl Hub {
    /// Whether an INVITE dials an emergency number, or a CANCEL takes such a one back.
    pub(super) fn is_emergency_call(&self, request: &SipRequest) -> bool {
        let begins = matches!(request.method, Method::Invite | Method::Cancel);
        begins
            && request.to_tag.is_none()
            && dialled_number(&request.uri).is_some_and(|number| {
                self.parts.config.emergency.contains(&number)
                    || self.accounts.emergency.includes(&number)
            })
    }

    /// Who calls for help without a password that is good. A telephone at the address from
    /// which that number registered has shown it before.
    pub(super) fn emergency_caller(
        &self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
    ) -> CallerIdentity {
        let number = claimed_number(request);
        let bindings = self.parts.server.bindings(now_ms, &number);
        let ip = source.address.ip().to_canonical();
        let registered = bindings.iter().any(|one| one.source.address.ip().to_canonical() == ip);
        CallerIdentity { number, unauthenticated: !registered }
    }

    /// Who calls through a line, as the network behind it says: the number, and a name.
    pub(super) fn caller_id(
        &self,
        caller: &CallerIdentity,
        request: &SipRequest,
    ) -> (Option<String>, String) {
        if caller.unauthenticated || !self.accounts.trunks.contains(&caller.number) {
            return (None, String::new());
        }
        let is_number = |number: &String| {
            let digits = number.strip_prefix('+').unwrap_or(number);
            let plain = digits.bytes().all(|b| b.is_ascii_digit());
            digits.len() >= CALLER_ID_CHARS_MIN && plain && *number != caller.number
        };
        let from = request.head.first(Name::From);
        let withheld = text!("号码隐藏", "number withheld").to_string();
        if is_withheld(request) {
            return (None, withheld);
        }
        // What a carrier vouches for counts more than what the caller's exchange wrote (RFC 3325).
        // An IMS asserts a SIP URI, which need not be a number, and a tel URI.
        let mut asserted = request.head.elements(Name::PAssertedIdentity);
        asserted.retain(|_| self.carriers.by_number.contains_key(&caller.number));
        let number = asserted.iter().copied().map(number_of).find(is_number);
        let number = number.or_else(|| from.map(number_of).filter(is_number));
        let number = number.map(|number| self.carriers.national(&caller.number, number));
        let name = from.into_iter().chain(asserted).find_map(display_name);
        let name = name.filter(|name| name.chars().any(|c| !c.is_ascii_digit() && c != '+'));
        let name: String = name.unwrap_or_default().chars().take(NAME_CHARS_MAX).collect();
        (number, name)
    }

    /// Whether this caller has as many emergency calls as it may.
    pub(super) fn has_emergency_calls_max(&mut self, whose: &CallerIdentity, key: &str) -> bool {
        let calls = self.legs.emergency_callers();
        let own = calls.iter().filter(|caller| **caller == key).count();
        let unproven = calls.iter().filter(|caller| caller.starts_with('?')).count();
        let is_line = !whose.unauthenticated && self.accounts.trunks.contains(&whose.number);
        own >= if is_line { CALLS_PER_TRUNK_MAX } else { CALLS_PER_CALLER_MAX }
            || (whose.unauthenticated && unproven >= UNAUTHENTICATED_CALLS_MAX)
    }
}
