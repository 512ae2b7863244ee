//! Alarms whose facts the disk does not take. They are shown, ring and start their plans from
//! memory. The journal keeps such facts for the next start where its disk is full or broken; where
//! the disk was only late, they are written again.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::sleep;
use weir_consensus::site::RecordError;
use weir_dispatch::alarm::{Alarm, AlarmEvent};
use weir_model::id::RecordId;
use weir_model::journal::{Fact, FactBody};
use weir_model::record::{RecordEntry, RecordState};

use super::{ALARMS_MAX, RecordChange, Records};
use crate::clock_and_random;

const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// Also those that are over, so that they are not raised again. The oldest give way.
const UNRECORDED_ALARMS_MAX: usize = 4_000;
/// Later changes are in force, but are not written again.
const OWED_MAX: usize = 20_000;

#[derive(Default)]
pub(crate) struct UnrecordedAlarms {
    /// Each as it stands, with what the table had of it.
    alarms: BTreeMap<RecordId, Alarm>,
    /// The oldest first.
    owed: VecDeque<RecordChange<Alarm>>,
}

impl UnrecordedAlarms {
    fn fold(&mut self, id: RecordId, known: &Alarm, entry: RecordEntry<AlarmEvent>) {
        if self.alarms.len() >= UNRECORDED_ALARMS_MAX && !self.alarms.contains_key(&id) {
            let rank = |alarm: &Alarm| (alarm.is_open(), alarm.raised.as_ref().map(|one| one.at));
            let oldest = self.alarms.iter().min_by_key(|(_, alarm)| rank(alarm)).map(|one| *one.0);
            self.alarms.retain(|id, _| Some(*id) != oldest);
        }
        self.alarms.entry(id).or_insert_with(|| known.clone()).fold(entry);
    }
}

fn copy(change: &RecordChange<Alarm>) -> RecordChange<Alarm> {
    let (header, texts) = (change.header.clone(), change.texts.clone());
    RecordChange { header, texts, ..RecordChange::new(change.record, change.event.clone()) }
}

impl Records {
    fn unrecorded(&self) -> MutexGuard<'_, UnrecordedAlarms> {
        self.unrecorded.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// An alarm as it stands, whether or not the disk has taken it or can be read.
    pub async fn alarm(&self, id: RecordId) -> Result<Alarm, RecordError> {
        let unrecorded = self.unrecorded().alarms.get(&id).cloned();
        if let Some(alarm) = unrecorded {
            return Ok(alarm);
        }
        self.get(id).await.or_else(|error| {
            let shown = self.alarms();
            shown.iter().find(|one| one.0 == id).map(|one| one.1.clone()).ok_or(error)
        })
    }

    /// In force on return, also on a failed disk. `known`: the alarm before this change.
    pub(crate) async fn write_alarm(
        &self,
        known: &Alarm,
        mut change: RecordChange<Alarm>,
    ) -> Result<(), RecordError> {
        change.header.to.retain(|site| *site != self.own);
        let is_owed = match self.append(copy(&change), true).await {
            Ok(()) => false,
            Err(RecordError::Deferred | RecordError::Disk(_) | RecordError::Journal(_)) => true,
            Err(error) => {
                tracing::warn!(%error, "一条告警记录未能写入 / an alarm's record was not written");
                return Err(error);
            }
        };
        let entry = RecordEntry {
            node: self.table()?.node(),
            site: self.own.clone(),
            at: clock_and_random::wall(),
            who: change.header.who.clone(),
            event: change.event.clone(),
            texts: change.texts.clone(),
        };
        {
            let mut unrecorded = self.unrecorded();
            if is_owed || unrecorded.alarms.contains_key(&change.record) {
                unrecorded.fold(change.record, known, entry);
            }
            if is_owed && unrecorded.owed.len() < OWED_MAX {
                unrecorded.owed.push_back(change);
            }
        }
        if is_owed {
            self.show_alarms().await;
        }
        Ok(())
    }

    /// At a start on a disk that still takes no write: `facts` are those that it did not take.
    pub(crate) async fn recall_unrecorded(&self, facts: &[Fact]) {
        for fact in facts {
            if let (FactBody::Record(event), Some(entry)) =
                (&fact.body, RecordEntry::read::<Alarm>(fact))
            {
                let known = self.alarm(event.record).await.unwrap_or_default();
                self.unrecorded().fold(event.record, &known, entry);
            }
        }
    }

    /// `open`: what the table lists, sorted by id.
    pub(crate) fn add_unrecorded(&self, open: &mut Vec<(RecordId, Alarm)>) {
        let unrecorded = self.unrecorded();
        open.retain(|(id, _)| !unrecorded.alarms.contains_key(id));
        let own = unrecorded.alarms.iter().filter(|(_, alarm)| alarm.is_open());
        open.extend(own.map(|(id, alarm)| (*id, alarm.clone())));
        open.sort_by_key(|(id, _)| *id);
        open.truncate(ALARMS_MAX);
    }

    /// A journal that has failed refuses this, so it keeps nothing twice.
    pub(crate) async fn record_late(self) {
        loop {
            let next = self.unrecorded().owed.front().map(copy);
            let written = match next {
                Some(change) => self.append(change, false).await,
                None => Err(RecordError::Unrecorded),
            };
            // After any other failure it is in the journal, and only the table lacks it.
            if let Err(RecordError::Unrecorded | RecordError::Deferred | RecordError::Busy(_)) =
                written
            {
                sleep(RETRY_INTERVAL).await;
                continue;
            }
            {
                let mut unrecorded = self.unrecorded();
                unrecorded.owed.pop_front();
                if unrecorded.owed.is_empty() && written.is_ok() {
                    unrecorded.alarms.clear();
                }
            }
            self.show_alarms().await;
        }
    }
}
