//! Why a call is released, as its far side is told (RFC 3326). A telephone that is
//! cancelled without a reason shows a missed call, as it should: refuses to give one
//! where somebody called in vain.

/// Why a call is released, as sent in the Reason header (RFC 3326).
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
    /// It was rung for a call back, and the other party is busy.
    Busy,
    /// The same, and the other party has not answered.
    Unreached,
}

impl Reason {
    /// For whoever waited on the line for a call that was refused with this status.
    pub fn of_refusal(code: u16) -> Self {
        if matches!(code, 486 | 600) { Self::Busy } else { Self::Unreached }
    }

    /// The header's value. Gateways know the causes of Q.850 by their numbers.
    pub fn value(self) -> &'static str {
        match self {
            Self::CompletedElsewhere => "SIP;cause=200;text=\"Call completed elsewhere\"",
            Self::NotAcceptable => "SIP;cause=488;text=\"Not Acceptable Here\"",
            Self::MediaLost => "Q.850;cause=27;text=\"No media\"",
            Self::Preempted => "Q.850;cause=8;text=\"Preemption\"",
            Self::Busy => "Q.850;cause=17;text=\"User busy\"",
            Self::Unreached => "Q.850;cause=19;text=\"No answer\"",
            Self::NodeStopped => "Q.850;cause=41;text=\"Node stopping\"",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Reason;

    #[test]
    fn who_waited_for_a_call_back_is_told_busy_or_no_answer() {
        assert!(Reason::of_refusal(486).value().starts_with("Q.850;cause=17;"));
        assert!(Reason::of_refusal(480).value().starts_with("Q.850;cause=19;"));
    }
}
