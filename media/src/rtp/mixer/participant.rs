//! One participant as the thread sees it: what is heard of it at a tick, whether
//! it speaks, and what it is told.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::event::ParticipantKind;
use super::mix::Mix;
use super::network_participant::{NetworkParticipant, TickContext};
use super::prompt::Prompt;
use super::stats::{InputShared, MixerCounters, add};
use crate::rtp::jitter::{FRAME_SAMPLES, MixerJitterBuffer};
use crate::rtp::local_participant::{LocalParticipantEnd, MixerFrame};
use crate::rtp::relay::peer::RelayPeer;

/// Below -50 dBFS nobody speaks: the noise of many lines is kept out of the sum.
const SPEECH_MEAN_SQUARE_MIN: u32 = 10_737;
/// Between words: 300 ms.
const HANG_TICKS: u8 = 15;
/// How often a silence is told again: whoever was there a minute ago may have lost its power.
const QUIET_INTERVAL_MS: u64 = 60_000;

#[derive(Debug)]
pub(super) enum ParticipantPort {
    Network(Box<NetworkParticipant>),
    Local(LocalParticipantEnd),
}

/// The mixer thread's state for one participant.
#[derive(Debug)]
pub(super) struct Participant {
    pub(super) id: u64,
    kind: ParticipantKind,
    port: ParticipantPort,
    jitter: MixerJitterBuffer,
    frame: [i16; FRAME_SAMPLES],
    /// It is in the sum of this tick.
    is_audible: bool,
    /// Ticks for which it still counts as speaking.
    hang_ticks: u8,
    /// When it was looked at first, and when its silence was told last.
    since_ms: Option<u64>,
    reported_ms: Option<u64>,
    /// What it hears while it is deaf.
    prompt: Option<Prompt>,
    shared: Arc<InputShared>,
}

/// At most 2³⁰.
fn mean_square(frame: &[i16; FRAME_SAMPLES]) -> u32 {
    let square = |sample: &i16| u64::from(sample.unsigned_abs()).pow(2);
    let sum: u64 = frame.iter().map(square).sum();
    u32::try_from(sum / FRAME_SAMPLES as u64).unwrap_or(u32::MAX)
}

impl Participant {
    pub(super) fn new(
        id: u64,
        kind: ParticipantKind,
        port: ParticipantPort,
        shared: Arc<InputShared>,
    ) -> Self {
        Self {
            id,
            kind,
            port,
            jitter: MixerJitterBuffer::default(),
            frame: [0; FRAME_SAMPLES],
            is_audible: false,
            hang_ticks: 0,
            since_ms: None,
            reported_ms: None,
            prompt: None,
            shared,
        }
    }

    pub(super) fn set_target(&mut self, target: Option<RelayPeer>) {
        match &mut self.port {
            ParticipantPort::Network(wire) => wire.set_target(target),
            ParticipantPort::Local(_) => {}
        }
    }

    /// Its keys are listened for in every way meanwhile.
    pub(super) fn prompt(&mut self, prompt: Option<Prompt>) {
        match &mut self.port {
            ParticipantPort::Network(wire) => wire.always_detect_tones(prompt.is_some()),
            ParticipantPort::Local(_) => {}
        }
        self.prompt = prompt;
    }

    /// Ticks that were left out.
    pub(super) fn skip(&mut self, ticks: u32) {
        self.jitter.skip(ticks);
        if let ParticipantPort::Network(wire) = &mut self.port {
            wire.skip(ticks);
            wire.mark_next();
        }
    }

    /// What is heard of it at this tick. Keys go to the desk.
    pub(super) fn receive(&mut self, context: &mut TickContext, counters: &MixerCounters) {
        let shared = &*self.shared;
        match &mut self.port {
            ParticipantPort::Network(wire) => {
                wire.receive(self.kind, &mut self.jitter, context, shared, counters);
            }
            ParticipantPort::Local(line) => {
                let (received, lost) = line.receive(&mut self.jitter);
                if received > 0 {
                    add(&shared.packets, received);
                    add(&shared.late, lost);
                    shared.set_last_packet(context.now_ms);
                }
            }
        }
        let any = self.jitter.take(&mut self.frame);
        let level = if any { mean_square(&self.frame) } else { 0 };
        self.hang_ticks = if level >= SPEECH_MEAN_SQUARE_MIN {
            HANG_TICKS
        } else {
            self.hang_ticks.saturating_sub(1)
        };
        let muted = shared.mute.load(Ordering::Relaxed);
        let speaks = self.hang_ticks > 0 && !muted;
        // Another site has judged its people already.
        self.is_audible = any && !muted && (speaks || self.kind == ParticipantKind::RemoteSite);
        // It falls slowly, so that a meter can be read.
        let before = shared.mean_square.load(Ordering::Relaxed);
        shared.mean_square.store(level.max(before - before / 8), Ordering::Relaxed);
        shared.is_speaking.store(speaks, Ordering::Relaxed);
    }

    pub(super) fn sound(&self) -> Option<&[i16; FRAME_SAMPLES]> {
        self.is_audible.then_some(&self.frame)
    }

    /// What it hears at this tick: everybody but itself.
    pub(super) fn send(
        &mut self,
        mix: &mut Mix,
        context: &mut TickContext,
        counters: &MixerCounters,
    ) {
        let shared = &*self.shared;
        let deaf = shared.deaf.load(Ordering::Relaxed);
        let own: Option<[i16; FRAME_SAMPLES]> = match self.is_audible {
            _ if deaf => Some(self.prompt.as_mut().map_or([0; FRAME_SAMPLES], Prompt::next)),
            true => Some(mix.without(&self.frame)),
            false => None,
        };
        match &mut self.port {
            ParticipantPort::Network(wire) => {
                let Some(law) = wire.law() else {
                    wire.skip(1);
                    wire.mark_next();
                    return;
                };
                let is_sent = match own {
                    Some(own) => {
                        let mut payload = [0; FRAME_SAMPLES];
                        law.encode(&own, &mut payload);
                        wire.send(&payload, context, shared, counters)
                    }
                    None => wire.send(mix.encoded(law), context, shared, counters),
                };
                add(&shared.sent, is_sent.into());
            }
            ParticipantPort::Local(line) => {
                let frame = match (line.law(), own) {
                    (None, own) => MixerFrame::Linear(own.unwrap_or(*mix.common())),
                    (Some(law), None) => MixerFrame::Coded(law.kind(), *mix.encoded(law)),
                    (Some(law), Some(own)) => {
                        let mut bytes = [0; FRAME_SAMPLES];
                        law.encode(&own, &mut bytes);
                        MixerFrame::Coded(law.kind(), bytes)
                    }
                };
                let sent = if line.send(frame) { &shared.sent } else { &shared.send_errors };
                add(sent, 1);
            }
        }
    }

    /// Whether to tell that it has sent nothing for `quiet_ms`, or goes on sending nothing.
    pub(super) fn is_quiet(&mut self, now_ms: u64, quiet_ms: u64) -> bool {
        let since_ms = *self.since_ms.get_or_insert(now_ms);
        let since_ms = self.shared.last_packet_ms().unwrap_or(since_ms).max(since_ms);
        let reported_ms = self.reported_ms.filter(|reported_ms| *reported_ms >= since_ms);
        let due_ms =
            reported_ms.map_or(since_ms + quiet_ms, |reported_ms| reported_ms + QUIET_INTERVAL_MS);
        let is_due = due_ms <= now_ms;
        if is_due {
            self.reported_ms = Some(now_ms);
        }
        is_due
    }

    pub(super) fn send_bye(&self, context: &mut TickContext) {
        if let ParticipantPort::Network(wire) = &self.port {
            wire.send_bye(context);
        }
    }
}
