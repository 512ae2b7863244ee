//! What talk groups leave on the record: each turn, and an alarm for each emergency key.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval};
use weir_core::numbers::talk_label;
use weir_core::records::alarms::NewAlarm;
use weir_core::records::{RecordChange, Records};
use weir_dispatch::alarm::{Alarm, AlarmCause};
use weir_media::talk::{EndedBurst, TalkEvent};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Level;
use weir_model::id::RecordId;
use weir_model::journal::About;

use super::Talk;
use crate::records::talk_bursts::{TalkBurstEvent, TalkBursts};

const EMERGENCY: &str = "talk_emergency";
const EMERGENCY_CHECK_INTERVAL: Duration = Duration::from_secs(2);
const ALARMS_MAX: usize = 500;

impl Talk {
    pub(crate) async fn write_down(self: Arc<Self>, mut events: mpsc::Receiver<TalkEvent>) {
        let (mut checks, mut has_emergency) = (interval(EMERGENCY_CHECK_INTERVAL), true);
        checks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let event = tokio::select! {
                event = events.recv() => event,
                _ = checks.tick(), if has_emergency => {
                    has_emergency = self.clear_emergencies().await;
                    continue;
                }
            };
            let Some(event) = event else { return };
            match event {
                TalkEvent::Burst(turn) => self.write_turn(turn).await,
                TalkEvent::Denied => self.roster().denied += 1,
                TalkEvent::Answered { number } => self.note_answer(&number),
                TalkEvent::Emergency { number, group } => {
                    self.raise_emergency(&number, &group).await;
                    has_emergency = true;
                }
                TalkEvent::Send(..) | TalkEvent::Announced { .. } => {}
            }
        }
    }

    async fn write_turn(&self, turn: EndedBurst) {
        let EndedBurst { group, speaker, conversation, ms, end, is_emergency } = turn;
        *self.roster().turns.entry(end).or_default() += 1;
        let view = self.view();
        // A call to a radio is on record as a call.
        if view.has_radio(&group) {
            return;
        }
        let who = view.directory.person_at(&speaker).map(|person| person.id.clone());
        let event = TalkBurstEvent::Ended { ms, end, is_emergency };
        let change = RecordChange::<TalkBursts>::new(RecordId(conversation.0), event).by(who);
        let (texts, about) = (vec![speaker, group], Some(About::Conversation(conversation)));
        self.records.write_or_log(RecordChange { texts, about, ..change }).await;
    }

    /// An emergency lasts until somebody has acknowledged it. Returns whether one still does.
    async fn clear_emergencies(&self) -> bool {
        let Ok(table) = self.records.table() else { return true };
        let mut remains = false;
        for (id, alarm) in table.open::<Alarm>(None, ALARMS_MAX).await.unwrap_or_default() {
            if alarm.active().is_some_and(|one| one.kind == EMERGENCY && one.site == self.sites.own)
            {
                match alarm.acknowledged {
                    Some(_) => self.records.clear(id).await,
                    None => remains = true,
                }
            }
        }
        remains
    }

    async fn raise_emergency(&self, number: &str, group: &str) {
        let view = self.view();
        let [who, place] = [number, group].map(|number| talk_label(&view.directory, number));
        let text = BilingualText {
            zh: format!("{who} 在通话组 {place} 中按下紧急键，请立即联系"),
            en: format!("{who} has pressed the emergency key in talk group {place}; call back now"),
        };
        let told = view.groups.groups.get(group).map(|one| one.settings.sites.clone());
        let cause = AlarmCause {
            key: format!("{EMERGENCY}/{number}"),
            level: Some(Level::Red),
            told: told.unwrap_or_default(),
            ..AlarmCause::default()
        };
        let (id, alarm) = (Records::new_alarm_id(), NewAlarm { kind: EMERGENCY, text, cause });
        self.records.raise_with(id, alarm, &view.directory).await;
    }
}
