//! Devices and their channels as the API shows them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::bilingual::BilingualText;
use weir_model::geo::Point;
use weir_model::id::{CameraId, SiteId};

/// The most devices or channels in one answer, and in one adoption.
pub(super) const PAGE_MAX: usize = 500;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct GbDevices {
    pub(super) site: SiteId,
    /// Absent where the file of the site's node has no `[gb28181]`.
    pub(super) platform: Option<GbPlatform>,
    /// The listed devices that match, on all pages.
    pub(super) total: u32,
    /// How many of them are online.
    pub(super) online: u32,
    /// The `after` of the next page.
    pub(super) next: Option<String>,
    pub(super) devices: Vec<GbDevice>,
    /// Those that were turned away in the last hour, the latest first.
    pub(super) knocking: Vec<KnockingDevice>,
    /// Whether the reader may adopt channels and ask for catalogues.
    pub(super) may_manage: bool,
}

/// What is typed into a device as its SIP server.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct GbPlatform {
    pub(super) id: String,
    pub(super) realm: String,
    pub(super) listen: String,
    pub(super) announced: Option<String>,
    /// Why the port is not open.
    pub(super) fault: Option<BilingualText>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum GbDeviceState {
    Online,
    Offline,
    NeverSeen,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum GbSipTransport {
    Udp,
    Tcp,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct GbDevice {
    pub(super) id: String,
    pub(super) name: String,
    pub(super) state: GbDeviceState,
    /// When it came or went, if that was after the node's start.
    pub(super) since_ms: Option<u64>,
    /// What is wrong, and what to do. An online device may have a fault too.
    pub(super) why: Option<BilingualText>,
    /// Where it last registered from.
    pub(super) address: Option<String>,
    pub(super) transport: Option<GbSipTransport>,
    pub(super) manufacturer: String,
    pub(super) model: String,
    pub(super) firmware: String,
    pub(super) has_password: bool,
    /// All that it has ever listed.
    pub(super) channels: u32,
    pub(super) absent_channels: u32,
    /// Cameras of the directory that are its channels.
    pub(super) cameras: u32,
    pub(super) catalog: Option<GbCatalog>,
}

/// How the last query of a catalogue ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub(super) struct GbCatalog {
    pub(super) at_ms: u64,
    pub(super) received: u32,
    /// What the device has announced.
    pub(super) total: Option<u32>,
    pub(super) is_whole: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum GbKnockReason {
    NotListed,
    NoPassword,
    WrongPassword,
}

/// A registration that was refused. Nothing in it is proven.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
pub(super) struct KnockingDevice {
    pub(super) id: String,
    pub(super) address: String,
    /// Its User-Agent.
    pub(super) agent: String,
    pub(super) reason: GbKnockReason,
    pub(super) last_ms: u64,
    pub(super) count: u32,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct GbChannels {
    /// The channels that match, on all pages.
    pub(super) total: u32,
    /// The `after` of the next page.
    pub(super) next: Option<String>,
    pub(super) channels: Vec<GbChannel>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct GbChannel {
    pub(super) id: String,
    pub(super) name: String,
    pub(super) manufacturer: String,
    pub(super) model: String,
    /// Where it is installed, in words.
    pub(super) address: String,
    pub(super) parent: Option<String>,
    pub(super) is_folder: bool,
    /// It is no folder, alarm contact or sound channel, so it can become a camera.
    pub(super) has_picture: bool,
    /// Absent where the device does not say. It is false while the device is offline.
    pub(super) is_online: Option<bool>,
    /// The device no longer lists it.
    pub(super) is_absent: bool,
    pub(super) steers: bool,
    pub(super) place: Option<Point>,
    /// The camera that it was adopted as.
    pub(super) camera: Option<CameraId>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct GbRefreshRequest {
    pub(super) site: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct GbAdoptionRequest {
    pub(super) site: String,
    /// Up to 500. Either all are adopted, or none.
    pub(super) channels: Vec<GbChosenChannel>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct GbChosenChannel {
    pub(super) id: String,
    /// By default `gb-CHANNEL`, or `gb-DEVICE-CHANNEL` where that is taken.
    pub(super) camera: Option<CameraId>,
    /// By default the name in the catalogue.
    pub(super) name: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct GbAdoption {
    pub(super) cameras: Vec<GbAdoptedChannel>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct GbAdoptedChannel {
    pub(super) channel: String,
    pub(super) camera: CameraId,
    /// False for a channel that was a camera already; that camera stays as it is.
    pub(super) is_new: bool,
}
