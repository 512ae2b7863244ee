//! Ends the alarms of inputs that this site no longer has, because nobody can report those as off,
//! and those that were settled while a new disk had not got them back.

use std::time::Duration;

use weir_core::records::Records;
use weir_core::sites::Sites;

/// The kind of an input's alarm. Its key is this, a slash and the input's id.
pub(crate) const INPUT: &str = "input";
const LOOK_INTERVAL: Duration = Duration::from_secs(1);

pub async fn clear_removed(records: Records, sites: Sites) {
    let mut wakeup = records.wakeup(&sites, LOOK_INTERVAL);
    loop {
        wakeup.wait().await;
        let (alarms, own) = (records.alarms(), &sites.own);
        let directory = sites.agreed.borrow().state.directory.clone();
        // A node that has just joined has no directory yet.
        if !sites.has_devices() || !directory.sites.contains_key(own) {
            continue;
        }
        let recovery = records.recovery();
        for (id, alarm) in alarms.iter() {
            let Some(raised) = alarm.raised.as_ref().filter(|one| one.site == *own) else {
                continue;
            };
            let Some((INPUT, input)) = raised.cause.key.split_once('/') else { continue };
            let is_removed =
                directory.alarm_input(input).is_none_or(|one| one.site.as_ref() != Some(own));
            if recovery.is_repeat(raised, &alarms) {
                records.merge(*id).await;
            } else if alarm.active().is_some() && (is_removed || recovery.is_outdated(raised)) {
                records.clear(*id).await;
            } else {
                continue;
            }
            // The write may have failed.
            wakeup.again();
        }
    }
}
