//! When another site is told how the shared groups stand, and when it counts as cut off.

use super::message::{SharedGroups, TalkMessage};

/// Over a satellite, and once lost.
pub(super) const ANSWER_TIMEOUT_MS: u64 = 2_500;
/// While somebody speaks, so that a cut does not leave the floor taken.
const SPEAKING_REFRESH_INTERVAL_MS: u64 = 2_000;
const IDLE_REFRESH_INTERVAL_MS: u64 = 30_000;
/// Between tries while it does not answer, and after a minute of that.
const RETRY_INTERVAL_MS: u64 = 2_000;
const SLOW_RETRY_INTERVAL_MS: u64 = 10_000;
const SLOW_RETRY_DELAY_MS: u64 = 60_000;

/// Schedules messages to another site, and detects when that site is cut off.
#[derive(Debug, Default)]
pub(super) struct TalkPeer {
    /// Identifies the newest message from this peer.
    newest: Option<(u64, u64)>,
    /// What it was told last, and when.
    told: SharedGroups,
    told_ms: u64,
    /// A message to it may not have arrived.
    has_failed: bool,
    unanswered_since_ms: Option<u64>,
}

impl TalkPeer {
    /// Whether this is news.
    pub(super) fn accept(&mut self, message: &TalkMessage) -> bool {
        self.unanswered_since_ms = None;
        let is_old = |(life, sequence)| life == message.life && sequence >= message.sequence;
        let is_new = !self.newest.is_some_and(is_old);
        if is_new {
            self.newest = Some((message.life, message.sequence));
        }
        is_new
    }

    pub(super) fn fail(&mut self) {
        self.has_failed = true;
    }

    pub(super) fn is_silent(&self, now_ms: u64) -> bool {
        self.unanswered_since_ms.is_some_and(|since| now_ms >= since + ANSWER_TIMEOUT_MS)
    }

    /// `is_probed`: it has yet to accept one of the groups.
    pub(super) fn is_due(
        &self,
        now_ms: u64,
        groups: &SharedGroups,
        is_probed: bool,
        has_speaker: bool,
    ) -> bool {
        let is_silent = self.is_silent(now_ms);
        let interval_ms = match self.unanswered_since_ms {
            Some(since) if now_ms >= since + SLOW_RETRY_DELAY_MS => SLOW_RETRY_INTERVAL_MS,
            Some(_) => RETRY_INTERVAL_MS,
            None if self.has_failed => RETRY_INTERVAL_MS,
            None if has_speaker => SPEAKING_REFRESH_INTERVAL_MS,
            None if is_probed => SLOW_RETRY_INTERVAL_MS,
            None => IDLE_REFRESH_INTERVAL_MS,
        };
        (*groups != self.told && !is_silent) || now_ms >= self.told_ms + interval_ms
    }

    pub(super) fn note_told(&mut self, now_ms: u64, groups: &SharedGroups, is_reply: bool) {
        (self.told, self.told_ms, self.has_failed) = (groups.clone(), now_ms, false);
        if !is_reply {
            self.unanswered_since_ms.get_or_insert(now_ms);
        }
    }

    /// Whether it knows that nothing is shared any more, or will find out by itself.
    pub(super) fn is_done(&self, now_ms: u64) -> bool {
        if let Some(since) = self.unanswered_since_ms {
            return now_ms >= since + IDLE_REFRESH_INTERVAL_MS;
        }
        // Its older messages may still be on their way.
        self.told.is_empty() && !self.has_failed && now_ms >= self.told_ms + SLOW_RETRY_INTERVAL_MS
    }
}
