//! Which camera, and how to reach it.

use std::fmt;
use std::time::Duration;

use weir_model::id::CameraId;

use super::rung::CameraRung;

/// A camera that the node calls by RTSP.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct RtspAddress {
    /// `rtsp://host[:port]/path`, without a name and a password.
    pub url: String,
    pub user: Option<String>,
    pub password: Option<String>,
    /// The address has changed to this host since a name and a password were saved for it, so
    /// they are not shown there.
    pub other_host: Option<String>,
}

impl fmt::Debug for RtspAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.url)
    }
}

/// A stream of a channel of a GB/T 28181 device.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct InvitedAddress {
    pub device: String,
    pub channel: String,
    pub is_second: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum CameraAddress {
    Rtsp(RtspAddress),
    /// It calls the node, by RTMP or WHIP.
    Push(CameraId),
    /// Its device has registered at the node, and sends when it is invited.
    Invited(InvitedAddress),
    /// One of the two layers that a browser in a meeting sends.
    Layer {
        camera: CameraId,
        is_small: bool,
    },
}

/// One view of a camera.
#[derive(Debug, Clone)]
pub struct CameraConfig {
    pub address: CameraAddress,
    /// Where it begins.
    pub rung: CameraRung,
    /// A camera that sent nothing for so long is lost: 0.5 to 60 s.
    pub silent: Duration,
}
