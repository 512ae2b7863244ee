//! Catalogues. Every page adds and updates channels; only the whole answer to our own query marks
//! the others absent. Recorders also send unasked pages of one channel with a `SumNum` of 1.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

use super::timers::Timer;
use super::{ChannelKey, ListedChannel, Platform, PlatformEvent};
use crate::id::GbId;
use crate::manscdp::{CatalogEvent, CatalogItem, CatalogPage, ManscdpBody};

const DEVICE_CHANNELS_MAX: usize = 50_000;
const CHANNELS_MAX: usize = 200_000;
/// Ten queries in 20 ms reach 10,000 devices in 20 s.
const QUERY_BATCH_MAX: usize = 10;
const QUERY_INTERVAL_MS: u64 = 20;
const COLLECTIONS_MAX: usize = 512;
const PAGE_TIMEOUT_MS: u64 = 15_000;
const RETRY_DELAY_MS: u64 = 30_000;
const REFRESH_INTERVAL_MS: u64 = 6 * 3_600_000;

#[derive(Debug, Default)]
pub(super) struct CatalogQueue {
    order: VecDeque<GbId>,
    waiting: BTreeSet<GbId>,
    collections: BTreeMap<GbId, Collection>,
}

#[derive(Debug, Default)]
struct Collection {
    sn: u32,
    total: Option<u32>,
    seen: BTreeSet<GbId>,
    /// Fingerprints. Platforms list one id twice: in two groups, or for cameras that left the
    /// factory with it. Only an item that is the same in all is a repetition.
    items: BTreeSet<u64>,
    skipped: u32,
}

impl Collection {
    fn received(&self) -> u32 {
        self.skipped.saturating_add(self.items.len() as u32)
    }

    fn is_whole(&self) -> bool {
        self.total.is_some_and(|total| self.received() >= total)
    }
}

fn fingerprint(item: &CatalogItem) -> u64 {
    let mut hasher = DefaultHasher::new();
    (item.id, item.parent, &item.name, &item.address, &item.civil_code).hash(&mut hasher);
    hasher.finish()
}

impl Platform {
    /// All channels that the device has ever listed.
    pub fn channels(&self, device: GbId) -> impl Iterator<Item = &ListedChannel> {
        self.devices.get(&device).into_iter().flat_map(|device| device.channels.values())
    }

    pub(super) fn restore(&mut self, device: GbId, channels: Vec<ListedChannel>) {
        for channel in channels {
            if self.listed(device, channel.item.id).is_none() {
                self.store(device, channel);
            }
        }
    }

    pub fn listed(&self, device: GbId, channel: GbId) -> Option<&ListedChannel> {
        self.devices.get(&device)?.channels.get(&channel)
    }

    pub(super) fn queue_catalog(&mut self, device: GbId) {
        if self.flow(device).is_none() || !self.catalogs.waiting.insert(device) {
            return;
        }
        self.catalogs.order.push_back(device);
        if !self.timers.is_set(Timer::CatalogPace) {
            self.wait(Timer::CatalogPace, QUERY_INTERVAL_MS);
        }
    }

    pub(super) fn query_catalogs(&mut self) {
        let room = COLLECTIONS_MAX.saturating_sub(self.catalogs.collections.len());
        for _ in 0..room.min(QUERY_BATCH_MAX) {
            let Some(device) = self.catalogs.order.pop_front() else { break };
            self.catalogs.waiting.remove(&device);
            self.query_catalog(device);
        }
        if !self.catalogs.order.is_empty() {
            self.wait(Timer::CatalogPace, QUERY_INTERVAL_MS);
        }
    }

    /// Subscriptions begin here too, so that they keep the same pace.
    fn query_catalog(&mut self, device: GbId) {
        let key = ChannelKey { device, channel: device };
        // A large platform may take longer over its catalogue than it takes to register again.
        if !self.catalogs.collections.contains_key(&device) {
            let Some(sn) = self.ask(key, ManscdpBody::CatalogQuery) else { return };
            self.catalogs.collections.insert(device, Collection { sn, ..Collection::default() });
            self.wait(Timer::Catalog(device), PAGE_TIMEOUT_MS);
        }
        if self.devices.get(&device).is_some_and(|it| it.manufacturer.is_empty()) {
            self.ask(key, ManscdpBody::DeviceInfoQuery);
        }
        self.subscribe_all(device);
    }

    pub(super) fn take_page(&mut self, device: GbId, sn: u32, page: CatalogPage) {
        let listed: Vec<_> = page.items.iter().map(|item| (item.id, fingerprint(item))).collect();
        self.take_items(device, page.items);
        let collection = self.catalogs.collections.get_mut(&device);
        let Some(collection) = collection.filter(|it| it.sn == sn) else { return };
        let before = collection.received();
        let room = DEVICE_CHANNELS_MAX.saturating_sub(collection.items.len());
        for (id, fingerprint) in listed.into_iter().take(room) {
            collection.seen.insert(id);
            collection.items.insert(fingerprint);
        }
        let skipped = collection.skipped.saturating_add(page.skipped);
        collection.skipped = skipped.min(DEVICE_CHANNELS_MAX as u32);
        collection.total = collection.total.max(page.total);
        if collection.is_whole() {
            self.end_collection(device);
        } else if collection.received() > before {
            self.wait(Timer::Catalog(device), PAGE_TIMEOUT_MS);
        }
    }

    pub(super) fn take_items(&mut self, device: GbId, items: Vec<CatalogItem>) {
        for item in items {
            let known = self.listed(device, item.id);
            let changed = merge(known, item).filter(|channel| Some(channel) != known);
            if let Some(channel) = changed {
                self.change(device, channel);
            }
        }
    }

    fn change(&mut self, device: GbId, channel: ListedChannel) {
        if self.store(device, channel.clone()) {
            self.tell(PlatformEvent::Channel(device, Box::new(channel)));
        }
    }

    fn store(&mut self, device: GbId, channel: ListedChannel) -> bool {
        let Some(device) = self.devices.get_mut(&device) else { return false };
        if !device.channels.contains_key(&channel.item.id) {
            if device.channels.len() >= DEVICE_CHANNELS_MAX || self.channel_count >= CHANNELS_MAX {
                return false;
            }
            self.channel_count += 1;
        }
        device.channels.insert(channel.item.id, channel);
        true
    }

    pub(super) fn time_out_catalog(&mut self, device: GbId) {
        if self.catalogs.collections.contains_key(&device) {
            self.end_collection(device);
        } else {
            self.queue_catalog(device);
        }
    }

    pub(super) fn abandon_catalog(&mut self, device: GbId) {
        self.catalogs.collections.remove(&device);
        self.timers.clear(Timer::Catalog(device));
    }

    fn end_collection(&mut self, device: GbId) {
        let Some(collection) = self.catalogs.collections.remove(&device) else { return };
        let has_room = collection.seen.iter().all(|id| self.listed(device, *id).is_some());
        let is_whole = collection.is_whole() && has_room;
        if is_whole {
            let gone: Vec<CatalogItem> = self
                .channels(device)
                .filter(|it| !it.is_absent && !collection.seen.contains(&it.item.id))
                .map(|it| it.item.clone())
                .collect();
            for item in gone {
                self.change(device, ListedChannel { item, is_absent: true });
            }
        }
        let (received, total) = (collection.received(), collection.total);
        self.tell(PlatformEvent::CatalogEnded { device, received, total, is_whole });
        let Some(entry) = self.devices.get_mut(&device) else { return };
        let retry_ms = (RETRY_DELAY_MS << entry.catalog_failures.min(10)).min(REFRESH_INTERVAL_MS);
        entry.catalog_failures = if is_whole { 0 } else { entry.catalog_failures + 1 };
        self.wait(Timer::Catalog(device), if is_whole { REFRESH_INTERVAL_MS } else { retry_ms });
    }
}

/// A notice of state holds little more than the id, so it changes nothing else.
fn merge(known: Option<&ListedChannel>, mut item: CatalogItem) -> Option<ListedChannel> {
    let with_state = |is_online: bool| {
        let item = CatalogItem { is_online: Some(is_online), ..known?.item.clone() };
        Some(ListedChannel { item, is_absent: known?.is_absent && !is_online })
    };
    match item.event.take() {
        Some(CatalogEvent::On) => with_state(true),
        Some(CatalogEvent::Off | CatalogEvent::VideoLost | CatalogEvent::Defect) => {
            with_state(false)
        }
        Some(CatalogEvent::Delete) => {
            Some(ListedChannel { item: known?.item.clone(), is_absent: true })
        }
        Some(CatalogEvent::Add | CatalogEvent::Update) | None => {
            if let Some(known) = known.filter(|_| item.name.is_empty()) {
                item.name.clone_from(&known.item.name);
            }
            Some(ListedChannel { item, is_absent: false })
        }
    }
}
