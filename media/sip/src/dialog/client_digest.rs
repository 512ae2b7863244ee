//! How Weir shows its password to a carrier (RFC 3261 §22): one login for all requests of a call
//! or a registration, which share its count. It refuses to answer a challenge twice, unless only
//! the nonce was old: the password is wrong then, and accounts are locked for trying.

use std::sync::{Mutex, MutexGuard, PoisonError};

use weir_media_rules::sip::digest::{Login, LoginChallenge};

use super::request_writer::RequestWriter;
use crate::message::Response;
use crate::message::head::Name;

/// Challenges in a row that only say that the nonce is old.
const STALE_MAX: u32 = 3;

#[derive(Debug, Default)]
struct DigestState {
    challenge: Option<LoginChallenge>,
    /// It came from a proxy.
    by_proxy: bool,
    /// How often its nonce was answered.
    count: u32,
    /// Answers since one was accepted.
    unaccepted: u32,
    /// What the last INVITE showed, which its ACK repeats (§22.1).
    invite: Option<String>,
}

/// Answers a carrier's digest challenges for one call or registration.
#[derive(Debug)]
pub(crate) struct ClientDigest {
    login: Login,
    /// Not to be guessed.
    random: u64,
    state: Mutex<DigestState>,
}

impl ClientDigest {
    pub(crate) fn new(login: Login, random: u64) -> Self {
        Self { login, random, state: Mutex::default() }
    }

    fn state(&self) -> MutexGuard<'_, DigestState> {
        // Nothing in here is ever half done.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether the request is worth sending again, with an answer to this.
    pub(crate) fn take_challenge(&self, response: &Response) -> bool {
        let by_proxy = response.code == 407;
        let name = if by_proxy { Name::ProxyAuthenticate } else { Name::WwwAuthenticate };
        let headers: Vec<_> = response.head.all(name).map(String::from_utf8_lossy).collect();
        let challenge = LoginChallenge::first(headers.iter().map(AsRef::as_ref));
        let Some(challenge) = challenge.filter(|_| matches!(response.code, 401 | 407)) else {
            return false;
        };
        let mut state = self.state();
        let most = if challenge.stale { STALE_MAX } else { 0 };
        if state.unaccepted > most {
            return false;
        }
        let unaccepted = state.unaccepted + 1;
        let challenge = Some(challenge);
        *state = DigestState { challenge, by_proxy, unaccepted, ..DigestState::default() };
        true
    }

    pub(crate) fn accepted(&self) {
        self.state().unaccepted = 0;
    }

    /// Whether the last request answered a challenge that had just come.
    pub(crate) fn has_just_answered(&self) -> bool {
        self.state().unaccepted > 0
    }

    pub(crate) fn has_challenge(&self) -> bool {
        self.state().challenge.is_some()
    }

    /// The next request shows no password. Whether the last one did.
    pub(crate) fn forget_challenge(&self) -> bool {
        std::mem::take(&mut *self.state()).challenge.is_some()
    }

    /// What a request shows, once somebody has asked for it.
    pub(crate) fn header(&self, method: &str, uri: &str) -> Option<(&'static str, String)> {
        let mut state = self.state();
        let name = if state.by_proxy { "Proxy-Authorization" } else { "Authorization" };
        match method {
            // Neither can be challenged.
            "CANCEL" => return None,
            "ACK" => return state.invite.clone().map(|value| (name, value)),
            _ => {}
        }
        let count = state.count + 1;
        let random = self.random.rotate_left(count % 64) ^ u64::from(count);
        let value = state.challenge.as_ref()?.answer(&self.login, method, uri, count, random);
        state.count = count;
        if method == "INVITE" {
            state.invite = Some(value.clone());
        }
        Some((name, value))
    }
}

impl RequestWriter {
    /// Whether the same request is to be sent again, with the carrier's password.
    pub(crate) fn is_challenged(&self, response: &Response) -> bool {
        self.digest.as_ref().is_some_and(|digest| digest.take_challenge(response))
    }

    /// Its far side took a request.
    pub(crate) fn accepted(&self) {
        if let Some(digest) = &self.digest {
            digest.accepted();
        }
    }
}
