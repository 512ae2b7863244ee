//! A message as devices expect it: an element a line, in the standard's order, CRLF, no empty tags
//! of the short form.

use std::fmt::Display;

use super::fields::ROOTS;
use super::{
    AnsweredCommand, CatalogEvent, CatalogItem, CatalogPage, Charset, DeviceAlarm, DeviceInfo,
    GbPlace, MANSCDP_TEXT_MAX, Manscdp, ManscdpBody, MobilePosition, PtzPreset,
};
use crate::id::GbId;

impl Manscdp {
    pub fn write(&self, charset: Charset) -> Vec<u8> {
        let (root, command) = self.body.heading();
        let mut xml = XmlLines::default();
        xml.line(&format!("<{root}>")).put("CmdType", command).put("SN", self.sn);
        if let ManscdpBody::Broadcast { source } = &self.body {
            xml.put("SourceID", source).put("TargetID", self.device);
        } else {
            xml.put("DeviceID", self.device).body(&self.body);
        }
        xml.line(&format!("</{root}>"));
        charset.document(&xml.0)
    }
}

impl ManscdpBody {
    /// The root element and `CmdType`.
    fn heading(&self) -> (&str, &str) {
        match self {
            Self::Keepalive { .. } => ("Notify", "Keepalive"),
            Self::CatalogQuery => ("Query", "Catalog"),
            Self::Catalog(_) => ("Response", "Catalog"),
            Self::CatalogNotify(_) => ("Notify", "Catalog"),
            Self::DeviceInfoQuery => ("Query", "DeviceInfo"),
            Self::DeviceInfo(_) => ("Response", "DeviceInfo"),
            Self::DeviceStatusQuery => ("Query", "DeviceStatus"),
            Self::DeviceStatus { .. } => ("Response", "DeviceStatus"),
            Self::AlarmQuery => ("Query", "Alarm"),
            Self::Alarm(_) => ("Notify", "Alarm"),
            Self::MobilePositionQuery { .. } => ("Query", "MobilePosition"),
            Self::MobilePosition(_) | Self::MobilePositions(_) => ("Notify", "MobilePosition"),
            Self::Ptz(_) | Self::KeyFrame => ("Control", "DeviceControl"),
            Self::PresetQuery => ("Query", "PresetQuery"),
            Self::Presets(_) => ("Response", "PresetQuery"),
            Self::Broadcast { .. } => ("Notify", "Broadcast"),
            Self::Outcome { command, .. } => ("Response", command.word()),
            Self::Other { root, command } => {
                let root = ROOTS.into_iter().find(|known| *known == root.as_str());
                (root.unwrap_or("Response"), command.as_str())
            }
        }
    }
}

impl AnsweredCommand {
    fn word(self) -> &'static str {
        match self {
            Self::Alarm => "Alarm",
            Self::Broadcast => "Broadcast",
            Self::Catalog => "Catalog",
            Self::DeviceControl => "DeviceControl",
            Self::MobilePosition => "MobilePosition",
        }
    }
}

fn verdict(is_ok: bool) -> &'static str {
    if is_ok { "OK" } else { "ERROR" }
}

#[derive(Default)]
struct XmlLines(String);

impl XmlLines {
    fn line(&mut self, line: &str) -> &mut Self {
        self.0.extend([line, "\r\n"]);
        self
    }

    fn put(&mut self, name: &str, value: impl Display) -> &mut Self {
        let is_allowed = |one: &char| !one.is_control() && !matches!(*one, '\u{fffe}' | '\u{ffff}');
        let text: String =
            value.to_string().chars().filter(is_allowed).take(MANSCDP_TEXT_MAX).collect();
        self.line(&format!("<{name}>{}</{name}>", quick_xml::escape::partial_escape(text.as_str())))
    }

    fn maybe(&mut self, name: &str, value: Option<impl Display>) -> &mut Self {
        match value {
            Some(value) => self.put(name, value),
            None => self,
        }
    }

    fn place(&mut self, place: Option<GbPlace>) -> &mut Self {
        self.maybe("Longitude", place.map(|place| place.longitude))
            .maybe("Latitude", place.map(|place| place.latitude))
    }

    fn info(&mut self, name: &str, value: Option<impl Display>) -> &mut Self {
        match value {
            Some(value) => self.line("<Info>").put(name, value).line("</Info>"),
            None => self,
        }
    }

    fn body(&mut self, body: &ManscdpBody) -> &mut Self {
        match body {
            ManscdpBody::Keepalive { is_ok } => self.put("Status", verdict(*is_ok)),
            ManscdpBody::Catalog(page) | ManscdpBody::CatalogNotify(page) => self.page(page),
            ManscdpBody::DeviceInfo(info) => self.device_info(info),
            ManscdpBody::DeviceStatus { is_online, is_ok, time } => self
                .put("Result", "OK")
                .put("Online", if *is_online { "ONLINE" } else { "OFFLINE" })
                .put("Status", verdict(*is_ok))
                .maybe("DeviceTime", (!time.is_empty()).then_some(time)),
            // 0 stands for all.
            ManscdpBody::AlarmQuery => {
                self.put("StartAlarmPriority", 0).put("EndAlarmPriority", 0).put("AlarmMethod", 0)
            }
            ManscdpBody::Alarm(alarm) => self.alarm(alarm),
            ManscdpBody::MobilePositionQuery { interval_s } => self.put("Interval", interval_s),
            ManscdpBody::MobilePosition(position) => self.position("Time", position),
            ManscdpBody::MobilePositions(positions) => self.positions(positions),
            ManscdpBody::Ptz(command) => {
                self.put("PTZCmd", command.to_hex()).info("ControlPriority", Some(5))
            }
            ManscdpBody::KeyFrame => self.put("IFameCmd", "Send").put("IFrameCmd", "Send"),
            ManscdpBody::Presets(presets) => self.presets(presets),
            ManscdpBody::Outcome { is_ok, .. } => self.put("Result", verdict(*is_ok)),
            ManscdpBody::CatalogQuery
            | ManscdpBody::DeviceInfoQuery
            | ManscdpBody::DeviceStatusQuery
            | ManscdpBody::PresetQuery
            | ManscdpBody::Broadcast { .. }
            | ManscdpBody::Other { .. } => self,
        }
    }

    fn page(&mut self, page: &CatalogPage) -> &mut Self {
        let count = page.items.len();
        self.put("SumNum", page.total.unwrap_or(count as u32));
        self.line(&format!("<DeviceList Num=\"{count}\">"));
        for item in &page.items {
            self.item(item);
        }
        self.line("</DeviceList>")
    }

    fn item(&mut self, item: &CatalogItem) -> &mut Self {
        self.line("<Item>")
            .put("DeviceID", item.id)
            .maybe("Event", item.event.map(CatalogEvent::word))
            .put("Name", &item.name)
            .put("Manufacturer", &item.manufacturer)
            .put("Model", &item.model)
            .put("Owner", "")
            .put("CivilCode", &item.civil_code)
            .put("Address", &item.address)
            .put("Parental", u8::from(item.has_children))
            .maybe("ParentID", item.parent)
            .put("RegisterWay", 1)
            .put("Secrecy", 0)
            .maybe("Status", item.is_online.map(|is_on| if is_on { "ON" } else { "OFF" }))
            .place(item.place)
            .info("PTZType", item.ptz_type)
            .line("</Item>")
    }

    fn device_info(&mut self, info: &DeviceInfo) -> &mut Self {
        self.put("DeviceName", &info.name)
            .put("Result", "OK")
            .put("Manufacturer", &info.manufacturer)
            .put("Model", &info.model)
            .put("Firmware", &info.firmware)
            .maybe("Channel", info.channels)
    }

    fn alarm(&mut self, alarm: &DeviceAlarm) -> &mut Self {
        self.maybe("AlarmPriority", alarm.priority)
            .maybe("AlarmMethod", alarm.method)
            .put("AlarmTime", &alarm.time)
            .put("AlarmDescription", &alarm.description)
            .place(alarm.place)
            .info("AlarmType", alarm.kind)
    }

    fn positions(&mut self, positions: &[(GbId, MobilePosition)]) -> &mut Self {
        let count = positions.len();
        self.maybe("Time", positions.iter().map(|one| &one.1.time).max()).put("SumNum", count);
        self.line(&format!("<DeviceList Num=\"{count}\">"));
        for (id, position) in positions {
            self.line("<Item>").put("DeviceID", id).position("CaptureTime", position);
            self.line("</Item>");
        }
        self.line("</DeviceList>")
    }

    fn position(&mut self, time_name: &str, position: &MobilePosition) -> &mut Self {
        self.put(time_name, &position.time)
            .place(position.place)
            .maybe("Speed", position.speed_kmh)
            .maybe("Direction", position.direction)
            .maybe("Altitude", position.altitude_m)
    }

    fn presets(&mut self, presets: &[PtzPreset]) -> &mut Self {
        self.put("SumNum", presets.len()).line(&format!("<PresetList Num=\"{}\">", presets.len()));
        for preset in presets {
            self.line("<Item>").put("PresetID", preset.number).put("PresetName", &preset.name);
            self.line("</Item>");
        }
        self.line("</PresetList>")
    }
}
