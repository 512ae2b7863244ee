//! How a camera is steered, its presets, and which of them an alarm turns it to.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::camera::{Camera, CameraSettings};
use super::fault::{Fault, Findings, fault};
use super::limits::ADDRESS_MAX_BYTES;
use super::record::Directory;
use super::resource_body::ResourceBody;
use crate::id::{CameraId, StationId};

const PRESETS_MAX: usize = 64;
const ALARMS_PER_PRESET_MAX: usize = 16;

/// A position that is stored in a camera, under the name that plans and people use for it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CameraPreset {
    pub name: String,
    /// The camera's own key for it: 1 to 255 by GB/T 28181, any token by ONVIF.
    pub token: String,
    /// The stations and alarm inputs whose alarms turn the camera here.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub alarms: Vec<StationId>,
    /// Every other alarm that shows the camera turns it here.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub on_alarm: bool,
}

impl CameraSettings {
    pub fn preset(&self, name: &str) -> Option<&CameraPreset> {
        self.presets.iter().find(|preset| preset.name == name)
    }

    /// Refuses the keys that would do nothing with this camera's source.
    pub(super) fn check_source(&self, camera: &Camera, found: &mut Findings<'_>) {
        let is_gb = camera.gb_channel().is_some();
        let gb_keys = [("gb_second_stream", self.gb_second_stream), ("talks", self.talks)];
        for (key, _) in gb_keys.into_iter().filter(|(_, is_set)| *is_set && !is_gb) {
            found.add(key, needs("url = \"gb28181://…\""));
        }
        let rtsp_keys = [
            ("second_url", is_gb && self.second_url.is_some()),
            ("onvif", (is_gb || camera.pushes()) && self.onvif.is_some()),
        ];
        for (key, _) in rtsp_keys.into_iter().filter(|(_, is_idle)| *is_idle) {
            found.add(key, needs("url = \"rtsp://…\""));
        }
        match &self.onvif {
            Some(address) => check_onvif(address, found),
            None if self.steers && !is_gb => found.add("steers", needs("onvif")),
            None if self.onvif_profile.is_some() => found.add("onvif_profile", needs("onvif")),
            None => {}
        }
        self.onvif_profile.iter().for_each(|token| found.label("onvif_profile", token));
        if !self.presets.is_empty() && !self.steers {
            found.add("preset", needs("steers = true"));
        }
    }

    pub(super) fn check_presets(&self, is_gb: bool, known: &Directory, found: &mut Findings<'_>) {
        found.at_most("preset", self.presets.len(), PRESETS_MAX);
        let (mut names, mut sources, mut has_usual) = (BTreeSet::new(), BTreeSet::new(), false);
        for (at, preset) in self.presets.iter().enumerate().take(PRESETS_MAX) {
            let path = format!("preset.{at}");
            found.label(format!("{path}.name"), &preset.name);
            if !names.insert(&preset.name) {
                found.twice(format!("{path}.name"), &preset.name);
            }
            check_token(&format!("{path}.token"), &preset.token, is_gb, found);
            if preset.on_alarm && std::mem::replace(&mut has_usual, true) {
                found.twice(format!("{path}.on_alarm"), "on_alarm");
            }
            found.at_most(format!("{path}.alarms"), preset.alarms.len(), ALARMS_PER_PRESET_MAX);
            for (nth, source) in preset.alarms.iter().enumerate().take(ALARMS_PER_PRESET_MAX) {
                let (path, id) = (format!("{path}.alarms.{nth}"), source.as_str());
                if known.station(id).is_none() && known.alarm_input(id).is_none() {
                    let fault = fault!(
                        UnknownReference,
                        "测站或告警输入 {id} 不存在",
                        "there is no station or alarm input {id}",
                        "改正名称，或先添加它",
                        "correct the name, or add it first",
                    );
                    found.add(path, fault);
                } else if !sources.insert(source) {
                    found.twice(path, source);
                }
            }
        }
    }
}

fn needs(what: &str) -> Fault {
    fault!(
        Conflict,
        "没有 {what} 时此项不起作用",
        "this does nothing without {what}",
        "删去此项，或写上 {what}",
        "remove it, or write {what}",
    )
}

fn check_token(path: &str, token: &str, is_gb: bool, found: &mut Findings<'_>) {
    if !is_gb {
        found.label(path, token);
    } else if !token.parse::<u8>().is_ok_and(|number| number > 0) {
        let fault = fault!(
            OutOfRange,
            "国标摄像机的预置位编号为 1 至 255",
            "the presets of a GB/T 28181 camera are numbered 1 to 255",
            "写摄像机中的预置位编号",
            "write the preset's number in the camera",
        );
        found.add(path, fault);
    }
}

/// The address itself stays out of the message: it may hold a password.
fn check_onvif(address: &str, found: &mut Findings<'_>) {
    let rest = address.strip_prefix("http://").or(address.strip_prefix("https://"));
    let authority = rest.unwrap_or_default().split('/').next().unwrap_or_default();
    // The colons of an IPv6 address stand in brackets.
    let port = authority.rsplit(']').next().and_then(|after| after.split_once(':'));
    let is_sound = address.len() <= ADDRESS_MAX_BYTES
        && address.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'@')
        && !authority.is_empty()
        && !authority.starts_with(':')
        && port.is_none_or(|(_, port)| port.parse::<u16>().is_ok_and(|port| port > 0));
    if !is_sound {
        let fault = fault!(
            BadValue,
            "不是 ONVIF 地址，或含有用户名和密码",
            "this is no ONVIF address, or it holds a user name and password",
            "写 http://主机/onvif/device_service；凭据写在节点上",
            "write http://host/onvif/device_service; credentials are kept on the node",
        );
        found.add("onvif", fault);
    }
}

impl Directory {
    /// The presets that an alarm turns cameras to. `source` is its station or input, and `shown`
    /// are the cameras that it names.
    pub fn alarm_presets(
        &self,
        source: Option<&str>,
        shown: &[CameraId],
    ) -> Vec<(CameraId, CameraPreset)> {
        let is_shown = |id: &str| shown.iter().any(|camera| camera.as_str() == id);
        // Most cameras have nothing to do with it, and their JSON need not be read.
        let concerned = self.resources_of_kind(CameraSettings::KIND).filter(|one| {
            is_shown(one.name.id()) || source.is_some_and(|source| one.body.contains(source))
        });
        let turns = concerned.filter_map(|one| {
            let camera = &self.cameras.get(one.name.id())?.id;
            let settings = self.camera_settings(camera.as_str());
            let presets = || settings.presets.iter().filter(|_| settings.steers);
            let own = presets().find(|one| one.alarms.iter().any(|id| Some(id.as_str()) == source));
            let usual = presets().find(|one| one.on_alarm && is_shown(camera.as_str()));
            Some((camera.clone(), own.or(usual)?.clone()))
        });
        turns.collect()
    }
}
