//! Cameras, recorders and lower platforms that may register by GB/T 28181. Their passwords are
//! kept on the node.

use core::net::IpAddr;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::fault::{Fault, Findings, Problem, fault};
use super::gb_code::{GbChannel, GbCode, GbCodeError};
use super::keyword::words;
use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use super::threshold::AlarmLevel;
use crate::bilingual::BilingualText;
use crate::id::{CameraId, SiteId};

words! {
    /// How the XML that is sent to the other side is encoded.
    GbCharset {
        Gb2312 = "gb2312", "GB2312";
        Utf8 = "utf-8", "UTF-8";
    }
}

words! {
    /// How a device is asked to send its pictures.
    GbMedia {
        /// TCP, and UDP if that fails.
        Auto = "auto", "先 TCP，后 UDP";
        Tcp = "tcp", "TCP";
        Udp = "udp", "UDP";
    }
}

words! {
    /// The coordinates in which a device reports positions.
    GbGrid {
        Wgs84 = "wgs84", "WGS 84 或 CGCS2000";
        Gcj02 = "gcj02", "GCJ-02";
    }
}

words! {
    /// When a device is ready for the sound of talk-back.
    GbTalkStart {
        Auto = "auto", "按厂商";
        Answer = "answer", "应答后";
        Ack = "ack", "收到 ACK 后";
    }
}

/// Kind `gb_device`, under its 20 digits.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct GbDevice {
    pub name: String,
    /// Where it registers.
    pub site: Option<SiteId>,
    pub charset: GbCharset,
    pub media: GbMedia,
    /// As set in the device.
    pub keepalive_s: u32,
    /// A lower platform's media server, if it sends from an address that its SDP does not name.
    pub media_host: Option<IpAddr>,
    /// `None`: it is not asked for positions.
    pub position_interval_s: Option<u32>,
    pub grid: GbGrid,
    /// Most devices report alarms unasked.
    pub subscribe_alarms: bool,
    /// The colour of its alarms.
    pub alarm: AlarmLevel,
    pub talk_start: GbTalkStart,
    pub talk_packet_ms: u32,
}

impl Default for GbDevice {
    fn default() -> Self {
        Self {
            name: String::new(),
            site: None,
            charset: GbCharset::Gb2312,
            media: GbMedia::Auto,
            keepalive_s: 60,
            media_host: None,
            position_interval_s: None,
            grid: GbGrid::Wgs84,
            subscribe_alarms: false,
            alarm: AlarmLevel::Off,
            talk_start: GbTalkStart::Auto,
            talk_packet_ms: 20,
        }
    }
}

impl ResourceBody for GbDevice {
    const KIND: &'static str = "gb_device";

    fn check(&self, id: &str, known: &Directory, found: &mut Findings<'_>) {
        if id.parse::<GbCode>().is_err() {
            found.add("id", no_gb_code());
        }
        found.label("name", &self.name);
        check_site(self.site.as_ref(), known, found);
        found.range("keepalive_s", self.keepalive_s, 5, 3_600);
        if let Some(host) = self.media_host {
            check_host("media_host", host, found);
        }
        if let Some(seconds) = self.position_interval_s {
            found.range("position_interval_s", seconds, 1, 3_600);
        }
        found.range("talk_packet_ms", self.talk_packet_ms, 20, 160);
    }
}

pub(super) fn no_gb_code() -> Fault {
    let BilingualText { zh, en } = BilingualText::read(&GbCodeError.to_string());
    fault!(
        BadValue,
        "{zh}",
        "{en}",
        "从设备或平台的国标设置页抄写",
        "copy it from the GB/T 28181 settings of the device or platform",
    )
}

pub(super) fn check_site(site: Option<&SiteId>, known: &Directory, found: &mut Findings<'_>) {
    found.some("site", site.iter().count());
    if let Some(site) = site.filter(|site| !known.sites.contains_key(*site)) {
        found.unknown("site", RecordRef::Site(site.clone()));
    }
}

pub(super) fn check_host(path: &str, host: IpAddr, found: &mut Findings<'_>) {
    if host.is_unspecified() || host.is_multicast() {
        let fault = fault!(
            BadValue,
            "{host} 不是某一台主机的地址",
            "{host} is not the address of one host",
            "写对方的 IP 地址",
            "write the other side's IP address",
        );
        found.add(path, fault);
    }
}

impl Directory {
    /// Each is read from its JSON, so a caller that needs them often should keep them.
    pub fn gb_devices(&self) -> impl Iterator<Item = (GbCode, GbDevice)> {
        self.resources_of().filter_map(|(id, device)| Some((id.parse().ok()?, device)))
    }

    pub fn gb_device(&self, id: &str) -> Option<GbDevice> {
        self.resource(id)
    }

    /// Each channel is one camera, at the site where its device registers.
    pub(super) fn check_gb_channels(&self, problems: &mut Vec<Problem>) {
        let sites: BTreeMap<_, _> = self.gb_devices().map(|(id, one)| (id, one.site)).collect();
        let mut owners: BTreeMap<GbChannel, &CameraId> = BTreeMap::new();
        for camera in self.cameras.values() {
            let Some(channel) = camera.gb_channel() else { continue };
            let found = &mut Findings::new(RecordRef::Camera(camera.id.clone()), problems);
            let device = &channel.device;
            match sites.get(device) {
                None => {
                    let fault = fault!(
                        UnknownReference,
                        "国标设备 {device} 不存在",
                        "there is no GB/T 28181 device {device}",
                        "改正编码，或添加该设备",
                        "correct the id, or add that device",
                    );
                    found.add("url", fault);
                }
                Some(Some(site)) if *site != camera.site => {
                    let fault = fault!(
                        Conflict,
                        "设备 {device} 注册在站点 {site}",
                        "device {device} registers at site {site}",
                        "摄像机与其设备须写同一站点",
                        "give the camera and its device the same site",
                    );
                    found.add("site", fault);
                }
                Some(_) => {}
            }
            let owner = *owners.entry(channel).or_insert(&camera.id);
            if *owner != camera.id {
                found.taken("url", &camera.url, &RecordRef::Camera(owner.clone()));
            }
        }
    }
}
