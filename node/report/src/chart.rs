//! A hydrograph as strokes and labels, in points from its upper left corner. PDF and Word draw
//! the same ones.

use crate::style::{BODY_WIDTH, estimated_width};

pub(crate) const CHART_HEIGHT: f32 = 172.0;
pub(crate) const LABEL_SIZE: f32 = 7.5;
pub(crate) const LABEL_HEIGHT: f32 = 10.0;
const LEFT: f32 = 36.0;
const BOTTOM: f32 = CHART_HEIGHT - 15.0;
const CAPTION_HEIGHT: f32 = 14.0;
const RAIN_HEIGHT: f32 = 24.0;
const LIMITS_MAX: usize = 6;

/// Red, green and blue.
pub type Colour = [u8; 3];
const INK: Colour = [0x1A, 0x1A, 0x1A];
const GRID: Colour = [0xD0, 0xD0, 0xD0];
const SHADE: Colour = [0xEC, 0xEC, 0xEC];
const RAIN: Colour = [0x6B, 0x8C, 0xAE];

/// A curve over time, under bars of rain. Either may be missing. Times are in any one unit.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Chart {
    pub from: u64,
    pub until: u64,
    pub ticks: Vec<(u64, String)>,
    pub caption: String,
    /// Nothing is drawn from one run to the next.
    pub runs: Vec<Vec<(u64, f64)>>,
    /// Times without readings, which are shaded.
    pub gaps: Vec<(u64, u64)>,
    pub limits: Vec<(f64, String, Colour)>,
    pub peak: Option<(u64, f64, String)>,
    pub rain_caption: String,
    /// Start, end and amount.
    pub rain: Vec<(u64, u64, f64)>,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Pen {
    Solid(f32),
    Dashed,
    Fill,
}

impl Pen {
    pub(crate) fn width(self) -> f32 {
        if let Self::Solid(width) = self { width } else { 0.8 }
    }
}

#[derive(Clone)]
pub(crate) struct Stroke {
    pub(crate) points: Vec<(f32, f32)>,
    pub(crate) colour: Colour,
    pub(crate) pen: Pen,
}

pub(crate) struct Label {
    pub(crate) text: String,
    pub(crate) left: f32,
    pub(crate) top: f32,
}

pub(crate) struct Drawing<'a> {
    chart: &'a Chart,
    right: f32,
    pub(crate) strokes: Vec<Stroke>,
    pub(crate) labels: Vec<Label>,
}

fn label_width(text: &str) -> f32 {
    text.chars().map(estimated_width).sum::<f32>() * LABEL_SIZE
}

impl<'a> Drawing<'a> {
    pub(crate) fn of(chart: &'a Chart) -> Self {
        let names = chart.limits.iter().map(|(_, name, _)| label_width(name) + 8.0);
        let right = BODY_WIDTH - names.fold(16.0, f32::max).min(BODY_WIDTH / 3.0);
        let mut drawing = Self { chart, right, strokes: Vec::new(), labels: Vec::new() };
        let mut top = CAPTION_HEIGHT;
        if !chart.rain.is_empty() {
            let bottom = if chart.runs.is_empty() { BOTTOM } else { top + RAIN_HEIGHT };
            drawing.rain(top, bottom);
            top = bottom + CAPTION_HEIGHT;
        }
        if !chart.runs.is_empty() {
            drawing.curve(top);
        }
        drawing.stroke(vec![(LEFT, BOTTOM), (right, BOTTOM)], INK, Pen::Solid(0.5));
        for (at, name) in &chart.ticks {
            let x = drawing.x(*at);
            drawing.stroke(vec![(x, BOTTOM), (x, BOTTOM + 2.5)], INK, Pen::Solid(0.5));
            drawing.label(name, x - label_width(name) / 2.0, BOTTOM + 8.0);
        }
        drawing
    }

    fn x(&self, at: u64) -> f32 {
        let Chart { from, until, .. } = *self.chart;
        let share = at.saturating_sub(from) as f32 / until.saturating_sub(from).max(1) as f32;
        LEFT + share.min(1.0) * (self.right - LEFT)
    }

    fn stroke(&mut self, points: Vec<(f32, f32)>, colour: Colour, pen: Pen) {
        self.strokes.push(Stroke { points, colour, pen });
    }

    fn fill(&mut self, [left, top, right, bottom]: [f32; 4], colour: Colour) {
        let corners = vec![(left, top), (right, top), (right, bottom), (left, bottom)];
        self.stroke(corners, colour, Pen::Fill);
    }

    fn dot(&mut self, (x, y): (f32, f32), size: f32) {
        self.stroke(
            vec![(x - size, y), (x, y - size), (x + size, y), (x, y + size)],
            INK,
            Pen::Fill,
        );
    }

    fn label(&mut self, text: &str, left: f32, middle: f32) {
        let (left, top) = (left.max(0.0), middle - LABEL_HEIGHT / 2.0);
        self.labels.push(Label { text: text.to_owned(), left, top });
    }

    fn grid_line(&mut self, name: &str, y: f32) {
        self.stroke(vec![(LEFT, y), (self.right, y)], GRID, Pen::Solid(0.4));
        self.label(name, LEFT - 3.0 - label_width(name), y);
    }

    /// A bar of no height is still drawn, so that no rain differs from no readings.
    fn rain(&mut self, top: f32, bottom: f32) {
        let chart = self.chart;
        let most = chart.rain.iter().map(|bar| bar.2).fold(1.0, f64::max).ceil();
        self.label(&chart.rain_caption, LEFT, top - 6.0);
        self.grid_line(&most.to_string(), top);
        self.grid_line("0", bottom);
        for &(from, until, amount) in &chart.rain {
            let (left, right) = (self.x(from), self.x(until));
            let height = ((amount / most) as f32 * (bottom - top)).max(0.6);
            let gap = ((right - left) / 8.0).min(1.0);
            self.fill([left + gap, bottom - height, right - gap, bottom], RAIN);
        }
    }

    fn curve(&mut self, top: f32) {
        let chart = self.chart;
        let mut limits: Vec<_> = chart.limits.iter().take(LIMITS_MAX).collect();
        limits.sort_by(|one, other| one.0.total_cmp(&other.0));
        let values = chart.runs.iter().flatten().map(|point| point.1);
        let values = values.chain(limits.iter().map(|limit| limit.0));
        let least = values.clone().reduce(f64::min).unwrap_or_default();
        let range = (values.fold(least, f64::max) - least).max(0.1);
        // The peak's label needs room above it.
        let (low, span) = (least - 0.08 * range, 1.26 * range);
        let y = |value: f64| BOTTOM - ((value - low) / span) as f32 * (BOTTOM - top);

        self.label(&chart.caption, LEFT, top - 6.0);
        for &(from, until) in &chart.gaps {
            self.fill([self.x(from), top, self.x(until), BOTTOM], SHADE);
        }
        for (value, name) in round_values(low, span) {
            self.grid_line(&name, y(value));
        }
        // The names of limits that lie close together stand one above the other.
        let mut middle = f32::MAX;
        for (nth, (value, name, colour)) in limits.iter().enumerate() {
            let (level, above) = (y(*value), (limits.len() - nth - 1) as f32 * LABEL_HEIGHT);
            middle = level.max(top + above).min(middle - LABEL_HEIGHT);
            let points = vec![(LEFT, level), (self.right, level), (self.right + 5.0, middle)];
            self.stroke(points, *colour, Pen::Dashed);
            self.label(name, self.right + 6.0, middle);
        }
        for run in &chart.runs {
            let points: Vec<_> = run.iter().map(|&(at, value)| (self.x(at), y(value))).collect();
            match points[..] {
                [] => {}
                [alone] => self.dot(alone, 1.5),
                _ => self.stroke(points, INK, Pen::Solid(1.3)),
            }
        }
        if let Some((at, value, name)) = &chart.peak {
            let (x, width) = (self.x(*at), label_width(name));
            let (left, middle) =
                ((x - width / 2.0).min(self.right - width).max(LEFT), y(*value) - 8.5);
            // A limit's line would strike the label through.
            self.fill([left, middle - 4.5, left + width, middle + 4.5], [0xFF; 3]);
            self.dot((x, y(*value)), 3.0);
            self.label(name, left, middle);
        }
    }
}

/// Up to six multiples of 1, 2 or 5 times a power of ten, each as it is written.
fn round_values(low: f64, span: f64) -> impl Iterator<Item = (f64, String)> {
    let power = 10_f64.powf((span / 6.0).log10().floor());
    let mut steps = [1.0_f64, 2.0, 5.0].into_iter().map(|factor| factor * power);
    let step = steps.find(|step| span / step < 6.0).unwrap_or(10.0 * power);
    let decimals = (-step.log10() - 1e-6).ceil().max(0.0) as usize;
    let values = (0..6).map(move |nth| ((low / step).ceil() + f64::from(nth)) * step);
    let within = values.filter(move |value| *value <= low + span);
    within.map(move |value| (value, format!("{value:.decimals$}")))
}
