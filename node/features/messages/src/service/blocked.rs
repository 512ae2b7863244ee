//! The alarm for an outlet that takes nothing until a person has seen to its account.

use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::AlarmCause;
use weir_model::bilingual::halves;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Keyword, MessageChannel};
use weir_model::id::RecordId;
use weir_outlets::OutletHealth;

use super::Messages;

const KIND: &str = "message_outlet_blocked";

impl Messages {
    /// This site's alarm with this key, unless it is cleared.
    pub(super) fn standing_alarm(&self, key: &str) -> Option<RecordId> {
        let open = self.records.alarms();
        let standing = open.iter().find(|(_, alarm)| {
            let raised = alarm.raised.as_ref().filter(|one| one.site == self.sites.own);
            alarm.cleared().is_none() && raised.is_some_and(|one| one.cause.key == key)
        });
        standing.map(|(id, _)| *id)
    }

    /// No message will ever be taken by an outlet that is gone. `kept`: the channels that have one.
    pub(super) async fn clear_removed_accounts(&self, kept: &[MessageChannel]) {
        let removed = [MessageChannel::Sms, MessageChannel::Mail];
        for channel in removed.into_iter().filter(|one| !kept.contains(one)) {
            if let Some(id) = self.standing_alarm(&format!("{KIND}/{channel}")) {
                self.records.clear(id).await;
            }
        }
    }

    /// Raises it, or clears it once the outlet has taken a message. A restart alone proves nothing.
    pub(crate) async fn show_health(&self, channel: MessageChannel, health: OutletHealth) {
        let key = format!("{KIND}/{channel}");
        match (health.blocked, self.standing_alarm(&key)) {
            (Some(why), None) => {
                let (zh, en) = halves(&why);
                let text = BilingualText {
                    zh: format!(
                        "{}账号被拒，消息发不出去（{zh}）；请检查密码、余额和签名，再发一条测试消息",
                        channel.zh()
                    ),
                    en: format!(
                        "the {channel} account is refused and takes no message ({en}); see to \
                         its password, balance and signature, then send a test message"
                    ),
                };
                let cause = AlarmCause { key, ..AlarmCause::default() };
                let new = NewAlarm { kind: KIND, text, cause };
                self.records.raise_with(Records::new_alarm_id(), new, &self.directory()).await;
            }
            (None, Some(id)) if health.has_accepted => self.records.clear(id).await,
            _ => {}
        }
    }
}
