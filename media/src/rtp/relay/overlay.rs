//! What is mixed into a relayed call: a notice, or a supervisor who listens and may speak. A side
//! that hears neither gets its packets as ever; the other is sent the sum, in its own codec. It
//! mixes at 8 kHz.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use weir_media_rules::sip::sdp::PayloadKind;

use super::peer::Side;
use crate::audio::Clip;
use crate::codec::g711::a_decode;
use crate::codec::{VoiceDecoder, VoiceEncoder};
use crate::packet::RtpPacket;
use crate::rtp::jitter::{FRAME_SAMPLES, MixerJitterBuffer};
use crate::rtp::local_participant;
use crate::rtp::local_participant::{LocalParticipant, LocalParticipantEnd, MixerFrame};

/// Unlike that of music: whoever hears it is told by new numbers.
const SSRC: u32 = 2;

type Frame = [i16; FRAME_SAMPLES];

/// Which sides hear the supervisor; at first none. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct SupervisorHearers(Arc<[AtomicBool; 2]>);

impl SupervisorHearers {
    fn of(&self, side: Side) -> &AtomicBool {
        let [a, b] = &*self.0;
        if side == Side::A { a } else { b }
    }

    pub fn set(&self, side: Side, hears: bool) {
        self.of(side).store(hears, Ordering::Relaxed);
    }

    /// Whether the relay still carries this supervisor.
    pub(crate) fn is_in_use(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }
}

/// The supervisor's end: the sum of both sides comes out. Dropped, it leaves the call.
#[derive(Debug)]
pub struct SupervisorLine {
    pub sound: LocalParticipant,
    pub hearers: SupervisorHearers,
}

#[derive(Debug)]
pub(super) struct SupervisorEnd {
    end: LocalParticipantEnd,
    hearers: SupervisorHearers,
    jitter: MixerJitterBuffer,
    frame: Frame,
}

impl SupervisorEnd {
    pub(super) fn new() -> (Box<Self>, SupervisorLine) {
        let ((sound, end), hearers) = (local_participant::pair(None), SupervisorHearers::default());
        let line = SupervisorLine { sound, hearers: hearers.clone() };
        let (jitter, frame) = (MixerJitterBuffer::default(), [0; FRAME_SAMPLES]);
        (Box::new(Self { end, hearers, jitter, frame }), line)
    }
}

#[derive(Debug)]
pub(super) enum OverlayCommand {
    /// A side hears it once; in A-law.
    Notice(Side, Clip),
    Supervise(Box<SupervisorEnd>),
}

#[derive(Debug, Default)]
struct OverlaySide {
    decoder: VoiceDecoder,
    jitter: MixerJitterBuffer,
    /// What it says at this tick.
    frame: Option<Frame>,
    /// What it is to hear, and how many frames of that it has.
    notice: Option<(Clip, usize)>,
    encoder: VoiceEncoder,
    seq: u16,
    timestamp: u32,
}

/// Mixes a notice or a supervisor's voice into a relayed call.
#[derive(Debug, Default)]
pub(super) struct Overlay {
    sides: [OverlaySide; 2],
    supervisor: Option<Box<SupervisorEnd>>,
}

fn mix(sum: &mut Frame, more: impl IntoIterator<Item = i16>) {
    sum.iter_mut().zip(more).for_each(|(sum, more)| *sum = sum.saturating_add(more));
}

/// Steps of a codec's RTP clock to one of 8 kHz.
fn clock_ratio(kind: PayloadKind) -> u32 {
    if kind == PayloadKind::Opus { 6 } else { 1 }
}

impl Overlay {
    fn side(&mut self, side: Side) -> &mut OverlaySide {
        let [a, b] = &mut self.sides;
        if side == Side::A { a } else { b }
    }

    pub(super) fn obey(&mut self, command: OverlayCommand) {
        match command {
            OverlayCommand::Notice(side, clip) => self.side(side).notice = Some((clip, 0)),
            OverlayCommand::Supervise(supervisor) => self.supervisor = Some(supervisor),
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.supervisor.is_none() && self.sides.iter().all(|side| side.notice.is_none())
    }

    fn supervisor_heard_by(&self, side: Side) -> Option<Frame> {
        let is_heard = |one: &&SupervisorEnd| one.hearers.of(side).load(Ordering::Relaxed);
        self.supervisor.as_deref().filter(is_heard).map(|supervisor| supervisor.frame)
    }

    /// Whether this side hears the sum instead of the other's packets.
    pub(super) fn is_heard_by(&mut self, side: Side) -> bool {
        self.side(side).notice.is_some() || self.supervisor_heard_by(side).is_some()
    }

    pub(super) fn handle_packet(&mut self, side: Side, kind: PayloadKind, packet: &RtpPacket<'_>) {
        if kind.is_voice() {
            let speaker = self.side(side);
            let samples = speaker.decoder.decode(kind, packet.payload).into_iter();
            speaker.jitter.put(packet.ssrc, packet.timestamp / clock_ratio(kind), samples);
        }
    }

    /// Begins a tick: takes what everybody says, and tells the supervisor.
    pub(super) fn advance(&mut self) {
        let mut both = [0; FRAME_SAMPLES];
        for side in &mut self.sides {
            let frame = side.frame.insert([0; FRAME_SAMPLES]);
            side.jitter.take(frame);
            mix(&mut both, *frame);
            let next = side.notice.take().map(|(clip, played)| (clip, played + 1));
            side.notice = next.filter(|(clip, played)| *played <= clip.frames());
        }
        self.supervisor = self.supervisor.take().filter(|one| !one.end.is_closed());
        if let Some(supervisor) = &mut self.supervisor {
            supervisor.end.receive(&mut supervisor.jitter);
            supervisor.jitter.take(&mut supervisor.frame);
            supervisor.end.send(MixerFrame::Linear(both));
        }
    }

    /// The packet of this tick for a side, in this format; `false`: there is none.
    pub(super) fn write(
        &mut self,
        side: Side,
        (payload_type, kind): (u8, PayloadKind),
        into: &mut Vec<u8>,
    ) -> bool {
        let mut sum = self.supervisor_heard_by(side).unwrap_or([0; FRAME_SAMPLES]);
        mix(&mut sum, self.side(side.other()).frame.into_iter().flatten());
        let hearer = self.side(side);
        let notice = hearer.notice.as_ref();
        if let Some(frame) = notice.and_then(|(clip, played)| clip.frame(played.checked_sub(1)?)) {
            mix(&mut sum, frame.iter().copied().map(a_decode));
        }
        let steps = FRAME_SAMPLES as u32 * clock_ratio(kind);
        hearer.timestamp = hearer.timestamp.wrapping_add(steps);
        let Some(payload) = hearer.encoder.encode(kind, &sum) else { return false };
        hearer.seq = hearer.seq.wrapping_add(1);
        let (seq, timestamp, payload) = (hearer.seq, hearer.timestamp, &payload[..]);
        RtpPacket { marker: false, payload_type, seq, timestamp, ssrc: SSRC, payload }.write(into);
        true
    }
}
