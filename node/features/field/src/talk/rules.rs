//! When a unit's line answers, refuses and ends.

use weir_media::softphone::{Act, ConsoleCallState, ConsoleView};
use weir_model::id::CallId;

/// For the page to hear of the request and connect, over a slow mobile network.
pub(super) const CONNECT_TIMEOUT_MS: u64 = 12_000;
/// For somebody to dial the number by hand, once it is told.
pub(super) const DIAL_TIMEOUT_MS: u64 = 60_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LinePhase {
    Connecting,
    Ready,
    Talking(CallId),
    Over,
}

impl LinePhase {
    pub(super) fn is_heard(self, view: &ConsoleView) -> bool {
        let call = view.calls.iter().find(|call| self == Self::Talking(call.id));
        call.is_some_and(|call| call.state == ConsoleCallState::Talking && !call.held_there)
    }

    /// `waited_ms` counts from the last request. A line takes one call in its life.
    pub(super) fn step(self, waited_ms: u64, view: &ConsoleView) -> (Self, Vec<Act>) {
        let calls = || view.calls.iter().filter(|call| call.state != ConsoleCallState::Ended);
        let next = match (self, calls().next()) {
            (Self::Talking(id), _) if calls().any(|call| call.id == id) => self,
            (Self::Talking(_) | Self::Over, _) => Self::Over,
            (_, Some(first)) => Self::Talking(first.id),
            _ if view.connected && waited_ms < CONNECT_TIMEOUT_MS + DIAL_TIMEOUT_MS => Self::Ready,
            _ if waited_ms < CONNECT_TIMEOUT_MS => Self::Connecting,
            _ => Self::Over,
        };
        let ringing = calls().filter(|call| call.state == ConsoleCallState::Ringing);
        let act = |id| if next == Self::Talking(id) { Act::Answer(id) } else { Act::HangUp(id) };
        (next, ringing.map(|call| act(call.id)).collect())
    }
}
