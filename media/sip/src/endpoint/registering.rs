//! The password of a REGISTER. An unknown user is answered like a wrong password, and nobody may
//! try many passwords in a row.

use weir_media_rules::sip::digest::{
    self, Algorithm, Authenticator, Credential, DigestOutcome, DigestRefused, NonceLimits, Realm,
};
use weir_media_rules::sip::registrar::Source;

use super::types::{EndpointConfig, PasswordOf};
use crate::config::SipStartError;
use crate::counters::SipMetrics;
use crate::message::SipRequest;
use crate::message::head::Name;
use crate::message::response::{SipResponse, phrase};
use crate::rng::SipRng;
use crate::transport::throttle::{Throttle, ThrottleKey, origin};

/// Most sources and users whose wrong passwords are counted one by one.
const GUESSERS_MAX: usize = 32_768;
/// After a power cut all devices of a site are challenged before the first has answered, and some
/// of them twice.
const NONCES_MAX: usize = 65_536;

pub(super) struct RegisterGate {
    digest: Authenticator,
    password_of: PasswordOf,
    /// By source and user, so that one wrong device locks out no other behind the same NAT.
    failures: Throttle,
    /// Counted alike, so that the answers do not tell who is listed, and apart, so that made-up
    /// users take no room from those who have a password.
    unknown_failures: Throttle,
    failure_interval_s: u32,
}

pub(super) struct RegisterRefusal {
    pub(super) response: SipResponse,
    /// It is more than the first half of a normal registration.
    pub(super) is_told: bool,
}

impl RegisterGate {
    /// Only MD5 is offered: devices give up at a challenge that they do not know.
    pub(super) fn new(config: &EndpointConfig) -> Result<Self, SipStartError> {
        let limits = NonceLimits { nonces_max: NONCES_MAX, ..NonceLimits::default() };
        let digest = Authenticator::new(Realm::new(config.realm.clone())?, limits);
        let failure_interval_s = config.limits.auth_failure_interval_s.max(1);
        let per_s_milli = 1_000 / u64::from(failure_interval_s);
        let throttle = || Throttle::new(config.limits.auth_failures, per_s_milli, GUESSERS_MAX);
        Ok(Self {
            digest: digest.offering(&[Algorithm::Md5]),
            password_of: config.password_of.clone(),
            failures: throttle(),
            unknown_failures: throttle(),
            failure_interval_s,
        })
    }

    pub(super) fn check(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        rng: &mut SipRng,
        metrics: &SipMetrics,
    ) -> Result<(), RegisterRefusal> {
        let (host, user) = (source.address.ip(), request.claimed_number.as_deref().unwrap_or(""));
        let authorizations: Vec<_> = request.head.all(Name::Authorization).collect();
        let (method, authorizations) = ("REGISTER", authorizations.as_slice());
        let asked = digest::Request { method, authorizations, origin: origin(host), number: user };
        let password = (self.password_of)(user);
        let is_unknown = password.is_none();
        self.unknown_failures.clear_if_full();
        let failures = if is_unknown { &mut self.unknown_failures } else { &mut self.failures };
        let bucket = ThrottleKey::number(host, user);
        if !failures.has(now_ms, &bucket) && self.digest.is_answered_by(now_ms, asked) {
            metrics.refused_guessing.increment();
            let response = SipResponse::new(503, phrase(503));
            let response = response.with("Retry-After", self.failure_interval_s);
            return Err(RegisterRefusal { response, is_told: true });
        }
        // A device's name for digest may differ from its id; the password is that of the id.
        let stale = match self.digest.check(now_ms, asked, |_| password.map(Credential::Password)) {
            DigestOutcome::Accepted { .. } => return Ok(()),
            DigestOutcome::Challenge { stale } => stale,
            DigestOutcome::Refused { why: DigestRefused::Replayed } => true,
            DigestOutcome::Refused { why } => {
                failures.take(now_ms, &bucket);
                metrics.refused_credentials.increment();
                let response = SipResponse::new(why.status(), phrase(why.status()));
                return Err(RegisterRefusal { response, is_told: true });
            }
        };
        metrics.challenged.increment();
        let challenges = self.digest.challenges(now_ms, asked, rng.bytes(), rng.bytes(), stale);
        let lines = challenges.iter().map(|challenge| format!("WWW-Authenticate: {challenge}"));
        let response = SipResponse::new(401, "Unauthorized").with_lines(lines);
        Err(RegisterRefusal { response, is_told: is_unknown })
    }
}
