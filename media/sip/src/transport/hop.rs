//! Where bytes are sent: the UDP socket or one TCP connection.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;

/// A connection as the hub holds it.
#[derive(Debug, Clone)]
pub(crate) struct Flow {
    pub(crate) to: mpsc::Sender<Vec<u8>>,
    pub(crate) local: SocketAddr,
    /// Whether a REGISTER that came on it was accepted.
    pub(crate) authenticated: Arc<AtomicBool>,
}

/// Where bytes are sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Hop {
    Udp(SocketAddr),
    Tcp(u64),
}

/// What a device speaks over.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Transport {
    Udp,
    Tcp,
}

impl Transport {
    /// As a Via names it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Udp => "UDP",
            Self::Tcp => "TCP",
        }
    }
}
