//! Registrations as a node keeps them over restarts. Refuses to hold anything
//! that opens a door: a number, where it is reached, and until when.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

use crate::dialog::lamp_watch::SavedLampWatch;
use crate::transport::hop::Transport;

/// One place where a number is reached.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedBinding {
    pub number: String,
    /// The device's Contact, as it wrote it.
    pub contact: String,
    pub transport: Transport,
    /// Where its packets really come from.
    pub address: SocketAddr,
    /// Whether a call can be sent now. Over TCP only while its connection stands.
    pub reachable: bool,
    pub q_permille: u16,
    /// The URIs of Path, topmost first (RFC 3327).
    pub path: Vec<String>,
    pub call_id: String,
    pub cseq: u32,
    /// Milliseconds since 1970, by this node's clock.
    pub refreshed_unix_ms: u64,
    pub expires_unix_ms: u64,
    /// A fingerprint of the [`crate::Account`]'s password, so that a binding is not restored after
    /// the password has changed. A binding without one is restored.
    #[serde(default)]
    pub mark: Option<[u8; 4]>,
    /// What that clock said when this was told to another node, or written for another
    /// life, whose clock may be another. `None`: nobody else has it.
    #[serde(default)]
    pub said_unix_ms: Option<u64>,
    /// Whether it can answer a challenge only where MD5 alone is offered.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub md5: bool,
    /// The lamps that its number has subscribed to; only its first binding has them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub watches: Vec<SavedLampWatch>,
}

impl SavedBinding {
    /// With its times by the clock of the node that hears of it.
    #[must_use]
    pub fn heard_at(mut self, now_ms: u64) -> Self {
        if let Some(clock_ms) = self.said_unix_ms.take() {
            let ago_ms = clock_ms.saturating_sub(self.refreshed_unix_ms);
            let left_ms = self.expires_unix_ms.saturating_sub(clock_ms);
            self.refreshed_unix_ms = now_ms.saturating_sub(ago_ms);
            self.expires_unix_ms = now_ms.saturating_add(left_ms);
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_read_as_they_were_written() {
        assert!(!record_samples::read_json::<Vec<SavedBinding>>("bindings").is_empty());
    }

    /// One of the two woke in 1970.
    #[test]
    fn another_nodes_clock_shortens_no_registration() {
        let binding = SavedBinding {
            number: "5101".into(),
            contact: "sip:5101@10.0.0.1".into(),
            transport: Transport::Udp,
            address: "10.0.0.1:5060".parse().unwrap(),
            reachable: true,
            q_permille: 1_000,
            path: Vec::new(),
            call_id: "a".into(),
            cseq: 1,
            refreshed_unix_ms: 60_000,
            expires_unix_ms: 3_660_000,
            mark: None,
            said_unix_ms: Some(90_000),
            md5: false,
            watches: Vec::new(),
        };
        let now_ms = 1_800_000_000_000;
        let adjusted = binding.clone().heard_at(now_ms);
        let times = (adjusted.refreshed_unix_ms, adjusted.expires_unix_ms, adjusted.said_unix_ms);
        assert_eq!(times, (now_ms - 30_000, now_ms + 3_570_000, None));
        assert_eq!(adjusted.clone().heard_at(1), adjusted, "once is enough");
    }
}
