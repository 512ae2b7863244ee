//! What may have been heard where a frame is missing (in the manner of ITU-T G.711
//! Appendix I): the last pitch period goes on, and fades. Refuses to make up more than
//! 60 ms: then it is silence.

/// 20 ms at 8 kHz: the `N` of a telephone's sound.
pub const FRAME_SAMPLES: usize = 160;
/// Made-up pieces one after the other.
const CONCEALED_FRAMES_MAX: u8 = 3;

/// Conceals lost frames by repeating the last pitch period. A frame is 20 ms in `N` samples.
#[derive(Debug, Clone)]
pub struct LossConcealer<const N: usize> {
    /// A piece, and the longest pitch period.
    history: History,
    made_up: u8,
    pitch: usize,
    /// How far into the pitch period it is.
    position: usize,
}

impl<const N: usize> Default for LossConcealer<N> {
    fn default() -> Self {
        let history = History::new(N + Self::PITCH_SAMPLES_MAX);
        Self { history, made_up: 0, pitch: Self::PITCH_SAMPLES_MIN, position: 0 }
    }
}

impl<const N: usize> LossConcealer<N> {
    /// Pitch periods of voices: 200 to 66 Hz.
    const PITCH_SAMPLES_MIN: usize = N / 4;
    const PITCH_SAMPLES_MAX: usize = N * 3 / 4;

    /// A piece that came. After made-up ones it is joined to them.
    pub fn received(&mut self, piece: &mut [i16; N]) {
        if self.made_up > 0 {
            let made_up = self.next_made_up();
            join(&made_up, piece, 0, N / 4);
        }
        self.made_up = 0;
        self.history.remember(piece);
    }

    /// A piece that did not come.
    pub fn missing(&mut self) -> [i16; N] {
        if self.made_up == 0 {
            self.pitch = self.find_pitch();
            self.position = 0;
        }
        let piece = self.next_made_up();
        self.made_up = self.made_up.saturating_add(1);
        piece
    }

    fn next_made_up(&mut self) -> [i16; N] {
        let mut piece = [0; N];
        if self.made_up >= CONCEALED_FRAMES_MAX {
            return piece;
        }
        let (period, mut place) = (self.history.last(self.pitch), self.position);
        let total = i32::from(CONCEALED_FRAMES_MAX) * N as i32;
        let begun = i32::from(self.made_up) * N as i32;
        for (i, sample) in (0_i32..).zip(piece.iter_mut()) {
            let was = period.get(place % self.pitch).copied().unwrap_or(0);
            place += 1;
            let left = total - begun - i;
            *sample = i16::try_from(i32::from(was) * left / total).unwrap_or(0);
        }
        self.position = place % self.pitch;
        piece
    }

    /// The shift at which the end is most like what went before.
    fn find_pitch(&self) -> usize {
        let end = self.history.last(N);
        let like = |shift: usize| {
            let before = self.history.last(N + shift);
            let (mut both, mut energy) = (0_i64, 1_i64);
            for (a, b) in end.iter().zip(before) {
                both += i64::from(*a) * i64::from(*b);
                energy += i64::from(*b) * i64::from(*b);
            }
            both as f64 / (energy as f64).sqrt()
        };
        let pitches = Self::PITCH_SAMPLES_MIN..=Self::PITCH_SAMPLES_MAX;
        pitches.max_by(|a, b| like(*a).total_cmp(&like(*b))).unwrap_or(Self::PITCH_SAMPLES_MIN)
    }
}

/// The last that was heard, oldest first.
#[derive(Debug, Clone)]
pub(super) struct History(Box<[i16]>);

impl History {
    pub(super) fn new(samples: usize) -> Self {
        Self(vec![0; samples].into())
    }

    pub(super) fn last(&self, samples: usize) -> &[i16] {
        self.0.get(self.0.len().saturating_sub(samples)..).unwrap_or_default()
    }

    pub(super) fn remember<const N: usize>(&mut self, piece: &[i16; N]) {
        if let Some(end) = self.0.len().checked_sub(N) {
            self.0.copy_within(N.., 0);
            self.0.get_mut(end..).unwrap_or_default().copy_from_slice(piece);
        }
    }
}

/// `first` until `at`, `second` after it: it grows out of the first over `seam` samples.
pub(super) fn join(first: &[i16], second: &mut [i16], at: usize, seam: usize) {
    let total = i32::try_from(seam).unwrap_or(1).max(1);
    for (i, (sample, old)) in second.iter_mut().zip(first).enumerate().take(at + seam) {
        let done = i32::try_from(i.saturating_sub(at)).unwrap_or(total).min(total);
        let mixed = (i32::from(*sample) * done + i32::from(*old) * (total - done)) / total;
        *sample = i16::try_from(mixed).unwrap_or(*sample);
    }
}
