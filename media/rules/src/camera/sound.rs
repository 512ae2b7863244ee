//! Packets of sound: how long one lasts, where it lies in time, and AAC in ADTS frames.

use core::ops::Range;

use crate::video::UnitCodec;

/// The rate that all sound is counted in, as Opus does.
pub(super) const SOUND_RATE: u32 = 48_000;
const SAMPLES_PER_MS: u64 = 48;
/// Sound that is further from its time than this is moved or left out.
const DRIFT_MAX_MS: u64 = 200;
pub(super) const AAC_FRAME_SAMPLES: usize = 1_024;
/// The name of AAC with a profile that ADTS lacks, or without a configuration.
pub(super) const OTHER_AAC: &str = "non-LC AAC";
const ADTS_HEADER_BYTES: usize = 7;
/// By their index (ISO/IEC 14496-3 table 1.18).
const AAC_RATES: [u32; 13] = [
    96_000, 88_200, 64_000, 48_000, 44_100, 32_000, 24_000, 22_050, 16_000, 12_000, 11_025, 8_000,
    7_350,
];

/// The length of a packet of Opus or G.711, in samples at 48 kHz.
pub fn sound_samples(codec: UnitCodec, packet: &[u8]) -> Option<u32> {
    match codec {
        UnitCodec::Alaw | UnitCodec::Mulaw => u32::try_from(packet.len()).ok()?.checked_mul(6),
        UnitCodec::Opus => opus_samples(packet),
        _ => None,
    }
}

/// RFC 6716 §3.1.
fn opus_samples(packet: &[u8]) -> Option<u32> {
    let toc = *packet.first()?;
    let config = usize::from(toc >> 3);
    let frame = match config {
        0..=11 => [480, 960, 1_920, 2_880][config % 4],
        12..=15 => [480, 960][config % 2],
        _ => [120, 240, 480, 960][config % 4],
    };
    let frames = match toc & 3 {
        0 => 1,
        1 | 2 => 2,
        _ => u32::from(packet.get(1)? & 0x3f),
    };
    Some(frame * frames).filter(|samples| *samples > 0)
}

/// Lays packets end to end, since a player would click at each millisecond of jitter.
#[derive(Debug, Default)]
pub struct SoundClock {
    end: Option<u64>,
}

impl SoundClock {
    /// The samples at 48 kHz that a packet covers, with the pause before it. `None`: the sound is
    /// ahead of its time, and this packet is left out.
    pub fn place(&mut self, at_ms: u64, samples: u32) -> Option<Range<u64>> {
        let (wanted, drift) = (at_ms * SAMPLES_PER_MS, DRIFT_MAX_MS * SAMPLES_PER_MS);
        let start = self.end.unwrap_or(wanted);
        if start > wanted + drift {
            return None;
        }
        let end = if wanted > start + drift { wanted } else { start } + u64::from(samples);
        self.end = Some(end);
        Some(start..end)
    }
}

/// What an ADTS header needs of an AudioSpecificConfig (ISO/IEC 14496-3 §1.6.2.1).
#[derive(Debug, Clone, Copy)]
pub(super) struct AacConfig {
    profile: u8,
    rate_index: u8,
    channels: u8,
    pub(super) rate: u32,
}

impl AacConfig {
    pub(super) fn read(bytes: &[u8]) -> Option<Self> {
        let [first, second, ..] = *bytes else { return None };
        let profile = match first >> 3 {
            object @ 1..=4 => object - 1,
            // Decoders find the extensions of HE-AAC within its LC core.
            5 | 29 => 1,
            _ => return None,
        };
        let rate_index = ((first & 7) << 1) | (second >> 7);
        let rate = *AAC_RATES.get(usize::from(rate_index))?;
        Some(Self { profile, rate_index, channels: (second >> 3) & 7, rate })
    }

    pub(super) fn adts(self, raw: &[u8]) -> Option<Vec<u8>> {
        // Some cameras leave the header on.
        if take_adts(&mut { raw }).is_some_and(|(frame, _)| frame.len() == raw.len()) {
            return Some(raw.to_vec());
        }
        let length = u16::try_from(raw.len() + ADTS_HEADER_BYTES).ok().filter(|n| *n < 1 << 13)?;
        let header = [
            0xff,
            0xf1,
            (self.profile << 6) | (self.rate_index << 2) | (self.channels >> 2),
            ((self.channels & 3) << 6) | (length >> 11) as u8,
            (length >> 3) as u8,
            ((length as u8 & 7) << 5) | 0x1f,
            0xfc,
        ];
        Some([&header, raw].concat())
    }
}

/// Takes one ADTS frame off the front, and tells its sample rate.
pub(super) fn take_adts<'a>(rest: &mut &'a [u8]) -> Option<(&'a [u8], u32)> {
    let [0xff, 0xf0..=0xff, third, high, middle, low, ..] = **rest else { return None };
    let length = (usize::from(high & 3) << 11) | (usize::from(middle) << 3) | usize::from(low >> 5);
    let rate = *AAC_RATES.get(usize::from((third >> 2) & 15))?;
    let (frame, after) = rest.split_at_checked(length).filter(|_| length > ADTS_HEADER_BYTES)?;
    *rest = after;
    Some((frame, rate))
}
