//! The time of one value, put together from its row, its heading and the titles.

use weir_model::directory::{Element, Station};
use weir_model::id::{StationId, WallMs};
use weir_model::sheet::CellAt;
use weir_model::{Text, text};

use super::RainDay;
use super::heading::{KeyColumn, Quantity};
use super::layout::ColumnRole;
use super::remark::shown;
use super::row::ValueCell;
use super::section::SheetReader;
use super::stamp::{self, Period, Stamp, TimePart};
use super::unit::folded;

const DAY_MS: u64 = 86_400_000;
const DAY_MINUTES: u16 = 1_440;
const RAIN_DAY_START_HOUR: i64 = 8;

/// What a row and a heading say of a time.
#[derive(Default)]
struct RowTime {
    period: Period,
    /// For messages.
    text: String,
    /// Its day comes from an empty cell.
    is_day_assumed: bool,
    /// A column of hours is empty.
    lacks_hour: bool,
    /// Where its day is written, if in a column of times.
    day_cell: Option<CellAt>,
}

/// The time of the value before, of the same station and element.
#[derive(Clone, Copy)]
pub(super) struct PreviousTime {
    at: WallMs,
    date: Stamp,
    day_cell: Option<CellAt>,
    /// It was later than the one before it.
    has_advanced: bool,
}

fn no_time(text: &str) -> Text {
    let text = shown(text.trim());
    text!(
        "“{text}”不是时间，请先写年份，用 24 小时制",
        "“{text}” is no time; write it like 2026-07-19 20:00, the year first"
    )
}

fn is_of_hours((_, key): &(usize, KeyColumn)) -> bool {
    matches!(key, KeyColumn::Time(TimePart::Any | TimePart::Hour))
}

impl RowTime {
    fn add(&mut self, more: Period) -> Result<(), Text> {
        if !self.period.end.agrees(more.end) && more.start.is_none() {
            let text = shown(self.text.trim());
            return Err(text!(
                "“{text}”是两个不同的时间，请只保留一个",
                "“{text}” are two different times; keep one"
            ));
        }
        let Period { start, end } = self.period;
        self.period = match more.start {
            // The date beside a period is that of its start.
            Some(from) => Period { start: Some(from.or(end.date())), end: more.end },
            None if start.is_some() && end.hour.is_some() => {
                Period { start: start.map(|start| start.or(more.end.date())), end }
            }
            None => Period { start, end: end.or(more.end) },
        };
        Ok(())
    }
}

impl<'a> SheetReader<'_, 'a> {
    fn row_time(&mut self, cell: ValueCell<'_, 'a>) -> Result<RowTime, Text> {
        let (mut time, row, mut is_begun, mut start) =
            (RowTime::default(), cell.at.row, false, None::<Stamp>);
        for &(column, key) in &cell.block.keys {
            let KeyColumn::Time(part) = key else { continue };
            let own = self.key(row, column);
            // The hour above belongs to the date above.
            let text = own.or_else(|| if is_begun { None } else { self.key_above(row, column) });
            is_begun |= own.is_some();
            let Some(text) = text else {
                time.lacks_hour |= is_of_hours(&(column, key));
                continue;
            };
            time.text = format!("{} {text}", time.text);
            // Beside a date, `8-9` is an hour.
            let is_hours = part == TimePart::Any && time.period.end.day.is_some();
            let read = stamp::read(
                text,
                if is_hours { TimePart::Hour } else { part },
                self.grid.sheet.is_of_1904,
            );
            let mut read = read.ok_or_else(|| no_time(text))?;
            let heading =
                cell.layout.columns.get(column).map(|one| folded(&one.heading)).unwrap_or_default();
            if (heading.contains("utc") || heading.contains("gmt"))
                && !heading.contains(char::is_numeric)
            {
                read.end.zone = read.end.zone.or(Some(0));
            }
            // Programs write a date as its midnight.
            let is_midnight = read.end.hour == Some(0) && read.end.seconds == Some(0);
            let is_only_date =
                read.is_midnight_of_date(part) && !self.has_hours && !self.titles.is_utc;
            if is_only_date
                || (part == TimePart::Date
                    && is_midnight
                    && cell.block.keys.iter().any(is_of_hours))
            {
                read.end = read.end.date();
            }
            if read.end.day.is_some() {
                time.day_cell = Some(self.grid.origin(CellAt { row, column }));
            }
            time.is_day_assumed |= own.is_none() && read.end.day.is_some();
            match part {
                TimePart::Start => start = Some(read.end),
                _ => time.add(read)?,
            }
        }
        if let Some(start) = start {
            let mut end = time.period.end;
            if end.hour.is_none() {
                // A workbook shows no hour of a time at midnight.
                let is_midnight = start.day.is_some() && end.day.is_some() && self.has_hours;
                end.hour = Some(is_midnight.then_some(0).ok_or_else(|| no_time(&time.text))?);
            }
            let is_same_day = start.day.is_none();
            let end_only =
                if is_same_day { Stamp { year: None, month: None, day: None, ..end } } else { end };
            time.period = Period { start: Some(start.or(end.date())), end: end_only };
        }
        cell.heading.time.map_or(Ok(()), |more| time.add(more))?;
        Ok(time)
    }

    /// `None`: a person must say which day a date means.
    fn without_hour(
        &mut self,
        cell: ValueCell<'_, 'a>,
        quantity: Quantity,
        midnight: WallMs,
    ) -> Option<(Quantity, WallMs)> {
        let is_daily =
            quantity.span_min == DAY_MINUTES || (quantity.span_min == 0 && !self.has_hours);
        if quantity.element != Element::Rain || !is_daily {
            if !self.has_hours {
                self.remarks.assumed(
                    cell.at,
                    "只有日期，按 0 时读取",
                    "a date without an hour is read as 00:00",
                );
            }
            return Some((quantity, midnight));
        }
        self.file.asks_rain_day |= self.file.choices.rain_day.is_none();
        let morning = midnight.plus_ms(RAIN_DAY_START_HOUR.unsigned_abs() * DAY_MS / 24);
        let end = match self.file.choices.rain_day? {
            RainDay::Starts => morning.plus_ms(DAY_MS),
            RainDay::Ends => morning,
        };
        Some((Quantity { span_min: DAY_MINUTES, ..quantity }, end))
    }

    /// A day, month or year that the row does not name may have turned since the row before.
    fn check_order(
        &mut self,
        cell: CellAt,
        station: &'a StationId,
        quantity: Quantity,
        time: &RowTime,
        at: WallMs,
    ) -> Result<(), Text> {
        let own = time.period.end.or(time.period.start.unwrap_or_default());
        let (key, date, day_cell) =
            ((station, quantity.element, quantity.span_min), own.date(), time.day_cell);
        let before = self.previous.get(&key).copied();
        let shares_day =
            before.is_some_and(|before| before.day_cell == day_cell && before.date == date);
        let back_max_ms = match (own.year, own.month, own.day) {
            _ if shares_day && day_cell.is_some() => 0,
            (_, _, day) if day.is_none() || time.is_day_assumed => 0,
            (_, None, _) => 20 * DAY_MS,
            (None, ..) => 300 * DAY_MS,
            _ => u64::MAX,
        };
        if before.is_some_and(|before| before.at.since(at) > back_max_ms) {
            return Err(text!(
                "时间比前一个早，可能已是次日、次月或次年；请写出完整日期",
                "the time is earlier than the one before, and may be of the next day, month or \
                 year; write its whole date"
            ));
        }
        if before.is_some_and(|before| before.has_advanced && before.date == date && at < before.at)
        {
            self.remarks.assumed(
                cell,
                "时刻倒退，仍按所写日期读取；如已是次日，请改正日期",
                "the hour falls back, and is read with its date; if it is of the next day, \
                 correct that",
            );
        }
        let has_advanced = before.is_some_and(|before| before.at < at);
        self.previous.insert(key, PreviousTime { at, date, day_cell, has_advanced });
        Ok(())
    }

    /// Remarks on times of rain that offices mean in more than one way.
    fn remark_on_rain_time(&mut self, cell: ValueCell<'_, 'a>, Period { start, end }: Period) {
        let clock = |stamp: Stamp| (stamp.hour, stamp.seconds.unwrap_or(0));
        if end.day.is_none() && start.is_some_and(|start| clock(end) <= clock(start)) {
            self.remarks.assumed(
                cell.at,
                "跨日的时段按从所写日期起、到次日止读取",
                "a period over midnight is read as starting on its date",
            );
        }
        let named = cell.heading.time.unwrap_or_default().end;
        if named.day.is_some() && named.month.is_none() && named.hour.is_none() {
            self.remarks.assumed(
                cell.at,
                "表头中的“几日”按日期读取；如是天数，请写成“72小时雨量”",
                "the heading's day is read as a date; if it counts days, write it like 72 h rain",
            );
        }
    }

    /// Whether 累计雨量 in a row with a period is the rain of that period, and not a running total.
    fn is_total_of_period(&mut self, cell: ValueCell<'_, 'a>) -> bool {
        let mut columns = cell.block.values.iter().filter_map(|at| cell.layout.columns.get(*at));
        let rain = Some(Quantity { element: Element::Rain, span_min: 0 });
        let has_rain = columns.any(|column| {
            let ColumnRole::Values(one) = &column.role else { return false };
            one.quantity == rain && one.station == cell.heading.station
        });
        match has_rain {
            true => self.remarks.left_out(
                cell.at,
                "已有时段雨量，累计雨量未导入",
                "the total is left out, since the period's own rain stands beside it",
            ),
            false => self.remarks.assumed(
                cell.at,
                "累计雨量按本行时段内的雨量读取；如是逐行累加的，时间请只写结束时刻",
                "the total is read as the rain of its period; for a running total, write \
                 only the period's end",
            ),
        }
        !has_rain
    }

    /// With the quantity as the time makes it: a period gives rain its span.
    pub(super) fn time(
        &mut self,
        cell: ValueCell<'_, 'a>,
        station: &'a StationId,
        quantity: Quantity,
    ) -> Result<Option<(Quantity, WallMs)>, Text> {
        let local = self.file.names.station(station).filter(|_| !self.titles.is_utc);
        let offset_s = local.map_or(0, Station::utc_offset_seconds);
        let (time, title) = (self.row_time(cell)?, self.titles.time);
        let own = time.period;
        let date = title.start.unwrap_or(title.end).date();
        let Period { start, end } = match own.start {
            Some(start) => Period { start: Some(start.or(own.end.date()).or(date)), ..own },
            None if own == Period::default() && !self.has_hours => title,
            None if own.end.hour.is_some() || self.has_hours => {
                Period { end: own.end.or(date), ..own }
            }
            None => Period { end: own.end.or(title.end).or(date), ..own },
        };
        let whole = end.or(start.unwrap_or_default().date());
        if whole.year.is_none()
            || whole.month.is_none()
            || whole.day.is_none()
            || (time.lacks_hour && self.has_hours && end.hour.is_none())
        {
            let text = shown(time.text.trim());
            return Err(text!(
                "时间“{text}”不完整，请在此行或标题中写出年、月、日和时刻",
                "the time “{text}” is not complete; write its year, month, day and hour in the \
                 row or in the title"
            ));
        }
        let read = match start {
            Some(start) => stamp::span(start, end, offset_s),
            None => end.wall(offset_s).map(|at| (at, 0)),
        };
        let (at, span_min) = read.ok_or_else(|| no_time(&time.text))?;
        self.check_order(cell.at, station, quantity, &time, at)?;
        let is_sum = matches!(quantity.element, Element::Rain | Element::RainTotal);
        if is_sum {
            self.remark_on_rain_time(cell, Period { start, end });
        }
        let has_own_period = own.start.is_some() && cell.heading.time.is_none();
        if quantity.element == Element::RainTotal
            && has_own_period
            && !self.is_total_of_period(cell)
        {
            return Ok(None);
        }
        match (end.hour, span_min) {
            (None, _) => Ok(self.without_hour(cell, quantity, at)),
            (_, 0) => Ok(Some((quantity, at))),
            _ if is_sum && (quantity.span_min == 0 || quantity.span_min == span_min) => {
                Ok(Some((Quantity { element: Element::Rain, span_min }, at)))
            }
            _ => {
                self.remarks.assumed(
                    cell.at,
                    "时间取时段的结束时刻",
                    "its time is the end of the period",
                );
                Ok(Some((quantity, at)))
            }
        }
    }
}
