//! How steadily something grows: the median of blocks of time, and through them the
//! slope of Theil and Sen with its range of 99 %. Blocks, because one sample resembles
//! the next, and calls that come and go are not growth. It refuses to judge fewer than
//! eight blocks.

/// Blocks that a run is cut into.
const BLOCKS: usize = 24;
const LEAST: usize = 8;
/// The quantile of the normal distribution for 99 % confidence.
const Z: f64 = 2.576;

/// The growth of a series in its unit per minute, with its confidence interval.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Slope {
    pub(crate) a_minute: f64,
    pub(crate) low: f64,
    pub(crate) high: f64,
    /// How far the blocks lie from their line, in the series' unit (median).
    pub(crate) noise: f64,
    pub(crate) minutes: f64,
}

pub(crate) fn median(mut of: Vec<f64>) -> f64 {
    of.sort_by(f64::total_cmp);
    let middle = of.len() / 2;
    match of.len() {
        0 => 0.0,
        even if even % 2 == 0 => f64::midpoint(of[middle - 1], of[middle]),
        _ => of[middle],
    }
}

/// One point a block: the middle of its times and of its values.
fn blocks(series: &[(f64, f64)]) -> Vec<(f64, f64)> {
    let each = series.len().div_ceil(BLOCKS).max(1);
    let middle = |some: &[(f64, f64)]| {
        let (times, values) = some.iter().copied().unzip();
        (median(times), median(values))
    };
    series.chunks(each).map(middle).collect()
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "places in a list")]
fn at(sorted: &[f64], place: f64) -> f64 {
    let place = (place.round().max(0.0) as usize).min(sorted.len().saturating_sub(1));
    sorted.get(place).copied().unwrap_or(0.0)
}

/// `series`: minutes and values.
pub(crate) fn slope(series: &[(f64, f64)]) -> Option<Slope> {
    let points = blocks(series);
    if points.len() < LEAST {
        return None;
    }
    let mut slopes = Vec::new();
    for (nth, (x, y)) in points.iter().enumerate() {
        slopes.extend(points[nth + 1..].iter().map(|(x2, y2)| (y2 - y) / (x2 - x)));
    }
    slopes.sort_by(f64::total_cmp);
    let (n, pairs) = (points.len() as f64, slopes.len() as f64);
    let spread = Z * (n * (n - 1.0) * (2.0 * n + 5.0) / 18.0).sqrt();
    let a_minute = median(slopes.clone());
    let middle = median(points.iter().map(|(x, y)| y - a_minute * x).collect());
    let away = points.iter().map(|(x, y)| (y - a_minute * x - middle).abs());
    Some(Slope {
        a_minute,
        low: at(&slopes, (pairs - spread) / 2.0 - 1.0),
        high: at(&slopes, f64::midpoint(pairs, spread)),
        noise: median(away.collect()),
        minutes: points.last()?.0 - points.first()?.0,
    })
}

impl Slope {
    /// Beyond what chance and `spare` units over the whole stretch explain.
    pub(crate) fn grows(&self, spare: f64) -> bool {
        self.low > 0.0 && self.a_minute * self.minutes > spare.max(2.0 * self.noise)
    }
}
