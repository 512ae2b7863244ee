//! Keys that one side told by INFO, in the form that the other side takes: events (RFC 4733)
//! or two tones. They take the place of sound that passes, so that they keep its time and
//! need no clock. Refuses to keep keys for a side that hears nothing.

use std::collections::VecDeque;
use std::f32::consts::TAU;

use weir_media_rules::dtmf::{DtmfFormat, code, tone};
use weir_media_rules::intersite::audio::RemoteKeyPress;
use weir_media_rules::sip::sdp::PayloadKind;

use crate::codec::KeyPlayer;
use crate::codec::g711::{a_encode, mu_encode};

/// The size of an RTP header without optional fields.
const HEADER_BYTES: usize = 12;
const EVENT_BYTES: usize = 4;
/// A key lasts at least so long, however short it was (ITU-T Q.24 wants 40 ms), and at most.
const KEY_DURATION_MS: std::ops::RangeInclusive<u32> = 80..=1_000;
const STEP_MS: u32 = 20;
/// Silence between two tones.
const PAUSE_SAMPLES: u32 = 800;
/// Waiting to be heard.
const KEYS_WAITING_MAX: usize = 32;
/// The level of each tone, as a 16-bit amplitude: about -9 dBm0.
const LEVEL: f32 = 8_000.0;
const RATE: f32 = 8_000.0;

/// A key that was pressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PressedKey {
    pub digit: char,
    pub duration_ms: u32,
    /// What the other side takes.
    pub form: DtmfFormat,
}

#[derive(Debug, Clone, Copy)]
struct Tone {
    low: f32,
    high: f32,
    samples: u32,
    at: u32,
}

/// Towards one side.
#[derive(Debug, Default)]
pub(super) struct DtmfSender {
    events: KeyPlayer,
    event_type: u8,
    /// Some are left to be told.
    events_left: u32,
    tones: VecDeque<Tone>,
}

impl DtmfSender {
    pub(super) fn press(&mut self, key: PressedKey) {
        let duration_ms = key.duration_ms.clamp(*KEY_DURATION_MS.start(), *KEY_DURATION_MS.end());
        let Some(number) = code(key.digit) else { return };
        match key.form {
            DtmfFormat::Event { payload_type } => {
                let duration_steps = u8::try_from(duration_ms / STEP_MS).unwrap_or(u8::MAX);
                let press = RemoteKeyPress {
                    channel: 0,
                    key: number,
                    end: true,
                    held_steps: duration_steps,
                };
                self.event_type = payload_type;
                if self.events.press(press) {
                    self.events_left += 1;
                }
            }
            DtmfFormat::Tone => {
                let tone =
                    tone::frequencies(key.digit).filter(|_| self.tones.len() < KEYS_WAITING_MAX);
                let samples = duration_ms * 8;
                let tone = tone.map(|[low, high]| Tone { low, high, samples, at: 0 });
                self.tones.extend(tone);
            }
        }
    }

    /// Nobody hears them.
    pub(super) fn clear(&mut self) {
        if self.events_left > 0 || !self.tones.is_empty() {
            *self = Self::default();
        }
    }

    /// Puts a key in the place of a packet's sound, which is `payload` bytes long; the packet's
    /// new length. `None`: it passes as it is.
    pub(super) fn play(
        &mut self,
        kind: PayloadKind,
        payload: usize,
        datagram: &mut [u8],
    ) -> Option<usize> {
        if self.events_left > 0 {
            return self.event(kind, payload, datagram);
        }
        let encode = match kind {
            PayloadKind::Pcma => a_encode,
            PayloadKind::Pcmu => mu_encode,
            PayloadKind::G722 | PayloadKind::Opus | PayloadKind::Event => return None,
        };
        let tone = self.tones.front_mut()?;
        let sound = datagram.get_mut(HEADER_BYTES..HEADER_BYTES + payload)?;
        for byte in sound {
            *byte = encode(tone.sample());
        }
        if tone.at >= tone.samples + PAUSE_SAMPLES {
            self.tones.pop_front();
        }
        plain(datagram)?;
        Some(HEADER_BYTES + payload)
    }

    fn event(&mut self, kind: PayloadKind, payload: usize, datagram: &mut [u8]) -> Option<usize> {
        let steps = match kind {
            PayloadKind::Opus => 960,
            PayloadKind::Event => return None,
            PayloadKind::Pcma | PayloadKind::Pcmu | PayloadKind::G722 => {
                u32::try_from(payload).unwrap_or(160)
            }
        };
        let timestamp = datagram.get(4..8)?.as_array::<4>().copied().map(u32::from_be_bytes)?;
        let digits = self.events.tick(timestamp, steps);
        let Some(digits) = digits else {
            // Between two of them; after the last, sound passes again.
            self.events_left = if self.events.is_idle() { 0 } else { self.events_left };
            return None;
        };
        plain(datagram)?;
        *datagram.get_mut(1)? = u8::from(digits.marker) << 7 | (self.event_type & 0x7f);
        datagram.get_mut(4..8)?.copy_from_slice(&digits.timestamp.to_be_bytes());
        datagram
            .get_mut(HEADER_BYTES..HEADER_BYTES + EVENT_BYTES)?
            .copy_from_slice(&digits.payload);
        Some(HEADER_BYTES + EVENT_BYTES)
    }
}

/// Nothing lies between the head and what was written behind it.
fn plain(datagram: &mut [u8]) -> Option<()> {
    *datagram.first_mut()? = 0x80;
    Some(())
}

impl Tone {
    /// The next sample; silence after its end.
    #[expect(clippy::cast_possible_truncation, reason = "twice the level fits")]
    fn sample(&mut self) -> i16 {
        let at = self.at;
        self.at += 1;
        if at >= self.samples {
            return 0;
        }
        let time = at as f32 / RATE;
        (LEVEL * ((TAU * self.low * time).sin() + (TAU * self.high * time).sin())) as i16
    }
}
