//! Ends the alarms of inputs that this site no longer has, because nobody can report those as off,
//! and those that were settled while a new disk had not got them back.

use std::time::Duration;

use tokio::time::sleep;
use weir_dispatch::alarm::RaisedAlarm;

use crate::records::Records;
use crate::telephony::sites::Sites;

/// The kind of an input's alarm. Its key is this, a slash and the input's id.
pub(crate) const INPUT: &str = "input";
const LOOK_INTERVAL: Duration = Duration::from_secs(1);

pub(crate) async fn clear_removed(records: Records, sites: Sites) {
    loop {
        sleep(LOOK_INTERVAL).await;
        let (alarms, own) = (records.alarms(), &sites.own);
        let directory = sites.agreed.borrow().state.directory.clone();
        // A node that has just joined has no directory yet.
        if !sites.has_devices() || !directory.sites.contains_key(own) {
            continue;
        }
        let recovery = records.recovery();
        let is_removed = |raised: &RaisedAlarm| {
            let input = raised.cause.key.split_once('/').filter(|(kind, _)| *kind == INPUT);
            input.is_some_and(|(_, id)| {
                directory.alarm_input(id).is_none_or(|one| one.site.as_ref() != Some(own))
                    || recovery.is_outdated(raised, &alarms)
            })
        };
        for (id, alarm) in alarms.iter() {
            if alarm.active().is_some_and(|raised| raised.site == *own && is_removed(raised)) {
                records.clear(*id).await;
            }
        }
    }
}
