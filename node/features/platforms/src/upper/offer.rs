//! What an upper platform learns of the directory's cameras and of their alarms.

use std::collections::{BTreeMap, BTreeSet};

use weir_dispatch::alarm::RaisedAlarm;
use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::{CatalogItem, DeviceAlarm, GbPlace, PtzPreset};
use weir_model::directory::{Camera, CameraSettings, Directory, GbUpper, Level};
use weir_model::id::CameraId;

use crate::driver::local_time;

pub(super) const MAKER: &str = "Weir";
/// `PTZType`
const DOME: u8 = 1;
const FIXED: u8 = 3;
/// `AlarmMethod`
const OTHER_METHOD: u8 = 7;

#[derive(Debug, Clone, PartialEq)]
pub(super) struct OfferedChannel {
    pub(super) camera: Camera,
    pub(super) settings: CameraSettings,
    pub(super) item: CatalogItem,
}

pub(super) type OfferedChannels = BTreeMap<GbId, OfferedChannel>;

pub(super) fn offered_channels(
    directory: &Directory,
    upper: &GbUpper,
    own_id: GbId,
    offline: &BTreeSet<CameraId>,
) -> OfferedChannels {
    let channels = upper.channels.iter().filter_map(|offered| {
        let id = GbId::parse(offered.id.as_str())?;
        let camera = directory.cameras.get(&offered.camera)?.clone();
        let settings = directory.camera_settings(camera.id.as_str());
        let point = settings.position.map(|position| position.point());
        let item = CatalogItem {
            manufacturer: MAKER.to_owned(),
            civil_code: id.domain().chars().take(6).collect(),
            address: directory.sites.get(&camera.site)?.name_zh.clone(),
            parent: Some(own_id),
            is_online: Some(!offline.contains(&camera.id)),
            place: point.map(|point| GbPlace { longitude: point.lon(), latitude: point.lat() }),
            ptz_type: Some(if upper.steering && settings.steers { DOME } else { FIXED }),
            ..CatalogItem::new(id, &camera.name)
        };
        Some((id, OfferedChannel { camera, settings, item }))
    });
    channels.collect()
}

impl OfferedChannel {
    /// The directory's presets with their tokens. They keep their numbers if all have one, and
    /// are counted from 1 if not: ONVIF's tokens may be words.
    pub(super) fn presets(&self) -> impl Iterator<Item = (PtzPreset, &str)> {
        let number = |token: &str| token.parse::<u8>().ok().filter(|number| *number > 0);
        let all = &self.settings.presets;
        let are_numbers = all.iter().all(|preset| number(&preset.token).is_some());
        all.iter().zip(1..=u8::MAX).map(move |(preset, place)| {
            let number = number(&preset.token).filter(|_| are_numbers).unwrap_or(place);
            (PtzPreset { number, name: preset.name.clone() }, preset.token.as_str())
        })
    }
}

/// An alarm for each offered camera that it names, itself or through its station.
pub(super) fn channel_alarms(
    directory: &Directory,
    channels: &OfferedChannels,
    alarm: &RaisedAlarm,
) -> Vec<(GbId, DeviceAlarm)> {
    let cause = &alarm.cause;
    let station = cause.station.as_ref().and_then(|id| directory.station(id.as_str()));
    let is_named = |camera| {
        cause.cameras.contains(camera)
            || station.as_ref().is_some_and(|station| station.cameras.contains(camera))
    };
    let priority = match cause.gravity() {
        Some(Level::Red) => 1,
        Some(Level::Orange) => 2,
        Some(Level::Yellow) => 3,
        Some(Level::Blue | Level::Clear) | None => 4,
    };
    let named = channels.iter().filter(|(_, channel)| is_named(&channel.camera.id));
    let alarm_at = |place| DeviceAlarm {
        priority: Some(priority),
        method: Some(OTHER_METHOD),
        kind: None,
        time: local_time(alarm.at.0),
        description: alarm.text.zh.clone(),
        place,
    };
    named.map(|(id, channel)| (*id, alarm_at(channel.item.place))).collect()
}
