//! Cameras: where their stream is fetched, and the step that wants their picture.
//! An address that holds a user name or a password is refused: the directory is
//! copied to every site and shown on screens. So is a step that names more of them
//! than it may pull.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::camera_head::CameraPreset;
use super::fault::{Findings, fault};
use super::gb_code::{GB_SCHEME, GbChannel};
use super::keyword::words;
use super::limits::{ADDRESS_MAX_BYTES, CAMERAS_PER_STEP_MAX};
use super::record::Directory;
use super::resource_body::ResourceBody;
use crate::geo::Position;
use crate::id::{CameraId, NameError, SiteId};

/// How long the first picture may take, unless the plan says otherwise.
pub const FIRST_PICTURE_TIMEOUT_S: u32 = 30;
/// How long a camera stays open after it, unless the plan says otherwise.
pub const PULL_DURATION_S: u32 = 600;
/// `$SITE*`: every camera of the launch site.
const EVERY_OF_SITE: &str = "$SITE*";
/// The address of a camera that sends its stream to the node, such as a drone.
const PUSH: &str = "push";
const PRESET_SIGN: char = '@';

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Camera {
    pub id: CameraId,
    pub site: SiteId,
    pub name: String,
    /// `rtsp:` or `rtsps:` (RFC 7826), without credentials; `gb28181://DEVICE/CHANNEL`; or `push`.
    pub url: String,
}

words! {
    /// When a camera is recorded. One that pushes is recorded whenever it sends.
    FootageMode {
        Continuous = "continuous", "连续录像";
        Events = "events", "事件录像";
    }
}

/// Kind `camera`, under the camera's id.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CameraSettings {
    pub position: Option<Position>,
    /// The camera's smaller stream (子码流).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub second_url: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub footage: Option<FootageMode>,
    /// How long footage is kept that no incident pins.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub footage_days: Option<u32>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub steers: bool,
    /// The address of its device service. Its login is that of the stream.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub onvif: Option<String>,
    /// The token of the profile that is steered. `None`: the first that can be.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub onvif_profile: Option<String>,
    /// Its channel of GB/T 28181 has a smaller stream.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub gb_second_stream: bool,
    /// Its channel of GB/T 28181 has a loudspeaker.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub talks: bool,
    /// A plan's `$SITE*` leaves it out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub named_only: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub presets: Vec<CameraPreset>,
}

impl CameraSettings {
    pub fn has_second_stream(&self) -> bool {
        self.second_url.is_some() || self.gb_second_stream
    }
}

impl ResourceBody for CameraSettings {
    const KIND: &'static str = "camera";

    fn check(&self, id: &str, known: &Directory, found: &mut Findings<'_>) {
        if let Some(url) = &self.second_url
            && check_address("second_url", url, found)
        {
            check_reachable("second_url", url, found);
        }
        if let Some(days) = self.footage_days {
            found.range("footage_days", days, 1, 3_650);
        }
        if let Some(camera) = known.cameras.get(id) {
            self.check_source(camera, found);
            self.check_presets(camera.gb_channel().is_some(), known, found);
        }
    }
}

impl Camera {
    /// The device calls the node, by RTMP or WHIP.
    pub fn pushes(&self) -> bool {
        self.url == PUSH
    }

    /// The channel that it is, if its device registers by GB/T 28181.
    pub fn gb_channel(&self) -> Option<GbChannel> {
        GbChannel::from_url(&self.url)
    }

    pub(super) fn check(&self, found: &mut Findings<'_>) {
        found.label("name", &self.name);
        if self.url.starts_with(GB_SCHEME) {
            if self.gb_channel().is_none() {
                let fault = fault!(
                    BadValue,
                    "国标地址应有两个 20 位编码",
                    "a GB/T 28181 address has two ids of 20 digits",
                    "写 gb28181://设备编码/通道编码",
                    "write gb28181://DEVICE/CHANNEL",
                );
                found.add("url", fault);
            }
        } else if !self.pushes() {
            check_address("url", &self.url, found);
        }
    }

    /// Addresses that were taken once, and that no node can call.
    pub(super) fn check_reachable(&self, found: &mut Findings<'_>) {
        if !self.pushes() && !self.url.starts_with(GB_SCHEME) {
            check_reachable("url", &self.url, found);
        }
    }
}

/// Whether it passed. The address itself stays out of every message: it may hold a password.
fn check_address(key: &str, url: &str, found: &mut Findings<'_>) -> bool {
    let rest = url.strip_prefix("rtsp://").or(url.strip_prefix("rtsps://"));
    let authority = rest.filter(|_| is_address(url)).and_then(|r| r.split(['/', '?', '#']).next());
    let fault = match authority {
        None => fault!(
            BadValue,
            "摄像机地址不是 rtsp 地址",
            "the camera's address is not an rtsp address",
            "写 rtsp://主机/路径，不超过 {ADDRESS_MAX_BYTES} 字节，不含空格",
            "write rtsp://host/path in at most {ADDRESS_MAX_BYTES} bytes, without spaces",
        ),
        Some(authority) if authority.contains('@') => fault!(
            BadValue,
            "摄像机地址含有用户名或密码",
            "the camera's address holds a user name or a password",
            "删去 @ 及其前面的部分；凭据写在节点上",
            "remove everything up to the @; credentials are kept on the node",
        ),
        Some(authority) if authority.split(':').next().unwrap_or_default().is_empty() => fault!(
            BadValue,
            "摄像机地址没有主机",
            "the camera's address names no host",
            "写 rtsp://主机/路径",
            "write rtsp://host/path",
        ),
        Some(_) => return true,
    };
    found.add(key, fault);
    false
}

fn check_reachable(key: &str, url: &str, found: &mut Findings<'_>) {
    let Some(rest) = url.strip_prefix("rtsp://") else {
        let fault = fault!(
            BadValue,
            "不支持加密的 rtsps 地址",
            "encrypted cameras (rtsps) are not supported",
            "写 rtsp://主机/路径，在摄像机上启用 rtsp，并让它与节点同在站内网络",
            "write rtsp://host/path, enable rtsp at the camera, on the site's own network",
        );
        return found.add(key, fault);
    };
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    // The colons of an IPv6 address stand in brackets.
    let after = authority.rsplit(']').next().unwrap_or_default();
    let port = after.split_once(':').map_or("", |(_, port)| port);
    if !port.is_empty() && !port.parse::<u16>().is_ok_and(|port| port > 0) {
        let fault = fault!(
            BadValue,
            "摄像机地址的端口不是 1 至 65535",
            "the port in the camera's address is not 1 to 65535",
            "写 rtsp://主机:端口/路径；端口为 554 时可省略",
            "write rtsp://host:port/path; port 554 may be left out",
        );
        found.add(key, fault);
    }
}

/// A camera as a plan names it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum CameraName {
    /// `$SITE*`: every camera of the launch site.
    EveryOfSite,
    /// That camera, wherever it and the launch are.
    Fixed(CameraId),
}

impl TryFrom<String> for CameraName {
    type Error = NameError;

    fn try_from(text: String) -> Result<Self, NameError> {
        match text.as_str() {
            EVERY_OF_SITE => Ok(Self::EveryOfSite),
            _ => CameraId::new(text).map(Self::Fixed),
        }
    }
}

impl std::str::FromStr for CameraName {
    type Err = NameError;

    fn from_str(text: &str) -> Result<Self, NameError> {
        text.to_owned().try_into()
    }
}

impl From<CameraName> for String {
    fn from(name: CameraName) -> String {
        name.to_string()
    }
}

impl fmt::Display for CameraName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::EveryOfSite => f.write_str(EVERY_OF_SITE),
            Self::Fixed(camera) => camera.fmt(f),
        }
    }
}

/// Watches cameras at the site of the launch, so that a picture is there before
/// anybody asks for one.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "StoredPull", into = "StoredPull")]
pub struct VideoPull {
    pub cameras: Vec<CameraName>,
    /// Those of the cameras that have a preset of this name turn to it. Format level 3.
    pub preset: Option<String>,
    /// How long the first picture may take.
    pub wait_s: u32,
    /// How long the camera stays open after it.
    pub hold_s: u32,
}

/// Samples of sealed levels hold this text, so a step without a preset does not mention one.
impl fmt::Debug for VideoPull {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut shown = f.debug_struct("VideoPull");
        shown.field("cameras", &self.cameras);
        if let Some(preset) = &self.preset {
            shown.field("preset", preset);
        }
        shown.field("wait_s", &self.wait_s).field("hold_s", &self.hold_s).finish()
    }
}

/// The stored shape is sealed and has no room for a preset. It follows the cameras in their list,
/// behind a sign that begins no camera's name.
#[derive(Serialize, Deserialize)]
#[serde(rename = "VideoPull")]
struct StoredPull {
    cameras: Vec<String>,
    wait_s: u32,
    hold_s: u32,
}

impl From<VideoPull> for StoredPull {
    fn from(VideoPull { cameras, preset, wait_s, hold_s }: VideoPull) -> Self {
        let preset = preset.map(|name| format!("{PRESET_SIGN}{name}"));
        let cameras = cameras.into_iter().map(String::from).chain(preset).collect();
        Self { cameras, wait_s, hold_s }
    }
}

impl TryFrom<StoredPull> for VideoPull {
    type Error = NameError;

    fn try_from(StoredPull { mut cameras, wait_s, hold_s }: StoredPull) -> Result<Self, NameError> {
        let preset = cameras.last().and_then(|last| last.strip_prefix(PRESET_SIGN));
        let preset = preset.map(str::to_owned);
        if preset.is_some() {
            cameras.pop();
        }
        let cameras = cameras.into_iter().map(CameraName::try_from).collect::<Result<_, _>>()?;
        Ok(Self { cameras, preset, wait_s, hold_s })
    }
}

impl VideoPull {
    pub(super) fn check(&self, path: &str, found: &mut Findings<'_>) {
        let cameras = format!("{path}.cameras");
        found.some(cameras.as_str(), self.cameras.len());
        found.at_most(cameras.as_str(), self.cameras.len(), CAMERAS_PER_STEP_MAX);
        for (at, camera) in self.cameras.iter().enumerate().take(CAMERAS_PER_STEP_MAX) {
            if self.cameras[..at].contains(camera) {
                found.twice(format!("{cameras}.{at}"), camera);
            }
        }
        self.preset.iter().for_each(|name| found.label(format!("{path}.preset"), name));
        found.range(format!("{path}.wait_s"), self.wait_s, 5, 120);
        found.range(format!("{path}.hold_s"), self.hold_s, 0, 3_600);
    }
}

fn is_address(url: &str) -> bool {
    url.len() <= ADDRESS_MAX_BYTES && url.chars().all(|c| !c.is_whitespace() && !c.is_control())
}
