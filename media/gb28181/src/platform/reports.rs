//! What devices report, and the subscriptions that ask for it.

use std::hash::{DefaultHasher, Hash, Hasher};

use super::timers::Timer;
use super::{
    ChannelKey, DeviceFlow, Platform, PlatformEvent, PlatformOutput, RequestId, SubscriptionTopic,
};
use crate::id::GbId;
use crate::manscdp::{AnsweredCommand, DeviceAlarm, Manscdp, ManscdpBody};

pub(super) const TOPICS: [SubscriptionTopic; 3] =
    [SubscriptionTopic::Catalog, SubscriptionTopic::Alarms, SubscriptionTopic::Positions];
const SUBSCRIPTION_DURATION_S: u32 = 600;
const RENEWAL_DELAY_MIN_MS: u64 = 5_000;
/// Longer than a transaction, whose end the driver reports.
const SUBSCRIBE_RETRY_DELAY_MS: u64 = 60_000;
const ALARM_MEMORY_DURATION_MS: u64 = 600_000;
const SEEN_ALARMS_MAX: usize = 1_024;

#[derive(Debug)]
pub(super) struct SeenAlarm {
    fingerprint: u64,
    at_ms: u64,
}

impl Platform {
    pub(super) fn receive(
        &mut self,
        request: RequestId,
        from: GbId,
        flow: DeviceFlow,
        message: Manscdp,
    ) {
        // The reply goes before anything that the message sets off.
        let at = self.out.len();
        let is_keepalive = matches!(message.body, ManscdpBody::Keepalive { .. });
        let is_admitted = self.admit(from, flow, is_keepalive);
        self.out.insert(at, PlatformOutput::Reply(request, if is_admitted { 200 } else { 403 }));
        if !is_admitted {
            return;
        }
        let key = ChannelKey { device: from, channel: message.device };
        match message.body {
            ManscdpBody::Catalog(page) => self.take_page(from, message.sn, page),
            ManscdpBody::CatalogNotify(page) => self.take_items(from, page.items),
            ManscdpBody::DeviceInfo(info) => {
                if let Some(device) = self.devices.get_mut(&from) {
                    device.manufacturer.clone_from(&info.manufacturer);
                }
                self.tell(PlatformEvent::Described(from, info));
            }
            ManscdpBody::Alarm(alarm) => self.take_alarm(key, flow, message.sn, alarm),
            ManscdpBody::MobilePosition(position) if position.place.is_some() => {
                self.tell(PlatformEvent::Position(key, position));
            }
            ManscdpBody::MobilePositions(positions) => {
                for (channel, position) in positions {
                    if position.place.is_some() {
                        self.tell(PlatformEvent::Position(ChannelKey { channel, ..key }, position));
                    }
                }
            }
            ManscdpBody::Presets(presets) => self.tell(PlatformEvent::Presets(key, presets)),
            ManscdpBody::Outcome { command: AnsweredCommand::Broadcast, is_ok: false } => {
                self.take_decline(from, message.sn);
            }
            _ => {}
        }
    }

    /// An alarm may come by MESSAGE and by NOTIFY, and again under a new `SN`. Each copy is
    /// confirmed. Without a time, only the `SN` tells two alarms apart.
    fn take_alarm(&mut self, key: ChannelKey, flow: DeviceFlow, sn: u32, alarm: DeviceAlarm) {
        let body = ManscdpBody::Outcome { command: AnsweredCommand::Alarm, is_ok: true };
        let message = Box::new(Manscdp { sn, device: key.channel, body });
        self.out.push(PlatformOutput::Message { to: key.device, flow, message });

        let mut hasher = DefaultHasher::new();
        (key.channel, &alarm.time, alarm.method, alarm.kind, &alarm.description).hash(&mut hasher);
        alarm.time.is_empty().then_some(sn).hash(&mut hasher);
        let (fingerprint, now_ms) = (hasher.finish(), self.now_ms);
        let Some(device) = self.devices.get_mut(&key.device) else { return };
        device.alarms.retain(|seen| now_ms < seen.at_ms + ALARM_MEMORY_DURATION_MS);
        if device.alarms.iter().any(|seen| seen.fingerprint == fingerprint) {
            return;
        }
        if device.alarms.len() >= SEEN_ALARMS_MAX {
            device.alarms.pop_front();
        }
        device.alarms.push_back(SeenAlarm { fingerprint, at_ms: now_ms });
        self.tell(PlatformEvent::Alarm(key, alarm));
    }

    pub(super) fn subscribe_all(&mut self, id: GbId) {
        for topic in TOPICS {
            self.subscribe(id, topic);
        }
    }

    /// Begins, renews or ends a subscription, as the device's settings now ask.
    pub(super) fn subscribe(&mut self, id: GbId, topic: SubscriptionTopic) {
        let Some(flow) = self.flow(id) else { return };
        let Some(device) = self.devices.get_mut(&id) else { return };
        let interval_s = device.settings.position_interval_s;
        let (is_wanted, body) = match topic {
            SubscriptionTopic::Catalog => (id.is_folder(), ManscdpBody::CatalogQuery),
            SubscriptionTopic::Alarms => {
                (device.settings.subscribes_alarms, ManscdpBody::AlarmQuery)
            }
            SubscriptionTopic::Positions => (
                interval_s.is_some(),
                ManscdpBody::MobilePositionQuery { interval_s: interval_s.unwrap_or(5) },
            ),
        };
        let timer = Timer::Subscription(id, topic);
        let (is_new, expires_s) = if is_wanted {
            self.timers.set(timer, self.now_ms + SUBSCRIBE_RETRY_DELAY_MS);
            (device.subscriptions.insert(topic), SUBSCRIPTION_DURATION_S)
        } else {
            self.timers.clear(timer);
            if !device.subscriptions.remove(&topic) {
                return;
            }
            (false, 0)
        };
        let query = Box::new(Manscdp { sn: self.next_sn(), device: id, body });
        self.out.push(PlatformOutput::Subscribe { topic, flow, expires_s, is_new, query });
    }

    pub(super) fn take_grant(
        &mut self,
        id: GbId,
        topic: SubscriptionTopic,
        granted_s: Option<u32>,
    ) {
        let device = self.devices.get_mut(&id);
        let Some(device) = device.filter(|it| it.subscriptions.contains(&topic)) else { return };
        let delay_ms = match granted_s.filter(|granted_s| *granted_s > 0) {
            Some(granted_s) => u64::from(granted_s.min(SUBSCRIPTION_DURATION_S)) * 750,
            None => {
                device.subscriptions.remove(&topic);
                self.tell(PlatformEvent::SubscriptionFailed(id, topic));
                SUBSCRIBE_RETRY_DELAY_MS
            }
        };
        self.wait(Timer::Subscription(id, topic), delay_ms.max(RENEWAL_DELAY_MIN_MS));
    }
}
