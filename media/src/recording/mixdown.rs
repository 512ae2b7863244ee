//! A stretch of a recording as two channels of samples, from the entries of its parts. What is
//! missing is silence.

use std::ops::Range;

use weir_media_rules::recording::{
    DRIFT_MAX_MS, PARTIES_MAX, TrackContent, TrackEntry, read_track_entries,
};

use crate::codec::VoiceDecoder;

/// Decoders begin so much earlier, to have settled.
const RUN_UP_DURATION_MS: u64 = 300;

/// Mixes a stretch of a recording's parts into two channels.
#[derive(Debug)]
pub struct Mixdown {
    /// From the beginning of the recording.
    window_ms: Range<u64>,
    is_wide: bool,
    frames: Vec<[i32; 2]>,
}

impl Mixdown {
    pub const fn frames_per_ms(is_wide: bool) -> u64 {
        if is_wide { 16 } else { 8 }
    }

    pub fn new(window_ms: Range<u64>, is_wide: bool) -> Self {
        let frames = window_ms.end.saturating_sub(window_ms.start) * Self::frames_per_ms(is_wide);
        let frames = vec![[0; 2]; usize::try_from(frames).unwrap_or_default()];
        Self { window_ms, is_wide, frames }
    }

    /// When the entries were written that it needs of a part that begins at `offset_ms`.
    pub fn needs(&self, offset_ms: u64) -> (u32, u32) {
        let own = |ms: u64| u32::try_from(ms.saturating_sub(offset_ms)).unwrap_or(u32::MAX);
        let Range { start, end } = self.window_ms;
        let from_ms = own(start.saturating_sub(RUN_UP_DURATION_MS)).saturating_sub(DRIFT_MAX_MS);
        (from_ms, own(end).saturating_add(DRIFT_MAX_MS))
    }

    /// `is_left`: of each party of the part.
    pub fn add(&mut self, entries: &[u8], offset_ms: u64, is_left: [bool; PARTIES_MAX]) {
        let heard = self.window_ms.start.saturating_sub(RUN_UP_DURATION_MS)..self.window_ms.end;
        let is_heard = |one: &TrackEntry<'_>| heard.contains(&(offset_ms + u64::from(one.at_ms)));
        let mut entries: Vec<_> = read_track_entries(entries).filter(is_heard).collect();
        entries.sort_by_key(|entry| (entry.party, entry.at_ms));
        entries.dedup_by_key(|entry| (entry.party, entry.at_ms, entry.content));
        for of_party in entries.chunk_by(|one, next| one.party == next.party) {
            let is_left = of_party.first().is_some_and(|one| is_left.get(one.party) == Some(&true));
            let voice = self.voice(of_party, offset_ms);
            for ([left, right], sample) in self.frames.iter_mut().zip(voice) {
                *if is_left { left } else { right } += i32::from(sample);
            }
        }
    }

    /// Where packets overlap, the later one counts.
    fn voice(&self, entries: &[TrackEntry<'_>], offset_ms: u64) -> Vec<i16> {
        let (mut voice, mut decoder) =
            (vec![0; self.frames.len()], VoiceDecoder::new(self.is_wide));
        let frames =
            |ms: u64| usize::try_from(ms * Self::frames_per_ms(self.is_wide)).unwrap_or(usize::MAX);
        for entry in entries {
            let TrackContent::Voice(kind) = entry.content else { continue };
            let (at_ms, start_ms) = (offset_ms + u64::from(entry.at_ms), self.window_ms.start);
            let samples = decoder.decode(kind, entry.payload());
            let samples = samples.into_iter().skip(frames(start_ms.saturating_sub(at_ms)));
            let into = voice.iter_mut().skip(frames(at_ms.saturating_sub(start_ms)));
            into.zip(samples).for_each(|(to, sample)| *to = sample);
        }
        voice
    }

    /// Left and right.
    pub fn frames(&self) -> impl Iterator<Item = [i16; 2]> {
        let clipped =
            |sum: i32| i16::try_from(sum).unwrap_or(if sum < 0 { i16::MIN } else { i16::MAX });
        self.frames.iter().map(move |frame| frame.map(clipped))
    }
}
