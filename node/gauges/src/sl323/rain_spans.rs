//! The minutes in which a row's rain fell. The standard writes `INTV` as hours and minutes, so that
//! `0.05` is five minutes. Bureaus also write decimal hours (`0.08`) or minutes (`5`), and spans
//! that overlap would hide rain. So the distance between the rows decides.

use std::collections::BTreeMap;

use weir_model::directory::Amount;
use weir_model::id::WallMs;

const DAY_MINUTES: u64 = 1_440;
const HABITS_MAX: usize = 100_000;

/// What each station means by an `INTV` that is not the standard's, once two rows have shown it.
#[derive(Debug, Default)]
pub struct RainSpans {
    meant: BTreeMap<(String, Amount), u64>,
}

/// The minutes by the standard where that can be meant, in decimal hours, and in minutes.
fn meanings(interval: Amount) -> [u64; 3] {
    let thousandths = u64::try_from(interval.thousandths()).unwrap_or(0);
    let (whole, hundredths) = (thousandths / 1_000, thousandths % 1_000 / 10);
    let decimal = (thousandths.saturating_mul(60) / 500).div_ceil(2);
    let declared = match hundredths {
        0 if whole * 60 > DAY_MINUTES && whole <= 60 && whole % 24 != 0 => whole,
        0..60 => whole * 60 + hundredths,
        _ => decimal,
    };
    [declared, decimal, if hundredths == 0 { whole } else { 0 }]
}

impl RainSpans {
    /// The span of each of a station's rows with one `INTV`; `times` ascend. Rows with another
    /// `INTV` do not shorten it: an hour's sum among five-minute rows stays an hour's.
    pub fn minutes(&mut self, code: &str, interval: Amount, times: &[WallMs]) -> Vec<u16> {
        let [declared, others @ ..] = meanings(interval);
        let gaps: Vec<u64> = times
            .windows(2)
            .map(|pair| ((pair[1].since(pair[0]) + 30_000) / 60_000).max(1))
            .collect();
        let key = (code.to_owned(), interval);
        let shown = gaps.iter().min().filter(|gap| **gap < declared && others.contains(gap));
        if let Some(shown) = shown.filter(|_| self.meant.len() < HABITS_MAX) {
            self.meant.insert(key.clone(), *shown);
        }
        let longest = self.meant.get(&key).copied().unwrap_or(declared);
        let span = |nth: usize| {
            let before = nth.checked_sub(1).and_then(|before| gaps.get(before));
            // The first row after a dry spell is as long as the one after it.
            let gap = before.filter(|gap| **gap <= longest).or(gaps.get(nth));
            u16::try_from(gap.map_or(longest, |gap| longest.min(*gap))).unwrap_or(0)
        };
        (0..times.len()).map(span).collect()
    }
}
