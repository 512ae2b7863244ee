//! One party's voice between samples and any codec that telephones speak, for recordings and for
//! what is mixed into a call. It conceals no loss.

use std::fmt;

use audio_codec::Encoder as _;
use audio_codec::g722::{G722Decoder, G722Encoder};
use weir_media_rules::sip::sdp::PayloadKind;

use super::g711;
use super::libopus::{Frames, OpusDecoder, OpusEncoder, OpusPacket};
use super::resample::{Downsampler, Upsampler};

const OPUS_BITRATE_BPS: i32 = 24_000;

/// To samples at 8 kHz, or at 16.
#[derive(Default)]
pub(crate) struct VoiceDecoder {
    is_wide: bool,
    g722: Option<Box<G722Decoder>>,
    opus: Option<OpusDecoder>,
    up: Upsampler,
    down: Downsampler,
}

impl fmt::Debug for VoiceDecoder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("VoiceDecoder").finish_non_exhaustive()
    }
}

impl VoiceDecoder {
    pub(crate) fn new(is_wide: bool) -> Self {
        Self { is_wide, ..Self::default() }
    }

    /// Nothing for what cannot be decoded.
    pub(crate) fn decode(&mut self, kind: PayloadKind, payload: &[u8]) -> Vec<i16> {
        let (samples, is_wide) = match kind {
            PayloadKind::Pcma => (payload.iter().copied().map(g711::a_decode).collect(), false),
            PayloadKind::Pcmu => (payload.iter().copied().map(g711::mu_decode).collect(), false),
            PayloadKind::G722 => {
                let mut samples = vec![0; 2 * payload.len()];
                let decoder = self.g722.get_or_insert_with(|| Box::new(G722Decoder::new()));
                let len = decoder.decode_frame_into(payload, &mut samples).unwrap_or_default();
                samples.truncate(len);
                (samples, true)
            }
            PayloadKind::Opus => {
                self.opus = self.opus.take().or_else(|| OpusDecoder::new().ok());
                let decoded = self.opus.as_mut().and_then(|opus| opus.decode(payload).ok());
                (decoded.unwrap_or_default(), true)
            }
            PayloadKind::Event => (Vec::new(), self.is_wide),
        };
        let mut resampled = Vec::new();
        match (is_wide, self.is_wide) {
            (false, true) => self.up.run(&samples, &mut resampled),
            (true, false) => self.down.run(&samples, &mut resampled),
            _ => return samples,
        }
        resampled
    }
}

/// From 20 ms at 8 kHz.
#[derive(Default)]
pub(crate) struct VoiceEncoder {
    g722: Option<Box<G722Encoder>>,
    opus: Option<OpusEncoder>,
    up: Upsampler,
}

impl fmt::Debug for VoiceEncoder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("VoiceEncoder").finish_non_exhaustive()
    }
}

impl VoiceEncoder {
    /// `None`: nothing is to be sent.
    pub(crate) fn encode(&mut self, kind: PayloadKind, samples: &[i16]) -> Option<Vec<u8>> {
        let mut wide = Vec::new();
        match kind {
            PayloadKind::Pcma => Some(samples.iter().copied().map(g711::a_encode).collect()),
            PayloadKind::Pcmu => Some(samples.iter().copied().map(g711::mu_encode).collect()),
            PayloadKind::G722 => {
                self.up.run(samples, &mut wide);
                let mut payload = vec![0; samples.len()];
                let encoder = self.g722.get_or_insert_with(|| Box::new(G722Encoder::new()));
                encoder.encode_into(&wide, &mut payload).ok().map(|_| payload)
            }
            PayloadKind::Opus => {
                self.up.run(samples, &mut wide);
                let start = || OpusEncoder::new(Frames::Ms20, OPUS_BITRATE_BPS, true).ok();
                self.opus = self.opus.take().or_else(start);
                match self.opus.as_mut()?.encode(&wide).ok()? {
                    OpusPacket::Sound(payload) => Some(payload),
                    OpusPacket::Silence => None,
                }
            }
            PayloadKind::Event => None,
        }
    }
}
