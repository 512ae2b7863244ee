//! The alarm for an upper platform at which the site cannot register. It lasts until it can.

use std::time::Duration;

use tokio::time::Instant;
use weir_core::clock_and_random::wall;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::AlarmCause;
use weir_model::bilingual::BilingualText;

use super::link::UpperAccount;
use super::status::{UpperReport, UpperState};
use crate::devices::Platforms;

pub(super) const LOST: &str = "gb_upper_lost";
const RAISE_RETRY_DELAY: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(super) struct UpperAlarms {
    retry_at: Option<Instant>,
}

impl UpperAlarms {
    /// `uppers` are all at which this node is to register.
    pub(super) async fn follow(
        &mut self,
        platforms: &Platforms,
        uppers: Vec<(&UpperAccount, UpperReport)>,
    ) {
        let directory = platforms.directory();
        // A node that has yet to be sent the directory lists none.
        if !platforms.sites.has_devices() || directory.version == 0 {
            return;
        }
        let policy = directory.escalation_policy(&platforms.sites.own).unwrap_or_default();
        let delay_ms = u64::from(policy.fault_after_s) * 1_000;
        let mut ended = platforms.standing(LOST);
        for (account, report) in uppers {
            let key = format!("{LOST}/{}", account.id);
            if report.state == UpperState::Registered || ended.remove(&key).is_some() {
                continue;
            }
            let is_due = report.state == UpperState::Failed
                && report.since_ms.is_some_and(|since| wall().0.saturating_sub(since) >= delay_ms)
                && self.retry_at.is_none_or(|at| at <= Instant::now());
            let Some(BilingualText { zh, en }) = report.problem.filter(|_| is_due) else {
                continue;
            };
            let name = &account.settings.name;
            let text = BilingualText {
                zh: format!("未注册到上级平台“{name}”，对方看不到共享的画面：{zh}"),
                en: format!(
                    "Not registered at the upper platform {name}, which sees nothing: {en}"
                ),
            };
            let cause = AlarmCause { key, ..AlarmCause::default() };
            if !platforms.raise(NewAlarm { kind: LOST, text, cause }).await {
                self.retry_at = Some(Instant::now() + RAISE_RETRY_DELAY);
            }
        }
        for alarm in ended.into_values() {
            platforms.records.clear(alarm.id).await;
        }
    }
}
