//! What a call between two sites crosses: the telephone here, and the link.

use weir_model::directory::Codec;

use super::libopus::Frames;

/// What lies between the two sites.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SitePath {
    /// Fast and wide: the telephone's own frames pass unchanged, and both
    /// telephones speak the same codec.
    Terrestrial,
    /// Fast and thin: Opus in frames of 20 ms.
    Thin { bitrate_bps: i32 },
    /// Far and thin: Opus in frames of 60 ms, 8 to 16 kbit/s.
    Satellite { bitrate_bps: i32 },
}

impl SitePath {
    /// `None`: no frames of ours.
    pub(super) fn frames(self) -> Option<(Frames, i32)> {
        match self {
            Self::Terrestrial => None,
            Self::Thin { bitrate_bps } => Some((Frames::Ms20, bitrate_bps)),
            Self::Satellite { bitrate_bps } => Some((Frames::Ms60, bitrate_bps)),
        }
    }

    /// What may be offered to a telephone whose call crosses this link.
    pub fn carries(self, codec: Codec) -> bool {
        self == Self::Terrestrial || codec != Codec::G722
    }
}

/// The telephone at this end, as its RTP is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TelephoneAudio {
    pub codec: Codec,
    pub payload_type: u8,
    /// The payload type of telephone-event (RFC 4733), if negotiated.
    pub event_type: Option<u8>,
}
