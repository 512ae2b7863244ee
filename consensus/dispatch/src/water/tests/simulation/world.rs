//! True water, and what faulty sensors, clocks and links make of it. It uses nothing of Weir.
//! Times are true minutes, and all are multiples of [`STEP`].

use std::f64::consts::PI;
use std::ops::Range;

pub(super) const STEP: usize = 5;
pub(super) const END: usize = 1_140;
/// Floods begin and faults happen within this time; afterwards all calms down.
const TROUBLE: Range<usize> = 130..560;
/// How far the node's clock steps ahead.
pub(super) const CLOCK_STEP: usize = 60;

/// SplitMix64.
struct Random(u64);

impl Random {
    fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((z ^ (z >> 31)) % end as u64) as usize
    }

    fn percent(&mut self, chance: usize) -> bool {
        self.below(100) < chance
    }

    fn amount(&mut self, range: Range<f64>) -> f64 {
        range.start + (range.end - range.start) * self.below(1_000) as f64 / 1_000.0
    }

    fn minutes(&mut self, range: Range<usize>) -> usize {
        (range.start + self.below(range.len())) / STEP * STEP
    }

    /// Empty, unless it happens.
    fn spell(&mut self, chance: usize, length: Range<usize>) -> Range<usize> {
        let from = self.minutes(TROUBLE);
        if self.percent(chance) { from..from + self.minutes(length) } else { 0..0 }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RainStyle {
    Counter,
    Spans,
    /// Spans, but none while it is dry.
    WhileRaining,
}

/// Each has the station's voltage too.
#[derive(Debug, Clone, Copy)]
pub(super) struct Report {
    pub(super) measured: usize,
    pub(super) arrives: usize,
    /// The time that it is stored under.
    pub(super) stamp: usize,
    pub(super) is_misdated: bool,
    pub(super) level: Option<f64>,
    pub(super) is_level_true: bool,
    pub(super) rain: Option<f64>,
    pub(super) is_rain_true: bool,
}

#[derive(Debug)]
pub(super) struct World {
    /// For each minute, in metres.
    pub(super) level: Vec<f64>,
    /// For each minute, the millimetres that have fallen so far.
    pub(super) fallen: Vec<f64>,
    pub(super) interval: usize,
    pub(super) rain_style: RainStyle,
    /// In the order of their arrival.
    pub(super) reports: Vec<Report>,
    /// Whether each report of a backlog is judged before the next comes.
    pub(super) is_backlog_slow: bool,
    /// From when on the blue and the red level and the red rain of an hour have which values.
    pub(super) limits: Vec<(usize, [f64; 3])>,
    pub(super) down: Vec<Range<usize>>,
    pub(super) clock_ahead: Range<usize>,
    /// Before this, nobody answers the telephone.
    pub(super) answers_from: usize,
}

fn true_level(random: &mut Random) -> Vec<f64> {
    let (base, from, kind) = (random.amount(69.0..71.0), random.minutes(TROUBLE), random.below(5));
    let (height, rise, fall) = match kind {
        0 => (0.0, 1.0, 1.0),
        1 => (random.amount(2.0..7.0), random.amount(120.0..200.0), random.amount(120.0..200.0)),
        2 | 3 => (random.amount(3.0..8.5), random.amount(15.0..70.0), random.amount(20.0..200.0)),
        // A breach: the water does not come back.
        _ => (-random.amount(4.0..9.0), random.amount(10.0..40.0), f64::INFINITY),
    };
    let level = |minute: usize| {
        let since = minute.saturating_sub(from) as f64;
        let phase =
            if since < rise { since / rise } else { 1.0 + ((since - rise) / fall).min(1.0) };
        let waves = random.amount(-0.03..0.03);
        ((base + waves + height * (1.0 - (phase * PI).cos()) / 2.0) * 100.0).round() / 100.0
    };
    (0..=END).map(level).collect()
}

fn true_rain(random: &mut Random) -> Vec<f64> {
    let (burst, drizzle) = (random.spell(50, 20..120), random.spell(50, 60..240));
    let (rate, mut sum) = (random.amount(0.4..2.5), 0.0_f64);
    let fallen = |minute| {
        sum += f64::from(u8::from(burst.contains(&minute))) * rate;
        sum += f64::from(u8::from(drizzle.contains(&minute))) * 0.05;
        (sum * 2.0).floor() / 2.0
    };
    (0..=END).map(fallen).collect()
}

impl World {
    pub(super) fn new(seed: u64) -> Self {
        let random = &mut Random(seed.wrapping_mul(0x2545_f491_4f6c_dd1d));
        let mut limits = vec![(0, [73.0, 75.0, 50.0])];
        for _ in 0..random.below(3) {
            let at = limits[limits.len() - 1].0.max(TROUBLE.start) + random.minutes(10..250);
            let values = [72.0..74.0, 74.5..77.0, 40.0..80.0];
            limits.push((at, values.map(|one| (random.amount(one) * 10.0).round() / 10.0)));
        }
        let mut world = Self {
            level: true_level(random),
            fallen: true_rain(random),
            interval: [5, 10, 10, 10, 30, 60][random.below(6)],
            rain_style: [RainStyle::Counter, RainStyle::Spans, RainStyle::WhileRaining]
                [random.below(3)],
            reports: Vec::new(),
            is_backlog_slow: random.percent(50),
            limits,
            down: vec![random.spell(30, 5..15), random.spell(15, 5..90)],
            clock_ahead: random.spell(15, 10..90),
            answers_from: if random.percent(40) { random.minutes(300..900) } else { 0 },
        };
        world.measure(random);
        world.carry(random);
        world
    }

    pub(super) fn is_down(&self, minute: usize) -> bool {
        self.down.iter().any(|one| one.contains(&minute))
    }

    /// What the node's clock shows.
    pub(super) fn clock(&self, minute: usize) -> usize {
        minute + CLOCK_STEP * usize::from(self.clock_ahead.contains(&minute))
    }

    pub(super) fn limits_at(&self, minute: usize) -> [f64; 3] {
        self.limits.iter().rfind(|(from, _)| *from <= minute).unwrap().1
    }

    fn measure(&mut self, random: &mut Random) {
        let [level_dead, rain_dead, stuck] =
            [25, 10, 15].map(|chance| random.spell(chance, 30..280));
        let (stuck_at, spikes) =
            ([0.0, 122.0, 9_999.0][random.below(3)], [0, 3, 10][random.below(3)]);
        for measured in (self.interval..=END).step_by(self.interval) {
            let (truth, is_trouble) = (self.level[measured], TROUBLE.contains(&measured));
            let spike =
                [random.amount(2.0..7.0), -random.amount(2.0..7.0), 50.0, -60.0][random.below(4)];
            let level = match is_trouble && random.percent(spikes) {
                _ if stuck.contains(&measured) => stuck_at,
                true => ((truth + spike) * 100.0).round() / 100.0,
                false => truth,
            };
            let (rain, false_rain) = match self.rain_style {
                RainStyle::Counter => {
                    (3_000.0 + self.fallen[measured], [0.0, 6_500.0][random.below(2)])
                }
                _ => (self.fallen[measured] - self.fallen[measured - self.interval], 999.0),
            };
            let is_rain_true = !(is_trouble && random.percent(spikes / 3));
            let is_left_out = self.rain_style == RainStyle::WhileRaining && rain == 0.0;
            let rain = if is_rain_true { rain } else { false_rain };
            self.reports.push(Report {
                measured,
                arrives: measured,
                stamp: measured,
                is_misdated: false,
                level: Some(level).filter(|_| !level_dead.contains(&measured)),
                is_level_true: level == truth,
                rain: Some(rain).filter(|_| !is_left_out && !rain_dead.contains(&measured)),
                is_rain_true: is_rain_true && !rain_dead.contains(&measured),
            });
        }
    }

    fn carry(&mut self, random: &mut Random) {
        let (cut, misdated) = (random.spell(45, 20..300), random.spell(10, 30..240));
        // A program that sends no times leaves them to the node's clock, and saves nothing up.
        let has_times = random.percent(70);
        let (saves_up, losses) = (has_times && random.percent(80), [0, 0, 15][random.below(3)]);
        let mut carried = Vec::new();
        for mut report in std::mem::take(&mut self.reports) {
            while cut.contains(&report.arrives) || self.is_down(report.arrives) {
                report.arrives += STEP;
            }
            report.is_misdated = has_times && misdated.contains(&report.measured);
            if report.is_misdated || !has_times {
                report.stamp = self.clock(report.arrives);
            }
            let is_lost = (TROUBLE.contains(&report.measured) && random.percent(losses))
                || (report.arrives > report.measured && (!saves_up || report.is_misdated));
            let copies = if is_lost { 0 } else { 1 + usize::from(random.percent(3)) };
            carried.extend(std::iter::repeat_n(report, copies));
        }
        if random.percent(30) {
            // Backlogs come newest first.
            carried.reverse();
        }
        carried.sort_by_key(|one| one.arrives);
        self.reports = carried;
    }
}
