//! When a site reports to a queue's site, and when it stops waiting for that site's advice.

use super::report::QueueReport;
use super::site::SILENCE_TIMEOUT_MS;

/// While callers wait; while they are rung for, or nobody answers; while agents are signed in.
const ADVICE_INTERVAL_MS: u64 = 500;
const RETRY_INTERVAL_MS: u64 = 2_000;
const REPEAT_INTERVAL_MS: u64 = 10_000;

/// What one queue's site was told last. A site with nobody signed in sends nothing.
#[derive(Debug, Default)]
pub struct QueueReporter {
    report: QueueReport,
    sent_ms: Option<u64>,
    is_under_way: bool,
    /// The other site may have forgotten this one.
    must_repeat: bool,
    /// When the first report was sent that has had no answer.
    unanswered_since_ms: Option<u64>,
    cut_since_ms: Option<u64>,
}

impl QueueReporter {
    pub fn note_link(&mut self, now_ms: u64, is_reachable: bool) {
        if !is_reachable {
            self.cut_since_ms.get_or_insert(now_ms);
        } else if self.cut_since_ms.take().is_some() {
            self.unanswered_since_ms = None;
            self.repeat();
        }
    }

    /// The next report is due at once, as when another node has begun to serve that site.
    pub fn repeat(&mut self) {
        self.must_repeat = self.sent_ms.is_some();
    }

    /// Whether this site has to advise itself. One lost report or a short stall is no reason: its
    /// callers would overtake those of other sites.
    pub fn is_alone(&self, now_ms: u64) -> bool {
        let mut since = [self.unanswered_since_ms, self.cut_since_ms].into_iter().flatten();
        since.any(|since_ms| now_ms.abs_diff(since_ms) >= SILENCE_TIMEOUT_MS)
    }

    /// Whether the report is to be sent now. If so, [`Self::note_reply`] has to follow.
    pub fn send(&mut self, now_ms: u64, report: &QueueReport) -> bool {
        let has_failed = self.unanswered_since_ms.is_some();
        let interval_ms = match has_failed {
            _ if self.is_under_way => return false,
            _ if self.must_repeat => 0,
            true if report.is_active() => RETRY_INTERVAL_MS,
            true => REPEAT_INTERVAL_MS,
            false if report.differs_from(&self.report) => 0,
            false if report.wants_advice() => ADVICE_INTERVAL_MS,
            false if !report.tickets.is_empty() => RETRY_INTERVAL_MS,
            false if report.is_active() => REPEAT_INTERVAL_MS,
            false => return false,
        };
        if self.sent_ms.is_some_and(|sent_ms| now_ms.abs_diff(sent_ms) < interval_ms) {
            return false;
        }
        (self.sent_ms, self.is_under_way, self.must_repeat) = (Some(now_ms), true, false);
        self.unanswered_since_ms.get_or_insert(now_ms);
        self.report = report.clone();
        true
    }

    pub fn note_reply(&mut self, is_answered: bool) {
        self.is_under_way = false;
        if is_answered {
            (self.unanswered_since_ms, self.cut_since_ms) = (None, None);
        }
    }
}
