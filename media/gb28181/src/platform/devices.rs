//! Which devices are online, and the way to each.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::reports::{SeenAlarm, TOPICS};
use super::timers::Timer;
use super::{
    DeviceFlow, DeviceRegistration, DeviceSettings, ListedChannel, OfflineReason, Platform,
    PlatformEvent, PlatformOutput, SenderFilter, SubscriptionTopic,
};
use crate::id::GbId;

const DEVICES_MAX: usize = 20_000;
const MISSED_KEEPALIVES_MAX: u64 = 3;
/// Devices renew at the last moment, and that request may need repeating.
const LATENESS_MAX_MS: u64 = 10_000;
/// Mobile networks forget an idle mapping sooner than the usual keep-alive of 60 s comes.
const PING_INTERVAL_MS: u64 = 20_000;

#[derive(Debug, Default)]
pub(super) struct Device {
    pub(super) settings: DeviceSettings,
    registration: Option<DeviceRegistration>,
    expires_ms: u64,
    is_online: bool,
    pub(super) manufacturer: String,
    pub(super) channels: BTreeMap<GbId, ListedChannel>,
    /// Catalogues in a row that stayed incomplete.
    pub(super) catalog_failures: u32,
    /// UDP gave a picture after TCP had failed.
    pub(super) prefers_udp: bool,
    pub(super) subscriptions: BTreeSet<SubscriptionTopic>,
    pub(super) alarms: VecDeque<SeenAlarm>,
}

impl Platform {
    /// The way to a device, while it is online.
    pub fn flow(&self, device: GbId) -> Option<DeviceFlow> {
        let device = self.devices.get(&device).filter(|device| device.is_online)?;
        device.registration.map(|registration| registration.flow)
    }

    pub(super) fn sender_filter(&self, device: GbId, flow: DeviceFlow) -> SenderFilter {
        let configured = self.devices.get(&device).and_then(|device| device.settings.media_host);
        SenderFilter::new(flow.address.ip(), configured)
    }

    pub(super) fn configure(&mut self, id: GbId, settings: DeviceSettings) {
        if self.devices.len() >= DEVICES_MAX && !self.devices.contains_key(&id) {
            return self.tell(PlatformEvent::TooManyDevices(id));
        }
        let device = self.devices.entry(id).or_default();
        if std::mem::replace(&mut device.settings, settings) != settings {
            self.subscribe_all(id);
        }
    }

    pub(super) fn remove(&mut self, id: GbId) {
        self.go_offline(id, OfflineReason::Removed);
        if let Some(device) = self.devices.remove(&id) {
            self.channel_count -= device.channels.len();
        }
    }

    pub(super) fn end_registration(&mut self, id: GbId, reason: OfflineReason) {
        let Some(device) = self.devices.get_mut(&id) else { return };
        device.expires_ms = 0;
        self.go_offline(id, reason);
    }

    pub(super) fn register(&mut self, registration: DeviceRegistration) {
        let id = registration.device;
        if registration.expires_s == 0 {
            return self.end_registration(id, OfflineReason::Unregistered);
        }
        let Some(device) = self.devices.get_mut(&id) else { return };
        let lasts_ms = u64::from(registration.expires_s) * 1_000 + LATENESS_MAX_MS;
        device.expires_ms = self.now_ms + lasts_ms;
        if registration.is_fresh {
            device.subscriptions.clear();
        }
        self.be_present(registration);
        if registration.is_fresh {
            self.queue_catalog(id);
        }
    }

    /// Whether a message counts as the device's. Messages carry no password, so one from another
    /// host is refused, which makes the device register again. On the same host a keep-alive moves
    /// the flow: NATs change ports, and some devices reconnect without registering.
    pub(super) fn admit(&mut self, id: GbId, flow: DeviceFlow, is_keepalive: bool) -> bool {
        let Some(device) = self.devices.get(&id) else { return false };
        let Some(known) = device.registration else { return false };
        if device.expires_ms <= self.now_ms || known.flow.address.ip() != flow.address.ip() {
            return false;
        }
        let flow = if is_keepalive || !device.is_online { flow } else { known.flow };
        self.be_present(DeviceRegistration { flow, ..known });
        true
    }

    fn be_present(&mut self, registration: DeviceRegistration) {
        let id = registration.device;
        self.leave_connection(id);
        let Some(device) = self.devices.get_mut(&id) else { return };
        device.registration = Some(registration);
        let was_online = std::mem::replace(&mut device.is_online, true);
        let silence_ms = u64::from(device.settings.keepalive_s) * 1_000 * MISSED_KEEPALIVES_MAX;
        let until_ms = device.expires_ms.min(self.now_ms + silence_ms + LATENESS_MAX_MS);
        self.timers.set(Timer::Presence(id), until_ms);
        if let Some(connection) = registration.flow.connection {
            self.connections.entry(connection).or_default().insert(id);
        }
        if registration.is_behind_nat {
            self.wait(Timer::Ping(id), PING_INTERVAL_MS);
        } else {
            self.timers.clear(Timer::Ping(id));
        }
        if !was_online {
            self.tell(PlatformEvent::Online(id));
            self.queue_catalog(id);
            self.resume_streams(id);
        }
    }

    fn leave_connection(&mut self, id: GbId) {
        let Some(connection) = self.flow(id).and_then(|flow| flow.connection) else { return };
        let Some(devices) = self.connections.get_mut(&connection) else { return };
        devices.remove(&id);
        if devices.is_empty() {
            self.connections.remove(&connection);
        }
    }

    pub(super) fn lose_connection(&mut self, connection: u64) {
        for id in self.connections.remove(&connection).unwrap_or_default() {
            self.go_offline(id, OfflineReason::ConnectionClosed);
        }
    }

    pub(super) fn time_out_presence(&mut self, id: GbId) {
        let is_expired = self.devices.get(&id).is_some_and(|it| it.expires_ms <= self.now_ms);
        let reason = if is_expired { OfflineReason::Expired } else { OfflineReason::Silent };
        self.go_offline(id, reason);
    }

    pub(super) fn ping(&mut self, id: GbId) {
        if let Some(flow) = self.flow(id) {
            self.out.push(PlatformOutput::Ping(flow));
            self.wait(Timer::Ping(id), PING_INTERVAL_MS);
        }
    }

    fn go_offline(&mut self, id: GbId, reason: OfflineReason) {
        self.leave_connection(id);
        let Some(device) = self.devices.get_mut(&id).filter(|it| it.is_online) else { return };
        (device.is_online, device.prefers_udp, device.catalog_failures) = (false, false, 0);
        device.subscriptions.clear();
        self.timers.clear(Timer::Presence(id));
        self.timers.clear(Timer::Ping(id));
        for topic in TOPICS {
            self.timers.clear(Timer::Subscription(id, topic));
        }
        self.tell(PlatformEvent::Offline(id, reason));
        self.abandon_catalog(id);
        self.suspend_streams(id, reason == OfflineReason::Removed);
        self.end_talks(id);
    }
}
