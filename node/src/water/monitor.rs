//! Keeps each station's newest readings at hand, and raises and clears its alarms where this site
//! is the first of its sites in reach.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, timeout};
use weir_dispatch::alarm::{Alarm, AlarmCause};
use weir_dispatch::water::{AlarmVerdict, Reading, Series, StationAlarm, estimate, judge, silence};
use weir_model::directory::{Element, Station};
use weir_model::id::{RecordId, SiteId, StationId, WallMs};

use super::{StationBook, Water};
use crate::clock_and_random;
use crate::records::alarms::NewAlarm;

const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// A node that has just started has not heard the other sites yet.
const TAKE_OVER_DELAY: Duration = Duration::from_secs(20);

/// What lists show of a station.
#[derive(Debug, Default)]
pub(crate) struct StationStatus {
    pub(crate) latest: Vec<Reading>,
    /// For each element its newest reading, if that is marked.
    pub(crate) suspect: Vec<Reading>,
    pub(crate) rise: Option<f64>,
    pub(crate) newest: Option<WallMs>,
}

impl StationStatus {
    pub(crate) fn new(series: &Series) -> Self {
        let measured =
            || series.elements().filter(|one| !one.is_forecast() && *one != Element::Status);
        Self {
            latest: measured().filter_map(|element| series.latest(element).cloned()).collect(),
            suspect: measured()
                .filter_map(|element| series.suspects(element).last().cloned())
                .collect(),
            rise: estimate::rise(series),
            newest: series.newest(),
        }
    }
}

/// The alarms that are not cleared, by station and key.
type ActiveAlarms = BTreeMap<StationId, BTreeMap<String, Vec<RecordId>>>;

struct StationMonitor {
    water: Arc<Water>,
    book: Arc<StationBook>,
    /// The stations that this node judges, and since when.
    judged: BTreeMap<StationId, WallMs>,
    active: ActiveAlarms,
}

pub(super) async fn run(water: Arc<Water>) {
    let (book, judged, active) = Default::default();
    let (mut monitor, mut looked) = (StationMonitor { water, book, judged, active }, None);
    loop {
        let is_due = looked.is_none_or(|at: Instant| at.elapsed() >= LOOK_INTERVAL);
        if is_due || !Arc::ptr_eq(&monitor.book, &monitor.water.book()) {
            looked = Some(Instant::now());
            monitor.follow_directory();
        }
        monitor.read_alarms();
        let changed = std::mem::take(&mut monitor.water.state().changed);
        for id in changed {
            monitor.judge_readings(&id).await;
        }
        if is_due {
            monitor.judge_silence().await;
        }
        let _quiet = timeout(LOOK_INTERVAL, monitor.water.wake.notified()).await;
    }
}

impl StationMonitor {
    fn follow_directory(&mut self) {
        let (water, book, now) = (&self.water, self.water.book(), clock_and_random::wall());
        let (sites, mut in_reach) = (&water.sites, BTreeMap::<SiteId, bool>::new());
        let mut is_in_reach = |site: &&SiteId| {
            *in_reach.entry((*site).clone()).or_insert_with(|| {
                **site == sites.own
                    || sites.began.elapsed() < TAKE_OVER_DELAY
                    || sites.peer_of(site).is_some_and(|node| sites.is_reachable(node))
            })
        };
        let (serves, before) =
            (!book.is_empty() && sites.has_devices(), std::mem::take(&mut self.judged));
        let (is_new, mut changed) = (!Arc::ptr_eq(&book, &self.book), Vec::new());
        for (id, station) in book.iter().filter(|(_, station)| water.holds(station)) {
            let judges = serves && station.sites().find(&mut is_in_reach) == Some(&sites.own);
            if judges {
                self.judged.insert(id.clone(), before.get(id).copied().unwrap_or(now));
            }
            if (judges && !before.contains_key(id))
                || (is_new && self.book.get(id) != Some(station))
            {
                changed.push(id.clone());
            }
        }
        let mut state = water.state();
        state.changed.extend(changed);
        state.statuses.retain(|id, _| book.contains_key(id));
        self.book = book;
    }

    fn read_alarms(&mut self) {
        self.active.clear();
        for (id, alarm) in self.water.records.alarms().iter() {
            if let Some(AlarmCause { station: Some(station), key, .. }) =
                alarm.active().map(|one| &one.cause)
            {
                self.active
                    .entry(station.clone())
                    .or_default()
                    .entry(key.clone())
                    .or_default()
                    .push(*id);
            }
        }
    }

    fn keys_of(&self, id: &StationId) -> BTreeSet<String> {
        self.active.get(id).into_iter().flat_map(BTreeMap::keys).cloned().collect()
    }

    async fn judge_readings(&self, id: &StationId) {
        let (now, Some(station)) = (clock_and_random::wall(), self.book.get(id)) else { return };
        let series = match self.water.recent(id, now).await {
            Ok(series) => series,
            Err(error) => {
                return tracing::error!(%id, %error, "读不出测站数据，请检查磁盘 / readings cannot be read; \
                    check the disk");
            }
        };
        self.water.state().statuses.insert(id.clone(), Arc::new(StationStatus::new(&series)));
        if self.judged.contains_key(id) {
            for verdict in judge(station, &series, &self.keys_of(id), now) {
                self.carry_out((id, station), verdict).await;
            }
        }
    }

    /// A station's further sites may never hear it, so only its own misses it.
    async fn judge_silence(&self) {
        let (water, now) = (&self.water, clock_and_random::wall());
        for (id, since) in &self.judged {
            let own = self.book.get(id).filter(|one| one.site.as_ref() == Some(&water.sites.own));
            let (Some(station), Some(status)) = (own, water.state().statuses.get(id).cloned())
            else {
                continue;
            };
            if let Some(verdict) = silence(station, (status.newest, *since), &self.keys_of(id), now)
            {
                self.carry_out((id, station), verdict).await;
            }
        }
        // No reading will ever clear the alarms of a station that was removed.
        let removed = self.active.iter().filter(|(id, _)| !self.book.contains_key(*id));
        for id in removed.flat_map(|(_, keys)| keys.values().flatten()) {
            let is_ours = |(one, alarm): &(RecordId, Alarm)| {
                one == id && alarm.active().is_some_and(|raised| raised.site == water.sites.own)
            };
            if water.sites.has_devices() && water.records.alarms().iter().any(is_ours) {
                water.records.clear(*id).await;
            }
        }
    }

    async fn carry_out(&self, (id, station): (&StationId, &Station), verdict: AlarmVerdict) {
        match verdict {
            AlarmVerdict::Raise(alarm) => self.raise((id, station), alarm).await,
            AlarmVerdict::Clear(key) => {
                for alarm in
                    self.active.get(id).and_then(|keys| keys.get(&key)).into_iter().flatten()
                {
                    self.water.records.clear(*alarm).await;
                }
            }
        }
    }

    async fn raise(&self, (id, station): (&StationId, &Station), alarm: StationAlarm) {
        let (records, own) = (&self.water.records, &self.water.sites.own);
        let mut record = alarm.id(id, alarm.since);
        // Readings that came late may join a new crossing to one whose alarm is over.
        let cleared = records.get::<Alarm>(record).await.ok().and_then(|known| known.cleared());
        if let Some(seen) = alarm.seen.filter(|seen| cleared.is_some_and(|at| at < *seen)) {
            record = alarm.id(id, seen);
        }
        let StationAlarm { key, kind, level, plan, is_stale, text, .. } = alarm;
        let cause = AlarmCause {
            order: None,
            key,
            station: Some(id.clone()),
            home: station.site.clone().filter(|home| home != own),
            level,
            plan,
            cameras: station.cameras.clone(),
            is_stale,
            told: station.sites().cloned().collect(),
        };
        records.raise_with(record, NewAlarm { kind, text, cause }, &self.water.directory()).await;
    }
}
