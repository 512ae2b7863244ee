//! What is known of each listed device, and who was turned away. Pure: time is an argument.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::{CatalogItem, GbPlace};
use weir_gb28181::platform::{
    DeviceFlow, ListedChannel, OfflineReason, PlatformEvent, SubscriptionTopic,
};
use weir_model::directory::limits::LABEL_MAX_BYTES;
use weir_model::geo::Point;

use super::answers::{GbCatalog, GbDeviceState, GbKnockReason, GbSipTransport, KnockingDevice};
use crate::driver::NotedStream;

pub(super) const KNOCKING_MAX: usize = 200;
const KNOCK_AGE_MAX_MS: u64 = 3_600_000;

/// A device's text as one line that fits a name in the directory.
pub(super) fn label(text: &str) -> String {
    let line = text.trim().replace(char::is_control, " ");
    line[..line.floor_char_boundary(LABEL_MAX_BYTES)].trim().to_owned()
}

/// An item of a catalogue, as it is kept on the disk and sent to other nodes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SavedChannel {
    pub(super) id: String,
    pub(super) name: String,
    pub(super) manufacturer: String,
    pub(super) model: String,
    pub(super) address: String,
    pub(super) parent: Option<String>,
    pub(super) has_children: bool,
    pub(super) is_online: Option<bool>,
    /// In the device's grid.
    pub(super) place: Option<Point>,
    pub(super) ptz_type: Option<u8>,
    pub(super) is_absent: bool,
}

impl SavedChannel {
    pub(super) fn new(ListedChannel { item, is_absent }: &ListedChannel) -> Self {
        Self {
            id: item.id.to_string(),
            name: label(&item.name),
            manufacturer: label(&item.manufacturer),
            model: label(&item.model),
            address: label(&item.address),
            parent: item.parent.map(|parent| parent.to_string()),
            has_children: item.has_children,
            is_online: item.is_online,
            place: item.place.and_then(|place| Point::new(place.longitude, place.latitude)),
            ptz_type: item.ptz_type,
            is_absent: *is_absent,
        }
    }

    pub(super) fn listed(&self) -> Option<ListedChannel> {
        let item = CatalogItem {
            manufacturer: self.manufacturer.clone(),
            model: self.model.clone(),
            address: self.address.clone(),
            parent: self.parent.as_deref().and_then(GbId::parse),
            has_children: self.has_children,
            is_online: self.is_online,
            place: self.place.map(|at| GbPlace { longitude: at.lon(), latitude: at.lat() }),
            ptz_type: self.ptz_type,
            ..CatalogItem::new(GbId::parse(&self.id)?, &self.name)
        };
        Some(ListedChannel { item, is_absent: self.is_absent })
    }

    fn type_code(&self) -> u16 {
        GbId::parse(&self.id).map_or(0, GbId::type_code)
    }

    /// Some cameras (types 131 and 132) claim to have children.
    pub(super) fn is_folder(&self) -> bool {
        let has_children = self.has_children && !matches!(self.type_code(), 131 | 132);
        has_children || GbId::parse(&self.id).is_some_and(GbId::is_folder)
    }

    /// Types 133 to 137 are displays, alarm contacts and sound channels.
    pub(super) fn has_picture(&self) -> bool {
        !self.is_folder() && !matches!(self.type_code(), 133..=137)
    }

    /// A dome, or a box or half dome on a head.
    pub(super) fn steers(&self) -> bool {
        matches!(self.ptz_type, Some(1 | 4 | 5))
    }
}

/// What a restart does not forget of a device, besides its channels.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct DeviceFacts {
    /// Absent until it has registered.
    pub(super) address: Option<String>,
    pub(super) transport: Option<GbSipTransport>,
    pub(super) manufacturer: String,
    pub(super) model: String,
    pub(super) firmware: String,
    pub(super) catalog: Option<GbCatalog>,
    /// It ended its registration itself, as a body camera does when it is switched off.
    pub(super) has_signed_off: bool,
    pub(super) udp_streams: Vec<NotedStream>,
}

/// Shared, so that a large catalogue is searched and written without holding up the devices.
pub(super) type Channels = Arc<BTreeMap<GbId, SavedChannel>>;

#[derive(Debug, Default)]
pub(super) struct KnownDevice {
    pub(super) facts: DeviceFacts,
    pub(super) channels: Channels,
    pub(super) is_online: bool,
    /// When it came or went. Absent if it has done neither since the node started.
    pub(super) since_ms: Option<u64>,
    pub(super) offline_reason: Option<OfflineReason>,
    pub(super) refusal: Option<KnockingDevice>,
    pub(super) has_no_room: bool,
    /// When it last refused to report, and what.
    pub(super) unsubscribed: Option<(u64, SubscriptionTopic)>,
    /// When a message of its own was last unreadable, and why.
    pub(super) unreadable: Option<(u64, String)>,
}

impl KnownDevice {
    pub(super) fn state(&self) -> GbDeviceState {
        match (self.is_online, &self.facts.address) {
            (true, _) => GbDeviceState::Online,
            (false, Some(_)) => GbDeviceState::Offline,
            (false, None) => GbDeviceState::NeverSeen,
        }
    }

    /// It has worked, and has gone without a word.
    pub(super) fn is_lost(&self) -> bool {
        self.state() == GbDeviceState::Offline && !self.facts.has_signed_off
    }
}

#[derive(Debug, Default)]
pub(super) struct DeviceTable {
    pub(super) devices: BTreeMap<GbId, KnownDevice>,
    /// Devices whose file is behind.
    pub(super) unsaved: BTreeSet<GbId>,
    /// Knocks of devices that are not listed. A flood of them displaces no listed device's.
    strangers: BTreeMap<String, KnockingDevice>,
}

impl DeviceTable {
    pub(super) fn add(&mut self, id: GbId, device: KnownDevice) {
        self.strangers.remove(&id.to_string());
        self.devices.insert(id, device);
    }

    pub(super) fn remove(&mut self, id: GbId) {
        self.devices.remove(&id);
        self.unsaved.remove(&id);
    }

    /// Changes a listed device, and notes if its facts must be written.
    pub(super) fn change(&mut self, id: GbId, change: impl FnOnce(&mut KnownDevice)) {
        let Some(device) = self.devices.get_mut(&id) else { return };
        let before = device.facts.clone();
        change(device);
        if device.facts != before {
            self.unsaved.insert(id);
        }
    }

    pub(super) fn register(&mut self, id: GbId, flow: DeviceFlow) {
        self.change(id, |device| {
            device.facts.address = Some(flow.address.to_string());
            device.facts.transport =
                Some(flow.connection.map_or(GbSipTransport::Udp, |_| GbSipTransport::Tcp));
            device.refusal = None;
        });
    }

    pub(super) fn knock(&mut self, mut knock: KnockingDevice) {
        let id = knock.id.clone();
        let mut follow = |before: Option<&KnockingDevice>| {
            knock.count = before.map_or(0, |before| before.count).saturating_add(1);
            knock.clone()
        };
        if let Some(device) = GbId::parse(&id).and_then(|id| self.devices.get_mut(&id)) {
            let knock = follow(device.refusal.as_ref());
            // It came a moment before the driver had heard of the device.
            device.refusal = Some(knock).filter(|one| one.reason != GbKnockReason::NotListed);
            return;
        }
        let knock = follow(self.strangers.get(&id));
        self.strangers.insert(id.clone(), knock);
        if self.strangers.len() > KNOCKING_MAX {
            let oldest = self.strangers.iter().min_by_key(|(_, one)| one.last_ms);
            let oldest = oldest.map_or(id, |(oldest, _)| oldest.clone());
            self.strangers.remove(&oldest);
        }
    }

    /// The latest first.
    pub(super) fn knocking(&self, now_ms: u64) -> Vec<KnockingDevice> {
        let is_recent =
            |one: &&KnockingDevice| now_ms.saturating_sub(one.last_ms) < KNOCK_AGE_MAX_MS;
        let listed = self.devices.values().filter_map(|device| device.refusal.as_ref());
        let listed = listed.filter(is_recent).take(KNOCKING_MAX);
        let mut all: Vec<_> =
            listed.chain(self.strangers.values().filter(is_recent)).cloned().collect();
        all.sort_by_key(|one| std::cmp::Reverse(one.last_ms));
        all
    }

    pub(super) fn take(&mut self, now_ms: u64, event: PlatformEvent) {
        match event {
            PlatformEvent::Online(id) => self.set_presence(id, now_ms, None),
            PlatformEvent::Offline(id, reason) => self.set_presence(id, now_ms, Some(reason)),
            PlatformEvent::TooManyDevices(id) => self.change(id, |one| one.has_no_room = true),
            PlatformEvent::Described(id, info) => self.change(id, |device| {
                device.facts.manufacturer = label(&info.manufacturer);
                device.facts.model = label(&info.model);
                device.facts.firmware = label(&info.firmware);
            }),
            PlatformEvent::Channel(id, channel) => self.list(id, &channel),
            PlatformEvent::CatalogEnded { device, received, total, is_whole } => {
                let catalog = GbCatalog { at_ms: now_ms, received, total, is_whole };
                self.change(device, |device| device.facts.catalog = Some(catalog));
            }
            // A catalogue is also queried, so its subscription is not missed.
            PlatformEvent::SubscriptionFailed(id, topic) if topic != SubscriptionTopic::Catalog => {
                self.change(id, |device| device.unsubscribed = Some((now_ms, topic)));
            }
            _ => {}
        }
    }

    fn set_presence(&mut self, id: GbId, now_ms: u64, gone: Option<OfflineReason>) {
        self.change(id, |device| {
            (device.is_online, device.offline_reason) = (gone.is_none(), gone);
            (device.since_ms, device.has_no_room) = (Some(now_ms), false);
            device.facts.has_signed_off = gone == Some(OfflineReason::Unregistered);
        });
    }

    fn list(&mut self, id: GbId, channel: &ListedChannel) {
        let Some(device) = self.devices.get_mut(&id) else { return };
        Arc::make_mut(&mut device.channels).insert(channel.item.id, SavedChannel::new(channel));
        self.unsaved.insert(id);
    }
}
