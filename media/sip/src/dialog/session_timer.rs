//! How long a session lives without a word (RFC 4028): who refreshes it, when,
//! and when it counts as dead. Time is an argument; refuses intervals that would
//! keep both sides busy.

use serde::{Deserialize, Serialize};

use crate::message::head::{Address, MessageHead, Name, split};

/// Shortest interval taken, in seconds (RFC 4028 §5).
pub(crate) const SESSION_INTERVAL_MIN_S: u32 = 90;
/// How long after a refresh that failed for the moment it is tried again.
const REFRESH_RETRY_DELAY_MS: u64 = 5_000;
/// A deferred refresh leaves so long before the session would count as dead.
const LAST_REFRESH_WINDOW_MS: u64 = 10_000;
/// Longest interval believed.
const MAX_S: u32 = 86_400;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Refresher {
    Us,
    Them,
}

/// Tracks when a session must be refreshed and when it expires (RFC 4028).
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SessionTimer {
    interval_s: u32,
    /// What the far side, or a hop on the way, asks for at least.
    min_s: u32,
    refresher: Refresher,
    /// Whether the far side keeps a timer of its own.
    #[serde(rename = "spoken")]
    peer_supports_timer: bool,
    refresh_ms: u64,
    expires_ms: u64,
    /// Refreshes are put off during a fax. Fax calls are never saved.
    #[serde(skip)]
    is_deferred: bool,
}

/// `1800;refresher=uac`
fn expires(head: &MessageHead) -> Option<(u32, Option<String>)> {
    let value = head.first(Name::SessionExpires)?;
    let parts = split(value, b';');
    let seconds: u32 = std::str::from_utf8(parts.first()?).ok()?.parse().ok()?;
    let who = crate::message::head::parameter(parts.get(1..)?, "refresher");
    Some((seconds.min(MAX_S), who.map(|who| who.to_ascii_lowercase())))
}

pub(crate) fn min_se(head: &MessageHead) -> Option<u32> {
    let address = Address::read(head.first(Name::MinSe)?)?;
    address.uri.parse::<u32>().ok().map(|seconds| seconds.min(MAX_S))
}

fn supports_timer(head: &MessageHead) -> bool {
    head.elements(Name::Supported).iter().any(|tag| tag.eq_ignore_ascii_case(b"timer"))
}

/// Whether an INVITE asks for refreshes more often than we serve. One that
/// knows no timers would not understand to be told (RFC 4028 §9).
pub(crate) fn is_interval_too_small(head: &MessageHead) -> bool {
    supports_timer(head)
        && expires(head).is_some_and(|(seconds, _)| seconds < SESSION_INTERVAL_MIN_S)
}

/// What our first INVITE says; `min_s` as a 422 asked for.
/// Only a line is offered reliable provisional answers: its early media must not get lost.
pub(crate) fn offer_headers(session_s: u32, min_s: u32, is_to_line: bool) -> Vec<String> {
    let supported = if is_to_line { "Supported: timer, 100rel" } else { "Supported: timer" };
    let interval_s = session_s.max(min_s).max(SESSION_INTERVAL_MIN_S);
    let mut fields = vec![supported.to_owned(), format!("Session-Expires: {interval_s}")];
    if min_s > SESSION_INTERVAL_MIN_S {
        fields.push(format!("Min-SE: {min_s}"));
    }
    fields
}

impl SessionTimer {
    fn new(interval_s: u32, min_s: u32) -> Self {
        Self {
            interval_s: interval_s.max(min_s).max(SESSION_INTERVAL_MIN_S),
            min_s,
            refresher: Refresher::Us,
            peer_supports_timer: false,
            refresh_ms: u64::MAX,
            expires_ms: u64::MAX,
            is_deferred: false,
        }
    }

    /// Our first INVITE was answered.
    pub(crate) fn from_response(
        now_ms: u64,
        head: &MessageHead,
        session_s: u32,
        min_s: u32,
    ) -> Self {
        let mut session = Self::new(session_s, min_s);
        session.refresh_by_response(now_ms, head);
        session
    }

    /// Their first INVITE, which is not [`is_interval_too_small`], is being answered.
    pub(crate) fn from_request(now_ms: u64, head: &MessageHead, session_s: u32) -> Self {
        let mut session = Self::new(session_s, 0);
        session.refresh_by_request(now_ms, head);
        session
    }

    fn begin(&mut self, now_ms: u64) {
        let interval_ms = u64::from(self.interval_s) * 1000;
        self.refresh_ms = match self.refresher {
            Refresher::Us => now_ms.saturating_add(interval_ms / 2),
            Refresher::Them => u64::MAX,
        };
        let spare_ms = (interval_ms / 3).min(32_000);
        // Whoever keeps no timer is asked, and that it does not answer is enough.
        self.expires_ms = match self.peer_supports_timer {
            true => now_ms.saturating_add(interval_ms - spare_ms),
            false => u64::MAX,
        };
    }

    /// Another node goes on with it, by a clock of its own. When it was refreshed last is
    /// not known there, so it is refreshed early, and calls that move together are not
    /// refreshed at once.
    pub(crate) fn resume(&mut self, now_ms: u64, random: u64) {
        self.begin(now_ms);
        if self.refresher == Refresher::Us {
            let eighth_ms = u64::from(self.interval_s) * 125;
            self.refresh_ms = now_ms.saturating_add(eighth_ms + random % eighth_ms.max(1));
        }
    }

    /// A 2xx to an INVITE of ours: §7.2.
    pub(crate) fn refresh_by_response(&mut self, now_ms: u64, head: &MessageHead) {
        match expires(head) {
            Some((seconds, who)) => {
                self.interval_s = seconds.max(SESSION_INTERVAL_MIN_S);
                self.peer_supports_timer = true;
                let them = who.as_deref() == Some("uas");
                self.refresher = if them { Refresher::Them } else { Refresher::Us };
            }
            None => (self.peer_supports_timer, self.refresher) = (false, Refresher::Us),
        }
        self.begin(now_ms);
    }

    /// An INVITE of theirs that we answer with 200 now: §9.
    pub(crate) fn refresh_by_request(&mut self, now_ms: u64, head: &MessageHead) {
        self.min_s = min_se(head).unwrap_or_default().min(MAX_S);
        let requested = expires(head);
        self.peer_supports_timer = supports_timer(head);
        self.interval_s =
            requested.as_ref().map_or(self.interval_s, |(s, _)| (*s).min(self.interval_s));
        self.interval_s = self.interval_s.max(self.min_s).max(SESSION_INTERVAL_MIN_S);
        self.refresher = match requested.and_then(|(_, who)| who).as_deref() {
            Some("uac") if self.peer_supports_timer => Refresher::Them,
            Some(_) => Refresher::Us,
            // It leaves that to us: as it was, at first ourselves.
            None if self.peer_supports_timer => self.refresher,
            None => Refresher::Us,
        };
        self.begin(now_ms);
    }

    /// What our 200 says after [`refresh_by_request`](Self::refresh_by_request).
    pub(crate) fn response_headers(&self) -> Vec<String> {
        let mut fields = vec!["Supported: timer".to_owned()];
        if self.peer_supports_timer {
            let them = self.refresher == Refresher::Them;
            let who = if them { "uac" } else { "uas" };
            if them {
                fields.push("Require: timer".into());
            }
            fields.push(format!("Session-Expires: {};refresher={who}", self.interval_s));
        }
        fields
    }

    /// What an INVITE of ours within the dialog says.
    pub(crate) fn request_headers(&self) -> Vec<String> {
        let who = if self.refresher == Refresher::Us { "uac" } else { "uas" };
        let mut fields = vec![
            "Supported: timer".to_owned(),
            format!("Session-Expires: {};refresher={who}", self.interval_s),
        ];
        if self.min_s > SESSION_INTERVAL_MIN_S {
            fields.push(format!("Min-SE: {}", self.min_s));
        }
        fields
    }

    /// A 422 to an INVITE of ours within the dialog.
    pub(crate) fn raise_min(&mut self, head: &MessageHead) {
        self.min_s = min_se(head).unwrap_or(SESSION_INTERVAL_MIN_S).max(self.min_s);
        self.interval_s = self.interval_s.max(self.min_s);
    }

    /// The refresh is out, or failed for the moment.
    pub(crate) fn postpone(&mut self, now_ms: u64) {
        if self.refresher == Refresher::Us {
            let half_ms = u64::from(self.interval_s) * 500;
            let wait_ms = if self.peer_supports_timer { REFRESH_RETRY_DELAY_MS } else { half_ms };
            self.refresh_ms = now_ms.saturating_add(wait_ms);
        }
    }

    pub(crate) fn defer(&mut self) {
        self.is_deferred = true;
    }

    pub(crate) fn is_deferred(&self) -> bool {
        self.is_deferred
    }

    pub(crate) fn refresh_ms(&self) -> u64 {
        match (self.is_deferred, self.peer_supports_timer) {
            (false, _) => self.refresh_ms,
            (true, false) => u64::MAX,
            (true, true) => {
                self.refresh_ms.max(self.expires_ms.saturating_sub(LAST_REFRESH_WINDOW_MS))
            }
        }
    }

    pub(crate) fn expires_ms(&self) -> u64 {
        self.expires_ms
    }
}

#[cfg(test)]
mod tests {
    use super::SessionTimer;

    #[test]
    fn a_fax_is_refreshed_late_and_only_where_the_far_side_keeps_a_timer() {
        for (peer_supports_timer, refresh_ms) in [(false, u64::MAX), (true, 1_758_000)] {
            let mut timer = SessionTimer { peer_supports_timer, ..SessionTimer::new(1_800, 0) };
            timer.begin(0);
            assert_eq!(timer.refresh_ms(), 900_000);
            timer.defer();
            assert_eq!(timer.refresh_ms(), refresh_ms);
        }
    }
}
