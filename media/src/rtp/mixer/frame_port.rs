//! A participant on the network without a room: its owner takes a frame at each tick, and sends one
//! or nothing.

use std::sync::Arc;

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use weir_media_rules::dtmf::{self, DtmfMethod};
use weir_media_rules::paging::VoiceFrame;
use weir_media_rules::talk::{SILENCE, TalkOutput, tones};

use super::event::ParticipantKind;
use super::network_participant::{NetworkParticipant, TickContext};
use super::room::random_start;
use super::stats::{InputShared, InputStats, MixerCounters};
use crate::rtp::MediaPort;
use crate::rtp::jitter::{FRAME_SAMPLES, MixerJitterBuffer};
use crate::rtp::relay::peer::RelayPeer;

/// After a gap this long the time stamps count for nothing: some radio gateways stop their clock
/// between two transmissions.
const GAP_TICKS: u32 = 10;
/// Longer than in a conference: one speaks at a time, so delay hurts less than a lost syllable.
const JITTER_DELAY_MS: u32 = 60;

/// What has come to a port, for other threads to read.
#[derive(Debug, Clone, Default)]
pub struct PortCounters(Arc<InputShared>);

impl PortCounters {
    pub fn stats(&self) -> InputStats {
        self.0.read(0)
    }
}

/// An RTP port that its owner reads and writes one frame at a time.
#[derive(Debug)]
pub(crate) struct FramePort {
    wire: NetworkParticipant,
    jitter: MixerJitterBuffer,
    empty_ticks: u32,
    /// The far side has named telephone events; otherwise keys go as tones.
    takes_events: bool,
    pub(crate) counters: PortCounters,
    totals: MixerCounters,
}

impl FramePort {
    pub(crate) fn new(port: MediaPort) -> std::io::Result<Self> {
        let wire = NetworkParticipant::new(port, random_start()?);
        let (mut jitter, counters, totals): (MixerJitterBuffer, _, _) = Default::default();
        jitter.set_target_ms(JITTER_DELAY_MS);
        Ok(Self { wire, jitter, empty_ticks: 0, takes_events: false, counters, totals })
    }

    pub(crate) fn set_target(&mut self, target: Option<RelayPeer>, takes_events: bool) {
        self.takes_events = takes_events;

        self.wire.set_target(target);
    }

    /// Keys that come over the air are tones, whatever the gateway has agreed to.
    pub(crate) fn always_detect_tones(&mut self, is_wanted: bool) {
        self.wire.always_detect_tones(is_wanted);
    }

    pub(crate) fn set_jitter_ms(&mut self, ms: u32) {
        self.jitter.set_target_ms(ms);
    }

    /// A listener's voice is dropped, up to his next key.
    pub(crate) fn set_keys_only(&mut self, is_keys_only: bool) {
        if is_keys_only && !self.wire.is_keys_only() {
            self.jitter.restart();
            self.empty_ticks = 0;
        }
        self.wire.set_keys_only(is_keys_only);
    }

    /// Before a tick: finds with one system call the ports that need not be read.
    pub(crate) fn skip_empty<'a>(ports: impl Iterator<Item = &'a mut Self>) {
        let (mut sockets, mut are_empty): (Vec<_>, Vec<_>) = ports
            .map(|port| port.wire.socket_and_is_empty())
            .map(|(socket, is_empty)| (PollFd::new(socket, PollFlags::IN), is_empty))
            .unzip();
        if poll(&mut sockets, Some(&Timespec::default())).is_ok() {
            for (socket, is_empty) in sockets.iter().zip(&mut are_empty) {
                **is_empty = socket.revents().is_empty();
            }
        }
    }

    /// What is due at this tick. Keys go to `on_key`.
    pub(crate) fn receive(
        &mut self,
        context: &mut TickContext,
        mut on_key: impl FnMut(char, DtmfMethod),
    ) -> Option<VoiceFrame> {
        let (kind, shared) = (ParticipantKind::Person, &self.counters.0);
        self.wire.receive(kind, &mut self.jitter, context, shared, &self.totals);
        if self.wire.is_keys_only() && context.keys.is_empty() {
            return None;
        }
        // His first word may follow the key at once.
        self.wire.set_keys_only(false);
        context.keys.drain(..).for_each(|(digit, method)| on_key(digit, method));
        let mut frame = SILENCE;
        let has_sound = self.jitter.take(&mut frame);
        self.empty_ticks = if has_sound { 0 } else { self.empty_ticks.saturating_add(1) };
        if self.empty_ticks >= GAP_TICKS {
            self.jitter.restart();
        }
        has_sound.then_some(frame)
    }

    pub(crate) fn send(&mut self, output: TalkOutput<'_>, context: &mut TickContext) {
        match (output, self.wire.law()) {
            (TalkOutput::Sound(frame), Some(law)) => {
                let payload = match &context.encoded {
                    Some((known_law, known, payload)) if *known_law == law && known == frame => {
                        *payload
                    }
                    _ => {
                        let mut payload = [0; FRAME_SAMPLES];
                        law.encode(frame, &mut payload);
                        context.encoded = Some((law, *frame, payload));
                        payload
                    }
                };
                self.wire.send(&payload, context, &self.counters.0, &self.totals);
            }
            (TalkOutput::Key { digit, nth }, Some(_)) => {
                let code = dtmf::code(digit).filter(|_| self.takes_events);
                if !code.is_some_and(|code| self.wire.send_event(code, nth, tones::KEY_SOUND_TICKS))
                {
                    self.send(TalkOutput::Sound(&tones::key_frame(digit, nth)), context);
                }
            }
            (TalkOutput::Nothing, _) | (_, None) => {
                self.wire.skip(1);
                self.wire.mark_next();
                self.wire.send_report(context);
            }
        }
    }
}
