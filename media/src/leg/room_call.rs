//! An incoming call that a conference, a talk group or a service of the node answers.

use std::net::IpAddr;

use weir_model::id::CallId;

use super::Leg;

/// A caller, unanswered, for whom no telephone is rung.
#[derive(Debug)]
pub struct RoomCall {
    /// As a person at a console knows it.
    pub id: Option<CallId>,
    pub number: String,
    /// The caller's, as it has proven, or as its own site says.
    pub from: String,
    /// SDP; empty: none came, and the answer has to offer.
    pub offer: String,
    /// Where its signalling comes from.
    pub address: IpAddr,
    pub leg: Leg,
}
