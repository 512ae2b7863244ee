//! From fields to a message. Only its root, its command and its id must be readable.

use super::fields::{FieldGroup, ROOTS, scan};
use super::{
    AnsweredCommand, CatalogEvent, CatalogItem, CatalogPage, Charset, DeviceAlarm, DeviceInfo,
    GbPlace, MANSCDP_ITEMS_MAX, MANSCDP_MAX, Manscdp, ManscdpBody, ManscdpError, MobilePosition,
    PtzPreset,
};
use crate::id::GbId;
use crate::ptz::PtzCommand;

/// What the standard takes when a subscription to positions names none.
const INTERVAL_S: u32 = 5;

impl Manscdp {
    pub fn read(bytes: &[u8]) -> Result<Self, ManscdpError> {
        if bytes.len() > MANSCDP_MAX {
            return Err(ManscdpError::TooLong);
        }
        let fields = scan(bytes);
        let all = FieldGroup { fields: &fields, charset: Charset::of(bytes) };
        let root = fields.first().map(|field| field.name).filter(|name| ROOTS.contains(name));
        let root = root.ok_or(ManscdpError::Unreadable("XML"))?;
        let (head, items) = all.split("DeviceID", true);
        if items.len() > MANSCDP_ITEMS_MAX {
            return Err(ManscdpError::TooLong);
        }
        let device = id(head, "DeviceID").or_else(|| id(head, "TargetID"));
        Ok(Self {
            sn: all.number("SN").unwrap_or(0),
            device: device.ok_or(ManscdpError::Unreadable("DeviceID"))?,
            body: body(root, all, &items)?,
        })
    }
}

fn body(
    root: &str,
    all: FieldGroup<'_>,
    items: &[FieldGroup<'_>],
) -> Result<ManscdpBody, ManscdpError> {
    let command = all.text("CmdType");
    let is_ok = |name: &str| all.text(name).eq_ignore_ascii_case("OK");
    let outcome = |command| ManscdpBody::Outcome { command, is_ok: is_ok("Result") };
    let is_list = all.has("SumNum") || all.has("DeviceList") || !items.is_empty();
    Ok(match (root, command.to_ascii_lowercase().as_str()) {
        (_, "") => return Err(ManscdpError::Unreadable("CmdType")),
        (_, "keepalive") => ManscdpBody::Keepalive { is_ok: is_ok("Status") || !all.has("Status") },
        ("Query", "catalog") => ManscdpBody::CatalogQuery,
        ("Query", "deviceinfo") => ManscdpBody::DeviceInfoQuery,
        ("Query", "devicestatus") => ManscdpBody::DeviceStatusQuery,
        ("Query", "alarm") => ManscdpBody::AlarmQuery,
        ("Query", "presetquery") => ManscdpBody::PresetQuery,
        ("Query", "mobileposition") => ManscdpBody::MobilePositionQuery {
            interval_s: all.number("Interval").unwrap_or(INTERVAL_S),
        },
        ("Notify", "catalog") => ManscdpBody::CatalogNotify(page(all, items)),
        ("Response", "catalog") if is_list => ManscdpBody::Catalog(page(all, items)),
        ("Response", "deviceinfo") => ManscdpBody::DeviceInfo(device_info(all)),
        ("Response", "devicestatus") => ManscdpBody::DeviceStatus {
            is_online: is_on(&all.text("Online")) != Some(false),
            is_ok: is_ok("Status"),
            time: all.text("DeviceTime"),
        },
        ("Response", "presetquery") => ManscdpBody::Presets(presets(all)),
        ("Notify", "alarm") => ManscdpBody::Alarm(alarm(all)),
        ("Notify", "mobileposition") if is_list => ManscdpBody::MobilePositions(positions(items)),
        ("Response", "mobileposition") if !all.has("Longitude") => {
            outcome(AnsweredCommand::MobilePosition)
        }
        ("Notify" | "Response", "mobileposition") => ManscdpBody::MobilePosition(position(all)),
        ("Notify", "broadcast") => ManscdpBody::Broadcast {
            source: id(all, "SourceID").ok_or(ManscdpError::Unreadable("SourceID"))?,
        },
        ("Control", "devicecontrol") if all.has("PTZCmd") => ManscdpBody::Ptz(
            PtzCommand::parse(&all.text("PTZCmd")).ok_or(ManscdpError::Unreadable("PTZCmd"))?,
        ),
        ("Control", "devicecontrol") if all.has("IFameCmd") || all.has("IFrameCmd") => {
            ManscdpBody::KeyFrame
        }
        ("Response", "alarm") => outcome(AnsweredCommand::Alarm),
        ("Response", "broadcast") => outcome(AnsweredCommand::Broadcast),
        ("Response", "catalog") => outcome(AnsweredCommand::Catalog),
        ("Response", "devicecontrol") => outcome(AnsweredCommand::DeviceControl),
        _ => ManscdpBody::Other { root: root.to_owned(), command },
    })
}

fn id(group: FieldGroup<'_>, name: &str) -> Option<GbId> {
    GbId::parse(&group.text(name))
}

fn is_on(word: &str) -> Option<bool> {
    match word.to_ascii_uppercase().as_str() {
        "ON" | "ONLINE" | "OK" => Some(true),
        "OFF" | "OFFLINE" => Some(false),
        _ => None,
    }
}

fn finite(group: FieldGroup<'_>, name: &str) -> Option<f64> {
    group.number::<f64>(name).filter(|number| number.is_finite())
}

fn place(group: FieldGroup<'_>) -> Option<GbPlace> {
    let (longitude, latitude) = (finite(group, "Longitude")?, finite(group, "Latitude")?);
    let is_on_earth = longitude.abs() <= 180.0 && latitude.abs() <= 90.0;
    let is_set = longitude != 0.0 || latitude != 0.0;
    (is_on_earth && is_set).then_some(GbPlace { longitude, latitude })
}

fn page(all: FieldGroup<'_>, groups: &[FieldGroup<'_>]) -> CatalogPage {
    let items: Vec<CatalogItem> = groups.iter().copied().filter_map(item).collect();
    let skipped = (groups.len() - items.len()) as u32;
    CatalogPage { total: all.number("SumNum"), items, skipped }
}

fn item(group: FieldGroup<'_>) -> Option<CatalogItem> {
    let event = group.text("Event");
    Some(CatalogItem {
        id: id(group, "DeviceID")?,
        name: group.text("Name"),
        manufacturer: group.text("Manufacturer"),
        model: group.text("Model"),
        civil_code: group.text("CivilCode"),
        address: group.text("Address"),
        // It may be a path of ids, with the nearest last.
        parent: group.text("ParentID").rsplit('/').find_map(GbId::parse),
        has_children: group.text("Parental") == "1",
        is_online: is_on(&group.text("Status")),
        place: place(group),
        ptz_type: group.number("PTZType"),
        event: CatalogEvent::ALL.into_iter().find(|one| one.word().eq_ignore_ascii_case(&event)),
    })
}

fn device_info(all: FieldGroup<'_>) -> DeviceInfo {
    DeviceInfo {
        name: all.text("DeviceName"),
        manufacturer: all.text("Manufacturer"),
        model: all.text("Model"),
        firmware: all.text("Firmware"),
        channels: all.number("Channel"),
    }
}

fn presets(all: FieldGroup<'_>) -> Vec<PtzPreset> {
    let (_, items) = all.split("PresetID", false);
    let presets = items.into_iter().filter_map(|item| {
        Some(PtzPreset { number: item.number("PresetID")?, name: item.text("PresetName") })
    });
    presets.take(usize::from(u8::MAX) + 1).collect()
}

fn alarm(all: FieldGroup<'_>) -> DeviceAlarm {
    DeviceAlarm {
        priority: all.number("AlarmPriority"),
        method: all.number("AlarmMethod"),
        kind: all.number("AlarmType"),
        time: all.text("AlarmTime"),
        description: all.text("AlarmDescription"),
        place: place(all),
    }
}

fn positions(items: &[FieldGroup<'_>]) -> Vec<(GbId, MobilePosition)> {
    items.iter().filter_map(|item| Some((id(*item, "DeviceID")?, position(*item)))).collect()
}

fn position(all: FieldGroup<'_>) -> MobilePosition {
    MobilePosition {
        time: all.text(if all.has("CaptureTime") { "CaptureTime" } else { "Time" }),
        place: place(all),
        speed_kmh: finite(all, "Speed"),
        direction: finite(all, "Direction"),
        altitude_m: finite(all, "Altitude"),
    }
}
