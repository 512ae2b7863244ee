//! Carries out what the escalation rules find due. Each intent has an id that follows from its
//! alarm, so one that is sent again after a crash starts nothing twice.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;
use weir_consensus::site::Delivery;
use weir_core::clock_and_random;
use weir_core::records::Records;
use weir_core::sites::Sites;
use weir_dispatch::alarm::{Alarm, AlarmEvent, AlarmStage};
use weir_dispatch::escalation::{DueResponse, Escalator, OpenAlarm, was_spoken};
use weir_dispatch::plan::ActivationStatus;
use weir_exchange::broadcast::OrderSender;
use weir_model::directory::{Directory, RosterName};
use weir_model::id::{ActivationId, Hash, IntentId, PersonId, RecordId};
use weir_model::intent::{
    ALARM_ACTOR, ALARM_CALL_PLAN, AlarmAction, AlarmResponse, Intent, IntentBody, IntentStatus,
    Mode, Priority, Window,
};
use weir_model::journal::EffectResult;
use weir_orders::store::responses::open_responses;

use super::inputs::INPUT;

const LOOK_INTERVAL: Duration = Duration::from_millis(250);
/// For a run that has started to show in the site's view.
const SHOW_TIMEOUT: Duration = Duration::from_secs(5);
/// At one look.
const INTENTS_PER_POLL_MAX: usize = 8;

pub struct AlarmResponder {
    pub records: Records,
    pub sites: Sites,
    pub sender: Arc<OrderSender>,
    pub has_telephones: bool,
}

/// Somebody who heard the siren instead of the alarm's words has not acknowledged it.
fn acknowledger(run: &ActivationStatus) -> Option<&PersonId> {
    let mut attempts =
        run.steps.iter().flat_map(|step| &step.targets).flat_map(|one| &one.attempts);
    attempts.find(|one| one.result == Some(EffectResult::Done) && !one.proof.siren)?.callee.as_ref()
}

impl AlarmResponder {
    pub async fn run(self) {
        let mut started: Vec<(ActivationId, Instant)> = Vec::new();
        let mut wakeup =
            self.records.wakeup(&self.sites, LOOK_INTERVAL).on(self.sender.own_site.clone());
        loop {
            wakeup.wait().await;
            if self.sites.has_devices() {
                self.look(&mut started).await;
                wakeup.again_if(self.has_work());
            }
        }
    }

    /// An open alarm escalates by the wall clock, and an intent may have to be sent again, also one
    /// that stops the call for an alarm that is over.
    fn has_work(&self) -> bool {
        let view = self.sender.own_site.borrow().clone();
        let mut running = view.picture.activations.iter().filter(|run| run.ended.is_none());
        !self.records.alarms().is_empty() || running.any(|run| run.plan.as_str() == ALARM_CALL_PLAN)
    }

    async fn look(&self, started: &mut Vec<(ActivationId, Instant)>) {
        let view = self.sender.own_site.borrow().clone();
        let (runs, directory) =
            (&view.picture.activations, self.sites.agreed.borrow().state.directory.clone());
        let calls = || runs.iter().filter(|run| run.plan.as_str() == ALARM_CALL_PLAN);
        for (run, who) in calls().filter_map(|run| Some((run, acknowledger(run)?))) {
            self.acknowledge(run, who).await;
        }
        started
            .retain(|(id, at)| at.elapsed() < SHOW_TIMEOUT && runs.iter().all(|run| run.id != *id));
        let mut running: Vec<_> =
            runs.iter().filter(|run| run.ended.is_none()).map(|run| run.id).collect();
        running.extend(started.iter().map(|(id, _)| *id));
        for _ in 0..INTENTS_PER_POLL_MAX {
            let alarms = self.alarms_to_act_on();
            let called_up =
                if alarms.is_empty() { Vec::new() } else { self.called_up(&directory).await };
            let escalator = Escalator {
                called_up: &called_up,
                ..self.escalator(&directory, &alarms, &running)
            };
            let Some(due) = escalator.next() else { break };
            let Some(run) = self.carry_out(&alarms, due).await else { return };
            started.extend(run.map(|run| (run, Instant::now())));
            running.extend(run);
        }
        let alarms = self.records.alarms();
        let is_needless = |run: &&ActivationStatus| {
            run.ended.is_none()
                && acknowledger(run).is_none()
                && !self.escalator(&directory, &alarms, &running).is_needed(run.id)
        };
        for run in calls().filter(is_needless) {
            let action = AlarmAction::Stop { activation: run.id };
            self.send(
                &[b"stop", &run.id.0],
                AlarmResponse { alarm: RecordId::default(), level: run.level, action },
            )
            .await;
        }
    }

    /// While a new disk is filled, what was done about an earlier alarm may be yet to come.
    fn alarms_to_act_on(&self) -> Vec<OpenAlarm> {
        let recovery = self.records.recovery();
        let (began, mut alarms) =
            (recovery.restoring, recovery.lasting(&self.records.alarms(), INPUT));
        alarms.retain(|(_, alarm)| {
            began.is_none_or(|began| alarm.raised.as_ref().is_some_and(|one| one.at >= began))
        });
        alarms
    }

    fn escalator<'a>(
        &'a self,
        directory: &'a Directory,
        alarms: &'a [OpenAlarm],
        running: &'a [ActivationId],
    ) -> Escalator<'a> {
        let (site, has_telephones, now) =
            (&self.sites.own, self.has_telephones, clock_and_random::wall());
        Escalator { site, directory, alarms, running, called_up: &[], has_telephones, now }
    }

    /// The rosters of the response levels that this site has declared.
    async fn called_up(&self, directory: &Directory) -> Vec<RosterName> {
        let responses = open_responses(&self.records).await.unwrap_or_default();
        let own = responses
            .iter()
            .filter_map(|(_, one)| one.in_force())
            .filter(|(one, _)| one.terms.site == self.sites.own);
        own.flat_map(|(_, level)| directory.level_measures(&self.sites.own, level).rosters)
            .collect()
    }

    async fn acknowledge(&self, run: &ActivationStatus, who: &PersonId) {
        let was_told = |alarm: &Alarm| {
            alarm.escalations.iter().any(|one| one.run == Some(run.id))
                && run.typed.as_ref().is_some_and(|text| was_spoken(text, alarm))
        };
        for (id, alarm) in self.records.alarms().iter() {
            if alarm.acknowledged.is_none()
                && was_told(alarm)
                && let Err(error) = self.records.acknowledge(*id, who.clone()).await
            {
                tracing::warn!(%error, "告警确认未能记录 / an acknowledgement was not recorded");
            }
        }
    }

    /// Returns its run, unless it was refused. `None`: it is to be tried again.
    async fn carry_out(
        &self,
        alarms: &[OpenAlarm],
        due: DueResponse,
    ) -> Option<Option<ActivationId>> {
        let DueResponse { stage, alarms: ids, response } = due;
        let cause = alarms.iter().filter(|(id, _)| *id == response.alarm);
        let earlier = cause
            .flat_map(|(_, alarm)| &alarm.escalations)
            .filter(|one| one.site == self.sites.own);
        // Each round of calls needs ids of its own.
        let round = earlier.filter(|one| one.stage == stage).count() as u64;
        let which = match stage {
            AlarmStage::Plan => [0, 0],
            AlarmStage::Conference => [1, 0],
            AlarmStage::Call(nth) => [2, nth],
        };
        let alarm = response.alarm;
        let status = self.send(&[&alarm.0, &which, &round.to_be_bytes()], response).await?;
        let run = status.activation().filter(|_| !matches!(status, IntentStatus::Refused(_)));
        if run.is_none() {
            tracing::error!(%alarm, ?stage, "告警的处置未能启动 / an alarm's response did not start: \
                {}", status.message());
        }
        for id in ids {
            let escalated = |_: &Alarm| Some(AlarmEvent::Escalated { stage, run });
            self.records.change_alarm(id, Default::default(), escalated).await.ok()?;
        }
        Some(run)
    }

    /// `key`: what makes it this order.
    async fn send(&self, key: &[&[u8]], response: AlarmResponse) -> Option<IntentStatus> {
        let (own, now) = (&self.sites.own, clock_and_random::wall());
        let hash = Hash::of(&[b"alarm", own.as_str().as_bytes(), &Hash::of(key).0]);
        let intent = Intent {
            id: IntentId(*hash.0.first_chunk()?),
            home: own.clone(),
            who: ALARM_ACTOR.parse().ok()?,
            via: self.sender.me,
            priority: Priority::of(response.level),
            body: IntentBody::Alarm(response),
            mode: Mode::Real,
            issued: now,
            not_after: now.plus_ms(Window::Call.ms()),
            attempt: 1,
        };
        match self.sender.send(intent).await? {
            Delivery::Judged(status) => Some(status),
            _ => None,
        }
    }
}
