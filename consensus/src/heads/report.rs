//! When a node tells the leader how far its journal has come. Pure.

use std::time::Duration;

use weir_model::id::NodeId;
use weir_model::journal::Head;

use super::queue::is_further;

/// From one report to the next, as long as each is soon agreed on.
const REPORT_INTERVAL: Duration = Duration::from_secs(2);
/// While one waits, the next follows ever later, but not later than this.
const REPORT_DELAY_MAX: Duration = Duration::from_secs(60);
/// A leader that took a head keeps it, and is reminded only in case that it did not.
const REMINDER_DELAY: Duration = Duration::from_secs(30 * 60);

#[derive(Debug)]
struct Report {
    at: Duration,
    to: Leadership,
    head: Head,
    taken: bool,
    /// How long it has to be agreed on.
    delay: Duration,
}

/// What the leader was told last.
#[derive(Debug, Default)]
pub struct HeadReports(Option<Report>);

impl HeadReports {
    /// Whether to tell the leader of `head` now; then it counts as told. `agreed` is this
    /// node's head as the cluster knows it.
    pub(crate) fn is_due(
        &mut self,
        now: Duration,
        head: &Head,
        agreed: Option<&Head>,
        leader: Leadership,
    ) -> bool {
        let is_missing = |head: &Head| agreed.is_none_or(|agreed| is_further(head, agreed));
        if !is_missing(head) {
            return false;
        }
        let waiting = self.0.as_ref().filter(|last| last.to == leader && is_missing(&last.head));
        let due = match (&self.0, waiting) {
            (None, _) => now,
            (Some(last), None) => last.at + REPORT_INTERVAL,
            (_, Some(last)) if last.taken && last.head == *head => last.at + REMINDER_DELAY,
            (_, Some(last)) => last.at + last.delay,
        };
        if now < due {
            return false;
        }
        let delay = waiting.map_or(REPORT_INTERVAL, |last| last.delay * 2).min(REPORT_DELAY_MAX);
        self.0 = Some(Report { at: now, to: leader, head: head.clone(), taken: false, delay });
        true
    }

    /// The leader said that it sees to the last one.
    pub(crate) fn taken(&mut self) {
        if let Some(last) = &mut self.0 {
            last.taken = true;
        }
    }
}

/// Who leads, and in which term: a leader that begins anew has forgotten what it was told.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Leadership {
    pub(super) leader: NodeId,
    pub(super) term: u64,
}
