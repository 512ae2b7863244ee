//! MANSCDP, the XML in the bodies of MESSAGE, SUBSCRIBE and NOTIFY. Times are kept as they are
//! written (`2023-08-09T07:38:35`): they are on the device's clock, and have no zone.

mod charset;
mod fields;
mod read;
#[cfg(test)]
mod tests;
mod write;

use weir_model::text;

pub use charset::Charset;

use crate::id::GbId;
use crate::ptz::PtzCommand;

pub const MANSCDP_CONTENT_TYPE: &str = "Application/MANSCDP+xml";
/// The most bytes in a body that is read.
pub const MANSCDP_MAX: usize = 1 << 20;
/// The most items in a body that is read.
pub const MANSCDP_ITEMS_MAX: usize = 4_096;
/// A longer text is cut to so many characters.
pub const MANSCDP_TEXT_MAX: usize = 256;

#[derive(Debug, Clone, PartialEq)]
pub struct Manscdp {
    /// Pairs a response with its query. 0 if it was unreadable.
    pub sn: u32,
    /// `DeviceID`; in a broadcast's notice, `TargetID`.
    pub device: GbId,
    pub body: ManscdpBody,
}

#[derive(Debug, Clone, PartialEq)]
pub enum ManscdpBody {
    Keepalive {
        is_ok: bool,
    },
    CatalogQuery,
    Catalog(CatalogPage),
    CatalogNotify(CatalogPage),
    DeviceInfoQuery,
    DeviceInfo(DeviceInfo),
    DeviceStatusQuery,
    DeviceStatus {
        is_online: bool,
        is_ok: bool,
        time: String,
    },
    /// Subscribes to all alarms.
    AlarmQuery,
    Alarm(DeviceAlarm),
    MobilePositionQuery {
        interval_s: u32,
    },
    MobilePosition(MobilePosition),
    /// The form of 2022: several channels, each with its position.
    MobilePositions(Vec<(GbId, MobilePosition)>),
    Ptz(PtzCommand),
    /// Written in both spellings, and read in either.
    KeyFrame,
    PresetQuery,
    Presets(Vec<PtzPreset>),
    /// Asks the device to fetch sound from `source` by an INVITE.
    Broadcast {
        source: GbId,
    },
    /// A response that holds only a result.
    Outcome {
        command: AnsweredCommand,
        is_ok: bool,
    },
    /// Something that we do not do, such as `RecordInfo`.
    Other {
        root: String,
        command: String,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AnsweredCommand {
    Alarm,
    Broadcast,
    Catalog,
    DeviceControl,
    MobilePosition,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct CatalogPage {
    /// `SumNum`: the items in all pages together. `None` if it was unreadable.
    pub total: Option<u32>,
    pub items: Vec<CatalogItem>,
    /// Items without an id of 20 digits, such as districts. They count towards `total`.
    pub skipped: u32,
}

/// A text that was absent or unreadable is empty.
#[derive(Debug, Clone, PartialEq)]
pub struct CatalogItem {
    pub id: GbId,
    pub name: String,
    pub manufacturer: String,
    pub model: String,
    pub civil_code: String,
    pub address: String,
    pub parent: Option<GbId>,
    pub has_children: bool,
    pub is_online: Option<bool>,
    pub place: Option<GbPlace>,
    /// 1 dome, 2 half dome, 3 fixed, 4 steerable.
    pub ptz_type: Option<u8>,
    pub event: Option<CatalogEvent>,
}

impl CatalogItem {
    pub fn new(id: GbId, name: &str) -> Self {
        Self {
            id,
            name: name.to_owned(),
            manufacturer: String::new(),
            model: String::new(),
            civil_code: String::new(),
            address: String::new(),
            parent: None,
            has_children: false,
            is_online: None,
            place: None,
            ptz_type: None,
            event: None,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CatalogEvent {
    On,
    Off,
    VideoLost,
    Defect,
    Add,
    Delete,
    Update,
}

impl CatalogEvent {
    const ALL: [Self; 7] =
        [Self::On, Self::Off, Self::VideoLost, Self::Defect, Self::Add, Self::Delete, Self::Update];

    fn word(self) -> &'static str {
        match self {
            Self::On => "ON",
            Self::Off => "OFF",
            Self::VideoLost => "VLOST",
            Self::Defect => "DEFECT",
            Self::Add => "ADD",
            Self::Delete => "DEL",
            Self::Update => "UPDATE",
        }
    }
}

/// Degrees, in the grid that the device uses. (0, 0) is read as no place.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct GbPlace {
    pub longitude: f64,
    pub latitude: f64,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DeviceInfo {
    pub name: String,
    pub manufacturer: String,
    pub model: String,
    pub firmware: String,
    pub channels: Option<u32>,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct DeviceAlarm {
    /// 1, the gravest, to 4.
    pub priority: Option<u8>,
    /// 1 telephone, 2 device, 3 SMS, 4 GPS, 5 video, 6 fault, 7 other.
    pub method: Option<u8>,
    /// `AlarmType`, whose meaning depends on the method.
    pub kind: Option<u16>,
    pub time: String,
    pub description: String,
    pub place: Option<GbPlace>,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct MobilePosition {
    pub time: String,
    /// `None` while the device has no fix.
    pub place: Option<GbPlace>,
    pub speed_kmh: Option<f64>,
    pub direction: Option<f64>,
    pub altitude_m: Option<f64>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PtzPreset {
    pub number: u8,
    pub name: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ManscdpError {
    #[error("{}", text!(
        "消息过长，请让设备分批发送目录",
        "the message is too long; have the device send its catalogue in parts"
    ))]
    TooLong,
    #[error("{}", text!(
        "消息中没有可读的 {part}，请检查设备的国标设置和固件",
        "the message has no readable {part}; check the device's GB/T 28181 settings and firmware",
        part = .0
    ))]
    Unreadable(&'static str),
}
