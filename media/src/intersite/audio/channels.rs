//! One channel as the thread sees it: a telephone or a room at one end, frames at
//! the other.

use std::net::SocketAddr;
use std::sync::Arc;

use weir_media_rules::intersite::audio::{AudioFrame, JitterCounters, RemoteKeyPress};
use weir_model::directory::Codec;
use weir_model::id::NodeId;
use weir_model::text;

use super::room_audio::{RoomAudio, RoomOutput};
use super::stats::{AudioCounters, ChannelCounters, add, set};
use super::wire::{ArrivedPacket, AudioPort};
use crate::codec::{
    CodecError, Decoder, EncodedItem, Encoder, PACKING_INTERVAL_MS, SitePath, TelephoneAudio,
};
use crate::packet;
use crate::packet::RandomStart;

/// Datagrams of one port in one turn: a flood on one starves no other.
const DATAGRAMS_PER_READ_MAX: usize = 8;
/// Frames that a line holds.
const ROOM_FRAMES_MAX: usize = 10;

/// Its end at this site.
#[derive(Debug)]
pub(super) enum ChannelEnd {
    Wire(Box<AudioPort>),
    Room(Box<RoomAudio>),
}

impl ChannelEnd {
    pub(super) fn address(&self) -> Option<SocketAddr> {
        match self {
            Self::Wire(wire) => Some(wire.address()),
            Self::Room(_) => None,
        }
    }
}

/// A new channel.
#[derive(Debug)]
pub(super) struct NewChannel {
    pub(super) peer: NodeId,
    pub(super) end: ChannelEnd,
    pub(super) shared: Arc<ChannelCounters>,
    pub(super) first: RandomStart,
}

/// What connects it, once it is joined.
#[derive(Debug)]
struct JoinedChannel {
    join: JoinCommand,
    encoder: Encoder,
    decoder: Decoder,
    /// As counted before.
    seen: JitterCounters,
}

/// The channels that the audio thread carries.
#[derive(Debug)]
pub(super) struct CarriedChannels {
    pub(super) peer: NodeId,
    end: ChannelEnd,
    shared: Arc<ChannelCounters>,
    first: RandomStart,
    joined: Option<JoinedChannel>,
}

/// What is needed to carry any channel.
pub(super) struct CarryContext<'a> {
    pub(super) now_ms: u64,
    pub(super) counters: &'a AudioCounters,
    pub(super) datagram: &'a mut [u8],
    pub(super) packet: &'a mut Vec<u8>,
    pub(super) out: &'a mut Vec<EncodedItem>,
}

/// Why a join was not carried out.
#[derive(Debug, thiserror::Error)]
pub(super) enum JoinRefused {
    #[error(transparent)]
    Codec(#[from] CodecError),
    #[error("{}", text!("会商只用 G.711 A 律", "a conference speaks PCMA only"))]
    Line,
}

impl CarriedChannels {
    pub(super) fn new(opening: NewChannel) -> Self {
        let NewChannel { peer, end, shared, first } = opening;
        Self { peer, end, shared, first, joined: None }
    }

    /// The node at the other end begins anew, and so do we: as somebody else, to whom we
    /// speak.
    pub(super) fn moved(&mut self, peer: NodeId, first: RandomStart) {
        (self.peer, self.first, self.joined) = (peer, first, None);
    }

    /// What our frames go under.
    pub(super) fn theirs(&self) -> Option<u16> {
        self.joined.as_ref().map(|joined| joined.join.theirs)
    }

    pub(super) fn is_joined(&self) -> bool {
        self.joined.is_some()
    }

    /// Whether what it says is coded here.
    pub(super) fn codes(&self) -> bool {
        self.joined.as_ref().is_some_and(|joined| joined.encoder.codes())
    }

    pub(super) fn set_complexity(&mut self, complexity: u8) {
        if let Some(joined) = &mut self.joined {
            joined.encoder.set_complexity(complexity);
        }
    }

    /// What is still to be said under the old channel goes to `desk`. A call whose
    /// new telephone cannot be carried is silent, rather than noise to it.
    pub(super) fn join(
        &mut self,
        join: JoinCommand,
        phase_ms: u64,
        context: &mut CarryContext<'_>,
    ) -> Result<(), JoinRefused> {
        let holds = matches!(self.end, ChannelEnd::Wire(_)) && join.towards.is_none();
        if let Some(joined) = self.joined.as_mut().filter(|_| holds) {
            context.out.extend(joined.encoder.pause());
        }
        let joined = self.connect(join, phase_ms);
        if let ChannelEnd::Wire(wire) = &mut self.end {
            wire.set_target(join.towards.filter(|_| joined.is_ok()));
        }
        joined.inspect_err(|_| {
            add(&self.shared.refused, 1);
            add(&context.counters.refused, 1);
        })
    }

    fn connect(&mut self, join: JoinCommand, phase_ms: u64) -> Result<(), JoinRefused> {
        let JoinCommand { theirs, telephone, link, .. } = join;
        if matches!(self.end, ChannelEnd::Room(_)) && telephone.codec != Codec::Pcma {
            return Err(JoinRefused::Line);
        }
        match &mut self.joined {
            Some(joined) => {
                joined.encoder.change(theirs, telephone, link)?;
                joined.decoder.change(telephone, link)?;
                joined.join = join;
            }
            None => {
                let encoder =
                    Encoder::new(theirs, telephone, link, phase_ms % PACKING_INTERVAL_MS)?;
                let encoder = encoder.from_step(self.first.seq);
                let decoder = Decoder::new(telephone, link, self.first)?;
                let seen = JitterCounters::default();
                self.joined = Some(JoinedChannel { join, encoder, decoder, seen });
            }
        }
        Ok(())
    }

    /// Something from this process waits at its port.
    pub(super) fn has_local(&self) -> bool {
        matches!(&self.end, ChannelEnd::Wire(wire) if wire.has_local())
    }

    /// What waits at its port; what is to be said of it goes to `desk`. How many
    /// packets that were.
    pub(super) fn listen(&mut self, context: &mut CarryContext<'_>) -> u64 {
        let ChannelEnd::Wire(wire) = &mut self.end else { return 0 };
        let codec = self.joined.as_ref().map(|joined| joined.join.telephone.codec);
        let mut packets = 0;
        for _ in 0..DATAGRAMS_PER_READ_MAX {
            match wire.receive(context.now_ms, codec, context.datagram) {
                ArrivedPacket::Nothing => break,
                ArrivedPacket::Stranger => add(&self.shared.strangers, 1),
                ArrivedPacket::Unusable => add(&self.shared.unusable, 1),
                ArrivedPacket::Rtp(packet) => {
                    let Some(joined) = &mut self.joined else { continue };
                    set(&self.shared.last_audio_ms, context.now_ms.saturating_add(1));
                    let before = joined.encoder.counters();
                    context.out.extend(joined.encoder.rtp(context.now_ms, &packet));
                    let after = joined.encoder.counters();
                    let unusable = |of: crate::codec::EncoderCounters| of.strange + of.broken;
                    add(&self.shared.unusable, unusable(after) - unusable(before));
                    packets += 1;
                }
            }
        }
        packets
    }

    /// What the room has said; as [`Self::listen`].
    pub(super) fn listen_to_line(&mut self, context: &mut CarryContext<'_>) -> u64 {
        let ChannelEnd::Room(line) = &mut self.end else { return 0 };
        let mut packets = 0;
        for _ in 0..ROOM_FRAMES_MAX {
            let kind = self.joined.as_ref().map_or(0, |one| one.join.telephone.payload_type);
            let said = line.hear(context.now_ms, kind, self.first, context.packet);
            let Some(said) = said else { break };
            set(&self.shared.last_audio_ms, context.now_ms.saturating_add(1));
            let Some(joined) = &mut self.joined else { continue };
            match said {
                RoomOutput::Rtp => {
                    let packet = packet::parse(context.packet);
                    let rtp = |packet| joined.encoder.rtp(context.now_ms, &packet);
                    context.out.extend(packet.map(rtp).unwrap_or_default());
                    packets += 1;
                }
                RoomOutput::FellSilent => context.out.extend(joined.encoder.pause()),
                RoomOutput::Silence => {}
            }
        }
        packets
    }

    /// Something went out to the peer.
    pub(super) fn count_sent(&self, what: &EncodedItem, counters: &AudioCounters) {
        let (own, all) = match what {
            EncodedItem::Frame(_) => (&self.shared.frames_sent, &counters.frames_sent),
            EncodedItem::Key(_) => (&self.shared.keys_sent, &counters.keys_sent),
        };
        add(own, 1);
        add(all, 1);
    }

    pub(super) fn frame(&mut self, at_ms: u64, frame: AudioFrame, counters: &AudioCounters) {
        let Some(joined) = &mut self.joined else { return };
        joined.decoder.frame(at_ms, frame);
        add(&self.shared.frames_received, 1);
        add(&counters.frames_received, 1);
        set(&self.shared.last_packet_ms, at_ms.saturating_add(1));
    }

    pub(super) fn again(&mut self, at_ms: u64, step: u16) {
        if let Some(joined) = &mut self.joined {
            joined.decoder.again(at_ms, step);
        }
    }

    pub(super) fn key(&mut self, at_ms: u64, press: RemoteKeyPress, counters: &AudioCounters) {
        let Some(joined) = &mut self.joined else { return };
        joined.decoder.key(press);
        add(&self.shared.keys_received, 1);
        add(&counters.keys_received, 1);
        set(&self.shared.last_packet_ms, at_ms.saturating_add(1));
    }

    /// Nobody hears these ticks, the first at `from_ms`.
    pub(super) fn leave_out(&mut self, from_ms: u64, ticks: u64) {
        if let Some(joined) = &mut self.joined {
            joined.decoder.leave_out(from_ms, ticks);
        }
    }

    /// The 20 ms that its telephone, or the room, hears now. How many frames came
    /// too late.
    pub(super) fn sound(&mut self, tick_ms: u64, context: &mut CarryContext<'_>) -> u16 {
        let Some(joined) = &mut self.joined else { return 0 };
        if joined.decoder.tick(tick_ms, context.packet) {
            let sent = match &mut self.end {
                ChannelEnd::Wire(wire) => wire.send(context.packet),
                ChannelEnd::Room(line) => line.send(context.packet),
            };
            add(&self.shared.unsent, u64::from(!sent));
        }
        if let ChannelEnd::Wire(wire) = &mut self.end {
            wire.report(tick_ms, self.first.ssrc, context.packet);
        }
        let now = joined.decoder.jitter();
        let seen = std::mem::replace(&mut joined.seen, now);
        let delay_ms = joined.decoder.delay_ms(tick_ms);
        set(&self.shared.delay, delay_ms.map_or(0, |delay_ms| delay_ms.saturating_add(1)));
        let both = [
            (&self.shared.concealed, &context.counters.concealed, now.concealed - seen.concealed),
            (&self.shared.missing, &context.counters.missing, now.missing - seen.missing),
            (&self.shared.late, &context.counters.late, now.late - seen.late),
        ];
        for (own, all, more) in both.into_iter().filter(|(_, _, more)| *more > 0) {
            add(own, more);
            add(all, more);
        }
        joined.decoder.late()
    }
}

/// See [`super::AudioChannel::join`]; `link`: as it was judged then.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct JoinCommand {
    pub(crate) theirs: u16,
    pub(crate) telephone: TelephoneAudio,
    pub(crate) towards: Option<SocketAddr>,
    pub(crate) link: SitePath,
}
