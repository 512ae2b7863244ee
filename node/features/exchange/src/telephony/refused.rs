//! Telephones and other devices of the site that were refused a call. Each leaves a line in the
//! journal, and one that is refused again and again, or has as many calls outside as it may
//! have, raises an alarm: somebody else may know its password.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::mpsc;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::Site;
use weir_media::call::RefusedCall;
use weir_model::text;

/// Refusals of one device are counted over this time, and leave two lines in the journal at most.
const COUNT_INTERVAL: Duration = Duration::from_secs(600);
/// So many refusals raise an alarm.
const REFUSALS_MIN: u32 = 5;
/// So many calls abroad within that time do, too.
const CALLS_ABROAD_MIN: u32 = 8;
/// How long `weir doctor` names the device.
const ALARM_DURATION: Duration = Duration::from_secs(3_600);
/// Devices that are remembered.
const DEVICES_MAX: usize = 1_024;

/// Clones share the same state.
#[derive(Debug, Clone, Default)]
pub struct Refusals(Arc<Mutex<RefusedDevices>>);

#[derive(Debug, Default)]
struct RefusedDevices {
    by_number: BTreeMap<String, Device>,
    counts: RefusalCounts,
}

/// Since the node began.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RefusalCounts {
    /// For want of a right.
    pub barred: u64,
    /// With as many calls outside as it may have.
    pub capped: u64,
    /// Calls abroad that were put through.
    pub abroad: u64,
}

#[derive(Debug)]
struct Device {
    since: Instant,
    times: u32,
    /// Calls abroad within the same time.
    abroad: u32,
    alarm: Option<(Instant, String)>,
}

impl RefusedDevices {
    fn device(&mut self, now: Instant, number: &str) -> &mut Device {
        if self.by_number.len() >= DEVICES_MAX && !self.by_number.contains_key(number) {
            let oldest = self.by_number.iter().min_by_key(|(_, device)| device.since);
            let oldest = oldest.map(|(number, _)| number.clone());
            oldest.and_then(|number| self.by_number.remove(&number));
        }
        let new = || Device { since: now, times: 0, abroad: 0, alarm: None };
        let device = self.by_number.entry(number.to_owned()).or_insert_with(new);
        if now.saturating_duration_since(device.since) >= COUNT_INTERVAL {
            (device.since, device.times, device.abroad) = (now, 0, 0);
        }
        device
    }

    /// Whoever has a telephone's password calls abroad, again and again, for money.
    fn note_abroad(&mut self, now: Instant, from: &str, called: &str) {
        self.counts.abroad += 1;
        let device = self.device(now, from);
        device.abroad += 1;
        if device.abroad >= CALLS_ABROAD_MIN {
            let words = text!(
                "十分钟内拨打国际号码 {times} 次，最近为 {called}",
                "{times} calls abroad within ten minutes, {called} the last",
                times = device.abroad
            )
            .to_string();
            if device.abroad == CALLS_ABROAD_MIN {
                tracing::warn!("{from}：{words}");
            }
            device.alarm = Some((now, words));
        }
    }

    /// Returns a line for the journal, if one is due.
    fn count(&mut self, now: Instant, call: &RefusedCall) -> Option<String> {
        // A wrong or busy number is nobody's fault.
        if matches!(call.code, 404 | 482 | 484 | 486) {
            return None;
        }
        let RefusedCall { from, dialled, reason, .. } = call;
        let is_barred = call.code == 403 && !call.at_limit;
        self.counts.barred += u64::from(is_barred);
        self.counts.capped += u64::from(call.at_limit);
        let device = self.device(now, from);
        device.times += u32::from(device.times < u32::MAX);
        let again = is_barred && device.times >= REFUSALS_MIN;
        if call.at_limit || again {
            device.alarm = Some((now, reason.clone()));
        }
        match device.times {
            1 => Some(format!("{from} → {dialled}: {reason}")),
            REFUSALS_MIN => Some(
                text!([
                    (
                        "{from} 十分钟内 {REFUSALS_MIN} 次呼叫被拒，其密码可能已泄露",
                        "{from} was refused {REFUSALS_MIN} calls within ten minutes; somebody \
                         else may know its password"
                    ),
                    " ({dialled}: {reason})"
                ])
                .to_string(),
            ),
            _ => None,
        }
    }
}

impl Refusals {
    fn devices(&self) -> MutexGuard<'_, RefusedDevices> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn counts(&self) -> RefusalCounts {
        self.devices().counts
    }

    /// A call abroad was put through.
    pub(crate) fn note_abroad(&self, from: &str, called: &str) {
        self.devices().note_abroad(Instant::now(), from, called);
    }

    /// Devices that somebody should look at, each with what it was told last.
    pub fn alarms(&self) -> Vec<(String, String)> {
        let devices = self.devices();
        let recent = devices.by_number.iter().filter_map(|(number, device)| {
            let (at, words) = device.alarm.as_ref()?;
            (at.elapsed() < ALARM_DURATION).then(|| (number.clone(), words.clone()))
        });
        recent.collect()
    }

    /// Writes down what there is to say of them.
    pub async fn record(self, mut calls: mpsc::Receiver<RefusedCall>, site: Site<RocksDisk>) {
        while let Some(call) = calls.recv().await {
            let Some(note) = self.devices().count(Instant::now(), &call) else { continue };
            tracing::warn!("{note}");
            if let Err(error) = site.note(None, note).await {
                tracing::warn!(
                    %error,
                    "日志繁忙，一次被拒的呼叫未能记录 / a refused call found no room in the journal"
                );
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused(from: &str, code: u16, at_limit: bool) -> RefusedCall {
        let reason = "不行 / no".to_owned();
        RefusedCall { from: from.into(), dialled: "0044".into(), code, reason, at_limit }
    }

    #[test]
    fn who_is_refused_again_and_again_is_an_alarm_and_two_lines_in_the_journal() {
        let refusals = Refusals::default();
        let now = Instant::now();
        let count =
            |from, code, at_limit| refusals.devices().count(now, &refused(from, code, at_limit));
        // Who dials wrong is let alone.
        assert!((0..100).all(|_| count("5102", 404, false).is_none()));
        let lines: Vec<String> = (0..100).filter_map(|_| count("5209", 403, false)).collect();
        assert_eq!(lines.len(), 2, "{lines:?}");
        assert!(lines.iter().all(|line| line.contains("5209") && line.contains(" / ")));
        assert_eq!(refusals.alarms(), [("5209".to_owned(), "不行 / no".to_owned())]);
        // One that has all its calls is one at once.
        assert!(count("5101", 403, true).is_some());
        assert_eq!(refusals.alarms().len(), 2);
        assert_eq!(refusals.counts(), RefusalCounts { barred: 100, capped: 1, abroad: 0 });
        let later = now + COUNT_INTERVAL;
        assert!(refusals.devices().count(later, &refused("5209", 403, false)).is_some());
    }

    #[test]
    fn many_calls_abroad_are_an_alarm_though_they_are_allowed() {
        let refusals = Refusals::default();
        for _ in 1..CALLS_ABROAD_MIN {
            refusals.note_abroad("5101", "0085212345678");
        }
        assert!(refusals.alarms().is_empty());
        refusals.note_abroad("5101", "0085212345678");
        assert_eq!(refusals.alarms()[0].0, "5101");
        assert_eq!(refusals.counts().abroad, u64::from(CALLS_ABROAD_MIN));
    }

    #[test]
    fn no_more_devices_are_remembered_than_there_is_room_for() {
        let mut devices = RefusedDevices::default();
        let now = Instant::now();
        for number in 0..2 * DEVICES_MAX {
            devices.count(now, &refused(&number.to_string(), 403, false));
        }
        assert_eq!(devices.by_number.len(), DEVICES_MAX);
    }
}
