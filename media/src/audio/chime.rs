//! The chime before a broadcast: three rising notes that make people listen, and give slow
//! loudspeakers time to answer.

use std::sync::LazyLock;

use weir_media_rules::paging::VoiceFrame;

use super::clip::FRAME_MS;
use super::melody::tone;

pub const CHIME_DURATION_MS: u32 = 1_400;

/// C, E and G: low enough for a telephone line, high enough for a horn.
const NOTES_HZ: [f64; 3] = [523.25, 659.25, 783.99];
const NOTE_DURATION_S: f64 = 0.28;
const FADE_OUT_DURATION_S: f64 = 0.3;
const AMPLITUDE: f64 = 9_000.0;

fn sample(n: usize) -> i16 {
    let time = n as f64 / 8_000.0;
    let notes = NOTES_HZ.iter().zip([0.0, 1.0, 2.0]);
    let sum: f64 = notes.map(|(hz, nth)| tone(*hz, (time - nth * NOTE_DURATION_S).max(0.0))).sum();
    let left_s = f64::from(CHIME_DURATION_MS) / 1_000.0 - time;
    (sum * AMPLITUDE * (left_s / FADE_OUT_DURATION_S).min(1.0)) as i16
}

pub(crate) fn chime() -> &'static [VoiceFrame] {
    static FRAMES: LazyLock<Vec<VoiceFrame>> = LazyLock::new(|| {
        let frame = |at: usize| std::array::from_fn(|n| sample(at * 160 + n));
        (0..(CHIME_DURATION_MS / FRAME_MS) as usize).map(frame).collect()
    });
    &FRAMES
}
