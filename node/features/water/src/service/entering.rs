//! Readings that a person, a program or a file brings in one request: what they would change, and
//! storing all of them or none.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use weir_consensus::series::whole::{Receipt, STATION_DAYS_MAX, StationReadings, WholeWrite};
use weir_dispatch::water::{AlarmVerdict, Day, Reading, Series, StationAlarm, judge};
use weir_model::directory::Station;
use weir_model::id::{StationId, WallMs};
use weir_model::text;

use super::{ReadingCounts, Water, marked};

/// Older readings are not among those that a station is judged by.
const JUDGED_DAYS: i32 = 3;

/// The disk did not take what a person entered.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!(
    "数值未能保存，但照常判断告警，重启后可能补存；请另做纸面记录，原因见 weir status",
    "the values are not stored, but raise their alarms and may be stored after a restart; note \
     them on paper, and see weir status"
))]
pub(crate) struct JudgedUnstored;

/// What would become of one reading.
pub struct Rehearsed {
    pub reading: Reading,
    pub is_new: bool,
    /// The other value that counts for its time until now.
    pub(crate) replaces: Option<Reading>,
}

pub type RehearsedReadings = BTreeMap<StationId, Vec<Rehearsed>>;

impl ReadingCounts {
    pub fn of(rehearsal: &RehearsedReadings) -> Self {
        let all = || rehearsal.values().flatten();
        let added = all().filter(|one| one.is_new).count();
        let marked = all().filter(|one| one.is_new && !one.reading.is_good()).count();
        Self { added, known: all().count() - added, marked }
    }
}

fn new_readings(rehearsed: &[Rehearsed]) -> impl Iterator<Item = Reading> {
    rehearsed.iter().filter(|one| one.is_new).map(|one| one.reading.clone())
}

impl Water {
    /// Stores nothing. `is_confirmed`: a person vouches for a jump.
    pub async fn rehearse(
        &self,
        all: BTreeMap<StationId, Vec<Reading>>,
        is_confirmed: bool,
    ) -> io::Result<RehearsedReadings> {
        let days = |readings: &Vec<Reading>| {
            readings.iter().map(|one| Day::of(one.at)).collect::<BTreeSet<_>>().len()
        };
        let (days, book, mut rehearsal) =
            (all.values().map(days).sum::<usize>(), self.book(), RehearsedReadings::new());
        if days > STATION_DAYS_MAX {
            let text = text!(
                "各测站合计 {days} 天，一次最多 {STATION_DAYS_MAX} 天，请分成几份",
                "the stations have {days} days together, and {STATION_DAYS_MAX} are the most at a \
                 time; split it"
            )
            .to_string();
            return Err(io::Error::new(io::ErrorKind::QuotaExceeded, text));
        }
        for (id, readings) in all {
            let station = book.get(&id).cloned().unwrap_or_default();
            let take = |series: &mut Series, reading: Reading| {
                let reading = marked(series, &station, reading, is_confirmed);
                let (before, new) =
                    (series.counted_at(&reading).cloned(), series.add(reading.clone()));
                let after = series.counted_at(&reading).map(|one| one.value);
                let replaces = before.filter(|before| Some(before.value) != after);
                Rehearsed { is_new: new.is_some(), reading: new.unwrap_or(reading), replaces }
            };
            let rehearsed = self.store.rehearse(&id, readings, take).await?;
            rehearsal.insert(id, rehearsed);
        }
        Ok(rehearsal)
    }

    /// The alarms that the station's readings would raise with these, and do not without them.
    pub(crate) async fn alarms_of(
        &self,
        id: &StationId,
        station: &Station,
        rehearsed: &[Rehearsed],
        now: WallMs,
    ) -> io::Result<Vec<StationAlarm>> {
        let raised = |series: &Series| -> Vec<StationAlarm> {
            let verdicts = judge(station, series, &BTreeSet::new(), now).into_iter();
            let alarm =
                |verdict| if let AlarmVerdict::Raise(alarm) = verdict { Some(alarm) } else { None };
            verdicts.filter_map(alarm).collect()
        };
        let mut series = self.recent(id, now).await?;
        // A crossing that is over does not stand for another of the same limit.
        let name = |one: &StationAlarm| (one.key.clone(), one.past.as_ref().map(|_| one.since));
        let before: BTreeSet<_> = raised(&series).iter().map(name).collect();
        let recent = new_readings(rehearsed)
            .filter(|one| Day::of(one.at) >= Day::of(now).plus(-JUDGED_DAYS));
        recent.for_each(|one| drop(series.merge(one)));
        Ok(raised(&series).into_iter().filter(|alarm| !before.contains(&name(alarm))).collect())
    }

    async fn put_whole(
        &self,
        all: impl Iterator<Item = (StationId, Vec<Reading>)>,
        receipt: Receipt,
    ) -> io::Result<WholeWrite> {
        let book = self.book();
        let of_station = |(station, readings)| {
            let seals = book.get::<StationId>(&station).is_some_and(|one| self.receives(one));
            StationReadings { station, seals, readings }
        };
        let all: Vec<StationReadings> = all.map(of_station).collect();
        let done = self.store.put_whole(&all, receipt).await;
        all.iter()
            .filter(|one| !one.readings.is_empty())
            .for_each(|one| self.note_change(&one.station));
        let done = done?;
        self.store.sync().await.map(|()| done)
    }

    /// Stores what was rehearsed, durably. Returns the number of the receipt, if one was written.
    /// What the disk does not take is judged all the same, unless it is a file.
    pub async fn enter(
        &self,
        rehearsal: &RehearsedReadings,
        receipt: Receipt,
    ) -> io::Result<Option<u64>> {
        let all: Vec<_> =
            rehearsal.iter().map(|(id, all)| (id.clone(), new_readings(all).collect())).collect();
        let is_import = !matches!(receipt, Receipt::None);
        let done = match self.put_whole(all.iter().cloned(), receipt).await {
            Err(error) if !is_import && error.kind() != io::ErrorKind::QuotaExceeded => {
                for (id, readings) in all {
                    self.store.hold(&id, readings, Series::merge).await;
                    self.note_change(&id);
                }
                return Err(io::Error::other(JudgedUnstored));
            }
            done => done?,
        };
        let (counts, mut state) = (ReadingCounts::of(rehearsal), self.state());
        state.added += counts.added as u64;
        state.marked += counts.marked as u64;
        Ok(done.receipt)
    }

    /// Takes back all that an import added, durably, and returns how many readings that were.
    pub(crate) async fn withdraw_import(&self, number: u64, receipt: Vec<u8>) -> io::Result<usize> {
        let mut all = self.store.imported(number).await?;
        all.values_mut().flatten().for_each(|one| *one = one.withdrawn());
        Ok(self.put_whole(all.into_iter(), Receipt::Changed(number, receipt)).await?.changed)
    }
}
