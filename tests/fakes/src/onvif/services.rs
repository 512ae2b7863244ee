//! The operations. A request must come to its service's path, in its namespace, and with its
//! elements in the order of the WSDL.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use quick_xml::escape::escape;
use serde_json::json;
use weir_fakes::gb::locked;
use weir_fakes::head::Axes;
use weir_fakes::xml::Element;

use crate::{Camera, fault};

pub(crate) const SCHEMA: &str = "http://www.onvif.org/ver10/schema";
/// Paths and namespaces.
const SERVICES: [(&str, &str); 3] = [
    ("/onvif/device_service", "http://www.onvif.org/ver10/device/wsdl"),
    ("/onvif/Media", "http://www.onvif.org/ver10/media/wsdl"),
    ("/onvif/PTZ", "http://www.onvif.org/ver20/ptz/wsdl"),
];
/// Each with its service and its elements, of which `?` marks the optional.
const OPERATIONS: [(&str, usize, &str); 11] = [
    ("GetSystemDateAndTime", 0, ""),
    ("GetDeviceInformation", 0, ""),
    ("GetServices", 0, "IncludeCapability"),
    ("GetProfiles", 1, ""),
    ("GetStreamUri", 1, "StreamSetup ProfileToken"),
    ("GetPresets", 2, "ProfileToken"),
    ("SetPreset", 2, "ProfileToken PresetName? PresetToken?"),
    ("GotoPreset", 2, "ProfileToken PresetToken Speed?"),
    ("ContinuousMove", 2, "ProfileToken Velocity Timeout?"),
    ("RelativeMove", 2, "ProfileToken Translation Speed?"),
    ("Stop", 2, "ProfileToken PanTilt? Zoom?"),
];

fn tags(prefix: &str, fields: &[(&str, &str)]) -> String {
    let tag = |(name, inner): &(&str, &str)| format!("<{prefix}:{name}>{inner}</{prefix}:{name}>");
    fields.iter().map(tag).collect()
}

fn check_order(call: &Element, elements: &str) -> Result<()> {
    let mut given = call.children.iter().peekable();
    for element in elements.split_whitespace() {
        let name = element.trim_end_matches('?');
        let found = given.next_if(|one| one.name == name && one.namespace == call.namespace);
        ensure!(found.is_some() || element != name, "{name} is missing");
    }
    ensure!(given.next().is_none(), "an element is out of place");
    Ok(())
}

fn axes(vector: &Element) -> Result<Axes> {
    let mut axes = [0.0; 3];
    for (axis, (name, key)) in
        [("PanTilt", "x"), ("PanTilt", "y"), ("Zoom", "x")].iter().enumerate()
    {
        if let Some(part) = vector.at(name) {
            axes[axis] = part.attribute(key).context("an axis is missing")?.parse::<f64>()?;
            ensure!(part.namespace == SCHEMA && axes[axis].abs() <= 1.0, "{name}");
        }
    }
    Ok(axes)
}

fn profile(nth: usize) -> String {
    let (name, width, height) = [("mainStream", "640", "360"), ("subStream", "320", "180")][nth];
    let part = |kind: &str, rest: &str| {
        let (tag, head) = (format!("tt:{kind}Configuration"), [("Name", kind), ("UseCount", "2")]);
        format!("<{tag} token=\"{kind}{nth}\">{}{rest}</{tag}>", tags("tt", &head))
    };
    let size = tags("tt", &[("Width", width), ("Height", height)]);
    let encoder = tags("tt", &[("Encoding", "H264"), ("Resolution", &size), ("Quality", "3.0")]);
    format!(
        "<s:Profiles token=\"Profile_{}\" fixed=\"true\"><tt:Name>{name}</tt:Name>\
         {}{}{}</s:Profiles>",
        nth + 1,
        part("VideoSource", &tags("tt", &[("SourceToken", "VideoSource_1")])),
        part("VideoEncoder", &encoder),
        part("PTZ", &tags("tt", &[("NodeToken", "PTZNODETOKEN")])),
    )
}

impl Camera {
    pub(crate) fn call(&self, path: &str, call: &Element) -> Result<(u16, String)> {
        let name = call.name.as_str();
        let Some((_, service, elements)) = OPERATIONS.iter().find(|one| one.0 == name) else {
            return Ok((400, fault("ActionNotSupported", name)));
        };
        ensure!(SERVICES[*service] == (path, &call.namespace), "{name} at {path}");
        check_order(call, elements)?;
        let inner = match name {
            "GetSystemDateAndTime" => self.clock(),
            "GetDeviceInformation" => tags(
                "s",
                &[
                    ("Manufacturer", "Fake"),
                    ("Model", "DOME-1"),
                    ("FirmwareVersion", "V1.0"),
                    ("SerialNumber", "F0001"),
                    ("HardwareId", "88"),
                ],
            ),
            "GetServices" => SERVICES.map(|service| self.service(service)).concat(),
            "GetProfiles" => (0..self.streams.len()).map(profile).collect(),
            "GetStreamUri" => self.stream(call)?,
            _ => match self.steer(call)? {
                Some(inner) => inner,
                None => return Ok((400, fault("InvalidArgVal", "The preset does not exist"))),
            },
        };
        let namespace = &call.namespace;
        Ok((200, format!("<s:{name}Response xmlns:s=\"{namespace}\">{inner}</s:{name}Response>")))
    }

    fn clock(&self) -> String {
        let now = self.now();
        let [hour, minute, second, month, day] =
            [now.hour(), now.minute(), now.second(), now.month().into(), now.day()]
                .map(|part| part.to_string());
        let time = tags("tt", &[("Hour", &hour), ("Minute", &minute), ("Second", &second)]);
        let date =
            tags("tt", &[("Year", &now.year().to_string()), ("Month", &month), ("Day", &day)]);
        let utc = tags("tt", &[("Time", &time), ("Date", &date)]);
        let all = [("DateTimeType", "Manual"), ("DaylightSavings", "false"), ("UTCDateTime", &utc)];
        tags("s", &[("SystemDateAndTime", &tags("tt", &all))])
    }

    fn service(&self, (path, namespace): (&str, &str)) -> String {
        let version = tags("tt", &[("Major", "2"), ("Minor", "60")]);
        let address = format!("http://{}{path}", self.address);
        let all = [("Namespace", namespace), ("XAddr", &address), ("Version", &version)];
        tags("s", &[("Service", &tags("s", &all))])
    }

    /// The stream of the profile that a call names.
    fn named_stream(&self, call: &Element) -> Result<&String> {
        let nth = ["Profile_1", "Profile_2"].iter().position(|it| *it == call.text("ProfileToken"));
        nth.and_then(|nth| self.streams.get(nth)).context("no such profile")
    }

    fn stream(&self, call: &Element) -> Result<String> {
        ensure!(call.text("StreamSetup/Stream") == "RTP-Unicast", "Stream");
        ensure!(!call.text("StreamSetup/Transport/Protocol").is_empty(), "Protocol");
        let all: [(&str, &str); 4] = [
            ("Uri", &escape(self.named_stream(call)?)),
            ("InvalidAfterConnect", "false"),
            ("InvalidAfterReboot", "false"),
            ("Timeout", "PT60S"),
        ];
        Ok(tags("s", &[("MediaUri", &tags("tt", &all))]))
    }

    /// `None` if the call names a preset that does not exist.
    fn steer(&self, call: &Element) -> Result<Option<String>> {
        self.named_stream(call)?;
        let (mut head, token) = (locked(&self.head), call.text("PresetToken"));
        let vector = |name| axes(call.at(name).context("no vector")?);
        let mut inner = String::new();
        let (event, with) = match call.name.as_str() {
            "GetPresets" => {
                let listed = head.presets.iter().map(|(token, (name, _))| {
                    let name = tags("tt", &[("Name", &escape(name))]);
                    format!("<s:Preset token=\"{token}\">{name}</s:Preset>")
                });
                return Ok(Some(listed.collect()));
            }
            "SetPreset" | "GotoPreset"
                if !token.is_empty() && !head.presets.contains_key(token) =>
            {
                return Ok(None);
            }
            "SetPreset" => {
                let next = (head.presets.len() + 1).to_string();
                let token = if token.is_empty() { &next } else { token };
                head.save(token, call.text("PresetName"));
                inner = tags("s", &[("PresetToken", token)]);
                ("saved", json!(token))
            }
            "GotoPreset" if head.go_to(token) => ("preset", json!(token)),
            "ContinuousMove" => {
                let seconds = call.text("Timeout").trim_start_matches("PT").trim_end_matches('S');
                let limit = seconds.parse().map_or(Duration::MAX, Duration::from_secs);
                head.turn(vector("Velocity")?, limit);
                ("turns", json!(vector("Velocity")?))
            }
            "RelativeMove" => {
                head.step(vector("Translation")?);
                ("stepped", json!(vector("Translation")?))
            }
            "Stop" => {
                head.step([0.0; 3]);
                ("stopped", json!(null))
            }
            other => bail!("{other} cannot be done"),
        };
        self.note(event, json!({ "with": with, "at": head.at() }));
        Ok(Some(inner))
    }
}
