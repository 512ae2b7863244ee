//! Not being able to see the water is an alarm too: a silent station, a silent element that has a
//! limit, and a level that is lost while it rises.

use std::collections::{BTreeMap, BTreeSet};

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Amount, Element, Keyword, Level, Measure, Station, Threshold};
use weir_model::id::WallMs;

use super::judge::RAISING_AGE_MAX_MS;
use super::standing::sources;
use super::station_alarm::{ELEMENT_SILENT, LOST_RISING, SILENT};
use super::wording::period;
use super::{AlarmVerdict, Series, StationAlarm, estimate};

/// In metres an hour. A slow rise matters if it reaches a limit before silence would be noticed.
const RISE_SLOW: f64 = 0.1;
const RISE_FAST: f64 = 0.5;
/// Stations report more often while the water rises, and less often again when it stops.
const LOST_DELAY_MIN_MS: u64 = 1_800_000;
/// An old reading that has just come may be the first of a backlog.
const BACKLOG_DELAY_MS: u64 = 60_000;

/// A level that was rising at its last report.
#[derive(Debug, Clone, Copy)]
struct RisingLevel {
    at: WallMs,
    level: Amount,
    /// In metres an hour.
    rise: f64,
    at_stake: Level,
    /// From `at` until it is lost.
    allowed_ms: u64,
    /// It is not lost before this time, whatever its age.
    awaited_until: WallMs,
}

/// What a site has heard of a station, and since when it has listened.
#[derive(Debug, Clone, Default)]
pub(super) struct SilenceWatch {
    since: Option<WallMs>,
    newest: Option<WallMs>,
    /// For each element with a limit: since when it has had one here, and its newest reading.
    elements: BTreeMap<Element, (WallMs, Option<WallMs>)>,
    level_at: Option<WallMs>,
    rising: Option<RisingLevel>,
}

fn allowed_ms(station: &Station) -> u64 {
    u64::from(station.silent_after_s) * 1_000
}

fn rising(
    station: &Station,
    limits: &[(Level, &Threshold)],
    series: &Series,
) -> Option<RisingLevel> {
    let (last, rise) = (series.latest(Element::Level)?, estimate::rise(series)?);
    let limits = limits.iter().filter(|(_, one)| {
        one.element() == Element::Level && one.measure() == Measure::Value && !one.below
    });
    let reach = last.value + Amount::from_f64(rise * f64::from(station.silent_after_s) / 3_600.0);
    let reached = limits.clone().find(|(_, one)| one.value <= reach).filter(|_| rise >= RISE_SLOW);
    let (at_stake, _) = *reached.or(limits.clone().next_back().filter(|_| rise >= RISE_FAST))?;
    let times: Vec<_> = series.counted(Element::Level).rev().take(4).map(|one| one.at).collect();
    let mut gaps: Vec<u64> = times.windows(2).map(|pair| pair[0].since(pair[1])).collect();
    gaps.sort_unstable();
    // Two reports are missed.
    let allowed_ms = (gaps.get(gaps.len() / 2)? * 5 / 2).max(LOST_DELAY_MIN_MS);
    let (at, level) = (last.at, last.value);
    Some(RisingLevel { at, level, rise, at_stake, allowed_ms, awaited_until: at })
}

impl SilenceWatch {
    pub(super) fn hear(
        &mut self,
        station: &Station,
        limits: &[(Level, &Threshold)],
        series: &Series,
        now: WallMs,
    ) {
        let was_listening = self.since.is_some();
        (self.since, self.newest) = (self.since.or(Some(now)), series.newest());
        let before = std::mem::take(&mut self.elements);
        for element in limits.iter().map(|(_, one)| one.element()).filter(|one| !one.is_forecast())
        {
            let (since, heard) = before.get(&element).copied().unwrap_or((now, None));
            let newest = sources(element).into_iter().filter_map(|one| series.of(one).last());
            // An element that is sent rarely may have no reading in the days that are at hand.
            self.elements.insert(element, (since, newest.map(|one| one.at).max().or(heard)));
        }
        self.level_at = series.level_points(Element::Level).last().map(|one| one.reading.at);
        let known = self.rising.take();
        self.rising = rising(station, limits, series).map(|one| {
            let wait_ms = if was_listening { BACKLOG_DELAY_MS } else { one.allowed_ms };
            let known = known.filter(|known| known.at == one.at).map(|known| known.awaited_until);
            RisingLevel { awaited_until: known.unwrap_or(now.plus_ms(wait_ms)), ..one }
        });
    }

    fn station(&self, station: &Station, is_open: bool, now: WallMs) -> Option<AlarmVerdict> {
        let (allowed_ms, watched) = (allowed_ms(station), self.since?);
        let is_heard = self.is_heard(station, now);
        if is_open {
            return is_heard.then(|| AlarmVerdict::Clear(SILENT.into()));
        }
        if is_heard || now.since(watched) < allowed_ms {
            return None;
        }
        let (long_zh, long_en) = period(station.silent_after_s.div_ceil(60));
        let zh =
            format!("{}已 {long_zh}没有数据；请检查测站和信道，必要时人工观测并录入", station.name);
        let en = format!(
            "{} has sent nothing for {long_en}; check the station and its link, and have it read \
             by hand",
            station.name_en()
        );
        let since = self.newest.unwrap_or(watched).plus_ms(allowed_ms);
        let text = BilingualText { zh, en };
        Some(AlarmVerdict::Raise(StationAlarm::new(SILENT, SILENT.into(), since, now, text)))
    }

    fn is_heard(&self, station: &Station, now: WallMs) -> bool {
        let allowed_ms = allowed_ms(station);
        allowed_ms == 0 || self.newest.is_some_and(|at| now.since(at) < allowed_ms)
    }

    fn is_element_heard(&self, station: &Station, element: Element, now: WallMs) -> bool {
        let allowed_ms = allowed_ms(station);
        let is_recent = |at: WallMs| now.since(at) < allowed_ms;
        allowed_ms == 0
            || self.elements.get(&element).is_none_or(|(_, at)| at.is_some_and(is_recent))
    }

    fn element(&self, station: &Station, element: Element, now: WallMs) -> Option<StationAlarm> {
        let ((watched, heard), allowed_ms) = (*self.elements.get(&element)?, allowed_ms(station));
        // A station that is wholly silent has its own alarm.
        if self.is_element_heard(station, element, now)
            || now.since(watched) < allowed_ms
            || !self.is_heard(station, now)
        {
            return None;
        }
        let (long_zh, long_en) = period(station.silent_after_s.div_ceil(60));
        let zh = format!(
            "{}已 {long_zh}没有{}数据；请检查传感器，并人工观测录入",
            station.name,
            element.zh()
        );
        let en = format!(
            "{} has sent no {} for {long_en}; check the sensor, and have it read by hand",
            station.name_en(),
            element.en()
        );
        let (key, since) =
            (format!("{ELEMENT_SILENT}/{element}"), heard.unwrap_or(watched).plus_ms(allowed_ms));
        Some(StationAlarm::new(ELEMENT_SILENT, key, since, now, BilingualText { zh, en }))
    }

    fn lost_rising(&self, station: &Station, is_open: bool, now: WallMs) -> Option<AlarmVerdict> {
        let is_watched = station.silent_after_s > 0 && self.elements.contains_key(&Element::Level);
        let allowed_ms = self.rising.map_or(allowed_ms(station), |one| one.allowed_ms);
        let is_heard = !is_watched || self.level_at.is_some_and(|at| now.since(at) < allowed_ms);
        if is_open {
            return is_heard.then(|| AlarmVerdict::Clear(LOST_RISING.into()));
        }
        let is_due =
            |one: &RisingLevel| now >= one.awaited_until && now.since(one.at) <= RAISING_AGE_MAX_MS;
        let RisingLevel { at, level, rise, at_stake, .. } =
            self.rising.filter(|one| !is_heard && is_due(one))?;
        let minutes = now.since(at) / 60_000;
        let zh = format!(
            "{}水位上涨中失联：{minutes} 分钟前为 {level} m，每小时涨 {rise:.2} m；请立即人工观测",
            station.name
        );
        let en = format!(
            "{}: its level was lost while rising: {level} m {minutes} min ago, and {rise:.2} m \
             more each hour; have it read by hand now",
            station.name_en()
        );
        let alarm =
            StationAlarm::new(LOST_RISING, LOST_RISING.into(), at, now, BilingualText { zh, en });
        Some(AlarmVerdict::Raise(StationAlarm { at_stake: Some(at_stake), ..alarm }))
    }

    /// `open`: the keys of the station's alarms that are not cleared.
    pub(super) fn verdicts(
        &self,
        station: &Station,
        open: &BTreeSet<String>,
        now: WallMs,
    ) -> Vec<AlarmVerdict> {
        if self.since.is_none() {
            return Vec::new();
        }
        let mut verdicts = Vec::from_iter(self.station(station, open.contains(SILENT), now));
        let element_of =
            |key: &String| Element::from_word(key.strip_prefix(ELEMENT_SILENT)?.strip_prefix('/')?);
        let ended = open.iter().filter(|key| {
            element_of(key).is_some_and(|one| self.is_element_heard(station, one, now))
        });
        verdicts.extend(ended.cloned().map(AlarmVerdict::Clear));
        let silent = self.elements.keys().filter_map(|one| self.element(station, *one, now));
        verdicts.extend(silent.filter(|one| !open.contains(&one.key)).map(AlarmVerdict::Raise));
        verdicts.extend(self.lost_rising(station, open.contains(LOST_RISING), now));
        verdicts
    }
}
