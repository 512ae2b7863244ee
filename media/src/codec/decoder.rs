//! One direction of one call on its way in: frames become the RTP of the telephone
//! at this end, one packet every 20 ms with a sequence and a clock that go on,
//! whatever the link lost. Keys become RFC 4733 again. Refuses frames that this
//! telephone's codec cannot be made of, and counts them.

use std::collections::VecDeque;

use weir_media_rules::intersite::audio;
use weir_media_rules::intersite::audio::{
    Arrived, AudioFrame, Body, JitterConfig, JitterCounters, PlayoutBuffer, PlayoutPiece,
    RemoteKeyPress,
};
use weir_model::directory::Codec;

use super::conceal::{FRAME_SAMPLES as NARROW, LossConcealer};
use super::encoder::PACKING_INTERVAL_MS;
use super::format::Format;
use super::keys::KeyPlayer;
use super::laws;
use super::libopus::{CodecError, FRAME_SAMPLES, Frames, OpusDecoder, OpusEncoder, OpusPacket};
use super::path::{SitePath, TelephoneAudio};
use super::resample::Downsampler;
use super::stretch::TimeStretcher;
use crate::packet;
use crate::packet::RandomStart;

/// Towards a telephone that speaks Opus, on its own network.
const LOCAL_BPS: i32 = 24_000;
/// Over a satellite frames go twice until losses are known. A listener begins late enough for
/// the second sending, also of a frame that just missed its bundle, and for arrivals that are
/// uneven by less than a step.
const SATELLITE_DELAY_MS: u64 =
    audio::copy_delay_ms(PACKING_INTERVAL_MS) + PACKING_INTERVAL_MS + audio::STEP_MS;
/// The codec's own noise fills a silence for so many pieces after the last frame.
const NOISE_PIECES: u32 = 25;
/// Ticks of a stall whose sound is looked for and thrown away; longer ones left nothing.
const LEFT_OUT_MAX: u64 = 500;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct DecoderCounters {
    pub packets: u64,
    /// Frames of a codec that this telephone's cannot be made of, or broken ones.
    pub strange: u64,
    pub keys: u64,
    /// Keys for a telephone that knows no events, or more than can wait.
    pub keys_dropped: u64,
}

#[derive(Debug, Clone)]
struct Coded {
    codec: audio::Codec,
    payload: Vec<u8>,
}

/// What 20 ms sound like.
#[expect(clippy::large_enum_variant, reason = "lives for one tick; a box would be an allocation")]
enum Sound {
    /// In the telephone's own codec.
    Plain(Vec<u8>),
    Wide([i16; FRAME_SAMPLES]),
    Narrow([i16; NARROW]),
    Nothing,
}

/// Turns frames from another site into RTP for the local telephone.
#[derive(Debug)]
pub struct Decoder {
    telephone: TelephoneAudio,
    format: Format,
    ssrc: u32,
    seq: u16,
    timestamp: u32,
    /// The next packet of sound comes after none.
    marker: bool,
    jitter: PlayoutBuffer<Coded>,
    late_told: u64,
    opus: Option<OpusDecoder>,
    /// Towards a telephone that speaks Opus.
    encoder: Option<OpusEncoder>,
    down: Downsampler,
    conceal: LossConcealer<NARROW>,
    /// What is given to a telephone that G.711 came for, and of the node's codec.
    narrow_stretch: TimeStretcher<NARROW>,
    wide_stretch: TimeStretcher<FRAME_SAMPLES>,
    /// The rest of a frame of several pieces.
    wide: VecDeque<[i16; FRAME_SAMPLES]>,
    plain: VecDeque<Vec<u8>>,
    quiet_pieces: u32,
    /// The last frame was in the node's codec.
    was_wide: bool,
    keys: KeyPlayer,
    counters: DecoderCounters,
}

impl Decoder {
    /// `first`: where its RTP begins, at random.
    pub fn new(
        telephone: TelephoneAudio,
        link: SitePath,
        first: RandomStart,
    ) -> Result<Self, CodecError> {
        if !link.carries(telephone.codec) {
            return Err(CodecError::G722);
        }
        let coded = link.frames().is_some();
        let delays = match link {
            // A cable has no excuse for a gap: a busy host's late wake-ups must fit.
            SitePath::Terrestrial => JitterConfig { start_ms: 40, least_ms: 40, max_ms: 400 },
            SitePath::Thin { .. } => JitterConfig::default(),
            SitePath::Satellite { .. } => {
                JitterConfig { start_ms: SATELLITE_DELAY_MS, ..JitterConfig::default() }
            }
        };
        let mut decoder = Self {
            telephone,
            format: Format::of(telephone.codec),
            ssrc: first.ssrc,
            seq: first.seq,
            timestamp: first.timestamp,
            marker: true,
            jitter: PlayoutBuffer::new(delays),
            late_told: 0,
            opus: None,
            encoder: None,
            down: Downsampler::default(),
            conceal: LossConcealer::default(),
            narrow_stretch: TimeStretcher::default(),
            wide_stretch: TimeStretcher::default(),
            wide: VecDeque::new(),
            plain: VecDeque::new(),
            quiet_pieces: NOISE_PIECES,
            was_wide: false,
            keys: KeyPlayer::default(),
            counters: DecoderCounters::default(),
        };
        if coded {
            decoder.prepare(telephone.codec)?;
        }
        Ok(decoder)
    }

    /// What frames of ours ask for, towards such a telephone.
    fn prepare(&mut self, towards: Codec) -> Result<(), CodecError> {
        if towards == Codec::Opus && self.encoder.is_none() {
            self.encoder = Some(OpusEncoder::new(Frames::Ms20, LOCAL_BPS, false)?);
        }
        if self.opus.is_none() {
            self.opus = Some(OpusDecoder::new()?);
        }
        Ok(())
    }

    /// The telephone or the link is another one from now on; its RTP and what is
    /// known of arrivals go on.
    ///
    /// # Errors
    /// As for [`Self::new`]; then nothing has changed.
    pub fn change(&mut self, telephone: TelephoneAudio, link: SitePath) -> Result<(), CodecError> {
        if !link.carries(telephone.codec) {
            return Err(CodecError::G722);
        }
        if link.frames().is_some() {
            self.prepare(telephone.codec)?;
        }
        if telephone.codec != self.telephone.codec {
            self.format = Format::of(telephone.codec);
            self.plain.clear();
            self.conceal = LossConcealer::default();
            self.narrow_stretch = TimeStretcher::default();
            self.marker = true;
        }
        self.telephone = telephone;
        Ok(())
    }

    pub fn counters(&self) -> DecoderCounters {
        self.counters
    }

    pub fn jitter(&self) -> JitterCounters {
        self.jitter.counters()
    }

    /// How long frames wait here.
    pub fn delay_ms(&self, now_ms: u64) -> Option<u64> {
        self.jitter.delay_ms(now_ms)
    }

    /// Frames that came too late since this was asked last: for the report.
    pub fn late(&mut self) -> u16 {
        let late = self.jitter.counters().late;
        let since = late.saturating_sub(self.late_told);
        self.late_told = late;
        u16::try_from(since).unwrap_or(u16::MAX)
    }

    pub fn frame(&mut self, now_ms: u64, frame: AudioFrame) {
        let steps = frame.steps().unwrap_or(1);
        let (step, again) = (frame.step, frame.again);
        let sound = match frame.body {
            Body::Silence => None,
            Body::Sound { codec, payload } if self.takes(codec) => Some(Coded { codec, payload }),
            Body::Sound { .. } => {
                self.counters.strange += 1;
                return;
            }
        };
        self.jitter.push(now_ms, Arrived { step, steps, again, sound });
    }

    /// A second sending of what had come.
    pub fn again(&mut self, now_ms: u64, step: u16) {
        self.jitter.again(now_ms, step);
    }

    pub fn key(&mut self, press: RemoteKeyPress) {
        if self.telephone.event_type.is_some() && self.keys.press(press) {
            self.counters.keys += u64::from(press.end);
        } else {
            self.counters.keys_dropped += 1;
        }
    }

    /// Every 20 ms: the packet for the telephone replaces what `into` held;
    /// `false` when there is none.
    pub fn tick(&mut self, now_ms: u64, into: &mut Vec<u8>) -> bool {
        let sounded = self.jitter.pull(now_ms);
        let is_longer = matches!(sounded.piece, PlayoutPiece::Longer);
        let sound = self.piece(sounded.piece);
        let sound = match sounded.squeezed {
            Some(second) => {
                let second = self.piece(second);
                self.shorter(sound, second)
            }
            None if is_longer => sound,
            None => self.next(sound),
        };
        let payload = self.payload(sound);
        let timestamp = self.timestamp;
        self.timestamp = timestamp.wrapping_add(self.format.frame_steps);
        let key = self.keys.tick(timestamp, self.format.frame_steps);
        if let (Some(reported), Some(payload_type)) = (key, self.telephone.event_type) {
            self.marker = true;
            self.write(payload_type, reported.marker, reported.timestamp, &reported.payload, into);
            return true;
        }
        let Some(payload) = payload else {
            self.marker = true;
            return false;
        };
        let marker = core::mem::replace(&mut self.marker, false);
        self.write(self.telephone.payload_type, marker, timestamp, &payload, into);
        true
    }

    /// So many times 20 ms nobody asked: the telephone's clock went on meanwhile.
    pub(crate) fn skip(&mut self, ticks: u64) {
        // Clocks wrap; what lies above counts for nothing.
        let steps = ticks.wrapping_mul(u64::from(self.format.frame_steps)) & u64::from(u32::MAX);
        self.timestamp = self.timestamp.wrapping_add(u32::try_from(steps).unwrap_or(0));
        self.marker = true;
    }

    /// So many ticks after a stall, the first at `from_ms`, that nobody will hear. What would
    /// have sounded then is gone, or the listener would hear everything later from now on.
    pub(crate) fn leave_out(&mut self, from_ms: u64, ticks: u64) {
        self.skip(ticks);
        for n in ticks.saturating_sub(LEFT_OUT_MAX)..ticks {
            let _unheard = self.jitter.pull(from_ms + n * audio::STEP_MS);
        }
    }

    fn write(
        &mut self,
        payload_type: u8,
        marker: bool,
        timestamp: u32,
        payload: &[u8],
        into: &mut Vec<u8>,
    ) {
        let (seq, ssrc) = (self.seq, self.ssrc);
        packet::RtpPacket { marker, payload_type, seq, timestamp, ssrc, payload }.write(into);
        self.seq = seq.wrapping_add(1);
        self.counters.packets += 1;
    }

    fn is_g711(&self) -> bool {
        matches!(self.telephone.codec, Codec::Pcma | Codec::Pcmu)
    }

    fn takes(&mut self, codec: audio::Codec) -> bool {
        match codec {
            // The other end may have judged the link to be thin before this one.
            audio::Codec::Opus60 | audio::Codec::Opus20 => {
                let towards = self.telephone.codec;
                towards != Codec::G722 && self.prepare(towards).is_ok()
            }
            audio::Codec::Pcma | audio::Codec::Pcmu => self.is_g711(),
            audio::Codec::G722 => self.telephone.codec == Codec::G722,
            audio::Codec::OpusAsIs => self.telephone.codec == Codec::Opus,
        }
    }

    fn piece(&mut self, piece: PlayoutPiece<Coded>) -> Sound {
        match piece {
            PlayoutPiece::Frame { sound, skip } => {
                self.quiet_pieces = 0;
                self.open(sound, skip);
                self.next_of_frame()
            }
            PlayoutPiece::Rest => self.next_of_frame(),
            PlayoutPiece::Conceal => self.made_up(),
            // The codec is not told: it would take the next frame for another one's successor.
            PlayoutPiece::Longer if self.was_wide => Sound::Wide(self.wide_stretch.longer()),
            PlayoutPiece::Longer if self.is_g711() => Sound::Narrow(self.narrow_stretch.longer()),
            PlayoutPiece::Longer => Sound::Nothing,
            PlayoutPiece::Silence => {
                self.quiet_pieces = self.quiet_pieces.saturating_add(1);
                let noise = self.was_wide && self.quiet_pieces < NOISE_PIECES;
                if noise { self.made_up() } else { Sound::Nothing }
            }
        }
    }

    /// Takes a frame apart into pieces.
    fn open(&mut self, coded: Coded, skip: u8) {
        self.wide.clear();
        self.plain.clear();
        let Coded { codec, payload } = coded;
        // It waited while the telephone changed.
        if !self.takes(codec) {
            self.counters.strange += 1;
            return;
        }
        let is_wide = matches!(codec, audio::Codec::Opus60 | audio::Codec::Opus20);
        if is_wide != self.was_wide {
            self.was_wide = is_wide;
            // What waits of the other kind would be heard after what follows it.
            (self.narrow_stretch, self.wide_stretch) = <_>::default();
        }
        match codec {
            audio::Codec::Opus60 | audio::Codec::Opus20 => {
                let decoded = self.opus.as_mut().map(|opus| opus.decode(&payload));
                match decoded {
                    Some(Ok(sound)) => self.wide.extend(sound.as_chunks::<FRAME_SAMPLES>().0),
                    Some(Err(_)) | None => self.counters.strange += 1,
                }
                self.wide.drain(..usize::from(skip).min(self.wide.len()));
            }
            audio::Codec::OpusAsIs => {
                // One packet, whatever it holds; its time cannot be cut.
                self.plain.push_back(payload);
            }
            audio::Codec::Pcma | audio::Codec::Pcmu | audio::Codec::G722 => {
                let pieces = payload.chunks_exact(NARROW).skip(usize::from(skip));
                let towards = self.telephone.codec;
                self.plain.extend(pieces.map(|piece| laws::recoded(codec, towards, piece)));
            }
        }
    }

    fn next_of_frame(&mut self) -> Sound {
        if let Some(wide) = self.wide.pop_front() {
            return Sound::Wide(wide);
        }
        match self.plain.pop_front() {
            Some(plain) if self.is_g711() => self.joined(plain),
            Some(plain) => Sound::Plain(plain),
            None => Sound::Nothing,
        }
    }

    /// After made-up pieces a real one is joined to them; otherwise it passes
    /// as it came.
    fn joined(&mut self, plain: Vec<u8>) -> Sound {
        let Some(mut piece) = laws::decoded(self.telephone.codec, &plain) else {
            return Sound::Nothing;
        };
        let before = piece;
        self.conceal.received(&mut piece);
        if piece == before { Sound::Plain(plain) } else { Sound::Narrow(piece) }
    }

    fn made_up(&mut self) -> Sound {
        let narrow = self.is_g711();
        match &mut self.opus {
            Some(opus) if self.was_wide => Sound::Wide(opus.conceal()),
            _ if narrow => Sound::Narrow(self.conceal.missing()),
            // The telephone's own decoder does it best.
            _ => Sound::Nothing,
        }
    }

    fn narrow(&self, sound: &Sound) -> Option<[i16; NARROW]> {
        match sound {
            Sound::Narrow(piece) => Some(*piece),
            Sound::Plain(plain) => laws::decoded(self.telephone.codec, plain),
            Sound::Wide(_) | Sound::Nothing => None,
        }
    }

    /// What follows, the delay staying as it is: as it came, when nothing waits.
    fn next(&mut self, sound: Sound) -> Sound {
        if let Some(piece) = self.narrow(&sound) {
            let next = self.narrow_stretch.next(&piece);
            return if next == piece { sound } else { Sound::Narrow(next) };
        }
        match sound {
            Sound::Wide(piece) => Sound::Wide(self.wide_stretch.next(&piece)),
            Sound::Nothing => {
                let wide = self.wide_stretch.end().map(Sound::Wide);
                wide.or_else(|| self.narrow_stretch.end().map(Sound::Narrow)).unwrap_or(sound)
            }
            Sound::Plain(_) | Sound::Narrow(_) => sound,
        }
    }

    /// Two pieces in the time of one.
    fn shorter(&mut self, first: Sound, second: Sound) -> Sound {
        if let (Some(first), Some(second)) = (self.narrow(&first), self.narrow(&second)) {
            return Sound::Narrow(self.narrow_stretch.shorter(&first, &second));
        }
        match (first, second) {
            (Sound::Wide(first), Sound::Wide(second)) => {
                Sound::Wide(self.wide_stretch.shorter(&first, &second))
            }
            (first, Sound::Nothing) => self.next(first),
            (_, second) => self.next(second),
        }
    }

    fn payload(&mut self, sound: Sound) -> Option<Vec<u8>> {
        match sound {
            Sound::Plain(plain) => Some(plain),
            Sound::Narrow(piece) => {
                self.is_g711().then(|| laws::encoded(self.telephone.codec, &piece))
            }
            Sound::Wide(piece) if self.is_g711() => {
                let mut narrow = Vec::with_capacity(NARROW);
                self.down.run(&piece, &mut narrow);
                Some(laws::encoded(self.telephone.codec, &narrow))
            }
            Sound::Wide(piece) => match self.encoder.as_mut()?.encode(&piece) {
                Ok(OpusPacket::Sound(payload)) => Some(payload),
                Ok(OpusPacket::Silence) | Err(_) => None,
            },
            Sound::Nothing => self.format.silence.map(|byte| vec![byte; NARROW]),
        }
    }
}
