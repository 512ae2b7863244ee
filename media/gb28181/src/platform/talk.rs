//! Talk-back by broadcast: we send a notice, the device invites us, and we send sound.

use core::net::SocketAddr;

use super::timers::Timer;
use super::{
    ChannelKey, DeviceFlow, Platform, PlatformEvent, PlatformOutput, RequestId, SessionId,
    TalkFault, TalkMedia, TalkOrder,
};
use crate::id::GbId;
use crate::manscdp::ManscdpBody;
use crate::sdp::{GbSdp, GbTransport};

const TALKS_MAX: usize = 64;
const STEP_TIMEOUT_MS: u64 = 10_000;

#[derive(Debug)]
pub(super) struct TalkBack {
    session: SessionId,
    step: TalkStep,
}

#[derive(Debug)]
enum TalkStep {
    Notified { sn: u32 },
    Opening { request: RequestId, offer: GbSdp },
    Answered(TalkMedia),
    Talking,
}

impl Platform {
    pub(super) fn talk(&mut self, key: ChannelKey) {
        if self.talks.contains_key(&key) {
            return;
        }
        if self.talks.len() >= TALKS_MAX {
            return self.tell(PlatformEvent::TalkFailed(key, TalkFault::Busy));
        }
        let Some(sn) = self.ask(key, ManscdpBody::Broadcast { source: self.id }) else {
            return self.tell(PlatformEvent::TalkFailed(key, TalkFault::Offline));
        };
        let session = self.next_session();
        self.talks.insert(key, TalkBack { session, step: TalkStep::Notified { sn } });
        self.wait(Timer::Talk(key), STEP_TIMEOUT_MS);
    }

    pub(super) fn talk_in(&self, session: SessionId) -> Option<ChannelKey> {
        self.talks.iter().find(|(_, talk)| talk.session == session).map(|(key, _)| *key)
    }

    pub(super) fn take_decline(&mut self, device: GbId, declined: u32) {
        let found = self.talks.iter().find(|(key, talk)| {
            key.device == device && matches!(talk.step, TalkStep::Notified { sn } if sn == declined)
        });
        if let Some(key) = found.map(|(key, _)| *key) {
            self.end_talk(key, Some(TalkFault::Declined));
        }
    }

    /// A device calls under its own id or its channel's. If that fits several notices, the port
    /// decides; failing that none is chosen, or the wrong loudspeaker might speak.
    pub(super) fn notice_for(&self, caller: GbId, flow: DeviceFlow) -> Option<ChannelKey> {
        let mut keys: Vec<ChannelKey> = self
            .talks
            .iter()
            .filter(|(_, talk)| matches!(talk.step, TalkStep::Notified { .. }))
            .map(|(key, _)| *key)
            .filter(|key| key.channel == caller || key.device == caller)
            .filter(|key| {
                self.flow(key.device).is_some_and(|it| it.address.ip() == flow.address.ip())
            })
            .collect();
        if keys.len() > 1 {
            keys.retain(|key| self.flow(key.device) == Some(flow));
        }
        keys.first().copied().filter(|_| keys.len() == 1)
    }

    pub(super) fn take_invite(
        &mut self,
        request: RequestId,
        key: ChannelKey,
        toward: DeviceFlow,
        offer: GbSdp,
    ) {
        let (transport, filter) =
            (offer.transport.opposite(), self.sender_filter(key.device, toward));
        let Some(talk) = self.talks.get_mut(&key) else { return };
        talk.step = TalkStep::Opening { request, offer };
        let (session, request) = (talk.session, Some(request));
        self.out.push(PlatformOutput::OpenPort { session, request, transport, toward, filter });
        self.wait(Timer::Talk(key), STEP_TIMEOUT_MS);
    }

    pub(super) fn answer_talk(&mut self, key: ChannelKey, address: Option<SocketAddr>) {
        let Some(TalkBack { session, step: TalkStep::Opening { request, offer } }) =
            self.talks.get(&key)
        else {
            return;
        };
        let (session, request, offered) = (*session, *request, offer.address);
        let Some(address) = address else { return self.end_talk(key, Some(TalkFault::NoPort)) };
        let answer = offer.answer(self.id, address).filter(|_| !offer.is_video);
        let media = answer.as_ref().and_then(|answer| self.talk_media(key, offered, answer));
        let (Some(answer), Some(media)) = (answer, media) else {
            return self.end_talk(key, Some(TalkFault::UnusableOffer));
        };
        self.out.push(PlatformOutput::Accept { session, request, answer });
        self.talks.insert(key, TalkBack { session, step: TalkStep::Answered(media) });
        self.wait(Timer::Talk(key), STEP_TIMEOUT_MS);
        // Where the device makes the connection, it shows by that when it is ready.
        let is_listening = media.transport == GbTransport::TcpPassive;
        if is_listening || self.talk_order(key) == TalkOrder::AfterAnswer {
            self.take_ack(session);
        }
    }

    /// Sound goes only to the device's known hosts. Behind a NAT its SDP names a private one.
    fn talk_media(
        &self,
        key: ChannelKey,
        offered: SocketAddr,
        answer: &GbSdp,
    ) -> Option<TalkMedia> {
        let flow = self.flow(key.device)?;
        let is_known = self.sender_filter(key.device, flow).knows(offered.ip());
        let host = if is_known { offered.ip() } else { flow.address.ip() };
        Some(TalkMedia {
            to: SocketAddr::new(host, offered.port()),
            transport: answer.transport,
            format: *answer.formats.first()?,
            ssrc: answer.ssrc,
            packet_ms: self.devices.get(&key.device)?.settings.talk_packet_ms,
        })
    }

    fn talk_order(&self, key: ChannelKey) -> TalkOrder {
        let Some(device) = self.devices.get(&key.device) else { return TalkOrder::AfterAck };
        let maker = match self.listed(key.device, key.channel) {
            Some(channel) if device.manufacturer.is_empty() => &channel.item.manufacturer,
            _ => &device.manufacturer,
        };
        let is_dahua = maker.to_lowercase().contains("dahua") || maker.contains("大华");
        let by_maker = if is_dahua { TalkOrder::AfterAnswer } else { TalkOrder::AfterAck };
        device.settings.talk_order.unwrap_or(by_maker)
    }

    pub(super) fn take_ack(&mut self, session: SessionId) {
        let Some(channel) = self.talk_in(session) else { return };
        let Some(talk) = self.talks.get_mut(&channel) else { return };
        if let TalkStep::Answered(media) = talk.step {
            talk.step = TalkStep::Talking;
            self.timers.clear(Timer::Talk(channel));
            self.out.push(PlatformOutput::SendSound { session, channel, media });
        }
    }

    pub(super) fn time_out_talk(&mut self, key: ChannelKey) {
        let fault = match self.talks.get(&key).map(|talk| &talk.step) {
            Some(TalkStep::Notified { .. }) => TalkFault::NoInvite,
            Some(TalkStep::Opening { .. }) => TalkFault::NoPort,
            Some(TalkStep::Answered(_)) => TalkFault::NoAck,
            Some(TalkStep::Talking) | None => return,
        };
        self.end_talk(key, Some(fault));
    }

    pub(super) fn end_talks(&mut self, device: GbId) {
        let keys: Vec<_> = self.talks.keys().filter(|key| key.device == device).copied().collect();
        for key in keys {
            self.end_talk(key, Some(TalkFault::Offline));
        }
    }

    pub(super) fn end_talk(&mut self, key: ChannelKey, fault: Option<TalkFault>) {
        let Some(talk) = self.talks.remove(&key) else { return };
        self.timers.clear(Timer::Talk(key));
        if let TalkStep::Opening { request, .. } = talk.step {
            let code = match fault {
                Some(TalkFault::UnusableOffer) => 488,
                Some(TalkFault::HungUp) => 487,
                _ => 480,
            };
            self.out.push(PlatformOutput::Reply(request, code));
        }
        if !matches!(talk.step, TalkStep::Notified { .. }) {
            self.out.push(PlatformOutput::Close(talk.session));
        }
        if let Some(fault) = fault {
            self.tell(PlatformEvent::TalkFailed(key, fault));
        }
    }
}
