//! What a caller says, in A-law and on its own time line: what was lost, or never sent, is silence.
//! It opens no file, and reads no clock but the packets'.

use bytes::Bytes;
use weir_media_rules::busy_tone::BusyToneDetector;
use weir_media_rules::sip::sdp::PayloadKind;
use weir_media_rules::steady_tone::SteadyToneDetector;

use super::{IvrEvent, RecordingLimits};
use crate::codec::g711::{A_SILENCE, a_decode, a_encode, mu_decode};
use crate::packet::RtpPacket;

/// Samples of a second, and of a millisecond.
const RATE: usize = 8_000;
const SAMPLES_PER_MS: u64 = 8;
/// Packets that come so late still find their place.
const SETTLE_SAMPLES: usize = 1_600;
/// A sender that jumps further has begun a new time line.
const JUMP_SAMPLES_MAX: usize = 10 * RATE;
/// Quieter is a room in which nobody speaks.
const VOICE_AMPLITUDE_MIN: u16 = 500;

/// Collects a caller's speech in A-law, and fills gaps with silence.
#[derive(Debug)]
pub(super) struct Recorder {
    limits: RecordingLimits,
    /// The sender, and its time of the first sample in `recent`.
    base: Option<(u32, u32)>,
    recent: Vec<u8>,
    /// In samples: what was handed on.
    settled: usize,
    passed_ms: u64,
    /// When somebody has spoken last.
    spoken_ms: u64,
    busy_tone: BusyToneDetector,
    steady_tone: SteadyToneDetector,
}

fn ms(duration: std::time::Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

impl Recorder {
    pub(super) fn new(limits: RecordingLimits) -> Self {
        let (base, recent, busy_tone, steady_tone) = Default::default();
        Self {
            limits,
            base,
            recent,
            settled: 0,
            passed_ms: 0,
            spoken_ms: 0,
            busy_tone,
            steady_tone,
        }
    }

    pub(super) fn push(&mut self, packet: &RtpPacket<'_>, kind: PayloadKind) {
        let decode = match kind {
            PayloadKind::Pcma => a_decode,
            PayloadKind::Pcmu => mu_decode,
            PayloadKind::G722 | PayloadKind::Opus | PayloadKind::Event => return,
        };
        let samples: Vec<i16> = packet.payload.iter().map(|byte| decode(*byte)).collect();
        if samples.iter().any(|sample| sample.unsigned_abs() > VOICE_AMPLITUDE_MIN) {
            self.spoken_ms = self.passed_ms;
        }
        let at = self.place(packet);
        let Some(at) = at.filter(|at| at + samples.len() <= self.room()) else { return };
        if self.recent.len() < at + samples.len() {
            self.recent.resize(at + samples.len(), A_SILENCE);
        }
        let into = self.recent.iter_mut().skip(at);
        into.zip(samples).for_each(|(to, sample)| *to = a_encode(sample));
    }

    /// Where a packet belongs in `recent`. `None`: that was handed on already.
    fn place(&mut self, packet: &RtpPacket<'_>) -> Option<usize> {
        let end = self.recent.len();
        let known = self.base.filter(|(ssrc, _)| *ssrc == packet.ssrc);
        let ahead = known.map(|(_, first)| packet.timestamp.wrapping_sub(first));
        // As a signed distance.
        let late = ahead.filter(|ahead| *ahead > u32::MAX / 2).map(u32::wrapping_neg);
        let near =
            |distance: u32| usize::try_from(distance).is_ok_and(|one| one <= JUMP_SAMPLES_MAX);
        match (ahead, late) {
            (_, Some(late)) if near(late) => None,
            (Some(ahead), None) if near(ahead.saturating_sub(u32::try_from(end).unwrap_or(0))) => {
                usize::try_from(ahead).ok()
            }
            _ => {
                let before = u32::try_from(end).unwrap_or(0);
                self.base = Some((packet.ssrc, packet.timestamp.wrapping_sub(before)));
                Some(end)
            }
        }
    }

    /// Samples that `recent` may hold.
    fn room(&self) -> usize {
        let max = ms(self.limits.max).saturating_mul(SAMPLES_PER_MS);
        usize::try_from(max).unwrap_or(usize::MAX).saturating_sub(self.settled)
    }

    pub(super) fn tick(&mut self, passed_ms: u32) {
        self.passed_ms += u64::from(passed_ms);
    }

    /// Another second, once nothing can come into it any more.
    pub(super) fn next_block(&mut self) -> Option<Bytes> {
        (self.recent.len() >= RATE + SETTLE_SAMPLES).then(|| self.take(RATE))
    }

    pub(super) fn rest(&mut self) -> Bytes {
        self.take(self.recent.len())
    }

    fn take(&mut self, samples: usize) -> Bytes {
        let block: Vec<u8> = self.recent.drain(..samples.min(self.recent.len())).collect();
        self.settled += block.len();
        self.busy_tone.push(block.iter().copied().map(a_decode));
        self.steady_tone.push(block.iter().copied().map(a_decode));
        if let Some((_, first)) = &mut self.base {
            *first = first.wrapping_add(u32::try_from(block.len()).unwrap_or(0));
        }
        block.into()
    }

    /// Whether it has enough.
    pub(super) fn end(&self) -> Option<IvrEvent> {
        if self.busy_tone.is_certain() || self.steady_tone.is_certain() {
            return Some(IvrEvent::HungUp);
        }
        if self.passed_ms >= ms(self.limits.max) || self.room() <= self.recent.len() {
            return Some(IvrEvent::Finished);
        }
        let silent_ms = self.passed_ms - self.spoken_ms;
        (silent_ms >= ms(self.limits.silence)).then_some(IvrEvent::Silence)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use proptest::prelude::*;

    use super::*;

    fn recorder(max_s: u64) -> Recorder {
        let limits =
            RecordingLimits { max: Duration::from_secs(max_s), silence: Duration::from_secs(5) };
        Recorder::new(limits)
    }

    fn packet(ssrc: u32, timestamp: u32, payload: &[u8]) -> RtpPacket<'_> {
        RtpPacket { marker: false, payload_type: 8, seq: 0, timestamp, ssrc, payload }
    }

    #[test]
    fn what_was_lost_is_silence_and_what_comes_late_finds_its_place() {
        let mut recorder = recorder(60);
        let (one, two, three) = ([1; 160], [2; 160], [3; 160]);
        recorder.push(&packet(7, 1_000, &one), PayloadKind::Pcma);
        recorder.push(&packet(7, 1_320, &three), PayloadKind::Pcma);
        let lost = recorder.recent.get(160..320).unwrap();
        assert!(lost.iter().all(|byte| *byte == A_SILENCE));
        recorder.push(&packet(7, 1_160, &two), PayloadKind::Pcma);
        // Another sender, and one that begins anew, go on at the end.
        recorder.push(&packet(8, 5, &one), PayloadKind::Pcma);
        recorder.push(&packet(8, 4_000_000, &two), PayloadKind::Pcma);
        let all = [one, two, three, one, two].concat();
        assert_eq!(recorder.rest(), all);
        recorder.push(&packet(8, 4_000_000, &two), PayloadKind::Pcma);
        assert!(recorder.rest().is_empty(), "it was handed on already");
    }

    #[test]
    fn it_ends_when_nobody_speaks_or_there_is_no_room() {
        let mut recorder = recorder(10);
        let loud = [a_encode(8_000); 160];
        for frame in 0..200 {
            recorder.push(&packet(1, frame * 160, &loud), PayloadKind::Pcma);
            recorder.tick(20);
            assert_eq!(recorder.end(), None);
        }
        (0..248).for_each(|_| recorder.tick(20));
        assert_eq!(recorder.end(), None);
        recorder.tick(20);
        assert_eq!(recorder.end(), Some(IvrEvent::Silence));
        (0..52).for_each(|_| recorder.tick(20));
        assert_eq!(recorder.end(), Some(IvrEvent::Finished));
    }

    /// How a recording of 450 Hz ends that is on for so many samples of every 5,600.
    fn end_of_tone(on_samples: u32, frames: u32) -> Option<IvrEvent> {
        let sample = |n: u32| {
            let wave = (std::f32::consts::TAU * 450.0 * n as f32 / 8_000.0).sin();
            a_encode(if n % 5_600 < on_samples { (wave * 3_000.0) as i16 } else { 0 })
        };
        let mut recorder = recorder(180);
        (0..frames).find_map(|frame| {
            let payload: Vec<u8> = (frame * 160..(frame + 1) * 160).map(sample).collect();
            recorder.push(&packet(1, frame * 160, &payload), PayloadKind::Pcma);
            recorder.tick(20);
            recorder.next_block();
            recorder.end()
        })
    }

    #[test]
    fn a_busy_or_dial_tone_ends_it_as_if_the_caller_had_hung_up() {
        assert_eq!(end_of_tone(2_800, 200), Some(IvrEvent::HungUp));
        assert_eq!(end_of_tone(5_600, 350), None);
        assert_eq!(end_of_tone(5_600, 500), Some(IvrEvent::HungUp));
    }

    proptest! {
        #[test]
        fn whatever_comes_never_more_is_kept_than_may_be(
            packets in proptest::collection::vec((0_u32..3, any::<u32>(), 0_usize..400), 0..200),
            near in proptest::collection::vec(0_u32..40_000, 0..200),
        ) {
            let mut recorder = recorder(2);
            let payload = [9; 400];
            let packets = packets.into_iter().chain(near.into_iter().map(|at| (1, at, 160)));
            let mut kept = 0;
            for (ssrc, timestamp, len) in packets {
                let payload = payload.get(..len).unwrap();
                recorder.push(&packet(ssrc, timestamp, payload), PayloadKind::Pcmu);
                kept += recorder.next_block().map_or(0, |block| block.len());
            }
            kept += recorder.rest().len();
            prop_assert!(kept <= 2 * RATE, "{kept}");
        }
    }
}
