//! What the directory says of one site's devices, read once for each of its versions.

use std::collections::BTreeMap;

use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::Charset;
use weir_gb28181::platform::{ChannelKey, DeviceSettings, TalkOrder};
use weir_gb28181::sdp::GbTransport;
use weir_model::directory::{Camera, Directory, GbCharset, GbDevice, GbGrid, GbMedia, GbTalkStart};
use weir_model::geo::{Point, from_gcj02};
use weir_model::id::{CameraId, SiteId};

use crate::driver::DeviceAccount;

#[derive(Debug, Default)]
pub(super) struct Listing {
    pub(super) devices: BTreeMap<GbId, GbDevice>,
    /// By device and channel.
    cameras: BTreeMap<GbId, BTreeMap<GbId, Vec<CameraId>>>,
}

pub(super) fn channel_of(camera: &Camera) -> Option<ChannelKey> {
    let source = camera.gb_channel()?;
    let device = GbId::parse(source.device.as_str())?;
    Some(ChannelKey { device, channel: GbId::parse(source.channel.as_str())? })
}

impl Listing {
    pub(super) fn new(directory: &Directory, site: &SiteId) -> Self {
        let own = directory.gb_devices().filter(|(_, one)| one.site.as_ref() == Some(site));
        let devices = own.filter_map(|(id, one)| Some((GbId::parse(id.as_str())?, one)));
        let mut listing = Self { devices: devices.collect(), cameras: BTreeMap::new() };
        for camera in directory.cameras.values().filter(|camera| camera.site == *site) {
            if let Some(ChannelKey { device, channel }) = channel_of(camera) {
                let channels = listing.cameras.entry(device).or_default();
                channels.entry(channel).or_default().push(camera.id.clone());
            }
        }
        listing
    }

    pub(super) fn cameras_at(&self, key: ChannelKey) -> &[CameraId] {
        let cameras = self.cameras.get(&key.device).and_then(|all| all.get(&key.channel));
        cameras.map(Vec::as_slice).unwrap_or_default()
    }

    pub(super) fn cameras_of(&self, device: GbId) -> impl Iterator<Item = &CameraId> {
        self.cameras.get(&device).into_iter().flat_map(BTreeMap::values).flatten()
    }
}

pub(super) fn on_map(at: Point, grid: GbGrid) -> Point {
    if grid == GbGrid::Gcj02 { from_gcj02(at) } else { at }
}

pub(super) fn account(device: &GbDevice, password: Option<String>) -> DeviceAccount {
    let settings = DeviceSettings {
        keepalive_s: device.keepalive_s,
        media_host: device.media_host,
        transport: match device.media {
            GbMedia::Auto => None,
            GbMedia::Tcp => Some(GbTransport::TcpPassive),
            GbMedia::Udp => Some(GbTransport::Udp),
        },
        position_interval_s: device.position_interval_s,
        subscribes_alarms: device.subscribe_alarms,
        talk_order: match device.talk_start {
            GbTalkStart::Auto => None,
            GbTalkStart::Answer => Some(TalkOrder::AfterAnswer),
            GbTalkStart::Ack => Some(TalkOrder::AfterAck),
        },
        talk_packet_ms: u16::try_from(device.talk_packet_ms).unwrap_or(u16::MAX),
    };
    let charset = match device.charset {
        GbCharset::Gb2312 => Charset::Gb2312,
        GbCharset::Utf8 => Charset::Utf8,
    };
    DeviceAccount { settings, charset, password }
}
