//! The handle on one channel. It tells the thread what to do by commands and never
//! waits for an answer.

use std::net::SocketAddr;
use std::sync::Arc;

use weir_model::id::NodeId;

use super::channels::JoinCommand;
use super::commands::AudioCommandQueue;

use super::stats::{ChannelCounters, ChannelStats};
use crate::codec::TelephoneAudio;
use crate::packet::RandomStart;

/// Dropping it closes its ports, or its end of the line.
#[derive(Debug)]
pub struct AudioChannel {
    channel: u16,
    address: Option<SocketAddr>,
    peer: NodeId,
    shared: Arc<ChannelCounters>,
    queue: Arc<AudioCommandQueue>,
}

impl AudioChannel {
    pub(super) fn new(
        channel: u16,
        address: Option<SocketAddr>,
        peer: NodeId,
        shared: &Arc<ChannelCounters>,
        queue: &Arc<AudioCommandQueue>,
    ) -> Self {
        Self { channel, address, peer, shared: shared.clone(), queue: queue.clone() }
    }

    /// Frames to us carry it: the other end is to be told.
    pub fn channel(&self) -> u16 {
        self.channel
    }

    /// Our RTP address, RTCP on the next port; `None` for a line.
    pub fn address(&self) -> Option<SocketAddr> {
        self.address
    }

    /// From now on what comes at our port, or line, goes to their channel, and
    /// back. `telephone`: how RTP at our port looks, both ways. `towards`: who is
    /// there, and alone believed; `None`: the call is on hold, and nothing is sent
    /// either way. For a line `telephone` is PCMA and `towards` `None`. May be said
    /// again whenever something changes; streams go on. What cannot be carried
    /// over the path (G.722 over a thin one) is counted as refused, and silent.
    pub fn join(&self, theirs: u16, telephone: TelephoneAudio, towards: Option<SocketAddr>) {
        let link = self.queue.path_of(self.peer);
        self.queue.join(self.channel, JoinCommand { theirs, telephone, towards, link });
    }

    /// Another node drives the other site. To be joined again.
    ///
    /// # Errors
    /// When the host gives no random bytes; then it stays as it is.
    pub fn moved(&mut self, peer: NodeId) -> std::io::Result<()> {
        let first = first()?;
        self.queue.moved(self.channel, std::mem::replace(&mut self.peer, peer), peer, first);
        Ok(())
    }

    pub fn stats(&self) -> ChannelStats {
        self.shared.read(self.queue.now_ms())
    }
}

impl Drop for AudioChannel {
    fn drop(&mut self) {
        self.queue.close(self.channel);
    }
}

/// Random beginnings (RFC 3550 §5.1).
pub(crate) fn first() -> std::io::Result<RandomStart> {
    let mut random = [0; 10];
    getrandom::fill(&mut random).map_err(|error| std::io::Error::other(error.to_string()))?;
    let [s0, s1, s2, s3, q0, q1, t0, t1, t2, t3] = random;
    Ok(RandomStart {
        ssrc: u32::from_be_bytes([s0, s1, s2, s3]),
        seq: u16::from_be_bytes([q0, q1]),
        timestamp: u32::from_be_bytes([t0, t1, t2, t3]),
    })
}
