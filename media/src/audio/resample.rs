//! Brings speech to another sample rate, so that voices with different rates can follow each other
//! in one text. By a windowed sinc; for speech only, not for music.

use super::speech::Speech;

/// Half the filter's length, in samples of the lower rate.
const REACH: f64 = 16.0;
/// The passband, as a fraction of the lower Nyquist frequency.
const PASS: f64 = 0.94;

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_precision_loss,
    clippy::cast_sign_loss,
    reason = "sample numbers stay far below 2^52, and samples are clamped"
)]
pub(super) fn resampled(speech: Speech, rate: u32) -> Speech {
    if speech.rate == rate || speech.rate == 0 {
        return speech;
    }
    let step = f64::from(speech.rate) / f64::from(rate);
    let cut = PASS / step.max(1.0);
    let reach = REACH * step.max(1.0);
    let samples = &speech.samples;
    let sample = |index: usize| {
        let centre = index as f64 * step;
        let from = (centre - reach).ceil().max(0.0) as usize;
        let to = ((centre + reach) as usize + 1).min(samples.len());
        let near = samples.get(from..to).unwrap_or_default().iter().enumerate();
        let sum: f64 = near
            .map(|(at, sample)| {
                let away = (from + at) as f64 - centre;
                f64::from(*sample) * sinc(away * cut) * cut * hann(away / reach)
            })
            .sum();
        sum.round().clamp(f64::from(i16::MIN), f64::from(i16::MAX)) as i16
    };
    let count = (samples.len() as f64 / step) as usize;
    Speech { rate, samples: (0..count).map(sample).collect() }
}

fn sinc(x: f64) -> f64 {
    let x = x * std::f64::consts::PI;
    if x.abs() < 1e-9 { 1.0 } else { x.sin() / x }
}

/// From -1 to 1.
fn hann(x: f64) -> f64 {
    0.5 + 0.5 * (std::f64::consts::PI * x).cos()
}
