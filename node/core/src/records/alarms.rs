//! Writing to alarms: raising, clearing, acknowledging and shelving.

use std::sync::Arc;

use weir_consensus::site::RecordError;
use weir_dispatch::alarm::{Alarm, AlarmCause, AlarmEvent};
use weir_dispatch::escalation::OpenAlarm;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};

use super::{ALARMS_MAX, RecordChange, Records};
use crate::clock_and_random;

pub struct NewAlarm {
    pub kind: &'static str,
    pub text: BilingualText,
    pub cause: AlarmCause,
}

impl Records {
    /// Ids of newer alarms sort first.
    pub fn new_alarm_id() -> RecordId {
        let mut id = clock_and_random::mint().unwrap_or_default();
        id[..8].copy_from_slice(&(!clock_and_random::wall().0).to_be_bytes());
        RecordId(id)
    }

    /// Other sites learn of it only with the journal.
    pub async fn raise(&self, id: RecordId, kind: &str, text: BilingualText) {
        self.write_raised(id, kind, text, AlarmCause::default()).await;
    }

    async fn write_raised(
        &self,
        id: RecordId,
        kind: &str,
        text: BilingualText,
        cause: AlarmCause,
    ) -> bool {
        tracing::warn!(kind, "{text}");
        let told = cause.told.clone();
        let mut raised =
            RecordChange::<Alarm>::new(id, AlarmEvent::Raised { kind: kind.to_owned(), cause })
                .to(told);
        (raised.header.listed, raised.texts) =
            (Some(clock_and_random::wall()), vec![text.zh, text.en]);
        self.write_alarm(&Alarm::default(), raised).await.is_ok()
    }

    /// The centres above the site are sent it too. One that is known already is not raised again,
    /// and one whose forerunner is shelved is shelved as long. Returns whether it is in force.
    pub async fn raise_with(&self, id: RecordId, alarm: NewAlarm, directory: &Directory) -> bool {
        let NewAlarm { kind, text, mut cause } = alarm;
        if self.alarm(id).await.is_ok_and(|known| known.raised.is_some()) {
            return true;
        }
        let home = cause.home.clone().unwrap_or_else(|| self.own.clone());
        cause.told.extend(directory.chain_of_command(&home));
        cause.told.sort();
        cause.told.dedup();
        let forerunners = self.shelved_of_source(&self.own, &cause);
        if let Some(shelved) = forerunners.first().and_then(|(_, one)| one.shelving.as_ref()) {
            let mut change =
                RecordChange::<Alarm>::new(id, AlarmEvent::Shelved { until: shelved.until });
            change.texts = vec![shelved.reason.clone()];
            let change = change.by(shelved.who.clone()).to(cause.told.clone());
            let _logged = self.write_alarm(&Alarm::default(), change).await;
        }
        let is_written = self.write_raised(id, kind, text, cause).await;
        self.show_alarms().await;
        is_written
    }

    /// Writes to an alarm if `event` makes something of it. `None`: there is no such alarm.
    pub async fn change_alarm(
        &self,
        id: RecordId,
        (who, texts): (Option<PersonId>, Vec<String>),
        event: impl FnOnce(&Alarm) -> Option<AlarmEvent>,
    ) -> Result<Option<Alarm>, RecordError> {
        let alarm = self.alarm(id).await?;
        if alarm.raised.is_none() {
            return Ok(None);
        }
        if let Some(event) = event(&alarm) {
            let change = RecordChange::<Alarm>::new(id, event).by(who).to(alarm.told());
            self.write_alarm(&alarm, RecordChange { texts, ..change }).await?;
            self.show_alarms().await;
        }
        self.alarm(id).await.map(Some)
    }

    pub async fn clear(&self, id: RecordId) {
        let cleared = |alarm: &Alarm| alarm.cleared().is_none().then_some(AlarmEvent::Cleared);
        if let Err(error) = self.change_alarm(id, Default::default(), cleared).await {
            tracing::warn!(%error, "告警恢复未能记录 / the end of an alarm was not recorded");
        }
    }

    pub async fn merge(&self, id: RecordId) {
        let merged = |_: &Alarm| Some(AlarmEvent::Merged);
        if self.change_alarm(id, Default::default(), merged).await.is_err() {
            self.clear(id).await;
        }
    }

    /// Who comes second changes nothing.
    pub async fn acknowledge(
        &self,
        id: RecordId,
        who: PersonId,
    ) -> Result<Option<Alarm>, RecordError> {
        let seen = |alarm: &Alarm| alarm.acknowledged.is_none().then_some(AlarmEvent::Acknowledged);
        self.change_alarm(id, (Some(who), Vec::new()), seen).await
    }

    /// Alarms that are over and acknowledged, but would pass their shelving on to the next one.
    pub fn closed_shelved(&self) -> Vec<OpenAlarm> {
        let (all, now) = (self.closed_shelved.borrow().clone(), clock_and_random::wall());
        all.iter().filter(|(_, alarm)| alarm.shelved(now).is_some()).cloned().collect()
    }

    /// Called before `open` replaces the list of open alarms.
    pub(crate) async fn keep_closed_shelved(&self, open: &[OpenAlarm]) {
        let (before, closed, mut kept) = (self.alarms(), self.closed_shelved(), Vec::new());
        for (id, known) in before.iter().chain(&closed) {
            if known.shelving.is_some()
                && open.iter().all(|(other, _)| other != id)
                && let Ok(alarm) = self.alarm(*id).await
                && alarm.acknowledged.is_some()
                && alarm.cleared().is_some()
            {
                kept.push((*id, alarm));
            }
        }
        kept.truncate(ALARMS_MAX);
        self.closed_shelved.send_replace(Arc::new(kept));
    }

    /// The shelved alarms that a site has raised for the same limit, input or fault.
    fn shelved_of_source(&self, site: &SiteId, cause: &AlarmCause) -> Vec<OpenAlarm> {
        let (open, closed, now) = (self.alarms(), self.closed_shelved(), clock_and_random::wall());
        let shelved = open.iter().chain(&closed).filter(|(_, one)| one.shelved(now).is_some());
        let same = shelved.filter(|(_, alarm)| {
            alarm.raised.as_ref().is_some_and(|one| {
                (&one.cause.station, &one.cause.key, &one.site)
                    == (&cause.station, &cause.key, site)
            })
        });
        same.cloned().collect()
    }

    /// Other shelved alarms of its source follow it, or they would silence the next one after it
    /// was brought back.
    pub async fn shelve(
        &self,
        id: RecordId,
        who: PersonId,
        until: WallMs,
        reason: String,
    ) -> Result<Option<Alarm>, RecordError> {
        let now = clock_and_random::wall();
        let raised = self.alarm(id).await?.raised.filter(|one| !one.cause.key.is_empty());
        let mut others =
            raised.map(|one| self.shelved_of_source(&one.site, &one.cause)).unwrap_or_default();
        others.retain(|(other, _)| *other != id);
        for (other, alarm) in others {
            let mut change = RecordChange::<Alarm>::new(other, AlarmEvent::Shelved { until });
            change.texts = vec![reason.clone()];
            self.write_alarm(&alarm, change.by(Some(who.clone())).to(alarm.told())).await?;
        }
        let shelved = |alarm: &Alarm| {
            (until > now || alarm.shelved(now).is_some()).then_some(AlarmEvent::Shelved { until })
        };
        self.change_alarm(id, (Some(who), vec![reason]), shelved).await
    }
}
