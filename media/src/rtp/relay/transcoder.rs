//! Sound between a telephone that has only Opus and one that has only G.711, by the coders of
//! calls between sites. Opus is coded once in the one direction and decoded once in the other;
//! each side hears a packet every 20 ms. Refuses G.722, and more calls than a processor core
//! can spare.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use weir_media_rules::intersite::audio;
use weir_media_rules::intersite::audio::{AudioFrame, Body, RemoteKeyPress, opus_steps};
use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::directory::Codec;

use super::peer::Side;
use crate::codec::{CodecError, Decoder, EncodedItem, Encoder, SitePath, TelephoneAudio};
use crate::packet;
use crate::packet::RandomStart;

/// Calls that are converted at once: each takes up to a hundredth of a core.
const TRANSCODERS_MAX: u32 = 32;
/// How good G.711 is made into Opus, for a telephone of this site.
const G711_TO_OPUS_PATH: SitePath = SitePath::Thin { bitrate_bps: 32_000 };
/// Opus as it came.
const OPUS_PATH: SitePath = SitePath::Terrestrial;

/// How many calls are converted, of all workers together.
#[derive(Debug, Clone, Default)]
pub(super) struct TranscoderLimit(Arc<AtomicU32>);

/// One of them.
#[derive(Debug)]
struct Permit(Arc<AtomicU32>);

impl Drop for Permit {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl TranscoderLimit {
    pub(super) fn has_room(&self) -> bool {
        self.0.load(Ordering::Relaxed) < TRANSCODERS_MAX
    }

    fn take(&self) -> Option<Permit> {
        let one_more = |count| (count < TRANSCODERS_MAX).then_some(count + 1);
        let taken = self.0.fetch_update(Ordering::Relaxed, Ordering::Relaxed, one_more);
        taken.is_ok().then(|| Permit(self.0.clone()))
    }
}

/// What one side has, as far as it is converted.
pub(super) fn telephone_audio(formats: &[(u8, PayloadKind)]) -> Option<TelephoneAudio> {
    let codec = |kind| match kind {
        PayloadKind::Pcma => Some(Codec::Pcma),
        PayloadKind::Pcmu => Some(Codec::Pcmu),
        PayloadKind::Opus => Some(Codec::Opus),
        PayloadKind::G722 | PayloadKind::Event => None,
    };
    let voice = |(number, kind): &(u8, PayloadKind)| Some((*number, codec(*kind)?));
    let (payload_type, codec) = formats.iter().find_map(voice)?;
    let event = formats.iter().find(|(_, kind)| *kind == PayloadKind::Event);
    Some(TelephoneAudio { codec, payload_type, event_type: event.map(|(number, _)| *number) })
}

/// Both, when only this brings them together.
pub(super) fn transcoded_pair([a, b]: [&[(u8, PayloadKind)]; 2]) -> Option<[TelephoneAudio; 2]> {
    let has = |formats: &[(u8, PayloadKind)], opus: bool| {
        formats.iter().any(|(_, kind)| match kind {
            PayloadKind::Opus => opus,
            PayloadKind::Pcma | PayloadKind::Pcmu => !opus,
            PayloadKind::G722 | PayloadKind::Event => false,
        })
    };
    let separate = has(a, true) != has(b, true) && has(a, false) != has(b, false);
    let alone = |formats| has(formats, true) != has(formats, false);
    if !(separate && alone(a) && alone(b)) {
        return None;
    }
    Some([telephone_audio(a)?, telephone_audio(b)?])
}

/// What one side says, for the other.
#[derive(Debug)]
struct TranscoderDirection {
    from: TelephoneAudio,
    encoder: Encoder,
    decoder: Decoder,
}

/// Converts between Opus and G.711 in both directions of a call.
#[derive(Debug)]
pub(super) struct Transcoder {
    telephones: [TelephoneAudio; 2],
    /// From A, and from B.
    directions: [TranscoderDirection; 2],
    _permit: Permit,
}

impl TranscoderDirection {
    fn new(
        from: TelephoneAudio,
        to: TelephoneAudio,
        first: RandomStart,
    ) -> Result<Self, CodecError> {
        let (read, written) = match from.codec {
            Codec::Opus => (OPUS_PATH, G711_TO_OPUS_PATH),
            Codec::Pcma | Codec::Pcmu | Codec::G722 => (G711_TO_OPUS_PATH, OPUS_PATH),
        };
        let encoder = Encoder::new(0, from, read, 0)?;
        Ok(Self { from, encoder, decoder: Decoder::new(to, written, first)? })
    }

    fn handle_packet(&mut self, now_ms: u64, kind: PayloadKind, packet: &packet::RtpPacket<'_>) {
        self.set_law(kind, packet.payload_type);
        for what in self.encoder.rtp(now_ms, packet) {
            match what {
                EncodedItem::Frame(frame) => self.decoder.frame(now_ms, relabelled(frame)),
                EncodedItem::Key(key) => {
                    let (end, duration_steps) = (key.end, key.held_steps);
                    self.decoder.key(RemoteKeyPress {
                        channel: 0,
                        key: key.key,
                        end,
                        held_steps: duration_steps,
                    });
                }
            }
        }
    }

    /// Follows a telephone that switches between A-law and µ-law.
    fn set_law(&mut self, kind: PayloadKind, payload_type: u8) {
        let codec = match kind {
            PayloadKind::Pcma => Codec::Pcma,
            PayloadKind::Pcmu => Codec::Pcmu,
            PayloadKind::Opus | PayloadKind::G722 | PayloadKind::Event => return,
        };
        if codec != self.from.codec && self.from.codec != Codec::Opus {
            let from = TelephoneAudio { codec, payload_type, ..self.from };
            if self.encoder.change(0, from, G711_TO_OPUS_PATH).is_ok() {
                self.from = from;
            }
        }
    }
}

/// A frame of Opus is the same for both: who made it decides what it is called.
fn relabelled(mut frame: AudioFrame) -> AudioFrame {
    if let Body::Sound { codec, payload } = &mut frame.body {
        *codec = match *codec {
            audio::Codec::Opus20 | audio::Codec::Opus60 => audio::Codec::OpusAsIs,
            audio::Codec::OpusAsIs if opus_steps(payload) == Some(3) => audio::Codec::Opus60,
            audio::Codec::OpusAsIs => audio::Codec::Opus20,
            other => other,
        };
    }
    frame
}

impl Transcoder {
    /// `firsts`: how the streams from A and from B begin. `None`: there is no room, or no coder.
    pub(super) fn new(
        telephones: [TelephoneAudio; 2],
        [from_a, from_b]: [RandomStart; 2],
        conversions: &TranscoderLimit,
    ) -> Option<Self> {
        let permit = conversions.take()?;
        let [a, b] = telephones;
        let directions = TranscoderDirection::new(a, b, from_a)
            .and_then(|one| Ok([one, TranscoderDirection::new(b, a, from_b)?]));
        let directions = directions.inspect_err(|error| {
            tracing::error!(%error, "a call is not converted");
        });
        Some(Self { telephones, directions: directions.ok()?, _permit: permit })
    }

    pub(super) fn matches(&self, telephones: [TelephoneAudio; 2]) -> bool {
        self.telephones == telephones
    }

    fn direction_from(&mut self, side: Side) -> &mut TranscoderDirection {
        let [a, b] = &mut self.directions;
        match side {
            Side::A => a,
            Side::B => b,
        }
    }

    /// A packet of this side.
    pub(super) fn handle_packet(
        &mut self,
        now_ms: u64,
        side: Side,
        kind: PayloadKind,
        packet: &packet::RtpPacket<'_>,
    ) {
        self.direction_from(side).handle_packet(now_ms, kind, packet);
    }

    /// What the side opposite to `side` hears in these 20 ms; `false`: nothing.
    pub(super) fn tick(&mut self, now_ms: u64, side: Side, into: &mut Vec<u8>) -> bool {
        self.direction_from(side).decoder.tick(now_ms, into)
    }

    /// So many ticks that nobody heard, the first at `from_ms`.
    pub(super) fn skip_ticks(&mut self, from_ms: u64, ticks: u64) {
        for direction in &mut self.directions {
            direction.decoder.leave_out(from_ms, ticks);
        }
    }
}
