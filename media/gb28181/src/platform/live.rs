//! Live picture: one session for each channel and stream that is wanted. TCP is offered first,
//! because a lost UDP packet smears the picture until the next key frame.

use core::net::{IpAddr, SocketAddr};

use super::timers::Timer;
use super::{LiveFailure, LiveFault, LiveKey, Platform, PlatformEvent, PlatformOutput, SessionId};
use crate::id::GbId;
use crate::sdp::{GbSdp, GbTransport};

const STREAMS_MAX: usize = 2_048;
const PORT_TIMEOUT_MS: u64 = 5_000;
const ANSWER_TIMEOUT_MS: u64 = 15_000;
const FIRST_PACKET_TIMEOUT_MS: u64 = 8_000;
const SILENCE_TIMEOUT_MS: u64 = 15_000;
const RETRY_DELAY_MS: u64 = 2_000;
const RETRY_DELAY_MAX_MS: u64 = 60_000;

#[derive(Debug, Default)]
pub(super) struct LiveStream {
    attempt: Option<LiveAttempt>,
    /// Why TCP failed, while UDP is tried.
    tcp_fault: Option<LiveFault>,
    failures: u32,
}

#[derive(Debug)]
struct LiveAttempt {
    session: SessionId,
    transport: GbTransport,
    step: LiveStep,
    offered: Option<SocketAddr>,
    stranger: Option<IpAddr>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LiveStep {
    Opening,
    Inviting,
    Answered,
    Playing { ssrc: u32 },
}

/// Whether UDP may succeed where TCP failed so.
fn blames_transport(failure: LiveFailure, step: LiveStep) -> bool {
    match failure {
        LiveFailure::Refused(code) => !matches!(code, 401 | 403 | 404 | 408 | 480 | 486),
        LiveFailure::UnusableAnswer | LiveFailure::NoMedia | LiveFailure::NoAnswer => true,
        LiveFailure::HungUp | LiveFailure::Garbled => !matches!(step, LiveStep::Playing { .. }),
        _ => false,
    }
}

impl Platform {
    pub(super) fn watch(&mut self, key: LiveKey) {
        if self.streams.contains_key(&key) {
            return;
        }
        if self.streams.len() >= STREAMS_MAX {
            let fault = LiveFault { failure: LiveFailure::TooMany, offered: None };
            return self.tell(PlatformEvent::LiveFailed(key, vec![fault]));
        }
        self.streams.insert(key, LiveStream::default());
        self.begin_attempt(key);
    }

    pub(super) fn unwatch(&mut self, key: LiveKey) {
        self.close_attempt(key);
        self.streams.remove(&key);
    }

    fn streams_at(&self, device: GbId) -> Vec<LiveKey> {
        self.streams.keys().filter(|key| key.channel.device == device).copied().collect()
    }

    pub(super) fn resume_streams(&mut self, device: GbId) {
        for key in self.streams_at(device) {
            if self.streams.get(&key).is_some_and(|stream| stream.attempt.is_none()) {
                self.begin_attempt(key);
            }
        }
    }

    /// A picture that still comes outlives its signalling, unless the device was removed.
    pub(super) fn suspend_streams(&mut self, device: GbId, is_removed: bool) {
        for key in self.streams_at(device) {
            let step = self.streams.get(&key).and_then(|it| it.attempt.as_ref()).map(|it| it.step);
            if is_removed || !matches!(step, Some(LiveStep::Playing { .. })) {
                self.fail_stream(key, LiveFailure::Offline);
            }
        }
    }

    fn begin_attempt(&mut self, key: LiveKey) {
        let device = key.channel.device;
        let Some(toward) = self.flow(device) else {
            return self.fail_stream(key, LiveFailure::Offline);
        };
        let (session, filter) = (self.next_session(), self.sender_filter(device, toward));
        let prefers_udp = self.devices.get(&device).is_some_and(|device| device.prefers_udp);
        let fixed = self.fixed_transport(key);
        let Some(stream) = self.streams.get_mut(&key) else { return };
        let is_udp = prefers_udp || stream.tcp_fault.is_some();
        let transport =
            fixed.unwrap_or(if is_udp { GbTransport::Udp } else { GbTransport::TcpPassive });
        let step = LiveStep::Opening;
        stream.attempt =
            Some(LiveAttempt { session, transport, step, offered: None, stranger: None });
        self.live_sessions.insert(session, key);
        self.out.push(PlatformOutput::OpenPort {
            session,
            request: None,
            transport,
            toward,
            filter,
        });
        self.wait(Timer::Live(key), PORT_TIMEOUT_MS);
    }

    fn fixed_transport(&self, key: LiveKey) -> Option<GbTransport> {
        self.devices.get(&key.channel.device)?.settings.transport
    }

    fn attempt(&mut self, session: SessionId) -> Option<(LiveKey, &mut LiveAttempt)> {
        let key = *self.live_sessions.get(&session)?;
        Some((key, self.streams.get_mut(&key)?.attempt.as_mut()?))
    }

    pub(super) fn invite(&mut self, session: SessionId, address: Option<SocketAddr>) {
        let Some((key, attempt)) = self.attempt(session) else {
            return self.out.push(PlatformOutput::Close(session));
        };
        let Some(address) = address else { return self.fail_stream(key, LiveFailure::NoPort) };
        (attempt.step, attempt.offered) = (LiveStep::Inviting, Some(address));
        let transport = attempt.transport;
        let Some(flow) = self.flow(key.channel.device) else {
            return self.fail_stream(key, LiveFailure::Offline);
        };
        let ssrc = self.id.live_ssrc((session.0 % 10_000) as u16);
        let offer = GbSdp::live_offer(self.id, address, transport, ssrc, key.stream);
        self.out.push(PlatformOutput::Invite { session, key, flow, offer });
        self.wait(Timer::Live(key), ANSWER_TIMEOUT_MS);
    }

    pub(super) fn take_answer(&mut self, session: SessionId, answer: Option<GbSdp>) {
        // A 200 that crossed our CANCEL would hold one of the device's few streams for ever.
        let Some((key, attempt)) = self.attempt(session) else {
            return self.out.push(PlatformOutput::Close(session));
        };
        if attempt.step != LiveStep::Inviting {
            return;
        }
        let is_udp = attempt.transport == GbTransport::Udp;
        let Some(answer) = answer.filter(|it| (it.transport == GbTransport::Udp) == is_udp) else {
            return self.fail_stream(key, LiveFailure::UnusableAnswer);
        };
        attempt.step = LiveStep::Answered;
        self.out.push(PlatformOutput::AllowSender(session, answer.address.ip()));
        self.wait(Timer::Live(key), FIRST_PACKET_TIMEOUT_MS);
    }

    pub(super) fn hear(&mut self, session: SessionId, ssrc: u32) {
        let Some((key, attempt)) = self.attempt(session) else { return };
        if matches!(attempt.step, LiveStep::Opening | LiveStep::Inviting) {
            return;
        }
        let (playing, transport) = (LiveStep::Playing { ssrc }, attempt.transport);
        if std::mem::replace(&mut attempt.step, playing) != playing {
            if let Some(stream) = self.streams.get_mut(&key) {
                (stream.tcp_fault, stream.failures) = (None, 0);
            }
            self.prefer_udp(key, transport == GbTransport::Udp);
            self.tell(PlatformEvent::Playing { key, transport, ssrc });
        }
        self.wait(Timer::Live(key), SILENCE_TIMEOUT_MS);
    }

    fn prefer_udp(&mut self, key: LiveKey, prefers_udp: bool) {
        if let Some(device) = self.devices.get_mut(&key.channel.device) {
            device.prefers_udp = prefers_udp;
        }
    }

    pub(super) fn note_stranger(&mut self, session: SessionId, host: IpAddr) {
        if let Some((_, attempt)) = self.attempt(session) {
            attempt.stranger = Some(host);
        }
    }

    pub(super) fn time_out_live(&mut self, key: LiveKey) {
        let Some(attempt) = self.streams.get(&key).and_then(|it| it.attempt.as_ref()) else {
            return self.begin_attempt(key);
        };
        let failure = match attempt.step {
            LiveStep::Opening => LiveFailure::NoPort,
            LiveStep::Inviting => LiveFailure::NoAnswer,
            LiveStep::Answered => {
                attempt.stranger.map_or(LiveFailure::NoMedia, LiveFailure::Stranger)
            }
            LiveStep::Playing { .. } => LiveFailure::Stalled,
        };
        self.fail_stream(key, failure);
    }

    pub(super) fn fail_session(&mut self, session: SessionId, failure: LiveFailure) {
        if let Some(key) = self.live_sessions.get(&session).copied() {
            self.fail_stream(key, failure);
        }
    }

    fn close_attempt(&mut self, key: LiveKey) -> Option<LiveAttempt> {
        self.timers.clear(Timer::Live(key));
        let attempt = self.streams.get_mut(&key)?.attempt.take()?;
        self.live_sessions.remove(&attempt.session);
        self.out.push(PlatformOutput::Close(attempt.session));
        Some(attempt)
    }

    fn fail_stream(&mut self, key: LiveKey, failure: LiveFailure) {
        let (attempt, is_fixed) = (self.close_attempt(key), self.fixed_transport(key).is_some());
        let Some(stream) = self.streams.get_mut(&key) else { return };
        let offered = attempt.as_ref().and_then(|it| Some((it.transport, it.offered?)));
        let fault = LiveFault { failure, offered };
        let falls_back = attempt.is_some_and(|it| {
            it.transport != GbTransport::Udp && blames_transport(failure, it.step)
        });
        if falls_back && !is_fixed {
            stream.tcp_fault = Some(fault);
            return self.begin_attempt(key);
        }
        let faults = stream.tcp_fault.take().into_iter().chain([fault]).collect();
        let delay_ms = (RETRY_DELAY_MS << stream.failures.min(5)).min(RETRY_DELAY_MAX_MS);
        stream.failures = stream.failures.saturating_add(1);
        self.prefer_udp(key, false);
        self.tell(PlatformEvent::LiveFailed(key, faults));
        if failure != LiveFailure::Offline {
            self.wait(Timer::Live(key), delay_ms);
        }
    }
}
