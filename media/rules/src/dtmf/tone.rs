//! Keys as two tones in the sound (ITU-T Q.23, Q.24), for gateways that tell them
//! in no other way. A key counts when both tones stand alone for 30 ms, so that a
//! tone of 40 ms always counts; it is over after 40 ms without. Speech and music
//! do not hold two such tones so purely. Wants 8,000 samples a second.

use std::f32::consts::TAU;

const RATE: f32 = 8_000.0;
/// Sound is judged every 5 ms, by the last 15.
const STEP_SAMPLES: usize = 40;
const WINDOW_STEPS: usize = 3;
/// Windows in a row that must hold the same key: 30 ms of sound.
const HITS_MIN: u32 = 4;
/// Windows in a row without it that end a key. A lost packet of 20 ms spoils
/// six; a pause of 40 ms spoils at least nine.
const MISSES_MAX: u32 = 8;

/// The lowest level of each tone, as a 16-bit amplitude: about -33 dBm0.
const LEVEL_MIN: f32 = 500.0;
/// The lower tone may be louder by 8 dB, the higher by 6, as powers.
const LOW_TWIST_MAX: f32 = 6.31;
const HIGH_TWIST_MAX: f32 = 3.98;
/// Above every other tone of its group by 8 dB.
const GROUP_RATIO_MIN: f32 = 6.31;
/// The share of the window's power that must lie in the two tones, corrected for frequency
/// deviation. It admits noise 8 dB below them.
const POWER_SHARE_MIN: f32 = 0.85;
/// How far a tone may be off its frequency, seen by how its phase turns from
/// window to window. Q.24 wants 1.5 % heard.
const FREQUENCY_ERROR_MAX: f32 = 0.02;

const LOW: [f32; 4] = [697.0, 770.0, 852.0, 941.0];
const HIGH: [f32; 4] = [1_209.0, 1_336.0, 1_477.0, 1_633.0];
const PAD: [[char; 4]; 4] =
    [['1', '2', '3', 'A'], ['4', '5', '6', 'B'], ['7', '8', '9', 'C'], ['*', '0', '#', 'D']];

/// The low and the high tone of a key, in hertz.
pub fn frequencies(digit: char) -> Option<[f32; 2]> {
    let digit = digit.to_ascii_uppercase();
    PAD.iter().zip(LOW).find_map(|(row, low)| {
        let column = row.iter().position(|key| *key == digit)?;
        Some([low, *HIGH.get(column)?])
    })
}

/// Goertzel's filter for all eight frequencies, side by side, so that a machine
/// computes them together: over a step, and the last steps as points of one
/// spectrum, so that they add up to a window.
#[derive(Debug, Clone)]
struct GoertzelBank {
    cos: PerTone,
    sin: PerTone,
    /// What a step turns the phase by, and where it stands.
    rotation: Points,
    phase: Points,
    steps: [Points; WINDOW_STEPS],
    /// The points of this window and of the one before.
    now: Points,
    last: Points,
    /// How far one may turn from the other.
    rotation_max: PerTone,
}

/// The low tones, then the high ones.
const TONE_COUNT: usize = 8;
type PerTone = [f32; TONE_COUNT];

/// Points of a spectrum, a tone each.
#[derive(Debug, Clone, Copy, Default)]
struct Points {
    re: PerTone,
    im: PerTone,
}

impl Points {
    fn times(&self, other: &Self) -> Self {
        Self {
            re: per_tone(|i| self.re[i] * other.re[i] - self.im[i] * other.im[i]),
            im: per_tone(|i| self.re[i] * other.im[i] + self.im[i] * other.re[i]),
        }
    }

    fn powers(&self) -> PerTone {
        per_tone(|i| self.re[i] * self.re[i] + self.im[i] * self.im[i])
    }
}

/// A value for each tone; the compiler makes vectors of it.
#[inline]
fn per_tone(of: impl Fn(usize) -> f32) -> PerTone {
    let mut values = [0.0; TONE_COUNT];
    for (i, value) in values.iter_mut().enumerate() {
        *value = of(i);
    }
    values
}

impl Default for GoertzelBank {
    fn default() -> Self {
        let angles = per_tone(|i| {
            let (low, high) = (LOW.get(i), HIGH.get(i % LOW.len()));
            TAU * low.or(high).copied().unwrap_or_default() / RATE
        });
        // Over a step, a filter's point turns by so much.
        let step = angles.map(|angle| -angle * STEP_SAMPLES as f32);
        Self {
            cos: angles.map(f32::cos),
            sin: angles.map(f32::sin),
            rotation: Points { re: step.map(f32::cos), im: step.map(f32::sin) },
            phase: Points { re: [1.0; TONE_COUNT], im: [0.0; TONE_COUNT] },
            steps: [Points::default(); WINDOW_STEPS],
            now: Points::default(),
            last: Points::default(),
            rotation_max: step.map(|step| step.abs() * FREQUENCY_ERROR_MAX),
        }
    }
}

impl GoertzelBank {
    /// The spectrum's points over one step.
    fn points(&self, sound: &[f32]) -> Points {
        let twice = self.cos.map(|cos| 2.0 * cos);
        let (mut s1, mut s2) = ([0.0_f32; TONE_COUNT], [0.0_f32; TONE_COUNT]);
        for sample in sound {
            // In this order the next sample waits for one product and one sum only.
            let s0 = per_tone(|i| (sample - s2[i]) + twice[i] * s1[i]);
            s2 = s1;
            s1 = s0;
        }
        Points {
            re: per_tone(|i| s1[i] - self.cos[i] * s2[i]),
            im: per_tone(|i| self.sin[i] * s2[i]),
        }
    }

    /// Power of each frequency in the window that ends here.
    fn powers(&mut self, sound: &[f32], step: usize) -> PerTone {
        let points = self.points(sound).times(&self.phase);
        if let Some(power_loss) = self.steps.get_mut(step) {
            *power_loss = points;
        }
        let rotation = self.phase.times(&self.rotation);
        // Rounding must not make it grow or shrink over hours: half the way back to
        // a length of one, each time, and it never gets far from there.
        let back = rotation.powers().map(|power| 1.5 - 0.5 * power);
        self.phase = Points {
            re: per_tone(|i| rotation.re[i] * back[i]),
            im: per_tone(|i| rotation.im[i] * back[i]),
        };
        let sum = |sum: Points, p: &Points| Points {
            re: per_tone(|i| sum.re[i] + p.re[i]),
            im: per_tone(|i| sum.im[i] + p.im[i]),
        };
        self.last = self.now;
        self.now = self.steps.iter().fold(Points::default(), sum);
        self.now.powers()
    }

    /// One tone of this window.
    fn tone(&self, i: usize) -> Option<TonePhase> {
        let now = (*self.now.re.get(i)?, *self.now.im.get(i)?);
        let last = (*self.last.re.get(i)?, *self.last.im.get(i)?);
        // The last point's conjugate: what is left is how far it turned.
        let re = now.0 * last.0 + now.1 * last.1;
        let im = now.1 * last.0 - now.0 * last.1;
        Some(TonePhase { rotation: im.atan2(re).abs(), rotation_max: *self.rotation_max.get(i)? })
    }
}

/// How far a tone's phase has turned since the last window: not at all for one
/// that is exactly right.
#[derive(Debug, Clone, Copy)]
struct TonePhase {
    rotation: f32,
    rotation_max: f32,
}

impl TonePhase {
    /// What a tone so far off loses of its power in a window, as a factor.
    fn power_loss(self) -> f32 {
        let half = self.rotation.min(self.rotation_max) * WINDOW_STEPS as f32 / 2.0;
        if half < 0.01 { 1.0 } else { (half.sin() / half).powi(2) }
    }

    fn is_steady(self) -> bool {
        self.rotation <= self.rotation_max
    }
}

/// The keys in one sender's sound, each once.
#[derive(Debug, Clone)]
pub struct ToneDetector {
    bank: GoertzelBank,
    sound: [f32; STEP_SAMPLES],
    filled: usize,
    step: usize,
    power: [f32; WINDOW_STEPS],
    candidate: Option<char>,
    hits: u32,
    down: Option<char>,
    misses: u32,
}

impl Default for ToneDetector {
    fn default() -> Self {
        Self {
            bank: GoertzelBank::default(),
            sound: [0.0; STEP_SAMPLES],
            filled: 0,
            step: 0,
            power: [0.0; WINDOW_STEPS],
            candidate: None,
            hits: 0,
            down: None,
            misses: 0,
        }
    }
}

/// The strongest, when it stands alone.
fn strongest(powers: [f32; 4]) -> Option<(usize, f32)> {
    let best = (0..4).max_by(|a, b| powers[*a].total_cmp(&powers[*b]))?;
    let power = powers[best];
    let alone = (0..4).all(|i| i == best || power > powers[i] * GROUP_RATIO_MIN);
    alone.then_some((best, power))
}

impl ToneDetector {
    /// Sound in the order of time; every key in it goes to `told` when it is
    /// surely down.
    pub fn process(&mut self, sound: impl IntoIterator<Item = i16>, mut on_key: impl FnMut(char)) {
        let mut sound = sound.into_iter();
        loop {
            let free = self.sound.iter_mut().skip(self.filled);
            let mut filled = self.filled;
            for (place, sample) in free.zip(&mut sound) {
                (*place, filled) = (f32::from(sample), filled + 1);
            }
            self.filled = filled;
            if self.filled < STEP_SAMPLES {
                return;
            }
            self.filled = 0;
            let held = self.window();
            if let Some(digit) = self.judge(held) {
                on_key(digit);
            }
        }
    }

    /// What the last window holds, and whether both tones have kept their phase
    /// since the one before.
    fn window(&mut self) -> Option<(char, bool)> {
        let step = self.step;
        self.step = (step + 1) % WINDOW_STEPS;
        let sound = self.sound;
        if let Some(power) = self.power.get_mut(step) {
            let add = |sums: PerTone, eight: &PerTone| per_tone(|i| sums[i] + eight[i] * eight[i]);
            *power = sound.as_chunks().0.iter().fold([0.0; TONE_COUNT], add).iter().sum();
        }
        let [a, b, c, d, e, f, g, h] = self.bank.powers(&sound, step);
        let (row, low) = strongest([a, b, c, d])?;
        let (column, high) = strongest([e, f, g, h])?;
        let length = (STEP_SAMPLES * WINDOW_STEPS) as f32;
        // A tone of amplitude 1 has a power of a quarter of the length squared.
        let loud = LEVEL_MIN * LEVEL_MIN * length * length / 4.0;
        // All of the sound in one tone is half the length times its energy.
        let whole: f32 = self.power.iter().sum::<f32>() * length / 2.0;
        if low.min(high) < loud || low > high * LOW_TWIST_MAX || high > low * HIGH_TWIST_MAX {
            return None;
        }
        let (low_tone, high_tone) = (self.bank.tone(row)?, self.bank.tone(LOW.len() + column)?);
        let holds =
            low / low_tone.power_loss() + high / high_tone.power_loss() >= whole * POWER_SHARE_MIN;
        let digit = *PAD.get(row)?.get(column)?;
        holds.then_some((digit, low_tone.is_steady() && high_tone.is_steady()))
    }

    fn judge(&mut self, window: Option<(char, bool)>) -> Option<char> {
        let held = window.map(|(digit, _)| digit);
        let steady = window.is_some_and(|(_, steady)| steady);
        if steady && held == self.candidate {
            self.hits = self.hits.saturating_add(1);
        } else {
            self.candidate = held;
            self.hits = u32::from(held.is_some());
        }
        if held.is_some() && held == self.down {
            self.misses = 0;
            return None;
        }
        self.misses = self.misses.saturating_add(1);
        if self.misses >= MISSES_MAX {
            self.down = None;
        }
        if self.hits < HITS_MIN {
            return None;
        }
        self.down = held;
        self.misses = 0;
        held
    }
}
