//! How the packets of a source are to be read.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SourceFormat {
    /// RTP packets, each with the index of its track.
    Rtp {
        tracks: Vec<RtpTrack>,
        /// They come over TCP, so a missing one is not waited for.
        is_ordered: bool,
    },
    /// FLV tags as [`flv_packet`](super::flv_packet) writes them; the tag's type is the track.
    Flv,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RtpCodec {
    H264,
    H265,
    Vp8,
    /// An MPEG program stream, which holds picture and sound.
    Ps,
    Opus,
    Alaw,
    Mulaw,
    Aac,
}

impl RtpCodec {
    pub fn has_pictures(self) -> bool {
        matches!(self, Self::H264 | Self::H265 | Self::Vp8 | Self::Ps)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RtpTrack {
    pub codec: RtpCodec,
    /// Ticks of its clock in a second.
    pub clock: u32,
    /// From the session's description: parameter sets in Base64 between commas, or the
    /// configuration of AAC in hexadecimal.
    pub config: Option<String>,
}
