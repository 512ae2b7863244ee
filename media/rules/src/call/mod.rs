//! One call from INVITE to the last BYE: who is rung, who has answered, what
//! each side is told of the other, where the relay sends. One input in, outputs
//! out. It refuses to answer a caller twice, to leave a device ringing that was
//! not chosen, to aim sound by what was not agreed, and to say anything after
//! [`Output::Over`].

mod context;
mod convert;
mod elsewhere;
mod established;
mod failure;
mod order;
mod party;
mod pickup;
mod record;
mod ringing;
pub mod silence;
mod staying;
#[cfg(test)]
mod tests;

pub use crate::leg::{Dial, DialId, LegEvent, LegId, NotPlaced};
pub use order::{
    Addresses, CallInput, CallLimits, CallOutput, CallSide, Group, GroupKind, Ids, RedirectedFrom,
    RelayTarget, Route, Side,
};
pub use record::{CallEndReason, CallRecord};
pub use ringing::LEGS_MAX;
pub use staying::StayingParty;

use core::net::IpAddr;

use serde::{Deserialize, Serialize};

use super::dtmf::DtmfFormat;
use crate::sip::reason::Reason;
use context::CallContext;
use established::Talking;
use party::Party;
use ringing::Ringing;

#[derive(Debug, Clone, Serialize, Deserialize)]
enum CallState {
    New {
        offer: String,
        callee: Box<Party>,
    },
    Ringing(Box<Ringing>),
    Talking(Box<Talking>),
    /// Over, but for calls that are still being placed.
    Ending {
        until_ms: u64,
    },
    Over,
}

/// How a call is shown to people.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallStatus {
    Ringing,
    Talking,
    Held,
    Over,
}

/// One call.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Bridge {
    shared: CallContext,
    state: CallState,
}

impl Bridge {
    /// `offer` is the caller's SDP, empty if none came; `now_ms` counts from
    /// anywhere and never goes back.
    pub fn new(
        route: Route,
        offer: String,
        addresses: Addresses,
        ids: Ids,
        limits: CallLimits,
        now_ms: u64,
    ) -> Self {
        let caller = Party::new(ids.a, addresses.a);
        let callee = Box::new(Party::new(ids.b, addresses.b));
        let shared = CallContext::new(route, limits, caller, now_ms);
        Self { shared, state: CallState::New { offer, callee } }
    }

    /// Takes one input.
    pub fn step(&mut self, now_ms: u64, input: CallInput) -> Vec<CallOutput> {
        let shared = &mut self.shared;
        shared.now_ms = shared.now_ms.max(now_ms);
        let state = match std::mem::replace(&mut self.state, CallState::Over) {
            CallState::New { offer, callee } => ringing::begin(shared, &offer, *callee),
            state => state,
        };
        self.state = match state {
            CallState::Ringing(ringing) => ringing.step(shared, input),
            CallState::Talking(talking) => talking.step(shared, input),
            CallState::Ending { until_ms } => ending(shared, until_ms, input),
            state @ (CallState::New { .. } | CallState::Over) => state,
        };
        shared.take()
    }

    /// When to send an [`Input::Tick`] at the latest.
    pub fn next_ms(&self) -> Option<u64> {
        match &self.state {
            CallState::New { .. } => Some(self.shared.now_ms),
            CallState::Ringing(ringing) => Some(ringing.next_ms(&self.shared)),
            CallState::Talking(talking) => Some(talking.next_ms(&self.shared)),
            CallState::Ending { until_ms } => Some(*until_ms),
            CallState::Over => None,
        }
    }

    pub fn shown(&self) -> CallStatus {
        match &self.state {
            CallState::New { .. } | CallState::Ringing(_) => CallStatus::Ringing,
            CallState::Talking(talking) if talking.is_held(&self.shared) => CallStatus::Held,
            CallState::Talking(_) => CallStatus::Talking,
            CallState::Ending { .. } | CallState::Over => CallStatus::Over,
        }
    }

    /// The number that picked up, while both talk.
    pub fn by(&self) -> Option<&str> {
        match &self.state {
            CallState::Talking(talking) => Some(talking.by()),
            CallState::New { .. }
            | CallState::Ringing(_)
            | CallState::Ending { .. }
            | CallState::Over => None,
        }
    }

    /// Whom the caller talks to, while nothing is being changed.
    pub fn talks_to(&self) -> Option<LegId> {
        match &self.state {
            CallState::Talking(talking) => talking.settled(),
            CallState::New { .. }
            | CallState::Ringing(_)
            | CallState::Ending { .. }
            | CallState::Over => None,
        }
    }

    /// Whether this side waits because the other one has put it on hold.
    pub fn is_on_hold(&self, side: Side) -> bool {
        match &self.state {
            CallState::Talking(talking) => talking.is_on_hold(&self.shared, side),
            CallState::New { .. }
            | CallState::Ringing(_)
            | CallState::Ending { .. }
            | CallState::Over => false,
        }
    }

    /// Whether it is looking for somebody, and all it called are on their way.
    pub fn rings(&self) -> bool {
        matches!(self.state, CallState::Ringing(_)) && self.shared.placing.is_empty()
    }

    /// It goes on at another address of ours. Whether that is new: two who talk hear of it
    /// with [`Input::Resumed`], and whoever is rung sends an answer to where nobody is.
    pub fn move_to(&mut self, ip: IpAddr) -> bool {
        let before = self.shared.caller.writer.address().ip();
        self.shared.move_to(before, ip);
        if let CallState::Talking(talking) = &mut self.state {
            talking.move_to(before, ip);
        }
        before != ip
    }

    /// Where the relay sends on each side, as it was told last.
    pub fn targets(&self) -> [(Side, Option<RelayTarget>); 2] {
        self.shared.targets()
    }

    /// How this side takes keys of the other. `None`: nobody talks, or it takes them in no way
    /// that the relay knows.
    pub fn takes_keys(&self, side: Side) -> Option<DtmfFormat> {
        match &self.state {
            CallState::Talking(talking) => talking.takes_keys(&self.shared, side),
            CallState::New { .. }
            | CallState::Ringing(_)
            | CallState::Ending { .. }
            | CallState::Over => None,
        }
    }

    /// Since when it rings, or since when both talk.
    pub fn since_ms(&self) -> u64 {
        match &self.state {
            CallState::Talking(talking) => talking.since_ms(),
            CallState::New { .. }
            | CallState::Ringing(_)
            | CallState::Ending { .. }
            | CallState::Over => self.shared.began_ms,
        }
    }
}

/// All is said; what is still being placed must be hung up before it is over.
fn end(shared: &mut CallContext) -> CallState {
    if shared.placing.is_empty() {
        shared.push(CallOutput::Over);
        return CallState::Over;
    }
    CallState::Ending { until_ms: shared.after(shared.limits.placing_timeout_ms) }
}

fn ending(shared: &mut CallContext, until_ms: u64, input: CallInput) -> CallState {
    match input {
        CallInput::Placed { dial, legs } => stray(shared, dial, legs, None),
        CallInput::NotPlaced { dial, .. } => {
            shared.placing.remove(&dial);
        }
        CallInput::PickedUp { leg, .. } => shared.hang_up(CallSide::Callee(leg), None),
        CallInput::Begin
        | CallInput::Resumed
        | CallInput::Leg { .. }
        | CallInput::Redirected { .. }
        | CallInput::HangUp
        | CallInput::MediaLost
        | CallInput::Stop
        | CallInput::Tick => {}
    }
    if shared.now_ms >= until_ms {
        shared.placing.clear();
    }
    if shared.placing.is_empty() { end(shared) } else { CallState::Ending { until_ms } }
}

/// On their way when nobody wanted them any more.
fn stray(shared: &mut CallContext, dial: DialId, legs: Vec<LegId>, reason: Option<Reason>) {
    if shared.placing.remove(&dial) {
        legs.into_iter().for_each(|leg| shared.hang_up(CallSide::Callee(leg), reason));
    }
}
