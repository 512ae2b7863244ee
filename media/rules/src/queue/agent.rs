//! One agent, as his own site sees him: by what he has chosen, and what his telephone does.

use serde::{Deserialize, Serialize};
use weir_model::directory::{AgentChoice, PauseReason};
use weir_model::id::ConversationId;

use super::figures::{AgentTime, QueueFigures};
use super::report::AgentReport;

/// Beyond the ringing time: whoever claimed an agent and is not heard of again has died.
const CLAIM_TIMEOUT_MS: u64 = 10_000;
/// From the answer until the call shows.
const CONNECT_TIMEOUT_MS: u64 = 3_000;
/// After a missed call: who stands beside the telephone gets a moment.
const MISSED_DELAY_MS: u64 = 5_000;
/// In a row; then the agent is paused.
const MISSED_MAX: u8 = 2;
/// A console that is loaded again is gone for a moment, and its agent still counts as staff.
const UNREGISTERED_TIMEOUT_MS: u64 = 5_000;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum AgentStatus {
    #[default]
    SignedOut,
    Free,
    Ringing,
    Talking,
    WrapUp,
    Paused(PauseReason),
    /// With a call that is no queue's, or has just missed one.
    Busy,
    /// Signed in, but on do not disturb or without a telephone or console that would ring.
    Unavailable,
}

impl AgentStatus {
    pub fn word(self) -> &'static str {
        match self {
            Self::SignedOut => "signed_out",
            Self::Free => "free",
            Self::Ringing => "ringing",
            Self::Talking => "talking",
            Self::WrapUp => "wrap_up",
            Self::Paused(_) => "paused",
            Self::Busy => "busy",
            Self::Unavailable => "unavailable",
        }
    }

    /// Whether callers can count on this agent.
    pub fn is_working(self) -> bool {
        !matches!(self, Self::SignedOut | Self::Paused(_) | Self::Unavailable)
    }
}

/// An agent is wanted for a caller.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    pub agent: String,
    pub queue: String,
    pub conversation: ConversationId,
}

/// What an agent at another site is shown. The call itself carries only a number.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallerLabel {
    /// The number that the call comes from.
    pub from: String,
    pub name: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RingOutcome {
    Answered,
    /// He let it ring, refused it, or has no telephone that is on.
    Missed,
    /// Through no fault of his: the caller is gone, or the way to him is.
    Withdrawn,
    /// By another site or by his telephone there: only that site knows which.
    Refused,
}

/// How somebody who was called has left a call.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum CallEnding {
    #[default]
    OtherLeft,
    HungUp,
    Transferred,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AgentCall {
    pub conversation: ConversationId,
    /// Otherwise it rings.
    pub talks: bool,
}

/// What is known of an agent's number at one moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AgentActivity {
    pub choice: AgentChoice,
    pub calls: Vec<AgentCall>,
    /// In a conference.
    pub is_busy: bool,
    pub do_not_disturb: bool,
    /// No telephone or console would ring.
    pub is_unregistered: bool,
    pub last_ending: CallEnding,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    Rung { until_ms: u64 },
    Talks { since_ms: u64 },
    WrapsUp { since_ms: u64, until_ms: u64, ending: CallEnding },
}

#[derive(Debug, Clone)]
struct Work {
    claim: Claim,
    wrap_up_ms: u64,
    stage: Stage,
    label: Option<CallerLabel>,
    /// The call of another site has got as far as his telephone.
    has_arrived: bool,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Agent {
    activity: AgentActivity,
    work: Option<Work>,
    missed: u8,
    rests_until_ms: u64,
    status: AgentStatus,
    since_ms: u64,
    /// When the agent became free before the latest claim.
    free_since_ms: u64,
    claimed_ms: Option<u64>,
    looked_ms: u64,
    /// Until then he counts as staff though nothing would ring.
    registered_until_ms: u64,
    /// Today's calls.
    pub(super) calls: u32,
    pub(super) time: AgentTime,
}

/// What a look at an agent adds to the figures.
#[derive(Debug, Default)]
pub(super) struct AgentProgress {
    pub(super) time: AgentTime,
    /// With its queue.
    pub(super) handled: Option<(String, QueueFigures)>,
}

impl Agent {
    pub(super) fn new(now_ms: u64) -> Self {
        Self { since_ms: now_ms, looked_ms: now_ms, ..Self::default() }
    }

    pub(super) fn look(&mut self, now_ms: u64, activity: AgentActivity) -> AgentProgress {
        let passed_ms = now_ms.saturating_sub(std::mem::replace(&mut self.looked_ms, now_ms));
        let time = match self.status {
            AgentStatus::Talking | AgentStatus::WrapUp => {
                AgentTime { handle_ms: passed_ms, idle_ms: 0 }
            }
            AgentStatus::Free | AgentStatus::Ringing => {
                AgentTime { handle_ms: 0, idle_ms: passed_ms }
            }
            _ => AgentTime::default(),
        };
        self.time.add(time);
        if activity.choice != self.activity.choice {
            self.missed = 0;
        }
        if !activity.is_unregistered {
            self.registered_until_ms = now_ms + UNREGISTERED_TIMEOUT_MS;
        }
        self.activity = activity;
        let handled = self.advance(now_ms);
        self.show(now_ms);
        AgentProgress { time, handled }
    }

    fn advance(&mut self, now_ms: u64) -> Option<(String, QueueFigures)> {
        let work = self.work.as_mut()?;
        let wanted = AgentCall { conversation: work.claim.conversation, talks: true };
        let talks = self.activity.calls.contains(&wanted);
        match work.stage {
            Stage::Rung { .. } if talks => {
                work.stage = Stage::Talks { since_ms: now_ms };
                self.calls = self.calls.saturating_add(1);
            }
            Stage::Talks { since_ms } if !talks => {
                let (until_ms, ending) = (now_ms + work.wrap_up_ms, self.activity.last_ending);
                work.stage = Stage::WrapsUp { since_ms, until_ms, ending };
            }
            // The caller has come back from a transfer.
            Stage::WrapsUp { since_ms, .. } if talks => work.stage = Stage::Talks { since_ms },
            _ => {}
        }
        match work.stage {
            Stage::Rung { until_ms } if until_ms <= now_ms => self.work = None,
            Stage::WrapsUp { since_ms, until_ms, ending } if until_ms <= now_ms => {
                let figures = QueueFigures {
                    handled: 1,
                    handle_ms: now_ms.saturating_sub(since_ms),
                    transferred: (ending == CallEnding::Transferred).into(),
                    agent_hung_up: (ending == CallEnding::HungUp).into(),
                    ..QueueFigures::default()
                };
                return Some((self.work.take()?.claim.queue, figures));
            }
            _ => {}
        }
        None
    }

    fn show(&mut self, now_ms: u64) {
        let AgentActivity { is_busy, do_not_disturb, is_unregistered, .. } = self.activity;
        let is_busy = is_busy || is_unregistered || !self.activity.calls.is_empty();
        let is_gone = is_unregistered && now_ms >= self.registered_until_ms;
        let status = match (self.work.as_ref().map(|work| work.stage), self.activity.choice) {
            (Some(Stage::Rung { .. }), _) => AgentStatus::Ringing,
            (Some(Stage::Talks { .. }), _) => AgentStatus::Talking,
            (_, AgentChoice::SignedOut) => AgentStatus::SignedOut,
            (_, AgentChoice::Paused { reason }) => AgentStatus::Paused(reason),
            (Some(Stage::WrapsUp { .. }), _) => AgentStatus::WrapUp,
            (None, _) if do_not_disturb || is_gone => AgentStatus::Unavailable,
            (None, _) if is_busy || now_ms < self.rests_until_ms => AgentStatus::Busy,
            (None, AgentChoice::Ready) => AgentStatus::Free,
        };
        if std::mem::replace(&mut self.status, status) != status {
            self.since_ms = now_ms;
        }
    }

    /// Whether he is this caller's now. Asking twice does no harm.
    pub(super) fn claim(
        &mut self,
        now_ms: u64,
        claim: Claim,
        ring_ms: u64,
        wrap_up_ms: u64,
    ) -> bool {
        if self.status != AgentStatus::Free && !self.is_rung_for(&claim) {
            return false;
        }
        if self.status == AgentStatus::Free {
            self.free_since_ms = self.since_ms;
        }
        let stage = Stage::Rung { until_ms: now_ms + ring_ms + CLAIM_TIMEOUT_MS };
        self.work = Some(Work { claim, wrap_up_ms, stage, label: None, has_arrived: false });
        self.claimed_ms = Some(now_ms);
        self.show(now_ms);
        true
    }

    pub(super) fn set_label(&mut self, label: CallerLabel) {
        if let Some(work) = &mut self.work {
            work.label = Some(label);
        }
    }

    /// Another site's call is about to ring him. Returns the name to show, if he is claimed for it.
    pub(super) fn note_call(&mut self, from: &str) -> Option<String> {
        let work = self.work.as_mut().filter(|work| matches!(work.stage, Stage::Rung { .. }))?;
        let name = work.label.as_ref().filter(|label| label.from == from)?.name.clone();
        work.has_arrived = true;
        Some(name)
    }

    fn is_rung_for(&self, claim: &Claim) -> bool {
        let work = self.work.as_ref();
        work.is_some_and(|work| work.claim == *claim && matches!(work.stage, Stage::Rung { .. }))
    }

    /// Whether he is to be paused.
    pub(super) fn release(&mut self, now_ms: u64, claim: &Claim, outcome: RingOutcome) -> bool {
        if outcome == RingOutcome::Answered {
            self.missed = 0;
        }
        if !self.is_rung_for(claim) {
            return false;
        }
        let has_arrived = self.work.as_ref().is_some_and(|work| work.has_arrived);
        let outcome = match outcome {
            RingOutcome::Refused if has_arrived => RingOutcome::Missed,
            other => other,
        };
        match (outcome, &mut self.work) {
            (RingOutcome::Answered, Some(work)) => {
                work.stage = Stage::Rung { until_ms: now_ms + CONNECT_TIMEOUT_MS };
            }
            (RingOutcome::Missed, _) => {
                (self.work, self.rests_until_ms) = (None, now_ms + MISSED_DELAY_MS);
                self.missed = self.missed.saturating_add(1);
            }
            _ => self.work = None,
        }
        self.show(now_ms);
        if self.status == AgentStatus::Free {
            self.since_ms = self.free_since_ms;
        }
        outcome == RingOutcome::Missed && self.missed >= MISSED_MAX
    }

    /// He says that he is ready, and can be rung after `delay_ms`; it shows at the next look.
    pub(super) fn end_wrap_up(&mut self, now_ms: u64, delay_ms: u64) {
        self.rests_until_ms = now_ms + delay_ms;
        if let Some(Work { stage: Stage::WrapsUp { until_ms, .. }, .. }) = &mut self.work {
            *until_ms = now_ms;
        }
    }

    pub(super) fn report(&self, now_ms: u64, number: &str) -> AgentReport {
        AgentReport {
            number: number.to_owned(),
            status: self.status,
            for_ms: now_ms.saturating_sub(self.since_ms),
            claimed_ago_ms: self.claimed_ms.map(|at_ms| now_ms.saturating_sub(at_ms)),
            calls: self.calls,
            time: self.time,
        }
    }
}
