//! What the upper platform asks and commands. It learns of the chosen channels and no others.

use std::collections::BTreeMap;

use super::{Cascade, CascadeOutput};
use crate::id::GbId;
use crate::manscdp::{
    AnsweredCommand, CatalogEvent, CatalogItem, CatalogPage, DeviceAlarm, DeviceInfo, Manscdp,
    ManscdpBody,
};
use crate::platform::{ChannelCommand, RequestId};
use crate::ptz::PtzCommand;

const OFFERED_CHANNELS_MAX: usize = 20_000;
const PAGES_MAX: usize = 2 * OFFERED_CHANNELS_MAX;
/// Over UDP a page has one item, so that it fits a packet.
const TCP_PAGE_ITEMS_MAX: usize = 10;
const ALARMS_MAX: usize = 256;
const SUBSCRIPTION_MAX_S: u32 = 86_400;
/// Platforms send one command to move and one to stop, and the second may be lost.
const MOVEMENT_TIMEOUT_MS: u64 = 10_000;

impl Cascade {
    pub(super) fn offer(&mut self, channels: Vec<CatalogItem>) {
        let chosen = channels.into_iter().take(OFFERED_CHANNELS_MAX).map(|item| (item.id, item));
        let chosen: BTreeMap<GbId, CatalogItem> = chosen.collect();
        self.close_streams(|stream| !chosen.contains_key(&stream.channel));
        self.stop_moving(|channel, _| !chosen.contains_key(&channel));
        self.alarms.retain(|alarm| chosen.contains_key(&alarm.device));
        let before = std::mem::replace(&mut self.channels, chosen);
        if self.subscribed_until_ms <= self.now_ms {
            return;
        }
        let gone = before.values().filter(|item| !self.channels.contains_key(&item.id));
        let changed = self
            .channels
            .values()
            .filter_map(|item| change_of(before.get(&item.id), item).map(|event| (event, item)));
        let notices: Vec<CatalogItem> = gone
            .map(|item| (CatalogEvent::Delete, item))
            .chain(changed)
            .map(|(event, item)| CatalogItem { event: Some(event), ..item.clone() })
            .take(PAGES_MAX.saturating_sub(self.pages.len()))
            .collect();
        for item in notices {
            let page = CatalogPage { total: Some(1), items: vec![item], skipped: 0 };
            let notice = self.notice(self.config.id, ManscdpBody::CatalogNotify(page));
            self.pages.push_back(notice);
        }
    }

    pub(super) fn queue_alarm(&mut self, channel: GbId, alarm: DeviceAlarm) {
        if self.channels.contains_key(&channel) {
            if self.alarms.len() >= ALARMS_MAX {
                self.alarms.pop_front();
            }
            let notice = self.notice(channel, ManscdpBody::Alarm(alarm));
            self.alarms.push_back(notice);
        }
    }

    pub(super) fn receive(&mut self, request: RequestId, message: Manscdp, time: String) {
        let Manscdp { sn, device, body } = message;
        let listed = self.channels.get(&device).map(|item| item.is_online != Some(false));
        let is_online = listed.unwrap_or(true);
        let code = match body {
            ManscdpBody::CatalogQuery | ManscdpBody::Outcome { .. } => 200,
            ManscdpBody::Ptz(_) | ManscdpBody::KeyFrame if listed.is_none() => 404,
            _ if listed.is_none() && device != self.config.id => 404,
            ManscdpBody::Ptz(_) if !self.config.allows_steering => 403,
            // Our own presets, which alarms rely on, are not theirs to change.
            ManscdpBody::Ptz(PtzCommand::Move { .. } | PtzCommand::GoToPreset(_)) => 200,
            ManscdpBody::Ptz(_) => 403,
            ManscdpBody::KeyFrame
            | ManscdpBody::PresetQuery
            | ManscdpBody::DeviceInfoQuery
            | ManscdpBody::DeviceStatusQuery => 200,
            _ => 501,
        };
        self.out.push(CascadeOutput::Reply(request, code));
        match body {
            _ if code != 200 => {}
            ManscdpBody::CatalogQuery => self.list(sn),
            ManscdpBody::DeviceInfoQuery => {
                let channels = Some(self.channels.len() as u32);
                let info = DeviceInfo { channels, ..self.config.info.clone() };
                self.respond(Manscdp { sn, device, body: ManscdpBody::DeviceInfo(info) });
            }
            ManscdpBody::DeviceStatusQuery => {
                let body = ManscdpBody::DeviceStatus { is_online, is_ok: is_online, time };
                self.respond(Manscdp { sn, device, body });
            }
            ManscdpBody::PresetQuery => {
                let presets = self.presets.get(&device).cloned().unwrap_or_default();
                self.respond(Manscdp { sn, device, body: ManscdpBody::Presets(presets) });
            }
            ManscdpBody::Ptz(command) => self.steer(device, command),
            ManscdpBody::KeyFrame => {
                self.out.push(CascadeOutput::Command(device, ChannelCommand::KeyFrame));
            }
            _ => {}
        }
    }

    /// A new query replaces what is left of the last one's answer.
    fn list(&mut self, sn: u32) {
        self.pages.retain(|page| !matches!(page.body, ManscdpBody::Catalog(_)));
        let items: Vec<CatalogItem> = self.channels.values().cloned().collect();
        let (device, total) = (self.config.id, Some(items.len() as u32));
        let size = if self.config.is_tcp { TCP_PAGE_ITEMS_MAX } else { 1 };
        let nothing = items.is_empty().then_some(items.as_slice());
        for items in items.chunks(size).chain(nothing) {
            let page = CatalogPage { total, items: items.to_vec(), skipped: 0 };
            self.pages.push_back(Manscdp { sn, device, body: ManscdpBody::Catalog(page) });
        }
    }

    pub(super) fn take_subscription(&mut self, request: RequestId, asked_s: u32, query: Manscdp) {
        let expires_s = asked_s.min(SUBSCRIPTION_MAX_S);
        let command = match query.body {
            ManscdpBody::CatalogQuery => {
                self.subscribed_until_ms = self.now_ms + u64::from(expires_s) * 1_000;
                AnsweredCommand::Catalog
            }
            ManscdpBody::AlarmQuery => AnsweredCommand::Alarm,
            _ => return self.out.push(CascadeOutput::Reply(request, 489)),
        };
        let body = ManscdpBody::Outcome { command, is_ok: true };
        let outcome = Box::new(Manscdp { sn: query.sn, device: query.device, body });
        self.out.push(CascadeOutput::Grant { request, expires_s, outcome });
    }

    fn steer(&mut self, channel: GbId, command: PtzCommand) {
        if matches!(command, PtzCommand::Move { .. }) && command != PtzCommand::STOP {
            self.moving.insert(channel, self.now_ms + MOVEMENT_TIMEOUT_MS);
        } else {
            self.moving.remove(&channel);
        }
        self.out.push(CascadeOutput::Command(channel, ChannelCommand::Steer(command)));
    }

    pub(super) fn stop_moving(&mut self, is_chosen: impl Fn(GbId, u64) -> bool) {
        let chosen = self.moving.iter().filter(|(id, until_ms)| is_chosen(**id, **until_ms));
        let channels: Vec<GbId> = chosen.map(|(id, _)| *id).collect();
        for channel in channels {
            self.steer(channel, PtzCommand::STOP);
        }
    }
}

fn change_of(before: Option<&CatalogItem>, item: &CatalogItem) -> Option<CatalogEvent> {
    let Some(before) = before else { return Some(CatalogEvent::Add) };
    let with_state = CatalogItem { is_online: item.is_online, ..before.clone() };
    if before == item {
        None
    } else if with_state != *item {
        Some(CatalogEvent::Update)
    } else if item.is_online == Some(false) {
        Some(CatalogEvent::Off)
    } else {
        Some(CatalogEvent::On)
    }
}
