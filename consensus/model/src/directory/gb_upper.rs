//! Upper platforms of GB/T 28181: a site registers with them, and offers them chosen cameras.

use core::net::{IpAddr, SocketAddr};
use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::fault::{Findings, fault};
use super::gb_code::{GbCode, is_sip_word};
use super::gb_device::{GbCharset, check_host, check_site};
use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use super::trunk::TrunkTransport;
use crate::id::{CameraId, SiteId, UpperId};

/// So many fit into one record, even with the longest ids.
pub const OFFERED_CAMERAS_MAX: usize = 160;
const MEDIA_HOSTS_MAX: usize = 16;

/// A camera, and the id by which the upper platform knows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfferedCamera {
    pub camera: CameraId,
    pub id: GbCode,
}

/// Kind `gb_upper`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct GbUpper {
    pub name: String,
    /// The site that registers with it.
    pub site: Option<SiteId>,
    pub address: Option<SocketAddr>,
    /// The upper platform's own id.
    pub server_id: Option<GbCode>,
    /// `None`: the first ten digits of `server_id`.
    pub realm: Option<String>,
    /// Our id there. `None`: that of the node's `[gb28181]`.
    pub own_id: Option<GbCode>,
    /// `None`: our id there.
    pub user: Option<String>,
    pub transport: TrunkTransport,
    pub charset: GbCharset,
    /// The hosts besides its own to which it may have pictures sent.
    pub media_hosts: Vec<IpAddr>,
    pub expires_s: u32,
    pub keepalive_s: u32,
    pub streams_max: u32,
    /// Whether it may steer the offered cameras.
    pub steering: bool,
    /// Whether it is told the alarms of the offered cameras.
    pub alarms: bool,
    pub channels: Vec<OfferedCamera>,
}

impl Default for GbUpper {
    fn default() -> Self {
        Self {
            name: String::new(),
            site: None,
            address: None,
            server_id: None,
            realm: None,
            own_id: None,
            user: None,
            transport: TrunkTransport::Udp,
            charset: GbCharset::Gb2312,
            media_hosts: Vec::new(),
            expires_s: 3_600,
            keepalive_s: 60,
            streams_max: 4,
            steering: false,
            alarms: false,
            channels: Vec::new(),
        }
    }
}

impl GbUpper {
    fn check_login(&self, id: &str, known: &Directory, found: &mut Findings<'_>) {
        found.some("address", self.address.iter().count());
        found.some("server_id", self.server_id.iter().count());
        if let Some(address) = self.address {
            check_host("address", address.ip(), found);
            found.range("address", address.port().into(), 1, u16::MAX.into());
        }
        for (key, word) in [("realm", &self.realm), ("user", &self.user)] {
            if word.as_deref().is_some_and(|word| !is_sip_word(word)) {
                let fault = fault!(
                    BadValue,
                    "SIP 地址中不能这样写",
                    "this cannot stand in a SIP address",
                    "只用字母、数字和 . - _，不超过 64 个",
                    "use at most 64 letters, digits, '.', '-' and '_'",
                );
                found.add(key, fault);
            }
        }
        // A node tells its upper platforms apart by the host and the id that requests come from.
        let sender =
            |one: &Self| Some((one.site.clone()?, one.address?.ip(), one.server_id.clone()?));
        let Some(own) = sender(self) else { return };
        let mut others = known.gb_uppers().filter(|(other, _)| other.as_str() != id);
        if let Some((other, _)) = others.find(|(_, one)| sender(one).as_ref() == Some(&own)) {
            let fault = fault!(
                Duplicate,
                "本站点已通过 {other} 向该平台注册",
                "the site already registers with this platform as {other}",
                "把摄像机加到 {other} 中，或换一个站点",
                "add the cameras to {other}, or choose another site",
            );
            found.add("address", fault);
        }
    }

    fn check_channels(&self, known: &Directory, found: &mut Findings<'_>) {
        found.at_most("channel", self.channels.len(), OFFERED_CAMERAS_MAX);
        let mut cameras = BTreeSet::new();
        let mut ids: BTreeSet<_> = self.server_id.iter().chain(&self.own_id).collect();
        for (at, offered) in self.channels.iter().enumerate().take(OFFERED_CAMERAS_MAX) {
            let OfferedCamera { camera, id } = offered;
            if !known.cameras.contains_key(camera) {
                found.unknown(format!("channel.{at}.camera"), RecordRef::Camera(camera.clone()));
            } else if !cameras.insert(camera) {
                found.twice(format!("channel.{at}.camera"), camera);
            }
            if !ids.insert(id) {
                found.twice(format!("channel.{at}.id"), id);
            }
        }
    }
}

impl ResourceBody for GbUpper {
    const KIND: &'static str = "gb_upper";

    fn check(&self, id: &str, known: &Directory, found: &mut Findings<'_>) {
        found.label("name", &self.name);
        check_site(self.site.as_ref(), known, found);
        self.check_login(id, known, found);
        found.at_most("media_hosts", self.media_hosts.len(), MEDIA_HOSTS_MAX);
        for (at, host) in self.media_hosts.iter().enumerate().take(MEDIA_HOSTS_MAX) {
            check_host(&format!("media_hosts.{at}"), *host, found);
        }
        found.range("expires_s", self.expires_s, 60, 86_400);
        found.range("keepalive_s", self.keepalive_s, 5, 3_600);
        found.range("streams_max", self.streams_max, 1, 64);
        self.check_channels(known, found);
    }
}

impl Directory {
    /// Each is read from its JSON, so a caller that needs them often should keep them.
    pub fn gb_uppers(&self) -> impl Iterator<Item = (UpperId, GbUpper)> {
        self.resources_of().filter_map(|(id, upper)| Some((UpperId::new(id).ok()?, upper)))
    }

    pub fn gb_upper(&self, id: &str) -> Option<GbUpper> {
        self.resource(id)
    }
}
