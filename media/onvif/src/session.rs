//! Envelopes and logins. A UsernameToken dated by the camera's clock is shown first, and HTTP
//! Digest where the camera asks for it. The password never goes in clear, and a wrong one is
//! shown only a few times, for cameras lock their users out.

use std::fmt;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use quick_xml::escape::escape;
use sha1::{Digest, Sha1};
use time::OffsetDateTime;
use url::{Position, Url};
use weir_media_rules::sip::digest::{Login, LoginChallenge};

use crate::call::{Call, Dialect};
use crate::failure::OnvifFailure;
use crate::xml::Element;

const WSS: &str = "http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss";
/// One request is repeated so often, with another proof.
const REPEATS_MAX: u8 = 3;
/// No camera refuses a token for a time that is so little off.
const CLOCK_ERROR_MAX_S: u64 = 5;
const CHALLENGES_MAX: usize = 8;
const CHALLENGE_BYTES_MAX: usize = 1_024;

/// To be sent by POST, with a timeout, following no redirect.
#[derive(Clone, PartialEq, Eq)]
pub struct SoapRequest {
    pub url: String,
    pub content_type: String,
    pub authorization: Option<String>,
    pub body: String,
}

impl fmt::Debug for SoapRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SoapRequest({})", self.content_type)
    }
}

#[derive(Clone, Copy)]
pub struct SoapAnswer<'a> {
    pub status: u16,
    /// The values of all WWW-Authenticate headers.
    pub challenges: &'a [&'a str],
    pub body: &'a [u8],
}

#[derive(Debug, Default)]
pub(crate) struct Session {
    login: Option<Login>,
    pub(crate) clock_ahead_s: i64,
    /// Most cameras tell their time to anybody, and refuse a token with the wrong one.
    clock_needs_login: bool,
    challenge: Option<LoginChallenge>,
    /// How often the challenge was answered.
    answered: u32,
    /// It wants the token beside the digest.
    wants_both: bool,
    /// The password was right.
    pub(crate) is_proven: bool,
    pub(crate) repeats: u8,
    pub(crate) dialect: Dialect,
}

impl Session {
    pub(crate) fn new(login: Option<Login>) -> Self {
        Self { login, ..Self::default() }
    }

    fn is_anonymous(&self, call: &Call) -> bool {
        *call == Call::Clock && !self.clock_needs_login
    }

    pub(crate) fn request(
        &mut self,
        url: &Url,
        call: &Call,
        unix_s: i64,
        random: [u8; 16],
    ) -> SoapRequest {
        let (mut header, mut authorization) = (String::new(), None);
        let is_anonymous = self.is_anonymous(call);
        if let (Some(login), false) = (&self.login, is_anonymous) {
            if let Some(challenge) = &self.challenge {
                self.answered = self.answered.saturating_add(1);
                let path = &url[Position::BeforePath..Position::AfterQuery];
                let once = u128::from_le_bytes(random) as u64;
                authorization = Some(challenge.answer(login, "POST", path, self.answered, once));
            }
            if self.challenge.is_none() || self.wants_both {
                header = token(login, unix_s.saturating_add(self.clock_ahead_s), &random);
            }
        }
        let (namespace, name) = call.operation(self.dialect);
        SoapRequest {
            url: url.to_string(),
            content_type: format!(
                "application/soap+xml; charset=utf-8; action=\"{namespace}/{name}\""
            ),
            authorization,
            body: envelope(&header, &call.body(self.dialect)),
        }
    }

    /// The response's element, or none if the request is to be made again.
    pub(crate) fn answer(
        &mut self,
        call: &Call,
        answer: SoapAnswer<'_>,
    ) -> Result<Option<Element>, OnvifFailure> {
        let read = response(call, self.dialect, answer);
        if matches!(read, Err(OnvifFailure::Refused | OnvifFailure::Clock)) {
            if self.login.is_none() {
                return Err(OnvifFailure::NoLogin);
            }
            if self.repeats < REPEATS_MAX && self.try_another_proof(call, answer) {
                self.repeats += 1;
                return Ok(None);
            }
        }
        self.repeats = 0;
        // The others may be open to anybody.
        self.is_proven |= read.is_ok() && matches!(call, Call::Information | Call::Profiles { .. });
        read.map(Some)
    }

    fn try_another_proof(&mut self, call: &Call, answer: SoapAnswer<'_>) -> bool {
        let was_anonymous = self.is_anonymous(call);
        self.clock_needs_login |= was_anonymous;
        let headers = answer.challenges.iter().copied().take(CHALLENGES_MAX);
        match LoginChallenge::first(headers.filter(|one| one.len() <= CHALLENGE_BYTES_MAX)) {
            Some(new) => {
                // Some take a nonce only once, and do not call it stale.
                let was_taken = self.answered > 1 || (self.is_proven && self.repeats == 0);
                let is_worth = self.challenge.is_none() || new.stale || was_taken;
                (self.challenge, self.answered) = (Some(new), 0);
                is_worth || was_anonymous
            }
            None if self.challenge.is_some() && answer.status != 401 => {
                !std::mem::replace(&mut self.wants_both, true)
            }
            None if was_anonymous || self.is_proven => was_anonymous,
            // Some tell their local time as UTC, and judge the token by the true one.
            None => std::mem::take(&mut self.clock_ahead_s).unsigned_abs() > CLOCK_ERROR_MAX_S,
        }
    }
}

fn response(
    call: &Call,
    dialect: Dialect,
    answer: SoapAnswer<'_>,
) -> Result<Element, OnvifFailure> {
    let body = Element::parse(answer.body)
        .and_then(|envelope| envelope.children.into_iter().find(|one| one.name == "Body"));
    let is_empty = answer.body.trim_ascii().is_empty();
    let wanted = format!("{}Response", call.operation(dialect).1);
    // Faults come with any status, 200 too.
    match (body.and_then(|body| body.children.into_iter().next()), answer.status) {
        (Some(fault), status) if fault.name == "Fault" => match OnvifFailure::from_fault(&fault) {
            OnvifFailure::Fault(_) if status == 401 => Err(OnvifFailure::Refused),
            failure => Err(failure),
        },
        (_, 401) => Err(OnvifFailure::Refused),
        (_, 403) => Err(OnvifFailure::Forbidden),
        (_, 503) => Err(OnvifFailure::Busy),
        (Some(inner), 200) if inner.name == wanted => Ok(inner),
        (None, 200..=204) if is_empty && matches!(call, Call::Steer { .. }) => {
            Ok(Element::default())
        }
        (_, status) => Err(OnvifFailure::Garbled { status }),
    }
}

pub(crate) fn envelope(header: &str, body: &str) -> String {
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\
         <s:Envelope xmlns:s=\"http://www.w3.org/2003/05/soap-envelope\">\
         {header}<s:Body>{body}</s:Body></s:Envelope>"
    )
}

fn token(login: &Login, unix_s: i64, nonce: &[u8]) -> String {
    let at = OffsetDateTime::from_unix_timestamp(unix_s).unwrap_or(OffsetDateTime::UNIX_EPOCH);
    let date = format!("{:04}-{:02}-{:02}", at.year(), u8::from(at.month()), at.day());
    let created = format!("{date}T{:02}:{:02}:{:02}Z", at.hour(), at.minute(), at.second());
    let sum = Sha1::digest([nonce, created.as_bytes(), login.password.as_bytes()].concat());
    let (user, sum, nonce) =
        (escape(login.user.as_str()), STANDARD.encode(sum), STANDARD.encode(nonce));
    format!(
        "<s:Header><wsse:Security xmlns:wsse=\"{WSS}-wssecurity-secext-1.0.xsd\" \
         xmlns:wsu=\"{WSS}-wssecurity-utility-1.0.xsd\"><wsse:UsernameToken>\
         <wsse:Username>{user}</wsse:Username>\
         <wsse:Password Type=\"{WSS}-username-token-profile-1.0#PasswordDigest\">\
         {sum}</wsse:Password>\
         <wsse:Nonce EncodingType=\"{WSS}-soap-message-security-1.0#Base64Binary\">\
         {nonce}</wsse:Nonce><wsu:Created>{created}</wsu:Created>\
         </wsse:UsernameToken></wsse:Security></s:Header>"
    )
}
