//! Who may use this feature's routes over HTTPS.

use axum::extract::Path;
use weir_http::input::parse;
use weir_http::rights::{Asker, RightResult};
use weir_model::directory::Action;

use crate::state::DutyApi;

/// To say for everybody that an alarm was seen.
pub(crate) fn see_alarm(asker: &Asker<'_, DutyApi>, Path(id): Path<String>) -> RightResult {
    let alarms = asker.core.records.alarms();
    let alarm = alarms.iter().find(|(one, _)| id.parse() == Ok(*one));
    // One that is not shown is done with, or unknown: the handler says which.
    let raised = alarm.and_then(|(_, alarm)| alarm.raised.as_ref());
    raised.map_or(Ok(()), |raised| {
        let home = raised.cause.home.as_ref().unwrap_or(&raised.site);
        asker
            .may(Action::Acknowledge, home)
            .or_else(|_| asker.may(Action::Acknowledge, &raised.site))
    })
}

/// To turn a site's emergency mode on and off: its duty officer too, who may be alone.
pub(crate) fn switch_mode(asker: &Asker<'_, DutyApi>, Path(site): Path<String>) -> RightResult {
    asker.may(Action::Page, &parse("site", &site)?)
}
