//! How sound lasts 20 ms longer or shorter than it did, when the listener's delay changes,
//! in the manner of WSOLA: it is put together only where it is like itself, whole pitch
//! periods apart. What is more than 20 ms then waits: less than a pitch period, until
//! the next change or the next silence.

use super::conceal::{History, join};

/// How much less alike, of 1, a place may be that makes nothing wait than one that makes
/// sound wait for the longest pitch period. More, and a seam is heard.
const NEARER: f64 = 0.05;

/// Lengthens or shortens audio without changing its pitch. A frame is 20 ms in `N` samples.
#[derive(Debug, Clone)]
pub(super) struct TimeStretcher<const N: usize> {
    history: History,
    /// To be heard before the next piece.
    waiting: Vec<i16>,
}

impl<const N: usize> Default for TimeStretcher<N> {
    fn default() -> Self {
        Self {
            history: History::new(2 * N + Self::PITCH_SAMPLES_MAX),
            waiting: Vec::with_capacity(3 * N),
        }
    }
}

impl<const N: usize> TimeStretcher<N> {
    /// The pitch period of the lowest voice, 66 Hz.
    const PITCH_SAMPLES_MAX: usize = N * 3 / 4;

    /// The next piece, the delay staying as it is.
    pub(super) fn next(&mut self, piece: &[i16; N]) -> [i16; N] {
        self.waiting.extend(piece);
        self.take()
    }

    /// 20 ms more before the next piece: the last pitch periods are heard again, to their end,
    /// which the next piece follows.
    pub(super) fn longer(&mut self) -> [i16; N] {
        let least = N.saturating_sub(self.waiting.len()).max(1);
        let so_far = [self.history.last(2 * N + Self::PITCH_SAMPLES_MAX), &self.waiting].concat();
        let from = |back: usize| so_far.get(so_far.len() - back..).unwrap_or_default();
        let end = from(N);
        let shift =
            nearest(least..least + Self::PITCH_SAMPLES_MAX, |shift| alike(end, from(N + shift)));
        let mut again = from(shift).to_vec();
        // Two periods are never quite the same: it begins at the height where the last ended.
        let ends = end.last().zip(from(shift + 1).first());
        let off = ends.map_or(0, |(last, before)| last.saturating_sub(*before));
        let level: Vec<i16> = again.iter().map(|sample| sample.saturating_add(off)).collect();
        join(&level, &mut again, 0, N / 4);
        self.waiting.append(&mut again);
        self.take()
    }

    /// Two pieces in the time of one.
    pub(super) fn shorter(&mut self, first: &[i16; N], second: &[i16; N]) -> [i16; N] {
        self.waiting.extend(first.iter().chain(second));
        let most = self.waiting.len() - N;
        let (begin, from) = (self.waiting.get(..N), |at: usize| self.waiting.get(at..));
        let begin = begin.unwrap_or_default();
        let less = nearest(0..Self::PITCH_SAMPLES_MAX.min(most), |less| {
            alike(begin, from(most - less).unwrap_or_default())
        });
        let mut joined = from(most - less).unwrap_or_default().to_vec();
        let at = calmest(begin, &joined, N / 4);
        join(begin, &mut joined, at, N / 4);
        self.waiting = joined;
        self.take()
    }

    /// Nothing follows: what still waited, then silence. `None` when nothing did.
    pub(super) fn end(&mut self) -> Option<[i16; N]> {
        if self.waiting.is_empty() {
            return None;
        }
        let last = self.next(&[0; N]);
        self.waiting.clear();
        Some(last)
    }

    fn take(&mut self) -> [i16; N] {
        let piece = self.waiting.first_chunk().copied().unwrap_or([0; N]);
        self.waiting.drain(..N.min(self.waiting.len()));
        self.history.remember(&piece);
        piece
    }
}

/// 1 for the same sound as loud, 0 for sounds that have nothing to do with each other.
fn alike(one: &[i16], other: &[i16]) -> f64 {
    let (mut both, mut energy) = (0_i64, 1_i64);
    for (a, b) in one.iter().zip(other) {
        let (a, b) = (i64::from(*a), i64::from(*b));
        both += a * b;
        energy += a * a + b * b;
    }
    2.0 * both as f64 / energy as f64
}

/// The shift at which sound is most like itself; the first of those that are all but equal.
fn nearest(shifts: core::ops::Range<usize>, alike: impl Fn(usize) -> f64) -> usize {
    let (first, count) = (shifts.start, shifts.len().max(1));
    let worth = |shift: usize| alike(shift) - NEARER * (shift - first) as f64 / count as f64;
    let rated = shifts.map(|shift| (shift, worth(shift)));
    rated.max_by(|a, b| a.1.total_cmp(&b.1)).map_or(first, |(shift, _)| shift)
}

/// Where the two differ least over `seam` samples.
fn calmest(first: &[i16], second: &[i16], seam: usize) -> usize {
    let apart = |at: &usize| {
        let seam = first.iter().zip(second).skip(*at).take(seam);
        seam.map(|(a, b)| i64::from(a.abs_diff(*b)).pow(2)).sum::<i64>()
    };
    (0..=first.len().saturating_sub(seam)).min_by_key(apart).unwrap_or(0)
}
