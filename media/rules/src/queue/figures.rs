//! What a queue is measured by. All are sums, so those of several sites add up.

use serde::{Deserialize, Serialize};

/// Who hangs up sooner has most likely misdialled.
const SHORT_WAIT_MAX_MS: u64 = 5_000;

/// How a caller's wait ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CallerFate {
    Answered,
    Abandoned,
    /// Sent elsewhere.
    Overflowed,
    /// He hangs up and keeps his place.
    CallBack,
    /// The queue was full, or he has waited as long as anybody may.
    TurnedAway,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueFigures {
    pub answered: u64,
    pub answered_in_time: u64,
    pub abandoned: u64,
    /// The abandoned calls that waited only briefly.
    pub abandoned_short: u64,
    pub overflowed: u64,
    pub call_backs: u64,
    pub turned_away: u64,
    /// The calls that overflowed or were turned away because the queue was full.
    pub never_queued: u64,
    /// The total waiting time of all counted callers.
    pub waited_ms: u64,
    /// Calls that agents have finished, wrap-up and all.
    pub handled: u64,
    /// Talk, hold and wrap-up of those.
    pub handle_ms: u64,
    pub transferred: u64,
    pub agent_hung_up: u64,
}

fn ratio(part: u64, whole: u64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

impl QueueFigures {
    pub(super) fn of_caller(fate: CallerFate, waited_ms: Option<u64>, target_ms: u64) -> Self {
        let is = |one| u64::from(fate == one);
        Self {
            answered: is(CallerFate::Answered),
            answered_in_time: is(CallerFate::Answered) & u64::from(waited_ms <= Some(target_ms)),
            abandoned: is(CallerFate::Abandoned),
            abandoned_short: is(CallerFate::Abandoned)
                & u64::from(waited_ms < Some(SHORT_WAIT_MAX_MS)),
            overflowed: is(CallerFate::Overflowed),
            call_backs: is(CallerFate::CallBack),
            turned_away: is(CallerFate::TurnedAway),
            never_queued: waited_ms.is_none().into(),
            waited_ms: waited_ms.unwrap_or(0),
            ..Self::default()
        }
    }

    pub fn add(&mut self, other: &Self) {
        for (sum, more) in [
            (&mut self.answered, other.answered),
            (&mut self.answered_in_time, other.answered_in_time),
            (&mut self.abandoned, other.abandoned),
            (&mut self.abandoned_short, other.abandoned_short),
            (&mut self.overflowed, other.overflowed),
            (&mut self.call_backs, other.call_backs),
            (&mut self.turned_away, other.turned_away),
            (&mut self.never_queued, other.never_queued),
            (&mut self.waited_ms, other.waited_ms),
            (&mut self.handled, other.handled),
            (&mut self.handle_ms, other.handle_ms),
            (&mut self.transferred, other.transferred),
            (&mut self.agent_hung_up, other.agent_hung_up),
        ] {
            *sum = sum.saturating_add(more);
        }
    }

    /// Callers whose wait is over.
    pub fn callers(&self) -> u64 {
        let all = [self.abandoned, self.overflowed, self.call_backs, self.turned_away];
        all.into_iter().fold(self.answered, u64::saturating_add)
    }

    /// Answered in time, of all callers but those who hung up at once.
    pub fn service_level(&self) -> Option<f64> {
        ratio(self.answered_in_time, self.callers().saturating_sub(self.abandoned_short))
    }

    pub fn abandon_rate(&self) -> Option<f64> {
        ratio(self.abandoned, self.callers())
    }

    pub fn average_wait_ms(&self) -> Option<u64> {
        self.waited_ms.checked_div(self.callers().saturating_sub(self.never_queued))
    }

    pub fn average_handle_ms(&self) -> Option<u64> {
        self.handle_ms.checked_div(self.handled)
    }
}

/// Pauses, and calls that are no queue's, count as neither.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentTime {
    pub handle_ms: u64,
    pub idle_ms: u64,
}

impl AgentTime {
    pub fn add(&mut self, other: Self) {
        self.handle_ms = self.handle_ms.saturating_add(other.handle_ms);
        self.idle_ms = self.idle_ms.saturating_add(other.idle_ms);
    }

    pub fn occupancy(&self) -> Option<f64> {
        ratio(self.handle_ms, self.handle_ms.saturating_add(self.idle_ms))
    }
}
