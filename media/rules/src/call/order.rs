//! What goes into the machine of a call and what comes out.

use core::net::SocketAddr;

use serde::{Deserialize, Serialize};

use super::record::CallRecord;
use crate::leg::{Dial, DialId, LegEvent, LegId, NotPlaced};
use crate::sip::reason::Reason;
use crate::sip::sdp::{PayloadKind, SdpError};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum CallSide {
    Caller,
    Callee(LegId),
}

/// A side of the relay: A faces the caller, B the callee.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Side {
    A,
    B,
}

/// Whom a call is for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Route {
    /// One after the other, until somebody answers. None: the number is unknown.
    pub groups: Vec<Group>,
    /// Never busy, never given up before its time.
    pub emergency: bool,
}

impl Route {
    /// Whether it acts by the rights of whoever calls, so that nobody may be sent there.
    pub fn needs_rights(&self) -> bool {
        let mut dials = self.groups.iter().flat_map(|group| &group.numbers);
        dials.any(|dial| weir_model::directory::StarCode::needs_rights(&dial.number))
    }
}

/// Rung together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Group {
    pub numbers: Vec<Dial>,
    pub ring_ms: u64,
    #[serde(default)]
    pub kind: GroupKind,
    /// The number within the exchange that has led to it.
    #[serde(default)]
    pub called: Option<String>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum GroupKind {
    /// Its telephones ring, whatever they are set to.
    #[default]
    Telephones,
    /// A person is called: forwarding and do not disturb count.
    Person,
    /// Its telephones are asked to answer by themselves.
    Intercom,
    /// Nobody rings: the caller is parked under this number until somebody takes the call.
    Parked,
    /// The node itself answers: a mailbox, for instance.
    Ivr,
    /// The same, for a queue or a menu: the caller's own site would answer it as well.
    Hotline,
}

impl Group {
    pub fn new(numbers: Vec<Dial>, ring_ms: u64) -> Self {
        Self { numbers, ring_ms, kind: GroupKind::Telephones, called: None }
    }
}

/// Where the relay receives, on each side.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Addresses {
    pub a: SocketAddr,
    pub b: SocketAddr,
}

/// The session ids of our descriptions to each side; unlike those of other calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ids {
    pub a: u64,
    pub b: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallLimits {
    /// From the INVITE to the answer, all groups together.
    pub ring_ms: u64,
    /// From the answer on.
    pub talk_ms: u64,
    /// For the far side to agree to a change.
    pub change_ms: u64,
    /// For a caller without an offer to confirm what it was told.
    pub confirm_ms: u64,
    /// Before an emergency call goes through the same groups again.
    #[serde(rename = "again_ms")]
    pub retry_delay_ms: u64,
    /// For calls that were being placed when the call ended.
    #[serde(rename = "stray_ms")]
    pub placing_timeout_ms: u64,
}

impl Default for CallLimits {
    fn default() -> Self {
        Self {
            ring_ms: 180_000,
            talk_ms: 24 * 3_600_000,
            change_ms: 20_000,
            confirm_ms: 40_000,
            retry_delay_ms: 2_000,
            placing_timeout_ms: 5_000,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallInput {
    /// The first; any other does as well.
    Begin,
    /// These legs are on their way.
    Placed {
        dial: DialId,
        legs: Vec<LegId>,
    },
    /// Nothing was sent.
    NotPlaced {
        dial: DialId,
        why: NotPlaced,
    },
    Leg {
        leg: CallSide,
        event: LegEvent,
    },
    /// Others are rung in the place of somebody who was called.
    Redirected {
        from: RedirectedFrom,
        groups: Vec<Group>,
    },
    /// Somebody takes the call who was not rung, and called for that; `sdp` is what he offers.
    PickedUp {
        leg: LegId,
        number: String,
        sdp: String,
    },
    /// Another node, or another life of this one, goes on with it: what was agreed last is
    /// perhaps not known here, and both sides are asked how they stand.
    Resumed,
    /// An operator ends it.
    HangUp,
    /// The relay cannot go on, or has heard nothing for too long.
    MediaLost,
    /// The node stops.
    Stop,
    Tick,
}

/// In whose place others are rung.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RedirectedFrom {
    /// A telephone that said so, or is busy, and rings no more.
    Leg(LegId),
    /// Nobody was called.
    Dial(DialId),
    /// All telephones of this number, which ring in vain.
    Number(String),
    /// The same, but they go on ringing.
    Beside(String),
}

impl CallInput {
    /// What is heard of a leg that is no telephone of this site. One that answered, or called,
    /// is lost with its sound; one that rings is refused instead.
    pub fn of_remote(leg: CallSide, event: LegEvent) -> Self {
        match event {
            LegEvent::Lost => Self::MediaLost,
            event => Self::Leg { leg, event },
        }
    }
}

/// Carried out strictly in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallOutput {
    /// Call every contact of this number; tell [`Input::Placed`] or
    /// [`Input::NotPlaced`]. The machine hangs up in time by itself; `ring_ms`
    /// is for the INVITE's own patience.
    Dial {
        id: DialId,
        dial: Dial,
        offer: String,
        /// For a telephone that refuses `offer`: what this node would have to convert.
        fallback_offer: Option<String>,
        ring_ms: u64,
        kind: GroupKind,
    },
    /// To the caller, provisional.
    Ring {
        code: u16,
        sdp: Option<String>,
    },
    /// Final to the caller, or to a re-INVITE: what its session description lacks.
    RefuseMedia {
        leg: CallSide,
        error: SdpError,
    },
    /// To the caller, final: 200.
    Answer {
        sdp: String,
    },
    /// The same to whoever takes the call.
    AnswerPickup {
        leg: LegId,
        sdp: String,
    },
    /// To the caller, final.
    Refuse {
        code: u16,
        reason: &'static str,
    },
    /// Our re-INVITE.
    Reinvite {
        leg: CallSide,
        sdp: String,
    },
    /// 200 to its re-INVITE.
    AcceptReinvite {
        leg: CallSide,
        sdp: String,
    },
    /// Refuse its re-INVITE.
    RejectReinvite {
        leg: CallSide,
        code: u16,
    },
    Info {
        leg: CallSide,
        content_type: String,
        body: Vec<u8>,
    },
    /// CANCEL before an answer, BYE after; a 200 that crosses is ended as well.
    /// Once a leg; whatever is still heard of it means nothing.
    HangUp {
        leg: CallSide,
        /// As it is told.
        reason: Option<Reason>,
    },
    /// Replaces the one before. None: nothing is sent there.
    SetTarget {
        side: Side,
        target: Option<RelayTarget>,
    },
    /// For the journal; three at most.
    Record(CallRecord),
    /// The last output of all.
    Over,
}

/// Where the relay sends on one side, and what comes from there.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RelayTarget {
    /// Whose it is: its signalling address may send sound, too.
    pub leg: CallSide,
    /// Unspecified (0.0.0.0) if it was never told; then `is_receiving` is false.
    pub rtp: SocketAddr,
    pub rtcp: SocketAddr,
    /// False while it does not want to receive.
    #[serde(rename = "hears")]
    pub is_receiving: bool,
    /// What this side may send, by payload type: the numbers that it was told to
    /// use, and its own, which some use instead.
    pub formats: Vec<(u8, PayloadKind)>,
}
