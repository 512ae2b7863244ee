//! Alarms that devices send, which last until they are acknowledged, and the alarm for a device
//! that has gone silent, which lasts until it is back.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::Instant;
use weir_core::clock_and_random::wall;
use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::AlarmCause;
use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::DeviceAlarm;
use weir_gb28181::platform::ChannelKey;
use weir_model::directory::Level;
use weir_model::id::{CameraId, RecordId};

use super::alarm_text;
use super::listing::Listing;
use super::state::Platforms;

pub(super) const REPORTED: &str = "gb_alarm";
pub(super) const LOST: &str = "gb_device_lost";

const RAISED: &str = "raised";
const REPEATED: &str = "repeated";
const NOT_ADOPTED: &str = "not_adopted";
pub(super) const DROPPED: &str = "dropped";
pub(super) const OUTCOMES: [&str; 4] = [RAISED, REPEATED, NOT_ADOPTED, DROPPED];

const LOOK_INTERVAL: Duration = Duration::from_millis(250);
const RAISE_RETRY_DELAY: Duration = Duration::from_secs(10);
/// Unacknowledged alarms of one colour. Each colour has its own room, so that a flood of motion
/// hides no red alarm.
const DEVICE_WAITING_MAX: usize = 8;
const SITE_WAITING_MAX: usize = 24;
const LOST_MAX: usize = 50;
/// An alarm of a whole device names its cameras only if it has no more than these.
const NAMED_CAMERAS_MAX: usize = 4;
/// After a start or a takeover, devices need so many keep-alives to notice and register again.
const RETURN_KEEPALIVES: u32 = 3;

/// An active alarm of this site.
pub(crate) struct StandingAlarm {
    pub(crate) id: RecordId,
    level: Option<Level>,
    is_acknowledged: bool,
}

pub(super) async fn run(
    platforms: Arc<Platforms>,
    mut reported: mpsc::Receiver<(ChannelKey, DeviceAlarm)>,
) {
    let mut wakeup = platforms.records.wakeup(&platforms.sites, LOOK_INTERVAL);
    wakeup = wakeup.on(platforms.presence.subscribe());
    let mut serves_since = None;
    loop {
        tokio::select! {
            Some((key, alarm)) = reported.recv() => {
                platforms.count_alarm(platforms.raise_reported(key, &alarm).await);
            }
            () = wakeup.wait() => {
                if !platforms.sites.has_devices() {
                    serves_since = None;
                    continue;
                }
                let since = *serves_since.get_or_insert_with(Instant::now);
                platforms.end_acknowledged().await;
                if let Some(due) = platforms.follow_lost(since).await {
                    wakeup.at(due);
                }
            }
        }
    }
}

/// The channel's cameras. An alarm of a small device itself, or of its contact (type 134), names
/// all that the device has.
fn named_cameras(listing: &Listing, key: ChannelKey) -> Vec<CameraId> {
    let own = listing.cameras_at(key);
    let is_of_device = key.channel == key.device || key.channel.type_code() == 134;
    if !own.is_empty() || !is_of_device || key.device.is_folder() {
        return own.iter().take(NAMED_CAMERAS_MAX).cloned().collect();
    }
    let all: Vec<_> = listing.cameras_of(key.device).take(NAMED_CAMERAS_MAX + 1).cloned().collect();
    if all.len() > NAMED_CAMERAS_MAX { Vec::new() } else { all }
}

impl Platforms {
    pub(super) fn count_alarm(&self, outcome: &'static str) {
        *self.status().alarms.entry(outcome).or_default() += 1;
    }

    /// By key. The site's other node may have raised them.
    pub(crate) fn standing(&self, kind: &str) -> BTreeMap<String, StandingAlarm> {
        let all = self.records.alarms();
        let own = all.iter().filter_map(|(id, alarm)| {
            let raised = alarm.active().filter(|one| one.site == self.sites.own)?;
            let (level, is_acknowledged) = (raised.cause.level, alarm.acknowledged.is_some());
            let standing = StandingAlarm { id: *id, level, is_acknowledged };
            (raised.kind == kind).then(|| (raised.cause.key.clone(), standing))
        });
        own.collect()
    }

    pub(crate) async fn raise(&self, alarm: NewAlarm) -> bool {
        self.records.raise_with(Records::new_alarm_id(), alarm, &self.directory()).await
    }

    fn source_name(&self, listing: &Listing, key: ChannelKey, device_name: &str) -> String {
        let (directory, table) = (self.directory(), self.table());
        let camera = listing.cameras_at(key).first().and_then(|id| directory.cameras.get(id));
        let channel = table.devices.get(&key.device).and_then(|it| it.channels.get(&key.channel));
        match (camera, channel.filter(|channel| !channel.name.is_empty())) {
            (Some(camera), _) => camera.name.clone(),
            (None, Some(channel)) => format!("{device_name} {}", channel.name),
            (None, None) => device_name.to_owned(),
        }
    }

    /// Returns what became of it.
    async fn raise_reported(&self, from: ChannelKey, alarm: &DeviceAlarm) -> &'static str {
        let listing = self.listing();
        let Some(device) = listing.devices.get(&from.device) else { return DROPPED };
        let mut cameras = named_cameras(&listing, from);
        // A lower platform passes on the alarms of a whole county.
        if from.device.is_folder() && from.channel != from.device && cameras.is_empty() {
            return NOT_ADOPTED;
        }
        let (level, mut waiting) = (device.alarm.level(), self.standing(REPORTED));
        waiting.retain(|_, one| !one.is_acknowledged && one.level == level);
        let prefix = format!("{REPORTED}/{}/", from.device);
        let (method, kind) = (alarm.method.unwrap_or(0), alarm.kind.unwrap_or(0));
        let mut key = format!("{prefix}{}/{method}.{kind}", from.channel);
        if waiting.contains_key(&key) {
            return REPEATED;
        }
        let mut text = alarm_text::reported(&self.source_name(&listing, from, &device.name), alarm);
        let is_site_full = waiting.len() >= SITE_WAITING_MAX;
        let of_device = waiting.keys().filter(|key| key.starts_with(&prefix)).count();
        if is_site_full || of_device >= DEVICE_WAITING_MAX {
            key = if is_site_full { format!("{REPORTED}/more") } else { format!("{prefix}more") };
            (text, cameras) = (alarm_text::flood(&text), Vec::new());
            if waiting.contains_key(&key) {
                return DROPPED;
            }
        }
        let cause = AlarmCause { key, level, cameras, ..AlarmCause::default() };
        // Its source has one alarm at a time, and the last may only just have been acknowledged.
        self.end_acknowledged().await;
        if self.raise(NewAlarm { kind: REPORTED, text, cause }).await { RAISED } else { DROPPED }
    }

    async fn end_acknowledged(&self) {
        for (id, alarm) in self.records.alarms().iter() {
            let own = alarm.active().filter(|one| one.site == self.sites.own);
            if own.is_some_and(|one| one.kind == REPORTED) && alarm.acknowledged.is_some() {
                self.records.clear(*id).await;
            }
        }
    }

    /// Each lost device, with the time at which it is told.
    fn lost(&self, listing: &Listing, serves_since: Instant) -> Vec<(Instant, GbId)> {
        let policy = self.directory().escalation_policy(&self.sites.own).unwrap_or_default();
        let (delay, table) = (Duration::from_secs(policy.fault_after_s.into()), self.table());
        let (now, now_ms) = (Instant::now(), wall().0);
        let lost = listing.devices.iter().filter_map(|(id, entry)| {
            let device = table.devices.get(id).filter(|device| device.is_lost())?;
            let returned = Duration::from_secs(entry.keepalive_s.into()) * RETURN_KEEPALIVES;
            let due = device.since_ms.map_or(serves_since + returned + delay, |since_ms| {
                let away = Duration::from_millis(now_ms.saturating_sub(since_ms));
                (now + delay.saturating_sub(away)).max(serves_since + returned)
            });
            Some((due, *id))
        });
        lost.collect()
    }

    /// Returns when the next alarm is due.
    async fn follow_lost(&self, serves_since: Instant) -> Option<Instant> {
        let (listing, standing) = (self.listing(), self.standing(LOST));
        for (key, alarm) in &standing {
            let id = key.rsplit('/').next().and_then(GbId::parse);
            let id = id.filter(|id| listing.devices.contains_key(id));
            // One that the site's other node has lost may never have been seen here.
            let is_back = |id| {
                let table = self.table();
                table.devices.get(&id).is_some_and(|it| it.is_online || it.facts.has_signed_off)
            };
            if id.is_none_or(is_back) || self.config.gb28181.is_none() {
                self.records.clear(alarm.id).await;
            }
        }
        let mut lost = self.lost(&listing, serves_since);
        lost.retain(|(_, id)| !standing.contains_key(&format!("{LOST}/{id}")));
        lost.sort();
        for (due, id) in lost.into_iter().take(LOST_MAX.saturating_sub(standing.len())) {
            if due > Instant::now() {
                return Some(due);
            }
            let text = alarm_text::lost(&listing.devices.get(&id)?.name, id);
            let cause = AlarmCause { key: format!("{LOST}/{id}"), ..AlarmCause::default() };
            if !self.raise(NewAlarm { kind: LOST, text, cause }).await {
                return Some(Instant::now() + RAISE_RETRY_DELAY);
            }
        }
        None
    }
}
