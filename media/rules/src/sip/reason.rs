//! Why a call is released, as its far side is told (RFC 3326). A telephone that is
//! cancelled without a reason shows a missed call, as it should: refuses to give one
//! where somebody called in vain.

/// See the module.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    /// Another telephone answered: this one has missed nothing.
    CompletedElsewhere,
    /// It answered with nothing that could be heard.
    NotAcceptable,
    /// Neither side sends any sound.
    MediaLost,
    NodeStopped,
    /// An urgent call takes its channel.
    Preempted,
}

impl Reason {
    /// Of the header field. Gateways know the causes of Q.850 by their numbers.
    pub fn value(self) -> &'static str {
        match self {
            Self::CompletedElsewhere => "SIP;cause=200;text=\"Call completed elsewhere\"",
            Self::NotAcceptable => "SIP;cause=488;text=\"Not Acceptable Here\"",
            Self::MediaLost => "Q.850;cause=27;text=\"No media\"",
            Self::Preempted => "Q.850;cause=8;text=\"Preemption\"",
            Self::NodeStopped => "Q.850;cause=41;text=\"Node stopping\"",
        }
    }
}
