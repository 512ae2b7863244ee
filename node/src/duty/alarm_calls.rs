//! An alarm of the site that nobody acknowledges rings the shift: the officers, their substitutes,
//! the leader, each once, at the desk and then on the mobile. Key 1 acknowledges in that
//! person's name. A person who was busy or unreachable is tried again.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use weir_dispatch::alarm::{Alarm, AlarmEvent};
use weir_model::directory::{Contact, Directory};
use weir_model::id::{PersonId, RecordId};
use weir_model::journal::EffectResult;

use super::{Duty, LOOK_INTERVAL, RETRY_DELAY, RING_TIMEOUT, is_busy};
use crate::clock_and_random;
use crate::effects::people::PersonCall;
use crate::records::RecordChange;

/// An older alarm rings nobody: the next shift learns of it at the hand-over.
const ALARM_AGE_MAX_MS: u64 = 3_600_000;
/// How many alarms one call reads out, and how many characters of each.
const SPOKEN_MAX: usize = 3;
const SPOKEN_CHARS_MAX: usize = 80;
/// For all numbers of one person.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(150);

const ATTEMPTS_MAX: u8 = 6;
const TELEPHONES_MAX: usize = 2;

/// How often somebody was tried for an alarm, and when the next attempt is due.
type Attempts = BTreeMap<(RecordId, PersonId), (u8, Option<Instant>)>;

/// An alarm's id, and what it says.
type DueAlarm = (RecordId, String);

impl Duty {
    pub(super) async fn ring_for_alarms(&self, stop: &CancellationToken) {
        // The journal says the same, unless its disk has failed.
        let mut rung = Attempts::new();
        loop {
            sleep(LOOK_INTERVAL).await;
            if let Some((person, alarms)) = self.next_alarm_call(&mut rung) {
                for (id, _) in &alarms {
                    if !rung.contains_key(&(*id, person.clone())) {
                        let event = AlarmEvent::Rung { person: person.clone() };
                        let change = RecordChange::<Alarm>::new(*id, event);
                        self.records.write_for_site(change, &self.sites).await;
                    }
                }
                let ended = self.ring_for(&person, &alarms, stop).await;
                let never_rang = ended.is_some_and(|ended| {
                    is_busy(&ended) || matches!(ended, EffectResult::Unreachable { .. })
                });
                for (id, _) in alarms {
                    let (count, again) = rung.entry((id, person.clone())).or_default();
                    *count += 1;
                    *again =
                        (never_rang && *count < ATTEMPTS_MAX).then(|| Instant::now() + RETRY_DELAY);
                }
            }
        }
    }

    fn next_alarm_call(&self, rung: &mut Attempts) -> Option<(PersonId, Vec<DueAlarm>)> {
        let (open, now, directory) =
            (self.records.alarms(), clock_and_random::wall(), self.directory());
        rung.retain(|(id, _), _| open.iter().any(|(open, _)| open == id));
        if open.is_empty() || self.people.phones.is_none() || !self.sites.has_devices() {
            return None;
        }
        let delay_ms = u64::from(directory.duty_schedule(&self.sites.own)?.alarm_after_s) * 1_000;
        let due_for = |person: &PersonId, (id, alarm): &(RecordId, Alarm)| {
            let raised = alarm.raised.as_ref().filter(|raised| raised.site == self.sites.own)?;
            let is_due = (delay_ms..ALARM_AGE_MAX_MS).contains(&now.since(raised.at))
                && alarm.acknowledged.is_none()
                && alarm.cleared().is_none();
            let was_rung = match rung.get(&(*id, person.clone())) {
                Some((_, again)) => again.is_none_or(|again| Instant::now() < again),
                None => alarm.rung.contains(person),
            };
            (is_due && !was_rung)
                .then(|| (*id, raised.text.zh.chars().take(SPOKEN_CHARS_MAX).collect()))
        };
        self.records.on_duty(&directory, now).everybody().find_map(|person| {
            let due = open.iter().filter_map(|alarm| due_for(person, alarm));
            let due: Vec<DueAlarm> = due.take(SPOKEN_MAX).collect();
            (!due.is_empty()).then(|| (person.clone(), due))
        })
    }

    /// An officer without a telephone at this site is rung at the duty desk.
    fn numbers_of(&self, directory: &Directory, id: &PersonId) -> Option<Vec<Contact>> {
        let (own, person, mut here) = (&self.sites.own, directory.people.get(id)?, Vec::new());
        directory.telephones(own, person, &mut here);
        let team = self.records.on_duty(directory, clock_and_random::wall());
        if here.is_empty() && team.officers.contains(id) {
            here.extend(directory.duty_desk(own));
        }
        let here: Vec<_> = here.into_iter().take(TELEPHONES_MAX).map(Contact::Extension).collect();
        let mut others = directory.callable(person);
        others.retain(|other| !here.contains(other));
        Some([here, others].concat())
    }

    async fn ring_for(
        &self,
        person: &PersonId,
        alarms: &[DueAlarm],
        stop: &CancellationToken,
    ) -> Option<EffectResult> {
        let numbers = self.numbers_of(&self.directory(), person)?;
        let texts: String = alarms.iter().map(|(_, text)| format!("{text}。")).collect();
        let words = format!("值班告警。{texts}确认请按1。Alarm. Press 1 to acknowledge.");
        let (clips, is_siren) = self.people.spoken(words).await;
        let call = PersonCall {
            numbers: &numbers,
            clips,
            is_siren,
            ack: '1',
            typed: None,
            ring: RING_TIMEOUT,
            attempt: 1,
            window_ends: Instant::now() + ATTEMPT_TIMEOUT,
            recording: None,
        };
        let cease = stop.child_token();
        let ended = tokio::select! {
            ended = self.people.ring(call, &cease) => ended,
            () = self.until_acknowledged(alarms) => {
                cease.cancel();
                None
            }
        };
        // A person who has not heard the alarm's text cannot acknowledge it.
        if matches!(ended, Some((EffectResult::Done, _))) && !is_siren {
            for (id, _) in alarms {
                if let Err(error) = self.records.acknowledge(*id, person.clone()).await {
                    tracing::warn!(%error, "告警确认未能记录 / an acknowledgement was not recorded");
                }
            }
        }
        ended.map(|(result, _)| result)
    }

    /// By somebody at a console.
    async fn until_acknowledged(&self, alarms: &[DueAlarm]) {
        let waits = |(id, alarm): &(RecordId, Alarm)| {
            alarm.acknowledged.is_none() && alarms.iter().any(|(due, _)| due == id)
        };
        while self.records.alarms().iter().any(waits) {
            sleep(LOOK_INTERVAL).await;
        }
    }
}
