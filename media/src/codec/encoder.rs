//! One direction of one call on its way out: a telephone's RTP becomes frames on a
//! time line of our own, which goes on whatever the telephone does to its clock or
//! its source. Refuses payload types that were not agreed on, and packets that
//! come after their time.

use weir_media_rules::intersite::audio;
use weir_media_rules::intersite::audio::{AudioFrame, Body, KeyPress, opus_steps};
use weir_model::directory::Codec;

use super::conceal::{FRAME_SAMPLES as NARROW, LossConcealer};
use super::format::Format;
use super::g711::{a_decode, mu_decode};
use super::keys::{Event, KeyReader};
use super::libopus::{CodecError, FRAME_SAMPLES, Frames, OpusDecoder, OpusEncoder, OpusPacket};
use super::path::{SitePath, TelephoneAudio};
use super::resample::Upsampler;
use crate::packet;

/// Over a satellite everything of a peer is packed once in so long.
pub const PACKING_INTERVAL_MS: u64 = 60;
/// A frame is ready so long before its tick.
const READY_DELAY_MS: core::ops::Range<u64> = 5..25;
/// Comfort noise (RFC 3389).
const COMFORT_NOISE: u8 = 13;
/// Missing packets are filled up to so many steps; beyond, it was a pause.
const FILL_STEPS: u32 = 3;
/// A clock that jumps further began anew.
const ANEW_STEPS: u32 = 250;
/// The beginning of a silence is told in so many frames.
const SILENCE_FRAMES_COUNT: u8 = 2;
/// Packets longer than this are no telephone's.
const STEPS_MAX: u32 = 6;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum EncodedItem {
    Frame(AudioFrame),
    Key(KeyPress),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct EncoderCounters {
    pub packets: u64,
    pub frames: u64,
    pub silences: u64,
    pub keys: u64,
    /// Late, or twice.
    pub late: u64,
    /// Packets with a payload type that was not negotiated.
    pub strange: u64,
    /// Not what its codec makes, or too long.
    pub broken: u64,
    /// The telephone's source or clock changed.
    pub restarts: u64,
}

/// The telephone's clock.
#[derive(Debug, Clone, Copy)]
struct TelephoneClock {
    ssrc: u32,
    /// The RTP timestamp expected next.
    timestamp: u32,
    last_packet_ms: u64,
}

/// What this packet is to the one before.
enum PacketContinuity {
    /// After so many clock steps that are missing.
    After(u32),
    Late,
    Anew,
}

/// From the telephone's codec to ours.
#[derive(Debug)]
struct Coder {
    opus: OpusEncoder,
    /// For telephones that speak Opus themselves.
    decoder: Option<OpusDecoder>,
    up: Upsampler,
    conceal: LossConcealer<NARROW>,
    sound: Vec<i16>,
    silences: u8,
    /// Waits for a good moment to begin, so that frames are ready when packed.
    waits: bool,
}

impl Coder {
    /// `None` where the telephone's own frames pass.
    fn new(telephone: TelephoneAudio, link: SitePath) -> Result<Option<Self>, CodecError> {
        let Some((frames, bitrate_bps)) = link.frames() else { return Ok(None) };
        let wide = telephone.codec == Codec::Opus;
        Ok(Some(Self {
            opus: OpusEncoder::new(frames, bitrate_bps, !wide)?,
            decoder: wide.then(OpusDecoder::new).transpose()?,
            up: Upsampler::default(),
            conceal: LossConcealer::default(),
            sound: Vec::with_capacity(6 * FRAME_SAMPLES),
            silences: 0,
            waits: frames == Frames::Ms60,
        }))
    }
}

/// Turns a telephone's RTP into frames for another site.
#[derive(Debug)]
pub struct Encoder {
    channel: u16,
    telephone: TelephoneAudio,
    link: SitePath,
    frame_steps: u32,
    /// When ticks are, modulo [`PACKING_INTERVAL_MS`].
    phase_ms: u64,
    clock: Option<TelephoneClock>,
    /// What comes next has nothing to do with what came, though it may look so.
    changed: bool,
    /// Where the next frame begins.
    step: u16,
    begins: bool,
    /// Less than a frame, as it came.
    plain: Vec<u8>,
    coder: Option<Coder>,
    keys: KeyReader,
    counters: EncoderCounters,
}

impl Encoder {
    /// `phase_ms`: the peer's bundles are packed when the clock, modulo
    /// [`PACKING_INTERVAL_MS`], is this.
    pub fn new(
        channel: u16,
        telephone: TelephoneAudio,
        link: SitePath,
        phase_ms: u64,
    ) -> Result<Self, CodecError> {
        if !link.carries(telephone.codec) {
            return Err(CodecError::G722);
        }
        Ok(Self {
            channel,
            telephone,
            link,
            frame_steps: Format::of(telephone.codec).frame_steps,
            phase_ms: phase_ms % PACKING_INTERVAL_MS,
            clock: None,
            changed: false,
            step: 0,
            begins: true,
            plain: Vec::new(),
            coder: Coder::new(telephone, link)?,
            keys: KeyReader::default(),
            counters: EncoderCounters::default(),
        })
    }

    /// Its time line begins there: anywhere, so that nothing is taken for what another life
    /// said of the same call.
    #[must_use]
    pub fn from_step(mut self, step: u16) -> Self {
        self.step = step;
        self
    }

    pub fn counters(&self) -> EncoderCounters {
        self.counters
    }

    /// The telephone, the link or the far channel is another one from now on; the
    /// time line and the count of keys go on, so that nothing is taken for old.
    ///
    /// # Errors
    /// As for [`Self::new`]; then nothing has changed.
    pub fn change(
        &mut self,
        channel: u16,
        telephone: TelephoneAudio,
        link: SitePath,
    ) -> Result<(), CodecError> {
        if !link.carries(telephone.codec) {
            return Err(CodecError::G722);
        }
        if (telephone.codec, link) != (self.telephone.codec, self.link) {
            let coder = Coder::new(telephone, link)?;
            self.drop_part();
            self.coder = coder;
            self.link = link;
            self.frame_steps = Format::of(telephone.codec).frame_steps;
            self.begins = true;
            self.changed = true;
        }
        self.telephone = telephone;
        self.channel = channel;
        Ok(())
    }

    /// Whether it codes, and does not only pass on.
    pub fn codes(&self) -> bool {
        self.coder.is_some()
    }

    /// Nothing more comes for now: said once, so that nobody takes it for a loss.
    pub fn pause(&mut self) -> Vec<EncodedItem> {
        let mut out = Vec::new();
        self.fall_silent(&mut out);
        out
    }

    /// What all calls' measured work allows.
    pub fn set_complexity(&mut self, complexity: u8) {
        if let Some(coder) = &mut self.coder {
            coder.opus.set_complexity(complexity);
        }
    }

    /// A packet from the telephone: what is to be said of it.
    pub fn rtp(&mut self, now_ms: u64, packet: &packet::RtpPacket<'_>) -> Vec<EncodedItem> {
        self.counters.packets += 1;
        let mut out = Vec::new();
        let kind = packet.payload_type;
        if self.telephone.event_type == Some(kind) {
            let (ssrc, timestamp, payload) = (packet.ssrc, packet.timestamp, packet.payload);
            let event = Event { ssrc, timestamp, payload, frame_steps: self.frame_steps };
            let key = self.keys.handle_event(self.channel, self.step, event);
            self.counters.keys += u64::from(key.is_some());
            out.extend(key.map(EncodedItem::Key));
        } else if kind == COMFORT_NOISE && kind != self.telephone.payload_type {
            self.fall_silent(&mut out);
        } else if kind == self.telephone.payload_type {
            self.sound(now_ms, packet, &mut out);
        } else {
            self.counters.strange += 1;
        }
        out
    }

    /// In steps of the RTP clock; `None`: no packet of this codec.
    fn length(&self, payload: &[u8]) -> Option<u32> {
        let length = match self.telephone.codec {
            Codec::Pcma | Codec::Pcmu | Codec::G722 => u32::try_from(payload.len()).ok()?,
            Codec::Opus => u32::from(opus_steps(payload)?) * self.frame_steps,
        };
        (1..=STEPS_MAX * self.frame_steps).contains(&length).then_some(length)
    }

    fn sound(&mut self, now_ms: u64, packet: &packet::RtpPacket<'_>, out: &mut Vec<EncodedItem>) {
        let Some(length) = self.length(packet.payload) else {
            self.counters.broken += 1;
            return;
        };
        match self.follows(packet) {
            PacketContinuity::Late => {
                self.counters.late += 1;
                return;
            }
            PacketContinuity::After(0) => {}
            PacketContinuity::After(missing) => self.bridge(missing, out),
            PacketContinuity::Anew => self.begin_anew(now_ms),
        }
        let timestamp = packet.timestamp.wrapping_add(length);
        self.clock = Some(TelephoneClock { ssrc: packet.ssrc, timestamp, last_packet_ms: now_ms });
        match (&self.coder, self.telephone.codec) {
            (Some(_), _) => self.code(now_ms, packet.payload, out),
            (None, Codec::Opus) => {
                let payload = packet.payload.to_vec();
                let body = Body::Sound { codec: audio::Codec::OpusAsIs, payload };
                self.say(body, length / self.frame_steps, out);
            }
            (None, Codec::Pcma) => self.pass(audio::Codec::Pcma, packet.payload, out),
            (None, Codec::Pcmu) => self.pass(audio::Codec::Pcmu, packet.payload, out),
            (None, Codec::G722) => self.pass(audio::Codec::G722, packet.payload, out),
        }
    }

    fn follows(&self, packet: &packet::RtpPacket<'_>) -> PacketContinuity {
        let goes_on = |clock: &TelephoneClock| clock.ssrc == packet.ssrc && !self.changed;
        let Some(clock) = self.clock.filter(goes_on) else {
            return PacketContinuity::Anew;
        };
        let ahead = packet.timestamp.wrapping_sub(clock.timestamp);
        let anew = ANEW_STEPS * self.frame_steps;
        match (ahead, ahead.wrapping_neg()) {
            (ahead, _) if ahead < anew => PacketContinuity::After(ahead),
            (_, back) if back < anew => PacketContinuity::Late,
            _ => PacketContinuity::Anew,
        }
    }

    /// Our time line goes on by the time that passed.
    fn begin_anew(&mut self, now_ms: u64) {
        self.changed = false;
        self.drop_part();
        if let Some(clock) = self.clock {
            self.counters.restarts += 1;
            let passed = now_ms.saturating_sub(clock.last_packet_ms) / audio::STEP_MS;
            self.move_on(u32::try_from(passed).unwrap_or(u32::MAX).max(1));
        }
        self.begins = true;
        self.wait();
    }

    /// Some packets are missing, or the telephone was silent.
    fn bridge(&mut self, missing: u32, out: &mut Vec<EncodedItem>) {
        let steps = missing.div_ceil(self.frame_steps);
        if steps <= FILL_STEPS && self.coder.is_some() {
            for _ in 0..missing / self.frame_steps {
                self.fill(out);
            }
            return;
        }
        let part = u32::try_from(self.plain.len()).unwrap_or(0);
        self.drop_part();
        self.move_on((missing + part).div_ceil(self.frame_steps));
        if steps > FILL_STEPS {
            self.begins = true;
            self.wait();
        }
    }

    fn wait(&mut self) {
        if let Some(coder) = &mut self.coder {
            coder.waits = coder.opus.frames() == Frames::Ms60;
        }
    }

    /// What is less than a frame is given up, and its place on the line passed.
    fn drop_part(&mut self) {
        self.plain.clear();
        let part = self.coder.as_mut().map_or(0, |coder| {
            let part = coder.sound.len().div_ceil(FRAME_SAMPLES);
            coder.sound.clear();
            part
        });
        self.move_on(u32::try_from(part).unwrap_or(0));
    }

    fn move_on(&mut self, steps: u32) {
        let steps = u16::try_from(steps & 0xffff).unwrap_or(0);
        self.step = self.step.wrapping_add(steps);
    }

    fn say(&mut self, body: Body, steps: u32, out: &mut Vec<EncodedItem>) {
        let silence = body == Body::Silence;
        if silence {
            self.counters.silences += 1;
        } else {
            self.counters.frames += 1;
        }
        let (channel, step) = (self.channel, self.step);
        let begins = self.begins && !silence;
        out.push(EncodedItem::Frame(AudioFrame { channel, step, begins, again: false, body }));
        self.begins = silence;
        self.move_on(steps);
    }

    fn fall_silent(&mut self, out: &mut Vec<EncodedItem>) {
        // Comfort noise is said again and again; silence is not.
        if !self.begins {
            self.drop_part();
            self.say(Body::Silence, 1, out);
            // Its place on the line stands for the telephone's next 20 ms; else
            // every pause would put our line further ahead of its clock.
            if let Some(clock) = &mut self.clock {
                clock.timestamp = clock.timestamp.wrapping_add(self.frame_steps);
                clock.last_packet_ms = clock.last_packet_ms.saturating_add(audio::STEP_MS);
            }
        }
    }

    /// Recut to 20 ms, whatever the telephone's packets hold.
    fn pass(&mut self, codec: audio::Codec, payload: &[u8], out: &mut Vec<EncodedItem>) {
        let mut plain = core::mem::take(&mut self.plain);
        plain.extend_from_slice(payload);
        let size = usize::try_from(self.frame_steps).unwrap_or(1);
        let mut pieces = plain.chunks_exact(size);
        for piece in &mut pieces {
            let body = Body::Sound { codec, payload: piece.to_vec() };
            self.say(body, 1, out);
        }
        self.plain = pieces.remainder().to_vec();
    }

    fn fill(&mut self, out: &mut Vec<EncodedItem>) {
        let Some(coder) = &mut self.coder else { return };
        match &mut coder.decoder {
            Some(decoder) => coder.sound.extend(decoder.conceal()),
            None => coder.up.run(&coder.conceal.missing(), &mut coder.sound),
        }
        self.encode(out);
    }

    fn code(&mut self, now_ms: u64, payload: &[u8], out: &mut Vec<EncodedItem>) {
        let into_tick_ms = (now_ms + PACKING_INTERVAL_MS - self.phase_ms) % PACKING_INTERVAL_MS;
        // Three packets from now a frame is ready: this long before its tick.
        let ready_ms = (2 * PACKING_INTERVAL_MS - into_tick_ms - 40) % PACKING_INTERVAL_MS;
        let Some(coder) = &mut self.coder else { return };
        if coder.waits && !READY_DELAY_MS.contains(&ready_ms) && coder.sound.is_empty() {
            // At most two packets of the very beginning.
            let steps = match &coder.decoder {
                Some(_) => u32::from(opus_steps(payload).unwrap_or(1)),
                None => u32::try_from(payload.len()).unwrap_or(0).div_ceil(self.frame_steps),
            };
            coder.waits = steps == 1;
            self.move_on(steps);
            return;
        }
        coder.waits = false;
        let decode = match self.telephone.codec {
            Codec::Pcmu => mu_decode,
            Codec::Pcma | Codec::G722 | Codec::Opus => a_decode,
        };
        match &mut coder.decoder {
            Some(decoder) => match decoder.decode(payload) {
                Ok(sound) => coder.sound.extend(sound),
                Err(_) => {
                    self.counters.broken += 1;
                    coder.sound.extend(decoder.conceal());
                }
            },
            None => {
                let mut sound: Vec<i16> = payload.iter().map(|byte| decode(*byte)).collect();
                for piece in sound.as_chunks_mut().0 {
                    coder.conceal.received(piece);
                }
                coder.up.run(&sound, &mut coder.sound);
            }
        }
        self.encode(out);
    }

    fn encode(&mut self, out: &mut Vec<EncodedItem>) {
        loop {
            let Some(coder) = &mut self.coder else { return };
            let frames = coder.opus.frames();
            let Some(sound) = coder.sound.get(..frames.samples()) else { return };
            let packet = coder.opus.encode(sound);
            coder.sound.drain(..frames.samples());
            let steps = u32::from(frames.steps());
            let codec = match frames {
                Frames::Ms20 => audio::Codec::Opus20,
                Frames::Ms60 => audio::Codec::Opus60,
            };
            match packet {
                Ok(OpusPacket::Sound(payload)) => {
                    coder.silences = 0;
                    self.say(Body::Sound { codec, payload }, steps, out);
                }
                Ok(OpusPacket::Silence) if coder.silences < SILENCE_FRAMES_COUNT => {
                    coder.silences += 1;
                    self.say(Body::Silence, steps, out);
                }
                Ok(OpusPacket::Silence) => self.move_on(steps),
                Err(_) => {
                    self.counters.broken += 1;
                    self.move_on(steps);
                }
            }
        }
    }
}
