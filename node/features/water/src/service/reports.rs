//! Stores what a frame reports. Each of its values becomes a reading, or a finding says why not.

use std::collections::BTreeSet;
use std::io;

use weir_core::clock_and_random;
use weir_dispatch::water::{Mark, Reading, ReadingSource, Series};
use weir_gauges::civil_time::CivilTime;
use weir_gauges::sl651::{Address, ClockVerdict, Observation, Omission, PlacedLevels, Report};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Keyword, Station};
use weir_model::id::{StationId, WallMs};

use super::frames::FrameReceiver;
use super::remarks::{FrameFate, FrameFinding};
use super::{ReadingCounts, StationBook};

const LATE: [&str; 2] = [
    "发报时间比本节点的时间早十分钟以上，数值按测站所报时间保存；若非补报，请校时",
    "it was sent over ten minutes ago by its own clock, and its times are kept; unless it was \
     saved up over an outage, set the clock",
];
const BASE_ASSUMED: [&str; 2] = [
    "相对水位的基值未知，已按 0 保存；请为测站填写 level_base",
    "the base of its relative levels is unknown and was taken as 0; give the station a level_base",
];

fn finding(fate: FrameFate, [zh, en]: [&str; 2]) -> FrameFinding {
    (fate, Some(BilingualText { zh: zh.to_owned(), en: en.to_owned() }))
}

fn reading(
    station: &Station,
    observation: &Observation,
    clock: ClockVerdict,
    sent: Option<CivilTime>,
    now: WallMs,
) -> Reading {
    let Observation { element, at, span_min, value, .. } = *observation;
    let offset_s = station.utc_offset_seconds();
    let (at, mark) = clock.time_of(at, sent, CivilTime::of(now, offset_s));
    let value = if element.is_level() { value + station.level_offset } else { value };
    let reading = Reading::new(element, at.wall(offset_s), value, ReadingSource::Station);
    Reading { span_min, mark, ..reading }
}

impl FrameReceiver {
    async fn place(
        &self,
        (id, station): (&StationId, &Station),
        relative: &[Observation],
        observations: &[Observation],
    ) -> io::Result<PlacedLevels> {
        let series = match relative.is_empty() {
            true => Series::default(),
            false => self.water.recent(id, clock_and_random::wall()).await?,
        };
        let mut state = self.state();
        let base = &mut state.memories.entry(id.clone()).or_default().base;
        Ok(base.place((station, &series), relative, observations))
    }

    /// Returns at least one finding, the gravest first. The readings are durable then.
    pub(crate) async fn store(
        &self,
        book: &StationBook,
        password: u16,
        report: Report,
        clock: ClockVerdict,
    ) -> io::Result<Vec<FrameFinding>> {
        let Report { sent, observations, relative, mut omissions, is_whole, .. } = report;
        let (now, mut counts) = (clock_and_random::wall(), ReadingCounts::default());
        let (mut is_misdated, mut is_base_assumed, mut failed) = (false, false, None);
        let addresses: BTreeSet<Address> =
            observations.iter().chain(&relative).map(|one| one.station).collect();
        for address in addresses {
            let [relative, mut own]: [Vec<Observation>; 2] = [&relative, &observations]
                .map(|all| all.iter().filter(|one| one.station == address).cloned().collect());
            let Ok(station) = self.station(book, address, password) else {
                let count = relative.len() + own.len();
                omissions.add(Omission::OtherStation, &address.to_string(), count);
                continue;
            };
            for one in own.extract_if(.., |one| !self.water.can_keep(one.element)) {
                omissions.add(Omission::NotUpgraded, one.element.word(), 1);
            }
            let placed = self.place(station, &relative, &own).await?;
            omissions.add(Omission::BaseUnknown, "DRZ1", placed.left_out);
            is_base_assumed |= placed.is_assumed;
            let all = placed.levels.iter().chain(&own);
            let readings: Vec<Reading> =
                all.map(|one| reading(station.1, one, clock, sent, now)).collect();
            is_misdated |= readings.iter().any(|one| one.mark == Mark::Clock);
            // The frame's other stations are judged, whatever becomes of this one.
            match self.water.take(station, readings, false).await {
                Ok(taken) => counts += taken,
                Err(error) => failed = Some(error),
            }
        }
        failed.map_or(Ok(()), Err)?;
        // Also for a repeated frame, whose first copy may not be durable yet.
        self.water.store.sync().await?;
        let mut findings = Vec::new();
        findings.extend(is_misdated.then_some((FrameFate::Clock, None)));
        findings.extend((clock == ClockVerdict::Late).then(|| finding(FrameFate::Clock, LATE)));
        let is_implausible = counts.marked > 0 && !is_misdated;
        findings.extend(is_implausible.then_some((FrameFate::Implausible, None)));
        findings.extend((!is_whole).then_some((FrameFate::Unread, None)));
        findings.extend(omissions.remarks().map(|text| (FrameFate::Unread, Some(text))));
        findings.extend(is_base_assumed.then(|| finding(FrameFate::Unread, BASE_ASSUMED)));
        if findings.is_empty() {
            let is_repeated = counts.added == 0 && counts.known > 0;
            findings.push((if is_repeated { FrameFate::Repeated } else { FrameFate::Taken }, None));
        }
        Ok(findings)
    }
}
