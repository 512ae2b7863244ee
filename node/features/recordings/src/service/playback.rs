//! A recording as one WAV file, made from its parts whenever it is read: whoever called on the
//! left, all others on the right. Any stretch of it can be had without the rest.

use std::io;
use std::ops::Range;

use serde::Serialize;
use weir_consensus::blob::{BlobId, BlobReader};
use weir_media::recording::{Mixdown, PARTIES_MAX, Recording};
use weir_model::id::{Hash, RecordId};

use super::{RecordingError, Recordings, blob_id};

const HEADER_BYTES: u64 = 44;
/// Two channels of 16 bits.
const FRAME_BYTES: u64 = 4;
/// So much is made at a time, always from the same beginnings: the same bytes for every request.
const WINDOW_MS: u64 = 5_000;
/// A WAV file holds 4 GiB.
const DURATION_MAX_MS: u64 = 18 * 3_600_000;
/// Each takes a file descriptor.
const PARTS_MAX: usize = 256;
/// Most peaks in a waveform. In a long recording each samples half a second only.
const PEAKS_MAX: u64 = 600;
const PEAK_WINDOW_MS: u64 = 500;
const PEAK_STEP_MS: u64 = 20;

/// Where a part stands in its recording.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct PartLayout {
    pub(crate) sha256: Hash,
    pub(crate) offset_ms: u64,
    pub(crate) ms: u64,
    /// For each party, whether it is heard on the left channel.
    pub(crate) is_left: [bool; PARTIES_MAX],
    pub(crate) is_wide: bool,
}

/// A recording as one WAV file. Its methods block on the disk.
#[derive(Debug)]
pub(crate) struct Playback {
    pub(crate) parts: Vec<(PartLayout, BlobReader)>,
    pub(crate) ms: u64,
}

impl Playback {
    pub(crate) fn new(parts: Vec<(PartLayout, BlobReader)>, ms: u64) -> Self {
        Self { parts, ms: ms.min(DURATION_MAX_MS) }
    }

    fn is_wide(&self) -> bool {
        self.parts.iter().any(|(part, _)| part.is_wide)
    }

    fn bytes_per_ms(&self) -> u64 {
        Mixdown::frames_per_ms(self.is_wide()) * FRAME_BYTES
    }

    pub(crate) fn bytes(&self) -> u64 {
        HEADER_BYTES + self.ms * self.bytes_per_ms()
    }

    fn mixdown(&self, window_ms: Range<u64>) -> io::Result<Mixdown> {
        let mut mixdown = Mixdown::new(window_ms.clone(), self.is_wide());
        for (part, reader) in &self.parts {
            if part.offset_ms < window_ms.end
                && window_ms.start < part.offset_ms.saturating_add(part.ms)
            {
                let (from_ms, to_ms) = mixdown.needs(part.offset_ms);
                mixdown.add(&reader.between(from_ms, to_ms)?, part.offset_ms, part.is_left);
            }
        }
        Ok(mixdown)
    }

    fn header(&self) -> Vec<u8> {
        let number = |value: u64| u32::try_from(value).unwrap_or(u32::MAX).to_le_bytes();
        let per_second = self.bytes_per_ms() * 1_000;
        let fields: [&[u8]; 11] = [
            b"RIFF",
            &number(self.bytes() - 8),
            b"WAVEfmt ",
            &number(16),
            // PCM, two channels.
            &[1, 0, 2, 0],
            &number(per_second / FRAME_BYTES),
            &number(per_second),
            // Bytes of a frame, bits of a sample.
            &[4, 0],
            &[16, 0],
            b"data",
            &number(self.bytes() - HEADER_BYTES),
        ];
        fields.concat()
    }

    /// The file from `offset` on, up to the end of a window; empty behind its end.
    pub(crate) fn read(&self, offset: u64) -> io::Result<Vec<u8>> {
        let behind = |bytes: Vec<u8>, skipped: u64| {
            bytes.get(usize::try_from(skipped).unwrap_or(usize::MAX)..).unwrap_or_default().to_vec()
        };
        let Some(offset) = offset.checked_sub(HEADER_BYTES) else {
            return Ok(behind(self.header(), offset));
        };
        let from_ms = offset / self.bytes_per_ms() / WINDOW_MS * WINDOW_MS;
        let mixdown = self.mixdown(from_ms..self.ms.min(from_ms + WINDOW_MS))?;
        let bytes = mixdown.frames().flatten().flat_map(i16::to_le_bytes).collect();
        Ok(behind(bytes, offset - from_ms * self.bytes_per_ms()))
    }

    /// The loudest of each stretch, from 0 to 255: left, and right.
    pub(crate) fn peaks(&self) -> io::Result<[Vec<u8>; 2]> {
        let count = self.ms.div_ceil(PEAK_STEP_MS).min(PEAKS_MAX);
        let mut peaks = [Vec::new(), Vec::new()];
        for nth in 0..count {
            let [from_ms, to_ms] = [nth, nth + 1].map(|nth| self.ms * nth / count);
            let mixdown = self.mixdown(from_ms..to_ms.min(from_ms + PEAK_WINDOW_MS))?;
            for (channel, peaks) in peaks.iter_mut().enumerate() {
                let loudest = mixdown.frames().map(|frame| frame[channel].unsigned_abs()).max();
                peaks.push(u8::try_from(loudest.unwrap_or(0) >> 7).unwrap_or(u8::MAX));
            }
        }
        Ok(peaks)
    }
}

pub(crate) fn layouts(id: RecordId, recording: &Recording) -> Vec<(BlobId, PartLayout)> {
    let left = recording.parties().into_iter().next().map(|party| party.who.number);
    let layouts = recording.parts().filter_map(|part| {
        let saved = part.saved.as_ref()?;
        let number = |nth: usize| part.parties.get(nth).map(|party| &party.number);
        // Once numbers are erased, both read alike.
        let first = number(0) == left.as_ref();
        let layout = PartLayout {
            sha256: saved.sha256,
            offset_ms: part.began.since(recording.began()),
            ms: saved.ms.into(),
            is_left: [first, !first && number(1) == left.as_ref()],
            is_wide: saved.is_wide,
        };
        Some((blob_id(id, part), layout))
    });
    layouts.take(PARTS_MAX).collect()
}

impl Recordings {
    /// Plays the parts that are on this disk. With `verified`, their hashes are checked first.
    pub(crate) async fn playback(
        &self,
        id: RecordId,
        recording: &Recording,
        verified: bool,
    ) -> Result<Playback, RecordingError> {
        let (layouts, ms) = (layouts(id, recording), recording.ms());
        let opened = self.on_disk(move |store| {
            let mut parts = Vec::new();
            for (blob, layout) in layouts.into_iter().filter(|(blob, _)| store.has(*blob)) {
                let reader = store.reader(blob)?;
                if verified && let Some(damage) = reader.damage(layout.sha256)? {
                    store.set_aside(blob)?;
                    return Ok(Err(RecordingError::Damaged(damage.after_ms / 1_000)));
                }
                parts.push((layout, reader));
            }
            Ok(if parts.is_empty() { Err(RecordingError::NotHere) } else { Ok(parts) })
        });
        Ok(Playback::new(opened.await??, ms))
    }
}
