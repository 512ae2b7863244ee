//! An alarm that a station's readings ask for, and the record that it becomes.

use std::collections::BTreeMap;

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Level, Station};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{Hash, PlanId, RecordId, SiteId, StationId, WallMs};

use crate::alarm::{Alarm, AlarmCause};

pub(super) const READING: &str = "reading";
pub(super) const DOUBTED: &str = "reading_doubted";
pub const FALL: &str = "station_fall";
pub(super) const LOST_RISING: &str = "station_lost_rising";
pub(super) const SILENT: &str = "station_silent";
pub(super) const ELEMENT_SILENT: &str = "station_element_silent";
pub(super) const SUSPECT: &str = "station_suspect";
pub(super) const CLOCK: &str = "station_clock";
pub(super) const DATUM: &str = "station_datum";
pub(super) const FAULT: &str = "station_fault";
pub const STATION_ALARM_KINDS: [&str; 10] =
    [READING, DOUBTED, FALL, LOST_RISING, SILENT, ELEMENT_SILENT, SUSPECT, CLOCK, DATUM, FAULT];
/// The kinds that are shown as 待核实.
pub const UNVERIFIED_KINDS: [&str; 3] = [DOUBTED, FALL, DATUM];

/// An alarm that is to be raised.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StationAlarm {
    /// The station has one alarm of each key at a time.
    pub key: String,
    pub kind: &'static str,
    /// When its cause began, by the station's clock.
    pub since: WallMs,
    /// The last time at which its cause is known to have been there.
    pub seen: WallMs,
    pub level: Option<Level>,
    pub at_stake: Option<Level>,
    pub plan: Option<PlanId>,
    pub is_stale: bool,
    pub is_late: bool,
    /// For a cause that is over: the times after which an alarm that covered it may be named.
    /// Such an alarm is cleared as soon as it is raised.
    pub past: Option<Vec<WallMs>>,
    pub text: BilingualText,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AlarmVerdict {
    Raise(StationAlarm),
    /// The alarm with this key.
    Clear(String),
}

impl StationAlarm {
    /// One without a colour.
    pub(super) fn new(
        kind: &'static str,
        key: String,
        since: WallMs,
        seen: WallMs,
        text: BilingualText,
    ) -> Self {
        let (level, at_stake, plan, past, is_stale, is_late) = Default::default();
        Self { key, kind, since, seen, level, at_stake, plan, is_stale, is_late, past, text }
    }

    /// The same at every site that raises it. Newer ones sort first.
    fn id(&self, station: &StationId, since: WallMs) -> RecordId {
        let hash = Hash::of(&[station.as_str().as_bytes(), self.key.as_bytes()]);
        let mut id = [0; 16];
        id[..8].copy_from_slice(&(!since.0).to_be_bytes());
        id[8..].copy_from_slice(&hash.0[..8]);
        RecordId(id)
    }

    /// The time of the reading that the alarm of this key and id is named after, if it is sure to
    /// be named after a reading.
    pub(super) fn reading_time(key: &str, id: RecordId) -> Option<WallMs> {
        let at = !u64::from_be_bytes(*id.0.first_chunk()?);
        let is_doubt = key.starts_with(DOUBTED) || key == FALL;
        (is_doubt || at.is_multiple_of(1_000)).then_some(WallMs(at - at % 1_000))
    }

    /// The times after which it is named, each used if an alarm that is over has the one before.
    fn own_times(&self) -> [WallMs; 2] {
        // Readings have whole seconds, so no other alarm is named after a millisecond later.
        [self.since, if self.past.is_some() { self.since } else { self.seen }.plus_ms(1)]
    }

    /// The records that [`Self::record`] needs to see.
    pub fn forerunners(&self, station: &StationId) -> Vec<RecordId> {
        let times = self.own_times().into_iter().chain(self.past.iter().flatten().copied());
        times.map(|at| self.id(station, at)).collect()
    }

    /// Whether an alarm named after `at` has told people of this cause, or still will.
    fn is_covered_by(&self, at: WallMs, known: &Alarm) -> bool {
        let Some(raised) = &known.raised else { return false };
        let stood = raised.at <= self.seen && known.cleared().is_none_or(|end| end >= self.since);
        let was_heard = raised.cause.level.is_some()
            || known.calling().is_some()
            || known.acknowledged.is_some()
            || !known.escalations.is_empty();
        was_heard && (stood || (self.since..=self.seen.plus_ms(1)).contains(&at))
    }

    /// The id under which it is raised. `None`: it is on record already.
    pub fn record(
        &self,
        station: &StationId,
        known: &BTreeMap<RecordId, Alarm>,
        now: WallMs,
    ) -> Option<RecordId> {
        let known_at = |at| known.get(&self.id(station, at)).filter(|one| one.raised.is_some());
        let is_covered = match &self.past {
            Some(times) => {
                let mut times = times.iter().copied().chain(self.own_times());
                times.any(|at| known_at(at).is_some_and(|one| self.is_covered_by(at, one)))
            }
            // Readings that came late may join a new crossing to one whose alarm is over. An end
            // that lies ahead was written by a wrong clock.
            None => known_at(self.since).is_some_and(|one| {
                one.cleared().is_none_or(|end| (self.seen..=now).contains(&end))
            }),
        };
        let free = self.own_times().into_iter().find(|at| known_at(*at).is_none());
        free.filter(|_| !is_covered).map(|at| self.id(station, at))
    }

    /// `own`: the site that raises it. `format`: the cluster's format level.
    pub fn cause(&self, id: &StationId, station: &Station, own: &SiteId, format: u8) -> AlarmCause {
        AlarmCause {
            key: self.key.clone(),
            station: Some(id.clone()),
            home: station.site.clone().filter(|home| home != own),
            level: self.level,
            plan: self.plan.clone(),
            cameras: station.cameras.clone(),
            order: None,
            is_stale: self.is_stale,
            told: station.sites().cloned().collect(),
            at_stake: self.at_stake.filter(|_| format >= THIRD_LEVEL),
            is_late: self.is_late && format >= THIRD_LEVEL,
        }
    }
}
