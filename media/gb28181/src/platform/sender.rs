//! Which packets at a media port belong to its stream. Devices choose their own SSRC whatever the
//! SDP says, so the port names the stream, the sender is checked, and the SSRC is learned.

use core::net::IpAddr;

/// After so long without its SSRC, a stream may go on under another: encoders restart.
const SSRC_CHANGE_DELAY_MS: u64 = 1_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SenderVerdict {
    /// The first packet of an SSRC: unpacking begins anew, at a key frame.
    First,
    Next,
    /// A known host with a second stream, such as an earlier one that it never stopped.
    OtherStream,
    Stranger,
}

/// Held by the task that reads the port, so that packets do not pass through the platform.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SenderFilter {
    signalling: IpAddr,
    configured: Option<IpAddr>,
    answered: Option<IpAddr>,
    /// The SSRC, and when it last came.
    learned: Option<(u32, u64)>,
}

impl SenderFilter {
    pub fn new(signalling: IpAddr, configured: Option<IpAddr>) -> Self {
        Self { signalling, configured, answered: None, learned: None }
    }

    /// Also admits the host that the device's SDP names.
    pub fn allow(&mut self, host: IpAddr) {
        self.answered = Some(host);
    }

    /// Also decides whether a TCP connection is accepted.
    pub fn knows(&self, host: IpAddr) -> bool {
        let known = [Some(self.signalling), self.configured, self.answered];
        known.into_iter().flatten().any(|known| known.to_canonical() == host.to_canonical())
    }

    pub fn judge(&mut self, now_ms: u64, from: IpAddr, ssrc: u32) -> SenderVerdict {
        if !self.knows(from) {
            return SenderVerdict::Stranger;
        }
        let verdict = match self.learned {
            Some((learned, _)) if learned == ssrc => SenderVerdict::Next,
            Some((_, at_ms)) if now_ms < at_ms + SSRC_CHANGE_DELAY_MS => {
                return SenderVerdict::OtherStream;
            }
            _ => SenderVerdict::First,
        };
        self.learned = Some((ssrc, now_ms));
        verdict
    }
}
