//! The minutes in which rain fell, where neither its heading nor its time says so: from a column
//! of spans, or else from the distances between the station's rows. Each assumption is remarked on.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use weir_model::directory::{Amount, Element, narrow};
use weir_model::id::{StationId, WallMs};
use weir_model::sheet::{CellAt, Sheet};

use super::FileReader;
use super::heading::is_derived;
use super::layout::{Column, ColumnRole};
use super::remark::{SheetRemarks, shown};
use super::row::ValueCell;
use super::section::SheetReader;
use super::title::{digits, is_numeral};
use super::unit::plain;
use super::value::is_no_value;
use crate::sl323::RainSpans;

/// Headings of the column with the span of rain. If a table has several, the first listed wins.
const HEADINGS: [&str; 8] =
    ["时段长度", "时段长", "intv", "span", "interval", "历时", "时长", "duration"];
const UNITS: [(&str, f64); 2] =
    [("h hr hour hours 时 小时", 60.0), ("min mins minute minutes 分 分钟", 1.0)];
/// Rows that are further apart say nothing about the span.
const GAP_MAX_MS: u64 = 86_400_000;
/// A number without a unit that would be more than three days is not of hours.
const INTERVAL_MINUTES_MAX: u16 = 4_320;
/// So many showers do not fall at even distances by chance.
const REGULAR_VALUES_MIN: usize = 5;
/// Rain is commonly reported at 02, 08, 14 and 20 o'clock, which are multiples of this in UTC.
const REPORT_INTERVAL_MS: u64 = 6 * 3_600_000;

/// What a row says of the span of its rain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum WrittenSpan {
    Minutes(u16),
    /// A number without a unit, which is read as `INTV` of SL 323.
    Interval(Amount),
    Missing,
}

fn minutes_per(unit: &str) -> Option<f64> {
    UNITS.iter().find(|(words, _)| words.split(' ').any(|word| word == unit)).map(|one| one.1)
}

/// A count in digits or in Chinese, which may end in a half.
fn count(text: &str) -> Option<f64> {
    let (whole, half) = text.strip_suffix('半').map_or((text, 0.0), |whole| (whole, 0.5));
    let whole = match whole {
        "" if half > 0.0 => return Some(half),
        _ if whole.chars().all(is_numeral) => digits(whole),
        _ => whole.to_owned(),
    };
    Some(whole.parse::<Amount>().ok()?.to_f64() + half)
}

/// Reads `2h30min`, `2小时30分` and `一个半小时`.
fn minutes_with_units(cell: &str) -> Option<f64> {
    let is_of_count = |c: char| !c.is_alphabetic() || c == '半' || is_numeral(c);
    let cell = cell.replace(['个', ' '], "").replace('两', "二").replace("时半", "时30分");
    let (mut rest, mut minutes) = (cell.trim(), 0.0);
    while !rest.is_empty() {
        let (number, behind) = rest.split_at(rest.find(|c| !is_of_count(c))?);
        let (unit, next) = behind.split_at(behind.find(is_of_count).unwrap_or(behind.len()));
        minutes += count(number)? * minutes_per(&plain(unit))?;
        rest = next;
    }
    Some(minutes)
}

impl WrittenSpan {
    fn read(cell: &str, heading_unit: Option<f64>) -> Option<Self> {
        let cell = narrow(cell);
        let minutes = if let Some((hours, minutes)) = cell.trim().split_once(':') {
            let minutes = minutes.strip_suffix(":00").unwrap_or(minutes);
            f64::from(hours.parse::<u16>().ok()?) * 60.0 + f64::from(minutes.parse::<u8>().ok()?)
        } else if let Ok(number) = cell.trim().parse::<Amount>() {
            let Some(each) = heading_unit else {
                let span = Self::Interval(number);
                return (1..=INTERVAL_MINUTES_MAX).contains(&span.minutes()).then_some(span);
            };
            (number.to_f64() * each).round()
        } else {
            minutes_with_units(&cell)?.round()
        };
        (1.0..=f64::from(u16::MAX)).contains(&minutes).then_some(Self::Minutes(minutes as u16))
    }

    /// As far as this row alone says; 0 if it says nothing.
    pub(super) fn minutes(self) -> u16 {
        match self {
            Self::Minutes(minutes) => minutes,
            Self::Interval(interval) => {
                let alone = RainSpans::default().minutes("", interval, &[WallMs(0)]);
                alone.first().copied().unwrap_or(0)
            }
            Self::Missing => 0,
        }
    }
}

/// The columns of spans from left to right, each with the minutes of its heading's unit.
fn span_columns<'c, 'a>(columns: &'c [Column<'a>]) -> Vec<(&'c Column<'a>, Option<f64>)> {
    let others = columns.iter().filter(|one| matches!(one.role, ColumnRole::Other));
    let others: Vec<_> = others.map(|column| (column, plain(&column.heading))).collect();
    for word in HEADINGS {
        let named = others.iter().filter_map(|(column, heading)| {
            let (above, unit) = heading.split_once(word)?;
            let each = if unit.is_empty() { None } else { Some(minutes_per(unit)?) };
            (!is_derived(above)).then_some((*column, each))
        });
        let named: Vec<_> = named.collect();
        if !named.is_empty() {
            return named;
        }
    }
    Vec::new()
}

/// Whether rain is reported on a schedule of its own, so that rows between its values say nothing
/// about it. A table that writes 0 does not leave its dry hours blank.
fn is_scheduled(times: &[WallMs], has_zero: bool) -> bool {
    let is_even = times.windows(3).all(|at| at[1].since(at[0]) == at[2].since(at[1]));
    let is_usual = times.iter().all(|at| at.0.is_multiple_of(REPORT_INTERVAL_MS));
    times.len() > 2 && is_even && (has_zero || is_usual || times.len() >= REGULAR_VALUES_MIN)
}

/// Returns the most frequent gap, the shortest in a tie, or 0 if there are no gaps.
fn most_frequent(gaps: impl Iterator<Item = u64>) -> u64 {
    let mut counts = BTreeMap::<u64, usize>::new();
    for gap in gaps {
        *counts.entry(gap).or_default() += 1;
    }
    counts.into_iter().max_by_key(|&(gap, count)| (count, Reverse(gap))).map_or(0, |(gap, _)| gap)
}

/// The span of each of the rows at `times`, which ascend; 0 where their distances say nothing.
/// Many tables leave dry hours out, so a row gets no more than the most frequent distance.
/// `dry`: the times between them that the table lists without rain.
fn spans_between(times: &[WallMs], dry: impl Iterator<Item = WallMs>) -> Vec<u16> {
    let listed: BTreeSet<WallMs> = times.iter().copied().chain(dry).collect();
    // Dry rows say something only about the value that follows them.
    let step = |pair: &[WallMs]| {
        let rows = listed.range(pair[0]..=pair[1]);
        most_frequent(rows.clone().zip(rows.skip(1)).map(|(one, next)| next.since(*one)))
    };
    let gaps: Vec<u64> = times.windows(2).map(step).collect();
    let near = gaps.iter().filter(|gap| **gap <= GAP_MAX_MS);
    let usual = most_frequent(near.map(|gap| (gap + 30_000) / 60_000));
    // Rounded down, since spans that overlap would hide rain.
    let later = gaps.iter().map(|gap| usual.min(gap / 60_000));
    [usual].into_iter().chain(later).map(|minutes| u16::try_from(minutes).unwrap_or(0)).collect()
}

fn remark(written: WrittenSpan, minutes: u16) -> (String, String) {
    match (written, minutes) {
        (_, 0) => (
            "未写雨量的时段，将全部计入每个雨量指标，可能误报；请加一列“时段长(h)”".to_owned(),
            "the rain has no span, so all of it counts for every limit and an alarm may be false; \
             add a column span (h)"
                .to_owned(),
        ),
        (WrittenSpan::Missing, _) => (
            format!("未写雨量的时段，按各行的间隔视为 {minutes} 分钟；如不符，请加一列“时段长(h)”"),
            format!(
                "the rain has no span; by the distance between the rows it is of {minutes} min. If \
                 not, add a column span (h)"
            ),
        ),
        _ => (
            format!("时段长未写单位，视为 {minutes} 分钟"),
            format!("the span has no unit, and is read as {minutes} min"),
        ),
    }
}

impl<'a> SheetReader<'_, 'a> {
    pub(super) fn written_span(&mut self, cell: ValueCell<'_, 'a>) -> WrittenSpan {
        let (columns, at) = (span_columns(&cell.layout.columns), cell.at);
        let (left, right) =
            columns.split_at(columns.partition_point(|one| one.0.index < at.column));
        // Each of several stands on the same side of its rain as the first.
        let first_value = cell.layout.blocks.iter().flat_map(|block| &block.values).min();
        let is_in_front = columns.first().map(|one| &one.0.index) < first_value;
        let own = match is_in_front {
            true => left.last().or(right.first()),
            false => right.first().or(left.last()),
        };
        let Some(&(column, unit)) = own else { return WrittenSpan::Missing };
        let at = CellAt { column: column.index, ..at };
        let text = self.grid.text(at);
        let span = WrittenSpan::read(text, unit);
        if span.is_some() {
            self.used.insert(column.index);
            self.file.found.ignored.remove(&shown(&column.heading));
        } else if !is_no_value(text) {
            self.used.insert(column.index);
            let text = shown(text);
            let zh = format!("“{text}”不是时段长；请写成“1.5小时”或“90分钟”");
            self.remarks.left_out(at, zh, format!("“{text}” is no span; write 1.5 h or 90 min"));
        }
        span.unwrap_or(WrittenSpan::Missing)
    }
}

impl FileReader<'_> {
    /// Gives rain the spans that only all rows of its station show.
    pub(super) fn settle_rain_spans(&mut self, sheets: &[Sheet]) {
        let mut remarks = BTreeMap::<usize, SheetRemarks>::new();
        for ((station, written), mut rows) in std::mem::take(&mut self.open_spans) {
            rows.sort();
            let times: Vec<WallMs> = rows.iter().map(|(at, _)| *at).collect();
            let (Some(&first), Some(&last)) = (times.first(), times.last()) else { continue };
            let value = |nth: usize| self.found.values.get(rows.get(nth).map(|(_, at)| *at)?);
            let has_zero =
                (0..rows.len()).filter_map(value).any(|one| one.reading.value.thousandths() == 0);
            let spans = match written {
                WrittenSpan::Minutes(_) => continue,
                WrittenSpan::Interval(interval) => {
                    RainSpans::default().minutes("", interval, &times)
                }
                WrittenSpan::Missing if is_scheduled(&times, has_zero) => {
                    spans_between(&times, std::iter::empty())
                }
                WrittenSpan::Missing => {
                    let dry = self.dry_times.range((station, first)..=(station, last));
                    spans_between(&times, dry.map(|(_, at)| *at))
                }
            };
            for ((at, nth), minutes) in rows.into_iter().zip(spans) {
                let Some(one) = self.found.values.get_mut(nth) else { continue };
                // Other rain of that very span shows that this is not of it.
                let other = self.slots.get(&(station, Element::Rain, at, minutes));
                if other.is_none_or(|(value, _)| *value == one.reading.value) {
                    one.reading.span_min = minutes;
                }
                let (zh, en) = remark(written, one.reading.span_min);
                remarks.entry(one.sheet).or_default().assumed(one.cell, zh, en);
            }
        }
        for (sheet, remarks) in remarks {
            let name = sheets.get(sheet).map_or("", |sheet| &sheet.name);
            self.found.remarks.extend(remarks.finish(name));
        }
    }
}

/// The time of each value of rain and its place among the file's values.
pub(super) type OpenSpans<'a> = BTreeMap<(&'a StationId, WrittenSpan), Vec<(WallMs, usize)>>;
