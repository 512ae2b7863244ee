//! What a node keeps in mind about one station between its readings, and when it judges them. None
//! of it has to outlast a restart: the readings and the alarms' records say what is still owed.

use std::collections::{BTreeMap, BTreeSet};

use weir_model::directory::{Element, Keyword, Station, Threshold, same_datum};
use weir_model::id::{RecordId, StationId, WallMs};

use super::judge::{StationJudge, alarming_limits};
#[cfg(any(test, feature = "planted"))]
use super::planted::WaterBug;
use super::silence::SilenceWatch;
use super::standing::sources;
use super::station_alarm::{DATUM, FALL, READING};
use super::{AlarmVerdict, Mark, Reading, Series, StationAlarm};
use crate::alarm::Alarm;

/// A reading from further ahead has a wrong time.
pub const AHEAD_MAX_MS: u64 = 600_000;
/// A clock that has gone back further between two looks was set back.
const BACK_MAX_MS: u64 = 60_000;
/// How often a station is judged without a new reading, while that may change something.
const REVIEW_INTERVAL_MS: u64 = 10_000;
/// Most alarms raised at once for one limit's crossings that are already over; the newest win.
const PAST_ALARMS_MAX: usize = 4;

/// A station's alarms that are not cleared.
#[derive(Debug, Clone, Default)]
pub struct ActiveAlarms {
    /// By key, each with the time when it was raised.
    records: BTreeMap<String, Vec<(RecordId, WallMs)>>,
    keys: BTreeSet<String>,
    acknowledged: BTreeSet<String>,
}

impl ActiveAlarms {
    pub fn by_station(alarms: &[(RecordId, Alarm)]) -> BTreeMap<StationId, Self> {
        let mut all = BTreeMap::<StationId, Self>::new();
        for (id, alarm) in alarms {
            let Some(raised) = alarm.active() else { continue };
            let Some(station) = &raised.cause.station else { continue };
            let (own, key) = (all.entry(station.clone()).or_default(), &raised.cause.key);
            own.records.entry(key.clone()).or_default().push((*id, raised.at));
            own.keys.insert(key.clone());
            own.acknowledged.extend(alarm.acknowledged.as_ref().map(|_| key.clone()));
        }
        all
    }

    pub fn of(&self, key: &str) -> impl Iterator<Item = RecordId> {
        self.records.get(key).into_iter().flatten().map(|(id, _)| *id)
    }

    /// Whether the readings that raised an alarm have yet to reach this node, as after a lost disk
    /// or when it stands in for another site. Older ones must not clear it.
    fn is_ahead_of(&self, key: &str, station: &Station, series: &Series, now: WallMs) -> bool {
        let limit = station.thresholds.iter().find(|one| key.ends_with(&one.key()));
        let named = key.rsplit('/').next().and_then(Element::from_word);
        let element = limit.map(Threshold::element).or(named);
        let Some(elements) = element.or((key == FALL).then_some(Element::Level)).map(sources)
        else {
            return false;
        };
        let own = series.all().iter().filter(|one| elements.contains(&one.element));
        let newest = own.map(|one| one.at).max();
        // After that, older readings are too old to clear anything.
        let period_s = limit.map_or(0, |one| u64::from(one.period_minutes()) * 60);
        let recent_ms = (period_s + u64::from(station.stale_after_s)) * 1_000;
        let mut times = self.of(key).filter_map(|id| StationAlarm::reading_time(key, id));
        let is_recent = |at: WallMs| at.since(now) <= AHEAD_MAX_MS && now.since(at) <= recent_ms;
        times.any(|at| newest < Some(at) && is_recent(at))
    }

    fn stood_at(&self, key: &str, at: WallMs) -> bool {
        self.records.get(key).into_iter().flatten().any(|(_, raised)| *raised <= at)
    }
}

fn is_ahead(reading: &Reading, now: WallMs) -> bool {
    reading.at.since(now) > AHEAD_MAX_MS && !reading.element.is_forecast()
}

impl Series {
    /// What people are shown: no reading from the future, and jumps believed where borne out.
    #[must_use]
    pub fn as_of(&self, station: &Station, now: WallMs) -> Self {
        let present: Self = self.all().iter().filter(|one| !is_ahead(one, now)).cloned().collect();
        present.believed(station)
    }
}

/// The rules that watch one station at one node.
#[derive(Debug, Clone, Default)]
pub struct StationWatch {
    silence: SilenceWatch,
    looked: Option<WallMs>,
    judged: Option<WallMs>,
    /// Readings that were found to lie ahead, each with the time at which it stands instead.
    ahead: BTreeMap<Reading, WallMs>,
    datum: Option<String>,
    /// Levels up to this time were measured from the datum before.
    datum_changed: Option<WallMs>,
    /// The limits in season at the last judgement. `None`: there has been none.
    limits: Option<Vec<Threshold>>,
    /// Causes that are over and need no alarm any more, by key and beginning.
    settled: BTreeSet<(String, WallMs)>,
    /// The keys of the alarms whose causes were there at the last judgement.
    lasting: BTreeSet<String>,
    /// When the station was given to this site.
    moved: Option<WallMs>,
    /// How many alarms that were asked for are not yet on record.
    unrecorded: usize,
    #[cfg(any(test, feature = "planted"))]
    pub planted: Option<WaterBug>,
}

impl StationWatch {
    /// Called about once a second. Returns whether to judge again though no reading has come.
    pub fn tick(&mut self, station: &Station, active: &ActiveAlarms, now: WallMs) -> bool {
        let looked = self.looked.replace(now).unwrap_or(now);
        let (went_ahead, went_back) =
            (now.since(looked) > AHEAD_MAX_MS, looked.since(now) > BACK_MAX_MS);
        if went_ahead {
            // The clock was behind, and what seemed to lie ahead was right.
            self.ahead.clear();
        }
        if went_ahead || went_back {
            self.silence = SilenceWatch::default();
            return true;
        }
        let Some(judged) = self.judged else { return false };
        if now.0.abs_diff(judged.0) < REVIEW_INTERVAL_MS {
            return false;
        }
        self.judged = Some(now);
        let is_same_season = |limits: &Vec<Threshold>| station.thresholds_at(now).eq(limits);
        self.unrecorded > 0
            || !active.keys.is_empty()
            || (self.moved.is_some() && !self.lasting.is_empty())
            || !self.limits.as_ref().is_some_and(is_same_season)
    }

    /// Another site judges the station from now on.
    pub fn stand_down(&mut self) {
        (self.silence, self.judged, self.limits) = Default::default();
    }

    /// The station's former sites end its alarms, so this one raises those that last under new
    /// names. The former sites have started the plans, and told of what is over.
    pub fn moved_here(&mut self, now: WallMs) {
        // No reading has such a time.
        self.moved = Some(WallMs(now.0 | 1));
    }

    /// The readings as they are judged. One that a wrong clock has dated ahead is doubted, and
    /// stands before those that come after it was found.
    pub fn view(&mut self, station: &Station, stored: &Series, now: WallMs) -> Series {
        let datum = station.datum();
        let before = std::mem::replace(&mut self.datum, datum.map(str::to_owned));
        if before.zip(datum).is_some_and(|(before, datum)| !same_datum(&before, datum)) {
            self.datum_changed = Some(now);
        }
        let (known, all) = (std::mem::take(&mut self.ahead), stored.all());
        let is_misdated = |one: &&Reading| is_ahead(one, now) || known.contains_key(*one);
        let right = all.iter().filter(|one| !one.element.is_forecast() && !is_misdated(one));
        let minute = WallMs((now.0 / 60_000 * 60_000).saturating_sub(1_000));
        let found = right.map(|one| one.at.plus_ms(1_000)).fold(minute, WallMs::max);
        let place = |one: &Reading| (one.clone(), known.get(one).copied().unwrap_or(found));
        self.ahead = all.iter().filter(is_misdated).map(place).collect();
        #[cfg(any(test, feature = "planted"))]
        if let Some(series) = self.planted.and_then(|bug| bug.view(stored)) {
            return series.believed(station);
        }
        if self.ahead.is_empty() && self.datum_changed.is_none() {
            return stored.believed(station);
        }
        let placed = |one: &Reading| match self.ahead.get(one) {
            _ if one.mark == Mark::Withdrawn => one.clone(),
            Some(at) => Reading { at: *at, mark: Mark::Clock, ..one.clone() },
            None if one.element.is_level() && Some(one.at) <= self.datum_changed => {
                Reading { mark: Mark::Datum, ..one.clone() }
            }
            None => one.clone(),
        };
        all.iter().map(placed).collect::<Series>().believed(station)
    }

    /// `series`: what [`Self::view`] returned. Each alarm that is to be raised is asked for again
    /// until [`Self::recorded`] is told of it.
    pub fn judge(
        &mut self,
        station: &Station,
        series: &Series,
        active: &ActiveAlarms,
        now: WallMs,
    ) -> Vec<AlarmVerdict> {
        let limits = &alarming_limits(station, now);
        self.silence.hear(station, limits, series, now);
        let before = self.limits.replace(station.thresholds_at(now).cloned().collect());
        let is_edited = |one: &&Threshold| before.as_ref().is_some_and(|all| !all.contains(one));
        let edited: Vec<_> =
            station.thresholds_at(now).filter(is_edited).map(Threshold::key).collect();
        let (open, acknowledged) = (&active.keys, &active.acknowledged);
        let mut verdicts =
            StationJudge { station, series, limits, open, acknowledged, now }.verdicts();
        let (settled, mut past) = (std::mem::take(&mut self.settled), BTreeMap::new());
        verdicts.retain_mut(|verdict| {
            let alarm = match verdict {
                AlarmVerdict::Raise(alarm) => alarm,
                AlarmVerdict::Clear(key) => return !active.is_ahead_of(key, station, series, now),
            };
            if let Some(moved) = self.moved.filter(|moved| alarm.since < *moved) {
                if alarm.past.is_some() && alarm.seen < moved {
                    return false;
                }
                (alarm.since, alarm.seen, alarm.is_stale) = (moved, alarm.seen.max(moved), true);
            }
            let is_edited = edited.iter().any(|key| alarm.key.ends_with(key));
            if alarm.past.is_none() {
                // A limit that is set again, or a reading that is entered again, is news although
                // the alarm of the same crossing is over.
                let is_back =
                    before.is_some() && !alarm.is_stale && !self.lasting.contains(&alarm.key);
                if [READING, DATUM].contains(&alarm.kind) && (is_edited || is_back) {
                    alarm.seen = now;
                }
                return true;
            }
            // A new limit says nothing about water that has gone.
            let name = (alarm.key.clone(), alarm.since);
            let mut is_settled =
                is_edited || settled.contains(&name) || active.stood_at(&alarm.key, alarm.seen);
            if !is_settled {
                let count = past.entry(alarm.key.clone()).or_insert(0);
                *count += 1;
                is_settled = *count > PAST_ALARMS_MAX;
            }
            self.settled.extend(is_settled.then_some(name));
            !is_settled
        });
        #[cfg(any(test, feature = "planted"))]
        self.planted.inspect(|bug| bug.spoil(station, &mut verdicts));
        self.note(&verdicts, active, now);
        verdicts
    }

    fn note(&mut self, verdicts: &[AlarmVerdict], active: &ActiveAlarms, now: WallMs) {
        (self.judged, self.unrecorded, self.lasting) = (Some(now), 0, active.keys.clone());
        for verdict in verdicts {
            match verdict {
                AlarmVerdict::Raise(alarm) => {
                    self.unrecorded += 1;
                    self.lasting.extend(alarm.past.is_none().then(|| alarm.key.clone()));
                }
                AlarmVerdict::Clear(key) => self.lasting.retain(|one| one != key),
            }
        }
    }

    /// An alarm that [`Self::judge`] asked for is on record, or needs none.
    pub fn recorded(&mut self, alarm: &StationAlarm) {
        self.unrecorded = self.unrecorded.saturating_sub(1);
        self.settled.extend(alarm.past.as_ref().map(|_| (alarm.key.clone(), alarm.since)));
    }

    /// Called about once a second at the station's own site; its further sites may never hear it.
    pub fn silence(
        &self,
        station: &Station,
        active: &ActiveAlarms,
        now: WallMs,
    ) -> Vec<AlarmVerdict> {
        let verdicts = self.silence.verdicts(station, &active.keys, now);
        #[cfg(any(test, feature = "planted"))]
        let verdicts = verdicts
            .into_iter()
            .filter(|one| !self.planted.is_some_and(|bug| bug.drops(one)))
            .collect();
        verdicts
    }
}
