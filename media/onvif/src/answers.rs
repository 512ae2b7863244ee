//! What a camera says of itself. A bad field costs that field or its entry, never the list.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use time::{Date, Month};
use url::Url;
use weir_media_rules::camera::steering::is_token;

use crate::address;
use crate::call::{DEVICE, MEDIA, MEDIA2, PTZ};
use crate::failure::OnvifFailure;
use crate::xml::{Element, shown};

/// A recorder of 64 channels with three streams each fits.
pub(crate) const PROFILES_MAX: usize = 192;
pub(crate) const PRESETS_MAX: usize = 512;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CameraDescription {
    pub maker: String,
    pub model: String,
    pub firmware: String,
    pub serial: String,
    /// How far its clock is ahead of ours, if it tells.
    pub clock_ahead_s: Option<i64>,
    /// Those that have a stream, in the camera's order.
    pub profiles: Vec<CameraProfile>,
    /// By [`CameraProfile::source`].
    pub presets: BTreeMap<String, Vec<CameraPreset>>,
    /// What could not be read although the rest could: the operation, and why.
    pub missing: Vec<(&'static str, OnvifFailure)>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CameraProfile {
    pub token: String,
    pub name: String,
    /// The lens or channel: a first and a second stream have the same.
    pub source: String,
    /// As the camera says. The first Media service has no word for H.265: believe the stream.
    pub encoding: String,
    pub size: Option<(u16, u16)>,
    pub has_sound: bool,
    pub is_steerable: bool,
    pub stream: Option<StreamAddress>,
}

#[derive(Clone, PartialEq, Eq)]
pub struct StreamAddress {
    /// On the host that answered. Some makers put the password into its path: keep it from logs.
    pub url: String,
    /// The other host that the camera named. Behind NAT the port may need forwarding too.
    pub named_host: Option<String>,
}

impl fmt::Debug for StreamAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("StreamAddress")
            .field("named_host", &self.named_host)
            .finish_non_exhaustive()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CameraPreset {
    pub token: String,
    pub name: String,
}

/// Addresses by namespace.
pub(crate) type ServiceAddresses = BTreeMap<&'static str, Url>;

/// The time of this `kind`, read as UTC, in seconds since 1970.
pub(crate) fn clock(answer: &Element, kind: &str) -> Option<i64> {
    let told = answer.at("SystemDateAndTime")?.at(kind)?;
    let part = |path: &str| told.text(path).parse::<u8>().ok();
    let year: i32 = told.text("Date/Year").parse().ok()?;
    let month = Month::try_from(part("Date/Month")?).ok()?;
    let date = Date::from_calendar_date(year, month, part("Date/Day")?).ok()?;
    let time = date.with_hms(part("Time/Hour")?, part("Time/Minute")?, part("Time/Second")?);
    Some(time.ok()?.assume_utc().unix_timestamp())
}

/// From the answer to GetServices or to GetCapabilities.
pub(crate) fn services(answer: &Element, device: &Url) -> ServiceAddresses {
    let named = |namespace: &str, capability: &str| {
        let listed = answer.all("Service").find(|one| one.text("Namespace") == namespace);
        let service = listed.or_else(|| answer.at("Capabilities")?.at(capability));
        service.map_or("", |one| one.text("XAddr"))
    };
    let own = named(DEVICE, "Device");
    let mut found = ServiceAddresses::new();
    for (namespace, capability) in [(MEDIA, "Media"), (MEDIA2, "Media2"), (PTZ, "PTZ")] {
        let url = address::service(device, own, named(namespace, capability));
        found.extend(url.map(|url| (namespace, url)));
    }
    found
}

/// Entries whose token can be sent back, each once.
fn entries<'a>(answer: &'a Element, name: &'static str) -> impl Iterator<Item = &'a Element> {
    let mut seen = BTreeSet::new();
    answer.all(name).filter(move |one| is_token(&one.token) && seen.insert(one.token.clone()))
}

/// From either Media service; those without a picture are left out.
pub(crate) fn profiles(answer: &Element) -> Vec<CameraProfile> {
    entries(answer, "Profiles").filter_map(profile).take(PROFILES_MAX).collect()
}

fn profile(entry: &Element) -> Option<CameraProfile> {
    let part = |name: &str| {
        let first = entry.at(&format!("{name}Configuration"));
        first.or_else(|| entry.at("Configurations")?.at(name))
    };
    let encoder = part("VideoEncoder")?;
    let side = |path: &str| encoder.text(path).parse::<u16>().ok().filter(|side| *side > 0);
    Some(CameraProfile {
        token: entry.token.clone(),
        name: shown(entry.text("Name")),
        source: shown(part("VideoSource").map_or("", |one| one.text("SourceToken"))),
        encoding: shown(encoder.text("Encoding")),
        size: side("Resolution/Width").zip(side("Resolution/Height")),
        has_sound: part("AudioEncoder").is_some(),
        is_steerable: part("PTZ").is_some(),
        stream: None,
    })
}

pub(crate) fn stream(answer: &Element, device: &Url) -> Option<StreamAddress> {
    let named = answer.at("MediaUri").unwrap_or(answer).text("Uri");
    let (named, host) = (address::parse(named, ["rtsp", "rtsps"])?, device.host_str()?);
    let named_host = named.host_str().filter(|named| *named != host).map(shown);
    Some(StreamAddress { url: address::on_host(named, host)?.to_string(), named_host })
}

pub(crate) fn presets(answer: &Element) -> Vec<CameraPreset> {
    let read = |one: &Element| {
        let name = Some(one.text("Name")).filter(|name| !name.is_empty());
        CameraPreset { token: one.token.clone(), name: shown(name.unwrap_or(one.token.as_str())) }
    };
    entries(answer, "Preset").map(read).take(PRESETS_MAX).collect()
}
