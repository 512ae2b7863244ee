//! A device that sends by UDP hears nothing of a stream's end but the BYE. If that is lost, with
//! the link or with this node, it sends on and refuses the next stream. So the BYE is sent again.

use serde::{Deserialize, Serialize};
use weir_gb28181::id::GbId;
use weir_gb28181::platform::{ChannelKey, LiveFailure, LiveKey, PlatformEvent};
use weir_gb28181::sdp::GbTransport;
use weir_sip::endpoint::SessionNote;

use super::DriverEvent;
use super::hub::PlatformHub;
use super::outputs::peer_of;

const DEVICE_STREAMS_MAX: usize = 128;

/// The last stream that a channel has sent by UDP.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotedStream {
    channel: String,
    stream: u8,
    session: SessionNote,
}

impl NotedStream {
    fn key(&self, device: GbId) -> Option<LiveKey> {
        let channel = ChannelKey { device, channel: GbId::parse(&self.channel)? };
        Some(LiveKey { channel, stream: self.stream })
    }
}

impl PlatformHub {
    pub(super) fn follow_streams(&mut self, event: &PlatformEvent) {
        match *event {
            PlatformEvent::Playing { key, transport, .. } => {
                let (device, LiveKey { channel, stream }) = (key.channel.device, key);
                let dialog = self.dialog_of(key).filter(|_| transport == GbTransport::Udp);
                let session = dialog.and_then(|dialog| self.driver.endpoint.note(dialog));
                let channel = channel.channel.to_string();
                let mut all = self.noted_streams(device, |other| other != key);
                all.drain(..all.len().saturating_sub(DEVICE_STREAMS_MAX - 1));
                all.extend(session.map(|session| NotedStream { channel, stream, session }));
                self.keep_streams(device, all);
            }
            // The BYE of a stream that has just stalled is still being sent.
            PlatformEvent::LiveFailed(key, ref faults)
                if faults.iter().all(|fault| fault.failure != LiveFailure::Stalled) =>
            {
                self.end_streams(key.channel.device, |other| other == key);
            }
            PlatformEvent::Online(device) => {
                self.end_streams(device, |key| self.dialog_of(key).is_none());
                let watched = self.noted_streams(device, |key| self.watchers.contains_key(&key));
                self.keep_streams(device, watched);
            }
            _ => {}
        }
    }

    fn noted_streams(&self, device: GbId, fits: impl Fn(LiveKey) -> bool) -> Vec<NotedStream> {
        let all = self.udp_streams.get(&device).into_iter().flatten();
        all.filter(|one| one.key(device).is_some_and(&fits)).cloned().collect()
    }

    fn keep_streams(&mut self, device: GbId, streams: Vec<NotedStream>) {
        if self.udp_streams.insert(device, streams.clone()).unwrap_or_default() != streams {
            self.backlog.push_back(DriverEvent::Streams { device, streams });
        }
    }

    fn end_streams(&self, device: GbId, fits: impl Fn(LiveKey) -> bool) {
        let Some(flow) = self.platform.flow(device) else { return };
        for noted in self.noted_streams(device, fits) {
            self.driver.endpoint.end_noted(peer_of(flow), noted.session);
        }
    }
}
