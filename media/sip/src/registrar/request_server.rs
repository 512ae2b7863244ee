//! Who gets what answer: requests outside a dialog, one at a time. Time is an
//! argument; refuses to open a socket, to tell an unknown number from a wrong
//! password, and to let anyone guess for long.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};

use weir_media_rules::sip::digest;
use weir_media_rules::sip::digest::{Authenticator, Credential, NonceLimits, Realm};
use weir_media_rules::sip::registrar::{
    Aor, Binding, BindingChange, BindingView, Contact, ContactElement, Register, RegisterOutcome,
    Registrar, RegistrarLimits, Source,
};
use weir_model::{both, text};

use crate::config::{Accounts, SipConfig, SipStartError, UnansweredChallenge};
use crate::counters::SipMetrics;
use crate::message::head::{Address, Name};
use crate::message::response::{ALLOW, SipResponse};
use crate::message::{Method, SipRequest};
use crate::rng::SipRng;
use crate::transport::outbound::request_address;
use crate::transport::throttle::{Throttle, ThrottleKey, origin};

/// Most sources whose wrong passwords are counted one by one.
const AUTH_FAILURE_SOURCES_MAX: usize = 4_096;
/// What a desk looks up while it answers.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RegistrarContext<'a> {
    pub(crate) accounts: &'a Accounts,
    pub(crate) metrics: &'a SipMetrics,
}

#[derive(Debug)]
pub(crate) struct RequestServer {
    realm: Realm,
    digest: Authenticator,
    registrar: Registrar,
    auth_failures: Throttle,
    auth_failure_interval_s: u32,
    /// For the Call-IDs of removals of our own.
    removals: u32,
}

impl RequestServer {
    pub(crate) fn new(config: &SipConfig) -> Result<Self, SipStartError> {
        let realm = Realm::new(config.realm.clone())?;
        let limits = &config.limits;
        let registrar = RegistrarLimits {
            min_expires_s: limits.min_expires_s,
            max_expires_s: limits.max_expires_s,
            aors: limits.numbers,
            ..RegistrarLimits::default()
        };
        let every_s = limits.auth_failure_interval_s.max(1);
        Ok(Self {
            digest: Authenticator::new(realm.clone(), NonceLimits::default())
                .offering(&config.algorithms),
            registrar: Registrar::new(registrar),
            auth_failures: Throttle::new(
                limits.auth_failures,
                1000 / u64::from(every_s),
                AUTH_FAILURE_SOURCES_MAX,
            ),
            auth_failure_interval_s: every_s,
            removals: 0,
            realm,
        })
    }

    pub(crate) fn registrar(&self) -> &Registrar {
        &self.registrar
    }

    pub(crate) fn aor(&self, number: &str) -> Option<Aor> {
        Aor::new(number, self.realm.as_str()).ok()
    }

    /// Answers a request outside a dialog. Whether bindings changed can be seen
    /// from the second part.
    pub(crate) fn handle_request(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        context: RegistrarContext<'_>,
        rng: &mut SipRng,
    ) -> (SipResponse, bool) {
        let answer = match request.method {
            Method::Options => SipResponse::new(200, "OK")
                .with("Allow", ALLOW)
                .with("Accept", "application/sdp")
                .with("Supported", "path, timer, 100rel"),
            Method::Register => {
                return match self.authenticate(now_ms, source, request, context, rng) {
                    Ok(user) => self.register(now_ms, source, request, user, context),
                    Err(answer) => (answer, false),
                };
            }
            // The hub asks [`authenticate`](Self::authenticate) first.
            Method::Invite | Method::Subscribe => SipResponse::new(480, "Temporarily Unavailable"),
            Method::Bye
            | Method::Cancel
            | Method::Ack
            | Method::Info
            | Method::Refer
            | Method::Prack
            | Method::Update => SipResponse::new(481, "Call/Transaction Does Not Exist"),
            Method::NotAllowed => SipResponse::new(405, "Method Not Allowed").with("Allow", ALLOW),
            Method::Unknown => SipResponse::new(501, "Not Implemented").with("Allow", ALLOW),
        };
        (answer, false)
    }

    /// Whom digest accepts, or what to answer instead.
    pub(crate) fn authenticate(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        context: RegistrarContext<'_>,
        rng: &mut SipRng,
    ) -> Result<String, SipResponse> {
        let authorizations: Vec<_> = request.head.all(Name::Authorization).collect();
        let number = self.claimed_aor(request);
        let bucket = self.bucket(now_ms, source.address, number.as_ref());
        let digest_request = digest::Request {
            method: &request.method_text,
            authorizations: &authorizations,
            origin: origin(source.address.ip()),
            number: number.as_ref().map_or("", Aor::user),
        };
        // Only whoever was sent our challenge can guess, so nobody else is held
        // back, and nobody is held back for what a forger sends in their name.
        if !self.auth_failures.has(now_ms, &bucket)
            && self.digest.is_answered_by(now_ms, digest_request)
        {
            context.metrics.refused_guessing.increment();
            let later = SipResponse::new(503, "Service Unavailable");
            return Err(later.with("Retry-After", self.auth_failure_interval_s));
        }
        let credential = |user: &str| {
            let account = context.accounts.by_number.get(user)?;
            Some(Credential::Ha1 { sha256: Some(account.sha256), md5: Some(account.md5) })
        };
        match self.digest.check(now_ms, digest_request, credential) {
            digest::DigestOutcome::Accepted { user } => Ok(user),
            digest::DigestOutcome::Challenge { stale } => {
                context.metrics.challenged.increment();
                Err(self.challenge(now_ms, digest_request, stale, rng))
            }
            // The password was right. Some telephones never count and answer what they are
            // asked anew; whoever plays a recording cannot.
            digest::DigestOutcome::Refused { why: digest::DigestRefused::Replayed } => {
                context.metrics.refused_replayed.increment();
                Err(self.challenge(now_ms, digest_request, true, rng))
            }
            digest::DigestOutcome::Refused { why } => {
                if let digest::DigestRefused::Malformed(_) = &why {
                    context.metrics.refused_malformed_digest.increment();
                } else {
                    self.auth_failures.take(now_ms, &bucket);
                    context.metrics.refused_credentials.increment();
                }
                tracing::info!(source = %source.address, why = why.code(), "credentials refused");
                Err(SipResponse::new(why.status(), phrase(why.status())))
            }
        }
    }

    fn challenge(
        &mut self,
        now_ms: u64,
        digest_request: digest::Request<'_>,
        stale: bool,
        rng: &mut SipRng,
    ) -> SipResponse {
        let (nonce, opaque) = (rng.bytes(), rng.bytes());
        let challenges = self.digest.challenges(now_ms, digest_request, nonce, opaque, stale);
        let answer = SipResponse::new(401, "Unauthorized");
        challenges.into_iter().fold(answer, |answer, one| answer.with("WWW-Authenticate", one))
    }

    /// Whom a request speaks for before anybody believes it: whoever registers speaks of To,
    /// whoever calls of From.
    pub(crate) fn claimed_aor(&self, request: &SipRequest) -> Option<Aor> {
        self.aor(request.claimed_number.as_ref()?)
    }

    /// Numbers of this site that were challenged again and again and never gave the right answer.
    pub(crate) fn unanswered(&self, now_ms: u64, accounts: &Accounts) -> Vec<UnansweredChallenge> {
        let silent = self.digest.without_answer(now_ms).map(|client| (client, false));
        let wrong_password = self.digest.with_wrong_password(now_ms).map(|client| (client, true));
        // One that did both has a wrong password.
        let failed: BTreeMap<(u128, &str), bool> = silent.chain(wrong_password).collect();
        let ours = failed.into_iter();
        let ours = ours.filter(|((_, number), _)| accounts.by_number.contains_key(*number));
        let named = ours.map(|((origin, number), wrong_password)| UnansweredChallenge {
            number: number.into(),
            address: Ipv6Addr::from_bits(origin).to_canonical(),
            wrong_password,
        });
        named.collect()
    }

    /// Whether a telephone got in only when it was offered MD5 alone.
    pub(crate) fn needs_md5(&self, number: &str, address: IpAddr) -> bool {
        self.digest.needs_md5(origin(address), number)
    }

    /// Out of which bucket a wrong password is paid: the source's, but when that
    /// is empty, a number that is registered from that very place has one of its
    /// own. So one phone with a wrong password throws no other off behind the
    /// same NAT.
    fn bucket(&self, now_ms: u64, source: SocketAddr, number: Option<&Aor>) -> ThrottleKey {
        let shared = ThrottleKey::source(source.ip());
        if self.auth_failures.has(now_ms, &shared) {
            return shared;
        }
        let at_home = number.filter(|aor| {
            let bindings = self.registrar.targets(now_ms, aor);
            bindings.iter().any(|b| b.source.address.ip() == source.ip())
        });
        at_home.map_or(shared, |aor| ThrottleKey::number(source.ip(), aor.user()))
    }

    fn register(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        user: String,
        context: RegistrarContext<'_>,
    ) -> (SipResponse, bool) {
        let Some(aor) = self.claimed_aor(request) else {
            context.metrics.refused_register.increment();
            let text =
                both!("To 中没有号码；请检查话机账号设置", "To names no number; check the account");
            return (SipResponse::new(404, "Not Found").with_warning(text), false);
        };
        let register = match read_register(request_address(source, request), request, aor, user) {
            Ok(register) => register,
            Err(answer) => {
                context.metrics.refused_register.increment();
                return (answer, false);
            }
        };
        let path = register.path.clone();
        match self.registrar.step(now_ms, register) {
            RegisterOutcome::Registered { mut bindings, changes } => {
                // Some telephones take the first `expires` for theirs, and come back too late.
                let own = (&request.call_id, request.cseq);
                bindings.sort_by_key(|one| (&one.call_id, one.cseq) != own);
                count(&changes, context.metrics);
                (registered(&bindings, &path), !changes.is_empty())
            }
            RegisterOutcome::Refused { why } => {
                context.metrics.refused_register.increment();
                let answer = SipResponse::new(why.status(), phrase(why.status()));
                let answer = answer.with_warning(&why.message().to_string());
                let later = why.retry_after_s().into_iter();
                (later.fold(answer, |answer, s| answer.with("Retry-After", s)), false)
            }
        }
    }

    /// Takes over that a telephone [needs MD5](Self::needs_md5).
    pub(crate) fn restore_md5(&mut self, number: &str, address: IpAddr) {
        self.digest.restore(origin(address), number);
    }

    /// Takes over what was kept of a number.
    pub(crate) fn restore(&mut self, now_ms: u64, number: &str, bindings: Vec<BindingView>) {
        if let Some(aor) = self.aor(number)
            && let Err(why) = self.registrar.restore(now_ms, &aor, bindings)
        {
            tracing::warn!(number, why = %why, "a kept registration found no room");
        }
    }

    /// Ends the registrations of numbers that are no longer in the directory, or
    /// whose password is another one: a new one is set to throw somebody out.
    pub(crate) fn remove_outdated(
        &mut self,
        now_ms: u64,
        before: &Accounts,
        now: &Accounts,
        metrics: &SipMetrics,
    ) -> bool {
        let stays = |number: &str| {
            let was = before.by_number.get(number);
            now.by_number.get(number).zip(was).is_some_and(|(now, was)| now.is_same(was))
        };
        let bound = self.registrar.view(now_ms).into_iter();
        let gone: Vec<_> = bound.filter(|(aor, _)| !stays(aor.user())).collect();
        for (aor, bindings) in &gone {
            let Some(binding) = bindings.first() else { continue };
            self.removals = self.removals.wrapping_add(1);
            let register = Register {
                aor: aor.clone(),
                call_id: format!("struck-off-{}", self.removals),
                cseq: 1,
                contacts: vec![ContactElement::All],
                expires_s: Some(0),
                source: binding.source,
                path: Vec::new(),
                user: aor.user().into(),
            };
            if let RegisterOutcome::Registered { changes, .. } =
                self.registrar.step(now_ms, register)
            {
                count(&changes, metrics);
            }
        }
        !gone.is_empty()
    }

    /// Drops what has run out; whether anything had.
    pub(crate) fn expire(&mut self, now_ms: u64, metrics: &SipMetrics) -> bool {
        self.digest.expire(now_ms);
        let gone = self.registrar.expire(now_ms);
        gone.iter().for_each(|_| metrics.registrations_expired.increment());
        !gone.is_empty()
    }

    /// The bindings of a number, the one to call first.
    pub(crate) fn bindings(&self, now_ms: u64, number: &str) -> Vec<&Binding> {
        self.aor(number).map(|aor| self.registrar.targets(now_ms, &aor)).unwrap_or_default()
    }
}

fn read_register(
    source: Source,
    request: &SipRequest,
    aor: Aor,
    user: String,
) -> Result<Register, SipResponse> {
    let mut contacts = Vec::new();
    for element in request.head.each_element(Name::Contact) {
        if element == b"*" {
            contacts.push(ContactElement::All);
            continue;
        }
        let contact = Address::read(element);
        let bad = |words: &str| SipResponse::new(400, "Bad Contact").with_warning(words);
        let Some(address) = contact else {
            return Err(bad(both!("Contact 无法识别；请检查话机固件", "Contact cannot be read")));
        };
        let contact = Contact::new(&address.uri)
            .map_err(|error| bad(&text!("Contact：{zh}", "Contact: {error}", zh = error.zh())))?;
        let expires_s = address.parameter("expires").and_then(|text| text.parse().ok());
        let q_permille = address.parameter("q").and_then(|q| permille(&q)).unwrap_or(1000);
        contacts.push(ContactElement::One { contact, expires_s, q_permille });
    }
    let expires = request.head.only(Name::Expires);
    let path = request.head.elements(Name::Path).into_iter();
    let path = path.map(|element| Address::read(element).map(|a| a.uri).unwrap_or_default());
    Ok(Register {
        aor,
        call_id: request.call_id.clone(),
        cseq: request.cseq,
        contacts,
        expires_s: expires.and_then(|text| text.trim().parse().ok()),
        source,
        path: path.collect(),
        user,
    })
}

/// `0.7` in thousandths.
fn permille(q: &str) -> Option<u16> {
    let (whole, rest) = q.split_once('.').unwrap_or((q, ""));
    if rest.len() > 3 || !rest.bytes().all(|b| b.is_ascii_digit()) {
        return None;
    }
    let whole: u16 = whole.parse().ok().filter(|whole| *whole <= 1)?;
    let rest: u16 = format!("{rest:0<3}").parse().ok()?;
    Some((whole * 1000 + rest).min(1000))
}

fn registered(bindings: &[BindingView], path: &[String]) -> SipResponse {
    let mut answer = SipResponse::new(200, "OK");
    for binding in bindings {
        let (uri, expires_s) = (binding.contact.uri(), binding.expires_in_s());
        answer = answer.with("Contact", format_args!("<{uri}>;expires={expires_s}"));
    }
    for uri in path {
        answer = answer.with("Path", format_args!("<{uri}>"));
    }
    answer
}

fn count(changes: &[BindingChange], metrics: &SipMetrics) {
    for change in changes {
        match change {
            BindingChange::Added(_) => metrics.registrations_added.increment(),
            BindingChange::Removed(_) | BindingChange::Displaced(_) => {
                metrics.registrations_removed.increment()
            }
            BindingChange::Refreshed(_) | BindingChange::Moved(_) => {}
        }
    }
}

fn phrase(code: u16) -> &'static str {
    match code {
        400 => "Bad Request",
        403 => "Forbidden",
        503 => "Service Unavailable",
        _ => "Server Internal Error",
    }
}
