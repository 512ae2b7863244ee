//! The alarm for an SMS gateway that cannot be reached. The link may be metered, so the gateway is
//! probed only after a message has failed, and until it accepts a connection.

use std::time::Duration;

use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_core::wakeup::next_tick;
use weir_dispatch::alarm::AlarmCause;
use weir_model::cluster::refusal::BilingualText;

use super::Messages;
use crate::outlets::site::SiteOutlets;

pub(super) const KIND: &str = "sms_gateway_unreachable";
const PROBE_INTERVAL: Duration = Duration::from_secs(10);
/// A gateway that restarts is back before so many probes have failed.
const FAILED_PROBES_MAX: u32 = 3;

pub(crate) async fn run(messages: Messages, outlets: SiteOutlets) {
    messages.caught_up().await;
    let (mut failed_probes, mut probed_failure) = (0_u32, None);
    loop {
        next_tick(PROBE_INTERVAL).await;
        if !messages.sites.has_devices() {
            continue;
        }
        let (gateway, standing) = (outlets.sms(), messages.standing_alarm(KIND));
        let last = gateway.as_ref().and_then(|one| one.last.get());
        let failure = last.filter(|one| one.failure.is_some()).map(|one| one.at);
        let is_in_doubt = standing.is_some() || (failure.is_some() && failure != probed_failure);
        let is_unreachable = match gateway.filter(|_| is_in_doubt) {
            Some(gateway) => gateway.is_there().await.is_err(),
            None => false,
        };
        (failed_probes, probed_failure) = match is_unreachable {
            true => (failed_probes.saturating_add(1), None),
            false => (0, failure),
        };
        match standing {
            Some(id) if !is_unreachable => messages.records.clear(id).await,
            None if failed_probes >= FAILED_PROBES_MAX => raise(&messages).await,
            _ => {}
        }
    }
}

async fn raise(messages: &Messages) {
    let text = BilingualText {
        zh: "短信网关连不上，本站的短信发不出去；要紧的事请打电话，并检查网关和网络".into(),
        en: "the SMS gateway cannot be reached, so this site sends no SMS; telephone what is \
             urgent, and check the gateway and the network"
            .into(),
    };
    let cause = AlarmCause { key: KIND.into(), ..AlarmCause::default() };
    let new = NewAlarm { kind: KIND, text, cause };
    messages.records.raise_with(Records::new_alarm_id(), new, &messages.directory()).await;
}
