//! Live pictures that the upper platform asks for.

use core::net::SocketAddr;

use super::{Cascade, CascadeOutput};
use crate::id::GbId;
use crate::platform::{RequestId, SessionId};
use crate::sdp::{GbSdp, GbTransport};

/// The camera may itself have to be invited first.
const SOURCE_TIMEOUT_MS: u64 = 25_000;
const ACK_TIMEOUT_MS: u64 = 32_000;

#[derive(Debug)]
pub(super) struct UpwardStream {
    pub(super) channel: GbId,
    /// The INVITE, until it is answered.
    invite: Option<(RequestId, GbSdp)>,
    /// `None` once the picture is being sent.
    pub(super) until_ms: Option<u64>,
}

impl Cascade {
    pub(super) fn take_invite(&mut self, request: RequestId, channel: GbId, offer: GbSdp) {
        if let Some(code) = self.refusal(channel, &offer) {
            return self.out.push(CascadeOutput::Reply(request, code));
        }
        let session = SessionId(self.next_number());
        let (invite, until_ms) =
            (Some((request, offer.clone())), Some(self.now_ms + SOURCE_TIMEOUT_MS));
        self.streams.insert(session, UpwardStream { channel, invite, until_ms });
        self.out.push(CascadeOutput::OpenSource { session, request, channel, offer });
    }

    fn refusal(&self, channel: GbId, offer: &GbSdp) -> Option<u16> {
        let host = offer.address.ip();
        let is_known = self.serves(host) || self.config.media_hosts.contains(&host);
        match self.channels.get(&channel) {
            None => Some(404),
            Some(item) if item.is_online == Some(false) => Some(480),
            _ if !offer.is_video || offer.answer(channel, offer.address).is_none() => Some(488),
            // If it is the other side that connects, the driver checks the host then.
            _ if !is_known && offer.transport != GbTransport::TcpActive => Some(403),
            _ if self.streams.len() >= self.config.streams_max => Some(486),
            _ => None,
        }
    }

    pub(super) fn answer(&mut self, session: SessionId, address: Option<SocketAddr>) {
        let Some(stream) = self.streams.get_mut(&session) else {
            return self.out.push(CascadeOutput::Close(session));
        };
        let Some((request, offer)) = &stream.invite else { return };
        let (request, channel) = (*request, stream.channel);
        let Some(answer) = address.and_then(|address| offer.answer(channel, address)) else {
            return self.close(session, 480);
        };
        (stream.invite, stream.until_ms) = (None, Some(self.now_ms + ACK_TIMEOUT_MS));
        self.out.push(CascadeOutput::Accept { session, request, answer });
    }

    pub(super) fn take_ack(&mut self, session: SessionId) {
        let stream = self.streams.get_mut(&session).filter(|stream| stream.invite.is_none());
        if stream.and_then(|stream| stream.until_ms.take()).is_some() {
            self.out.push(CascadeOutput::SendPicture(session));
        }
    }

    /// `code` answers an INVITE that still waits.
    pub(super) fn close(&mut self, session: SessionId, code: u16) {
        let Some(stream) = self.streams.remove(&session) else { return };
        if let Some((request, _)) = stream.invite {
            self.out.push(CascadeOutput::Reply(request, code));
        }
        self.out.push(CascadeOutput::Close(session));
    }

    pub(super) fn close_streams(&mut self, is_chosen: impl Fn(&UpwardStream) -> bool) {
        let chosen = self.streams.iter().filter(|(_, stream)| is_chosen(stream));
        let sessions: Vec<SessionId> = chosen.map(|(session, _)| *session).collect();
        for session in sessions {
            self.close(session, 480);
        }
    }
}
