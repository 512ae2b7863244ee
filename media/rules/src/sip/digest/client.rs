//! What each client answers when it is challenged. Telephones that know only MD5 fail at an
//! offer of SHA-256 beside it: baresip up to 1.1, PJSIP up to 2.10 and sipp up to 3.6 stop at
//! the first WWW-Authenticate, whatever follows it. So a client that was challenged and comes
//! back without an answer is offered MD5 alone. Refuses to grow: the client that was heard of
//! longest ago goes first, and before it one that never showed a password.

use std::collections::BTreeMap;

use super::algorithm::Algorithm;

/// Most clients remembered.
const CLIENTS_MAX: usize = 8_192;
/// Most clients looked at that are at one place.
const CLIENTS_PER_ORIGIN_MAX: usize = 256;
/// Challenges without an answer after which a client that knew SHA-256 was surely replaced by
/// another device.
const UNANSWERED_REPLACED_MIN: u32 = 3;
/// Challenges without an answer that a person should hear of, and for how long.
const UNANSWERED_REPORTED_MIN: u32 = 2;
const FAILED_CLIENT_MAX_AGE_MS: u64 = 3_600_000;

/// Where it sends from, and the number it speaks for.
type Key = (u128, String);

#[derive(Debug, Clone, Default)]
struct DigestClient {
    /// Place in the order of what was heard last.
    order: u64,
    challenged_ms: u64,
    /// Challenges since its last answer.
    unanswered: u32,
    /// When it last answered with a wrong password, if it has not had the right one since.
    wrong_password_ms: Option<u64>,
    /// Whether the last one offered MD5 alone.
    md5_only: bool,
    /// What it is known to get on with: MD5 alone, or an offer that begins with SHA-256.
    accepted: Option<Algorithm>,
}

/// Remembers which digest algorithms each client can answer.
#[derive(Debug, Default)]
pub(super) struct DigestClients {
    known: BTreeMap<Key, DigestClient>,
    /// Those without and with a right answer, each by order.
    order: BTreeMap<(bool, u64), Key>,
    next: u64,
}

impl DigestClients {
    /// Whether to offer MD5 alone.
    pub(super) fn is_md5_only(&self, origin: u128, number: &str) -> bool {
        let client = self.known.get(&(origin, number.to_owned()));
        client.is_some_and(|client| match client.accepted {
            Some(Algorithm::Md5) => true,
            Some(Algorithm::Sha256) => client.unanswered >= UNANSWERED_REPLACED_MIN,
            // Every other time, lest one that knows only SHA-256 stay out; and again when it
            // answered that, though with a wrong password.
            None if client.unanswered == 0 => client.md5_only,
            None => !client.unanswered.is_multiple_of(2),
        })
    }

    /// Whether to offer MD5 alone to a caller of whom nothing is known, because a telephone that
    /// needs it is at the same place: a gateway shows who calls through it, and others hide
    /// their number.
    pub(super) fn is_near_md5_only(&self, origin: u128, number: &str) -> bool {
        let client = self.known.get(&(origin, number.to_owned()));
        let there = self.known.range((origin, String::new())..).take(CLIENTS_PER_ORIGIN_MAX);
        let mut there = there.take_while(|((index, _), _)| *index == origin);
        client.is_none_or(|client| client.accepted.is_none() && client.unanswered == 0)
            && there.any(|(_, client)| client.accepted == Some(Algorithm::Md5))
    }

    /// Whether it has shown that it needs MD5 alone.
    pub(super) fn is_known_md5_only(&self, origin: u128, number: &str) -> bool {
        let client = self.known.get(&(origin, number.to_owned()));
        client.is_some_and(|client| client.accepted == Some(Algorithm::Md5))
    }

    /// It is being challenged; `md5_only`: with MD5 alone.
    pub(super) fn challenged(&mut self, now_ms: u64, origin: u128, number: &str, plain: bool) {
        self.change((origin, number.to_owned()), |client| {
            client.unanswered = client.unanswered.saturating_add(1);
            (client.challenged_ms, client.md5_only) = (now_ms, plain);
        });
    }

    /// It answered a challenge, be it with a wrong password.
    pub(super) fn answered(&mut self, origin: u128, number: &str) {
        let key = (origin, number.to_owned());
        if self.known.contains_key(&key) {
            self.change(key, |client| client.unanswered = 0);
        }
    }

    /// Its password was wrong.
    pub(super) fn wrong_password(&mut self, now_ms: u64, origin: u128, number: &str) {
        let key = (origin, number.to_owned());
        if self.known.contains_key(&key) {
            self.change(key, |client| client.wrong_password_ms = Some(now_ms));
        }
    }

    /// Its password was right.
    pub(super) fn authenticated(&mut self, origin: u128, number: &str, algorithm: Algorithm) {
        self.change((origin, number.to_owned()), |client| {
            client.wrong_password_ms = None;
            match algorithm {
                Algorithm::Sha256 => client.accepted = Some(algorithm),
                // One that chose MD5 among both gets on with both.
                Algorithm::Md5 if client.md5_only => {
                    client.accepted = client.accepted.or(Some(algorithm))
                }
                Algorithm::Md5 => {}
            }
        });
    }

    /// It was known to need MD5 alone before this life.
    pub(super) fn restore(&mut self, origin: u128, number: &str) {
        self.change((origin, number.to_owned()), |client| {
            client.accepted = client.accepted.or(Some(Algorithm::Md5));
        });
    }

    /// Clients that were challenged again and again and never answered.
    pub(super) fn without_answer(&self, now_ms: u64) -> impl Iterator<Item = (u128, &str)> {
        let silent = self.known.iter().filter(move |(_, client)| {
            let recent = client.challenged_ms.saturating_add(FAILED_CLIENT_MAX_AGE_MS) > now_ms;
            recent && client.unanswered >= UNANSWERED_REPORTED_MIN
        });
        silent.map(|((origin, number), _)| (*origin, number.as_str()))
    }

    /// Clients whose last answer was a wrong password.
    pub(super) fn with_wrong_password(&self, now_ms: u64) -> impl Iterator<Item = (u128, &str)> {
        let recent = move |at_ms: u64| at_ms.saturating_add(FAILED_CLIENT_MAX_AGE_MS) > now_ms;
        let mistaken =
            self.known.iter().filter(move |(_, one)| one.wrong_password_ms.is_some_and(recent));
        mistaken.map(|((origin, number), _)| (*origin, number.as_str()))
    }

    fn change(&mut self, key: Key, change: impl FnOnce(&mut DigestClient)) {
        self.next += 1;
        if let Some(client) = self.known.get_mut(&key) {
            self.order.remove(&(client.accepted.is_some(), client.order));
            client.order = self.next;
            change(client);
            self.order.insert((client.accepted.is_some(), client.order), key);
            return;
        }
        while self.known.len() >= CLIENTS_MAX {
            let Some((_, oldest)) = self.order.pop_first() else { break };
            self.known.remove(&oldest);
        }
        let mut client = DigestClient { order: self.next, ..DigestClient::default() };
        change(&mut client);
        self.order.insert((client.accepted.is_some(), client.order), key.clone());
        self.known.insert(key, client);
    }
}
