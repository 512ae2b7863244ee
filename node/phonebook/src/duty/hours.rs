//! Which shifts of a day a heading or a cell means: 白班, 夜班, or hours such as 8:00-20:00.

use std::ops::Range;

use weir_gauges::table::stamp::{self, Period, Stamp};
use weir_model::{Text, text};

const DAY_MINUTES: i64 = 24 * 60;
const WORDS: [(Hours, &[&str]); 4] = [
    (Hours::Whole, &["全天", "全日", "昼夜", "24小时", "allday"]),
    (Hours::Day, &["白班", "白天", "日班", "早班", "上午", "dayshift"]),
    (Hours::Afternoon, &["中班", "下午"]),
    (Hours::Night, &["夜班", "晚班", "夜间", "晚上", "nightshift", "night"]),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Hours {
    Whole,
    Day,
    Afternoon,
    Night,
    /// The start, and the end if one is given, in minutes of the day.
    Clock(i64, Option<i64>),
}

pub(super) fn clock(minute: i64) -> String {
    format!("{:02}:{:02}", minute / 60, minute % 60)
}

impl Hours {
    pub(super) fn of(periods: &[Period]) -> Option<Self> {
        let minute = |at: Stamp| Some(at.hour? * 60 + at.seconds.unwrap_or(0) / 60);
        let stamps = periods.iter().flat_map(|one| one.start.into_iter().chain([one.end]));
        let mut minutes = stamps.filter_map(minute);
        Some(Self::Clock(minutes.next()?, minutes.next()))
    }

    /// The hours that a text names, and its other letters and digits in lower case.
    pub(super) fn within(text: &str) -> (Option<Self>, String) {
        let (periods, mut rest) = stamp::within(&text.to_lowercase());
        let (by_clock, mut named) = (Self::of(&periods), Vec::new());
        rest.retain(char::is_alphanumeric);
        if ["白", "中", "夜", "day"].contains(&rest.as_str()) {
            rest += if rest.is_ascii() { "shift" } else { "班" };
        }
        for (hours, words) in WORDS {
            if let Some(word) = words.iter().find(|word| rest.contains(**word)) {
                rest = rest.replace(word, "");
                named.push(hours);
            }
        }
        if by_clock.is_some() {
            rest.retain(|letter| !"次当日至到早晚上下午".contains(letter));
        }
        let named = if named.len() > 1 { Some(Self::Whole) } else { named.pop() };
        (by_clock.or(named), rest)
    }

    /// Its positions among `starts`, the minutes at which the site's shifts begin.
    pub(super) fn shifts(self, starts: &[i64]) -> Result<Range<usize>, Text> {
        let only = |hours: Range<i64>| {
            let [from, until] = [hours.start, hours.end]
                .map(|hour| starts.partition_point(|start| *start < hour * 60));
            (until == from + 1).then_some(from..until)
        };
        let position = |minute: i64| starts.iter().position(|start| *start == minute);
        let between = |from: i64, until: Option<i64>| {
            let from = position(from)?;
            let until = until.map_or(Some(from + 1), |until| position(until % DAY_MINUTES))?;
            let until = if until == 0 { starts.len() } else { until };
            (from < until).then_some(from..until)
        };
        let found = match (self, starts.len()) {
            (Self::Whole, count) => Some(0..count),
            (Self::Day, 2 | 3) => only(5..12),
            (Self::Afternoon, 3) => only(12..18),
            (Self::Night, 2) => only(16..24),
            (Self::Night, 3) => only(18..24),
            (Self::Clock(from, until), _) => between(from, until),
            _ => None,
        };
        found.ok_or_else(|| {
            text!(
                "这个班次与本站点的交接班时间（{times}）对不上；请先在该站点的值班表中设好交接班时间",
                "this shift does not fit the site's hand-over times ({times}); first set them in \
                 the site's duty schedule",
                times = starts.iter().copied().map(clock).collect::<Vec<_>>().join(", ")
            )
        })
    }
}
