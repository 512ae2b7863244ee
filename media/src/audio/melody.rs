//! What somebody hears who waits, where the directory names nothing else: sixteen seconds of a
//! music box, of our own.

use std::f64::consts::TAU;

use super::speech::Speech;

const RATE: u32 = 16_000;
/// Half a second each, in semitones above the lowest; -1: the one before rings on.
const NOTES: [i8; 32] = [
    0, 4, 7, 12, 9, 7, 4, -1, 2, 5, 9, 14, 12, 9, 5, -1, 4, 7, 12, 16, 14, 12, 9, -1, 7, 4, 2, 4,
    0, -1, -1, -1,
];
const NOTE_SAMPLES: usize = RATE as usize / 2;
const LOWEST_HZ: f64 = 246.94;
/// A tone fades to a third in this time.
const FADE_DURATION_S: f64 = 0.35;
/// Rises over 5 ms, so that nothing clicks.
const EDGE_DURATION_S: f64 = 0.005;
/// Three tones ring at once at most.
const AMPLITUDE: f64 = 0.25;

pub(super) fn tone(hz: f64, time: f64) -> f64 {
    let swell = (time / EDGE_DURATION_S).min(1.0) * (-time / FADE_DURATION_S).exp();
    swell * ((TAU * hz * time).sin() + 0.3 * (TAU * 2.0 * hz * time).sin())
}

/// To be repeated: its end has faded away.
pub fn melody() -> Speech {
    let mut sound = vec![0.0; NOTES.len() * NOTE_SAMPLES];
    for (at, note) in NOTES.iter().enumerate().filter(|(_, note)| **note >= 0) {
        let hz = LOWEST_HZ * (f64::from(*note) / 12.0).exp2();
        for (n, sample) in sound.iter_mut().skip(at * NOTE_SAMPLES).enumerate() {
            *sample += tone(hz, n as f64 / f64::from(RATE));
        }
    }
    let samples = sound.iter().map(|one| (one * AMPLITUDE * f64::from(i16::MAX)) as i16).collect();
    Speech { rate: RATE, samples }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_neither_clips_nor_clicks_where_it_begins_again() {
        let Speech { samples, .. } = melody();
        assert_eq!(samples.len(), 16 * RATE as usize);
        let loudest = samples.iter().map(|one| one.unsigned_abs()).max().unwrap();
        assert!((8_000..32_000).contains(&loudest), "{loudest}");
        assert!(samples[0].abs() < 50 && samples[samples.len() - 1].abs() < 50);
    }
}
