//! How much rain fell in a stretch of time. Stations report it in several ways at once: for five
//! minutes, for an hour, since 08:00 and as a counter. Each is a span with an amount, and a sum
//! takes the spans that add up to the most without overlapping, so no rain is counted twice.

use weir_model::directory::{Amount, Element};
use weir_model::id::WallMs;

use super::{Day, Mark, Reading, Series};

/// A station that reports a little early or late still fills its hour.
const SLACK_MAX_MS: u64 = 60_000;
/// Longer gaps between two values of a counter say nothing about any period that is summed.
const GAP_MAX_MS: u64 = 86_400_000;
/// From the last value before a dip to the first one after it.
const DIP_MAX_MS: u64 = 2 * 3_600_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct RainSpan {
    until: WallMs,
    from: WallMs,
    amount: Amount,
}

/// A station's rain as spans with amounts, which are summed without counting any rain twice.
#[derive(Debug, Clone, Default)]
pub struct Rainfall {
    /// By their ends.
    spans: Vec<RainSpan>,
}

fn counted_between(before: &Reading, after: &Reading) -> Option<RainSpan> {
    let is_new_day = after.element == Element::RainToday && Day::of(before.at) != Day::of(after.at);
    // Some stations begin the new day with the report of 08:00 itself.
    let (from, amount) = match is_new_day {
        true => (Day::of(after.at).start(), after.value),
        false => (before.at, after.value - before.value),
    };
    let counts = after.is_good() && amount >= Amount::ZERO && after.at.since(from) <= GAP_MAX_MS;
    counts.then_some(RainSpan { until: after.at, from, amount })
}

/// A counter that reads low for a while and then stands where it stood was not reset.
fn without_dips(values: Vec<&Reading>) -> Vec<&Reading> {
    let mut kept: Vec<&Reading> = Vec::new();
    for value in values {
        let low = kept.last().map(|last| last.value);
        let recent = kept
            .iter()
            .enumerate()
            .rev()
            .take_while(|(_, one)| value.at.since(one.at) <= DIP_MAX_MS);
        let mut recent = recent.filter(|(_, one)| Some(one.value) != low);
        if let Some((nth, before)) = recent.next()
            && low < Some(before.value)
            && value.value >= before.value
            && (value.element == Element::RainTotal || Day::of(before.at) == Day::of(value.at))
        {
            kept.truncate(nth + 1);
        }
        kept.push(value);
    }
    kept
}

/// A marked value after which the counter stands where it stood would hide the rain around it.
fn without_spikes(values: Vec<&Reading>) -> Vec<&Reading> {
    let mut kept: Vec<&Reading> = Vec::new();
    for value in values {
        let marked = kept.iter().rev().take_while(|one| !one.is_good() && one.value > value.value);
        kept.truncate(kept.len() - marked.count());
        kept.push(value);
    }
    kept
}

impl Series {
    /// One value for each time that is not in doubt, the oldest first.
    pub(super) fn counter_values(&self, counter: Element) -> Vec<&Reading> {
        let times = self.of(counter).chunk_by(|one, other| one.at == other.at);
        times.filter_map(|all| all.iter().rfind(|one| one.mark != Mark::Clock)).collect()
    }
}

impl Rainfall {
    pub fn new(series: &Series) -> Self {
        let reported = series.counted(Element::Rain).map(|one| {
            let span_ms = (u64::from(one.span_min) * 60_000).max(1);
            RainSpan {
                until: one.at,
                from: WallMs(one.at.0.saturating_sub(span_ms)),
                amount: one.value,
            }
        });
        let mut spans: Vec<RainSpan> = reported.collect();
        for counter in [Element::RainToday, Element::RainTotal] {
            let values = without_dips(without_spikes(series.counter_values(counter)));
            spans.extend(values.windows(2).filter_map(|pair| counted_between(pair[0], pair[1])));
        }
        spans.sort();
        Self { spans }
    }

    /// The times up to which rain is known, the oldest first.
    pub fn times(&self) -> Vec<WallMs> {
        let mut times: Vec<WallMs> = self.spans.iter().map(|span| span.until).collect();
        times.dedup();
        times
    }

    /// `None`: no span lies within.
    pub fn between(&self, from: WallMs, until: WallMs) -> Option<Amount> {
        let first = self.spans.partition_point(|span| span.until <= from);
        let within = self.spans[first..].iter().take_while(|span| span.until <= until);
        // The most that fell up to the end of each span.
        let mut best: Vec<(WallMs, Amount)> = Vec::new();
        for span in within.filter(|span| span.from.plus_ms(SLACK_MAX_MS) >= from) {
            let earlier = best.partition_point(|(end, _)| *end <= span.from);
            let before = best[..earlier].last().map_or(Amount::ZERO, |(_, sum)| *sum);
            let so_far = best.last().map_or(Amount::ZERO, |(_, sum)| *sum);
            best.push((span.until, so_far.max(before + span.amount)));
        }
        best.last().map(|(_, sum)| *sum)
    }

    /// For limits. Where only a longer span is known, such as after a lost report, some period
    /// within it had at least its average.
    pub fn lower_bound_within(&self, minutes: u32, until: WallMs) -> Option<Amount> {
        self.within(minutes, until).or_else(|| {
            let last = self.spans.partition_point(|span| span.until <= until).checked_sub(1)?;
            let span = self.spans.get(last).filter(|span| span.until == until)?;
            let share = f64::from(minutes) * 60_000.0 / until.since(span.from) as f64;
            Some(Amount::from_f64(span.amount.to_f64() * share.min(1.0)))
        })
    }

    pub fn within(&self, minutes: u32, until: WallMs) -> Option<Amount> {
        self.between(WallMs(until.0.saturating_sub(u64::from(minutes) * 60_000)), until)
    }
}
