//! What is sent once before a page: the PIN of a loudspeaker that was dialled, and the chime.

use std::collections::VecDeque;
use std::f32::consts::TAU;
use std::fmt;

use bytes::Bytes;
use weir_media_rules::dtmf::{code, tone};
use weir_media_rules::paging::VoiceFrame;
use weir_model::directory::Codec;

use crate::audio::chime;
use crate::codec::VoiceEncoder;
use crate::codec::format::{FRAME_MS, Format};

/// A key sounds 160 ms, and 140 ms follow: mobile networks swallow quicker ones.
const KEY_FRAMES: u16 = 8;
const GAP_FRAMES: u16 = 7;
/// RFC 4733 §2.5.1.4.
const END_PACKETS: u16 = 3;
/// What a comma stands for.
const PAUSE_FRAMES: u16 = 50;
/// About -9 dBm0 for each of the two tones, as an amplitude and as an event says it.
const TONE_LEVEL: f32 = 8_000.0;
const EVENT_VOLUME: u8 = 9;

#[derive(Clone)]
pub(super) enum PreambleFrame {
    Sound(Bytes),
    /// RFC 4733. `age`: frames since the key was pressed, whose timestamp it bears.
    Event {
        payload_type: u8,
        payload: [u8; 4],
        age: u16,
    },
}

/// The PIN and the chime that are sent once before a page.
pub(crate) struct Preamble {
    format: Format,
    encoder: VoiceEncoder,
    pub(super) frames: VecDeque<PreambleFrame>,
}

/// Without the PIN.
impl fmt::Debug for Preamble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Preamble(..)")
    }
}

impl Preamble {
    pub(crate) fn new(codec: Codec) -> Self {
        Self {
            format: Format::of(codec),
            encoder: VoiceEncoder::default(),
            frames: VecDeque::new(),
        }
    }

    /// How long [`Self::dial`] takes.
    pub(crate) fn dial_ms(keys: &str) -> u32 {
        let frames = |key| if code(key).is_some() { KEY_FRAMES + GAP_FRAMES } else { PAUSE_FRAMES };
        keys.chars().map(|key| u32::from(frames(key)) * FRAME_MS).sum()
    }

    pub(crate) fn chime(&mut self) {
        chime().iter().for_each(|frame| self.sound(frame));
    }

    /// What is no key is a pause of a second. Without `event_type` keys are tones.
    pub(crate) fn dial(&mut self, keys: &str, event_type: Option<u8>) {
        for key in keys.chars() {
            match (code(key).zip(tone::frequencies(key)), event_type) {
                (None, _) => self.silence(PAUSE_FRAMES),
                (Some((code, _)), Some(payload_type)) => self.event(code, payload_type),
                (Some((_, tones)), None) => self.tones(tones),
            }
        }
    }

    fn event(&mut self, code: u8, payload_type: u8) {
        let ending = KEY_FRAMES - 1;
        for age in 0..ending + END_PACKETS {
            let [high, low] = ((age + 1).min(KEY_FRAMES) * 160).to_be_bytes();
            let flags = u8::from(age >= ending) << 7 | EVENT_VOLUME;
            let payload = [code, flags, high, low];
            self.frames.push_back(PreambleFrame::Event { payload_type, payload, age });
        }
        self.silence(GAP_FRAMES + 1 - END_PACKETS);
    }

    fn tones(&mut self, tones: [f32; 2]) {
        let sample = |n: usize| {
            let wave = |hz: f32| (TAU * hz * n as f32 / 8_000.0).sin();
            (tones.map(wave).iter().sum::<f32>() * TONE_LEVEL) as i16
        };
        for at in 0..usize::from(KEY_FRAMES) {
            self.sound(&std::array::from_fn(|n| sample(at * 160 + n)));
        }
        self.silence(GAP_FRAMES);
    }

    fn silence(&mut self, frames: u16) {
        (0..frames).for_each(|_| self.sound(&[0; 160]));
    }

    fn sound(&mut self, frame: &VoiceFrame) {
        let payload = self.encoder.encode(self.format.kind(), frame);
        self.frames.extend(payload.map(|payload| PreambleFrame::Sound(payload.into())));
    }
}
