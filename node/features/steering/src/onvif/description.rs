//! What a camera says of itself, as cameras for the directory.

use std::cmp::Reverse;

use weir_model::bilingual::BilingualText;
use weir_model::directory::limits::LABEL_MAX_BYTES;
use weir_model::text;
use weir_onvif::{CameraDescription, CameraPreset, CameraProfile, OnvifClient, OnvifFailure};

use super::session::{OnvifSession, login};
use crate::failure::SteerFailure;
use crate::message::{OnvifAccess, OnvifChannel, OnvifDescription, Preset};

/// Some cameras list 300, whether they were set or not.
const PRESETS_MAX: usize = 32;
const CLOCK_ERROR_MAX_S: u64 = 60;

pub(crate) async fn describe(access: &OnvifAccess) -> Result<OnvifDescription, SteerFailure> {
    let client = OnvifClient::new(&access.address, login(access)).map_err(SteerFailure::camera)?;
    let client = OnvifSession::open(client).await?.client;
    let camera =
        client.description().ok_or_else(|| SteerFailure::camera(OnvifFailure::NotReady))?;
    let channels = channels(camera);
    Ok(OnvifDescription {
        address: client.address().to_owned(),
        maker: camera.maker.clone(),
        model: camera.model.clone(),
        firmware: camera.firmware.clone(),
        serial: camera.serial.clone(),
        clock_ahead_s: camera.clock_ahead_s,
        remarks: remarks(camera, &channels),
        channels,
    })
}

fn channels(camera: &CameraDescription) -> Vec<OnvifChannel> {
    let mut sources: Vec<&str> = Vec::new();
    for profile in &camera.profiles {
        if !sources.contains(&profile.source.as_str()) {
            sources.push(&profile.source);
        }
    }
    sources.into_iter().filter_map(|source| channel(camera, source)).collect()
}

/// The largest picture is the main stream, and the smallest the second. JPEG is the last resort.
fn channel(camera: &CameraDescription, source: &str) -> Option<OnvifChannel> {
    let pixels = |one: &CameraProfile| one.size.map_or(0, |(x, y)| u32::from(x) * u32::from(y));
    let is_jpeg = |one: &CameraProfile| one.encoding.contains("JPEG");
    let url = |one: &CameraProfile| one.stream.as_ref().map(|stream| stream.url.clone());
    let mut all: Vec<_> = camera.profiles.iter().filter(|one| one.source == source).collect();
    all.sort_by_key(|one| (is_jpeg(one), Reverse(pixels(one))));
    let main = *all.first()?;
    let second = all.iter().rfind(|one| !is_jpeg(one) && url(one) != url(main));
    let steered = all.iter().find(|one| one.is_steerable);
    Some(OnvifChannel {
        source: source.to_owned(),
        name: label(&main.name, ""),
        profile: steered.unwrap_or(&main).token.clone(),
        url: url(main)?,
        second_url: second.and_then(|one| url(one)),
        codec: main.encoding.clone(),
        width: main.size.map(|(width, _)| width),
        height: main.size.map(|(_, height)| height),
        has_sound: main.has_sound,
        steers: steered.is_some(),
        presets: camera.presets.get(source).map(|own| presets(own)).unwrap_or_default(),
    })
}

/// As much of a name as the directory takes together with `end`.
fn label(name: &str, end: &str) -> String {
    let start = &name[..name.floor_char_boundary(LABEL_MAX_BYTES - end.len())];
    format!("{}{end}", start.trim())
}

/// Plans choose a preset by its name, so the directory takes each name once.
fn presets(own: &[CameraPreset]) -> Vec<Preset> {
    let mut all: Vec<Preset> = Vec::new();
    for CameraPreset { token, name } in own.iter().take(PRESETS_MAX) {
        let ends = [String::new()].into_iter().chain((2..=PRESETS_MAX).map(|n| format!(" ({n})")));
        let mut names = ends.map(|end| label(name, &end));
        let free = names.find(|name| all.iter().all(|one| one.name != *name));
        all.extend(free.map(|name| Preset { token: token.clone(), name }));
    }
    all
}

fn remarks(camera: &CameraDescription, channels: &[OnvifChannel]) -> Vec<BilingualText> {
    let mut all = Vec::new();
    if let Some(ahead) = camera.clock_ahead_s.filter(|s| s.unsigned_abs() > CLOCK_ERROR_MAX_S) {
        all.push(text!(
            "摄像机时钟相差 {ahead:+} 秒，画面上的时间会不准；请为其设置 NTP",
            "the camera's clock is off by {ahead:+} s, and so is the time in its picture; give it \
             an NTP server"
        ));
    }
    let streams = camera.profiles.iter().filter_map(|one| one.stream.as_ref());
    if let Some(host) = streams.filter_map(|stream| stream.named_host.as_ref()).next() {
        all.push(text!(
            "摄像机自称位于 {host}，已改用所填地址；如经 NAT，RTSP 端口也须映射",
            "the camera names the host {host}, and yours is used instead; behind NAT its RTSP \
             port must be forwarded too"
        ));
    }
    let has_password =
        |url: &str| ["password=", "pwd="].iter().any(|key| url.to_lowercase().contains(key));
    if channels.iter().any(|one| has_password(&one.url)) {
        all.push(text!(
            "视频流地址中含有密码，而目录各站点可见；请删去这一部分，或改用只能观看的用户",
            "the stream's address holds a password, and every site reads the directory; take that \
             part out, or use a user who may only watch"
        ));
    }
    for (operation, why) in &camera.missing {
        let BilingualText { zh, en } = BilingualText::read(&why.to_string());
        all.push(text!("{operation} 未成功：{zh}", "{operation} failed: {en}"));
    }
    all.dedup();
    all.into_iter().map(BilingualText::from).collect()
}
