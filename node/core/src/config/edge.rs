//! `[edge]`: the processes in the DMZ that this node dials, and what guests may do.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EdgeConfig {
    #[serde(default)]
    pub allow: BTreeSet<GuestService>,
    #[serde(default)]
    pub dial: Vec<DialledEdge>,
}

/// What is closed to guests unless the node's file allows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GuestService {
    /// Cameras push by WHIP.
    Whip,
    /// Apps report positions over HTTPS.
    Position,
    /// An edge's plain port is passed to `[cameras] rtmp`.
    Rtmp,
    /// An edge's plain port is passed to `[tracking] osmand`.
    Osmand,
    /// An edge's plain port is passed to `[tracking] jt808`.
    Jt808,
}

impl GuestService {
    /// As the node's file writes it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Whip => "whip",
            Self::Position => "position",
            Self::Rtmp => "rtmp",
            Self::Osmand => "osmand",
            Self::Jt808 => "jt808",
        }
    }
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DialledEdge {
    /// `HOST:PORT` of its tunnel.
    pub address: String,
    /// As `weir edge init` printed it.
    pub fingerprint: String,
    /// Absent: QUIC, and TCP where that does not pass.
    pub carrier: Option<TunnelCarrier>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TunnelCarrier {
    Quic,
    Tcp,
}
