//! A site in virtual time: it stores a station's readings, and writes the alarms that the watch
//! asks for into real records.

use std::collections::BTreeMap;

use weir_model::directory::Station;
use weir_model::format::NEWEST_LEVEL;
use weir_model::id::{NodeId, RecordId, SiteId, StationId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

use crate::alarm::{Alarm, AlarmEvent};
use crate::escalation::OpenAlarm;
use crate::water::{ActiveAlarms, AlarmVerdict, Mark, Reading, Series, StationAlarm, StationWatch};

pub(super) enum Written {
    Raised(RecordId, StationAlarm),
    Cleared(RecordId),
}

pub(super) struct Post {
    pub(super) site: SiteId,
    id: StationId,
    pub(super) station: Station,
    pub(super) series: Series,
    /// The readings as they were last judged.
    pub(super) shown: Series,
    pub(super) watch: StationWatch,
    pub(super) open: Vec<OpenAlarm>,
    closed: BTreeMap<RecordId, Alarm>,
}

impl Post {
    pub(super) fn new(station: Station) -> Self {
        let (series, shown, watch, open, closed) = Default::default();
        let (site, id) = ("R3".parse().unwrap(), "s".parse().unwrap());
        Self { site, id, station, series, shown, watch, open, closed }
    }

    pub(super) fn take(&mut self, mut reading: Reading) -> Mark {
        reading.mark = self.series.mark_of(&self.station, &reading);
        self.series.add(reading.clone());
        reading.mark
    }

    pub(super) fn restart(&mut self) {
        let planted = self.watch.planted;
        self.watch = StationWatch::default();
        self.watch.planted = planted;
    }

    pub(super) fn write(
        &mut self,
        id: RecordId,
        at: WallMs,
        event: AlarmEvent,
        texts: Vec<String>,
    ) {
        let (site, who) = (self.site.clone(), "lin".parse().ok());
        let nth = self.open.iter().position(|(known, _)| *known == id);
        let known = nth.map(|nth| self.open.remove(nth).1).or_else(|| self.closed.remove(&id));
        let mut alarm = known.unwrap_or_default();
        alarm.fold(RecordEntry { node: NodeId(1), site, at, who, event, texts });
        match alarm.is_open() {
            true => self.open.push((id, alarm)),
            false => self.closed.extend([(id, alarm)]),
        }
    }

    pub(super) fn acknowledge_all(&mut self, now: WallMs) {
        for (id, _) in self.open.clone() {
            self.write(id, now, AlarmEvent::Acknowledged, Vec::new());
        }
    }

    fn active(&self) -> ActiveAlarms {
        ActiveAlarms::by_station(&self.open).remove(&self.id).unwrap_or_default()
    }

    fn raise(&mut self, alarm: &StationAlarm, now: WallMs) -> Option<RecordId> {
        let find = |id| {
            let open = self.open.iter().find(|(known, _)| *known == id).map(|(_, alarm)| alarm);
            Some((id, open.or(self.closed.get(&id))?.clone()))
        };
        let known = alarm.forerunners(&self.id).into_iter().filter_map(find).collect();
        let id = alarm.record(&self.id, &known, now)?;
        let cause = alarm.cause(&self.id, &self.station, &self.site, NEWEST_LEVEL);
        let texts = vec![alarm.text.zh.clone(), alarm.text.en.clone()];
        self.write(id, now, AlarmEvent::Raised { kind: alarm.kind.into(), cause }, texts);
        Some(id)
    }

    fn carry_out(&mut self, verdict: &AlarmVerdict, now: WallMs, written: &mut Vec<Written>) {
        let ended: Vec<RecordId> = match verdict {
            AlarmVerdict::Raise(alarm) => {
                let id = self.raise(alarm, now);
                written.extend(id.map(|id| Written::Raised(id, alarm.clone())));
                id.filter(|_| alarm.past.is_some()).into_iter().collect()
            }
            AlarmVerdict::Clear(key) => self.active().of(key).collect(),
        };
        for id in ended {
            self.write(id, now, AlarmEvent::Cleared, Vec::new());
            written.push(Written::Cleared(id));
        }
    }

    /// `has_changed`: there is a new reading, or the station was edited.
    pub(super) fn look(&mut self, has_changed: bool, now: WallMs) -> Vec<Written> {
        let (active, mut written) = (self.active(), Vec::new());
        if self.watch.tick(&self.station, &active, now) || has_changed {
            self.shown = self.watch.view(&self.station, &self.series, now);
            for verdict in self.watch.judge(&self.station, &self.shown, &active, now) {
                self.carry_out(&verdict, now, &mut written);
                if let AlarmVerdict::Raise(alarm) = &verdict {
                    self.watch.recorded(alarm);
                }
            }
        }
        for verdict in self.watch.silence(&self.station, &active, now) {
            self.carry_out(&verdict, now, &mut written);
        }
        written
    }
}
